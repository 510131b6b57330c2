import path from "node:path";
import { setTimeout } from "node:timers/promises";
import type { Problem } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { withEvaluatorPool, type EvaluatorSession } from "../../evaluator/pool.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { limitHeapGrowth } from "../../common/heapGrowth.ts";
import { pluralize } from "../../common/text.ts";
import { createBatcher, type Batch, type Batcher, type PendingTrace } from "./batching.ts";
import type { Segment } from "../convert/composition.ts";
import { explainAnomalies } from "../explain/anomaly.ts";
import { explainTraces, type ExplanationDetail } from "../explain/explain.ts";
import { searchAndConfirm } from "../search/searchAndConfirm.ts";
import type { SearchOptions, SearchSession } from "../search/runSearch.ts";
import type { BatchResult, SegmentResult } from "../search/segmentResult.ts";
import type { Witness } from "../search/witness.ts";
import type { TraceSource } from "../assemble/traceSource.ts";
import type { CostMeter } from "../decide/validationResult.ts";
import { createTraceAccumulator, type TraceOutcome, type TraceAccumulator } from "../decide/traceOutcome.ts";
import { completeVocabulary } from "../matcher/vocabulary.ts";
import { explainStuck } from "./explainStuck.ts";

/** A stream of traces to validate, with their total size. */
interface TraceStream {
  readonly sources: AsyncIterator<TraceSource>;
  readonly bytes: number;
  /** Called with each verdict as soon as it is known, along with the result for the trace's last segment. */
  readonly onVerdict: (source: TraceSource, outcome: TraceOutcome, lastSegment: SegmentResult) => void;
}

export interface BatchSession
  extends
    Pick<SearchSession, "search" | "everyOrder" | "triesOtherOrder" | "coverage" | "vocabulary">,
    EvaluatorSession {
  /** Called for each conforming run. */
  readonly onWitness?: ((witness: Witness) => void) | undefined;
  /** Whether to search for the likely causes of divergences. Defaults to true. */
  readonly includeLikelyCauses?: boolean;
  /** How thoroughly to explain divergences. Defaults to `all`. */
  readonly reasons?: ExplanationDetail;
  /** Selects the mismatches to explain. Defaults to all. */
  readonly explains?: (result: SegmentResult) => boolean;
  /** If present, counts and mismatches are reported as progress. See `showProgress` in validateTraces.ts. */
  readonly counter?: TraceCounter | undefined;
  /** Once this returns true, no further batch begins, and the remaining traces get no verdict. */
  readonly hasEnded?: (() => boolean) | undefined;
}

/** The progress of a whole check, which may consist of several passes over different traces. */
export interface TraceCounter {
  validated: number;
  total: number;
}

/**
 * Validates traces with TLC while they are still being read, with up to `jobs` concurrent TLC runs. Each TLC
 * run gets a batch of traces with the same constants, and long traces are split into segments. The returned
 * warnings point out unlogged information that made the search slow.
 */
