import type { LogLine, RecordCounts, RelatedLines, TimelineEntry } from "../logs/logEvent.ts";
import type { PrintedTime } from "../logs/times/printedTime.ts";
import type { Problem } from "../problem.ts";
import type { TraceEvent, TraceHeader } from "./traceTypes.ts";

/** One run of an implementation: the header, and the events in file order. */
export interface Trace {
  readonly file: string;
  readonly header: TraceHeader;
  /** The run's name, if it comes from a log with several runs. */
  readonly run?: string;
  readonly events: readonly LocatedEvent[];
  /** The first gap, if any. `events` contains only the events before it. */
  readonly gap?: LocatedGap;
  /**
   * The events between a gap at the very start and the next gap. They are validated only from the first
   * complete state onward.
   */
  readonly afterLeadingGap?: Pick<Trace, "events" | "gap">;
  /**
   * The happens-before relation, for a trace of several processes whose events may have happened in another
   * order.
   */
  readonly order?: RunOrder;
  /** Set if a search has ordered the events: the relation of the run that it searched, and their indexes in that run. */
  readonly interleaving?: { readonly of: RunOrder; readonly indexes: readonly number[] } | undefined;
  /** The timeline of the run, as returned by `fromRun` in the config file. */
  readonly story?: readonly TimelineEntry[];
  /** The choices in the file that match no parameter in the spec, such as `pay.amount`. */
  readonly unused?: readonly string[];
  /** For a trace that was converted from logs, the counts of their records. */
  readonly records?: RecordCounts | undefined;
  /** Describes a record that the trace's log has lost, and that may belong to a run without events in that log. */
  readonly unassignedLoss?: string;
  /** The last lines of the run's logs that have no newline. Each may be a step that the run lacks. */
  readonly cutLines?: readonly LogLine[] | undefined;
  /** How long the logs go on after the events. Only runs of converted logs with a deadline in milliseconds have it. */
  readonly logEnd?: LogEnd | undefined;
  /** Until the trace is merged, the same for every run of the logs that were read with it. */
  readonly logEnds?: readonly EndOfRun[] | undefined;
  /** The constants of the header that `"ids"` in the config file has taken from the events. */
  readonly idSets?: readonly IdSet[] | undefined;
}

/** A time in milliseconds, and the record that shows it. */
export interface LogTime extends LogLine {
  readonly at: number;
}

/** How long the logs of a run go on. logEnd.ts says when a time is proven. */
export interface LogEnd {
  readonly proven: LogTime | undefined;
  /** The doubt applies if a deadline passes between the two times. */
  readonly possible: (LogTime & { readonly doubt: Problem }) | undefined;
}

/** Returns how long one log observes the run with a name. */
export type EndOfRun = (run: string | undefined) => LogEnd;

type Id = string | number | { readonly "#bigint": string };

export interface IdSet {
  readonly name: string;
  readonly ids: readonly Id[];
  /** The logged numbers that are left out, because the spec may only compare them with the members. */
  readonly compared: readonly Id[];
  /** The values of the same class that the spec or the cfg names. */
  readonly reserved: readonly string[];
  /** Whether the spec compares the members by size. */
  readonly isOrdered: boolean;
}

/**
 * The happens-before relation of a trace with several processes. The trace's `events` are one interleaving
 * consistent with it, but the run may have had another.
 */
export interface RunOrder {
  /** The indexes of each process's events, in program order. Each event belongs to exactly one process. */
  readonly processes: readonly (readonly number[])[];
  /**
   * For each event, the indexes of events in other processes that happen before it. Predecessors implied by
   * transitivity may be omitted.
   */
  readonly predecessors: readonly (readonly number[])[];
}

/** A point in a trace where events are missing. */
export interface LocatedGap {
  /** The 1-based line number. */
  readonly line: number;
  /** The file that `line` refers to, if it differs from the trace's file. */
  readonly file?: string;
  readonly reason: string;
  /** The number of events after the gap, which are not read. */
  readonly skipped: number;
  /** Set if the log has a record for each invocation, even though its events do not show that. */
  readonly logsInvocations?: true;
  /** Set if the gap stands for a whole history in which no operation succeeded. */
  readonly hasNoSuccess?: true;
  /**
   * What the events after the gap have that could order them, or the lost events, before the lines above it: `late`,
   * the times of operations, and the vector clocks, timestamps or operations (`clients`) of a second node.
   */
  readonly unread?: readonly ("late" | "operations" | "clocks" | "times" | "clients")[];
  /** The first event that names a node, if it is after the gap. An earlier incarnation may have had another node. */
  readonly firstWithNode?: TraceEvent;
}

/** What the record of a converted event shows, whatever the converter has made of it. */
export interface RecordFacts {
  /** The newest file of its log, if that is rotated. The names of the older files alone may not show that. */
  readonly log?: string | undefined;
  readonly printed?: PrintedTime | undefined;
  /** How often the time has gone back in its log, up to this record. Such a fall may lie between equal times. */
  readonly fallsAbove?: number | undefined;
  /** Set if its line has no newline, so that its end may be missing. It is `perhaps` if the next file seems to have it. */
  readonly isCut?: true | "perhaps" | undefined;
  /** Set if the line seems to be a copy of an earlier one. With `perhaps`, a fast loop is as likely to have printed it. */
  readonly isRepeat?: true | "perhaps" | undefined;
  /** Set if `needs` names a later line of the log: its position if every record follows the one that it needs. */
  readonly neededPosition?: number | undefined;
}

/** An event and its location. */
export interface LocatedEvent extends RelatedLines, RecordFacts {
  /** The 1-based line number. Line 1 is the header. */
  readonly line: number;
  readonly event: TraceEvent;
  /** The file that `line` refers to, if it differs from the trace's file, as in a merged trace. */
  readonly file?: string;
  /**
   * The event's rank in a log that had to be sorted, such as an export. Events with equal rank happened in an
   * unknown order.
   */
  readonly rank?: number;
  /** Set if the event is the response of an operation, and `also` has the line of its invocation. */
  readonly isResponse?: true;
  /** Set if `at` was inferred, in which case it orders the event only within its own log. */
  readonly hasInferredTime?: true;
  /** Set if `began` and `ended` are positions in the log, so that only their order has a meaning. */
  readonly isUntimed?: true;
  /** Set if `order` has sorted the event, so that its line says nothing about when it happened. */
  readonly isSorted?: true;
  /** Describes an unlogged event that may have preceded this one. If set, a mismatch here is inconclusive. */
  readonly missingPredecessor?: string;
  /** Set if the event may have happened after a gap, so that a search need not take its step. */
  readonly isOptional?: true;
  /** For an indeterminate operation, whether it takes effect in the linearization that the search found. */
  readonly tookEffect?: boolean;
}
