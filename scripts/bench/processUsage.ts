import { readdirSync, readFileSync } from "node:fs";
import type { ChildRequest } from "../../harness/tlc/childProcess.ts";
import { runProgram, type ProgramRun } from "../../harness/tlc/program.ts";

export interface Usage {
  readonly cpuSeconds: number;
  /** The peak of the processes' total resident memory. */
  readonly peakMiB: number;
}

const SAMPLE_MILLISECONDS = 20;
/** The unit of the times in /proc, which is independent of the kernel's tick rate. */
const TICKS_PER_SECOND = 100;

/**
 * Measures all processes that `run` starts, and their descendants. `usage` is undefined except on Linux. The
 * command kills its resident JVM without waiting for it, so `time` does not count that JVM. Sampling /proc
 * does, and misses only what a process uses after its last sample. `run` can read the CPU time so far.
 */
export const withProcessUsage = async <Result>(
  run: (cpuSeconds: () => number) => Promise<Result>,
  sampleMilliseconds: number = SAMPLE_MILLISECONDS,
): Promise<{ readonly result: Result; readonly usage?: Usage }> => {
  if (process.platform !== "linux") return { result: await run(() => NaN) };
  const existingPids = new Set(processIds());
  const ticks = new Map<number, number>();
  let peakKiB = 0;
  const timer = setInterval(() => {
    let residentKiB = 0;
    for (const pid of processIds().filter((id) => !existingPids.has(id))) {
      const sample = sampleProcess(pid);
      if (sample === undefined) continue;
      if (sample.parent !== process.pid && !ticks.has(sample.parent) && !ticks.has(pid)) continue;
      ticks.set(pid, sample.ticks);
      residentKiB += sample.residentKiB;
    }
    peakKiB = Math.max(peakKiB, residentKiB);
  }, sampleMilliseconds);
  const cpuSeconds = (): number =>
    [...ticks.values()].reduce((sum, count) => sum + count, 0) / TICKS_PER_SECOND;
  const result = await run(cpuSeconds).finally(() => clearInterval(timer));
  return { result, usage: { cpuSeconds: cpuSeconds(), peakMiB: peakKiB / 1024 } };
};

/** Runs a program, and stops it once it and its descendants have used more CPU time than the limit. */
export const runWithinCpuTime = async (
  request: ChildRequest,
  maxCpuSeconds: number,
): Promise<{ readonly run: ProgramRun; readonly usage: Usage | undefined }> => {
  const { result, usage } = await withProcessUsage((cpuSeconds) => {
    const limit = new AbortController();
    const timer = setInterval(() => {
      if (cpuSeconds() > maxCpuSeconds || request.signal?.aborted === true) limit.abort();
    }, SAMPLE_MILLISECONDS);
    return runProgram({ ...request, signal: limit.signal }).finally(() => clearInterval(timer));
  });
  return { run: result, usage };
};

const processIds = (): readonly number[] => readdirSync("/proc").map(Number).filter(Number.isInteger);

/** Returns undefined if the process has exited. */
const sampleProcess = (pid: number): { parent: number; ticks: number; residentKiB: number } | undefined => {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    // The fields start after the program's name, which may contain spaces. ppid is at index 1, utime at 11
    // and stime at 12.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const resident = /^VmRSS:\s*(\d+)/mu.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0;
    return {
      parent: Number(fields[1]),
      ticks: Number(fields[11]) + Number(fields[12]),
      residentKiB: Number(resident),
    };
  } catch {
    return undefined;
  }
};
