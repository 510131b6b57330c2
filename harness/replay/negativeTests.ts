import type { NegativeOutcome } from "./checkDisabledStep.ts";
import type { ReplayEngine, ReplayPoint } from "./checkStep.ts";
import { createDisabledSteps } from "./disabledSteps.ts";
import type { Deviation } from "./driver.ts";
import { disabledRequests } from "./predictRequests.ts";
import { testDisabledStep } from "./runPath.ts";
import type { Sample } from "./sample.ts";
import { SINGLE_SHARD, type Shard } from "../common/shard.ts";
import { incrementCount, type Finding } from "./testPath.ts";

/** Counts negative tests by their outcomes. */
export class NegativeCounts {
  checked = 0;
  refused = 0;
  /** The steps that were accepted without effect, as the driver's `ignores` allows. */
  ignored = 0;
  /** The steps that an unreported choice may have enabled. */
  undecided = 0;
  /** The steps that were taken, counted by the reason that the driver's `exempt` returned. */
  readonly exempt = new Map<string, number>();
  /** The steps that were taken, counted by the deviation that excuses them. */
  readonly excused = new Map<Deviation, number>();

  add(outcomes: readonly NegativeOutcome[]): void {
    this.checked += 1;
    if (outcomes.length === 0) this.refused += 1;
    for (const outcome of outcomes)
      if (outcome.kind === "excused") incrementCount(this.excused, outcome.deviation);
      else if (outcome.kind === "exempt") incrementCount(this.exempt, outcome.reason);
      else if (outcome.kind !== "forbidden") this[outcome.kind] += 1;
  }
}

/**
 * Runs the negative tests of an exhaustive replay. In every state it requests each sampled label that is
 * disabled there; steps that merely leave the constraint are not disabled.
 *
 * The sampled steps and the findings are numbered in sequence. All shards encounter them in the same order, so
 * the numbers determine which shard runs each negative test.
 */
export class NegativeTester<World> {
  readonly counts = new NegativeCounts();
  /** The sampled steps that could not be tested because their state was never reached. */
  missed = 0;
  readonly #engine: ReplayEngine<World>;
  readonly #onFinding: (finding: Finding, sequenceNumber: number) => void;
  readonly #shard: Shard;
  readonly #sampledAt: (state: number) => readonly number[];
  #lastNumber = 0;

  constructor(
    engine: ReplayEngine<World>,
    sample: Omit<Sample, "pairs">,
    onFinding: (finding: Finding, sequenceNumber: number) => void,
    shard: Shard = SINGLE_SHARD,
  ) {
    const disabledSteps = createDisabledSteps(engine.graph);
    this.#engine = engine;
    this.#onFinding = onFinding;
    this.#shard = shard;
    this.#sampledAt = (state) =>
      sample.rate === 0 ? [] : disabledSteps.at(state).filter((label) => sample.includes(state, label));
  }

  /** Tests the sampled disabled steps of a state. */
  testState(point: ReplayPoint<World>): void {
    const { graph, driver } = this.#engine;
    // This matters for loaded states, because the main prediction covers only the states on the test paths.
    driver.prefetch?.(() => disabledRequests(graph, point.state, this.predict()(point.state)));
    for (const label of this.#sampledAt(point.state)) {
      if (!this.#isAssigned(this.nextSequenceNumber())) continue;
      const step = testDisabledStep(this.#engine, point, label);
      this.counts.add(step.outcomes);
      for (const reason of step.reasons) this.#onFinding({ ...step, reasons: [reason] }, this.#lastNumber);
    }
  }

  /** Records that a state could not be reached or loaded. */
  skipState(state: number): void {
    this.missed += this.#sampledAt(state).filter(() => this.#isAssigned(this.nextSequenceNumber())).length;
  }

  /** Returns a function that predicts the disabled steps that will be tested in each of the next states. */
  predict(): (state: number) => readonly number[] {
    let number = this.#lastNumber;
    return (state) => this.#sampledAt(state).filter(() => this.#isAssigned((number += 1)));
  }

  nextSequenceNumber(): number {
    this.#lastNumber += 1;
    return this.#lastNumber;
  }

  #isAssigned(sequenceNumber: number): boolean {
    return sequenceNumber % this.#shard.of === this.#shard.index % this.#shard.of;
  }
}
