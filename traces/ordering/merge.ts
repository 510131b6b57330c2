import { copyWith } from "../copyWith.ts";
import { joinOperations, type ParametersOf } from "../histories/operations.ts";
import { createHappensBefore, MISSING, MISSING_SILENT, type HappensBefore } from "./happensBefore.ts";
import { traceProblem } from "../format/codes.ts";
import { canonicalText, excerpt } from "../format/jsonValue.ts";
import {
  type ProcessEvent,
  isInitialEvent,
  splitIntoProcesses,
  type LateLog,
  type Process,
} from "./processes.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { latestFiles } from "../files/rotatedLogs.ts";
import { processIndexes, programOrderPredecessors } from "./runOrder.ts";
import { addTimestampOrder } from "./timestampOrder.ts";
import type { TraceHeader, TraceEvent } from "../format/traceTypes.ts";
import { compare, hasAnyTimestamp, isIndeterminate, isOperation, rangeOf } from "./times.ts";
import type { LocatedEvent, LocatedGap, RunOrder, Trace } from "../format/trace.ts";
import { separateTimes } from "./exactTimes.ts";
import { widenWholeTimes } from "./wholeTimes.ts";
import { checkChainCount, checkLateEvents } from "./lateEvents.ts";
import { withNodesOfInvocations, type ClockOwner } from "./fileClocks.ts";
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
  traces: readonly Trace[],
  skew?: number,
  silent?: readonly string[],
  { parametersOf, setsInitialState = isInitialEvent, checkRun, clockOwner }: MergeOptions = {},
): Result<Trace> => {
  const refusals = checkRun?.(traces) ?? [];
  if (refusals.length > 0) return failure(...refusals);
  const separated = separateTimes(traces);
  if (!separated.ok) return separated;
  const hasNodeClocks = clockOwner === "node" && skew !== undefined && skew > 0;
  const joined = separated.value.map((trace) =>
    joinOperations(hasNodeClocks ? withNodesOfInvocations(trace) : trace, parametersOf),
  );
  const sorted = widenWholeTimes(joined, skew).toSorted((left, right) => compare(left.file, right.file));
  const [first] = sorted;
  if (first === undefined) throw new Error("nothing to merge");
  const headerMismatches = sorted.slice(1).flatMap((trace) => compareHeaders(first, trace));
  if (headerMismatches.length > 0) return failure(...headerMismatches);
  const processes = splitIntoProcesses(sorted, skew !== undefined, hasNodeClocks);
  const lateProblems = [
    ...sorted.flatMap(checkLateEvents),
    ...lateLogsOf(processes).flatMap(({ file, chains }) => checkChainCount(file, chains)),
  ];
  if (lateProblems.length > 0) return failure(...lateProblems);
  const happensBefore = createHappensBefore(processes, silent, skew !== undefined);
  if (happensBefore.problems.length > 0) return failure(...happensBefore.problems);
  const merged = mergeProcesses(processes, happensBefore, skew, setsInitialState);
  if (!merged.ok) return merged;
  const { events, order, gap, ...logs } = merged.value;
  const file = latestFiles(sorted.map((trace) => trace.file)).join(" + ");
  const run = { file, header: mergedHeader(first.header, sorted), events, order };
  const timed = skew === undefined ? success(run) : addTimestampOrder(run, skew);
  const hasMarks = sorted.some((trace) => trace.events.some(({ missingPredecessor }) => missingPredecessor));
  if (!timed.ok || (gap === undefined && !hasMarks)) return timed;
  const marked = markUncertainEvents({ order, ...timed.value }, gap, { ...logs, traces: sorted, skew });
  const totalEvents = processes.reduce(
    (sum, sequence) => sum + sequence.events.length + (sequence.gap?.skipped ?? 0),
    0,
  );
  return success({ ...run, ...marked, gap: gap && { ...gap, skipped: totalEvents - marked.events.length } });
};

