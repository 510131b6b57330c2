------------------------------ MODULE Founded ------------------------------
\* etcd's published spec, with the initial state of the library's example log:
\* the initial servers have bootstrapped the cluster, with one log entry per server.
EXTENDS Log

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
=============================================================================
