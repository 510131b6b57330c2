import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { quickSample } from "../../traces/fixtures/nightly.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { openOutputCache } from "./outputCache.ts";
import { startChild } from "./childProcess.ts";
import { parseStatistics } from "./statistics.ts";
import type { TlcJob } from "./job.ts";
import { classifyRun } from "./outcome.ts";
import { runTlc } from "./run.ts";
import { findToolchain } from "./toolchain.ts";

vi.mock(import("./childProcess.ts"), async (original) => {
  const actual = await original();
  return { ...actual, startChild: vi.fn(actual.startChild) };
});

const SPECS = path.join(import.meta.dirname, "fixtures", "specs");
const toolchain = await findToolchain({ env: process.env });

let root = "";
const tempPath = (...names: readonly string[]): string => path.join(root, ...names);
beforeEach(() => {
  root = directoryForTest();
  mkdirSync(tempPath("spec"));
  for (const name of ["Counter.tla", "Counter.ok.cfg", "Counter.invariant.cfg", "Counter.syntax.cfg"])
    cpSync(path.join(SPECS, name), tempPath("spec", name));
});

/** Runs TLC in a new run directory, and returns the result and the number of JVMs that were started. */
const run = async (config = "Counter.ok", overrides: Partial<TlcJob> = {}) => {
  if (!toolchain.ok) throw new Error("no toolchain");
  vi.mocked(startChild).mockClear();
  const printed: string[] = [];
  const tlcRun = await runTlc({
    toolchain: { ...toolchain.value, outputCache: await openOutputCache(tempPath("cache")) },
    workers: 1,
    memoryMiB: 256,
    isShortRun: true,
    checkDeadlock: false,
    coverage: true,
    module: tempPath("spec", "Counter.tla"),
    config: tempPath("spec", `${config}.cfg`),
    runDir: mkdtempSync(tempPath("run-")),
    onUserLine: (line) => printed.push(line),
    ...overrides,
  });
  const { durationMs, ...statistics } = parseStatistics(tlcRun);
  expect(durationMs).toBeGreaterThan(0);
  const outFileText = readFileSync(tlcRun.outFile, "utf8");
  const result = { outcome: classifyRun(tlcRun), counted: statistics, printed, files: outFileText };
  return { result, starts: vi.mocked(startChild).mock.calls.length };
};

describe("a repeated TLC run", () => {
  it.each(quickSample(["Counter.ok", "Counter.invariant"]))(
    "returns the same result without starting a JVM: %s",
    async (config) => {
      const first = await run(config);
      const second = await run(config);
      expect([first.starts, second.starts]).toEqual([1, 0]);
      expect(second.result).toEqual(first.result);
    },
  );

  it("is executed again after a change to a module, the cfg or an option", async () => {
    await run();
    for (const file of ["Counter.tla", "Counter.ok.cfg"]) {
      appendFileSync(tempPath("spec", file), "\n");
      expect((await run()).starts).toBe(1);
    }
    expect((await run()).starts).toBe(0);
    expect((await run("Counter.ok", { checkDeadlock: true })).starts).toBe(1);
  });

  it(
    "is executed again if the first run failed, or if the spec may be nondeterministic",
    { tags: "slow" },
    async () => {
      await run("Counter.syntax");
      expect((await run("Counter.syntax")).starts).toBe(1);
      appendFileSync(tempPath("spec", "Counter.tla"), "\n\\* JavaTime may be used here.\n");
      await run();
      expect((await run()).starts).toBe(1);
    },
  );
});
