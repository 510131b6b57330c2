import type { Problem, Result } from "../../problem.ts";
import type { LogRecord } from "../logRecords.ts";
import { guardDuplicateKeys } from "./duplicateKeys.ts";
import type { FromLog, LogLine, LogPlace } from "../logEvent.ts";
import { parsedFormats } from "../parsedFormats.ts";
import { takeRepeatedKeys, watchRepeatedKeys } from "../repeatedKeys.ts";
import type { PatternTable } from "../patterns/patternTypes.ts";
import { callUserFunction, type CallResult } from "./callUserFunction.ts";
import { EventsWithDoubts, type Convert, type RecordDoubt } from "./convertResult.ts";
import { UndefinedValues } from "./undefinedValues.ts";
import { READS_HISTORY } from "../../histories/entryNotes.ts";

/** Converts the records of logs. It is made from the `fromLog` of a config file, or from its `patterns`. */
export interface LogConverter {
  readonly convert: Convert;
  /** Returns the same function with a state of its own, for trials. Absent if `convert` is our own, and so needs none. */
  readonly loadCopy?: (() => Promise<Result<Convert>>) | undefined;
  /** Whether `convert` needs the earlier records of the log, which take memory. */
  readonly keepsEarlier: boolean;
  /** Patterns for the kinds of records that may give no event, or a predicate. If absent, only the entries of a history may. */
  readonly maySkip?: readonly string[] | ((record: unknown) => unknown) | undefined;
  /** The table that it is made from. A record that matches a row without an action may be skipped too. */
  readonly patterns?: PatternTable | undefined;
  /** Whether it can mark an event as `late`, as it might have done for a record that is lost. */
  readonly lateEvents?: boolean | undefined;
  /** Whether `skew` is a number, so that the lines order only the events of each node. */
  readonly hasSkew?: boolean;
  /** Whether it sets `skew` at all, also to `"unknown"`, so that one node's time is not that of another. */
  readonly declaresSkew?: boolean;
  /** Whether a deadline is in milliseconds, so that the times of all records matter. */
  readonly hasDeadlines?: boolean;
  /** Returns the reasons why the logs that it has converted cannot be merged into one run. */
  readonly checkRun?: (logs: readonly TimedLog[]) => readonly Problem[];
  /** What the events of all its logs have shown. Patterns never leave a value undefined. */
  readonly undefinedValues?: UndefinedValues | undefined;
  /** Whether a function has been given a log, from which it may have kept state. */
  readonly usage?: { hasRead: boolean } | undefined;
  readonly onSkip?: SkipListener | undefined;
}

/** The part of a trace that has its times. */
export interface TimedLog {
  readonly file: string;
  readonly events: readonly { readonly event: { readonly at?: number } }[];
}

/** Is told of each record that gives no event. */
export type SkipListener = (message: string, place: LogLine) => void;

/** Adapts a function. One with a single parameter does not get the earlier records. */
export const toConverter = (fromLog: FromLog, options?: Partial<LogConverter>): LogConverter => ({
  convert: fromLog,
  keepsEarlier: fromLog.length !== 1,
  undefinedValues: new UndefinedValues(),
  usage: { hasRead: false },
  ...options,
  maySkip: options?.maySkip ?? (READS_HISTORY in fromLog ? ["*"] : undefined),
});

/** A copy of what a converter has returned. */
interface Returned {
  readonly returned: unknown;
  readonly doubts: readonly RecordDoubt[] | undefined;
}

/**
 * Converts a record, and copies the events at once with `snapshot`, which may read a repeated key too. This is the only
 * call of a converter. It may keep state, so it must get no record twice; trials go to a copy. Returns the reason if it fails.
 */
export const callConverter = (
  convert: Convert,
  record: LogRecord,
  place: LogPlace,
  snapshot: (events: unknown) => unknown,
): Returned | string => {
  watchRepeatedKeys();
  parsedFormats.json = parsedFormats.logfmt = false;
  let result: CallResult<Returned>;
  let reads: readonly RecordDoubt[] | undefined;
  try {
    result = callUserFunction(convertAndCopy, convert, record, place, snapshot);
  } finally {
    reads = takeRepeatedKeys();
  }
  if (!result.ok) return result.reason;
  const { returned, doubts } = result.value;
  return reads === undefined ? result.value : { returned, doubts: [...(doubts ?? []), ...reads] };
};

const convertAndCopy = (
  convert: Convert,
  { value, text }: LogRecord,
  place: LogPlace,
  snapshot: (events: unknown) => unknown,
): Returned => {
  const converted = convert(guardDuplicateKeys(value, text), place);
  // `callUserFunction` refuses a promise.
  if (converted instanceof Promise) return converted as never;
  return converted instanceof EventsWithDoubts
    ? { returned: snapshot(converted.events), doubts: converted.doubts }
    : { returned: snapshot(converted), doubts: undefined };
};

/**
 * Begins a log, and creates its `earlier`. A parameter with a default value does not count as one, so reading records that are
 * not kept is an error. The symbols with which a history reader marks its log still work. Patterns read no records.
 */
export const beginLog = ({ keepsEarlier, patterns, usage }: LogConverter): unknown[] => {
  if (usage !== undefined) usage.hasRead = true;
  return keepsEarlier || patterns !== undefined
    ? []
    : new Proxy<unknown[]>([], {
        get: (target, key): unknown => {
          if (typeof key === "symbol") return Reflect.get(target, key);
          throw new Error(
            "earlier is kept only for (record, place) => ..., without a default value or a rest parameter",
          );
        },
      });
};
