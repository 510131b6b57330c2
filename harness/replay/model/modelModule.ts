import { createActionMarker } from "../../evaluator/branches.ts";
import type { EvaluatorModule } from "../../evaluator/module.ts";
import { withPickLog } from "../../evaluator/pickLog.ts";
import {
  findImpureCalls,
  leafOccurrences,
  occurrenceText,
  type ActionOccurrence,
} from "../../spec/actions/actionContext.ts";
import { stateRestriction } from "../../spec/actions/behaviour.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { createModelValueNames } from "../../spec/generate/moduleText.ts";
import type { Expression } from "../../spec/syntax/expression.ts";
import { globalDefinition } from "../../spec/syntax/specModel.ts";
import { isImpure } from "../../spec/syntax/variablesRead.ts";
import { conjunction } from "../../spec/generate/writeModule.ts";
import { argumentTuple, coveredAction, instancesText, type Disjunct } from "./instances.ts";
import type { ModelParts } from "./numberedModel.ts";

/** Returns a module with the constraints and, for each disjunct of Next, actions that record their arguments. */
export const createModelModule = (
  { spec, disjuncts, actions, properties, coverage }: ModelParts,
  { seed, jobs }: { readonly seed?: number; readonly jobs: number },
): EvaluatorModule => {
  const { constraints, actionConstraints } = spec.cfg;
  const searchBounds = constraints.filter((name) => dependsOnSearch(name, spec));
  const mark = createActionMarker({ shape: { occurrences: disjuncts.map(coveredAction) } });
  const { initially, afterStep, ...restriction } = stateRestriction(spec);
  const endingWith = (last: string) => ({ beforeAction: [], afterAction: [...afterStep, last] });
  // Unlike the disjuncts, these actions keep their own existential quantifiers, and so all of their conjuncts.
  const wholeActions = leafOccurrences(spec)
    .map(createActionMarker(spec))
    .map((occurrence) => `(${occurrenceText(occurrence, endingWith("Conf_Log(<<>>)"))})`);
  const lines = [
    ...restriction.lines,
    `Conf_SpecNext == ${spec.behaviour.nextText}`,
    `Conf_Bound == ${conjunction(constraints)}`,
    `Conf_Inside == ${conjunction(actionConstraints)}`,
    `Conf_StateInGraph == ${conjunction(constraints.filter((name) => !searchBounds.includes(name)))}`,
    `Conf_EdgeInGraph == ${conjunction([...actionConstraints, ...searchBounds.map((name) => `(${name})'`)])}`,
    // ArgumentLog.java overrides this.
    "Conf_Log(Conf_tuple) == TRUE",
    // The values of a pick that an action does not use. Sampler.java decides this for a set that TLC cannot list.
    "Conf_Unused(Conf_set) == IF \\E Conf_any \\in Conf_set : TRUE THEN {0} ELSE {}",
    `Conf_AnyAction == ${wholeActions.join(" \\/ ") || "FALSE"}`,
    ...disjuncts.flatMap((disjunct, index) => {
      const occurrence = disjunct.extended ?? disjunct.occurrence;
      const args = argumentTuple(occurrence.args);
      return [
        `Conf_Instances${index} == ${instancesText(disjunct)}`,
        `Conf_Disjunct${index} == ${occurrenceText(markedStep(disjunct, mark), endingWith(`Conf_label' = ${args}`))}`,
        // Once all variables are assigned, TLC evaluates a disjunction or \E as a value. For the graph to have
        // TLC's steps and evaluation errors, Conf_label must not be the last variable that is assigned.
        `Conf_Edge${index} == Conf_label' = 0 /\\ (${occurrenceText(occurrence, endingWith(`Conf_Log(${args})`))})`,
      ];
    }),
  ];
  const isPure = isPureModel(spec);
  return {
    name: "Conf_Model",
    names: createModelValueNames(),
    lines,
    init: conjunction([spec.behaviour.init, ...initially]),
    properties,
    coverage,
    actions: disjuncts.map(({ call }) => actions.indexOf(call.name)),
    weightedArguments: disjuncts.map(
      ({ occurrence, extended }) => occurrence.args.length + (extended?.commonCount ?? 0),
    ),
    isPure,
    countsLevels: !isPure,
    // Threads would share TLC's registers.
    threads: isPure ? jobs : 1,
    seed,
  };
};

/** Returns the step of a disjunct, in which the formula of the coverage plan is marked. */
const markedStep = (disjunct: Disjunct, mark: ReturnType<typeof createActionMarker>): ActionOccurrence => {
  const { call, extended } = disjunct;
  const covered = coveredAction(disjunct);
  if (extended === undefined) return mark(covered);
  const wrap = (text: string, formula: Expression): string =>
    formula === covered.remainder?.body ? mark({ ...covered, call: text }).call : text;
  return withPickLog(call, { symbols: extended.symbols, wrap }) ?? extended;
};

/** In a graph, a constraint such as one on the search depth applies to the step that finds a state. */
const dependsOnSearch = (name: string, { model }: LoadedSpec): boolean => {
  const body = globalDefinition(name, model)?.body;
  const calls = body === undefined ? [] : findImpureCalls([body], model);
  return calls.some(({ dependsOn }) => dependsOn === "how TLC searches");
};

/** Unlike the search, a model also evaluates the constraints, which often use TLCGet("level"). */
export const isPureModel = (spec: LoadedSpec): boolean => {
  const { invariants, constraints, actionConstraints } = spec.cfg;
  return !isImpure({
    ...spec,
    cfg: { ...spec.cfg, invariants: [...invariants, ...constraints, ...actionConstraints] },
  });
};
