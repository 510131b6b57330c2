// The amendments and events that both specs need.
import { atKey } from "tla-conformance";

/** Expects Leader, Follower, and otherVars for all variables except currentTerm, state and log. */
export const definitions = String.raw`
LastEntry(i) == [term |-> LastTerm(log[i]), index |-> Len(log[i])]
HasEntry(i, e) == e.index <= Len(log[i]) /\ LogTerm(i, e.index) = e.term

\* A line that breaks a rule of rules.mjs gives that rule as the value, so the run diverges there.
BrokenRule == "none"

FollowInTerm(i, term) ==
    /\ currentTerm' = [currentTerm EXCEPT ![i] = term]
    /\ state' = [state EXCEPT ![i] = Follower]

\* The specs have only elections that succeed.
LoseElection(i) ==
    /\ state[i] = Follower
    /\ FollowInTerm(i, currentTerm[i] + 1)
    /\ UNCHANGED <<log, otherVars>>

\* The specs have no messages. When one arrives, its sender may have moved on to a later term.
LearnDelayedTerm(i) ==
    /\ \E term \in (currentTerm[i]..Max(Range(currentTerm))) \ Range(currentTerm) : FollowInTerm(i, term)
    /\ UNCHANGED <<log, otherVars>>

\* The specs have no restarts. A server loses the end of its oplog, and a term that it has only heard of.
Recover(i) ==
    /\ \E length \in 0..Len(log[i]) : log' = [log EXCEPT ![i] = SubSeq(@, 1, length)]
    /\ \E term \in LastTerm(log'[i])..currentTerm[i] : FollowInTerm(i, term)
KeepsPromises(i, durable, votedIn) == Len(log'[i]) >= durable /\ currentTerm'[i] >= votedIn

\* A new primary fetches entries until it writes the first one of its own term.
IsCatchingUp(i) == state[i] = Leader /\ LastTerm(log[i]) < currentTerm[i]
`;

/**
 * The step of an election may already have changed the term and state of a voter.
 * @param {string} learnTerm The actions in which a server learns a term.
 */
export const compose = (learnTerm) => ({
  LearnTerm: [learnTerm],
  EnsureTerm: [{ action: learnTerm, args: { i: "i" }, times: [0, 1] }],
  EnsureFollower: [{ action: "Stepdown", args: { i: "i" }, times: [0, 1] }],
});

/** Returns a step of server `i`, after which that server has the given values. */
export const stepOf = (i, action, values, args = {}) => ({
  action,
  args: { i, ...args },
  state: atKey(i, values),
});

/** @type {import("./steps.mjs").Mapping} */
export const mapping = {
  loseElection: (i, { term }) => stepOf(i, "LoseElection", { currentTerm: term }),
  learnTerm: (i, { term }) => stepOf(i, "LearnTerm", { currentTerm: term }),
  learnTermAsVoter: (i, { term }) => stepOf(i, "EnsureTerm", { currentTerm: term }),
  stepDown: (i) => stepOf(i, "EnsureFollower", { state: "Follower" }),
  restart: (i, { term }, { last, durable, votedIn }) => ({
    ...stepOf(i, "Restart", { currentTerm: term, LastEntry: last }),
    where: { KeepsPromises: { i, durable, votedIn } },
  }),

  breakRule: (_, { rule }) => ({ before: { BrokenRule: rule } }),
  isPrimary: (i) => ({ before: atKey(i, { state: "Leader" }) }),
  endsWith: (i, { entry }) => ({ before: atKey(i, { LastEntry: entry }) }),
  has: (i, { entry }) => ({ before: atKey([i, entry], { HasEntry: true }) }),
};
