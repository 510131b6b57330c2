import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { readGraphHeader } from "../../replay/emit/graphHeader.ts";
import { check } from "../commands/check/check.ts";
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
    `let x, bug;
    const set = (from, to) => (x === from ? ((x = bug ? 1 : to), true) : "no");
    const driver = {
      kind: "stateful",
      start() { x = 0; },
      perform({ action, args, after }) { ${perform} },
      project: () => ({ x }),
    };
    export default ${exported};`,
  );

const configFor = (actionNames: string, keys = {}): string =>
  write(`${actionNames}.json`, JSON.stringify({ ...FILES, actionNames, ...keys }));

describe("a spec with wrappers", () => {
  it("needs actionNames before a driver is loaded", async () => {
    const driver = write("throws.mjs", "throw new Error();");
    const config = write("unnamed.json", JSON.stringify({ ...FILES, driver }));
    const error = { code: "DRV011", message: expect.stringMatching(/Turn, Reset .*Set/) as unknown };
    for (const { json, exitCode } of [
      await replay({ ...FILES, ...LIMITS, driver }, context),
      await run({ ...LIMITS, config }, context),
    ])
      expect([exitCode, json.errors]).toMatchObject([65, [error]]);
  });

  it.each([
    ["inner", INNER, "Set(from = 0, to = 2)"],
    ["outer", OUTER, "Turn(n = 2)"],
  ])("is replayed in its %s names", { tags: "nightly" }, async (naming, cases, step) => {
    const options = { ...LIMITS, config: configFor(naming) };
    expect((await replay({ ...options, driver: writeDriver(cases) }, context)).exitCode).toBe(0);
    const driver = writeDriver(cases.replaceAll("return set", "return bug = true, set"));
    const { exitCode, text } = await replay({ ...options, driver }, context);
    expect([exitCode, text]).toEqual([1, expect.stringContaining(step)]);
    expect((await replay({ ...options, driver, path: step }, context)).exitCode).toBe(1);
  });

  it.each([
    ["outer", { action: "Turn" }, ["Reset"], "Turn 1, Reset 0"],
    ["outer", { action: "Set", args: { from: 0 } }, ["Reset"], "Turn 1, Reset 0"],
    ["inner", { action: "Turn" }, ["Reset"], "Set 1"],
    ["inner", { action: "Set" }, [], "Set 1"],
  ])("with %s names, %j leaves %j unmatched", { tags: "nightly" }, async (naming, event, about, counts) => {
    const trace = write("trace.ndjson", `${JSON.stringify({ ...event, state: { x: 1 } })}\n`);
    const { json } = await check([trace], { ...LIMITS, config: configFor(naming), coverage: true }, context);
    const actions = counts.split(", ").map((count) => count.split(" "));
    expect(json).toMatchObject({
      coverage: { actions: actions.map(([action, taken]) => ({ action, taken: Number(taken) })) },
    });
    expect(json.warnings.flatMap((warning) => (warning.code === "VAC003" ? warning.about : []))).toEqual(
      about,
    );
  });

  it("has the driver's names in `run` and its mutants", { tags: "nightly" }, async () => {
    const steps = [{ action: "Turn", args: { n: "1" } }];
    const saved = { format: "tla-path", version: 1, ...FILES, initial: { x: "0" }, steps };
    writeFileSync(path.join(regressions, "Turn.path.json"), JSON.stringify(saved));
    const driver = writeDriver(OUTER, '({ mutant }) => ((bug = mutant === "stuck"), driver)');
    const config = configFor("outer", { driver, mutants: { stuck: "stuck", harmless: "harmless" } });
    const mutants = [{ caughtBy: "replay" }, { caughtBy: null }];
    expect((await run({ ...LIMITS, config }, context)).json).toMatchObject({
      targets: [
        { replay: { verdict: "conforms" }, regressions: [{ verdict: "conforms" }], selfTest: { mutants } },
      ],
    });
  });

  it("keeps the names of a graph file, unless the config file sets them", { tags: "nightly" }, async () => {
    const out = path.join(root, "Dial.graph.json");
    const config = configFor("outer");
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

describe("files and drivers in which a Next inside TraceNext is one action", { tags: "nightly" }, () => {
  const files = {
    spec: write(
      "Door.tla",
      String.raw`---- MODULE Door ----
VARIABLES x, last
Init == x = 0 /\ last = 0
Unlock == x = 0 /\ x' = 1
Open == x = 1 /\ x' = 2
Next == (Unlock \/ Open) /\ last' = x
Slam == x = 2 /\ x' = 0 /\ last' = 0
TraceNext == Next \/ Slam
====`,
    ),
    cfg: write("Door.cfg", "INIT Init NEXT TraceNext"),
    ...LIMITS,
  };

  it.each([
    ["set(0, 1)", 0],
    ["(x = 1, true)", 1],
  ])("a path is replayed against a driver that unlocks with %s", async (unlock, exitCode) => {
    const steps = [{ x: "1" }, { x: "2", last: "1" }].map((changes) => ({ action: "Next", changes }));
    const saved = { initial: { x: "0", last: "0" }, steps, disabled: { action: "Next" } };
    const header = { format: "tla-path", version: 1, spec: files.spec, cfg: files.cfg };
    const file = write("Door.path.json", JSON.stringify({ ...header, ...saved }));
    const driver = writeDriver(
      `if (action === "Unlock") return ${unlock}; if (action === "Open") return set(1, 2);`,
    );
    expect((await replay({ ...files, driver, path: file }, context)).exitCode).toBe(exitCode);
  });

  const NEXT = "x < 2 ? set(x, x + 1) : 'no'";
  const slamOr = (rest: string): string => `if (action === "Slam") return set(2, 0); ${rest}`;
  const CAUSE = "extends Next, so a driver receives Unlock, Open and never Next";

  it.each([
    ["rejects other actions", `return action === "Next" ? ${NEXT} : "unknown";`],
    ["throws at other actions", `if (action === "Next") return ${NEXT}; throw new Error("unknown");`],
    ["ignores other actions", `return action === "Next" ? ${NEXT} : true;`],
    ["takes any action for Next", `return ${NEXT};`],
    ["reports Next", 'return { action: "Next" };'],
  ])("a driver for Next that %s is told the cause", async (_, rest) => {
    const { exitCode, text } = await replay({ ...files, driver: writeDriver(slamOr(rest)) }, context);
    expect([exitCode > 0, text]).toEqual([true, expect.stringContaining(CAUSE)]);
  });

  it("a driver that declares Next is told the cause", async () => {
    const driver = writeDriver("", '{ ...driver, chooses: ["Next"] }');
    const { exitCode, text } = await replay({ ...files, driver }, context);
    expect([exitCode, text]).toEqual([65, expect.stringContaining(CAUSE)]);
  });

  it("a driver for Next fails a simulation, and a run whose models are all slow", async () => {
    const driver = writeDriver(slamOr('throw new Error("unknown");'));
    const { spec, cfg } = files;
    const models = { [write("Big.cfg", "INIT Init NEXT TraceNext")]: { replay: true, slow: true } };
    // A config file in the root would also replay the regressions of Dial.
    mkdirSync(path.join(root, "door"));
    const config = write("door/Door.json", JSON.stringify({ spec, cfg, driver, models }));
    for (const { exitCode, text } of [
      await replay({ ...files, driver, simulate: 2 }, context),
      await run({ ...LIMITS, config }, context),
    ])
      expect([exitCode, text]).toEqual([1, expect.stringContaining(CAUSE)]);
  });

  it("a driver with a bug in one of the actions is not told about Next", async () => {
    const driver = writeDriver(slamOr('return action === "Unlock" ? set(0, 1) : set(1, 0);'));
    const { exitCode, text } = await replay({ ...files, driver }, context);
    expect([exitCode, text.includes(CAUSE)]).toEqual([1, false]);
  });

  it("a graph keeps its names", async () => {
    const out = path.join(root, "Door.graph.json");
    const regenerate = async () => {
      expect((await graph({ ...files, out }, context)).json).toMatchObject({ edges: 3 });
      return (await readGraphHeader(out))?.actions;
    };
    expect(await regenerate()).toEqual(["Open", "Slam", "Unlock"]);
    const stored = { format: "tla-graph", version: 1, command: "", sources: [], actions: ["Next", "Slam"] };
    writeFileSync(out, JSON.stringify(stored));
    expect(await regenerate()).toEqual(stored.actions);
  });
});
