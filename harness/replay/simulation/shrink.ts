import { stateText } from "../../spec/values/value.ts";
import { ReplayAborted, type ReplayDriver } from "../driver.ts";
import { DriverError } from "../driverFile/driverContext.ts";
import { Shrinker, type SeededEdit } from "../shrinker.ts";
import { append, prefixOf, requestedSteps, type Behaviour, type RequestedStep } from "./behaviour.ts";
import { failingAction, failureKind } from "./findings.ts";
import { GeneratorError, type BehaviourGenerator, type Detail } from "./generator.ts";
import { openActionsOf, runBehaviour, type BehaviourTest, type Execution } from "./runBehaviour.ts";
import { magnitudeOf, shrinkIntegers, type EditedPath } from "./shrinkIntegers.ts";

interface ShrinkContext {
  readonly generator: BehaviourGenerator;
  readonly isStopped: () => boolean;
}

interface ShrinkTask extends ShrinkContext {
  readonly detail: Detail;
  /** Runs a candidate. Returns its execution if it fails in the same way, and null otherwise. */
  readonly test: (
    candidate: Behaviour,
    nextPart: BehaviourTest<unknown>["nextPart"],
  ) => Promise<Execution | null>;
}

/** Shrinks a failure by running shorter behaviours against the implementation. */
export const shrinkFailure = <World>(
  original: Execution,
  driver: ReplayDriver<World>,
  context: ShrinkContext,
): Promise<Execution> => {
  const { model } = context.generator;
  const { disabledStep } = original;
  const [kind, action] = [failureKind(original), failingAction(original)];
  const test: ShrinkTask["test"] = async (candidate, nextPart) => {
    const execution = await runBehaviour(candidate, {
      ...context,
      driver,
      nextPart,
      knownSteps: disabledStep && [disabledStep],
      selectDisabled: disabledStep && ((steps) => steps.filter(({ named }) => named.action === action)),
    });
    return execution.reasons.length > 0 && !execution.passesAlone && failureKind(execution) === kind
      ? execution
      : null;
  };
  // The other outcomes of the failing action show whether the driver merely lacks a `chooses`.
  const openActions = openActionsOf(driver, model).concat(action ?? []);
  return shortestOf(original, {
    ...context,
    detail: { openActions, expansionRate: disabledStep ? 1 : 0 },
    test,
  });
};

/** The number of leaves in which arguments may differ that are computed from a sampled value. */
const DERIVED_TOLERANCE = 4;

/**
 * Shrinks the path, and then its sampled integers. If TLC or the driver becomes unusable, the smallest failure until
 * then still counts.
 */
const shortestOf = async (original: Execution, task: ShrinkTask): Promise<Execution> => {
  const { generator, detail, isStopped } = task;
  let shortest = original;
  const shrinker = new Shrinker(requestedSteps(original.behaviour));
  const test = async (
    ...[candidate, nextPart]: Parameters<ShrinkTask["test"]>
  ): Promise<Execution | null> => {
    // Sampled values need not affect the state.
    const steps = candidate.transitions.map(
      ({ step, target }) => `${step.label} ${target.fingerprint} ${stateText(target.samples ?? [])}`,
    );
    return shrinker.isNew([candidate.start.fingerprint, ...steps].join())
      ? task.test(candidate, nextPart)
      : null;
  };
  const keep = (execution: Execution): void => {
    shortest = execution;
    shrinker.steps = requestedSteps(execution.behaviour);
  };
  const attempt = async (path: EditedPath): Promise<boolean> => {
    const { behaviour: best } = shortest;
    const isSmaller = (other: Behaviour): boolean =>
      other.transitions.length < best.transitions.length || magnitudeOf(other) < magnitudeOf(best);
    const approximate = { tolerance: DERIVED_TOLERANCE, seed: 0, maxLength: best.transitions.length };
    const candidate = await generator.follow({ ...path, ...detail, approximate });
    const smaller = isSmaller(candidate) ? await test(candidate, () => null) : null;
    if (smaller === null || !isSmaller(smaller.behaviour)) return false;
    keep(smaller);
    return true;
  };
  try {
    let includesRandom = true;
    do {
      for (const edit of shrinker.edits({ includesRandom })) {
        if (isStopped()) break;
        const { candidate, nextPart } = await repair(shortest.behaviour, edit, task);
        const shorter = await test(candidate, nextPart);
        if (shorter !== null) keep(shorter);
      }
      includesRandom = false;
    } while (await shrinkIntegers({ current: () => shortest.behaviour, attempt, isStopped }));
  } catch (error) {
    if (![GeneratorError, DriverError, ReplayAborted].some((type) => error instanceof type)) throw error;
  }
  return shortest;
};

/**
 * Has TLC repair an edited path into a behaviour. `nextPart` continues with the remaining steps if the
 * implementation chooses another outcome.
 */
const repair = async (
  best: Behaviour,
  { kept, randomSteps = 0, steps, tolerance, seed }: SeededEdit<RequestedStep>,
  { generator, detail }: ShrinkTask,
) => {
  const room = ({ transitions }: Behaviour): number => best.transitions.length - 1 - transitions.length;
  let prefix = prefixOf(best, kept);
  const length = Math.min(randomSteps, room(prefix));
  if (length > 0)
    prefix = append(prefix, await generator.walk({ number: seed, length, after: prefix, ...detail }));
  let remaining = steps;
  const follow = (from: Behaviour): Promise<Behaviour> =>
    generator.follow({
      from,
      steps: remaining,
      ...detail,
      approximate: { tolerance, seed, maxLength: room(from) },
    });
  const nextPart: BehaviourTest<unknown>["nextPart"] = (executed, isDiverted) => {
    if (!isDiverted) return null;
    if (executed.transitions.length > prefix.transitions.length)
      remaining = remaining.slice(executed.transitions.at(-1)?.progress);
    prefix = executed;
    return follow(executed);
  };
  return { candidate: append(prefix, await follow(prefix)), nextPart };
};
