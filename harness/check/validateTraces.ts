import path from "node:path";
import { uncompressedName } from "../../traces/files/compression.ts";
import { thresholds } from "../../traces/thresholds.ts";
import { withEvaluatorPool } from "../evaluator/pool.ts";
import { fileSize } from "../common/files.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import {
  type MergedRun,
  filesOf,
  runName,
  inputOf,
  isTrace,
  inReportOrder,
  isFile,
  type Run,
} from "./input/run.ts";
import { combineResults } from "./result/validationResult.ts";
import type { StreamSession } from "./stream/validateStream.ts";
import { validateRuns, type ValidatedRuns } from "./validate/validateRuns.ts";
import { NO_DECLARATIONS } from "../spec/actions/actionContext.ts";
import type { AssembledInputs } from "./input/runReader.ts";
import type { SplitLogs } from "./stream/wholeRuns.ts";

export interface RunSession extends Omit<StreamSession, "counter" | "assembled"> {
  /**
   * Whether to report the number of validated traces and each mismatch as progress. Set it only for the user's
   * own traces: for a mutated trace or a shrinking candidate, a mismatch is not a failure.
   */
  readonly showProgress?: boolean;
}

/** What has been read of the inputs of a command. */
export interface KeptInputs {
  readonly assembled: AssembledInputs;
  readonly streamed: Map<Run, SplitLogs>;
}

/**
 * Validates runs with TLC. Each run gets one of three verdicts, independently of the others. If the lines
 * of a log do not give the order of its steps (lineOrder.ts), or a run has several logs,
 * TLC searches for an interleaving that matches the spec.
 */
export const validateTraces = async (
  runs: readonly Run[],
  spec: LoadedSpec,
  { showProgress = false, ...options }: RunSession,
  kept?: KeptInputs,
): Promise<ValidatedRuns> => {
  const session = { ...options, counter: showProgress ? { validated: 0, total: runs.length } : undefined };
  const largeLogs = await selectLargeLogs(runs, spec, kept);
  const assembled = kept?.assembled;
  if (largeLogs.length === 0) return validateRuns(runs, spec, { ...session, assembled });
  const [{ validateStream }, { finishedLogs }] = await Promise.all([
    import("./stream/validateStream.ts"),
    import("./stream/logSource.ts"),
  ]);
  const started = performance.now();
  const others = runs.filter((run) => !(largeLogs as readonly Run[]).includes(run));
  const results = await withEvaluatorPool(session, async (pooled) => {
    const parts = others.length === 0 ? [] : [await validateRuns(others, spec, { ...pooled, assembled })];
    for (const [index, run] of largeLogs.entries()) {
      const source = kept?.streamed.get(run) ?? finishedLogs(filesOf(run), session.signal);
      const onRead = kept && ((logs: SplitLogs) => void kept.streamed.set(run, logs));
      const runDir = path.join(session.runDir, `log-${index + 1}`);
      parts.push(await validateStream({ source, run, onRead }, spec, { ...pooled, runDir }));
    }
    return parts;
  });
  const names = inReportOrder(runs).map((run) =>
    isTrace(run) ? run.file : isFile(run) ? run : runName(inputOf(run)),
  );
  const { report, ...combined } = combineResults(results, names);
  return {
    ...combined,
    report: { ...report, runDir: session.runDir, durationMs: Math.round(performance.now() - started) },
    reordered: new Map(results.flatMap(({ reordered }) => [...reordered])),
  };
};

/** A compressed log is assumed to be this many times larger than its file. */
const COMPRESSION_RATIO = 20;

/** Estimates the size of a run's files after decompression. */
const estimateBytes = (run: string | MergedRun): number =>
  filesOf(run).reduce(
    (sum, file) => sum + fileSize(file) * (uncompressedName(file) === file ? 1 : COMPRESSION_RATIO),
    0,
  );

/** Returns the runs whose files are logs for `fromLog` that are too large to be read whole. */
const selectLargeLogs = async (
  runs: readonly Run[],
  spec: LoadedSpec,
  kept: KeptInputs | undefined,
): Promise<readonly (string | MergedRun)[]> => {
  const { fromLog, fromRun } = spec.declarations ?? NO_DECLARATIONS;
  if (fromRun !== undefined || fromLog === undefined) return [];
  const largeLogs: (string | MergedRun)[] = [];
  for (const run of runs) {
    if (!isFile(run) && !("files" in run)) continue;
    if (kept?.streamed.has(run) === true) largeLogs.push(run);
    if (kept?.streamed.has(run) === true || kept?.assembled.has(run) === true) continue;
    if (estimateBytes(run) <= thresholds.smallLogBytes) continue;
    const { classifyFiles, converterOf } = await import("./input/fileKind.ts");
    if (converterOf(await classifyFiles(filesOf(run), spec)) !== undefined) largeLogs.push(run);
  }
  return largeLogs;
};
