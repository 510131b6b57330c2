import { beforeAll, describe, expect, test } from "vitest";
import { formatReason } from "../../report/text/divergenceText.ts";
import type { Divergence } from "../checkReport.ts";
import { checkRuns, type Line, type Log, type Options, type Reports } from "../fixtures/runs.ts";

const explain = (traces: Readonly<Record<string, Log>>, options: Options): Promise<Reports> =>
  checkRuns(Object.fromEntries(Object.entries(traces).map(([name, events]) => [name, [events]])), {
    reasons: "all",
    includeLikelyCauses: false,
    ...options,
  });

const divergenceOf = (reports: Reports, name: string): Divergence => {
  const divergence = reports[name]?.divergence;
  if (divergence === undefined) throw new Error(`${name} does not diverge: ${JSON.stringify(reports[name])}`);
  return divergence;
};

const act = (action: string, args = {}, rest: Line = {}): Line => ({ action, args, ...rest });

const REASONS = String.raw`EXTENDS Integers, Sequences, FiniteSets
VARIABLES n, q
Both(p) == p = n /\ q # <<>>
Low(p) == p < 1
RECURSIVE Even(_)
Even(k) == k = 0 \/ (k > 1 /\ Even(k - 2))
Logged(step, note) == note # "" /\ n < 5 /\ step
Keep == UNCHANGED <<n, q>>
Named(i) == Both(i) /\ Keep
Some == (\E m \in {1, 2} : m > 0 /\ m = n) /\ Keep
None == \E m \in DOMAIN q : n' = m /\ q' = q
Either == (n = 1 /\ Keep) \/ (n = 0 /\ Len(q) = 2 /\ Keep)
Nested == (n = 1 \/ (Len(q) > 0 /\ Head(q) = 1)) /\ Keep
Implied == (n = 0 => Cardinality(DOMAIN q) * 2 > n) /\ Keep
Local == LET Far(d) == n + d > 9 IN Far(1) /\ Keep
Odd == ~Even(n) /\ Keep
Primed == n' = n + 1 /\ Low(n') /\ q' = q
Branch == n' = n + 1 /\ (IF n' > 0 THEN q # <<>> ELSE TRUE) /\ q' = q
Unreached == n' = n + 1 /\ n' < 0 /\ 1 \div n > 0 /\ q' = q
Outer(p) == p >= 0 /\ Both(p)
Deep == Low(0) /\ Outer(n + 1) /\ Keep
Twice == (Low(n + 1) /\ Keep) \/ (Low(n + 2) /\ Keep)
Spaced == (q /= << >> \/ n \in {2,1}) /\ Keep
Put(v) == n > 0 /\ Keep
Fixed(v) == Keep
Pair(a, b) == a > b /\ Keep
Wait(t) == t < n /\ Keep
Pop(v) == Keep
Set(v) == n' = v /\ q' = q
Sum(a, total) == Keep
May(i) == (n = 0 /\ Len(q) = i) \/ n = 7
Alternatives == May(1) /\ Keep
Filled == Len(q) > 0
Calls == (Filled \/ \A k \in {1, 2} : k < n) /\ Keep
Chosen == IF n = 0 THEN q # <<>> ELSE TRUE
Conditional == Chosen /\ Keep
RECURSIVE Has(_)
Has(k) == k > 0 /\ (Len(q) = k \/ Has(k - 1))
Search == Has(2) /\ Keep
Init == n = 0 /\ q = <<>>
Next ==
  \/ \E i \in {0, 1} : Named(i) \/ Logged(Put(i), "put")
  \/ Some \/ None \/ Either \/ Nested \/ Implied \/ Local \/ Odd \/ Primed \/ Branch \/ Unreached
  \/ Deep \/ Twice \/ Spaced \/ Alternatives \/ Calls \/ Conditional \/ Search
  \/ \E a \in {1, 2} : Sum(a, a + n)
  \/ (n = 7 /\ Fixed(1)) \/ (n = 8 /\ Fixed(2))
  \/ \E <<a, b>> \in Nat \X Nat : Pair(a, b)
  \/ \E t \in {x \in 0..2000000000 : x % 2 = 0} : Wait(t)
  \/ q # <<>> /\ \E v \in {Head(q)} : Pop(v)
  \/ \E v \in -9..9 : Set(v)
Spec == Init /\ [][Next]_<<n, q>> /\ [](n # 9)
Small == \A k \in {1, 2} : n # k + 2
Grows == \A k \in {1, 2} : k = 2 => [][n' > n - 3 * k]_n
Never == ~<>(n = 5 \/ n = 6)
Rises(by) == n' > n /\ n' - n = by
Double == 2 * n
Inverse(k) == k \div n`;

