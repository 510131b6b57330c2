import type { Broker, BrokerState } from "../../broker/core.ts";
import { electorRecovery } from "../election/recoveryRules.ts";
import { findDifference, type RecoveryRules } from "../recovery.ts";
import { findWeaknesses } from "./knownWeaknesses.ts";

/** Complete nodes have recovered when all have healed under one leader, and have its last record and its queues. */
export const brokerRecovery = (repaired: boolean): RecoveryRules<Broker> => ({
  findDisagreement: (states) => {
    // The original protocol may leave a follower with other queues for good.
    const excused = new Set(
      findWeaknesses(states, repaired).flatMap(({ node, isDeadlock }) => (isDeadlock ? [] : node)),
    );
    const others = states.filter(({ ledger }) => !excused.has(ledger.self));
    return (
      electorRecovery.findDisagreement(states.map(({ elector }) => elector)) ??
      findUnhealed(states) ??
      compare("the last LSN", states, ({ ledger }) => ledger.lsn.join(".")) ??
      compare("the committed queues", others, describeQueues)
    );
  },
  findWeaknesses: (states) => findWeaknesses(states, repaired),
  undoRequests: ({ elector }) => electorRecovery.undoRequests(elector),
  describe: ({ elector, ledger }) =>
    `${electorRecovery.describe(elector)}, ${ledger.fsm}, ${ledger.status}, LSN ${ledger.lsn.join(".")}`,
});

const findUnhealed = (states: readonly BrokerState[]): string | undefined => {
  const unhealed = states.filter(({ ledger }) => ledger.status !== "ACTIVE").map(({ ledger }) => ledger.self);
  return unhealed.length > 0 ? `the ledger has not healed at ${unhealed.join(", ")}` : undefined;
};

const compare = (
  subject: string,
  states: readonly BrokerState[],
  valueOf: (state: BrokerState) => string,
): string | undefined =>
  findDifference(
    subject,
    states.map((state) => ({ node: state.ledger.self, value: valueOf(state) })),
  );

const describeQueues = ({ ledger, omittedQueues = 0 }: BrokerState): string =>
  JSON.stringify(ledger.memory.queues) + (omittedQueues > 0 ? ` and ${omittedQueues} more` : "");