export const validateBatches = async (
  { sources, bytes, onVerdict }: TraceStream,
  spec: DeclaredSpec,
  session: BatchSession & { readonly meter: CostMeter },
): Promise<{ readonly problems: readonly Problem[]; readonly warnings: readonly Problem[] }> => {
  const limits = batchLimits(bytes, session);
  const batcher = createBatcher(sources, spec, limits);
  const accumulators = new Map<TraceSource, TraceAccumulator>();
  const postponed = new WeakSet<Segment>();
  const [problems, slowWarnings]: [Problem[], Problem[]] = [[], []];
  let batchCount = 0;
  const recordResult = (trace: PendingTrace, segmentResult: SegmentResult): void => {
    const { source } = trace;
    // The search keeps all states of a segment in memory, so shorter segments may succeed for a trace with
    // many states.
    const mayShorten =
      segmentResult.doubt?.cause === "memory" &&
      source.order === undefined &&
      session.onWitness === undefined;
    if (mayShorten && batcher.shorten(segmentResult.input, trace)) return;
    const accumulator = accumulators.get(source) ?? createTraceAccumulator(source, spec, session.coverage);
    accumulators.set(source, accumulator);
    accumulator.add(segmentResult);
    if (segmentResult.slowSearchWarning !== undefined) slowWarnings.push(segmentResult.slowSearchWarning);
    if (segmentResult.outcome === "accepted" && segmentResult.trace.hasNextSegment === true) {
      batcher.resume(trace, segmentResult.finalStates);
      return;
    }
    accumulators.delete(source);
    const outcome = accumulator.outcome();
    if (outcome.report.verdict === "conforms") session.onWitness?.(toWitness(source, segmentResult));
    onVerdict(source, outcome, segmentResult);
  };
  const validate = async (batch: Batch): Promise<void> => {
    batchCount += 1;
    if (batchCount === 2 && bytes > limits.maxBytes) limitHeapGrowth();
    const runDir = path.join(session.runDir, `batch-${batchCount}`);
    const unresolved = new Map(batch);
    const handleResult = (segmentResult: SegmentResult): void => {
      const trace = unresolved.get(segmentResult.input);
      if (unresolved.delete(segmentResult.input) && trace !== undefined) recordResult(trace, segmentResult);
    };
    const segments = [...unresolved.keys()];
    const isLong = segments.some((segment) => postponed.has(segment));
    const batchSession = { ...session, runDir, isLong, onAccepted: handleResult };
    const result = await validateBatch(segments, spec, batchSession);
    session.meter.runs += result.runs;
    problems.push(...result.problems);
    for (const segmentResult of result.results) handleResult(segmentResult);
    for (const segment of result.deferred) {
      const trace = unresolved.get(segment);
      if (trace !== undefined) batcher.postpone(segment, trace);
      postponed.add(segment);
    }
    if (session.counter !== undefined)
      session.progress(formatProgress(session.counter, accumulators, result.deferred));
  };
  const take = async () => (session.hasEnded?.() === true ? null : batcher.take());
  await forEachBatch(take, Math.max(1, session.jobs), validate);
  const warnings = (session.reasons ?? "all") === "all" ? slowWarnings.slice(0, MAX_SLOW_WARNINGS) : [];
  return { problems, warnings };
};

const toWitness = (
  { file, header, mapping }: TraceSource,
  { witness = [], nameOrder }: SegmentResult,
): Witness => ({
  file,
  header,
  steps: witness,
  nameOrder,
  mappings: mapping?.changes,
});

/** The maximum number of traces that get a slow-search warning (INC071). */
const MAX_SLOW_WARNINGS = 3;

const batchLimits = (bytes: number, { jobs, memoryMiB, onWitness }: BatchSession) => ({
  // A witness is a single behaviour, so its trace is not split into segments.
  maxBytes: onWitness ? Infinity : Math.max(32, memoryMiB) * thresholds.batchBytesPerMiB,
  maxSteps: onWitness ? Infinity : thresholds.segmentEvents,
  bytesPerJob: Math.min(
    thresholds.maxBatchBytes,
    Math.max(thresholds.minBatchBytes, Math.ceil(bytes / jobs)),
  ),
});

/** About the time until a new JVM searches at full speed. */
const JVM_START_MS = 1000;

/**
 * Validates up to `jobs` batches concurrently. If no batch is available, waits for the running ones, which
 * may queue more segments.
 *
 * Each further concurrent batch needs another JVM, whose start costs more than it saves if the search is about as fast
 * as the reading. A batch therefore first waits for a running one, for as long as it took to read it.
 */
const forEachBatch = async (
  take: Batcher["take"],
  jobs: number,
  validate: (batch: Batch) => Promise<void>,
) => {
  const running = new Set<Promise<unknown>>();
  let mostRunning = 1;
  for (;;) {
    // Take a snapshot, because a batch may finish and queue more work while `take` is reading.
    const inFlight = [...running];
    const start = performance.now();
    const batch = inFlight.length < jobs ? await take() : null;
    if (batch === null && inFlight.length === 0) return;
    if (batch === null) await Promise.race(inFlight);
    else {
      const patience = Math.min(performance.now() - start, JVM_START_MS);
      if (running.size >= mostRunning)
        await Promise.race([...running, setTimeout(patience, undefined, { ref: false })]);
      const run: Promise<unknown> = validate(batch).then(() => running.delete(run));
      // A failed batch stays in the set, so that `Promise.race` rethrows its error.
      run.catch(() => undefined);
      mostRunning = Math.max(mostRunning, running.add(run).size);
    }
  }
};

