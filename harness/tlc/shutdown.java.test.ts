import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { quickSample } from "../../traces/fixtures/nightly.ts";
import { isRunning } from "./fixtures/fakes.ts";

const SPECS = path.join(import.meta.dirname, "fixtures", "specs");

let root = "";
beforeEach(async () => {
  root = mkdtempSync(path.join(os.tmpdir(), "orphan-"));
  await mkdir(path.join(root, "tmp"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

/** Returns the source of a program that runs `setupCode` and then starts TLC on an infinite state space. */
const program = (setupCode: string, memoryMiB: number): string => `
import { findToolchain } from ${JSON.stringify(path.join(import.meta.dirname, "toolchain.ts"))};
import { runTlc } from ${JSON.stringify(path.join(import.meta.dirname, "run.ts"))};
${setupCode}
const found = await findToolchain({ env: process.env });
const run = await runTlc({
  toolchain: found.value, workers: 1, memoryMiB: ${memoryMiB}, isShortRun: true, checkDeadlock: false,
  module: ${JSON.stringify(path.join(SPECS, "Endless.tla"))},
  config: ${JSON.stringify(path.join(SPECS, "Endless.step.cfg"))},
  runDir: ${JSON.stringify(path.join(root, "run"))},
});
console.log("ended: " + run.ended);
`;

/** Starts the program and waits until TLC is exploring states. With 512 MiB, TLC runs in a resident JVM. */
const start = async (setupCode: string, memoryMiB = 128) => {
  const file = path.join(root, "program.mts");
  await writeFile(file, program(setupCode, memoryMiB));
  const node = spawn(process.execPath, ["--import", "tsx", file], {
    cwd: import.meta.dirname,
    env: { ...process.env, TMPDIR: path.join(root, "tmp") },
    stdio: ["ignore", "pipe", "ignore"],
  });
  let stdout = "";
  node.stdout.on("data", (chunk: Buffer) => (stdout += chunk.toString()));
  const exited = new Promise<string>((resolve) =>
    node.on("exit", (code, signal) => resolve(signal ?? String(code))),
  );
  const outFile = path.join(root, "run", "tlc.out");
  const output = (): string => (existsSync(outFile) ? readFileSync(outFile, "utf8") : "");
  await expect.poll(output, { timeout: 60_000, interval: 100 }).toContain('<<"step", 1000>>');
  return {
    node,
    end: exited,
    getStdout: () => stdout,
    java: Number(/\[pid: (\d+)\]/.exec(output())?.[1] ?? "0"),
  };
};

/**
 * Lists the tool's scratch directories. The filter excludes the directory that tsx creates in the same place.
 */
const leftoverDirectories = (): readonly string[] =>
  readdirSync(path.join(root, "tmp")).filter((name) => name.startsWith("tla-conformance"));

describe("when the Node process exits", () => {
  it.each(
    quickSample(
      [
        ["SIGTERM", 128],
        ["SIGINT", 512],
        ["SIGHUP", 128],
      ] as const,
      2,
    ),
  )("no JVM or scratch directory outlives %s, with %d MiB", async (signal, memoryMiB) => {
    const { node, end: exited, java: pid } = await start("", memoryMiB);
    expect(isRunning(pid)).toBe(true);
    node.kill(signal);
    expect(await exited).toBe(signal);
    await expect.poll(() => isRunning(pid), { timeout: 5000 }).toBe(false);
    expect(leftoverDirectories()).toEqual([]);
  });

  it("no JVM or scratch directory outlives SIGKILL", { tags: "slow" }, async () => {
    const { node, java: pid } = await start("");
    node.kill("SIGKILL");
    await expect.poll(() => isRunning(pid), { timeout: 10_000 }).toBe(false);
    await expect.poll(leftoverDirectories, { timeout: 10_000 }).toEqual([]);
  });

  it(
    "no JVM or scratch directory outlives process.exit or an uncaught error",
    { tags: "nightly" },
    async () => {
      for (const statement of ["process.exit(3)", "throw new Error('on purpose')"]) {
        const { end: exited, java: pid } = await start(`setTimeout(() => { ${statement}; }, 6000);`);
        expect(await exited).toBe(statement.includes("exit") ? "3" : "1");
        await expect.poll(() => isRunning(pid), { timeout: 5000 }).toBe(false);
        expect(leftoverDirectories()).toEqual([]);
        rmSync(path.join(root, "run"), { recursive: true, force: true });
      }
    },
  );

  it(
    "a signal with another listener stops the JVM and aborts the run, but does not terminate the process",
    { tags: "nightly" },
    async () => {
      const {
        node,
        end: exited,
        java: pid,
        getStdout,
      } = await start("process.on('SIGINT', () => console.log('heard'));");
      node.kill("SIGINT");
      expect(await exited).toBe("0");
      expect(getStdout()).toBe("heard\nended: aborted\n");
      await expect.poll(() => isRunning(pid), { timeout: 5000 }).toBe(false);
      expect(leftoverDirectories()).toEqual([]);
    },
  );
});
