---------------------------- MODULE Conf_Silent ----------------------------
(***************************************************************************)
(* Steps without an event, before any event. A step that leads back to a   *)
(* state since the last event is not taken: the state was reached with     *)
(* fewer steps, so everything that can follow from it is explored anyway.  *)
(***************************************************************************)
EXTENDS Conf_Follower

VARIABLES
  Conf_quiet,  \* The steps since the last event. Part of the state: what may follow depends on it.
  Conf_been    \* The states since then, as text.

Conf_NothingSilent == Conf_quiet = 0 /\ Conf_been = <<>>

\* The next step is an event.
Conf_Aloud == Conf_quiet' = 0 /\ Conf_been' = <<>>

\* The next step is silent; `been` includes the state that it starts from.
Conf_Quiet(been) == Conf_l' = Conf_l /\ Conf_quiet' = Conf_Inc(Conf_quiet) /\ Conf_been' = been
=============================================================================
