import { createNumbering } from "../../common/collections.ts";
import { checkedProperties } from "../../evaluator/properties.ts";
import { itemAt } from "../../evaluator/values.ts";
import { planCoverage } from "../../spec/actions/coveragePlan.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import { actionText, createLabel, type GraphLabel } from "../graph/stateGraph.ts";
import type { Step } from "../simulation/behaviour.ts";
import {
  coveredAction,
  disjunctsOf,
  labelDisjuncts,
  stepBindings,
  type EncodedInstances,
} from "./instances.ts";

/** The parts of a model, numbered as the evaluator refers to them. */
export type ModelParts = ReturnType<typeof modelPartsOf>;

export const modelPartsOf = (spec: LoadedSpec) => {
  const disjuncts = disjunctsOf(spec);
  const shape = { occurrences: disjuncts.map(coveredAction) };
  return {
    spec,
    disjuncts,
    actions: [...new Set(disjuncts.map(({ call }) => call.name))],
    variables: spec.model.variables.map(({ name }) => name),
    // The conjuncts of the SPECIFICATION restrict the steps, so they hold by construction.
    properties: checkedProperties({ ...spec, cfg: { ...spec.cfg, specification: null } }).filter(
      ({ kind }) => kind !== "monitor",
    ),
    coverage: planCoverage({ ...spec, shape }),
  };
};

/** The parts of a model, and the labels of its steps, which only the evaluator can list. */
export type NumberedModel = ReturnType<typeof createNumberedModel>;

export const createNumberedModel = (parts: ModelParts, instances: EncodedInstances) => {
  const disjuncts = labelDisjuncts(parts.disjuncts, instances);
  const labels = createNumbering<GraphLabel>(({ text }) => text);
  const constantSteps = new Map<string, Step>();
  for (const label of disjuncts.flatMap((disjunct) => disjunct.instances)) {
    const step = {
      key: label.text,
      label: labels.number(label) - 1,
      parameters: [],
      named: label,
      requested: label,
    };
    if (label.chosen === undefined) constantSteps.set(step.key, step);
  }

  /** Creates a step of a disjunct from the values of its parameters. */
  const createStep = (disjunct: number, values: readonly TlaValue[]): Step => {
    const { label, parameters, call } = itemAt(disjuncts, disjunct);
    const { action, chosen = [], own = [] } = label;
    const bindings = stepBindings(parameters, values);
    const argsWithout = (names: readonly string[]): GraphLabel["args"] =>
      Object.fromEntries(bindings.filter(([name]) => !names.includes(name)));
    const [constantArgs, namedArgs] = [argsWithout([...chosen, ...own]), argsWithout(own)];
    const key = actionText({ action, args: namedArgs });
    // An implementation cannot tell whether the spec took the arguments from the state or from constants.
    const constantStep = constantSteps.get(key);
    const named = constantStep?.named ?? createLabel(action, { ...constantArgs, ...namedArgs }, chosen);
    return {
      key,
      label: constantStep?.label ?? labels.number(createLabel(action, constantArgs, chosen, own)) - 1,
      named,
      parameters: call.args,
      requested: own.length === 0 ? named : createLabel(action, argsWithout([]), chosen, own),
    };
  };
  return {
    ...parts,
    disjuncts,
    labels: labels.items,
    constantSteps: [...constantSteps.values()],
    createStep,
  };
};
