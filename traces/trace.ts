import type { FurtherLines, StoryLine } from "./logEvent.ts";
import type { TraceEvent, TraceHeader } from "./schema.ts";

/** One run of an implementation, as read: the header, and the events in file order. */
export interface Trace {
  readonly file: string;
  readonly header: TraceHeader;
  /** Its name, if it comes from a log with several. */
  readonly run?: string;
  readonly events: readonly LocatedEvent[];
  /** Where events are missing, if any are: `events` has only those before. */
  readonly gap?: LocatedGap;
  /** What follows a gap at the very beginning, up to the next one. It counts only from a known state on. */
  readonly late?: Pick<Trace, "events" | "gap">;
  /** Of several processes: `events` may have happened in another order. */
  readonly order?: RunOrder;
  /** What happened, in the words of the project file. */
  readonly story?: readonly StoryLine[];
  /** What the file says of its steps and the spec has no argument for: `pay.amount`. */
  readonly unused?: readonly string[];
}

/**
 * What is known about the order of the events of several processes. `events` of the trace are in one order that fits
 * this; the run may have had another one.
 */
export interface RunOrder {
  /** Events whose order is known among themselves, by their index in the trace. Each event is in one lane. */
  readonly lanes: readonly (readonly number[])[];
  /** For each event some of other lanes that came before it. */
  readonly needs: readonly (readonly number[])[];
}

export interface LocatedGap {
  /** 1-based. */
  readonly line: number;
  /** The file of `line`, if it is not the trace's own. */
  readonly file?: string;
  readonly reason: string;
  /** Events after it, which are not read. */
  readonly skipped: number;
  /** The log has a record for the beginning of each call, although its events do not show that. */
  readonly logsBeginnings?: true;
}

/** An event and its location. */
export interface LocatedEvent extends FurtherLines {
  /** 1-based; line 1 is the header. */
  readonly line: number;
  readonly event: TraceEvent;
  /** The file of `line`, if it is not the trace's own: in a merged trace. */
  readonly file?: string;
  /** Rises with the events of a log. Those that share one happened in an unknown order: an export was sorted by time. */
  readonly rank?: number;
  /** Its `at` only orders it among the events of its own log. */
  readonly isGuessed?: true;
  /** What is in no log and may have come before it, so that it cannot be called wrong. */
  readonly lacks?: string;
  /** Of a call without an answer: whether it happens in the order that a search has found. */
  readonly happened?: boolean;
}
