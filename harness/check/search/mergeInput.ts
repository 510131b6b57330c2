import { memoize } from "../../collections.ts";
import { encodeList, LOGGED_VALUES } from "../../evaluator/values.ts";
import { occurrencesOf } from "../../spec/actions/actionContext.ts";
import { branchPicksOf } from "../../spec/actions/branchPicks.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { valueText } from "../../spec/generate/moduleText.ts";
import { int, seq, string, type TlaValue } from "../../spec/values/value.ts";
import { hasOperations } from "../../../traces/ordering/times.ts";
import { isInitialStep, STATE_CHECK } from "../input/composition.ts";
import type { Literal, ValueClass } from "../input/values/valueClass.ts";
import { planMerging, type MergePlan } from "../module/analysis/merging.ts";
import { planSilentSteps } from "../module/silentSteps.ts";
import type { BatchTables } from "../module/tables.ts";
import type { SearchedRun } from "./searchOutput.ts";

/** Returns a function that encodes the plan for merging the values of a run, as MergePlan.java reads it. */
export const createMergeSerializer = (
  tables: BatchTables,
  spec: LoadedSpec,
): ((run: SearchedRun) => string) => {
  const serializers = memoize(
    ([actions, { segment }]: readonly [readonly string[], SearchedRun]): string => {
      // The analysis finds the classes of parameters, but not those of the picks in a branch.
      const logsBranchPick = (action: string): boolean =>
        occurrencesOf(action, spec.shape)
          .flatMap(branchPicksOf)
          .some((name) => tables.parameters[tables.actions.indexOf(action)]?.includes(name));
      if (actions.some(logsBranchPick)) return "0";
      const plan = planMerging(actions, spec, segment.header.constants);
      return plan === undefined ? "0" : `1 ${serializePlan(plan, tables, spec)}`;
    },
    // The runs of a request have the same constants.
    ([actions]) => actions.join(" "),
  );
  return (run) => {
    const { segment, mode, anomaly } = run;
    if (mode !== "default" || anomaly !== undefined || segment.order === undefined) return "0";
    if (planSilentSteps(spec) !== undefined || !hasOperations(segment.events)) return "0";
    const actions = new Set<string>();
    for (const { event, silentRules } of segment.events) {
      if (event.action === undefined || silentRules !== undefined) return "0";
      actions.add(event.action);
    }
    const ofSpec = [...actions].filter(
      (action) => action !== STATE_CHECK && !isInitialStep({ event: { seq: 0, action } }, spec),
    );
    return serializers([ofSpec.toSorted(), run]);
  };
};

const serializePlan = (plan: MergePlan, tables: BatchTables, spec: LoadedSpec): string => {
  // Number 0 stands for all rigid classes.
  const numbers = new Map<ValueClass, number>();
  const numberOf = (values: ValueClass | undefined): number => {
    if (values === undefined || plan.isRigid(values)) return 0;
    if (!numbers.has(values.root)) numbers.set(values.root, numbers.size + 1);
    return numbers.get(values.root) ?? 0;
  };
  const actions = tables.actions.map((action, index) => {
    const parameters = plan.actions.get(action);
    const isStuttering = action === STATE_CHECK || isInitialStep({ event: { seq: 0, action } }, spec);
    const classes = (tables.parameters[index] ?? []).map((name) => numberOf(parameters?.get(name)));
    return `${Number(parameters === undefined && !isStuttering)} ${encodeList(classes)}`;
  });
  const variables = spec.model.variables.map(({ name }) => numberOf(plan.variable(name)));
  const logged = tables.stateVariables.map((name) => numberOf(plan.variable(name)));
  const classes: string[] = [];
  // The map grows during iteration.
  for (const values of numbers.keys()) classes.push(serializeClass(values, plan, numberOf));
  return [
    encodeList(classes),
    encodeList(actions),
    tables.actions.indexOf(STATE_CHECK) + 1,
    encodeList(variables),
    encodeList(logged),
  ].join(" ");
};

const toValue = (literal: Literal): TlaValue =>
  typeof literal === "string" ? string(literal) : int(literal);

const serializeClass = (
  values: ValueClass,
  plan: MergePlan,
  numberOf: (part: ValueClass | undefined) => number,
): string => {
  const { fields, item, literals } = values.facts;
  const print = (elements: readonly TlaValue[]): string => valueText(seq(elements), LOGGED_VALUES);
  const tests = plan.testsOf(values);
  const sets = tests.flatMap((test) => ("elements" in test ? print(test.elements) : []));
  const boundaries = tests.flatMap((test) => ("least" in test ? test.least : []));
  return [
    // TLC's operators on sequences also accept strings.
    Number(values.parts.length === 0),
    numberOf(item),
    print([...fields.keys()].map(toValue)),
    encodeList([...fields.values()].map(numberOf)),
    print([...literals].map(toValue)),
    encodeList([...new Set(boundaries)]),
    encodeList([...new Set(sets)]),
  ].join(" ");
};
