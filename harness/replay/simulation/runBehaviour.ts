import { createAvailableStepFinder } from "../disabledSteps.ts";
import type { ReplayDriver, SpecState } from "../driver.ts";
import { mayDependOnState } from "../edge.ts";
import { mainResult, type Exchange } from "../hiddenChoices.ts";
import type { NumberedModel } from "../model/numberedModel.ts";
import { predictNextRequests } from "../predictRequests.ts";
import type { DifferenceReason } from "../replayReport.ts";
import { isInconclusive, runPath, type CheckedStep } from "../runPath.ts";
import type { Finding, PathSource, Trail } from "../testPath.ts";
import { violationReasons, withoutAccepted } from "../violations.ts";
import { findAlternativeBehaviours, type Observations } from "./alternativeBehaviours.ts";
import { append, prefixOf, stateAt, statesOf, type Behaviour, type Step } from "./behaviour.ts";
import { behaviourGraph } from "./behaviourGraph.ts";
import type { BehaviourGenerator } from "./generator.ts";
import { isSampledIn } from "./sampledChoices.ts";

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
  readonly onStep: (step: CheckedStep<unknown>) => void;
  /** Called if a behaviour ends because it is unknown whether a response is allowed. */
  readonly onUndecided: () => void;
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
  { actions }: NumberedModel,
): readonly string[] => (outcomes === undefined ? [...(chooses ?? [])] : actions);

/** Drives an implementation along a behaviour, up to the first difference. */
export const runBehaviour = async <World>(
  first: Behaviour,
  test: BehaviourTest<World>,
): Promise<Execution> => {
  const observations: Observations<World> = { driver: test.driver, exchanges: [] };
  let partResult = runPart(first, null, observations, test);
  for (;;) {
    const { resume, ...execution } = await reconsider(partResult, observations, test);
    const executed = execution.behaviour;
    const next =
      resume && executed.end === "complete" ? await test.nextPart(executed, resume.isDiverted) : null;
    if (resume === undefined || next === null) return execution;
    const result = runPart(next, resume.at, observations, test);
    partResult = { ...result, behaviour: append(executed, result.behaviour) };
  }
};

/** A step is only known to be disabled in a state that lists all enabled steps of its action. */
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
    const state = stateAt(part, position);
    const { outgoing, isExpanded, values, fingerprint } = state;
    if (!isExpanded) return [];
    const enabledKeys = new Set(outgoing.map(({ step }) => step.key));
    const available =
      chosenSteps.length === 0 ? [] : findAvailable(values).flatMap((index) => chosenSteps[index] ?? []);
    return selectDisabled(
      [...model.constantSteps, ...available].filter(
        ({ key, named }) => !enabledKeys.has(key) && !isSampledIn(state, named.action),
      ),
      fingerprint,
    );
  };
};

interface PartResult<World> extends Execution {
  /** Where the implementation is, if it can continue. */
  readonly resume?: { readonly at: { readonly world: World }; readonly isDiverted: boolean };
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
  const alternatives = await findAlternativeBehaviours(generator, expected, observations, {
    last,
    isNegative,
  });
  if (alternatives === null) {
    if (observations.known === undefined) return result;
    const ofPath = await findAlternativeBehaviours(
      generator,
      expected,
      { ...observations, known: undefined },
      { last, isNegative },
    );
    return { ...result, passesAlone: ofPath !== null };
  }
  if (alternatives === "unknown") observer?.onUndecided();
  const candidates =
    alternatives === "unknown"
      ? []
      : alternatives.behaviours.filter(({ transitions }) => transitions.every(({ isOutside }) => !isOutside));
  const violations = candidates.map((candidate) => upToViolation(candidate, generator.model));
  const inside = candidates[violations.indexOf(undefined)];
  if (alternatives === "unknown" || inside === undefined)
    return violations[0] ?? { behaviour: { ...expected, end: "constraint" }, reasons: [] };
  observations.known = { ...alternatives, position: inside.transitions.length };
  observations.exchanges.push(last);
  observations.exchanges.length = inside.transitions.length;
  const response = mainResult(last.results);
  const world = response.kind === "taken" && !isNegative ? response.world : difference.world;
  return {
    behaviour: { ...inside, end: "complete" },
    reasons: [],
    resume: { at: { world }, isDiverted: true },
  };
};

