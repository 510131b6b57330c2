import { describe, expect, it } from "vitest";
import { installedToolchain as found } from "../fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { TlcJob } from "../job.ts";
import { classifyRun } from "../outcome.ts";
import { probeUnpatched } from "../probe.ts";
import { parseStatistics } from "../statistics.ts";
import { type Toolchain } from "../toolchain.ts";
import { checkModule, isOldBuild, patched, unpatched } from "./fixtures/checkModule.ts";

const root = directoryForSuite();

const check = async (body: string, cfg: string, toolchain = patched(), options: Partial<TlcJob> = {}) =>
  classifyRun(await checkModule(root, body, cfg, { toolchain, ...options }));

/** Checks that a formula is true. `inner` is an action of an instance whose variables have clashing names. */
const evaluate = (formula: string, inner: string, toolchain?: Toolchain) =>
  check(
    `---- MODULE Inner ----
VARIABLES a, p
IsNew(e) == e = a'
Enabled == ENABLED (a' = 1 /\\ p' = 2 /\\ ${inner})
====
VARIABLES p, q
I == INSTANCE Inner WITH a <- p, p <- q
Pairs(v) == [e \\in {1} \\X {1, 2} |-> v]
Init == p = 0 /\\ q = 0
Next == UNCHANGED <<p, q>>
Holds == ${formula}`,
    "INIT Init NEXT Next INVARIANT Holds",
    toolchain,
  );

const FORMULAS = [
  "Tail([[i \\in 1..3 |-> p] EXCEPT ![2] = 7])[1] = 7",
  "SubSeq([[i \\in 1..3 |-> p] EXCEPT ![2] = 7, ![3] = @ + 1], 2, 3)[2] = 1",
  "Append([[i \\in 1..3 |-> p] EXCEPT ![1] = 7], 1)[1] = 7",
  "([[i \\in 1..3 |-> <<p>>] EXCEPT ![1][1] = 7] \\o <<<<1>>>>)[1][1] = 7",
  "Head([[i \\in 1..3 |-> <<p>>] EXCEPT ![1] = <<7>>])[1] = 7",
  "SelectSeq([[i \\in 1..3 |-> p] EXCEPT ![2] = 7], LAMBDA e : TRUE)[2] = 7",
  "LET f[i \\in 1..2] == IF i = 1 THEN p ELSE f[i - 1] IN Tail([f EXCEPT ![2] = 7]) = <<7>>",
  "\\E f \\in {[Pairs(p) EXCEPT ![1, 1] = 5]} : LET g == [f EXCEPT ![1, 2] = 6] IN f # g /\\ g[1, 1] = 5",
  "LET f == [[r |-> Pairs(p)] EXCEPT !.r[1, 1] = 5] g == [f EXCEPT !.r[1, 2] = 6] IN f # g /\\ g.r[1, 1] = 5",
  "LET f == (2 :> p) @@ (1 :> 7) IN PrintT(f) /\\ f[1] = 7",
  "[{} -> Nat] = [{} -> {p}] /\\ [Nat -> {}] = [{p} -> {}] /\\ [{} -> {}] # [{p} -> {}]",
  "[{p} -> [a : Nat, b : {}]] = [{p + 1} -> Nat \\X {}]",
  "IsFiniteSet([{} -> Nat]) /\\ IsFiniteSet([Nat -> {}]) /\\ IsFiniteSet([Nat -> {p}]) /\\ ~IsFiniteSet([Nat -> {0, 1}])",
  "IsFiniteSet([a : Nat, b : {}]) /\\ IsFiniteSet(Nat \\X {}) /\\ ~IsFiniteSet([a : Nat]) /\\ ~IsFiniteSet(Nat \\X {p})",
  "IsFiniteSet(Seq({})) /\\ ~IsFiniteSet(Seq({p})) /\\ ~IsFiniteSet(Seq([{} -> {}]))",
].map((formula) => [formula, "TRUE"] as const);

const ENABLED_ACTIONS = [
  "SelectSeq(<<1>>, LAMBDA e : e = a') = <<1>>",
  "SelectSeq(<<1>>, IsNew) = <<1>>",
  "SelectSeq(<<1>>, LAMBDA e : e = a)' = <<1>>",
  "SortSeq(<<2, 1>>, LAMBDA l, r : l = a') = <<1, 2>>",
  "BagOfAll(LAMBDA e : a', SetToBag({0})) = SetToBag({1})",
].map((action) => ["I!Enabled", action] as const);

