// The amendments of MongoReplReconfig, and the event for each step of a server.
import { atKey } from "tla-conformance";
import * as common from "./common.mjs";
import { convertWith } from "./steps.mjs";

const { stepOf } = common;

const definitions = String.raw`
otherVars == <<immediatelyCommitted, configVars>>
${common.definitions}
\* Original!Name is the definition that the cfg overrides.
Original == INSTANCE MongoReplReconfig

\* Overrides ConfigIsSafe with the same condition. TLC then evaluates it once, and not for each choice of quorums.
ConfigIsSafeOnce(i) == Original!ConfigIsSafe(i) = TRUE

\* Overrides HasSameConfig, which only CanVoteFor uses. A server also votes for a candidate with a newer config.
IsOlder(term1, version1, term2, version2) == term1 < term2 \/ (term1 = term2 /\ version1 < version2)
HasSameOrNewerConfig(i, j) == ~IsOlder(configTerm[i], configVersion[i], configTerm[j], configVersion[j])

\* Overrides UpdateTerms. The sender of an entry or a config does not learn the receiver's term in the same step.
KeepTerms(i, j) == UNCHANGED serverVars
AdoptTerm(i, j) == currentTerm[i] < currentTerm[j] /\ Original!UpdateTerms(i, j) /\ UNCHANGED <<log, otherVars>>

\* In the spec, a primary steps down only for a later term.
Stepdown(i) == state[i] = Leader /\ FollowInTerm(i, currentTerm[i]) /\ UNCHANGED <<log, otherVars>>

Restart(i) == Recover(i) /\ UNCHANGED otherVars

\* The spec lets only followers fetch entries, and only from voters.
Unrestricted == INSTANCE MongoReplReconfig WITH state <- [s \in Server |-> Follower], config <- [s \in Server |-> Server]
CatchUp(i, j) == IsCatchingUp(i) /\ UNCHANGED <<serverVars, config>> /\ Unrestricted!GetEntry(i, j)
GetEntryFromNonVoter(i, j) == state[i] = Follower /\ UNCHANGED <<serverVars, config>> /\ Unrestricted!GetEntry(i, j)
RollbackAgainstNonVoter(i, j) == UNCHANGED <<serverVars, config>> /\ Unrestricted!RollbackEntries(i, j)

\* The spec commits only a primary's newest entry, so show it the logs up to the index.
UpTo(index) == INSTANCE MongoReplReconfig WITH
    log <- [s \in Server |-> SubSeq(log[s], 1, Min({index, Len(log[s])}))]
CommitOlderEntry(i, index) == UNCHANGED log /\ UpTo(index)!CommitEntry(i)
IsRecordedAsCommitted(e) == \E c \in immediatelyCommitted : c.term = e.term /\ c.index = e.index

\* The entry is committed or precedes a committed one, and server i is on the same branch of history.
IsCoveredByCommit(i, e) ==
    /\ \E c \in immediatelyCommitted, s \in Server : c.index >= e.index /\ HasEntry(s, c) /\ HasEntry(s, e)
    /\ e.term = LastTerm(log[i]) \/ HasEntry(i, e)

\* BecomeLeader also sets the term of the config. A real primary does that after catching up, if it lasts so long.
SetConfigTerm(i, term) ==
    /\ state[i] = Leader
    /\ configTerm' = [configTerm EXCEPT ![i] = term]
    /\ UNCHANGED <<serverVars, log, immediatelyCommitted, config, configVersion>>
RestoreConfigTerm(i, term) == term < configTerm[i] /\ SetConfigTerm(i, term)
RaiseConfigTerm(i) == configTerm[i] < currentTerm[i] /\ SetConfigTerm(i, currentTerm[i])

Install(i, voters, term, version) ==
    /\ config' = [config EXCEPT ![i] = voters]
    /\ configTerm' = [configTerm EXCEPT ![i] = term]
    /\ configVersion' = [configVersion EXCEPT ![i] = version]
    /\ UNCHANGED <<serverVars, log, immediatelyCommitted>>

\* The spec has no reconfiguration that keeps the voters.
ChangeSettings(i) ==
    state[i] = Leader /\ ConfigIsSafe(i) /\ Install(i, config[i], currentTerm[i], configVersion[i] + 1)

\* When a config arrives, its sender may have a later one. steps.mjs checks that some server had this config.
ReceiveDelayedConfig(i, voters, term, version) ==
    IsOlder(configTerm[i], configVersion[i], term, version) /\ Install(i, voters, term, version)

TraceNext ==
    \/ Next
    \/ \E i \in Server :
          \/ LoseElection(i) \/ LearnDelayedTerm(i) \/ Stepdown(i) \/ Restart(i)
          \/ RaiseConfigTerm(i) \/ ChangeSettings(i)
          \/ \E j \in Server :
                AdoptTerm(i, j) \/ CatchUp(i, j) \/ GetEntryFromNonVoter(i, j) \/ RollbackAgainstNonVoter(i, j)
          \/ \E index \in 1..Len(log[i]) : CommitOlderEntry(i, index)
          \/ \E term \in 0..currentTerm[i] : RestoreConfigTerm(i, term)
          \/ \E voters \in SUBSET Server, term \in 0..Max(Range(configTerm)), version \in 0..Max(Range(configVersion)) :
                ReceiveDelayedConfig(i, voters, term, version)

\* Replaces NeverRollbackCommitted, because a restart may lose a copy of a committed entry that was not yet durable.
RollbacksKeepCommitted == [][(\E i, j \in Server : CanRollback(i, j) /\ log'[i] # log[i]) => ~RollbackCommitted]_vars
LeadersHaveCommitted ==
    \A i \in Server, e \in immediatelyCommitted : state[i] = Leader /\ e.term <= currentTerm[i] => HasEntry(i, e)
`;

