// @module-tag nightly
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../harness/check/checkReport.ts";
import { packageFile } from "../../harness/common/files.ts";
import { runProgram } from "../../harness/tlc/program.ts";
import { buildTestProgram, LANGUAGE_SETUPS } from "./fixtures/languageSetups.ts";

// Uses real threads in each language to test that correct runs conform and that a missing lock is detected.

const root = directoryForSuite();

const fixture = (name: string): string => packageFile("harness", "replay", "parallel", "fixtures", name);

const runCli = (args: readonly string[], LOCK = "yes") =>
  runProgram({
    file: process.execPath,
    args: [
      packageFile("dist", "cli.js"),
      ...args,
      "--spec",
      fixture("Stock.tla"),
      "--cfg",
      fixture("Stock.cfg"),
    ],
    cwd: root,
    env: { ...process.env, LOCK },
  });

const RUNS = 170;

/** Returns whether the trace has two consecutive invocations without a response between them. */
const hasConcurrentOperations = (file: string): boolean => {
  const invocationFlags = readFileSync(file, "utf8")
    .split("\n")
    .map((line) => line.includes('"began"') && !line.includes('"ended"'));
  return invocationFlags.some((isInvocation, index) => isInvocation && invocationFlags[index + 1] === true);
};

describe.each(LANGUAGE_SETUPS)("threads in $name", { timeout: 600_000 }, (language) => {
  const program = buildTestProgram(language, "threads", path.join(root, language.name));
  // A JavaScript driver is a module, not a command.
  const driver = language.name === "javascript" ? fixture("stock.ts") : program.run;
  const replayInParallel = (seed: number, lock: string, flags = ["--timeout", "2"]) =>
    runCli(["replay", "--parallel", "--driver", driver, "--seed", `${seed}`, ...flags], lock);

  test.skipIf(program.isMissing)("record concurrent histories that all conform", async () => {
    expect(program.problem).toBe("");
    const cwd = path.join(root, language.name, "recorded");
    mkdirSync(cwd);
    const env = { ...process.env, RUNS: `${RUNS}` };
    const { status, stderr } = await runProgram({ file: "sh", args: ["-c", program.run], cwd, env });
    expect(status, stderr).toBe(0);
    expect(
      readdirSync(cwd).filter((name) => hasConcurrentOperations(path.join(cwd, name))).length,
    ).toBeGreaterThan(RUNS / 4);
    const { traces } = JSON.parse((await runCli(["check", cwd, "--json"])).stdout) as CheckReport;
    expect(traces.map(({ verdict }) => verdict)).toEqual(Array(RUNS).fill("conforms"));
  });

  test.skipIf(program.isMissing)(
    "lose an update without a lock, which replay --parallel detects",
    async () => {
      const exitCodes: (number | null)[] = [];
      for (let seed = 1; seed <= 10; seed += 1) {
        const { status } = await replayInParallel(seed, "no");
        // On a busy machine, threads seldom run at the same instant, so a miss gets the default time limit.
        exitCodes.push(status === 0 ? (await replayInParallel(seed, "no", [])).status : status);
      }
      expect(exitCodes.filter((code) => code === 1).length, exitCodes.join()).toBeGreaterThanOrEqual(9);
      expect((await replayInParallel(1, "yes")).status).toBe(0);
    },
  );
});
