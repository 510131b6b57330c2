import { isDeepStrictEqual } from "node:util";
import { describe, expect, it } from "vitest";
import { createLabel, indexGraph, type StateGraph } from "../graph/stateGraph.ts";
import { int } from "../../spec/values/value.ts";
import type { ReplayDriver, SpecState, SpecStep } from "../driver.ts";
import { pathText } from "../pathText.ts";
import { randomReport } from "./randomReport.ts";
import { runRandomWalks, type RandomWalks } from "./randomWalks.ts";

// The spec is an elevator with five floors. Call leads from floor 0 to any other floor, and Idle does
// nothing.
const FLOORS = 5;
const labels = [
  createLabel("Up", {}),
  createLabel("Down", {}),
  createLabel("Idle", {}),
  createLabel("Call", {}),
];
const [UP, DOWN, IDLE, CALL] = [0, 1, 2, 3] as const;

interface Edge {
  readonly from: number;
  readonly to: number;
  readonly label: number;
}

const floors = Array.from({ length: FLOORS }, (_, floor) => floor);

const liftEdges: readonly Edge[] = floors.flatMap((from) => [
  ...(from + 1 < FLOORS ? [{ from, to: from + 1, label: UP }] : []),
  ...(from > 0 ? [{ from, to: from - 1, label: DOWN }] : []),
  { from, to: from, label: IDLE },
  ...(from === 0 ? floors.filter((to) => to > 0).map((to) => ({ from, to, label: CALL })) : []),
]);

const graphOf = (edges: readonly Edge[], initial: readonly number[] = [0]): StateGraph =>
  indexGraph({
    states: FLOORS,
    initial,
    labels,
    beyond: 0,
    cutLabels: () => [],
    from: Int32Array.from(edges, ({ from }) => from),
    to: Int32Array.from(edges, ({ to }) => to),
    label: Int32Array.from(edges, ({ label }) => label),
    stateOf: (state) => new Map([["floor", int(state)]]),
  });

const lift = graphOf(liftEdges);

const move = (floor: number, action: string): number | null => {
  if (action === "Idle") return floor;
  if (action === "Up") return floor + 1 < FLOORS ? floor + 1 : null;
  if (action === "Down") return floor > 0 ? floor - 1 : null;
  return floor === 0 ? 3 : null;
};

/** Returns a driver that moves as `moves` specifies. By default, Call always goes to the third floor. */
const driverOf = (moves = move): ReplayDriver<number> => ({
  initial: (state) => {
    const floor = state.get("floor");
    return floor?.kind === "int" ? Number(floor.value) : -1;
  },
  perform: (floor, { action, args }) => {
    const next = moves(floor, action);
    return next === null ? { kind: "refused", reason: "no" } : { kind: "taken", world: next, action, args };
  },
  project: (floor) => new Map([["floor", int(floor)]]),
  deviations: [],
});

const stuckAtTop = driverOf((floor, action) =>
  floor === 3 && action === "Up" ? floor : move(floor, action),
);

const textOf = ({ difference }: RandomWalks): string => {
  if (difference === null) return "none";
  return pathText(lift, difference.shortest.path);
};

const walk = (driver: ReplayDriver<number>, options: Partial<Parameters<typeof runRandomWalks>[2]> = {}) =>
  runRandomWalks(lift, driver, { walks: 60, length: 40, seed: 1, ...options });

