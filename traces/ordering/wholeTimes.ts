import type { LocatedEvent } from "../format/trace.ts";
import type { DraftTrace } from "../histories/operations.ts";
import { hasOneClock } from "./fileClocks.ts";
import { TIME_WIDTH, timeWidthOf, WHOLE_NUMBER } from "./times.ts";

// A whole number of milliseconds is a range of one millisecond. That changes no comparison between two whole numbers, so
// only a run that also has fractions needs the ranges.

/** A larger number has no room for the fraction at the end of its range. */
export const isWholeNumber = (time: number): boolean => Number.isInteger(time) && Math.abs(time) < 2 ** 42;

const hasFraction = ({ event: { at = 0, began = 0, ended = 0 } }: LocatedEvent): boolean =>
  !(Number.isInteger(at) && Number.isInteger(began) && Number.isInteger(ended));

const WHOLE_NUMBER_FIELDS = { [TIME_WIDTH]: WHOLE_NUMBER };

/** Gives their ranges to the whole times of a run. If a node has fractions in the same log, its 2 stands for 2.000. */
export const widenWholeTimes = (traces: readonly DraftTrace[], skew = 0): void => {
  const hasFractions = traces.map(({ events }) => events.some(hasFraction));
  if (Number.isInteger(skew) && !hasFractions.includes(true)) return;
  for (const [index, trace] of traces.entries()) {
    if (hasFractions[index] === true && hasOneClock(trace)) continue;
    const fineNodes = new Set<string | undefined>();
    for (const located of trace.events) if (hasFraction(located)) fineNodes.add(located.event.node);
    for (const { event, isUntimed, hasInferredTime } of trace.events) {
      const isCoarse =
        isWholeNumber(event.ended ?? event.at ?? NaN) &&
        (isUntimed ?? hasInferredTime ?? timeWidthOf(event)) === undefined &&
        !fineNodes.has(event.node);
      if (isCoarse) Object.assign(event, WHOLE_NUMBER_FIELDS);
    }
  }
};
