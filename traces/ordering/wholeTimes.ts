import type { LocatedEvent, Trace } from "../format/trace.ts";
import { hasOneClock } from "./fileClocks.ts";
import { timeWidthOf, WHOLE_NUMBER, withTimeWidth } from "./times.ts";

// A whole number of milliseconds is a range of one millisecond. That changes no comparison between two whole numbers, so
// only a run that also has fractions needs the ranges.

/** A larger number has no room for the fraction at the end of its range. */
export const isWholeNumber = (time: number): boolean => Number.isInteger(time) && Math.abs(time) < 2 ** 42;

const hasFraction = ({ event: { at = 0, began = 0, ended = 0 } }: LocatedEvent): boolean =>
  at % 1 !== 0 || began % 1 !== 0 || ended % 1 !== 0;

/** Gives their ranges to the whole times of a run. If a node has fractions in the same log, its 2 stands for 2.000. */
export const widenWholeTimes = (traces: readonly Trace[], skew = 0): readonly Trace[] => {
  const fineNodes = traces.map(({ events }) => {
    const nodes = new Set<string | undefined>();
    for (const located of events) if (hasFraction(located)) nodes.add(located.event.node);
    return nodes;
  });
  if (Number.isInteger(skew) && fineNodes.every(({ size }) => size === 0)) return traces;
  return traces.map((trace, index) => {
    const isCoarse = ({ event, isUntimed, hasInferredTime }: LocatedEvent): boolean =>
      isWholeNumber(event.ended ?? event.at ?? NaN) &&
      (isUntimed ?? hasInferredTime ?? timeWidthOf(event)) === undefined &&
      fineNodes[index]?.has(event.node) === false;
    if (!trace.events.some(isCoarse) || (fineNodes[index]?.size !== 0 && hasOneClock(trace))) return trace;
    const events = trace.events.map((located) =>
      isCoarse(located) ? { ...located, event: withTimeWidth(located.event, WHOLE_NUMBER) } : located,
    );
    return { ...trace, events };
  });
};
