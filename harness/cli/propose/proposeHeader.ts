// Proposes the key `header`, from the text before the messages of steps.
import { isObject } from "../../../traces/format/jsonValue.ts";
import { findPartialMatch } from "../../../traces/logs/patterns/hiddenSteps.ts";
import { withoutHeader } from "../../../traces/logs/patterns/lineHeader.ts";
import { escapePattern, type Placeholder } from "../../../traces/logs/patterns/parsePattern.ts";
import type { PatternTable } from "../../../traces/logs/patterns/patternTypes.ts";
import { fieldSourcesOf, textsOf } from "../../../traces/logs/patterns/recordText.ts";
import { findEmbeddedJson } from "../../../traces/logs/recordKinds.ts";
import { TIME_KEYS } from "../../../traces/logs/times/loggerTime.ts";
import { findTimeTargets, isTime, readTimeOf } from "./timeTargets.ts";
import { withHeader } from "./trialTables.ts";
import { findTime } from "../../../traces/logs/times/timeScanner.ts";

/** The number of lines from which a header is derived, and on which it is tried. */
const MAX_LINES = 1000;

/**
 * Returns no header if the table needs none, and several if they differ in a fact that only the user knows. A header is
 * needed if the usual layouts do not apply, or if the times are used and the rows do not read them.
 */
export const proposeHeaders = (
  table: PatternTable,
  sample: readonly unknown[],
  usesTimes: boolean,
): readonly string[] => {
  if (table.headers.length > 0 || table.rows.some(({ placeholders }) => placeholders.some(isTime))) return [];
  const steps = table.rows.filter(({ isChecked }) => isChecked);
  const lines = sample
    .flatMap((record) => {
      const texts = textsOf(record);
      const partial = findPartialMatch(steps, texts);
      if (partial === undefined) return [];
      const { row, match, before, isOutside } = partial;
      const outer = findEmbeddedJson(texts.at(-1) ?? "")?.[0];
      const usual = match.text.slice(0, match.text.length - withoutHeader(match.text).length);
      const prefix = isOutside
        ? (outer ?? "")
        : row.beginsWithStar
          ? usual
          : match.text.slice(0, match.start);
      return { record, prefix, hasUnknownHeader: before !== "" && /\d/.test(before) };
    })
    .slice(0, MAX_LINES);
  const isUnknown = lines.length > 0 && lines.every(({ hasUnknownHeader }) => hasUnknownHeader);
  if (lines.length === 0 || (!isUnknown && !usesTimes)) return [];
  const records = lines.map(({ record }) => record);
  const fromText = textCandidates(
    lines.map(({ prefix }) => prefix),
    usesTimes,
  );
  const candidates = [
    ...fromText.filter((group) => group[0]?.includes("{@time")),
    ...(isUnknown ? fromText : fieldCandidates(records)),
  ];
  for (const group of candidates) {
    const passing = group.filter((header) => passesTrial(table, header, records));
    if (passing.length > 0) return passing;
  }
  return [];
};

/** A header must leave each line its step, and its time must be readable. */
const passesTrial = (table: PatternTable, header: string, records: readonly unknown[]): boolean => {
  const trial = withHeader(table, header);
  const steps = trial.rows.filter(({ isChecked }) => isChecked);
  return records.every((record) => {
    const message = trial.messageOf(record);
    const [earlier, found] = [table.find(record), trial.find(record)];
    const keepsRow = earlier
      ? found?.index === earlier.index
      : findPartialMatch(steps, message.texts) !== undefined;
    const time = message.header?.placeholders.find(isTime);
    return (
      message.header !== undefined &&
      keepsRow &&
      (time === undefined || readTimeOf(time, message.header, message.headerMatch, record) !== undefined)
    );
  });
};

