---- MODULE Store ----
(* A key-value store with compare-and-set, for bench:histories. *)
EXTENDS Naturals

VARIABLE values

Keys == {"a", "b", "c", "d"}

Init == values = [key \in Keys |-> 0]

Put(key, value) == values' = [values EXCEPT ![key] = value]
Get(key, value) == values[key] = value /\ UNCHANGED values
Cas(key, expected, value) == values[key] = expected /\ values' = [values EXCEPT ![key] = value]
CasFails(key, expected) == values[key] # expected /\ UNCHANGED values

Next == \E key \in Keys :
          \/ \E value \in Nat : Put(key, value) \/ Get(key, value)
          \/ \E expected \in Nat : CasFails(key, expected)
          \/ \E expected, value \in Nat : Cas(key, expected, value)
====
