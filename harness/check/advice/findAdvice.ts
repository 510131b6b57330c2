import type { ConfigAdvice, Divergence } from "../checkReport.ts";
import type { TraceOutcome } from "../decide/traceOutcome.ts";
import type { ConfigChange } from "./configChanges.ts";

/** The outcome of a run with a change of the config file. */
export interface Trial extends Pick<TraceOutcome, "report" | "actions"> {
  readonly change: ConfigChange;
}

/** Validates the run with a change. Returns undefined if that fails, or if the budget is spent. */
export type TryChange = (change: ConfigChange) => Promise<Trial | undefined>;

export interface Candidates {
  /** The actions that no event names. */
  readonly unlogged: readonly string[];
  readonly startFrom: ConfigAdvice["startFrom"];
}

/** A change with which the run still does not conform is only reported if this many more events match. */
const MIN_PROGRESS = 5;

/** The maximum number of trials that each leave out one of the silent actions. */
const MAX_REMOVALS = 4;

/**
 * Finds a small change with which a diverging run conforms, or at least matches further. The result is always a trial
 * of exactly that change, because the bounds on silent steps depend on which actions are silent.
 */
export const findAdvice = async (
  original: TraceOutcome["report"],
  { unlogged, startFrom }: Candidates,
  tryChange: TryChange,
): Promise<Trial | undefined> => {
  const mismatch = original.divergence ?? original.mismatch;
  const changes: readonly ConfigChange[] = [
    // No silent step precedes an Init event.
    ...(unlogged.length > 0 && mismatch?.initial !== true ? [{ silent: unlogged }] : []),
    ...(startFrom === undefined ? [] : [{ silent: [], startFrom }]),
    ...(startFrom === undefined || unlogged.length === 0 ? [] : [{ silent: unlogged, startFrom }]),
  ];
  // The search may stop long before the conflict of a history, so its number of matched events is no baseline.
  const baseline = mismatch?.merged ? Infinity : original.matched + MIN_PROGRESS - 1;
  let best: Trial | undefined;
  for (const change of changes) {
    const trial = await tryEvaluable(change, mismatch, tryChange);
    if (progressOf(trial) > (best === undefined ? baseline : progressOf(best)) || conforms(trial))
      best = trial;
    if (conforms(best)) break;
  }
  return best && minimize(best, tryChange);
};

const conforms = (trial: Trial | undefined): boolean => trial?.report.verdict === "conforms";

/** If some actions are silent, the lack of another one often shows as a mismatch within the default bound. */
export const hasMismatch = ({ verdict, cause }: TraceOutcome["report"]): boolean =>
  verdict === "diverges" || cause === "silent-bound";

/** Returns how far a trial got. A search that was stopped by an error or a time limit does not count. */
const progressOf = (trial: Trial | undefined): number => {
  if (trial === undefined) return -1;
  const { verdict, cause, matched, events } = trial.report;
  if (verdict === "conforms") return events + 1;
  return hasMismatch(trial.report) || cause === "gap" ? matched : -1;
};

/** If TLC cannot evaluate one of the actions, falls back to those that were enabled at the divergence. */
const tryEvaluable = async (
  change: ConfigChange,
  mismatch: Divergence | undefined,
  tryChange: TryChange,
): Promise<Trial | undefined> => {
  const trial = await tryChange(change);
  const silent = change.silent.filter((name) => mismatch?.enabled.some(({ action }) => action === name));
  const isNarrower = silent.length > 0 && silent.length < change.silent.length;
  return trial?.report.cause === "evaluation" && isNarrower ? tryChange({ ...change, silent }) : trial;
};

/** Keeps the actions that the witness takes, and then tries to do without each, the least frequent first. */
const minimize = async (trial: Trial, tryChange: TryChange): Promise<Trial | undefined> => {
  const { change, actions } = trial;
  const tryOnly = async (silent: readonly string[]): Promise<Trial | undefined> => {
    const smaller = silent.length === 0 ? undefined : await tryChange({ ...change, silent });
    return progressOf(smaller) >= progressOf(trial) ? smaller : undefined;
  };
  const stepsOf = (name: string): number => actions[name]?.silent ?? 0;
  const taken = change.silent.filter((name) => stepsOf(name) > 0);
  let smallest = taken.length === change.silent.length ? trial : await tryOnly(taken);
  for (const name of taken.toSorted((left, right) => stepsOf(left) - stepsOf(right)).slice(0, MAX_REMOVALS))
    if (smallest !== undefined)
      smallest = (await tryOnly(smallest.change.silent.filter((other) => other !== name))) ?? smallest;
  return smallest;
};
