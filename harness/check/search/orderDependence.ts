import path from "node:path";
import { isLate } from "../../../traces/ordering/lateEvents.ts";
import { isTotalOrder, sortTopologically } from "../../../traces/ordering/runOrder.ts";
import { isOperation } from "../../../traces/ordering/times.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { groupSteps, type Segment } from "../convert/composition.ts";
import { planSilentSteps } from "../matcher/silentSteps.ts";
import type { SearchSession } from "./runSearch.ts";
import { searchBatch } from "./searchBatch.ts";
import type { BatchResult, SegmentResult } from "./segmentResult.ts";

// Trying every interleaving takes exponential time, which a passing check must not spend on a hint. A single other
// interleaving is tried instead. If it does not match, the pass depends on the order; otherwise nothing is known.

/** The limits for one batch. */
const [MAX_RUNS, MAX_STEPS, TIMEOUT_SECONDS] = [3, 10_000, 2];

/** Marks accepted runs whose logs also allow an interleaving that does not match. It changes no verdict. */
export const markOrderDependence = async (
  batch: BatchResult,
  spec: DeclaredSpec,
  session: SearchSession,
): Promise<BatchResult> => {
  // `--every-order` is not available with silent actions.
  if (planSilentSteps(spec) !== undefined) return batch;
  const opposites = new Map(
    batch.results
      .filter(hasOtherOrders)
      .slice(0, MAX_RUNS)
      .flatMap((result) => inOppositeOrder(result).map((segment) => [segment, result] as const)),
  );
  if (opposites.size === 0) return batch;
  const { results, runs } = await searchBatch([...opposites.keys()], spec, {
    ...session,
    wantsWitness: false,
    progress: () => undefined,
    runDir: path.join(session.runDir, "opposite-order"),
    timeoutSeconds: Math.min(session.timeoutSeconds ?? Infinity, TIMEOUT_SECONDS),
  });
  // Obligations need to be met in only one interleaving.
  const refuted = results
    .filter(({ outcome, unmet, hitSilentBound }) => outcome === "rejected" && !unmet && !hitSilentBound)
    .map(({ input }) => opposites.get(input));
  return {
    ...batch,
    runs: batch.runs + runs,
    results: batch.results.map((result) =>
      refuted.includes(result) ? { ...result, dependsOnOrder: true } : result,
    ),
  };
};

/** Excludes operations and late events, whose purpose is that the search chooses where they take effect. */
const hasOtherOrders = ({ outcome, input: { order, events } }: SegmentResult): boolean =>
  outcome === "accepted" &&
  order !== undefined &&
  events.length <= MAX_STEPS &&
  !events.some(({ event, checkedEvent = event }) => isOperation(checkedEvent) || isLate(checkedEvent)) &&
  !isTotalOrder(order);

/** Returns the interleaving that always continues with the event that comes latest in the witness. */
const inOppositeOrder = ({
  input: { order, ...input },
  order: witness,
}: SegmentResult): readonly Segment[] => {
  const positions = new Map(witness.map(({ index }, position) => [index, position]));
  const events = groupSteps(input.events).map(({ steps }) => ({
    line: steps[0].line,
    event: steps[0].event,
    steps,
  }));
  const sorted = order && sortTopologically(events, order, (index) => -(positions.get(index) ?? 0));
  return sorted === undefined ? [] : [{ ...input, events: sorted.events.flatMap(({ steps }) => steps) }];
};
