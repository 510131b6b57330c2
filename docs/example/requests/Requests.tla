---- MODULE Requests ----
EXTENDS Naturals
VARIABLE open

Init == open = {}
Request(r) == r \notin open /\ open' = open \cup {r}
Reply(r) == r \in open /\ open' = open \ {r}
Next == \E r \in Nat : Request(r) \/ Reply(r)

Answered == \A r \in Nat : r \in open ~> r \notin open
====
