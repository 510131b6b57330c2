import { readFileSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import { createLabel, indexGraph } from "../../replay/graph/stateGraph.ts";
import { int } from "../../spec/values/value.ts";
import { runDriverSuite, type SuiteRunner } from "./runDriverSuite.ts";
import { writeSuite } from "../../replay/emit/writeSuite.ts";

const tempDir = directoryForSuite();

/** A counter from 0 to 2 that can be reset. */
const graph = indexGraph({
  states: 3,
  initial: [0],
  labels: [createLabel("Up", {}), createLabel("Reset", {})],
  from: Int32Array.of(0, 1, 1, 2),
  to: Int32Array.of(1, 2, 0, 0),
  label: Int32Array.of(0, 0, 1, 1),
  beyond: 0,
  cutLabels: () => [],
  stateOf: (state) => new Map([["n", int(state)]]),
});

const createDriver = (next: (n: number, action: string) => number | null) => ({
  initial: () => ({ n: 0 }),
  perform: ({ n }: { n: number }, { action }: { action: string }) => {
    const after = next(n, action);
    return after === null ? "it does not want to" : { world: { n: after } };
  },
  project: (world: object) => world,
});

const correctNext = (n: number, action: string): number | null =>
  action === "Up" ? (n < 2 ? n + 1 : null) : n > 0 ? 0 : null;

const spec = path.join(tempDir, "Counter.tla");
writeFileSync(spec, "---- MODULE Counter ----\n====\n");
const cfg = path.join(tempDir, "Counter.cfg");
writeFileSync(cfg, "");
const sources = [
  { file: "./Counter.tla", digest: sha256(readFileSync(spec)) },
  { file: "./Counter.cfg", digest: sha256("") },
];
const head = {
  name: "counter",
  command: "tla-conformance replay --emit vitest --out .",
  sources,
  actions: ["Reset", "Up"],
  modelValues: [],
};
const writeResult = await writeSuite(
  { header: head, graph },
  { directory: tempDir, runner: "// tla-conformance suite runner\n" },
);
const data = pathToFileURL(path.join(tempDir, "counter.suite.txt"));

/**
 * Runs the tests as vitest does. Maps each test's name to its error message, to its note if it was skipped,
 * or to null if it passed.
 */
const runTests = async (
  driver: unknown,
  suiteUrl: URL = data,
): Promise<Readonly<Record<string, string | null>>> => {
  const bodies = new Map<string, Parameters<SuiteRunner["it"]>[1]>();
  await runDriverSuite({
    data: suiteUrl,
    driver,
    describe: (_name, body) => body(),
    it: (name, body) => void bodies.set(name, body),
  });
  const outcomes: Record<string, string | null> = {};
  for (const [name, body] of bodies) {
    outcomes[name] = null;
    try {
      await body({ skip: (note) => (outcomes[name] = `skipped: ${note}`) });
    } catch (error) {
      outcomes[name] = error instanceof Error ? error.message : String(error);
    }
  }
  return outcomes;
};

const failedTests = (outcomes: Readonly<Record<string, string | null>>): readonly string[] =>
  Object.entries(outcomes).flatMap(([name, text]) =>
    text === null || text.startsWith("skipped") ? [] : [name],
  );

const UP_TEST = "matches every Up step of the spec (2 edges)";
const RESET_TEST = "matches every Reset step of the spec (2 edges)";
const INITIAL_STATE_TEST = "starts in the spec's initial states (1 initial state)";
const DISABLED_ACTIONS_TEST = "rejects every disabled action";
const DEVIATIONS_TEST = "still reproduces every known deviation";
const OVERALL_TEST = "conforms overall";

describe("a generated suite", () => {
  it("has one test per action, and all tests pass for a conforming implementation", async () => {
    expect(writeResult.ok).toBe(true);
    expect(await runTests(createDriver(correctNext))).toEqual({
      "is up to date with Counter.tla": null,
      "is up to date with Counter.cfg": null,
      "has a working driver": null,
      [INITIAL_STATE_TEST]: null,
      [RESET_TEST]: null,
      [UP_TEST]: null,
      [DISABLED_ACTIONS_TEST]: null,
      [DEVIATIONS_TEST]: null,
      [OVERALL_TEST]: null,
    });
  });

  it("fails only the test of the wrong step, and skips the dependent tests with a note", async () => {
    const outcomes = await runTests(
      createDriver((n, action) => (n === 1 && action === "Up" ? 3 : correctNext(n, action))),
    );
    expect(failedTests(outcomes)).toEqual([UP_TEST]);
    expect(outcomes[UP_TEST]).toContain("  1. Up\n  2. Up\n");
    expect(outcomes[UP_TEST]).toContain("n: the spec expects 2, the implementation has 3");
    expect(outcomes[RESET_TEST]).toBe(`skipped: inconclusive: depends on "${UP_TEST}", which fails`);
    expect(outcomes[OVERALL_TEST]).toBe(`skipped: inconclusive: depends on "${UP_TEST}", which fails`);
    expect(outcomes[INITIAL_STATE_TEST]).toBeNull();
  });

  it("reports a disabled action that the implementation performs", async () => {
    const outcomes = await runTests(
      createDriver((n, action) => (n === 2 && action === "Up" ? 0 : correctNext(n, action))),
    );
    expect(failedTests(outcomes)).toEqual([DISABLED_ACTIONS_TEST]);
    expect(outcomes[DISABLED_ACTIONS_TEST]).toContain("Up is not enabled in the spec");
    expect(outcomes[UP_TEST]).toBeNull();
  });

  it("reports a wrong initial state, and a known deviation that no longer occurs", async () => {
    const wrongInitialState = await runTests({ ...createDriver(correctNext), initial: () => ({ n: 1 }) });
    expect(failedTests(wrongInitialState)).toEqual([INITIAL_STATE_TEST]);
    expect(wrongInitialState[INITIAL_STATE_TEST]).toContain("n: the spec expects 0");
    const deviation = { id: "D", reason: "r", where: "w", matches: () => false };
    const unusedDeviation = await runTests({
      ...createDriver(correctNext),
      load: (state: object) => state,
      deviations: [deviation],
    });
    expect(failedTests(unusedDeviation)).toEqual([DEVIATIONS_TEST]);
    expect(unusedDeviation[DEVIATIONS_TEST]).toContain("D (w) no longer occurs");
  });

  it("fails the dependent tests if the test runner cannot skip them", async () => {
    const errors: string[] = [];
    const bodies: Parameters<SuiteRunner["it"]>[1][] = [];
    await runDriverSuite({
      data,
      driver: createDriver(() => null),
      describe: (_name, body) => body(),
      it: (_name, body) => void bodies.push(body),
    });
    for (const body of bodies)
      await Promise.resolve(body()).catch((error: unknown) => errors.push(String(error)));
    expect(errors.filter((text) => text.includes(", which fails")).length).toBeGreaterThan(0);
  });

  it("is still up to date after Git has converted the line endings of the spec", async () => {
    writeFileSync(spec, readFileSync(spec, "utf8").replaceAll("\n", "\r\n"));
    expect(failedTests(await runTests(createDriver(correctNext)))).toEqual([]);
  });

  it("reports a missing source, unless all are missing", async () => {
    const failures = async () => failedTests(await runTests(createDriver(correctNext)));
    renameSync(cfg, `${cfg}.moved`);
    expect(await failures()).toEqual(["is up to date with Counter.cfg"]);
    renameSync(spec, `${spec}.moved`);
    expect(await failures()).toEqual([]);
    for (const file of [cfg, spec]) renameSync(`${file}.moved`, file);
  });

  it("reports which source has changed, and how to regenerate the suite", async () => {
    writeFileSync(spec, "---- MODULE Counter ----\nEXTENDS Naturals\n====\n");
    const outcomes = await runTests(createDriver(correctNext));
    expect(failedTests(outcomes)).toEqual(["is up to date with Counter.tla"]);
    expect(outcomes["is up to date with Counter.tla"]).toContain(
      "tla-conformance replay --emit vitest --out .",
    );
    expect(outcomes[OVERALL_TEST]).toBeNull();
  });

  it("defines a single failing test if the suite cannot be read", async () => {
    const corruptFile = path.join(tempDir, "damaged.suite.txt");
    writeFileSync(corruptFile, readFileSync(new URL(data), "utf8").replace("  Up ", "  Down "));
    const outcomes = await runTests(createDriver(correctNext), pathToFileURL(corruptFile));
    expect(Object.keys(outcomes)).toEqual(["has readable suite data"]);
    expect(outcomes["has readable suite data"]).toMatch(/RPL001 .*damaged\.suite\.txt:\d+.*is corrupt/);
  });
});
