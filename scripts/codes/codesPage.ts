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
  readonly text: string;
}

export const CODE_ROWS: readonly Row[] = [
  ...Object.entries(TRACE_CODES)
    .map(([code, { meaning }]) => ({ code, text: meaning }))
    .toSorted((left, right) => left.code.localeCompare(right.code)),
  ...Object.entries(CODE_TITLES).map(([code, sentences]) => ({ code, text: sentences.join(" ") })),
];

const doubtLink = (code: string): string =>
  Object.hasOwn(DOUBTS, code) ? ` ([doubt](doubts.md#${code.toLowerCase()}))` : "";

/** Generates docs/reference/codes.md. */
export const codesPage = (): string => {
  const tables = Object.entries(TABLES).map(([prefix, heading]) => {
    const rows = CODE_ROWS.filter(({ code }) => code.startsWith(prefix)).map(
      ({ code, text }) => `| ${code} | ${escapeCell(text)}${doubtLink(code)} |`,
    );
    return [`## ${prefix}: ${heading}`, "", "| code | meaning |", "| --- | --- |", ...rows].join("\n");
  });
  return `${[INTRODUCTION, ...tables].join("\n\n")}\n`;
};

const INTRODUCTION = `# Problem codes

<!-- Generated from scripts/codes/codeTitles.ts and traces/format/codes.ts. After changing either, run:
npx vitest run --project unit scripts/codes/codes.test.ts -u -->

Every error and warning has a code. Scripts should rely on the code, because the text may change. A message says what is wrong, shows your own line after \`|\`, and suggests a fix after \`try:\`. In JSON, these parts are \`message\`, \`source\` and \`repair\`. It never shows a line of code, or the values of a config file. This page adds a remedy only where the message does not give it.

| prefix | exit code of an error |
| --- | --- |
| \`TRC\`, \`SPC\`, \`CFG\`, \`DRV\`, \`COV\`, \`RPL\`, \`MRG\`, \`SCN\` | 65: invalid input |
| \`USE\` | 64: usage error |
| \`JAV\`, \`JAR\`, \`TLC\`, \`BUG\` | 70: the tool failed |
| \`INC\` | 2: [inconclusive](results.md#inconclusive) |
| \`VAC\` | none: a warning about a [vacuous pass](results.md#vacuity) |
| \`CAC\` | none: a cache problem never changes a verdict |

A warning does not stop a command. With \`--strict\`, it causes exit code 1, unless it is [acknowledged](config.md#acknowledging-warnings), marked \`advisory\` or about the cache. [Some errors](doubts.md#errors-that-you-can-acknowledge) can be acknowledged too.`;

/** Escapes the text of a table cell. A backslash before "<" would be visible in a code span. */
const escapeCell = (text: string): string =>
  text.replaceAll("|", "\\|").replaceAll(/`[^`]*`|</gu, (match) => (match === "<" ? "\\<" : match));
