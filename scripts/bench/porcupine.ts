import path from "node:path";
import { packageFile } from "../../harness/common/files.ts";
import { runProgram } from "../../harness/tlc/program.ts";
import { runWithinCpuTime, type Usage } from "./processUsage.ts";

// Runs Porcupine with the Go models in porcupine/, for the comparison in docs/performance.md.

export interface PorcupineResult {
  readonly verdict: string;
  readonly usage: Usage | undefined;
}

export const NO_VERDICT = "no verdict";

/** Builds the models into a directory, and returns a function that checks a history within some CPU seconds. */
export const buildPorcupine = async (directory: string, signal?: AbortSignal) => {
  const program = path.join(directory, "porcupine-models");
  const place = { cwd: packageFile("scripts", "bench", "porcupine"), env: process.env };
  const build = await runProgram({ ...place, file: "go", args: ["build", "-o", program] });
  if (build.status !== 0) throw new Error(`go build failed: ${build.failure ?? build.stderr}`);
  return async (file: string, maxCpuSeconds: number): Promise<PorcupineResult> => {
    const { run, usage } = await runWithinCpuTime(
      { ...place, file: program, args: [file], signal },
      maxCpuSeconds,
    );
    if (run.stopped !== undefined) return { verdict: NO_VERDICT, usage };
    if (run.status !== 0) throw new Error(`Porcupine failed: ${run.stderr}`);
    return { verdict: run.stdout.trim(), usage };
  };
};
