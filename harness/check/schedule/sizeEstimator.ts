import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { canonicalText, type TlaValue } from "../../spec/values/value.ts";

/** The overhead in bytes of a value in a request, of a distinct event, and of a repeated event. */
const [VALUE_BYTES, EVENT_BYTES, REFERENCE_BYTES] = [24, 60, 7];

/** The size of a number or a Boolean, and of what surrounds a part of a value. */
const [SCALAR_BYTES, PART_BYTES] = [4, 2];

const mix = (hash: number, part: number): number => (Math.imul(hash ^ part, 0x9e3779b1) >> 2) + 1;

/**
 * Estimates the size of a batch's request, which has each distinct value and event once. Values are told apart by a
 * hash, because a collision only makes a batch slightly larger.
 */
export class SizeEstimator {
  bytes = 0;
  readonly #seen = new Set<number>();
  /** The size of what `#hash` has visited. */
  #visitedBytes = 0;

  add({ action = "", args, state, where }: TraceEvent): void {
    let row = this.#addValue(action, args);
    for (const name in state) row = mix(row, this.#addValue(name, state[name]));
    for (const name in where) row = mix(row, this.#addValue(name, where[name]));
    this.bytes += this.#isNew(mix(row, -1)) ? EVENT_BYTES : REFERENCE_BYTES;
  }

  addStart(states: readonly (readonly TlaValue[])[]): void {
    for (const value of states.flat()) this.bytes += canonicalText(value).length;
  }

  #addValue(name: string, value: unknown): number {
    this.#visitedBytes = 0;
    const hash = this.#hash(this.#hash(0, name), value);
    if (this.#isNew(hash)) this.bytes += this.#visitedBytes + VALUE_BYTES;
    return hash;
  }

  #isNew(hash: number): boolean {
    return this.#seen.size < this.#seen.add(hash).size;
  }

  #hash(seed: number, value: unknown): number {
    let hash = mix(seed, 1);
    this.#visitedBytes += PART_BYTES;
    if (typeof value === "string") {
      this.#visitedBytes += value.length;
      for (let index = 0; index < value.length; index++) hash = mix(hash, value.charCodeAt(index));
    } else if (Array.isArray(value)) for (const item of value) hash = this.#hash(hash, item);
    else if (typeof value === "object")
      for (const key in value) hash = this.#hash(this.#hash(hash, key), value[key as keyof object]);
    else {
      this.#visitedBytes += SCALAR_BYTES;
      hash = mix(hash, Number(value));
    }
    return hash;
  }
}
