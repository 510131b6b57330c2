import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { branchesOf } from "../../spec/branches.ts";
import { unwrap, type Definition } from "../../spec/expression.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { leavesOf, marksOf, type Piece } from "../../spec/piece.ts";

/** The actions and branches of a spec, numbered independently of any trace. */
export interface CoveragePlan {
  readonly actions: readonly PlannedAction[];
  /** Branches that one step can take: one of each successive choice. */
  readonly marks: number;
  /** What counts as one branch although it may be several, and why. */
  readonly notes: readonly string[];
}

export interface PlannedAction {
  readonly name: string;
  readonly definition: Definition;
  /** Where it is defined. */
  readonly at: SourceRange;
  /** Null for an action with a single branch. */
  readonly body: Piece | null;
  /** The number of its first branch, from 1; the others follow. Numbers are unique across all actions. */
  readonly first: number;
  /** `calls`: where the operators around a branch are called, outermost first. */
  readonly branches: readonly { readonly at: SourceRange; readonly calls: readonly SourceRange[] }[];
}

/** The branches of every action of Next; operators that only combine named actions are not actions themselves. */
export const planCoverage = (spec: LoadedSpec): CoveragePlan => {
  const actions: PlannedAction[] = [];
  const notes: string[] = [];
  let first = 1;
  for (const definition of actionsOf(spec)) {
    const { body, notes: own } = branchesOf(definition, { model: spec.model, replaced: replacedBy(spec) });
    const at = placeOf(definition);
    const branches = body === null ? [{ at, calls: [] }] : leavesOf(body);
    actions.push({ name: definition.name, definition, at, body, first, branches });
    notes.push(...own);
    first += branches.length;
  }
  const marks = Math.max(1, ...actions.map(({ body }) => (body === null ? 1 : marksOf(body))));
  return { actions, marks, notes };
};

/** Used instead of a branch number for a stuttering step; no branch has it. */
export const standingStill = ({ actions }: Pick<CoveragePlan, "actions">): number =>
  actions.reduce((sum, { branches }) => sum + branches.length, 1);

/** An instanced definition is located at its INSTANCE, but its body is in its own module. */
export const placeOf = ({ at, body }: Definition): SourceRange =>
  body.kind === "substitution" ? unwrap(body).core.at : at;

/** The actions of Next that are separate steps, each once. */
export const actionsOf = ({ shape }: LoadedSpec): readonly Definition[] => {
  const leaves = shape.occurrences.filter(({ leaf }) => leaf);
  return [...new Map(leaves.map(({ name, definition }) => [name, definition] as const)).values()];
};

/** Operators that the configuration replaces: TLC evaluates others instead. */
export const replacedBy = ({ cfg }: Pick<LoadedSpec, "cfg">): ReadonlySet<string> =>
  new Set(cfg.constants.filter(({ kind }) => kind === "operator").map(({ name }) => name));

/** Maximum length of a branch's text. */
const MAX_TEXT = 100;

/** The branches of an action to name, and its source text. */
interface BranchSource {
  readonly definition: Definition;
  readonly source: LoadedSpec["source"];
}

/** Readable names for the branches of an action; two that start the same get more of their text. */
export const branchTexts = (
  branches: readonly { readonly at: SourceRange }[],
  from: BranchSource,
): readonly string[] => {
  const short = branches.map(({ at }) => branchText(at, from));
  const longer = branches.map(({ at }, index) => {
    const own = short[index] ?? "";
    return isShared(own, short) ? cut(`${own} ${rest(own, from.source(at))}`.trim()) : own;
  });
  return branches.map(({ at }, index) => {
    const own = longer[index] ?? "";
    return isShared(own, longer) ? `${own} (at ${at.line}:${at.column})` : own;
  });
};

const isShared = (text: string, texts: readonly string[]): boolean =>
  texts.filter((other) => other === text).length > 1;

/** The first line starts the whole text; a comment does not. */
const rest = (start: string, whole: string): string =>
  whole.startsWith(start) ? whole.slice(start.length).trim() : whole;

/** The comment before a branch, or its first line. */
export const branchText = (at: SourceRange, { definition, source }: BranchSource): string => {
  const whole = at === definition.at;
  return cut(commentBefore(at, source) ?? firstLine(whole ? definition.body.at : at, source));
};

/** A tab, for example, would break printed output. */
const cut = (long: string): string => {
  const text = long.replace(/\p{Cc}/gu, " ");
  return text.length <= MAX_TEXT ? text : `${text.slice(0, MAX_TEXT - 3)}...`;
};

const firstLine = (at: SourceRange, source: LoadedSpec["source"]): string =>
  source({ ...at, endLine: at.line, endColumn: at.endLine === at.line ? at.endColumn : WHOLE_LINE });

const WHOLE_LINE = 10_000;

/** A comment that is alone on its line, or follows the bullet of the branch. */
const COMMENT = /^(?:(?:\\\/|\/\\|THEN|ELSE|\[\])\s*)*\\\*\s*(.*)$/;
const BULLETS = /^(?:(?:\\\/|\/\\|THEN|ELSE|\[\])\s*)*$/;

/** The first line of the comment directly before the branch. */
const commentBefore = (at: SourceRange, source: LoadedSpec["source"]): string | undefined => {
  const before = source({ ...at, column: 1, endLine: at.line, endColumn: at.column - 1 });
  if (!BULLETS.test(before)) return undefined;
  let found: string | undefined;
  for (let line = at.line - 1; line > 0; line -= 1) {
    const text = source({ ...at, line, column: 1, endLine: line, endColumn: WHOLE_LINE });
    const comment = COMMENT.exec(text)?.[1];
    if (comment === undefined) return found;
    found = comment;
    if (!text.startsWith("\\*")) return found;
  }
  return found;
};
