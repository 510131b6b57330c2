import { existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import path from "node:path";
import { inflateRawSync } from "node:zlib";
import { beforeEach, describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { combineResults } from "../../check/decide/validationResult.ts";
import { decide } from "../../check/decide/decide.ts";
import { createStatsCollector } from "../../check/assemble/traceStats.ts";
import { coverGraph } from "../../replay/graph/cover.ts";
import { counterWith, counter, counterGraph } from "../../replay/fixtures/counter.ts";
import { replayWith } from "../../replay/replay.ts";
import type { ReplayShardResult } from "../../replay/shardResult.ts";
import type { Report } from "../../report/report.ts";
import { formatShard, type Shard } from "../../common/shard.ts";
import type { Verdict } from "../../common/verdict.ts";
import { toCheckResult } from "./check/check.ts";
import { checkGroup } from "./check/checkGroup.ts";
import { writeReports } from "../program/reporters.ts";
import { toInterruptedResult } from "../program/program.ts";
import { computeCoverageTotals } from "../../check/coverage/coverage.ts";
import { merge } from "./merge.ts";
import type { CommandResult } from "../session/options.ts";
import { prepareBlob } from "../session/blob.ts";
import { createReportFormatter } from "../session/reportFormats.ts";
import { KEY_DIGEST } from "../session/shardPlan.ts";
import { toReplayResult } from "./replay/replay.ts";

const root = directoryForSuite();
const directory = path.join(root, "shards");
beforeEach(() => rmSync(directory, { recursive: true, force: true }));

const graph = counterGraph();
const request = { graph, cover: coverGraph(graph) };
/** A mutant that performs Reset at 0, where the spec disables the action. */
const mutant = counterWith((world, { action, args }) =>
  action === "Reset" && world.n === 0
    ? { kind: "taken", world: { n: 0, last: "reset" }, action, args }
    : null,
);

interface Overrides {
  readonly driver?: typeof counter;
  readonly seed?: string;
  readonly graph?: string;
}

const replayShard = async (shard: Shard, overrides: Overrides = {}): Promise<CommandResult> => {
  const { driver = mutant, seed = "1", graph: digest = "g" } = overrides;
  const blobRequest = await prepareBlob("replay", [], { shard, seed, outDir: root });
  const parts: ReplayShardResult[] = [];
  const report = replayWith({ ...request, shard, onShardResult: (part) => parts.push(part) }, driver);
  const [part] = parts;
  if (blobRequest === undefined || part === undefined) throw new Error("the replay produced no shard result");
  const remarks = { warnings: [], errors: [] };
  return {
    ...toReplayResult(report, []),
    shardResult: { ...blobRequest, input: { graph: digest }, found: { kind: "replay", part, remarks } },
  };
};

/** Replays one shard, writes its blob, and returns the blob's path. */
const writeReplayShard = async (
  index: number,
  shardCount: number,
  overrides?: Overrides,
): Promise<string> => {
  const result = await replayShard({ index, of: shardCount }, overrides);
  expect((await writeReports(result, { reporter: [] })).text).toContain(
    `: ${result.shardResult?.file ?? "none"}`,
  );
  return result.shardResult?.file ?? "";
};

/** Runs `merge`, expects it to reject the input, and returns the code and message of each error. */
const mergeErrors = async (...paths: readonly string[]): Promise<readonly string[]> => {
  const { json, exitCode } = await merge(paths.length === 0 ? [directory] : paths, {});
  expect(exitCode).toBe(65);
  const { errors } = json as {
    readonly errors: readonly { code: string; message: string; repair?: string }[];
  };
  for (const { repair } of errors) expect(repair).toMatch(/\.$/);
  return errors.map(({ code, message }) => `${code} ${message}`);
};

describe("merge", () => {
  it("produces the same report and exit code as an unsharded replay", async () => {
    for (const index of [3, 1, 2]) await writeReplayShard(index, 3);
    const merged = await merge([directory], {});
    const unsharded = toReplayResult(replayWith(request, mutant), []);
    expect({ ...(merged.json as object), durationMs: 0 }).toEqual({
      ...(unsharded.json as object),
      durationMs: 0,
      errors: [],
    });
    expect([merged.text, merged.exitCode]).toEqual([unsharded.text, 1]);
  });

  it("rejects missing shards, duplicate shards and mismatched shard counts", async () => {
    const secondBlob = await writeReplayShard(2, 4);
    await writeReplayShard(4, 4);
    expect(await mergeErrors()).toEqual(["MRG001 2 shards are missing: 1/4, 3/4"]);
    const copy = path.join(directory, "copy.blob");
    writeFileSync(copy, readFileSync(secondBlob));
    expect(await mergeErrors(copy, secondBlob, path.join(directory))).toEqual([
      expect.stringMatching(/^MRG004 shard 2\/4 appears twice; the other copy is .*\.blob$/),
      expect.stringMatching(/^MRG001/),
    ]);
    rmSync(copy);
    await writeReplayShard(1, 2);
    expect(await mergeErrors()).toEqual([
      expect.stringMatching(/^MRG004 .* 2 different commands: .*N\/2.*; .*N\/4/),
    ]);
  });

  it("rejects shards that differ in command, input files or implementation behaviour", async () => {
    await writeReplayShard(1, 2);
    await writeReplayShard(2, 2, { seed: "7" });
    expect(await mergeErrors()).toEqual([expect.stringMatching(/^MRG004 .*--seed 1 .*--seed 7 /)]);
    rmSync(directory, { recursive: true });
    await writeReplayShard(1, 2);
    await writeReplayShard(2, 2, { graph: "other" });
    expect(await mergeErrors()).toEqual(["MRG005 shard 2/2 did not use the same graph as shard 1/2"]);
    const rejectsClear = counterWith((_, { action }) =>
      action === "Clear" ? { kind: "refused", reason: "no" } : null,
    );
    await writeReplayShard(2, 2, { driver: rejectsClear });
    expect(await mergeErrors()).toEqual([
      expect.stringMatching(/^MRG008 the implementation behaved differently on different machines/),
    ]);
  });

  it("rejects shards of which only some split a log by key", async () => {
    await writeReplayShard(1, 2);
    const result = await replayShard({ index: 2, of: 2 });
    const shardResult = result.shardResult && {
      ...result.shardResult,
      input: { graph: "g", [KEY_DIGEST]: "c" },
    };
    await writeReports({ ...result, shardResult }, { reporter: [] });
    expect(await mergeErrors()).toEqual([
      "MRG005 shard 2/2 divided the runs of a log by key, but shard 1/2 divided only the files",
    ]);
  });

  it("reads a blob regardless of the tool version that wrote it", async () => {
    const files = [await writeReplayShard(1, 2), await writeReplayShard(2, 2)];
    const mergeWithVersion = async (tool: string): Promise<unknown> => {
      const [file = ""] = files;
      const text = readFileSync(file, "latin1").replace(/"tool":"[^"]+"/, `"tool":"${tool}"`);
      writeFileSync(file, text, "latin1");
      return (await merge([directory], {})).text;
    };
    expect(await mergeWithVersion("0.0.1")).toBe(toReplayResult(replayWith(request, mutant), []).text);
    expect(await mergeWithVersion("99.0.0")).toBe(await mergeWithVersion("0.1.0"));
  });

  it("rejects invalid, truncated, oversized and missing blobs, and newer blob formats", async () => {
    const file = await writeReplayShard(1, 1);
    const bytes = readFileSync(file);
    const headerEnd = bytes.indexOf("\n");
    const corrupted = Buffer.from(bytes);
    corrupted[headerEnd + 40] = (corrupted[headerEnd + 40] ?? 0) ^ 1;
    for (const invalidBytes of [
      Buffer.of(),
      bytes.subarray(0, headerEnd),
      bytes.subarray(0, -1),
      corrupted,
      Buffer.from("{}\n"),
    ]) {
      writeFileSync(file, invalidBytes);
      expect(await mergeErrors()).toEqual([expect.stringMatching(/^MRG002 /)]);
    }
    const newerFormat = bytes.toString("latin1").replace(/-blob","tool":"[^"]+/, '-blob 2","tool":"7.0.0');
    writeFileSync(file, newerFormat, "latin1");
    expect(await mergeErrors()).toEqual([
      expect.stringMatching(/^MRG003 this file was written by tla-conformance 7\.0\.0 .* cannot read$/),
    ]);
    truncateSync(file, 2 ** 30 + 1);
    expect(await mergeErrors()).toEqual([expect.stringMatching(/^MRG002 .* the limit is 1073741824$/)]);
    rmSync(file);
    expect(await mergeErrors()).toEqual([
      expect.stringMatching(/^MRG001 this directory contains no shard results/),
    ]);
    expect(await mergeErrors(path.join(root, "none"))).toEqual([
      expect.stringMatching(/^MRG001 no such file or directory/),
    ]);
  });

  it("passes an unsharded result through, along with the source files that reports display", async () => {
    const trace = path.join(root, "run.ndjson");
    const text = '{"format":"tla-trace"}';
    writeFileSync(trace, text);
    const spec = path.join(root, "Spec.tla");
    writeFileSync(spec, "a module");
    const traces = [{ file: trace, verdict: "conforms" }];
    const check = { traces, causes: [], spec: { file: spec, cfg: "Spec.cfg" }, errors: [] };
    const selfTest = { badTraces: null, mutants: null };
    const target = { name: "one", model: { models: [] }, check, replays: [], failures: [], selfTest };
    const json = { command: "run", verdict: "diverges", targets: [target] } as object as Report;
    const blob = path.join(root, "unsharded.blob");
    await writeReports({ json, text: "diverges", exitCode: 1 }, { reporter: [{ name: "blob", file: blob }] });
    rmSync(trace);
    const merged = await merge([blob], {});
    expect(merged).toMatchObject({ json, text: "diverges", exitCode: 1 });
    expect([trace, spec].map((file) => merged.read?.(file)?.toString())).toEqual([text, "a module"]);
    expect(merged.read?.(path.join(root, "other.ndjson"))).toBeNull();
    // Simulate a blob written on a machine that has the project in a different directory.
    const foreignBlob = readFileSync(blob, "latin1").replace(
      JSON.stringify(process.cwd()),
      JSON.stringify(root),
    );
    writeFileSync(blob, foreignBlob, "latin1");
    const relocated = await merge([blob], {});
    const localTrace = path.resolve("run.ndjson");
    expect(JSON.stringify(relocated.json)).toContain(JSON.stringify(localTrace));
    expect(relocated.read?.(localTrace)?.toString()).toBe(text);
  });
});

describe("merging check shards", () => {
  const spec = path.join(root, "Door.tla");
  const cfg = path.join(root, "Door.cfg");
  beforeEach(() => {
    writeFileSync(spec, "---- MODULE Door ----\n====\n");
    writeFileSync(cfg, "SPECIFICATION Spec\n");
  });

  interface ShardFixture {
    readonly shard: Shard;
    readonly traces: Readonly<Record<string, Verdict>>;
    /** Digests of the inputs, such as the modules and the cfg. */
    readonly input?: Readonly<Record<string, string>>;
    /** The variables of the parsed spec, which can differ between tool versions. */
    readonly variables?: readonly string[];
    /** The actions whose coverage is counted. */
    readonly actions?: readonly string[];
  }

  /** Builds the result that `check` would return for a shard with the given verdicts, without running TLC. */
  const checkShard = async (fixture: ShardFixture, system?: string) => {
    const { shard, traces, input = {}, variables = [], actions } = fixture;
    const blobRequest = await prepareBlob("check", [], {
      shard,
      outDir: root,
      ...(system && { project: system }),
    });
    if (blobRequest === undefined) throw new Error("no blob was requested for the shard");
    const traceResults = Object.entries(traces).map(([file, verdict]) => ({
      file,
      outcome: {
        report: { verdict, events: 2, matched: verdict === "conforms" ? 2 : 1 },
        facts: createStatsCollector().stats(),
        idle: false,
        expected: false,
        actions: {},
        silentSteps: 0,
        circles: [],
      },
    }));
    const shape = { shape: { occurrences: [] }, model: { variables: variables.map((name) => ({ name })) } };
    const at = { module: "Spec", line: 1, column: 1 };
    const covered = actions?.map((action) => ({ action, at, endLine: 1, taken: 0, branches: [] }));
    const coverage = covered && { ...computeCoverageTotals(covered), unattributed: 0, notes: [] };
    const part = {
      spec: {
        specFile: spec,
        warnings: [],
        isSilent: false,
        times: {},
        uncheckedChoices: [],
        ...shape,
        ...(coverage && { coverage }),
      },
      traces: traceResults,
      report: {
        durationMs: 1,
        warnings: [],
        errors: [],
        tlc: { version: "2.18", runs: 1 },
        spec: { file: spec, cfg },
        runDir: root,
      },
    };
    const report = {
      ...decide(combineResults([part], Object.keys(traces))),
      shard: formatShard(shard),
    };
    const findings = { kind: "check", part, traces: ["good", "bad"], strict: false } as const;
    return {
      ...toCheckResult(report, {}),
      shardResult: { ...blobRequest, input: { traces: "t", ...input }, found: findings },
    };
  };

  /** Builds a shard result for two systems that validate the same traces. `bad` diverges only for shop/stock. */
  const checkGroupShard = async (shard: Shard, traces: readonly string[]): Promise<CommandResult> => {
    const blobRequest = await prepareBlob("check", [], { shard, outDir: root, project: "shop" });
    return checkGroup(["shop/orders", "shop/stock"], {
      checkSystem: (name) => {
        const isDivergent = (trace: string): boolean => trace === "bad" && name === "shop/stock";
        const verdicts = traces.map(
          (trace) => [trace, isDivergent(trace) ? "diverges" : "conforms"] as const,
        );
        return checkShard({ shard, traces: Object.fromEntries(verdicts) }, name);
      },
      verbose: false,
      strict: false,
      blobRequest,
    });
  };

  it("combines the verdicts of several systems, and a shard without traces does not fail", async () => {
    const shards = [["good"], ["bad"], []];
    const exitCodes: number[] = [];
    for (const [index, traces] of shards.entries()) {
      const result = await checkGroupShard({ index: index + 1, of: 3 }, traces);
      exitCodes.push(result.exitCode);
      await writeReports(result, { reporter: [] });
    }
    expect(exitCodes).toEqual([0, 1, 0]);
    const merged = await merge([directory], {});
    expect(merged).toMatchObject({ exitCode: 1, json: { command: "check", verdict: "diverges" } });
    expect(merged.text).toMatch(
      /^good\nconforms +shop\/orders: .*\nconforms +shop\/stock: .*\n\nbad\nconforms .*\ndiverges +shop\/stock: 1 of 2/,
    );
    const [firstBlob = ""] = readdirSync(directory);
    expect(await mergeErrors(path.join(directory, firstBlob))).toEqual([
      "MRG001 2 shards are missing: 2/3, 3/3",
    ]);
  });

  it("rejects shards that count the coverage of different actions", async () => {
    for (const [index, actions] of [["Next"], ["A", "B"]].entries()) {
      const shard = { index: index + 1, of: 2 };
      await writeReports(await checkShard({ shard, traces: { good: "conforms" }, actions }), {
        reporter: [],
      });
    }
    expect(await mergeErrors()).toEqual([
      "MRG005 shard 2/2 counted the coverage of other actions than the shards before it",
    ]);
  });

  it("accepts shards from different tool versions, but rejects shards with different specs", async () => {
    const [firstShard, secondShard] = [1, 2].map((index) => ({ index, of: 2 }));
    if (firstShard === undefined || secondShard === undefined) throw new Error("expected two shards");
    const legacy = {
      shard: firstShard,
      traces: { good: "conforms" },
      input: { spec: "a" },
      variables: ["x"],
    } as const;
    const writeCheckShard = async (fixture: ShardFixture) =>
      writeReports(await checkShard(fixture), { reporter: [] });
    const specMismatch = ["MRG005 shard 2/2 did not use the same spec as shard 1/2"];
    await writeCheckShard(legacy);
    await writeCheckShard({ ...legacy, shard: secondShard, input: { spec: "b" } });
    expect(await mergeErrors()).toEqual(specMismatch);
    await writeCheckShard({ ...legacy, shard: secondShard, input: { spec: "b" }, variables: ["x", "more"] });
    expect((await merge([directory], {})).exitCode).toBe(0);
    await writeCheckShard({
      ...legacy,
      shard: secondShard,
      input: { modules: "m", cfg: "c", declarations: "d" },
    });
    expect((await merge([directory], {})).exitCode).toBe(0);
    writeFileSync(cfg, "SPECIFICATION Other\n");
    await writeCheckShard({ ...legacy, shard: secondShard, input: { spec: "b" }, variables: ["x", "more"] });
    expect(await mergeErrors()).toEqual(specMismatch);
  });
});

it("an interrupted shard writes no blob, and the blob from its previous run is deleted", async () => {
  const file = await writeReplayShard(1, 2);
  const result = await replayShard({ index: 1, of: 2 });
  expect(existsSync(file)).toBe(false);
  await writeReports(toInterruptedResult(result), { reporter: [{ name: "blob", file }] });
  expect(existsSync(file)).toBe(false);
});

it("takes the excerpts of a merged report from the blob, and never from this machine", async () => {
  const [embedded, local, blob] = [
    path.join(root, "embedded.ts"),
    path.join(root, "local.ts"),
    path.join(root, "a.blob"),
  ];
  const sides = {
    action: "Reset",
    spec: [],
    code: [embedded, local].map((file) => ({ file, line: 1, note: "" })),
  };
  const report = replayWith(request, mutant);
  const result = toReplayResult(
    { ...report, failures: report.failures.map((failure) => ({ ...failure, sides })) },
    [],
  );
  writeFileSync(embedded, "on the shard");
  writeFileSync(blob, await createReportFormatter(result).render("blob"));
  for (const file of [embedded, local]) writeFileSync(file, "on this machine");
  const html = await createReportFormatter(await merge([blob], {})).render("html");
  const parts = [...String(html).matchAll(/id="part\d+">([^<]*)/g)]
    .map(([, text = ""]) => inflateRawSync(Buffer.from(text, "base64")))
    .join("");
  expect(parts).toContain("on the shard");
  expect(parts).not.toContain("on this machine");
});
