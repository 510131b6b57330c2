import { statSync } from "node:fs";
import { excerpt } from "../format/jsonValue.ts";
import type { Trace } from "../format/trace.ts";
import { TRACE_FORMAT, TRACE_VERSION } from "../format/itf.ts";
import { findFailedSummands, lastNumberIn, type Attempt } from "./failedSummands.ts";
import { tracksPendingOperations } from "./pendingOperations.ts";
import type { TimedEntry } from "./historyEntries.ts";

// An operation that completes with `:fail` yields no event. What the history reader knows about such operations
// still explains two results: a history without events, and a read of a value that nothing else wrote.

/** A completed operation, with the operations that were invoked around the same time. */
interface Observation {
  readonly attempt: Attempt;
  readonly output: unknown;
  readonly ended: number;
  readonly attempts: readonly Attempt[];
  readonly invocationLine: number;
  readonly responseLine: number;
}

/** The logged times of an operation that had to be moved, because entries above have later ones. */
type EarlierTimes = Readonly<Record<"began" | "ended", number | undefined>>;

// The symbols are global, because the config file may have imported another copy of this module.
const OBSERVATION = Symbol.for("tla-conformance.observation");
const EARLIER_TIMES = Symbol.for("tla-conformance.earlierTimes");
const HAS_SUCCESS = Symbol.for("tla-conformance.hasSuccess");

/** The number of consecutive operations that an observation refers to. It bounds the memory of a live check. */
const MAX_ATTEMPTS = 100_000;

/** Records that a log has entries of a history, so that it is no input error if it yields no event. */
export const markAsHistory = (earlierRecords: readonly unknown[]): void => {
  if (!(HAS_SUCCESS in earlierRecords)) Reflect.set(earlierRecords, HAS_SUCCESS, false);
};

/** Creates the record of the operations of a log, which is identified by its array of earlier records. */
export const createAttemptLog = (earlierRecords: readonly unknown[]) => {
  let attempts: Attempt[] = [];
  const pending = new Map<TimedEntry, Attempt>();
  const begin = (invocation: TimedEntry): void => {
    const { f, value: input, fields, time: began } = invocation;
    // Reading the field itself would throw if a JSON record has it twice.
    const attempt: Attempt = { f, input, key: Object.getOwnPropertyDescriptor(fields, "key")?.value, began };
    if (attempts.length === MAX_ATTEMPTS) attempts = attempts.slice(MAX_ATTEMPTS / 2);
    attempts.push(attempt);
    pending.set(invocation, attempt);
  };
  /** Returns the fields to add to the event. A symbol is copied with the event, but is neither validated nor written. */
  const end = (invocation: TimedEntry, response: TimedEntry | undefined): object => {
    const attempt = pending.get(invocation);
    pending.delete(invocation);
    const isSuccess = response?.type === "ok";
    if (isSuccess) Reflect.set(earlierRecords, HAS_SUCCESS, true);
    else markAsHistory(earlierRecords);
    if (attempt === undefined || response === undefined) return {};
    attempt.ended = response.time;
    if (isSuccess) attempt.total = lastNumberIn(response.value);
    else attempt.failure = { line: response.line, error: response.error };
    const observation: Observation = {
      attempt,
      output: response.value,
      ended: response.time,
      attempts,
      invocationLine: invocation.line,
      responseLine: response.line,
    };
    return { [OBSERVATION]: observation };
  };
  return { begin, end };
};

/** Returns the fields that carry the observation of an event over to another object. */
export const copyObservation = (event: object = {}): object => ({
  ...(OBSERVATION in event && { [OBSERVATION]: event[OBSERVATION] }),
  ...(EARLIER_TIMES in event && { [EARLIER_TIMES]: event[EARLIER_TIMES] }),
});

/** Returns whether `fromHistory` has made an event from an invocation and its response. */
export const isHistoryOperation = (located: object): boolean => OBSERVATION in located;

/** Returns the fields to add to the event of an operation whose entries had to be moved. */
export const markEarlierTimes = (invocation: TimedEntry, response: TimedEntry | undefined): object => {
  const times: EarlierTimes = { began: invocation.earlierTime, ended: response?.earlierTime };
  return (times.began ?? times.ended) === undefined ? {} : { [EARLIER_TIMES]: times };
};

export const earlierTimesOf = (located: object): EarlierTimes | undefined =>
  EARLIER_TIMES in located ? (located[EARLIER_TIMES] as EarlierTimes) : undefined;

/** Returns the line on which a completed operation of a history was invoked, if that is another line of its file. */
export const historyInvocationLine = (located: { readonly line: number }): number | undefined => {
  if (!(OBSERVATION in located)) return undefined;
  const { invocationLine, responseLine } = located[OBSERVATION] as Observation;
  // In a rotated log, these numbers count the lines of the earlier files too.
  return located.line === responseLine && invocationLine < responseLine ? invocationLine : undefined;
};

/**
 * Describes the latest failed operation whose input has a value that an operation observed, and that is in the
 * input of no operation that may have taken effect, or else one whose amount an observed total includes. This is a hint, and proves nothing.
 */
