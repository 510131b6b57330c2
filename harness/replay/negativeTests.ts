import type { Deviation } from "./driver.ts";
import { createDisabledSteps } from "./disabledSteps.ts";
import { checkDisabledStep } from "./checkDisabledStep.ts";
import { disabledStepRequests } from "./predictRequests.ts";
import type { ReplayEngine } from "./checkStep.ts";
import { SINGLE_SHARD, type Shard } from "../shard.ts";
import type { Sample } from "./sample.ts";
import { isExplored, type StateGraph } from "./graph/stateGraph.ts";
import { incrementCount, type Finding, type Visit } from "./testPath.ts";

export type NegativeTester<World> = ReturnType<typeof createNegativeTester<World>>;

/**
 * Creates the runner for negative tests. In every state it requests each sampled label that is disabled
 * there; steps that merely leave the constraint are not disabled. The implementation must reject the step or
 * perform an enabled step instead. Worlds are immutable, so the requests do not affect each other.
 */
export const createNegativeTester = <World>(
  engine: ReplayEngine<World>,
  sample: Omit<Sample, "pairs">,
  onFinding: (finding: Finding, sequenceNumber: number) => void,
  shard: Shard = SINGLE_SHARD,
) => {
  const { graph, driver } = engine;
  const counts = {
    checked: 0,
    /** The sampled steps that could not be tested because their state was never reached. */
    missed: 0,
    /** The steps that were accepted without effect, as the driver's `ignores` allows. */
    ignored: 0,
    /** The steps that an unreported choice may have enabled. */
    undecided: 0,
    /** The steps that were taken, counted by the reason that the driver's `exempt` returned. */
    exempt: new Map<string, number>(),
    /** The steps that were taken, counted by the deviation that excuses them. */
    excused: new Map<Deviation, number>(),
  };
  const counter = { shard, last: 0 };
  const forEachAssigned = createShardIterator(graph, sample, counter);
  const predict = () => createShardIterator(graph, sample, { ...counter });
  const testStep = ({ world, before, alternatives, state, path }: Visit<World>, label: number): void => {
    counts.checked += 1;
    for (const outcome of checkDisabledStep(engine, { world, before, alternatives, state, label }))
      if (outcome.kind === "excused") incrementCount(counts.excused, outcome.deviation);
      else if (outcome.kind === "exempt") incrementCount(counts.exempt, outcome.reason);
      else if (outcome.kind === "ignored" || outcome.kind === "undecided") counts[outcome.kind] += 1;
      else onFinding({ state, edge: null, disabledStep: label, path, reasons: [outcome.why] }, counter.last);
  };
  return {
    /** Tests the sampled disabled steps of a state. */
    testState: (visit: Visit<World>): void => {
      // This matters for loaded states, because the main prediction covers only the states on the test paths.
      driver.prefetch?.(() => disabledStepRequests(graph, visit.state, predict()));
      forEachAssigned(visit.state, (label) => testStep(visit, label));
    },
    /** Records that a state could not be reached or loaded. */
    skipState: (state: number): void => forEachAssigned(state, () => (counts.missed += 1)),
    /** Returns the counts so far. */
    counts: () => counts,
    /** Returns a function that predicts the disabled steps that will be tested in a state. */
    predict,
    /** Allocates a sequence number for a finding that does not come from a negative test. */
    nextSequenceNumber: (): number => (counter.last += 1),
  };
};

/**
 * Numbers the negative tests and findings of a replay. All shards encounter them in the same order, so the
 * numbers determine which shard runs each negative test.
 */
interface SequenceCounter {
  readonly shard: Shard;
  last: number;
}

/** Creates a function that numbers the sampled disabled steps of a state and visits those of this shard. */
const createShardIterator = (graph: StateGraph, sample: Omit<Sample, "pairs">, counter: SequenceCounter) => {
  const disabledSteps = createDisabledSteps(graph);
  const { index, of: shardCount } = counter.shard;
  return (state: number, visit: (label: number) => void): void => {
    if (sample.rate === 0 || !isExplored(graph, state)) return;
    disabledSteps.forEach(state, (label) => {
      if (!sample.includes(state, label)) return;
      counter.last += 1;
      if (counter.last % shardCount === index % shardCount) visit(label);
    });
  };
};