describe("runRandomWalks", () => {
  it("takes long random walks, follows the implementation's choices, and accepts a correct implementation", async () => {
    const result = await walk(driverOf());
    expect(result).toMatchObject({
      walks: 60,
      difference: null,
      stopped: null,
      labelsTaken: 4,
      statesSeen: 5,
      open: 0,
    });
    expect(result.steps).toBeGreaterThan(600);
    expect(result.longest).toBeGreaterThan(30);
    // Only one of the four Call edges is taken, because the implementation always picks the same floor.
    expect(result.edgesTaken).toBe(liftEdges.length - 3);
    expect(result.asked.refused).toBeGreaterThan(60);
  });

  it("depends only on the seed", async () => {
    expect(await walk(driverOf(), { seed: 7 })).toEqual(await walk(driverOf(), { seed: 7 }));
    expect(await walk(driverOf(), { seed: 7 })).not.toEqual(await walk(driverOf(), { seed: 8 }));
  });

  it("shrinks a failing walk until no step can be dropped", async () => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const text = textOf(await walk(stuckAtTop, { seed }));
      expect(["Call#3 > Up", "Up > Up > Up > Up"]).toContain(text);
    }
  });

  it("shrinks a failure that depends on earlier steps, keeping the cycle that causes it", async () => {
    const wearsOut: ReplayDriver<{ readonly floor: number; readonly descents: number }> = {
      initial: () => ({ floor: 0, descents: 0 }),
      perform: ({ floor, descents }, { action, args }) => {
        const next = action === "Idle" && descents >= 3 ? null : move(floor, action);
        if (next === null) return { kind: "refused", reason: "no" };
        const world = { floor: next, descents: descents + Number(action === "Down") };
        return { kind: "taken", world, action, args };
      },
      project: ({ floor }) => new Map([["floor", int(floor)]]),
      deviations: [],
    };
    for (const seed of [1, 2, 3, 4, 5])
      expect(textOf(await runRandomWalks(lift, wearsOut, { walks: 60, length: 40, seed }))).toBe(
        "Call#3 > Down > Down > Down > Idle",
      );
  });

  it("checks the driver's own properties in an outcome that was not requested", async () => {
    const driver = { ...driverOf(), violations: (floor: number) => (floor === 3 ? ["overloaded"] : []) };
    const result = await walk(driver, { length: 1 });
    expect(textOf(result)).toBe("Call#3");
    expect(result.difference?.shortest.reasons).toEqual([{ kind: "promise", reason: "overloaded" }]);
  });

  it("rejects an outcome that no edge allows, even next to an allowed one", async () => {
    const driver = driverOf();
    const outcomes: typeof driver.outcomes = (floor, step) => [
      driver.perform(floor, step),
      ...(step.action === "Call" && floor === 0 ? [{ ...step, kind: "taken", world: 7 } as const] : []),
    ];
    expect(textOf(await walk({ ...driver, outcomes }))).toMatch(/^Call#\d$/);
  });

  it("announces each request before it makes it", async () => {
    const driver = driverOf();
    const announced: (string | undefined)[] = [];
    const made: string[] = [];
    await walk(
      {
        ...driver,
        prefetch: (requests) => {
          const [next] = requests();
          if (next && "step" in next) announced.push(next.step.action);
        },
        perform: (floor, step) => (made.push(step.action), driver.perform(floor, step)),
      },
      { walks: 5 },
    );
    expect(made.length).toBeGreaterThan(200);
    expect(announced).toEqual(made);
  });

  it("reproduces a failure from the reported seed and number of walks", async () => {
    const rareBug = driverOf((floor, action) => (floor === 4 && action === "Down" ? 2 : move(floor, action)));
    const first = await walk(rareBug, { walks: 400, length: 8, seed: 11 });
    const { difference } = first;
    if (difference === null) throw new Error("not found");
    const { seed, walks } = difference;
    const repeated = await walk(rareBug, { walks, length: 8, seed });
    expect(repeated.difference).toMatchObject({
      seed,
      walks,
      shrinks: difference.shrinks,
    });
    expect(textOf(repeated)).toBe(textOf(first));
  });

  it("tests disabled actions", async () => {
    const wrapsAround = driverOf((floor, action) =>
      floor === 4 && action === "Up" ? 0 : move(floor, action),
    );
    const result = await walk(wrapsAround);
    expect(result.difference?.shortest.path.disabledStep).not.toBeNull();
    expect(["Call#3 > Up > Up", "Up > Up > Up > Up > Up"]).toContain(textOf(result));
  });

  it("reports a wrong initial state, and starts from each of several initial states", async () => {
    const wrongStart = { ...driverOf(), initial: () => 1 };
    expect((await walk(wrongStart)).difference?.shortest.path).toMatchObject({
      edges: [],
      disabledStep: null,
    });
    const twoInitialStates = graphOf(liftEdges, [1, 4]);
    const result = await runRandomWalks(twoInitialStates, driverOf(), { walks: 50, length: 1, seed: 1 });
    expect(result.statesSeen).toBeGreaterThan(3);
    expect(result.difference).toBeNull();
  });

  it("does not report a driver's exception as a difference", async () => {
    const throwingDriver = driverOf((floor, action) => {
      if (action === "Up") throw new TypeError("a bug");
      return move(floor, action);
    });
    await expect(walk(throwingDriver)).rejects.toThrow("a bug");
  });

  it("stops on abort or timeout, and takes no walks in a graph without initial states", async () => {
    expect(await walk(driverOf(), { signal: AbortSignal.abort() })).toMatchObject({
      walks: 0,
      stopped: "aborted",
    });
    expect(await walk(driverOf(), { timeoutSeconds: -1 })).toMatchObject({ walks: 0, stopped: "timeout" });
    const emptyGraph = graphOf([], []);
    const result = await runRandomWalks(emptyGraph, driverOf(), { walks: 5, length: 5, seed: 1 });
    expect(result).toMatchObject({ walks: 0, steps: 0 });
  });
});

