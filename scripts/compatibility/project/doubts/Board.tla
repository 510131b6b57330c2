------------------------------- MODULE Board -------------------------------
\* Move chooses inside IF, and the guard of Close is in another operator.
EXTENDS Naturals

VARIABLE at

Init == at = 0

Move == at < 2 /\ IF at = 0 THEN \E to \in {1, 2} : at' = to ELSE at' = 2

IsFar(n) == n > 1

Close == IsFar(at) /\ at' = 0

Next == Move \/ Close
=============================================================================
