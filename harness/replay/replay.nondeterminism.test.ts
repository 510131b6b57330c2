import { describe, expect, it } from "vitest";
import { coverGraph } from "./graph/cover.ts";
import { createLabel, indexGraph } from "./graph/stateGraph.ts";
import { int } from "../spec/values/value.ts";
import type { StepResult, ReplayDriver, SpecStep } from "./driver.ts";
import { replayGraph } from "./replay.ts";
import { replayPath } from "./replayPath.ts";
import type { ReplayReport } from "./replayReport.ts";

// In the spec, Throw leads from 0 to 1, 2 or 3, and Back leads from each of these to 0.

const edges = [1, 2, 3].flatMap((to) => [
  { from: 0, to, label: 0 },
  { from: to, to: 0, label: 1 },
]);
const graph = indexGraph({
  states: 4,
  initial: [0],
  beyond: 0,
  cutLabels: () => [],
  labels: [createLabel("Throw", {}), createLabel("Back", {})],
  from: Int32Array.from(edges, ({ from }) => from),
  to: Int32Array.from(edges, ({ to }) => to),
  label: Int32Array.from(edges, ({ label }) => label),
  stateOf: (state) => new Map([["n", int(state)]]),
});

const takenResult = (world: number, { action, args }: SpecStep): StepResult<number> => ({
  kind: "taken",
  world,
  action,
  args,
});

/** Returns a driver whose Throw can lead to any of the given numbers. */
const dice = (...numbers: readonly number[]): ReplayDriver<number> => ({
  initial: () => 0,
  perform: () => {
    throw new Error("perform must not be called if the driver has outcomes");
  },
  outcomes: (world, step) => {
    if (step.action === "Throw") return world === 0 ? numbers.map((number) => takenResult(number, step)) : [];
    return world === 0 ? [{ kind: "refused", reason: "already at 0" }] : [takenResult(0, step)];
  },
  project: (world) => new Map([["n", int(world)]]),
  deviations: [],
});

const replay = (driver: ReplayDriver<number>): ReplayReport => replayGraph(graph, coverGraph(graph), driver);

describe("a nondeterministic implementation", () => {
  it("conforms if its outcomes are exactly those that the spec allows", () => {
    expect(replay(dice(1, 2, 3))).toMatchObject({ verdict: "conforms", edgesCovered: 6, warnings: [] });
  });

  it("diverges if it has an outcome that the spec does not allow", () => {
    const report = replay(dice(1, 2, 3, 0));
    expect(report.verdict).toBe("diverges");
    expect(report.failuresTotal).toBe(3);
    expect(report.failures).toMatchObject([
      {
        count: 3,
        shortest: ["Throw"],
        why: [
          { kind: "outcome", reason: expect.stringContaining("not among the spec's 3 outcomes") as string },
          { kind: "state", path: "n", logged: "0" },
        ],
      },
    ]);
  });

  it("is inconclusive if it never takes some edges", () => {
    const report = replay(dice(1, 2));
    expect(report).toMatchObject({
      verdict: "inconclusive",
      edgesCovered: 4,
      unobserved: { edges: 1, chosen: 0, actions: { Throw: 1 } },
      failures: [],
    });
    expect(report.warnings).toMatchObject([{ code: "INC081" }]);
    expect(report.warnings[0]?.message).toContain("1 edge (1 of Throw)");
    expect(report.warnings[0]?.message).toContain("1 edge beyond");
  });

  it("still conforms if the action is listed in `chooses`", () => {
    const report = replay({ ...dice(1, 2), chooses: new Set(["Throw"]) });
    expect(report).toMatchObject({ verdict: "conforms", unobserved: { edges: 1, chosen: 1 } });
    expect(report.warnings).toMatchObject([{ code: "VAC021" }]);
    expect(replay({ ...dice(1, 2), chooses: new Set(["Back"]) }).verdict).toBe("inconclusive");
  });

  it("diverges if it never takes an enabled step", () => {
    const report = replay(dice());
    expect(report.failures[0]?.why).toEqual([{ kind: "refused", reason: "the driver returned no outcomes" }]);
    expect(replay({ ...dice(), chooses: new Set(["Throw", "Back"]) }).verdict).toBe("diverges");
  });

  it("may reject an enabled step in some of its outcomes", () => {
    const base = dice(1, 2, 3);
    const sometimesRejects: ReplayDriver<number> = {
      ...base,
      outcomes: (world, step) => [
        { kind: "refused", reason: "busy" },
        ...(base.outcomes?.(world, step) ?? []),
      ],
    };
    expect(replay(sometimesRejects).verdict).toBe("conforms");
  });

  it("must reject a disabled action in every outcome", () => {
    const performsDisabled: ReplayDriver<number> = {
      ...dice(1, 2, 3),
      outcomes: (world, step) =>
        step.action === "Throw" && world === 2
          ? [{ kind: "refused", reason: "no" }, takenResult(3, step)]
          : (dice(1, 2, 3).outcomes?.(world, step) ?? []),
    };
    const report = replay(performsDisabled);
    expect(report.failures.map(({ why }) => why[0]?.kind)).toEqual(["forbidden"]);
  });
});

