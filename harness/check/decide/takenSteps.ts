import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { isInitialStep } from "../convert/composition.ts";

/** The name under which the events without an action are counted. */
export const UNNAMED = "(none)";

/**
 * Returns whether some event of a run takes a step. `counts` has the number of matched events for each action, without
 * state assertions and indeterminate operations. `stuttering` of the unnamed events may have changed nothing.
 */
export const takesStep = (
  counts: ReadonlyMap<string, number>,
  stuttering: number,
  spec: Pick<LoadedSpec, "shape">,
): boolean => {
  const names = [...counts].flatMap(([name, count]) => (name === UNNAMED || count === 0 ? [] : name));
  if (names.some((action) => !isInitialStep({ event: { seq: 1, action } }, spec))) return true;
  // Without an Init event, the first event may only log the initial state.
  return (counts.get(UNNAMED) ?? 0) - stuttering > (names.length === 0 ? 1 : 0);
};
