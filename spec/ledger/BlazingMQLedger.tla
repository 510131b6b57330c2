--------------------------- MODULE BlazingMQLedger ---------------------------
(***************************************************************************)
(* Replication of a BlazingMQ cluster's state: its queues and the primary  *)
(* of each partition. Numbers such as 3.5 cite docs/blazingmq/protocol.md. *)
(* Any server can become leader, regardless of its log. A new leader       *)
(* therefore takes the state of the most up-to-date server in a quorum,    *)
(* and sends a snapshot of that state to all servers.                      *)
(*                                                                         *)
(* The election is abstracted to its result: the leader and the term. If   *)
(* AnyElection is TRUE, these are arbitrary inputs (traces, replay);       *)
(* otherwise they follow the rules of the election. Time is not modeled: a *)
(* timer can fire at any time in a state that enables it.                  *)
(*                                                                         *)
(* A server's state is one record. Event handlers take and return a work   *)
(* record w: the server's record n, the messages to send, and the events   *)
(* queued for the state machine, which processes them in order (3.2).      *)
(*                                                                         *)
(* Convention: i is the acting server and j is its peer.                   *)
(***************************************************************************)
EXTENDS Integers, FiniteSets, Sequences, TLC

CONSTANTS
    Server,                             \* natural numbers; a tie between logs goes to the lowest number
    Queue,
    App,                                \* the applications that can consume from a queue
    Partition

CONSTANTS                               \* budgets, totals over all servers
    MaxElections,
    MaxUpdates,                         \* queues assigned or updated
    MaxRemovals,                        \* queues unassigned
    MaxTimeouts,
    MaxLinkFailures,
    MaxCrashes,
    MaxStops,
    MaxRollovers,
    MaxQuorumChanges

CONSTANTS
    Terms,                              \* the terms that an election can produce
    AnyElection,
    QuorumChoices,                      \* the quorums that an operator can set, 0 = majority
    Losses,                             \* the numbers of records that a power failure can lose; {} = no power failures
    Protocol,                           \* "main", or "0.95" for the older protocol with the differences R1 to R6 (3.11)
    Repairs                             \* the names of the enabled protocol fixes; {} = the unmodified protocol

VARIABLES
    node,                               \* server -> its record
    messages,                           \* <<source, dest>> -> the messages in flight, oldest first
    connected,                          \* server -> the peers that it believes it is connected to
    links,                              \* <<source, dest>> -> whether the channel delivers messages
    vote,                               \* server -> the highest term in which it has voted
    older,                              \* server -> its log records except the last; only kept for power failures
    committed,                          \* assignments committed while all had the default quorum: [queue, term]
    left                                \* budget name -> the amount remaining

vars == <<node, messages, connected, links, vote, older, committed, left>>

\* Traces of servers that are numbered from 1 use 0 for no server, but 0 is also a valid id of a broker.
Nobody == IF 0 \in Server THEN -1 ELSE 0

Channels == {pair \in Server \X Server : pair[1] /= pair[2]}

ASSUME Protocol \in {"main", "0.95"}

IsOlder == Protocol = "0.95"

----------------------------------------------------------------------------
\* LSNs, states and logs (3.1, 3.5)

\* An LSN is <<term, sequence number>>.
Before(a, b) ==
    \/ a[1] < b[1]
    \/ a[1] = b[1] /\ a[2] < b[2]

NextLsn(a) == <<a[1], a[2] + 1>>

NoState ==
    [queues |-> {}, partitions |-> [p \in Partition |-> [primary |-> Nobody, lease |-> 0]]]

Names(queues) == {q.queue : q \in queues}

Without(queues, names) == {q \in queues : q.queue \notin names}

\* Only an advisory in a broker's log names several queues.
QueuesIn(a) == IF "queues" \in DOMAIN a THEN a.queues ELSE {a.queue}

\* Applies an advisory to the state in a log. A snapshot replaces the state.
Applied(state, a) ==
    CASE a.kind = "snapshot" -> a.state
      [] a.kind = "queue" -> [state EXCEPT !.queues = Without(@, {a.queue}) \cup {[queue |-> a.queue, apps |-> a.apps]}]
      [] a.kind = "unassign" -> [state EXCEPT !.queues = Without(@, QueuesIn(a))]
      [] a.kind = "primaries" -> [state EXCEPT !.partitions = a.partitions]

\* A snapshot is merged into the in-memory state, so queues that are missing from the snapshot are kept (3.5).
Merged(state, a) ==
    IF a.kind = "snapshot" /\ "replace" \notin Repairs
    THEN [queues |-> Without(state.queues, Names(a.state.queues)) \cup a.state.queues,
          partitions |-> a.state.partitions]
    ELSE Applied(state, a)

\* A log is represented by the LSN of its last record and the resulting state. A COMMIT record changes only the LSN.
NoRecord == [lsn |-> <<0, 0>>, state |-> NoState]

----------------------------------------------------------------------------
\* The state of a server

Majority == Cardinality(Server) \div 2 + 1

\* 1.8: the same quorum setting applies to elections, LSN collection and acknowledgements (S12).
Quorum(n) == IF n.quorum = 0 THEN Majority ELSE n.quorum

AllRepairs == {"switch", "gate", "forget", "vote", "replace", "order", "source", "rollover", "quorum"}

LedgerQuorum(n) == IF "quorum" \in Repairs /\ Quorum(n) < Majority THEN Majority ELSE Quorum(n)

\* A new process (1.9). Its in-memory state is empty until a snapshot is committed.
Process(log) ==
    [fsm |-> "UNKNOWN", leader |-> Nobody, term |-> log.lsn[1], status |-> "UNDEFINED",
     lsns |-> {}, source |-> Nobody, session |-> 0, retries |-> 0, quorum |-> 0,
     lsn |-> <<log.lsn[1], 0>>, uncommitted |-> << >>, gated |-> {}, snapshotTerm |-> 0,
     memory |-> NoState, log |-> log]

\* The reasons for which a process can terminate itself.
Ends == {"UNEXPECTED_COMMIT", "UNEXPECTED_TERM", "SOURCE_GONE", "NEVER_HEALED", "DEPOSED"}

HasProcess(n) == n.fsm \notin Ends \cup {"CRASHED"}

\* The record of a server that has stopped, crashed or terminated: only the log survives.
Rest(log, why) == [Process(log) EXCEPT !.fsm = why]

\* 3.6: the servers that a broker knows to be available, and the partitions of which it is only a passive primary. Both
\* depend on partition healing, which is not modeled, so they are inputs from a broker's log. A server's record has this
\* field only after the first such input.
HasStatuses(n) == "statuses" \in DOMAIN n

Statuses(n) == IF HasStatuses(n) THEN n.statuses ELSE [available |-> {}, passive |-> {}]

WithoutStatusOf(n, j) == IF HasStatuses(n) THEN [n EXCEPT !.statuses.available = @ \ {j}] ELSE n

\* R4: peer -> its LSN responses that have not reached the state machine, oldest first. A server's record has this field
\* only after the first such response.
Held(i) == IF "held" \in DOMAIN node[i] THEN node[i].held ELSE [j \in Server \ {i} |-> << >>]

WithHeld(w, held) == [w EXCEPT !.n = [held |-> held] @@ @]

Idle(i) ==
    [n |-> node[i], older |-> older[i], peers |-> connected[i], out |-> << >>, raised |-> << >>, done |-> {}]

End(w, why) == [w EXCEPT !.n = Rest(@.log, why), !.raised = << >>]

Raise(w, event) == [w EXCEPT !.raised = Append(@, event)]

Send(w, j, m) == [w EXCEPT !.out = Append(@, <<{j}, m>>)]

SendAll(w, m) == [w EXCEPT !.out = Append(@, <<Server, m>>)]

----------------------------------------------------------------------------
\* The leader's ledger (3.5, L1 to L7)

Write(w, lsn, state) ==
    [w EXCEPT
        !.n.log = [lsn |-> lsn, state |-> state],
        !.n.lsn = lsn,
        !.older = IF Losses = {} THEN @ ELSE Append(@, w.n.log)]

\* The commit callback, which runs on both leaders and followers.
CommitCallback(w, entry) ==
    Raise([w EXCEPT
        !.n.memory = Merged(@, entry.advisory),
        !.n.uncommitted = SelectSeq(@, LAMBDA one : one.lsn /= entry.lsn),
        !.done = @ \cup {entry.advisory}], "CSL_CMT_SUCCESS")

\* L6
Commit(w, entry) ==
    LET lsn == NextLsn(w.n.lsn)
        written == Write(w, lsn, w.n.log.state)
    IN  CommitCallback(SendAll(written, [kind |-> "Commit", lsn |-> lsn, committed |-> entry.lsn]), entry)

\* Commits the entries in order.
RECURSIVE CommitAll(_, _)
CommitAll(w, entries) ==
    IF entries = << >> THEN w ELSE CommitAll(Commit(w, Head(entries)), Tail(entries))

\* The fix for L6 and L7: entries are committed in log order. A snapshot includes all earlier entries.
ReadyInOrder(n) ==
    LET enough == {x \in DOMAIN n.uncommitted : n.uncommitted[x].acks >= LedgerQuorum(n)}
        ends == {0} \cup {x \in enough : n.uncommitted[x].advisory.kind = "snapshot" \/ 1..x \subseteq enough}
    IN  SubSeq(n.uncommitted, 1, CHOOSE x \in ends : \A y \in ends : y <= x)

IsPending(n, lsn) == \E x \in DOMAIN n.uncommitted : n.uncommitted[x].lsn = lsn

EntryAt(n, lsn) == SelectSeq(n.uncommitted, LAMBDA one : one.lsn = lsn)[1]

\* L1 to L4. With a quorum of 1, the advisory is committed immediately. `done` contains the advisories that update
\* `committed`. A removal is added as soon as it is issued, because any later leader may complete it.
Issue(w, a) ==
    LET lsn == NextLsn(w.n.lsn)
        entry == [lsn |-> lsn, advisory |-> a, acks |-> 1]
        written == Write(w, lsn, Applied(w.n.log.state, a))
        pending == [written EXCEPT
            !.n.uncommitted = Append(@, entry),
            !.done = IF a.kind = "unassign" THEN @ \cup {a} ELSE @]
        sent == SendAll(pending,
                        [kind |-> IF a.kind = "snapshot" THEN "Snapshot" ELSE "Update", lsn |-> lsn, advisory |-> a])
    IN  IF IsPending(w.n, lsn) THEN Raise(w, "CSL_CMT_FAIL")
        ELSE IF LedgerQuorum(w.n) = 1 THEN Commit(sent, entry)
        ELSE sent

----------------------------------------------------------------------------
\* Leader healing (3.4, 3.6)

\* Whether j can remain a primary. This checks only the connection; BlazingMQ's condition is stricter (HasHealed).
IsAvailable(i, w, j) == j \in w.peers \cup {i}

\* The last status that i has heard from j, or its own status, must be "available". In a log without statuses, a server
\* is available once it has a state in memory.
HasHealed(i, w, j) ==
    /\ j \in w.peers \cup {i}
    /\ IF HasStatuses(w.n)
       THEN j \in w.n.statuses.available
       ELSE (IF j = i THEN w.n ELSE node[j]).memory /= NoState

\* 3.6, step 3: a partition keeps its primary if that server is available. Otherwise the leader becomes its primary.
Assigned(i, w, partitions) ==
    [p \in Partition |->
        IF IsAvailable(i, w, partitions[p].primary)
        THEN partitions[p]
        ELSE [primary |-> i, lease |-> partitions[p].lease + 1]]

\* 3.6, step 3: the leader has already assigned primaries in this term.
HasAssigned(n) ==
    \/ n.fsm = "LDR_HEALED"
    \/ ~IsOlder /\ \E x \in DOMAIN n.uncommitted :
           /\ n.uncommitted[x].advisory.kind = "snapshot"
           /\ n.uncommitted[x].lsn[1] = n.term

\* The state in which a healing leader waits for the commit of its snapshot (R2).
LastStage == IF IsOlder THEN "LDR_HEALING_STG2" ELSE "LDR_HEALING_STG3"

AwaitsState(n) == n.fsm = "LDR_HEALING_STG2" /\ n.source /= Nobody

AwaitsCommit(n) == n.fsm = LastStage /\ ~AwaitsState(n)

\* 3.6. The state machine changes state before it handles the commit.
IssueSnapshot(i, w, state) ==
    LET partitions == IF HasAssigned(w.n) THEN state.partitions ELSE Assigned(i, w, state.partitions)
        changed == IF w.n.fsm = "LDR_HEALED" THEN w ELSE [w EXCEPT !.n.fsm = LastStage]
    IN  Issue(changed, [kind |-> "snapshot", state |-> [state EXCEPT !.partitions = partitions]])

\* The collected LSNs. The fix for S6 excludes those of disconnected servers.
Known(i, w) ==
    IF "source" \in Repairs THEN {one \in w.n.lsns : one[1] \in w.peers \cup {i}} ELSE w.n.lsns

\* The pair <<server, LSN>> with the highest LSN. A tie goes to the lowest server number.
Best(lsns) ==
    CHOOSE one \in lsns :
        \A other \in lsns \ {one} :
            \/ Before(other[2], one[2])
            \/ other[2] = one[2] /\ one[1] < other[1]

\* SELF_HIGHEST_LSN: no collected LSN is higher than the leader's.
KnowsMost(i, w) == \A one \in Known(i, w) : ~Before(w.n.log.lsn, one[2])

\* If the request cannot be sent because j is disconnected, the process terminates (S6).
AskForState(w, j) ==
    IF j \in w.peers
    THEN Send([w EXCEPT !.n.fsm = "LDR_HEALING_STG2", !.n.source = j], j,
              [kind |-> "StateRequest", session |-> w.n.session])
    ELSE End(w, "SOURCE_GONE")

\* QUORUM_LSN
CheckLsns(i, w) ==
    IF Cardinality(Known(i, w)) < LedgerQuorum(w.n) THEN w
    ELSE IF KnowsMost(i, w) THEN IssueSnapshot(i, w, w.n.log.state)
    ELSE AskForState(w, Best(Known(i, w))[1])

AskForLsns(w) ==
    SendAll([w EXCEPT !.n.fsm = "LDR_HEALING_STG1"], [kind |-> "LsnRequest", session |-> w.n.session])

CollectLsns(i, w) ==
    CheckLsns(i, AskForLsns([w EXCEPT !.n.lsns = {<<i, w.n.log.lsn>>}]))

Store(w, j, lsn) == [w EXCEPT !.n.lsns = {one \in @ : one[1] /= j} \cup {<<j, lsn>>}]

\* The leader receives a follower's LSN. In STG1 and STG2 it stores the LSN; later it broadcasts a new snapshot (R3).
Learn(i, w, j, lsn) ==
    CASE w.n.fsm = "LDR_HEALING_STG1" -> CheckLsns(i, Store(w, j, lsn))
      [] w.n.fsm = "LDR_HEALING_STG2" -> Store(w, j, lsn)
      [] w.n.fsm \in {"LDR_HEALING_STG3", "LDR_HEALED"} -> IssueSnapshot(i, w, w.n.log.state)
      [] OTHER -> w

\* FAIL_FOL_CSL_RSPN; then QUORUM_LSN or LOST_QUORUM_LSN.
ForgetSource(i, w) ==
    LET others == [w EXCEPT !.n.lsns = {one \in @ : one[1] /= w.n.source}, !.n.source = Nobody]
    IN  IF Cardinality(Known(i, others)) < LedgerQuorum(others.n) THEN AskForLsns(others) ELSE CheckLsns(i, others)

\* The leader asserts that the follower's snapshot is from an earlier term (3.6).
TakeState(i, w, m) ==
    IF m.lsn[1] < w.n.term
    THEN IssueSnapshot(i, [w EXCEPT !.n.source = Nobody], m.state)
    ELSE End(w, "UNEXPECTED_TERM")

----------------------------------------------------------------------------
\* The cluster state machine (3.4). Events that are not in the table have no effect.

Following == {"FOL_WAITING", "FOL_HEALING", "FOL_HEALED"}
Leading == {"LDR_HEALING_STG1", "LDR_HEALING_STG2", "LDR_HEALING_STG3", "LDR_HEALED"}
Healed == {"FOL_HEALED", "LDR_HEALED"}

\* A server that has not healed cancels its pending requests, so it ignores their responses.
Reset(w) ==
    [w EXCEPT
        !.n.fsm = "UNKNOWN", !.n.lsns = {}, !.n.source = Nobody, !.n.retries = 0,
        !.n.session = IF w.n.fsm \in Healed \cup {"UNKNOWN"} THEN @ ELSE @ + 1]

\* R1
Register(w) ==
    Send([w EXCEPT !.n.fsm = IF IsOlder THEN "FOL_HEALING" ELSE "FOL_WAITING"], w.n.leader,
         [kind |-> "RegistrationRequest", session |-> w.n.session, lsn |-> w.n.log.lsn])

\* Clears nothing (1.9, S2, S4), unless the "gate" or "forget" fix is enabled.
Forgotten(n) ==
    [n EXCEPT
        !.snapshotTerm = IF "gate" \in Repairs THEN 0 ELSE @,
        !.uncommitted = IF "forget" \in Repairs THEN << >> ELSE @]

\* SLCT_LDR, SLCT_FOL
Select(i, w) == IF w.n.leader = i THEN CollectLsns(i, w) ELSE Register(w)

\* Restarts healing, as the watchdog does. A second restart terminates the process.
Restart(i, w) ==
    IF w.n.retries > 0 THEN End(w, "NEVER_HEALED")
    ELSE LET again == [Reset(w) EXCEPT !.n = [Forgotten(@) EXCEPT !.retries = 1]]
         IN  IF w.n.fsm \in Leading THEN CollectLsns(i, again) ELSE Register(again)

\* The leader status changes only when the server enters a healed state.
Heal(w, fsm) ==
    IF w.n.fsm = fsm THEN w ELSE [w EXCEPT !.n.fsm = fsm, !.n.status = "ACTIVE", !.n.retries = 0]

CommitSucceeded(w) ==
    CASE w.n.fsm \in Following -> Heal(w, "FOL_HEALED")
      [] w.n.fsm \in {LastStage, "LDR_HEALED"} -> Heal(w, "LDR_HEALED")
      [] OTHER -> End(w, "UNEXPECTED_COMMIT")

React(i, w, event) ==
    CASE event = "CSL_CMT_SUCCESS" -> CommitSucceeded(w)
      [] event = "CSL_CMT_FAIL" -> IF w.n.fsm = LastStage THEN Restart(i, w) ELSE w
      [] event = "RST_UNKNOWN" -> Reset(w)
      [] event = "SLCT" -> Select(i, w)

\* 3.2: processes the queued events in order, until none remain.
RECURSIVE Settled(_, _)
Settled(i, w) ==
    IF w.raised = << >> THEN w
    ELSE Settled(i, React(i, [w EXCEPT !.raised = Tail(@)], Head(w.raised)))

----------------------------------------------------------------------------
\* Applying a work record to the variables

Budgets ==
    [elections |-> MaxElections, updates |-> MaxUpdates, removals |-> MaxRemovals,
     timeouts |-> MaxTimeouts, failures |-> MaxLinkFailures,
     crashes |-> MaxCrashes, stops |-> MaxStops, rollovers |-> MaxRollovers, quorums |-> MaxQuorumChanges]

Spend(budget) ==
    /\ left[budget] > 0
    /\ left' = [left EXCEPT ![budget] = @ - 1]

\* 1.3: a message is dropped if there is no connection to the peer, or if that direction of the link is down.
Posted(flight, i, w) ==
    [pair \in Channels |->
        IF pair[1] = i /\ pair[2] \in w.peers /\ links[pair]
        THEN LET mine == SelectSeq(w.out, LAMBDA one : pair[2] \in one[1])
             IN  flight[pair] \o [x \in DOMAIN mine |-> mine[x][2]]
        ELSE flight[pair]]

\* The cfg for brokers' logs replaces this with HasMajorityQuorum, because a broker may be configured with a larger one.
HasSafeQuorum(n) == n.quorum = 0

HasMajorityQuorum(n) == Quorum(n) >= Majority

\* Only a leader's commits are tracked, and assignments only while all servers have a safe quorum (S12).
CommittedAfter(i, w) ==
    LET named(kind) == UNION {QueuesIn(a) : a \in {b \in w.done : b.kind = kind}}
        isSafe == \A j \in Server : HasSafeQuorum(node[j])
        known == named("queue") \cap Names(w.n.log.state.queues)
        assigned == {[queue |-> queue, term |-> node[i].term] : queue \in IF isSafe THEN known ELSE {}}
    IN  IF node[i].leader /= i THEN committed
        ELSE Without(committed \cup assigned, named("unassign"))

\* Applies the work record w of server i. `flight` is the content of the channels before i sends its messages.
Does(i, w, flight) ==
    LET end == Settled(i, w)
    IN  /\ node' = [node EXCEPT ![i] = end.n]
        /\ older' = [older EXCEPT ![i] = end.older]
        /\ messages' = Posted(flight, i, end)
        /\ committed' = CommittedAfter(i, end)

linkVars == <<connected, links>>

\* "= TRUE" is needed because TLC's simulator hangs if links[<<i, j>>] alone is used as a condition.
Delivers(i, j) == links[<<i, j>>] = TRUE

Reaches(i, j) ==
    /\ j \in connected[i]
    /\ Delivers(i, j)

Arriving(i, j, kind) ==
    /\ i /= j
    /\ HasProcess(node[i])
    /\ j \in connected[i]
    /\ messages[<<j, i>>] /= << >>
    /\ Head(messages[<<j, i>>]).kind = kind

Heard(i, j) == Head(messages[<<j, i>>])

Consumed(i, j) == [messages EXCEPT ![<<j, i>>] = Tail(@)]

----------------------------------------------------------------------------
\* The election

\* The elector reports j as leader. The state machine is notified only if the old or new leader is Nobody (3.2, S1).
Told(w, j, term) ==
    LET known == [w EXCEPT !.n = [Forgotten(@) EXCEPT
            !.leader = j,
            !.term = term,
            !.lsn = <<term, 0>>,
            !.status = IF j = Nobody THEN "UNDEFINED" ELSE "PASSIVE"]]
    IN  IF w.n.fsm \in Ends THEN w
        ELSE IF j = Nobody THEN Raise(known, "RST_UNKNOWN")
        ELSE IF w.n.leader = Nobody THEN Raise(known, "SLCT")
        ELSE IF "switch" \in Repairs THEN Raise(Raise(known, "RST_UNKNOWN"), "SLCT")
        ELSE known

\* The servers that would vote for i now. Channels must be empty, because a vote arrives after all earlier messages.
Voters(i) ==
    {i} \cup {j \in Server \ {i} :
        /\ HasProcess(node[j])
        /\ node[j].fsm /= "STOPPED"
        /\ node[j].leader = Nobody
        /\ Reaches(i, j) /\ messages[<<i, j>>] = << >>
        /\ Reaches(j, i) /\ messages[<<j, i>>] = << >>}

\* `term` is the first term in which they can all vote. i is assumed to know their terms from failed elections.
WouldElect(i, term) ==
    /\ node[i].leader = Nobody
    /\ Cardinality(Voters(i)) >= Quorum(node[i])
    /\ term - 1 \in {vote[j] : j \in Voters(i)}
    /\ \A j \in Voters(i) : vote[j] < term

Heartbeat(term) == [kind |-> "Heartbeat", term |-> term]

\* A new leader sends its ledger messages before its first heartbeat (1.3). With a quorum of 1, it becomes leader when a
\* timer fires, and sends the heartbeat first.
Announced(i, term) ==
    LET told == Settled(i, Told(Idle(i), i, term))
        heartbeat == <<Server, Heartbeat(term)>>
    IN  [told EXCEPT !.out = IF Quorum(node[i]) = 1 THEN <<heartbeat>> \o @ ELSE Append(@, heartbeat)]

\* i is elected.
Lead(i, term) ==
    /\ HasProcess(node[i])
    /\ node[i].fsm /= "STOPPED"
    /\ Spend("elections")
    /\ IF AnyElection
       THEN /\ vote' = vote
            /\ Does(i, Told(Idle(i), i, term), messages)
       ELSE /\ WouldElect(i, term)
            /\ vote' = [j \in Server |-> IF j \in Voters(i) THEN term ELSE vote[j]]
            /\ Does(i, Announced(i, term), messages)
    /\ UNCHANGED linkVars

\* 1.5: a heartbeat of a higher term overrides any other leader.
WouldFollow(i, term) ==
    \/ node[i].leader = Nobody /\ vote[i] <= term
    \/ node[i].leader /= Nobody /\ vote[i] < term

\* i becomes a follower of j.
Follow(i, j, term) ==
    /\ i /= j
    /\ HasProcess(node[i])
    /\ node[i].fsm /= "STOPPED"
    /\ IF AnyElection
       THEN /\ Spend("elections")
            /\ vote' = vote
            /\ Does(i, Told(Idle(i), j, term), messages)
       ELSE /\ Arriving(i, j, "Heartbeat")
            /\ Heard(i, j).term = term
            /\ left' = left
            /\ vote' = [vote EXCEPT ![i] = IF WouldFollow(i, term) THEN term ELSE @]
            /\ Does(i, IF WouldFollow(i, term) THEN Told(Idle(i), j, term) ELSE Idle(i), Consumed(i, j))
    /\ UNCHANGED linkVars

\* A peer responds to a heartbeat of i with a higher term.
IsPreempted(i, term) ==
    \E j \in Server \ {i} :
        Reaches(i, j) /\ Reaches(j, i) /\ HasProcess(node[j]) /\ vote[j] = term /\ term > node[i].term

\* A leader steps down when it is preempted. A follower clears its leader when that leader has stepped down.
WouldGiveUp(i, term) ==
    LET leader == node[i].leader
    IN  CASE leader = Nobody -> FALSE
          [] leader = i -> IsPreempted(i, term)
          [] OTHER ->
                 /\ term = node[i].term
                 /\ node[leader].leader /= leader
                 /\ messages[<<leader, i>>] = << >>

\* On a disconnect, a follower loses its leader if that is j, and a leader steps down if it no longer has a quorum.
WouldLoseLeader(i, j, peers) ==
    \/ node[i].leader = j
    \/ node[i].leader = i /\ Cardinality(peers) + 1 < Quorum(node[i])

\* i loses its leader, or steps down.
NoLeader(i, term) ==
    /\ HasProcess(node[i])
    /\ node[i].fsm /= "STOPPED"
    /\ IF AnyElection
       THEN /\ Spend("elections")
            /\ vote' = vote
       ELSE /\ WouldGiveUp(i, term)
            /\ left' = left
            /\ vote' = [vote EXCEPT ![i] = IF term > @ THEN term ELSE @]
    /\ Does(i, Told(Idle(i), Nobody, term), messages)
    /\ UNCHANGED linkVars

----------------------------------------------------------------------------
\* Requests and responses (3.3)

\* i handles the next message from j. A stopped server discards the message.
Handles(i, j, w) ==
    /\ Does(i, IF node[i].fsm = "STOPPED" THEN Idle(i) ELSE w, Consumed(i, j))
    /\ UNCHANGED <<linkVars, vote, left>>

\* A follower responds only to its leader, and only after it has registered.
Answers(i, j) ==
    /\ node[i].fsm \in {"FOL_HEALING", "FOL_HEALED"}
    /\ node[i].leader = j

ApplyLsnRequest(i, j) ==
    /\ Arriving(i, j, "LsnRequest")
    /\ Handles(i, j, Send(Idle(i), j,
           [kind |-> "LsnResponse", session |-> Heard(i, j).session, ok |-> Answers(i, j),
            lsn |-> IF Answers(i, j) THEN node[i].log.lsn ELSE <<0, 0>>]))

\* The request has not been canceled.
IsAwaited(i, j) == Heard(i, j).session = node[i].session

ApplyLsnResponse(i, j) ==
    /\ Arriving(i, j, "LsnResponse")
    /\ Handles(i, j, IF ~IsAwaited(i, j) THEN Idle(i)
                     ELSE IF IsOlder THEN WithHeld(Idle(i), [Held(i) EXCEPT ![j] = Append(@, Heard(i, j))])
                     ELSE IF Heard(i, j).ok THEN Learn(i, Idle(i), j, Heard(i, j).lsn)
                     ELSE Idle(i))

\* A request has "failed" if it could not be sent, was canceled or timed out.
LsnOutcomes(i) == IF IsOlder THEN [DOMAIN Held(i) -> {"answered", "refused", "failed"}] ELSE {}

\* R4: the LSN request to every peer has ended, and the state machine gets the responses together. If several rounds of
\* requests overlap, it gets each peer's oldest response of the given kind. A healed leader ignores them.
ApplyLsnBatch(i, outcomes) ==
    LET held == Held(i)
        responders == {j \in DOMAIN held : outcomes[j] /= "failed"}
        matching(j) == {x \in DOMAIN held[j] : held[j][x].ok = (outcomes[j] = "answered")}
        oldest(j) == CHOOSE x \in matching(j) : \A y \in matching(j) : x <= y
        rest(j) == SubSeq(held[j], 1, oldest(j) - 1) \o SubSeq(held[j], oldest(j) + 1, Len(held[j]))
        taken == WithHeld(Idle(i), [j \in DOMAIN held |-> IF j \in responders THEN rest(j) ELSE held[j]])
        answered == {j \in responders : outcomes[j] = "answered"}
        stored == [taken EXCEPT !.n.lsns =
            {one \in @ : one[1] \notin answered} \cup {<<j, held[j][oldest(j)].lsn>> : j \in answered}]
        isRunning == HasProcess(node[i]) /\ node[i].fsm /= "STOPPED"
    IN  /\ responders /= {}
        /\ isRunning => \A j \in responders : matching(j) /= {}
        /\ Does(i, IF ~isRunning THEN Idle(i)
                   ELSE IF answered /= {} /\ node[i].fsm = "LDR_HEALING_STG1" THEN CheckLsns(i, stored)
                   ELSE IF node[i].fsm = "LDR_HEALING_STG2" THEN stored
                   ELSE taken, messages)
        /\ UNCHANGED <<linkVars, vote, left>>

\* A rejected registration has the same effect on the follower as an accepted one (S9).
ApplyRegistrationRequest(i, j) ==
    /\ Arriving(i, j, "RegistrationRequest")
    /\ LET answered == Send(Idle(i), j, [kind |-> "RegistrationResponse", session |-> Heard(i, j).session])
       IN  Handles(i, j, CASE node[i].fsm \in Leading -> Learn(i, answered, j, Heard(i, j).lsn)
                           [] node[i].fsm \in {"UNKNOWN", "FOL_WAITING"} -> answered
                           [] IsOlder /\ node[i].fsm \in Following -> answered
                           [] OTHER -> Idle(i))

\* i now waits for a snapshot.
ApplyRegistrationResponse(i, j) ==
    /\ Arriving(i, j, "RegistrationResponse")
    /\ Handles(i, j, IF IsAwaited(i, j) /\ node[i].fsm = "FOL_WAITING"
                     THEN [Idle(i) EXCEPT !.n.fsm = "FOL_HEALING"]
                     ELSE Idle(i))

ApplyStateRequest(i, j) ==
    /\ Arriving(i, j, "StateRequest")
    /\ LET record == IF Answers(i, j) THEN node[i].log ELSE NoRecord
       IN  Handles(i, j, Send(Idle(i), j,
               [kind |-> "StateResponse", session |-> Heard(i, j).session, ok |-> Answers(i, j),
                lsn |-> record.lsn, state |-> record.state]))

ApplyStateResponse(i, j) ==
    /\ Arriving(i, j, "StateResponse")
    /\ Handles(i, j, IF ~IsAwaited(i, j) \/ ~AwaitsState(node[i]) \/ node[i].source /= j THEN Idle(i)
                     ELSE IF Heard(i, j).ok THEN TakeState(i, Idle(i), Heard(i, j))
                     ELSE ForgetSource(i, Idle(i)))

----------------------------------------------------------------------------
\* Records (3.5, F1 to F6)

\* F1, F2; L8 for a leader. There is no check for gaps between records (S2).
IsNews(i, j) ==
    /\ node[i].leader = j
    /\ ~IsPending(node[i], Heard(i, j).lsn)
    /\ ~Before(Heard(i, j).lsn, node[i].lsn)

\* F4: a lease never decreases, and it increases with each new primary.
AreValid(known, partitions) ==
    \A p \in Partition :
        IF known[p].primary \in {Nobody, partitions[p].primary}
        THEN partitions[p].lease >= known[p].lease
        ELSE partitions[p].lease > known[p].lease

Serves(i, p) == HasStatuses(node[i]) => i \in node[i].statuses.available /\ p \notin node[i].statuses.passive

\* F4: i would have to give up a partition of which it is the active primary. BlazingMQ does not support this.
IsDeposed(i, known, partitions) ==
    \E p \in Partition : known[p].primary = i /\ partitions[p].primary /= i /\ Serves(i, p)

PartitionsIn(a, known) ==
    CASE a.kind = "snapshot" -> a.state.partitions
      [] a.kind = "primaries" -> a.partitions
      [] OTHER -> known

\* F4, F5
Accept(i, j) ==
    LET m == Heard(i, j)
        known == node[i].memory.partitions
        partitions == PartitionsIn(m.advisory, known)
        entry == [lsn |-> m.lsn, advisory |-> m.advisory, acks |-> 0]
        written == Write(Idle(i), m.lsn, Applied(node[i].log.state, m.advisory))
        accepted == Send([written EXCEPT !.n.uncommitted = Append(@, entry)], j, [kind |-> "Ack", lsn |-> m.lsn])
    IN  IF IsDeposed(i, known, partitions) THEN End(Idle(i), "DEPOSED")
        ELSE IF ~AreValid(known, partitions) THEN Idle(i)
        ELSE IF m.kind = "Update" THEN accepted
        ELSE [accepted EXCEPT
                 !.n.snapshotTerm = m.lsn[1],
                 !.n.gated = {lsn \in @ : lsn[1] >= m.lsn[1]}]

ApplySnapshot(i, j) ==
    /\ Arriving(i, j, "Snapshot")
    /\ Handles(i, j, IF IsNews(i, j) THEN Accept(i, j) ELSE Idle(i))

\* F3: no update is accepted before the first snapshot of its term, except in the older protocol (R5).
GatesUpdates == ~IsOlder

IsGated(i, lsn) == GatesUpdates /\ node[i].snapshotTerm /= lsn[1]

ApplyUpdate(i, j) ==
    /\ Arriving(i, j, "Update")
    /\ LET lsn == Heard(i, j).lsn
       IN  Handles(i, j, IF ~IsNews(i, j) THEN Idle(i)
                         ELSE IF IsGated(i, lsn) THEN [Idle(i) EXCEPT !.n.gated = @ \cup {lsn}]
                         ELSE Accept(i, j))

\* F6. A commit of an update that F3 ignored is skipped. A commit of an unknown record is an error with no effect (R6).
ApplyCommit(i, j) ==
    /\ Arriving(i, j, "Commit")
    /\ LET m == Heard(i, j)
       IN  Handles(i, j, IF ~IsNews(i, j) THEN Idle(i)
                         ELSE IF IsPending(node[i], m.committed)
                         THEN CommitCallback(Write(Idle(i), m.lsn, node[i].log.state), EntryAt(node[i], m.committed))
                         ELSE IF IsOlder THEN [Idle(i) EXCEPT !.n.lsn = m.lsn]
                         ELSE [Idle(i) EXCEPT !.n.gated = @ \ {m.committed}])

\* L5, L6: an acknowledgement is counted regardless of its sender and of the leader's state. An older advisory can
\* therefore be committed after a newer one.
ApplyAck(i, j) ==
    /\ Arriving(i, j, "Ack")
    /\ LET lsn == Heard(i, j).lsn
           counted == [Idle(i) EXCEPT !.n.uncommitted =
               [x \in DOMAIN @ |-> IF @[x].lsn = lsn THEN [@[x] EXCEPT !.acks = @ + 1] ELSE @[x]]]
       IN  Handles(i, j, IF node[i].leader /= i \/ ~IsPending(node[i], lsn) THEN Idle(i)
                         ELSE IF "order" \in Repairs THEN CommitAll(counted, ReadyInOrder(counted.n))
                         ELSE IF EntryAt(counted.n, lsn).acks = LedgerQuorum(node[i])
                         THEN Commit(counted, EntryAt(counted.n, lsn))
                         ELSE counted)

----------------------------------------------------------------------------
\* Timers

\* A request gets no response within 10 s.
RequestTimeout(i) ==
    /\ node[i].fsm = "FOL_WAITING" \/ AwaitsState(node[i])
    /\ Spend("timeouts")
    /\ Does(i, IF node[i].fsm = "FOL_WAITING" THEN [Idle(i) EXCEPT !.n.fsm = "FOL_HEALING"]
               ELSE ForgetSource(i, Idle(i)), messages)
    /\ UNCHANGED <<linkVars, vote>>

\* The server has not healed within 300 s.
WatchdogTimeout(i) ==
    /\ node[i].fsm \in (Following \cup Leading) \ Healed
    /\ Spend("timeouts")
    /\ Does(i, Restart(i, Idle(i)), messages)
    /\ UNCHANGED <<linkVars, vote>>

----------------------------------------------------------------------------
\* Clients and operators

\* 3.6: a leader rejects client requests until it has healed.
Orders(i, a, budget) ==
    /\ node[i].leader = i
    /\ node[i].status = "ACTIVE"
    /\ Spend(budget)
    /\ Does(i, Issue(Idle(i), a), messages)
    /\ UNCHANGED <<linkVars, vote>>

AssignQueue(i, queue, apps) ==
    /\ queue \notin Names(node[i].memory.queues)
    /\ Orders(i, [kind |-> "queue", queue |-> queue, apps |-> apps], "updates")

UpdateQueue(i, queue, apps) ==
    /\ queue \in Names(node[i].memory.queues)
    /\ [queue |-> queue, apps |-> apps] \notin node[i].memory.queues
    /\ Orders(i, [kind |-> "queue", queue |-> queue, apps |-> apps], "updates")

UnassignQueue(i, queue) ==
    /\ queue \in Names(node[i].memory.queues)
    /\ Orders(i, [kind |-> "unassign", queue |-> queue], "removals")

\* L7: commits, in order, every advisory that has enough acknowledgements under the new quorum.
SetQuorum(i, quorum) ==
    /\ HasProcess(node[i])
    /\ quorum /= node[i].quorum
    /\ Spend("quorums")
    /\ LET changed == [Idle(i) EXCEPT !.n.quorum = quorum]
           ready == IF "order" \in Repairs THEN ReadyInOrder(changed.n)
                    ELSE SelectSeq(node[i].uncommitted, LAMBDA one : one.acks >= LedgerQuorum(changed.n))
       IN  Does(i, IF node[i].leader = i THEN CommitAll(changed, ready) ELSE changed, messages)
    /\ UNCHANGED <<linkVars, vote>>

\* 3.7: a new file starts with the committed in-memory state, followed by all uncommitted records with their old LSNs.
RECURSIVE Rewritten(_, _)
Rewritten(w, entries) ==
    IF entries = << >> THEN w
    ELSE LET entry == Head(entries)
         IN  Rewritten(Write(w, entry.lsn, Applied(w.n.log.state, entry.advisory)), Tail(entries))

Rollover(i) ==
    /\ HasProcess(node[i])
    /\ node[i].fsm /= "STOPPED"
    /\ Spend("rollovers")
    /\ LET lsn == node[i].lsn
           empty == [Idle(i) EXCEPT !.n.log = NoRecord, !.older = << >>]
           rewritten == Rewritten(Write(empty, lsn, node[i].memory), node[i].uncommitted)
           copied == Write(empty, node[i].log.lsn, node[i].log.state)
       IN  Does(i, [IF "rollover" \in Repairs THEN copied ELSE rewritten EXCEPT !.n.lsn = lsn], messages)
    /\ UNCHANGED <<linkVars, vote>>

----------------------------------------------------------------------------
\* Connections and processes, as in the election spec

Broken(i, j) == ~Delivers(i, j) \/ ~Delivers(j, i)

\* An active leader assigns a new primary to the partitions of j.
LosesPrimary(i, j, w) ==
    IF w.n.leader = i /\ w.n.status = "ACTIVE" /\ \E p \in Partition : w.n.memory.partitions[p].primary = j
    THEN Issue(w, [kind |-> "primaries", partitions |-> Assigned(i, w, w.n.memory.partitions)])
    ELSE w

\* i detects that its connection to j has closed. i stops reading, but messages that it has sent may still arrive.
ApplyNodeUnavailable(i, j) ==
    /\ i /= j
    /\ j \in connected[i]
    /\ IF Broken(i, j) THEN UNCHANGED left ELSE Spend("failures")
    /\ connected' = [connected EXCEPT ![i] = @ \ {j}]
    /\ links' = [links EXCEPT ![<<j, i>>] = FALSE]
    /\ LET lost == LosesPrimary(i, j, [Idle(i) EXCEPT !.peers = @ \ {j}, !.n = WithoutStatusOf(@, j)])
       IN  Does(i, IF ~AnyElection /\ WouldLoseLeader(i, j, lost.peers)
                   THEN Told(lost, Nobody, node[i].term)
                   ELSE lost, [messages EXCEPT ![<<j, i>>] = << >>])
    /\ UNCHANGED vote

\* j announces that it will stop, so an active leader assigns new primaries before the connection closes. This occurs
\* only in the logs of real brokers, so it is not part of Next. The leader clears j as primary at once, so that it does
\* not assign the partitions again if the connection closes before the commit.
HearsOfStop(i, j) ==
    /\ j \in connected[i]
    /\ LET lost == LosesPrimary(i, j, [Idle(i) EXCEPT !.peers = @ \ {j}])
           cleared(partition) == IF partition.primary = j THEN [partition EXCEPT !.primary = Nobody] ELSE partition
           partitions == [p \in Partition |-> cleared(lost.n.memory.partitions[p])]
       IN  /\ lost.out /= << >>
           /\ Does(i, [lost EXCEPT !.peers = connected[i], !.n.memory.partitions = partitions], messages)
    /\ UNCHANGED <<linkVars, vote, left>>

\* i connects to j. Both ends must have detected the loss of the old connection first. A leader sends a
\* heartbeat on the new connection.
CanConnect(i, j) ==
    /\ i /= j
    /\ j \notin connected[i]
    /\ HasProcess(node[i])
    /\ HasProcess(node[j])
    /\ i \in connected[j] => Delivers(j, i)

ApplyNodeAvailable(i, j) ==
    /\ CanConnect(i, j)
    /\ connected' = [connected EXCEPT ![i] = @ \cup {j}]
    /\ links' = IF i \in connected[j] THEN links ELSE [links EXCEPT ![<<i, j>>] = TRUE, ![<<j, i>>] = TRUE]
    /\ LET greeting == IF node[i].leader = i /\ ~AnyElection THEN <<Heartbeat(node[i].term)>> ELSE << >>
           before(pair) == IF i \in connected[j] THEN messages[pair] ELSE << >>
       IN  messages' = [messages EXCEPT
               ![<<i, j>>] = before(<<i, j>>) \o greeting,
               ![<<j, i>>] = before(<<j, i>>)]
    /\ UNCHANGED <<node, older, vote, committed, left>>

\* One direction of a connection fails undetected.
LinkDown(i, j) ==
    /\ i /= j
    /\ Delivers(i, j)
    /\ Spend("failures")
    /\ links' = [links EXCEPT ![<<i, j>>] = FALSE]
    /\ messages' = [messages EXCEPT ![<<i, j>>] = << >>]
    /\ UNCHANGED <<node, older, connected, vote, committed>>

\* The process of i exits. It stops reading, but messages that it has sent may still arrive.
Gone(i, log) ==
    /\ node' = [node EXCEPT ![i] = Rest(log, "CRASHED")]
    /\ connected' = [connected EXCEPT ![i] = {}]
    /\ links' = [pair \in Channels |-> links[pair] /\ pair[2] /= i]
    /\ messages' = [pair \in Channels |-> IF pair[2] = i THEN << >> ELSE messages[pair]]
    /\ UNCHANGED <<vote, committed>>

\* The in-memory state is lost, and the whole log survives.
Crash(i) ==
    /\ node[i].fsm /= "CRASHED"
    /\ IF HasProcess(node[i]) /\ node[i].fsm /= "STOPPED" THEN Spend("crashes") ELSE UNCHANGED left
    /\ Gone(i, node[i].log)
    /\ UNCHANGED older

\* The machine of i loses power. The last `lost` records are also lost, because the log is never flushed.
PowerFailure(i, lost) ==
    /\ node[i].fsm /= "CRASHED"
    /\ lost <= Len(older[i])
    /\ Spend("crashes")
    /\ LET last == Len(older[i]) + 1 - lost
       IN  /\ Gone(i, older[i][last])
           /\ older' = [older EXCEPT ![i] = SubSeq(@, 1, last - 1)]

\* STOP_NODE: the log is closed, and i ignores all events until its process exits (Crash).
Stop(i) ==
    /\ HasProcess(node[i])
    /\ node[i].fsm /= "STOPPED"
    /\ Spend("stops")
    /\ node' = [node EXCEPT ![i] = Rest(@.log, "STOPPED")]
    /\ UNCHANGED <<older, messages, linkVars, vote, committed>>

\* 1.9: votes are not written to disk, so a new process starts with the term of its last record (S3).
Start(i) ==
    /\ node[i].fsm = "CRASHED"
    /\ node' = [node EXCEPT ![i] = Process(@.log)]
    /\ vote' = IF "vote" \in Repairs THEN vote ELSE [vote EXCEPT ![i] = node[i].log.lsn[1]]
    /\ UNCHANGED <<older, messages, linkVars, committed, left>>

----------------------------------------------------------------------------
\* The common part of the initial states: every server has either just read its log or has no process yet.
Begins(log, nodeOf(_)) ==
    /\ node = [i \in Server |-> nodeOf(log[i])]
    /\ vote = [i \in Server |-> log[i].lsn[1]]
    /\ messages = [pair \in Channels |-> << >>]
    /\ older = [i \in Server |-> << >>]
    /\ committed = {}
    /\ left = Budgets

AllConnected ==
    /\ connected = [i \in Server |-> Server \ {i}]
    /\ links = [pair \in Channels |-> TRUE]

NoneConnected ==
    /\ connected = [i \in Server |-> {}]
    /\ links = [pair \in Channels |-> FALSE]

EmptyLogs == [i \in Server |-> NoRecord]

Init == Begins(EmptyLogs, Process) /\ AllConnected

NoProcess(log) == Rest(log, "CRASHED")

\* A trace can start before the first process does.
InitTrace ==
    \/ Init
    \/ Begins(EmptyLogs, NoProcess) /\ NoneConnected

\* A later initial state: server 2 led term 1 while server 1 was absent, so only the other servers know the queues.
KnownToOthers ==
    [lsn |-> <<1, 3>>,
     state |-> [queues |-> {[queue |-> queue, apps |-> {}] : queue \in Queue},
                partitions |-> [p \in Partition |-> [primary |-> 2, lease |-> 1]]]]

InitUnequal == Begins([i \in Server |-> IF i = 1 THEN NoRecord ELSE KnownToOthers], Process) /\ AllConnected

\* Initial states for model-based testing: the logs differ in their LSNs, queues, primaries and leases, as they can after
\* operators have forced several leaders.
InitDiverged ==
    LET logAt(lsn, queues, first, lease) ==
            [lsn |-> lsn,
             state |-> [queues |-> {[queue |-> queue, apps |-> {}] : queue \in queues},
                        partitions |-> [p \in Partition |-> [primary |-> first + p, lease |-> lease]]]]
        logs == {NoRecord, logAt(<<1, 2>>, {}, 1, 2), logAt(<<1, 4>>, Queue, 1, 1), logAt(<<2, 1>>, Queue, 2, 2)}
    IN  \E log \in [Server -> logs] : Begins(log, Process) /\ AllConnected

\* A later initial state, for behaviours that take too long to reach from Init: server 1 leads term 1, and all servers
\* have healed. NeverEstablished is violated, which shows that this state is reachable from Init.
IsEstablished ==
    LET last == <<1, 2 * (Cardinality(Server) - 1)>>
        log == [lsn |-> last, state |-> [NoState EXCEPT !.partitions = [p \in Partition |-> [primary |-> 1, lease |-> 1]]]]
        healed == [Process(log) EXCEPT !.leader = 1, !.status = "ACTIVE", !.lsn = last, !.memory = log.state]
    IN  /\ node = [i \in Server |->
               IF i = 1
               THEN [healed EXCEPT !.fsm = "LDR_HEALED", !.lsns = {<<1, <<0, 0>>>>, <<2, <<0, 0>>>>}]
               ELSE [healed EXCEPT !.fsm = "FOL_HEALED", !.snapshotTerm = 1]]
        /\ messages = [pair \in Channels |-> << >>]
        /\ vote = [i \in Server |-> 1]
        /\ older = [i \in Server |->
               IF Losses = {} THEN << >>
               ELSE [x \in 1..last[2] |-> IF x = 1 THEN NoRecord ELSE [log EXCEPT !.lsn = <<1, x - 1>>]]]
        /\ committed = {}

InitEstablished ==
    /\ IsEstablished
    /\ left = Budgets
    /\ AllConnected

NeverEstablished == ~IsEstablished

\* A range of terms and quorums that is large enough for any trace.
UpToAHundred == 0..100

Next ==
    \/ \E i \in Server, term \in Terms : Lead(i, term)
    \/ \E i, j \in Server, term \in Terms : Follow(i, j, term)
    \/ \E i \in Server, term \in Terms : NoLeader(i, term)
    \/ \E i, j \in Server : ApplyLsnRequest(i, j)
    \/ \E i, j \in Server : ApplyLsnResponse(i, j)
    \/ \E i, j \in Server : ApplyRegistrationRequest(i, j)
    \/ \E i, j \in Server : ApplyRegistrationResponse(i, j)
    \/ \E i, j \in Server : ApplyStateRequest(i, j)
    \/ \E i, j \in Server : ApplyStateResponse(i, j)
    \/ \E i, j \in Server : ApplySnapshot(i, j)
    \/ \E i, j \in Server : ApplyUpdate(i, j)
    \/ \E i, j \in Server : ApplyCommit(i, j)
    \/ \E i, j \in Server : ApplyAck(i, j)
    \/ \E i \in Server : RequestTimeout(i)
    \/ \E i \in Server : WatchdogTimeout(i)
    \/ \E i \in Server, queue \in Queue, apps \in SUBSET App : AssignQueue(i, queue, apps)
    \/ \E i \in Server, queue \in Queue, apps \in SUBSET App : UpdateQueue(i, queue, apps)
    \/ \E i \in Server, queue \in Queue : UnassignQueue(i, queue)
    \/ \E i \in Server, quorum \in QuorumChoices : SetQuorum(i, quorum)
    \/ \E i \in Server : Rollover(i)
    \/ \E i, j \in Server : ApplyNodeUnavailable(i, j)
    \/ \E i, j \in Server : ApplyNodeAvailable(i, j)
    \/ \E i, j \in Server : LinkDown(i, j)
    \/ \E i \in Server : Crash(i)
    \/ \E i \in Server, lost \in Losses : PowerFailure(i, lost)
    \/ \E i \in Server : Stop(i)
    \/ \E i \in Server : Start(i)

Spec == Init /\ [][Next]_vars

----------------------------------------------------------------------------
\* Steps in brokers' logs

\* F1: a step of ApplySnapshot, ApplyUpdate, ApplyCommit or ApplyAck whose log line names only the sender.
DropsRecord(i, j) ==
    /\ \E kind \in {"Snapshot", "Update", "Commit", "Ack"} : Arriving(i, j, kind)
    /\ node[i].leader \notin {i, j}
    /\ Handles(i, j, Idle(i))

\* F7: i writes an advisory that it read from a connection which has since closed. Such a snapshot does not count for F3.
FailsToAcknowledge(i, j) ==
    /\ \E kind \in {"Snapshot", "Update"} : Arriving(i, j, kind)
    /\ IsNews(i, j)
    /\ Heard(i, j).kind = "Update" => ~IsGated(i, Heard(i, j).lsn)
    /\ Accept(i, j).out /= << >>
    /\ Handles(i, j, [Accept(i, j) EXCEPT
           !.out = << >>, !.n.snapshotTerm = node[i].snapshotTerm, !.n.gated = node[i].gated])

\* 3.6: ApplyNodeUnavailable of a leader that assigns no primaries, because its log says that it is not available itself.
DisconnectsWhileUnavailable(i, j) ==
    /\ j \in connected[i]
    /\ connected' = [connected EXCEPT ![i] = @ \ {j}]
    /\ links' = [links EXCEPT ![<<j, i>>] = FALSE]
    /\ messages' = [messages EXCEPT ![<<j, i>>] = << >>]
    /\ node' = [node EXCEPT ![i] = WithoutStatusOf(@, j)]
    /\ UNCHANGED <<older, vote, committed, left>>

WithStatuses(i, statuses) == [node EXCEPT ![i] = [statuses |-> statuses] @@ @]

\* i hears the status of j or, if j is i, changes its own status.
LearnsNodeStatus(i, j, isAvailable) ==
    /\ node' = WithStatuses(i, [Statuses(node[i]) EXCEPT !.available = IF isAvailable THEN @ \cup {j} ELSE @ \ {j}])
    /\ UNCHANGED <<older, messages, linkVars, vote, committed, left>>

ChangesPrimaryStatus(i, p, isActive) ==
    /\ node' = WithStatuses(i, [Statuses(node[i]) EXCEPT !.passive = IF isActive THEN @ \ {p} ELSE @ \cup {p}])
    /\ UNCHANGED <<older, messages, linkVars, vote, committed, left>>

\* A leader may remove several queues with one advisory. It selects them one by one, so that TLC enumerates no subsets. A
\* server's record has this field only after the first such step.
Selected(i) == IF "selected" \in DOMAIN node[i] THEN node[i].selected ELSE {}

SelectsQueue(i, queue) ==
    /\ node[i].leader = i
    /\ queue \in Names(node[i].memory.queues)
    /\ node' = [node EXCEPT ![i] = [selected |-> Selected(i) \cup {queue}] @@ @]
    /\ UNCHANGED <<older, messages, linkVars, vote, committed, left>>

UnassignsSelected(i) ==
    /\ Selected(i) /= {}
    /\ node[i].status = "ACTIVE"
    /\ Does(i, Issue([Idle(i) EXCEPT !.n.selected = {}], [kind |-> "unassign", queues |-> Selected(i)]), messages)
    /\ UNCHANGED <<linkVars, vote, left>>

\* Never enabled. It stands for a line that is wrong in a detail which has no variable here, such as the key of a queue.
\* The timeline of the report says what is wrong.
ViolatesLineRule(i) == FALSE /\ UNCHANGED vars

LoggedNext ==
    \/ Next
    \/ \E i \in Server : \E outcomes \in LsnOutcomes(i) : ApplyLsnBatch(i, outcomes)
    \/ \E i, j \in Server : HearsOfStop(i, j)
    \/ \E i, j \in Server : DropsRecord(i, j)
    \/ \E i, j \in Server : FailsToAcknowledge(i, j)
    \/ \E i, j \in Server : DisconnectsWhileUnavailable(i, j)
    \/ \E i, j \in Server, isAvailable \in BOOLEAN : LearnsNodeStatus(i, j, isAvailable)
    \/ \E i \in Server, p \in Partition, isActive \in BOOLEAN : ChangesPrimaryStatus(i, p, isActive)
    \/ \E i \in Server, queue \in Queue : SelectsQueue(i, queue)
    \/ \E i \in Server : UnassignsSelected(i)
    \/ \E i \in Server : ViolatesLineRule(i)

----------------------------------------------------------------------------
\* Properties

IsActive(i) ==
    /\ node[i].leader = i
    /\ node[i].status = "ACTIVE"

\* Once a leader has sent its snapshot, it has every queue that was committed under default quorums in its term or
\* earlier: in its log, which is read at the next restart, and also in memory once the snapshot is committed.
NothingLost ==
    \A i \in Server, one \in committed :
        /\ node[i].leader = i
        /\ AwaitsCommit(node[i]) \/ node[i].fsm = "LDR_HEALED"
        /\ node[i].term >= one.term
        =>
            /\ one.queue \in Names(node[i].log.state.queues)
            /\ node[i].fsm = "LDR_HEALED" => one.queue \in Names(node[i].memory.queues)

\* A leader that has taken over from another primary serves a queue that was committed in an earlier term. A test must
\* reach this state, because a cluster that does nothing satisfies every invariant.
QueueSurvivesFailover ==
    \E i \in Server, assignment \in committed :
        /\ IsActive(i)
        /\ node[i].term > assignment.term
        /\ assignment.queue \in Names(node[i].memory.queues)
        /\ \E p \in Partition : node[i].memory.partitions[p].primary = i /\ node[i].memory.partitions[p].lease > 1

\* When nothing is uncommitted, the in-memory state that an active leader serves to clients equals the state in its log.
MemoryFitsLog ==
    \A i \in Server : IsActive(i) /\ node[i].uncommitted = << >> => node[i].memory = node[i].log.state

OneActiveLeaderPerTerm ==
    \A i, j \in Server : IsActive(i) /\ IsActive(j) /\ node[i].term = node[j].term => i = j

\* The state machine's role agrees with the leader that the elector has reported.
StateFitsLeader ==
    \A i \in Server :
        /\ node[i].fsm \in Leading => node[i].leader = i
        /\ node[i].fsm \in Following => node[i].leader \notin {i, Nobody}

\* No process terminates itself, with one invariant for each reason.
NoUnexpectedCommit == \A i \in Server : node[i].fsm /= "UNEXPECTED_COMMIT"
NoUnexpectedTerm == \A i \in Server : node[i].fsm /= "UNEXPECTED_TERM"
NoSourceGone == \A i \in Server : node[i].fsm /= "SOURCE_GONE"
NobodyDeposed == \A i \in Server : node[i].fsm /= "DEPOSED"

\* i follows the active leader j, and no messages are in flight between them.
IsSettled(i, j) ==
    /\ node[i].leader = j
    /\ IsActive(j)
    /\ node[i].term = node[j].term
    /\ node[j].uncommitted = << >>
    /\ Reaches(i, j) /\ messages[<<i, j>>] = << >>
    /\ Reaches(j, i) /\ messages[<<j, i>>] = << >>

\* No follower is stuck waiting for a snapshot until its watchdog fires (S9).
NobodyWaitsInVain ==
    \A i, j \in Server : IsSettled(i, j) => node[i].fsm /= "FOL_HEALING"

\* The followers of i that are connected to it, and have nothing left to read or to deliver.
IdleFollowers(i) ==
    {j \in Server \ {i} :
        /\ node[j].leader = i
        /\ node[j].term = node[i].term
        /\ Reaches(i, j) /\ messages[<<i, j>>] = << >>
        /\ Reaches(j, i) /\ messages[<<j, i>>] = << >>}

\* A leader has healed once it has exchanged all messages with a quorum. Otherwise nobody serves clients, and without a
\* further fault or a further follower only the watchdog can change that.
ConnectedQuorumHeals ==
    \A i \in Server :
        node[i].fsm \in Leading /\ Cardinality(IdleFollowers(i)) + 1 >= LedgerQuorum(node[i]) => node[i].fsm = "LDR_HEALED"

HealedKnowsAll ==
    \A i, j \in Server :
        IsSettled(i, j) /\ node[i].fsm = "FOL_HEALED" => node[j].memory.queues \subseteq node[i].memory.queues

HealedKnowsNoMore ==
    \A i, j \in Server :
        IsSettled(i, j) /\ node[i].fsm = "FOL_HEALED" => node[i].memory.queues \subseteq node[j].memory.queues

LeasesNeverGoBack ==
    [][\A i \in Server, p \in Partition :
        \/ node'[i].memory.partitions[p].lease >= node[i].memory.partitions[p].lease
        \/ ~HasProcess(node'[i])
        \/ node'[i].fsm = "STOPPED"]_vars

\* The lexicographically smallest pair in a non-empty set.
First(pairs) == CHOOSE one \in pairs : \A other \in pairs \ {one} : Before(one, other)

\* An action constraint that finds counterexamples sooner. A step that uses a budget can occur at any time, but only the
\* first broken connection, the first possible reconnect and the first deliverable message can be handled next. Any
\* counterexample is real, but a pass proves nothing.
InOrder ==
    LET broken == {pair \in Channels : pair[2] \in connected[pair[1]] /\ Broken(pair[1], pair[2])}
        apart == {pair \in Channels : CanConnect(pair[1], pair[2])}
        open == {pair \in Channels :
            messages[pair] /= << >> /\ pair[1] \in connected[pair[2]] /\ HasProcess(node[pair[2]])}
        isUp(pair) == pair[2] \in connected'[pair[1]]
    IN  \/ left' /= left
        \/ \E i \in Server : node[i].fsm = "CRASHED" /\ node'[i].fsm /= "CRASHED"
        \/ broken /= {} /\ ~isUp(First(broken))
        \/ apart /= {} /\ isUp(First(apart))
        \/ open /= {} /\ connected' = connected /\ Len(messages'[First(open)]) < Len(messages[First(open)])
        \/ open = {} /\ connected' = connected

\* An additional constraint: no message is delivered until both ends have detected each disconnect and reconnect.
PromptConnections ==
    LET isPending == \E pair \in Channels :
            \/ pair[2] \in connected[pair[1]] /\ Broken(pair[1], pair[2])
            \/ CanConnect(pair[1], pair[2])
        isStart == \E i \in Server : node[i].fsm = "CRASHED" /\ node'[i].fsm /= "CRASHED"
    IN  isPending => left' /= left \/ connected' /= connected \/ isStart

\* An additional constraint: server 2 does not crash, and its connections do not fail spontaneously.
FaultsSpareTwo ==
    /\ node'[2].fsm /= "CRASHED"
    /\ left'.failures < left.failures =>
           \A pair \in Channels : 2 \in {pair[1], pair[2]} =>
               /\ links'[pair] = links[pair]
               /\ pair[2] \in connected[pair[1]] => pair[2] \in connected'[pair[1]]

\* An action constraint for InitUnequal that fixes the order of the faults. Server 1 is elected, and all servers heal. Then
\* a connection fails, a client removes a queue, and server 1 crashes for good. From the first fault on, messages can be
\* delivered in any order.
GapThenLeaderCrash ==
    LET spends(budget) == left'[budget] < left[budget]
    IN  /\ left.failures = MaxLinkFailures => InOrder
        /\ spends("elections") => IF left = Budgets THEN node'[1].leader = 1 ELSE left.crashes = 0
        /\ spends("failures") => node[1].fsm = "LDR_HEALED" /\ IdleFollowers(1) = Server \ {1}
        /\ spends("removals") => left.failures = 0
        /\ spends("crashes") => left.removals = 0
        /\ left'.crashes = 0 => node'[1].fsm = "CRASHED"

\* The guarantees with all fixes enabled, for trace validation. With a quorum of 1, the election can still produce two
\* leaders in the same term; one of them then terminates, and nothing is lost.
KeptWhenRepaired ==
    Repairs = AllRepairs =>
        /\ NothingLost
        /\ MemoryFitsLog
        /\ OneActiveLeaderPerTerm
        /\ StateFitsLeader
        /\ NoUnexpectedCommit
        /\ NoSourceGone
        /\ HealedKnowsAll
        /\ HealedKnowsNoMore
        /\ left.quorums = MaxQuorumChanges => NoUnexpectedTerm

\* The LSN of a server's log never decreases (S10). This implies that no server acknowledges a record twice, so counting
\* acknowledgements without tracking their senders is sufficient (S5).
LogsOnlyGrow ==
    [][\A i \in Server : ~Before(node'[i].log.lsn, node[i].log.lsn)]_vars
=============================================================================
