import { previousIn } from "../../../traces/runOrder.ts";
import { isOperation } from "../../../traces/times.ts";
import type { LocatedEvent, RunOrder, Trace } from "../../../traces/trace.ts";
import { createNumbering, grouped } from "../../distinct.ts";
import { canClash, footprintText, type Footprint } from "./footprint.ts";
import { createFixed, pastsOf } from "./laneOrder.ts";

// Calls to the keys of a store have nothing to do with each other. The orders of each key are searched alone, which adds
// their numbers where one search would multiply them. If each key has an order that agrees with the times of its calls,
// these orders fit together (Herlihy and Wing call that locality).

/** Events by their index in the run. */
type Places = readonly number[];

/** Some events of a run, as a run of their own. */
export interface Part {
  readonly places: Places;
  readonly trace: Trace;
}

/** All pairs of them are compared. */
const MOST_KINDS = 3000;

/**
 * The calls of a run in groups that share nothing; none if there are not two. Steps that come before all calls, such as
 * the initial state, belong to each. `silent`: what the silent actions touch, which ties calls together, too.
 */
export const independentParts = (
  trace: Trace,
  footprintOf: (located: LocatedEvent) => Footprint,
  silent: readonly Footprint[] = [],
): readonly Part[] => {
  const { events, order } = trace;
  const first = events.findIndex(({ event }) => isOperation(event));
  if (order === undefined || first < 0) return [];
  const [before, calls] = [[...events.keys()].slice(0, first), [...events.keys()].slice(first)];
  if (!events.slice(first).every(({ event }) => isOperation(event))) return [];
  const kinds = createNumbering(footprintText);
  const kindOf = events.slice(first).map((located) => kinds.number(footprintOf(located)) - 1);
  if (kinds.items.length > MOST_KINDS) return [];
  const groupOf = groupsOf([...kinds.items, ...silent]);
  const groups = grouped(calls, (place) => groupOf.get(kindOf[place - first] ?? 0));
  if (groups.length < 2 || !createFixed(order)(first - 1)) return [];
  const orderOf = createProjection(order);
  return groups.map((own) => {
    const places = [...before, ...own];
    const part = { events: places.flatMap((place) => events[place] ?? []), order: orderOf(places) };
    return { places, trace: { ...trace, ...part } };
  });
};

/** For each footprint the first of those with which it has to do, also by way of others. */
const groupsOf = (footprints: readonly Footprint[]): ReadonlyMap<number, number> => {
  const groupOf = new Map<number, number>();
  const left = new Map(footprints.entries());
  for (const [first, footprint] of left) {
    // Grows during the iteration.
    const members = [footprint];
    left.delete(first);
    groupOf.set(first, first);
    for (const member of members)
      for (const [index, other] of left) {
        if (!canClash(member, other)) continue;
        left.delete(index);
        groupOf.set(index, first);
        members.push(other);
      }
  }
  return groupOf;
};

/** The order of some events among themselves, also where it follows from events that are left out. */
const createProjection = (order: RunOrder): ((places: Places) => RunOrder) => {
  const { isBefore, placeOf } = pastsOf(order);
  return (places) => {
    const lanes = grouped([...places.keys()], (index) => placeOf(places[index] ?? 0).lane);
    const needs = places.map((place, index) =>
      lanes.flatMap((lane) =>
        lane.includes(index) ? [] : (lane.findLast((other) => isBefore(places[other] ?? 0, place)) ?? []),
      ),
    );
    return { lanes, needs };
  };
};

/** One order of the run in which the events of each part keep theirs; it ends where the next one of each must wait. */
export const interleaved = ({ lanes, needs }: RunOrder, orders: readonly Places[]): Places => {
  const previous = previousIn(lanes);
  const taken = new Set<number>();
  const isReady = (place: number): boolean =>
    [previous.get(place), ...(needs[place] ?? [])].every((one) => one === undefined || taken.has(one));
  const left = orders.map((places) => places.toReversed());
  for (;;) {
    let earliest = Infinity;
    for (const places of left) {
      while (taken.has(places.at(-1) ?? -1)) places.pop();
      const next = places.at(-1) ?? Infinity;
      if (next < earliest && isReady(next)) earliest = next;
    }
    if (earliest === Infinity) return [...taken];
    taken.add(earliest);
  }
};
