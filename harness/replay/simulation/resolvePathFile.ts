import { failure, success, type Result } from "../../../traces/problem.ts";
import { splitActionsOf } from "../../spec/actions/actionNames.ts";
import { sameValue } from "../../spec/values/value.ts";
import { actionText, type StateGraph } from "../graph/stateGraph.ts";
import { evaluationProblem } from "../model/stopProblems.ts";
import type { TestPath } from "../testPath.ts";
import { stateAt, type Behaviour, type RequestedStep, type Step } from "./behaviour.ts";
import { behaviourPath } from "./behaviourGraph.ts";
import type { BehaviourGenerator } from "./generator.ts";
import { parseSamples, parseValues, type PathFile, type SavedPath } from "./pathFile.ts";
import type { NumberedModel } from "../model/numberedModel.ts";
import { isSampledIn, likelySamples } from "./sampledChoices.ts";
import { SPEC_OR_CFG } from "../../../traces/specTerms.ts";

/** A saved path as a behaviour of the current spec. */
export interface ResolvedPath {
  readonly saved: PathFile;
  readonly model: NumberedModel;
  readonly behaviour: Behaviour;
  readonly graph: StateGraph;
  readonly path: TestPath;
}

/**
 * Has TLC take the steps of a file. The expected states come from the spec as it is now, so a regression test
 * survives changes to the spec. A counterexample must have exactly its saved states. Problems: RPL011, INC050.
 */
export const resolvePathFile = async (
  generator: BehaviourGenerator,
  saved: PathFile,
  listsRanges = false,
): Promise<Result<ResolvedPath>> => {
  const { model, follow } = generator;
  const isCounterexample = saved.violates !== undefined;
  const splitActions = splitActionsOf(model.spec);
  const isNamed = ({ action }: SavedStep): boolean => !isCounterexample && !splitActions.has(action);
  const unknown = saved.steps
    .concat(saved.disabled ?? [])
    .find((step) => isNamed(step) && findDisjunct(step, model) < 0);
  if (unknown !== undefined) return outdated(saved, `the spec has no action ${stepText(unknown)}`);
  const from = parseValues(saved.initial);
  const steps = toRequestedSteps(saved, isNamed);
  const initialSamples = parseSamples(saved.initialSamples);
  const behaviour = await follow({ from, initialSamples, steps, listsRanges, openActions: model.actions });
  const { length } = behaviour.transitions;
  const [blocked, { outgoing, isExpanded }] = [saved.steps[length], stateAt(behaviour)];
  if (behaviour.error && !isExpanded && (blocked ?? saved.disabled))
    return failure(evaluationProblem(behaviour.error, model.spec));
  const isSampled = (step: SavedStep): boolean =>
    isNamed(step) ? isSampledIn(stateAt(behaviour), step.action) : hasSampledStep(behaviour);
  // A path without samples may come from a search that has enumerated the ranges.
  const lastStep = blocked ?? saved.disabled;
  const needsAllValues = lastStep
    ? isSampled(lastStep)
    : saved.violates === "deadlock" && hasSampledStep(behaviour);
  if (needsAllValues && !listsRanges && saved.steps.every(({ samples }) => samples === undefined))
    return resolvePathFile(generator, saved, true);
  if (blocked && isSampled(blocked))
    return outdated(
      saved,
      `step ${length + 1}, ${stepText(blocked)}, is not possible with its saved values, and the other values of its large sets cannot all be tried`,
    );
  if (blocked) return outdated(saved, `the spec does not allow step ${length + 1}, ${stepText(blocked)}`);
  const isEnabled = ({ key }: Step): boolean => outgoing.some(({ step }) => step.key === key);
  const rejected = saved.disabled ? stepsOf(saved.disabled, model, splitActions) : [];
  const disabledStep = rejected.find((step) => !isEnabled(step)) ?? rejected[0];
  if (saved.disabled && disabledStep === undefined)
    return outdated(saved, `the spec has no action ${stepText(saved.disabled)}`);
  if (disabledStep && isEnabled(disabledStep))
    return outdated(saved, `the spec now enables ${disabledStep.key}, which the path expects to be rejected`);
  if (saved.disabled && isSampled(saved.disabled))
    return outdated(
      saved,
      `${stepText(saved.disabled)} chooses from a set that is too large to show that it is disabled`,
    );
  if (isCounterexample && !isStillViolated(saved, behaviour, model))
    return outdated(saved, `it is no longer a counterexample to ${saved.violates}`);
  const { graph, path } = behaviourPath(behaviour, disabledStep, model);
  // The question about a counterexample is whether the implementation takes its steps.
  const violations = isCounterexample ? undefined : graph.violations;
  return success({ saved, model, behaviour, graph: { ...graph, violations }, path });
};

