-------------------------------- MODULE Vote --------------------------------
EXTENDS Naturals, FiniteSets

CONSTANTS Server, None

VARIABLES votes, leader

Init == votes = {} /\ leader = None

Vote(s) == s \notin votes /\ votes' = votes \cup {s} /\ UNCHANGED leader

Lead(s) == 2 * Cardinality(votes) > Cardinality(Server) /\ leader' = s /\ UNCHANGED votes

Next == \E s \in Server : Vote(s) \/ Lead(s)

TypeOK == votes \subseteq Server
=============================================================================
