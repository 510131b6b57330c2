import type { LoadedSpec } from "../spec/loadSpec.ts";
import type { EnabledSteps, EnabledStep } from "./protocol.ts";
import { diffStates, toItfFields, formatState, type QueryContext, type StateValues } from "./state.ts";
import { createTypeClashes } from "../check/module/analysis/typeClashes.ts";
import { NO_DECLARATIONS } from "../spec/actionContext.ts";
import { STATE_TOO_LARGE } from "../check/explain/divergence.ts";
import { runProbe, type ProbeFindings, type Successor } from "../check/explain/probeRun.ts";
import { actionText } from "../replay/graph/stateGraph.ts";
import { describeTlcError } from "./evaluate.ts";

/** Computes the enabled steps of each state, in a single TLC run. */
export const computeEnabledSteps = async (
  states: readonly StateValues[],
  { header, specNames, session }: QueryContext,
): Promise<readonly EnabledSteps[]> => {
  // An empty event matches any step.
  const events = [{ line: 2, event: { seq: 1 } }];
  const traces = states.map((state, index) => ({
    file: `state ${index + 1}`,
    header,
    events,
    start: [state],
  }));
  // Drop the declarations so that silent actions are listed like any other action.
  const plainSpec = { ...specNames, declarations: NO_DECLARATIONS };
  const clashes = createTypeClashes(specNames.modelValues);
  const run = await runProbe(traces, plainSpec, {
    session: { ...session, clashes },
    depths: traces.map(() => 0),
  });
  const failureReason =
    run.outcome.kind === "finished" ? undefined : describeTlcError(run.outcome, specNames);
  return run.findings.map((findings) => collectSteps(findings, specNames, failureReason));
};

export const STATE_VIOLATES_PROPERTY =
  "this state violates a property in the cfg, so no trace can continue from it";

/** The maximum number of steps listed per state. */
const MAX_STEPS = 1000;

const collectSteps = (
  findings: ProbeFindings,
  spec: LoadedSpec,
  failureReason: string | undefined,
): EnabledSteps => {
  const allSteps = findings.successors.flatMap((successor) => toEnabledStep(successor, findings, spec) ?? []);
  const steps = new Map(allSteps.map((step) => [`${step.text} ${JSON.stringify(step.after)}`, step]));
  const listedSteps = [...steps.values()].slice(0, MAX_STEPS);
  const isTruncated = findings.truncatedLists.size > 0 || steps.size > MAX_STEPS;
  const truncationReason = isTruncated ? `there are more than ${listedSteps.length} steps` : undefined;
  if (findings.truncatedLists.has("states")) return { steps: listedSteps, incompleteReason: STATE_TOO_LARGE };
  return {
    steps: listedSteps,
    incompleteReason:
      failureReason ?? (findings.frontier.length === 0 ? STATE_VIOLATES_PROPERTY : truncationReason),
  };
};

const toEnabledStep = (
  { probe: probeNumber, args, before, after, broken: violations }: Successor,
  { probes }: ProbeFindings,
  spec: LoadedSpec,
): EnabledStep | null => {
  const probe = probes[probeNumber - 1];
  if (probe === undefined) return null;
  const { name: action } = probe;
  const values = probe.args.flatMap(({ parameter }, index) => {
    const value = args[index];
    return value === undefined ? [] : [[parameter, value] as const];
  });
  return {
    action,
    args: toItfFields(values),
    text: actionText({ action, args: Object.fromEntries(values) }),
    after: formatState(after, spec),
    changes: diffStates(before, after, spec),
    violates: violations.map(({ name }) => name).toSorted(),
  };
};
