import { isUnchanged, matchesState } from "./compare.ts";
import type { ReplayDriver, SpecState, SpecStep, StepResult } from "./driver.ts";
import { forbidExit } from "./driverFile/forbidExit.ts";
import type { LoadedDriver } from "./driverFile/loadDriver.ts";
import { actionText } from "./graph/stateGraph.ts";
import type { Racer } from "./parallel/race.ts";

/** How well a driver has executed a step, at best. A step that changes no reported variable shows nothing. */
const [NO_EFFECT, WRONG_EFFECT, RIGHT_EFFECT] = [0, 1, 2];

export interface NameCriteria {
  /** The actions that the driver may not know. */
  readonly actions: readonly string[];
  /**
   * Whether every step must have had its right effect, since a default case gets some steps right by chance.
   * Otherwise any effect of any step shows that the driver knows the names.
   */
  readonly isPerStep: boolean;
}

export interface NameObserver {
  readonly driver: LoadedDriver;
  /** Returns whether the driver has mishandled a step in a way that an unknown name explains. */
  readonly isInDoubt: () => boolean;
  /** Returns how much the driver has shown that it knows the names, where 0 is nothing. */
  readonly score: () => number;
}

/** Observes whether a driver knows some action names. It sends no request of its own. */
export const observeNames = (loaded: LoadedDriver, criteria: NameCriteria): NameObserver => {
  const actions = new Set(criteria.actions);
  const effects = new Map<string, number>();
  let { isPerStep } = criteria;
  let hasEffect = false;
  const keyOf = (step: SpecStep & { readonly text?: string }): string =>
    isPerStep ? (step.text ?? actionText(step)) : step.action;
  const record = (step: SpecStep, effect: number): void => {
    if (!actions.has(step.action)) return;
    hasEffect ||= effect > NO_EFFECT;
    effects.set(keyOf(step), Math.max(effect, effects.get(keyOf(step)) ?? NO_EFFECT));
  };
  const isInDoubt = (): boolean =>
    isPerStep
      ? [...effects.values()].some((effect) => effect < RIGHT_EFFECT)
      : effects.size > 0 && !hasEffect;

  const observeDriver = <World>(driver: ReplayDriver<World>): ReplayDriver<World> => {
    const { perform, outcomes, project, withCopy } = driver;
    const observe = (world: World, step: SpecStep, run: () => readonly StepResult<World>[]) => {
      if (!actions.has(step.action) || (isPerStep ? effects.get(keyOf(step)) === RIGHT_EFFECT : hasEffect))
        return run();
      let isProperRejection = false;
      try {
        const results = withoutExit(run);
        isProperRejection = step.after === undefined && results.every(({ kind }) => kind === "refused");
        for (const result of results)
          if (result.kind === "taken") record(step, effectOf(project(world), project(result.world), step));
        return results;
      } finally {
        if (!isProperRejection) record(step, NO_EFFECT);
      }
    };
    return {
      ...driver,
      perform: (world, step) => observe(world, step, () => [perform(world, step)])[0] as StepResult<World>,
      outcomes: outcomes && ((world, step) => observe(world, step, () => outcomes(world, step))),
      // A copy stops the driver for good, but the test may have to be repeated.
      withCopy: withCopy && ((use) => (isInDoubt() ? null : withCopy(use))),
    };
  };

  const { createRacer } = loaded;
  return {
    driver: {
      ...loaded,
      use: (request, use) => loaded.use(request, (driver) => use(observeDriver(driver))),
      createRacer:
        createRacer &&
        (async () => {
          // A race shows too few of its states to tell the effect of each step.
          isPerStep = false;
          return observeRacer(await createRacer(), record);
        }),
    },
    isInDoubt,
    score: () => [...effects.values()].reduce((sum, effect) => sum + effect, 0),
  };
};

const observeRacer =
  (racer: Racer, record: (step: SpecStep, effect: number) => void): Racer =>
  (race, milliseconds) => {
    for (const step of [...race.prefix, ...race.concurrent]) record(step, NO_EFFECT);
    const runs = racer(race, milliseconds);
    for (const { outcome } of runs.outcomes) {
      if (outcome.kind === "crashed") continue;
      const { before, observed, responses, prefixResponses } = outcome;
      const prefixEffect = matchesState(race.start, before) ? NO_EFFECT : RIGHT_EFFECT;
      for (const [index, step] of race.prefix.entries())
        if (prefixResponses[index]?.kind === "taken") record(step, prefixEffect);
      for (const [index, step] of race.concurrent.entries())
        if (responses[index]?.kind === "taken") record(step, effectOf(before, observed, step));
    }
    return runs;
  };

const effectOf = (before: SpecState, actual: SpecState, { after }: SpecStep): number => {
  if (isUnchanged(before, actual)) return NO_EFFECT;
  return after !== undefined && matchesState(after, actual) ? RIGHT_EFFECT : WRONG_EFFECT;
};

/** A driver may exit on an unknown action. */
const withoutExit = <R>(run: () => R): R => {
  const allowExit = forbidExit();
  try {
    return run();
  } finally {
    allowExit();
  }
};