const REASON_CASES: readonly (readonly [string, Line, ...string[]])[] = [
  ["a named conjunction", act("Named", { i: 0 }), "q # <<>>, where q = <<>>"],
  ["a parameter of a named formula", act("Named", { i: 1 }), "p = n, where p = 1 and n = 0"],
  [
    "each element of a quantifier",
    act("Some"),
    "m = n, where m = 1 and n = 0",
    "m = n, where m = 2 and n = 0",
  ],
  [
    "an empty quantifier",
    act("None"),
    "\\E m \\in DOMAIN q : n' = m /\\ q' = q, where DOMAIN q = {} and q = <<>>",
  ],
  [
    "the closer disjunct first",
    act("Either"),
    "Len(q) = 2, where Len(q) = 0 and q = <<>>",
    "n = 1, where n = 0",
  ],
  [
    "a disjunction",
    act("Nested"),
    "n = 1 \\/ (Len(q) > 0 /\\ Head(q) = 1), where n = 0 and Len(q) = 0 and q = <<>>",
  ],
  ["an implication", act("Implied"), "where Cardinality(DOMAIN q) * 2 = 0 and Cardinality(DOMAIN q) = 0"],
  ["an operator of a LET", act("Local"), "n + d > 9, where n + d = 1 and n = 0 and d = 1"],
  ["nested calls", act("Deep"), "in Both(p) (Own.tla:21:23), in Outer(n + 1) (Own.tla:22:19)"],
  ["each call of a helper", act("Twice"), "in Low(n + 1)", "in Low(n + 2)"],
  ["no value of a literal", act("Spaced"), "where q = <<>> and n = 0 (Own"],
  ["a recursive operator", act("Odd"), "~Even(n), where n = 0"],
  ["alternatives in an operator", act("Alternatives"), "where Len(q) = 0 and i = 1 and n = 0 and q = <<>>"],
  ["the variables in calls and quantifiers", act("Calls"), "q = <<>> and n = 0"],
  ["a conditional in an operator", act("Conditional"), "ELSE TRUE, where n = 0 and q = <<>>"],
  ["the variables of a recursive operator", act("Search"), "Has(2), where q = <<>>"],
  ["a conjunct about the next state", act("Primed"), "p < 1, where p = 1"],
  ["a guard in a branch that the next state selects", act("Branch"), "q # <<>>, where q = <<>>"],
  ["the conjunct before an undefined guard", act("Unreached"), "n' < 0, where n' = 1"],
  ["an action in a wrapper", act("Put", { v: 1 }), "n > 0, where n = 0"],
  ["only the instance with the arguments", act("Fixed", { v: 2 }), "n = 8, where n = 0"],
  ["other instances", act("Fixed", { v: 3 }), "the spec passes v = 1 or v = 2"],
  ["only the computed argument that differs", act("Sum", { a: 1, total: 5 }), "the spec passes total = 1"],
  ["an infinite domain", act("Pair", { a: 1, b: 2 }), "a > b, where a = 1 and b = 2"],
  ["a huge domain", act("Wait", { t: 4 }), "t < n, where t = 4 and n = 0"],
  ["a value outside a huge domain", act("Wait", { t: 3 }), "3 is not in {x \\in 0..2000000000 : x % 2 = 0}"],
  ["an undefined domain", act("Pop", { v: 1 }), "q # <<>>, where q = <<>>"],
  [
    "an invariant",
    act("Set", { v: 4 }),
    "Small: in the next state, this condition is false: n # k + 2, where n = 4",
  ],
  [
    "an action property",
    act("Set", { v: -6 }),
    "Grows: this condition is false: n' > n - 3 * k, where n' = -6",
  ],
  ["a negated property", act("Set", { v: 6 }), "Never: in the next state, this condition is false: ~(n = 6)"],
  [
    "a conjunct of the specification",
    act("Set", { v: 9 }),
    "Spec: in the next state, this condition is false: n # 9",
  ],
  [
    "a predicate",
    act("Set", { v: 1 }, { where: { Rises: { by: 2 } } }),
    "n' - n = by, where n' - n = 1",
    "Rises(by = 2)",
  ],
  [
    "a definition",
    act("Set", { v: 1 }, { state: { Double: 3 } }),
    "Double: the spec expects 2, the trace has 3",
  ],
  [
    "an operator that is undefined before the step",
    act("Set", { v: 2 }, { state: { Inverse: { "#at": [[8, 5]] } } }),
    "Inverse[8]: the spec expects 4, the trace has 5",
  ],
];

