import { isOpen } from "../../../traces/times.ts";
import { grouped } from "../../distinct.ts";
import type { ComposedEvent, Segment } from "../input/composition.ts";
import { pastsOf } from "./laneOrder.ts";

/**
 * Gives each call that nobody heard the answer to a lane of its own, after all others: it may happen at any time after its
 * beginning, or never, and a search takes it only where it helps. One that others refer to did happen, and stays where it is.
 */
export const setUnansweredApart = (segment: Segment): Segment => {
  const { events, order } = segment;
  if (order === undefined || !events.some(({ event }) => isOpen(event))) return segment;
  const referred = new Set(order.needs.flat());
  // Composed events have several steps, lanes name whole events.
  const steps = events.flatMap((step, index) => (step.goesOn === true ? [] : [index]));
  const stepAt = (place: number): ComposedEvent | undefined => events[steps[place] ?? -1];
  const needs = order.needs.map((before) => [...before]);
  const free: number[] = [];
  const others = order.lanes.flatMap((lane) => {
    const last = lane.at(-1) ?? -1;
    if (referred.has(last) || !mayBeNothing(stepAt(last))) return [lane];
    free.push(last);
    const before = lane.slice(0, -1);
    needs[last]?.push(...before.slice(-1));
    return before.length === 0 ? [] : [before];
  });
  const apart = new Set(free.flatMap((place) => steps[place] ?? []));
  const lanes = [...others, ...free.sort((left, right) => left - right).map((place) => [place])];
  const { isBefore } = pastsOf({ lanes, needs });
  // Of equal calls, the one that began first comes first.
  for (const same of grouped(free, (place) => callText(stepAt(place))))
    for (const [index, place] of same.entries()) {
      const equal = same[index - 1];
      const began = equal === undefined ? undefined : needs[equal]?.filter((one) => !free.includes(one));
      if (equal !== undefined && began?.every((one) => isBefore(one, place))) needs[place]?.push(equal);
    }
  return {
    ...segment,
    events: events.map((step, index) =>
      apart.has(index) ? { ...step, unanswered: true, optional: undefined } : step,
    ),
    order: { lanes, needs },
  };
};

/** Calls without an answer that are steps of their own. */
const mayBeNothing = (step: ComposedEvent | undefined): boolean =>
  step !== undefined && isOpen(step.event) && step.part === undefined;

/** Equal for calls that are alike. */
const callText = (step: ComposedEvent | undefined): string => {
  const { action, args, state, received } = step?.event ?? {};
  return JSON.stringify([action, args, state, received]);
};

/** The steps without which a run is not complete. */
export const countDue = (events: readonly ComposedEvent[]): number =>
  events.filter(({ unanswered }) => unanswered !== true).length;
