import { groupBy } from "../../../traces/groupBy.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import { compare, isIndeterminate, isOperation, rangeOf } from "../../../traces/ordering/times.ts";
import type { Anomaly } from "../../check/checkReport.ts";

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

/** The layout of the operations around the failing operation. */
export interface HistoryLayout {
  readonly bars: readonly OperationBar[];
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

/**
 * Lays out the operations around the failing event. The events must be in the order in which they were
 * matched. Returns null if there are no operations.
 */
export const layOutHistory = (events: readonly LocatedEvent[], failedIndex: number): HistoryLayout | null => {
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
    ...placeBars(visibleSpans, (span) => ({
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
): HistoryLayout | null => {
  const spans = computeSpans(events);
  const visibleSpans = operations.flatMap(
    ({ event }) => spans.find((span) => span.event.seq === event) ?? [],
  );
  if (visibleSpans.length < operations.length) return null;
  const clientOf = createClientNamer(visibleSpans);
  return {
    ...placeBars(visibleSpans, (_, row) => ({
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
  describe: (span: Span, position: number) => Pick<OperationBar, "row" | "kind" | "overlaps">,
): Pick<HistoryLayout, "bars" | "columns"> => {
  const endpoints = collectEndpoints(spans);
  return {
    bars: spans.map((span, position) => ({
      index: span.index,
      from: endpoints.findIndex((endpoint) => compareEndpoints(endpoint, span.from) === 0),
      to: endpoints.findIndex((endpoint) => compareEndpoints(endpoint, span.to) === 0),
      isIndeterminate: isIndeterminate(span.event),
      ...describe(span, position),
    })),
    columns: endpoints.length - 1,
  };
};

const createClientNamer = (spans: readonly Span[]): ((span: Span) => string) => {
  const files = new Set(spans.map(({ file }) => file));
  return ({ event, file = "" }) => event.node ?? (files.size > 1 ? (file.split(/[\\/]/).at(-1) ?? "") : "");
};

/**
 * A point in time. At equal times, `rank` orders invocations first, then instantaneous steps, then responses.
 */
interface Endpoint {
  readonly time: number;
  readonly rank: number;
}

interface Span extends Pick<LocatedEvent, "event" | "file"> {
  readonly index: number;
  readonly from: Endpoint;
  readonly to: Endpoint;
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
const collectEndpoints = (spans: readonly Span[]): readonly Endpoint[] =>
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
  const clients = [...groupBy(spans, createClientNamer(spans))];
  clients.sort(([left], [right]) => left.localeCompare(right, "en", { numeric: true }));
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