const lateLogsOf = (processes: readonly Process[]): readonly LateLog[] => [
  ...new Set(processes.flatMap(({ late }) => late?.log ?? [])),
];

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
  processes: readonly Process[],
  happensBefore: HappensBefore,
  skew: number | undefined,
  setsInitialState: (event: TraceEvent) => boolean,
): Result<MergedProcesses> => {
  const merge = new Merge(processes, happensBefore);
  // Each file may start with the initial state, which precedes all steps of the run.
  const isInitial = (next: LocatedEvent | undefined): boolean =>
    next !== undefined && setsInitialState(next.event);
  for (const index of processes.keys()) while (isInitial(merge.heads[index]?.next) && merge.take(index));
  const initialIndexes = [...merge.permutation.keys()];
  const hasTimestamps = processes.map(({ events, late }) => hasAnyTimestamp(late?.log.events ?? events));
  const isTimed = skew === undefined ? !hasTimestamps.includes(false) : hasTimestamps.includes(true);
  const takeNext = (): boolean => (isTimed ? merge.takeEarliest() : merge.takeFirst());
  while (merge.gap() === undefined && takeNext());
  const { heads, permutation, order } = merge;
  const gap = merge.gap() ?? findMissingPredecessor(heads, happensBefore);
  const cycle = gap === undefined ? cycleProblems(merge, happensBefore) : [];
  if (cycle.length > 0) return failure(...cycle);
  // The remaining events of other processes may have happened before the gap, or after it.
  const countBeforeGap = permutation.length;
  while (takeNext());
  const missing = merge.isComplete ? undefined : describeMissingPredecessors(order, processes, happensBefore);
  const events = permutation.map((source, index) => {
    const { sequence } = happensBefore.events[source] as ProcessEvent;
    const located = sequence.events[source - happensBefore.firstIndexOf(sequence)] as LocatedEvent;
    const event = copyWith(located.event, { seq: index + 1 });
    const copy = copyWith(located, { file: located.file ?? sequence.file, event });
    const missingPredecessor = missing?.get(index);
    const marked = missingPredecessor === undefined ? copy : copyWith(copy, { missingPredecessor });
    return index < countBeforeGap ? marked : copyWith(marked, { isOptional: true });
  });
  const isMerged = (_: Process, index: number): boolean => order.processes[index]?.length !== 0;
  return success<MergedProcesses>({
    events,
    order: orderAfterInitial(order, initialIndexes),
    gap,
    processes: [...processes.filter(isMerged), ...processes.filter((item, index) => !isMerged(item, index))],
    initialCount: initialIndexes.length,
  });
};

/** The next event of a process, if any, and its predecessors. */
interface Head {
  /** The index of the process. */
  readonly index: number;
  readonly sequence: Process;
  readonly position: number;
  readonly next: LocatedEvent | undefined;
  /** The index of `next` in the happens-before relation, to which `predecessors` also refer. */
  readonly source: number;
  readonly predecessors: readonly number[];
  /**
   * The event's time, made monotonic. Timestamps may go backward slightly if several threads wrote the file.
   */
  readonly time: number;
}

const compareHeads = (left: Head, right: Head): number =>
  compare(left.time, right.time) || left.index - right.index;

/** The state of a merge: the events taken so far and the next event of each process. */
class Merge {
  readonly #happensBefore: HappensBefore;
  readonly heads: Head[];
  /** The heads of the processes that have events left, by time and then by index. */
  readonly #queue: Head[];
  readonly #indexesWithGap: readonly number[];
  /** The events taken so far, by their indexes in the happens-before relation. */
  readonly permutation: number[] = [];
  /** The inverse of `permutation`, which is -1 for an event that has not been taken. */
  readonly #mergedIndexes: Int32Array;
  readonly order: { readonly processes: readonly number[][]; readonly predecessors: (readonly number[])[] };
  /** Whether every predecessor of the events taken so far is in some file. */
  isComplete = true;