/** Without the patch, TLC drops the disjuncts of the negated property that stand for its second half. */
const LARGE_PROPERTY = `VARIABLE x
Spec == x = 0 /\\ [][x' = 1 - x]_x
Live == <>[](x < 2) /\\ \\E i \\in 1..32 : <>[](x > i) /\\ []<>(x > i)`;

/** The last disjunct delays the first worker, so that the second one finishes the successor state first. */
const OVERTAKEN_WORKER = `VARIABLE door
Init == door = "shut"
Next == door' \\in {"shut", "open"} \\/ (door = "shut" /\\ ~(\\A i \\in 1..1000000 : i > 0) /\\ UNCHANGED door)
OpensOnce == [](door = "open" => [](door = "shut" => [](door = "shut")))`;

const checkWithTwoWorkers = (toolchain: Toolchain) =>
  check(OVERTAKEN_WORKER, "INIT Init NEXT Next PROPERTY OpensOnce", toolchain, { workers: 2 });

/** The properties hold, because their constant parts are false. The last one does not. */
const CONSTANT_PROPERTIES = `VARIABLE x
Size == 1
Spec == x = 0 /\\ [][x' = 1 - x]_x
Guarded == (Size > 1 ~> x = 2) /\\ <>(Size = 1) /\\ [](Size > 1 => <>(x = 2))
Violated == Size = 1 ~> x = 2`;

const checkProperty = async (name: string, toolchain?: Toolchain) =>
  (await check(CONSTANT_PROPERTIES, `SPECIFICATION Spec PROPERTY ${name}`, toolchain)).kind;

/** Only the first worker's value is in the initial states. Each step is slow, so that both workers take some. */
const RANDOM_CONSTANT = `VARIABLES x, n
Chosen == {RandomElement(1..1000000)}
Init == x \\in Chosen /\\ n \\in 1..50
Next == (\\A i \\in 1..20000 : i > 0) /\\ x' \\in Chosen /\\ n' = n
Stays == [][FALSE]_x`;

const checkRandomConstant = async (toolchain: Toolchain) =>
  (await check(RANDOM_CONSTANT, "INIT Init NEXT Next PROPERTY Stays", toolchain, { workers: 2 })).kind;

/** Each way in which all workers get one large, unsorted set. The invariant or the property finds its corruption. */
const SHARED_SETS = [
  ["a bound symbol", "Next == \\E s \\in {Block(Size)} : Take(s)"],
  ["the domain of a function", "Next == \\E f \\in {Block(Size) :> 1} : \\E s \\in DOMAIN f : Take(s)"],
  [
    "a lazy set",
    "TakeAll(S) == x = {} /\\ S = S /\\ Take(UNION UNION S)\nNext == TakeAll({s \\in SUBSET {Block(Size)} : s # {}})",
  ],
  [
    "a lazy function",
    "At(f) == x = {} /\\ f = f /\\ Take(f[{}])\nNext == At([s \\in SUBSET {} |-> Block(Size)])",
  ],
  ["a register", "ASSUME TLCSet(1, Block(Size))\nNext == Take(TLCGet(1))"],
] as const;

const checkSharedSet = async (next: string, toolchain: Toolchain) => {
  const body = `VARIABLES n, x
Size == 3000
Block(size) == {size - i : i \\in 0..(size - 1)}
Init == n \\in 1..40 /\\ x = {}
Take(s) == x = {} /\\ x' = s /\\ n' = n
Whole == x = {} \\/ x = 1..Size
${next}`;
  const run = await checkModule(root, body, "INIT Init NEXT Next INVARIANT Whole", { toolchain, workers: 4 });
  return [classifyRun(run).kind, parseStatistics(run).distinct];
};

/** The search stops at the first successor of 1. Its other successor cannot be computed. */
const BROKEN_BRANCH = `VARIABLE x
Init == x = 0
Step == x < 2 /\\ (x' = x + 1 \\/ (x = 1 /\\ x' = Head(<<>>)))
Next == Step
Low == x < 2`;

const checkBrokenBranch = (toolchain: Toolchain) =>
  check(BROKEN_BRANCH, "INIT Init NEXT Next INVARIANT Low", toolchain);

