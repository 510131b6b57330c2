import { readFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite, directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { withThresholds } from "../../../traces/fixtures/thresholds.ts";
import { writeFiles } from "../../../traces/fixtures/writeFiles.ts";
import { callCommand } from "../fixtures/callCommand.ts";
import { CheckHost } from "./check/checkHost.ts";

const directory = directoryForSuite();

const SPEC = {
  "Stock.tla": `---- MODULE Stock ----
EXTENDS Naturals
VARIABLE items
Init == items = 0
Restock == items' = (items + 1) % 5
Count == UNCHANGED items
Next == Restock \\/ Count
====`,
  "Stock.cfg": "INIT Init NEXT Next",
};
const SYSTEM = { spec: "Stock.tla", cfg: "Stock.cfg", models: {} };
const FROM_LOG = "fromLog: (record) => record";

const INIT = { action: "Init", state: { items: 0 } };
const RESTOCK = { action: "Restock" };
const pending = (node: string) => ({ ...RESTOCK, node, began: 3 });

/** The events of each run, and whether one of them takes a step. */
const RUNS: Readonly<Record<string, readonly [events: readonly object[], takesStep: boolean]>> = {
  start: [[INIT], false],
  assertion: [[INIT, { before: { items: 0 } }], false],
  firstState: [[{ state: { items: 0 } }], false],
  sameState: [[INIT, { state: { items: 0 } }], false],
  invocation: [[INIT, pending("a")], false],
  step: [[RESTOCK], true],
  readOnlyStep: [[INIT, { action: "Count" }], true],
  newState: [[INIT, { state: { items: 1 } }], true],
  twoStates: [[{ state: { items: 0 } }, { state: { items: 1 } }], true],
  hang: [[{ ...RESTOCK, node: "c", began: 1, ended: 2 }, pending("a"), pending("b")], true],
};

const toLines = (records: readonly object[]): string =>
  records.map((record) => `${JSON.stringify(record)}\n`).join("");

const configOf = (keys: string): string => `export default { ...${JSON.stringify(SYSTEM)}, ${keys} };`;

const CONFIGS = {
  conformance: configOf(`${FROM_LOG}, merge: false`),
  start: configOf(`${FROM_LOG}, traces: ["start.log"]`),
  hang: configOf(`${FROM_LOG}, traces: ["hang.log"]`),
  negative: configOf('traces: ["start.ndjson", "negative.ndjson"]'),
  fromRun: configOf(`${FROM_LOG}, fromRun: (records) => records, traces: ["start.log"]`),
  patterns: configOf('patterns: { restocked: "Restock" }'),
  onlyFromRun: configOf("fromRun: () => []"),
  onlyModel: configOf('models: { "Stock.cfg": "holds" }'),
  group: `const system = { ...${JSON.stringify(SYSTEM)}, ${FROM_LOG} };
export default { projects: [{ ...system, name: "g/a", traces: ["step.log"] }, { ...system, name: "g/b" }] };`,
};

beforeAll(() => {
  const header = { format: "tla-trace", version: 1, spec: "Stock" };
  const runs = Object.entries(RUNS).flatMap(([name, [events]]) => [
    [`${name}.log`, toLines(events)] as const,
    [
      `${name}.ndjson`,
      toLines([header, ...events.map((event, index) => ({ seq: index + 1, ...event }))]),
    ] as const,
  ]);
  const configs = Object.entries(CONFIGS).map(([name, text]) => [`${name}.config.mjs`, text] as const);
  const others = {
    "negative.ndjson": toLines([
      { ...header, expect: { verdict: "diverges", line: 2, seq: 1, mistake: "too many" } },
      { seq: 1, ...RESTOCK, state: { items: 2 } },
    ]),
    "start.itf.json": JSON.stringify({ vars: ["items"], states: [{ items: 0 }] }),
    "runs.log": toLines([
      { ...INIT, run: "a" },
      { ...INIT, run: "b" },
      { ...RESTOCK, run: "b" },
    ]),
    "Stuck.tla": "---- MODULE Stuck ----\nVARIABLE x\nInit == x = 0\nNext == x = 1 /\\ x' = 2\n====",
  };
  writeFiles({ ...SPEC, ...Object.fromEntries([...runs, ...configs]), ...others }, directory);
});

const call = (command: string, cwd = directory) => callCommand(command.split(" "), cwd);

/** Returns the exit code and the codes of the errors. */
const outcomeOf = async (command: string, cwd = directory): Promise<string> => {
  const { status, stdout } = await call(`${command} --json`, cwd);
  const { errors } = JSON.parse(stdout) as { errors: readonly { code: string }[] };
  return [status, ...errors.map(({ code }) => code)].join(" ");
};

const asLargeLog = <Result>(callback: () => Promise<Result>) =>
  withThresholds({ smallLogRecords: 0 }, callback);

test("model refuses a config file that leaves it no model", async () => {
  const project = directoryForTest();
  writeFiles({ ...SPEC, "conformance.config.json": JSON.stringify(SYSTEM) }, project);
  expect(await callCommand(["model"], project)).toMatchObject({ status: 64 });
});

describe("a check in which no event takes a step", () => {
  const expectOnAllRoutes = async (name: string): Promise<void> => {
    const expected = RUNS[name]?.[1] === true ? "0" : "2 INC066";
    expect(await outcomeOf(`check ${name}.ndjson`)).toBe(expected);
    expect(await outcomeOf(`check ${name}.log`)).toBe(expected);
    expect(await asLargeLog(() => outcomeOf(`check ${name}.log`))).toBe(expected);
  };
  test("is inconclusive", () => expectOnAllRoutes("assertion"));
  test.each(Object.keys(RUNS))("is recognized in the run %s", { tags: "nightly" }, expectOnAllRoutes);

  test.for([
    ["check start.ndjson step.ndjson", "0"],
    ["check start.itf.json", "2 INC066"],
    ["check --merge start.ndjson assertion.ndjson", "2 INC066"],
    ["check --config fromRun.config.mjs", "2 INC066"],
    ["check --config group.config.mjs --project g start.log", "2 INC066 INC066"],
    ["run --config start.config.mjs", "2 INC066"],
    ["run --config negative.config.mjs", "2 INC066"],
    ["mutate start.ndjson", "2 INC066"],
    ["mutate step.ndjson --operators swap", "2 INC069"],
    ["graph --spec Stuck.tla --cfg Stock.cfg --out stuck.json", "2 INC083"],
  ] as const)("%s ends with %s", { tags: "nightly" }, async ([command, expected]) => {
    expect(await outcomeOf(command)).toBe(expected);
  });

  test("needs only one run of a large log, unless another is selected", { tags: "nightly" }, () =>
    asLargeLog(async () => {
      expect(await outcomeOf("check runs.log")).toBe("0");
      expect((await callCommand(["check", "runs.log (a)"], directory)).status).toBe(2);
    }),
  );

  test.for([
    ["start.log assertion.log", "2 INC066"],
    ["start.log step.log", "0"],
    ["--config group.config.mjs --project g start.log", "2 INC066 INC066"],
  ] as const)("is decided by merge-shards for %s", { tags: "nightly" }, async ([args, expected]) => {
    const outDir = directoryForTest();
    for (const shard of ["1/2", "2/2"])
      expect(await outcomeOf(`check ${args} --shard ${shard} --out-dir ${outDir}`)).toBe("0");
    expect(await outcomeOf(`merge-shards ${outDir}`)).toBe(expected);
  });

  test("fails a test, and counts as an empty example", async () => {
    const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
    const host = new CheckHost(directoryForTest(), context);
    const validate = (names: readonly string[], mayBeEmpty = false) => {
      const traces = names.map((name) => ({ file: path.join(directory, `${name}.ndjson`), options: {} }));
      return host.validate({ test: "", directory, traces, mayBeEmpty });
    };
    try {
      expect(await validate(["start"])).toMatchObject({
        passed: false,
        events: 0,
        text: "the test recorded no step of Stock, so nothing was validated",
      });
      expect(await validate(["start"], true)).toMatchObject({ passed: true, events: 0 });
      expect(await validate(["start", "step"])).toMatchObject({ passed: true, events: 2 });
    } finally {
      await host.close();
    }
  });
});

describe("run without traces, a recorder or a driver", () => {
  test("is inconclusive if the config file says how to read logs", async () => {
    expect(await outcomeOf("run --config patterns.config.mjs")).toBe("2 INC067");
  });

  test.for([
    ["conformance", "2 INC067"],
    ["onlyFromRun", "2 INC067"],
    ["group", "2 INC067"],
    ["onlyModel", "0"],
  ] as const)("with the config %s ends with %s", { tags: "nightly" }, async ([name, expected]) => {
    expect(await outcomeOf(`run --config ${name}.config.mjs`)).toBe(expected);
  });

  test("does not follow from init --log", { tags: "nightly" }, async () => {
    const project = directoryForTest();
    writeFiles({ ...SPEC, "logs/app.log": toLines([RESTOCK, RESTOCK]) }, project);
    await call(`init --log ${path.join(project, "logs", "app.log")}`, project);
    const config = readFileSync(path.join(project, "conformance.config.mjs"), "utf8");
    expect(config.match(/.*traces:.*/g)).toEqual(['  traces: ["logs/app.log"],']);
    expect((await call("run", project)).stdout).toContain("1 trace (2 events");
  });
});

describe("a history in which most operations never return", () => {
  const HANG = "2 of 3 operations never returned in hang.log, so the system may hang";

  test("conforms, and its summary leads with the hang", async () => {
    for (const { status, stdout } of [
      await call("check hang.log"),
      await asLargeLog(() => call("check hang.log")),
    ]) {
      expect(stdout).toContain(`${HANG}\n1 trace: 1 conform`);
      expect(status).toBe(0);
    }
  });

  test("leads the other summaries too", { tags: "nightly" }, async () => {
    expect((await call("run --config hang.config.mjs")).stdout).toMatch(
      /Stock +conforms +1 of 2 +2 of 3 operations/,
    );
    expect((await call("check --config group.config.mjs --project g hang.log")).stdout).toContain(
      `${HANG}\n1 run`,
    );
    expect((await call("check hang.log --reporter github")).stdout).toContain(HANG);
  });
});
