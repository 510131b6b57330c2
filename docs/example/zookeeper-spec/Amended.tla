------------------------------ MODULE Amended ------------------------------
(* ZooKeeper's system spec, amended where the servers differ from it.      *)
(* Amended.cfg installs the overrides, and README.md lists the reasons.    *)
EXTENDS ZkV3_7_0

NoLimits == [none |-> 0]
ManyEpochs == 30

\* Without the name of the last action, different orders of the same steps lead to the same state.
RecordNothing(pc) == recorder' = [recorder EXCEPT !.pc = <<"">>]

Elements(sequence) == {sequence[n] : n \in DOMAIN sequence}
Position(i, n) == [index |-> n, zxid |-> IF n = 0 THEN <<0, 0>> ELSE history[i][n].zxid]

\* Groups of variables for UNCHANGED.
roleVars == <<state, zabState, currentEpoch, acceptedEpoch, initialHistory>>
tallyVars == <<receiveVotes, outOfElection, recvQueue>>
otherVars == <<verifyVars, envVars, packetsSync>>
nonElectionVars == <<serverVars, leaderVars, connectInfo, msgs, otherVars>>

-----------------------------------------------------------------------------
\* Elections

Outbox(i) == UNION {Elements(electionMsgs[i][s]) : s \in Server}
Answer(i, round, vote) == [mtype |-> NOTIFICATION, msource |-> i, mstate |-> state[i], mround |-> round, mvote |-> vote]

\* A server sends its votes to itself too.
Sent(j, i) == Elements(electionMsgs[j][i]) \cup {note \in Outbox(j) : i = j /\ note.mstate = LOOKING}

\* Puts a copy of a sent notification first, so notifications can be lost, repeated and reordered.
\* It also adds a server's reply to itself, which ReplyNotmsg would overwrite.
Deliver(i, j, note) ==
  LET answersItself == i = j /\ ~IsLooking(i) /\ note.mstate = LOOKING
      reply == IF answersItself THEN <<Answer(i, logicalClock[i], currentVote[i])>> ELSE << >> IN
  /\ electionMsgs' = [electionMsgs EXCEPT ![j][i] = <<note>> \o @ \o reply]
  /\ UNCHANGED <<electionVars, nonElectionVars, recorder>>

RECURSIVE AsSequence(_)
AsSequence(set) == IF set = {} THEN << >> ELSE LET x == CHOOSE x \in set : TRUE IN <<x>> \o AsSequence(set \ {x})

\* Just after an election, a server can reply with its new state and its previous vote, which has round -1
\* after a start. The spec has forgotten that vote, so the mapping compares its leader and zxid.
ReplyWithOldVote(i, j, leader, zxid) ==
  LET votes == [proposedLeader : {leader}, proposedZxid : {zxid}, proposedEpoch : 0..acceptedEpoch[i]]
      notes == {Answer(i, round, vote) : round \in -1..logicalClock[i], vote \in votes} IN
  /\ zabState[i] = DISCOVERY
  /\ electionMsgs' = [electionMsgs EXCEPT ![i][j] = @ \o AsSequence(notes)]
  /\ UNCHANGED <<electionVars, nonElectionVars, recorder>>

\* While a server starts to serve, its reply can still have the epoch with which its leader was a candidate.
ReplyWithOldEpoch(i, j) ==
  LET votes == {[currentVote[i] EXCEPT !.proposedEpoch = e] : e \in 0..acceptedEpoch[i]}
                 \cap {note.mvote : note \in Outbox(MyVote(i))}
      notes == {Answer(i, logicalClock[i], vote) : vote \in votes} IN
  /\ electionMsgs' = [electionMsgs EXCEPT ![i][j] = @ \o AsSequence(notes)]
  /\ UNCHANGED <<electionVars, nonElectionVars, recorder>>

\* A server's own vote counts only when it has arrived.
HasReceivedQuorum(i, source, votes, vote, round) ==
  {s \in Server : VoteEqual(votes[s].vote, votes[s].round, vote, round)} \in Quorums

\* The word of a leader in the same round is counted, but does not end the election by itself.
KeepLooking(i) ==
  /\ IsLooking(i) /\ ~waitNotmsg[i] /\ recvQueue[i] # << >>
  /\ LET note == Head(recvQueue[i]) IN
       /\ note.mstate = LEADING /\ note.mround = logicalClock[i]
       /\ RvPut(i, note.msource, note.mvote, note.mround, LEADING)
       /\ OoePut(i, note.msource, note.mvote, note.mround, LEADING)
  /\ recvQueue' = [recvQueue EXCEPT ![i] = Tail(@)]
  /\ UNCHANGED <<currentVote, logicalClock, waitNotmsg, electionMsgs, nonElectionVars, recorder>>

\* The round is not stored on disk.
ForgetRound(i) ==
  /\ logicalClock' = [logicalClock EXCEPT ![i] = 0]
  /\ UNCHANGED <<currentVote, tallyVars, waitNotmsg, electionMsgs, nonElectionVars, recorder>>

-----------------------------------------------------------------------------
\* Failures

\* A server returns to the election alone. Its peers notice that later.
Leave(i) ==
  /\ ZabTimeoutInCluster({i})
  /\ UNCHANGED <<acceptedEpoch, lastCommitted, lastSnapshot, initialHistory, learners, connecting,
                 electing, ackldRecv, forwarding, tempMaxEpoch, otherVars, recorder>>

\* A follower's new connection replaces its previous one to that server.
Dial(j) ==
  /\ IsFollower(j) /\ HasNoLeader(j)
  /\ RemoveLearner(MyVote(j), j)
  /\ Clean(MyVote(j), j)
  /\ UNCHANGED <<serverVars, electionVars, leadingVoteSet, tempMaxEpoch, connectInfo, electionMsgs,
                 otherVars, recorder>>

\* A transaction that was not yet on disk: no leader counts this copy, and no commit depends on it.
MayLose(i, n) ==
  LET holders == {s \in Server : n <= Len(history[s]) /\ TxnEqual(history[s][n], history[i][n])} IN
  /\ \A s \in holders \ {i} : i \notin history[s][n].ackSid
  /\ (\E s \in holders : lastCommitted[s].index >= n) => holders \ {i} \in Quorums

\* In an epoch without transactions, a server's last zxid can be <<epoch, 0>>.
LastZxids(i) ==
  {Position(i, n).zxid : n \in 0..Len(history[i])}
    \cup {<<e, 0>> : e \in (LastProposed(i).zxid[1] + 1)..currentEpoch[i]}

\* Before an election, a server finds that its data ends at zxid.
Reload(i, zxid) ==
  LET kept == IndexOfZxid(history[i], zxid)
      Limit(position) == IF position.index > kept THEN Position(i, kept) ELSE position IN
  /\ \A n \in (kept + 1)..Len(history[i]) : MayLose(i, n)
  /\ history' = [history EXCEPT ![i] = TruncateLog(@, kept)]
  /\ lastProcessed' = [lastProcessed EXCEPT ![i] = [index |-> kept, zxid |-> zxid]]
  /\ lastCommitted' = [lastCommitted EXCEPT ![i] = Limit(@)]
  /\ lastSnapshot' = [lastSnapshot EXCEPT ![i] = Limit(@)]
  /\ UNCHANGED <<roleVars, electionVars, leaderVars, connectInfo, msgVars, otherVars, recorder>>

Reloaded(i) == lastProcessed[i]

-----------------------------------------------------------------------------
\* Synchronization and broadcast

\* The published spec, for servers without snapshots. The cfg does not override an instance's definitions,
\* so an override can call the original.
Published == INSTANCE ZkV3_7_0 WITH lastSnapshot <- [s \in Server |-> Position(s, 0)]

\* Replaces only the cases that TLC cannot evaluate (findings/EmptyDiff.tla).
EvaluableLastCommitted(i) ==
  LET initial == Len(initialHistory[i]) IN
  IF /\ IsFollower(i) /\ zabState[i] # BROADCAST
     /\ packetsSync[i].committed = << >>
     /\ lastCommitted[i].index <= initial
  THEN Position(i, initial)
  ELSE Published!LastCommitted(i)

\* The spec's snapshots do not say which transactions a leader can still send, so SNAP is always allowed
\* and never forced. A follower at <<epoch, 0>> has the transactions of the earlier epochs.
SyncFromLogOrSnapshot(i, j, zxid, discard) ==
  \/ Published!SyncFollower(i, j, zxid, discard)
  \/ /\ zxid[2] = 0
     /\ Published!SyncFollower(i, j, Position(i, IndexOfZxid(history[i], zxid)).zxid, discard)
  \/ SendSyncMsgs(i, j, LastCommitted(i).zxid, LastCommitted(i).index, SNAP, discard)

\* A leader proposes without knowing the state of its followers (see also findings/TwoOfThree.tla).
\* The mapping takes this step only directly before LeaderProcessRequest, so commits still need a quorum.
AcceptRequest(i) ==
  /\ recorder' = [recorder EXCEPT !.pc = <<"AcceptRequest">>, !.nClientRequest = @ + 1]
  /\ UNCHANGED <<electionVars, electionMsgs, nonElectionVars>>

IsQuorumOrRequest(servers) == recorder.pc[1] = "AcceptRequest" \/ servers \in Quorums

-----------------------------------------------------------------------------
TraceNext ==
  \/ Next
  \/ \E i \in Server : KeepLooking(i) \/ ForgetRound(i) \/ Leave(i) \/ AcceptRequest(i)
  \/ \E j \in Server : Dial(j)
  \/ \E i \in Server : \E zxid \in LastZxids(i) : Reload(i, zxid)
  \/ \E i, j \in Server : \E note \in Sent(j, i) : Deliver(i, j, note)
  \/ \E i, j \in Server : ReplyWithOldEpoch(i, j)
  \/ \E i, j, leader \in Server : \E zxid \in {note.mvote.proposedZxid : note \in Outbox(leader)} :
       ReplyWithOldVote(i, j, leader, zxid)
=============================================================================
