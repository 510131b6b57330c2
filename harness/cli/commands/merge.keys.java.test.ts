import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import { packageFile } from "../../common/files.ts";
import { writeReports } from "../program/reporters.ts";
import type { CommandResult } from "../session/options.ts";
import { check, type CheckOptions } from "./check/check.ts";
import { merge } from "./merge.ts";

const example = (name: string): string => packageFile("docs", "example", "orders", name);
const LINES = readFileSync(example("orders.log"), "utf8").trimEnd().split("\n");
const lineOf = (order: string, event: string): number =>
  LINES.findIndex((line) => line.includes(`"${order}","event":"${event}"`)) + 1;

const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };

/** Strips what depends on the machine or on timing. */
const normalize = ({ json, exitCode }: CommandResult) => {
  const report = json as CheckReport;
  // Only `check` reads the logs again to propose declarations.
  const errors = report.errors.map((error) => ({ ...error, declarations: undefined, choices: undefined }));
  const stable = { ...report, errors, durationMs: 0, tlc: {}, runDir: "", cache: {} };
  return { json: JSON.parse(JSON.stringify(stable)) as unknown, exitCode };
};

interface Scenario {
  readonly logs: Readonly<Record<string, readonly string[]>>;
  /** The keys to add to the example's config file. */
  readonly config?: object;
  readonly options?: CheckOptions;
}

/** Checks logs in three shards and without shards, and returns the report if both agree. */
const checkBothWays = async ({ logs, config = {}, options = {} }: Scenario): Promise<CheckReport> => {
  const directory = directoryForTest();
  const write = (name: string, lines: readonly string[]): string => {
    writeFileSync(path.join(directory, name), `${lines.join("\n")}\n`);
    return path.join(directory, name);
  };
  const files = Object.entries(logs).map(([name, lines]) => write(name, lines));
  const configFile = write("config.mjs", [
    `import orders from ${JSON.stringify(pathToFileURL(example("conformance.config.mjs")))};`,
    `export default { ...orders, ...${JSON.stringify({ spec: example("Order.tla"), cfg: example("Order.cfg"), ...config })},`,
    `  fromLog: (record) => record.order && orders.fromLog(record) };`,
  ]);
  const allOptions = { ...options, config: configFile, outDir: directory };
  for (const index of [1, 2, 3])
    await writeReports(await check(files, { ...allOptions, shard: { index, of: 3 } }, context), {
      reporter: [],
    });
  const unsharded = await check(files, allOptions, context);
  expect(normalize(await merge([path.join(directory, "shards")], {}))).toEqual(normalize(unsharded));
  return unsharded.json as CheckReport;
};

const countOf = ({ traces }: CheckReport, verdict: string): number =>
  traces.filter((trace) => trace.verdict === verdict).length;

describe("a log that is split by key merges into the unsharded report", () => {
  it("with skipped records, coverage, mustReach and mustReject", async () => {
    const report = await checkBothWays({
      logs: { "orders.log": ["starting", ...LINES.map((line) => line.replace("A101", "A (1)")), "stopping"] },
      config: {
        maySkip: ["starting", "stopping"],
        mustReach: ["Refund"],
        mustReject: [{ file: "orders.log", run: "A112", line: lineOf("A112", "Ship") + 1 }],
      },
      options: { coverage: true },
    });
    expect([countOf(report, "conforms"), countOf(report, "diverges"), report.errors]).toEqual([28, 2, []]);
    expect(report.warnings.map(({ code }) => code)).not.toContain("VAC008");
  });

  it("with a loss that may belong to any run", { tags: "nightly" }, async () => {
    const lines = LINES.toSpliced(lineOf("A112", "Ship"), 0, '{"order":"A1');
    // The converter is imported by its URL, so its source is not read.
    const report = await checkBothWays({ logs: { "orders.log": lines }, config: { lateEvents: false } });
    expect([countOf(report, "conforms"), countOf(report, "diverges")]).toEqual([0, 1]);
  });

  it("with several logs that are separate runs", { tags: "nightly" }, async () => {
    const logs = { "a.log": LINES, "b.log": LINES.slice(0, 9) };
    expect(countOf(await checkBothWays({ logs, config: { merge: false } }), "conforms")).toBeGreaterThan(0);
  });

  it("with merged logs", { tags: "nightly" }, async () => {
    const isOdd = (line: string): boolean => /[13579]"/.test(line);
    const logs = { "odd.log": LINES.filter(isOdd), "even.log": LINES.filter((line) => !isOdd(line)) };
    expect(
      countOf(
        await checkBothWays({ logs, config: { skew: "unknown" }, options: { merge: true } }),
        "conforms",
      ),
    ).toBe(28);
  });

  it("with a record that maySkip does not allow", { tags: "nightly" }, async () => {
    const report = await checkBothWays({
      logs: { "orders.log": [...LINES, "panic"] },
      config: { maySkip: ["ok"] },
    });
    expect(report.errors).toMatchObject([{ code: "CFG095" }]);
  });
});
