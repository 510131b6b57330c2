------------------------------- MODULE Commit -------------------------------
(* Two-phase commit: a coordinator commits once every participant has said that it is prepared. *)
CONSTANT Participant
VARIABLES phase, decision, heard, sent
vars == <<phase, decision, heard, sent>>

Init == /\ phase = [p \in Participant |-> "working"]
        /\ decision = "open"
        /\ heard = {}
        /\ sent = {}

Prepare(p) == /\ phase[p] = "working"
              /\ phase' = [phase EXCEPT ![p] = "prepared"]
              /\ sent' = sent \cup {[kind |-> "prepared", from |-> p]}
              /\ UNCHANGED <<decision, heard>>

Hear(p) == /\ decision = "open"
           /\ [kind |-> "prepared", from |-> p] \in sent
           /\ heard' = heard \cup {p}
           /\ UNCHANGED <<phase, decision, sent>>

Decide(how) == /\ decision = "open"
               /\ how = "commit" => heard = Participant
               /\ decision' = how
               /\ sent' = sent \cup {[kind |-> how]}
               /\ UNCHANGED <<phase, heard>>

Learn(p, how) == /\ [kind |-> how] \in sent
                 /\ phase' = [phase EXCEPT ![p] = how]
                 /\ UNCHANGED <<decision, heard, sent>>

DecideCommit == Decide("commit")
DecideAbort == Decide("abort")
LearnCommit(p) == Learn(p, "commit")
LearnAbort(p) == Learn(p, "abort")

Next == \/ DecideCommit \/ DecideAbort
        \/ \E p \in Participant : Prepare(p) \/ Hear(p) \/ LearnCommit(p) \/ LearnAbort(p)
Spec == Init /\ [][Next]_vars
=============================================================================
