import { describe, expect, it } from "vitest";
import { installedToolchain as found } from "../fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { TlcJob } from "../job.ts";
import { classifyRun } from "../outcome.ts";
import { probeUnpatched } from "../probe.ts";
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
  "[{p} -> [a : Nat, b : {}]] = [{p + 1} -> Nat \\X {}] /\\ [{p} -> Nat \\ {0}] # [{p + 1} -> Nat \\ {0}]",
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

describe("the patches for TLC's bugs", () => {
  it.each([...FORMULAS, ...ENABLED_ACTIONS])("%s holds, with %s", async (formula, inner) => {
    expect(await evaluate(formula, inner)).toEqual({ kind: "finished" });
  });

  it.runIf(isOldBuild).each([...FORMULAS, ...ENABLED_ACTIONS])(
    "%s needs them, with %s",
    { tags: "nightly" },
    async (formula, inner) => {
      expect((await evaluate(formula, inner, unpatched())).kind).toMatch(/violated|evaluation/);
    },
  );

  it("find a liveness violation if workers finish states out of order", async () => {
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

  it("give all workers the same value of a random constant", async () => {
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

  it("refuse a property whose normal form overflows", async () => {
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
      expect(await probeUnpatched(jar, { java, env: process.env })).toEqual([1145, 1302, 726, 725, 1407]);
      expect(await check(LARGE_PROPERTY, "SPECIFICATION Spec PROPERTY Live", unpatched())).toEqual({
        kind: "finished",
      });
    },
  );
});
