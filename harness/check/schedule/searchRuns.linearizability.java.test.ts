import { describe, expect, test } from "vitest";
import type { Trace } from "../../../traces/format/trace.ts";
import { isLinearizable, OBJECT_NAMES, randomHistory, type Operation } from "../fixtures/histories.ts";
import {
  loadFixtureSpec,
  withTempDir,
  validateFixture,
  validateRunsToReport,
  createTestSession,
} from "../fixtures/validate.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { mergeTraces } from "../../../traces/ordering/merge.ts";
import { isNightly } from "../../../traces/fixtures/nightly.ts";

/** Converts a history to a trace that is ordered only by the invocation and response times. */
const traceOf = (file: string, history: readonly Operation[]): Trace => {
  const merged = mergeTraces([
    {
      file,
      header: { format: "tla-trace", version: 1, spec: "Objects" },
      events: history.map((operation, index) => ({
        line: index + 2,
        event: { seq: index + 1, ...operation },
      })),
    },
  ]);
  if (!merged.ok) throw new Error(JSON.stringify(merged.problems));
  return merged.value;
};

interface Variant {
  readonly object: string;
  readonly overrideSpec?: (spec: DeclaredSpec) => Partial<DeclaredSpec>;
  readonly mapOperation?: (operation: Operation) => Operation;
}

const TRY_COMPOSITION = new Map([
  [
    "Try",
    [
      { action: "SwapFails", args: { old: "old" } },
      { action: "Swap", times: [0, 1] as const },
    ],
  ],
]);

const VARIANTS: Readonly<Record<string, Variant>> = {
  "a lock": { object: "lock" },
  "an invariant": {
    object: "register",
    overrideSpec: ({ cfg }) => ({ cfg: { ...cfg, invariants: ["NeverThree"] } }),
  },
  "an action property": {
    object: "register",
    overrideSpec: ({ cfg }) => ({ cfg: { ...cfg, properties: ["NoLeap"] } }),
  },
  "a silent step": {
    object: "register",
    overrideSpec: () => ({ declarations: { silent: ["Fade"], maxSilent: 1, compose: new Map() } }),
    mapOperation: (operation) =>
      operation.action === "Read" && operation.args["v"] === 3 ? { ...operation, args: { v: 0 } } : operation,
  },
  "composed operations with unspecified arguments": {
    object: "register",
    overrideSpec: () => ({ declarations: { silent: [], compose: TRY_COMPOSITION } }),
    mapOperation: (operation) =>
      operation.action === "SwapFails" ? { ...operation, action: "Try" } : operation,
  },
};