/**
 * The spec counts versions from 0, and MongoDB from 1.
 * @param {import("./logLines.mjs").Config} config
 */
const valuesOf = ({ voters, term, version }) => ({
  config: new Set(voters),
  configTerm: term,
  configVersion: version - 1,
});

/** @type {import("./steps.mjs").Mapping} */
const mapping = {
  ...common.mapping,
  winElection: (i, { term, voters }, { config }) => ({
    ...stepOf(
      i,
      "WinElection",
      { currentTerm: term },
      { voters: new Set(voters), oldConfigTerm: config.term },
    ),
    before: atKey(i, { configTerm: config.term }),
  }),
  write: (i, { entry }) => stepOf(i, "ClientRequest", { LastEntry: entry }),
  fetch(i, { source, entry, count }, { isPrimary, config }) {
    const asFollower = config.voters.includes(source) ? "GetEntry" : "GetEntryFromNonVoter";
    const event = stepOf(i, isPrimary ? "CatchUp" : asFollower, { LastEntry: entry }, { j: source });
    // The spec fetches one entry in each step.
    const earlierEntries = { action: event.action, args: event.args, times: [count - 1, count - 1] };
    return count > 1 ? { ...event, silent: [earlierEntries] } : event;
  },
  rollBack: (i, { source, entry }, { config }) => ({
    action: config.voters.includes(source) ? "RollbackEntries" : "RollbackAgainstNonVoter",
    args: { i, j: source },
    before: atKey(i, { LastEntry: entry }),
  }),
  commit: (i, { entry }, { last }) => ({
    ...(entry.index < last.index
      ? { action: "CommitOlderEntry", args: { i, index: entry.index } }
      : { action: "CommitEntry", args: { i } }),
    state: atKey(entry, { IsRecordedAsCommitted: true }),
  }),
  // The spec has no commit points, but a primary must have committed this entry or a later one.
  learnCommitPoint: (i, { entry }) => ({ before: atKey([i, entry], { IsCoveredByCommit: true }) }),
  hasCommitPoint: () => [],
  hasConfig: (i, { config }) => ({ before: atKey(i, valuesOf(config)) }),
  createConfig(i, { config, previous }) {
    if (config.version === previous.version) return stepOf(i, "RaiseConfigTerm", valuesOf(config));
    const action = `${config.voters}` === `${previous.voters}` ? "ChangeSettings" : "Reconfig";
    // As in the spec, the primary must first have raised the term of the previous config.
    return { ...stepOf(i, action, valuesOf(config)), before: atKey(i, { configTerm: config.term }) };
  },
  receiveConfig: (i, { config, isSuperseded }) =>
    isSuperseded
      ? stepOf(i, "ReceiveDelayedConfig", valuesOf(config))
      : { action: "SendConfig", args: { receiver: i }, state: atKey(i, valuesOf(config)) },
};

export const mongoReplReconfig = {
  cfg: "MongoReplReconfig.cfg",
  definitions,
  compose: {
    ...common.compose("AdoptTerm | LearnDelayedTerm"),
    WinElection: [
      { action: "BecomeLeader", args: { i: "i", voteQuorum: "voters" } },
      { action: "RestoreConfigTerm", args: { i: "i", term: "oldConfigTerm" } },
    ],
  },
  fromRun: convertWith(mapping),
};
