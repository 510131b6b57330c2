import { excerpt } from "../format/jsonValue.ts";
import { restoreEdnValues } from "./ednValues.ts";
import { entryNotesOf, toSkippedEntry, type SkippedEntry, READS_HISTORY } from "./entryNotes.ts";
import { createAttemptLog, markAsHistory, markEarlierTimes } from "./failedOperations.ts";
import { historyError } from "./historyError.ts";
import { createEntryParser, type HistoryEntry, type TimedEntry } from "./historyEntries.ts";
import { isMapped } from "../logs/converters/fromLog.ts";
import type { FromLog, LogEvent, LogPlace } from "../logs/logEvent.ts";
import type { PrintedTime } from "../logs/times/printedTime.ts";
import { createClock, printedTimeOf } from "./historyClock.ts";
import { onEndOfLog, type PendingOperation } from "./pendingOperations.ts";

/** An operation of a Jepsen history: a client's invocation and its response. */
export interface HistoryCall {
  /** The client, which is Jepsen's `:process`. */
  readonly process: string;
  /** `:process` as a number, or undefined if it is a name. */
  readonly processNumber?: number | undefined;
  /** The `:value` of the invocation. Keywords become strings, and nil becomes null. */
  readonly input: unknown;
  /** The `:value` of the response, or undefined if the operation is indeterminate. */
  readonly output: unknown;
  /** An alias of `input`. */
  readonly asked: unknown;
  /** An alias of `output`. */
  readonly answer: unknown;
  /** The `:error` of the response, if any. */
  readonly error: unknown;
  /** All fields of the operation, such as `key` for `:key`. Those of the response take precedence, unless they are nil. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** The fields of the invocation alone. */
  readonly invocation: Readonly<Record<string, unknown>>;
}

/** Converts an operation to an event without timestamps. Returns nothing to ignore the operation. */
type Handler = (operation: HistoryCall) => LogEvent | undefined | null | false;

type Handlers = Readonly<Record<string, Handler>>;

/** Converts a failed operation. Returns "info" if its outcome is in fact unknown, as after a timeout. */
type FailureHandler = (operation: HistoryCall) => ReturnType<Handler> | "info";

type FailureHandlers = Readonly<Record<string, FailureHandler>>;

/**
 * Returns a `fromLog` function for Jepsen histories: `history.edn`, `history.txt`, Jepsen's log, or the
 * equivalent JSON.
 *
 * `handlers` has one function per `:f`. It converts operations that completed with `:ok`, and indeterminate
 * ones (`:info` or no response), which may or may not have taken effect. `failureHandlers` converts
 * operations that completed with `:fail`. By default, those have no effect. If such a handler returns "info",
 * the operation is treated as if it had completed with `:info`.
 *
 *     fromLog: fromHistory({
 *       read: ({ output }) => ({ action: "Read", args: { v: output } }),
 *       write: ({ input }) => ({ action: "Write", args: { v: input } }),
 *     })
 */
export const fromHistory = (handlers: Handlers, failureHandlers: FailureHandlers = {}): FromLog => {
  // A log is identified by its array of earlier records.
  const logs = new WeakMap<object, ReturnType<typeof createHistoryReader>>();
  const read = (record: unknown, place: LogPlace): readonly LogEvent[] => {
    const { earlier: earlierRecords, line } = place;
    let history = logs.get(earlierRecords);
    if (history === undefined) {
      const converter = createOperationConverter(handlers, failureHandlers, earlierRecords);
      history = createHistoryReader(converter, earlierRecords);
      logs.set(earlierRecords, history);
      onEndOfLog(earlierRecords, history.takePending);
    }
    return history.read(record, line, printedTimeOf(place));
  };
  return Object.assign(read, { [READS_HISTORY]: true });
};

