import { copyWith } from "../copyWith.ts";
import { joinOperations, type DraftTrace, type ParametersOf } from "../histories/operations.ts";
import { HAS_TIME, INDETERMINATE } from "./columns.ts";
import { createHappensBefore, type HappensBefore } from "./happensBefore.ts";
import { traceProblem } from "../format/codes.ts";
import { canonicalText, excerpt } from "../format/jsonValue.ts";
import { isInitialEvent, lateLogsOf, splitIntoProcesses, type Process } from "./processes.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { latestFiles } from "../files/rotatedLogs.ts";
import { withEventObjects, type ListedTrace } from "../table/eventTable.ts";
import { MISSING, MISSING_SILENT, NO_EDGE } from "./relation.ts";
import { PredecessorLists } from "./runOrder.ts";
import { addTimestampOrder } from "./timestampOrder.ts";
import type { TraceHeader, TraceEvent } from "../format/traceTypes.ts";
import { compare } from "./times.ts";
import type { LocatedEvent, LocatedGap, RunOrder, Trace } from "../format/trace.ts";
import { separateTimes } from "./exactTimes.ts";
import { widenWholeTimes } from "./wholeTimes.ts";
import { checkChainCount, checkLateEvents } from "./lateEvents.ts";
import type { ClockOwner } from "./fileClocks.ts";
import { markUncertainEvents } from "./gaps.ts";

/**
 * Merges the files of one run, usually one per node and incarnation, into one trace.
 *
 * The result's `order` is the happens-before relation. It comes from the line order of each file
 * (`a.ndjson.1` before `a.ndjson`), `nodeSeq` within each node, vector clocks, and each receive following its
 * send. If `skew` is set, timestamps also order events (timestampOrder.ts), including those of different nodes in
 * one file. Lines without those fields keep their order (linePlaces.ts), and `late` relaxes
 * the line order (lateEvents.ts).
 *
 * The result's `events` are one linear extension of that relation, which does not depend on the order of
 * `traces`. Events are taken in timestamp order if every file has timestamps, or, with `skew`, if any file
 * does. Otherwise one file is read until it blocks, followed by the first unblocked file by name. Events are
 * renumbered and keep their file and line. The header is that of the first file, without `expect`.
 *
 * If `silent` lists the unlogged actions, a reference to an event that is in no file becomes a gap. Otherwise
 * it is rejected. For a run with a gap, see gaps.ts. Problems: TRC038, TRC054, TRC055, TRC060 to TRC064, TRC066, CFG084. Throws if `traces` is empty.
 */
export const mergeTraces = (
  traces: readonly ListedTrace[],
  skew?: number,
  silent?: readonly string[],
  { parametersOf, setsInitialState = isInitialEvent, checkRun, clockOwner }: MergeOptions = {},
): Result<Trace> => {
  const refusals = checkRun?.(traces.map(withEventObjects)) ?? [];
  if (refusals.length > 0) return failure(...refusals);
  const hasNodeClocks = clockOwner === "node" && skew !== undefined && skew > 0;
  const joined = joinAll(traces, (trace) => joinOperations(trace, parametersOf, hasNodeClocks));
  if (!joined.ok) return joined;
  const sorted = joined.value.toSorted((left, right) => compare(left.file, right.file));
  const [first] = sorted;
  if (first === undefined) throw new Error("nothing to merge");
  const headerMismatches = sorted.slice(1).flatMap((trace) => compareHeaders(first, trace));
  if (headerMismatches.length > 0) return failure(...headerMismatches);
  widenWholeTimes(sorted, skew);
  const lateProblems = sorted.flatMap(checkLateEvents);
  const hasMarks = sorted.some((trace) => trace.events.some(({ missingPredecessor }) => missingPredecessor));
  const { columns, processes } = splitIntoProcesses(sorted, skew !== undefined, hasNodeClocks);
  for (const { file, chains } of lateLogsOf(processes))
    lateProblems.push(...checkChainCount(columns, file, chains));
  if (lateProblems.length > 0) return failure(...lateProblems);
  const relation = createHappensBefore(columns, processes, silent, skew !== undefined);
  if (relation.problems.length > 0) return failure(...relation.problems);
  const merged = mergeProcesses(relation, skew, setsInitialState);
  if (!merged.ok) return merged;
  const { events, order, gap, ...logs } = merged.value;
  const file = latestFiles(sorted.map((trace) => trace.file)).join(" + ");
  const run = { file, header: mergedHeader(first.header, sorted), events, order };
  const timed = skew === undefined ? success(run) : addTimestampOrder(run, skew);
  if (!timed.ok || (gap === undefined && !hasMarks)) return timed;
  const marked = markUncertainEvents({ order, ...timed.value }, gap, {
    ...logs,
    columns,
    traces: sorted,
    skew,
  });
  const totalEvents = processes.reduce(
    (sum, process) => sum + process.rows.length + (process.gap?.skipped ?? 0),
    0,
  );
  return success({ ...run, ...marked, gap: gap && { ...gap, skipped: totalEvents - marked.events.length } });
};

