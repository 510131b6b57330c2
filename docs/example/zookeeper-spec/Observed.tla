------------------------------ MODULE Observed ------------------------------
(* The predicates and state functions that events compare with log lines.  *)
EXTENDS Amended

\* The notification that the election takes from its queue.
Note(i) == Head(recvQueue[i])
TakesVote(i, leader, zxid) ==
  recvQueue[i] # << >> /\ Note(i).mvote.proposedLeader = leader /\ Note(i).mvote.proposedZxid = zxid
TakesFrom(i, j, round) == Note(i).msource = j /\ Note(i).mround = round
TakesState(i, sender) == Note(i).mstate = sender
TakesOldRound(i, round) == Note(i).mround = round /\ round < logicalClock[i]

\* The packet that a server reads.
Reads(i, zxid) ==
  \E j \in Server : Len(msgs'[j][i]) < Len(msgs[j][i]) /\ Head(msgs[j][i]).mzxid = zxid

NextPacket(i) == IF HasLeader(i) /\ msgs[MyVote(i)][i] # << >> THEN Head(msgs[MyVote(i)][i]) ELSE [mtype |-> NONE]

IsConnectedIfPossible(j) == IsLeader(MyVote(j)) => HasLeader(j)
HasProposed(i, zxid) == \E txn \in Elements(history[i]) : txn.zxid = zxid
HasCommitted(i, zxid) == ZxidToIndex(history[i], zxid) \in 1..LastCommitted(i).index
EndsBeforeEpoch(i, zxid) ==
  zxid[1] <= acceptedEpoch[i] /\ \A txn \in Elements(history[i]) : txn.zxid[1] < zxid[1]
StartsEpoch(i, zxid) == zxid = <<acceptedEpoch[i], 0>>

\* A line that breaks a requirement of consistency.mjs becomes an event that contradicts this definition.
IsMet(requirement) == TRUE
=============================================================================
