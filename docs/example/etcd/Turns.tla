---- MODULE Turns ----
\* etcd's published spec takes many small steps where the library takes one. Here, a server processes each input to
\* completion, ending with Ready: it has written everything to disk and sent all its messages.
EXTENDS etcdraft

CONSTANTS MaxTerm, MaxLog, MaxMessages, Standing, Crashing, Reached

VARIABLES
  atWork, \* the server that is processing an input, or Nobody
  mail,   \* {m} if that input is the message m, else {}
  sent    \* the responses and vote requests sent in the last Ready step

Nobody == 0

\* The published spec lets a server stop halfway through an input, and lets other servers act before it has received its
\* messages to itself. The library does neither, so these steps set atWork to Outside and leave the model.
Outside == -1

ToItself == {m \in DOMAIN messages : m.msource = m.mdest}

\* The spec's rejection of an outdated vote request carries the newer term, so a candidate of that term can receive a
\* rejection and then a vote from the same server. The library never sends that rejection (difference 1 in README.md),
\* and counts only a server's first response, so receiving the vote also leaves the model.
IsVoteAfterRejection(m) ==
  /\ m.mtype = RequestVoteResponse /\ m.mvoteGranted
  /\ state[m.mdest] = Candidate /\ m.mterm = currentTerm[m.mdest]
  /\ m.msource \in votesResponded[m.mdest] \ votesGranted[m.mdest]

Idle == atWork = Nobody

Begin(i, reason) ==
  /\ atWork' = IF ToItself \subseteq reason /\ \A m \in reason : ~IsVoteAfterRejection(m) THEN i ELSE Outside
  /\ mail' = reason
  /\ UNCHANGED sent

\* The follow-up steps that server i must take before it is done with an input.

Unread == mail \cap DOMAIN messages
Unasked(i) ==
  IF state[i] # Candidate \/ currentTerm[i] = durableState[i].currentTerm THEN {}
  ELSE GetConfig(i) \ {m.mdest : m \in DOMAIN pendingMessages}
HasWon(i) == state[i] = Candidate /\ votesGranted[i] \in Quorum(GetConfig(i))
HasLost(i) ==
  state[i] = Candidate /\ \A Q \in Quorum(GetConfig(i)) : Q \cap (votesResponded[i] \ votesGranted[i]) # {}
IsNew(i) == state[i] = Leader /\ \A k \in DOMAIN log[i] : log[i][k].term # currentTerm[i]
HasGrown(i) == state[i] = Leader /\ Len(log[i]) > durableState[i].log /\ DOMAIN pendingMessages = {}
CanCommit(i) ==
  /\ state[i] = Leader
  /\ \E k \in commitIndex[i] + 1..Len(log[i]) :
       /\ log[i][k].term = currentTerm[i]
       /\ {j \in GetConfig(i) : matchIndex[i][j] >= k} \in Quorum(GetConfig(i))

IsDone(i) ==
  /\ Unread = {} /\ Unasked(i) = {}
  /\ ~(HasWon(i) \/ HasLost(i) \/ IsNew(i) \/ HasGrown(i) \/ CanCommit(i))

GoOn(i) == atWork = i /\ ~IsDone(i) /\ UNCHANGED <<atWork, mail, sent>>

End(i) ==
  /\ atWork' = IF IsDone(i) THEN Nobody ELSE Outside
  /\ mail' = {}
  /\ sent' = {m \in DOMAIN pendingMessages : m.mdest # i /\ m.mtype # AppendEntriesRequest}

\* A single action for all steps that handle a message.
Deliver(m) == m \in DOMAIN messages /\ Receive(m)

\* The initial server state in etcd.
InTermOne ==
  /\ currentTerm = [i \in Server |-> 1]
  /\ state = [i \in Server |-> Follower]
  /\ votedFor = [i \in Server |-> Nil]

TurnsInit == Init /\ atWork = Nobody /\ mail = {} /\ sent = {}

\* The cheap guards come first, because TLC evaluates conjuncts in order.
TurnsNext ==
  \/ Idle /\ \E m \in DOMAIN messages : Deliver(m) /\ Begin(m.mdest, {m})
  \/ Idle /\ \E i \in Server : Timeout(i) /\ Begin(i, {})
  \/ Idle /\ \E i \in Server : ClientRequest(i, 0) /\ Begin(i, {})
  \/ Idle /\ \E i \in Server : state[i] = Leader /\ \E j \in Server : Heartbeat(i, j) /\ Begin(i, {})
  \/ Idle /\ \E i \in Server : state[i] = Leader /\ \E j \in Server : \E b \in 1..MaxLog + 1 : \E e \in b..MaxLog + 1 :
       /\ matchIndex[i][j] < b /\ e <= Len(log[i]) + 1
       /\ AppendEntries(i, j, <<b, e>>)
       /\ Begin(i, {})
  \/ Idle /\ \E i \in Crashing : Restart(i) /\ Begin(Nobody, {})
  \/ ~Idle /\ \E i \in Server :
       /\ GoOn(i)
       /\ IF Unread # {} THEN \E m \in Unread : Deliver(m)
          ELSE IF Unasked(i) # {} THEN \E j \in Unasked(i) : (\A k \in Unasked(i) : j <= k) /\ RequestVote(i, j)
          ELSE IF HasWon(i) THEN BecomeLeader(i)
          ELSE IF HasLost(i) THEN StepDownToFollower(i)
          ELSE IF IsNew(i) THEN ClientRequest(i, 0)
          ELSE IF HasGrown(i) THEN AppendEntriesToSelf(i)
          ELSE AdvanceCommitIndex(i)
  \/ ~Idle /\ \E i \in Server :
       /\ atWork = i
       /\ Ready(i)
       /\ End(i)

Small ==
  /\ atWork # Outside
  /\ \A i \in Server : currentTerm[i] <= MaxTerm /\ Len(log[i]) <= MaxLog
  /\ \A i \in Server \ Standing : state[i] = Follower
  \* Only Ready adds messages to the network.
  /\ Idle =>
       /\ Cardinality(DOMAIN messages) - Cardinality(ToItself) <= MaxMessages
       /\ BagCardinality(messages) = Cardinality(DOMAIN messages)
       /\ Reached # Server => \A m \in DOMAIN messages : m.mtype = AppendEntriesRequest => m.mdest \in Reached
====
