------------------------------ MODULE Founded ------------------------------
\* The published spec, begun where the library's own example of a log begins:
\* the first servers have founded the cluster, with one entry for each of them.
EXTENDS etcdraft

Founding == [term |-> 1, type |-> ConfigEntry, value |-> [newconf |-> InitServer, learners |-> {}]]

OfFounders(value, ofOthers) == [i \in Server |-> IF i \in InitServer THEN value ELSE ofOthers]

FoundedInit ==
  /\ InitMessageVars /\ InitCandidateVars /\ InitLeaderVars
  /\ currentTerm = OfFounders(1, 0)
  /\ state = [i \in Server |-> Follower]
  /\ votedFor = [i \in Server |-> Nil]
  /\ log = OfFounders([k \in 1..Cardinality(InitServer) |-> Founding], <<>>)
  /\ commitIndex = [i \in Server |-> Len(log[i])]
  /\ config = [i \in Server |-> [jointConfig |-> <<OfFounders(InitServer, {})[i], {}>>, learners |-> {}]]
  /\ reconfigCount = 0
  /\ InitDurableState

\* The spec takes several steps for a message. Only the last one takes it out of the network.
Prepare(m) == Receive(m) /\ messages' = messages
Finish(m) == Receive(m) /\ messages' # messages

FoundedNext == NextDynamic \/ \E m \in DOMAIN messages : Prepare(m) \/ Finish(m)
=============================================================================
