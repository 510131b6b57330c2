import type { TlaValue } from "../../spec/values/value.ts";
import { slotsIn } from "./slots.ts";
import type { FactList } from "./stepCounts.ts";
import { ValueTrie } from "./valueTrie.ts";

/** An instance of an obligation that is due no earlier than `ms` after the event in a slot, or after the run's first time. */
export interface Timer {
  readonly slot: number | undefined;
  readonly ms: number;
}

/** The states in which a run may be, with placeholders for its ids. */
export interface StateSet {
  /** No other object has the same number. */
  readonly number: number;
  /** The list of states as Advance.java reads it. */
  readonly text: string;
  readonly slots: ReadonlySet<number>;
  /** Whether all events so far can leave one initial state unchanged. */
  readonly isIdle: boolean;
  readonly timers: readonly Timer[];
}

/** An empty list stands for the spec's initial states. */
export const INITIAL_STATES: StateSet = { number: 0, text: "0", slots: new Set(), isIdle: false, timers: [] };

/** One way to reach a state: the index of a state before the events, and the facts about the steps from there. */
export interface Path {
  readonly from: number;
  readonly facts: FactList;
}

/** The answer for some events that match. */
export interface Transition {
  readonly stop?: undefined;
  readonly states: StateSet;
  /** The facts that all paths have. */
  readonly facts: FactList;
  /** For each of the states, a path with its other facts. */
  readonly paths: readonly Path[];
  /** Whether any path has other facts. */
  readonly doPathsDiffer: boolean;
  /** Whether the default bound on silent steps has hidden further states. */
  readonly isBounded: boolean;
  readonly isStartInitial: boolean;
  /** The states as values, if the question asked for them. */
  readonly values?: readonly TlaValue[] | undefined;
}

export interface Refusal {
  readonly stop: "rejected" | "unsure";
  /** The number of events that should be tried first, because these may match. */
  readonly retry?: number;
}

export type Outcome = Transition | Refusal;

interface Asked {
  readonly slot: number;
  readonly content: object;
}

/** The estimated size of an entry in bytes, without its text. */
const ENTRY_BYTES = 300;

/** Remembers the spec's answers. When it is full, it forgets all of them. */
export class AnswerCache {
  readonly #maxBytes: number;
  #stateSets = new Map<string, StateSet>();
  #outcomes = new Map<string, Outcome>();
  /** The answers that have been used again, until it has a quarter of the size of the cache. */
  #index = new ValueTrie<Outcome>();
  #indexBytes = 0;
  #bytes = 0;
  #lastNumber = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get(key: string): Outcome | undefined {
    return this.#outcomes.get(key);
  }

  set(key: string, outcome: Outcome): void {
    this.#reserve(key.length + (outcome.stop === undefined ? 50 * outcome.paths.length : 0));
    this.#outcomes.set(key, outcome);
  }

  /** Returns an answer that `index` has been given, which is much faster than building its key. */
  recall(group: number, states: StateSet, { slot, content }: Asked): Outcome | undefined {
    return this.#index.find(group)?.find(states.number)?.find(slot)?.find(content)?.item;
  }

  index(group: number, states: StateSet, { slot, content }: Asked, outcome: Outcome): void {
    if (4 * this.#indexBytes > this.#maxBytes) return;
    const grow = (bytes: number): void => void (this.#indexBytes += bytes);
    const node = [group, states.number, slot, content].reduce<ValueTrie<Outcome> | undefined>(
      (parent, key) => parent?.find(key, grow),
      this.#index,
    );
    if (node !== undefined) node.item = outcome;
  }

  /** Returns the one object for these states, for as long as the cache has them. */
  stateSet({ text, isIdle, timers }: Omit<StateSet, "number" | "slots">): StateSet {
    const known = text === INITIAL_STATES.text ? INITIAL_STATES : this.#stateSets.get(text);
    if (known !== undefined) return known;
    this.#reserve(text.length);
    this.#lastNumber += 1;
    const states = { number: this.#lastNumber, text, slots: slotsIn(text), isIdle, timers };
    this.#stateSets.set(text, states);
    return states;
  }

  #reserve(characters: number): void {
    if (this.#bytes > this.#maxBytes) {
      this.#stateSets = new Map();
      this.#outcomes = new Map();
      this.#index = new ValueTrie();
      this.#indexBytes = 0;
      this.#bytes = 0;
    }
    this.#bytes += characters + ENTRY_BYTES;
  }
}
