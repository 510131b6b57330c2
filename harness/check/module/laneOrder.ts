import { previousIn } from "../../../traces/runOrder.ts";
import type { RunOrder, Trace } from "../../../traces/trace.ts";
import { createNumbering } from "../../distinct.ts";
import {
  canClash,
  footprintText,
  isSamePart,
  loggedParts,
  type Access,
  type Footprint,
} from "./footprint.ts";

/** Another lane, by its index, and its last event (by its place in the lane) whose order with this one can matter. */
type Clash = readonly [lane: number, place: number];

/**
 * For each event the lanes that have one which may come before or after it, and with which it shares a part of the state.
 * An event without any can be taken at once: it makes no difference when.
 */
export const clashesIn = (
  order: RunOrder,
  footprints: readonly Footprint[],
): readonly (readonly Clash[])[] => {
  // Many events have the same footprint.
  const kinds = createNumbering(footprintText);
  const kindOf = footprints.map(kinds.number);
  const known = new Map<number, boolean>();
  const clash = (left: number, right: number): boolean => {
    const [one = 0, other = 0] = [kindOf[left], kindOf[right]];
    const key = one * (kinds.items.length + 1) + other;
    const clashes = known.get(key) ?? canClash(kinds.items[one - 1] ?? [], kinds.items[other - 1] ?? []);
    known.set(key, clashes);
    return clashes;
  };
  const { lanes, needs } = order;
  const { pasts } = pastsOf(order);
  const clashes = needs.map((): Clash[] => []);
  for (const [lane, events] of lanes.entries())
    for (const [other, others] of lanes.entries()) {
      if (other === lane) continue;
      let end = 0;
      for (const [place, event] of events.entries()) {
        // Those before `end` do not know of this event.
        while (end < others.length && (pasts[others[end] ?? 0]?.[lane] ?? 0) <= place) end += 1;
        const first = pasts[event]?.[other] ?? 0;
        for (let at = end - 1; at >= first; at -= 1)
          if (clash(event, others[at] ?? 0)) {
            clashes[event]?.push([other, at]);
            break;
          }
      }
    }
  return clashes;
};

/** What each event directly waits for: without what must have come before that anyway. */
export const directNeeds = (order: RunOrder): RunOrder["needs"] => {
  const { isBefore } = pastsOf(order);
  const previousOf = previousIn(order.lanes);
  return order.needs.map((all, event) => {
    const before = [...new Set(all)];
    const previous = previousOf.get(event);
    const known = previous === undefined ? before : [previous, ...before];
    return before.filter((one) => known.every((other) => other === one || !isBefore(one, other)));
  });
};

/** Whether any two events have to do with each other, such as all calls to one register; some may only look. */
export const clashesAll = (footprints: readonly Footprint[]): boolean => {
  const kinds = createNumbering(footprintText);
  for (const footprint of footprints) if (footprint.length > 0) kinds.number(footprint);
  const writes = kinds.items.filter((footprint) => footprint.some(({ how }) => how !== "read"));
  return (
    kinds.items.length <= MOST_KINDS &&
    writes.every((one) => kinds.items.every((other) => canClash(one, other)))
  );
};

/** More are probably about different things. */
const MOST_KINDS = 100;

/**
 * Tells of an event that could not happen in one order whether it can happen in any. It cannot if all that it depends on
 * has the same value in each: what was written last is known from the log, and nobody else may write it at that time.
 * Most wrong values are found in this way, without a search through the orders of a long run.
 */
export const createCertainty = (
  { events, order }: Trace,
  footprint: (event: Trace["events"][number]["event"]) => Footprint,
): ((event: number) => boolean) => {
  if (order === undefined) return () => true;
  const { isBefore } = pastsOf(order);
  const footprints = events.map(({ event }) => footprint(event));
  const isKnown = (event: number, access: Access): boolean => {
    const writers = footprints.flatMap((touched, other) =>
      other !== event && touched.some((own) => own.how !== "read" && isSamePart(own, access)) ? [other] : [],
    );
    const before = writers.filter((other) => isBefore(other, event));
    if (writers.some((other) => !isBefore(other, event) && !isBefore(event, other))) return false;
    const last = before.at(-1);
    if (last === undefined) return true;
    const said = events[last];
    return (
      before.every((other) => other === last || isBefore(other, last)) &&
      said !== undefined &&
      loggedParts(said.event).some(
        ({ variable, part }) => variable === access.variable && (part === null || part === access.part),
      )
    );
  };
  return (event) =>
    (footprints[event] ?? []).every((access) => access.how === "add" || isKnown(event, access));
};

/** The next event of each lane, if nothing that comes before it is missing. */
export const readyEvents = ({ lanes, needs }: RunOrder, taken: ReadonlySet<number>): readonly number[] =>
  lanes
    .flatMap((lane) => lane.find((event) => !taken.has(event)) ?? [])
    .filter((event) => needs[event]?.every((other) => taken.has(other)))
    .toSorted((left, right) => left - right);

/** Whether all orders have the same events up to a place. */
export const createFixed = (order: RunOrder | undefined): ((place: number) => boolean) => {
  if (order === undefined) return () => true;
  const { lanes, needs } = order;
  const { pasts, placeOf } = pastsOf(order);
  const counts = lanes.map(() => 0);
  const fixed = needs.map((_, event) => {
    const own = placeOf(event).lane;
    counts[own] = (counts[own] ?? 0) + 1;
    return lanes.every((lane, index) => {
      const next = lane[counts[index] ?? 0];
      return next === undefined || counts.every((count, other) => (pasts[next]?.[other] ?? 0) >= count);
    });
  });
  return (place) => place < 0 || fixed[place] === true;
};

/**
 * `pasts`: for each event how many events of each lane come before it. Those that it needs have smaller numbers.
 * `placeOf`: where an event stands in its lane.
 */
export const pastsOf = ({ lanes, needs }: RunOrder) => {
  const places = new Map<number, { readonly lane: number; readonly index: number }>();
  lanes.forEach((events, lane) => events.forEach((event, index) => places.set(event, { lane, index })));
  const placeOf = (event: number) => places.get(event) ?? { lane: 0, index: 0 };
  // We allocate one array for all events, because many small typed arrays are slow to make.
  const counts = new Int32Array(needs.length * lanes.length);
  const pasts = needs.map((_, event) => counts.subarray(event * lanes.length, (event + 1) * lanes.length));
  const learn = (past: Int32Array, other: number): void => {
    const at = places.get(other);
    // If an event is in the past already, so is its own past.
    if (at === undefined || (past[at.lane] ?? 0) > at.index) return;
    const known = pasts[other] ?? [];
    for (let one = 0; one < known.length; one += 1) past[one] = Math.max(past[one] ?? 0, known[one] ?? 0);
    past[at.lane] = at.index + 1;
  };
  pasts.forEach((past, event) => {
    const { lane, index } = placeOf(event);
    if (index > 0) past.set(pasts[lanes[lane]?.[index - 1] ?? 0] ?? []);
    past[lane] = index;
    for (const other of needs[event] ?? []) learn(past, other);
  });
  const isBefore = (event: number, other: number): boolean => {
    const { lane, index } = placeOf(event);
    return index < (pasts[other]?.[lane] ?? 0);
  };
  return { pasts, placeOf, isBefore };
};
