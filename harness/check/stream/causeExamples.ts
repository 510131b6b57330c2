import { causeKey, type KeyOptions } from "../decide/causeKey.ts";
import { FEW_FAILURES } from "../decide/causes.ts";
import type { Divergence } from "../checkReport.ts";
import type { TraceOutcome } from "../decide/traceOutcome.ts";
import type { Decision } from "./streamResults.ts";

/** The number of causes that get an example with a full explanation. */
const EXPLAINED_CAUSES = 20;

interface Cause {
  /** All runs of the cause share this string. */
  readonly key: string;
  count: number;
  isExplained: boolean;
  /** The run that fails earliest, while it waits for its explanation. */
  candidate?: Decision | undefined;
}

/**
 * Chooses the mismatches to explain in full: all if there are few, and otherwise one for each cause. It receives them
 * with only the reasons for their events, which are cheap to find.
 */
export class CauseExamples {
  /** The number of mismatches so far. */
  count = 0;
  readonly #options: KeyOptions;
  readonly #causes = new Map<string, Cause>();
  /** The runs that are no candidates, but are explained too if there turn out to be few. */
  #others: Decision[] = [];
  #explainedCauses = 0;

  constructor(literals: ReadonlySet<string>) {
    this.#options = { literals, isMany: true };
  }

  /** Counts a run that already has its full explanation. */
  addExplained({ outcome }: Decision): void {
    const cause = this.#countCause(outcome);
    if (cause !== undefined) this.#markExplained(cause);
  }

  /** Returns the decisions that are final now. The others are kept for `takeExamples`. */
  add(decision: Decision): readonly Decision[] {
    const cause = this.#countCause(decision.outcome);
    if (cause === undefined) return [decision];
    const keyed = { ...decision, outcome: { ...decision.outcome, causeKey: cause.key } };
    const { candidate } = cause;
    const isEarlier = keyed.outcome.report.matched < (candidate?.outcome.report.matched ?? Infinity);
    if (cause.isExplained || !isEarlier) this.#others.push(keyed);
    else {
      if (candidate !== undefined) this.#others.push(candidate);
      cause.candidate = keyed;
    }
    return this.count > FEW_FAILURES ? this.#others.splice(0).map(abridge) : [];
  }

  /** Returns the decisions that were kept: those to explain, and the others. */
  takeExamples(): { readonly examples: readonly Decision[]; readonly others: readonly Decision[] } {
    const examples = this.#others.splice(0);
    const others: Decision[] = [];
    for (const cause of [...this.#causes.values()].sort((left, right) => right.count - left.count)) {
      if (cause.candidate === undefined) continue;
      if (this.#explainedCauses < EXPLAINED_CAUSES) {
        examples.push(cause.candidate);
        this.#markExplained(cause);
      } else others.push(abridge(cause.candidate));
      cause.candidate = undefined;
    }
    return { examples, others };
  }

  #markExplained(cause: Cause): void {
    if (!cause.isExplained) this.#explainedCauses += 1;
    cause.isExplained = true;
  }

  keyOf({ report, causeKey: knownKey }: TraceOutcome): string | undefined {
    return knownKey ?? ((report.divergence ?? report.mismatch) && causeKey(report, this.#options));
  }

  #countCause(outcome: TraceOutcome): Cause | undefined {
    const key = this.keyOf(outcome);
    if (key === undefined) return undefined;
    const cause = this.#causes.get(key) ?? { key, count: 0, isExplained: false };
    this.#causes.set(key, cause);
    cause.count += 1;
    this.count += 1;
    return cause;
  }
}

/** Keeps only the event of a mismatch and its first reason. */
export const abridge = ({ run, file, outcome }: Decision): Decision => {
  const { divergence, mismatch, silent } = outcome.report;
  const report: TraceOutcome["report"] = {
    ...outcome.report,
    ...(divergence && { divergence: abridgeDivergence(divergence) }),
    ...(mismatch && { mismatch: abridgeDivergence(mismatch) }),
    ...(silent && { silent: { ...silent, taken: NONE } }),
    abridged: true,
  };
  return { run, file, outcome: { ...outcome, report } };
};

const NONE = [] as const;

const REASON = "only some of many diverging runs are explained in full";
const OMITTED_PARTS = (["states", "enabled"] as const).map((what) => ({ what, reason: REASON }));
const OMITTED_WITH_GUARDS = [...OMITTED_PARTS, { what: "guards", reason: REASON }] as const;

const abridgeDivergence = (divergence: Divergence): Divergence => ({
  ...divergence,
  why: divergence.why.length === 0 ? NONE : divergence.why.slice(0, 1),
  frontier: NONE,
  enabled: NONE,
  forbidden: undefined,
  silentObstacles: undefined,
  incomplete: divergence.why.length === 0 ? OMITTED_WITH_GUARDS : OMITTED_PARTS,
});
