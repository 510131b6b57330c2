------------------------------- MODULE RWLock -------------------------------
(* A read-write lock that prefers writers. No task waits without a reason. *)
CONSTANTS Reader, Writer
VARIABLES holding, waiting

Init == holding = {} /\ waiting = {}

\* The sets of queued tasks that may get the lock next.
Admissible(held, queued) ==
    IF held \cap Writer /= {} THEN {{}}
    ELSE IF queued \cap Writer = {} THEN {queued}
    ELSE IF held = {} THEN {{w} : w \in queued \cap Writer}
    ELSE {{}}

Admit(held, queued) ==
    \E admitted \in Admissible(held, queued) :
        holding' = held \cup admitted /\ waiting' = queued \ admitted

Request(t) == t \notin holding \cup waiting /\ Admit(holding, waiting \cup {t})
Release(t) == t \in holding /\ Admit(holding \ {t}, waiting)
Cancel(t) == t \in waiting /\ Admit(holding, waiting \ {t})

Next == \E t \in Reader \cup Writer : Request(t) \/ Release(t) \/ Cancel(t)

WriterIsAlone == \A w \in holding \cap Writer : holding = {w}
=============================================================================
