import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { toolchain } from "../check/fixtures/validate.ts";
import { buildGraph, type BuiltGraph } from "./graph/graph.ts";
import { loadSpec } from "../spec/load/loadSpec.ts";
import { fn, int, model, record, sameValue, set, string, type TlaValue } from "../spec/values/value.ts";
import type { StepResult, ReplayDriver, SpecState, SpecStep } from "./driver.ts";
import { replayGraph } from "./replay.ts";
import type { ReplayReport } from "./replayReport.ts";
import { SHARED_MEMORY_MIB } from "../tlc/fixtures/installedToolchain.ts";

const SPECS = path.join(import.meta.dirname, "graph", "fixtures", "specs");
const root = directoryForSuite();

const buildPoolGraph = async (): Promise<BuiltGraph> => {
  if (!toolchain.ok) throw new Error("no toolchain");
  const limits = { memoryMiB: SHARED_MEMORY_MIB, jobs: 1, timeoutSeconds: 60 };
  const session = { ...limits, toolchain: toolchain.value, runDir: root, progress: () => undefined };
  const [specFile, cfgFile] = [path.join(SPECS, "Pool.tla"), path.join(SPECS, "Pool.cfg")];
  const spec = await loadSpec({ specFile, cfgFile, ...session });
  const graph = spec.ok ? await buildGraph(spec.value, session) : spec;
  if (!graph.ok) throw new Error(JSON.stringify(graph.problems));
  return graph.value;
};

/** An implementation of fixtures/specs/Pool.tla. */
interface Pool {
  readonly level: number;
  readonly note: string;
  readonly pool: readonly number[];
  readonly owners: Readonly<Record<string, boolean>>;
}

const numberOf = (value: TlaValue | undefined): number => (value?.kind === "int" ? Number(value.value) : NaN);
const textOf = (value: TlaValue | undefined): string => (value?.kind === "string" ? value.value : "");
const nameOf = (value: TlaValue | undefined): string => (value?.kind === "model" ? value.name : "");

/** Returns the pool after a step, or null if the step is not enabled. */
const effect = (pool: Pool, { action, args, before, after }: SpecStep): Pool | null => {
  const raise = (by: number): Pool => ({
    ...pool,
    level: pool.level + by,
    owners: { ...pool.owners, [nameOf(args["w"])]: true },
  });
  switch (action) {
    case "Raise": {
      const by = numberOf(args["by"]);
      return by === 2 || pool.level >= 0 ? raise(by) : null;
    }
    case "Lift":
      return raise(2);
    case "Say":
      return pool.level === 1 ? { ...pool, note: textOf(args["text"]) } : null;
    case "Take": {
      // The spec chooses the element. Take the one that is missing in the next state, or any element if there
      // is no next state.
      const element = pool.pool.find((k) => after === undefined || !isInPool(k, after));
      if (pool.note === "" || element === undefined || !isInPool(element, before)) return null;
      return { ...pool, pool: pool.pool.filter((k) => k !== element) };
    }
    case "Swap":
      return pool.pool.join() === "1" ? { ...pool, pool: [2] } : null;
    case "Idle":
      return pool.level === 0 ? pool : null;
    default:
      return null;
  }
};

const isInPool = (k: number, state: SpecState): boolean => {
  const pool = state.get("pool");
  return pool?.kind === "set" && pool.elements.some((element) => sameValue(element, int(k)));
};

const PAGE = "a page that is rather long, so that the book does not fit into one line";

const project = ({ level, note, pool, owners }: Pool): SpecState =>
  new Map([
    ["level", int(level)],
    ["note", string(note)],
    ["pool", set(pool.map(int))],
    [
      "book",
      fn(
        Object.entries(owners).map(([name, owned]) => [
          model(name),
          record([
            ["owner", model(owned ? name : "Nobody")],
            ["page", string(PAGE)],
          ]),
        ]),
      ),
    ],
  ]);

const driver = (applyStep: (pool: Pool, step: SpecStep) => Pool | null = effect): ReplayDriver<Pool> => ({
  initial: (state) => ({
    level: numberOf(state.get("level")),
    note: "",
    pool: [1, 2],
    owners: { Ann: false, Bob: false },
  }),
  perform: (pool, step): StepResult<Pool> => {
    const world = applyStep(pool, step);
    return world === null
      ? { kind: "refused", reason: "not enabled" }
      : { kind: "taken", world, action: step.action, args: step.args };
  },
  project,
  deviations: [],
});

const poolGraph = toolchain.ok ? await buildPoolGraph() : null;

const replay = (applyStep?: Parameters<typeof driver>[0]): ReplayReport => {
  if (poolGraph === null) throw new Error("no toolchain");
  return replayGraph(poolGraph.graph, poolGraph.cover, driver(applyStep));
};

describe("replayGraph on a graph built by TLC", () => {
  it("conforms for a correct implementation", () => {
    const report = replay();
    expect(report.failures).toEqual([]);
    expect(report).toMatchObject({
      verdict: "conforms",
      states: 110,
      edges: 590,
      edgesCovered: 590,
      compared: ["level", "note", "pool", "book"],
    });
    expect(report.negative.pairs).toBeGreaterThan(0);
    expect(report.negative.checked).toBe(report.negative.pairs);
    for (const { edges, covered } of Object.values(report.actions)) {
      expect(edges).toBeGreaterThan(0);
      expect(covered).toBe(edges);
    }
  });

  it("detects a string that loses its backslash", () => {
    const report = replay((pool, step) => {
      const after = effect(pool, step);
      return after === null ? null : { ...after, note: after.note.replace("\\slash", "slash") };
    });
    expect(report.verdict).toBe("diverges");
    expect(report.failures[0]?.why).toEqual([
      {
        kind: "state",
        path: "note",
        expected: '"back\\\\slash /\\\\ x = 1"',
        logged: '"backslash /\\\\ x = 1"',
      },
    ]);
  });

  it("detects a step that is wrongly taken at a negative level", () => {
    const report = replay((pool, step) =>
      effect(step.action === "Raise" ? { ...pool, level: 0 } : pool, step),
    );
    expect(report.verdict).toBe("diverges");
    expect(report.failures[0]).toMatchObject({ step: 1 });
  });
});
