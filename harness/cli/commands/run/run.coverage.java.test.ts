import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { inflateRawSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { RunReport } from "../../../report/report.ts";
import { callCommand, spawnCommand } from "../../fixtures/callCommand.ts";

const root = directoryForSuite();

// Only a large model enables Drain and the second branch of Fill, and no model enables Burst.
const SPEC = `---- MODULE Tank ----
EXTENDS Integers
CONSTANT Max
VARIABLE level
Init == level = 0
Fill == level < Max /\\ IF level < 3 THEN level' = level + 1 ELSE level' = level + 2
Drain == level > 4 /\\ level' = level - 1
Burst == level < 0 /\\ level' = 0
Next == Fill \\/ Drain \\/ Burst
====
`;

const DRIVER = `
export default ({ mutant }) => ({
  initial: () => {
    if (mutant === "unknown") throw new Error("no such mutant");
    return 0;
  },
  perform: (level, { action }) => {
    if (action === "Fill" || action === "Pour") return { world: level + (level < 3 ? 1 : 2) };
    return action === "Drain" && level > 4 ? { world: level - (mutant === "leaks" ? 2 : 1) } : "refused";
  },
  project: (level) => ({ level }),
  exempt: (action) => (action === "Fill" || action === "Pour" ? "the model bounds the level" : null),
});
`;

const trace = (...steps: readonly (readonly [string, number])[]): string =>
  [
    { format: "tla-trace", version: 1, spec: "Tank" },
    ...steps.map(([action, level], index) => ({ seq: index + 1, action, state: { level } })),
  ]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join("");

const FILLS = [1, 2, 3, 5].map((level) => ["Fill", level] as const);
const TANK = { spec: "Tank.tla", cfg: "Large.cfg", driver: "driver.mjs" };
const [SMALL, LARGE] = [{ "Small.cfg": { replay: true } }, { "Large.cfg": { simulate: 8, depth: 12 } }];
const BUGGY = { "driver.mjs": DRIVER.replace("{ mutant }", '{ mutant = "leaks" }') };

let count = 0;

const project = (config: object, changes: Readonly<Record<string, string>> = {}) => {
  const cwd = path.join(root, String(++count));
  mkdirSync(cwd);
  const files = {
    "Tank.tla": SPEC,
    "Small.cfg": "INIT Init\nNEXT Next\nCONSTANT Max = 2\nCHECK_DEADLOCK FALSE\n",
    "Large.cfg": "INIT Init\nNEXT Next\nCONSTANT Max = 2000000000\n",
    "driver.mjs": DRIVER,
    "short.ndjson": trace(["Fill", 1]),
    "conformance.config.json": JSON.stringify(config),
    ...changes,
  };
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(cwd, file), text);
  const command = (...args: readonly string[]) => callCommand(args, cwd);
  const run = async (...args: readonly string[]) => {
    const result = await command(...args, "--json", "--reporter=text=report.txt");
    const report = JSON.parse(result.stdout) as RunReport;
    const [target] = report.targets;
    const taken = target?.coverage?.actions.map(
      ({ action, takenBy, branches }) =>
        `${action} [${takenBy.join()}] ${branches.map((branch) => String(branch.taken)).join()}`,
    );
    return { ...result, stdout: readFileSync(path.join(cwd, "report.txt"), "utf8"), report, target, taken };
  };
  return { cwd, command, run };
};