/** Says whether the steps have their times, and whether those lack a zone. */
export const describeTimes = (
  table: PatternTable,
  sample: readonly unknown[],
): "unread" | "local" | "zoned" => {
  const times = sample.slice(0, 10 * MAX_LINES).flatMap((record) => {
    const { index = -1, match, message } = table.find(record) ?? {};
    const row = table.rows[index];
    if (row?.isChecked !== true || message === undefined) return [];
    const read = (
      owner: { readonly placeholders: readonly Placeholder[] } | undefined,
      found: typeof match,
    ) => {
      const time = owner?.placeholders.find(isTime);
      return owner && time && readTimeOf(time, owner, found, record);
    };
    return read(row, match) ?? read(message.header, message.headerMatch) ?? [];
  });
  return times.length === 0 ? "unread" : times.every(({ hasZone }) => hasZone) ? "zoned" : "local";
};

/** The headers in a group differ only in how they read the time. */
type Group = readonly string[];

const fieldCandidates = ([record]: readonly unknown[]): readonly Group[] => {
  const sources = fieldSourcesOf(record).filter(isObject);
  return TIME_KEYS.flatMap((names) =>
    sources.toReversed().flatMap((source) =>
      Object.keys(source)
        .filter((key) => names.test(key))
        .flatMap((key) => {
          // Docker adds its own time to the record of a program.
          const isWrapped = sources.length > 1 && isObject(record) && source !== record && key in record;
          const groups = findTimeTargets(String(Object.getOwnPropertyDescriptor(source, key)?.value));
          return groups.map((targets) =>
            targets.map((target) => `{${target}=${isWrapped ? "log." : ""}${key}}`),
          );
        }),
    ),
  );
};

const TIME_MARK = "\0";

/** Returns what all prefixes have in common, for each way in which the first of them may have its time. */
const textCandidates = (prefixes: readonly string[], readsTime: boolean): readonly Group[] => {
  const withTimes = findTimeTargets(prefixes[0] ?? "").flatMap((targets): Group[] => {
    const marked = prefixes.map((prefix) => {
      const { start = 0, end = 0 } = findTime(prefix) ?? {};
      return end === 0 ? prefix : prefix.slice(0, start) + TIME_MARK + prefix.slice(end);
    });
    const header = commonHeader(marked);
    const used = readsTime ? targets : targets.slice(0, 1);
    return header.includes(TIME_MARK) && (readsTime || targets.length === 1)
      ? [used.map((target) => header.replace(TIME_MARK, `{${target}}`))]
      : [];
  });
  const plain = commonHeader(prefixes);
  return [...withTimes, ...(plain === "" ? [] : [[plain]])];
};

/** The text in square brackets, a word, a run of spaces, or a mark. */
const PIECE =
  /(?<=\[)[^[\]\0]+(?=\])|[\p{L}\p{N}_](?:[\p{L}\p{N}_./@#$]|(?<=\p{L})-(?=\p{N})|(?<=\p{Ll})-(?=\p{Ll})|(?<=\d):(?=\d))*|\s+|[^]/gu;

const LEVEL =
  /^(?:trace|debug|info|notice|warn(?:ing)?|error|fatal|critical|severe|fine[rst]*|verbose|trc|dbg|inf|wrn|err|[TDIWEFV])\s*$/i;

/** A level, a number, or the name of a thread or logger varies from line to line. Any other word may be an outcome, as `OK` is. */
const toPart = (piece: string): string => {
  if (/^\s/.test(piece)) return " ";
  const isValue = /\p{N}|\p{L}[./]\p{L}/u.test(piece) || LEVEL.test(piece);
  return isValue ? "{_}" : escapePattern(piece);
};

const commonHeader = (prefixes: readonly string[]): string => {
  const [first = [], ...others] = prefixes.map((prefix) => (prefix.trim().match(PIECE) ?? []).map(toPart));
  const differs = first.findIndex((part, index) => others.some((parts) => parts[index] !== part));
  const parts = first.slice(0, differs < 0 ? undefined : differs);
  // Plain words at the end, and a mark that opens something, more likely begin the message.
  while (/^(?:\s|\p{L}+|[[(<"']|\{\{)$/u.test(parts.at(-1) ?? "")) parts.pop();
  return parts.join("").replaceAll(/(?:\{_\}){2,}/g, "{_}");
};