describe("randomReport", () => {
  const reportOf = async (driver: ReplayDriver<number>, overrides = {}) => {
    const options = { walks: 60, length: 40, seed: 1, ...overrides };
    const commands = {
      repeatWalks: ({ walks, seed }: { walks: number; seed: number }) => `again ${walks} ${seed}`,
      replayPath: (path: string) => `follow ${path}`,
    };
    return randomReport(lift, await runRandomWalks(lift, driver, options), {
      options,
      commands,
      durationMs: 1,
    });
  };

  it("reports the path, the seed, the number of the walk and two commands for a failure", async () => {
    const report = await reportOf(stuckAtTop);
    expect(report.verdict).toBe("diverges");
    const [failure] = report.failures;
    expect(failure?.path.at(-1)).toBe("Up");
    expect(failure?.why).toEqual([{ kind: "state", path: "floor", expected: "4", logged: "3" }]);
    expect(failure?.command).toMatch(/^again \d+ 1$/);
    expect(failure?.follow).toBe(
      `follow ${failure?.path.length === 2 ? "Call#3 > Up" : "Up > Up > Up > Up"}`,
    );
    expect(failure?.fastCheck).toMatchObject({ seed: 1 });
    expect(failure?.fastCheck.path).toMatch(/^\d+(:\d+)*$/);
  });

  it("conforms only if all walks were completed", async () => {
    expect((await reportOf(driverOf())).verdict).toBe("conforms");
    const stopped = await reportOf(driverOf(), { signal: AbortSignal.abort() });
    expect(stopped).toMatchObject({ verdict: "inconclusive", warnings: [{ code: "INC092" }] });
  });
});

it("reports a crash even though the step succeeds when a different outcome is requested", async () => {
  const driver = driverOf();
  const crashes = ["the process exited"];
  const perform: typeof driver.perform = (floor, step) => {
    const reason = step.action === "Call" && floor === 0 && !isThird(step) ? crashes.pop() : undefined;
    return reason === undefined ? driver.perform(floor, step) : { kind: "failed", reason };
  };
  const isThird = ({ after }: SpecStep): boolean => isDeepStrictEqual(after?.get("floor"), int(3));
  const { difference } = await runRandomWalks(
    lift,
    { ...driver, perform },
    { walks: 50, length: 20, seed: 1 },
  );
  expect(difference).toMatchObject({ shortest: { reasons: [{ kind: "failed" }] } });
});

describe("a walk through a step with a state-dependent argument", () => {
  // Take(n) leads from 0 to n, for n = 1 or 2.
  const steps = [1, 2].map((n) => createLabel("Take", { n: int(n) }, ["n"]));
  const graph = indexGraph({
    states: 3,
    initial: [0],
    labels: [createLabel("Take", {}, ["n"])],
    beyond: 0,
    cutLabels: () => [],
    from: Int32Array.of(0, 0),
    to: Int32Array.of(1, 2),
    label: Int32Array.of(0, 0),
    chosenSteps: { steps, byEdge: Int32Array.of(0, 1) },
    stateOf: (state) => new Map([["floor", int(state)]]),
  });

  /** Returns the kinds of the reasons why the walks fail. `take` returns null to reject the step. */
  const failuresOf = async (take: (n: number) => number | null, chooses: readonly string[] = []) => {
    const perform: ReplayDriver<number>["perform"] = (floor, { action, args }) => {
      const world = floor === 0 && args["n"]?.kind === "int" ? take(Number(args["n"].value)) : null;
      return world === null ? { kind: "refused", reason: "no" } : { kind: "taken", world, action, args };
    };
    const driver = { ...driverOf(), perform, chooses: new Set(chooses) };
    const { difference } = await runRandomWalks(graph, driver, { walks: 20, length: 2, seed: 1 });
    return difference?.shortest.reasons.map(({ kind }) => kind) ?? [];
  };

  it("accepts an implementation that chooses the argument", async () => {
    expect(await failuresOf(() => 2)).toEqual([]);
    expect(await failuresOf((n) => 3 - n, ["Take"])).toEqual([]);
  });

  it("rejects an implementation that confuses the arguments", async () => {
    expect(await failuresOf((n) => 3 - n)).toEqual(["state"]);
  });

  it.each([[], ["Take"]])("fails if one enabled step is rejected, as in every mode", async (...chooses) => {
    expect(await failuresOf((n) => (n === 1 ? null : n), chooses)).toEqual(["refused"]);
  });
});

it("does not guess the unreported part of an outcome that was not requested", async () => {
  // Call leads to 1, 2 or 3, and only 3 allows Idle. The driver reports only whether the floor is above 1.
  const graph = {
    ...graphOf([...[1, 2, 3].map((to) => ({ from: 0, to, label: CALL })), { from: 3, to: 3, label: IDLE }]),
    stateOf: (floor: number) => new Map([["floor", int(floor)] as const, ["zone", int(Math.min(floor, 2))]]),
  };
  const driver: ReplayDriver<number> = {
    ...driverOf(),
    perform: (floor, step) => {
      const { action, args, after }: SpecStep & { readonly after?: SpecState } = step;
      if (action !== (floor === 0 ? "Call" : floor === 3 ? "Idle" : ""))
        return { kind: "refused", reason: "no" };
      // Floor 1 is closed, so the implementation goes to 3 instead.
      return { kind: "taken", world: isDeepStrictEqual(after?.get("floor"), int(2)) ? 2 : 3, action, args };
    },
    project: (floor) => new Map([["zone", int(Math.min(floor, 2))]]),
  };
  expect((await runRandomWalks(graph, driver, { walks: 50, length: 20, seed: 1 })).difference).toBeNull();
});