const RANDOM_OVERRIDES = `CONSTANTS Direct, Derived
VARIABLE x
Drawn == RandomElement(1..1000000)
Other == RandomElement(1..1000000)
Sum == Direct + Other
Replaced == 0
Copy == Derived
Init == x = <<Direct, Derived, Replaced>>
Next == x' = <<Direct, Derived, Replaced>>
Agree == x = <<Drawn, Drawn + Other, Other>> /\\ Copy = Sum`;

const checkRandomOverrides = async (toolchain: Toolchain, workers = 1) => {
  const cfg =
    "CONSTANTS Derived <- Sum Direct <- Drawn Replaced <- Other INIT Init NEXT Next INVARIANT Agree";
  return (await check(RANDOM_OVERRIDES, cfg, toolchain, { workers })).kind;
};

const checkArity = (parameters: string, toolchain?: Toolchain) =>
  check(
    `---- MODULE Inner ----\nCONSTANT C(_)\nD == C(0)\n====\nC(${parameters}) == a\nINSTANCE Inner\nASSUME D = 0`,
    "",
    toolchain,
  );

const K_SUBSET_FACTS = [
  "kSubset(2, 1..4) = Pairs /\\ Pairs = kSubset(2, 1..4)",
  "kSubset(1, 1..4) # kSubset(2, 1..4) /\\ SUBSET (1..4) # kSubset(2, 1..4) /\\ kSubset(2, 1..4) # SUBSET (1..4)",
  "Cardinality({SUBSET (1..4), kSubset(2, 1..4), Pairs}) = 2",
  "{kSubset(1, 1..4), kSubset(2, 1..4)} = {Pairs, {{e} : e \\in 1..4}}",
  "ToString(kSubset(1, 1..7)) = ToString({{e} : e \\in 1..7})",
  "1..10 \\in kSubset(10, 1..40)",
];

const hasCommunityModules = found.ok && found.value.jar.support.modules.includes("FiniteSetsExt");