describe("histories of concurrent operations", () => {
  test.for(OBJECT_NAMES)(
    "get the same verdict as a brute-force linearizability check: %s",
    { timeout: 600_000 },
    async (object) => {
      const seeds = Array.from({ length: isNightly ? 500 : 60 }, (_, seed) => seed);
      const { traces } = await withTempDir(async (directory) =>
        validateRunsToReport(
          seeds.map((seed) => traceOf(`${object}-${seed}.ndjson`, randomHistory(object, seed))),
          await loadFixtureSpec("Objects", directory),
          { ...createTestSession(`${directory}/run`), reasons: "none" },
        ),
      );
      const verdicts = new Map(traces.map(({ file, verdict }) => [file, verdict]));
      const expected = seeds.map((seed) => [
        `${object}-${seed}.ndjson`,
        isLinearizable(object, randomHistory(object, seed)) ? "conforms" : "diverges",
      ]);
      expect(new Set(expected.map(([, verdict]) => verdict)).size).toBe(2);
      expect(expected.map(([file = ""]) => [file, verdicts.get(file)])).toEqual(expected);
    },
  );

  test.for(Object.entries(VARIANTS))(
    "get the same verdict with and without reductions: %s",
    { timeout: 600_000 },
    async ([, { object, overrideSpec, mapOperation = (operation: Operation) => operation }]) => {
      const seeds = Array.from({ length: isNightly ? 300 : 25 }, (_, seed) => seed);
      const runs = seeds.map((seed) => traceOf(`${seed}`, randomHistory(object, seed, 10).map(mapOperation)));
      const [reduced, exhaustive] = await withTempDir(async (directory) => {
        const loaded = await loadFixtureSpec("Objects", directory);
        const spec = { ...loaded, ...overrideSpec?.(loaded) };
        const reportWith = async (search: "default" | "exhaustive") =>
          (
            await validateRunsToReport(runs, spec, {
              ...createTestSession(`${directory}/${search}`),
              search,
              reasons: "conforms",
            })
          ).traces;
        return [await reportWith("default"), await reportWith("exhaustive")];
      });
      const verdicts = (traces: typeof reduced) => traces.map(({ verdict }) => verdict);
      expect(new Set(verdicts(reduced))).toEqual(new Set(["conforms", "diverges"]));
      expect(verdicts(reduced)).toEqual(verdicts(exhaustive));
      expect(reduced.flatMap(({ search }) => search?.reductions)).not.toEqual([]);
      expect(exhaustive.flatMap(({ search }) => search?.reductions)).toEqual([]);
    },
  );

  test("report why the other operations are blocked, in three TLC runs and two for the anomaly", async () => {
    const operation = (node: string, action: string, v: number, began: number): Operation => ({
      node,
      action,
      args: { v },
      began,
      ended: began + 2,
    });
    const history = [
      ...[operation("a", "Write", 1, 1), operation("a", "Read", 1, 4), operation("b", "Write", 2, 7)],
      ...[operation("a", "Read", 1, 10), operation("b", "Read", 3, 11)],
    ];
    const report = await withTempDir(async (directory) =>
      validateRunsToReport(
        [traceOf("lost", history)],
        await loadFixtureSpec("Objects", directory),
        createTestSession(`${directory}/run`),
      ),
    );
    const [{ divergence, waiting } = {}] = report.traces;
    expect(divergence).toMatchObject({ line: 5, frontier: [{ register: "2" }] });
    expect(waiting).toMatchObject([{ line: 6, why: [{ kind: "guard" }] }]);
    expect(report.tlc.runs).toBe(1);
  });

  test.for(["Set", "Add"])(
    "take either all steps of an indeterminate composed operation or none: %s",
    async (action) => {
      const setBothKeys = ["one", "other"].map((key) => ({ action, args: { key, v: "v" } }));
      const history = (a: number, b: number): readonly Operation[] => [
        { node: "writer", action: "Both", args: { one: "a", other: "b", v: 1 }, began: 1 },
        // The possible results of this operation cannot be enumerated.
        { node: "lost", action: "Get", args: { key: "a" }, began: 1 },
        { node: "reader", action: "Get", args: { key: "b", v: b }, began: 2, ended: 3 },
        { node: "reader", action: "Get", args: { key: "a", v: a }, began: 4, ended: 5 },
        { node: "reader", action: "Get", args: { key: "b", v: b }, began: 6, ended: 7 },
      ];
      const runs = [history(0, 0), history(1, 1), history(0, 1), history(1, 0)];
      const { traces } = await withTempDir(async (directory) =>
        validateRunsToReport(
          runs.map((operations, index) => traceOf(`${index}`, operations)),
          {
            ...(await loadFixtureSpec("Objects", directory)),
            declarations: { silent: [], compose: new Map([["Both", setBothKeys]]) },
          },
          createTestSession(`${directory}/run`),
        ),
      );
      expect(traces.map(({ verdict }) => verdict)).toEqual(["conforms", "conforms", "diverges", "diverges"]);
    },
  );

  test("allow no silent step between an operation's before state and its step", async () => {
    const write = { node: "a", action: "Write", args: { v: 3 }, began: 1, ended: 2 };
    const read = (register: number) => ({
      ...write,
      action: "Read",
      args: { v: 0 },
      before: { register },
      began: 3,
      ended: 4,
    });
    // The concurrent operations are none, a read-only operation, or a write.
    const concurrentCases = [
      [],
      [{ ...write, node: "b", action: "SwapFails", args: { old: 1 } }],
      [{ ...write, node: "b", action: "Put" }],
    ];
    const runs = concurrentCases.flatMap((concurrent, caseIndex) =>
      [0, 3].map((before) => traceOf(`${caseIndex}-${before}`, [write, ...concurrent, read(before)])),
    );
    const { traces } = await withTempDir(async (directory) => {
      const declarations = { silent: ["Fade"], compose: new Map() };
      return validateRunsToReport(
        runs,
        { ...(await loadFixtureSpec("Objects", directory)), declarations },
        createTestSession(`${directory}/run`),
      );
    });
    expect(traces.map(({ verdict }) => verdict)).toEqual(
      concurrentCases.flatMap(() => ["conforms", "diverges"]),
    );
  });

  test("can linearize an operation after a step that is logged on a later line", async () => {
    const read = (at: number) => ({ action: "Read", args: { v: 0 }, at });
    const write = { action: "Write", args: { v: 1 }, began: 1, ended: 5 };
    const { report } = await validateFixture(
      [3, 7].map((at) => ({ name: `${at}`, events: [write, read(at)] })),
      "Objects",
    );
    expect(report.traces.map(({ verdict }) => verdict)).toEqual(["conforms", "diverges"]);
  });

  test("ignore the logged state of an indeterminate operation, which may not have taken effect", async () => {
    const stateFields = [{ before: { register: 2 } }, { state: { register: 2 } }];
    const operations = ["Write", "Put"].flatMap((action) =>
      stateFields.map((fields) => ({ action, args: { v: 1 }, began: 1, ...fields })),
    );
    const { report } = await validateFixture(
      operations.map((operation, index) => ({ name: `${index}`, events: [operation] })),
      "Objects",
    );
    expect(report.traces.map(({ verdict }) => verdict)).toEqual(operations.map(() => "conforms"));
  });

  test("diverge at the incorrect operation with 20 concurrent clients", async () => {
    const history = randomHistory("register", 2, 200, 20);
    const mutatedIndex = history.findLastIndex(
      ({ action, ended }) => action === "Read" && ended !== undefined,
    );
    const mutated = history.map((operation, index) =>
      index === mutatedIndex ? { ...operation, args: { v: 7 } } : operation,
    );
    const { traces } = await withTempDir(async (directory) =>
      validateRunsToReport(
        [traceOf("right", history), traceOf("wrong", mutated)],
        await loadFixtureSpec("Objects", directory),
        {
          ...createTestSession(`${directory}/run`),
          timeoutSeconds: 30,
        },
      ),
    );
    expect(traces).toMatchObject([{ verdict: "conforms" }, { divergence: { line: mutatedIndex + 2 } }]);
  }, 120_000);

  test("are partitioned by key when all keys together have too many interleavings", async () => {
    const operation = (action: string, key: string, v: number, began: number): Operation => ({
      node: `${action} ${key} ${v}`,
      action,
      args: { key, v },
      began,
      ended: began + 10,
    });
    // Each read requires one particular write to be linearized last: the write to its key that responds
    // first.
    const history = (readValue: number) => [
      ...["a", "b", "c"].flatMap((key) => [1, 2, 3, 4, 5, 6, 7].map((v) => operation("Set", key, v, v))),
      ...[operation("Get", "a", 1, 20), operation("Get", "b", readValue, 21), operation("Get", "c", 1, 22)],
    ];
    const { traces } = await withTempDir(async (directory) =>
      validateRunsToReport(
        [traceOf("right", history(1)), traceOf("wrong", history(8))],
        await loadFixtureSpec("Objects", directory),
        {
          ...createTestSession(`${directory}/run`),
          timeoutSeconds: 30,
        },
      ),
    );
    expect(traces).toMatchObject([
      { verdict: "conforms" },
      { verdict: "diverges", divergence: { action: "Get", args: { key: "b", v: 8 } } },
    ]);
  }, 120_000);
});
