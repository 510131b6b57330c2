import type { SpecState } from "./driver.ts";
import { createRandomFraction } from "./sample.ts";

/** What the shrinker knows about a step of a failing path. */
export interface ShrinkableStep {
  readonly action: string;
  /** The new values of the variables that change. */
  readonly changes: SpecState;
  /** Identifies the state in which the step starts. */
  readonly source: number;
  /** The length of a shortest path to that state. It is known only in a state graph. */
  readonly distance?: number;
}

/** A change to the current path: keep its first steps, take some random steps, and then follow a list. */
interface Edit<Step> {
  readonly kept: number;
  /** Whether to replace the kept steps by a shortest path to the state in which they end. */
  readonly takesShortestPath?: boolean;
  readonly randomSteps?: number;
  readonly steps: readonly Step[];
  /** How far the arguments of a substitute for an impossible step may differ. With 0, the step is skipped. */
  readonly tolerance: number;
}

/** An edit, and the seed for the random choices in repairing it. */
export type SeededEdit<Step> = Edit<Step> & { readonly seed: number };

/** The time for shrinking the failures of random tests, in addition to the time for finding them. */
export const SHRINK_SECONDS = 60;

/** The number of random edits in a row that may fail before the path counts as short enough. */
const PATIENCE = 300;

const FRESH_WALKS = 10;

/** If a failure depends on a long history, nearly all shortcuts fail, and deleting blocks is much faster. */
const MAX_SHORTCUTS = 64;

/**
 * Proposes edits to a failing path. Deleting a step usually disables later steps or changes their arguments, so
 * the caller repairs each edited path into a behaviour of the spec, using the state graph or TLC. It runs the
 * result, and assigns it to `steps` if it is shorter and still fails. The heuristics therefore affect only the
 * length of the reported path, never its validity.
 */
export class Shrinker<Step extends ShrinkableStep> {
  /** The shortest failing path so far. */
  steps: readonly Step[];
  readonly #tried = new Set<string>();
  readonly #fraction = createRandomFraction(0);
  #draws = 0;

  constructor(steps: readonly Step[]) {
    this.steps = steps;
  }

  /** Records a repaired path by its key, and returns false if it has been run before. */
  isNew(key: string): boolean {
    if (this.#tried.has(key)) return false;
    this.#tried.add(key);
    return true;
  }

  /** Generates the edits to try. Random edits escape local minima, but take hundreds of runs. */
  *edits({ includesRandom }: { readonly includesRandom: boolean }): Generator<SeededEdit<Step>> {
    let seed = 0;
    for (const edit of this.#strategies(includesRandom)) {
      if (this.steps.length === 0) return;
      seed += 1;
      yield { ...edit, seed };
    }
  }

  *#strategies(includesRandom: boolean): Generator<Edit<Step>> {
    yield* this.#shortcuts();
    yield this.#withoutCycles();
    // A failure that is easy to reach does not need the original path.
    for (let attempt = 0; includesRandom && attempt < FRESH_WALKS; attempt += 1)
      yield { kept: 0, randomSteps: this.steps.length >> 1, steps: [], tolerance: 0 };
    for (let length = Infinity; this.steps.length < length;) {
      for (let size = 2 ** Math.floor(Math.log2(this.steps.length)); size >= 1; size /= 2)
        yield* this.#deletions(size);
      yield* this.#pairDeletions();
      length = this.steps.length;
      yield* this.#shortcuts();
      for (
        let attempt = 0;
        includesRandom && attempt < PATIENCE && this.steps.length === length;
        attempt += 1
      )
        yield this.#randomEdit();
    }
  }

  /** In a state graph, replaces a prefix by a shortest path or removes one cycle, the largest saving first. */
  *#shortcuts(): Generator<Edit<Step>> {
    for (let length = Infinity; this.steps.length < length;) {
      const { steps } = this;
      length = steps.length;
      const lastVisits = lastVisitsOf(steps);
      const shortcuts = steps.flatMap(({ source, distance }, kept) => {
        if (distance === undefined) return [];
        const lastVisit = lastVisits.get(source) ?? kept;
        return [
          { kept, resumed: kept, saved: kept - distance, takesShortestPath: true },
          { kept, resumed: lastVisit, saved: lastVisit - kept, takesShortestPath: false },
        ];
      });
      shortcuts.sort((left, right) => right.saved - left.saved);
      for (const { kept, resumed, saved, takesShortestPath } of shortcuts.slice(0, MAX_SHORTCUTS)) {
        if (saved === 0 || this.steps !== steps) break;
        yield { kept, takesShortestPath, steps: steps.slice(resumed), tolerance: 0 };
      }
    }
  }

  /** Continues from the last visit to each state. The last step is the failing one, and stays. */
  #withoutCycles(): Edit<Step> {
    const lastVisits = lastVisitsOf(this.steps);
    const steps: Step[] = [];
    let resumed = 0;
    for (const [position, step] of this.steps.entries()) {
      if (position === resumed) resumed = lastVisits.get(step.source) ?? position;
      if (position < resumed) continue;
      steps.push(step);
      resumed += 1;
    }
    return { kept: 0, steps, tolerance: 0 };
  }

  /** Deletes blocks of one size. Going backward removes the effects of a step before the step itself. */
  *#deletions(size: number): Generator<Edit<Step>> {
    // A large block often advances a counter, such as a term or an id, that later arguments contain.
    for (const tolerance of size > 2 ? [0, 3] : [0])
      for (let end = this.steps.length; end > 0; end = Math.min(end - Math.ceil(size / 2), this.steps.length))
        yield { kept: Math.max(0, end - size), steps: this.steps.slice(end), tolerance };
  }

  /** Deletes a step together with the next one that changes the same variables, and so may undo it. */
  *#pairDeletions(): Generator<Edit<Step>> {
    const variablesOf = ({ changes }: Step): string => [...changes.keys()].join();
    for (let kept = this.steps.length - 2; kept >= 0; kept -= 1) {
      const [first, ...rest] = this.steps.slice(kept);
      const second = rest.findIndex((step) => first && variablesOf(step) === variablesOf(first));
      if (second >= 0) yield { kept, steps: rest.toSpliced(second, 1), tolerance: 0 };
    }
  }

  #randomEdit(): Edit<Step> {
    const { steps } = this;
    const below = (limit: number): number => Math.floor(limit * this.#fraction((this.#draws += 1), 0));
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
  }
}

const lastVisitsOf = (steps: readonly ShrinkableStep[]): ReadonlyMap<number, number> =>
  new Map(steps.map(({ source }, position) => [source, position]));
