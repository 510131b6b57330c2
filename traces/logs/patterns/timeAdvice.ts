// Suggests the placeholders with which a table reads the times of its lines, after trying them on those lines.

import { isObject } from "../../format/jsonValue.ts";
import { groupBy } from "../../groupBy.ts";
import { SET_SKEW } from "../../ordering/readingDoubts.ts";
import type { Problem } from "../../problem.ts";
import { findLoggerTime, TIME_KEYS } from "../times/loggerTime.ts";
import { tryParseLoggedTime } from "../times/parseTime.ts";
import type { SampledLine } from "./lineSample.ts";
import type { TextMatch } from "./matchPattern.ts";
import { DATE_ORDERS, escapePattern, TIME_TARGET, withoutUnchecked } from "./parsePattern.ts";
import { parsePatternTable } from "./patternTable.ts";
import type { PatternRow, PatternTable } from "./patternTypes.ts";
import { fieldOf, fieldSourcesOf } from "./recordText.ts";

/** The text that a row needs at one of its ends. */
interface Addition {
  readonly side: "start" | "end";
  readonly text: string;
}

/** What a field must have for each placeholder. A number counts only if it is a date in that unit. */
const FIELD_TARGETS: Readonly<Record<string, (text: string) => boolean>> = {
  "@seconds": (text) => /^1\d{9}(?:\.\d+)?$/.test(text),
  "@ms": (text) => /^1\d{12}(?:\.\d+)?$/.test(text),
  [TIME_TARGET]: (text) => !/^[\d.]+$/.test(text) && tryParseLoggedTime(text) !== undefined,
};

const readsTime = ({ placeholders }: PatternRow): boolean =>
  placeholders.some(({ targets }) => targets.some((target) => Object.hasOwn(FIELD_TARGETS, target)));

/** Returns the warnings, in which those about unread times have a fix for the table. It includes any suggested rows. */
export const adviseTimes = (
  warnings: readonly Problem[],
  configured: PatternTable,
  lines: readonly SampledLine[],
): readonly Problem[] => {
  const hasTimes = configured.rows.some(readsTime);
  const needsTimes = ({ code }: Problem): boolean => code === "TRC071" || (code === "VAC015" && !hasTimes);
  const first = warnings.find(needsTimes);
  if (first === undefined) return warnings;
  const carrier = warnings.find(({ patterns }) => patterns) ?? first;
  const table = carrier.patterns ? parsePatternTable(carrier.patterns) : configured;
  const advice = typeof table === "string" ? undefined : findAdvice(table, lines);
  if (advice === undefined) return warnings;
  const { fix, patterns } = advice;
  return warnings.map((warning) => ({
    ...warning,
    ...(needsTimes(warning) && {
      repair: warning.code === "TRC071" ? `${fix}, and add ${SET_SKEW}.` : `${fix}.`,
    }),
    ...(warning === carrier && patterns && { patterns }),
  }));
};

interface Advice {
  readonly fix: string;
  readonly patterns?: Problem["patterns"];
}

interface MatchedLine {
  readonly row: PatternRow;
  readonly record: unknown;
  readonly match: TextMatch;
}

const NO_PLACEHOLDER: Advice = {
  fix: "Write a fromLog that returns the time of each line as at, in place of patterns",
};

/** Returns undefined if the table reads the time of each line. */
const findAdvice = (table: PatternTable, sample: readonly SampledLine[]): Advice | undefined => {
  const lines = sample.flatMap(({ record }) => {
    const { index = -1, match } = table.find(record) ?? {};
    const row = table.rows[index];
    // A line with unmatched words stays in doubt, because no placeholder is written for a word of its message.
    const isClear = table.findDoubts(record).every(({ code }) => code !== "CFG123");
    return row?.isChecked === true && match && !readsTime(row) ? { row, record, match, isClear } : [];
  });
  if (lines.length === 0) return undefined;
  const clear = lines.filter(({ isClear }) => isClear);
  if (clear.length === 0) return { fix: "Settle CFG123 first. Then read the time of each line with {@time}" };
  const plain = adviseWith(TIME_TARGET, table, clear);
  if (plain !== undefined) return plain;
  const ordered = DATE_ORDERS.map((order) => `${TIME_TARGET}:${order}`).flatMap((target) => {
    const advice = adviseWith(target, table, clear);
    return advice ? { ...advice, target } : [];
  });
  const [one, ...others] = ordered;
  if (one === undefined || others.length === 0) return one ?? NO_PLACEHOLDER;
  // Only the user knows the order of a date such as 01/03/2026.
  const choices = ordered.map(({ target }) => `{${target}}`).join(" or ");
  return { fix: `Begin each pattern with ${choices}, followed by {_} for each word before the message` };
};

