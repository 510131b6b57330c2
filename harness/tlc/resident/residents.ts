import { spawn } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { Socket } from "node:net";
import os from "node:os";
import path from "node:path";
import { archiveOptions } from "../classArchive.ts";
import { environmentFor, inheritedJavaOptions } from "../javaEnvironment.ts";
import { killGroup } from "../killGroup.ts";
import { RESIDENT_ARGUMENTS, residentInput, residentRequest, tlcJavaArguments } from "../program.ts";
import { onShutdown } from "../shutdown.ts";
import { supervise, type Child, type ChildExit, type ChildLimits } from "../supervise.ts";
import type { Toolchain } from "../toolchain.ts";
import { readRun } from "./readRun.ts";
import { removeTemporarySync } from "../removeTemporary.ts";
import { withAsciiPaths } from "../asciiPaths.ts";
import { watchLeftover } from "../leftovers.ts";

/** The JVM that a run requires. */
export interface JvmRequirements {
  readonly toolchain: Toolchain;
  readonly memoryMiB?: number;
}

/**
 * The minimum heap size. With less, the memory retained by earlier runs could determine whether a run fits.
 */
const MIN_HEAP_MIB = 512;

/** Returns whether runs with these requirements may share a resident JVM. */
export const canUseResidentJvm = ({ toolchain: { java, jar }, memoryMiB = 0 }: JvmRequirements): boolean =>
  jar.supportsResidentJvm === true &&
  // On Windows, only a shell can start a script.
  (java.identity !== undefined || process.platform !== "win32") &&
  memoryMiB >= MIN_HEAP_MIB &&
  (process.env["TLA_CONFORMANCE_PLAIN_TLC"] ?? "0") === "0";

/**
 * Runs TLC or SANY in an idle resident JVM, starting a new one if none matches. `program` is
 * the main class and its arguments.
 */
export const startInResidentJvm = async (
  run: JvmRequirements & ChildLimits,
  directory: string,
  program: readonly string[],
): Promise<Child> => {
  const key = keyOf(run);
  const resident = idleJvms.findLast((candidate) => candidate.key === key) ?? (await startResidentJvm(run));
  return resident.serve(residentRequest(directory, program), run);
};

const keyOf = ({ toolchain: { java, jar }, memoryMiB }: JvmRequirements): string =>
  JSON.stringify([
    java.identity ?? [java.path, java.version],
    jar.path,
    jar.support.digest,
    memoryMiB,
    os.tmpdir(),
    inheritedJavaOptions(process.env),
  ]);

interface ResidentJvm {
  readonly key: string;
  readonly serve: (request: string, limits: ChildLimits) => Child;
  readonly kill: () => void;
}

/** The idle JVMs, with the most recently used last. */
const idleJvms: ResidentJvm[] = [];

const MAX_IDLE_MILLISECONDS = 15 * 60_000;

/**
 * Returns the options that keep a resident JVM cheap. Its young generation starts small and grows by a tenth at each
 * collection, so only a long command gets hundreds of MiB, with which it collects less often. By default, the JVM would
 * also spend a third of a short run on compiling methods that never become hot.
 */
const TUNING_OPTIONS: readonly string[] = [
  ...["-XX:NewSize=48m", "-XX:YoungGenerationSizeIncrement=10", "-XX:YoungGenerationSizeSupplement=0"],
  "-XX:CompileThresholdScaling=5",
  // The file with the counters for jstat takes time to set up, and a JVM that is killed leaves it behind.
  "-XX:-UsePerfData",
  // The JVM warns on stdout if the options of a launcher conflict with these.
  "-Xlog:all=off:stdout",
];

