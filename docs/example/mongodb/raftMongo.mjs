// The amendments of RaftMongo, and the event for each step of a server.
import { atKey } from "tla-conformance";
import * as common from "./common.mjs";
import { convertWith } from "./steps.mjs";

const { stepOf } = common;

const definitions = String.raw`
Leader == "Leader"
Follower == "Follower"
otherVars == <<commitPoint, committedEntries>>
${common.definitions}
Restart(i) ==
    /\ Recover(i)
    /\ commitPoint' = [commitPoint EXCEPT ![i] = [term |-> 0, index |-> 0]]
    /\ UNCHANGED committedEntries

\* The spec lets only followers fetch entries.
AllFollowers == INSTANCE RaftMongo WITH state <- [s \in Server |-> Follower]
CatchUp(i, j) == IsCatchingUp(i) /\ AllFollowers!AppendOplog(i, j) /\ UNCHANGED state

\* When a commit point arrives, its sender may have a later one, or have crashed.
LearnDelayedCommitPoint(i) ==
    /\ \E e \in committedEntries :
          /\ e.index > commitPoint[i].index
          /\ e.term = LastTerm(log[i]) \/ HasEntry(i, e)
          /\ commitPoint' = [commitPoint EXCEPT ![i] = e]
    /\ UNCHANGED <<electionVars, logVars>>

TraceNext ==
    \/ Next
    \/ \E i \in Server : LoseElection(i) \/ LearnDelayedTerm(i) \/ LearnDelayedCommitPoint(i) \/ Restart(i)
    \/ \E i, j \in Server : CatchUp(i, j)

\* The spec's invariants cover rollbacks, but not restarts.
CommittedOnMajority == \A e \in committedEntries : IsMajority({i \in Server : HasEntry(i, e)})
`;

const LEARN_COMMIT_POINT = [
  "LearnCommitPointWithTermCheck",
  "LearnCommitPointFromSyncSourceNeverBeyondLastApplied",
  "LearnDelayedCommitPoint",
].join(" | ");

const requireFixedVoters = (_, { config, previous = config }) => {
  if (config.voters.length === config.members.length && `${config.voters}` === `${previous.voters}`)
    return [];
  throw new Error(
    `In RaftMongo all servers vote, but not in config ${config.version}. Use --project reconfig.`,
  );
};

/** @type {import("./steps.mjs").Mapping} */
const mapping = {
  ...common.mapping,
  winElection: (i, { term, voters }) =>
    stepOf(i, "BecomePrimaryByMagic", { currentTerm: term, state: "Leader" }, { ayeVoters: new Set(voters) }),
  write: (i, { entry }) => stepOf(i, "ClientWrite", { LastEntry: entry }),
  fetch: (i, { source, entry }, { isPrimary }) =>
    stepOf(i, isPrimary ? "CatchUp" : "AppendOplog", { LastEntry: entry }, { j: source }),
  rollBack: (i, { source, entry }) => ({
    action: "RollbackOplog",
    args: { i, j: source },
    before: atKey(i, { LastEntry: entry }),
  }),
  commit: (i, { entry }) => ({
    action: "AdvanceCommitPoint",
    args: { leader: i },
    state: atKey(i, { commitPoint: entry }),
  }),
  learnCommitPoint: (i, { entry }) => stepOf(i, LEARN_COMMIT_POINT, { commitPoint: entry }),
  hasCommitPoint: (i, { entry }) => ({ before: atKey(i, { commitPoint: entry }) }),
  hasConfig: requireFixedVoters,
  createConfig: requireFixedVoters,
  receiveConfig: requireFixedVoters,
};

export const raftMongo = {
  cfg: "RaftMongo.cfg",
  definitions,
  compose: common.compose("UpdateTermThroughHeartbeat | LearnDelayedTerm"),
  fromRun: convertWith(mapping),
};