/** Returns undefined if no addition suits all the lines of some row. */
const adviseWith = (
  target: string,
  table: PatternTable,
  lines: readonly MatchedLine[],
): Advice | undefined => {
  const additions = new Map<PatternRow, Addition>();
  for (const [row, group] of groupBy(lines, (line) => line.row)) {
    const addition = findField(group.map(({ record }) => record)) ?? findHeader(target, group);
    if (addition === undefined) return undefined;
    additions.set(row, addition);
  }
  const all = [...additions.values()];
  const [usual] = all;
  if (usual === undefined) return undefined;
  const rows = table.rows.flatMap((row) => {
    // A row without lines in these logs may have some in the next ones.
    const addition = row.isChecked && !readsTime(row) ? (additions.get(row) ?? usual) : undefined;
    const longer = addition ? [extend(row.pattern, addition)] : [];
    const kept = addition === undefined || hasMarks(addition) ? [row.pattern] : [];
    return [...longer, ...kept].map((pattern) => [pattern, row.action] as const);
  });
  const fix = all.every((addition) => addition.text === usual.text && !hasMarks(addition))
    ? `Write ${usual.text.trim()} at the ${usual.side} of each pattern that has no time`
    : "Use the table below, whose patterns read the times";
  return { fix, patterns: Object.fromEntries(rows) };
};

/**
 * A line with another header is a doubt (CFG122) if it has all the text of the longer row. It may lack a mark such as `]`,
 * so then the old row stays too.
 */
const hasMarks = ({ text }: Addition): boolean => /\S/.test(text.replaceAll(/\{[^{}]*\}/g, ""));

const extend = (pattern: string, { side, text }: Addition): string =>
  side === "start" ? text + pattern : `${pattern} ${text}`;

const findField = (records: readonly unknown[]): Addition | undefined => {
  const sources = records.map((record) => fieldSourcesOf(record));
  const keys = (sources[0] ?? []).filter(isObject).flatMap((source) => Object.keys(source));
  for (const key of TIME_KEYS.flatMap((names) => keys.filter((name) => names.test(name)))) {
    const values = sources.map((ofRecord) => ofRecord.flatMap((source) => fieldOf(source, key) ?? [])[0]);
    const [target] =
      Object.entries(FIELD_TARGETS).find(([, accepts]) =>
        values.every(
          (value) => (typeof value === "string" || typeof value === "number") && accepts(String(value)),
        ),
      ) ?? [];
    if (target !== undefined) return { side: "end", text: `{${target}=${key}}` };
  }
  return undefined;
};

/** The text in square brackets, or else a word up to a colon, as in `INFO:root:started`. */
const HEADER_WORD = /(?<=\[)[^[\]]+(?=\])|[^\s:[\]]*[\p{L}\p{N}][^\s:[\]]*/u;

/**
 * Each word of the header becomes `{_}`, because the level, the thread and the logger differ between lines. The marks between
 * them stay, and there is no `*`, so that a word of a message, such as "rejected", cannot take the place of one.
 */
const findHeader = (
  target: string,
  lines: readonly [MatchedLine, ...MatchedLine[]],
): Addition | undefined => {
  const { text, start } = lines[0].match;
  const rest = text.slice(findLoggerTime(text)?.end ?? start, start).replaceAll(/\s+/g, " ");
  const header = `{${target}}${rest.split(HEADER_WORD).map(escapePattern).join("{_}")}`;
  const addition: Addition = { side: "start", text: header };
  // A placeholder next to the first word would take a part of it, as `un` of `unlocked`.
  return !header.endsWith("}") && passesTrial(addition, lines) ? addition : undefined;
};

/** Returns whether the longer row reads the logger's time from each line, and otherwise the same values. */
const passesTrial = (addition: Addition, lines: readonly [MatchedLine, ...MatchedLine[]]): boolean => {
  const [{ row }] = lines;
  const trial = parsePatternTable(Object.fromEntries([[extend(row.pattern, addition), row.action]]));
  const longer = typeof trial === "string" ? undefined : trial.rows[0];
  if (typeof trial === "string" || longer === undefined) return false;
  return lines.every(({ record, match }) => {
    const found = trial.find(record)?.match;
    const [time = "", ...values] = withoutUnchecked(longer.placeholders, found?.values ?? []);
    return (
      found?.starts[0] === findLoggerTime(match.text)?.start &&
      tryParseLoggedTime(time, longer.placeholders[0]?.dateOrder) !== undefined &&
      values.join("\n") === withoutUnchecked(row.placeholders, match.values).join("\n")
    );
  });
};
