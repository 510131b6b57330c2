import type { Problem } from "../../problem.ts";
import type { FromLog, LogPlace } from "../logEvent.ts";

/** Returns the events of a record. Only those with doubts are wrapped, because a log may have millions of records. */
export type Convert = (record: unknown, place: LogPlace) => ReturnType<FromLog> | EventsWithDoubts;

export class EventsWithDoubts {
  readonly events: ReturnType<FromLog>;
  readonly doubts: readonly RecordDoubt[];

  constructor(events: ReturnType<FromLog>, doubts: readonly RecordDoubt[]) {
    this.events = events;
    this.doubts = doubts;
  }
}

/** A guess about a record. Only the first with the same `code` and `about` is described. */
export interface RecordDoubt {
  readonly code: string;
  /** What `acknowledge` can name, such as the row of `patterns`. */
  readonly about?: string;
  /** Set if the record is refused instead. */
  readonly isError?: true;
  readonly describe: () => Pick<Problem, "message" | "repair">;
}
