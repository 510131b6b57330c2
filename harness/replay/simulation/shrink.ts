import { createRandomFraction } from "../sample.ts";
import {
  append,
  prefixOf,
  requestedSteps,
  statesOf,
  type Behaviour,
  type RequestedStep,
} from "./behaviour.ts";
import type { BehaviourGenerator, Detail } from "./generator.ts";
import type { BehaviourTest, Execution } from "./runBehaviour.ts";

export interface ShrinkTask {
  readonly generator: BehaviourGenerator;
  readonly detail: Detail;
  /** Runs a candidate. Returns its execution if it fails in the same way, and null otherwise. */
  readonly test: (
    candidate: Behaviour,
    nextPart: BehaviourTest<unknown>["nextPart"],
  ) => Promise<Execution | null>;
  readonly isStopped: () => boolean;
}

/** A change to the current path: keep its first steps, take some random steps, and then follow a list. */
interface Edit {
  readonly kept: number;
  readonly randomSteps?: number;
  readonly steps: readonly RequestedStep[];
  /** See `FollowRequest`. */
  readonly tolerance: number;
}

/** The number of random edits in a row that may fail before the path counts as short enough. */
const PATIENCE = 300;

const FRESH_WALKS = 10;

/**
 * Yields ever shorter failing executions. Deleting a step usually disables later steps or changes their
 * arguments, so the generator repairs each edited path into a behaviour of the spec. Every result has failed
 * the test itself, so the heuristics affect only the length.
 */
export async function* shrinkExecution(original: Execution, task: ShrinkTask): AsyncGenerator<Execution> {
  let best = original.behaviour;
  let steps = requestedSteps(best);
  const tryEdit = createEditRunner(task);
  for (const edit of generateEdits(best, () => steps)) {
    if (steps.length === 0 || task.isStopped()) return;
    const shorter = await tryEdit(best, edit);
    if (shorter === null) continue;
    best = shorter.behaviour;
    steps = requestedSteps(best);
    yield shorter;
  }
}

/** Generates the edits to try. `current` returns the steps of the shortest failing path so far. */
function* generateEdits(original: Behaviour, current: () => readonly RequestedStep[]): Generator<Edit> {
  yield withoutCycles(original);
  // A failure that is easy to reach does not need the original path.
  for (let attempt = 0; attempt < FRESH_WALKS; attempt += 1)
    yield { kept: 0, randomSteps: current().length >> 1, steps: [], tolerance: 0 };
  const random = createRandomIntegers();
  for (let length = Infinity; current().length < length;) {
    for (let size = 2 ** Math.floor(Math.log2(current().length)); size >= 1; size /= 2)
      yield* deletions(current, size);
    yield* pairDeletions(current);
    ({ length } = current());
    for (let attempt = 0; attempt < PATIENCE && current().length === length; attempt += 1)
      yield randomEdit(current(), random);
  }
}

/** Continues from the last visit to each state. The last step is the failing one, and stays. */
const withoutCycles = (behaviour: Behaviour): Edit => {
  const sources = statesOf(behaviour)
    .slice(0, -1)
    .map(({ fingerprint }) => fingerprint);
  const lastVisits = new Map(sources.map((fingerprint, position) => [fingerprint, position]));
  const positions = new Set<number>();
  for (let position = 0; position < sources.length; position += 1)
    positions.add((position = lastVisits.get(sources[position] ?? 0) ?? position));
  return {
    kept: 0,
    steps: requestedSteps(behaviour).filter((_, position) => positions.has(position)),
    tolerance: 0,
  };
};

/** Deletes blocks of one size. Going backward removes the effects of a step before the step itself. */
function* deletions(current: () => readonly RequestedStep[], size: number): Generator<Edit> {
  // A large block often advances a counter, such as a term or an id, that later arguments contain.
  for (const tolerance of size > 2 ? [0, 3] : [0])
    for (let end = current().length; end > 0; end = Math.min(end - Math.ceil(size / 2), current().length))
      yield { kept: Math.max(0, end - size), steps: current().slice(end), tolerance };
}

/** Deletes a step together with the next one that changes the same variables, and so may undo it. */
function* pairDeletions(current: () => readonly RequestedStep[]): Generator<Edit> {
  const variablesOf = ({ changes }: RequestedStep): string => [...changes.keys()].join();
  for (let kept = current().length - 2; kept >= 0; kept -= 1) {
    const [first, ...rest] = current().slice(kept);
    const second = rest.findIndex((step) => first && variablesOf(step) === variablesOf(first));
    if (second >= 0) yield { kept, steps: rest.toSpliced(second, 1), tolerance: 0 };
  }
}

/** Returns an edit that can leave a local minimum of `deletions`. */
const randomEdit = (steps: readonly RequestedStep[], below: (limit: number) => number): Edit => {
  const kept = below(steps.length);
  const size = 1 + below(1 + below(Math.min(12, steps.length - kept)));
  const edit = { kept, steps: steps.slice(kept + size), tolerance: below(5) };
  const kind = below(5);
  if (kind === 0) return edit;
  if (kind === 1) return { ...edit, steps: edit.steps.toSpliced(below(edit.steps.length), 1 + below(4)) };
  if (kind === 2) return { ...edit, randomSteps: 1 + below(size) };
  if (kind === 3) {
    // A step with other arguments may make later steps unnecessary.
    const similar = steps.filter(({ action }) => action === steps[kept]?.action);
    return { ...edit, steps: similar.splice(below(similar.length), 1).concat(steps.slice(kept + 1)) };
  }
  return { ...edit, steps: [], randomSteps: steps.length };
};

const createRandomIntegers = (): ((limit: number) => number) => {
  const fraction = createRandomFraction(0);
  let count = 0;
  return (limit) => Math.floor(limit * fraction((count += 1), 0));
};

const createEditRunner = ({ generator, detail, test }: ShrinkTask) => {
  const tried = new Set<string>();
  let seed = 0;
  return async (
    best: Behaviour,
    { kept, randomSteps = 0, steps, tolerance }: Edit,
  ): Promise<Execution | null> => {
    seed += 1;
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
    const candidate = append(prefix, await follow(prefix));
    const key = candidate.transitions.map(({ step, target }) => `${step.label} ${target.fingerprint}`).join();
    if (tried.has(key)) return null;
    tried.add(key);
    return test(candidate, (executed, isDiverted) => {
      if (!isDiverted) return null;
      if (executed.transitions.length > prefix.transitions.length)
        remaining = remaining.slice(executed.transitions.at(-1)?.progress);
      prefix = executed;
      return follow(executed);
    });
  };
};
