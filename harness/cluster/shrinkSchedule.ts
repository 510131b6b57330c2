import type { Verdict } from "../common/verdict.ts";
import type { Step } from "./schedule.ts";

export interface RunOutcome {
  readonly verdict: Verdict;
  /** The action of the diverging event, and the trace that contains it. */
  readonly action?: string | null | undefined;
  readonly trace?: string | undefined;
  /** Why the run is inconclusive. */
  readonly reason?: string | undefined;
}

export interface ShrinkEnvironment {
  /** Runs a schedule once and validates the run. The outcome is ignored if no time remains afterwards. */
  readonly run: (steps: readonly Step[], purpose: string) => Promise<RunOutcome>;
  /** The rest of the time limit. It is 0 after an interrupt. */
  readonly remainingMs: () => number;
}

/** A schedule and its reproduction rate. */
export interface ScheduleSummary {
  readonly steps: readonly string[];
  readonly runs: number;
  /** The number of runs that diverged at an action at which the original diverged. */
  readonly diverged: number;
  readonly inconclusive: number;
  /** The trace of the latest such run. */
  readonly trace?: string | undefined;
  /** Why the latest inconclusive run was inconclusive. */
  readonly reason?: string | undefined;
}

export interface ScheduleShrinkResult {
  readonly verdict: Verdict;
  readonly original: ScheduleSummary;
  /** Null if the original never diverged. Unless `isMeasured`, the rate includes the runs that selected the schedule. */
  readonly shrunk: (ScheduleSummary & { readonly isMeasured: boolean; readonly repeat: number }) | null;
  readonly runs: number;
  /** Whether the time limit or an interrupt ended the search or the measurement. */
  readonly interrupted: boolean;
}

interface Trial {
  readonly steps: readonly Step[];
  readonly outcomes: RunOutcome[];
}

const ORIGINAL_RUNS = 5;
const MEASURED_RUNS = 10;
/** A single divergence says too little about the rate of a candidate. */
const REQUIRED_DIVERGENCES = 2;
const MAX_MISSES = 6;
/** The result must keep this share of the original's rate. */
const MIN_RELATIVE_RATE = 2 / 3;
const MAX_REPEAT = 50;
const MIN_WAIT_MS = 100;

/**
 * Returns how many runs, up to `max`, miss the divergence with a probability of at most `risk`. Laplace's rule of
 * succession allows for the small sample: 10 divergences in 10 runs do not prove a rate of 100%.
 */
export const runsToReproduce = (
  { runs, diverged }: Pick<ScheduleSummary, "runs" | "diverged">,
  risk: number,
  max: number,
): number => {
  let count = 0;
  for (let miss = 1; miss > risk && count < max; count += 1)
    miss *= (runs - diverged + count + 1) / (runs + count + 2);
  return count;
};

/** Shrinks a schedule whose runs are slow and diverge only sometimes. */
export class ScheduleShrinker {
  readonly #environment: ShrinkEnvironment;
  readonly #original: Trial;
  /** The accepted candidates, each smaller than the one before. */
  readonly #accepted: Trial[] = [];
  readonly #tried = new Set<string>();
  readonly #budgetMs: number;
  #runs = 0;
  #isCutShort = false;

  constructor(steps: readonly Step[], environment: ShrinkEnvironment) {
    this.#environment = environment;
    this.#original = { steps, outcomes: [] };
    this.#budgetMs = environment.remainingMs();
  }

  /** `repeat` is the number of runs that the schedule asks for, and so may need to diverge once. */
  async shrink(repeat: number): Promise<ScheduleShrinkResult> {
    await this.#runWhile(
      this.#original,
      "the original",
      ({ runs, diverged }) => runs < (diverged > 0 ? ORIGINAL_RUNS : Math.max(MEASURED_RUNS, repeat)),
    );
    const original = this.#summarize(this.#original);
    const conforms = original.inconclusive === 0 && !this.#isCutShort;
    const verdict = original.diverged > 0 ? "diverges" : conforms ? "conforms" : "inconclusive";
    const shrunk = verdict === "diverges" ? await this.#findBest(original) : null;
    return { verdict, original, shrunk, runs: this.#runs, interrupted: this.#isCutShort };
  }

