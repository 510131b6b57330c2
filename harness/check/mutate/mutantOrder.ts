import type { Trace } from "../../../traces/format/trace.ts";
import {
  concatOrders,
  indexRange,
  projectOrder,
  sequentialOrder,
} from "../../../traces/ordering/editOrder.ts";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import { withoutReferences } from "../../../traces/ordering/sequentialTrace.ts";
import { isIndeterminate } from "../../../traces/ordering/times.ts";
import { happensBeforeOf, type OpenedRun } from "../openRuns.ts";
import type { Mutant } from "./mutant.ts";

// The mutant of a concurrent run keeps the happens-before relation of that run. It is therefore killed only if no order
// that the logs allow matches, and not merely because the order that matched the original no longer does.

/** Returns a run in its matching order, so that each prefix conforms. It has `order` if the logs allow other orders. */
export const toOriginal = (run: OpenedRun): Trace => {
  const order = happensBeforeOf(run);
  if (order === undefined) return { ...run.logged, order: undefined };
  const events = run.trace.events.map((located) => ({ ...located, event: withoutReferences(located.event) }));
  const isSequential = isTotalOrder(order) && !events.some(({ event }) => isIndeterminate(event));
  return { ...run.trace, events, ...(!isSequential && { order }) };
};

/** Adds that relation to a decoded mutant. A changed event takes the place of the old one, and a copy follows it. */
export const withOriginalOrder = (decoded: Trace, { original, edit }: Mutant): Trace => {
  const { before, removed, suffix } = edit;
  if ((original.order ?? suffix?.trace.order) === undefined) return decoded;
  const select = ({ order, events }: Trace, sources: readonly number[]) =>
    projectOrder(order ?? sequentialOrder(events.length), sources);
  if (suffix !== undefined) {
    const rest = select(suffix.trace, indexRange(suffix.from, suffix.trace.events.length));
    return { ...decoded, order: concatOrders(select(original, indexRange(0, before)), rest) };
  }
  const places = edit.added().map((_, offset) => (removed === 0 ? before - 1 : before + offset));
  const sources = indexRange(0, original.events.length).toSpliced(before, removed, ...places);
  return { ...decoded, order: select(original, sources) };
};
