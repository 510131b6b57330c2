import { checkDisabledStep, type NegativeOutcome } from "../checkDisabledStep.ts";
import { checkInitialState, type ReplayPoint } from "../checkStep.ts";
import { isSameAction, matchesState } from "../compare.ts";
import { createAvailableStepFinder } from "../disabledSteps.ts";
import type { Deviation, ReplayDriver, SpecState, SystemRequest, TakenStep } from "../driver.ts";
import { mayDependOnState, takeEdge } from "../edge.ts";
import { mainResult, type Exchange } from "../hiddenChoices.ts";
import type { DifferenceReason } from "../replayReport.ts";
import { findAlternativeBehaviours, type Observations } from "./alternativeBehaviours.ts";
import { append, prefixOf, stateAt, statesOf, type Behaviour, type Step } from "./behaviour.ts";
import { behaviourGraph } from "./behaviourGraph.ts";
import type { BehaviourGenerator } from "./generator.ts";
import type { SimulationModel } from "./simulationModel.ts";

/** The behaviour that an implementation executed. If there are reasons, its last step failed. */
export interface Execution {
  readonly behaviour: Behaviour;
  readonly reasons: readonly DifferenceReason[];
  /** The negative test that failed after the behaviour. */
  readonly disabledStep?: Step;
  /** Set if only earlier negative tests or rejections, which a path lacks, rule out an unreported choice. */
  readonly passesAlone?: boolean;
}

export interface BehaviourObserver {
  /** Receives some of the states that the driver reports. */
  readonly onProjection: (projection: SpecState) => void;
  readonly onDeviation: (deviation: Deviation) => void;
  readonly onOtherOutcome: (action: string) => void;
  /** Called if a behaviour ends because it is unknown whether a response is allowed. */
  readonly onUndecided: () => void;
  readonly onNegativeTest: (outcomes: readonly NegativeOutcome[]) => void;
}

export interface BehaviourTest<World> {
  readonly driver: ReplayDriver<World>;
  readonly generator: BehaviourGenerator;
  /**
   * Generates the next part, or returns null at the end. `isDiverted` means that the implementation chose
   * another allowed outcome for the last step, so that the rest of the previous part no longer applies.
   */
  readonly nextPart: (executed: Behaviour, isDiverted: boolean) => Promise<Behaviour> | null;
  /** Selects the negative tests among the disabled steps of a state. By default there are none. */
  readonly selectDisabled?: (steps: readonly Step[], fingerprint: number) => readonly Step[];
  /** Steps with state-dependent arguments to consider, in addition to those that the behaviour mentions. */
  readonly knownSteps?: readonly Step[];
  readonly isStopped: () => boolean;
  readonly observer?: BehaviourObserver;
}

/** Returns the actions whose outcome the implementation picks. All their outcomes must be known. */
export const openActionsOf = <World>(
  { outcomes, chooses }: ReplayDriver<World>,
  { actions }: SimulationModel,
): readonly string[] => (outcomes === undefined ? [...(chooses ?? [])] : actions);

/** Drives an implementation along a behaviour, up to the first difference. */
export const runBehaviour = async <World>(
  first: Behaviour,
  test: BehaviourTest<World>,
): Promise<Execution> => {
  const { driver, observer } = test;
  const before = first.start.values;
  let requests = planRequests(first, test);
  driver.prefetch?.(() => [{ start: before }, ...predict(requests, 0)]);
  const world = driver.initial(before);
  observer?.onProjection(driver.project(world));
  const reasons = checkInitialState(driver, world, before);
  if (reasons.length > 0) return { behaviour: prefixOf(first, 0, "failure"), reasons };
  let [executed, part] = [prefixOf(first, 0), first];
  let point: ReplayPoint<World> = { world, before };
  const observations: Observations<World> = { driver, exchanges: [] };
  for (;;) {
    const partResult: PartResult<World> = runPart(part, requests, point, { ...test, observations });
    const whole = { ...partResult, behaviour: append(executed, partResult.behaviour) };
    const {
      resume,
      ...result
    }: Omit<PartResult<World>, "difference"> = await reconsider(whole, observations, test);
    executed = result.behaviour;
    const next =
      resume && executed.end === "complete" ? await test.nextPart(executed, resume.isDiverted) : null;
    if (resume === undefined || next === null) return { ...result, behaviour: executed };
    [part, point, requests] = [next, resume.point, planRequests(next, test)];
  }
};

