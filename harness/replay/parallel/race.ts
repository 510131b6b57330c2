import type { SpecState, SpecStep, SystemAnswer } from "../driver.ts";

/** Steps to be taken at the same time, and the way to where they begin. */
export interface Race {
  readonly start: SpecState;
  readonly way: readonly SpecStep[];
  /** None: only the way is taken, one step after the other. */
  readonly together: readonly SpecStep[];
}

export interface DoneOutcome {
  readonly kind: "done";
  /** Of the steps on the way. */
  readonly wayAnswers: readonly SystemAnswer[];
  /** What the system showed after the way. */
  readonly before: SpecState;
  /** Of the steps at the same time, in their order. */
  readonly answers: readonly SystemAnswer[];
  readonly shown: SpecState;
}

/** What one run of a race has shown. */
export type RaceOutcome = DoneOutcome | BrokenOutcome;

/** The system failed, ended, or did not answer. */
export interface BrokenOutcome {
  readonly kind: "broken";
  readonly reason: string;
  /** At which step of the way, if it is known not to have been at the steps at the same time. */
  readonly at?: number | undefined;
}

export interface RaceRuns<Outcome = RaceOutcome> {
  /** Equal outcomes are there once. */
  readonly seen: readonly { readonly outcome: Outcome; readonly runs: number }[];
  /** Whether the steps could overlap at all: those that answer at once come one after the other. */
  readonly canOverlap: boolean;
}

/** Runs a race again and again for about so many milliseconds, at least once. */
export type Racer = (race: Race, milliseconds: number) => RaceRuns;

/** Counts equal outcomes. */
export const createOutcomes = <Outcome>() => {
  const counts = new Map<string, { readonly outcome: Outcome; runs: number }>();
  return {
    add: (key: string, outcome: () => Outcome): void => {
      const known = counts.get(key);
      if (known === undefined) counts.set(key, { outcome: outcome(), runs: 1 });
      else known.runs += 1;
    },
    all: (): RaceRuns<Outcome>["seen"] => [...counts.values()],
  };
};
