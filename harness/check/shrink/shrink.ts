import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import { expandTrace } from "../input/composition.ts";
import { completeVocabulary, loggedVocabulary, type Vocabulary } from "../module/vocabulary.ts";
import { createCostMeter } from "../result/validationResult.ts";
import type { RunSession } from "../validateTraces.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import {
  validateInDirectory,
  createCandidateValidator,
  isAborted,
  hasSameReason,
  truncateAtDivergence,
  type DivergingTrace,
} from "./candidates.ts";
import {
  createBestTrace,
  dropLoops,
  dropEvents,
  dropFacts,
  dropNodes,
  sizeOfTrace,
  tryShorterPath,
  type ShrinkContext,
  type ShrinkReport,
  type ShrunkTraceSummary,
} from "./phases.ts";
import { isShrunkAsHistory, shrinkHistory } from "./shrinkHistory.ts";
import { openRuns, type RunInput } from "../openRuns.ts";
import { withOrder } from "../input/mergedRuns.ts";
import { toSequentialTrace } from "../../../traces/ordering/sequentialTrace.ts";
import { hasOperations } from "../../../traces/ordering/times.ts";

export interface ShrinkOptions {
  readonly session: RunSession;
  /** Writes the shrunk trace and returns its path. */
  readonly write: (trace: Trace) => Promise<string | Problem>;
}

/** Searches for the shortest trace that diverges for the same reason as the first diverging run of the input. */
export const shrink = (input: RunInput, spec: LoadedSpec, options: ShrinkOptions): Promise<ShrinkReport> =>
  withEvaluatorPool(options.session, (session) => shrinkInPool(input, spec, { ...options, session }));

const shrinkInPool: typeof shrink = async (input, loadedSpec, options) => {
  const total = createCostMeter();
  const session = { ...options.session, total, vocabulary: allVariables(loadedSpec) };
  const runDir = path.join(session.runDir, "original");
  const { spec, report, runs } = await openRuns(input, loadedSpec, {
    ...session,
    runDir,
    includeLikelyCauses: false,
  });
  total.runs += report.tlc.runs;
  const run = runs.find((candidate) => candidate.report.verdict === "diverges");
  const { file = "", divergence } = run?.report ?? {};
  let result = EMPTY_RESULT;
  if (divergence?.unmet) result = notShrunk(file, "removing an event could itself leave an obligation unmet");
  else if (run && divergence) {
    // With the names of the original, the module that has validated it also serves all candidates.
    const segment = expandTrace(run.logged, spec);
    const vocabulary = completeVocabulary([segment], spec, session.vocabulary);
    const isHistory = isShrunkAsHistory(run.logged, spec);
    const shrinkRun = isHistory ? shrinkOperations : run.logged.order ? shrinkInterleaving : shrinkDiverging;
    const original = { trace: isHistory ? run.logged : run.trace, divergence };
    result = await shrinkRun(original, spec, { ...session, vocabulary }, options.write);
  }
  return {
    command: "shrink",
    verdict: report.verdict,
    original: run && divergence ? { file, ...sizeOfTrace(run), divergence } : null,
    shrunk: result.shrunk,
    steps: result.steps,
    errors: [...report.errors, ...result.errors],
    durationMs: Math.round(performance.now() - total.started),
    interrupted: isAborted(session),
    warnings: [...report.warnings, ...(result.warnings ?? [])],
    tlc: { version: report.tlc.version, runs: total.runs },
    spec: report.spec,
    runDir: session.runDir,
  };
};

/** The events of a shorter path log all variables. */
const allVariables = (spec: LoadedSpec): Vocabulary => ({
  ...loggedVocabulary([], spec),
  variables: spec.model.variables.map(({ name }) => name),
});

type ShrinkResult = Pick<ShrinkReport, "shrunk" | "steps" | "errors"> &
  Partial<Pick<ShrinkReport, "warnings">>;

const EMPTY_RESULT: ShrinkResult = { shrunk: null, steps: [], errors: [] };

const notShrunk = (file: string, reason: string): ShrinkResult => ({
  ...EMPTY_RESULT,
  warnings: [{ code: "INC072", file, message: `the trace was not shrunk: ${reason}` }],
});

