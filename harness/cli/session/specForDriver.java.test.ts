import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { readGraphHeader } from "../../replay/emit/graphHeader.ts";
import { graph } from "../commands/graph.ts";
import { replay } from "../commands/replay/replay.ts";
import { run } from "../commands/run/run.ts";

const root = directoryForSuite();

const write = (name: string, text: string): string => {
  writeFileSync(path.join(root, name), text);
  return path.join(root, name);
};

const regressions = path.join(root, "regressions");
mkdirSync(regressions);

const FILES = {
  spec: write(
    "Dial.tla",
    `---- MODULE Dial ----
VARIABLE x
Init == x = 0
Set(from, to) == x = from /\\ x' = to
Turn == \\E n \\in {1, 2} : Set(0, n)
Clear(k) == Set(k, 0)
Reset(n) == Clear(n)
Next == Turn \\/ \\E n \\in {1, 2} : Reset(n)
====`,
  ),
  cfg: write("Dial.cfg", "INIT Init NEXT Next"),
};
const LIMITS = { jobs: "1", outDir: path.join(root, "runs") };
const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };

const INNER = 'if (action === "Set") return set(args.from, args.to);';
const OUTER = 'if (action === "Turn") return set(0, args.n); if (action === "Reset") return set(args.n, 0);';

let driverCount = 0;
const writeDriver = (perform: string, exported = "driver"): string =>
  write(
    `driver${(driverCount += 1)}.mjs`,
    `let x, bug, isStopped;
    const set = (from, to) => (x === from && !isStopped ? ((x = bug ? 1 : to), true) : "no");
    const driver = {
      kind: "stateful",
      start() { x = 0; },
      perform({ action, args, after }) { ${perform} },
      project: () => ({ x }),
    };
    export default ${exported};`,
  );

/** Hides the names of some cases from the detection. */
const computed = (cases: string): string =>
  cases.replace(/"(\w)(\w+)"/g, '"$1" + "$2"').replace(/args\.(\w+)/g, 'args["" + "$1"]');
const MENTIONS_OUTER = 'if (action === "Turn") throw new Error();';
const EXIT = "process.exit(3);";
const ONCE = "() => { if (driver.isCreated) throw new Error(); driver.isCreated = true; return driver; }";
const STOPS = "{ ...driver, stop() { isStopped = true; } }";

describe("a driver whose names are guessed wrongly", () => {
  const replayWith = async (driver: string, options = {}) => {
    const messages: string[] = [];
    const progress = (text: string): void => void messages.push(text);
    const result = await replay({ ...FILES, ...LIMITS, driver, ...options }, { ...context, progress });
    return { ...result, progress: messages.join("\n") };
  };

  it("passes under the other names, without being created twice or ending the process", async () => {
    const result = await replayWith(writeDriver(MENTIONS_OUTER + computed(INNER) + EXIT, ONCE));
    expect(result.exitCode, result.text).toBe(0);
    expect(result.progress).toContain('the driver implements Set; set actionNames to "inner"');
  });

  it.each([
    ["rejects unknown actions", 'return "no";', STOPS],
    ["ignores unknown actions", "return true;", "driver"],
    ["returns nothing for unknown actions", "", "driver"],
    ["declares an outer name", "", '{ ...driver, chooses: ["T" + "urn"] }'],
    ["reads the actions", "", "({ actions }) => ((isStopped = actions.length < 2), driver)"],
    ["returns promises", EXIT, "{ ...driver, perform: async (step) => driver.perform(step) }"],
  ])("passes if it %s", { tags: "nightly" }, async (_, fallback, exported) => {
    const result = await replayWith(writeDriver(computed(OUTER) + fallback, exported));
    expect(result.exitCode, result.text).toBe(0);
  });

  it("fails with the report in its own names if it is wrong", { tags: "nightly" }, async () => {
    const wrong = writeDriver(`bug = true; ${computed(OUTER)} return "no";`);
    for (const options of [{}, { path: "Turn(n = 2)" }]) {
      const { exitCode, text } = await replayWith(wrong, options);
      expect([exitCode, text]).toEqual([1, expect.stringContaining("Turn(n = 2)")]);
    }
    const out = path.join(root, "suite");
    const rejects = writeDriver(`if (action === "Set") return "stuck"; ${EXIT}`, ONCE);
    const { exitCode, text } = await replayWith(rejects, { emit: "json", out });
    expect([exitCode, text]).toEqual([1, expect.stringContaining("stuck")]);
    expect((await readGraphHeader(path.join(out, readdirSync(out)[0] ?? "")))?.actions).toEqual(["Set"]);
  });

  it("passes in the other modes, and leaves no regression test", { tags: "nightly" }, async () => {
    const perform = `${computed(OUTER)} return "no";`;
    const config = write("modes.json", JSON.stringify({ ...FILES, driver: writeDriver(perform) }));
    for (const mode of [{ random: 3 }, { simulate: 3 }])
      expect((await replay({ ...LIMITS, config, ...mode }, context)).exitCode).toBe(0);
    expect(readdirSync(regressions)).toEqual([]);
    const driver = writeDriver(
      perform,
      "{ ...driver, perform: (step) => new Promise((done) => setTimeout(done)).then(() => driver.perform(step)) }",
    );
    const { exitCode, text } = await replayWith(driver, { parallel: true, timeout: "1" });
    expect(exitCode, text).toBe(0);
  });
});

