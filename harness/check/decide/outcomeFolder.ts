import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { CheckReport } from "../checkReport.ts";
import { hasDates } from "../assemble/timeStats.ts";
import { EMPTY_STATS, mergeStats, type TraceStats } from "../assemble/traceStats.ts";
import type { LocatedCycle } from "../matcher/silentSteps.ts";
import { addCoverageCounts } from "../coverage/coverage.ts";
import { timeSettingsOf, timeWarnings, type TimeSettings } from "./timeWarnings.ts";
import { sumActions, type TraceOutcome, type ValidatedTrace } from "./traceOutcome.ts";
import { thresholds } from "../../../traces/thresholds.ts";

/** The part of an outcome that reports only show as a sum over all runs. */
export type Sums = Pick<TraceOutcome, "actions" | "silentSteps" | "circles" | "coverage"> & {
  readonly facts?: TraceStats | undefined;
};

export const NO_STATS: TraceStats = { ...EMPTY_STATS, content: "" };
export const NO_SUMS = { actions: {}, silentSteps: 0, circles: [], facts: NO_STATS } as const;

/** An outcome with longer JSON is not shared. */
const MAX_SHARED_LENGTH = 1000;

/**
 * Makes the outcomes of many runs small. It moves their statistics into totals, and returns one object for all runs
 * whose remaining outcomes are equal. A report that is built from both is the same as one from the whole outcomes.
 */
export class OutcomeFolder {
  /** The names in `mustReach` that no conforming run has shown yet. The run that does keeps its action counts. */
  readonly unreached: Set<string>;
  readonly #timeSettings: TimeSettings;
  readonly #shared = new Map<string, TraceOutcome>();
  /** By whether the runs conform, because only those count for the vacuity warnings. */
  readonly #totals = new Map<boolean, Sums>();
  /** By whether the times are dates. */
  readonly #longestSpans = new Map<boolean, number>();

  constructor({ declarations }: Pick<DeclaredSpec, "declarations">) {
    this.unreached = new Set(declarations.mustReach);
    this.#timeSettings = timeSettingsOf(declarations);
  }

  fold(file: string, outcome: TraceOutcome): TraceOutcome {
    const { coverage, facts, report } = outcome;
    const conforms = report.verdict === "conforms";
    const isEvidence = conforms && this.#takeEvidence(outcome);
    // The report counts the runs whose branches are unknown.
    const keepsCoverage = coverage?.refused === true;
    this.addSums(conforms, {
      actions: isEvidence ? {} : outcome.actions,
      silentSteps: outcome.silentSteps,
      circles: outcome.circles.map((cycle) => ({ ...cycle, file: cycle.file ?? file })),
      coverage: keepsCoverage ? undefined : coverage,
      facts: conforms ? { ...facts, times: undefined } : undefined,
    });
    const times = this.#needsTimes({ file, outcome }) ? facts.times : undefined;
    const operations = isEvidence ? facts.operations : 0;
    return this.share({
      ...outcome,
      ...NO_SUMS,
      ...(isEvidence && { actions: outcome.actions }),
      coverage: keepsCoverage ? coverage : undefined,
      facts: { ...NO_STATS, operations, times, records: facts.records },
    });
  }

  /** Returns an equal outcome, which other runs may have too. */
  share(outcome: TraceOutcome): TraceOutcome {
    if (outcome.report.verdict !== "conforms") return outcome;
    const key = JSON.stringify(outcome);
    const known = this.#shared.get(key);
    if (known !== undefined || key.length > MAX_SHARED_LENGTH) return known ?? outcome;
    if (this.#shared.size === thresholds.sharedOutcomes) this.#shared.clear();
    this.#shared.set(key, outcome);
    return outcome;
  }

  addSums(conforms: boolean, { actions, silentSteps, circles, coverage, facts }: Sums): void {
    const total: Sums = this.#totals.get(conforms) ?? NO_SUMS;
    const { facts: totalFacts = NO_STATS } = total;
    const isNew = (cycle: LocatedCycle): boolean =>
      total.circles.every((known) => known.actions.join() !== cycle.actions.join());
    this.#totals.set(conforms, {
      actions: sumActions([total.actions, actions]),
      silentSteps: total.silentSteps + silentSteps,
      circles: [...total.circles, ...circles.filter(isNew)],
      coverage:
        total.coverage && coverage
          ? addCoverageCounts(total.coverage, coverage)
          : (total.coverage ?? coverage),
      facts: facts
        ? { ...mergeStats(totalFacts, facts), content: "", times: totalFacts.times ?? facts.times }
        : totalFacts,
    });
  }

  /** Returns the totals as runs without events, which are named after their log. */
  totals(file: string): readonly ValidatedTrace[] {
    return [...this.#totals].map(([conforms, { facts = NO_STATS, ...sums }]) => {
      const report = { verdict: conforms ? "conforms" : "inconclusive", events: 0, matched: 0 } as const;
      return { file, outcome: { ...sums, report, facts, idle: false, expected: false } };
    });
  }

  #takeEvidence({ actions, facts, report }: TraceOutcome): boolean {
    // An indeterminate operation may not have happened.
    const doubtful = facts.operations === 0 ? 0 : (report.unanswered ?? 1);
    const reached = reachedNames(this.unreached, actions, doubtful);
    for (const name of reached) this.unreached.delete(name);
    return reached.length > 0;
  }

  /** The warnings about times name the runs with implausible ones, and the duration of the longest run. */
  #needsTimes(trace: ValidatedTrace): boolean {
    const { facts, report } = trace.outcome;
    if (facts.times === undefined) return false;
    const span = report.verdict === "conforms" ? facts.times.max - facts.times.min : -Infinity;
    const isLongest = span > (this.#longestSpans.get(hasDates(facts.times)) ?? -Infinity);
    if (isLongest) this.#longestSpans.set(hasDates(facts.times), span);
    return isLongest || timeWarnings([trace], this.#timeSettings).some(({ code }) => code !== "VAC016");
  }
}

/** Returns those of the actions that have matched more than a number of events. */
export const reachedNames = (
  names: ReadonlySet<string>,
  actions: CheckReport["actions"],
  minimum = 0,
): readonly string[] => [...names].filter((name) => (actions[name]?.matched ?? 0) > minimum);