/** Rounded times must be separated before the lines are joined, but only reading a table shows that it has any. */
const joinAll = (
  traces: readonly ListedTrace[],
  join: (trace: ListedTrace) => DraftTrace,
): Result<readonly DraftTrace[]> => {
  const joined = traces.map(join);
  if (!joined.some(({ hasExactTimes }) => hasExactTimes)) return success(joined);
  const separated = separateTimes(traces.map(withEventObjects));
  return separated.ok ? success(separated.value.map(join)) : separated;
};

/** Information about events that only the spec and the config file can provide. */
export interface MergeOptions {
  /** Whose clock gave the times of operations. The default is `file`. */
  readonly clockOwner?: ClockOwner | undefined;
  readonly parametersOf?: ParametersOf;
  /** Returns further reasons why the traces cannot be merged. */
  readonly checkRun?: ((traces: readonly Trace[]) => readonly Problem[]) | undefined;
  /** Returns whether an event sets the initial state. By default, it does if it is named Init. */
  readonly setsInitialState?: (event: TraceEvent) => boolean;
}

const compareHeaders = (first: Trace, trace: Trace): readonly Problem[] => {
  const location = { file: trace.file, line: 1 };
  const constants = ({ header }: Trace): string => canonicalText(header.constants ?? {});
  const { spec } = trace.header;
  if (spec !== first.header.spec) {
    const text = `spec: expected ${excerpt(first.header.spec)} as in ${first.file}, found ${excerpt(spec)}`;
    return [traceProblem("TRC060", location, text)];
  }
  if (constants(first) === constants(trace)) return [];
  const text = `constants: expected the same values as in ${first.file}, found ${excerpt(trace.header.constants)}`;
  return [traceProblem("TRC060", location, text)];
};

/** Builds the merged header. `expect` is dropped, because its line number refers to a single file. */
const mergedHeader = (first: TraceHeader, traces: readonly Trace[]): TraceHeader => {
  const header: { -readonly [Field in keyof TraceHeader]: TraceHeader[Field] } = { ...first };
  delete header.expect;
  const nodes = new Set(traces.flatMap((trace) => trace.header.nodes ?? []));
  if (nodes.size > 0) header.nodes = [...nodes].sort();
  const entries = traces.flatMap((trace) => trace.header.timeline ?? []);
  if (entries.length > 0)
    header.timeline = [...new Map(entries.map((entry) => [`${entry.at} ${entry.text}`, entry])).values()];
  return header;
};

interface MergedProcesses extends Pick<Trace, "events" | "gap"> {
  readonly order: RunOrder;
  /** The processes of `order`, followed by those of which no event was merged. */
  readonly processes: readonly Process[];
  readonly initialCount: number;
}

const mergeProcesses = (
  relation: HappensBefore,
  skew: number | undefined,
  setsInitialState: (event: TraceEvent) => boolean,
): Result<MergedProcesses> => {
  const { columns, processes } = relation;
  const merge = new Merge(relation);
  const { heads, rows } = merge;
  // Each file may start with the initial state, which precedes all steps of the run.
  for (const head of heads)
    while (head.row !== ENDED && setsInitialState(columns.eventAt(head.row).event) && merge.take(head));
  const initialCount = rows.length;
  const hasTimestamps = processes.map(
    (process) => process.rows.length === 0 || columns.some((process.lateLog ?? process).rows, HAS_TIME),
  );
  const isTimed = skew === undefined ? !hasTimestamps.includes(false) : hasTimestamps.includes(true);
  const takeNext = (): boolean => (isTimed ? merge.takeEarliest() : merge.takeFirst());
  while (merge.gap() === undefined && takeNext());
  const gap = merge.gap() ?? findMissingPredecessor(heads, relation);
  const cycle = gap === undefined ? cycleProblems(merge, relation) : [];
  if (cycle.length > 0) return failure(...cycle);
  // The remaining events of other processes may have happened before the gap, or after it.
  const countBeforeGap = rows.length;
  while (takeNext());
  const missing = merge.isComplete ? undefined : describeMissingPredecessors(merge, relation);
  const events = rows.map((row, index): LocatedEvent => {
    const draft = columns.eventAt(row);
    draft.event.seq = index + 1;
    draft.file ??= relation.processOf(row).file;
    // The draft keeps the marks of its reader, which gaps.ts needs.
    const missingPredecessor = missing?.[index];
    const marked = missingPredecessor === undefined ? draft : copyWith(draft, { missingPredecessor });
    return index < countBeforeGap ? marked : copyWith(marked, { isOptional: true });
  });
  const merged = heads.filter(({ taken }) => taken.length > 0);
  return success<MergedProcesses>({
    events,
    order: {
      processes: merged.map(({ taken }) => taken),
      predecessors: predecessorsOf(merge, relation, initialCount),
    },
    gap,
    processes: [...merged, ...heads.filter(({ taken }) => taken.length === 0)].map(({ process }) => process),
    initialCount,
  });
};

