import { DOUBTS } from "../../harness/common/doubts.ts";
import { TRACE_CODES } from "../../traces/format/codes.ts";
import { CODE_TITLES } from "./codeTitles.ts";

/** The titles of the tables in docs/reference/codes.md, by code prefix. */
const TABLES = {
  TRC: "traces",
  SPC: "the spec",
  SCN: "schedules of faults",
  CFG: "cfg files and config files",
  DRV: "drivers",
  COV: "coverage files",
  RPL: "model-based test suites",
  MRG: "shard results",
  USE: "the command line",
  INC: "inconclusive or incomplete checks",
  VAC: "vacuous passes",
  CAC: "the cache",
  JAV: "Java",
  JAR: "the TLC jar",
  TLC: "TLC and operating system errors",
  BUG: "bugs in tla-conformance",
} as const;

interface Row {
  readonly code: string;
  readonly title: string;
  readonly advice: string;
}

export const CODE_ROWS: readonly Row[] = [
  ...Object.entries(TRACE_CODES)
    .map(([code, { title, meaning, repair }]) => ({ code, title: `${title}: ${meaning}`, advice: repair }))
    .toSorted((left, right) => left.code.localeCompare(right.code)),
  ...Object.entries(CODE_TITLES).map(([code, [title, advice]]) => ({ code, title, advice })),
];

const doubtLink = (code: string): string =>
  Object.hasOwn(DOUBTS, code) ? ` ([doubt](doubts.md#${code.toLowerCase()}))` : "";

/** Generates docs/reference/codes.md. */
export const codesPage = (): string => {
  const tables = Object.entries(TABLES).map(([prefix, heading]) => {
    const rows = CODE_ROWS.filter(({ code }) => code.startsWith(prefix)).map(
      ({ code, title, advice }) =>
        `| ${code} | ${escapeCell(title)} | ${escapeCell(advice)}${doubtLink(code)} |`,
    );
    const head = [`## ${prefix}: ${heading}`, "", "| code | problem | what to do |", "| --- | --- | --- |"];
    return [...head, ...rows].join("\n");
  });
  return `${[INTRODUCTION, ...tables].join("\n\n")}\n`;
};

const INTRODUCTION = `# Problem codes

<!-- Generated from scripts/codes/codeTitles.ts and traces/format/codes.ts. After changing either, run:
npx vitest run --project unit scripts/codes/codes.test.ts -u -->

Every error and warning has a code. Codes are stable, but message texts may change. A message says what is wrong, shows your own line after \`|\`, and suggests one fix after \`try:\`. This page lists the other remedies. In JSON, the three parts are \`message\`, \`source\` and \`repair\`.

The line is omitted if its file has changed or is a pipe that \`--follow\` reads, or if finding it would take more than 32 MiB or a million lines of text, or more than 50 files. Lines of code are never shown, and a line of a config file has \`...\` in place of its values.

| prefix | exit code |
| --- | --- |
| \`TRC\`, \`SPC\`, \`CFG\`, \`DRV\`, \`COV\`, \`RPL\`, \`MRG\`, \`SCN\` | 65: invalid input |
| \`USE\` | 64: usage error |
| \`JAV\`, \`JAR\`, \`TLC\`, \`BUG\` | 70: the tool failed |
| \`INC\` | 2: inconclusive ([what to do](results.md#inconclusive)) |
| \`VAC\` | none: a warning about a [vacuous pass](results.md#vacuity) |
| \`CAC\` | none: a cache problem costs time but never changes a verdict |

A warning does not stop a command. With \`--strict\`, a warning causes exit code 1, unless it is acknowledged, marked \`advisory\` or about the cache.`;

/** Escapes the text of a table cell. A backslash before "<" would be visible in a code span. */
const escapeCell = (text: string): string =>
  text.replaceAll("|", "\\|").replaceAll(/`[^`]*`|</gu, (match) => (match === "<" ? "\\<" : match));
