import type { EdgeCover } from "./graph/cover.ts";
import { atEdge, type StateGraph, labelOf } from "./graph/stateGraph.ts";
import type { Shard } from "../common/shard.ts";
import type { Problem } from "../../traces/problem.ts";
import type { ReplayDriver } from "./driver.ts";
import { earlyEndProblem } from "./earlyEnd.ts";
import { needsWalks, reproduceFailures, type ReportedGroup } from "./failures.ts";
import { createFailureGroups, type FailureGroups } from "./failureGroups.ts";
import { loadPoint, type ReplayEngine } from "./checkStep.ts";
import { NegativeTester } from "./negativeTests.ts";
import { runTestPathsTask, type CoverResult } from "./runTestPaths.ts";
import { runWalksAfterCover, type WalksRequest } from "./random/walksAfterCover.ts";
import { lateFailureReasons } from "./reproduce.ts";
import { buildReplayReport, type ReplayShardResult } from "./shardResult.ts";
import type { ReplayReport, UnobservedReport } from "./replayReport.ts";
import { createSample, type Sample } from "./sample.ts";
import { runToCompletion, runUntilAborted, type PausableTask } from "./pausableTask.ts";
import { incrementCount, type Finding } from "./testPath.ts";
import { throttleProgress } from "../common/throttleProgress.ts";
import { pluralize } from "../common/text.ts";
import { isStopRequested } from "../tlc/signalWatchdog.ts";

export interface ReplayOptions {
  /** The seed that determines the random walks and the sample of disabled steps (default: 1). */
  readonly seed?: number;
  /** The fraction of disabled steps to test (default: all, up to 3 million). */
  readonly negative?: number | undefined;
  /** The number of steps in the random walks after the cover, or 0 for none (default: `defaultWalkSteps`). */
  readonly walkSteps?: number | undefined;
  /** Returns the command that replays a path (see `pathText`), or the whole replay if the path is null. */
  readonly commandFor?: (path: string | null) => string | null;
  /** This machine's shard of the negative tests (default: all of them). */
  readonly shard?: Shard | undefined;
  /** Receives the shard's results, to be combined with those of the other shards. */
  readonly onShardResult?: ((result: ReplayShardResult) => void) | undefined;
  /** Aborts the replay. `replayWith` never pauses, so it notices only Ctrl-C and SIGTERM. */
  readonly signal?: AbortSignal | undefined;
  /** Called every few seconds with the progress of the replay. */
  readonly progress?: ((text: string) => void) | undefined;
}

export interface ReplayRequest extends ReplayOptions {
  readonly graph: StateGraph;
  readonly cover: EdgeCover;
}

/**
 * Runs model-based tests of an implementation against a state graph. Every edge must lead to the spec's next
 * state, every disabled step must be rejected, and every known deviation must occur. Random walks follow.
 */
export const replayGraph = <World>(
  graph: StateGraph,
  cover: EdgeCover,
  driver: ReplayDriver<World>,
): ReplayReport => replayWith({ graph, cover }, driver);

/** Replays a graph with options for sampling and reporting. */
export const replayWith = <World>(request: ReplayRequest, driver: ReplayDriver<World>): ReplayReport =>
  finishReport(request, runToCompletion(replayTask(request, driver), request.signal));

/**
 * Replays a graph until it finishes or is aborted, and reports the results so far. With the default
 * `runTask`, the driver must have a timeout.
 */
export const replayUntilStopped = async <World>(
  request: ReplayRequest & { readonly signal: AbortSignal },
  driver: ReplayDriver<World>,
  runTask = runUntilAborted,
): Promise<ReplayReport> => finishReport(request, await runTask(replayTask(request, driver), request.signal));

const finishReport = (request: ReplayRequest, result: ReplayShardResult): ReplayReport => {
  request.onShardResult?.(result);
  return buildReplayReport(result, request.shard);
};