/** The row of a head whose process has no events left. */
const ENDED = -1;

/** How far a merge has advanced in one process. */
interface Head {
  /** The index of the process. */
  readonly index: number;
  readonly process: Process;
  /** The indexes in the merged run of the events that have been taken. */
  readonly taken: number[];
  /** The next event, and the first of its edges that may still block it. */
  row: number;
  edge: number;
  /** The event's time, made monotonic. Timestamps may go backward slightly if several threads wrote the file. */
  time: number;
  /** Whether this event or an earlier one follows a silent step that is in no log. */
  followsMissing: boolean;
}

const precedes = (left: Head, right: Head): boolean =>
  left.time < right.time || (left.time === right.time && left.index < right.index);

/** The state of a merge: the events taken so far and the next event of each process. */
class Merge {
  readonly heads: readonly Head[];
  /** The events taken so far. */
  readonly rows: number[] = [];
  /** The inverse of `rows`, which is -1 for an event that has not been taken. */
  readonly indexes: Int32Array;
  /** Whether every predecessor of the events taken so far is in some file. */
  isComplete = true;
  readonly #relation: HappensBefore;
  /** The heads of the processes that have events left, by time and then by index, with the earliest last. */
  readonly #queue: Head[];
  readonly #headsWithGap: readonly Head[];

