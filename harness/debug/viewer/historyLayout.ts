import { groupBy } from "../../../traces/groupBy.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { compare, isIndeterminate, isOperation } from "../../../traces/ordering/times.ts";
import type { Anomaly } from "../../check/checkReport.ts";
import { sortNumerically } from "../../common/numericOrder.ts";
import type { PageRun } from "../../report/html/pageData.ts";
import {
  compareEndpoints,
  createHappensBefore,
  showsOnlyOrder,
  showsWholeOrder,
  spansByOrder,
  spansByTime,
  type Endpoint,
  type HappensBefore,
  type Interval,
  type Span,
} from "./historySpans.ts";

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
  /** Whether the bars are placed by their timestamps. Otherwise they show only the happens-before relation. */
  readonly isTimed: boolean;
  /** Whether every two ordered operations are drawn one after the other. */
  readonly isOrderComplete: boolean;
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
  { events, predecessors }: Pick<PageRun, "events" | "predecessors">,
  failedIndex: number,
  timeline: Timeline = [],
): HistoryLayout | null => {
  const spans = spansByTime(events);
  const failedSpan = spans[failedIndex];
  if (failedSpan === undefined) return null;
  const linearizedSpans = spans.slice(0, failedIndex);
  const happensBefore = createHappensBefore(spans, predecessors, failedIndex - MAX_LINEARIZED, failedIndex);
  const isConcurrent = (span: Span): boolean =>
    span.index !== failedIndex && !happensBefore(span, failedSpan) && !happensBefore(failedSpan, span);
  const concurrentSpans = spans.slice(failedIndex + 1).filter(isConcurrent);
  const visibleSpans = [
    ...linearizedSpans.slice(-MAX_LINEARIZED),
    failedSpan,
    ...concurrentSpans.slice(0, MAX_CONCURRENT),
  ];
  if (!visibleSpans.some(({ event }) => isOperation(event))) return null;
  const axis = chooseAxis(visibleSpans, happensBefore, failedSpan, timeline);
  const { rowLabels, rowBySpan } = assignRows(axis.spans);
  return {
    ...placeBars(axis, (span) => ({
      row: rowBySpan.get(span) ?? 0,
      kind: span.index === failedIndex ? "failed" : span.index < failedIndex ? "taken" : "other",
      overlaps: isConcurrent(span),
    })),
    rows: rowLabels,
    omittedEarlier: Math.max(0, linearizedSpans.length - MAX_LINEARIZED),
    omittedConcurrent: Math.max(0, concurrentSpans.length - MAX_CONCURRENT),
  };
};

/** Lays out only the operations of an anomaly, each in a row that is labelled with its line and its client. */
export const layOutAnomaly = (
  { events }: Pick<PageRun, "events">,
  { operations }: Anomaly,
  timeline: Timeline = [],
): HistoryLayout | null => {
  const spans = spansByTime(events);
  const visibleSpans = operations.flatMap(
    ({ event }) => spans.find((span) => span.event.seq === event) ?? [],
  );
  const focus = visibleSpans[operations.findLastIndex(({ conflicts }) => conflicts)];
  if (visibleSpans.length < operations.length || focus === undefined) return null;
  // The table below the diagram describes the same relation.
  const happensBefore: HappensBefore = (earlier, later) =>
    operations.some(({ event, after }) => event === later.event.seq && after.includes(earlier.event.seq));
  const clientOf = createClientNamer(visibleSpans);
  return {
    ...placeBars(chooseAxis(visibleSpans, happensBefore, focus, timeline), (_, row) => ({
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

interface Axis extends Pick<HistoryLayout, "isTimed" | "isOrderComplete"> {
  readonly spans: readonly Span[];
  readonly timeline: Timeline;
}

/**
 * Timestamps may suggest an order that the logs do not give, because clocks differ and steps may have no time. They are
 * used if they show exactly the relation, or a part of it next to a timeline, which only they can place.
 */
const chooseAxis = (
  timed: readonly Span[],
  happensBefore: HappensBefore,
  focus: Span,
  timeline: Timeline,
): Axis => {
  const isTimed =
    showsOnlyOrder(timed, happensBefore) && (timeline.length > 0 || showsWholeOrder(timed, happensBefore));
  const spans = isTimed ? timed : spansByOrder(timed, happensBefore, focus);
  const isOrderComplete = showsWholeOrder(spans, happensBefore);
  return { spans, timeline: isTimed ? timeline : [], isTimed, isOrderComplete };
};

const placeBars = (
  { spans, timeline, ...axis }: Axis,
  describe: (span: Span, position: number) => Pick<OperationBar, "row" | "kind" | "overlaps">,
): Pick<HistoryLayout, "bars" | "marks" | "columns" | "isTimed" | "isOrderComplete"> => {
  const marks = selectMarks(timeline, spans);
  const endpoints = collectEndpoints([...spans, ...marks]);
  const columnsOf = ({ from, to }: Interval): Pick<OperationBar, "from" | "to"> => ({
    from: endpoints.findIndex((endpoint) => compareEndpoints(endpoint, from) === 0),
    to: endpoints.findIndex((endpoint) => compareEndpoints(endpoint, to) === 0),
  });
  return {
    ...axis,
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
