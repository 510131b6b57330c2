import type { Election } from "../../election/core.ts";
import type { ElectorState } from "../../elector/types.ts";
import { findDifference, type KnownWeakness, type RecoveryRules } from "../recovery.ts";

/** Electors have recovered when all follow the same leader in the same term. */
export const electorRecovery: RecoveryRules<Election> = {
  findDisagreement: (states) => {
    const leaderless = states.filter(({ leaderId }) => leaderId === null).map(({ self }) => self);
    if (leaderless.length > 0) return `there is no leader at ${leaderless.join(", ")}`;
    return findDifference(
      "the leader",
      states.map(({ self, leaderId, term }) => ({ node: self, value: `${leaderId} of term ${term}` })),
    );
  },
  findWeaknesses: (states) => states.flatMap((state) => findRivalry(state, states) ?? []),
  undoRequests: ({ self, role, quorum }) => [
    ...(role === "Dormant" ? [`start ${self}`] : []),
    ...(quorum === 0 ? [] : [`quorum ${self} 0`]),
  ],
  describe: ({ role, leaderId, term }) =>
    `${role}${role === "Follower" ? ` of ${leaderId ?? "no node"}` : ""} in term ${term}`,
};

export const findRivalry = (
  { self, role, term }: ElectorState,
  states: readonly ElectorState[],
): KnownWeakness | undefined => {
  const rival = states.find((other) => other.self !== self && other.role === "Leader" && other.term === term);
  if (role !== "Leader" || rival === undefined) return undefined;
  const description = `leads the same term as ${rival.self}, and neither will step down (E1)`;
  return { node: self, description, isDeadlock: true };
};
