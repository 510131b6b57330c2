import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { Result } from "../../../traces/problem.ts";
import { toolchain } from "../../check/fixtures/validate.ts";
import { packageFile } from "../../files.ts";
import { loadSpec } from "../../spec/loadSpec.ts";
import { canonicalText } from "../../spec/value.ts";
import type { SpecState } from "../driver.ts";
import { buildGraph } from "../graph/graph.ts";
import { atEdge, edgesFrom, labelOf, stepOf } from "../graph/stateGraph.ts";
import { prefixOf, requestedSteps, stateAt, statesOf, type Behaviour } from "./behaviour.ts";
import { withGenerator, type BehaviourGenerator } from "./generator.ts";

const root = directoryForSuite();

const NIGHTLY = { tags: "nightly" };

const unwrap = <T>(result: Result<T>): T => {
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

const open = async (name: string) => {
  const base = path.resolve(packageFile("harness", "replay"), name);
  const session = {
    memoryMiB: 512,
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

const openCounter = (definitions: string, cfg = "") => {
  const base = path.join(mkdtempSync(path.join(root, "spec-")), "Counter");
  writeFileSync(
    `${base}.tla`,
    `---- MODULE Counter ----\nEXTENDS Integers, TLC\nVARIABLE n\nInit == n = 0\n${definitions}\n====`,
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

describe.skipIf(!toolchain.ok)("the generator", () => {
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
