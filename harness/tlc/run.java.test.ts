import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { cp, mkdir, readFile, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { installedToolchain as toolchainResult } from "./fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { parseStatistics } from "./statistics.ts";
import { isRunning } from "./fixtures/fakes.ts";
import type { TlcJob } from "./job.ts";
import { CODE } from "./messages.ts";
import { classifyRun } from "./outcome.ts";
import { runTlc } from "./run.ts";

const SPECS = path.join(import.meta.dirname, "fixtures", "specs");

let root = "";
const scratchParent = directoryForSuite();
const originalTmpdir = process.env["TMPDIR"];
beforeEach(() => {
  root = mkdtempSync(path.join(os.tmpdir(), "run-"));
  // Scratch directories go into a dedicated parent directory, so that leftovers can be detected.
  process.env["TMPDIR"] = scratchParent;
});
afterEach(() => {
  process.env["TMPDIR"] = originalTmpdir ?? path.dirname(scratchParent);
  rmSync(root, { recursive: true, force: true });
  expect(readdirSync(scratchParent)).toEqual([]);
});

const job = (module: string, config: string, overrides: Partial<TlcJob> = {}): TlcJob => {
  if (!toolchainResult.ok) throw new Error("no toolchain");
  return {
    toolchain: toolchainResult.value,
    workers: 1,
    memoryMiB: 256,
    isShortRun: true,
    checkDeadlock: false,
    module: path.join(SPECS, `${module}.tla`),
    config: path.join(SPECS, `${config}.cfg`),
    runDir: path.join(root, "run"),
    ...overrides,
  };
};

/** Extracts the process ID from TLC's output. */
const parsePid = (text: string): number => Number(/\[pid: (\d+)\]/.exec(text)?.[1] ?? "0");
const waitForExit = (text: string): Promise<void> =>
  expect.poll(() => parsePid(text) > 0 && !isRunning(parsePid(text)), { timeout: 5000 }).toBe(true);

describe("runTlc", () => {
  it("runs a spec to completion, reports statistics, and saves the output and the command", async () => {
    const lines: string[] = [];
    const codes: number[] = [];
    const run = await runTlc(
      job("Counter", "Counter.ok", {
        coverage: true,
        onUserLine: (line) => lines.push(line),
        onMessage: ({ code }) => codes.push(code),
      }),
    );
    expect(run).toMatchObject({ status: 0, ended: "finished", stderrTail: "" });
    expect(classifyRun(run)).toEqual({ kind: "finished" });
    expect(parseStatistics(run)).toMatchObject({ initial: 1, generated: 5, distinct: 4, queue: 0, depth: 4 });
    expect(parseStatistics(run).actions["Up"]).toEqual({ generated: 3, distinct: 3 });
    expect(lines).toEqual(['<<"up", 0>>', '<<"up", 1>>', '<<"up", 2>>']);
    expect(await readFile(path.join(root, "run", "user.out"), "utf8")).toBe(`${lines.join("\n")}\n`);
    expect(codes).toContain(CODE.finished);
    expect(await readFile(path.join(root, "run", "command.txt"), "utf8")).toContain("tlc2.TLC -tool");
    expect(await readFile(run.outFile, "utf8")).toContain("Model checking completed");
  });

  it(
    "reports an invariant violation and a deadlock with their counterexamples",
    { tags: "slow" },
    async () => {
      const invariant = await runTlc(job("Counter", "Counter.invariant"));
      expect(invariant.status).toBe(12);
      expect(classifyRun(invariant)).toMatchObject({
        kind: "violated",
        violationKind: "invariant",
        name: "Small",
        states: { length: 3 },
      });
      const deadlock = await runTlc(job("Counter", "Counter.deadlock", { checkDeadlock: true }));
      expect(classifyRun(deadlock)).toMatchObject({
        kind: "violated",
        violationKind: "deadlock",
        states: { length: 4 },
      });
      expect(classifyRun(await runTlc(job("Counter", "Counter.deadlock")))).toEqual({ kind: "finished" });
    },
  );

  it("reports a parse error with its location, and missing files without starting Java", async () => {
    expect(classifyRun(await runTlc(job("BadMeaning", "Plain")))).toMatchObject({
      kind: "inputError",
      problems: [
        { code: "SPC034", file: path.join(SPECS, "BadMeaning.tla"), line: 5, column: 13 },
        {},
        {},
        {},
      ],
    });
    const missingFiles = await runTlc(job("Absent", "Absent"));
    expect(missingFiles.command).toEqual([]);
    expect(classifyRun(missingFiles)).toMatchObject({
      kind: "inputError",
      problems: [{ code: "SPC001" }, { code: "CFG002" }],
    });
    const wrongExtensions = job("Counter", "Counter.ok", {
      config: path.join(SPECS, "Counter.tla"),
      module: "a.cfg",
    });
    expect(classifyRun(await runTlc(wrongExtensions))).toMatchObject({
      problems: [{ code: "SPC036" }, { code: "CFG031" }],
    });
  });

  it("reports a missing Java as a failure of the tool", async () => {
    if (!toolchainResult.ok) throw new Error("no toolchain");
    const java = { ...toolchainResult.value.java, path: path.join(root, "no-java") };
    const run = await runTlc(job("Counter", "Counter.ok", { toolchain: { ...toolchainResult.value, java } }));
    expect(classifyRun(run)).toMatchObject({ kind: "inputError", problems: [{ code: "JAV004" }] });
  });

  it("stops an infinite run at the timeout, keeps its output, and leaves no JVM running", async () => {
    const lines: string[] = [];
    const run = await runTlc(
      job("Endless", "Endless.step", { timeoutSeconds: 4, onUserLine: (line) => lines.push(line) }),
    );
    expect(run.ended).toBe("timeout");
    expect(run.durationMs).toBeLessThan(9000);
    expect(classifyRun(run)).toMatchObject({ kind: "stopped", stopCause: "timeout" });
    expect(lines.length).toBeGreaterThan(2);
    expect(lines.slice(0, 3)).toEqual(['<<"step", 0>>', '<<"step", 1000>>', '<<"step", 2000>>']);
    const text = await readFile(run.outFile, "utf8");
    expect(text).toContain(lines.at(-1));
    await waitForExit(text);
    expect(execFileSync("ps", ["-eo", "args"], { encoding: "utf8" })).not.toContain(root);
  });

  it("stops on abort", { tags: "slow" }, async () => {
    const controller = new AbortController();
    const run = await runTlc(
      job("Endless", "Endless.step", { signal: controller.signal, onUserLine: () => controller.abort() }),
    );
    expect(classifyRun(run)).toMatchObject({ kind: "stopped", stopCause: "aborted" });
    await waitForExit(await readFile(run.outFile, "utf8"));
  });

  it("does not treat an external kill as a verdict", { tags: "slow" }, async () => {
    const lines: string[] = [];
    let pid = 0;
    const run = await runTlc(
      job("Endless", "Endless.step", {
        onMessage: ({ text }) => (pid = parsePid(text) || pid),
        onUserLine: (line) => {
          lines.push(line);
          if (lines.length === 3) process.kill(pid, "SIGKILL");
        },
      }),
    );
    expect(run).toMatchObject({ ended: "killed", status: null });
    expect(classifyRun(run)).toMatchObject({ kind: "stopped", stopCause: "killed" });
    expect((await readFile(path.join(root, "run", "user.out"), "utf8")).trimEnd().split("\n")).toEqual(lines);
  });

  it(
    "reports out of memory both when the heap is exhausted and when it is too small for the JVM to start",
    { tags: "nightly" },
    async () => {
      const starved = await runTlc(job("Endless", "Endless.hungry", { memoryMiB: 16 }));
      expect(classifyRun(starved)).toMatchObject({ kind: "stopped", stopCause: "outOfMemory" });
      const tiny = await runTlc(job("Counter", "Counter.ok", { memoryMiB: 1 }));
      const outcome = classifyRun(tiny);
      expect(outcome).toMatchObject({ kind: "stopped", stopCause: "outOfMemory" });
      expect(outcome.kind === "stopped" && outcome.message).toContain("--memory");
    },
  );

  it("kills the JVM and rethrows if a listener throws", async () => {
    let text = "";
    const throwingJob = job("Endless", "Endless.step", {
      onMessage: (message) => (text += message.text),
      onUserLine: () => {
        throw new Error("a bug in the listener");
      },
    });
    await expect(runTlc(throwingJob)).rejects.toThrow("a bug in the listener");
    await waitForExit(text);
  });

  it("accepts paths with spaces, quotes and leading dashes", { tags: "slow" }, async () => {
    const directory = path.join(root, `it's a "dir" -x`, "-y $(touch x) ;#");
    await mkdir(path.join(directory, "lib"), { recursive: true });
    await writeFile(
      path.join(directory, "Main.tla"),
      "---- MODULE Main ----\nEXTENDS Helper\nVARIABLE x\nInit == x = 0\nNext == x' = 1 - x /\\ Same(x)\n====\n",
    );
    await writeFile(
      path.join(directory, "Helper.tla"),
      '---- MODULE Helper ----\nEXTENDS Naturals, TLC\nSame(a) == PrintT("é")\n====\n',
    );
    await writeFile(path.join(directory, "-main.cfg"), "INIT Init\nNEXT Next\n");
    if (!toolchainResult.ok) throw new Error("no toolchain");
    const jar = path.join(directory, "the jar.jar");
    await cp(toolchainResult.value.jar.path, jar);
    const toolchain = { ...toolchainResult.value, jar: { ...toolchainResult.value.jar, path: jar } };
    const before = readdirSync(directory);
    const run = await runTlc({
      ...job("", "", { toolchain, workers: 2 }),
      module: path.join(directory, "Main.tla"),
      config: path.join(directory, "-main.cfg"),
      runDir: path.join(root, "-run 'x'"),
    });
    expect(classifyRun(run)).toEqual({ kind: "finished" });
    expect(readdirSync(directory)).toEqual(before);
    expect(await readFile(path.join(root, "-run 'x'", "user.out"), "utf8")).toContain('"é"');
    // The recorded command must be runnable in a shell.
    execFileSync("sh", [path.join(root, "-run 'x'", "command.txt")]);
    rmSync(path.join(scratchParent, path.basename(scratchDirectoryOf(run.command))), {
      recursive: true,
      force: true,
    });
  });

  it("writes nothing next to the spec if an invariant is violated", async () => {
    await cp(SPECS, path.join(root, "specs"), { recursive: true });
    const before = readdirSync(path.join(root, "specs"));
    await runTlc({
      ...job("Counter", "Counter.invariant"),
      module: path.join(root, "specs", "Counter.tla"),
      config: path.join(root, "specs", "Counter.invariant.cfg"),
    });
    expect(readdirSync(path.join(root, "specs"))).toEqual(before);
  });

  it("reads the output of several workers one value at a time", { tags: "slow" }, async () => {
    const lines: string[] = [];
    const run = await runTlc(job("Prints", "Plain", { workers: 2, onUserLine: (line) => lines.push(line) }));
    expect(classifyRun(run)).toEqual({ kind: "finished" });
    expect(lines.filter((line) => line.startsWith("<< 1, [ alpha"))).toHaveLength(1);
    expect(lines).toHaveLength(10);
  });

  it("reports an option that TLC does not accept as a failure of the tool", async () => {
    const run = await runTlc(job("Counter", "Counter.ok", { workers: 0 }));
    expect(classifyRun(run)).toMatchObject({ kind: "inputError", problems: [{ code: "TLC001" }] });
  });
});

const scratchDirectoryOf = (command: readonly string[]): string =>
  command.find((argument) => argument.startsWith("-Djava.io.tmpdir="))?.replace("-Djava.io.tmpdir=", "") ??
  "";
