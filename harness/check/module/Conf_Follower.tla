--------------------------- MODULE Conf_Follower ---------------------------
(***************************************************************************)
(* TLC explores the behaviours of a spec that agree with the traces of a   *)
(* batch. This module, the same for every spec, says where TLC is in them  *)
(* and how far it has followed each. What depends on the spec is written   *)
(* by followModule.ts into the module that extends this one.               *)
(*                                                                         *)
(* Conf_Data is written for each run. Conf_T[t] is trace number t: the     *)
(* numbers of its events, and Conf_End[t] where it is over. Conf_GoesOn    *)
(* are the traces that another run takes up where they end here. The other *)
(* names are TLC's registers.                                              *)
(* They are not part of a state: they remember what has been printed.      *)
(***************************************************************************)
EXTENDS Conf_Data
LOCAL INSTANCE Integers
LOCAL INSTANCE Sequences
LOCAL INSTANCE TLC

VARIABLES
  Conf_tid,  \* The number of the trace.
  Conf_l     \* The number of its next event, from 1.

Conf_IsOver == Conf_l = Conf_End[Conf_tid]

(***************************************************************************)
(* Where TLC is working: if it hangs or runs out of memory, that trace is  *)
(* the culprit. Printing is slow, and an event may have a million states,  *)
(* so Conf_Turn prints only when the event changes, with the number of     *)
(* states found so far. Runs that ask for reasons leave it out on the way  *)
(* to the failed event.                                                    *)
(***************************************************************************)
Conf_Turn ==
  IF TLCGet(Conf_Latest) = <<Conf_tid, Conf_l>> THEN TRUE
  ELSE /\ TLCSet(Conf_Latest, <<Conf_tid, Conf_l>>)
       /\ Conf_Print(<<"Conf", "turn", Conf_tid, Conf_l, TLCGet("distinct")>>)

\* Prints a line for every state, with further numbers.
Conf_PrintNow(numbers) == Conf_Print(<<"Conf", "now", Conf_tid, Conf_l>> \o numbers)

(***************************************************************************)
(* How far each trace was followed. The largest position that is printed   *)
(* is right in any order of the search, and with several workers.          *)
(*                                                                         *)
(* Conf_Furthest[t] is <<the furthest position so far, what matters>>: 0,  *)
(* only a further one; 1, also another state at this one, because several  *)
(* were there and "turn" no longer shows it; 2, none: the trace is over.   *)
(* Conf_Known[t] is the position at which another state adds nothing new:  *)
(* this is checked for every state, and there may be a million at one      *)
(* event.                                                                  *)
(***************************************************************************)
Conf_IsKnown == TLCGet(Conf_Known[Conf_tid]) = Conf_l

LOCAL Conf_Note(position, matters) ==
  /\ TLCSet(Conf_Furthest[Conf_tid], <<position, matters>>)
  /\ TLCSet(Conf_Known[Conf_tid], IF matters = 1 THEN position ELSE 0)

\* `each`: print every further position, with these numbers.
Conf_Reach(each, numbers) ==
  \E f \in {TLCGet(Conf_Furthest[Conf_tid])} :
    IF f[1] < Conf_l
    THEN /\ Conf_Note(Conf_l, IF Conf_IsOver /\ Conf_tid \notin Conf_GoesOn THEN 2 ELSE f[2])
         /\ IF each \/ f[2] = 1 \/ Conf_IsOver
            THEN Conf_Print(<<"Conf", "at", Conf_tid, Conf_l>> \o numbers)
            ELSE TRUE
    ELSE f[2] = 1 \/ (f[2] = 0 /\ Conf_Note(f[1], 1))

\* The next part of a trace may begin in any state in which this one ends.
Conf_Part(state) ==
  IF Conf_IsOver /\ Conf_tid \in Conf_GoesOn
  THEN Conf_Print(<<"Conf", "frontier", Conf_tid, state>>)
  ELSE TRUE

\* A property forbids the step of an event, or the state that it leads to.
Conf_Forbid(kind, name, state) == Conf_Print(<<"Conf", kind, Conf_tid, Conf_l, name, state>>) /\ FALSE

\* The same where the rest of a trace is followed in spite of it.
Conf_Notice(kind, name, state) == Conf_Print(<<"Conf", kind, Conf_tid, Conf_l, name, state>>)

(***************************************************************************)
(* Costly invariants (costlyInvariants.ts). Register `held` is <<texts,    *)
(* room>>: the variables that they read, in the last state in which all    *)
(* invariants held, and how many more characters may be kept. As text,     *)
(* because TLC cannot compare a string with a number.                      *)
(***************************************************************************)
Conf_IfRoom(held, texts) == IF TLCGet(held)[2] < 0 THEN <<>> ELSE texts

Conf_IsAsHeld(held, now, read) ==
  \E last \in {TLCGet(held)[1]} : Len(now) > 0 /\ Len(last) > 0 /\ \A i \in read : now[i] = last[i]

Conf_NoteHeld(held, now) ==
  IF Len(now) = 0 THEN TRUE
  ELSE LET room[i \in 0..Len(now)] ==
             IF i = 0 THEN TLCGet(held)[2]
             ELSE room[i - 1] - (IF Conf_IsAsHeld(held, now, {i}) THEN 0 ELSE Len(now[i]))
       IN  TLCSet(held, <<now, room[Len(now)]>>)

(***************************************************************************)
(* Events that are a stuttering step. Conf_Stuttered[t]: the last one printed.  *)
(***************************************************************************)
Conf_SameAgain ==
  IF TLCGet(Conf_Stuttered[Conf_tid]) < Conf_l
  THEN TLCSet(Conf_Stuttered[Conf_tid], Conf_l) /\ Conf_Print(<<"Conf", "same", Conf_tid, Conf_l>>)
  ELSE TRUE

(***************************************************************************)
(* Traces whose every event can be a stuttering step. Conf_Idle[t] is      *)
(* <<n, S, c>>: n is the first event not known to have such a step from a  *)
(* state in which all earlier events had one; S is the set of these states *)
(* with their n, as text, because TLC cannot compare a string with a       *)
(* number; c is how many there were. TLC explores states in the order of   *)
(* their distance from the initial ones, so a state is in S before its own *)
(* steps are taken. Conf_LastIdle is the largest n of all traces, and 0    *)
(* once each of them has changed something: from then on a step costs one  *)
(* lookup. `inLevels`: all states before an event are explored before      *)
(* those after it, which silent steps prevent.                             *)
(***************************************************************************)
LOCAL Conf_MaxWatched == 20  \* Initial states of one trace; a spec may have thousands.

Conf_IdleStep(before, after, inLevels) ==
  IF TLCGet(Conf_LastIdle) < Conf_l THEN IF inLevels THEN TLCSet(Conf_LastIdle, 0) ELSE TRUE
  ELSE LET i == TLCGet(Conf_Idle[Conf_tid]) IN
  IF i[1] < Conf_l THEN TRUE
  ELSE LET state == before
           old == <<state, Conf_l>>
           new == <<state, Conf_l + 1>> IN
  IF IF Conf_l = 1 THEN i[3] >= Conf_MaxWatched ELSE old \notin i[2] THEN TRUE
  ELSE IF state = after /\ new \notin i[2]
  THEN /\ TLCSet(Conf_Idle[Conf_tid],
                 <<Conf_l + 1, (i[2] \ {old}) \cup {new}, IF Conf_l = 1 THEN i[3] + 1 ELSE i[3]>>)
       /\ IF Conf_l < TLCGet(Conf_LastIdle) THEN TRUE ELSE TLCSet(Conf_LastIdle, Conf_l + 1)
       /\ IF Conf_l = Len(Conf_T[Conf_tid]) /\ i[1] = Conf_l
          THEN Conf_Print(<<"Conf", "idle", Conf_tid, Conf_l>>)
          ELSE TRUE
  ELSE TRUE
=============================================================================
