import type { LocatedEvent, LocatedGap, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { isFromRecorder, withInferredTimes } from "../histories/operations.ts";
import { groupBy } from "../groupBy.ts";
import { groupRotatedFiles } from "../files/rotatedLogs.ts";
import {
  compare,
  hasRanks,
  hasTimestamp,
  isIndeterminate,
  isOperation,
  isTimedLog,
  loggedRangeOf,
  rangeOf,
  type TimeRange,
} from "./times.ts";
import { hasSeparateNodes, hasTimesWithoutNode, placesOf, type LinePlaces } from "./linePlaces.ts";
import { hasOneClock, hasOperationsAmongNodes, timedNodesOf } from "./fileClocks.ts";
import { withUnreadParts } from "./unreadEvents.ts";
import { hasLateEvents, splitIntoChains, type Chain } from "./lateEvents.ts";

/**
 * A process: a totally ordered sequence of events. It holds the events of one file, or non-overlapping
 * operations from that file.
 */
export interface Process {
  readonly file: string;
  readonly events: readonly LocatedEvent[];
  readonly gap?: LocatedGap | undefined;
  /** The part of its log: the operations, all steps, or the steps of one node. A part may have several processes. */
  readonly part: number;
  /** Whether its log has several nodes, whose steps need not be in the order of their lines. */
  readonly hasSeparateNodes: boolean;
  /** The nodes whose clocks gave its times, unless all nodes of its file share a clock. */
  readonly clocks: ReadonlySet<string | undefined> | undefined;
  /** Set if the lines of its log order some events of different parts. */
  readonly places: LinePlaces | undefined;
  /** Set if the process is one of the chains of a log with late events. */
  readonly late?: { readonly log: LateLog; readonly chain: Chain };
}

/** The `part` of the processes that hold operations. */
export const OPERATIONS = -1;

/** The events of all incarnations of a program. */
type Log = Pick<Process, "file" | "events" | "gap">;

export interface LateLog extends Process {
  readonly chains: readonly Chain[];
}

/** An event together with its process and that process's file. */
export interface ProcessEvent extends Pick<LocatedEvent, "line" | "event"> {
  /** The index among the events of all processes. */
  readonly index: number;
  readonly sequence: Process;
  readonly file: string;
}

/**
 * Splits the traces of a run into processes. All incarnations of a program form one sequence of events. If
 * `isTimed` is set, timestamps order the events of different nodes within a file. With `hasNodeClocks`, the operations
 * of different nodes are in different processes, unless their file is known to have one clock.
 */
export const splitIntoProcesses = (
  traces: readonly Trace[],
  isTimed: boolean,
  hasNodeClocks = false,
): readonly Process[] => {
  const receivedIds = new Set<string | undefined>();
  for (const { events } of traces) for (const { event } of events) receivedIds.add(event.received);
  return groupIncarnations(traces)
    .flatMap((incarnations) =>
      splitLog(
        withStepTimes(joinIncarnations(incarnations, receivedIds), incarnations),
        // A recorder writes the steps of all its nodes as they happen.
        isTimed && !incarnations.every(isFromRecorder),
        hasNodeClocks && !incarnations.some(hasOneClock),
      ),
    )
    .flatMap(splitLateEvents);
};

const splitLateEvents = (sequence: Process): readonly Process[] => {
  if (!hasLateEvents(sequence.events)) return [sequence];
  const { events, gap } = sequence;
  const chains = splitIntoChains(
    events,
    events.findIndex(({ event }) => !isInitialEvent(event)),
  );
  const log = { ...sequence, chains };
  return chains.map((chain) => ({
    ...sequence,
    events: chain.map(({ located }) => located),
    gap: chain.at(-1)?.position === events.length - 1 ? gap : undefined,
    late: { log, chain },
  }));
};

/**
 * Adds inferred timestamps to plain steps. Steps and operations go into different processes, and only
 * timestamps relate them.
 */
const withStepTimes = (sequence: Log, incarnations: readonly Trace[]): Log => {
  if (sequence.events.every(({ event }) => hasTimestamp(event))) return sequence;
  const operations = incarnations.every(isFromRecorder)
    ? sequence.events.filter(({ event }) => isOperation(event))
    : [];
  const first = timeRangeOf(operations)?.earliest;
  return first === undefined
    ? sequence
    : { ...sequence, events: withInferredTimes(sequence.events, first - 1) };
};

/** Splits a log into processes. Its gap goes to the process with the last event that is known to have happened. */
const splitLog = (
  { file, events, gap }: Log,
  isTimed: boolean,
  hasNodeClocks: boolean,
): readonly Process[] => {
  const operations = events.filter(({ event }) => isOperation(event));
  const steps = operations.length === 0 ? events : events.filter(({ event }) => !isOperation(event));
  const isSeparate = hasSeparateNodes(steps, isTimed);
  const isSplitByNode = isSeparate || (isTimed && hasTimesWithoutNode(steps));
  const stepParts = isSplitByNode ? splitByNode(steps) : [steps];
  const hasSeparateClients = hasNodeClocks && hasOperationsAmongNodes({ events, gap });
  const operationGroups = hasSeparateClients ? splitByNode(operations) : [operations];
  const places = placesOf(events, { isTimed, isSplitByNode });
  const last = events.findLast(({ event }) => !isIndeterminate(event)) ?? events.at(-1);
  const toProcess = (sequence: readonly LocatedEvent[], part: number): Process => ({
    file,
    events: sequence,
    gap: gap && (last === undefined || sequence.includes(last)) ? gap : undefined,
    part,
    hasSeparateNodes: isSeparate || hasSeparateClients,
    clocks: hasNodeClocks ? timedNodesOf(sequence) : undefined,
    places,
  });
  return [
    ...(steps.length === 0 && operations.length > 0 ? [] : stepParts).flatMap((partSteps, part) =>
      splitByRank(partSteps).map((sequence) => toProcess(sequence, part)),
    ),
    ...operationGroups.flatMap(splitOverlapping).map((sequence) => toProcess(sequence, OPERATIONS)),
  ];
};

const splitByNode = (events: readonly LocatedEvent[]): readonly (readonly LocatedEvent[])[] => [
  ...groupBy(events, ({ event }) => event.node).values(),
];

/**
 * Splits operations into as few sequences as possible in which none overlaps the next. An indeterminate operation
 * gets its own sequence, because nothing could follow it.
 */
const splitOverlapping = (operations: readonly LocatedEvent[]): readonly (readonly LocatedEvent[])[] => {
  const byInvocation = operations.toSorted((left, right) =>
    compare(invocationTime(left), invocationTime(right)),
  );
  const indeterminate = byInvocation
    .filter(({ event }) => isIndeterminate(event))
    .map((operation) => [operation]);
  const chains: OperationChain[] = [];
  for (const operation of byInvocation) {
    const { node } = operation.event;
    if (operation.event.ended === undefined) continue;
    const ended = rangeOf(operation.event).latest;
    const began = invocationTime(operation);
    const target =
      chains.find((chain) => chain.ended < began && chain.node === node) ??
      chains.find((chain) => chain.ended < began);
    if (target === undefined) chains.push({ operations: [operation], ended, node });
    else {
      target.operations.push(operation);
      target.ended = ended;
      target.node = node;
    }
  }
  return [...chains.map((chain) => chain.operations), ...indeterminate];
};

/** Operations that do not overlap, with the response time and the node of the last. */
interface OperationChain {
  readonly operations: LocatedEvent[];
  ended: number;
  node: string | undefined;
}

const invocationTime = ({ event }: LocatedEvent): number => event.began ?? -Infinity;

/** Splits events so that those with equal rank are in different sequences. */
const splitByRank = (events: readonly LocatedEvent[]): readonly (readonly LocatedEvent[])[] => {
  // The windows of late events take the ranks into account.
  if (!hasRanks(events) || hasLateEvents(events)) return [events];
  const sequences: LocatedEvent[][] = [];
  for (const located of events) {
    const available = sequences.find((chain) => chain.at(-1)?.rank !== located.rank);
    if (available === undefined) sequences.push([located]);
    else available.push(located);
  }
  return sequences;
};

/**
 * Groups traces into the incarnations of each program, oldest first. Files are grouped by name, or because
 * they are logs of one node that follow each other in time.
 */
const groupIncarnations = (traces: readonly Trace[]): readonly (readonly Trace[])[] => {
  const tracesOfFile = (file: string): readonly Trace[] => traces.filter((trace) => trace.file === file);
  // A file may begin in the second in which the one before it ends.
  const timeRangeOfFile = (file: string) =>
    timeRangeOf(
      tracesOfFile(file).flatMap(({ events }) => events),
      loggedRangeOf,
    );
  const files = traces.map(({ file }) => file);
  const programs = groupRotatedFiles(files, timeRangeOfFile).logs.map((log) => log.flatMap(tracesOfFile));
  const spans = programs
    .flatMap((incarnations) => spanOf(incarnations) ?? [])
    .toSorted((left, right) => left.earliest - right.earliest);
  const latestSpanByNode = new Map<string, Span>();
  const absorbed = new Set<readonly Trace[]>();
  for (const span of spans) {
    const previousSpan = latestSpanByNode.get(span.node);
    if (previousSpan !== undefined && previousSpan.latest <= span.earliest) {
      span.incarnations.unshift(...previousSpan.incarnations);
      absorbed.add(previousSpan.incarnations);
    }
    latestSpanByNode.set(span.node, span);
  }
  return programs.filter((incarnations) => !absorbed.has(incarnations));
};

/** The time range covered by the logs of a node. */
interface Span extends TimeRange {
  readonly node: string;
  readonly incarnations: Trace[];
}

const spanOf = (incarnations: Trace[]): Span | undefined => {
  const events = incarnations.flatMap((trace) => trace.events);
  const node = events[0]?.event.node;
  if (node === undefined || !isTimedLog(events, node)) return undefined;
  const times = timeRangeOf(events);
  return times && { node, incarnations, ...times };
};

/** Returns the time range of the events, or undefined unless they all have timestamps. */
const timeRangeOf = (events: readonly LocatedEvent[], toRange = rangeOf): TimeRange | undefined => {
  if (events.length === 0 || !events.every(({ event }) => hasTimestamp(event))) return undefined;
  const ranges = events.map(({ event }) => toRange(event));
  return {
    earliest: ranges.reduce((min, { earliest }) => Math.min(min, earliest), Infinity),
    latest: ranges.reduce((max, { latest }) => Math.max(max, latest), -Infinity),
  };
};

/** Concatenates all incarnations of a program into one log. */
const joinIncarnations = (
  incarnations: readonly Trace[],
  receivedIds: ReadonlySet<string | undefined>,
): Log => {
  const file = incarnations.at(-1)?.file ?? "";
  const [single] = incarnations;
  if (single !== undefined && incarnations.length === 1)
    return { file, events: single.events, gap: single.gap };
  const missingStartGap = findMissingIncarnations(file, incarnations);
  // Events after a gap are not validated.
  const gapIndex = incarnations.findIndex(({ gap }) => gap !== undefined);
  const usable =
    missingStartGap !== undefined ? [] : gapIndex < 0 ? incarnations : incarnations.slice(0, gapIndex + 1);
  const adapt = createRestartAdapter(receivedIds);
  const events = usable.flatMap((trace, index) => adapt(trace, index > 0));
  const gap = missingStartGap ?? usable.at(-1)?.gap;
  if (gap === undefined) return { file, events };
  const skipped = incarnations
    .slice(usable.length)
    .reduce((sum, trace) => sum + trace.events.length + (trace.gap?.skipped ?? 0), gap.skipped);
  const located = { file: usable.at(-1)?.file ?? file, ...gap, skipped };
  return { file, events, gap: withUnreadParts(located, events, incarnations.slice(usable.length)) };
};

/**
 * Returns a gap if the first incarnations are missing. The recorder keeps a limited number of files, and
 * without the first ones the start state is unknown.
 */
const findMissingIncarnations = (file: string, incarnations: readonly Trace[]): LocatedGap | undefined => {
  const latest = incarnations.at(-1);
  const missingCount = latest === undefined ? 0 : incarnationOf(latest.header) - incarnations.length;
  if (missingCount <= 0) return undefined;
  const reason = `this program had ${incarnations.length + missingCount} incarnations, and the files of the first ${missingCount} are missing`;
  return { file, line: 1, skipped: 0, reason };
};

/** Returns the 1-based incarnation number that the recorder wrote in the header. */
export const incarnationOf = ({ producer }: Trace["header"]): number => {
  const incarnation = producer?.name === "tla-conformance/record" ? producer.details?.["start"] : undefined;
  return typeof incarnation === "number" ? incarnation : 1;
};

/**
 * Creates a function that makes consecutive incarnations consistent. After a restart, a program may count
 * from 1 again, reuse ids, and log its recovered state as `Init`.
 */
const createRestartAdapter = (receivedIds: ReadonlySet<string | undefined>) => {
  const lastNodeSeq = new Map<string, number>();
  const sentIds = new Set<string>();
  return ({ file, events }: Trace, isRestart: boolean): readonly LocatedEvent[] => {
    const offsets = new Map<string, number>();
    return events.flatMap((located) => {
      const event: { -readonly [Key in keyof TraceEvent]: TraceEvent[Key] } = { ...located.event };
      const { node = "", nodeSeq } = event;
      if (nodeSeq !== undefined) {
        const previousSeq = lastNodeSeq.get(node) ?? 0;
        const offset = offsets.get(node) ?? (nodeSeq > previousSeq ? 0 : previousSeq);
        offsets.set(node, offset);
        event.nodeSeq = nodeSeq + offset;
        lastNodeSeq.set(node, event.nodeSeq);
      }
      // Keep a duplicate id if it is received, so that the merge rejects it as ambiguous.
      if (event.sent !== undefined)
        event.sent = event.sent.filter((id) => !sentIds.has(id) || receivedIds.has(id));
      for (const id of event.sent ?? []) sentIds.add(id);
      if (!isRestart || event.seq !== 1 || !isInitialEvent(event)) return [{ file, ...located, event }];
      delete event.action;
      delete event.args;
      return Object.keys(event.state ?? {}).length === 0 ? [] : [{ file, ...located, event }];
    });
  };
};

/** Returns whether an event has a conventional name for the initial state. */
export const isInitialEvent = ({ action = "" }: Pick<TraceEvent, "action">): boolean =>
  /^init(ial)?$/iu.test(action);
