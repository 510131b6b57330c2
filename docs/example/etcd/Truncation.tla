---- MODULE Truncation ----
\* One behaviour of etcd's published spec, in which server 1 restarts while it replaces a conflicting entry.
\* TLC fails to evaluate the last step (see README.md).
EXTENDS etcdraft

\* With 27, the server restarts after it has removed its entry. With 28, it has also appended the new entry.
CONSTANT RestartStep

VARIABLE step

From(j, i) == \E m \in DOMAIN messages : m.msource = j /\ m.mdest = i /\ Receive(m)

Step(n) ==
  \* Server 1 campaigns in term 1. Server 2 votes for it, and then campaigns in term 2.
  CASE n = 1 -> Timeout(1)
    [] n = 2 -> RequestVote(1, 1)
    [] n = 3 -> RequestVote(1, 2)
    [] n = 4 -> Ready(1)
    [] n \in 5..6 -> From(1, 2)
    [] n = 7 -> Timeout(2)
    [] n = 8 -> RequestVote(2, 2)
    [] n = 9 -> RequestVote(2, 3)
    [] n = 10 -> Ready(2)
    \* Server 1 becomes leader and persists an entry.
    [] n = 11 -> From(1, 1)
    [] n = 12 -> From(2, 1)
    [] n = 13 -> BecomeLeader(1)
    [] n = 14 -> ClientRequest(1, 0)
    [] n = 15 -> Ready(1)
    \* Server 2 becomes leader and sends a conflicting entry.
    [] n \in 16..17 -> From(2, 3)
    [] n = 18 -> Ready(3)
    [] n = 19 -> From(2, 2)
    [] n = 20 -> From(3, 2)
    [] n = 21 -> BecomeLeader(2)
    [] n = 22 -> ClientRequest(2, 0)
    [] n = 23 -> AppendEntries(2, 1, <<1, 2>>)
    [] n = 24 -> Ready(2)
    [] n \in 25..RestartStep - 1 -> From(2, 1)
    [] n = RestartStep -> Restart(1)

TruncationInit == Init /\ step = 1
TruncationNext == step <= RestartStep /\ Step(step) /\ step' = step + 1

NoEntryOfLaterTerm == \A i \in Server : LastTerm(log[i]) <= currentTerm[i]
====
