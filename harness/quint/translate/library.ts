/**
 * The operators of Quint that TLA+ lacks or defines differently, each after those that it uses. A module
 * contains only the ones that it needs. Where Quint reports a runtime error or leaves the result open, they fail.
 * Trace validation overrides those with the prefix `Conformance_`, and tries each result that they leave open
 * ("Open results" in docs/maintainers/search.md). Their parameter `call` is a string that is unique to the call.
 */
const LIBRARY = String.raw`
Quint_Fail(message) == IF Assert(FALSE, message) THEN TRUE ELSE FALSE

Quint_Abs(n) == IF n < 0 THEN -n ELSE n

\* Division rounds toward zero, and the remainder has the sign of the dividend.
Quint_Div(a, b) ==
  IF (a < 0) = (b < 0) THEN Quint_Abs(a) \div Quint_Abs(b) ELSE -(Quint_Abs(a) \div Quint_Abs(b))

Quint_Mod(a, b) == IF a < 0 THEN -((-a) % Quint_Abs(b)) ELSE a % Quint_Abs(b)

Quint_GetOnlyElement(set) ==
  IF Cardinality(set) = 1 THEN CHOOSE x \in set : TRUE
  ELSE Quint_Fail("getOnlyElement: the set does not have exactly one element")

Conformance_OpenElement(set, call) ==
  IF Cardinality(set) = 1 THEN CHOOSE x \in set : TRUE
  ELSE IF Cardinality(set) = 0 THEN Quint_Fail("chooseSome: the set is empty")
  ELSE Quint_Fail("chooseSome: Quint leaves the element open, which is only supported in the actions of a validated trace; use nondet with oneOf")

Conformance_OpenResult(one, all, call) ==
  IF Cardinality(all) = 1 THEN CHOOSE result \in all : TRUE
  ELSE Quint_Fail("fold: the result depends on the order of the set, which is only supported in the actions of a validated trace; use foldl on a list")

Conformance_Constant(constant) == constant

Quint_Set(map, key, new) ==
  IF key \in DOMAIN map THEN [map EXCEPT ![key] = new] ELSE Quint_Fail("set: the map has no such key")

Quint_SetBy(map, key, Op(_)) ==
  IF key \in DOMAIN map THEN [map EXCEPT ![key] = Op(map[key])] ELSE Quint_Fail("setBy: the map has no such key")

Quint_Entry(pair) == pair[1] :> pair[2]

Quint_SetToMap(pairs) ==
  LET keys == {pair[1] : pair \in pairs}
  IN IF Cardinality(keys) = Cardinality(pairs)
     THEN [key \in keys |-> (CHOOSE pair \in pairs : pair[1] = key)[2]]
     ELSE Quint_Fail("setToMap: a key has several values")

Quint_ReplaceAt(list, i, new) ==
  IF 0 <= i /\ i < Len(list) THEN [list EXCEPT ![i + 1] = new]
  ELSE Quint_Fail("replaceAt: the index is out of bounds")

Quint_Slice(list, from, to) ==
  IF 0 <= from /\ from <= to /\ to <= Len(list) THEN SubSeq(list, from + 1, to)
  ELSE Quint_Fail("slice: the indexes are out of bounds")

Quint_Range(from, to) ==
  IF from <= to THEN [i \in 1..(to - from) |-> from + (i - 1)]
  ELSE Quint_Fail("range: the start is greater than the end")

Quint_Indices(list) == 0..(Len(list) - 1)

Quint_AllListsUpTo(set, length) == {<<>>} \cup UNION {[1..n -> set] : n \in 1..length}

Quint_Singletons(set) == {<<x>> : x \in set}

\* Op(... Op(Op(start, 1), 2) ..., count). Halving keeps the stack shallow, and the
\* singleton sets make TLC evaluate each intermediate result exactly once.
Quint_Iterate(count, start, Op(_, _)) ==
  LET RECURSIVE Over(_, _, _)
      Over(before, low, high) ==
        IF low = high THEN Op(before, low)
        ELSE CHOOSE after \in {Over(middle, ((low + high) \div 2) + 1, high) :
                                 middle \in {Over(before, low, (low + high) \div 2)}} : TRUE
  IN IF count = 0 THEN start ELSE IF count = 1 THEN Op(start, 1) ELSE Over(start, 1, count)

Quint_Foldl(list, start, Op(_, _)) == Quint_Iterate(Len(list), start, LAMBDA result, i : Op(result, list[i]))

Quint_Foldr(list, start, Op(_, _)) ==
  Quint_Iterate(Len(list), start, LAMBDA result, i : Op(list[(Len(list) - i) + 1], result))

\* A fold in TLC's order. A pair holds a result and the remaining elements.
Quint_Fold(set, start, Op(_, _)) ==
  LET Take(pair, i) == LET x == CHOOSE y \in pair[2] : TRUE IN <<Op(pair[1], x), pair[2] \ {x}>>
  IN Quint_Iterate(Cardinality(set), <<start, {x : x \in set}>>, Take)[1]

\* A minimum or maximum whose start is an arbitrary element, unless the set is empty.
Quint_FoldFromElement(set, start, Op(_, _)) ==
  IF Cardinality(set) = 0 THEN start ELSE Quint_Fold(set, CHOOSE x \in set : TRUE, Op)

\* The result of a fold that selects an element, such as a maximum by some key, or {} for another fold. A pair holds
\* an element and its result as the first one. If each step keeps the result or selects the element's own, and one
\* element prevails over each other one whichever is first, then that element prevails in every order.
Quint_Selected(set, start, Op(_, _)) ==
  UNION {IF \A p, q \in pairs : p[1] = q[1] \/ Op(p[2], q[1]) \in {p[2], q[2]}
         THEN {best[2] : best \in {p \in pairs :
                 \A q \in pairs : p[1] = q[1] \/ (Op(p[2], q[1]) = p[2] /\ Op(q[2], p[1]) = p[2])}}
         ELSE {} : pairs \in {{<<x, Op(start, x)>> : x \in set}}}

\* The results of a fold in all orders. More than 12 elements would always exceed the limit on pairs.
Quint_FoldResults(set, start, Op(_, _)) ==
  LET Take(pairs, i) ==
        IF Cardinality(pairs) > 1000 \/ Cardinality(set) > 12
        THEN Quint_Fail("fold: the result may depend on the order of the set, which has too many orders to try; use foldl on a list")
        ELSE UNION {{<<Op(pair[1], x), pair[2] \ {x}>> : x \in pair[2]} : pair \in pairs}
  IN {pair[1] : pair \in Quint_Iterate(Cardinality(set), {<<start, {x : x \in set}>>}, Take)}

\* Quint leaves the order of a fold open, so this fold may have the result of any order.
Quint_FoldInAnyOrder(set, start, Op(_, _), call) ==
  LET selected == IF Cardinality(set) > 3 THEN Quint_Selected(set, start, Op) ELSE {}
      results == IF selected # {} THEN selected ELSE Quint_FoldResults(set, start, Op)
  IN Conformance_OpenResult(Quint_Fold(set, start, Op), results, call)

\* A fold whose steps commute, except that they may overwrite parts of the result regardless of their old values.
\* If no step changes the final result, then all steps that write a part write the same value.
Quint_FoldWithOverwrites(set, start, Op(_, _), call) ==
  CHOOSE checked \in {IF \A x \in set : Op(result, x) = result THEN result ELSE Quint_FoldInAnyOrder(set, start, Op, call) :
                        result \in {Quint_Fold(set, start, Op)}} : TRUE
`;

const LIBRARY_NAME = /(?:Quint|Conformance)_\w+/g;

/** Returns the definitions of some operators of the library, and of those that they use. */
export const libraryDefinitions = (names: Iterable<string>): readonly string[] => {
  const needed = new Set(names);
  const definitions: string[] = [];
  for (const definition of LIBRARY.trim().split("\n\n").toReversed()) {
    const [name = "", ...used] = definition.match(LIBRARY_NAME) ?? [];
    if (!needed.has(name)) continue;
    definitions.unshift(definition);
    for (const other of used) needed.add(other);
  }
  return definitions;
};

/** Gives the local names of a definition the reserved prefix, so that it may follow the names of a spec. */
export const withReservedNames = (definition: string): string =>
  definition.replaceAll(/"[^"]*"|\\\*.*|\\\w+|\b([a-z]\w*|Op|Over|Take)\b/g, (text, name?: string) =>
    name === undefined ? text : `Quint_local_${name}`,
  );
