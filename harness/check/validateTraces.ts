import path from "node:path";
import { withEvaluatorPool } from "../evaluator/pool.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import {
  type FileGroup,
  hasFiles,
  type ReadLogs,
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
import type { Converters } from "./convert/converters.ts";
import type { OpenStream } from "./convert/convertLogs.ts";
import type { RunPrefetcher } from "./schedule/prefetch.ts";
import type { StreamSession } from "./stream/searchLogs.ts";
import { searchRuns, type Findings } from "./schedule/searchRuns.ts";
import type { AssembledInputs } from "./assemble/runReader.ts";
import type { SplitLogs } from "./stream/wholeRuns.ts";
import type { LogSource } from "./read/logSource.ts";
import type { MeteredSession } from "./schedule/session.ts";
import { distinctProblems } from "../../traces/problem.ts";
import { planCoverage } from "../spec/actions/coveragePlan.ts";
import { sumStreaming } from "./assemble/heldRuns.ts";
import { itemAt } from "../evaluator/values.ts";

export interface RunSession extends Omit<StreamSession, "counter" | "converted" | "assembled"> {
  /** The runs that `fromRun` has converted while the spec was loading. */
  readonly runPrefetcher?: Pick<RunPrefetcher, "take"> | undefined;
  /**
   * Whether to report the number of validated traces and each mismatch as progress. Set it only for the user's
   * own traces: for a mutated trace or a shrinking candidate, a mismatch is not a failure.
   */
  readonly showProgress?: boolean;
}

export interface ValidatedRuns extends ValidationResult, Pick<Findings, "reordered"> {}

/** The converters of a command's inputs, and what has been made of these inputs. */
export interface KeptInputs {
  readonly converters: Converters;
  readonly converted: Map<RunInput, ReadLogs>;
  readonly streamed: Map<RunInput, SplitLogs>;
  readonly assembled?: AssembledInputs;
}

/**
 * Reads, converts, assembles and searches runs, or logs that are still growing. Each run gets a witness, a refutation, or
 * the reason why there is neither, independently of the others. `decide` turns these findings into verdicts.
 */
export const validateTraces = (
  input: readonly RunInput[] | LogSource,
  spec: DeclaredSpec,
  { showProgress = false, ...options }: RunSession,
  kept: KeptInputs = { converters: {}, converted: new Map(), streamed: new Map() },
): Promise<ValidatedRuns> =>
  withEvaluatorPool(options, async (pooled) => {
    const runs = "read" in input ? [] : input;
    const counter = showProgress ? { validated: 0, total: runs.length } : undefined;
    const session = { ...pooled, counter, meter: createCostMeter() };
    // Read and convert the logs. The runs of those that do not fit in memory are searched on the way.
    const streamed = new Map<unknown, Findings>();
    for (const logs of "read" in input ? [input] : runs.filter(hasFiles)) {
      const runDir = path.join(session.runDir, `log-${streamed.size + 1}`);
      const findings = await convertOrStream(logs, spec, { ...session, runDir }, kept);
      if (findings !== undefined) streamed.set(logs, findings);
    }
    // Assemble and search all other runs together, so that they share their requests to TLC.
    const others = runs.filter((run) => !streamed.has(run));
    const { converted, assembled } = kept;
    const parts =
      others.length > 0 || streamed.size === 0
        ? [await searchRuns(others, spec, { ...session, converted, assembled })]
        : [];
    return toResult([...parts, ...streamed.values()], runs, session);
  });

/** Adds the runs in the logs of an input to `kept`, or returns their findings if they were streamed. */
const convertOrStream = async (
  input: string | FileGroup | LogSource,
  spec: DeclaredSpec,
  session: RunSession & MeteredSession,
  { converters, converted, streamed }: KeptInputs,
): Promise<Findings | undefined> => {
  const run = isFile(input) || "files" in input ? input : undefined;
  if (run !== undefined) {
    if (converters.fromLog === undefined || converted.has(run)) return undefined;
    const logs = streamed.get(run);
    if (logs) return (await import("./stream/searchLogs.ts")).searchLogsAgain(run, logs, spec, session);
  }
  const { convertInput } = await import("./convert/convertInput.ts");
  const { signal, keepGoing, runPrefetcher, onRead } = session;
  const openStream: OpenStream<Findings> = async (logs, problems) => {
    const { LogSearch } = await import("./stream/searchLogs.ts");
    const keep = run === undefined ? undefined : (split: SplitLogs) => void streamed.set(run, split);
    return new LogSearch({ ...logs, run, keep }, spec, session, problems);
  };
  const result = await convertInput(input, {
    spec,
    converters,
    signal,
    session,
    keepGoing,
    takePrefetched: (group) => runPrefetcher?.take(group),
    openStream: onRead === undefined ? openStream : undefined,
  });
  if (result === undefined || "streamed" in result) return result?.streamed;
  if (run !== undefined) converted.set(run, result);
  return undefined;
};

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
