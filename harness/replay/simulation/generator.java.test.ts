import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { Result } from "../../../traces/problem.ts";
import { toolchain } from "../../check/fixtures/validate.ts";
import { packageFile } from "../../common/files.ts";
import { loadSpec } from "../../spec/load/loadSpec.ts";
import { canonicalText } from "../../spec/values/value.ts";
import type { SpecState } from "../driver.ts";
import { buildGraph } from "../graph/graph.ts";
import { atEdge, edgesFrom, labelOf, stepOf } from "../graph/stateGraph.ts";
import { prefixOf, requestedSteps, stateAt, statesOf, type Behaviour } from "./behaviour.ts";
import { withGenerator, type BehaviourGenerator } from "./generator.ts";
import { integersIn } from "./sampledChoices.ts";
import { SHARED_MEMORY_MIB } from "../../tlc/fixtures/installedToolchain.ts";

const root = directoryForSuite();

const NIGHTLY = { tags: "nightly" };

const unwrap = <T>(result: Result<T>): T => {
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

const open = async (name: string) => {
  const base = path.resolve(packageFile("harness", "replay"), name);
  const session = {
    memoryMiB: SHARED_MEMORY_MIB,
    jobs: 2,
    timeoutSeconds: 60,
    seed: 1,
    progress: () => undefined,
    toolchain: unwrap(toolchain),
    runDir: mkdtempSync(path.join(root, "run-")),
  };
  const spec = unwrap(await loadSpec({ specFile: `${base}.tla`, cfgFile: `${base}.cfg`, ...session }));
  const use = async <R>(callback: (generator: BehaviourGenerator) => Promise<R>, settings = {}) =>
    unwrap(await withGenerator(spec, { ...session, ...settings }, callback));
  return { spec, session, use };
};

const openCounter = (definitions: string, cfg = "", init = "n = 0") => {
  const base = path.join(mkdtempSync(path.join(root, "spec-")), "Counter");
  writeFileSync(
    `${base}.tla`,
    `---- MODULE Counter ----\nEXTENDS Integers, TLC\nVARIABLE n\nInit == ${init}\n${definitions}\n====`,
  );
  writeFileSync(`${base}.cfg`, `INIT Init NEXT Next ${cfg}`);
  return open(base);
};

const walks =
  (count: number, length: number, expansionRate = 1) =>
  ({ walk }: BehaviourGenerator) =>
    Promise.all(
      Array.from({ length: count }, (_, index) => walk({ number: index + 1, length, expansionRate })),
    );

const textOf = (state: SpecState) =>
  [...state]
    .map(([name, value]) => `${name} = ${canonicalText(value)}`)
    .sort()
    .join();

const edgesOf = (behaviour: Behaviour) =>
  behaviour.transitions.map(
    ({ step, target }, index) =>
      `${textOf(stateAt(behaviour, index).values)} ${step.named.text} ${textOf(target.values)}`,
  );

/** Compares walks, and repaired fragments of them, with the graph of TLC's exhaustive search. */
const compareWithGraph = async (name: string) => {
  const { spec, session, use } = await open(name);
  const { graph } = unwrap(await buildGraph(spec, session));
  const stateTexts = Array.from({ length: graph.states }, (_, state) => textOf(graph.stateOf(state)));
  const edges = new Set(
    Array.from(
      graph.from,
      (from, edge) => `${stateTexts[from]} ${stepOf(graph, edge).text} ${stateTexts[atEdge(graph.to, edge)]}`,
    ),
  );
  await use(async (generator) => {
    const behaviours = await walks(1000, 16)(generator);
    const taken = new Set(behaviours.flatMap(edgesOf));
    expect([...taken].filter((edge) => !edges.has(edge))).toEqual([]);
    expect(taken.size).toBeGreaterThan(0.9 * Math.min(edges.size, 1000));
    for (const [text, { outgoing }] of new Map(
      behaviours.flatMap(statesOf).map((state) => [textOf(state.values), state]),
    )) {
      const state = stateTexts.indexOf(text);
      const labels = [
        ...edgesFrom(graph, state).map((edge) => atEdge(graph.label, edge)),
        ...graph.cutLabels(state),
      ];
      expect(new Set(outgoing.map(({ step }) => generator.model.labels[step.label]?.text))).toEqual(
        new Set(labels.map((label) => labelOf(graph, label).text)),
      );
    }
    for (const [seed, behaviour] of behaviours.slice(0, 40).entries()) {
      const steps = requestedSteps(behaviour);
      expect(edgesOf(await generator.follow({ from: behaviour.start.values, steps }))).toEqual(
        edgesOf(behaviour),
      );
      const from = prefixOf(behaviour, 2);
      expect(edgesOf(await generator.follow({ from, steps: steps.slice(2) }))).toEqual(
        edgesOf(behaviour).slice(2),
      );
      const repaired = await generator.follow({
        from,
        steps: steps.toReversed(),
        approximate: { seed, tolerance: 2, maxLength: 9 },
      });
      expect(edgesOf(repaired).filter((edge) => !edges.has(edge))).toEqual([]);
    }
  });
};

describe("the generator", () => {
  test("agrees with the state graph despite constraints, odd strings and a spec that prints", () =>
    compareWithGraph("simulation/fixtures/Lift"));

  test.each([
    "fixtures/corpus/Odd",
    "fixtures/corpus/Corners",
    "graph/fixtures/specs/Post",
    "graph/fixtures/specs/Inbox",
    "simulation/fixtures/Growing",
  ])("agrees with the state graph of %s", NIGHTLY, compareWithGraph);

  test("depends on the seed, but not on the threads or the detail", NIGHTLY, async () => {
    const { use } = await open("simulation/fixtures/Lift");
    const expected = (await use(walks(50, 12))).map(edgesOf);
    expect((await use(walks(50, 12, 0), { jobs: 1 })).map(edgesOf)).toEqual(expected);
    expect((await use(walks(50, 12), { seed: 2 })).map(edgesOf)).not.toEqual(expected);
  });

  test("evaluates the invariants in every state", NIGHTLY, async () => {
    const states = (await (await open("simulation/fixtures/Lift")).use(walks(50, 12, 0))).flatMap(statesOf);
    expect(states.some(({ violated }) => violated.length > 0)).toBe(true);
    for (const { values, violated } of states)
      expect(violated).toEqual(textOf(values).includes("floor = 3") ? ["Never"] : []);
  });

  test("backtracks out of states that the constraint makes dead ends", NIGHTLY, async () => {
    const { use } = await openCounter(
      "Up == n >= 0 /\\ n' = n + 1\nTrap == n' = IF n < 0 THEN n - 1 ELSE -1\nNext == Up \\/ Trap\nLow == n > -4",
      "CONSTRAINT Low",
    );
    const ends = (await use(walks(40, 100))).map(({ end }) => end);
    expect(ends.filter((end) => end === "complete").length).toBeGreaterThanOrEqual(30);
    expect(ends).toContain("constraint");
  });

  test("reaches a state that uniform choices reach once in a billion attempts", NIGHTLY, async () => {
    const { use } = await openCounter(
      "Up == n' = n + 1\nReset == n' = 0\nNext == Up \\/ Reset\nSmall == n < 30",
      "INVARIANT Small",
    );
    expect((await use(walks(100, 40))).flatMap(statesOf).flatMap(({ violated }) => violated)).toContain(
      "Small",
    );
  });

  test("counts levels across the parts of a behaviour", NIGHTLY, async () => {
    const { use } = await openCounter(
      'Next == n\' = n + 1\nShort == TLCGet("level") <= 6',
      "CONSTRAINT Short",
    );
    const rest = await use(async ({ walk }) =>
      walk({ number: 1, length: 9, after: await walk({ number: 1, length: 3 }) }),
    );
    expect([rest.end, textOf(stateAt(rest).values)]).toEqual(["constraint", "n = 5"]);
  });

  test("continues after an evaluation error, but calls no step disabled there", NIGHTLY, async () => {
    const { use } = await openCounter(
      "Up == n' = n + 1\nBad == n = 2 /\\ n' = 1 \\div (n - 2)\nNext == Up \\/ Bad",
    );
    const behaviour = await use(({ walk }) => walk({ number: 1, length: 3, expansionRate: 1 }));
    expect(behaviour.error).toMatchObject({ operator: "Bad", state: { n: "2" } });
    expect(statesOf(behaviour).map(({ isExpanded }) => isExpanded)).toEqual([true, true, false, true]);
  });
});

/** For each action: its definition, and a test of its steps. */
const SAMPLED: Readonly<Record<string, readonly [string, (from: bigint, to: bigint) => boolean]>> = {
  Assign: ["n' \\in Int", () => true],
  Positive: ["\\E k \\in Nat \\ {0} : IF k = k THEN Set(n, k) ELSE FALSE", (_, to) => to > 0n],
  Even: [
    "\\E k \\in {j \\in 1..2000000000 : j % 2 = 0} : n' = k",
    (_, to) => to % 2n === 0n && to > 0n && to <= 2e9,
  ],
  Gap: [
    "n' \\in (-1..2000000000) \\ (0..1999999990)",
    (_, to) => to === -1n || (to > 1999999990n && to <= 2e9),
  ],
  Less: ["IF n > 1 THEN \\E k \\in 1..n : n' = n - k ELSE FALSE", (from, to) => to >= 0n && to < from],
  Pair: ["\\E <<a, b>> \\in Nat \\X {3, 6} : n' = a * b", (_, to) => to >= 0n && to % 3n === 0n],
  Both: ["\\E a, b \\in Nat : a < b /\\ n' = b - a", (_, to) => to > 0n],
  Sum: ["\\E f \\in [{1, 2} -> 0..2^64] : n' = f[1] + f[2]", (_, to) => to >= 0n && to <= 2n ** 65n],
  Union: ["n' \\in (2^80..2^90) \\cup {7}", (_, to) => to === 7n || (to >= 2n ** 80n && to <= 2n ** 90n)],
  Exact: ["\\E k \\in Nat : k = 123456789012 /\\ n' = k", (_, to) => to === 123456789012n],
};

const openSampled = () => {
  const actions = Object.entries(SAMPLED).map(([name, [body]]) => `${name} == ${body}`);
  const next = `Next == ${Object.keys(SAMPLED).join(" \\/ ")}`;
  return openCounter(["Set(v, e) == v' = e", ...actions, next].join("\n"), "", "\\E k \\in Nat : n = 3 * k");
};

const numberIn = ({ values }: { readonly values: SpecState }): bigint =>
  [...values.values()].flatMap(integersIn)[0] ?? 0n;

describe("sampled choices", () => {
  test(
    "give only steps of the spec, reach the usual limits, and can be followed again",
    { tags: "slow" },
    async () => {
      const { use } = await openSampled();
      await use(async (generator) => {
        const behaviours = await walks(20, 10)(generator);
        const steps = behaviours
          .flatMap(statesOf)
          .flatMap((state) =>
            state.outgoing.map(
              ({ step, target }) => [step.named.action, numberIn(state), numberIn(target)] as const,
            ),
          );
        expect(steps.filter(([action, from, to]) => SAMPLED[action]?.[1](from, to) !== true)).toEqual([]);
        expect(new Set(steps.map(([action]) => action))).toEqual(new Set(Object.keys(SAMPLED)));
        const assigned = new Set(steps.flatMap(([action, , to]) => (action === "Assign" ? to : [])));
        const limits = [0n, -1n, 2n ** 31n, 2n ** 53n + 1n, 2n ** 64n];
        expect(limits.filter((limit) => !assigned.has(limit))).toEqual([]);
        expect(new Set(behaviours.map(({ start }) => numberIn(start))).size).toBeGreaterThan(10);
        for (const behaviour of behaviours) {
          const { values: from, samples: initialSamples } = behaviour.start;
          const followed = await generator.follow({ from, initialSamples, steps: requestedSteps(behaviour) });
          expect(edgesOf(followed)).toEqual(edgesOf(behaviour));
        }
      });
    },
  );

  test("can always exceed the numbers in the state", NIGHTLY, async () => {
    const { use } = await openCounter("Next == \\E t \\in Nat : t > n /\\ n' = t", "", "n = 2^300");
    const behaviours = await use(walks(5, 30));
    expect(behaviours.map(({ transitions }) => transitions.length)).toEqual([30, 30, 30, 30, 30]);
  });

  test("depend on the seed, but not on the threads or the detail", NIGHTLY, async () => {
    const { use } = await openSampled();
    const expected = (await use(walks(20, 10))).map(edgesOf);
    expect((await use(walks(20, 10, 0), { jobs: 1 })).map(edgesOf)).toEqual(expected);
    expect((await use(walks(20, 10), { seed: 2 })).map(edgesOf)).not.toEqual(expected);
  });

  test.each([
    "(\\E k \\in Nat : n = 2 * k) /\\ n' = 1",
    "n' = 1 /\\ ~\\E k \\in Nat : k < n",
    "n' = 1 /\\ \\A k \\in Nat : k >= 0",
    "ENABLED Pick /\\ n' = 1",
    "n' = IF \\E k \\in Nat : k = n THEN 1 ELSE 2",
  ])("do not replace the quantifier in %s", NIGHTLY, async (guarded) => {
    const { use } = await openCounter(`Pick == n' \\in Nat\nGuarded == ${guarded}\nNext == Pick \\/ Guarded`);
    const { error, start } = await use(({ walk }) => walk({ number: 1, length: 0 }));
    expect(error?.message).toMatch(/enumerable/);
    expect(start.isExpanded).toBe(false);
    expect(new Set(start.outgoing.map(({ step }) => step.named.action))).toEqual(new Set(["Pick"]));
  });

  test("leave a guard over a large interval exact, and call no state a deadlock", NIGHTLY, async () => {
    const { use } = await openCounter(
      "Square == (\\E k \\in 0..200000 : k * k = 19999899241) /\\ n = 0 /\\ n' = 1\n" +
        "Rare == n = 1 /\\ \\E k \\in Nat : k * k = 19999899241 /\\ n' = k\nNext == Square \\/ Rare",
    );
    const behaviour = await use(({ walk }) => walk({ number: 1, length: 5 }));
    expect([behaviour.end, edgesOf(behaviour)]).toEqual(["sampling", ["n = 0 Square n = 1"]]);
    expect(statesOf(behaviour).map(({ sampled }) => sampled)).toMatchObject([
      [],
      [{ action: "Rare", set: "Nat" }],
    ]);
  });

  test("do not hide the location of an evaluation error", NIGHTLY, async () => {
    const { use } = await openCounter(
      "Pick == n' \\in Nat\nBad == \\E k \\in Nat : n' = 1 \\div (k - k)\nNext == Pick \\/ Bad",
    );
    const { error } = await use(({ walk }) => walk({ number: 1, length: 0 }));
    expect(error).toMatchObject({ operator: "Bad", expression: "1 \\div (k - k)" });
  });
});

test("cached walks equal new ones, for each seed and after other walks", NIGHTLY, async () => {
  const { use } = await openCounter(
    "Up == \\E k \\in 1..9 : n' = n + k\nDown == n' = n - 1\nNext == Up \\/ Down",
  );
  const edges = async (count: number, settings: object) =>
    (await use(walks(count, 12), settings)).map(edgesOf);
  for (const seed of [1, 2]) {
    const expected = await edges(6, { seed });
    for (const count of [3, 6, 6])
      expect(await edges(count, { seed, cachesWalks: true })).toEqual(expected.slice(0, count));
  }
});

test("a walk has each transition once, with the branches of all its repetitions", async () => {
  const { use } = await openCounter(
    String.raw`Step == /\ \/ \E r \in 1..5 : r > n
           \/ n >= 0
        /\ n' \in {n + 1, n + 2}
Chosen == \E r \in 1..3 : n' = 0
Reset == n' = 0
Next == Step \/ Chosen \/ \E r \in 1..5 : r > 0 /\ Reset`,
  );
  const [behaviour] = await use(walks(1, 1));
  const outgoing = behaviour?.start.outgoing ?? [];
  const texts = outgoing.map(({ step, target }) => `${step.requested.text}: ${textOf(target.values)}`);
  expect(texts.toSorted()).toEqual([
    ...[1, 2, 3].map((r) => `Chosen(r = ${r}): n = 0`),
    ...["Reset: n = 0", "Step: n = 1", "Step: n = 2"],
  ]);
  const steps = outgoing.filter(({ step }) => step.named.action === "Step");
  expect(steps.map(({ branches }) => branches.length)).toEqual([2, 2]);
});
