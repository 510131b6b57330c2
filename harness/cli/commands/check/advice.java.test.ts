import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { emptyCacheEnv } from "../../../tlc/fixtures/installedToolchain.ts";
import { check, type CheckOptions } from "./check.ts";

const PRESS = `---- MODULE Press ----
EXTENDS Naturals
VARIABLES inked, fed, sheets, oiled
Init == inked = FALSE /\\ fed = FALSE /\\ sheets = 0 /\\ oiled = FALSE
Roll == ~inked /\\ inked' = TRUE /\\ UNCHANGED <<fed, sheets, oiled>>
Feed == ~fed /\\ fed' = TRUE /\\ UNCHANGED <<inked, sheets, oiled>>
Oil == oiled' = ~oiled /\\ UNCHANGED <<inked, fed, sheets>>
Stamp == inked /\\ fed /\\ inked' = FALSE /\\ fed' = FALSE /\\ sheets' = sheets + 1 /\\ UNCHANGED oiled
Next == Roll \\/ Feed \\/ Oil \\/ Stamp
====
`;

const QUINT_PRESS = `module Press {
  var inked: bool
  var sheets: int
  action init = all { inked' = false, sheets' = 0 }
  action IF = all { not(inked), inked' = true, sheets' = sheets }
  action stamp = all { inked, inked' = false, sheets' = sheets + 1 }
  action step = any { IF, stamp }
}
`;

const root = directoryForSuite();

type Logs = Readonly<Record<string, readonly object[]>>;

interface Setup {
  readonly keys?: object;
  /** The source text of the converter. Without one, the logs are traces. */
  readonly fromLog?: string;
  readonly spec?: string;
  readonly options?: CheckOptions;
}

/** Writes a project, and returns a function that checks its logs. */
const createProject = (logs: Logs, { keys, fromLog, spec = PRESS, options }: Setup = {}) => {
  const directory = mkdtempSync(path.join(root, "project-"));
  const write = (name: string, text: string): string => {
    writeFileSync(path.join(directory, name), text);
    return path.join(directory, name);
  };
  const files =
    spec === QUINT_PRESS
      ? { spec: write("Press.qnt", spec) }
      : { spec: write("Press.tla", spec), cfg: write("Press.cfg", "INIT Init\nNEXT Next\n") };
  const text = `export default { ...${JSON.stringify({ ...files, ...(fromLog && { merge: false, skew: "unknown" }), ...keys })}, ${fromLog ? `maySkip: ["*"], fromLog: ${fromLog}` : ""} };`;
  const config = write("conformance.config.mjs", text);
  const paths = Object.entries(logs).map(([name, records]) =>
    write(name, records.map((record) => `${JSON.stringify(record)}\n`).join("")),
  );
  const env = { ...process.env, ...(options?.cache && emptyCacheEnv(path.join(directory, "cache"))) };
  const context = { env, progress: () => undefined, signal: new AbortController().signal };
  return async (overrides?: CheckOptions) => {
    const result = await check(
      paths,
      { config, outDir: directory, cache: false, ...options, ...overrides },
      context,
    );
    expect(result.json.errors).toEqual([]);
    return { ...result, json: result.json as CheckReport };
  };
};

const checkLogs = (logs: Logs, setup?: Setup) => createProject(logs, setup)();

/** Returns the advice for the first run, after checking that the run conforms with it. */
const followAdvice = async (logs: Logs, setup: Setup = {}, changedLogs = logs) => {
  const { json, text } = await checkLogs(logs, setup);
  const advice = json.traces[0]?.advice;
  expect(json.verdict).not.toBe("conforms");
  expect(advice?.verdict).toBe("conforms");
  const changed = await checkLogs(changedLogs, { ...setup, keys: { ...setup.keys, ...advice?.config } });
  expect(changed.json.traces[0]).toMatchObject({ verdict: "conforms", events: advice?.events });
  return { ...advice, text };
};

const stamps = (count: number, first = 1) =>
  Array.from({ length: count }, (_, index) => ({ action: "Stamp", state: { sheets: first + index } }));

const NIGHTLY = { tags: "nightly" };

