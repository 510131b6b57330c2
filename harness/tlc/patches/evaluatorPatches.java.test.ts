import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { classifyRun } from "../outcome.ts";
import { parseStatistics } from "../statistics.ts";
import type { Toolchain } from "../toolchain.ts";
import { checkModule, isOldBuild, patched, unpatched } from "./fixtures/checkModule.ts";

const root = directoryForSuite();
const r = String.raw;

const DEFINITIONS = r`
---- MODULE Inner ----
EXTENDS Naturals
VARIABLES x, v
Can(action) == ENABLED action
Set(variable, value) == variable' = value
Big == [i \in Nat |-> x > i]
Differ == x' = x /\ v' = v + 1
Passed == Can(Differ)
Mixed == ~ENABLED (Set(v, 1) /\ v' = 2)
Remembered == ENABLED (LET next == v' IN v' \in {1, 2} /\ next = 2)
Applied == ENABLED (x' = 5 /\ Big'[4] = TRUE)
With(action) == ENABLED (x' = 1 /\ action)
Nested == ENABLED (v' = 1 /\ ENABLED (v' = 2 /\ v = 0))
Apply(Op(_)) == ENABLED Op(v)
Sum == x + v
====
VARIABLES x, y
I == INSTANCE Inner WITH x <- x, v <- x
Of(value) == INSTANCE Inner WITH x <- value, v <- value
Open == [[p \in {1} \X {1, 2} |-> TRUE] EXCEPT ![1, 2] = FALSE]
Table == [[i \in Nat |-> [ok |-> TRUE]] EXCEPT ![1].ok = FALSE]
Is == [i \in Nat |-> x = i]
Becomes == [i \in Nat |-> x' = i]
Choose(number) == x' \in 1..3 /\ number = 2 /\ y' = 0
Relay(number) == Choose(number + 0)
Begin(number) == x \in 1..3 /\ number = 2 /\ y = 0
Prepare(number) == Begin(number + 0)
Changes(subscript) == <<x' \in 0..1 /\ y' = 0>>_subscript
Stays(value) == value = 0 /\ ~ENABLED (x' = 1 /\ UNCHANGED (value + 0))
RECURSIVE AllZero(_)
AllZero(s) == IF s = <<>> THEN TRUE ELSE s[1] = 0 /\ AllZero(SubSeq(s, 2, Len(s)))
Zeros(count) == AllZero([i \in 1..count |-> 0] \o <<0>>)
Primed(value) == value'
Map(Op(_), value) == Op(value)
Update(f, Op(_)) == [f EXCEPT ![1] = Op(@)]
Step(condition) == x' = 1 /\ condition /\ y' = 0
`;

/** Returns the values of x in the initial states and their successors, or why there are none. */
const valuesOfX = async (init: string, next: string, toolchain = patched()) => {
  const body = r`${DEFINITIONS}
Init == ${init}
Next == y = 0 /\ x = 0 /\ (${next})
Show == PrintT(x)`;
  const run = await checkModule(root, body, "INIT Init NEXT Next INVARIANT Show", { toolchain });
  const outcome = classifyRun(run);
  return outcome.kind === "finished" ? run.printed.toSorted().join() : JSON.stringify(outcome);
};

type Case = readonly [init: string, next: string, values: string];

const ZERO = r`x = 0 /\ y = 0`;
const inNext = (action: string, values: string): Case => [ZERO, action, values];
const holds = (condition: string) => inNext(`Step((${condition}) = TRUE)`, "0,1");

