import type { LocatedEvent } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import { findOverlap } from "./lineOrderChecks.ts";
import { compare, hasTimestamp, isOperation } from "./times.ts";
import type { EventPair } from "./touchingOperations.ts";

// If the operations of a file overlap, its steps without a time may happen anywhere among them, because a node may have
// several threads. In a file of its own, such a step would keep its position among the operations of its node.

/** Returns the pairs of an operation and a step without a time that a file for each node would order. */
export const findUntimedSteps = (events: readonly LocatedEvent[]): readonly EventPair[] => {
  const lines = events
    .flatMap((located, index) => (located.event.node === undefined ? [] : { ...located, index }))
    .sort((left, right) => compare(left.rank ?? 0, right.rank ?? 0) || left.line - right.line);
  return [...groupBy(lines, ({ file, event }) => JSON.stringify([file, event.node])).values()]
    .filter((own) => findOverlap(own) === undefined)
    .map((own) => own.filter(({ event }) => isOperation(event) || !(hasTimestamp(event) || event.late)))
    .flatMap((own) =>
      own.flatMap(({ event, rank, index }, position): readonly EventPair[] => {
        const above = own[position - 1];
        if (above === undefined || isOperation(above.event) === isOperation(event)) return [];
        return rank !== undefined && rank === above.rank ? [] : [[above.index, index]];
      }),
    );
};
