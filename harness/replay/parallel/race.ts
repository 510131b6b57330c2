import type { SpecState, SpecStep, SystemResponse } from "../driver.ts";

/** A group of concurrent steps, and the sequential prefix that leads to their starting state. */
export interface Race {
  readonly start: SpecState;
  readonly prefix: readonly SpecStep[];
  /** The concurrent steps. If there are none, only the prefix is run. */
  readonly concurrent: readonly SpecStep[];
}

export interface CompletedOutcome {
  readonly kind: "completed";
  /** The responses to the steps of the prefix. */
  readonly prefixResponses: readonly SystemResponse[];
  /** The observed state after the prefix. */
  readonly before: SpecState;
  /** The responses to the concurrent steps, in the order of the group. */
  readonly responses: readonly SystemResponse[];
  readonly observed: SpecState;
}

/** The result of one run of a race. */
export type RaceOutcome = CompletedOutcome | CrashOutcome;

/** A run in which the system threw, exited or timed out. */
export interface CrashOutcome {
  readonly kind: "crashed";
  readonly reason: string;
  /** The index of the prefix step that failed, if the failure is known to precede the concurrent steps. */
  readonly prefixIndex?: number | undefined;
}

export interface RaceRuns<Outcome = RaceOutcome> {
  /** The distinct outcomes, each with its number of runs. */
  readonly outcomes: readonly { readonly outcome: Outcome; readonly runs: number }[];
  /** Whether the steps could overlap. Steps that complete synchronously run one after another. */
  readonly canOverlap: boolean;
  /** Whether the driver has seen the `choices` of the concurrent steps. Otherwise they cannot excuse a rejection. */
  readonly knowsChoices?: boolean;
}

/** Repeats a race for about the given time, and at least once. */
export type Racer = (race: Race, milliseconds: number) => RaceRuns;

/** Creates a counter of distinct outcomes. */
export const createOutcomeCounter = <Outcome>() => {
  const counts = new Map<string, { readonly outcome: Outcome; runs: number }>();
  return {
    add: (key: string, outcome: () => Outcome): void => {
      const entry = counts.get(key);
      if (entry === undefined) counts.set(key, { outcome: outcome(), runs: 1 });
      else entry.runs += 1;
    },
    all: (): readonly { readonly outcome: Outcome; readonly runs: number }[] => [...counts.values()],
  };
};