describe("the reasons for a divergence", () => {
  let reports: Reports;
  beforeAll(async () => {
    reports = await explain(Object.fromEntries(REASON_CASES.map(([name, event]) => [name, [event]])), {
      module: REASONS,
      cfg: "SPECIFICATION Spec\nINVARIANT Small\nPROPERTIES Grows Never",
    });
  });

  test.for(REASON_CASES)("name %s", ([name, , ...texts]) => {
    expect(divergenceOf(reports, name).why.map((reason) => formatReason(reason))).toEqual(
      texts.map((text): unknown => expect.stringContaining(text)),
    );
  });

  test.for([
    ["a named conjunction", "Both(i)"],
    ["an operator of a LET", "Far(1)"],
    ["a conjunct about the next state", "Low(n')"],
    ["the conjunct before an undefined guard"],
    ["an action in a wrapper"],
    ["a recursive operator"],
  ])("list the calls below the action for %s", ([name = "", ...expected]) => {
    const calls = divergenceOf(reports, name).why.flatMap(
      (reason) => ("calls" in reason && reason.calls) || [],
    );
    expect(calls.map(({ expression }) => expression)).toEqual(expected);
  });

  test("count the conjuncts that hold, including those of named formulas and wrappers", () => {
    expect(divergenceOf(reports, "a named conjunction").why).toMatchObject([{ held: 1 }]);
    expect(divergenceOf(reports, "an action in a wrapper").why).toMatchObject([{ held: 2 }]);
  });
});

const STEPS = String.raw`EXTENDS Integers, TLC
CONSTANT Nobody
VARIABLES n, sealed, names
Sets == <<1..200000, SUBSET (-3..9), [1..7 -> {"a \" b", "c", "d", "e"}], [k : 1..80, v : {TRUE} \X (1..80)],
          {0 :> <<>> @@ 2 :> <<Nobody>>} \X {[k |-> {}]} \X (1..6000)>>
Fill == sealed /\ names' = Sets /\ UNCHANGED <<n, sealed>>
Check == sealed /\ names = Sets /\ n = 100 /\ UNCHANGED <<n, sealed, names>>
Start == n = 0 /\ n' = 1 /\ UNCHANGED <<sealed, names>>
Tick == n \in 1..5 /\ n' = n + 1 /\ UNCHANGED <<sealed, names>>
Seal == sealed' = ~sealed /\ UNCHANGED <<n, names>>
Late == n = 6 /\ n' = 7 /\ UNCHANGED <<sealed, names>>
Open == n' = 9 /\ UNCHANGED <<sealed, names>>
Know(s) == names = {} /\ names' = s /\ UNCHANGED <<n, sealed>>
Pick(x) == ~sealed /\ names # {} /\ x = (CHOOSE y \in names : TRUE) /\ UNCHANGED <<n, sealed, names>>
At(k) == n > 1 /\ k < 0 /\ UNCHANGED <<n, sealed, names>>
Stop == n = 100 /\ UNCHANGED <<n, sealed, names>>
Init == n = 0 /\ sealed = FALSE /\ names = {}
Next == Fill \/ Check \/ At(6 \div (n - 1)) \/ Start \/ Tick \/ Seal \/ Late \/ Open \/ Stop \/ (\E s \in SUBSET STRING : Know(s)) \/ \E x \in names : Pick(x)
StaysShut == [](sealed => [](n # 9))
NoJump == [][sealed => n' # 9]_n`;