describe("advice after a divergence", () => {
  it("names the unlogged actions that the run needs and no others, after skipped records with their names", async () => {
    // These kinds are more frequent, and too many to be counted.
    const noise = Array.from({ length: 3300 }, (_, index) => ({ msg: `k${index % 550}-${index % 4}` }));
    const log = [
      ...stamps(6),
      { msg: "plate 1 rolled" },
      { msg: "oiled" },
      ...noise,
      { msg: "plate 2 rolled" },
    ];
    const fromLog = "(record) => record.action && record";
    const { config, skipped, text } = await followAdvice({ "a.log": log }, { fromLog });
    expect(skipped).toMatchObject([{ action: "Roll" }]);
    expect(text).toMatch(/Roll: 2 records like "plate \* rolled", first at .*a.log:7\n {2}advice: otherwise/);
    expect(config).toEqual({ silent: ["Roll", "Feed"] });
    expect(text).toMatch(/^diverges .* 0 of 6 events matched/);
    expect(text).toMatch(/with `silent: \["Roll", "Feed"\]`.*, all 6 events match\n.* real bug/);
  });

  it("combines start with silent actions", { tags: "slow" }, async () => {
    const init = { action: "Init", state: { sheets: 40 } };
    const advice = await followAdvice(
      { "a.ndjson": stamps(3, 40) },
      {},
      { "a.ndjson": [init, ...stamps(2, 41)] },
    );
    expect(advice).toMatchObject({
      config: { silent: ["Roll", "Feed"], start: "logged" },
      startFrom: "state",
    });
  });

  it("starts from an Init event, or from the state before the first event", NIGHTLY, async () => {
    const state = { inked: true, fed: true, sheets: 40 };
    const started = { "a.ndjson": [{ action: "Init", state }, ...stamps(1, 41)] };
    const fromInit = await followAdvice(started);
    expect([fromInit.config, fromInit.startFrom]).toEqual([{ start: "logged" }, "init"]);
    const events = [{ action: "Stamp", before: state }, { action: "Roll" }];
    const changed = { "a.ndjson": [{ action: "Init", state }, ...events] };
    const fromBefore = await followAdvice({ "a.ndjson": events }, {}, changed);
    expect([fromBefore.config, fromBefore.startFrom]).toEqual([{ start: "logged" }, "before"]);
  });

  it.for([
    ["next to declared ones", { "a.ndjson": stamps(3) }, { keys: { silent: ["Feed"] } }, ["Feed", "Roll"]],
    [
      "within a declared bound",
      { "a.ndjson": stamps(3) },
      { keys: { silent: ["Feed"], maxSilent: 2 } },
      ["Feed", "Roll"],
    ],
    [
      "for merged logs",
      { "a.ndjson": stamps(2), "b.ndjson": [{ action: "Feed" }, { action: "Feed" }] },
      { keys: { merge: true } },
      ["Roll"],
    ],
    [
      "for a history",
      {
        "a.ndjson": stamps(3).map((event, index) => ({
          ...event,
          node: `n${index}`,
          began: index,
          ended: 9,
        })),
      },
      {},
      ["Roll", "Feed"],
    ],
    [
      "next to the rules of an event",
      { "a.ndjson": [{ action: "Feed", silent: [{ action: "Oil", times: [1, 1] }] }, ...stamps(1)] },
      {},
      ["Roll"],
    ],
    [
      "for a composed event",
      { "a.ndjson": [{ action: "Print" }, { action: "Print" }] },
      { keys: { compose: { Print: [{ action: "Feed" }, { action: "Stamp" }] } } },
      ["Roll"],
    ],
    [
      "for the runs of a streamed log",
      {
        "a.log": Array.from({ length: 3000 }, (_, run) =>
          stamps(4).map((event) => ({ run: `r${run}`, event, text: "x".repeat(60) })),
        ).flat(),
      },
      { fromLog: "({ run, event }) => ({ run, ...event })" },
      ["Roll", "Feed"],
    ],
    ["by their names in Quint", { "a.ndjson": [{ action: "stamp" }] }, { spec: QUINT_PRESS }, ["IF"]],
    [
      "although another one cannot be evaluated",
      { "a.ndjson": [{ action: "Feed" }, ...stamps(1)] },
      { spec: PRESS.replace("Oil == oiled' = ~oiled", "Oil == inked /\\ oiled' = ~oiled /\\ 1 \\div 0 = 1") },
      ["Roll"],
    ],
  ] as const)("names silent actions %s", NIGHTLY, async ([, logs, setup, silent]) => {
    expect((await followAdvice(logs, setup)).config).toEqual({ silent });
  });

  it("tries only the start of a long streamed run, and says so", NIGHTLY, async () => {
    const records = stamps(12_000).map((event) => ({ event, text: "x".repeat(60) }));
    const { text } = await checkLogs({ "a.log": records }, { fromLog: "({ event }) => event" });
    expect(text).toMatch(/advice: .*"Roll".*, the first 2000 events match \(the others were not tried\)/);
  });

  it("says if the run only gets further", NIGHTLY, async () => {
    const { text } = await checkLogs(
      { "a.ndjson": [...stamps(7), ...stamps(2)] },
      { keys: { maxSilent: 2 } },
    );
    expect(text).toMatch(/advice: .*"Roll".*, 7 of 9 events match, but the run still diverges/);
  });

  it.for([
    [
      "another run logs the action",
      { "a.ndjson": [{ action: "Stamp" }], "b.ndjson": [{ action: "Roll" }] },
      {},
    ],
    ["no event names an action", { "a.ndjson": [{ state: { sheets: 0 } }, { state: { sheets: 1 } }] }, {}],
    ["every order must match", { "a.ndjson": stamps(3) }, { options: { everyOrder: true } }],
    [
      "the run must be rejected",
      { "a.ndjson": stamps(3) },
      { keys: { mustReject: [{ file: "a.ndjson", line: 1 }] } },
    ],
    [
      "fromLog returns other events the second time",
      { "a.log": [{}] },
      { fromLog: "((sheets) => () => ({ action: 'Stamp', state: { sheets: sheets-- } }))(2)" },
    ],
  ] as const)("is absent if %s", NIGHTLY, async ([, logs, setup]) => {
    const [trace] = (await checkLogs(logs, setup)).json.traces;
    expect([trace?.verdict, trace?.advice]).toEqual(["diverges", undefined]);
  });

  it("makes no trial if the unlogged actions are read-only", NIGHTLY, async () => {
    const spec = PRESS.replace("oiled' = ~oiled", "~inked /\\ oiled' = oiled");
    const logs = { "a.ndjson": ["Roll", "Feed", "Stamp", "Stamp"].map((action) => ({ action })) };
    const results = [await checkLogs(logs, { spec }), await checkLogs(logs)];
    expect(results.map(({ json }) => json.tlc.runs)).toEqual([1, 2]);
  });

  it("is cached with the verdict", NIGHTLY, async () => {
    const checkAgain = createProject({ "a.ndjson": stamps(3) }, { options: { cache: true } });
    const withoutAdvice = await checkAgain({ advice: false });
    expect([withoutAdvice.exitCode, withoutAdvice.json.traces[0]?.advice]).toEqual([1, undefined]);
    const [first, second] = [await checkAgain(), await checkAgain()];
    expect(second.json).toMatchObject({ tlc: { runs: 0 }, traces: [{ advice: { verdict: "conforms" } }] });
    expect(second.json.traces[0]?.advice).toEqual(first.json.traces[0]?.advice);
  });
});

describe("a pass of merged logs", () => {
  it("mentions --every-order only if another order does not match", { tags: "slow" }, async () => {
    const keys = { merge: true };
    const independent = { "a.ndjson": [{ action: "Roll" }], "b.ndjson": [{ action: "Feed" }] };
    expect((await checkLogs(independent, { keys })).text).not.toContain("--every-order");
    const dependent = { ...independent, "c.ndjson": stamps(1) };
    const { json, text, exitCode } = await checkLogs(dependent, { keys });
    expect(json).toMatchObject({ tlc: { runs: 1 }, traces: [{ verdict: "conforms", dependsOnOrder: true }] });
    expect([text.includes("--every-order"), exitCode]).toEqual([true, 0]);
    expect((await checkLogs(dependent, { options: { everyOrder: true } })).json.verdict).toBe("diverges");
  });
});
