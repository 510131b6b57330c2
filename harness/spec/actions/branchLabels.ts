import type { SourceRange } from "../../tlc/messages.ts";
import type { Definition } from "../syntax/expression.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import { authoredRange, type SpecText } from "../load/authoredSource.ts";

/** The maximum length of a branch label. */
const MAX_LABEL_LENGTH = 100;

/** The action whose branches are being labeled, and access to its source text. */
interface BranchSource extends SpecText {
  readonly definition: Definition;
}

/**
 * Returns readable labels for the branches of an action. Labels that would be identical are extended with
 * more source text, and then with their position.
 */
export const branchLabels = (
  branches: readonly { readonly at: SourceRange }[],
  branchSource: BranchSource,
): readonly string[] => {
  const shortLabels = branches.map(({ at }) => branchLabel(at, branchSource));
  const longLabels = branches.map(({ at }, index) => {
    const label = shortLabels[index] ?? "";
    return isDuplicate(label, shortLabels) && branchSource.modules?.notation === undefined
      ? truncate(`${label} ${remainingText(label, branchSource.source(at))}`.trim())
      : label;
  });
  return branches.map(({ at }, index) => {
    const label = longLabels[index] ?? "";
    const { line, column } = authoredRange(branchSource, at);
    return isDuplicate(label, longLabels) ? `${label} (at ${line}:${column})` : label;
  });
};

const isDuplicate = (text: string, texts: readonly string[]): boolean =>
  texts.filter((candidate) => candidate === text).length > 1;

/**
 * Returns the part of a branch's source that its label does not show. A label taken from a comment is not a
 * prefix of the source.
 */
const remainingText = (label: string, fullText: string): string =>
  fullText.startsWith(label) ? fullText.slice(label.length).trim() : fullText;

/** Returns the label of a branch: the comment before it, or else its first line. */
export const branchLabel = (range: SourceRange, { definition, source, modules }: BranchSource): string => {
  const body = range === definition.at ? definition.body.at : range;
  // In Quint, the first line of most branches is just `all {`.
  const translated = modules?.notation?.expressionAt(body);
  return truncate(translated?.text ?? commentBefore(range, source) ?? firstLine(body, source));
};

/** Truncates a label and replaces control characters, such as tabs, that would break the printed output. */
const truncate = (label: string): string => {
  const text = label.replace(/\p{Cc}/gu, " ");
  return text.length <= MAX_LABEL_LENGTH ? text : `${text.slice(0, MAX_LABEL_LENGTH - 3)}...`;
};

const firstLine = (range: SourceRange, source: LoadedSpec["source"]): string =>
  source({
    ...range,
    endLine: range.line,
    endColumn: range.endLine === range.line ? range.endColumn : END_OF_LINE,
  });

const END_OF_LINE = 10_000;

/** Matches a comment that is alone on its line or follows the bullet of the branch. */
const COMMENT = /^(?:(?:\\\/|\/\\|THEN|ELSE|\[\])\s*)*\\\*\s*(.*)$/;
const BULLETS = /^(?:(?:\\\/|\/\\|THEN|ELSE|\[\])\s*)*$/;

/** Returns the first line of the comment directly before the branch. */
const commentBefore = (range: SourceRange, source: LoadedSpec["source"]): string | undefined => {
  const linePrefix = source({ ...range, column: 1, endLine: range.line, endColumn: range.column - 1 });
  if (!BULLETS.test(linePrefix)) return undefined;
  let firstComment: string | undefined;
  for (let line = range.line - 1; line > 0; line -= 1) {
    const text = source({ ...range, line, column: 1, endLine: line, endColumn: END_OF_LINE });
    const comment = COMMENT.exec(text)?.[1];
    if (comment === undefined) return firstComment;
    firstComment = comment;
    if (!text.startsWith("\\*")) return firstComment;
  }
  return firstComment;
};
