---- MODULE ReconfigClaims ----
\* These properties hold in the spec, but not for the servers of reproduce.py.
EXTENDS MongoReplReconfig

Primaries == {i \in Server : state[i] = Leader}

PrimaryNeverFetches ==
    [][\A i \in Primaries : Len(log'[i]) > Len(log[i]) => LastTerm(log'[i]) = currentTerm[i]]_vars
ConfigHasPrimaryTerm == \A i \in Primaries : configTerm[i] = currentTerm[i]
NoVoteForNewerConfig ==
    \A i, j \in Server : configVersion[j] > configVersion[i] => ~CanVoteFor(i, j, currentTerm[j] + 1)

Small == \A i \in Server : currentTerm[i] <= 2 /\ Len(log[i]) <= 1 /\ configVersion[i] <= 1 /\ state[i] # Down
====
