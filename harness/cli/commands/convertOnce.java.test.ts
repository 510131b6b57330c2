import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { withThresholds } from "../../../traces/fixtures/thresholds.ts";
import { withTempDir } from "../../check/fixtures/validate.ts";
import { checkReportsIn } from "../../report/report.ts";
import { CheckHost } from "./check/checkHost.ts";
import { check } from "./check/check.ts";
import { mutate } from "./mutate.ts";
import { run } from "./run/run.ts";
import { shrink } from "./shrink.ts";

const SPEC = `---- MODULE Till ----
EXTENDS Integers
VARIABLE cash
Init == cash = 0
Sell(k) == cash < 100 /\\ cash' = cash + k
Refund == cash > 0 /\\ cash' = cash - 1
Next == Refund \\/ \\E k \\in 1..9 : Sell(k)
Busy == cash > 4
Full == cash > 100
Small == cash < 4
====`;

const COMMANDS = ["check", "group", "run", "mutate", "shrink"] as const;

/** How a record is written on its line. */
const LAYOUTS = {
  object: (record: object) => JSON.stringify(record),
  list: (record: object) => JSON.stringify([record]),
  row: (record: object) => JSON.stringify(Object.entries(record)),
  text: (record: object) => `${JSON.stringify(record)} done`,
};

const FEATURES = fc.record({
  command: fc.constantFrom(...COMMANDS),
  /** How the converter gets the records: with one log and one run, with named runs, merged, or all at once. */
  reading: fc.constantFrom("single", "named", "merged", "fromRun"),
  /** The file in which the totals are kept. All systems use the same variable. */
  totalsIn: fc.constantFrom("config", "totals.mjs", "totals.cjs", "totals.ts"),
  configName: fc.constantFrom("conformance.config.mjs", "conformance.config.ts"),
  layout: fc.constantFrom(...(Object.keys(LAYOUTS) as (keyof typeof LAYOUTS)[])),
  /** The converter is a program. */
  isExternal: fc.boolean(),
  isLarge: fc.boolean(),
  /** The last total is too small, so that advice makes Refund silent. */
  diverges: fc.boolean(),
  mustReach: fc.boolean(),
  acceptsViolation: fc.boolean(),
  mustReject: fc.boolean(),
});
type Features = typeof FEATURES extends fc.Arbitrary<infer Value> ? Value : never;

const systemsOf = (command: Features["command"]): readonly string[] =>
  command === "group" || command === "run" ? ["a", "b"] : ["a"];

/** The converter keeps the total of each run, and writes a line to `calls` for each record that it gets. A call too many spoils the total. */
const configOf = ({
  command,
  reading,
  totalsIn,
  diverges,
  mustReach,
  acceptsViolation,
  mustReject,
  isExternal,
}: Features): string => `
import { appendFileSync } from "node:fs";
${totalsIn === "config" ? "const totals = new Map();" : `import totals from "./${totalsIn}";`}
await Promise.resolve();
const system = (name) => {
  let calls = 0;
  const note = (text) => appendFileSync(new URL("calls", import.meta.url), name + " " + text + "\\n");
  const toEvent = ({ run, amount, lost = 0 }) => {
    totals.set(run, (totals.get(run) ?? 0) + amount - lost);
    return { action: "Sell", args: { k: amount }, state: { cash: totals.get(run) }, ...(run && { run }) };
  };
  const config = {
    spec: "Till.tla",
    cfg: "${acceptsViolation ? "Small" : "Till"}.cfg",
    traces: ["logs/sales.log"],
    maySkip: ["*"],
    merge: ${reading === "merged" || reading === "fromRun"},
    fromLog: (given, { line }) => {
      note(line);
      const record = Array.isArray(given) ? Object.fromEntries(given) : typeof given === "string" ? JSON.parse(given.slice(0, -5)) : given;
      const surplus = (calls += 1) - line;
      if (record.amount === undefined) return null;
      const sale = { ...record, lost: (record.lost ?? 0) + surplus };
      return ${reading === "fromRun" ? "sale" : "toEvent(sale)"};
    },
    ${reading === "fromRun" ? "fromRun: (records) => (note('run'), records.map((record) => ({ file: record.file, line: record.line, ...toEvent(record) })))," : ""}
    ${mustReach ? 'mustReach: ["Busy", "Full"],' : ""}
    ${acceptsViolation ? 'acknowledge: [{ code: "CFG110", about: ["Small"], reason: "known" }],' : ""}
    ${mustReject && diverges ? 'mustReject: [{ file: "logs/sales.log", line: 3' + (reading === "named" ? ', run: "a"' : "") + " }]," : ""}
  };
  return ${isExternal} && !process.argv.includes("parse") ? { ...config, fromLog: { command: [process.execPath, "parser.mjs", "parse", name] } } : config;
};
export default { edition: 2027, ...${systemsOf(command).length > 1 ? '{ projects: ["a", "b"].map((name) => ({ ...system(name), name: "till/" + name })) }' : 'system("a")'} };`;

/** Runs the function of the config file in a process of its own. */
const parserOf = ({ configName }: Features): string => `
import { createInterface } from "node:readline";
import config from "./${configName}";
const { fromLog } = config.projects?.find(({ name }) => name === "till/" + process.argv[3]) ?? config;
for await (const line of createInterface({ input: process.stdin })) {
  const { record, ...place } = JSON.parse(line);
  console.log(JSON.stringify(fromLog(record, place)));
}`;

