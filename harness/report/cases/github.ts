import { toRepositoryPath } from "./displayPath.ts";
import { groupItems } from "../../common/collections.ts";
import { joinLines } from "../lines.ts";
import { formatFirstLines } from "../text/sidesText.ts";
import type { ReportInput } from "../reportInput.ts";
import { selectDistinctFailures, type Case, type Cases, type FileLocation } from "./case.ts";

export const write = ({ cases }: ReportInput): string => `${formatGithubAnnotations(cases)}\n`;

/** GitHub shows at most ten annotations per step. */
const MAX_ANNOTATIONS = 10;

/** Formats GitHub Actions annotations: one for each cause, and while there is room, one for each of its sides. */
export const formatGithubAnnotations = ({ cases, errors, caveat }: Cases): string => {
  const distinct = selectDistinctFailures(cases);
  const failures = distinct.map(({ suite, verdict, message, details, location = {} }) =>
    formatAnnotation(
      verdict === "diverges" ? "error" : "warning",
      suite,
      joinLines(message, details),
      location,
    ),
  );
  const problems = errors.map(({ code, message, repair: suggestedFix, file, line }) =>
    formatAnnotation("error", code, joinLines(message, suggestedFix).trimEnd(), { file, line }),
  );
  const notices = caveat === undefined ? [] : [formatAnnotation("notice", "tla-conformance", caveat, {})];
  return joinLines(
    [...problems, ...failures, ...notices, ...distinct.flatMap(annotateSides)].slice(0, MAX_ANNOTATIONS),
  );
};

/** These are notices, so that one bug counts as one error. */
const annotateSides = ({ suite, message, location, sides }: Case): readonly string[] =>
  [sides?.code?.[0], sides?.spec[0]].flatMap((side) =>
    side === undefined || (side.file === location?.file && side.line === location.line)
      ? []
      : formatAnnotation("notice", suite, joinLines(message, formatFirstLines(sides)), side),
  );

const formatAnnotation = (
  kind: string,
  title: string,
  text: string,
  { file, line, column }: Partial<FileLocation>,
): string => {
  const entries = Object.entries({ file: file && toRepositoryPath(file), line, col: column, title });
  const properties = entries.flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${escapeProperty(String(value))}`],
  );
  return `::${kind} ${properties.join(",")}::${escapeData(text)}`;
};

/** Escapes text for a GitHub workflow command. */
const escapeData = (text: string): string =>
  text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
const escapeProperty = (text: string): string =>
  escapeData(text).replaceAll(":", "%3A").replaceAll(",", "%2C");

/** GitHub limits the summary to 1 MiB per step. */
const MAX_SUMMARY_BYTES = 1000 * 1024;

/**
 * Formats the job summary: the changes since the base, a table of verdicts, and the details of as many causes
 * as fit.
 */
export const formatGithubSummary = (
  { cases, errors, caveat }: Cases,
  changesSinceBase: readonly string[] = [],
): string => {
  const rows = groupItems(cases, ({ suite }) => suite).map((suiteCases) => {
    const count = (verdict: Case["verdict"]): number =>
      suiteCases.filter((testCase) => testCase.verdict === verdict).length;
    return `| ${escapeCell(suiteCases[0].suite)} | ${count("conforms")} | ${count("diverges")} | ${count("inconclusive")} |`;
  });
  const parts = [
    "## tla-conformance",
    "",
    ...(caveat === undefined ? [] : [`**Note:** ${escapeCell(caveat)}.`, ""]),
    ...changesSinceBase.map((line, index) => (index === 0 ? escapeCell(line) : `- ${escapeCell(line)}`)),
    ...(changesSinceBase.length > 0 ? [""] : []),
    "| | conforms | diverges | inconclusive |",
    "| --- | ---: | ---: | ---: |",
    ...rows,
    "",
    ...errors.map(
      ({ code, message, file = "" }) => `- **${code}** ${escapeCell(file)} ${escapeCell(message)}`,
    ),
  ];
  let text = `${parts.join("\n")}\n`;
  for (const { message, details } of selectDistinctFailures(cases)) {
    const part = `\n<details><summary>${escapeHtml(message)}</summary>\n\n<pre>${escapeHtml(details.join("\n"))}</pre>\n</details>\n`;
    if (Buffer.byteLength(text + part) > MAX_SUMMARY_BYTES) break;
    text += part;
  }
  return text;
};

const escapeHtml = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");

/** Escapes a table cell, which a line break or a vertical bar would otherwise end. */
const escapeCell = (text: string): string =>
  escapeHtml(text).replaceAll("|", "&#124;").replaceAll(/\s+/g, " ");
