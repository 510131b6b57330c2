import { listSteps, type SpecStep } from "../check/search/steps.ts";
import { actionText } from "../replay/graph/stateGraph.ts";
import { leafOccurrences } from "../spec/actionContext.ts";
import type { LoadedSpec } from "../spec/loadSpec.ts";
import type { EnabledSteps, EnabledStep } from "./protocol.ts";
import {
  describeStop,
  diffStates,
  toItfFields,
  formatState,
  type QueryContext,
  type StateValues,
} from "./state.ts";

/** The maximum number of steps listed per state. */
const MAX_STEPS = 1000;

/** Lists the steps of all actions in a state, including the silent actions and the steps that a property rules out. */
export const computeEnabledSteps = async (
  state: StateValues,
  { header, spec, session }: QueryContext,
): Promise<EnabledSteps> => {
  const actions = new Set(leafOccurrences(spec).map(({ name }) => name));
  const queries = [...actions].map((action) => ({
    from: state,
    step: { line: 1, event: { seq: 1, action } },
  }));
  const answer = await listSteps({ header, queries, limit: MAX_STEPS }, spec, session);
  if (!answer.ok) return { steps: [], incompleteReason: describeStop(answer.stop) };
  const allSteps = answer.value.flatMap(({ steps }) =>
    steps.flatMap((step) => toEnabledStep(step, state, spec) ?? []),
  );
  const distinctSteps = new Map(allSteps.map((step) => [`${step.text} ${JSON.stringify(step.after)}`, step]));
  const steps = [...distinctSteps.values()].slice(0, MAX_STEPS);
  const error = answer.value.find((list) => list.error !== undefined)?.error;
  if (error !== undefined) return { steps, incompleteReason: describeStop({ cause: "evaluation", error }) };
  const isTruncated = distinctSteps.size > MAX_STEPS || answer.value.some((list) => list.isTruncated);
  return {
    steps,
    incompleteReason: isTruncated ? `there may be more than these ${steps.length} steps` : undefined,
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
  const violates = [violated ?? []].flat().toSorted();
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
