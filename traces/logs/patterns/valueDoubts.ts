// The doubts about the values that a row reads, or does not read.

import { excerpt, jsonText } from "../../format/jsonValue.ts";
import { withoutHeader } from "./lineHeader.ts";
import type { TextMatch } from "./matchPattern.ts";
import { isDenial } from "./outcomeWords.ts";
import type { PatternRow } from "./patternTypes.ts";
import type { RecordDoubt } from "../converters/convertResult.ts";

const doubtOf = (code: string, { pattern }: PatternRow, claim: string, repair: string): RecordDoubt => ({
  code,
  describe: () => ({ message: `the pattern ${jsonText(pattern)} ${claim}`, repair }),
});

export const findUnclearColumn = (
  row: PatternRow,
  { remarks, text, end }: TextMatch,
): RecordDoubt | undefined => {
  for (const remark of remarks) {
    if (remark.kind === "doubt")
      return doubtOf(
        "CFG125",
        row,
        remark.text,
        "Above that row, add one that has this text, with {_} for each value that is not checked.",
      );
    if (remark.kind === "afterTabs" && (row.pattern.includes("\t") || text.includes("\t", end - 1)))
      return doubtOf(
        "CFG125",
        row,
        "reads several tabs as one, although they may enclose an empty column",
        String.raw`Write \t in the pattern for each tab of the line, and {_} for each column that is not checked.`,
      );
  }
  return undefined;
};

/** Returns CFG125 for a list such as `Err([a])` or `[a]...`, of which only the elements are read. */
export const findDroppedText = (
  row: PatternRow,
  { text, values, starts }: TextMatch,
  index: number,
): readonly RecordDoubt[] => {
  const value = values[index] ?? "";
  const end = (starts[index] ?? text.length) + value.length;
  const [dropped] =
    /^(?:Err(?:or)?|Left|Fail(?:ure|ed)?)\b/.exec(value) ??
    /^ ?(?:\.\.\.|…)/.exec(text.slice(end, end + 4)) ??
    [];
  if (dropped === undefined || row.pattern.includes(dropped)) return [];
  return [
    doubtOf(
      "CFG125",
      row,
      `reads a list without the ${excerpt(dropped)} next to it`,
      `Add a copy of the row above it, with ${excerpt(dropped)} next to the placeholder.`,
    ),
  ];
};

const LEVEL_NAMES: ReadonlySet<string> = new Set(["TRACE", "DEBUG", "INFO", "WARN", "WARNING", "ERROR"]);

/** Returns whether the first value of a row is the end of the line's header, such as a time or `[main]`. */
const endsHeader = ({ text, start, values: [value = ""], starts }: TextMatch): boolean =>
  starts[0] === start &&
  /[.:\]]/.test(value) &&
  /^:? /.test(text.slice(start + value.length)) &&
  withoutHeader(text.slice(0, text.indexOf(" ", start + value.length) + 1)) === "";

/** Returns CFG125 if a name may be the text next to an empty value. `isId` says that the spec has a set of names there. */
export const findMissingName = (
  row: PatternRow,
  match: TextMatch,
  { index, name, isId }: { readonly index: number; readonly name: string; readonly isId: boolean },
): RecordDoubt | undefined => {
  const isOtherText =
    LEVEL_NAMES.has(name) ||
    (index === 0 && endsHeader(match)) ||
    (isId && name === match.values[index] && (isDenial(name) || /^(?:\[.*\]|\{.*\})$/s.test(name)));
  if (!isOtherText) return undefined;
  return doubtOf(
    "CFG125",
    row,
    `reads ${excerpt(name)} as a value, although it may be other text of a line whose value is missing`,
    `Add a copy of the row above it, with ${excerpt(name)} in place of the placeholder, and with null if such lines are not steps.`,
  );
};

export const possibleNone = (row: PatternRow, value: string): RecordDoubt =>
  doubtOf(
    "CFG126",
    row,
    `reads ${excerpt(value)} as an ordinary name, although it may mean that there is no value`,
    `Log null in place of ${excerpt(value)}, or convert it in fromLog.`,
  );

export const unknownLeapDay = (row: PatternRow): RecordDoubt =>
  doubtOf(
    "CFG127",
    row,
    "reads a time in March without a year, so February is assumed to have had 29 days",
    "Log the year with each time, as in 2027-03-01 00:00:01.",
  );

const STREAM_SUFFIX = /(?<=.)[._-](?:(?:std)?(?:out|err)|error|debug|info|warn|access|audit)$/i;

/** Returns CFG125 if the name of a file, such as `a.error`, may be that of a node and of one of its logs. */
export const findStreamSuffix = (row: PatternRow, name: string): RecordDoubt | undefined => {
  const [suffix] = STREAM_SUFFIX.exec(name) ?? [];
  if (suffix === undefined) return undefined;
  return doubtOf(
    "CFG125",
    row,
    `takes ${excerpt(name)} from the name of the file, although ${excerpt(suffix)} may only be the kind of log`,
    "In fromLog, take the name from place.file.",
  );
};