describe("what run compares with the code", () => {
  it("counts traces, graphs and simulations together, and names the rest despite an acknowledgement", async () => {
    const acknowledge = [{ code: "VAC003", reason: "They are rare." }];
    const config = { ...TANK, models: { ...SMALL, ...LARGE }, traces: ["short.ndjson"], acknowledge };
    const { cwd, run } = project({ ...config, mutants: { harmless: "would survive" } });
    const { status, stdout, target, taken } = await run("run", "--no-mutation", "--reporter=html=run.html");
    expect(stdout).toMatch(
      /conforms +2 of 3 +1 trace .*, 8 simulated behaviours\n +actions not compared: Burst$/m,
    );
    expect(stdout).toContain("mutation testing was skipped");
    expect(taken).toEqual([
      "Fill [traces,replay,simulation] true,true",
      "Drain [simulation] true",
      "Burst [] false",
    ]);
    expect(target).toMatchObject({
      model: { models: [{ name: "Small" }] },
      selfTest: { mistakes: null, mutants: null },
    });
    const [, index = ""] = /id="part0">([^<]*)/.exec(readFileSync(path.join(cwd, "run.html"), "utf8")) ?? [];
    expect(String(inflateRawSync(Buffer.from(index, "base64")))).toContain(
      "2 of 3 actions; never compared with the code: Burst",
    );
    expect(status).toBe(0);
  });

  it("stops at a failing simulation with --bail, and keeps its exit code", { tags: "slow" }, async () => {
    const projects = [
      { name: "buggy", ...TANK, models: LARGE, traces: ["missing.ndjson"], mustReach: ["Fill"] },
      { name: "later", ...TANK, driver: undefined, models: {}, record: "node -e 0" },
    ];
    const { cwd, run } = project({ projects }, BUGGY);
    const { status, stdout, report, target } = await run("run", "--bail", "--jobs=1");
    expect(target?.simulations).toMatchObject([
      { failuresTotal: 1, failures: [{ shortest: { length: 5 } }] },
    ]);
    expect(report).toMatchObject({ errors: [], targets: [{ stopped: true }, { stopped: true }] });
    expect(stdout).toMatch(/^diverges .*--bail skipped/m);
    expect(stdout).toMatch(/^buggy +diverges +- +failed: simulation\nlater +stopped +- +nothing/m);
    expect(existsSync(path.join(cwd, "regressions"))).toBe(false);
    expect(status).toBe(1);
  });
});

/** The recorders note their calls, and copy a trace. */
const withRecorders = (projects: string, files: Readonly<Record<string, string>> = {}) => {
  const config = `
import { appendFileSync, copyFileSync } from "node:fs";
const base = { spec: "Tank.tla", cfg: "Large.cfg", models: {} };
const recorder = (file, failures) => ({ project, folder, mutant }) => {
  appendFileSync("calls.txt", \`\${mutant ?? project} \`);
  copyFileSync(mutant ? "wrong.ndjson" : file, \`\${folder}/run.ndjson\`);
  return { failures };
};
export default { projects: ${projects} };`;
  const { cwd, run } = project({}, { "config.mjs": config, "wrong.ndjson": trace(["Fill", 7]), ...files });
  return async (...args: readonly string[]) => ({
    ...(await run("run", "--config=config.mjs", ...args)),
    calls: readFileSync(path.join(cwd, "calls.txt"), "utf8").trim().split(" "),
  });
};

