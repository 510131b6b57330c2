import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import type { Divergence } from "../checkReport.ts";
import { validatedPartOf, type ValidatedPart } from "../assemble/leadIn.ts";
import { encodeForSaving, validateBeforeSaving } from "../storedTrace.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import { expandTrace } from "../convert/composition.ts";
import { completeVocabulary, loggedVocabulary, type Vocabulary } from "../matcher/vocabulary.ts";
import { createCostMeter } from "../decide/validationResult.ts";
import type { RunSession } from "../validateTraces.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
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
import { openRuns, type NamedRuns } from "../openRuns.ts";
import { withOrder } from "../assemble/mergedRuns.ts";
import { toSequentialTrace } from "../../../traces/ordering/sequentialTrace.ts";
import { hasOperations } from "../../../traces/ordering/times.ts";

export interface ShrinkOptions {
  readonly session: RunSession;
  /** The file for the shrunk trace, and the function that writes it. */
  readonly output: { readonly file: string; readonly write: (text: string) => Promise<Problem | null> };
}

/** Searches for the shortest trace that diverges for the same reason as the first diverging run of the input. */
export const shrink = (input: NamedRuns, spec: DeclaredSpec, options: ShrinkOptions): Promise<ShrinkReport> =>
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
  const trace = run && validatedPartOf(run.trace, spec);
  let result = EMPTY_RESULT;
  if (divergence?.unmet) result = notShrunk(file, "removing an event could itself leave an obligation unmet");
  else if (trace?.events.length === 0) result = notShrunk(file, "it has no events after its start");
  else if (run && trace && divergence) {
    // With the names of the original, the module that has validated it also serves all candidates.
    const segment = expandTrace(trace.leadIn ? trace : run.logged, spec);
    const vocabulary = completeVocabulary([segment], spec, session.vocabulary);
    const isHistory = isShrunkAsHistory(run.logged, spec);
    const shrinkRun = isHistory
      ? shrinkOperations
      : run.logged.order && !trace.leadIn
        ? shrinkInterleaving
        : shrinkDiverging;
    // The file of a shrunk trace has only events, so no candidate may diverge because its log goes on.
    const original = { trace: isHistory ? run.logged : { ...trace, logEnd: undefined }, divergence };
    result = await shrinkRun(original, spec, { ...session, vocabulary }, options.output);
  }
  return {
    command: "shrink",
    verdict: report.verdict,
    original: trace && divergence ? { file, ...sizeOfTrace({ trace }), divergence } : null,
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

/** The events of a shorter path may log all variables. */
const allVariables = (spec: DeclaredSpec): Vocabulary => ({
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

const shrinkOperations: typeof shrinkDiverging = async (original, spec, session, output) => {
  const history = withOrder(original.trace, spec, hasOperations);
  if (!history.ok) return { ...EMPTY_RESULT, errors: history.problems };
  const trace = await shrinkHistory(history.value, spec, session);
  if (trace === null)
    return notShrunk(original.trace.file, "the conflicting operations were not found within the limits");
  const claims = { minimalEvents: false, minimalFacts: false, shortestWay: null };
  const saved = await saveShrunk({ source: original.trace.file, trace, claims }, spec, session, output);
  return { ...saved, steps: saved.shrunk ? [{ step: "operations", ...sizeOfTrace({ trace }) }] : [] };
};

type Minimality = Pick<ShrunkTraceSummary, "minimalEvents" | "minimalFacts" | "shortestWay">;

interface Shrunk {
  /** The name of the original run. */
  readonly source: string;
  readonly trace: ValidatedPart;
  readonly claims: Minimality;
  /** Its divergence in memory, if it has been validated. */
  readonly divergence?: Divergence;
}

/** Writes a trace if its file diverges for the same reason. After an interruption, it is written unconfirmed. */
const saveShrunk = async (
  { source, trace, claims, divergence: expected }: Shrunk,
  spec: DeclaredSpec,
  session: ShrinkContext["session"],
  { file, write }: ShrinkOptions["output"],
): Promise<ShrinkResult> => {
  const text = encodeForSaving(trace, spec);
  const runDir = path.join(session.runDir, "proof");
  const report = isAborted(session)
    ? null
    : await validateBeforeSaving({ file, text }, spec, { ...session, runDir });
  const { traces = [], errors = [], tlc } = report ?? {};
  session.total.runs += tlc?.runs ?? 0;
  const actual = traces[0]?.divergence;
  const checkedAgain = actual !== undefined && hasSameReason(actual, expected ?? actual);
  const divergence = checkedAgain ? actual : isAborted(session) ? expected : undefined;
  if (divergence === undefined)
    return {
      ...notShrunk(source, "as a file, the result was not confirmed to diverge in the same way"),
      errors,
    };
  const problem = await write(text);
  if (problem !== null) return { ...EMPTY_RESULT, errors: [problem] };
  return {
    shrunk: { file, ...sizeOfTrace({ trace }), ...claims, divergence, checkedAgain },
    steps: [],
    errors,
  };
};

/** Fixes the order with the longest matching prefix. Otherwise removing an event would change how far others can move. */
const shrinkInterleaving: typeof shrinkDiverging = async (original, spec, session, output) => {
  const trace = toSequentialTrace(original.trace, spec.declarations.skew);
  const { traces, errors } = await validateInDirectory("order", [trace], spec, session);
  const divergence = traces[0]?.divergence;
  if (divergence !== undefined) return shrinkDiverging({ trace, divergence }, spec, session, output);
  return { ...notShrunk(trace.file, "its longest matching order was not confirmed to diverge"), errors };
};

const shrinkDiverging = async (
  original: DivergingTrace,
  spec: DeclaredSpec,
  session: ShrinkContext["session"],
  output: ShrinkOptions["output"],
): Promise<ShrinkResult> => {
  const validate = createCandidateValidator(original.divergence, spec, session, original.trace.leadIn);
  const best = createBestTrace(original, await truncateAtDivergence(original), session.progress);
  const context: ShrinkContext = { best, validate, spec, session };
  await dropNodes(context);
  const claims = await shrinkToFixedPoint(context);
  const saved = await saveShrunk(
    { ...best.get(), source: original.trace.file, claims },
    spec,
    session,
    output,
  );
  return { ...saved, steps: best.steps };
};

/**
 * The search for a shorter path removes steps far more cheaply than candidates can. After it, the other phases mostly
 * confirm minimality, which takes quadratic time.
 */
const EVENT_BUDGET_AFTER_PATH = 12_000;

/**
 * Runs the shrinking phases until they reach a fixed point. Events with fewer facts allow more paths, so
 * other events may become unnecessary and shorter paths may appear. The loop terminates because each
 * iteration makes the trace smaller.
 */
const shrinkToFixedPoint = async (unlimited: ShrinkContext): Promise<Minimality> => {
  const { best } = unlimited;
  let searched = best.get();
  let search = await tryShorterPath(unlimited);
  const context = { ...unlimited, eventBudget: search.isShortened ? EVENT_BUDGET_AFTER_PATH : undefined };
  for (;;) {
    const { length } = best.get().trace.events;
    const claims = await dropEventsAndFacts(context);
    const reduced = best.get();
    const isChanged = haveDifferentEnds(searched, reduced);
    // A search that has reached its limits would do so again, unless the trace has become much shorter.
    if (isChanged && (search.isExhausted || 2 * reduced.trace.events.length <= length))
      [searched, search] = [reduced, await tryShorterPath(context)];
    // After an interruption, the next iteration changes nothing and claims nothing.
    if (best.get() === reduced)
      return { ...claims, shortestWay: (search.isShortest && !haveDifferentEnds(searched, reduced)) || null };
  }
};

const dropEventsAndFacts = async (context: ShrinkContext): Promise<Omit<Minimality, "shortestWay">> => {
  const { best } = context;
  await dropLoops(context);
  let minimalEvents = await dropEvents(context);
  for (;;) {
    const withFacts = best.get();
    const minimalFacts = await dropFacts(context);
    const withEvents = best.get();
    if (withEvents !== withFacts) minimalEvents = await dropEvents(context);
    if (best.get() === withEvents) return { minimalEvents, minimalFacts };
  }
};

const haveDifferentEnds = (left: DivergingTrace, right: DivergingTrace): boolean =>
  left.trace.events.length !== right.trace.events.length ||
  left.divergence.frontierStates !== right.divergence.frontierStates ||
  JSON.stringify(left.divergence.frontier) !== JSON.stringify(right.divergence.frontier);