/** An initial predicate, an action, and the values of x that TLA+ gives them. Plain TLC 1.7 gets each wrong. */
const CORRECTED: readonly Case[] = [
  inNext("Step(Open[1, 2])", "0"),
  inNext("Step([Open EXCEPT ![1, 1] = FALSE, ![1, 2] = TRUE][1, 1])", "0"),
  [r`x \in 1..2 /\ Open[1, x] /\ y = 0`, "FALSE", "1"],
  holds(r`~ENABLED (Open[1, 2] /\ x' = 1)`),
  inNext("Step(Is'[1])", "0,1"),
  inNext("Step(Is'[0])", "0"),
  holds(r`ENABLED (x' = 1 /\ Is'[1])`),
  inNext("Relay(x')", "0,2"),
  ["Prepare(x)", "FALSE", "2"],
  inNext("Changes(x)", "0,1"),
  holds("Stays(x)"),
  holds(r`{<<a, b>> \in {<<x, 1>>, <<x, 1, 2>>, <<x>>} : b = 1} = {<<0, 1>>}`),
  holds(r`{<<a, b>> \in {[i \in 1..2 |-> x + i]} : b = 2} = {<<1, 2>>}`),
  holds(r`\E t \in DOMAIN [a, b \in {x}, <<c, d>> \in {<<3, 4>>} |-> a] : t = <<0, 0, <<3, 4>>>>`),
  holds("[TLCEval(<<x, 2, 3>>) EXCEPT ![1] = 5] = <<5, 2, 3>>"),
  holds("I!Passed"),
  holds("I!Mixed"),
  holds("I!With(x' = 2)"),
];

/** The same for the forms that the patches must leave as they are, and for those that only other builds get wrong. */
const UNCHANGED: readonly Case[] = [
  holds(r`BagIn(2, [e \in {2} |-> x])`),
  inNext(r`Step(Open[1, 1] /\ Table[2].ok /\ ~Table[1].ok)`, "0,1"),
  inNext(r`Becomes[2] /\ y' = 0`, "0,2"),
  [r`Is[2] /\ y = 0`, "FALSE", "2"],
  // This would not end if each level of the recursion evaluated the arguments of all outer levels.
  inNext("Step(Zeros(60 * x'))", "0,1"),
  holds("ENABLED Becomes[1]"),
  holds("~I!Can(I!Differ)"),
  holds("I!Remembered"),
  holds("I!Applied"),
  holds("Of(x + 0)!Applied"),
  holds("I!Nested"),
  holds("[<<x>> EXCEPT ![1] = @ + x'] = <<1>>"),
  holds("[<<x>> EXCEPT ![1] = @ + 1]' = <<2>>"),
  holds("[<<x>> EXCEPT ![1] = @ + [<<x>> EXCEPT ![1] = @ + 1]'[1]] = <<2>>"),
  holds("[<<x>> EXCEPT ![1] = Of(@)!Sum] = <<0>>"),
  holds("Update(<<x>>, LAMBDA e : e + x') = <<1>>"),
];

const PRIMED_AT = [
  "[<<x>> EXCEPT ![1] = @']",
  "[<<x>> EXCEPT ![1] = UNCHANGED @]",
  "[<<x>> EXCEPT ![1] = [TRUE]_(@)]",
  "[<<x>> EXCEPT ![1] = LET old == @ IN old']",
  "[<<x>> EXCEPT ![1] = Primed(@ + 1)]",
  "[<<x>> EXCEPT ![1] = Map(Primed, @)]",
  "[<<x>> EXCEPT ![1] = Map(LAMBDA e : @' + e, 1)]",
  "[<<x>> EXCEPT ![1] = Of(@)!Differ]",
  "[<<x>> EXCEPT ![1] = LET J == INSTANCE Inner WITH x <- @, v <- @ IN J!Differ]",
  r`[<<{x}>> EXCEPT ![1] = {e \in @ : TRUE}']`,
  "[<<<<x>>>> EXCEPT ![1] = [@ EXCEPT ![1] = 2]']",
  "Update(<<x>>, Primed)",
];

