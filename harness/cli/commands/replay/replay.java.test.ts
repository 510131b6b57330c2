import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { toolchain } from "../../../check/fixtures/validate.ts";
import { buildGraph } from "../../../replay/graph/graph.ts";
import { packageFile } from "../../../common/files.ts";
import { driverSpecInfo, loadDriver } from "../../../replay/driverFile/loadDriver.ts";
import { createDriveRequest } from "../../../replay/driveRequest.ts";
import type { PathReport } from "../../../replay/pathText.ts";
import { replayWith } from "../../../replay/replay.ts";
import type { ReplayReport } from "../../../replay/replayReport.ts";
import { formatReplayReport } from "../../../report/text/replayText.ts";
import { loadSpec } from "../../../spec/load/loadSpec.ts";
import type { CommandResult } from "../../session/options.ts";
import { parseOptions } from "../../fixtures/parseOptions.ts";
import { replay, createRerunFormatter } from "./replay.ts";
import type { ReplayCommandOptions } from "./replayJob.ts";
import { SHARED_MEMORY_MIB } from "../../../tlc/fixtures/installedToolchain.ts";

const root = directoryForSuite();

const DESK = packageFile("docs", "example", "desk");
const FILES = { spec: path.join(DESK, "Desk.tla"), cfg: path.join(DESK, "Desk.cfg") };

const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
const runReplay = (options: ReplayCommandOptions): Promise<CommandResult> =>
  replay({ ...FILES, jobs: "1", outDir: path.join(root, "again"), ...options }, context);

/** Builds the state graph that all drivers share. */
const buildDeskGraph = async () => {
  if (!toolchain.ok) throw new Error("no toolchain");
  const limits = {
    memoryMiB: SHARED_MEMORY_MIB,
    jobs: 1,
    timeoutSeconds: 60,
    runDir: path.join(root, "graph"),
  };
  const session = { ...limits, ...context, toolchain: toolchain.value };
  const spec = await loadSpec({ specFile: FILES.spec, cfgFile: FILES.cfg, ...session });
  const built = spec.ok ? await buildGraph(spec.value, session) : spec;
  if (!spec.ok || !built.ok) throw new Error(JSON.stringify(built));
  return { spec: spec.value, built: built.value };
};

/** Writes a copy of the example driver with `original` replaced by `replacement`, and returns its path. */
const writeMutantDriver = (original: string, replacement: string): string => {
  const text = readFileSync(path.join(DESK, "driver.mjs"), "utf8");
  expect(text).toContain(original);
  const file = path.join(root, "it's a mutant.mjs");
  const deskUrl = pathToFileURL(path.join(DESK, "desk.mjs")).href;
  writeFileSync(file, text.replace(original, replacement).replace("./desk.mjs", deskUrl));
  return file;
};

describe("docs/model-based-testing.md", () => {
  it("contains the example driver", () => {
    const page = readFileSync(packageFile("docs/model-based-testing.md"), "utf8");
    expect(page).toContain(readFileSync(path.join(DESK, "driver.mjs"), "utf8").trim());
  });
});

describe("a driver file on a state graph from TLC", () => {
  it("conforms as documented, and a seeded bug is found and reproduced by the printed command", async () => {
    const { spec, built } = await buildDeskGraph();
    const replayDriver = async (driver: string): Promise<ReplayReport> => {
      const options = { ...FILES, driver };
      const loadResult = await loadDriver(driver, driverSpecInfo(spec));
      if (!loadResult.ok) throw new Error(JSON.stringify(loadResult.problems));
      return loadResult.value.use(createDriveRequest(built.graph), (replayDriverInstance) =>
        replayWith({ ...built, commandFor: createRerunFormatter(options) }, replayDriverInstance),
      );
    };
    const conformingReport = await replayDriver(path.join(DESK, "driver.mjs"));
    expect(readFileSync(packageFile("docs/model-based-testing.md"), "utf8")).toContain(
      formatReplayReport(conformingReport),
    );
    expect(conformingReport.verdict).toBe("conforms");

    const driver = writeMutantDriver(
      "desk.join(c)",
      'desk.join(c === "Cid" && desk.waiting.length === 2 ? "Dan" : c)',
    );
    const divergingReport = await replayDriver(driver);
    const [failure] = divergingReport.failures;
    expect(failure).toMatchObject({
      count: 2,
      why: [{ kind: "state", path: "queue[3]", expected: "Cid", logged: '"Dan"' }],
    });
    const options = parseOptions(failure?.command ?? "");
    expect(options).toMatchObject({ ...FILES, driver });
    expect(formatReplayReport(divergingReport)).toContain(`reproduce: ${failure?.command}`);

    const rerun = await runReplay(options);
    const { steps, verdict } = rerun.json as PathReport;
    expect(rerun.exitCode).toBe(1);
    expect(verdict).toBe("diverges");
    expect(steps.slice(1).map(({ label }) => label)).toEqual(failure?.shortest);
    expect(steps.at(-1)).toMatchObject({ outcome: "different", why: failure?.why });
    expect(rerun.text.split("\n").filter((line) => line.includes('"Dan"'))).toEqual([
      '  docs/example/desk/Desk.tla:15:1: step 3: queue[3]: the spec expects Cid, the implementation has "Dan"',
    ]);
  });
});
