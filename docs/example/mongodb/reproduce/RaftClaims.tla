---- MODULE RaftClaims ----
\* This property holds in the spec, but not for the servers of reproduce.py.
EXTENDS RaftMongo

PrimaryNeverFetches ==
    [][\A i \in Leaders : Len(log'[i]) > Len(log[i]) => LastTerm(log'[i]) = currentTerm[i]]_vars

Small == \A i \in Server : currentTerm[i] <= 2 /\ Len(log[i]) <= 2
====