const formatProgress = (
  { validated, total }: TraceCounter,
  unfinishedTraces: ReadonlyMap<TraceSource, TraceAccumulator>,
  postponed: readonly Segment[],
): string =>
  [
    `validated ${validated} of ${pluralize(total, "trace")}`,
    ...[...unfinishedTraces].map(
      ([{ events }, { matched }]) => `, ${matched()} of ${events} events of the next trace`,
    ),
    postponed.length === 0
      ? ""
      : `; postponed until after the others because they are much harder: ${postponed.map(({ file }) => file).join(", ")}`,
  ].join("");

interface SingleBatchSession extends BatchSession, Pick<SearchOptions, "isLong"> {
  /** Called with each accepted segment immediately, before the rejected ones are explained. */
  readonly onAccepted?: (segmentResult: SegmentResult) => void;
}

/**
 * Searches the segments of a batch and explains those that did not match. If there are problems, some
 * segments have no result.
 */
export const validateBatch = (
  segments: readonly Segment[],
  spec: DeclaredSpec,
  session: SingleBatchSession,
): Promise<BatchResult> => withEvaluatorPool(session, (pooled) => searchAndExplain(segments, spec, pooled));

const searchAndExplain = async (
  segments: readonly Segment[],
  spec: DeclaredSpec,
  { onAccepted, onWitness, ...options }: SingleBatchSession,
): Promise<BatchResult> => {
  const refusals: Problem[] = [];
  const session = {
    ...options,
    vocabulary: completeVocabulary(segments, spec, options.vocabulary),
    wantsWitness: onWitness !== undefined,
  };
  const searchResult = await searchAndConfirm(segments, spec, session);
  const { results } = searchResult;
  for (const result of results) if (result.outcome === "accepted") onAccepted?.(result);
  const unmatched = results
    .filter(
      ({ outcome, unmet }) => session.reasons !== "conforms" && unmet === undefined && outcome === "rejected",
    )
    .filter(session.explains ?? (() => true));
  // Explaining takes about as long as the search, so report the verdict first.
  if (session.counter !== undefined && (session.reasons ?? "all") === "all")
    for (const result of unmatched.filter(isUnexpectedMismatch).slice(0, MAX_EARLY_MISMATCH_REPORTS))
      session.progress(`${formatMismatch(result)}; looking for the reason`);
  const explaining = { ...session, onRefusal: (problem: Problem) => refusals.push(problem) };
  const explanations =
    unmatched.length === 0
      ? undefined
      : await explainAnomalies(unmatched, await explainTraces(unmatched, spec, explaining), spec, explaining);
  const stuck = await explainStuck(results, spec, explaining);
  const explained = new Map(
    [...(explanations?.explained ?? []), ...stuck.explained].map((result) => [result.input, result]),
  );
  const runs = searchResult.runs + (explanations?.runs ?? 0) + stuck.runs;
  const withExplanation = (result: SegmentResult): SegmentResult => ({
    ...result,
    ...explained.get(result.input),
    hitSilentBound: result.hitSilentBound,
  });
  const problems = [...searchResult.problems, ...refusals];
  return { ...searchResult, results: results.map(withExplanation), runs, problems };
};

/** The maximum number of mismatches reported as progress while their explanations are being computed. */
const MAX_EARLY_MISMATCH_REPORTS = 3;

/** Excludes searches that did not run to their end, and negative traces, which are meant to diverge. */
const isUnexpectedMismatch = ({ outcome, hitSilentBound, trace }: SegmentResult): boolean =>
  outcome === "rejected" && !hitSilentBound && trace.header.expect === undefined;

const formatMismatch = ({ trace, matched }: SegmentResult): string => {
  const event = trace.events[Math.max(0, matched)];
  return `${event?.file ?? trace.file}:${event?.line ?? 1} does not match the spec`;
};
