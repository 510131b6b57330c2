// The doubts about the values that a row reads, or does not read.

import { excerpt, jsonText } from "../../format/jsonValue.ts";
import { withoutHeader } from "./lineHeader.ts";
import type { TextMatch } from "./matchPattern.ts";
import { patternOf, tokenize } from "../../../harness/cli/propose/lineTokens.ts";
import { isDenial } from "./outcomeWords.ts";
import type { PatternRow } from "./patternTypes.ts";
import { UNREAD_ZONE } from "../times/timeScanner.ts";
import type { RecordDoubt } from "../converters/convertResult.ts";

const doubtOf = (code: string, { pattern }: PatternRow, claim: string, repair: string): RecordDoubt => ({
  code,
  describe: () => ({ message: `the pattern ${jsonText(pattern)} ${claim}`, repair }),
});

/** Returns a row in which `rewrite` has replaced the targets of each placeholder. */
const rewriteRow = ({ pattern }: PatternRow, rewrite: (target: string) => string): string =>
  jsonText(
    pattern.replaceAll(/\{\{|\{([^{}=]+)/g, (token, targets?: string) =>
      targets === undefined
        ? token
        : `{${targets
            .split(",")
            .map((target) => rewrite(target.trim()))
            .join(", ")}`,
    ),
  );

/** `targets` are those of a `null` row that name variables. */
export const unreadVariables = (row: PatternRow, targets: readonly string[]): RecordDoubt => {
  const asserted = rewriteRow(row, (target) => (targets.includes(target) ? `@before.${target}` : target));
  return doubtOf(
    "CFG124",
    row,
    `has no action, so its value for ${targets.join(" and ")} is not checked`,
    `Change the row to ${asserted}: null to check the state at this line. To ignore the value, write {_} for it.`,
  );
};

/** `labels` are those of a `null` row that name members of a set of ids. */
export const unreadIds = (row: PatternRow, labels: readonly string[]): RecordDoubt =>
  doubtOf(
    "CFG124",
    row,
    `has no action, so its value for ${labels.join(" and ")} does not become a member of a set of "ids"`,
    `Give the set in the cfg as many members as your system has, and change the row to ${rewriteRow(row, (target) => (labels.includes(target) ? "_" : target))}: null.`,
  );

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

/** The mark before a second field, as in `17;retry`, `17/attempt=1`, `n2(rejected)` and `n2:denied`. */
const SECOND_FIELD = /[,;|([\]!?]|[-=]>|:(?=[\da-fA-F]*[g-zG-Z])|[^\w.=-](?=[\w.-]+=[^=])/;

const IPV6_WITH_PORT = /^\[[\da-f]*:[\da-f:.]*(?:%[\w.-]+)?\]:\d+$/i;

/** Returns CFG125 if a word that is read as one name may consist of several fields. */
export const findJoinedFields = (
  row: PatternRow,
  { text, values, starts }: TextMatch,
  index: number,
): RecordDoubt | undefined => {
  const value = values[index] ?? "";
  const before = text.charAt((starts[index] ?? 0) - 1);
  const mark =
    SECOND_FIELD.exec(value)?.[0] ?? (/[:/]/.test(before) && value.includes(before, 1) ? before : undefined);
  // Quotes and brackets show where a value ends.
  if (mark === undefined || /^(?:b?["']|(?:[A-Z][\w.]* ?)?[([{<]).*["')\]}>]$/s.test(value)) return undefined;
  if (IPV6_WITH_PORT.test(value)) return undefined;
  const claim = `reads ${excerpt(value)} as one value, although it may be several fields`;
  const end = value.indexOf(mark, 1);
  if (end < 0) return doubtOf("CFG125", row, claim, `Read ${excerpt(value)} in fromLog.`);
  const placeholder = `{${row.placeholders[index]?.targets.join(", ") ?? ""}}`;
  const longer = placeholder + patternOf(tokenize(value.slice(end), () => false));
  const repair = `If the value is ${excerpt(value.slice(0, end))}, add a copy of the row above it, with ${longer} in place of ${placeholder}.`;
  return doubtOf("CFG125", row, claim, repair);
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

/** Returns CFG129 if a row passes over what may be the zone of its time, or its half of the day. */
export const findUnreadZone = (
  row: PatternRow,
  { text, values, starts }: TextMatch,
  index: number,
): RecordDoubt | undefined => {
  UNREAD_ZONE.lastIndex = (starts[index] ?? text.length) + (values[index] ?? "").length;
  const zone = UNREAD_ZONE.exec(text)?.[1];
  if (zone === undefined || row.pattern.includes(zone)) return undefined;
  return doubtOf(
    "CFG129",
    row,
    `reads its time without ${excerpt(zone)}`,
    `Write ${excerpt(zone)} in the pattern if all logs have it, and otherwise convert the time in fromLog.`,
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
