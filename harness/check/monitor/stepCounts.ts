import { createNumbering } from "../../common/collections.ts";
import type { CoveragePlan } from "../../spec/actions/coveragePlan.ts";
import type { ActionCount, CheckReport } from "../checkReport.ts";
import { createTraceCoverage, type CoverageCounts } from "../coverage/coverage.ts";
import type { EventBranches } from "../search/segmentResult.ts";

/** Something about a step that reports count. A spec has only a few different ones. */
export type Fact =
  | { readonly action: string; readonly counter: keyof ActionCount }
  | { readonly isStuttering: true }
  | { readonly branches: EventBranches };

/** Pairs of the number of a fact and how often it occurs, in a flat list. */
export type FactList = readonly number[];

/** How often each fact has occurred, by its number. */
export type Counts = number[];

export interface StepTotals {
  readonly actions: CheckReport["actions"];
  readonly stuttering: number;
  readonly silentSteps: number;
  /** Present if coverage was requested. */
  readonly coverage?: CoverageCounts;
}

/** Numbers the facts, so that the counts of a run are a short list of numbers. */
export class FactTable {
  readonly #numbering = createNumbering<Fact>(JSON.stringify);
  readonly #actionNumbers = new Map<string, number>();

  number(fact: Fact): number {
    return this.#numbering.number(fact) - 1;
  }

  actionNumber(action: string, counter: keyof ActionCount): number {
    const key = `${counter} ${action}`;
    const number = this.#actionNumbers.get(key) ?? this.number({ action, counter });
    this.#actionNumbers.set(key, number);
    return number;
  }

  /** Adds to the counts, and returns them or a longer copy. */
  add(counts: Counts, facts: FactList): Counts {
    let result = counts;
    for (let index = 0; index < facts.length; index += 2) {
      const fact = facts[index] ?? 0;
      if (fact >= result.length) result = this.#extend(result);
      result[fact] = (result[fact] ?? 0) + (facts[index + 1] ?? 0);
    }
    return result;
  }

  countSilentSteps(counts: Counts): number {
    const isSilent = (fact?: Fact): boolean =>
      fact !== undefined && "counter" in fact && fact.counter === "silent";
    return counts.reduce((sum, times, fact) => sum + (isSilent(this.#numbering.items[fact]) ? times : 0), 0);
  }

  /** Unlike `push`, this reserves no further space. */
  #extend(counts: Counts): Counts {
    return this.#numbering.items.map((_, fact) => counts[fact] ?? 0);
  }

  totals(counts: Counts, plan: CoveragePlan | undefined): StepTotals {
    const actions = new Map<string, ActionCount>();
    const steps: (readonly [EventBranches, number])[] = [];
    let stuttering = 0;
    let silentSteps = 0;
    for (const [number, fact] of this.#numbering.items.entries()) {
      const times = counts[number] ?? 0;
      if (times === 0) continue;
      if ("branches" in fact) steps.push([fact.branches, times]);
      else if ("isStuttering" in fact) stuttering += times;
      else {
        actions.set(fact.action, { matched: 0, ...actions.get(fact.action), [fact.counter]: times });
        if (fact.counter === "silent") silentSteps += times;
      }
    }
    const coverage = plan && countBranches(steps, plan);
    return { actions: Object.fromEntries(actions), stuttering, silentSteps, ...(coverage && { coverage }) };
  }
}

/** Returns the coverage of steps that each occur some number of times. */
const countBranches = (
  steps: readonly (readonly [EventBranches, times: number])[],
  plan: CoveragePlan,
): CoverageCounts => {
  const parts = steps.map(([branches, times]) => {
    const coverage = createTraceCoverage(plan);
    coverage.add({ matched: branches.silent === true ? 0 : 1, branches: [branches] });
    return { counts: coverage.counts(), times };
  });
  const sum = (key: "taken" | "possible" | "owners" | "silentOwners"): CoverageCounts["taken"] => {
    const sums = new Map<number, number>();
    for (const { counts, times } of parts)
      for (const [number, count] of counts[key]) sums.set(number, (sums.get(number) ?? 0) + count * times);
    return [...sums];
  };
  return {
    steps: parts.reduce((total, { counts, times }) => total + counts.steps * times, 0),
    refused: false,
    taken: sum("taken"),
    possible: sum("possible"),
    owners: sum("owners"),
    silentOwners: sum("silentOwners"),
  };
};