/** Checks the result of the handler for `f`. Its fields are checked later, like those of every event. */
const toEvent = (returned: unknown, f: string): LogEvent => {
  const refusal = (reason: string): Error => historyError(`the handler for ${printable(f)} ${reason}`);
  if (Array.isArray(returned))
    throw refusal(
      "must return one event, not an array: give the spec an action for the whole operation, or declare a composition",
    );
  if (returned instanceof Promise) {
    returned.catch(() => undefined);
    throw refusal("returned a promise, not an event: it cannot be asynchronous");
  }
  const type = Object.prototype.toString.call(returned).slice("[object ".length, -1);
  if (type !== "Object")
    throw refusal(`returned a value of type ${type}, not an event such as { action: "Read" }`);
  const event = restoreEdnValues({ ...(returned as LogEvent) }) as LogEvent;
  if ((event.began ?? event.ended ?? undefined) !== undefined)
    throw refusal("must not return began or ended, because the history determines them");
  return event;
};

const printable = (name: string): string => (/^[!-~]{1,60}$/.test(name) ? name : excerpt(name));

const toProcessNumber = (process: string): number | undefined =>
  /^-?\d+$/.test(process) && Number.isSafeInteger(Number(process)) ? Number(process) : undefined;

/** The fields are read on demand, because reading a field that a JSON record has twice throws. */
const mergeFields = (invocation: HistoryEntry, response: HistoryEntry | undefined): HistoryCall["fields"] => {
  const [first, last] = [invocation.fields, response?.fields ?? {}];
  const fields = {};
  for (const name of new Set([...Object.keys(first), ...Object.keys(last)]))
    Object.defineProperty(fields, name, { enumerable: true, get: () => last[name] ?? first[name] });
  return fields;
};

const toSkippedValue = (line: number): SkippedEntry => ({
  kind: "no operation",
  source: "values that are no operations",
  entry: { line },
});

const LOST: LogEvent = { lost: true };

/** A handler of null ignores its operations, whereas undefined is more likely a misspelled name. */
const handlerIn = (handlers: FailureHandlers, f: string): FailureHandler | undefined => {
  const handler: FailureHandler | null | undefined = Object.hasOwn(handlers, f) ? handlers[f] : undefined;
  return (handler as unknown) === null ? () => undefined : handler;
};

/** Creates the functions that pass the operations of one history to the handlers. */
const createOperationConverter = (
  handlers: Handlers,
  failureHandlers: FailureHandlers,
  earlierRecords: readonly unknown[],
) => {
  const attempts = createAttemptLog(earlierRecords);
  const hasHandler = (f: string): boolean =>
    (handlerIn(handlers, f) ?? handlerIn(failureHandlers, f)) !== undefined;
  const toEvents = (invocation: TimedEntry, response?: TimedEntry, isFinal = true): readonly LogEvent[] => {
    const { process, f, value: input, time: began } = invocation;
    const isFailure = response?.type === "fail";
    const handler = handlerIn(isFailure ? failureHandlers : handlers, f);
    // An operation of a log that goes on may still fail.
    if (isFailure || !isFinal ? !hasHandler(f) : handler === undefined)
      throw historyError(
        `fromHistory has no handler for the operation ${printable(f)}. Add one to its first argument in the config file; a handler that returns nothing ignores its operations`,
      );
    const isDeterminate = response !== undefined && response.type !== "info";
    const output = isDeterminate ? response.value : undefined;
    const event = handler?.({
      process,
      processNumber: toProcessNumber(process),
      input,
      output,
      asked: input,
      answer: output,
      error: response?.error,
      invocation: invocation.fields,
      get fields() {
        return mergeFields(invocation, response);
      },
    });
    if (event === "info" && response?.type === "fail") {
      if (handlerIn(handlers, f) !== undefined)
        return toEvents(invocation, { ...response, type: "info" }, isFinal);
      throw historyError(
        `the failure handler for ${printable(f)} returned "info", so the first argument of fromHistory needs a handler for it too`,
      );
    }
    const start = { began, ...markEarlierTimes(invocation, isDeterminate ? response : undefined) };
    if (!isFinal) return event ? [{ node: process, ...toEvent(event, f), ...start }] : [];
    const observation = attempts.end(invocation, isDeterminate ? response : undefined);
    const completion = isDeterminate && { ended: response.time, ...observation };
    const events = event ? [{ node: process, ...toEvent(event, f), ...start, ...completion }] : [];
    if (events.some(isMapped)) return events;
    for (const entry of response ? [invocation, response] : [invocation])
      entryNotesOf(earlierRecords).push(toSkippedEntry(response?.type ?? "info", f, entry));
    return events;
  };
  return { hasHandler, begin: attempts.begin, toEvents };
};

