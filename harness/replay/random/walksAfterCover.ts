import type { ReplayEngine } from "../checkStep.ts";
import { createDisabledSteps } from "../disabledSteps.ts";
import { edgesFrom } from "../graph/stateGraph.ts";
import { describeFailure, pathText } from "../pathText.ts";
import type { PausableTask } from "../pausableTask.ts";
import type { ReplayFailure, WalksReport } from "../replayReport.ts";
import { lateFailureReasons } from "../reproduce.ts";
import { runPath, type CheckedStep } from "../runPath.ts";
import type { Sample } from "../sample.ts";
import { failedPathOf, type Finding } from "../testPath.ts";
import { mayDivert, shrinkWalk } from "./shrinkWalk.ts";
import { defaultWalkSteps } from "./walkSteps.ts";
import { planWalk, type WalkRules } from "./walkSource.ts";

// A cover reaches each state by few paths, so it misses bugs in state that the driver does not report, such as a
// counter that is not reset. Long random walks reach the same states with many different histories.

export interface WalksRequest {
  /** The number of requests to make, including starts and negative tests (default: `defaultWalkSteps`). */
  readonly steps: number | undefined;
  readonly seed: number;
  readonly sample: Sample;
  /** Returns whether the implementation may choose another outcome than an edge. No walk requests it. */
  readonly isUncertain: (edge: number) => boolean;
}

type CommandFor = (path: string | null) => string | null;

export interface WalksResult extends Pick<WalksReport, "count" | "steps"> {
  readonly failure: ReplayFailure | null;
}

/** The walks take turns among these lengths. Short ones help if a model cannot return to its first states. */
const LENGTHS = [1000, 500, 250, 125, 62, 31];

/** One step in five is a negative test. */
const NEGATIVE_RATES = { first: 1 / 5, further: 1 / 5 };

const MAX_SHRINK_STEPS = 100_000;

/** Runs random walks up to the first failure, and shrinks it. The driver may be unusable afterward. */
export function* runWalksAfterCover<World>(
  engine: ReplayEngine<World>,
  request: WalksRequest,
  commandFor: CommandFor,
): PausableTask<WalksResult> {
  const { finding, ...counts } = yield* findFailingWalk(engine, request);
  return { ...counts, failure: finding && toFailure(engine, finding, request.seed, commandFor) };
}

/** Runs random walks, and returns their first failure. */
export function* findFailingWalk<World>(engine: ReplayEngine<World>, request: WalksRequest) {
  const { graph, driver } = engine;
  const { seed, steps = defaultWalkSteps(graph, request.sample) } = request;
  const { rules, avoid } = createRules(engine, request);
  // After an unexpected outcome, the requests that were sent ahead force a repetition of the whole walk.
  const predict = driver.chooses?.size ? undefined : <T>(planned: T): T => planned;
  const counts = { count: 0, steps: 0 };
  let last: Finding | undefined;
  while (counts.steps < steps && (last?.reasons.length ?? 0) === 0) {
    const length = Math.min(LENGTHS[counts.count % LENGTHS.length] ?? 0, steps - counts.steps);
    const { start, source } = planWalk(graph, rules, { seed, number: counts.count, length });
    counts.count += 1;
    for (const step of runPath(engine, start, source, { mayDivert, predict })) {
      counts.steps += 1;
      last = step;
      if (step.reasons.length > 0) break;
      yield;
      if (endsWalk(step)) avoid(step);
      if (endsWalk(step) || counts.steps === steps) break;
    }
  }
  if (last?.reasons.length === 0) last = { ...last, reasons: lateFailureReasons(engine) };
  return { ...counts, finding: last?.reasons.length ? last : null };
}

/** Creates the rules of the walks. `avoid` excludes a step from later walks, so that they get further. */
const createRules = <World>({ graph }: ReplayEngine<World>, { sample, isUncertain }: WalksRequest) => {
  const disabledSteps = createDisabledSteps(graph);
  const avoided = { edges: new Set<number | null>(), labels: new Set<number | null>() };
  const rules: WalkRules = {
    edgesAt: (state) =>
      [...edgesFrom(graph, state)].filter((edge) => !isUncertain(edge) && !avoided.edges.has(edge)),
    disabledAt: (state) =>
      disabledSteps.at(state).filter((label) => sample.includes(state, label) && !avoided.labels.has(label)),
    negativeRates: NEGATIVE_RATES,
  };
  const avoid = ({ edge, disabledStep }: Finding): void => {
    avoided.edges.add(edge);
    avoided.labels.add(disabledStep);
  };
  return { rules, avoid };
};

/**
 * Returns whether a step that passed has left the implementation in another state than the walk expects. After a
 * disabled step, a stateful system could only return by repeating the whole walk.
 */
const endsWalk = <World>(step: CheckedStep<World>): boolean => {
  if (step.kind !== "disabled")
    return step.kind === "edge" && step.outcome.kind === "excused" && !step.next();
  return (
    !step.outcomes.some(({ kind }) => kind === "ignored") &&
    step.exchange.results.some((result) => result.kind === "taken" && result.world !== step.from.world)
  );
};

const toFailure = <World>(
  engine: ReplayEngine<World>,
  finding: Finding,
  seed: number,
  commandFor: CommandFor,
): ReplayFailure => {
  const { shortest, passesAlone } = shrinkWalk(engine, finding, MAX_SHRINK_STEPS);
  return {
    ...describeFailure(failedPathOf(engine.graph, finding), shortest),
    ...(passesAlone && { passesAlone }),
    seed,
    command: commandFor(passesAlone ? null : pathText(engine.graph, shortest.path)),
  };
};