describe("the patches for TLC's bugs", () => {
  it.each([...FORMULAS, ...ENABLED_ACTIONS])("%s holds, with %s", async (formula, inner) => {
    expect(await evaluate(formula, inner)).toEqual({ kind: "finished" });
  });

  // The upstream fix for #1407 makes this an error.
  it.runIf(isOldBuild)("compare sets of functions whose range cannot be listed", async () => {
    const formula = "[{p} -> Nat \\ {0}] # [{p + 1} -> Nat \\ {0}]";
    expect(await evaluate(formula, "TRUE")).toEqual({ kind: "finished" });
  });

  it.runIf(isOldBuild).each([...FORMULAS, ...ENABLED_ACTIONS])(
    "%s needs them, with %s",
    { tags: "nightly" },
    async (formula, inner) => {
      expect((await evaluate(formula, inner, unpatched())).kind).toMatch(/violated|evaluation/);
    },
  );

  it("find a liveness violation if workers finish states out of order", { tags: "slow" }, async () => {
    expect(await checkWithTwoWorkers(patched())).toMatchObject({
      kind: "violated",
      violationKind: "property",
    });
  });

  it.runIf(found.ok && found.value.jar.support.patchedIssues.includes(971))(
    "are needed for that violation",
    { tags: "nightly", retry: 2 },
    async () => {
      expect(await checkWithTwoWorkers(unpatched())).toEqual({ kind: "finished" });
    },
  );

  it("respect the constant parts of a liveness property", async () => {
    expect([await checkProperty("Guarded"), await checkProperty("Violated")]).toEqual([
      "finished",
      "violated",
    ]);
  });

  it("give all workers the same value of a random constant", { tags: "slow" }, async () => {
    expect(await checkRandomConstant(patched())).toBe("finished");
  });

  it("keep the counterexample of a random initial state", async () => {
    const body =
      "VARIABLE x\nLast == {1}\nInit == x = -RandomElement(2..1000000)\nNext == x' \\in Last\nHolds == x < 0";
    expect(await check(body, "INIT Init NEXT Next INVARIANT Holds", patched(), { workers: 2 })).toMatchObject(
      {
        kind: "violated",
        states: { length: 2 },
      },
    );
  });

  it.runIf(isOldBuild)(
    "are needed for constant parts and random constants",
    { tags: "nightly", retry: 2 },
    async () => {
      expect(await checkProperty("Guarded", unpatched())).toBe("violated");
      expect(await checkRandomConstant(unpatched())).toBe("violated");
    },
  );

  it("keep workers from sorting one set at the same time", async () => {
    expect(await checkSharedSet(SHARED_SETS[0][1], patched())).toEqual(["finished", 80]);
  });

  it.each(SHARED_SETS)(
    "protect a set that workers share through %s",
    { tags: "nightly", repeats: 4 },
    async (_, next) => {
      expect(await checkSharedSet(next, patched())).toEqual(["finished", 80]);
    },
  );

  it("print the last step of a counterexample although another branch fails", async () => {
    expect(await checkBrokenBranch(patched())).toMatchObject({
      name: "Low",
      states: [{}, {}, { action: "Step", values: [["x", "2"]] }],
    });
  });

  it("report a counterexample whose last step cannot be computed again, without its first states", async () => {
    const body =
      "VARIABLE x\nASSUME TLCSet(1, 0)\nInit == x = 0\nNext == TLCSet(1, TLCGet(1) + 1) /\\ x' = TLCGet(1)\nZero == x = 0";
    expect(await check(body, "INIT Init NEXT Next INVARIANT Zero")).toMatchObject({
      name: "Zero",
      states: [],
      printFailure: expect.stringContaining("Failed to recover") as string,
    });
  });

  it("give a name one value if the cfg replaces it with a random definition", async () => {
    expect([await checkRandomOverrides(patched()), await checkRandomOverrides(patched(), 2)]).toEqual([
      "finished",
      "finished",
    ]);
  });

  it("refuse an implicit substitution with another number of parameters", async () => {
    expect(await checkArity("a")).toEqual({ kind: "finished" });
    expect(await checkArity("a, b")).toMatchObject({
      problems: [{ message: expect.stringContaining("arity 1") as string }],
    });
  });

  it("ignore SYMMETRY for liveness properties, and only for those", async () => {
    const body = `CONSTANT S
VARIABLE x
Swaps == Permutations(S)
Next == x' \\in S \\ {x}
Spec == x \\in S /\\ [][Next]_x /\\ WF_x(Next)
Visits == \\A s \\in S : []<>(x = s)
Settles == \\E s \\in S : <>[](x = s)
Moves == [][x' # x]_x`;
    const results = [];
    for (const property of ["Visits", "Settles", "Moves"]) {
      const run = await checkModule(
        root,
        body,
        `CONSTANT S = {a, b} SPECIFICATION Spec SYMMETRY Swaps PROPERTY ${property}`,
      );
      results.push(`${classifyRun(run).kind} ${parseStatistics(run).distinct}`);
    }
    expect(results).toEqual(["finished 2", "violated 2", "finished 1"]);
  });

  it("refuse a cfg that TLC cannot read to its end", async () => {
    expect(await check(BROKEN_BRANCH, "INIT Init NEXT Next\n? INVARIANT Low")).toMatchObject({
      problems: [{ code: "CFG032", line: 2, message: "the cfg contains a character that TLC cannot read" }],
    });
  });

  it.runIf(hasCommunityModules).each(K_SUBSET_FACTS)("make %s true", async (formula) => {
    const body = `INSTANCE FiniteSetsExt\nPairs == {s \\in SUBSET (1..4) : Cardinality(s) = 2}\nASSUME ${formula}`;
    expect(await check(body, "")).toEqual({ kind: "finished" });
  });

  it.runIf(isOldBuild)("are needed for that step, name and substitution", { tags: "nightly" }, async () => {
    expect(await checkBrokenBranch(unpatched())).toMatchObject({ name: "Low", states: { length: 2 } });
    expect(await checkRandomOverrides(unpatched())).toBe("violated");
    expect(await checkArity("a, b", unpatched())).toEqual({ kind: "finished" });
  });

  it("refuse a property whose normal form overflows", { tags: "nightly" }, async () => {
    // TLC first counts to 2^32, which needs the JVM's optimizing compiler.
    expect(
      await check(LARGE_PROPERTY, "SPECIFICATION Spec PROPERTY Live", patched(), { isShortRun: false }),
    ).toMatchObject({
      problems: [{ code: "SPC038" }],
    });
  });

  it.runIf(isOldBuild)(
    "are needed for the bugs of the probe, and for the overflow",
    { tags: "nightly" },
    async () => {
      const { java, jar } = patched();
      expect(await probeUnpatched(jar, { java, env: process.env })).toEqual([
        1145,
        1302,
        726,
        725,
        1407,
        1515,
        1532,
        "ec64e6925",
        899,
      ]);
      expect(await check(LARGE_PROPERTY, "SPECIFICATION Spec PROPERTY Live", unpatched())).toEqual({
        kind: "finished",
      });
    },
  );
});
