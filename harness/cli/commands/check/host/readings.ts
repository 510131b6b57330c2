import path from "node:path";
import { canonicalText } from "../../../../../traces/format/jsonValue.ts";
import { groupBy } from "../../../../../traces/groupBy.ts";
import { recordedAt, type TestTrace } from "./testTrace.ts";

type Traces = readonly TestTrace[];

/** One way to divide traces into runs. */
export interface Reading {
  /**
   * - `run`: all traces are one run, and a node with a second trace has restarted.
   * - `rows`: a node with a second trace belongs to a new run, as in the next row of a table test.
   * - `instances`: each trace is a run, and its node is only a label.
   */
  readonly kind: "run" | "rows" | "instances";
  readonly runs: readonly Traces[];
  /** Set if it counts only after the others have failed, because nodes that cooperate need not conform alone. */
  readonly isFallback?: boolean;
}

/** Traces that may belong together. */
export interface TraceGroup {
  /** The readings that the traces allow, with the fewest runs first. There is at least one. */
  readonly readings: readonly Reading[];
  /** Whether the events of a run are taken in the recorded order, or in any that `check --merge` allows. */
  readonly order: "recorded" | "merged";
}

export interface MergeSettings {
  readonly merge?: boolean | undefined;
  readonly skew?: number | undefined;
}

/** Groups the traces that one test has recorded for one project. They are in the order in which they were started. */
export const groupTestTraces = (traces: Traces, { merge, skew }: MergeSettings): readonly TraceGroup[] =>
  splitBySettings(traces)
    .flatMap((system) => splitByNodes(system, merge))
    .map((group) => ({
      readings: readingsOf(group, merge === true),
      order: merge === true || skew !== undefined || !group.every(isTimed) ? "merged" : "recorded",
    }));

/** Returns whether only their constants or options make separate runs of some traces, and no node appears in both. */
export const areSplitBySettings = (traces: Traces, { merge }: MergeSettings): boolean =>
  splitByNodes(traces, merge)
    .map(splitBySettings)
    .some((runs) =>
      runs.some((run, index) =>
        runs
          .slice(0, index)
          .some((other) => !run.some((left) => other.some((right) => shareNode(left, right)))),
      ),
    );

const splitBySettings = (traces: Traces): readonly Traces[] => [
  ...groupBy(
    traces,
    ({ header, options }) => canonicalText(header.constants ?? {}) + JSON.stringify(options),
  ).values(),
];

const splitByNodes = (traces: Traces, merge: boolean | undefined): readonly Traces[] => {
  const nodeDirectories = new Set(traces.filter(hasNode).map(directoryOf));
  const keyOf = (trace: TestTrace): unknown => {
    if (merge === true) return nodeDirectories.has(directoryOf(trace)) ? NODES : directoryOf(trace);
    return merge === undefined && hasNode(trace) ? NODES : trace;
  };
  return [...groupBy(traces, keyOf).values()];
};

const NODES = Symbol("nodes");

const hasNode = ({ nodes }: TestTrace): boolean => nodes.length > 0;
const directoryOf = ({ file }: TestTrace): string => path.dirname(file);
const isTimed = ({ events }: TestTrace): boolean => events.every((event) => !Number.isNaN(recordedAt(event)));
const startOf = ({ events }: TestTrace): number => recordedAt(events[0]);
const endOf = ({ events }: TestTrace): number => recordedAt(events.at(-1));
const shareNode = (left: TestTrace, right: TestTrace): boolean =>
  left.nodes.some((node) => right.nodes.includes(node));

const readingsOf = (traces: Traces, isMerged: boolean): readonly Reading[] => {
  const readings: Reading[] = [{ kind: "run", runs: [traces] }];
  if (traces.length === 1 || (isMerged && new Set(traces.map(directoryOf)).size === 1)) return readings;
  const rows = splitIntoRows(traces);
  if (rows.length > 1) readings.push({ kind: "rows", runs: rows });
  const hasCopies = hasSimultaneousCopies(traces);
  if (rows.length < traces.length && (hasCopies || (!isMerged && areLabels(traces))))
    readings.push({ kind: "instances", runs: traces.map((trace) => [trace]), isFallback: !hasCopies });
  return readings;
};

/** Starts a new row between two traces of a node, at the last position that no trace and no message crosses. */
const splitIntoRows = (traces: Traces): readonly Traces[] => {
  const starts = [0];
  for (const [index, trace] of traces.entries()) {
    const start = starts.at(-1) ?? 0;
    const previous = traces.slice(start, index).findLastIndex((earlier) => shareNode(earlier, trace));
    if (previous < 0) continue;
    let cut = index;
    while (cut > start + previous && !areSeparate(traces.slice(start, cut), traces.slice(cut))) cut -= 1;
    if (cut > start + previous) starts.push(cut);
  }
  return starts.map((start, index) => traces.slice(start, starts[index + 1]));
};

const areSeparate = (earlier: Traces, later: Traces): boolean => {
  const end = Math.max(...earlier.map(endOf));
  if (later.some((trace) => startOf(trace) < end)) return false;
  const events = later.flatMap((trace) => trace.events);
  const sent = new Set(events.flatMap(({ event }) => event.sent ?? []));
  return events.every(({ event: { received } }) => received === undefined || sent.has(received));
};

/** Two traces of a node that overlap in time are no restart. They may be from rows that run in parallel. */
const hasSimultaneousCopies = (traces: Traces): boolean =>
  traces.some((trace, index) =>
    traces.slice(0, index).some((earlier) => startOf(trace) < endOf(earlier) && shareNode(earlier, trace)),
  );

/** Returns whether nothing shows that the spec knows of the nodes: no value names one, and none receives a message. */
const areLabels = (traces: Traces): boolean => {
  const names = new Set(traces.flatMap(({ nodes }) => nodes));
  const mentionsNode = (value: unknown): boolean =>
    typeof value === "object" && value !== null
      ? Object.entries(value).some(
          ([key, part]) => (!Array.isArray(value) && names.has(key)) || mentionsNode(part),
        )
      : names.has(String(value));
  return traces.every(({ events }) =>
    events.every(
      ({ event: { received, args = {}, state = {} } }) =>
        received === undefined && !mentionsNode([Object.values(args), Object.values(state)]),
    ),
  );
};
