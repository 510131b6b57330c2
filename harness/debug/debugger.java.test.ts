import { mkdtemp, readdir, rm } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readTrace } from "../../traces/format/decode.ts";
import type { Result } from "../../traces/problem.ts";
import type { Trace } from "../../traces/format/trace.ts";
import {
  loadFixtureSpec,
  createTestSession,
  writeTraces,
  type Event,
  validateRunsToReport,
} from "../check/fixtures/validate.ts";
import { computeSpecStates } from "./counterexampleSteps.ts";
import { Debugger } from "./debugger.ts";
import type { State } from "./protocol.ts";

let directory = "";
const openDebuggers: Debugger[] = [];

const open = async (name: string, events: readonly Event[], idleMilliseconds?: number): Promise<Debugger> => {
  const runDir = path.join(directory, name);
  const spec = await loadFixtureSpec(name, runDir);
  const [file = ""] = await writeTraces([{ name, events }], name, path.join(runDir, "traces"));
  const { traces } = await validateRunsToReport([file], spec, {
    ...createTestSession(runDir),
    includeLikelyCauses: false,
  });
  const [trace, [report]] = [await readTrace(file), traces];
  if (!trace.ok || report === undefined) throw new Error(JSON.stringify(trace));
  const system = { options: { files: {}, values: {} }, hasDriver: false };
  const session = createTestSession(path.join(runDir, "queries"));
  const debug = new Debugger({ trace: trace.value, report }, spec, { session, system, idleMilliseconds });
  openDebuggers.push(debug);
  return debug;
};