describe("a spec with wrappers", { tags: "nightly" }, () => {
  it.each([
    "",
    'return "no";',
    "return true;",
    "throw new Error(action);",
    'return after ? set(x, after.x) : "no";',
  ])("is replayed in the names of a driver whose default case is `%s`", async (fallback) => {
    for (const [cases, step] of [
      [INNER, "Set(from = 0, to = 2)"],
      [OUTER, "Turn(n = 2)"],
    ] as const) {
      const correct = await replay({ ...FILES, ...LIMITS, driver: writeDriver(cases + fallback) }, context);
      expect(correct.text).toMatch(/^conforms/);
      const driver = writeDriver(cases.replaceAll("return set", "return bug = true, set") + fallback);
      const wrong = await replay({ ...FILES, ...LIMITS, driver }, context);
      expect(wrong.exitCode).toBe(1);
      expect(wrong.text).toContain(step);
      expect((await replay({ ...FILES, ...LIMITS, driver, path: step }, context)).exitCode).toBe(1);
    }
  });

  it.each([
    ["ignores the name", "return set(args.from, args.to);", "driver", 0],
    [
      "has both names, and a bug in the inner one",
      `if (action === "Set") return set(args.from, 1); ${OUTER}`,
      "driver",
      1,
    ],
    ["declares an outer name", OUTER, '{ ...driver, chooses: ["Turn"] }', 0],
    ["cannot be used after stop", INNER, "{ ...driver, stop() { isStopped = true; } }", 0],
    ["returns promises", OUTER, "{ ...driver, perform: (step) => Promise.resolve(driver.perform(step)) }", 0],
  ])("is replayed with a driver that %s", async (_, perform, exported, exitCode) => {
    const result = await replay({ ...FILES, ...LIMITS, driver: writeDriver(perform, exported) }, context);
    expect(result.exitCode, result.text).toBe(exitCode);
  });

  it("creates the driver once, and sends it only actions of the spec", async () => {
    const calls: string[] = [];
    Object.assign(globalThis, { calls });
    const driver = writeDriver(`calls.push(action); ${OUTER}`, '() => (calls.push("created"), driver)');
    expect((await replay({ ...FILES, ...LIMITS, driver }, context)).exitCode).toBe(0);
    expect(calls.filter((call) => call !== "Turn" && call !== "Reset")).toEqual(["created"]);
  });

  it.each([OUTER, computed(OUTER)])("has the driver's names in `run` and its mutants: %s", async (cases) => {
    const steps = [{ action: "Turn", args: { n: "1" } }];
    const saved = { format: "tla-path", version: 1, ...FILES, initial: { x: "0" }, steps };
    writeFileSync(path.join(regressions, "Turn.path.json"), JSON.stringify(saved));
    const driver = writeDriver(cases, '({ mutant }) => ((bug = mutant === "stuck"), driver)');
    const config = write(
      "run.json",
      JSON.stringify({
        ...FILES,
        driver,
        mutants: { stuck: "stuck", harmless: "harmless" },
      }),
    );
    const mutants = [{ caughtBy: "replay" }, { caughtBy: null }];
    expect((await run({ ...LIMITS, config }, context)).json).toMatchObject({
      targets: [
        { replay: { verdict: "conforms" }, regressions: [{ verdict: "conforms" }], selfTest: { mutants } },
      ],
    });
  });

  it("keeps the names of a graph file, unless the config file sets them", async () => {
    const out = path.join(root, "Dial.graph.json");
    const config = write("outer.json", JSON.stringify({ ...FILES, actionNames: "outer" }));
    for (const [options, actions] of [
      [FILES, "Set"],
      [{ config }, "Reset,Turn"],
      [FILES, "Reset,Turn"],
    ] as const) {
      const { json } = await graph({ ...options, ...LIMITS, out }, context);
      expect(json).toMatchObject({ edges: 4, checks: { branches: { verdict: "known" } } });
      expect((await readGraphHeader(out))?.actions.join()).toBe(actions);
    }
  });
});
