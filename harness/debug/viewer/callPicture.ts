import { groupBy } from "../../../traces/groupBy.ts";
import type { LocatedEvent } from "../../../traces/trace.ts";
import { compare, isOpen, isOperation, rangeOf } from "../../../traces/times.ts";

/** A call as a bar from its beginning to its end. */
export interface CallBar {
  /** Of its event. */
  readonly index: number;
  readonly line: number;
  /** The columns at whose left edge it begins and ends. */
  readonly from: number;
  readonly to: number;
  /** Nobody has heard the answer. */
  readonly isOpen: boolean;
  /** `taken`: before the one that failed. `other`: it was not taken, or not yet. */
  readonly kind: "taken" | "failed" | "other";
  /** Whether it overlaps with the one that failed. */
  readonly overlaps: boolean;
}

/** The calls around the one that failed. */
export interface CallPicture {
  readonly bars: readonly CallBar[];
  /** Who made the calls of each line; empty where nobody says so, and where a client needs more than one line. */
  readonly lines: readonly string[];
  readonly columns: number;
  /** How many are left out: of those taken before, and of those that overlap. */
  readonly earlier: number;
  readonly others: number;
}

/** Calls shown that were taken before the one that failed, and that were not. More cannot be read. */
const [MOST_TAKEN, MOST_OTHERS] = [30, 15];

/** Null for a run without calls. The events are in the order in which they were judged. */
export const callsAround = (events: readonly LocatedEvent[], failed: number): CallPicture | null => {
  const spans = spansOf(events);
  const own = spans[failed];
  if (own === undefined) return null;
  const taken = spans.slice(0, failed);
  const others = spans.slice(failed + 1).filter((span) => overlap(span, own));
  const shown = [...taken.slice(-MOST_TAKEN), own, ...others.slice(0, MOST_OTHERS)];
  if (!shown.some(({ event }) => isOperation(event))) return null;
  const edges = edgesOf(shown);
  const { lines, lineOf } = linesOf(shown);
  return {
    bars: shown.map((span) => ({
      index: span.index,
      line: lineOf.get(span) ?? 0,
      from: edges.findIndex((edge) => compareEdges(edge, span.from) === 0),
      to: edges.findIndex((edge) => compareEdges(edge, span.to) === 0),
      isOpen: isOpen(span.event),
      kind: span === own ? "failed" : span.index < failed ? "taken" : "other",
      overlaps: span !== own && overlap(span, own),
    })),
    lines,
    columns: edges.length - 1,
    earlier: Math.max(0, taken.length - MOST_TAKEN),
    others: Math.max(0, others.length - MOST_OTHERS),
  };
};

/** A time. At one time first calls begin, then come steps that take none, by `rank`, and then calls end. */
interface Edge {
  readonly time: number;
  readonly rank: number;
}

interface Span extends Pick<LocatedEvent, "event" | "file"> {
  readonly index: number;
  readonly from: Edge;
  readonly to: Edge;
}

const compareEdges = (left: Edge, right: Edge): number =>
  compare(left.time, right.time) || compare(left.rank, right.rank);

const overlap = (one: Span, other: Span): boolean =>
  compareEdges(one.from, other.to) < 0 && compareEdges(other.from, one.to) < 0;

/** A step without times happened after what was taken before it. */
const spansOf = (events: readonly LocatedEvent[]): readonly Span[] => {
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

/** All beginnings and ends in order: how far they are apart does not matter, and would hide short calls. */
const edgesOf = (spans: readonly Span[]): readonly Edge[] =>
  spans
    .flatMap(({ from, to }) => [from, to])
    .toSorted(compareEdges)
    .filter((edge, index, all) => index === 0 || compareEdges(edge, all[index - 1] ?? edge) !== 0);

/** A line for each client, and more where its calls overlap. Without clients, as few as the calls need. */
const linesOf = (spans: readonly Span[]) => {
  const files = new Set(spans.map(({ file }) => file));
  const clientOf = ({ event, file = "" }: Span): string =>
    event.node ?? (files.size > 1 ? (file.split(/[\\/]/).at(-1) ?? "") : "");
  const clients = [...groupBy(spans, clientOf)];
  clients.sort(([left], [right]) => left.localeCompare(right, "en", { numeric: true }));
  const lines: string[] = [];
  const lineOf = new Map<Span, number>();
  for (const [client, own] of clients) {
    const first = lines.length;
    const ends: Edge[] = [];
    for (const span of own.toSorted((left, right) => compareEdges(left.from, right.from))) {
      const free = ends.findIndex((end) => compareEdges(end, span.from) <= 0);
      const line = free < 0 ? ends.length : free;
      ends[line] = span.to;
      lineOf.set(span, first + line);
    }
    lines.push(...ends.map((_, line) => (line === 0 ? client : "")));
  }
  return { lines, lineOf };
};
