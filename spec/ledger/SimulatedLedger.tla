-------------------------- MODULE SimulatedLedger --------------------------
(***************************************************************************)
(* For traces of simulated servers: adds two steps of the simulator, which *)
(* stand for a past that is too long to run.                               *)
(***************************************************************************)
EXTENDS BlazingMQLedger

\* Before any process has started, i gets a log that consists of one snapshot.
Restore(i, term, sequence, lease, queues) ==
    LET state == [queues |-> {[queue |-> queue, apps |-> {}] : queue \in queues},
                  partitions |-> [p \in Partition |-> [primary |-> Nobody, lease |-> lease]]]
    IN  /\ \A j \in Server : node[j].fsm = "CRASHED"
        /\ node[i].log = NoRecord
        /\ node' = [node EXCEPT ![i] = NoProcess([lsn |-> <<term, sequence>>, state |-> state])]
        /\ older' = IF Losses = {} THEN older ELSE [older EXCEPT ![i] = <<NoRecord>>]
        /\ UNCHANGED <<messages, linkVars, vote, committed, left>>

\* A leader skips sequence numbers, as if it had served requests that cancel out. Followers do not detect gaps (3.5).
SkipTo(i, sequence) ==
    /\ node[i].fsm = "LDR_HEALED"
    /\ node[i].lsn[2] < sequence
    /\ node' = [node EXCEPT ![i].lsn = <<@[1], sequence>>]
    /\ UNCHANGED <<older, messages, linkVars, vote, committed, left>>

SimulatedNext ==
    \/ Next
    \/ \E i \in Server, term, sequence, lease \in Nat, queues \in SUBSET Queue : Restore(i, term, sequence, lease, queues)
    \/ \E i \in Server, sequence \in Nat : SkipTo(i, sequence)
=============================================================================
