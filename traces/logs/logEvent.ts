import type { ActionOf, SpecTypes } from "../recorder/specTypes.ts";
import type { Problem } from "../problem.ts";

/**
 * An event extracted from a record of an existing log. As in `recordTrace`, values are native JavaScript
 * values or use the trace encoding.
 */
export interface LogEvent<Spec extends SpecTypes = SpecTypes, Time = number> {
  /**
   * An action of the spec, or `A | B` if the log does not show which of them happened. A record without an
   * action counts only if it has a state and no arguments.
   */
  readonly action?: ActionOf<Spec> | `${ActionOf<Spec>} | ${string}` | "Init" | undefined;
  readonly args?: Readonly<Record<string, unknown>>;
  /** The state after the step. */
  readonly state?: Readonly<Record<string, unknown>>;
  /**
   * The state before the step. If nothing else is set, the record is not a step and only checks the state.
   */
  readonly before?: Readonly<Record<string, unknown>>;
  /** Predicates that the step satisfies: the name of each TLA+ operator, with its arguments by parameter name. */
  readonly where?: Readonly<Record<string, Readonly<Record<string, unknown>> | undefined>> | undefined;
  /** The unlogged steps that may precede this event, in any order, each with its minimum and maximum number. */
  readonly silent?:
    | readonly (Pick<LogEvent<Spec>, "action" | "args" | "state" | "where"> & {
        readonly times: readonly [min: number, max: number];
      })[]
    | undefined;
  /** By how many events, or milliseconds, the step may precede its line. */
  readonly late?: number | { readonly ms: number } | undefined;
  readonly node?: string;
  /** The ids of the messages sent. `received` is the id of the message received. */
  readonly sent?: readonly string[];
  readonly received?: string;
  /** A vector clock. Requires `node`. */
  readonly clock?: Readonly<Record<string, number>>;
  /** The time of the event, in milliseconds. */
  readonly at?: Time;
  /**
   * The invocation and response times of an operation, as seen by the caller. The step happens between them.
   */
  readonly began?: Time | undefined;
  readonly ended?: Time | undefined;
  /** The record's own id. */
  readonly id?: Id;
  /** The ids of events that happen before this one, which may be in other logs of the run. */
  readonly after?: readonly Id[];
  /** The id of a record that must be in the log. If it is missing, the log has a gap here. */
  readonly needs?: Id | undefined;
  /**
   * True if the log reports that records were lost here. False if this record is truncated but is known not
   * to be a step.
   */
  readonly lost?: boolean | undefined;
  /**
   * The sort key, for logs whose lines are not in event order: a timestamp or counter, or an array of them
   * compared lexicographically. By default, events keep their order in the log.
   */
  readonly order?: SortKeyPart | readonly SortKeyPart[] | undefined;
  /** Records with the same `step` are combined into one event, at the position of the first record. */
  readonly step?: Id | undefined;
  /** The name of the run, if the log contains several. Set it on the run's first record, or on every record. */
  readonly run?: Id | undefined;
  /** The constants of the run. */
  readonly constants?: Readonly<Record<string, unknown>>;
}

type Id = string | number | bigint;

/** An event as the config file may return it. A time that is a string holds the digits of a number. */
export type ReturnedEvent<Spec extends SpecTypes = SpecTypes> = LogEvent<
  Spec,
  number | bigint | string | Date
>;

type SortKeyPart = number | bigint;

/** The position of a record in its log. */
export interface LogPlace {
  /** The path of the log, as it was passed. */
  readonly file: string;
  /** The 1-based line number. */
  readonly line: number;
  /** The preceding records of the same log. */
  readonly earlier: readonly unknown[];
  /** Whether this is the last record, because the process ended or the log was cut off. */
  readonly isLast: boolean;
}

/** A location in the logs of a run. */
export interface LogLine {
  readonly file: string;
  readonly line: number;
}

/** An event returned by `fromRun`, with the location that it was derived from. */
export type RunEvent<Spec extends SpecTypes = SpecTypes> = ReturnedEvent<Spec> & LogLine & RelatedLines;

export interface RelatedLines {
  /** Other lines of the same file that belong to this step. Reports list them too. */
  readonly also?: readonly number[] | undefined;
}

/** An entry in the timeline of a run, written for readers who do not know the spec. */
export interface TimelineEntry {
  readonly text: string;
  /** Whether the entry describes something that went wrong. */
  readonly isWrong?: boolean;
  /** The log lines that the entry is based on. */
  readonly at: readonly LogLine[];
}

/**
 * Converts the records from all logs of a run into events. It receives the objects that `fromLog` returned,
 * file by file, each with its `file` and `line`. It may also return the constants and a timeline of the run.
 */
export type FromRun<Spec extends SpecTypes = SpecTypes> = (records: readonly LogLine[]) =>
  | readonly RunEvent<Spec>[]
  | {
      readonly events: readonly RunEvent<Spec>[];
      /** The constants of the run. */
      readonly constants?: LogEvent["constants"];
      readonly timeline?: readonly TimelineEntry[];
    };

/** Converts a log record into one event, several events, or none. */
export type FromLog<Spec extends SpecTypes = SpecTypes> = (
  record: unknown,
  place: LogPlace,
) => ReturnedEvent<Spec> | readonly ReturnedEvent<Spec>[] | null | undefined | false;

/** How many records of a run's logs were read, and what became of them. Each part of a batch counts as a record. */
export interface RecordCounts {
  readonly read: number;
  readonly mapped: number;
  readonly skipped: number;
  /** The records that were reported as errors, if `--keep-going` went on after them. */
  readonly invalid?: number;
  /** The most frequent kinds of skipped records, most frequent first. */
  readonly skippedKinds: readonly SkippedKind[];
  /** The number of records that each row of `patterns` has matched. */
  readonly patterns?: Readonly<Record<string, number>>;
  /** What was assumed in reading the records. A report lists them with its other warnings. */
  readonly warnings?: readonly Problem[] | undefined;
}

/** The skipped records that have the same shape or are allowed by the same pattern, and the location of the first. */
export interface SkippedKind extends LogLine {
  readonly kind: string;
  /** For the entries of a history, the kind in words, such as `failed "write" operations`. */
  readonly source?: string;
  readonly count: number;
}

/** Computes values by name, such as those of the spec's constants, from the records of all logs of a run. */
export type FromRecords = (
  records: readonly unknown[],
) => Readonly<Record<string, unknown>> | readonly Readonly<Record<string, unknown>>[];
