import type { LocatedEvent, Trace } from "../format/trace.ts";
import { allPredecessors, orderOf, processIndexes, restrictTo } from "./runOrder.ts";

/** Returns a run without the events of its repeated lines. What happens before such an event precedes its successors. */
export const withoutRepeats = (run: Trace, isCopy: (located: LocatedEvent) => boolean): Trace => {
  const { events } = run;
  const isKept = (index: number): boolean => !isCopy(events[index] as LocatedEvent);
  const order = orderOf(run);
  const processOf = processIndexes(order.processes);
  // Every event has a higher index than its predecessors. Of those in one process, the last implies the others.
  const nearest: (readonly number[])[] = [];
  for (const direct of run.order === undefined ? [] : allPredecessors(order)) {
    const kept = direct.flatMap((index) => (isKept(index) ? index : (nearest[index] ?? [])));
    const byProcess = new Map(
      kept.sort((left, right) => left - right).map((index) => [processOf[index], index]),
    );
    nearest.push([...byProcess.values()]);
  }
  const predecessors = events.map((_, to) =>
    (nearest[to] ?? []).filter((from) => processOf[from] !== processOf[to]),
  );
  const rest = restrictTo(
    { events, order: { ...order, predecessors } },
    new Set([...events.keys()].filter(isKept)),
  );
  return { ...run, events: rest.events, order: run.order && rest.order };
};
