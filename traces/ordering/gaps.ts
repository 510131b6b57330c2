import { copyWith } from "../copyWith.ts";
import type { LocatedEvent, LocatedGap, RunOrder, Trace } from "../format/trace.ts";
import { isFromRecorder } from "../histories/operations.ts";
import { OPERATION, type Columns } from "./columns.ts";
import type { Process } from "./processes.ts";
import { allPredecessors, futureOf, pastOf, restrictTo, type OrderedRun } from "./runOrder.ts";
import { hasUnreadNodes, type UnreadFeature } from "./unreadEvents.ts";

// A lost event may be any step, so it may explain every event that is not known to precede it. An event is *certain*
// if it happens before all lost events. In the real run, the prefix that ends with the last certain event consists of
// the certain events and some of the other events that were read. The run is therefore refuted if no behaviour matches
// the certain events, with the others optional. Which events are certain follows from the happens-before relation
// alone, and not from the order in which the files were merged.

interface RunLogs {
  /** The files of the run, with one event per operation. */
  readonly traces: readonly Trace[];
  readonly columns: Columns;
  /** The processes of `order`, followed by those of which no event was merged. */
  readonly processes: readonly Process[];
  /** The number of events that give the initial state. */
  readonly initialCount: number;
  readonly skew: number | undefined;
}

/**
 * Marks the events that a lost event may precede, and removes the optional events that cannot precede a certain one.
 * `gap` is the first gap of the run, if it has any.
 */
export const markUncertainEvents = (
  run: OrderedRun,
  gap: LocatedGap | undefined,
  logs: RunLogs,
): OrderedRun => {
  const predecessors = allPredecessors(run.order);
  const limits = limitsOfCertainty(run.order, predecessors, gap, logs);
  const hasCertainEvents = limits.every(({ past }) => past.size > 0);
  const marked = run.events.map((located, index): LocatedEvent => {
    if (!hasCertainEvents || index >= logs.initialCount)
      for (const { past, reason } of limits)
        if (!past.has(index)) return copyWith(located, { missingPredecessor: reason });
    return located.isOptional ? copyWith(located, { isOptional: undefined }) : located;
  });
  return keepCertainEvents({ ...run, events: marked });
};

/** Removes the optional events that cannot precede a certain one. */
export const keepCertainEvents = (run: OrderedRun): OrderedRun => {
  const { events, order } = run;
  if (!events.some(({ isOptional }) => isOptional)) return run;
  const predecessors = allPredecessors(order);
  const lastCertain = order.processes.flatMap(
    (indexes) => indexes.findLast((index) => events[index]?.missingPredecessor === undefined) ?? [],
  );
  const futures = lastCertain.map((index) => futureOf(index, predecessors));
  const needed = [...events.keys()].filter(
    (index) => events[index]?.isOptional !== true || futures.some((future) => !future.has(index)),
  );
  return restrictTo(run, pastOf(needed, predecessors));
};

/** For each place where events were lost, the events that are known to precede them. */
const limitsOfCertainty = (
  order: RunOrder,
  predecessors: readonly (readonly number[])[],
  firstGap: LocatedGap | undefined,
  logs: RunLogs,
): readonly { readonly past: ReadonlySet<number>; readonly reason: string }[] => {
  const markOf = (row: number): string | undefined => logs.columns.eventAt(row).missingPredecessor;
  const pasts = new Map<string, ReadonlySet<number>>();
  /** Returns the lines of a log that its reader has not marked as uncertain, and their past. */
  const pastOfLog = (file: string): ReadonlySet<number> => {
    const linesOf = (indexes: readonly number[], number: number): readonly number[] => {
      const process = logs.processes[number];
      return process?.file === file
        ? indexes.filter((_, position) => markOf(process.rows[position] as number) === undefined)
        : [];
    };
    const past = pasts.get(file) ?? pastOf(order.processes.flatMap(linesOf), predecessors);
    pasts.set(file, past);
    return past;
  };
  const limits = logs.processes.flatMap((process) => {
    const { file, gap, rows } = process;
    const markedRow = rows.find((row) => markOf(row) !== undefined);
    const mark = markedRow === undefined ? undefined : markOf(markedRow);
    if (gap === undefined) return mark === undefined ? [] : { past: pastOfLog(file), reason: mark };
    const location = `${gap.file ?? file}:${gap.line}`;
    const early = kindOfEarlyLoss(process, gap, logs);
    return early === undefined
      ? { past: pastOfLog(file), reason: mark ?? `the events lost at ${location} may have happened first` }
      : { past: new Set<number>(), reason: `${early} lost at ${location} may have happened first` };
  });
  // Without a declared gap, an event is missing that another refers to. Nothing says which events precede it.
  const isDeclared = firstGap === undefined || logs.processes.some(({ gap }) => gap !== undefined);
  return isDeclared ? limits : [{ past: new Set(), reason: firstGap.reason }];
};

/** Describes the lost events if their steps may precede those of the lines above the gap. */
const kindOfEarlyLoss = (
  { file, hasSeparateNodes }: Process,
  gap: LocatedGap,
  { traces, columns, processes, skew }: RunLogs,
): string | undefined => {
  const isUnread = (feature: UnreadFeature, { unread = [] }: Partial<LocatedGap> = {}): boolean =>
    unread.includes(feature);
  // The bound of a lost line is lost with it. Even `late: 0` shows that the log's lines may be late.
  const hasLateField = ({ events }: Trace): boolean => events.some(({ event }) => event.late !== undefined);
  if (traces.some((trace) => hasLateField(trace) || isUnread("late", trace.gap))) return "a late event";
  const log = traces.find((trace) => trace.gap?.line === gap.line && trace.file === (gap.file ?? trace.file));
  const isRecorded = log !== undefined && isFromRecorder(log);
  if (hasSeparateNodes || (!isRecorded && hasUnreadNodes(gap, skew))) return "an event of another node";
  const lines = processes.flatMap((process) => (process.file === file ? process.rows : []));
  // A log that records operations only when they return may have lost one that was invoked long before the gap.
  const logsInvocations =
    gap.logsInvocations === true ||
    isRecorded ||
    lines.some((row) => columns.eventAt(row).also !== undefined);
  return !logsInvocations && (columns.some(lines, OPERATION) || isUnread("operations", gap))
    ? "the operation"
    : undefined;
};
