import { groupBy } from "../../../traces/groupBy.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { compare, isIndeterminate, isOperation, rangeOf } from "../../../traces/ordering/times.ts";
import type { Anomaly } from "../../check/checkReport.ts";
import { sortNumerically } from "../../common/numericOrder.ts";

/** An operation, drawn as a bar from its invocation to its response. */
export interface OperationBar {
  /** The index of the operation's event. */
  readonly index: number;
  readonly row: number;
  /** The columns at whose left edges the bar starts and ends. */
  readonly from: number;
  readonly to: number;
  /** Whether the operation is indeterminate, because it has no response. */
  readonly isIndeterminate: boolean;
  /** `taken` is linearized before the failing operation, `other` is not linearized, and `related` explains an anomaly. */
  readonly kind: "taken" | "failed" | "other" | "related";
  /** Whether the operation is concurrent with the failing operation. */
  readonly overlaps: boolean;
}

export type Timeline = NonNullable<TraceHeader["timeline"]>;

/** An entry of the timeline, such as a fault. It happened at `from`, and its label extends to the next entry. */
interface TimelineMark extends Pick<OperationBar, "from" | "to"> {
  readonly text: string;
}

/** The layout of the operations around the failing operation. */
export interface HistoryLayout {
  readonly bars: readonly OperationBar[];
  readonly marks: readonly TimelineMark[];
  /**
   * The client of each row. The label is empty if the client is unknown, and for a client's additional rows.
   */
  readonly rows: readonly string[];
  readonly columns: number;
  /** The number of omitted operations that were linearized earlier, and of omitted concurrent operations. */
  readonly omittedEarlier: number;
  readonly omittedConcurrent: number;
}

/** The maximum numbers of linearized and of concurrent operations shown. More would be unreadable. */
const [MAX_LINEARIZED, MAX_CONCURRENT] = [30, 15];

const MAX_MARKS = 12;

/**
 * Lays out the operations around the failing event. The events must be in the order in which they were
 * matched. Returns null if there are no operations.
 */
export const layOutHistory = (
  events: readonly LocatedEvent[],
  failedIndex: number,
  timeline: Timeline = [],
): HistoryLayout | null => {
  const spans = computeSpans(events);
  const failedSpan = spans[failedIndex];
  if (failedSpan === undefined) return null;
  const linearizedSpans = spans.slice(0, failedIndex);
  const concurrentSpans = spans.slice(failedIndex + 1).filter((span) => spansOverlap(span, failedSpan));
  const visibleSpans = [
    ...linearizedSpans.slice(-MAX_LINEARIZED),
    failedSpan,
    ...concurrentSpans.slice(0, MAX_CONCURRENT),
  ];
  if (!visibleSpans.some(({ event }) => isOperation(event))) return null;
  const { rowLabels, rowBySpan } = assignRows(visibleSpans);
  return {
    ...placeBars(visibleSpans, timeline, (span) => ({
      row: rowBySpan.get(span) ?? 0,
      kind: span === failedSpan ? "failed" : span.index < failedIndex ? "taken" : "other",
      overlaps: span !== failedSpan && spansOverlap(span, failedSpan),
    })),
    rows: rowLabels,
    omittedEarlier: Math.max(0, linearizedSpans.length - MAX_LINEARIZED),
    omittedConcurrent: Math.max(0, concurrentSpans.length - MAX_CONCURRENT),
  };
};

/** Lays out only the operations of an anomaly, each in a row that is labelled with its line and its client. */
export const layOutAnomaly = (
  events: readonly LocatedEvent[],
  { operations }: Anomaly,
  timeline: Timeline = [],
): HistoryLayout | null => {
  const spans = computeSpans(events);
  const visibleSpans = operations.flatMap(
    ({ event }) => spans.find((span) => span.event.seq === event) ?? [],
  );
  if (visibleSpans.length < operations.length) return null;
  const clientOf = createClientNamer(visibleSpans);
  return {
    ...placeBars(visibleSpans, timeline, (_, row) => ({
      row,
      kind: operations[row]?.conflicts ? "failed" : "related",
      overlaps: false,
    })),
    rows: visibleSpans.map((span, row) =>
      [clientOf(span), `line ${operations[row]?.line}`].filter(Boolean).join(", "),
    ),
    omittedEarlier: 0,
    omittedConcurrent: 0,
  };
};

