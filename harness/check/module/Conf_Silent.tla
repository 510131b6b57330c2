---------------------------- MODULE Conf_Silent ----------------------------
(***************************************************************************)
(* Silent steps, which have no event and may precede any event. A silent   *)
(* step that returns to a state visited since the last event is not taken. *)
(* That state was already reached in fewer steps, so all of its successors *)
(* are explored anyway.                                                    *)
(***************************************************************************)
EXTENDS Conf_TraceSpec

VARIABLES
  Conf_silentCount,  \* The number of silent steps since the last event. It is in the VIEW, since it limits further steps.
  Conf_ruleCounts,   \* If the next event has its own rules, the number of steps for each, or <<>> before the first.
  Conf_visited       \* The states visited since the last event, as strings.

Conf_NothingSilent == Conf_silentCount = 0 /\ Conf_visited = <<>> /\ Conf_ruleCounts = <<>>

\* The step matches an event, which resets the count and the history.
Conf_ResetCount == Conf_silentCount' = 0 /\ Conf_visited' = <<>>
Conf_EventStep == Conf_ResetCount /\ Conf_ruleCounts' = <<>>

\* The value of Conf_ruleCounts after skipping an optional step that allows no silent steps. Nor does the next step.
Conf_StillDirect == <<0>>

\* The step is silent. `visited` is the history, including the step's pre-state.
Conf_Advance(visited) == Conf_l' = Conf_l /\ Conf_silentCount' = Conf_Inc(Conf_silentCount) /\ Conf_visited' = visited
Conf_SilentStep(visited) == Conf_Advance(visited) /\ Conf_ruleCounts' = <<>>

\* The rules of the step at a position, each as <<event, minimum, maximum>>.
Conf_RulesAt(position) ==
  LET entries == {entry \in Conf_RuleTable[Conf_tid] : entry[1] = position}
  IN IF entries = {} THEN <<>> ELSE (CHOOSE entry \in entries : TRUE)[2]

Conf_RuleCount(i) == IF Conf_ruleCounts = <<>> THEN 0 ELSE Conf_ruleCounts[i]

\* The step is a silent step of rule i. Cycles are allowed, because a rule may require a number of steps.
Conf_RuleStep(rules, i) ==
  /\ Conf_Less(Conf_RuleCount(i), rules[i][3])
  /\ Conf_Advance(<<>>)
  /\ Conf_ruleCounts' = [j \in DOMAIN rules |-> IF j = i THEN Conf_Inc(Conf_RuleCount(j)) ELSE Conf_RuleCount(j)]

Conf_HasEnoughSteps ==
  \E rules \in {Conf_RulesAt(Conf_l)} : \A i \in DOMAIN rules : ~ Conf_Less(Conf_RuleCount(i), rules[i][2])
=============================================================================
