import type { Problem } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { ReplayDriver } from "../driver.ts";
import { earlyEndProblem } from "../earlyEnd.ts";
import { NegativeCounts } from "../negativeTests.ts";
import type { DeviationReport } from "../replayReport.ts";
import { createRandomFraction } from "../sample.ts";
import type { Behaviour } from "./behaviour.ts";
import type { BehaviourGenerator, GeneratorSession } from "./generator.ts";
import { openActionsOf, runBehaviour, type BehaviourObserver } from "./runBehaviour.ts";
import { simulate, type BehaviourConsumer, type Simulation, type SimulationRequest } from "./simulate.ts";
import { createFindings, type Findings } from "./findings.ts";
import { addCount, type Counts } from "./statistics.ts";

/** The result of running a simulation against an implementation. It is part of the blob format. */
export interface ReplayedSimulation extends Simulation {
  readonly counts: Record<"totals" | "exempt" | "unobserved" | "excusedSteps" | "excusedNegative", Counts>;
  readonly negativeRate: number;
  readonly deviations: readonly Pick<DeviationReport, "id" | "reason" | "where">[];
  readonly compared: readonly string[];
  readonly chooses: readonly string[];
  /** The reason why the driver could not continue. */
  readonly endReason?: Problem;
}

/** The length of the part after the implementation chose another outcome, which it may soon do again. */
const DIVERTED_PART_LENGTH = 4;

/** Negative tests need all actions to be evaluated, so they are concentrated in this fraction of the states. */
const MIN_EXPANSION_RATE = 0.1;

/** The default number of negative tests per step. A short simulation can afford more than a long one. */
const NEGATIVE_TESTS = { least: 1, most: 100, total: 100_000 };

const defaultNegativeRate = (labels: number, { behaviours = Infinity, depth }: SimulationRequest): number => {
  const { least, most, total } = NEGATIVE_TESTS;
  const perStep = Math.min(most, Math.max(least, total / (behaviours * depth)));
  return Math.min(1, Number((perStep / labels).toPrecision(2)));
};

export interface SimulationTest {
  /** The fraction of the disabled steps to test. */
  readonly negative?: number;
  /** Whether the test ends at the first failure, as it always does with a time budget. */
  readonly endsAtFailure?: boolean;
}

/** Tests an implementation with random behaviours. */
export const replaySimulation = async <World>(
  generator: BehaviourGenerator,
  driver: ReplayDriver<World>,
  { negative, endsAtFailure = false, ...request }: SimulationRequest & SimulationTest,
  session: GeneratorSession,
): Promise<{ readonly replayed: ReplayedSimulation; readonly findings: Findings }> => {
  const { model } = generator;
  const negativeRate = negative ?? defaultNegativeRate(model.labels.length, request);
  const detail = {
    expansionRate: Math.max(negativeRate, MIN_EXPANSION_RATE),
    openActions: openActionsOf(driver, model),
  };
  const { observer, totals, finalCounts, compared } = createCounter();
  const findings = createFindings();
  let endReason: Problem | undefined;
  const run: BehaviourConsumer["run"] = async (generated, number, isStopped) => {
    const random = createRandomFraction(request.seed + number);
    const execution = await runBehaviour(generated, {
      driver,
      generator,
      observer,
      isStopped,
      nextPart: createPartGenerator(request.depth, (after, length) =>
        generator.walk({ ...detail, number, after, length }),
      ),
      selectDisabled: (steps, fingerprint) => {
        addCount(totals, "pairs", steps.length);
        return steps.filter((_, index) => random(fingerprint, index) < negativeRate / detail.expansionRate);
      },
    }).catch((error: unknown) => void (endReason = earlyEndProblem(error, findings.failures.size > 0)));
    if (execution === undefined) return null;
    findings.add(execution, number);
    const { behaviour, reasons, disabledStep } = execution;
    if (reasons.length > 0 && !disabledStep && behaviour.transitions.length > 0)
      addCount(totals, "failedSteps");
    return behaviour;
  };
  const isDone = (): boolean =>
    (endsAtFailure || request.seconds !== undefined) && findings.failures.size > 0;
  const length = Math.min(request.depth, thresholds.simulationPartSteps);
  const simulation = await simulate(generator, request, { ...detail, length, run, isDone }, session);
  const deviations = driver.deviations.map(({ id, reason, where }) => ({ id, reason, where }));
  const chooses = [...(driver.chooses ?? [])];
  return {
    replayed: {
      ...simulation,
      counts: finalCounts(),
      negativeRate,
      deviations,
      compared: [...compared],
      chooses,
      endReason,
    },
    findings,
  };
};

const createPartGenerator = (
  depth: number,
  walk: (after: Behaviour, length: number) => Promise<Behaviour>,
) => {
  let partLength = thresholds.simulationPartSteps;
  return (executed: Behaviour, isDiverted: boolean): Promise<Behaviour> | null => {
    partLength = isDiverted ? DIVERTED_PART_LENGTH : Math.min(2 * partLength, thresholds.simulationPartSteps);
    const length = Math.min(partLength, depth - executed.transitions.length);
    // Even an empty part has the negative tests of the state that the implementation chose.
    return length > 0 || isDiverted ? walk(executed, length) : null;
  };
};

const createCounter = () => {
  const counts: Record<"totals" | "unobserved" | "excusedSteps", Counts> = {
    totals: {},
    unobserved: {},
    excusedSteps: {},
  };
  const compared = new Set<string>();
  const negative = new NegativeCounts();
  const observer: BehaviourObserver = {
    onProjection: (projection) => projection.forEach((_, name) => compared.add(name)),
    onUndecided: () => addCount(counts.totals, "undecided"),
    onStep: (step) => {
      if (step.kind === "disabled") negative.add(step.outcomes);
      if (step.kind !== "edge") return;
      const { outcome, exchange, isDiverted } = step;
      if (outcome.kind === "excused") addCount(counts.excusedSteps, outcome.deviation.id);
      if (outcome.kind === "unobserved" || isDiverted) addCount(counts.unobserved, exchange.request.action);
    },
  };
  const finalCounts = (): ReplayedSimulation["counts"] => ({
    ...counts,
    totals: { ...counts.totals, checked: negative.checked, ignored: negative.ignored },
    exempt: Object.fromEntries(negative.exempt),
    excusedNegative: Object.fromEntries([...negative.excused].map(([{ id }, count]) => [id, count])),
  });
  return { observer, totals: counts.totals, finalCounts, compared };
};
