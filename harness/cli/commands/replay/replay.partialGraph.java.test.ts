// @module-tag nightly
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { emptyCacheEnv } from "../../../tlc/fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../../common/files.ts";
import type { SimulationReplayReport } from "../../../replay/simulation/simulationReport.ts";
import type { ReplayReport } from "../../../replay/replayReport.ts";
import { parseOptions } from "../../fixtures/parseOptions.ts";
import { replay } from "./replay.ts";
import type { ReplayCommandOptions } from "./replayJob.ts";

const root = directoryForSuite();

const FIXTURES = packageFile("harness", "replay", "random", "fixtures");
const FILES = { spec: path.join(FIXTURES, "Parcels.tla"), cfg: path.join(FIXTURES, "Parcels.cfg") };
const driver = path.join(root, "sealsEarly.mjs");
const DRIVER = readFileSync(path.join(FIXTURES, "parcelsDriver.txt"), "utf8");
writeFileSync(driver, DRIVER.replace("SEALS_EARLY", "true"));

const env = { ...process.env, ...emptyCacheEnv(path.join(root, "cache")) };
const context = { env, progress: () => undefined, signal: new AbortController().signal };
const runReplay = (options: ReplayCommandOptions) =>
  replay({ jobs: "1", outDir: path.join(root, "run"), ...options }, context);

describe("replay of a partial state graph", () => {
  it("is inconclusive, and prints a command that finds the bug outside the explored states", async () => {
    const partialResult = await runReplay({ ...FILES, driver, maxStates: 200 });
    const { further: furtherCommand = "", ...report } = partialResult.json as ReplayReport;
    expect(partialResult.exitCode).toBe(2);
    expect(report).toMatchObject({ verdict: "inconclusive", failuresTotal: 0, errors: [{ code: "INC051" }] });
    expect(report.edgesCovered).toBe(report.edges);
    expect(partialResult.text).toContain(`to explore further with random testing: ${furtherCommand}`);

    const simulationResult = await runReplay(parseOptions(furtherCommand));
    const [failure] = (simulationResult.json as SimulationReplayReport).failures;
    expect(simulationResult.exitCode).toBe(1);
    expect(failure).toMatchObject({ why: [{ kind: "forbidden" }] });
    expect(failure?.path.at(-1)).toMatch(/^Seal\(/);

    const rerun = await runReplay(parseOptions(failure?.command ?? ""));
    expect((rerun.json as SimulationReplayReport).failures[0]?.path).toEqual(failure?.shortest);
  }, 120_000);
});
