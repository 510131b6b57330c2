---- MODULE Account ----
EXTENDS Naturals
VARIABLE balance

Init == balance = 100

\* One transaction: it read the balance `seen`, and wrote `seen + amount`.
Deposit(amount, seen) == balance = seen /\ balance' = seen + amount

Read(seen) == balance = seen /\ UNCHANGED balance

Next == \E seen \in Nat : Read(seen) \/ \E amount \in Nat : Deposit(amount, seen)

TypeOK == balance \in Nat
====
