------------------------------ MODULE Primary ------------------------------
(* Followers copy a leader's log. This module plays the part of a spec that *)
(* belongs to another project, and differs from its servers on purpose.    *)
EXTENDS Naturals, FiniteSets

CONSTANT Server

VARIABLES leader, term, length, committed

None == CHOOSE s : s \notin Server

Init == leader = None /\ term = 0 /\ length = [s \in Server |-> 0] /\ committed = 0

Elect(i) ==
    /\ \A s \in Server : length[s] <= length[i]
    /\ leader' = i
    /\ term' = term + 1
    /\ UNCHANGED <<length, committed>>

Write(i) ==
    /\ i = leader
    /\ length' = [length EXCEPT ![i] = @ + 1]
    /\ UNCHANGED <<leader, term, committed>>

Copy(i, from) ==
    /\ from = leader
    /\ length[i] < length[from]
    /\ length' = [length EXCEPT ![i] = length[from]]
    /\ UNCHANGED <<leader, term, committed>>

Holders(n) == {s \in Server : length[s] >= n}

IsMajority(servers) == 2 * Cardinality(servers) > Cardinality(Server)

CanCommit(n) == IsMajority(Holders(n) \ {leader})

Commit(i) ==
    /\ i = leader
    /\ committed' \in {n \in committed + 1..length[i] : CanCommit(n)}
    /\ UNCHANGED <<leader, term, length>>

Next == \E i \in Server : Elect(i) \/ Write(i) \/ Commit(i) \/ \E from \in Server : Copy(i, from)

CommittedOnMajority == IsMajority(Holders(committed))
=============================================================================
