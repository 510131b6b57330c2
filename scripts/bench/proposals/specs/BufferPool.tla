---- MODULE BufferPool ----
\* A cache of numbered database pages. A page can be evicted only if it is clean and not pinned.
EXTENDS FiniteSets, Naturals
CONSTANTS Page, Frames
VARIABLES resident, pinCount, dirty
Init == resident = {} /\ pinCount = [p \in Page |-> 0] /\ dirty = [p \in Page |-> FALSE]
Fetch(p) ==
  /\ Cardinality(resident \cup {p}) <= Frames /\ pinCount[p] < 2
  /\ resident' = resident \cup {p} /\ pinCount' = [pinCount EXCEPT ![p] = @ + 1] /\ UNCHANGED dirty
Unpin(p, wrote) ==
  /\ pinCount[p] > 0
  /\ pinCount' = [pinCount EXCEPT ![p] = @ - 1] /\ dirty' = [dirty EXCEPT ![p] = @ \/ wrote]
  /\ UNCHANGED resident
WriteBack(p) == dirty[p] /\ dirty' = [dirty EXCEPT ![p] = FALSE] /\ UNCHANGED <<resident, pinCount>>
Evict(p) ==
  /\ p \in resident /\ pinCount[p] = 0 /\ ~dirty[p]
  /\ resident' = resident \ {p} /\ UNCHANGED <<pinCount, dirty>>
Next == \E p \in Page : Fetch(p) \/ WriteBack(p) \/ Evict(p) \/ \E wrote \in BOOLEAN : Unpin(p, wrote)
====
