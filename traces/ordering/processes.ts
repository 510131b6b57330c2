import type { LocatedGap, Trace } from "../format/trace.ts";
import type { TraceEvent } from "../format/traceTypes.ts";
import { InferredTimes, isFromRecorder, type Draft, type DraftTrace } from "../histories/operations.ts";
import { groupBy } from "../groupBy.ts";
import { groupRotatedFiles } from "../files/rotatedLogs.ts";
import { Columns, HAS_RANK, HAS_TIME, INDETERMINATE, LATE, OPERATION, type Rows } from "./columns.ts";
import { indexRange } from "./editOrder.ts";
import { concatenate } from "./runOrder.ts";
import {
  earliestOf,
  hasTimestamp,
  isOperation,
  isTimedBy,
  latestOf,
  loggedEndOf,
  sortedBy,
  type TimeRange,
} from "./times.ts";
import { hasSeparateNodes, hasTimesWithoutNode, placesOf, type LinePlaces } from "./linePlaces.ts";
import { hasOneClock, hasOperationsAmongNodes } from "./fileClocks.ts";
import { withUnreadParts } from "./unreadEvents.ts";
import { splitIntoChains, type Chain } from "./lateEvents.ts";

/**
 * A process: a totally ordered sequence of events. It holds the events of one file, or non-overlapping
 * operations from that file.
 */
export interface Process {
  readonly file: string;
  readonly rows: Rows;
  readonly gap?: LocatedGap | undefined;
  /** The part of its log: the operations, all steps, or the steps of one node. A part may have several processes. */
  readonly part: number;
  /** Whether its log has several nodes, whose steps need not be in the order of their lines. */
  readonly hasSeparateNodes: boolean;
  /** The nodes whose clocks gave its times, unless all nodes of its file share a clock. */
  readonly clocks: ReadonlySet<number> | undefined;
  /** Set if the lines of its log order some events of different parts. */
  readonly places: LinePlaces | undefined;
  /** Set if the process is one of the chains of a log with late events. */
  readonly lateLog?: LateLog;
}

/** The `part` of the processes that hold operations. */
export const OPERATIONS = -1;

/** The events of all incarnations of a program. */
type Log = Pick<DraftTrace, "file" | "events" | "gap">;

export interface LateLog extends Process {
  readonly chains: readonly Chain[];
}

export const lateLogsOf = (processes: readonly Process[]): readonly LateLog[] => [
  ...new Set(processes.flatMap(({ lateLog }) => lateLog ?? [])),
];

/**
 * Splits the traces of a run into processes. All incarnations of a program form one sequence of events. If
 * `isTimed` is set, timestamps order the events of different nodes within a file. With `hasNodeClocks`, the operations
 * of different nodes are in different processes, unless their file is known to have one clock.
 */
export const splitIntoProcesses = (
  traces: readonly DraftTrace[],
  isTimed: boolean,
  hasNodeClocks: boolean,
): { readonly columns: Columns; readonly processes: readonly Process[] } => {
  let receivedIds: ReadonlySet<string | undefined> | undefined;
  const isReceived = (id: string): boolean =>
    (receivedIds ??= new Set(traces.flatMap(({ events }) => events.map(({ event }) => event.received)))).has(
      id,
    );
  let rowCount = 0;
  const logs = groupIncarnations(traces).map((incarnations) => {
    const log = joinIncarnations(incarnations, isReceived);
    const isRecorded = incarnations.every(isFromRecorder);
    if (isRecorded) inferStepTimes(log.events);
    const rows = indexRange(rowCount, (rowCount += log.events.length));
    // A recorder writes the steps of all its nodes as they happen.
    return {
      ...log,
      rows,
      isTimed: isTimed && !isRecorded,
      hasNodeClocks: hasNodeClocks && !incarnations.some(hasOneClock),
    };
  });
  const columns = new Columns(eventsOf(logs));
  const processes = logs.flatMap((log) => splitLog(columns, log));
  return { columns, processes: processes.flatMap((process) => splitLateEvents(columns, process)) };
};

const splitLateEvents = (columns: Columns, process: Process): readonly Process[] => {
  const { rows, gap } = process;
  if (!columns.some(rows, LATE)) return [process];
  const initialCount = rows.findIndex((row) => !isInitialEvent(columns.eventAt(row).event));
  const lateLog = { ...process, chains: splitIntoChains(columns, rows, initialCount) };
  return lateLog.chains.map((chain) => ({
    ...process,
    rows: chain.rows,
    gap: chain.rows.at(-1) === rows.at(-1) ? gap : undefined,
    lateLog,
  }));
};

