import { remembered } from "../../../distinct.ts";
import { NOTHING_DECLARED, occurrencesOf } from "../../../spec/actionContext.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { CHECK, type ComposedEvent } from "../../input/composition.ts";
import { seenIn, type Effect } from "./searchTable.ts";
import type { StepTable } from "./stepTable.ts";

type States = readonly number[];

/**
 * What an event does, given the indices of its steps in a table. Any number of silent steps may come before each step.
 * Undefined if the project allows fewer, and that makes a difference. `steps` begin with the silent actions.
 */
export const createEffects = (
  { next: rows }: StepTable,
  steps: readonly ComposedEvent[],
  { declarations = NOTHING_DECLARED, shape }: LoadedSpec,
): ((event: readonly number[]) => Effect) | undefined => {
  const { silent, maxSilent = Infinity } = declarations;
  const count = new Set(silent).size;
  const reach = (state: number, most: number): States => {
    const depths = new Map([[state, 0]]);
    // Grows during the iteration.
    for (const [one, depth] of depths)
      for (const next of depth < most ? (rows[one]?.slice(0, count).flat() ?? []) : [])
        if (!depths.has(next)) depths.set(next, depth + 1);
    return [...depths.keys()];
  };
  const reached = rows.map((_, state) => reach(state, Infinity));
  const isLimited =
    reached.some((all, state) => reach(state, maxSilent).length < all.length) ||
    (count > 0 && steps.some(({ optional }) => optional?.afterSilent === false));
  if (isLimited) return undefined;
  /** No silent step comes before the initial state. */
  const isInitial = (step: number): boolean => {
    const { action = CHECK } = steps[step]?.event ?? {};
    return action !== CHECK && occurrencesOf(action, shape).length === 0;
  };
  const after = (states: States, step: number): States => [
    ...new Set(states.flatMap((state) => rows[state]?.[step] ?? [])),
  ];
  // Nor does one come between a step and the check of the state before it.
  const afterSilent = (states: States, step: number, index: number, event: readonly number[]): States => {
    const isDirect = isInitial(step) || steps[event[index - 1] ?? -1]?.event.action === CHECK;
    return after(isDirect ? states : states.flatMap((state) => reached[state] ?? []), step);
  };
  return remembered(
    (event: readonly number[]) => ({
      next: rows.map((_, state) => event.reduce(afterSilent, [state])),
      sees: seenIn(rows.map((_, state) => event.reduce(after, [state]))),
    }),
    String,
  );
};