describe("the patches for TLC's evaluator", () => {
  it.each([...CORRECTED, ...UNCHANGED])(
    "%s, and then %s, gives x the values %s",
    async (init, next, values) => {
      expect(await valuesOfX(init, next)).toBe(values);
    },
  );

  it.runIf(isOldBuild).each(CORRECTED)(
    "%s, and then %s, needs them",
    { tags: "nightly" },
    async (init, next, values) => {
      expect(await valuesOfX(init, next, unpatched())).not.toBe(values);
    },
  );

  it.each(PRIMED_AT)("refuse %s", async (expression) => {
    expect(await valuesOfX(ZERO, `Step(${expression} # <<>>)`)).toContain(
      "cannot evaluate @ in the next state",
    );
  });

  it("let the cfg override an action of an instance with one of the root module", async () => {
    const body = "VARIABLE x\nINSTANCE Ticker\nBounded == x < 2 /\\ x' = x + 1\nEnds == <>(x = 2)";
    const Ticker = r`EXTENDS Naturals
VARIABLE x
Tick == x' = x + 1
Spec == x = 0 /\ [][Tick]_x /\ WF_x(Tick)`;
    const cfg = "CONSTANT Tick <- [Ticker]Bounded SPECIFICATION Spec PROPERTY Ends";
    expect(classifyRun(await checkModule(root, body, cfg, { others: { Ticker } }))).toEqual({
      kind: "finished",
    });
  });

  it("refuse what TLA+ does not define, or TLC cannot tell apart", async () => {
    expect(await valuesOfX(ZERO, r`Step([<<a, b>> \in {<<x, 1, 2>>} |-> a] # <<>>)`)).toMatch(
      /a tuple of 2 names|does not match its formal parameter/,
    );
    expect(await valuesOfX(ZERO, "Step(I!Apply(LAMBDA e : e' = 1))")).toContain("primes its own parameter");
  });
});

/** More states than TLC's queue keeps in memory. */
const MANY = 20_000;

const explore = async (body: string, cfg: string, toolchain: Toolchain) => {
  const run = await checkModule(root, body, `INIT Init NEXT Next INVARIANT Holds ${cfg}`, { toolchain });
  return `${classifyRun(run).kind} ${parseStatistics(run).distinct}`;
};

const checkHiddenValues = (toolchain: Toolchain) =>
  explore(
    r`VARIABLES n, round, hidden
Sets == SUBSET {1, 2}
Lazy == <<{s \in Sets : n \in s}, [s \in Sets |-> n], Sets \ {{n}}, [{n} -> {1}], [a : {n}], {n} \X {1}, SUBSET {n}>>
Init == n \in 1..${MANY} /\ round = 0 /\ hidden = Lazy
Next == round = 0 /\ round' = 1 /\ UNCHANGED <<n, hidden>>
View == <<n, round>>
Holds == round = 1 => hidden = Lazy`,
    "VIEW View",
    toolchain,
  );

/** The two letters have the same low byte. */
const checkStrings = (count: number, toolchain: Toolchain) =>
  explore(
    r`VARIABLES n, text
Init == n \in 1..${count} /\ text \in {[key |-> "é"], [key |-> "ǩ"], "ǩ" :> "a", "é" :> "a"}
Next == UNCHANGED <<n, text>>
Holds == TRUE`,
    "",
    toolchain,
  );

describe("the patches for the states of a model", () => {
  it("tell strings apart by their whole characters", async () => {
    expect(await checkStrings(1, patched())).toBe("finished 4");
  });

  it("keep strings and lazy values on disk", { tags: "slow" }, async () => {
    expect(await checkStrings(MANY / 4, patched())).toBe(`finished ${MANY}`);
    expect(await checkHiddenValues(patched())).toBe(`finished ${2 * MANY}`);
  });

  it.runIf(isOldBuild)("are needed for that", { tags: "nightly" }, async () => {
    expect(await checkStrings(1, unpatched())).toBe("finished 2");
    expect(await checkHiddenValues(unpatched())).not.toMatch(/^finished/);
  });
});
