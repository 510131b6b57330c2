import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { inflateRawSync } from "node:zlib";
import { globSync } from "tinyglobby";
import { describe, expect, it } from "vitest";
import { quickSample } from "../../../../traces/fixtures/nightly.ts";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../../common/files.ts";
import { hasPython } from "../../../tlc/fixtures/installedPrograms.ts";
import type { RunReport } from "../../../report/report.ts";
import { callCommand, spawnCommand } from "../../fixtures/callCommand.ts";

// A user's project, which depends on nothing in this repository except the built command.
const root = directoryForSuite();

const SPEC = `---- MODULE Lamp ----
EXTENDS Naturals
VARIABLES on, presses
Init == on = FALSE /\\ presses = 0
Press == presses < 3 /\\ on' = ~on /\\ presses' = presses + 1
Cut == on /\\ on' = FALSE /\\ UNCHANGED presses
Next == Press \\/ Cut
Bounded == presses <= 3
NeverOn == ~on
====
`;

const CONFIG = `
const record = async ({ folder, seed, mutant }: { folder: string; seed: number; mutant?: string }) => {
  const { writeFileSync } = await import("node:fs");
  const { start, press } = await import("./lamp.mjs");
  const lines: object[] = [{ format: "tla-trace", version: 1, spec: "Lamp" }];
  let lamp = start();
  for (let seq = 1; seq <= 3; seq += 1) {
    lamp = press(lamp, mutant);
    lines.push({ seq, action: "Press", state: { on: lamp.on, presses: lamp.presses } });
  }
  writeFileSync(\`\${folder}/run-\${seed}.ndjson\`, lines.map((line) => JSON.stringify(line)).join("\\n") + "\\n");
};
export default {
  spec: "Lamp.tla",
  cfg: "Lamp.cfg",
  models: { "Lamp.cfg": "holds", "Dark.cfg": { violates: "NeverOn" } },
  record,
  driver: "driver.mjs",
  mutants: { stuck: "the lamp stays as it is" MORE },
};
`;

const LAMP = `
export const start = () => ({ on: false, presses: 0 });
export const press = ({ on, presses }, mutant) => ({ on: mutant === "stuck" ? on : !on, presses: presses + 1 });
`;

const DRIVER = `
import { press, start } from "./lamp.mjs";
export default ({ mutant }) => ({
  initial: start,
  perform: (lamp, { action }) => {
    if (action === "Cut") return lamp.on ? { world: { ...lamp, on: false } } : "it is dark";
    return lamp.presses < 3 ? { world: press(lamp, mutant) } : "worn out";
  },
  project: (lamp) => ({ ...lamp }),
});
`;

const project = (name: string, changes: Readonly<Record<string, string>> = {}): string => {
  const directory = path.join(root, name);
  mkdirSync(path.join(directory, "deep", "down"), { recursive: true });
  const files = {
    "Lamp.tla": SPEC,
    "Lamp.cfg": "INIT Init\nNEXT Next\nINVARIANT Bounded\nCHECK_DEADLOCK FALSE\n",
    "Dark.cfg": "INIT Init\nNEXT Next\nINVARIANT NeverOn\n",
    "conformance.config.ts": CONFIG.replace(" MORE", ""),
    "lamp.mjs": LAMP,
    "driver.mjs": DRIVER,
    ...changes,
  };
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(directory, file), text);
  return directory;
};

const conformance = (cwd: string, ...args: readonly string[]) => callCommand(args, cwd);

const inOwnProcess = (cwd: string, ...args: readonly string[]) => spawnCommand(args, cwd);

const report = ({ stdout }: { readonly stdout: string }): RunReport => JSON.parse(stdout) as RunReport;

