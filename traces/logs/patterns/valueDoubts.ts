// The doubts about the values that a row reads, or does not read.

import { excerpt, jsonText } from "../../format/jsonValue.ts";
import { withoutHeader } from "./lineHeader.ts";
import type { TextMatch } from "./matchPattern.ts";
import { isDenial } from "./outcomeWords.ts";
import { escapePattern } from "./parsePattern.ts";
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
  const ignored = rewriteRow(row, (target) => (targets.includes(target) ? "_" : target));
  return doubtOf(
    "CFG124",
    row,
    `has no action, so its value for ${targets.join(" and ")} is not checked`,
    `To check the state at this line, change the row to ${asserted}: null. Otherwise change it to ${ignored}: null.`,
  );
};

/** `labels` are those of a `null` row that name members of a set of ids. */
export const unreadIds = (row: PatternRow, labels: readonly string[]): RecordDoubt =>
  doubtOf(
    "CFG124",
    row,
    `has no action, so its value for ${labels.join(" and ")} does not become a member of a set of "ids"`,
    `If such lines name further members, give the set in the cfg the size of your system. Then change the row to ${rewriteRow(row, (target) => (labels.includes(target) ? "_" : target))}: null.`,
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
  const name = `{${row.placeholders[index]?.targets.join(", ") ?? ""}}`;
  const pattern = row.pattern.replace(name, () => `${name}${escapePattern(mark)}*`);
  return doubtOf(
    "CFG125",
    row,
    `reads ${excerpt(value)} as one value, although it may be several fields`,
    `If the value ends at the ${jsonText(mark)}, add ${jsonText(pattern)}: ${jsonText(row.action)} above that row.`,
  );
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
      "Above that row, add one that has this text.",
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
    "Add a row above with this text in place of the placeholder.",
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
    "If all logs have this text, write it in the pattern. Otherwise convert the time in fromLog.",
  );
};

export const possibleNone = (row: PatternRow, value: string): RecordDoubt =>
  doubtOf(
    "CFG126",
    row,
    `reads ${excerpt(value)} as an ordinary value, although it may be an optional or a missing one`,
    "If it is, add a row above with this text in place of the placeholder, or convert the value in fromLog.",
  );

export const unknownLeapDay = (row: PatternRow): RecordDoubt =>
  doubtOf(
    "CFG127",
    row,
    "reads a time in March without a year, so skew and deadlines assume that February had 29 days",
    "Unless that is so, log the year, or add it in fromLog.",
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
    "If it is, take the name from place.file in fromLog.",
  );
};
