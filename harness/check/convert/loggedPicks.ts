import { occurrencesOf, type ActionOccurrence } from "../../spec/actions/actionContext.ts";
import { allPicksOf, hasArgument, splitAtPicks } from "../../spec/actions/branchPicks.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { constrainedPicks } from "./values/mappingPlan.ts";

/** Returns the logged names that are picks of some occurrence of an event's action. */
export const loggedPicksOfEvent = (
  action: string | undefined,
  logged: readonly string[],
  spec: DeclaredSpec,
): readonly string[] =>
  occurrencesOf(action, spec.shape).flatMap((occurrence) =>
    constrainedPicks(occurrence, { action, logged }, spec),
  );

/** The logged names that tell an action from another definition with its name. */
interface DistinctArguments {
  readonly own: readonly string[];
  readonly foreign: readonly string[];
}

/**
 * LOCAL and LET allow several actions with one name, and a wrapper has the choices of the action that it receives. An
 * event that gives a foreign argument and no own argument means the other action.
 */
export const argumentsOfNamesakes = (
  occurrence: ActionOccurrence,
  logged: readonly string[],
  { shape }: LoadedSpec,
): readonly DistinctArguments[] => {
  const takes = (action: ActionOccurrence, name: string): boolean =>
    hasArgument(action, name) || allPicksOf(action).includes(name);
  return occurrencesOf(occurrence.name, shape)
    .map((other) => ({
      own: logged.filter((name) => takes(occurrence, name) && !takes(other, name)),
      foreign: logged.filter((name) => takes(other, name) && !takes(occurrence, name)),
    }))
    .filter(({ foreign }) => foreign.length > 0);
};

/** Like `occurrencesOf`, but if the logged arguments include picks of branches, returns the branches with all of them. */
export const occurrencesWith = (
  action: string | undefined,
  logged: readonly string[],
  spec: DeclaredSpec,
): readonly ActionOccurrence[] =>
  occurrencesOf(action, spec.shape).flatMap((occurrence) => {
    if (argumentsOfNamesakes(occurrence, logged, spec).some(({ own }) => own.length === 0)) return [];
    const picks = constrainedPicks(occurrence, { action, logged }, spec);
    return picks.length === 0
      ? occurrence
      : splitAtPicks(occurrence).filter((branch) => picks.every((name) => hasArgument(branch, name)));
  });