const valueOf = <T>(result: Result<T>): T => {
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

const stateOf = (variables: State["variables"]): State => ({ variables, history: [] });

beforeAll(async () => {
  directory = await mkdtemp(path.join(os.tmpdir(), "conf-debug-"));
});

afterAll(async () => {
  await Promise.all(openDebuggers.map((debug) => debug.close()));
  await rm(directory, { recursive: true, force: true });
});

describe("the debugger on an underspecified trace", () => {
  let debug: Debugger;
  beforeAll(async () => {
    // The last value has a type that TLC cannot compare with the spec's.
    const events = [{ action: "Guess" }, { action: "Shuffle" }, { action: "Reveal", state: { shown: 13 } }];
    debug = await open("Hidden", [...events, { action: "Guess", state: { shown: "three" } }]);
  });

  test("lists all matching states, starting with those from which the trace continues", async () => {
    expect(debug.openedTrace.report).toMatchObject({ verdict: "diverges", matched: 3 });
    const statesAt = (position: number) => debug.states({ trace: 0, position });
    expect(valueOf(await statesAt(0)).states).toHaveLength(2);
    const { states, incompleteReason } = valueOf(await statesAt(2));
    expect(incompleteReason).toBeUndefined();
    expect(states).toHaveLength(3);
    expect(states[0]).toEqual(stateOf({ shown: "0", secret: "3" }));
    expect(valueOf(await statesAt(3)).states).toEqual([stateOf({ shown: "13", secret: "3" })]);
    expect(valueOf(await statesAt(4)).states).toEqual([]);
    expect(await statesAt(5)).toMatchObject({ ok: false, problems: [{ code: "USE064" }] });
  });

  test("returns the successor states of an event, or the reason why there are none", async () => {
    const [first = stateOf({})] = valueOf(await debug.states({ trace: 0, position: 1 })).states;
    const next = valueOf(await debug.next(first, { trace: 0, position: 1 }));
    expect(next.states.map(({ steps }) => steps.map(({ text }) => text))).toEqual([["Shuffle"], ["Shuffle"]]);
    expect(next.states[0]?.changes).toContainEqual({
      path: "shown",
      before: first.variables["shown"],
      after: "0",
    });
    const revealedState = stateOf({ shown: "13", secret: "3" });
    const { states, divergence } = valueOf(await debug.next(revealedState, { action: "Shuffle" }));
    expect(states).toEqual([]);
    expect(divergence?.why).toMatchObject([{ kind: "guard", conjunct: "shown < 10" }]);
    expect(await debug.next(revealedState, { action: "Shufle" })).toMatchObject({
      ok: false,
      problems: [{ code: "TRC040" }],
    });
  });

  test("validates an edited trace that includes steps of the spec", { tags: "nightly" }, async () => {
    const state = stateOf({ shown: "13", secret: "3" });
    const { steps } = valueOf(await debug.steps(state));
    expect(steps.map(({ text, after }) => `${text} ${after.variables["shown"] ?? ""}`)).toEqual([
      "Guess 1",
      "Guess 2",
      "Guess 3",
      "Reveal 13",
    ]);
    const events = debug.openedTrace.events.slice(0, 3).map(({ event }) => event);
    const validation = valueOf(
      await debug.validate([...events, ...steps.slice(0, 1), { action: "Shuffle" }]),
    );
    expect(validation).toMatchObject({ number: 1, report: { verdict: "conforms", matched: 5 } });
    expect(valueOf(await debug.states({ trace: 1, position: 4 })).states).toEqual([
      stateOf({ shown: "1", secret: "3" }),
    ]);
    expect(await debug.validate([{ state: { shwon: 1 } }])).toMatchObject({
      ok: false,
      problems: [{ code: "TRC042" }],
    });
  });
});

test("the debugger keeps one module loaded until it is idle", async () => {
  const debug = await open("Gate", [{ action: "Toggle" }, { action: "Add" }], 200);
  const loadedModules = () => readdir(path.join(directory, "Gate", "queries"));
  const [locked = stateOf({})] = valueOf(await debug.states({ trace: 0, position: 1 })).states;
  expect(valueOf(await debug.next(locked, { trace: 0, position: 1 })).states).toHaveLength(1);
  expect(await loadedModules()).toEqual(["query-1"]);
  await new Promise((resolve) => setTimeout(resolve, 300));
  expect(valueOf(await debug.states({ trace: 0, position: 2 })).states).toHaveLength(2);
  expect(await loadedModules()).toEqual(["query-1", "query-3"]);
});

test(
  "the debugger attributes no action to an initial state logged as the first event",
  { tags: "nightly" },
  async () => {
    const events = [{ state: { x: 0 } }, { action: "Up" }, { state: { x: 0 } }];
    const debug = await open("Light", events);
    const next = valueOf(await debug.next(stateOf({ x: "0" }), { trace: 0, position: 0 }));
    expect(next.states[0]).toMatchObject({ steps: [], changes: [] });
    const runDir = path.join(directory, "Light");
    const context = {
      spec: await loadFixtureSpec("Light", runDir),
      session: createTestSession(runDir),
      matched: 3,
    };
    const trace = {
      file: "",
      header: { spec: "Light" },
      events: debug.openedTrace.events,
    } as unknown as Trace;
    const states = await computeSpecStates(trace, context);
    expect(states?.events.map(({ event }) => event.action)).toEqual([undefined, "Up", "Reset"]);
  },
);

describe("the debugger on a spec whose steps can violate a property", { tags: "nightly" }, () => {
  const state = stateOf({ owner: "c1", ready: "{c1}", word: '"b\\"c"', n: "1" });
  let debug: Debugger;
  beforeAll(async () => {
    debug = await open("Takes", [{ action: "Wake", args: { c: "c1" } }]);
  });

  test("marks the violating steps, and lists no steps after them", async () => {
    const { steps } = valueOf(await debug.steps(state));
    const say = steps.find(({ text }) => text === 'Say(text = "hi")');
    expect(say).toMatchObject({ action: "Say", args: { text: "hi" }, violates: ["Short"] });
    expect(steps.find(({ text }) => text === "Pass(from = c1, to = c2)")?.violates).toEqual([]);
    expect(valueOf(await debug.steps(say?.after ?? state))).toMatchObject({
      steps: [],
      incompleteReason: expect.stringContaining("this state violates a property") as string,
    });
  });

  test("evaluates valid TLA+ expressions and reports errors for invalid ones", async () => {
    const evaluate = async (expression: string): Promise<string> => {
      const result = await debug.evaluate(state, expression);
      return result.ok
        ? result.value
        : result.problems.map((problem) => `${problem.message} ${problem.repair ?? ""}`).join();
    };
    expect(await evaluate("[c \\in Client |-> /\\ c = owner\n                    /\\ c1 \\in ready]")).toBe(
      "(c1 :> TRUE @@ c2 :> FALSE)",
    );
    expect(await evaluate('word = "b\\"c" /\\ ENABLED Own(c2)')).toBe("FALSE");
    expect(await evaluate("onwer")).toMatch(/onwer is not defined in the spec Did you mean owner\?/);
    expect(await evaluate("Wake(c2)")).toContain("an action cannot be evaluated in a single state");
    expect(await evaluate("n + word")).toContain("second argument of + should be an integer");
    expect(await evaluate("1 Evil == 2")).toMatch(/^cannot evaluate the expression: unexpected/);
  });

  test("rejects an invalid state", async () => {
    const invalidStates = [
      stateOf({}),
      stateOf({ ...state.variables, n: "1 /\\ TRUE" }),
      stateOf({ ...state.variables, owner: "c1)" }),
      { ...state, history: ["{"] },
    ];
    for (const invalidState of invalidStates)
      expect(await debug.steps(invalidState)).toMatchObject({ ok: false, problems: [{ code: "USE064" }] });
  });

  test("cancels pending requests on close", async () => {
    const pendingEvaluation = debug.evaluate(state, "\\A x, y \\in SUBSET (1..20) : x = x");
    // Wait until TLC has started evaluating.
    await new Promise((resolve) => setTimeout(resolve, 1500));
    const [result] = await Promise.all([pendingEvaluation, debug.close()]);
    expect(result).toMatchObject({ ok: false });
  });
});