type SavedStep = SavedPath["steps"][number];

/** A step that is not requested by its name is identified by its changes alone. */
const toRequestedSteps = (
  saved: SavedPath,
  isNamed: (step: SavedStep) => boolean,
): readonly RequestedStep[] => {
  const current = new Map(parseValues(saved.initial));
  return saved.steps.map((step) => {
    const [args, changes] = [parseValues(step.args), parseValues(step.changes)];
    const suggested = likelySamples([...args.values()], current, changes);
    for (const [name, value] of changes) current.set(name, value);
    return {
      ...(isNamed(step) && { action: step.action, args: Object.fromEntries(args) }),
      changes,
      samples: parseSamples(step.samples),
      suggested,
    };
  });
};

const stepText = ({ action, args }: SavedStep): string =>
  actionText({ action, args: Object.fromEntries(parseValues(args)) });

/** Returns the disjunct that has the action and parameters of a step. Internal choices may be omitted. */
const findDisjunct = ({ action, args = {} }: SavedStep, { disjuncts }: NumberedModel): number =>
  disjuncts.findIndex(
    ({ label, parameters }) =>
      label.action === action &&
      Object.keys(args).every((name) => parameters.includes(name)) &&
      parameters.every((name) => name in args || label.own?.includes(name)),
  );

/** Returns the step of the model that a saved step means, or all steps with constant arguments if its action is split. */
const stepsOf = (
  step: SavedStep,
  model: NumberedModel,
  splitActions: ReturnType<typeof splitActionsOf>,
): readonly Step[] => {
  const parts = splitActions.get(step.action);
  if (parts !== undefined) return model.constantSteps.filter(({ named }) => parts.includes(named.action));
  const [disjunct, args] = [findDisjunct(step, model), parseValues(step.args)];
  const values = model.disjuncts[disjunct]?.parameters.flatMap((name) => args.get(name) ?? []);
  return values ? [model.createStep(disjunct, values)] : [];
};

const hasSampledStep = (behaviour: Behaviour): boolean =>
  stateAt(behaviour).sampled.some(({ action }) => action !== null);

/** Checks the initial state, and the violation if it concerns an invariant or a deadlock. */
const isStillViolated = (
  { initial, violates = "" }: SavedPath,
  behaviour: Behaviour,
  { spec }: NumberedModel,
): boolean => {
  const { violated, outgoing } = stateAt(behaviour);
  const hasSameStart = [...parseValues(initial)].every(([name, value]) =>
    sameValue(behaviour.start.values.get(name) ?? value, value),
  );
  if (spec.cfg.invariants.includes(violates)) return hasSameStart && violated.includes(violates);
  return hasSameStart && (violates !== "deadlock" || (outgoing.length === 0 && !hasSampledStep(behaviour)));
};

const outdated = ({ file }: PathFile, reason: string): Result<never> =>
  failure({
    code: "RPL011",
    file,
    message: `the saved path does not match the model: ${reason}`,
    repair: `If ${SPEC_OR_CFG} was changed on purpose, edit or delete the file.`,
  });
