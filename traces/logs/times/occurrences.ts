import type { TimeWidth } from "../../ordering/times.ts";
import { MINUTE } from "./parseTime.ts";

/** Threads and collectors write some lines late, so a smaller step back does not show that the clocks were changed. */
const MAX_DELAY = 10 * MINUTE;

interface OpenTime {
  readonly first: number;
  readonly second: number;
  readonly width: { -readonly [Key in keyof TimeWidth]: TimeWidth[Key] };
}

/**
 * Places the times of one log in the first or second occurrence of a repeated hour, if the other would put its lines out
 * of order. Otherwise a time is a range over both. A later line may still narrow that range, which is changed in place.
 */
export class Occurrences {
  readonly #tolerance: number;
  /** The log has reached this time for certain. */
  #reached = -Infinity;
  #open: OpenTime[] = [];

  constructor(skew: number) {
    this.#tolerance = MAX_DELAY + skew;
  }

  /** Adds a time that occurs once. */
  add(time: number): void {
    this.#reached = Math.max(this.#reached, time);
    if (this.#open.length === 0) return;
    let bound = time;
    for (const { first, second, width } of this.#open.toReversed()) {
      if (second > bound + this.#tolerance && first <= bound + this.#tolerance) width.ms = width.resolution;
      bound = Math.min(bound, first + width.ms);
    }
    this.#open = [];
  }

  /** Adds a time that occurs twice. Returns the start of its range, and the width. */
  addRepeated(first: number, second: number, resolution: number): readonly [number, TimeWidth] {
    const earliest = this.#reached - this.#tolerance;
    if (first + resolution < earliest && second + resolution >= earliest) {
      this.add(second);
      return [second, { resolution, ms: resolution }];
    }
    const width = { resolution, ms: second - first + resolution };
    this.#reached = Math.max(this.#reached, first);
    this.#open.push({ first, second, width });
    return [first, width];
  }
}
