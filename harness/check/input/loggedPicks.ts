import { occurrencesOf, type ActionOccurrence } from "../../spec/actions/actionContext.ts";
import { hasArgument, splitAtPicks } from "../../spec/actions/branchPicks.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { constrainedPicks } from "./values/mappingPlan.ts";

/** Returns the logged names that are picks of some occurrence of an event's action. */
export const loggedPicksOfEvent = (
  action: string | undefined,
  logged: readonly string[],
  spec: LoadedSpec,
): readonly string[] =>
  occurrencesOf(action, spec.shape).flatMap((occurrence) =>
    constrainedPicks(occurrence, { action, logged }, spec),
  );

/** Like `occurrencesOf`, but if the logged arguments include picks of branches, returns the branches with all of them. */
export const occurrencesWith = (
  action: string | undefined,
  logged: readonly string[],
  spec: LoadedSpec,
): readonly ActionOccurrence[] =>
  occurrencesOf(action, spec.shape).flatMap((occurrence) => {
    const picks = constrainedPicks(occurrence, { action, logged }, spec);
    return picks.length === 0
      ? occurrence
      : splitAtPicks(occurrence).filter((branch) => picks.every((name) => hasArgument(branch, name)));
  });
