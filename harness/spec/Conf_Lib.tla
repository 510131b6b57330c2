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
  Conf_Mark    \* The prefix that identifies the lines printed by generated modules.

Conf_Print(v) == PrintT(ToString(<<Conf_Mark, v>>))

Conf_Text(v) == ToString(v)
Conf_Len(s) == Len(s)
Conf_Append(s, e) == Append(s, e)
Conf_Inc(n) == n + 1
Conf_Offset(n, m) == n + m
Conf_Less(a, b) == a < b
Conf_Upto(n) == 1..n
Conf_Register(n) == TLCGet(n)
Conf_SetRegister(n, v) == TLCSet(n, v)
\* Converts a function on 1..n to a tuple, because TLC would otherwise look up keys by linear search. The parameters
\* are prefixed too: if one had the name of a spec variable, TLC would not treat the result as a constant and would
\* recompute it at every use.
Conf_Table(Conf_f) == Conf_f \o <<>>
\* Tables of consecutive register numbers, in one and two dimensions.
Conf_Row(Conf_first, Conf_many) == Conf_Table([Conf_n \in 1..Conf_many |-> Conf_first + Conf_n - 1])
Conf_Rows(Conf_first, Conf_many, Conf_columns) ==
  Conf_Table([Conf_n \in 1..Conf_many |-> Conf_Row(Conf_first + (Conf_n - 1) * Conf_columns, Conf_columns)])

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
(* Conf_Is(v, p) matches a value of the spec against a pattern.            *)
(* patterns.ts documents the pattern kinds and why they are needed.        *)
(***************************************************************************)
RECURSIVE Conf_IsPart(_, _)
LOCAL Conf_Same(a, b) == a = b /\ b = a
Conf_Is(v, p) == IF p[1] = 1 THEN Conf_Same(p[2], v) ELSE Conf_IsPart(v, p)
\* Matches an argument against its logged form c, which is empty if the argument is not logged, or holds a pattern.
Conf_Matches(v, c) == IF Len(c) = 0 THEN TRUE ELSE Conf_Is(v, c[1])

\* The set of complete values of a logged argument. It is empty if the argument is not completely logged, and has two
\* elements if the argument may be either a model value or a string.
Conf_Values(c) ==
  IF Len(c) = 0 THEN {} ELSE IF Len(c) = 2 THEN c[2] ELSE IF c[1][1] = 1 THEN {c[1][2]} ELSE {}

LOCAL Conf_Begins(v, s) == SubSeq(ToString(TLCEval(v)), 1, 1) \in s
Conf_IsSet(v) == Conf_Begins(v, {"{"})
Conf_IsSequence(v) == Conf_Begins(v, {"<"})
Conf_IsFunction(v) == Conf_Begins(v, {"<", "[", "("})
Conf_IsString(v) == Conf_Begins(v, {"\""})
Conf_IsNumber(v) == Conf_Begins(v, {"-", "0", "1", "2", "3", "4", "5", "6", "7", "8", "9"})
LOCAL Conf_Texts(s) == {ToString(e) : e \in s}
LOCAL Conf_Entries(f) == {<<k, f[k]>> : k \in DOMAIN f}
LOCAL Conf_Covers(s, p) ==
  /\ \A e \in s : \E i \in 1..Len(p) : Conf_Is(e, p[i])
  /\ \A i \in 1..Len(p) : \E e \in s : Conf_Is(e, p[i])

Conf_IsPart(v, p) ==
  CASE p[1] = 2 -> ToString(v) \in p[2]
    [] p[1] = 3 -> Conf_IsSet(v) /\ Conf_Texts(v) = p[2]
    [] p[1] = 4 -> Conf_IsSet(v) /\ Conf_Covers(v, p[2])
    [] p[1] = 5 -> Conf_IsSequence(v) /\ Len(v) = Len(p[2]) /\ \A i \in 1..Len(p[2]) : Conf_Is(v[i], p[2][i])
    [] p[1] = 6 ->
         /\ Conf_IsFunction(v) /\ Conf_Texts(DOMAIN v) = p[2]
         /\ \A i \in 1..Len(p[3]) : Conf_Is(v[p[3][i][1]], p[3][i][2])
    [] p[1] = 7 -> Conf_IsFunction(v) /\ Conf_Covers(Conf_Entries(v), p[2])
    \* Partial patterns for a function: its value at one key, and its domain.
    [] p[1] = 8 -> \E k \in DOMAIN v : Conf_Is(k, p[2]) /\ Conf_Is(v[k], p[3])
    [] p[1] = 9 -> Conf_Is(DOMAIN v, p[2])
    [] p[1] = 10 -> Conf_IsFunction(v) /\ Conf_Is(v, p[2])
    [] p[1] = 11 -> \A i \in 1..Len(p[2]) : Conf_Is(v, p[2][i])
    \* The size of a set, or of a function's domain.
    [] p[1] = 16 -> Cardinality(IF Conf_IsFunction(v) THEN DOMAIN v ELSE v) = p[2]
    [] p[1] = 17 -> \A i \in 1..Len(p[2]) : ~ Conf_Is(v, p[2][i])

