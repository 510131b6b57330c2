import { electionMutants, votingMutants } from "./voting.ts";
import { faultMutants, lifecycleMutants, disabledActionMutants } from "./lifecycle.ts";
import { leadershipMutants, leaderChangeMutants } from "./leadership.ts";
import type { Mutant } from "./mutant.ts";
import { roundMutants, scoutingMutants, timingMutants } from "./scouting.ts";

/**
 * The mutants that can be exposed without fault injection. `traces/invalid` contains a trace for most of
 * them.
 */
export const mutants: readonly Mutant[] = [...electionMutants, ...leadershipMutants, ...scoutingMutants];

/** The mutants that cover the elector's remaining transitions, and the output for its driver. */
export const transitionMutants: readonly Mutant[] = [
  ...votingMutants,
  ...leaderChangeMutants,
  ...roundMutants,
  ...lifecycleMutants,
  ...timingMutants,
  ...disabledActionMutants,
];

/** All mutants. A checker that misses one of them has a bug. */
export const everyMutant: readonly Mutant[] = [...mutants, ...faultMutants, ...transitionMutants];
