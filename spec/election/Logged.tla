------------------------------- MODULE Logged -------------------------------
(***************************************************************************)
(* The election as it appears in brokers' logs (logs.cfg). If a broker's   *)
(* log is missing, its messages are inferred from its peers' logs.         *)
(***************************************************************************)
EXTENDS BlazingMQLeaderElection

CONSTANTS
    Unlogged,                           \* servers whose logs are missing
    Terms,                              \* the terms that a message can carry
    Led                                 \* the pairs <<server, term>> in which the server was leader

\* An unlogged server is running from the start, and its internal steps are not modeled.
InitLogged ==
    /\ Fresh
    /\ state = [i \in Server |-> IF i \in Unlogged THEN Follower ELSE Crashed]
    /\ connected = [i \in Server |-> {}]
    /\ links = [pair \in Channels |-> FALSE]

\* The first process in the log of i finds a ledger from an earlier time.
HasLedger(i, term) ==
    /\ state[i] = Crashed
    /\ currentTerm[i] = 0
    /\ currentTerm' = [currentTerm EXCEPT ![i] = term]
    /\ durableTerm' = [durableTerm EXCEPT ![i] = term]
    /\ UNCHANGED <<messages, state, leaderVars, supporters, roundVars, linkVars, quorumSetting, spent>>

Writes(i, j, m) ==
    /\ links[<<i, j>>]
    /\ messages' = [messages EXCEPT ![<<i, j>>] = Append(@, m)]
    /\ UNCHANGED <<nodeVars, linkVars, settingVars, spent>>

\* The unlogged server i sends a message to j.
Says(i, j, kind, term) == Writes(i, j, IF kind = NodeStatus THEN Goodbye ELSE Message(kind, term))

\* The unlogged server i sends a scouting response to j, which does not log the response.
Answers(i, j, vote) == Writes(i, j, ScoutingAnswer(1, vote))

----------------------------------------------------------------------------
\* Steps that produce no log line

\* i receives a scouting response that does not decide the round.
HearsAnswer(i, j) ==
    /\ Arriving(i, j, ScoutingResponse)
    /\ RecordsAnswer(i, j)
    /\ UNCHANGED <<linkVars, settingVars, spent>>

\* The message m from j has no effect on i, so i does not log it. Every request and proposal is logged, and so is every
\* vote, cession and heartbeat that changes the state.
IsUseless(i, j, m) ==
    CASE m.mtype = ScoutingResponse -> ~ListensToScouts(i)
      [] m.mtype = ElectionResponse ->
             \/ state[i] = Follower
             \/ m.mterm < currentTerm[i]
             \/ /\ j \in supporters[i]
                /\ state[i] = Leader => m.mterm = currentTerm[i]
      [] m.mtype = HeartbeatResponse -> state[i] = Leader => m.mterm <= currentTerm[i]
      [] m.mtype = LeadershipCession ->
             /\ state[i] = Follower
             /\ leaderId[i] = j => m.mterm < currentTerm[i]
      [] m.mtype = LeaderHeartbeat ->
             \* Only the first ten heartbeats from stale leaders are logged.
             \/ m.mterm < currentTerm[i]
             \/ /\ m.mterm = currentTerm[i]
                /\ ~Leaderless(i)
                /\ tentativeLeaderId[i] /= j
      [] OTHER -> FALSE

\* i consumes one or more consecutive messages from j that have no effect.
Overhears(i, j) ==
    /\ j \in connected[i]
    /\ \E most \in DOMAIN messages[<<j, i>>] :
          /\ \A x \in 1..most : IsUseless(i, j, messages[<<j, i>>][x])
          /\ messages' = [messages EXCEPT ![<<j, i>>] = SubSeq(@, most + 1, Len(@))]
    /\ UNCHANGED <<nodeVars, linkVars, settingVars, spent>>

\* i gives up on its tentative leader, from which it has received no heartbeat. No message is sent.
ForgetsVote(i) ==
    /\ state[i] = Follower
    /\ tentativeLeaderId[i] /= Nil
    /\ tentativeLeaderId' = [tentativeLeaderId EXCEPT ![i] = Nil]
    /\ UNCHANGED <<messages, currentTerm, state, leaderId, supporters, roundVars, linkVars, settingVars, spent>>

\* Sends m, unless the last message in the channel is an identical one.
Answered(i, j, m) ==
    LET sent == messages[<<i, j>>]
    IN  IF sent /= << >> /\ sent[Len(sent)] = m THEN messages ELSE Sent(messages, i, j, m)

\* i receives a stale heartbeat from j. No log records when it was sent, which may have been long ago.
HearsOldLeader(i, j, term) ==
    /\ j \in connected[i]
    /\ <<j, term>> \in Led
    /\ \/ /\ state[i] = Leader
          /\ term <= currentTerm[i]
          /\ messages' = Answered(i, j, Message(LeaderHeartbeat, currentTerm[i]))
       \/ /\ state[i] \in {Follower, Candidate}
          /\ term < currentTerm[i]
          /\ messages' = Answered(i, j, Message(HeartbeatResponse, currentTerm[i]))
       \/ /\ state[i] = Follower
          /\ term = currentTerm[i]
          /\ ~Leaderless(i)
          /\ j \notin {leaderId[i], tentativeLeaderId[i]}
          /\ UNCHANGED messages
    /\ UNCHANGED <<nodeVars, linkVars, settingVars, spent>>

\* The next message from j to i can be one that j sent as the leader of `term`: i has read j's campaign for that term,
\* but has not read that j stepped down. If j has closed the connection, it may never have said so.
MayPrecedeCession(i, j, term) ==
    LET unread == {messages[<<j, i>>][x] : x \in DOMAIN messages[<<j, i>>]}
    IN  /\ \A m \in unread : m.mtype \in {ScoutingRequest, ElectionProposal} => m.mterm /= term
        /\ \/ state[j] = Leader /\ currentTerm[j] = term
           \/ \E m \in unread : m.mtype \in {LeadershipCession, NodeStatus}
           \/ ~links[<<i, j>>]

\* A periodic heartbeat of j is the next message for i. It may have waited in a socket while i was paused (1.6).
HeartbeatArrives(i, j, term) ==
    /\ j \in connected[i]
    /\ <<j, term>> \in Led
    /\ MayPrecedeCession(i, j, term)
    /\ messages' = [messages EXCEPT ![<<j, i>>] = <<Message(LeaderHeartbeat, term)>> \o @]
    /\ UNCHANGED <<nodeVars, linkVars, settingVars, spent>>

\* The log line contains the term of the received message.
HearsLeader(i, j, term) ==
    /\ Arriving(i, j, LeaderHeartbeat)
    /\ Heard(i, j).mterm = term
    /\ ApplyLeaderHeartbeatEvent(i, j)

HearsCession(i, j, term) ==
    /\ Arriving(i, j, LeadershipCession)
    /\ Heard(i, j).mterm = term
    /\ ApplyLeadershipCessionEvent(i, j)

----------------------------------------------------------------------------
\* A broker's assertions, in any of its components. They are checked here because every cluster's election is validated.

\* Replaces NothingSpent, so that failed assertions are counted like faults.
NothingSpentOrFailed ==
    [scouting |-> 0, heartbeats |-> 0, timeouts |-> 0, failures |-> 0,
     crashes |-> 0, stops |-> 0, quorums |-> 0, failedAssertions |-> 0]

FailsAssertion(i) ==
    /\ spent' = IF "failedAssertions" \in DOMAIN spent THEN [spent EXCEPT !.failedAssertions = @ + 1] ELSE spent
    /\ UNCHANGED <<messages, nodeVars, linkVars, settingVars>>

NoFailedAssertion == spent.failedAssertions = 0

----------------------------------------------------------------------------
LoggedNext ==
    \/ Next
    \/ \E i, j \in Server : HearsAnswer(i, j)
    \/ \E i, j \in Server : Overhears(i, j)
    \/ \E i \in Server : ForgetsVote(i)
    \/ \E i \in Server : FailsAssertion(i)
    \/ \E i \in Server, term \in Terms : HasLedger(i, term)
    \/ \E i, j \in Server, term \in Terms : HeartbeatArrives(i, j, term)
    \/ \E i, j \in Server, term \in Terms : HearsOldLeader(i, j, term)
    \/ \E i, j \in Server, term \in Terms : HearsLeader(i, j, term)
    \/ \E i, j \in Server, term \in Terms : HearsCession(i, j, term)
    \/ \E i \in Unlogged, j \in Server, kind \in PlainKinds \cup {NodeStatus}, term \in Terms : Says(i, j, kind, term)
    \/ \E i \in Unlogged, j \in Server, vote \in BOOLEAN : Answers(i, j, vote)
=============================================================================
