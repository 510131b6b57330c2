import { isCompleteValue, type ItfValue } from "../../../traces/format/itf.ts";
import { lineOrderOf } from "../../../traces/ordering/lineOrder.ts";
import { isFromRecorder } from "../../../traces/histories/operations.ts";
import { hasUnreadNodes, mayPrecedeEarlierLines } from "../../../traces/ordering/unreadEvents.ts";
import type { LocatedGap, Trace } from "../../../traces/format/trace.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { fromItf, interpretationsOf, seq, type TlaValue } from "../../spec/values/value.ts";

/** The point at which validation starts in a log that begins mid-run. */
export interface MidRunStart {
  /**
   * The gap at the start of the log. `skipped` counts the events up to and including the one that logs the
   * complete state.
   */
  readonly gap: LocatedGap;
  /** The line of the event that logs the complete state. */
  readonly line: number;
  readonly file?: string | undefined;
  /**
   * The possible start states, each with its values in the spec's variable order. There are several if a name
   * could be either a model value or a string.
   */
  readonly start: readonly (readonly TlaValue[])[];
}

/**
 * For a log that starts mid-run, returns the trace that follows the first event with a complete state. That
 * state is trusted. Returns undefined if the log does not start with a gap, or if no event has a complete
 * state.
 */
export const startAtCompleteState = (
  { afterLeadingGap: afterGap, gap, ...trace }: Trace,
  { model, modelValues, declarations }: Pick<DeclaredSpec, "model" | "modelValues" | "declarations">,
): { readonly trace: Trace; readonly midRunStart: MidRunStart } | undefined => {
  if (afterGap === undefined || gap === undefined) return undefined;
  const skew = declarations.skew;
  // Operations, late events and the steps of other nodes may have taken effect before or after the logged state.
  if (mayPrecedeEarlierLines(gap) || (hasUnreadNodes(gap, skew) && !isFromRecorder(trace))) return undefined;
  if (lineOrderOf({ header: trace.header, events: afterGap.events }, skew) !== "only") return undefined;
  const states = afterGap.events.map(({ event: { state = {} } }) =>
    model.variables.flatMap(({ name }): readonly ItfValue[] => {
      const value = state[name];
      return value !== undefined && isCompleteValue(value) ? [value] : [];
    }),
  );
  const index = states.findIndex((values) => values.length === model.variables.length);
  const [values, event] = [states[index], afterGap.events[index]];
  if (values === undefined || event === undefined) return undefined;
  const startStates = interpretationsOf(seq(values.map((value) => fromItf(value, modelValues)))).map(
    (state) => (state.kind === "seq" ? state.elements : []),
  );
  if (startStates.length === 0) return undefined;
  return {
    trace: { ...trace, ...afterGap, events: afterGap.events.slice(index + 1) },
    midRunStart: {
      gap: { ...gap, skipped: index + 1 },
      line: event.line,
      file: event.file,
      start: startStates,
    },
  };
};
