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

/** Returns the state of the spec in which a process has terminated itself. Other alarms may follow the fatal one. */
export const exitState = ({ lines, end }: Incarnation): string | undefined => {
  const reasons = [
    end.reason ?? "",
    ...lines.flatMap(({ entry }) => (entry.kind === "alarm" ? entry.text : [])),
  ];
  return EXIT_REASONS.find(([pattern]) => reasons.some((reason) => pattern.test(reason)))?.[1];
};