/**
 * Adds inferred timestamps to the plain steps of a recorder. Steps and operations go into different processes, and only
 * timestamps relate them.
 */
const inferStepTimes = (events: readonly Draft[]): void => {
  if (events.every(({ event }) => hasTimestamp(event))) return;
  const first = timeRangeOf(events.filter(({ event }) => isOperation(event)))?.earliest;
  if (first === undefined) return;
  const times = new InferredTimes(first - 1);
  for (const draft of events) times.add(draft);
  times.apply();
};

/** Splits a log into processes. Its gap goes to the process with the last event that is known to have happened. */
const splitLog = (
  columns: Columns,
  log: Log & { readonly rows: Rows; readonly isTimed: boolean; readonly hasNodeClocks: boolean },
): readonly Process[] => {
  const { file, rows, gap, isTimed, hasNodeClocks } = log;
  const [operations, steps] = [columns.rowsWith(rows, OPERATION), columns.rowsWithout(rows, OPERATION)];
  const isSeparate = hasSeparateNodes(columns, steps, isTimed);
  const isSplitByNode = isSeparate || (isTimed && hasTimesWithoutNode(columns, steps));
  const stepParts = isSplitByNode ? [...columns.byNode(steps).values()] : [steps];
  const hasSeparateClients = hasNodeClocks && hasOperationsAmongNodes(log);
  const operationGroups = hasSeparateClients ? [...columns.byNode(operations).values()] : [operations];
  const places = placesOf(columns, rows, { isTimed, isSplitByNode });
  const last = rows.findLast((row) => !columns.has(row, INDETERMINATE)) ?? rows.at(-1);
  const toProcess = (sequence: Rows, part: number): Process => ({
    file,
    rows: sequence,
    gap: gap && (last === undefined || sequence.includes(last)) ? gap : undefined,
    part,
    hasSeparateNodes: isSeparate || hasSeparateClients,
    clocks: hasNodeClocks ? new Set(columns.byNode(columns.rowsWith(sequence, HAS_TIME)).keys()) : undefined,
    places,
  });
  return [
    ...(steps.length === 0 && operations.length > 0 ? [] : stepParts).flatMap((partSteps, part) =>
      splitByRank(columns, partSteps).map((sequence) => toProcess(sequence, part)),
    ),
    ...operationGroups.flatMap((group) =>
      splitOverlapping(columns, group).map((sequence) => toProcess(sequence, OPERATIONS)),
    ),
  ];
};

/**
 * Splits operations into as few sequences as possible in which none overlaps the next. An indeterminate operation
 * gets its own sequence, because nothing could follow it.
 */
const splitOverlapping = (columns: Columns, operations: Rows): readonly Rows[] => {
  const { invocations, times, nodes } = columns;
  const chains: number[][] = [];
  const lastRows: number[] = [];
  const indeterminate: Rows[] = [];
  sortedBy(operations, invocations).forEach((row) => {
    if (columns.has(row, INDETERMINATE)) return void indeterminate.push([row]);
    const began = invocations[row] as number;
    // The first free chain whose last operation has the same node, or else the first free chain, or else a new one.
    let target = chains.length;
    for (let chain = 0; chain < chains.length; chain += 1) {
      const last = lastRows[chain] as number;
      if ((times[last] as number) >= began) continue;
      const isSameNode = nodes[last] === nodes[row];
      if (isSameNode || target === chains.length) target = chain;
      if (isSameNode) break;
    }
    (chains[target] ??= []).push(row);
    lastRows[target] = row;
  });
  return [...chains, ...indeterminate];
};

/** Splits events so that those with equal rank are in different sequences. */
const splitByRank = (columns: Columns, rows: Rows): readonly Rows[] => {
  // The windows of late events take the ranks into account.
  if (!columns.some(rows, HAS_RANK) || columns.some(rows, LATE)) return [rows];
  const sequences: number[][] = [];
  const lastRanks: (number | undefined)[] = [];
  for (const row of rows) {
    const { rank } = columns.eventAt(row);
    let free = 0;
    while (free < sequences.length && lastRanks[free] === rank) free += 1;
    (sequences[free] ??= []).push(row);
    lastRanks[free] = rank;
  }
  return sequences;
};

