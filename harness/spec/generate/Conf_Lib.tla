------------------------------ MODULE Conf_Lib ------------------------------
(***************************************************************************)
(* The library shared by all generated modules. The spec may define its    *)
(* own Len or Print, so no generated module extends a standard module, and *)
(* every name defined here starts with Conf_. LOCAL is not sufficient,     *)
(* because TLC confuses a definition with a variable of the same name.     *)
(***************************************************************************)
LOCAL INSTANCE Integers
LOCAL INSTANCE Sequences
LOCAL INSTANCE FiniteSets
LOCAL INSTANCE TLC

CONSTANTS
  Conf_Order,  \* Never read. Its value in the cfg fixes the order in which TLC sorts names.
  Conf_Mark    \* The prefix that identifies the replies of the evaluator.

Conf_Text(v) == ToString(v)
Conf_Len(s) == Len(s)
Conf_Append(s, e) == Append(s, e)
Conf_Inc(n) == n + 1
Conf_Less(a, b) == a < b
Conf_Register(n) == TLCGet(n)
Conf_SetRegister(n, v) == TLCSet(n, v)

(***************************************************************************)
(* Constructors for values.                                                *)
(***************************************************************************)
\* The empty sequence. TLC considers <<>> equal to "", whereas a function with an empty domain only equals <<>>.
Conf_Empty == [x \in {} |-> x]
Conf_Below(n) == -1 - n
Conf_Join(s, t) == s \o t
Conf_Pair(k, v) == k :> v
Conf_Merge(f, g) == f @@ g

(***************************************************************************)
(* Tests that accept values of any type. Conf_Lib.java overrides them. The *)
(* placeholders mention all parameters, from which SANY derives levels.    *)
(***************************************************************************)
LOCAL Conf_InJava(operands) == Assert(FALSE, <<"The class Conf_Lib is not on the class path", operands>>)
\* Whether a value matches a pattern (see patterns.ts). o is the value before the step.
Conf_Is(v, p) == Conf_InJava(<<v, p>>)
Conf_Became(v, o, p) == Conf_InJava(<<v, o, p>>)
\* The set of complete values of a logged argument. It is empty if the argument is not completely logged, and has two
\* elements if the argument may be either a model value or a string.
Conf_Values(c) == Conf_InJava(c)
Conf_IsFunction(v) == Conf_InJava(v)

\* TLC evaluates all operands of an override, but these two need not be defined unless the event refers to them.
\* The logged form c of an argument is empty if the argument is not logged, and otherwise begins with a pattern.
Conf_Matches(v, c) == IF Len(c) = 0 THEN TRUE ELSE Conf_Is(v, c[1])
Conf_MatchesChange(v, o, p) == IF p[1] < 7 THEN Conf_Is(v, p) ELSE Conf_Became(v, o, p)

(***************************************************************************)
(* Sets that may be too large to list (see Domain.java).                   *)
(***************************************************************************)
\* ToolCopy.java evaluates the operand without listing the intervals from which it is built.
Conf_Symbolic(s) == s
\* ToolCopy.java evaluates this in place of x' \in s, so that the choice is narrowed like any other.
Conf_Choose(x, s) == \E v \in s : x = v
Conf_IsLarge(s) == Conf_InJava(s)
Conf_Members(s, values) == Conf_InJava(<<s, values>>)
Conf_Matching(s, c) == Conf_InJava(<<s, c>>)
Conf_OneElement(s) == Conf_InJava(s)
Conf_Representatives(s) == Conf_InJava(s)
Conf_SizeOf(s) == Cardinality(s)
=============================================================================
