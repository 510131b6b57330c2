import { childValues, int, withChildValues, type TlaValue } from "../../spec/values/value.ts";
import type { SpecState } from "../driver.ts";
import { requestedSteps, statesOf, type Behaviour, type RequestedStep } from "./behaviour.ts";
import { integersIn } from "./sampledChoices.ts";

/** A path to follow from an initial state. */
export interface EditedPath {
  readonly from: SpecState;
  readonly initialSamples: readonly TlaValue[];
  readonly steps: readonly RequestedStep[];
}

export interface IntegerShrinkTask {
  /** Returns the smallest failing behaviour so far. */
  readonly current: () => Behaviour;
  /** Runs a path, and returns whether it has become the current behaviour. It must be smaller by `magnitudeOf`. */
  readonly attempt: (path: EditedPath) => Promise<boolean>;
  readonly isStopped: () => boolean;
}

/**
 * A failure need not be monotonic: a double represents 2^53 + 2, but not 2^53 + 1. These magnitudes are therefore
 * tried in ascending order, before a bisection.
 */
const LIKELY_LIMITS: readonly bigint[] = [
  0n,
  1n,
  2n,
  ...[7n, 8n, 15n, 16n, 24n, 31n, 32n, 53n, 63n, 64n, 127n, 128n, 255n, 256n].flatMap((bits) =>
    [-1n, 0n, 1n, 2n].map((offset) => 2n ** bits + offset),
  ),
];

const abs = (integer: bigint): bigint => (integer < 0n ? -integer : integer);

/** Returns the integers that were chosen for the initial state, and then those of each step. */
const chosenIntegers = (behaviour: Behaviour): readonly (readonly bigint[])[] =>
  statesOf(behaviour).map(({ samples = [] }, position) => {
    const args = Object.values(behaviour.transitions[position - 1]?.step.requested.args ?? {});
    return [...samples, ...args].flatMap(integersIn);
  });

export const magnitudeOf = (behaviour: Behaviour): bigint =>
  chosenIntegers(behaviour)
    .flat()
    .reduce((sum, integer) => sum + abs(integer), 0n);

/** Moves the integers in a behaviour with sampled choices towards 0. Returns whether any has become smaller. */
export const shrinkIntegers = async (task: IntegerShrinkTask): Promise<boolean> => {
  const original = task.current();
  if (statesOf(original).every(({ samples }) => samples === undefined)) return false;
  for (let before; before !== task.current();) {
    before = task.current();
    // A later step often needs what an earlier step has provided, so it has to shrink first.
    for (let position = before.transitions.length; position >= 0; position -= 1)
      for (const integer of new Set(chosenIntegers(task.current())[position])) {
        const occurrences = chosenIntegers(task.current()).filter((integers) => integers.includes(integer));
        if (occurrences.length > 1) await shrinkInteger(task, integer, () => true);
        if (chosenIntegers(task.current())[position]?.includes(integer) === true)
          await shrinkInteger(task, integer, (other) => other === position);
      }
  }
  return task.current() !== original;
};

/** Replaces an integer, at some positions of the current behaviour, by the smallest one found that still fails. */
const shrinkInteger = async (
  { current, attempt, isStopped }: IntegerShrinkTask,
  integer: bigint,
  isAffected: (position: number) => boolean,
): Promise<void> => {
  const behaviour = current();
  const fails = async (magnitude: bigint): Promise<boolean> =>
    !isStopped() && attempt(replaced(behaviour, integer, integer < 0n ? -magnitude : magnitude, isAffected));
  let [passing, failing] = [-1n, abs(integer)];
  const narrow = async (magnitude: bigint): Promise<void> => {
    if (magnitude <= passing || magnitude >= failing) return;
    if (await fails(magnitude)) failing = magnitude;
    else passing = magnitude;
  };
  for (const limit of LIKELY_LIMITS) await narrow(limit);
  while (failing - passing > 1n && !isStopped()) await narrow((passing + failing) / 2n);
};

const replaced = (
  behaviour: Behaviour,
  from: bigint,
  to: bigint,
  isAffected: (position: number) => boolean,
): EditedPath => {
  const replace = (value: TlaValue): TlaValue => {
    if (value.kind !== "int") return withChildValues(value, childValues(value).map(replace));
    return BigInt(value.value) === from ? int(to) : value;
  };
  const { values, samples = [] } = behaviour.start;
  return {
    from: values,
    initialSamples: isAffected(0) ? samples.map(replace) : samples,
    steps: requestedSteps(behaviour).map((step, index) =>
      isAffected(index + 1)
        ? {
            ...step,
            args: Object.fromEntries(
              Object.entries(step.args).map(([name, value]) => [name, replace(value)]),
            ),
            samples: step.samples?.map(replace),
          }
        : step,
    ),
  };
};