function* replayTask<World>(
  request: ReplayRequest,
  driver: ReplayDriver<World>,
): PausableTask<ReplayShardResult> {
  const { graph, cover, seed = 1, negative, commandFor = () => null, onShardResult, signal } = request;
  const started = performance.now();
  const engine = { graph, driver };
  driver.expectStates?.(graph);
  const sample = createSample(graph, negative, seed);
  const groups = createFailureGroups(graph);
  const { coverResult, negativeTester, endReason } = yield* runAllTests(engine, request, sample, groups);
  // After an interrupt, only a short time is spent on shrinking.
  const deadline = isStopRequested(signal) ? performance.now() + SHRINK_AFTER_ABORT_MS : Infinity;
  const reportedGroups = reproduceFailures(engine, groups, {
    seed,
    commandFor,
    deadline,
    isSharded: onShardResult !== undefined,
  });
  const { checked, ignored, exempt, excused, undecided } = negativeTester.counts;
  const result = {
    edges: {
      states: graph.states,
      edges: graph.edges,
      edgesCovered: coverResult.covered,
      ...summarizeUntested(graph),
      tests: cover.tests.length,
      steps: cover.steps,
      performed: coverResult.performed,
      actions: actionCounts(graph, coverResult),
      compared: coverResult.compared,
      unobserved: summarizeUnobserved(engine, coverResult),
      seed,
      isWhole: graph.isUnexplored === undefined,
      pairs: sample.pairs,
      rate: sample.rate,
      deviations: summarizeDeviations(driver, coverResult),
      ...(driver.load === undefined && coverResult.excused.size > 0 && { endsAtDeviations: true as const }),
      kinds: reportedGroups.filter(({ isForbidden }) => !isForbidden),
      failures: groups.totals.edges,
      again: commandFor(null),
    },
    forbidden: {
      checked,
      missed: negativeTester.missed,
      ignored,
      exempt: Object.fromEntries(exempt),
      excused: driver.deviations.map((deviation) => excused.get(deviation) ?? 0),
      kinds: reportedGroups.filter(({ isForbidden }) => isForbidden),
      failures: groups.totals.disabledSteps,
    },
    ...(undecided + coverResult.undecided > 0 && { hasHiddenChoices: true as const }),
    ...(endReason && { ended: endReason }),
  };
  const { isUncertain } = coverResult;
  const walks = endReason ? {} : yield* walksTask(engine, request, { sample, isUncertain }, reportedGroups);
  return { ...result, ...walks, durationMs: Math.round(performance.now() - started) };
}

/** Runs the random walks. After failures in the cover, they count only if they find a reproducible one. */
function* walksTask<World>(
  engine: ReplayEngine<World>,
  { graph, walkSteps: steps, seed = 1, shard, commandFor = () => null }: ReplayRequest,
  rules: Pick<WalksRequest, "sample" | "isUncertain">,
  groups: readonly ReportedGroup[],
): PausableTask<Pick<ReplayShardResult, "walks" | "ended">> {
  if (steps === 0 || graph.edges === 0 || (shard?.index ?? 1) !== 1 || !needsWalks(groups)) return {};
  const hasFailures = groups.length > 0;
  try {
    const walks = yield* runWalksAfterCover(engine, { ...rules, steps, seed }, commandFor);
    return hasFailures && (walks.failure === null || walks.failure.passesAlone) ? {} : { walks };
  } catch (error) {
    return { ended: earlyEndProblem(error, hasFailures) };
  }
}

const SHRINK_AFTER_ABORT_MS = 2000;

