import type { ItfValue } from "../../../traces/format/itf.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import type { ExpandedStep } from "../convert/composition.ts";
import type { SilentStep } from "../matcher/silentSteps.ts";
import type { State } from "./states.ts";

/** A behaviour of the spec that matches a run. */
export interface Witness {
  /** The name of the run in the report. */
  readonly file: string;
  readonly header: TraceHeader;
  /** The steps, starting with the initial state. The list is empty if a state is too large to list. */
  readonly steps: readonly WitnessStep[];
  /** An order of logged names in which TLC makes the same choices as the witness. */
  readonly nameOrder?: readonly string[] | undefined;
  /** The entries of `values` in the config file that replaced or rounded the run's values. */
  readonly mappings?: string | undefined;
}

export interface WitnessStep {
  /** The state after the step, in the order of the spec's variables. */
  readonly state: readonly TlaValue[];
  /**
   * The event, or the step of a composed event, that this step matches. The step may be a stuttering step.
   */
  readonly event?: ExpandedStep;
  readonly silent?: { readonly action: string; readonly args: Readonly<Record<string, ItfValue>> };
}

interface Path {
  readonly trace: { readonly events: readonly ExpandedStep[] };
  readonly silent: readonly SilentStep[];
}

/** Returns the events and silent steps of a path, in order. */
const stepsOfPath = ({ trace, silent }: Path): readonly Omit<WitnessStep, "state">[] => {
  const steps: Omit<WitnessStep, "state">[] = [];
  let silentIndex = 0;
  for (const [index, event] of trace.events.entries()) {
    for (let step = silent[silentIndex]; step?.before === index + 1; step = silent[(silentIndex += 1)])
      steps.push({ silent: { action: step.action, args: step.args } });
    steps.push({ event });
  }
  // A complete run may end with the silent steps that meet its obligations.
  return [...steps, ...silent.slice(silentIndex).map(({ action, args }) => ({ silent: { action, args } }))];
};

/** Pairs the states of a path with the steps that lead to them. */
export const buildWitnessSteps = (
  path: Path,
  states: readonly State[],
  { model }: LoadedSpec,
): readonly WitnessStep[] => {
  const steps = [{}, ...stepsOfPath(path).filter(({ event }) => event?.optional?.isAlwaysSkipped !== true)];
  if (states.length !== steps.length) return [];
  return states.map((state, index) => ({ ...steps[index], state: state.slice(0, model.variables.length) }));
};
