import type { SpecState, StateList } from "../driver.ts";

/** A request to the evaluator takes about as long as this many evaluations in a batch. */
const STATES_PER_USE = 64;

const MAX_BATCH_POINTS = 2048;

/** A simulation may meet new operands without end. */
const MAX_CALLS = 100_000;

interface Progress {
  /** How many more states the uses so far have paid for. */
  credit: number;
  /** The number of the list to which `next` refers. */
  generation: number;
  /** The first state that has not been returned. */
  next: number;
}

/**
 * Selects the states in which to evaluate a call, such as `Load(n1)`, before the driver reports it there. Each use of a
 * call pays for some states, so a call that the driver rarely reports is not evaluated in a whole graph.
 */
export class ExpectedStates {
  readonly #calls = new Map<string, Progress>();
  #list: StateList | undefined;
  #generation = 0;

  /** Replaces the states that the test is going to visit. */
  expect(list: StateList): void {
    this.#list = list;
    this.#generation += 1;
  }

  countUse(call: string): void {
    if (this.#calls.size > MAX_CALLS) this.#calls.clear();
    const progress = this.#calls.get(call);
    if (progress === undefined) this.#calls.set(call, { credit: STATES_PER_USE, generation: 0, next: 0 });
    else progress.credit += STATES_PER_USE;
  }

  /** Returns the next expected states for a call, and each of them only once. `calls` share the batch. */
  take(call: string, calls = 1): readonly SpecState[] {
    const [progress, list] = [this.#calls.get(call), this.#list];
    if (progress === undefined || list === undefined) return [];
    const first = progress.generation === this.#generation ? progress.next : 0;
    const length = Math.min(progress.credit, Math.floor(MAX_BATCH_POINTS / calls), list.states - first);
    this.#calls.set(call, {
      credit: progress.credit - length,
      generation: this.#generation,
      next: first + length,
    });
    return Array.from({ length }, (_, index) => list.stateOf(first + index));
  }
}
