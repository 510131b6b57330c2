import { memoize } from "../../common/collections.ts";
import { encodeFields, type Fields } from "../../evaluator/fields.ts";
import { LOGGED_VALUES } from "../../evaluator/values.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { valueText } from "../../spec/generate/moduleText.ts";
import { int, seq, string, type TlaValue } from "../../spec/values/value.ts";
import { hasOperations } from "../../../traces/ordering/times.ts";
import { isInitialStep, STATE_CHECK } from "../convert/composition.ts";
import type { Literal, ValueClass } from "../convert/values/valueClass.ts";
import { planMerging, type MergePlan } from "../matcher/analysis/merging.ts";
import { planSilentSteps } from "../matcher/silentSteps.ts";
import type { BatchTables } from "../matcher/tables.ts";
import { loggedPicksOfEvent } from "../convert/loggedPicks.ts";
import type { SearchedRun } from "./searchOutput.ts";

const NO_MERGING: Fields = { merges: false };

/** Returns a function that encodes the plan for merging the values of a run, as MergePlan.java reads it. */
export const createMergeFields = (
  tables: BatchTables,
  spec: DeclaredSpec,
): ((run: SearchedRun) => Fields) => {
  const planFieldsOf = memoize(
    ([actions, { segment }]: readonly [readonly string[], SearchedRun]): Fields => {
      // The analysis finds the classes of parameters, but not those of the picks in a branch.
      const logsBranchPick = (action: string): boolean => {
        const logged = tables.parameters[tables.actions.indexOf(action)] ?? [];
        return loggedPicksOfEvent(action, logged, spec).length > 0;
      };
      if (actions.some(logsBranchPick)) return NO_MERGING;
      const plan = planMerging(actions, spec, segment.header.constants);
      return plan === undefined ? NO_MERGING : planFields(plan, tables, spec);
    },
    // The runs of a request have the same constants.
    ([actions]) => actions.join(" "),
  );
  return (run) => {
    const { segment, mode, anomaly } = run;
    if (mode !== "default" || anomaly !== undefined || segment.order === undefined) return NO_MERGING;
    if (planSilentSteps(spec) !== undefined || !hasOperations(segment.events)) return NO_MERGING;
    const actions = new Set<string>();
    for (const { event, silentRules } of segment.events) {
      if (event.action === undefined || silentRules !== undefined) return NO_MERGING;
      actions.add(event.action);
    }
    const ofSpec = [...actions].filter(
      (action) => action !== STATE_CHECK && !isInitialStep({ event: { seq: 0, action } }, spec),
    );
    return planFieldsOf([ofSpec.toSorted(), run]);
  };
};

const planFields = (plan: MergePlan, tables: BatchTables, spec: LoadedSpec): Fields => {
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
    return encodeFields({ isDropped: parameters === undefined && !isStuttering, parameters: classes });
  });
  const variables = spec.model.variables.map(({ name }) => numberOf(plan.variable(name)));
  const logged = tables.stateVariables.map((name) => numberOf(plan.variable(name)));
  const classes: string[] = [];
  // The map grows during iteration.
  for (const values of numbers.keys()) classes.push(serializeClass(values, plan, numberOf));
  const stateCheck = tables.actions.indexOf(STATE_CHECK) + 1;
  return { merges: true, classes, actions, stateCheck, variables, loggedVariables: logged };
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
  return encodeFields({
    // TLC's operators on sequences also accept strings.
    mergesStrings: values.parts.length === 0,
    item: numberOf(item),
    fieldNames: print([...fields.keys()].map(toValue)),
    fieldClasses: [...fields.values()].map(numberOf),
    literals: print([...literals].map(toValue)),
    boundaries: [...new Set(boundaries)],
    sets: [...new Set(sets)],
  });
};