(***************************************************************************)
(* Conf_MatchesChange(v, o, p) matches a value v, whose previous value was o,     *)
(* against a pattern that may describe a change. The last component of a   *)
(* change pattern is TRUE if the spec's old and new values also need a     *)
(* type-safe comparison (Conf_Alike).                                      *)
(***************************************************************************)
RECURSIVE Conf_MatchesChange(_, _, _)
RECURSIVE Conf_Alike(_, _)
Conf_Alike(a, b) ==
  IF ToString(a) = ToString(b) THEN TRUE
  ELSE IF Conf_IsSet(a) /\ Conf_IsSet(b)
  THEN /\ \A x \in a : \E y \in b : Conf_Alike(x, y)
       /\ \A y \in b : \E x \in a : Conf_Alike(x, y)
  ELSE /\ Conf_IsFunction(a) /\ Conf_IsFunction(b) /\ Conf_Alike(DOMAIN a, DOMAIN b)
       /\ \A x \in DOMAIN a : \E y \in DOMAIN b : Conf_Alike(x, y) /\ Conf_Alike(a[x], b[y])
\* Membership tests for logged values, which may have any type (see membership.ts).
Conf_IsIn(v, s) == \E e \in s : Conf_Alike(e, v)
Conf_HasSize(s, t) == Cardinality(s) = Cardinality(t)

\* Set sizes that saturate at Conf_Many, so that larger sets are never enumerated.
Conf_Many == 1000
LOCAL Conf_Most(n) == IF n > Conf_Many THEN Conf_Many ELSE n
Conf_SizeOf(s) == Conf_Most(Cardinality(s))
Conf_Span(a, b) ==
  IF b < a THEN 0 ELSE IF a < 0 /\ b > Conf_Many + a THEN Conf_Many ELSE Conf_Most(Conf_Most(b - a) + 1)
Conf_Sum(n, m) == Conf_Most(n + m)
Conf_Product(n, m) == Conf_Most(n * m)
RECURSIVE Conf_Power(_, _)
Conf_Power(n, m) ==
  IF m = 0 THEN 1 ELSE IF n <= 1 THEN n ELSE IF m >= 10 THEN Conf_Many ELSE Conf_Product(n, Conf_Power(n, m - 1))

\* Helpers for finding an element of a set that TLC cannot enumerate (see membership.ts).
Conf_One(s) == IF s = {} THEN {} ELSE {CHOOSE e \in s : TRUE}
Conf_Find(s, Test(_)) == IF \E e \in s : Test(e) THEN {CHOOSE e \in s : Test(e)} ELSE {}
Conf_OrElse(s, t) == IF s = {} THEN t ELSE s
\* Candidate elements to try. The parameter n limits their number.
Conf_Ends(a, b, n) ==
  LET steps == 0..(IF n < Conf_Span(a, b) THEN n ELSE Conf_Span(a, b) - 1)
  IN  {a + i : i \in steps} \cup (IF n = 0 THEN {} ELSE {b - i : i \in steps})
Conf_SomeNaturals(n) == 0..n \cup {1000000000}
Conf_SomeNegatives(n) == {-1 - i : i \in Conf_SomeNaturals(n)}
Conf_Near(s) ==
  UNION {(i - 1)..(i + 1) : i \in {j \in s : Conf_IsNumber(j) /\ -2147483647 < j /\ j < 2147483647}}
Conf_SomeStrings(n) == {""} \cup {ToString(i) : i \in 0..n}
Conf_SomeSubsets(s) == {{e} : e \in s} \cup {{e : e \in s}}
Conf_Repeated(s) == {[i \in 1..n |-> e] : n \in 1..8, e \in s}

LOCAL Conf_Stayed(a, b, careful) == IF careful THEN Conf_Alike(a, b) ELSE Conf_Same(a, b)

\* An item is a tuple whose first component is a pattern.
LOCAL Conf_Has(s, item) == \E e \in s : Conf_Is(e, item[1])
LOCAL Conf_Others(s, items) == {e \in s : \A i \in 1..Len(items) : ~ Conf_Is(e, items[i][1])}

\* An item of a set or bag change is <<pattern, whether the set now contains it, the change in its count in the bag>>.
LOCAL Conf_More(e, items) ==
  LET fits == {i \in 1..Len(items) : Conf_Is(e, items[i][1])}
  IN  IF fits = {} THEN 0 ELSE items[CHOOSE i \in fits : TRUE][3]
LOCAL Conf_BagBecame(v, o, p) ==
  /\ p[3] => Conf_IsFunction(v)
  /\ \A e \in DOMAIN v : v[e] = Conf_More(e, p[2]) + (IF e \in DOMAIN o THEN o[e] ELSE 0)
  /\ \A e \in DOMAIN o : e \in DOMAIN v \/ o[e] + Conf_More(e, p[2]) = 0
  /\ \A i \in 1..Len(p[2]) : p[2][i][3] = 0 \/ Conf_Has(DOMAIN v, p[2][i]) \/ Conf_Has(DOMAIN o, p[2][i])

(***************************************************************************)
(* Bipartite matching by augmenting paths. options[x] is the set of places *)
(* that x may take. taken[r] holds the options of the occupant of place r, *)
(* or {} if r is free. A move is <<options of the displaced item, taken>>. *)
(* "\E x \in {e}" makes TLC evaluate e only once.                          *)
(***************************************************************************)
RECURSIVE Conf_Place(_, _, _, _)
Conf_Place(moves, visited, waiting, options) ==
  IF \E m \in moves : m[1] = {}
  THEN IF waiting = {} THEN TRUE ELSE
       \E x \in Conf_One(waiting), m \in Conf_One({n \in moves : n[1] = {}}) :
         options[x] # {} /\ \E rest \in {waiting \ {x}}, f \in {options} : Conf_Place({<<f[x], m[2]>>}, {}, rest, f)
  ELSE \E reached \in {TLCEval(UNION {m[1] : m \in moves})} :
         \E next \in {{LET m == CHOOSE n \in moves : r \in n[1] IN <<m[2][r], [m[2] EXCEPT ![r] = m[1]]>> : r \in reached \ visited}},
            seen \in {visited \cup reached} :
           next # {} /\ Conf_Place(next, seen, waiting, options)
LOCAL Conf_CanPlace(things, places, Fits(_, _)) ==
  /\ Cardinality(things) <= Cardinality(places)
  /\ \E options \in {TLCEval([x \in things |-> TLCEval({r \in places : Fits(x, r)})])} :
       Conf_Place({<<{}, TLCEval([r \in places |-> {}])>>}, {}, DOMAIN options, options)

(***************************************************************************)
(* Changes with partial elements. An item is <<pattern, id>>. The id is 0  *)
(* for a partial element, and otherwise identifies the complete value.     *)
(***************************************************************************)
LOCAL Conf_Accounts(items, s) == Conf_CanPlace(s, DOMAIN items, LAMBDA e, i : Conf_Is(e, items[i][1]))
LOCAL Conf_Without(s, t, careful) == TLCEval(IF careful THEN {e \in s : ~ Conf_IsIn(e, t)} ELSE s \ t)

\* Each removed element that is still in the set (kept) must also be one of the added elements.
RECURSIVE Conf_AddsBack(_, _, _, _, _)
Conf_AddsBack(kept, needed, added, v, gained) ==
  /\ Conf_Accounts(added, needed)
  /\ IF Len(kept) = 0 THEN TRUE ELSE
     \E e \in IF kept[1][2] = 0 THEN v \ gained ELSE v :
       Conf_Is(e, kept[1][1]) /\ Conf_AddsBack(Tail(kept), needed \cup {e}, added, v, gained)
LOCAL Conf_SetChanged(v, o, added, removed, careful) ==
  /\ careful => Conf_IsSet(v) /\ Conf_IsSet(o)
  /\ \E gained \in {Conf_Without(v, o, careful)}, lost \in {Conf_Without(o, v, careful)} :
       /\ Conf_Accounts(removed, lost)
       /\ \E kept \in {SelectSeq(removed, LAMBDA r : IF r[2] = 0 THEN ~ Conf_Has(lost, r) ELSE Conf_Has(v, r))} :
            Conf_AddsBack(kept, gained, added, v, gained)
       /\ \A i \in DOMAIN added : Conf_Has(gained, added[i]) \/ Conf_Has(v, added[i])

\* The added items and the lost copies must pair up with the removed items and the gained copies. An item is
\* represented by <<index>>, and a copy by <<number, element>>.
LOCAL Conf_Copies(e, bag) == IF e \in DOMAIN bag THEN bag[e] ELSE 0
LOCAL Conf_Side(items, bag, other) ==
  TLCEval({<<i>> : i \in DOMAIN items} \cup
          UNION {{<<n, e>> : n \in 1..(bag[e] - Conf_Copies(e, other))} : e \in DOMAIN bag})
LOCAL Conf_Cancels(a, r, v, o) ==
  IF a[2] # 0 /\ r[2] # 0 THEN a[2] = r[2] ELSE
  \E e \in DOMAIN v \cup DOMAIN o :
    Conf_Is(e, a[1]) /\ Conf_Is(e, r[1]) /\ (a[2] = 0 => Conf_Copies(e, v) > 0) /\ (r[2] = 0 => Conf_Copies(e, o) > 0)
LOCAL Conf_BagChanged(v, o, added, removed, careful) ==
  /\ careful => Conf_IsFunction(v) /\ (\A e \in DOMAIN v : Conf_IsNumber(v[e])) /\ (\A e \in DOMAIN o : Conf_IsNumber(o[e]))
  /\ \E left \in {Conf_Side(added, o, v)}, right \in {Conf_Side(removed, v, o)} :
       /\ Cardinality(left) = Cardinality(right)
       /\ Conf_CanPlace(left, right, LAMBDA x, y :
            IF Len(x) = 2 THEN Len(y) = 1 /\ Conf_Is(x[2], removed[y[1]][1])
            ELSE IF Len(y) = 2 THEN Conf_Is(y[2], added[x[1]][1])
            ELSE Conf_Cancels(added[x[1]], removed[y[1]], v, o))

Conf_MatchesChange(v, o, p) ==
  CASE p[1] = 10 -> Conf_IsFunction(v) /\ Conf_IsFunction(o) /\ Conf_MatchesChange(v, o, p[2])
    [] p[1] = 11 -> \A i \in 1..Len(p[2]) : Conf_MatchesChange(v, o, p[2][i])
    [] p[1] = 12 ->
         \E k \in DOMAIN v : Conf_Is(k, p[2]) /\ \E j \in DOMAIN o : Conf_Is(j, p[2]) /\ Conf_MatchesChange(v[k], o[j], p[3])
    [] p[1] = 13 ->
         /\ p[3] => Conf_IsSequence(v) /\ Conf_IsSequence(o)
         /\ DOMAIN v = 1..(Len(o) + Len(p[2]))
         /\ Conf_Stayed(SubSeq(v, 1, Len(o)), o, p[3])
         /\ \A i \in 1..Len(p[2]) : Conf_Is(v[Len(o) + i], p[2][i])
    [] p[1] = 14 ->
         IF Conf_IsFunction(o) THEN Conf_BagBecame(v, o, p) ELSE
         /\ p[3] => Conf_IsSet(v) /\ Conf_IsSet(o)
         /\ \A i \in 1..Len(p[2]) : p[2][i][2] = Conf_Has(v, p[2][i])
         /\ Conf_Stayed(Conf_Others(v, p[2]), Conf_Others(o, p[2]), p[3])
    [] p[1] = 15 ->
         /\ p[3] => Conf_IsFunction(v) /\ Conf_IsFunction(o)
         /\ \A i \in 1..Len(p[2]) : \E k \in DOMAIN v : Conf_Is(k, p[2][i][1]) /\ Conf_Is(v[k], p[2][i][2])
         /\ Conf_Stayed([k \in Conf_Others(DOMAIN v, p[2]) |-> v[k]], [k \in Conf_Others(DOMAIN o, p[2]) |-> o[k]], p[3])
    \* "= TRUE" keeps TLC from generating one successor for each way to satisfy the formula.
    [] p[1] = 18 ->
         (IF Conf_IsFunction(o) THEN Conf_BagChanged(v, o, p[2], p[3], p[4]) ELSE Conf_SetChanged(v, o, p[2], p[3], p[4])) = TRUE
    [] OTHER -> Conf_Is(v, p)
=============================================================================
