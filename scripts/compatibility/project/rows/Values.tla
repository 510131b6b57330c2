------------------------------- MODULE Values -------------------------------
\* Each action accepts only the values that the logs spell in various ways.
EXTENDS Integers

CONSTANTS Server, Nil

VARIABLE term

Init == term = [s \in Server |-> 0]

Number(n) == n \in {-12, 7, 31} /\ UNCHANGED term
Text(t) == t \in {"a b", "a\nb", "4711", "db"} /\ UNCHANGED term
Flags(yes, no) == yes /\ ~no /\ UNCHANGED term
Optional(some, none) == some # Nil /\ none = Nil /\ UNCHANGED term
Sets(full, empty) == full = Server /\ empty = {} /\ UNCHANGED term
Sequence(q) == q = <<2, 1>> /\ UNCHANGED term
Function(f) == (\A s \in Server : f[s] = 1) /\ UNCHANGED term
Record(m) == m.term = 2 /\ UNCHANGED term
Raise(s) == term' = [term EXCEPT ![s] = @ + 1]

Raised == {s \in Server : term[s] > 0}

Next ==
    \/ \E n \in -20..40 : Number(n)
    \/ \E t \in {"a", "a b", "a\nb", "4711", "db"} : Text(t)
    \/ \E yes, no \in BOOLEAN : Flags(yes, no)
    \/ \E some, none \in Server \cup {Nil} : Optional(some, none)
    \/ \E full, empty \in SUBSET Server : Sets(full, empty)
    \/ \E q \in {<<1, 2>>, <<2, 1>>} : Sequence(q)
    \/ \E f \in [Server -> 0..1] : Function(f)
    \/ \E m \in [term : 1..2] : Record(m)
    \/ \E s \in Server : Raise(s)
=============================================================================
