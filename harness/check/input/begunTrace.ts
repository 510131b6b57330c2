import { isRecorded } from "../../../traces/calls.ts";
import { isWhole, type ItfValue } from "../../../traces/itf.ts";
import { hasCalls } from "../../../traces/times.ts";
import type { LocatedGap, Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { fromItf, readingsOf, seq, type TlaValue } from "../../spec/value.ts";

/** Where a log begins in the middle of a run. */
export interface Begun {
  /** The gap in the place of the beginning; `skipped`: events up to the one that gives the state. */
  readonly gap: LocatedGap;
  /** The line with the state. */
  readonly line: number;
  /** The values of all variables, in the spec's order; several if a name may be a model value or a string. */
  readonly start: readonly (readonly TlaValue[])[];
}

/**
 * A trace whose beginning is missing, from the first event on that gives the values of all variables: that state is
 * taken as it is. Undefined for any other trace, and if no event gives them.
 */
export const begunTrace = (
  { late, gap, ...trace }: Trace,
  { model, modelValues }: Pick<LoadedSpec, "model" | "modelValues">,
): { readonly trace: Trace; readonly begun: Begun } | undefined => {
  if (late === undefined || gap === undefined) return undefined;
  // Calls that were under way then may have happened before that state or after it.
  if (isRecorded(trace) && hasCalls(late.events)) return undefined;
  const states = late.events.map(({ event: { state = {} } }) =>
    model.variables.flatMap(({ name }): readonly ItfValue[] => {
      const value = state[name];
      return value !== undefined && isWhole(value) ? [value] : [];
    }),
  );
  const index = states.findIndex((values) => values.length === model.variables.length);
  const [values, event] = [states[index], late.events[index]];
  if (values === undefined || event === undefined) return undefined;
  const start = readingsOf(seq(values.map((value) => fromItf(value, modelValues)))).map((state) =>
    state.kind === "seq" ? state.elements : [],
  );
  if (start.length === 0) return undefined;
  return {
    trace: { ...trace, ...late, events: late.events.slice(index + 1) },
    begun: { gap: { ...gap, skipped: index + 1 }, line: event.line, start },
  };
};
