import { toRepositoryPath } from "./displayPath.ts";
import { groupItems } from "../../common/collections.ts";
import { escapeLine, hangingLines } from "../../common/text.ts";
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
      joinLines(hangingLines(message), details),
      location,
    ),
  );
  const problems = errors.map(({ code, message, repair: suggestedFix, file, line }) =>
    formatAnnotation(
      "error",
      code,
      joinLines(hangingLines(message), hangingLines(suggestedFix ?? "")).trimEnd(),
      { file, line },
    ),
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
  escapeData(escapeLine(text)).replaceAll(":", "%3A").replaceAll(",", "%2C");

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
    return `| ${escapeMarkdown(suiteCases[0].suite).replaceAll("|", "\\|")} | ${count("conforms")} | ${count("diverges")} | ${count("inconclusive")} |`;
  });
  const parts = [
    "## tla-conformance",
    "",
    ...(caveat === undefined ? [] : [`**Note:** ${escapeMarkdown(caveat)}.`, ""]),
    ...changesSinceBase.map((line, index) =>
      index === 0 ? escapeMarkdown(line) : `- ${escapeMarkdown(line)}`,
    ),
    ...(changesSinceBase.length > 0 ? [""] : []),
    "| | conforms | diverges | inconclusive |",
    "| --- | ---: | ---: | ---: |",
    ...rows,
    "",
    ...errors.map(({ code, message, file = "" }) => `- **${code}** ${escapeMarkdown(`${file} ${message}`)}`),
  ];
  let text = `${parts.join("\n")}\n`;
  for (const { message, details } of selectDistinctFailures(cases)) {
    const part = `\n<details><summary>${escapeHtml(escapeLine(message))}</summary>\n\n<pre>${escapeHtml(joinLines(details))}</pre>\n</details>\n`;
    if (Buffer.byteLength(text + part) > MAX_SUMMARY_BYTES) break;
    text += part;
  }
  return text;
};

const escapeHtml = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");

/** A word that GitHub shows as it is, wherever it stands. */
const PLAIN_WORD = /^\(?[\p{L}\p{N}][\p{L}\p{N}'/-]*\)?[.,:;]?$/u;

/**
 * Writes a text as one line of Markdown, with all but its plain words in code spans. Backslashes would not be enough,
 * because GitHub finds addresses, mentions and emoji after it has removed them.
 */
const escapeMarkdown = (text: string): string => {
  const parts: { readonly isPlain: boolean; readonly words: string[] }[] = [];
  for (const word of escapeLine(text.trim().replaceAll(/[ \t\n]+/g, " ")).split(" ")) {
    const isPlain = word === "" || PLAIN_WORD.test(word);
    if (parts.at(-1)?.isPlain !== isPlain) parts.push({ isPlain, words: [] });
    parts.at(-1)?.words.push(word);
  }
  return parts
    .map(({ isPlain, words }) => (isPlain ? words.join(" ") : toCodeBeforePunctuation(words.join(" "))))
    .join(" ");
};

const toCodeBeforePunctuation = (text: string): string => {
  const [punctuation = ""] = /(?<=\w)\)?[.,:;]$/.exec(text) ?? [];
  return toCodeSpan(text.slice(0, text.length - punctuation.length)) + punctuation;
};

const toCodeSpan = (text: string): string => {
  const longest = (text.match(/`+/g) ?? []).reduce((length, run) => Math.max(length, run.length), 0);
  const [fence, padding] = ["`".repeat(longest + 1), longest === 0 ? "" : " "];
  // A reader that disagrees about the end of the span must still find no tag.
  return `${fence}${padding}${text.replaceAll(/(?<!<)<(?=[a-z/!])/gi, "\\u003c")}${padding}${fence}`;
};
