import type { Incarnation } from "./cluster.ts";
import { DEPOSED_ALARM } from "./unwrittenRecords.ts";

/**
 * The reasons why a broker terminates itself: a pattern for its log message, and the corresponding state in
 * the spec.
 */
const EXIT_REASONS: readonly (readonly [pattern: RegExp, fsm: string])[] = [
  [/unexpected event: CSL_CMT_SUCCESS/, "UNEXPECTED_COMMIT"],
  [/Failed to send follower cluster state request/, "SOURCE_GONE"],
  [DEPOSED_ALARM, "DEPOSED"],
];

/** Returns the state of the spec that follows an alarm, or undefined if the spec does not know the alarm to be fatal. */
export const stateAfterAlarm = (text: string): string | undefined =>
  EXIT_REASONS.find(([pattern]) => pattern.test(text))?.[1];

/** Returns the state of the spec in which a process has terminated itself. */
export const exitState = ({ end }: Incarnation): string | undefined => stateAfterAlarm(end.reason ?? "");