/** Tests every edge and the disabled steps of every state, and adds all differences to `groups`. */
function* runAllTests<World>(
  engine: ReplayEngine<World>,
  request: ReplayRequest,
  sample: Sample,
  groups: FailureGroups,
) {
  const countProgress = createProgressCounter(request);
  const negativeTester = new NegativeTester(engine, sample, groups.add, request.shard);
  let endReason: Problem | undefined;
  const onError = (error: unknown): void => {
    endReason = earlyEndProblem(error, groups.totals.edges + groups.totals.disabledSteps > 0);
  };
  const coverResult = yield* runTestPathsTask(engine, request.cover, {
    onVisit: (point) => {
      negativeTester.testState(point);
      countProgress("state");
    },
    onFinding: (finding) => {
      groups.add(finding, negativeTester.nextSequenceNumber());
      countProgress("difference");
    },
    predictDisabled: () => negativeTester.predict(),
    onError,
  });
  try {
    if (endReason === undefined) yield* testUnvisitedStates(engine, coverResult, negativeTester);
    const lateFailure = endReason === undefined ? lateFinding(engine) : null;
    if (lateFailure !== null) groups.add(lateFailure, negativeTester.nextSequenceNumber());
  } catch (error) {
    onError(error);
  }
  return { coverResult, negativeTester, endReason };
}

/** Returns a finding for a failure after the last response, which cannot be attributed to a step. */
const lateFinding = <World>(engine: ReplayEngine<World>): Finding | null => {
  const [state] = engine.graph.initial;
  const reasons = lateFailureReasons(engine);
  if (state === undefined || reasons.length === 0) return null;
  return { state, edge: null, disabledStep: null, reasons, trail: state };
};

/** Creates a function that counts states and differences and reports progress every few seconds. */
const createProgressCounter = ({ graph, progress }: ReplayRequest) => {
  const counts = { state: 0, difference: 0 };
  const report = throttleProgress((text) => progress?.(text));
  return (kind: keyof typeof counts): void => {
    counts[kind] += 1;
    report(() => {
      const { state, difference } = counts;
      const differences = difference === 0 ? "" : `, ${pluralize(difference, "difference")}`;
      return `replay: ${state} of ${pluralize(graph.states, "state")}${differences}`;
    });
  };
};

/** Runs the negative tests of the states that no test path reached, if the driver can load them. */
function* testUnvisitedStates<World>(
  engine: ReplayEngine<World>,
  coverResult: CoverResult,
  negativeTester: NegativeTester<World>,
): PausableTask<void> {
  for (let state = 0; state < engine.graph.states; state += 1) {
    if (coverResult.isVisited(state)) continue;
    const point = loadPoint(engine, state, state);
    if (point === null) {
      negativeTester.skipState(state);
      continue;
    }
    negativeTester.testState(point);
    yield;
  }
}

const summarizeUntested = (graph: StateGraph): Pick<ReplayReport, "outside" | "fromState"> => {
  let outside = 0;
  for (let state = 0; state < graph.states; state += 1) outside += graph.cutLabels(state).length;
  const fromState = [...new Set(graph.chosenSteps?.steps.map(({ action }) => action))];
  return { ...(outside > 0 && { outside }), ...(fromState.length > 0 && { fromState }) };
};

const summarizeDeviations = <World>({ deviations }: ReplayDriver<World>, { excused }: CoverResult) =>
  deviations.map((deviation) => {
    const { id, reason, where, allows } = deviation;
    return { id, reason, where, edges: excused.get(deviation) ?? 0, allows: allows !== undefined };
  });

const summarizeUnobserved = <World>(
  { graph, driver }: ReplayEngine<World>,
  { unobserved }: CoverResult,
): UnobservedReport => {
  const actions = new Map<string, number>();
  for (const edge of unobserved) incrementCount(actions, labelOf(graph, atEdge(graph.label, edge)).action);
  const chosen = [...actions].filter(([action]) => driver.chooses?.has(action) === true);
  return {
    edges: unobserved.length,
    chosen: chosen.reduce((sum, [, edges]) => sum + edges, 0),
    actions: Object.fromEntries(actions),
  };
};

const actionCounts = (graph: StateGraph, { isCovered }: CoverResult): ReplayReport["actions"] => {
  const counts = new Map(graph.labels.map(({ action }) => [action, { edges: 0, covered: 0 }]));
  for (let edge = 0; edge < graph.edges; edge += 1) {
    const count = counts.get(labelOf(graph, atEdge(graph.label, edge)).action);
    if (count === undefined) continue;
    count.edges += 1;
    if (isCovered(edge)) count.covered += 1;
  }
  return Object.fromEntries(counts);
};
