import { appendFileSync } from "node:fs";
import path from "node:path";
import { setImmediate } from "node:timers/promises";
import { distinctProblems, success, type Problem, type Result } from "../../../traces/problem.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { fileSize, makeDirectory } from "../../files.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { RunFilter } from "../../shard.ts";
import type { RunFiles, TraceSource } from "../input/traceSource.ts";
import { planCoverage } from "../../spec/actions/coveragePlan.ts";
import { VERDICTS_FILE } from "../result/coverageFiles.ts";
import {
  createReportMetadata,
  summarizeSpec,
  type ValidationResult,
  type CostMeter,
} from "../result/validationResult.ts";
import type { TraceOutcome, VerdictStore } from "../result/traceOutcome.ts";
import type { OrderedEvent, SegmentResult } from "../search/segmentResult.ts";
import type { BatchSession } from "./batches.ts";
import type { Prefetcher } from "./prefetch.ts";

export interface ValidationSession extends Omit<BatchSession, "coverage"> {
  /** Whether to report which branches of the spec the traces took. */
  readonly coverage?: boolean;
  /** The cache of verdicts from earlier checks. */
  readonly verdicts?: VerdictStore | undefined;
  /** Trace files that were prefetched while the spec was loading. */
  readonly prefetcher?: Pick<Prefetcher, "take"> | undefined;
  /** Selects the runs of this shard. */
  readonly ownsRun?: RunFilter | undefined;
}

export interface MeteredSession extends ValidationSession {
  /** The statistics shared by all validation passes that contribute to one report. */
  readonly meter: CostMeter;
}

/** The path of a trace file, a trace in memory, or a source whose names have been checked. */
type TraceInput = string | Trace | TraceSource;

export interface InputValidationResult extends ValidationResult {
  /**
   * For each run with several processes, the interleaving that matches, or else the one with the longest
   * matching prefix.
   */
  readonly orders: ReadonlyMap<TraceInput, readonly OrderedEvent[]>;
  /**
   * The files whose line order is not their step order. They must be merged first, and are not validated
   * here.
   */
  readonly unmerged: readonly RunFiles[];
}

/**
 * Validates trace files and traces in memory. Unreadable files are reported as errors, and the rest are still
 * validated. Only a few batches, and one segment of each long trace, are in memory at a time.
 */
export const validateInputs = async (
  traces: readonly TraceInput[],
  loadedSpec: LoadedSpec,
  session: MeteredSession,
): Promise<InputValidationResult> => {
  const { runDir, verdicts, signal } = session;
  await makeDirectory(runDir);
  const outcomes = new Map<TraceInput, TraceOutcome>();
  const recordOutcome = (trace: TraceInput, outcome: TraceOutcome): void => {
    outcomes.set(trace, outcome);
    if (session.counter !== undefined) session.counter.validated += 1;
    // Write each verdict as soon as it is known, so that an interrupted check keeps its results.
    const line = JSON.stringify({ file: nameOf(trace), ...outcome.report });
    appendFileSync(path.join(runDir, VERDICTS_FILE), `${line}\n`);
  };
  for (const trace of traces) {
    if (signal?.aborted === true) break;
    const outcome = isFile(trace) ? await verdicts?.find(trace) : undefined;
    if (outcome === undefined || (outcome.isHeaderless && (await convertsLogs(loadedSpec)))) continue;
    recordOutcome(trace, outcome);
  }
  const uncached = traces.filter((trace) => !outcomes.has(trace));
  const hits = [...outcomes.keys()].filter(isFile).length;
  const spec = uncached.length === 0 ? loadedSpec : await withItfChoicesIfNeeded(uncached, loadedSpec);
  const coverage = session.coverage === true ? planCoverage(spec) : undefined;
  const result = await validateUncached(uncached, spec, { ...session, coverage, recordOutcome });
  const errors =
    result.unreadCount > 0
      ? [...result.errors, interruptedProblem(result.unreadCount, traces.length)]
      : result.errors;
  return {
    spec: summarizeSpec(spec, coverage),
    orders: result.orders,
    traces: traces.flatMap((trace) => {
      const outcome = outcomes.get(trace);
      return outcome === undefined ? [] : { file: nameOf(trace), outcome };
    }),
    unmerged: result.unmerged,
    report: {
      ...createReportMetadata({ ...result, errors }, spec, session),
      // Files that need merging are counted when they are validated.
      ...(verdicts && { cache: { hits, misses: traces.length - hits - result.unmerged.length } }),
    },
  };
};

/** Returns whether a file without a header is a log. The key of a cached verdict cannot cover a function. */
const convertsLogs = async ({ declarations }: LoadedSpec): Promise<boolean> => {
  const converter = (await declarations?.findFromLog?.()) ?? success(declarations?.fromLog);
  return !converter.ok || converter.value !== undefined;
};

const interruptedProblem = (unreadCount: number, total: number): Problem => ({
  code: "INC061",
  message: `the check was interrupted with ${unreadCount} of ${total} traces still unread`,
  repair: "Run it again: the verdicts found so far are cached.",
});

const nameOf = (trace: TraceInput): string => (isFile(trace) ? trace : trace.file);

export const isFile = (trace: unknown): trace is string => typeof trace === "string";

const withItfChoicesIfNeeded = async (traces: readonly TraceInput[], spec: LoadedSpec): Promise<LoadedSpec> =>
  (await import("../input/traceSource.ts")).withItfChoices(traces.filter(isFile), spec);

