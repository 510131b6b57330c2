------------------------------- MODULE Wallet -------------------------------
\* The amounts are beyond 2^64, and differ only in their last digit.
EXTENDS Naturals

VARIABLE balance

Amounts == {18446744073709551617, 18446744073709551618}

Init == balance = 0

Deposit(amount) == balance = 0 /\ balance' = amount

Withdraw(amount) == amount <= balance /\ balance' = balance - amount

Next == \E amount \in Amounts : Deposit(amount) \/ Withdraw(amount)

Spec == Init /\ [][Next]_balance
=============================================================================