  constructor(relation: HappensBefore) {
    this.#relation = relation;
    this.indexes = new Int32Array(relation.columns.events.length).fill(-1);
    this.heads = relation.processes.map((process, index) =>
      this.#advance({
        index,
        process,
        taken: [],
        row: ENDED,
        edge: NO_EDGE,
        time: -Infinity,
        followsMissing: false,
      }),
    );
    this.#queue = this.heads
      .filter(({ row }) => row !== ENDED)
      .sort((left, right) => compare(left.time, right.time))
      .reverse();
    this.#headsWithGap = this.heads.filter(({ process }) => process.gap !== undefined);
  }

  #advance(head: Head): Head {
    const { rows } = head.process;
    head.row = head.taken.length < rows.length ? (rows[head.taken.length] as number) : ENDED;
    if (head.row === ENDED) return head;
    head.edge = this.#relation.firstEdge(head.row);
    head.time = Math.max(head.time, this.#relation.columns.times[head.row] as number);
    return head;
  }

  isTaken(row: number): boolean {
    return row >= 0 && this.indexes[row] !== -1;
  }

  #isReady(head: Head): boolean {
    if (head.row === ENDED) return false;
    for (; head.edge !== NO_EDGE; head.edge = this.#relation.nextEdge(head.edge)) {
      const source = this.#relation.sourceOf(head.edge);
      if (source === MISSING_SILENT) head.followsMissing = true;
      else if (!this.isTaken(source)) return false;
    }
    return true;
  }

  /** Takes the next event of a process. Returns false if there is none or it is blocked. */
  take(head: Head): boolean {
    if (!this.#isReady(head)) return false;
    if (head.followsMissing) this.isComplete = false;
    this.indexes[head.row] = this.rows.length;
    head.taken.push(this.rows.length);
    this.rows.push(head.row);
    const queue = this.#queue;
    let position = queue.lastIndexOf(head);
    if (this.#advance(head).row === ENDED) {
      queue.splice(position, 1);
      return true;
    }
    // The time of a process never decreases, so its head can only move toward the start of the queue.
    for (; position > 0 && precedes(queue[position - 1] as Head, head); position -= 1)
      queue[position] = queue[position - 1] as Head;
    queue[position] = head;
    return true;
  }

  takeEarliest(): boolean {
    for (let position = this.#queue.length - 1; position >= 0; position -= 1) {
      const head = this.#queue[position] as Head;
      if (this.#isReady(head)) return this.#takeInLineOrder(head);
    }
    return false;
  }

  /**
   * Takes as many events as possible from the first unblocked process. The choice must not depend on earlier
   * choices.
   */
  takeFirst(): boolean {
    for (const head of this.heads) {
      if (!this.#takeInLineOrder(head)) continue;
      while (this.#takeInLineOrder(head));
      return true;
    }
    return false;
  }

  /** Like `take`, but among the chains of a log with late events, takes the first line that is not blocked. */
  #takeInLineOrder(head: Head): boolean {
    const { lateLog } = head.process;
    if (lateLog === undefined) return this.take(head);
    let first: Head | undefined;
    for (const other of this.heads)
      if (other.process.lateLog === lateLog && other.row < (first?.row ?? Infinity) && this.#isReady(other))
        first = other;
    return first !== undefined && this.take(first);
  }

  /** Returns a gap that the merge has reached. Later events in any file may depend on the missing events. */
  gap(): LocatedGap | undefined {
    for (const { row, process } of this.#headsWithGap)
      if (row === ENDED || this.#relation.columns.has(row, INDETERMINATE))
        return process.gap && { file: process.file, ...process.gap };
    return undefined;
  }
}

/** Returns the predecessors of each merged event in other processes. Each first step follows the initial state. */
const predecessorsOf = (
  { rows, indexes, heads }: Merge,
  relation: HappensBefore,
  initialCount: number,
): RunOrder["predecessors"] => {
  const { processIndexes } = relation;
  const lists = new PredecessorLists();
  /** For each row, the latest event that has listed it as a predecessor. */
  const lastSuccessors = new Int32Array(indexes.length).fill(-1);
  const add = (source: number, row: number): void => {
    if (source < 0 || lastSuccessors[source] === row || processIndexes[source] === processIndexes[row])
      return;
    lastSuccessors[source] = row;
    lists.add(indexes[source] as number);
  };
  const firstSteps = heads.map(({ taken }) => taken.find((index) => index >= initialCount));
  return rows.map((row, index) => {
    const process = processIndexes[row] as number;
    if (index === firstSteps[process])
      for (let initial = 0; initial < initialCount; initial += 1) add(rows[initial] as number, row);
    for (let edge = relation.firstEdge(row); edge !== NO_EDGE; edge = relation.nextEdge(edge))
      add(relation.sourceOf(edge), row);
    return lists.finish(process);
  });
};

const cycleProblems = (merge: Merge, relation: HappensBefore): readonly Problem[] =>
  merge.heads.flatMap(({ row }) => {
    if (row === ENDED) return [];
    const blocking = relation.describeFirst(row, (source) => !merge.isTaken(source));
    const text = `expected a causal order, found a cycle: this event must follow ${blocking ?? "nothing"}, which in turn must follow this event`;
    return [traceProblem("TRC062", relation.locate(row), text)];
  });

/**
 * Returns a gap if an event's predecessor is in no file, which happens if a process is killed before it logs
 * the event.
 */
const findMissingPredecessor = (heads: readonly Head[], relation: HappensBefore): LocatedGap | undefined => {
  for (const { row, process } of heads) {
    const missing = row === ENDED ? undefined : relation.describeFirst(row, (source) => source === MISSING);
    if (missing === undefined) continue;
    const { file = process.file, line } = relation.columns.eventAt(row);
    const reason = `${missing} is not in any log: a log may be missing, or its program was killed before writing the event`;
    return { file, line, skipped: 0, reason };
  }
  return undefined;
};

/**
 * Returns a description for each merged event that may have happened after a send that may be a silent step.
 * Events that the missing event's process did log happened before it.
 */
const describeMissingPredecessors = (
  { rows, indexes, heads }: Merge,
  relation: HappensBefore,
): readonly (string | undefined)[] => {
  const descriptions = new Array<string | undefined>(rows.length).fill(undefined);
  const sends = (row: number): boolean => (relation.columns.eventAt(row).event.sent?.length ?? 0) > 0;
  const isMissing = (source: number): boolean => source < 0;
  const senders = heads.filter(({ process }) => process.rows.some(sends));
  for (const head of heads) {
    const position = head.process.rows.findIndex(
      (row) => relation.describeFirst(row, isMissing) !== undefined,
    );
    if (position < 0) continue;
    const description = `${relation.describeFirst(head.process.rows[position] as number, isMissing)} is not in any log`;
    // For each process, the last event that is known to precede the missing one.
    const lastUnaffected = heads.map(() => -1);
    lastUnaffected[head.index] = head.taken.slice(0, position).at(-1) ?? -1;
    const [sender, ...otherSenders] = senders.filter((other) => other !== head);
    if (sender !== undefined && otherSenders.length === 0)
      lastUnaffected[sender.index] = sender.taken.at(-1) ?? -1;
    for (let index = rows.length - 1; index >= 0; index -= 1) {
      const row = rows[index] as number;
      if (index > (lastUnaffected[relation.processIndexes[row] as number] as number))
        descriptions[index] = description;
      else
        for (let edge = relation.firstEdge(row); edge !== NO_EDGE; edge = relation.nextEdge(edge)) {
          const source = relation.sourceOf(edge);
          if (isMissing(source)) continue;
          const process = relation.processIndexes[source] as number;
          lastUnaffected[process] = Math.max(lastUnaffected[process] as number, indexes[source] as number);
        }
    }
  }
  return descriptions;
};
