import type { LocatedEvent } from "../../../traces/format/trace.ts";
import { extentOf, hasTimestamp, stepRangeOf } from "../../../traces/ordering/times.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { obligationsOf } from "../../spec/properties/obligations.ts";
import { smallIntOf, type TlaValue } from "../../spec/values/value.ts";
import { elementsOf } from "../search/states.ts";
import type { Timer } from "./answerCache.ts";
import { isInitialEvent } from "./initialEvent.ts";
import type { RunState } from "./runState.ts";
import { slotOf } from "./slots.ts";

// Times would make every question new, so the spec is asked without them. The monitor only continues while no deadline
// in milliseconds can have passed, and otherwise leaves the run to the search.

/** The value of `since` in Obligations.java for an instance that is pending in the initial state. */
const START = -1;

/** Returns Infinity if no deadline is in milliseconds. */
export const shortestDeadline: (spec: DeclaredSpec) => number = memoizeByIdentity((spec: DeclaredSpec) =>
  Math.min(...obligationsOf(spec).obligations.map(({ deadline }) => deadline?.ms ?? Infinity)),
);

/** Lists the timers of a state, whose last element has the instances of obligations. */
export const timersOf = (state: TlaValue, spec: DeclaredSpec): readonly Timer[] =>
  elementsOf(elementsOf(state).at(-1)).flatMap((instance) => {
    const [number, , since] = elementsOf(instance).map(smallIntOf);
    if (number === undefined || since === undefined || since < START) return [];
    const ms = obligationsOf(spec).obligations[number]?.deadline?.ms;
    return ms === undefined ? [] : { slot: since === START ? undefined : slotOf(since), ms };
  });

/**
 * Returns false if a deadline may have passed before an event, or if its time is missing or goes backward. `earlier` are
 * the events between the run's states and this event, whose instances are not known yet.
 */
export const isInTime = (
  run: RunState,
  located: LocatedEvent,
  earlier: readonly LocatedEvent[],
  spec: DeclaredSpec,
): boolean => {
  const time = triggerTime(located);
  if (time === undefined) return isInitialEvent(located, spec);
  // A deadline that is met only at one end of two ranges is left to the search, whose pass gets a second reading.
  const extent = extentOf(located.event);
  const earliest = stepRangeOf(located.event).earliest + (extent > 1 ? 2 * extent : 0);
  const timeAt = (index: number): number | undefined => earlier[index] && triggerTime(earlier[index]);
  // Only the first event of a run may have no time, and no deadline counts from that event.
  const first = timeAt(0) ?? timeAt(1) ?? time;
  if (time < (timeAt(earlier.length - 1) ?? time) || earliest > first + shortestDeadline(spec)) return false;
  return time >= (run.lastTime ?? time) && earliest <= firstDeadline(run, time);
};

/** Returns the time before which no deadline passes in any state of a run. A run without a time starts `now`. */
export const firstDeadline = ({ states, slots, firstTime }: RunState, now: number): number => {
  let first = Infinity;
  for (const { slot, ms } of states.timers) {
    const trigger = slot === undefined ? undefined : slots[slot];
    first = Math.min(
      first,
      ((typeof trigger === "object" ? trigger.time : undefined) ?? firstTime ?? now) + ms,
    );
  }
  return first;
};

/** Returns the time from which the deadlines of an event's instances count, if it has one. */
export const triggerTime = ({ event, hasInferredTime, isUntimed }: LocatedEvent): number | undefined =>
  hasTimestamp(event) && (hasInferredTime ?? isUntimed) !== true ? stepRangeOf(event).latest : undefined;
