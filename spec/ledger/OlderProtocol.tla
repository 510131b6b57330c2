--------------------------- MODULE OlderProtocol ---------------------------
(***************************************************************************)
(* Models that compare the protocol of v0.95 with that of main (3.11).     *)
(* With Protocol = "main", BothNext equals Next.                           *)
(***************************************************************************)
EXTENDS BlazingMQLedger

\* In these models, an LSN request fails only if it has no response and its peer cannot respond.
CompletesLsnRound(i, outcomes) ==
    /\ HasProcess(node[i])
    /\ node[i].fsm /= "STOPPED"
    /\ \A j \in DOMAIN outcomes : outcomes[j] = "failed" => Held(i)[j] = << >> /\ j \notin connected[i]
    /\ ApplyLsnBatch(i, outcomes)

BothNext ==
    \/ Next
    \/ \E i \in Server : \E outcomes \in LsnOutcomes(i) : CompletesLsnRound(i, outcomes)

\* Servers 1 and 2 are connected, and server 3 has no connection yet.
InitThirdApart ==
    /\ Begins(EmptyLogs, Process)
    /\ connected = [i \in Server |-> IF i = 3 THEN {} ELSE {1, 2} \ {i}]
    /\ links = [pair \in Channels |-> 3 \notin {pair[1], pair[2]}]

\* An action constraint: server 1 leads first, and server 3 connects once both other servers have committed the queue
\* "q". Server 1 assigns the other queue after that, and may then crash for good. Messages arrive in any order.
LateJoinThenLeaderCrash ==
    LET knowsFirst(i) == "q" \in Names(node[i].memory.queues)
    IN  /\ left = Budgets => node'[1].leader = 1
        /\ connected' /= connected => knowsFirst(2)
        /\ left'.updates < left.updates =>
               /\ node'[1] /= node[1]
               /\ IF left.updates = MaxUpdates
                  THEN "q" \in Names(node'[1].log.state.queues)
                  ELSE knowsFirst(2)
        /\ left'.crashes < MaxCrashes => left.updates = 0 /\ node'[1].fsm = "CRASHED"
=============================================================================