describe("run in a user's project", () => {
  it("runs every declared check, from any directory of the project and without options", async () => {
    const directory = project("sound");
    const run = await inOwnProcess(path.join(directory, "deep", "down"));
    expect(run.stdout).toMatch(/^conforms in /m);
    expect(run.stdout).toMatch(/^Lamp +conforms +\d of \d +1 trace \(3 events\), \d+ transitions$/m);
    expect(run.stdout).toContain("model checking: 1 model passed, 1 intended counterexample found");
    expect(run.stdout).toContain("self-test: 1 of 1 seeded bug detected");
    expect(run.stdout).not.toContain("skipped");
    expect(run.stdout).not.toContain("VAC023");
    expect(run.status).toBe(0);
  });

  it("gives the same report when it is split into three shards", { tags: "nightly" }, async () => {
    const directory = project("shared");
    for (const shard of ["1/3", "2/3", "3/3"])
      expect((await inOwnProcess(directory, "run", "--shard", shard, "--no-cache")).status).toBe(0);
    const merged = await inOwnProcess(directory, "merge-shards", "runs/shards", "--json");
    const unsharded = await inOwnProcess(directory, "--json", "--no-cache");
    expect([merged.status, unsharded.status]).toEqual([0, 0]);
    // Ignore durations, directory names and the amount of free memory.
    const comparable = ({ stdout }: { readonly stdout: string }): object => ({
      ...(JSON.parse(
        stdout
          .replace(/"durationMs": \d+/g, '"durationMs": 0')
          .replace(/\d{4}-\d\d-\d\dT\d{6}-run(-\d+)?/g, "TIME-run"),
      ) as object),
      doctor: [],
    });
    expect(comparable(merged)).toEqual(comparable(unsharded));
  });

  it(
    "prints each warning under its system, and names the system in every progress line",
    { tags: "slow" },
    async () => {
      const system = { spec: "Lamp.tla", cfg: "Lamp.cfg", traces: ["press.ndjson"] };
      const acknowledge = [{ code: "VAC002", about: ["presses"], reason: "Only the spec counts." }];
      const config = {
        projects: [
          { name: "plain", ...system },
          { name: "long", ...system, slow: true },
          { name: "reviewed", description: "The same lamp", ...system, acknowledge },
        ],
      };
      const directory = project("warnings", {
        "conformance.config.ts": `export default ${JSON.stringify(config)};`,
        "press.ndjson":
          '{"format":"tla-trace","version":1,"spec":"Lamp"}\n{"seq":1,"action":"Press","state":{"on":true}}\n',
      });
      // A cached verdict has no progress line.
      const { stderr } = await conformance(
        directory,
        "run",
        "--verbose",
        "--no-cache",
        "--reporter",
        "html=run.html",
      );
      const [, pageIndex = ""] =
        /id="part0">([^<]*)/.exec(readFileSync(path.join(directory, "run.html"), "utf8")) ?? [];
      expect(JSON.parse(inflateRawSync(Buffer.from(pageIndex, "base64")).toString())).toMatchObject({
        systems: [{ name: "reviewed", description: "The same lamp" }],
      });
      const { stdout, stderr: steps } = await conformance(directory);
      expect(stderr.match(/(?<=\] )\w+: .*(?= \(step \d of 4\)$)/gm)?.toSorted()).toEqual([
        "plain: model checking",
        "plain: trace validation",
        "reviewed: model checking",
        "reviewed: trace validation",
      ]);
      expect(steps).toMatch(/plain: started\n[^]*reviewed: started\n/);
      expect(stdout).toContain("not run without --all: long");
      const [plain, reviewed] = stdout.split(/^reviewed:$/m);
      expect(plain).toMatch(/^plain:[^]*\n {2}warning VAC002: .*presses/);
      expect(reviewed).toMatch(/\n {2}warning VAC003: [^]*1 acknowledged warning$/m);
      expect(
        stderr
          .trim()
          .split("\n")
          .filter((line) => !/\] (plain|reviewed): /.test(line)),
      ).toEqual([]);
      // Mutated traces diverge by design, so they must not show up as failures or in the count of traces.
      expect(stderr).not.toContain("does not match");
      expect(stderr.match(/validated \d+ of \d+/g)).toEqual(["validated 1 of 1", "validated 1 of 1"]);
    },
  );

  it("reports a driver that throws, and still validates the traces", { tags: "slow" }, async () => {
    const throwing = DRIVER.replace(
      "project: (lamp) => ({ ...lamp })",
      "project: () => { throw new Error('no lamp'); }",
    );
    const run = await conformance(project("throwing", { "driver.mjs": throwing }), "--json");
    expect(run.status).toBe(65);
    const { errors, targets } = report(run);
    expect(errors.map(({ code, message }) => `${code} ${message}`)).toContain(
      "DRV003 project threw: no lamp",
    );
    expect(targets[0]?.check?.verdict).toBe("conforms");
  });

  it("diverges if the implementation is wrong, or if a mutant survives", async () => {
    const broken = await conformance(
      project("broken", { "lamp.mjs": LAMP.replace("presses + 1", "presses + 2") }),
      "--json",
    );
    expect(broken.status).toBe(1);
    const [lamp] = report(broken).targets;
    expect([lamp?.check?.verdict, lamp?.replay?.verdict]).toEqual(["diverges", "diverges"]);

    const harmless = CONFIG.replace(" MORE", ', harmless: "does nothing wrong"');
    const vague = DRIVER.replace("({ ...lamp })", "({ on: lamp.on })");
    const missed = await conformance(
      project("missed", { "conformance.config.ts": harmless, "driver.mjs": vague }),
      "--json",
    );
    expect(missed.status).toBe(1);
    expect(report(missed).warnings.map(({ code }) => code)).toContain("VAC023");
    expect(
      report(missed).targets[0]?.selfTest.mutants?.map(({ name, caughtBy }) => [name, caughtBy]),
    ).toEqual([
      ["stuck", "replay"],
      ["harmless", null],
    ]);
  });

  it(
    "starts with the technique that last killed a mutant, but kills it again in every run",
    { tags: "nightly" },
    async () => {
      const blind = DRIVER.replace("press(lamp, mutant)", "press(lamp)");
      const killerOf = async (changes: Readonly<Record<string, string>>) => {
        const { targets } = report(await inOwnProcess(project("again", changes), "--json"));
        return targets[0]?.selfTest.mutants?.[0]?.caughtBy;
      };
      const unrecorded = {
        "conformance.config.ts": CONFIG.replace(" MORE", "").replace("lamp, mutant", "lamp"),
      };
      expect(await killerOf({ "driver.mjs": blind })).toBe("trace");
      expect(await killerOf({})).toBe("trace");
      expect(await killerOf({ "driver.mjs": blind, ...unrecorded })).toBe(null);
      expect(await killerOf(unrecorded)).toBe("replay");
    },
  );

  it(
    "mutates a prefix of a long trace, and gives a mutant the whole graph if traces miss it",
    { tags: "nightly" },
    async () => {
      const directory = project("long", {
        "Lamp.tla": SPEC.replace("presses < 3", "presses < 1500").replace("<= 3", "<= 1500"),
        "driver.mjs": DRIVER.replace("presses < 3", "presses < 1500"),
        "lamp.mjs": LAMP.replace('mutant === "stuck"', 'mutant === "stuck" && presses === 1400'),
        "conformance.config.ts": CONFIG.replace(" MORE", "").replace("seq <= 3", "seq <= 1000"),
      });
      const { verdict, targets, runDir } = report(await conformance(directory, "--json", "--no-cache"));
      expect([verdict, targets[0]?.selfTest.mutants?.[0]?.caughtBy]).toEqual(["conforms", "replay"]);
      const mutations = path.join(directory, runDir, "Lamp", "check", "mistakes");
      expect(readdirSync(mutations)).toEqual(["prefixes"]);
      const verdicts = globSync("**/originals/**/verdicts.ndjson", { cwd: mutations, absolute: true });
      expect(verdicts.map((file) => readFileSync(file, "utf8"))).toEqual([
        expect.stringContaining('"events":200,'),
      ]);
      expect(targets[0]?.selfTest.mistakes?.there).toBeGreaterThan(0);
    },
  );

  it(
    "kills mutants that crash in a step, reports those that never start, and continues",
    { tags: "slow" },
    async ({ skip }) => {
      skip(!hasPython);
      const program = `
import os, tla
BUG = os.environ.get("CONFORMANCE_MUTANT")
if BUG == "dead": raise SystemExit(4)
class Lamp(tla.Driver):
    def start(self, state):
        self.on, self.presses = False, 0
        if BUG == "dark": raise OSError("no power")
    def perform(self, step):
        if not (self.on if step.action == "Cut" else self.presses < 3): raise tla.Refused("no")
        if BUG == "burns" and self.presses == 2: os._exit(3)
        self.on = step.action == "Press" and (self.on if BUG == "stuck" else not self.on)
        self.presses += step.action == "Press"
    def state(self):
        return {"on": self.on, "presses": self.presses}
tla.drive(Lamp())
`;
      const bugs = { dead: "", dark: "", burns: "", stuck: "", harmless: "" };
      const directory = project("crashing", { "lamp.py": program });
      cpSync(packageFile("languages", "python", "tla.py"), path.join(directory, "tla.py"));
      rmSync(path.join(directory, "conformance.config.ts"));
      const driver = { command: ["python3", "lamp.py"] };
      const config = JSON.stringify({ spec: "Lamp.tla", cfg: "Lamp.cfg", driver, mutants: bugs });
      writeFileSync(path.join(directory, "conformance.config.json"), config);
      const run = await conformance(directory, "--json");
      const { errors, targets } = report(run);
      expect(errors.map(({ message }) => message.split(":")[0])).toEqual([
        "with mutant dead",
        "with mutant dark",
      ]);
      expect(
        targets[0]?.selfTest.mutants?.map(({ name, caughtBy, where }) => [name, caughtBy, where]),
      ).toEqual([
        ["burns", "replay", expect.stringMatching(/^Lamp: (Press|Cut)$/)],
        ["stuck", "replay", "Lamp: Press"],
        ["harmless", null, null],
      ]);
      expect(run.status).toBe(65);
    },
  );

  it(
    "kills a mutant that crashes the recorder, unless no event was written or the baseline also crashes",
    { tags: "slow" },
    async () => {
      const killerOf = async (name: string, condition: string, lines = 2) => {
        const crash = `if (${condition}) {
        const begun = ['{"format":"tla-trace","version":1}', '{"action":"Press"}'].slice(0, ${lines});
        writeFileSync(folder + "/begun.ndjson", begun.join("\\n"));
        throw new Error("burnt out");
      }
      const lines`;
        const config = CONFIG.replace(" MORE", "")
          .replace('driver: "driver.mjs",', "")
          .replace("const lines", crash);
        const run = await conformance(project(name, { "conformance.config.ts": config }), "--json");
        return [run.status, report(run).targets[0]?.selfTest.mutants?.[0]?.where ?? null];
      };
      expect(await killerOf("crashes", "mutant")).toEqual([0, expect.stringContaining("burnt out")]);
      expect(await killerOf("unknown", "mutant", 1)).toEqual([65, null]);
      expect(await killerOf("always", "true")).toEqual([65, null]);
    },
  );

  it.each(
    quickSample([
      ["before the replay", 'if (!mutant) process.kill(process.pid, "SIGTERM");'],
      ["among the mutants", 'if (mutant) process.kill(process.pid, "SIGINT");'],
    ]),
  )("is inconclusive after a signal %s", async (name, signal) => {
    const directory = project(name, {
      "conformance.config.ts": CONFIG.replace(" MORE", "").replace("  record,", ""),
      "driver.mjs": DRIVER.replace(
        "({ mutant }) => ({",
        `async ({ mutant }) => { ${signal}
        await new Promise((resolve) => setTimeout(resolve, 20));
        return ({`,
      ).concat("};"),
    });
    const run = await inOwnProcess(directory, "--json");
    const { verdict, errors, targets } = report(run);
    expect([run.status, verdict, errors.at(-1)?.code]).toEqual([2, "inconclusive", "INC061"]);
    expect(targets[0]?.selfTest.mutants).toBeNull();
  });

  it("accepts a command as the recorder, and reports one that fails", { tags: "nightly" }, async () => {
    const directory = project("command");
    const file = path.join(directory, "conformance.config.json");
    rmSync(path.join(directory, "conformance.config.ts"));
    cpSync(packageFile("docs", "example", "good.ndjson"), path.join(directory, "good.ndjson"));
    const write = (record: string): void =>
      writeFileSync(file, JSON.stringify({ spec: "Lamp.tla", cfg: "Lamp.cfg", record }));
    write("exit 3");
    const failed = await conformance(directory, "--json");
    expect([failed.status, report(failed).errors[0]?.code]).toEqual([65, "CFG070"]);
    write(
      `printf '%s\\n' '{"format":"tla-trace","version":1,"spec":"Lamp"}' '{"seq":1,"action":"Press","state":{"on":true}}' > "$CONFORMANCE_FOLDER/$CONFORMANCE_SEED.ndjson"`,
    );
    const run = await conformance(directory, "run", "--seed", "4", "--json");
    expect(report(run).targets[0]?.check?.traces.map((trace) => path.basename(trace.file))).toEqual([
      "4.ndjson",
    ]);
    expect(run.status).toBe(0);
  });

  it.each([
    ["resumes from its saved state", "", 0],
    ["starts from scratch", "rm lamp; ", 1],
  ])("validates a restarted program that %s as one run", { tags: "nightly" }, async (_, between, status) => {
    const program = `import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { recordTrace } from ${JSON.stringify(packageFile("dist", "record.js"))};
const presses = 1 + (existsSync("lamp") ? Number(readFileSync("lamp")) : 0);
const trace = recordTrace({ spec: "Lamp", file: process.env.CONFORMANCE_FOLDER + "/lamp.ndjson" });
trace.step("Press", {}, { presses });
writeFileSync("lamp", String(presses));
`;
    const directory = project(`restarted${status}`, { "program.mjs": program });
    rmSync(path.join(directory, "conformance.config.ts"));
    const record = `node program.mjs && ${between}node program.mjs`;
    const config = JSON.stringify({ spec: "Lamp.tla", cfg: "Lamp.cfg", record });
    writeFileSync(path.join(directory, "conformance.config.json"), config);
    const run = await conformance(directory, "--json");
    expect(report(run).targets[0]?.check?.traces).toMatchObject([{ events: 2, matched: 2 - status }]);
    expect(run.status).toBe(status);
  });

  it("stops before any check if the generated types are out of date", async () => {
    const config = CONFIG.replace(" MORE }", ' }, types: "lampTypes.ts"');
    const directory = project("typed", { "conformance.config.ts": config });
    const stale = await conformance(directory, "run");
    expect([stale.status, stale.stdout]).toEqual([65, expect.stringMatching(/CFG075.*lampTypes/s)]);
    expect(stale.stderr).not.toContain("started");
    await conformance(directory, "types");
    expect((await conformance(directory, "run", "--no-mutation")).status).toBe(0);
  });

  it("exits with 65 from every command if a file is missing", async () => {
    const directory = project("missing");
    const nowhere = ["--spec", "DoesNotExist.tla", "--cfg", "nope.cfg"];
    for (const command of [["run"], ["model"], ["graph"], ["check", "x.ndjson"]])
      expect([command, (await conformance(directory, ...command, ...nowhere)).status]).toEqual([command, 65]);
  });
});

describe("without a config file", () => {
  it("suggests init", async () => {
    const directory = path.join(root, "empty");
    mkdirSync(directory);
    writeFileSync(path.join(directory, "Queue.tla"), "");
    writeFileSync(path.join(directory, "Small.cfg"), "");
    const run = await conformance(directory);
    expect(run.status).toBe(64);
    expect(run.stdout).toContain("npx tla-conformance init");
    expect((await conformance(directory, "run", "--project", "election")).status).toBe(64);
  });
});