it("suggests `chooses` if the implementation produces an allowed outcome other than the requested one", () => {
  const hints = (outcome: number): readonly boolean[] => {
    const perform: ReplayDriver<number>["perform"] = (world, step) =>
      step.after === undefined
        ? { kind: "refused", reason: "no" }
        : takenResult(world === 0 ? outcome : 0, step);
    const { failures } = replayGraph(graph, coverGraph(graph), { ...dice(), outcomes: undefined, perform });
    return failures.map(({ why }) => JSON.stringify(why).includes("add Throw to the driver's `chooses`"));
  };
  expect([hints(1), hints(7)]).toEqual([[true], [false]]);
});

describe("a choice that the driver does not report", () => {
  // Draw picks a secret. After Wait, Show reveals it, and Peek is enabled only if it is 2.
  const states = [
    [0, 0],
    [1, 1],
    [1, 2],
    [2, 1],
    [2, 2],
    [11, 1],
    [12, 2],
  ] as const;
  const actions = ["Draw", "Wait", "Show", "Peek"];
  const steps = [
    [0, 1, 0],
    [0, 2, 0],
    [1, 3, 1],
    [2, 4, 1],
    [3, 5, 2],
    [4, 6, 2],
    [4, 4, 3],
  ] as const;
  const toState = ([n, secret]: readonly [number, number]) =>
    new Map([
      ["n", int(n)],
      ["secret", int(secret)],
    ]);
  const secrets = indexGraph({
    states: states.length,
    initial: [0],
    beyond: 0,
    cutLabels: () => [],
    labels: actions.map((action) => createLabel(action, {})),
    from: Int32Array.from(steps, ([from]) => from),
    to: Int32Array.from(steps, ([, to]) => to),
    label: Int32Array.from(steps, ([, , label]) => label),
    stateOf: (state) => toState(states[state] ?? [0, 0]),
  });
  const driverFor = (shown: number, mayPeek: boolean): ReplayDriver<number> => ({
    initial: () => 0,
    perform: (n, step) => {
      const targets: Record<string, number | undefined> = {
        Draw0: 1,
        Wait1: 2,
        Show2: 10 + shown,
        Peek2: mayPeek ? 2 : undefined,
      };
      const next = targets[`${step.action}${n}`];
      return next === undefined ? { kind: "refused", reason: "no" } : takenResult(next, step);
    },
    project: (n) => new Map([["n", int(n)]]),
    chooses: new Set(["Draw"]),
    deviations: [],
  });
  const test = (driver: ReplayDriver<number>, tested = secrets) =>
    replayGraph(tested, coverGraph(tested), driver);

  it.each([
    [1, false],
    [2, true],
  ])("is no difference if the secret is %d", (secret, mayPeek) => {
    const driver = driverFor(secret, mayPeek);
    expect(test(driver)).toMatchObject({
      verdict: "inconclusive",
      failures: [],
      warnings: [{ code: "INC096" }],
    });
  });

  it("does not excuse what no choice explains", () => {
    expect(test(driverFor(3, false)).verdict).toBe("diverges");
    // Peek shows that the secret is 2.
    const path = { start: 0, edges: [1, 3, 6, 5], disabledStep: null };
    expect(replayPath({ graph: secrets, driver: driverFor(1, true) }, path).verdict).toBe("diverges");
  });

  it("is not the implementation's to make without `chooses`", () => {
    expect(test({ ...driverFor(2, true), chooses: new Set() }).verdict).toBe("diverges");
  });

  it("may have left the constraint", () => {
    const cut = { ...secrets, cutLabels: (state: number) => (state === 0 ? [0] : []) };
    expect(test(driverFor(3, false), cut).verdict).toBe("inconclusive");
  });
});