describe("the order of the checks", () => {
  it("starts no waiting recorder after a recorder has failed, with --bail", async () => {
    const run = withRecorders(
      `["a", "b", "c"].map((name) => ({ ...base, name, record: recorder("short.ndjson", ["lost"]) }))`,
    );
    const { status, report, calls } = await run("--bail", "--jobs=3");
    expect([status, calls.length, report.errors]).toEqual([1, 1, []]);
    expect(report.targets.map(({ check }) => check)).toEqual([null, null, null]);
  });

  it("leads with the divergence in the trace of a recorder that has failed", async () => {
    const run = withRecorders(
      `["a", "b"].map((name) => ({ ...base, name, record: recorder("wrong.ndjson", ["lost"]) }))`,
    );
    for (const flags of [[], ["--bail"], ["--bail", "--verbose"]]) {
      const { status, stdout, stderr } = await run(...flags);
      expect(status).toBe(1);
      expect(stdout).toMatch(/run\.ndjson:\d+: event 1, Fill.*\n[ab]: recording: lost/su);
      expect(stderr).not.toContain("FAILED: lost");
    }
  });

  it("keeps the exit code of a recorder's failure if its trace is invalid, with --bail", async () => {
    const run = withRecorders(`[{ ...base, name: "a", record: recorder("cut.ndjson", ["lost"]) }]`, {
      "cut.ndjson": "{]\n{]\n",
    });
    expect((await run("--bail")).status).toBe(1);
  });

  it("ends another system's replay at a diverging trace, with --bail", { tags: "nightly" }, async () => {
    // The trace is recorded first, and a complete replay would outlast its validation many times.
    const driver = `import { appendFileSync } from "node:fs";${DRIVER}`.replace(
      "{ action }) => {",
      `$& Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
       if (level > 2000) { appendFileSync("calls.txt", "completed "); process.exit(9); }`,
    );
    const run = withRecorders(
      `[{ ...base, name: "buggy", record: recorder("wrong.ndjson") },
        { ...base, name: "slow", driver: "driver.mjs", models: { "Small.cfg": { replay: true } } }]`,
      {
        "driver.mjs": driver,
        "Small.cfg": "INIT Init\nNEXT Next\nCONSTANT Max = 2000\nCHECK_DEADLOCK FALSE\n",
      },
    );
    const { status, report, calls } = await run("--bail", "--jobs=2");
    expect([status, calls, report.errors]).toEqual([1, ["buggy"], []]);
    expect(report.targets).toMatchObject([
      { check: { verdict: "diverges" } },
      { stopped: true, replays: [] },
    ]);
  });

  it(
    "skips the waiting traces after an unexpected divergence, with --bail",
    { tags: "nightly" },
    async () => {
      const withMax = (text: string, max: number): string =>
        text.replace('"Tank"', `$&,"constants":{"Max":${max}}`);
      const run = withRecorders(
        `[{ ...base, name: "a", traces: ["bad?.ndjson"], record: recorder("drains.ndjson"), mustReach: ["Drain"] }]`,
        {
          ...Object.fromEntries(
            [0, 1, 2, 3, 4].map((length) => [
              `bad${4 - length}.ndjson`,
              trace(...FILLS.slice(0, length), ["Fill", 99]),
            ]),
          ),
          "drains.ndjson": withMax(trace(...FILLS, ["Drain", 4]), 9),
        },
      );
      const { status, report, target } = await run("--bail", "--jobs=1", "--no-cache");
      expect(target?.check?.traces.map(({ matched }) => matched)).toEqual([2, 1, 0]);
      expect([status, report.errors, report.warnings]).toEqual([1, [], []]);
    },
  );

  it.each(["--jobs=1", "--jobs=2"])(
    "runs the self-tests last, with %s",
    { tags: "nightly" },
    async (jobs) => {
      const run = withRecorders(
        `["a", "b"].map((name) => ({ ...base, name, record: recorder("short.ndjson"), mutants: { leaks: "leaks" } }))`,
      );
      const { status, calls } = await run(jobs);
      expect([status, calls.slice(2)]).toEqual([0, ["leaks", "leaks"]]);
    },
  );
});

