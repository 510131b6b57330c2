---- MODULE Breaker ----
\* A circuit breaker that opens after repeated failures, and allows a probe after a pause.
EXTENDS Naturals
CONSTANTS Threshold, Pause
VARIABLES clock, mode, failures, openedAt
Init == clock = 0 /\ mode = "closed" /\ failures = 0 /\ openedAt = 0
Tick == clock' = clock + 1 /\ UNCHANGED <<mode, failures, openedAt>>
Succeed == mode # "open" /\ mode' = "closed" /\ failures' = 0 /\ UNCHANGED <<clock, openedAt>>
Fail == mode # "open" /\ failures' = failures + 1 /\ UNCHANGED <<clock, mode, openedAt>>
Trip == mode # "open" /\ failures >= Threshold /\ mode' = "open" /\ openedAt' = clock /\ UNCHANGED <<clock, failures>>
Probe == mode = "open" /\ clock >= openedAt + Pause /\ mode' = "probing" /\ UNCHANGED <<clock, failures, openedAt>>
Next == Tick \/ Succeed \/ Fail \/ Trip \/ Probe
====