const spawnJava = async ({ toolchain, memoryMiB = MIN_HEAP_MIB }: JvmRequirements) => {
  const archive = archiveOptions(await toolchain.classArchive?.getIfBuilt());
  const scratch = mkdtempSync(path.join(os.tmpdir(), "tla-conformance-"));
  const options = tlcJavaArguments({ toolchain, memoryMiB, isShortRun: true }, scratch);
  const residentOptions = [...TUNING_OPTIONS, `-Dtlaconformance.scratch=${scratch}`];
  const { file, args, cwd } = withAsciiPaths({
    file: toolchain.java.path,
    args: [...archive, ...residentOptions, ...options, ...RESIDENT_ARGUMENTS],
    cwd: scratch,
  });
  const env = environmentFor(file, process.env);
  const java = spawn(file, args, { cwd, env, detached: process.platform !== "win32", windowsHide: true });
  // A write to a JVM that has exited can be ignored, because its exit status is reported instead.
  java.stdin.on("error", () => undefined);
  return { java, scratch };
};

const startResidentJvm = async (requirements: JvmRequirements): Promise<ResidentJvm> => {
  const { java, scratch } = await spawnJava(requirements);
  const handles = [java, ...java.stdio.filter((stream) => stream instanceof Socket)];
  const watches = [scratch, java.pid].map(watchLeftover);
  let idleTimer: NodeJS.Timeout | undefined;
  /** Notifies the current run that the JVM has exited. */
  let onClose: ((exit: ChildExit) => void) | undefined;

  const leavePool = (): void => {
    clearTimeout(idleTimer);
    if (idleJvms.includes(resident)) idleJvms.splice(idleJvms.indexOf(resident), 1);
  };
  const kill = (): void => {
    if (!runningJvms.delete(resident)) return;
    leavePool();
    // `java` may be a launcher with the JVM as its child. The second call is for Windows without a working taskkill.
    killGroup(java.pid, "SIGKILL");
    java.kill("SIGKILL");
    removeTemporarySync(scratch);
    for (const unwatch of watches) unwatch();
  };
  /** Returns the JVM to the idle pool, where it does not keep this process alive. */
  const returnToPool = (): void => {
    if (!runningJvms.has(resident)) return;
    for (const handle of handles) handle.unref();
    idleTimer = setTimeout(kill, MAX_IDLE_MILLISECONDS).unref();
    idleJvms.push(resident);
    // A module stays loaded between its requests, so more JVMs than jobs are in use at a time.
    if (idleJvms.length > 2 * os.availableParallelism()) idleJvms[0]?.kill();
  };
  const serve = (request: string, limits: ChildLimits): Child => {
    leavePool();
    for (const handle of handles) handle.ref();
    const output = readRun(java.stdout, java.stderr);
    const closed = new Promise<ChildExit>((resolve) => (onClose = resolve));
    java.stdin.write(request);
    const { stop, ended } = supervise(java.pid, Promise.race([output.status, closed]), limits);
    // A signal may end this process without an exit event.
    const unregister = onShutdown({ destroy: kill });
    const released = ended.then((result) => {
      unregister();
      if (output.close() && result.stopped === undefined) returnToPool();
      else kill();
      return result;
    });
    return {
      stdout: output.stdout,
      stderr: output.stderr,
      write: (text) => void java.stdin.write(residentInput(text)),
      stop,
      finishEarly: () => undefined,
      ended: released,
    };
  };
  const resident: ResidentJvm = { key: keyOf(requirements), serve, kill };

  const close = (exit: ChildExit): void => {
    kill();
    onClose?.(exit);
  };
  java.on("error", ({ message }) => close({ status: null, failure: message }));
  java.on("close", (status, signal) => close({ status, signal: signal ?? undefined }));
  java.on("exit", leavePool);
  if (!process.listeners("exit").includes(killAll)) process.on("exit", killAll);
  runningJvms.add(resident);
  return resident;
};

const runningJvms = new Set<ResidentJvm>();

/**
 * Kills all resident JVMs on exit. If this process ends without an exit event, they exit when their stdin is
 * closed.
 */
const killAll = (): void => runningJvms.forEach((resident) => resident.kill());
