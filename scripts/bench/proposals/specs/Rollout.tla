---- MODULE Rollout ----
\* A rolling upgrade that takes at most one machine out of service. The fleet is a function to records.
EXTENDS Naturals
CONSTANT Machine
VARIABLES fleet, desired
Init == fleet = [m \in Machine |-> [status |-> "serving", build |-> 1]] /\ desired = 1
Publish == (\A m \in Machine : fleet[m].build = desired) /\ desired' = desired + 1 /\ UNCHANGED fleet
Drain(m) ==
  /\ fleet[m].build < desired /\ \A other \in Machine : fleet[other].status = "serving"
  /\ fleet' = [fleet EXCEPT ![m].status = "drained"] /\ UNCHANGED desired
Install(m) ==
  /\ fleet[m].status = "drained"
  /\ fleet' = [fleet EXCEPT ![m] = [status |-> "booting", build |-> desired]] /\ UNCHANGED desired
PassProbe(m) == fleet[m].status = "booting" /\ fleet' = [fleet EXCEPT ![m].status = "serving"] /\ UNCHANGED desired
FailProbe(m) == fleet[m].status = "booting" /\ fleet' = [fleet EXCEPT ![m].status = "drained"] /\ UNCHANGED desired
Next == Publish \/ \E m \in Machine : Drain(m) \/ Install(m) \/ PassProbe(m) \/ FailProbe(m)
====
