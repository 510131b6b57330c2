import { isCompleteValue, type LoggedValue } from "../../../traces/format/itf.ts";
import { occurrencesOf } from "../../spec/actions/actionContext.ts";
import { argumentsWith } from "../../spec/actions/branchPicks.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { fromItf, childValues, sameValue, type TlaValue } from "../../spec/values/value.ts";
import { STATE_CHECK } from "../convert/composition.ts";
import type { Witness, WitnessStep } from "../search/witness.ts";
import { predicateOperands } from "../matcher/loggedOperators.ts";
import { modelValuesAt } from "../matcher/modelValuesAt.ts";

/** Pseudo-actions for entries that do not correspond to a named action of the spec. */
const INITIAL = "(initial)";
export const STUTTERING = "(stuttering)";
export const UNNAMED = "(unnamed)";

export type Fields = readonly (readonly [string, TlaValue])[];

/** One state of a witness, with the logged information about the step that leads to it. */
export interface WitnessEntry {
  /** A description of the corresponding log line. It contains text from the log. */
  readonly origin: string;
  readonly action: string;
  /** The completely logged arguments. `logged` likewise holds the completely logged state values. */
  readonly args: Fields;
  readonly logged: Fields;
  /** The predicates of the event, each with the tuple of its operands. */
  readonly where?: Fields;
  /** Whether the log contains further values that TLC does not compare. */
  readonly isPartial: boolean;
  readonly state: Fields;
}

export const toWitnessEntries = ({ file, steps }: Witness, spec: DeclaredSpec): readonly WitnessEntry[] =>
  steps.map((step, index) => {
    const action = actionOf(step, steps[index - 1], spec);
    const event = step.event?.event;
    const parameters = argumentsWith(action, Object.keys(step.silent?.args ?? event?.args ?? {}), spec);
    const args = Object.entries(step.silent?.args ?? event?.args ?? {}).filter(([name]) =>
      parameters.includes(name),
    );
    const logged = Object.entries(event?.state ?? {});
    const where = predicateOperands(event?.where, spec);
    const complete = { args: completeValues(args, spec, action), logged: completeValues(logged, spec) };
    return {
      origin: describeOrigin(step, action, file),
      action,
      ...complete,
      ...(where.length > 0 && { where }),
      isPartial: complete.args.length + complete.logged.length < args.length + logged.length,
      state: spec.model.variables.flatMap(({ name }, variableIndex) => {
        const value = step.state[variableIndex];
        return value === undefined ? [] : [[name, value] as const];
      }),
    };
  });

const actionOf = (step: WitnessStep, previous: WitnessStep | undefined, { shape }: LoadedSpec): string => {
  const { state, event, silent } = step;
  if (previous === undefined) return INITIAL;
  if (silent !== undefined) return silent.action;
  const isUnchanged = state.every((value, index) => sameValue(value, previous.state[index] ?? value));
  const action = event?.event.action;
  if (action === undefined) return isUnchanged ? STUTTERING : UNNAMED;
  // An optional step that changes nothing is equivalent to omitting the step.
  const isOptional = event?.optional !== undefined;
  return occurrencesOf(action, shape).length === 0 || (isOptional && isUnchanged) ? STUTTERING : action;
};

const completeValues = (
  logged: readonly (readonly [string, LoggedValue])[],
  spec: DeclaredSpec,
  action?: string,
): Fields =>
  logged
    .filter(([, value]) => isCompleteValue(value))
    .map(([name, value]) => [name, fromItf(value, modelValuesAt({ action, name }, value, spec))] as const)
    .filter(([, value]) => !isAmbiguous(value));

/** Returns whether the value contains a name that may be either a model value or a string. */
const isAmbiguous = (value: TlaValue): boolean =>
  value.kind === "model" ? value.mayBeString === true : childValues(value).some(isAmbiguous);

const describeOrigin = ({ event, silent }: WitnessStep, action: string, run: string): string => {
  if (event === undefined)
    return silent === undefined ? "the initial state" : "a silent step, not in the log";
  const { file = run, line, part, event: traceEvent } = event;
  const isOmitted = action === STUTTERING && event.optional !== undefined;
  return [
    `${file}:${line}`,
    ...(traceEvent.action === STATE_CHECK ? ["the state before the event"] : []),
    ...(part === undefined ? [] : [`step ${part.step} of ${part.of} of ${part.event}`]),
    ...(isOmitted ? [`${traceEvent.action ?? "the operation"} has no effect`] : []),
  ].join(", ");
};
