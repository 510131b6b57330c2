--------------------------- MODULE Conf_Follower ---------------------------
(***************************************************************************)
(* TLC explores the behaviours of a spec that agree with the traces of a   *)
(* batch. This module, the same for every spec, says where TLC is in them. *)
(* followModule.ts writes what depends on the spec into the module that    *)
(* extends this one.                                                       *)
(*                                                                         *)
(* Conf_Data is written for each run. Conf_T[t] is trace number t: the     *)
(* numbers of its events, and Conf_End[t] where it is over. Conf_Latest is *)
(* one of TLC's registers. It is not part of a state.                      *)
(***************************************************************************)
EXTENDS Conf_Data
LOCAL INSTANCE TLC

VARIABLES
  Conf_tid,  \* The number of the trace.
  Conf_l     \* The number of its next event, from 1.

Conf_IsOver == Conf_l = Conf_End[Conf_tid]

(***************************************************************************)
(* Where TLC is working: if it hangs or runs out of memory, that trace is  *)
(* the culprit. Printing is slow, and an event may have a million states,  *)
(* so Conf_Turn prints only when the event changes. Runs that ask for      *)
(* reasons leave it out on the way to the failed event.                    *)
(***************************************************************************)
Conf_Turn ==
  IF TLCGet(Conf_Latest) = <<Conf_tid, Conf_l>> THEN TRUE
  ELSE /\ TLCSet(Conf_Latest, <<Conf_tid, Conf_l>>)
       /\ Conf_Print(<<"Conf", "turn", Conf_tid, Conf_l>>)

\* A property forbids the step of an event, or the state that it leads to.
Conf_Forbid(kind, name, state) == Conf_Print(<<"Conf", kind, Conf_tid, Conf_l, name, state>>) /\ FALSE
=============================================================================
