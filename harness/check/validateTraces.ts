import path from "node:path";
import { uncompressedName } from "../../traces/files/compression.ts";
import { thresholds } from "../../traces/thresholds.ts";
import { withEvaluatorPool } from "../evaluator/pool.ts";
import { fileSize } from "../common/files.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import {
  type FileGroup,
  filesOf,
  runName,
  inputOf,
  isTrace,
  inReportOrder,
  isFile,
  type RunInput,
} from "./read/run.ts";
import {
  createCostMeter,
  createNameLookup,
  createReportMetadata,
  inInputOrder,
  summarizeSpec,
  type ValidationResult,
} from "./decide/validationResult.ts";
import type { StreamInput, StreamSession } from "./stream/searchLogs.ts";
import { searchRuns, type Findings } from "./schedule/searchRuns.ts";
import { NO_DECLARATIONS } from "../spec/actions/actionContext.ts";
import type { AssembledInputs } from "./assemble/runReader.ts";
import type { SplitLogs } from "./stream/wholeRuns.ts";
import type { LogSource } from "./read/logSource.ts";
import type { MeteredSession } from "./schedule/session.ts";
import { distinctProblems } from "../../traces/problem.ts";
import { planCoverage } from "../spec/actions/coveragePlan.ts";
import { sumStreaming } from "./assemble/heldRuns.ts";
import { itemAt } from "../evaluator/values.ts";

export interface RunSession extends Omit<StreamSession, "counter" | "assembled"> {
  /**
   * Whether to report the number of validated traces and each mismatch as progress. Set it only for the user's
   * own traces: for a mutated trace or a shrinking candidate, a mismatch is not a failure.
   */
  readonly showProgress?: boolean;
}

export interface ValidatedRuns extends ValidationResult, Pick<Findings, "reordered"> {}

/** What has been read of the inputs of a command. */
export interface KeptInputs {
  readonly assembled: AssembledInputs;
  readonly streamed: Map<RunInput, SplitLogs>;
}

/**
 * Reads, converts, assembles and searches runs, or logs that are still growing. Each run gets a witness, a refutation, or
 * the reason why there is neither, independently of the others. `decide` turns these findings into verdicts.
 *
 * Size only chooses how the search gets its events. Large and growing logs pass through the monitor while they are read,
 * and it hands the runs that it does not accept to `searchRuns`, which searches all other runs at once.
 */
export const validateTraces = (
  input: readonly RunInput[] | LogSource,
  spec: LoadedSpec,
  { showProgress = false, ...options }: RunSession,
  kept?: KeptInputs,
): Promise<ValidatedRuns> =>
  withEvaluatorPool(options, async (pooled) => {
    const runs = "read" in input ? [] : input;
    const counter = showProgress ? { validated: 0, total: runs.length } : undefined;
    const session = { ...pooled, counter, meter: createCostMeter() };
    const streams = "read" in input ? [{ source: input }] : await openLargeLogs(runs, spec, session, kept);
    const streamed = new Set<unknown>(streams.map(({ run }: StreamInput) => run));
    const others = runs.filter((run) => !streamed.has(run));
    const parts: Findings[] = [];
    if (others.length > 0 || streams.length === 0)
      parts.push(await searchRuns(others, spec, { ...session, assembled: kept?.assembled }));
    for (const [index, stream] of streams.entries()) {
      const { searchLogs } = await import("./stream/searchLogs.ts");
      const runDir = path.join(session.runDir, `log-${index + 1}`);
      parts.push(await searchLogs(stream, spec, { ...session, runDir }));
    }
    return toResult(parts, runs, session);
  });

const toResult = (
  parts: readonly Findings[],
  runs: readonly RunInput[],
  session: MeteredSession,
): ValidatedRuns => {
  const { spec, cache } = itemAt(parts, 0);
  let traces = parts.flatMap((part) => part.traces);
  let errors = distinctProblems(parts.flatMap((part) => part.errors));
  if (parts.length > 1) {
    const indexOf = createNameLookup(
      inReportOrder(runs).map((run) => (isTrace(run) ? run.file : runName(isFile(run) ? run : inputOf(run)))),
    );
    traces = inInputOrder(traces, indexOf);
    errors = errors.toSorted((left, right) => indexOf(left.file) - indexOf(right.file));
  }
  const totals = parts.flatMap((part) => part.totals ?? []);
  const streaming = sumStreaming(parts.flatMap((part) => part.streaming ?? []));
  const warnings = distinctProblems(parts.flatMap((part) => part.warnings));
  return {
    spec: summarizeSpec(spec, session.coverage === true ? planCoverage(spec) : undefined),
    traces,
    ...(totals.length > 0 && { totals }),
    reordered: new Map(parts.flatMap(({ reordered }) => [...reordered])),
    report: {
      ...createReportMetadata({ errors, warnings }, spec, session),
      ...(cache && { cache }),
      ...(streaming && { streaming }),
    },
  };
};

/** A compressed log is assumed to be this many times larger than its file. */
const COMPRESSION_RATIO = 20;

/** Estimates the size of a run's files after decompression. */
const estimateBytes = (run: string | FileGroup): number =>
  filesOf(run).reduce(
    (sum, file) => sum + fileSize(file) * (uncompressedName(file) === file ? 1 : COMPRESSION_RATIO),
    0,
  );

/** Opens the runs whose files are logs for `fromLog` that are too large to be read whole. */
const openLargeLogs = async (
  runs: readonly RunInput[],
  spec: LoadedSpec,
  { signal, onRead }: RunSession,
  kept: KeptInputs | undefined,
): Promise<readonly StreamInput[]> => {
  const { fromLog, fromRun } = spec.declarations ?? NO_DECLARATIONS;
  if (fromRun !== undefined || fromLog === undefined || onRead !== undefined) return [];
  const streams: StreamInput[] = [];
  for (const run of runs) {
    if (!isFile(run) && !("files" in run)) continue;
    const source = kept?.streamed.get(run);
    if (source !== undefined) streams.push({ run, source });
    else if (kept?.assembled.has(run) !== true && estimateBytes(run) > thresholds.smallLogBytes) {
      const { classifyFiles, converterOf } = await import("./read/fileKind.ts");
      if (converterOf(await classifyFiles(filesOf(run), spec)) === undefined) continue;
      const { finishedLogs } = await import("./read/logSource.ts");
      const keep = kept && ((logs: SplitLogs) => void kept.streamed.set(run, logs));
      streams.push({ run, source: finishedLogs(filesOf(run), signal), keep });
    }
  }
  return streams;
};