  /** A candidate may have been accepted by luck. If fresh runs show that, the search goes on from its predecessor. */
  async #findBest(original: ScheduleSummary): Promise<ScheduleShrinkResult["shrunk"]> {
    const required = Math.ceil((MIN_RELATIVE_RATE * MEASURED_RUNS * original.diverged) / original.runs);
    // A regression that is often inconclusive would still fail `run` after the bug is fixed.
    const maxInconclusive = 1 + Math.ceil((MEASURED_RUNS * original.inconclusive) / original.runs);
    for (; ; this.#accepted.pop()) {
      await this.#search(original);
      const best = this.#best();
      const isUnreliable = ({ runs, diverged, inconclusive }: ScheduleSummary): boolean =>
        best !== this.#original &&
        (runs - diverged > MEASURED_RUNS - required || inconclusive > maxInconclusive);
      // The runs of the original have selected nothing, so they count for its rate.
      const fresh: Trial = best === this.#original ? best : { steps: best.steps, outcomes: [] };
      await this.#runWhile(fresh, "measuring", (sum) => sum.runs < MEASURED_RUNS && !isUnreliable(sum));
      if (isUnreliable(this.#summarize(fresh))) continue;
      const isMeasured = fresh === best || fresh.outcomes.length >= MEASURED_RUNS;
      const summary = this.#summarize(
        isMeasured ? fresh : { ...best, outcomes: [...best.outcomes, ...fresh.outcomes] },
      );
      return { ...summary, isMeasured, repeat: runsToReproduce(summary, 0.01, MAX_REPEAT) };
    }
  }

  async #search(original: ScheduleSummary): Promise<void> {
    const missLimit = runsToReproduce(original, 0.1, MAX_MISSES);
    for (const steps of this.#candidates()) {
      const key = steps.map(({ text }) => text).join("\n");
      if (this.#tried.has(key)) continue;
      this.#tried.add(key);
      const trial: Trial = { steps, outcomes: [] };
      await this.#runWhile(
        trial,
        "shrinking",
        ({ diverged, inconclusive }) =>
          diverged < REQUIRED_DIVERGENCES &&
          (inconclusive === 0 || original.inconclusive > 0) &&
          trial.outcomes.length - 1 - trial.outcomes.findLastIndex((run) => this.#reproduces(run)) <
            missLimit,
        this.#reservedMs(),
      );
      if (this.#summarize(trial).diverged >= REQUIRED_DIVERGENCES) this.#accepted.push(trial);
      if (this.#isCutShort) return;
    }
  }

  /** Deletes ever smaller blocks of steps, and then halves the waits. Each candidate starts from the best schedule so far. */
  *#candidates(): Generator<readonly Step[]> {
    const steps = (): readonly Step[] => this.#best().steps;
    for (let length = Infinity; steps().length < length;) {
      length = steps().length;
      for (let size = Math.ceil(length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
        for (let end = steps().length; end > 0; end -= size)
          yield [...steps().slice(0, Math.max(0, end - size)), ...steps().slice(end)];
    }
    for (let before: Trial | undefined; before !== this.#best();) {
      before = this.#best();
      for (const [index, step] of before.steps.entries()) {
        const shorter = halveWait(step);
        if (shorter !== undefined) yield steps().with(index, shorter);
      }
    }
  }

  async #runWhile(
    trial: Trial,
    purpose: string,
    isNeeded: (summary: ScheduleSummary) => boolean,
    reservedMs = 0,
  ): Promise<void> {
    const { run, remainingMs } = this.#environment;
    while (isNeeded(this.#summarize(trial))) {
      const outcome = remainingMs() > reservedMs ? await run(trial.steps, purpose) : undefined;
      if (outcome === undefined || remainingMs() <= 0) {
        this.#isCutShort = true;
        return;
      }
      this.#runs += 1;
      trial.outcomes.push(outcome);
    }
  }

  /** The search leaves the time for two measurements, but at most half of the limit. */
  #reservedMs(): number {
    const msPerRun = (this.#budgetMs - this.#environment.remainingMs()) / this.#runs;
    return Math.min(2 * MEASURED_RUNS * msPerRun, this.#budgetMs / 2);
  }

  #best(): Trial {
    return this.#accepted.at(-1) ?? this.#original;
  }

  #reproduces({ verdict, action }: RunOutcome): boolean {
    return (
      verdict === "diverges" &&
      this.#original.outcomes.some((outcome) => outcome.verdict === "diverges" && outcome.action === action)
    );
  }

  #summarize({ steps, outcomes }: Trial): ScheduleSummary {
    const diverged = outcomes.filter((outcome) => this.#reproduces(outcome));
    const inconclusive = outcomes.filter(({ verdict }) => verdict === "inconclusive");
    return {
      steps: steps.map(({ text }) => text),
      runs: outcomes.length,
      diverged: diverged.length,
      inconclusive: inconclusive.length,
      trace: diverged.at(-1)?.trace,
      reason: inconclusive.at(-1)?.reason,
    };
  }
}

const halveWait = ({ action }: Step): Step | undefined => {
  const wait = action.kind === "run" ? action.ms : action.kind === "pause" ? action.forMs : undefined;
  const ms = Math.floor((wait ?? 0) / 2);
  if (ms < MIN_WAIT_MS) return undefined;
  return action.kind === "pause"
    ? { text: `pause ${action.node} for ${ms}`, action: { ...action, forMs: ms } }
    : { text: `run ${ms}`, action: { kind: "run", ms } };
};