const placeBars = (
  spans: readonly Span[],
  timeline: Timeline,
  describe: (span: Span, position: number) => Pick<OperationBar, "row" | "kind" | "overlaps">,
): Pick<HistoryLayout, "bars" | "marks" | "columns"> => {
  const marks = selectMarks(timeline, spans);
  const endpoints = collectEndpoints([...spans, ...marks]);
  const columnsOf = ({ from, to }: Interval): Pick<OperationBar, "from" | "to"> => ({
    from: endpoints.findIndex((endpoint) => compareEndpoints(endpoint, from) === 0),
    to: endpoints.findIndex((endpoint) => compareEndpoints(endpoint, to) === 0),
  });
  return {
    bars: spans.map((span, position) => ({
      index: span.index,
      ...columnsOf(span),
      isIndeterminate: isIndeterminate(span.event),
      ...describe(span, position),
    })),
    marks: marks.map((mark) => ({ text: mark.text, ...columnsOf(mark) })),
    columns: endpoints.length - 1,
  };
};

/** Selects the latest entries up to the end of the spans, because earlier faults may still be in effect, and the next one. */
const selectMarks = (
  timeline: Timeline,
  spans: readonly Span[],
): readonly (Interval & { readonly text: string })[] => {
  const end = Math.max(...spans.map(({ from, to }) => (Number.isFinite(to.time) ? to.time : from.time)));
  const sorted = timeline.toSorted((left, right) => compare(left.at, right.at));
  const entries = sorted.slice(0, sorted.findLastIndex(({ at }) => at <= end) + 2).slice(-MAX_MARKS);
  const startOf = (index: number): Endpoint => {
    const time = entries[index]?.at ?? Infinity;
    return { time, rank: time === Infinity ? Infinity : index - entries.length - 1 };
  };
  return entries.map(({ text }, index) => ({ text, from: startOf(index), to: startOf(index + 1) }));
};

const createClientNamer = (spans: readonly Span[]): ((span: Span) => string) => {
  const files = new Set(spans.map(({ file }) => file));
  return ({ event, file = "" }) => event.node ?? (files.size > 1 ? (file.split(/[\\/]/).at(-1) ?? "") : "");
};

/** A point in time. At equal times, `rank` orders timeline entries, invocations, instantaneous steps and responses. */
interface Endpoint {
  readonly time: number;
  readonly rank: number;
}

interface Interval {
  readonly from: Endpoint;
  readonly to: Endpoint;
}

interface Span extends Interval, Pick<LocatedEvent, "event" | "file"> {
  readonly index: number;
}

const compareEndpoints = (left: Endpoint, right: Endpoint): number =>
  compare(left.time, right.time) || compare(left.rank, right.rank);

const spansOverlap = (left: Span, right: Span): boolean =>
  compareEndpoints(left.from, right.to) < 0 && compareEndpoints(right.from, left.to) < 0;

/**
 * Returns the time span of each event. An event without timestamps is placed after the events matched before
 * it.
 */
const computeSpans = (events: readonly LocatedEvent[]): readonly Span[] => {
  let now = -Infinity;
  return events.map(({ event, file }, index) => {
    const { earliest, latest } = rangeOf(event);
    now = Math.max(now, earliest);
    if (isOperation(event))
      return { event, file, index, from: { time: earliest, rank: -1 }, to: { time: latest, rank: Infinity } };
    const time = event.at ?? now;
    return { event, file, index, from: { time, rank: index }, to: { time, rank: index + 0.5 } };
  });
};

/**
 * Returns the distinct endpoints in order. The distances between them are ignored, because a true scale would
 * hide short operations.
 */
const collectEndpoints = (spans: readonly Interval[]): readonly Endpoint[] =>
  spans
    .flatMap(({ from, to }) => [from, to])
    .toSorted(compareEndpoints)
    .filter(
      (endpoint, index, sortedEndpoints) =>
        index === 0 || compareEndpoints(endpoint, sortedEndpoints[index - 1] ?? endpoint) !== 0,
    );

/**
 * Assigns each client one row, or more if its operations overlap. Without clients, uses as few rows as
 * possible.
 */
const assignRows = (spans: readonly Span[]) => {
  const clients = sortNumerically([...groupBy(spans, createClientNamer(spans))], ([name]) => name);
  const rowLabels: string[] = [];
  const rowBySpan = new Map<Span, number>();
  for (const [client, clientSpans] of clients) {
    const firstRow = rowLabels.length;
    const rowEnds: Endpoint[] = [];
    for (const span of clientSpans.toSorted((left, right) => compareEndpoints(left.from, right.from))) {
      const freeRow = rowEnds.findIndex((end) => compareEndpoints(end, span.from) <= 0);
      const row = freeRow < 0 ? rowEnds.length : freeRow;
      rowEnds[row] = span.to;
      rowBySpan.set(span, firstRow + row);
    }
    rowLabels.push(...rowEnds.map((_, row) => (row === 0 ? client : "")));
  }
  return { rowLabels, rowBySpan };
};
