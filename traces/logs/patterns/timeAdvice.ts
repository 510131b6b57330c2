// Suggests the placeholders with which a table reads the times of its lines, after trying them on those lines.

import { isObject } from "../../format/jsonValue.ts";
import { groupBy } from "../../groupBy.ts";
import { SET_SKEW } from "../../ordering/readingDoubts.ts";
import type { Problem } from "../../problem.ts";
import { findLoggerTime, LEVELS, TIME_KEYS } from "../times/loggerTime.ts";
import { tryParseLoggedTime } from "../times/parseTime.ts";
import type { SampledLine } from "./lineSample.ts";
import { patternOf, tokenize } from "./lineTokens.ts";
import type { TextMatch } from "./matchPattern.ts";
import { isUnchecked, TIME_TARGET } from "./parsePattern.ts";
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
  const additions = typeof table === "string" ? undefined : findAdditions(table, lines);
  if (typeof table === "string" || additions?.size === 0) return warnings;
  const patterns =
    additions &&
    Object.fromEntries(table.rows.map((row) => [extend(row.pattern, additions.get(row)), row.action]));
  const fix = additions ? describeAdditions([...additions.values()]) : NO_PLACEHOLDER;
  return warnings.map((warning) => ({
    ...warning,
    ...(needsTimes(warning) && {
      repair: warning.code === "TRC071" ? `${fix}, and add ${SET_SKEW}.` : `${fix}.`,
    }),
    ...(warning === carrier && patterns && { patterns }),
  }));
};

const NO_PLACEHOLDER = "Write a fromLog that returns the time of each line as at, in place of patterns";

const describeAdditions = ([first, ...others]: readonly Addition[]): string =>
  first !== undefined && others.every(({ text }) => text === first.text)
    ? `Write ${first.text} at the ${first.side} of each pattern that has no time`
    : "Use the table below, whose patterns read the times";

const extend = (pattern: string, addition: Addition | undefined): string => {
  if (addition === undefined) return pattern;
  return addition.side === "start" ? `${addition.text} ${pattern}` : `${pattern} ${addition.text}`;
};

/** Returns undefined if no addition suits all the lines of some row. */
const findAdditions = (
  table: PatternTable,
  lines: readonly SampledLine[],
): ReadonlyMap<PatternRow, Addition> | undefined => {
  const matches = lines.flatMap(({ record }) => {
    const { index = -1, match } = table.find(record) ?? {};
    const row = table.rows[index];
    return row?.isChecked === true && match && !readsTime(row) ? { row, record, match } : [];
  });
  const additions = new Map<PatternRow, Addition>();
  for (const [row, group] of groupBy(matches, (line) => line.row)) {
    const addition = findField(group.map(({ record }) => record)) ?? findHeader(row, group);
    if (addition === undefined) return undefined;
    additions.set(row, addition);
  }
  const [usual] = additions.values();
  // A row without lines in these logs may have some in the next ones.
  for (const row of table.rows)
    if (usual && row.isChecked && !readsTime(row) && !additions.has(row)) additions.set(row, usual);
  return additions;
};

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

interface MatchedLine {
  readonly record: unknown;
  readonly match: TextMatch;
}

const LEVEL = new RegExp(`^(?:${LEVELS})$`, "i");

/** The header is spelled out, because a `*` would also match a word such as "rejected". */
const findHeader = (
  row: PatternRow,
  lines: readonly [MatchedLine, ...MatchedLine[]],
): Addition | undefined => {
  const { text, start } = lines[0].match;
  const rest = text.slice(findLoggerTime(text)?.end ?? start, start);
  const tokens = tokenize(rest, () => false).map((token) => ({
    ...token,
    isValue: token.isValue || LEVEL.test(token.text),
  }));
  const time = `{${TIME_TARGET}}${/^\s/.test(rest) ? " " : ""}`;
  return [patternOf(tokens), rest.trim().replaceAll(/\S+/g, "{_}")]
    .map((header): Addition => ({ side: "start", text: (time + header).trimEnd() }))
    .find((addition) => passesTrial(row, addition, lines));
};

/** Returns whether the longer row reads the logger's time from each line, and otherwise the same values. */
const passesTrial = (row: PatternRow, addition: Addition, lines: readonly MatchedLine[]): boolean => {
  const trial = parsePatternTable(Object.fromEntries([[extend(row.pattern, addition), row.action]]));
  const longer = typeof trial === "string" ? undefined : trial.rows[0];
  if (typeof trial === "string" || longer === undefined) return false;
  const checked = ({ placeholders }: PatternRow, values: readonly string[]): readonly string[] =>
    values.filter((_, index) => !isUnchecked(placeholders[index] ?? { targets: [] }));
  return lines.every(({ record, match }) => {
    const found = trial.find(record)?.match;
    const [time = "", ...values] = checked(longer, found?.values ?? []);
    return (
      found?.starts[0] === findLoggerTime(match.text)?.start &&
      tryParseLoggedTime(time) !== undefined &&
      values.join("\n") === checked(row, match.values).join("\n")
    );
  });
};