const writeProject = (directory: string, features: Features) => {
  const [a, b] = features.reading === "named" ? [{ run: "a" }, { run: "b" }] : [];
  const records = [
    { ...a, amount: 2 },
    { message: "refunded a coin" },
    { ...a, amount: 3, lost: Number(features.diverges) },
    ...(b ? [{ ...b, amount: 6 }] : []),
  ];
  const files = {
    "Till.tla": SPEC,
    "Till.cfg": "INIT Init\nNEXT Next",
    "Small.cfg": "INIT Init\nNEXT Next\nINVARIANT Small",
    [features.configName]: configOf(features),
    "parser.mjs": parserOf(features),
    "totals.mjs": "export default new Map();",
    "totals.ts": "export default new Map<string, number>();",
    "totals.cjs": "module.exports = new Map();",
    "logs/sales.log": records.map((record) => `${LAYOUTS[features.layout](record)}\n`).join(""),
  };
  mkdirSync(path.join(directory, "logs"));
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  return {
    log: path.join(directory, "logs", "sales.log"),
    options: { config: path.join(directory, features.configName), outDir: path.join(directory, "out") },
    lines: records.map((_, index) => String(index + 1)),
    readCalls: () => readFileSync(path.join(directory, "calls"), "utf8").trim().split("\n"),
  };
};

const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };

const expectOneConversion = (features: Features) =>
  withTempDir(async (directory) => {
    const { command, reading, isLarge, diverges, mustReach, mustReject } = features;
    const { log, options, lines, readCalls } = writeProject(directory, features);
    const commands = {
      check: () => check([log], options, context),
      group: () => check([log], { ...options, project: "till" }, context),
      run: () => run(options, context),
      mutate: () => mutate([log], options, context),
      shrink: () => shrink([reading === "named" ? `${log} (a)` : log], options, context),
    };
    const limits = isLarge ? { smallLogRecords: 0, journalBufferBytes: 64 } : {};
    const result = await withThresholds(limits, async () => commands[command]());
    const isCheck = command === "check" || command === "group";
    const reports = isCheck ? checkReportsIn(result.json) : [];
    expect(reports).toHaveLength({ check: 1, group: 2, run: 0, mutate: 0, shrink: 0 }[command]);
    if (command === "run" && !diverges)
      expect(result.json).toMatchObject({
        targets: systemsOf(command).map(() => ({ check: { verdict: "conforms" } })),
      });
    for (const { traces, spec, mustReach: evidence } of reports) {
      const [first] = traces;
      expect(first?.verdict).toBe(diverges ? "diverges" : "conforms");
      const trace = await result.traceOf?.(first?.file ?? "", spec);
      expect(trace?.events.map(({ event }) => event.state)).toEqual([
        { cash: 2 },
        { cash: diverges ? 4 : 5 },
      ]);
      // An array has no message that could name an action.
      if (diverges && !mustReject && features.layout !== "row")
        expect(first?.advice).toMatchObject({ skipped: [{ action: "Refund", count: 1, line: 2 }] });
      const busy = traces.find(({ verdict }) => verdict === "conforms")?.file ?? null;
      if (mustReach) expect(evidence?.map(({ reachedBy }) => reachedBy)).toEqual([busy, null]);
    }
    const calls = [...lines, ...(reading === "fromRun" ? ["run"] : [])];
    const systems = systemsOf(command);
    // A copy of the function notes its trials of arrays too. There, only the totals show a call too many.
    if (features.layout === "list" || features.layout === "row") return;
    expect(readCalls().toSorted()).toEqual(systems.flatMap((name) => calls.map((call) => `${name} ${call}`)));
  });

const ALL = {
  diverges: true,
  mustReach: true,
  acceptsViolation: true,
  mustReject: false,
  layout: "object",
  isExternal: false,
  totalsIn: "config",
  configName: "conformance.config.mjs",
} as const;

test.each<Features>([
  { ...ALL, command: "group", reading: "single", isLarge: false, diverges: false, totalsIn: "totals.mjs" },
  { ...ALL, command: "check", reading: "named", isLarge: true, layout: "list" },
])("each record is converted once: $reading log, large: $isLarge", expectOneConversion);

test.each(await fc.sample(FEATURES, { numRuns: 40, seed: 1 }))(
  "each record is converted once: %j",
  { tags: "nightly" },
  expectOneConversion,
);

test("each test of a process gets a converter without state", { tags: "nightly" }, () =>
  withTempDir(async (directory) => {
    const features = { ...ALL, diverges: false, mustReach: false, acceptsViolation: false, isLarge: false };
    const { log, options, lines, readCalls } = writeProject(directory, {
      ...features,
      command: "check",
      reading: "single",
    });
    const file = path.join(directory, "test.ndjson");
    writeFileSync(file, '{"format":"tla-trace","version":1,"spec":"Till"}\n{"seq":1,"action":"Sell"}\n');
    const host = new CheckHost(directory, context);
    try {
      for (const name of ["first", "second"]) {
        const traces = [{ file, options: { config: options.config, paths: [log] } }];
        const { passed, text } = await host.validate({ test: name, directory, traces });
        expect(passed, text).toBe(true);
      }
    } finally {
      await host.close();
    }
    expect(readCalls()).toEqual([...lines, ...lines].map((line) => `a ${line}`));
  }),
);

test("--follow gives fromRun a new state for each check", { tags: "nightly" }, () =>
  withTempDir(async (directory) => {
    const features = { ...ALL, diverges: false, mustReach: false, isLarge: false } as const;
    const { log, options, readCalls } = writeProject(directory, {
      ...features,
      command: "check",
      reading: "fromRun",
    });
    const controller = new AbortController();
    const following = check([log], { ...options, follow: true }, { ...context, signal: controller.signal });
    await vi.waitFor(() => expect(readCalls()).toContain("a run"), { timeout: 60_000 });
    appendFileSync(log, '{"amount":1}\n');
    controller.abort();
    expect((await following).json).toMatchObject({ traces: [{ verdict: "conforms", events: 3 }] });
  }),
);
