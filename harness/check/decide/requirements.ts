import { groupBy } from "../../../traces/groupBy.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { RequirementReport } from "../checkReport.ts";

/** Combines what several shards found. A requirement is met by the first of the runs that meet it in any shard. */
export const combineRequirements = (
  reports: readonly RequirementReport[],
  indexOfRun: (name: string | null) => number,
): readonly RequirementReport[] =>
  [...groupBy(reports, ({ name }) => name).values()].map(
    (group) =>
      group
        .filter(({ reachedBy }) => reachedBy !== null)
        .sort((left, right) => indexOfRun(left.reachedBy) - indexOfRun(right.reachedBy))[0] ??
      group.find(({ undecided }) => undecided !== undefined) ??
      group[0],
  );

/** Returns an error for each name in `mustReach` that no run reaches. Call it only with the results of all shards. */
export const unmetRequirementProblems = (
  requirements: readonly RequirementReport[] = [],
  system?: string,
): readonly Problem[] =>
  requirements
    .filter(({ reachedBy }) => reachedBy === null)
    .map(({ name, undecided }) => ({
      code: "INC062",
      message: `no conforming run${system === undefined ? "" : ` of ${system}`} ${undecided === undefined ? "reaches" : "is known to reach"} ${name}, which mustReach requires${undecided === undefined ? "" : `: ${undecided}`}`,
      repair: `Add a test that reaches ${name}. If a run already does, log enough that it cannot be matched without ${name} (docs/reference/results.md).`,
    }));
