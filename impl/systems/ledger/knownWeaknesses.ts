import type { BrokerState } from "../../broker/core.ts";
import type { LedgerState } from "../../ledger/types.ts";
import { findRivalry } from "../election/recoveryRules.ts";
import type { KnownWeakness } from "../recovery.ts";

// Recognises the weaknesses of BlazingMQ's protocol that docs/blazingmq/findings.md lists. Trace validation still decides
// whether a node was allowed to get there.

export interface Weakness extends KnownWeakness {
  readonly kind: "twoLeaders" | "loweredQuorum" | "passive" | "olderLeases" | "otherQueues";
}

/** `states` are those of all running nodes. */
export const findWeaknesses = (states: readonly BrokerState[], repaired: boolean): readonly Weakness[] =>
  states.flatMap((state) => {
    const { elector, ledger } = state;
    const weakness = (kind: Weakness["kind"], description: string): Weakness => ({
      node: ledger.self,
      kind,
      description,
      isDeadlock: kind !== "otherQueues",
    });
    const rivalry = findRivalry(
      elector,
      states.map((other) => other.elector),
    );
    if (rivalry !== undefined) return weakness("twoLeaders", rivalry.description);
    if (waitsWithAllLsns(ledger))
      return weakness(
        "loweredQuorum",
        "has every LSN, but does not count them again after its quorum was lowered",
      );
    if (repaired) return [];
    if (ledger.status === "PASSIVE" && ledger.fsm.endsWith("_HEALED"))
      return weakness(
        "passive",
        "has not noticed that one leader has directly replaced another, and stays passive (S1)",
      );
    const leader = states.find((other) => other.ledger.self === ledger.leader);
    if (leader === undefined) return [];
    if (hasNewerLeases(ledger, leader.ledger))
      return weakness(
        "olderLeases",
        "rejects its leader's snapshots, whose leases are older than its own (S2, or probably S4 or S12)",
      );
    return hasOtherQueues(state, leader)
      ? weakness("otherQueues", "has its leader's last record, but other queues (S2, S11 or a late commit)")
      : [];
  });

const waitsWithAllLsns = ({ fsm, nodes, peers, lsns, quorum }: LedgerState): boolean =>
  fsm === "LDR_HEALING_STG1" &&
  quorum <= nodes.length &&
  peers.length === nodes.length - 1 &&
  nodes.every((node) => node in lsns);

const hasNewerLeases = (follower: LedgerState, leader: LedgerState): boolean =>
  follower !== leader &&
  (leader.fsm === "LDR_HEALED" || leader.fsm === "LDR_HEALING_STG3") &&
  follower.memory.partitions.some(({ primary, lease }, index) => {
    const offered = leader.log.state.partitions[index] ?? { primary, lease };
    return (
      offered.lease < lease || (offered.lease === lease && primary !== null && offered.primary !== primary)
    );
  });

const hasOtherQueues = (follower: BrokerState, leader: BrokerState): boolean => {
  const [own, other] = [follower.ledger, leader.ledger];
  return (
    own.fsm === "FOL_HEALED" &&
    other.fsm === "LDR_HEALED" &&
    own.log.lsn.join() === other.log.lsn.join() &&
    JSON.stringify(own.memory.queues) !== JSON.stringify(other.memory.queues)
  );
};

const EXITS: Partial<Record<LedgerState["fsm"], string>> = {
  STOPPED: "it was asked to stop",
  UNEXPECTED_COMMIT:
    "an entry was committed while it could not use one, which is a known weakness (S1, S4 or a late acknowledgement)",
  UNEXPECTED_TERM:
    "a follower's state was not from an earlier term, which is a known weakness (S3 or a rollover)",
  SOURCE_GONE:
    "the node with the best log was gone when it asked for that log, which is a known weakness (S6)",
  NEVER_HEALED: "it had not healed when its watchdog fired for the second time",
  DEPOSED: "a new leader gave its partition to another node, which an active primary does not survive",
};

/** Returns why a process has ended itself in this state. */
export const describeExit = ({ ledger: { fsm } }: BrokerState): string =>
  `${EXITS[fsm] ?? "its core asked for that"} (${fsm})`;
