import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { parseOptions } from "../../fixtures/parseOptions.ts";
import { traceFailingPath } from "./failureTrace.ts";
import { context } from "./fixtures/vault.ts";
import { replay } from "./replay.ts";
import type { ReplayCommandOptions } from "./replayJob.ts";

const NIGHTLY = { tags: "nightly" };

const root = directoryForSuite();

const SPEC = `---- MODULE Lanes ----
EXTENDS Integers, Sequences, TLC
CONSTANT Lane
VARIABLES waiting, isOpen
Init == waiting = [l \\in Lane |-> <<>>] /\\ isOpen = TRUE
Join(l) == Len(waiting[l]) < 2 /\\ (\\E n \\in 1..2 : waiting' = [waiting EXCEPT ![l] = Append(@, n)]) /\\ UNCHANGED isOpen
Leave(l) == waiting[l] # <<>> /\\ waiting' = [waiting EXCEPT ![l] = Tail(@)] /\\ UNCHANGED isOpen
Next == \\E l \\in Lane : Join(l) \\/ Leave(l)
Length(l) == Len(waiting[l])
Lead(l, m) == Length(l) - Length(m)
Front(l) == Head(waiting[l])
Status == [l \\in Lane |-> [length |-> Length(l), isEmpty |-> waiting[l] = <<>>]]
IsIdle == isOpen /\\ \\A l \\in Lane : waiting[l] = <<>>
Lucky == RandomElement(Lane)
IsSettled == IsIdle \\/ \\A i, j, k \\in 1..100000 : i + j + k > 0
====`;

const ALL_FORMS = `{
  IsIdle: lanes.a.length + lanes.b.length === 0,
  Length: { "#at": [["a", lanes.a.length], ["b", lanes.b.length]] },
  Lead: { "#at": [[["b", "a"], lanes.b.length - lanes.a.length]] },
  Status: { "#at": [["a", { "#at": [["length", lanes.a.length]] }]] },
}`;

/** Is wrong once two are waiting in lane a. */
const WRONG_LEAD = `{ Lead: { "#at": [[["a", "b"], Math.min(lanes.a.length, 1) - lanes.b.length]] } }`;

const IMPLEMENTATION = `
const empty = () => ({ a: [], b: [] });
const step = (lanes, { action, args: { l, n } }) => {
  if (lanes[l].length === (action === "Join" ? 2 : 0)) return "no";
  return { ...lanes, [l]: action === "Join" ? [...lanes[l], n] : lanes[l].slice(1) };
};`;

const stateful = (modifier: string, fields = ""): string => `let lanes;
export default {
  kind: "stateful",
  start: () => void (lanes = empty()),
  perform: ${modifier} (request) => {
    ${modifier === "" ? "" : "await new Promise(setImmediate);"}
    const next = step(lanes, request);
    return typeof next === "string" ? next : ((lanes = next), true);
  },
  project: () => project(lanes),
  ${fields}
};`;

const DRIVERS = {
  stateful: stateful(""),
  asynchronous: stateful("async"),
  choosing: stateful("", 'chooses: ["Join"]').replace(
    "lanes, request",
    "lanes, { ...request, args: { ...request.args, n: 2 } }",
  ),
  immutable: `export default {
    initial: empty,
    perform: (lanes, request) => {
      const world = step(lanes, request);
      return typeof world === "string" ? world : { world };
    },
    project,
  };`,
};

const createProject = (state: string, kind: keyof typeof DRIVERS = "stateful", config: object = {}) => {
  const directory = mkdtempSync(path.join(root, "project-"));
  const write = (name: string, text: string): string => {
    writeFileSync(path.join(directory, name), text);
    return path.join(directory, name);
  };
  write("Lanes.tla", SPEC);
  write("Lanes.cfg", "INIT Init NEXT Next CONSTANT Lane = {a, b}");
  write("driver.mjs", `${IMPLEMENTATION}\nconst project = (lanes) => (${state});\n${DRIVERS[kind]}`);
  const settings = { spec: "Lanes.tla", cfg: "Lanes.cfg", driver: "driver.mjs", ...config };
  const options = {
    config: write("conformance.config.json", JSON.stringify(settings)),
    jobs: "1",
    outDir: path.join(directory, "runs"),
    walkSteps: 100,
  };
  return { options, run: (extra: ReplayCommandOptions = {}) => replay({ ...options, ...extra }, context) };
};

