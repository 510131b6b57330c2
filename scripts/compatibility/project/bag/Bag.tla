-------------------------------- MODULE Bag --------------------------------
\* Deliver chooses in its body, and Drop in one of its branches.
VARIABLE bag

Init == bag = {}

Fill == bag = {} /\ bag' = {"a", "b"}

Deliver == \E m \in bag : bag' = bag \ {m}

Drop ==
    /\ bag # {}
    /\ \/ \E lost \in bag : bag' = bag \ {lost}
       \/ bag' = {}

Next == Fill \/ Deliver \/ Drop

InOrder == bag # {"a"}

Shown == [contents |-> bag]
=============================================================================