export const describeFailedSource = (located: object): string | undefined => {
  if (!(OBSERVATION in located)) return undefined;
  const { attempt: reader, output, ended, attempts } = located[OBSERVATION] as Observation;
  const asked = atomsIn([reader.input, reader.key]);
  const results = [...atomsIn(output, false)].filter((atom) => !asked.has(atom));
  // An operation without a result of its own, such as a compare-and-set, observes a value in its input.
  const observed = new Set(results.length > 0 ? results : asked);
  const earlier = attempts
    .filter((attempt) => attempt !== reader && attempt.began < ended)
    .map((attempt) => ({ ...attempt, atoms: [...atomsIn([attempt.input, attempt.key])] }));
  const writersByAtom = new Map<unknown, (readonly unknown[])[]>();
  for (const { failure, atoms } of earlier)
    for (const atom of failure === undefined ? atoms : []) {
      if (!writersByAtom.has(atom)) writersByAtom.set(atom, []);
      writersByAtom.get(atom)?.push(atoms);
    }
  for (const { f, failure, atoms } of earlier.toReversed()) {
    if (failure === undefined) continue;
    const keys = results.length > 0 ? atoms.filter((atom) => asked.has(atom)) : [];
    const isWritten = (atom: unknown): boolean =>
      writersByAtom.get(atom)?.some((other) => keys.every((key) => other.includes(key))) === true;
    const value = atoms.find((atom) => observed.has(atom) && !isWritten(atom));
    if (value === undefined) continue;
    return describeFailure({ f, failure }, `no successful operation has the value ${excerpt(value)}`);
  }
  const related = earlier.filter(({ atoms }) => [...asked].every((atom) => atoms.includes(atom)));
  const [summand, ...others] = findFailedSummands(reader, related, asked);
  const lines = others.map(({ failure }) => failure?.line).join(", ");
  const amounts = others.length === 0 ? "its amount" : `its amount and those that failed at line ${lines}`;
  return summand && describeFailure(summand, `the result ${reader.total} adds up only with ${amounts}`);
};

const describeFailure = ({ f, failure }: Pick<Attempt, "f" | "failure">, evidence: string): string => {
  const error = typeof failure?.error === "string" ? ` with the error ${excerpt(failure.error)}` : "";
  return `the operation ${excerpt(f)} that failed at line ${failure?.line}${error} may have taken effect: ${evidence}. If its outcome is unknown, as after a timeout, record it as :info, or return "info" from a failure handler`;
};

/** Returns the numbers and strings in a value. The keys of a result, such as accounts, are no written values. */
const atomsIn = (value: unknown, includesKeys = true): ReadonlySet<unknown> => {
  const [parts, atoms] = [new Set([value]), new Set<unknown>()];
  // The set grows during the iteration.
  for (const part of parts) {
    if (["number", "bigint", "string"].includes(typeof part)) atoms.add(part);
    if (typeof part !== "object" || part === null) continue;
    try {
      const members = Symbol.iterator in part ? (part as Iterable<unknown>) : Object.entries(part);
      const isMap = part instanceof Map || Object.getPrototypeOf(part) === Object.prototype;
      for (const member of members) parts.add(isMap && !includesKeys ? (member as unknown[])[1] : member);
    } catch {
      // A part that cannot be read is left out.
      continue;
    }
  }
  return atoms;
};

const NO_SUCCESS =
  "no operation of this history succeeded, so there is nothing to check: see the errors of the operations";

/**
 * Returns the trace of a log without events, if it is a history in which no operation succeeded. The trace has only
 * a gap, so it is inconclusive.
 */
export const unsuccessfulHistory = (
  earlierRecords: readonly unknown[],
  { file, spec }: { readonly file: string; readonly spec: string },
): Trace | undefined =>
  (Reflect.get(earlierRecords, HAS_SUCCESS) ?? !isAbortedTest(file, earlierRecords)) === false
    ? {
        file,
        header: { format: TRACE_FORMAT, version: TRACE_VERSION, spec },
        events: [],
        gap: { line: 1, reason: NO_SUCCESS, skipped: 0, logsInvocations: true, hasNoSuccess: true },
      }
    : undefined;

/** Matches the history of a test in Jepsen's store, whose directory is named after its start time. */
const STORED_HISTORY =
  /(?:^|[\\/])(?:\d{8}T\d{6}[^\\/]*|latest|current)[\\/](?:history\.\w+|(?<log>jepsen\.log))$/;

/** Recognizes a test without any entry because it ended during its setup: it has only a log, or an empty history. */
const isAbortedTest = (file: string, earlierRecords: readonly unknown[]): boolean => {
  const match = STORED_HISTORY.exec(file);
  if (match?.groups?.["log"] !== undefined) return tracksPendingOperations(earlierRecords);
  return match !== null && (statSync(file, { throwIfNoEntry: false })?.size ?? Infinity) <= "[]\r\n".length;
};

const isUnsuccessfulHistory = ({ gap }: Pick<Trace, "gap">): boolean => gap?.hasNoSuccess === true;

/** A client whose operations all failed hides no event, so its gap is dropped if the run has other logs. */
export const withoutUnsuccessfulHistories = <Log extends Pick<Trace, "gap">>(
  traces: readonly Log[],
): readonly Log[] =>
  traces.every(isUnsuccessfulHistory) ? traces : traces.filter((trace) => !isUnsuccessfulHistory(trace));