describe("a driver that reports state functions", () => {
  test(
    "conforms with every form, and they cover the variables that they read",
    { tags: "slow" },
    async () => {
      const { json } = await createProject(ALL_FORMS).run();
      expect(json).toMatchObject({ verdict: "conforms", warnings: [] });
    },
  );

  test(
    "conforms although a function has no value in states in which it is not reported",
    { tags: "slow" },
    async () => {
      const state = `{ isOpen: true, Front: { "#at": lanes.a.length > 0 ? [["a", lanes.a[0]]] : [] } }`;
      expect((await createProject(state).run()).exitCode).toBe(0);
    },
  );

  test(
    "conforms although an evaluation never ends in states in which it is not reported",
    NIGHTLY,
    async () => {
      const state = `{ isOpen: true, ...(lanes.a.length + lanes.b.length === 0 && { IsSettled: true }) }`;
      expect((await createProject(state, "immutable").run()).exitCode).toBe(0);
    },
  );

  test("diverges at a wrong value", async () => {
    const { text, exitCode } = await createProject(WRONG_LEAD, "immutable").run();
    expect(exitCode).toBe(1);
    expect(text).toContain("Lead[<<a, b>>]: the spec expects 2, the implementation has 1");
    expect(text).toContain("the driver does not report isOpen");
  });

  test.each<[string, keyof typeof DRIVERS, ReplayCommandOptions]>([
    ["a simulation", "immutable", { simulate: 5, depth: 30 }],
    ["a typed path", "stateful", { path: "Join(l = a) > Join(l = a)" }],
    ["a graph", "asynchronous", {}],
    ["concurrent steps", "asynchronous", { parallel: true, timeout: "3" }],
  ])("is tested in %s (%s)", NIGHTLY, async (_, kind, options) => {
    expect((await createProject(ALL_FORMS, kind).run(options)).exitCode).toBe(0);
    expect((await createProject(WRONG_LEAD, kind).run(options)).exitCode).toBe(1);
  });

  test("fails a saved path", NIGHTLY, async () => {
    const project = createProject(WRONG_LEAD);
    const { text } = await project.run({ simulate: 5, depth: 30 });
    const command = /npx tla-conformance replay .*\.path\.json.*/.exec(text)?.[0] ?? "";
    const saved = path.resolve(parseOptions(command).path ?? "");
    expect((await project.run({ path: saved })).text).toContain("Lead[<<a, b>>]");
  });

  test("becomes a trace for the debugger", NIGHTLY, async () => {
    const { options } = createProject(WRONG_LEAD);
    const { trace } = await traceFailingPath({ ...options, path: "Join(l = a) > Join(l = a)" }, context);
    expect(readFileSync(trace?.file ?? "", "utf8")).toContain('"Lead":{"#at":[[["a","b"],1]]}');
  });

  test("may hide a choice although it reports as many names as there are variables", NIGHTLY, async () => {
    const state = `{ isOpen: true, Front: { "#at": lanes.a.length === 2 ? [["a", lanes.a[0]]] : [] } }`;
    const { exitCode } = await createProject(state, "choosing").run({ simulate: 10, depth: 30 });
    expect(exitCode).toBe(0);
  });

  test("may name the definitions of the config file", NIGHTLY, async () => {
    const config = {
      definitions:
        "Most == CHOOSE n \\in 0..2 : (\\E l \\in Lane : Length(l) = n) /\\ \\A l \\in Lane : Length(l) <= n",
    };
    const exitCodeOf = async (most: string) =>
      (
        await createProject(
          `{ Length: { "#at": [["a", lanes.a.length]] }, Most: ${most} }`,
          "stateful",
          config,
        ).run()
      ).exitCode;
    expect(await exitCodeOf("Math.max(lanes.a.length, lanes.b.length)")).toBe(0);
    expect(await exitCodeOf("lanes.a.length")).toBe(1);
  });

  test.each([
    ["{ IsIdel: true }", 65, /IsIdel, which is not a variable or state function.*IsIdle/s],
    ["{ Next: true }", 65, /Next, which is not a variable or state function.*no primes/s],
    ["{ Lucky: 1 }", 65, /Lucky uses RandomElement/],
    ["{ Length: 0 }", 65, /Length\(l\) with a value for each parameter.*\[\[l, VALUE\]\]/s],
    ['{ Lead: { "#at": [["a", 0]] } }', 65, /Lead\(l, m\) with a value for each parameter/],
    [
      '{ Front: { "#at": [["a", 1]] } }',
      2,
      /Lanes\.tla:11.*Front\(a\), which TLC cannot evaluate in the state/s,
    ],
    ['{ Front: { "#at": [["a", 1]] }, IsIdle: false }', 1, /IsIdle: the spec expects TRUE/],
  ])("does not pass with %s", NIGHTLY, async (state, exitCode, message) => {
    const result = await createProject(state).run();
    expect(result.text).toMatch(message);
    expect(result.exitCode).toBe(exitCode);
  });
});