describe("what run compares with the code, in detail", { tags: "nightly" }, () => {
  it("aborts another system's check with --bail, without reporting it", async () => {
    const projects = [
      { name: "buggy", ...TANK, models: LARGE },
      { name: "unbounded", ...TANK, driver: undefined },
    ];
    const { run, command } = project({ projects }, BUGGY);
    const { status, report, target } = await run("run", "--bail", "--jobs=3", "--memory=512");
    expect([status, report.errors, report.targets[1]?.model.models]).toEqual([1, [], []]);
    const [, args = ""] = target?.simulations?.[0]?.failures[0]?.command?.split("tla-conformance ") ?? [];
    expect((await command(...args.split(" "))).status).toBe(1);
  });

  it("tests the driver with cached behaviours as with new ones, without starting TLC", async () => {
    const { cwd, run } = project({ ...TANK, models: LARGE });
    const simulate = async (...args: readonly string[]) => {
      const { status, report, target } = await run("run", ...args);
      const files = readdirSync(path.resolve(cwd, report.runDir), { recursive: true, encoding: "utf8" });
      const result = JSON.stringify(target?.simulations, (key, value: unknown) =>
        ["durationMs", "runDir"].includes(key) ? 0 : value,
      );
      return { status, result, usesTlc: files.some((file) => file.endsWith("tlc.out")) };
    };
    await simulate();
    expect(await simulate()).toEqual({ ...(await simulate("--no-cache")), usesTlc: false });
    writeFileSync(path.join(cwd, "driver.mjs"), BUGGY["driver.mjs"]);
    expect((await simulate()).status).toBe(1);
  });

  const SLOW = { "Large.cfg": { simulate: 8, slow: true } };

  it("tests the graph of cfg while a slow simulation is skipped", async () => {
    const wrong = { "driver.mjs": DRIVER.replace("? 1 : 2", "? 2 : 2") };
    const { status, target } = await project({ ...TANK, cfg: "Small.cfg", models: SLOW }, wrong).run("run");
    expect(target?.replays).toMatchObject([{ name: "Small", verdict: "diverges" }]);
    expect(status).toBe(1);
  });

  it.each([
    ["cannot be loaded", `throw new Error("no server");${DRIVER}`],
    ["does not start", DRIVER.replace("return 0;", 'throw new Error("no server");')],
    ["crashes", DRIVER.replace("{ action }) => {", '{ action }) => { throw new Error("no server");')],
  ])("only doubts a driver that %s in that test", async (_, driver) => {
    const config = {
      ...TANK,
      cfg: "Small.cfg",
      models: SLOW,
      traces: ["short.ndjson"],
      mutants: { leaks: "leaks" },
    };
    const { status, stdout } = await project(config, { "driver.mjs": driver }).run("run");
    expect(stdout).toMatch(/CFG140.*no server/);
    expect(status).toBe(2);
  });

  it.each([
    ["when it is loaded", `process.exit(3);\n${DRIVER}`],
    ["in a step", DRIVER.replace("{ action }) => {", "{ action }) => { process.exit(3);")],
  ])("names a driver that exits %s", async (_, driver) => {
    const config = { ...TANK, cfg: "Small.cfg", models: SLOW, traces: ["short.ndjson"] };
    const { status, stdout, stderr } = await spawnCommand(
      ["run"],
      project(config, { "driver.mjs": driver }).cwd,
    );
    expect([status, stdout + stderr]).toEqual([65, expect.stringContaining("DRV006")]);
  });

  it("only doubts a mutant that cannot start in that test", async () => {
    const config = {
      ...TANK,
      cfg: "Small.cfg",
      models: SLOW,
      mutants: { unknown: "only the recorder has it" },
    };
    const { status, target, stdout } = await project(config).run("run");
    expect(target?.replays).toMatchObject([{ name: "Small", verdict: "conforms" }]);
    expect([status, stdout]).toEqual([2, expect.stringMatching(/CFG140.*not detected: unknown/)]);
  });

  it("doubts a driver whose cfg is too large for that, also in shards", async () => {
    const config = { ...TANK, models: { ...SLOW, "Small.cfg": "holds" } };
    const { run, command } = project(config);
    for (const index of [1, 2]) await command("run", `--shard=${index}/2`, `--reporter=blob=${index}.blob`);
    const { status, stdout } = await run("merge-shards", "1.blob", "2.blob");
    expect(stdout).toContain("CFG140");
    expect(status).toBe(2);
  });

  it("doubts a driver whose own graph is slow, unless that is acknowledged", async () => {
    const config = {
      ...TANK,
      models: { "Large.cfg": { replay: true, slow: true }, "Small.cfg": "holds" },
    };
    const acknowledge = [{ code: "CFG140", reason: "It is tested every night." }];
    expect((await project(config).run("run")).status).toBe(2);
    expect((await project({ ...config, acknowledge }).run("run")).status).toBe(0);
  });

  it.each([
    [SLOW, [], 2],
    [SLOW, [{ code: "CFG140", about: ["leaks"], reason: "It is killed every night." }], 0],
    [{ "Large.cfg": { slow: true } }, [], 1],
  ])("doubts a surviving mutant if %j could kill it, given %j", async (slow, acknowledge, expected) => {
    const { run } = project({
      ...TANK,
      acknowledge,
      models: { ...SMALL, ...slow },
      mutants: { leaks: "drains too much" },
    });
    expect((await run("run")).status).toBe(expected);
  });

  it("counts the branches of a graph, but not the matched events of a negative trace", async () => {
    const mustReject = [{ file: "wrong.ndjson", line: 7, reason: "too much" }];
    const wrong = trace(...FILLS, ["Drain", 4], ["Fill", 9]);
    const { run } = project({ ...TANK, models: SMALL, mustReject }, { "wrong.ndjson": wrong });
    const { stdout, taken } = await run("run", "--verbose");
    expect(taken).toEqual(["Fill [replay] true,false", "Drain [] false", "Burst [] false"]);
    expect(stdout).toMatch(/branches never taken:\n +Fill: level' = level \+ 2 \(Tank.tla:6/);
  });

  it("does not count silent steps or model checking", async () => {
    const config = { ...TANK, driver: undefined, models: { "Small.cfg": "holds" } };
    expect((await project(config).run("run")).stdout).toMatch(/0 of 3 +nothing/);
    const files = { "short.ndjson": trace(...FILLS, ["Fill", 6]) };
    const { run } = project({ ...config, traces: ["short.ndjson"], silent: ["Drain"] }, files);
    expect((await run("run", "--no-mutation")).stdout).toMatch(
      /1 of 3 .*\n +actions not compared: Drain \(only silent\), Burst/,
    );
  });

  it.each([
    [SMALL, "Pour [replay] true,false"],
    [LARGE, "Pour [simulation] true,true"],
  ])("counts an action that the driver knows by its wrapper's name: %j", async (models, expected) => {
    const spec = SPEC.replace("Next == Fill", "Pour == Fill\nNext == Pour");
    const { run } = project({ ...TANK, models, actionNames: "outer" }, { "Tank.tla": spec });
    expect((await run("run")).taken).toEqual([expected, expect.any(String), "Burst [] false"]);
  });

  it("marks an action that an ambiguous event may have taken", async () => {
    const files = {
      "Tank.tla": SPEC.replace("level < 0 /\\ level' = 0", "level' = 1"),
      "short.ndjson": trace(["Fill | Burst", 1]),
    };
    const { run } = project({ ...TANK, driver: undefined, models: {}, traces: ["short.ndjson"] }, files);
    expect((await run("run", "--no-mutation")).stdout).toMatch(/1 of 3 .*\n.*: Drain, Burst \(uncertain\)/);
  });

  it("counts a regression test", async () => {
    const { cwd, command, run } = project({ ...TANK, models: SMALL }, BUGGY);
    expect((await command("replay", "--cfg=Large", "--simulate=8")).status).toBe(1);
    writeFileSync(path.join(cwd, "driver.mjs"), DRIVER);
    expect((await run("run")).taken).toContain("Drain [regressions] true");
  });

  it("kills a mutant by simulation, but not one that cannot start", async () => {
    const mutants = { leaks: "drains too much", harmless: "changes nothing", unknown: "is misspelled" };
    const { target, report } = await project({ ...TANK, models: LARGE, mutants }).run("run");
    expect(target?.selfTest.mutants?.map(({ caughtBy }) => caughtBy)).toEqual(["simulation", null]);
    expect(report.errors.map(({ message }) => message)).toEqual([expect.stringContaining("mutant unknown")]);
  });

  it("reports no surviving mutant if the simulation fails without one", async () => {
    const { status, target } = await project(
      { ...TANK, models: LARGE, mutants: { leaks: "leaks" } },
      BUGGY,
    ).run("run");
    expect([status, target?.selfTest.mutants]).toEqual([1, null]);
  });

  it("gives the same results in shards", async () => {
    const config = {
      ...TANK,
      models: { ...SMALL, ...LARGE },
      traces: ["short.ndjson"],
      mutants: { leaks: "drains too much" },
    };
    const { command, run } = project(config);
    for (const shard of [1, 2, 3, 4]) expect((await command("run", `--shard=${shard}/4`)).status).toBe(0);
    const [merged, whole] = [await run("merge-shards", "runs/shards"), await run("run")];
    expect(merged.target?.coverage).toEqual(whole.target?.coverage);
    expect(merged.target).toMatchObject({
      coverage: { actionsTaken: 2 },
      simulations: [{ steps: 96 }],
      selfTest: whole.target?.selfTest,
    });
  });

  it("still replays the system's cfg if it is model-checked, and never explores a simulated one", async () => {
    const { target } = await project({
      ...TANK,
      cfg: "Small.cfg",
      models: { "Small.cfg": "holds", ...LARGE },
    }).run("run");
    expect(target?.replays).toMatchObject([{ name: "Small" }]);
    expect((await project({ ...TANK, models: LARGE }).command("model")).status).toBe(64);
  });

  it.each([
    [{ driver: undefined, models: LARGE }, "simulate needs a driver"],
    [{ models: { "Small.cfg": { depth: 3 } } }, "depth needs simulate"],
    [{ models: { "Small.cfg": { simulate: "60s" } } }, "simulate"],
  ])("refuses %j", async (config, message) => {
    const { status, stdout, stderr } = await project({ ...TANK, ...config }).command("run");
    expect([status, stdout + stderr]).toEqual([65, expect.stringContaining(message)]);
  });
});

describe("systems that share files or modules", { tags: "nightly" }, () => {
  it("validates a trace outside the recorder's directory before anything overwrites it", async () => {
    const overwrite = 'import fs from "node:fs"; fs.copyFileSync("short.ndjson", "a.ndjson");';
    const run = withRecorders(
      `[["wrong", "a"], ["wrong", "b"], ["short", "b"]].map(([source, log]) => ({
        ...base, name: source + log, ...(log === "a" && { driver: "driver.mjs", models: { "Small.cfg": { replay: true } } }),
        record: () => (copyFileSync(source + ".ndjson", log + ".ndjson"), { tracePaths: [log + ".ndjson"] }),
      }))`,
      { "driver.mjs": overwrite + DRIVER, "calls.txt": "" },
    );
    const { report } = await run("--jobs=2");
    expect(report.targets.map(({ check }) => check?.verdict)).toEqual(["diverges", "diverges", "conforms"]);
  });

  it("starts no driver while another system records", async () => {
    const overwrite = `import fs from "node:fs";
      if (globalThis.isRecording) fs.copyFileSync("short.ndjson", "a.ndjson");`;
    const run = withRecorders(
      `[{ ...base, name: "recorded", record: async () => {
          globalThis.isRecording = true;
          copyFileSync("wrong.ndjson", "a.ndjson");
          await new Promise((resolve) => setTimeout(resolve, 8000));
          globalThis.isRecording = false;
          return { tracePaths: ["a.ndjson"] };
        } },
        { ...base, name: "driven", driver: "driver.mjs", models: { "Small.cfg": { replay: true } } }]`,
      { "driver.mjs": overwrite + DRIVER, "calls.txt": "" },
    );
    expect((await run("--jobs=2")).report.targets[0]?.check?.verdict).toBe("diverges");
  });

  it("opens a mutant only after the test of another system's mutant", async () => {
    const driver = `import correct from "./driver.mjs";
      let active;
      export default ({ mutant }) => {
        active = mutant;
        return { ...correct({}), project: (level) => ({ level: active === "real" ? 2 * level : level }) };
      };`;
    const projects = ["real", "harmless"].map((name) => ({
      ...TANK,
      name,
      driver: "shared.mjs",
      models: SMALL,
      mutants: { [name]: name },
    }));
    const { report } = await project({ projects }, { "shared.mjs": driver }).run("run", "--jobs=2");
    expect(report.targets.map(({ selfTest }) => selfTest.mutants?.[0]?.caughtBy)).toEqual(["replay", null]);
  });
});
