import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { packageFile } from "../../../common/files.ts";
import { check, type CheckOptions } from "./check.ts";

const EXAMPLE = packageFile("docs", "example");

const root = directoryForSuite();

const runCheck = async (options: CheckOptions, trace = path.join(EXAMPLE, "good.ndjson")) => {
  const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
  const files = { config: path.join(EXAMPLE, "conformance.config.json"), outDir: path.join(root, "out") };
  const result = await check([trace], { ...files, cache: false, ...options }, context);
  return { ...result, report: result.json as CheckReport };
};

describe("tla-conformance check with --lcov and --strict", () => {
  it("writes the coverage files, and reports a file that cannot be written", async () => {
    const lcov = path.join(root, "spec.info");
    const first = await runCheck({ lcov, strict: true });
    expect(readFileSync(path.join(first.report.runDir, "coverage.json"), "utf8")).toContain("tla-coverage");
    expect(readFileSync(lcov, "utf8")).toMatch(/^FNDA:3,Release$[^]*^BRDA:34,2,0,1$[^]*^DA:34,1$/m);
    expect(first.report).toMatchObject({ strict: true, warnings: [], errors: [] });
    expect(first.text).toContain("strict: no warnings");
    expect(first.exitCode).toBe(0);
    // The second trace passes vacuously, and the directory of its lcov file is a file.
    const trace = path.join(root, "vacuous.ndjson");
    writeFileSync(trace, '{"format":"tla-trace","version":1,"spec":"Lock"}\n{"seq":1,"action":"Acquire"}\n');
    const unwritable = { lcov: path.join(trace, "all.info") };
    const second = await runCheck({ ...unwritable, strict: true }, trace);
    expect(second.report.errors.map(({ code }) => code)).toEqual(["COV006"]);
    expect(second.report.warnings.map(({ code }) => code)).toEqual(["VAC006", "VAC003", "VAC011"]);
    expect(second.text).toContain("strict: 3 warnings treated as failures");
    expect(second.exitCode).toBe(65);
  });
});

describe("tla-conformance check --coverage", () => {
  it("adds coverage to the JSON and text reports, and changes nothing else", async () => {
    const [withoutCoverage, withCoverage] = [await runCheck({}), await runCheck({ coverage: true })];
    expect(Object.keys(withoutCoverage.report)).not.toContain("coverage");
    expect(Object.keys(withCoverage.report).filter((key) => key !== "coverage")).toEqual(
      Object.keys(withoutCoverage.report),
    );
    expect(withCoverage.report.traces).toEqual(withoutCoverage.report.traces);
    expect(withCoverage.report.actions).toEqual(withoutCoverage.report.actions);
    expect([withoutCoverage.exitCode, withCoverage.exitCode]).toEqual([0, 0]);
    expect(withoutCoverage.text).not.toContain("coverage");
    expect(withCoverage.text.split("\n").slice(-4)).toEqual([
      "  action   taken  branches",
      "  Acquire      1  1 of 1",
      "  Wait         2  1 of 1",
      "  Release      3  2 of 2",
    ]);
  });
});
