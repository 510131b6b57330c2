import { describeOmissions } from "../check/explain/readFindings.ts";
import { listSteps, type SpecStep } from "../check/search/steps.ts";
import { itemAt } from "../evaluator/values.ts";
import { actionText } from "../replay/graph/stateGraph.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { EnabledSteps, EnabledStep } from "./protocol.ts";
import {
  describeStop,
  diffStates,
  toItfFields,
  formatState,
  type QueryContext,
  type StateValues,
} from "./state.ts";

/** The approximate maximum number of steps listed for each action. */
const MAX_STEPS = 1000;

/** Lists the steps of all actions in a state, including the silent actions and the steps that a property rules out. */
export const computeEnabledSteps = async (
  state: StateValues,
  { header, spec, session }: QueryContext,
): Promise<EnabledSteps> => {
  const queries = [{ states: [state] }];
  const answer = await listSteps({ header, queries, limit: MAX_STEPS }, spec, session);
  if (!answer.ok) return { steps: [], incompleteReason: describeStop(answer.stop) };
  const list = itemAt(answer.value, 0);
  const allSteps = list.steps.flatMap((step) => toEnabledStep(step, state, spec) ?? []);
  const distinctSteps = new Map(allSteps.map((step) => [`${step.text} ${JSON.stringify(step.after)}`, step]));
  const omission = describeOmissions(list, "an action has too many steps to list");
  return {
    steps: [...distinctSteps.values()],
    incompleteReason: omission && `some steps may be missing: ${omission}`,
  };
};

const toEnabledStep = (
  { occurrence, args, state, violated }: SpecStep,
  before: StateValues,
  spec: LoadedSpec,
): EnabledStep | null => {
  if (occurrence === undefined) return null;
  const { name: action } = occurrence;
  const values = occurrence.args.flatMap(({ parameter }, index) => {
    const value = args[index];
    return value === undefined ? [] : [[parameter, value] as const];
  });
  const violates = violated.toSorted();
  const after = formatState(state, spec);
  return {
    action,
    args: toItfFields(values),
    text: actionText({ action, args: Object.fromEntries(values) }),
    after: violates.length === 0 ? after : { ...after, history: null },
    changes: diffStates(before, state, spec),
    violates,
  };
};