  constructor(processes: readonly Process[], happensBefore: HappensBefore) {
    this.#happensBefore = happensBefore;
    this.#mergedIndexes = new Int32Array(happensBefore.events.length).fill(-1);
    this.heads = processes.map((sequence, index) =>
      this.#headAfter({
        sequence,
        index,
        position: -1,
        source: happensBefore.firstIndexOf(sequence) - 1,
        time: -Infinity,
      }),
    );
    this.#queue = this.heads.filter(({ next }) => next !== undefined).sort(compareHeads);
    this.#indexesWithGap = processes.flatMap(({ gap }, index) => (gap === undefined ? [] : [index]));
    this.order = { processes: processes.map(() => []), predecessors: [] };
  }

  #headAfter(previous: Omit<Head, "next" | "predecessors">): Head {
    const { sequence, index, time: latest } = previous;
    const position = previous.position + 1;
    const source = previous.source + 1;
    const next = sequence.events[position];
    if (next === undefined)
      return { index, sequence, position, next, source, predecessors: [], time: Infinity };
    const { event } = next;
    const time = isOperation(event)
      ? rangeOf(event).latest
      : next.hasInferredTime
        ? latest
        : (event.at ?? latest);
    return {
      index,
      sequence,
      position,
      next,
      source,
      predecessors: this.#happensBefore.predecessorsOf(source),
      time: Math.max(latest, time),
    };
  }

  /** Takes the next event of a process. Returns false if there is none or it is blocked. */
  take(index: number): boolean {
    const { permutation, order } = this;
    const head = this.heads[index];
    if (head === undefined || !this.#isReady(head)) return false;
    const predecessors: number[] = [];
    for (const source of head.predecessors)
      if (source < 0) this.isComplete = false;
      else predecessors.push(this.#mergedIndexes[source] ?? -1);
    order.processes[index]?.push(permutation.length);
    order.predecessors.push(predecessors);
    this.#mergedIndexes[head.source] = permutation.length;
    permutation.push(head.source);
    this.#replaceHead(head, this.#headAfter(head));
    return true;
  }

  isTaken(source: number): boolean {
    return source >= 0 && this.#mergedIndexes[source] !== -1;
  }

  /** The time of a process never decreases, so its new head can only move toward the end of the queue. */
  #replaceHead(old: Head, head: Head): void {
    const queue = this.#queue;
    this.heads[head.index] = head;
    let position = queue.indexOf(old);
    for (let later = queue[position + 1]; later !== undefined; later = queue[position + 1]) {
      if (head.next !== undefined && compareHeads(head, later) < 0) break;
      queue[position++] = later;
    }
    if (head.next === undefined) queue.pop();
    else queue[position] = head;
  }

  takeEarliest(): boolean {
    const earliest = this.#queue.find((head) => this.#isReady(head));
    return earliest !== undefined && this.#takeInLineOrder(earliest.index);
  }

  /** Like `take`, but among the chains of a log with late events, takes the first line that is not blocked. */
  #takeInLineOrder(index: number): boolean {
    const log = this.heads[index]?.sequence.late?.log;
    if (log === undefined) return this.take(index);
    const positions = this.heads.map((head) => {
      const { late } = head.sequence;
      return late?.log === log && this.#isReady(head)
        ? (late.chain[head.position]?.position ?? Infinity)
        : Infinity;
    });
    const first = Math.min(...positions);
    return first < Infinity && this.take(positions.indexOf(first));
  }

  #isReady({ next, predecessors }: Head): boolean {
    for (const source of predecessors) if (source !== MISSING_SILENT && !this.isTaken(source)) return false;
    return next !== undefined;
  }

  /**
   * Takes as many events as possible from the first unblocked process. The choice must not depend on earlier
   * choices.
   */
  takeFirst(): boolean {
    const index = this.heads.findIndex((_, index) => this.#takeInLineOrder(index));
    while (this.#takeInLineOrder(index));
    return index >= 0;
  }

  /** Returns a gap that the merge has reached. Later events in any file may depend on the missing events. */
  gap(): LocatedGap | undefined {
    const head = this.#indexesWithGap
      .map((index) => this.heads[index])
      .find((candidate) => candidate?.next === undefined || isIndeterminate(candidate.next.event));
    return head?.sequence.gap && { file: head.sequence.file, ...head.sequence.gap };
  }
}

const cycleProblems = (merge: Merge, { describePredecessors }: HappensBefore): readonly Problem[] =>
  merge.heads.flatMap(({ sequence: { file }, next, source, predecessors }) => {
    if (next === undefined) return [];
    const blocking = describePredecessors(source)[predecessors.findIndex((other) => !merge.isTaken(other))];
    const text = `expected a causal order, found a cycle: this event must follow ${blocking ?? "nothing"}, which in turn must follow this event`;
    return [traceProblem("TRC062", { file, line: next.line }, text)];
  });

/**
 * Returns a gap if an event's predecessor is in no file, which happens if a process is killed before it logs
 * the event.
 */
const findMissingPredecessor = (
  heads: readonly Head[],
  { describePredecessors }: HappensBefore,
): LocatedGap | undefined =>
  heads.flatMap(({ sequence, next, source, predecessors }): readonly LocatedGap[] => {
    if (next === undefined || !predecessors.includes(MISSING)) return [];
    const missing = describePredecessors(source)[predecessors.indexOf(MISSING)];
    const reason = `${missing} is not in any log: a log may be missing, or its program was killed before writing the event`;
    return [{ file: next.file ?? sequence.file, line: next.line, skipped: 0, reason }];
  })[0];

/**
 * Returns a description for each merged event that may have happened after a send that may be a silent step.
 * Events that the missing event's process did log happened before it.
 */
const describeMissingPredecessors = (
  { processes: indexesByProcess, predecessors: predecessorsByEvent }: RunOrder,
  processes: readonly Process[],
  { firstIndexOf, predecessorsOf, describePredecessors }: HappensBefore,
): ReadonlyMap<number, string> => {
  const missingPredecessors = new Map<number, string>();
  const previous = programOrderPredecessors(indexesByProcess);
  const senders = processes.flatMap((sequence, index) =>
    sequence.events.some(({ event }) => (event.sent ?? []).length > 0) ? [index] : [],
  );
  for (const [index, sequence] of processes.entries()) {
    const first = firstIndexOf(sequence);
    const missingOf = (position: number): number =>
      predecessorsOf(first + position).findIndex((source) => source < 0);
    const position = sequence.events.findIndex((_, candidate) => missingOf(candidate) >= 0);
    if (position < 0) continue;
    const description = `${describePredecessors(first + position)[missingOf(position)]} is not in any log`;
    const [sender = -1, ...otherSenders] = senders.filter((senderIndex) => senderIndex !== index);
    const unaffected = new Set([
      ...(indexesByProcess[index]?.slice(0, position) ?? []),
      ...((otherSenders.length === 0 && indexesByProcess[sender]) || []),
    ]);
    // The set grows during the iteration.
    for (const eventIndex of unaffected)
      for (const earlier of [
        ...(predecessorsByEvent[eventIndex] ?? []),
        previous.get(eventIndex) ?? eventIndex,
      ])
        unaffected.add(earlier);
    for (const eventIndex of predecessorsByEvent.keys())
      if (!unaffected.has(eventIndex)) missingPredecessors.set(eventIndex, description);
  }
  return missingPredecessors;
};

/** Removes empty processes, and orders the first step of each process after the initial-state events. */
const orderAfterInitial = (
  { processes, predecessors: predecessorsByEvent }: RunOrder,
  initialIndexes: readonly number[],
): RunOrder => {
  const processOf = processIndexes(processes);
  const firstStepIndexes = new Set(
    processes.flatMap(
      (sequence) => sequence.find((eventIndex) => !initialIndexes.includes(eventIndex)) ?? [],
    ),
  );
  /** For each event, the latest event that has listed it as a predecessor. */
  const lastSuccessors = new Int32Array(processOf.length).fill(-1);
  return {
    processes: processes.filter((sequence) => sequence.length > 0),
    predecessors: predecessorsByEvent.map((direct, eventIndex) => {
      const predecessors = firstStepIndexes.has(eventIndex) ? [...initialIndexes, ...direct] : direct;
      return predecessors.filter((predecessor) => {
        const isNew = lastSuccessors[predecessor] !== eventIndex;
        lastSuccessors[predecessor] = eventIndex;
        return isNew && processOf[predecessor] !== processOf[eventIndex];
      });
    }),
  };
};
