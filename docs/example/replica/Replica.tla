---- MODULE Replica ----
EXTENDS Naturals
CONSTANT Follower
VARIABLES length, sent, stored

Init == length = 0 /\ sent = {} /\ stored = [f \in Follower |-> 0]

Write == length' = length + 1 /\ UNCHANGED <<sent, stored>>
Send(f) == sent' = sent \cup {[to |-> f, index |-> length]} /\ UNCHANGED <<length, stored>>
Store(m) == stored' = [stored EXCEPT ![m.to] = m.index] /\ UNCHANGED <<length, sent>>

Next == Write \/ (\E f \in Follower : Send(f)) \/ (\E m \in sent : Store(m))

Safe == \A f \in Follower : stored[f] <= length
====
