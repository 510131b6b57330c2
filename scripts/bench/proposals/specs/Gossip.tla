---- MODULE Gossip ----
\* Agents spread the highest revision of a configuration through a set of messages in flight.
EXTENDS FiniteSets, Naturals
CONSTANT Agent
VARIABLES revision, network
Init == revision = [a \in Agent |-> 0] /\ network = {}
Edit(a) == revision' = [revision EXCEPT ![a] = @ + 1] /\ UNCHANGED network
Announce(a, b) ==
  /\ Cardinality(network) < 3
  /\ network' = network \cup {[from |-> a, to |-> b, rev |-> revision[a]]} /\ UNCHANGED revision
Adopt(a, m) ==
  /\ m.to = a /\ m.rev > revision[a]
  /\ revision' = [revision EXCEPT ![a] = m.rev] /\ network' = network \ {m}
Discard(a, m) == m.to = a /\ m.rev <= revision[a] /\ network' = network \ {m} /\ UNCHANGED revision
Next ==
  \E a \in Agent :
    \/ Edit(a)
    \/ \E b \in Agent \ {a} : Announce(a, b)
    \/ \E m \in network : Adopt(a, m) \/ Discard(a, m)
====