/** A request in the state at `position`: a negative test, or else the transition from that state. */
interface PlannedRequest {
  readonly position: number;
  readonly disabledStep?: Step;
  readonly request: SystemRequest;
}

/** The requests after a known deviation or another outcome are wasted, so only this many are sent ahead. */
const MAX_PREDICTED = 32;

const predict = (requests: readonly PlannedRequest[], from: number): readonly SystemRequest[] =>
  requests.slice(from, from + MAX_PREDICTED).map(({ request }) => request);

const planRequests = <World>(part: Behaviour, test: BehaviourTest<World>): readonly PlannedRequest[] => {
  const negativeTestsAt = createNegativeTestFinder(part, test);
  return statesOf(part).flatMap(({ values: before }, position) => {
    const planned: PlannedRequest[] = negativeTestsAt(position).map((disabledStep) => ({
      position,
      disabledStep,
      request: { step: { ...disabledStep.named, before } },
    }));
    const next = part.transitions[position];
    if (next)
      planned.push({
        position,
        request: { step: { ...next.step.requested, before, after: next.target.values } },
      });
    return planned;
  });
};

/** A step is only known to be disabled in a state that lists all its enabled steps. */
const createNegativeTestFinder = <World>(
  part: Behaviour,
  { generator: { model }, selectDisabled, knownSteps = [] }: BehaviourTest<World>,
): ((position: number) => readonly Step[]) => {
  if (selectDisabled === undefined) return () => [];
  const mentioned = [
    ...knownSteps,
    ...statesOf(part).flatMap(({ outgoing }) => outgoing.map(({ step }) => step)),
  ];
  const chosenSteps = [
    ...new Map(mentioned.filter(({ named }) => named.chosen).map((step) => [step.key, step])).values(),
  ];
  const findAvailable = createAvailableStepFinder(chosenSteps.map(({ named }) => named));
  return (position) => {
    const { outgoing, isExpanded, values, fingerprint } = stateAt(part, position);
    if (!isExpanded) return [];
    const enabledKeys = new Set(outgoing.map(({ step }) => step.key));
    const available =
      chosenSteps.length === 0 ? [] : findAvailable(values).flatMap((index) => chosenSteps[index] ?? []);
    return selectDisabled(
      [...model.constantSteps, ...available].filter(({ key }) => !enabledKeys.has(key)),
      fingerprint,
    );
  };
};

interface PartResult<World> extends Execution {
  /** Where the implementation is, if it can continue. */
  readonly resume?: { readonly point: ReplayPoint<World>; readonly isDiverted: boolean };
  /** The exchange that failed and the world before it, if another state of the spec might allow it. */
  readonly difference?: { readonly exchange: Exchange<World>; readonly world: World } | undefined;
}

/** After a difference, switches to a behaviour with other unreported choices that explains it, if there is one. */
const reconsider = async <World>(
  { difference, ...result }: PartResult<World>,
  observations: Observations<World>,
  { generator, observer }: BehaviourTest<World>,
): Promise<PartResult<World>> => {
  if (difference === undefined) return result;
  const { behaviour, disabledStep } = result;
  const isNegative = disabledStep !== undefined;
  const expected = prefixOf(behaviour, behaviour.transitions.length - (isNegative ? 0 : 1));
  const last = difference.exchange;
  const behaviours = await findAlternativeBehaviours(generator, expected, observations, { last, isNegative });
  if (behaviours.length === 0) {
    if (observations.known === undefined) return result;
    const ofPath = await findAlternativeBehaviours(
      generator,
      expected,
      { ...observations, known: undefined },
      { last, isNegative },
    );
    return { ...result, passesAlone: ofPath.length > 0 };
  }
  if (behaviours === "unknown") observer?.onUndecided();
  const inside =
    behaviours === "unknown"
      ? undefined
      : behaviours.find(({ transitions }) => transitions.every(({ isOutside }) => !isOutside));
  if (behaviours === "unknown" || inside === undefined)
    return { behaviour: { ...expected, end: "constraint" }, reasons: [] };
  observations.known = { position: inside.transitions.length, behaviours };
  observations.exchanges.push(last);
  observations.exchanges.length = inside.transitions.length;
  const response = mainResult(last.results);
  const world = response.kind === "taken" && !isNegative ? response.world : difference.world;
  const point = { world, before: stateAt(inside).values };
  return { behaviour: { ...inside, end: "complete" }, reasons: [], resume: { point, isDiverted: true } };
};

