import type { EncodedValue } from "../../evaluator/values.ts";
import type { StateMultiplier } from "../checkReport.ts";

/** The output of Multipliers.java. `source` is the occurrence number of a silent action, or else an event. */
export interface MultiplierCounts {
  readonly states: number;
  readonly multipliers: readonly (Pick<StateMultiplier, "kind" | "states"> & { readonly source: number })[];
}

/** What a progress message says about the furthest point, as far as that has changed. See FurthestPoint.java. */
export interface FurthestPointUpdate {
  readonly path?: {
    /** The number of events to remove from the end of the previous path. */
    readonly removed: number;
    /** The events to append. An indeterminate operation that had no effect is written as `~index`. */
    readonly added: readonly number[];
    /** The events that the logs allow next. */
    readonly next: readonly number[];
  };
  /** Some of the states at the end of the path, including those after silent steps. */
  readonly sample?: {
    readonly values: readonly EncodedValue[];
    readonly blocked: readonly {
      readonly event: number;
      /** The first step of the event that has not been taken, and the number of states before it. */
      readonly step: number;
      readonly count: number;
      readonly states: readonly number[];
      readonly hasOmittedChoices: boolean;
    }[];
  };
  readonly counts?: MultiplierCounts;
}

/** The longest matching path of a running search. It remains known if the search is killed. */
export class FurthestPoint {
  next: readonly number[] = [];
  sample: FurthestPointUpdate["sample"];
  counts: MultiplierCounts | undefined;

  #path: number[] | undefined;

  update({ path, sample, counts }: FurthestPointUpdate): void {
    if (path !== undefined) {
      this.#path ??= [];
      this.#path.length -= path.removed;
      for (const event of path.added) this.#path.push(event);
      this.next = path.next;
      this.sample = undefined;
    }
    this.sample = sample ?? this.sample;
    this.counts = counts ?? this.counts;
  }

  /** Returns the path as the output of a search has it, or undefined if there is no initial state yet. */
  path(): { readonly order: readonly number[]; readonly skipped: readonly number[] } | undefined {
    return (
      this.#path && {
        order: this.#path.map((event) => (event < 0 ? ~event : event)),
        skipped: this.#path.filter((event) => event < 0).map((event) => ~event),
      }
    );
  }
}
