import { jsonText } from "../../../traces/format/jsonValue.ts";
import type { RecordCounts } from "../../../traces/logs/logEvent.ts";
import { sumRecordCounts } from "../../../traces/logs/recordCounts.ts";
import type { TraceReport } from "../../check/checkReport.ts";
import { formatTable, joinNames } from "../../common/text.ts";

/** The number of skipped kinds in text. The JSON report has more. */
const MAX_KINDS = 3;

/** Formats the total of the records of some runs, or no line if none of them comes from a log. */
export const formatRecordCounts = (traces: readonly TraceReport[], indent = ""): readonly string[] => {
  const counts = sumRecordCounts(traces.map(({ records }) => records));
  return counts === undefined ? [] : [`${indent}records: ${describeRecordCounts(counts)}`];
};

export const describeSkippedKind = (
  { kind, source, count }: RecordCounts["skippedKinds"][number],
  prefix = "",
): string => `${count} ${source === undefined ? prefix + jsonText(kind) : `from ${source}`}`;

const describeRecordCounts = ({ read, mapped, skipped, invalid, skippedKinds }: RecordCounts): string => {
  const listed = skippedKinds.slice(0, MAX_KINDS);
  const otherCount = listed.reduce((rest, { count }) => rest - count, skipped);
  const kinds = [
    ...listed.map((kind) => describeSkippedKind(kind)),
    ...(otherCount > 0 ? [`${otherCount} of other kinds`] : []),
  ];
  const errors = invalid === undefined ? "" : `${invalid} with errors, `;
  return `${read} read, ${mapped} mapped, ${errors}${skipped} skipped${skipped === 0 ? "" : ` (${kinds.join(", ")})`}`;
};

/** The number of rows that are listed without `--verbose`. */
const MAX_ROWS = 12;

/** Formats the number of lines for each row of `patterns`, and the rows that matched nothing. */
export const formatPatternCounts = (traces: readonly TraceReport[], verbose: boolean): readonly string[] => {
  const counts = sumRecordCounts(traces.map(({ records }) => records));
  const rows = Object.entries(counts?.patterns ?? {}).filter(([, count]) => count > 0);
  const listed = verbose ? rows : rows.slice(0, MAX_ROWS);
  const lines = [
    ...formatTable(listed.map(([pattern, count]) => [count, jsonText(pattern)])),
    ...(listed.length < rows.length ? [`--verbose lists all ${rows.length} rows`] : []),
  ];
  return [
    ...(rows.length === 0 ? [] : ["lines by pattern:", ...lines.map((line) => `  ${line}`)]),
    ...describeUnusedPatterns(counts, verbose ? Infinity : MAX_ROWS),
  ];
};

export const describeUnusedPatterns = (
  counts: RecordCounts | undefined,
  limit: number,
): readonly string[] => {
  const unused = Object.entries(counts?.patterns ?? {}).flatMap(([pattern, count]) =>
    count === 0 && pattern !== "*" ? jsonText(pattern) : [],
  );
  return unused.length === 0 ? [] : [`patterns that matched nothing: ${joinNames(unused, limit)}`];
};
