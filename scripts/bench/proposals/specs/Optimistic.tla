---- MODULE Optimistic ----
\* Sessions update a row by compare-and-swap, in the style of translated PlusCal: an action for each label.
EXTENDS Naturals
CONSTANT Session
VARIABLES pc, snapshot, rowVersion
Init == pc = [self \in Session |-> "load"] /\ snapshot = [self \in Session |-> 0] /\ rowVersion = 0
load(self) ==
  /\ pc[self] = "load"
  /\ snapshot' = [snapshot EXCEPT ![self] = rowVersion]
  /\ pc' = [pc EXCEPT ![self] = "cas"] /\ UNCHANGED rowVersion
cas(self) ==
  /\ pc[self] = "cas"
  /\ IF snapshot[self] = rowVersion
       THEN rowVersion' = rowVersion + 1 /\ pc' = [pc EXCEPT ![self] = "reply"]
       ELSE pc' = [pc EXCEPT ![self] = "backoff"] /\ UNCHANGED rowVersion
  /\ UNCHANGED snapshot
backoff(self) == pc[self] = "backoff" /\ pc' = [pc EXCEPT ![self] = "load"] /\ UNCHANGED <<snapshot, rowVersion>>
reply(self) == pc[self] = "reply" /\ pc' = [pc EXCEPT ![self] = "load"] /\ UNCHANGED <<snapshot, rowVersion>>
session(self) == load(self) \/ cas(self) \/ backoff(self) \/ reply(self)
Next == \E self \in Session : session(self)
====