interface RunningTest<World> extends BehaviourTest<World> {
  readonly observations: Observations<World>;
}

const runPart = <World>(
  part: Behaviour,
  requests: readonly PlannedRequest[],
  start: ReplayPoint<World>,
  test: RunningTest<World>,
): PartResult<World> => {
  const { driver, observer, observations } = test;
  const mayChoose = openActionsOf(driver, test.generator.model).length > 0;
  const { graph, numberOf } = behaviourGraph(part, test.generator.model.labels);
  // After an evaluation error, the spec may allow outcomes that are missing from the graph.
  const edgeGraph = part.error ? { ...graph, cutLabels: () => [...graph.labels.keys()] } : graph;
  let point = start;
  const testDisabled = (position: number, disabledStep: Step): PartResult<World> | null => {
    let difference: PartResult<World>["difference"];
    const outcomes = checkDisabledStep(
      { graph, driver },
      { ...point, state: position, label: numberOf(disabledStep) },
      (exchange) => (difference = { exchange, world: point.world }),
    );
    observer?.onNegativeTest(outcomes);
    const reasons = outcomes.flatMap((outcome) => (outcome.kind === "forbidden" ? [outcome.why] : []));
    return reasons.length === 0
      ? null
      : { behaviour: prefixOf(part, position, "failure"), reasons, disabledStep, difference };
  };
  const takeTransition = (position: number): PartResult<World> | null => {
    const { outcome, exchange, next } = takeEdge({ graph: edgeGraph, driver }, point, position);
    if (outcome.kind === "different")
      return {
        behaviour: prefixOf(part, position + 1, "failure"),
        reasons: outcome.reasons,
        difference: mayDependOnState(outcome) ? { exchange, world: point.world } : undefined,
      };
    if (outcome.kind === "unobserved") return divert(prefixOf(part, position + 1), outcome.results, test);
    if (mayChoose) observations.exchanges.push(outcome.kind === "same" ? exchange : null);
    if (outcome.kind === "excused") observer?.onDeviation(outcome.deviation);
    const nextPoint = next();
    if (nextPoint === null) return { behaviour: prefixOf(part, position + 1, "deviation"), reasons: [] };
    point = nextPoint;
    return null;
  };
  for (const [index, { position, disabledStep }] of requests.entries()) {
    if (test.isStopped()) return { behaviour: prefixOf(part, position, "stopped"), reasons: [] };
    driver.prefetch?.(() => predict(requests, index));
    const result = disabledStep ? testDisabled(position, disabledStep) : takeTransition(position);
    if (result !== null) return result;
  }
  observer?.onProjection(driver.project(point.world));
  return { behaviour: part, reasons: [], resume: { point, isDiverted: false } };
};

/** Replaces the last transition by the alternative that the implementation took. */
const divert = <World>(
  behaviour: Behaviour,
  results: readonly TakenStep<World>[],
  { driver, observer, observations }: RunningTest<World>,
): PartResult<World> => {
  const requested = behaviour.transitions.at(-1);
  if (requested === undefined) throw new Error("an outcome without a transition");
  observer?.onOtherOutcome(requested.step.named.action);
  const outcomes = stateAt(behaviour, behaviour.transitions.length - 1).outgoing.filter(
    ({ step }) => step.label === requested.step.label,
  );
  for (const result of results) {
    const actual = driver.project(result.world);
    const matches = outcomes.filter(
      ({ target, isOutside }) => !isOutside && matchesState(target.values, actual),
    );
    const taken = matches.find(({ step }) => isSameAction(step.requested, result)) ?? matches[0];
    if (taken === undefined) continue;
    observations.exchanges.push({ request: requested.step.requested, results: [result] });
    const transitions = behaviour.transitions.with(-1, taken);
    const point = { world: result.world, before: taken.target.values };
    return { behaviour: { ...behaviour, transitions }, reasons: [], resume: { point, isDiverted: true } };
  }
  return { behaviour: prefixOf(behaviour, behaviour.transitions.length - 1, "constraint"), reasons: [] };
};
