import { isOpen } from "../../../traces/times.ts";
import type { LocatedEvent, Trace } from "../../../traces/trace.ts";
import { grouped } from "../../distinct.ts";
import type { Declarations } from "../../spec/actionContext.ts";
import { expandEvent, expandTrace, type ComposedEvent, type Segment } from "../input/composition.ts";
import { pastsOf } from "./laneOrder.ts";

/** The places of the calls without an answer that need not have happened. A call that others refer to did happen. */
export const uncertainCalls = ({ events, order }: Trace): readonly number[] => {
  const lasts = (order?.lanes ?? []).flatMap((lane) => lane.slice(-1));
  const open = new Set(lasts.filter((last) => isOpen(events[last]?.event ?? { seq: 0 })));
  for (const before of order?.needs ?? []) for (const referred of before) open.delete(referred);
  return [...open].sort((left, right) => left - right);
};

/**
 * The steps of a run, for a search for its order. Each uncertain call gets a lane of its own, after all others. It may
 * happen as a whole at any time after its beginning, or never, and the search takes it only where it helps.
 */
export const setUnansweredApart = (trace: Trace, declarations?: Declarations): Segment => {
  const { events, order } = trace;
  const free = new Set(uncertainCalls(trace));
  if (order === undefined || free.size === 0) return expandTrace(trace, declarations);
  const needs = order.needs.map((before) => [...before]);
  const others = order.lanes.flatMap((lane) => {
    const last = lane.at(-1) ?? -1;
    if (!free.has(last)) return [lane];
    const before = lane.slice(0, -1);
    needs[last]?.push(...before.slice(-1));
    return before.length === 0 ? [] : [before];
  });
  const lanes = [...others, ...[...free].map((place) => [place])];
  const { isBefore } = pastsOf({ lanes, needs });
  // Of equal calls, the one that began first comes first.
  for (const same of grouped([...free], (place) => callText(events[place])))
    for (const [index, place] of same.entries()) {
      const equal = same[index - 1];
      const began = equal === undefined ? undefined : needs[equal]?.filter((one) => !free.has(one));
      if (equal !== undefined && began?.every((one) => isBefore(one, place))) needs[place]?.push(equal);
    }
  const steps = events.flatMap((located, place): readonly ComposedEvent[] =>
    free.has(place)
      ? expandEvent({ ...located, happened: true }, declarations).map((step) => ({
          ...step,
          unanswered: true,
        }))
      : expandEvent(located, declarations),
  );
  return { ...trace, events: steps, order: { lanes, needs } };
};

/** Equal for calls that are alike. */
const callText = (located: LocatedEvent | undefined): string => {
  const { action, args, before, state, received } = located?.event ?? {};
  return JSON.stringify([action, args, before, state, received]);
};

/** The steps without which a run is not complete. */
export const countDue = (events: readonly ComposedEvent[]): number =>
  events.filter(({ unanswered }) => unanswered !== true).length;