interface UncachedSession
  extends BatchSession, Pick<MeteredSession, "verdicts" | "prefetcher" | "meter" | "ownsRun"> {
  readonly recordOutcome: (trace: TraceInput, outcome: TraceOutcome) => void;
}

/** Runs are merged after all files are scanned. Larger files than these are decoded again, one at a time. */
const MAX_KEPT_BYTES = 64 * 1024 * 1024;

/**
 * Validates the traces that have no cached verdict. The code that reads traces and runs TLC is imported
 * lazily, because cached verdicts do not need it.
 */
const validateUncached = async (
  traces: readonly TraceInput[],
  spec: LoadedSpec,
  { recordOutcome, verdicts, prefetcher, ...session }: UncachedSession,
) => {
  /** Tracks the traces that are not validated here. */
  const skipped = { errors: [] as Problem[], unmerged: [] as RunFiles[], unreadCount: 0 };
  const orders = new Map<TraceInput, readonly OrderedEvent[]>();
  if (traces.length === 0) return { ...skipped, orders, warnings: [] };
  const { EVENT_BYTES } = await import("../input/traceSource.ts");
  const { OMITTED_HEADER } = await import("../../../traces/format/decode.ts");
  const { validateBatches } = await import("./batches.ts");
  const sizes = traces.map((trace) =>
    isFile(trace) ? fileSize(trace) : "read" in trace ? trace.bytes : trace.events.length * EVENT_BYTES,
  );
  const bytes = sizes.reduce((sum, size) => sum + size, 0);
  const mayKeepEvents = traces.length === 1 || bytes <= MAX_KEPT_BYTES;
  const { signal } = session;
  const inputBySource = new Map<TraceSource, TraceInput>();
  const inputWarnings: Problem[] = [];
  const onVerdict = (source: TraceSource, outcome: TraceOutcome, lastSegment: SegmentResult): void => {
    const assumptions = outcome.isStartInitial ? [] : (source.assumptions ?? []);
    inputWarnings.push(...(source.mapping?.warnings ?? []), ...assumptions);
    // A cached verdict would not say what was assumed.
    if (assumptions.length === 0 && isCacheable(lastSegment) && source.digest !== undefined) {
      const isHeaderless = source.header.spec === OMITTED_HEADER.spec;
      verdicts?.save(source.digest, isHeaderless ? { ...outcome, isHeaderless } : outcome);
    }
    const trace = inputBySource.get(source);
    if (trace !== undefined) recordOutcome(trace, outcome);
    if (trace !== undefined && source.order !== undefined) orders.set(trace, lastSegment.order);
    // Release the source now, because it holds the whole parsed file.
    inputBySource.delete(source);
  };
  /** Reads the traces in order, on demand. */
  async function* readAll(): AsyncGenerator<TraceSource> {
    const yieldToEventLoop = createYielder();
    for (const [index, trace] of traces.entries()) {
      const source = await openSource(trace, spec, { prefetcher, signal, mayKeepEvents });
      await yieldToEventLoop();
      if (source === undefined || signal?.aborted === true) {
        skipped.unreadCount = traces.length - index;
        return;
      }
      if (!source.ok) skipped.errors.push(...source.problems);
      else if ("files" in source.value) skipped.unmerged.push(source.value);
      else if (!isFile(trace) || session.ownsRun?.(undefined, trace) !== false) {
        inputBySource.set(source.value, trace);
        yield source.value;
      }
    }
  }
  const stream = { sources: readAll(), bytes, onVerdict };
  const { problems, warnings } = await withEvaluatorPool(session, (pooled) =>
    validateBatches(stream, spec, pooled),
  );
  return {
    ...skipped,
    orders,
    warnings: [...warnings, ...distinctProblems(inputWarnings)],
    errors: [...distinctProblems(skipped.errors), ...problems],
  };
};

/** Returns undefined if reading was interrupted. */
const openSource = async (
  trace: TraceInput,
  spec: LoadedSpec,
  {
    prefetcher,
    signal,
    mayKeepEvents,
  }: Pick<MeteredSession, "prefetcher" | "signal"> & { readonly mayKeepEvents: boolean },
): Promise<Result<TraceSource | RunFiles> | undefined> => {
  const { openFileSource, toTraceSource } = await import("../input/traceSource.ts");
  if (!isFile(trace)) return "read" in trace ? success(trace) : toTraceSource(trace, spec);
  try {
    return await openFileSource(trace, spec, { prefetched: prefetcher?.take(trace), signal, mayKeepEvents });
  } catch (error) {
    if (signal?.aborted === true) return undefined;
    throw error;
  }
};

/**
 * Returns whether a result is complete enough to cache. An accepted trace needs no explanation, and neither
 * does one without an initial state or with unmet obligations.
 */
const isCacheable = ({ outcome, matched, unmet, explanation }: SegmentResult): boolean =>
  outcome === "accepted" || matched < 0 || unmet !== undefined || explanation?.isComplete === true;

const YIELD_INTERVAL_MS = 4;

/**
 * Creates a function that yields to the event loop every few milliseconds. Small files are read
 * synchronously, which would otherwise delay TLC's startup, its output and signal handling.
 */
const createYielder = (): (() => Promise<void>) => {
  let lastYield = performance.now();
  return async () => {
    if (performance.now() - lastYield < YIELD_INTERVAL_MS) return;
    await setImmediate();
    lastYield = performance.now();
  };
};