/**
 * Returns whether an entry of a process without a pending operation is no part of a client's operation. A client's
 * `:info` is a response: unless a gap explains it, an operation that may have taken effect has lost its invocation.
 */
const isRemark = ({ process, type }: HistoryEntry, hasHandler: boolean, isIntact: boolean): boolean =>
  process === "nemesis" ? type === "info" || !hasHandler : type === "info" && !(hasHandler && isIntact);

const createHistoryReader = (
  { hasHandler, begin, toEvents }: ReturnType<typeof createOperationConverter>,
  earlierRecords: readonly unknown[],
) => {
  const timeOf = createClock(earlierRecords);
  const notes = entryNotesOf(earlierRecords);
  const parseEntries = createEntryParser();
  const pending = new Map<string, TimedEntry>();
  /** The invocations that were pending when a record was lost. */
  const interrupted: TimedEntry[] = [];
  /** Whether no record has been lost so far. Until one is, an unpaired invocation or response is an error. */
  let isIntact = true;
  let hasJsonRecords = false;
  const add = (entry: HistoryEntry, line: number, printed: PrintedTime | undefined): readonly LogEvent[] => {
    const { process, type, f } = entry;
    const invocation = pending.get(process);
    notes.push("read");
    if (invocation === undefined && isRemark(entry, hasHandler(f), isIntact)) {
      markAsHistory(earlierRecords);
      notes.push(toSkippedEntry(process === "nemesis" ? process : type, f, { ...entry, line }));
      return [];
    }
    const timedEntry: TimedEntry = { ...entry, line, ...timeOf(entry, printed) };
    if (type === "invoke") pending.set(process, timedEntry);
    else pending.delete(process);
    if (type === "invoke") begin(timedEntry);
    if (type === "invoke" && invocation === undefined) return [];
    if (type !== "invoke" && invocation?.f === f) return toEvents(invocation, timedEntry);
    if (!isIntact) return [...(invocation ? toEvents(invocation) : []), LOST];
    if (type === "invoke")
      throw historyError(
        `process ${printable(process)} invokes ${printable(f)} while its previous operation is still pending`,
      );
    throw historyError(
      `process ${printable(process)} has a response for ${printable(f)} without an invocation`,
    );
  };
  const read = (record: unknown, line: number, printed: PrintedTime | undefined): readonly LogEvent[] =>
    parseEntries(record).flatMap((parsed) => {
      hasJsonRecords ||= typeof record === "object";
      if (typeof parsed !== "string") return add(parsed, line, printed);
      if (parsed === "other") {
        notes.push("read", toSkippedValue(line));
        return [];
      }
      isIntact = false;
      // The log reader makes a gap of a damaged record. A later response may then belong to a lost invocation.
      if (parsed === "lost" || hasJsonRecords || String(record).includes("\0")) {
        interrupted.push(...pending.values());
        pending.clear();
      }
      return parsed === "lost" ? [LOST] : [];
    });
  const takePending = (isFinal = true): readonly PendingOperation[] =>
    [...interrupted, ...pending.values()].flatMap((invocation) =>
      toEvents(invocation, undefined, isFinal).map((event) => ({ line: invocation.line, event })),
    );
  return { read, takePending };
};
