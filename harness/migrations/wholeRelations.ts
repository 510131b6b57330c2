import { leafOccurrences } from "../spec/actions/actionContext.ts";
import { namesOnlyIn, withWholeRelations } from "../spec/actions/actionNames.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";

/**
 * Maps each action that a path file of 1.4.0 may have, and that is now split, to the actions that have its steps. With
 * `TraceNext == Next \/ Extra`, all steps of `Next == (A \/ B) /\ history' = ...` were named `Next`.
 */
export const splitActionsOf = (spec: LoadedSpec): ReadonlyMap<string, readonly string[]> => {
  const whole = withWholeRelations(spec);
  const leaves = leafOccurrences(spec);
  return new Map(
    namesOnlyIn(whole, spec).map((former) => [
      former,
      leaves.flatMap(({ name, path }) => (path.includes(former) ? name : [])),
    ]),
  );
};
