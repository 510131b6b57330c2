import { isFailedAssertion, type LogEntry } from "./logEntry.ts";

/** The ledger's alarm. The similar alarm of a partition's state machine comes after the record was written. */
export const DEPOSED_ALARM = /downgrade from primary to replica/;

/**
 * The reasons why a broker terminates itself: a pattern for its log message, and the corresponding state in
 * the spec.
 */
const EXIT_REASONS: readonly (readonly [pattern: RegExp, fsm: string])[] = [
  [/unexpected event: CSL_CMT_SUCCESS/, "UNEXPECTED_COMMIT"],
  [/Failed to send follower cluster state request/, "SOURCE_GONE"],
  [DEPOSED_ALARM, "DEPOSED"],
];

const stateAfterAlarm = (text: string): string | undefined =>
  EXIT_REASONS.find(([pattern]) => pattern.test(text))?.[1];

/** Returns whether the spec knows that an entry is an alarm which ends the process. */
export const isFatalAlarm = ({ entry }: { readonly entry: LogEntry }): boolean =>
  entry.kind === "alarm" && stateAfterAlarm(entry.text) !== undefined;

/** Names the kind of a fatal alarm or a failed assertion. Returns undefined for any other entry. */
export const fatalCause = (entry: LogEntry): string | undefined => {
  if (entry.kind === "alarm") return stateAfterAlarm(entry.text);
  return isFailedAssertion(entry) ? "assertion" : undefined;
};

/** Returns the state of the spec in which a process has terminated itself. */
export const exitState = ({ end }: { readonly end: { readonly reason?: string } }): string | undefined =>
  stateAfterAlarm(end.reason ?? "");
