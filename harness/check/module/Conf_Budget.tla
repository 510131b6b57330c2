---------------------------- MODULE Conf_Budget ----------------------------
(***************************************************************************)
(* Limits the number of steps that an explanation prints. Conf_Limits is a *)
(* record with these fields:                                               *)
(*   each   The successors that each probe of the event's own action may   *)
(*          print, regardless of what the other probes print.              *)
(*   first  The further successors that all probes may print together.     *)
(*   last   A higher shared limit. Between `first` and `last`, only every  *)
(*          eighth successor is printed, so that late states are included. *)
(* TLC registers count the usage of each trace (Conf_Usage) and of each    *)
(* probe of a trace (Conf_Spent).                                          *)
(***************************************************************************)
EXTENDS Conf_Data
LOCAL INSTANCE Integers
LOCAL INSTANCE TLC

LOCAL Conf_Stride == 8

\* The number of steps with distinct arguments that each probe may print, and the further number that all probes share.
LOCAL Conf_FewSteps == 50
LOCAL Conf_MoreSteps == 1000

LOCAL Conf_SetUsage(trace, usage) == TLCSet(Conf_Usage[trace], usage)

\* Reports, once per trace and kind, that output was omitted. Always evaluates to FALSE.
LOCAL Conf_LeaveOut(trace, what) ==
  LET usage == TLCGet(Conf_Usage[trace]) IN
  /\ IF what \in usage.told THEN TRUE
     ELSE /\ Conf_SetUsage(trace, [usage EXCEPT !.told = @ \cup {what}])
          /\ Conf_Print(<<"Conf", "more", trace, what>>)
  /\ FALSE

\* Replaces a domain that is too large to list its steps with a subset, and reports the omission.
Conf_Unlisted(trace, subset) == IF Conf_LeaveOut(trace, "arguments") THEN subset ELSE subset

\* TRUE if the budget allows one more successor of the event's own action, which is then counted.
Conf_Spend(trace, probe) ==
  LET usage == TLCGet(Conf_Usage[trace])
      own == TLCGet(Conf_Spent[trace][probe]) IN
  IF own.successors < Conf_Limits.each
  THEN TLCSet(Conf_Spent[trace][probe], [own EXCEPT !.successors = @ + 1])
  ELSE IF usage.successors < Conf_Limits.first
  THEN Conf_SetUsage(trace, [usage EXCEPT !.successors = @ + 1])
  ELSE IF usage.skipped < Conf_Stride - 1
  THEN Conf_SetUsage(trace, [usage EXCEPT !.skipped = @ + 1]) /\ Conf_LeaveOut(trace, "successors")
  ELSE IF usage.successors < Conf_Limits.last
  THEN Conf_SetUsage(trace, [usage EXCEPT !.successors = @ + 1, !.skipped = 0])
  ELSE Conf_SetUsage(trace, [usage EXCEPT !.skipped = 0]) /\ Conf_LeaveOut(trace, "successors")

\* TRUE if a step of the probe may not have been printed yet and the budget allows it. A step is identified by a pair:
\* its arguments as a string, and whether it satisfies all properties.
Conf_MayBeNew(trace, probe, args) ==
  LET own == TLCGet(Conf_Spent[trace][probe]) IN
  IF <<args, TRUE>> \in own.steps THEN FALSE
  ELSE IF own.count < Conf_FewSteps \/ TLCGet(Conf_Usage[trace]).steps < Conf_MoreSteps THEN TRUE
  ELSE Conf_LeaveOut(trace, "steps")

\* TRUE if the step has not been printed before, in which case it is recorded and counted.
Conf_IsNewStep(trace, probe, step) ==
  LET own == TLCGet(Conf_Spent[trace][probe])
      usage == TLCGet(Conf_Usage[trace]) IN
  IF step \in own.steps THEN FALSE
  ELSE /\ IF own.count < Conf_FewSteps THEN TRUE ELSE Conf_SetUsage(trace, [usage EXCEPT !.steps = @ + 1])
       /\ TLCSet(Conf_Spent[trace][probe], [own EXCEPT !.steps = @ \cup {step}, !.count = @ + 1])
=============================================================================