/** Returns the failure at the first step of a behaviour that violates a property, if there is one. */
const upToViolation = (behaviour: Behaviour, { spec }: NumberedModel): Execution | undefined => {
  const violated = behaviour.transitions.map((transition) => withoutAccepted(transition.violated, spec));
  const index = violated.findIndex((names) => names.length > 0);
  return index < 0
    ? undefined
    : { behaviour: prefixOf(behaviour, index + 1, "failure"), reasons: violationReasons(violated[index]) };
};

/** Presents a part of a behaviour as a path for the runner, with its negative tests. */
const planPart = <World>(part: Behaviour, test: BehaviourTest<World>) => {
  const { graph, numberOf, transitionOf } = behaviourGraph(part, test.generator.model);
  // After an evaluation error, the spec may allow outcomes that are missing from the graph.
  const cutLabels = (state: number): readonly number[] =>
    part.error && !stateAt(part, state).isExpanded ? [...graph.labels.keys()] : [];
  const negativeTests = Array.from(statesOf(part).keys(), createNegativeTestFinder(part, test));
  const source: PathSource = (state) => ({
    disabled: negativeTests[state]?.map(numberOf),
    edge: state < part.transitions.length ? state : undefined,
  });
  const disabledStepOf = ({ state, disabledStep }: Finding): Step | undefined =>
    negativeTests[state]?.find((step) => numberOf(step) === disabledStep);
  return { graph: { ...graph, cutLabels }, source, transitionOf, disabledStepOf };
};

/** Runs a part of a behaviour, from a world in its first state or else from the start of the implementation. */
const runPart = <World>(
  part: Behaviour,
  from: { readonly world: World } | null,
  { exchanges }: Observations<World>,
  test: BehaviourTest<World>,
): PartResult<World> => {
  const { driver, observer, generator } = test;
  const mayChoose = openActionsOf(driver, generator.model).length > 0;
  const { graph, source, transitionOf, disabledStepOf } = planPart(part, test);
  driver.expectStates?.({ states: part.transitions.length + 1, stateOf: graph.stateOf });
  let point = from && { state: 0, trail: 0 as Trail, before: part.start.values, world: from.world };
  const steps = runPath({ graph, driver }, point ?? 0, source, {
    mayDivert: (edge, { kind }) => kind === "unobserved" && transitionOf(edge)?.isOutside !== true,
    predict: predictNextRequests,
  });
  for (const step of steps) {
    observer?.onStep(step);
    if (step.kind === "initial") observer?.onProjection(driver.project(step.from.world));
    const taken = step.edge === null ? [] : (transitionOf(step.edge) ?? []);
    const upToStep = (end: Behaviour["end"]): Behaviour => ({
      ...part,
      transitions: part.transitions.slice(0, step.state).concat(taken),
      end,
    });
    if (step.reasons.length > 0)
      return {
        behaviour: upToStep("failure"),
        reasons: step.reasons,
        disabledStep: disabledStepOf(step),
        difference: differenceOf(step),
      };
    if (isInconclusive(step)) return { behaviour: prefixOf(part, step.state, "constraint"), reasons: [] };
    if (step.kind === "edge" && mayChoose)
      exchanges.push(step.outcome.kind === "same" ? step.exchange : null);
    point = step.next();
    if (point === null) return { behaviour: upToStep("deviation"), reasons: [] };
    if (step.kind === "edge" && step.isDiverted)
      return { behaviour: upToStep("complete"), reasons: [], resume: { at: point, isDiverted: true } };
    if (test.isStopped()) return { behaviour: upToStep("stopped"), reasons: [] };
  }
  if (point === null) throw new Error("a behaviour without a first state");
  observer?.onProjection(driver.project(point.world));
  return { behaviour: part, reasons: [], resume: { at: point, isDiverted: false } };
};

const differenceOf = <World>(step: CheckedStep<World>): PartResult<World>["difference"] =>
  step.kind === "initial" || (step.kind === "edge" && !mayDependOnState(step.outcome))
    ? undefined
    : { exchange: step.exchange, world: step.from.world };