describe("the enabled steps are those that the search can take", () => {
  const [start, stop, seal] = [act("Start"), act("Stop"), act("Seal")];
  const know = act("Know", { s: { "#set": ["a", "b"] } });
  const CASES: readonly (readonly [string, Log, string])[] = [
    ["after silent steps beyond the default bound", [start, stop], "Late Open Seal Tick"],
    ["without silent steps", [start, { ...stop, silent: [] }], "Open Seal Tick"],
    [
      "within an event's own rules",
      [start, { ...stop, silent: [{ action: "Tick", times: [0, 4] }] }],
      "Open Seal Tick",
    ],
    ["with a monitor", [seal, seal, start, stop], "Late Seal Tick"],
    ["with an open choice", [know, stop], "Open Pick(a) Pick(b) Seal Start"],
    ["after the first choice", [know, act("Pick", { x: "a" }), stop], "Open Pick(a) Seal Start"],
    ["after the other choice", [know, act("Pick", { x: "b" }), stop], "Open Pick(b) Seal Start"],
  ];
  const options = {
    module: STEPS,
    cfg: "CONSTANT Nobody = Nobody\nPROPERTIES StaysShut NoJump",
    declarations: { silent: ["Tick"] },
  };
  let reports: Reports;
  beforeAll(async () => {
    const traces = Object.fromEntries(CASES.map(([name, events]) => [name, events]));
    reports = await explain(
      {
        ...traces,
        sealed: [seal, stop],
        large: [seal, act("Fill"), act("Check")],
        other: [start, act("At", { k: 7 })],
      },
      options,
    );
  });
  const namesOf = ({ enabled }: Divergence): string =>
    enabled
      .map(({ action, args: { x } }) => (typeof x === "string" ? `${action}(${x})` : action))
      .toSorted()
      .join(" ");

  test.each(CASES)("%s", (name, _, names) => {
    expect(namesOf(divergenceOf(reports, name))).toBe(names);
  });

  test("and the others name every property that they violate", () => {
    const { forbidden, incomplete } = divergenceOf(reports, "sealed");
    expect(forbidden).toEqual([{ action: "Open", args: {}, violates: ["NoJump", "StaysShut"] }]);
    expect(incomplete).toMatchObject([{ what: "enabled" }]);
  });

  test("in a state with sets that are too large to list, which also has its reasons", () => {
    const divergence = divergenceOf(reports, "large");
    expect(divergence.why).toMatchObject([{ conjunct: "n = 100" }]);
    expect(namesOf(divergence)).toBe("Fill Seal Start");
  });

  test("and an argument that is undefined in one state does not hide its values in the others", () => {
    expect(divergenceOf(reports, "other").why).toMatchObject([
      { message: expect.stringContaining("the spec passes k = 6 or k = 3") as unknown },
      { conjunct: "n > 1" },
    ]);
  });

  test("in a later segment", { tags: "nightly" }, async () => {
    const events = [know, seal, seal, act("Pick", { x: "b" }), stop];
    const inSegments = await explain({ events }, { ...options, segmentEvents: 2 });
    expect(namesOf(divergenceOf(inSegments, "events"))).toBe("Pick(b) Seal Start");
  });
});