const shrinkOperations: typeof shrinkDiverging = async (original, spec, session, write) => {
  const history = withOrder(original.trace, spec, hasOperations);
  if (!history.ok) return { ...EMPTY_RESULT, errors: history.problems };
  const trace = await shrinkHistory(history.value, spec, session);
  if (trace === null)
    return notShrunk(original.trace.file, "the conflicting operations were not found within the limits");
  const file = await write(trace);
  if (typeof file !== "string") return { ...EMPTY_RESULT, errors: [file] };
  const { traces, errors } = await validateInDirectory("proof", [file], spec, session);
  const divergence = traces[0]?.divergence;
  if (divergence === undefined)
    return { ...notShrunk(original.trace.file, `${file} was not confirmed to diverge`), errors };
  const size = sizeOfTrace({ trace });
  const claims = { checkedAgain: true, minimalEvents: false, minimalFacts: false, shortestWay: null };
  return {
    shrunk: { file, ...size, ...claims, divergence },
    steps: [{ step: "operations", ...size }],
    errors,
  };
};

/** Fixes the order with the longest matching prefix. Otherwise removing an event would change how far others can move. */
const shrinkInterleaving: typeof shrinkDiverging = async (original, spec, session, write) => {
  const trace = toSequentialTrace(original.trace, spec.declarations?.skew);
  const { traces, errors } = await validateInDirectory("order", [trace], spec, session);
  const divergence = traces[0]?.divergence;
  if (divergence !== undefined) return shrinkDiverging({ trace, divergence }, spec, session, write);
  return { ...notShrunk(trace.file, "its longest matching order was not confirmed to diverge"), errors };
};

const shrinkDiverging = async (
  original: DivergingTrace,
  spec: LoadedSpec,
  session: ShrinkContext["session"],
  write: ShrinkOptions["write"],
): Promise<ShrinkResult> => {
  const validate = createCandidateValidator(original.divergence, spec, session);
  const best = createBestTrace(original, await truncateAtDivergence(original), session.progress);
  const context: ShrinkContext = { best, validate, spec, session };
  await dropNodes(context);
  const minimality = await shrinkToFixedPoint(context);
  const smallest = best.get();
  const file = await write(smallest.trace);
  if (typeof file !== "string") return { shrunk: null, steps: best.steps, errors: [file] };
  // Confirm the result by reading the written file and validating it on its own.
  const confirmation = isAborted(session) ? null : await validateInDirectory("proof", [file], spec, session);
  const divergence = confirmation?.traces[0]?.divergence;
  const isSame = divergence !== undefined && hasSameReason(divergence, original.divergence);
  if (!isSame && !isAborted(session))
    throw new Error(`the shrunk trace ${file} did not reproduce the divergence when it was checked again`);
  const confirmedFields = { divergence: isSame ? divergence : smallest.divergence, checkedAgain: isSame };
  const shrunk = { file, ...sizeOfTrace(smallest), ...minimality, ...confirmedFields };
  return { shrunk, steps: best.steps, errors: confirmation?.errors ?? [] };
};

/**
 * Runs the shrinking phases until they reach a fixed point. Events with fewer facts allow more paths, so
 * other events may become unnecessary and shorter paths may appear. The loop terminates because each
 * iteration removes events.
 */
const shrinkToFixedPoint = async (
  context: ShrinkContext,
): Promise<Pick<ShrunkTraceSummary, "minimalEvents" | "minimalFacts" | "shortestWay">> => {
  const { best, session } = context;
  for (;;) {
    await dropLoops(context);
    let minimalEvents = await dropEvents(context);
    let shorterPath = await tryShorterPath(context, minimalEvents);
    if (shorterPath === "found") continue;
    const previousBest = best.get();
    const minimalFacts = await dropFacts(context);
    if (best.get() !== previousBest) {
      minimalEvents = await dropEvents(context);
      if (haveDifferentFrontiers(previousBest, best.get()))
        shorterPath = await tryShorterPath(context, minimalEvents);
    }
    const isDone =
      shorterPath !== "found" && best.get().trace.events.length === previousBest.trace.events.length;
    if (isDone || isAborted(session))
      return { minimalEvents, minimalFacts, shortestWay: shorterPath === "none" ? true : null };
  }
};

const haveDifferentFrontiers = (left: DivergingTrace, right: DivergingTrace): boolean =>
  left.divergence.frontierStates !== right.divergence.frontierStates ||
  JSON.stringify(left.divergence.frontier) !== JSON.stringify(right.divergence.frontier);
