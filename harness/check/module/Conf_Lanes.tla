----------------------------- MODULE Conf_Lanes -----------------------------
(***************************************************************************)
(* Follows a run of several processes in every order that its log allows.  *)
(* Conf_l only counts the events that have happened. Which ones they are   *)
(* says Conf_at: the number of the next event in each lane. The lanes      *)
(* after the first Conf_Due[t] have one call each that nobody heard the    *)
(* answer to: it need not happen, and does not count.                      *)
(*                                                                         *)
(* Conf_Lanes[t] are the lanes of trace t: the numbers of their events,    *)
(* which are places in Conf_T[t]. Conf_Needs[t][e] says what must come     *)
(* before event e: pairs of a lane and a number of its events. In          *)
(* Conf_Clashes[t][e] they stand for the last event of each lane whose     *)
(* order with e can matter (laneOrder.ts). Conf_Joined[t] are steps that   *)
(* directly follow the one before them, Conf_Looks[t] those that change    *)
(* nothing.                                                                *)
(***************************************************************************)
EXTENDS Conf_Follower
LOCAL INSTANCE Integers
LOCAL INSTANCE Sequences
LOCAL INSTANCE FiniteSets
LOCAL INSTANCE TLC

VARIABLES
  Conf_at,    \* See above; Conf_l follows from it.
  Conf_took   \* The event that led here.

Conf_NothingTaken == Conf_at = [lane \in DOMAIN Conf_Lanes[Conf_tid] |-> 1] /\ Conf_took = 0

LOCAL Conf_Open == LET lanes == Conf_Lanes[Conf_tid] IN {lane \in DOMAIN Conf_at : Conf_at[lane] <= Len(lanes[lane])}
LOCAL Conf_Head(lane) == Conf_Lanes[Conf_tid][lane][Conf_at[lane]]

\* The lanes of those pairs whose events have not all happened.
LOCAL Conf_Left(pairs) == {pair[1] : pair \in {pair \in pairs : Conf_at[pair[1]] <= pair[2]}}

(***************************************************************************)
(* Not every order makes a difference. Conf_Close adds to some lanes all   *)
(* others (next) on which their next events depend: what must come         *)
(* first, and what has to do with the same part of the state. The next     *)
(* events of such a group can be taken without trying those of others:     *)
(* whatever the others do, it makes no difference to the group.            *)
(***************************************************************************)
RECURSIVE Conf_Close(_, _)
LOCAL Conf_Close(lanes, next) ==
  LET more == lanes \cup UNION {next[lane] : lane \in lanes}
  IN  IF more = lanes THEN lanes ELSE Conf_Close(more, next)

LOCAL Conf_IsDue(lane) == lane <= Conf_Due[Conf_tid]
LOCAL Conf_Heads == LET lanes == Conf_Lanes[Conf_tid] IN {lanes[lane][Conf_at[lane]] : lane \in Conf_Open}
Conf_NextEvents == {Conf_T[Conf_tid][event] : event \in Conf_Heads}

\* The events that may be next: a step that directly follows the last one, or all that wait for nothing. This takes most
\* of a search's time, so it is computed once for each state, and passed to the operators below.
Conf_Ready ==
  LET heads == Conf_Heads
      joined == heads \cap Conf_Joined[Conf_tid]
      needs == Conf_Needs[Conf_tid] IN
  IF joined /= {} THEN joined
  ELSE {event \in heads : \A pair \in needs[event] : Conf_at[pair[1]] > pair[2]}

LOCAL Conf_IsJoined(ready) == ready \cap Conf_Joined[Conf_tid] /= {}

\* Sets of next events. TLC takes small sets first, and then small numbers: those probably happened first.
Conf_Groups(ready) ==
  IF Conf_TriesAll[Conf_tid] \/ Conf_IsJoined(ready) THEN {ready}
  ELSE LET open == Conf_Open
           next == TLCEval([lane \in open |-> open \cap
             (Conf_Left(Conf_Needs[Conf_tid][Conf_Head(lane)]) \cup Conf_Left(Conf_Clashes[Conf_tid][Conf_Head(lane)]))])
       IN  {{Conf_Head(other) : other \in Conf_Close({lane}, next)} \cap ready : lane \in {lane \in open : Conf_IsDue(lane)}}

