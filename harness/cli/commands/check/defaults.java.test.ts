import { describe, expect, test } from "vitest";
import { directoryForSuite, directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { withThresholds } from "../../../../traces/fixtures/thresholds.ts";
import { writeFiles } from "../../../../traces/fixtures/writeFiles.ts";
import { callCommand } from "../../fixtures/callCommand.ts";
import type { CheckOptions } from "./check.ts";
import { checkFiles } from "./fixtures/checkFiles.ts";
import { CFG, LIVE, OUT, ROWS, SPEC, lines, tillProject, type Files } from "./fixtures/till.ts";

// With default settings, right input conforms without an acknowledgement, and its wrong twin does not.

const root = directoryForSuite();

const check = (keys: string, logs: Files, options?: CheckOptions, others?: Files) =>
  checkFiles(root, tillProject(`merge: false, ${keys}`, logs, others), ["logs"], options);

const resultsOf = async (...args: Parameters<typeof check>) => (await check(...args)).results;

const METRICS = "time,load\n10:00:00,0.5\n";
const BY_WORD = 'fromLog: (line) => ({ action: line === "in 1" ? "In" : "Out", args: { a: 1 } })';

test.each<[string, string, Files, readonly string[]]>([
  ["an earlier recording", "", { "a.ndjson": lines({}), "a.ndjson.1": lines({}) }, ["conforms"]],
  ["a second log", ROWS, { "test.log": "in 1\n", "test2.log": "in 1\n" }, ["conforms", "conforms"]],
  ["a table without steps", ROWS, { "a.log": "in 1\n", "metrics.csv": METRICS }, ["conforms"]],
  ["a table with a step", ROWS, { "a.log": "in 1\n", "b.csv": `${METRICS}out 1\n` }, ["TRC005"]],
  ["a table next to a converted log", BY_WORD, { "a.log": "in 1\n", "metrics.csv": METRICS }, ["conforms"]],
  ["a text next to a converted log", BY_WORD, { "a.log": "in 1\n", "b.txt": "out 1\n" }, ["TRC005"]],
])("a directory with %s", async (_, keys, logs, expected) => {
  expect(await resultsOf(keys, logs)).toEqual(expected);
});

test("a step with a final assertion is not a list of steps", async () => {
  const keys = `maySkip: [], fromLog: (line, { isLast }) =>
    [{ action: line, args: { a: 1 } }, ...(isLast ? [{ before: { cash: 0 } }] : [])]`;
  const results = await resultsOf(keys, { "a.log": "In\nOut\n", "b.log": "In\n" });
  expect(results).toEqual(["conforms", "diverges"]);
});

test.each([
  ["", "?"],
  ['silent: ["Out"]', null],
])("a proposed row that names an action without a row, with {%s}", async (keys, action) => {
  const checked = check(`patterns: { "in {a}": "In" }, ${keys}`, { "a.log": "in 1\ntimed out\n" });
  await expect(checked).rejects.toThrow(`"timed out": ${JSON.stringify(action)}`);
});

describe("the fairness of the SPECIFICATION", () => {
  const withFairness = (fairness: string): Files => ({
    "Till.tla": SPEC.replace("====", `Spec == Init /\\ [][Next]_cash /\\ ${fairness}\n====`),
    "Till.cfg": CFG.replace("INIT Init NEXT Next", "SPECIFICATION Spec"),
  });
  const logs = { "a.log": "in 1\nout 1\n", "b.log": "in 1\n" };
  const FAIR = withFairness("WF_cash(Out)");

  test("must hold at the end of a complete run", async () => {
    const { results, traces } = await check(ROWS, logs, { complete: true }, FAIR);
    expect(results).toEqual(["conforms", "diverges"]);
    expect(traces[1]?.divergence?.unmet?.obligations).toMatchObject([{ name: "Spec", goal: "~ENABLED Out" }]);
  });

  test.each<[string, string, CheckOptions, Files, string]>([
    ["a run that is not complete", ROWS, {}, FAIR, "conforms"],
    ["an acknowledgement", ROWS, { complete: true, acknowledge: ["CFG041"] }, FAIR, "diverges"],
    ["a silent step", `${ROWS}, silent: ["Out"]`, { complete: true }, FAIR, "conforms"],
    ["strong fairness", ROWS, { complete: true }, withFairness("SF_cash(Out)"), "diverges"],
    [
      "a step that changes nothing",
      ROWS,
      { complete: true },
      withFairness("WF_cash(cash' = cash)"),
      "conforms",
    ],
    [
      "a quantifier",
      ROWS,
      { complete: true },
      withFairness("\\A a \\in Amount : WF_cash(cash = a /\\ Out)"),
      "diverges",
    ],
  ])("with %s", { tags: "nightly" }, async (_, keys, options, ...[files, verdict]) => {
    expect(await resultsOf(keys, logs, options, files)).toEqual(["conforms", verdict]);
  });
});

describe("whole seconds", () => {
  const keys = `deadlines: { Emptied: { ms: 5000 } }, patterns: { "{@time} in {a}": "In", "{@time} out {a}": "Out" }`;
  const lasting = (seconds: number): string =>
    `2026-05-04T10:00:00Z in 1\n2026-05-04T10:00:0${seconds}Z out 1\n`;
  const logs = Object.fromEntries([0, 1, 4, 5, 7].map((seconds) => [`${seconds}s.log`, lasting(seconds)]));
  const expected = ["conforms", "conforms", "conforms", "VAC015", "diverges"];

  test("meet a deadline only with a second to spare", async () => {
    expect(await resultsOf(keys, logs, {}, LIVE)).toEqual(expected);
  });

  test("have the same verdicts in a large log", { tags: "nightly" }, async () => {
    const thresholds = { smallLogRecords: 0 };
    expect(await withThresholds(thresholds, () => resultsOf(keys, logs, {}, LIVE))).toEqual(expected);
  });

  test("cannot meet a deadline below a second", { tags: "nightly" }, async () => {
    expect(await resultsOf(keys.replace("5000", "500"), { "a.log": lasting(0) }, {}, LIVE)).toEqual([
      "VAC015",
    ]);
  });
});

describe("--spec", () => {
  const FLAGS = ["--spec", "Till.tla", "--cfg", "Till.cfg", "--no-advice"];

  test("takes all of a config file or nothing", async () => {
    const keys = `fromLog: ({ pid, ...event }) => event, deadlines: { Emptied: { ms: 500 } }`;
    const late = lines({ at: 1.8e12 + 1, pid: 1 }, { ...OUT, at: 1.8e12 + 900, pid: 1 });
    const { directory } = await check(keys, { "a.log": late }, {}, LIVE);
    const withoutConfig = await callCommand(["check", "logs/a.log", ...FLAGS], directory);
    expect([withoutConfig.status, withoutConfig.stdout]).toEqual([
      64,
      expect.stringContaining("--config conformance.config.mjs"),
    ]);
    const args = ["check", "logs/a.log", ...FLAGS, "--config", "conformance.config.mjs"];
    expect((await callCommand(args, directory)).status).toBe(1);
  });

  test("has doubts, which --acknowledge accepts", async () => {
    const { directory } = await check("", { "a.ndjson": lines({ at: 2 }, { ...OUT, at: 1 }) });
    const run = (...more: readonly string[]) => callCommand(["check", "logs", ...FLAGS, ...more], directory);
    expect(await run()).toMatchObject({
      status: 2,
      stdout: expect.stringContaining("--acknowledge CFG128") as unknown,
    });
    expect((await run("--acknowledge", "TRC071")).status).toBe(2);
    expect((await run("--acknowledge", "TRC071", "--acknowledge", "CFG128")).status).toBe(0);
    expect((await run("--acknowledge", "all")).status).toBe(64);
  });
});

test("a trace that conforms fails if its header expects a divergence", async () => {
  const expectation = { verdict: "diverges", seq: 1, line: 2, mistake: "None." };
  const header = JSON.stringify({ format: "tla-trace", version: 1, spec: "Till", expect: expectation });
  const directory = directoryForTest();
  writeFiles(tillProject("", { "a.ndjson": `${header}\n${lines({ seq: 1 })}` }), directory);
  const { status, stdout } = await callCommand(["check", "logs"], directory);
  expect([status, stdout]).toEqual([1, expect.stringContaining("error VAC012")]);
});
