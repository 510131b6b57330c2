import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeEach, describe, expect, it } from "vitest";
import { quickSample } from "../../../../traces/fixtures/nightly.ts";
import { hasPython } from "../../../tlc/fixtures/installedPrograms.ts";
import { emptyCacheEnv } from "../../../tlc/fixtures/installedToolchain.ts";
import { packageFile } from "../../../common/files.ts";
import type { ParallelReport } from "../../../replay/parallel/parallelReport.ts";
import { parseOptions } from "../../fixtures/parseOptions.ts";
import type { CommandResult } from "../../session/options.ts";
import { replay } from "./replay.ts";
import type { ReplayCommandOptions } from "./replayJob.ts";

const root = mkdtempSync(path.join(os.tmpdir(), "parallel-"));
afterAll(() => {
  delete process.env["LOCK"];
  rmSync(root, { recursive: true, force: true });
});

const FIXTURES = packageFile("harness", "replay", "parallel", "fixtures");
const FILES = { spec: path.join(FIXTURES, "Stock.tla"), cfg: path.join(FIXTURES, "Stock.cfg") };
const env = { ...process.env, ...emptyCacheEnv(path.join(root, "cache")) };

/**
 * Runs `replay` on the stock example, whose implementation is used concurrently, with or without its lock.
 */
const runReplay = (isLocked: boolean, options: ReplayCommandOptions): Promise<CommandResult> => {
  process.env["LOCK"] = isLocked ? "yes" : "no";
  const context = { env, progress: () => undefined, signal: new AbortController().signal };
  return replay({ jobs: "1", outDir: path.join(root, "run"), ...options }, context);
};

const DRIVERS = [
  ["threads in Python", `python3 ${path.join(FIXTURES, "stock.py")}`],
  ["promises in JavaScript", path.join(FIXTURES, "stock.ts")],
] as const;

describe.each(quickSample(DRIVERS))("replay --parallel, %s", (_, driver) => {
  const options = { ...FILES, driver, parallel: true };
  beforeEach(({ skip }) => skip(driver.startsWith("python3") && !hasPython));

  it("finds a lost update, and prints a command that reproduces it", async () => {
    const result = await runReplay(false, { ...options, timeout: "5" });
    expect(result.exitCode).toBe(1);
    const { failures, parallel } = result.json as ParallelReport;
    const lostUpdate = failures.find(({ path: steps }) => steps.join(" > ") === "Bring | Bring");
    expect(lostUpdate?.shown).toEqual({ parcels: "1", taken: "0" });
    expect(result.text).toContain(
      `of ${parallel.runs} runs diverged; ${parallel.groups} groups of concurrent steps`,
    );

    const rerun = await runReplay(false, parseOptions(lostUpdate?.command ?? ""));
    expect(rerun.exitCode).toBe(1);
    expect((rerun.json as ParallelReport).failures[0]?.path).toEqual(lostUpdate?.path);
  });

  it(
    "finds no divergence with the lock, and limits the verdict to the runs tested",
    { tags: "slow" },
    async () => {
      const result = await runReplay(true, { ...options, timeout: "3" });
      expect(result.text).toMatch(/^conforms in the runs tested: no divergence in \d+ runs; \d+ groups/);
      expect(result.exitCode).toBe(0);
    },
  );

  it("gives the right verdict for many seeds", { tags: "nightly", timeout: 600_000 }, async () => {
    const exitCodes = { unlocked: [] as number[], locked: [] as number[] };
    for (let seed = 1; seed <= 20; seed += 1) {
      const seededOptions = { ...options, timeout: "4", seed: String(seed) };
      exitCodes.locked.push((await runReplay(true, seededOptions)).exitCode);
      if (seed <= 10) exitCodes.unlocked.push((await runReplay(false, seededOptions)).exitCode);
    }
    expect(exitCodes).toEqual({ unlocked: Array(10).fill(1), locked: Array(20).fill(0) });
  });
});

describe("replay --parallel", () => {
  it("rejects a driver with immutable states", async () => {
    const driver = path.join(FIXTURES, "values.ts");
    const { json, exitCode } = await runReplay(true, { ...FILES, driver, parallel: true });
    expect(json.errors).toMatchObject([{ code: "DRV009" }]);
    expect(exitCode).toBe(65);
  });
});