\* Groups of one event, which are found faster; in most states one of them can go on.
Conf_Singles(ready) ==
  IF Conf_TriesAll[Conf_tid] \/ Conf_IsJoined(ready) THEN {}
  ELSE {{event} : event \in {event \in ready :
          /\ Conf_IsDue(Conf_LaneOf[Conf_tid][event])
          /\ \A pair \in Conf_Clashes[Conf_tid][event] : Conf_at[pair[1]] > pair[2]}}

\* What only looks can be taken as soon as it sees what it saw: that changes nothing for the others.
Conf_Looking(ready) ==
  IF Conf_IsJoined(ready) THEN {} ELSE {{event} : event \in ready \cap Conf_Looks[Conf_tid]}

\* Only the first group is taken that can go on. Conf_Served remembers it while TLC looks for the steps from a state.
Conf_NoneServed == TLCSet(Conf_Served, {})
Conf_IsUnserved == TLCGet(Conf_Served) = {}
Conf_IsServed(group) == TLCGet(Conf_Served) \in {{}, group}
Conf_Serve(group) == TLCSet(Conf_Served, group)

(***************************************************************************)
(* Where every order must fit: an event that may be next and could not     *)
(* happen is printed as if it had, after the state with this number, and   *)
(* then as forbidden. The trace is over.                                   *)
(***************************************************************************)
Conf_AddServed(event) == TLCSet(Conf_Served, TLCGet(Conf_Served) \cup {event})
LOCAL Conf_Never == 1000000000
Conf_Misses(group, explored) ==
  \E event \in group \ TLCGet(Conf_Served) :
    /\ TLCGet(Conf_Furthest[Conf_tid])[1] < Conf_Never
    /\ Conf_Print(<<"Conf", "at", Conf_tid, Conf_l, TLCGet(explored), event>>)
    /\ TLCSet(Conf_Furthest[Conf_tid], <<Conf_Never, 2>>)
    /\ Conf_Forbid("stepProperty", "some order", <<>>)

Conf_Advance(event) ==
  /\ Conf_took' = event
  /\ \E lane \in {Conf_LaneOf[Conf_tid][event]} :
       /\ Conf_at' = [Conf_at EXCEPT ![lane] = @ + 1]
       /\ Conf_l' = IF Conf_IsDue(lane) THEN Conf_l + 1 ELSE Conf_l

Conf_TakeNone == Conf_at' = Conf_at /\ Conf_took' = 0

\* One order is enough.
Conf_IsSought == TLCGet(Conf_Furthest[Conf_tid])[2] /= 2

(***************************************************************************)
(* Of two equal states, the one that has used fewer of the calls without   *)
(* an answer can do all that the other can. Conf_Seen[t][l] has them with  *)
(* the calls that they have used; TLC finds those with few of them first.  *)
(* A state in the middle of an event is not compared.                      *)
(***************************************************************************)
Conf_UsesFewest(state) ==
  LET due == Conf_Due[Conf_tid]
      here == <<state, SubSeq(Conf_at, 1, due)>>
      used == {lane \in due + 1 .. Len(Conf_at) : Conf_at[lane] > 1}
      seen == TLCGet(Conf_Seen[Conf_tid][Conf_l]) IN
  \* Not a disjunction: TLC would follow both sides.
  IF due = Len(Conf_at) \/ Conf_IsJoined(Conf_Heads) THEN TRUE
  ELSE IF IF Cardinality(used) < 6 THEN \E fewer \in SUBSET used : <<here, fewer>> \in seen
          ELSE \E one \in seen : one[1] = here /\ one[2] \subseteq used
  THEN FALSE
  ELSE TLCSet(Conf_Seen[Conf_tid][Conf_l], TLCEval(seen \cup {<<here, used>>}))
=============================================================================