/**
 * Groups traces into the incarnations of each program, oldest first. Files are grouped by name, or because
 * they are logs of one node that follow each other in time.
 */
const groupIncarnations = (traces: readonly DraftTrace[]): readonly (readonly DraftTrace[])[] => {
  if (traces.length === 1) return [traces];
  const byFile = groupBy(traces, ({ file }) => file);
  const tracesOfFile = (file: string): readonly DraftTrace[] => byFile.get(file) ?? [];
  // A file may begin in the second in which the one before it ends.
  const timeRangeOfFile = (file: string) => timeRangeOf(eventsOf(tracesOfFile(file)), loggedEndOf);
  const programs = groupRotatedFiles([...byFile.keys()], timeRangeOfFile).logs.map((log) =>
    log.flatMap(tracesOfFile),
  );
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

const eventsOf = (traces: readonly Log[]): readonly Draft[] =>
  concatenate(traces.map(({ events }) => events));

/** The time range covered by the logs of a node. */
interface Span extends TimeRange {
  readonly node: string;
  readonly incarnations: DraftTrace[];
}

const spanOf = (incarnations: DraftTrace[]): Span | undefined => {
  const events = eventsOf(incarnations);
  const node = events[0]?.event.node;
  if (node === undefined || !events.every(({ event }) => isTimedBy(event, node))) return undefined;
  const times = timeRangeOf(events);
  return times && { node, incarnations, ...times };
};

/** Returns the time range of the events, or undefined unless they all have timestamps. */
const timeRangeOf = (events: readonly Draft[], endOf = latestOf): TimeRange | undefined => {
  const range = { earliest: Infinity, latest: -Infinity };
  for (const { event } of events) {
    if (!hasTimestamp(event)) return undefined;
    range.earliest = Math.min(range.earliest, earliestOf(event));
    range.latest = Math.max(range.latest, endOf(event));
  }
  return events.length === 0 ? undefined : range;
};

/** Concatenates all incarnations of a program into one log. */
const joinIncarnations = (incarnations: readonly DraftTrace[], isReceived: (id: string) => boolean): Log => {
  const file = incarnations.at(-1)?.file ?? "";
  const [single] = incarnations;
  if (single !== undefined && incarnations.length === 1)
    return { file, events: single.events, gap: single.gap };
  const missingStartGap = findMissingIncarnations(file, incarnations);
  // Events after a gap are not validated.
  const gapIndex = incarnations.findIndex(({ gap }) => gap !== undefined);
  const usable =
    missingStartGap !== undefined ? [] : gapIndex < 0 ? incarnations : incarnations.slice(0, gapIndex + 1);
  const adapt = createRestartAdapter(isReceived);
  const events = concatenate(usable.map((trace, index) => adapt(trace, index > 0)));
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
const createRestartAdapter = (isReceived: (id: string) => boolean) => {
  const lastNodeSeq = new Map<string, number>();
  const sentIds = new Set<string>();
  // Keep a duplicate id if it is received, so that the merge rejects it as ambiguous.
  const isKept = (id: string): boolean => !sentIds.has(id) || isReceived(id);
  return ({ file, events }: DraftTrace, isRestart: boolean): readonly Draft[] => {
    const offsets = new Map<string, number>();
    return events.filter((draft) => {
      const { event } = draft;
      const { node = "", nodeSeq } = event;
      draft.file ??= file;
      if (nodeSeq !== undefined) {
        const previousSeq = lastNodeSeq.get(node) ?? 0;
        const offset = offsets.get(node) ?? (nodeSeq > previousSeq ? 0 : previousSeq);
        offsets.set(node, offset);
        event.nodeSeq = nodeSeq + offset;
        lastNodeSeq.set(node, event.nodeSeq);
      }
      if (event.sent !== undefined) {
        if (!event.sent.every(isKept)) event.sent = event.sent.filter(isKept);
        for (const id of event.sent) sentIds.add(id);
      }
      if (!isRestart || event.seq !== 1 || !isInitialEvent(event)) return true;
      delete event.action;
      delete event.args;
      return Object.keys(event.state ?? {}).length > 0;
    });
  };
};

/** Returns whether an event has a conventional name for the initial state. */
export const isInitialEvent = ({ action = "" }: Pick<TraceEvent, "action">): boolean =>
  (action.length === "init".length || action.length === "initial".length) && INITIAL_NAME.test(action);

const INITIAL_NAME = /^init(?:ial)?$/iu;
