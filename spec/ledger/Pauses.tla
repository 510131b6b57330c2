------------------------------- MODULE Pauses -------------------------------
(***************************************************************************)
(* Adds heartbeat timeouts to the abstract election. A follower can give   *)
(* up a leader that is alive and connected, for example after a pause, and *)
(* follow it again at its next heartbeat (1.6). In between, the follower   *)
(* drops that leader's records (3.5, F1).                                  *)
(***************************************************************************)
EXTENDS BlazingMQLedger

HeartbeatTimeout(i) ==
    /\ node[i].leader \notin {i, Nobody}
    /\ Spend("timeouts")
    /\ Does(i, Told(Idle(i), Nobody, node[i].term), messages)
    /\ UNCHANGED <<linkVars, vote>>

\* A periodic heartbeat. It is modeled only if j has no leader, and no other heartbeat is in flight.
SendHeartbeat(i, j) ==
    /\ node[i].leader = i
    /\ node[j].leader = Nobody
    /\ Reaches(i, j)
    /\ \A x \in DOMAIN messages[<<i, j>>] : messages[<<i, j>>][x].kind /= "Heartbeat"
    /\ Does(i, Send(Idle(i), j, Heartbeat(node[i].term)), messages)
    /\ UNCHANGED <<linkVars, vote, left>>

PausesNext ==
    \/ Next
    \/ \E i \in Server : HeartbeatTimeout(i)
    \/ \E i, j \in Server : SendHeartbeat(i, j)

\* An action constraint for InitEstablished: first server 3 times out, and after the last update server 1 crashes for good.
PauseThenLeaderCrash ==
    /\ left = Budgets => node'[3].leader = Nobody /\ left'.timeouts < left.timeouts
    /\ left'.crashes < MaxCrashes => left.updates = 0 /\ node'[1].fsm = "CRASHED"
=============================================================================
