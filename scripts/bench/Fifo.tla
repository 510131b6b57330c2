---- MODULE Fifo ----
(* A FIFO queue, for bench:histories. *)
EXTENDS Naturals, Sequences

VARIABLE items

Init == items = <<>>

Put(item) == items' = Append(items, item)
Take(item) == Len(items) > 0 /\ items[1] = item /\ items' = Tail(items)
Empty == Len(items) = 0 /\ UNCHANGED items

Next == Empty \/ \E item \in Nat : Put(item) \/ Take(item)
====
