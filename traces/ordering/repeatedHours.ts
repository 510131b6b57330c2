// A log whose local time goes back in autumn shows that an hour is repeated. That holds for the other logs of its run
// too, also for those that were silent then.

import type { LocatedEvent, Trace } from "../format/trace.ts";
import { HOUR } from "../logs/times/parseTime.ts";
import { localTimeOf, type PrintedTime } from "../logs/times/printedTime.ts";
import { shiftToward } from "../logs/times/shiftToward.ts";
import { ownTimeOf } from "./printedTimes.ts";
import type { TimedRun } from "./reorderByTimes.ts";
import { rangesOf } from "./runRanges.ts";

/** The times of a run on a clock that is not set back. */
export interface UnchangedClock {
  readonly ranges: TimedRun["ranges"];
  /** An event after the change, if another one is before it. */
  readonly afterChange: number | undefined;
  /** An event within a repeated hour, if nothing shows in which of its two occurrences. */
  readonly ambiguous: number | undefined;
}

/** An event with a local time. */
interface LocalEvent {
  readonly index: number;
  readonly log: string | undefined;
  readonly printed: PrintedTime;
  /** The local time, and the start of the last hour that its log has repeated, in the calendar of the first log. */
  readonly time: number;
  readonly repeatedHour: number | undefined;
  /** What the converter has added to the local time, unless the event has no time of its own. */
  readonly offset: number | undefined;
}

const localEventsOf = ({ run: { events }, logs }: TimedRun): readonly LocalEvent[] => {
  const shifts = new Map<string, number>();
  let reference: PrintedTime | undefined;
  return events.flatMap((located, index) => {
    const [own, { printed }, log] = [ownTimeOf(located), located, logs[index]];
    if (printed === undefined || printed.kind === "zoned") return [];
    const logger = `${printed.kind} ${log}`;
    const shift = shifts.get(logger) ?? shiftToward(printed, (reference ??= printed));
    shifts.set(logger, shift);
    const time = localTimeOf(printed) + shift;
    const repeatedHour = printed.repeatedHour === undefined ? undefined : printed.repeatedHour + shift;
    return { index, log, printed, time, repeatedHour, offset: own === undefined ? undefined : own - time };
  });
};

const withSetback = (located: LocatedEvent, printed: PrintedTime, setback: number): LocatedEvent => {
  const added = setback - (printed.setback ?? 0);
  const toArrival = printed.toArrival === undefined ? {} : { toArrival: printed.toArrival - added };
  return { ...located, printed: { ...printed, ms: printed.ms + added, setback, ...toArrival } };
};

const delayed = (located: LocatedEvent, ms: number): LocatedEvent => {
  const { event } = located;
  const times = (["at", "began", "ended"] as const).flatMap((field) =>
    event[field] === undefined ? [] : [[field, event[field] + ms] as const],
  );
  return { ...located, event: { ...event, ...Object.fromEntries(times) } };
};

/**
 * Creates a function that returns the hours, in milliseconds, that the time of an event lacks. A right time keeps its
 * distance from the unchanged clock. A converter that ignores the zone falls behind from the change on, and one that
 * knows it may do so during the repeated hour.
 */
const createDelays = (
  locals: readonly LocalEvent[],
  setbackOf: (local: LocalEvent) => number,
  isAfter: (local: LocalEvent) => boolean,
): ((local: LocalEvent) => number) => {
  const distanceOf = (local: LocalEvent): number => (local.offset ?? NaN) - setbackOf(local);
  const timed = locals.filter(({ offset }) => offset !== undefined);
  // Another log may be in another zone, so it counts only for a log without an earlier time.
  const byLog = new Map(
    timed.filter((local) => !isAfter(local)).map((local) => [local.log, distanceOf(local)]),
  );
  const greatest = timed.reduce((max, local) => Math.max(max, distanceOf(local)), -Infinity);
  return (local) => {
    const hours = Math.round(((byLog.get(local.log) ?? greatest) - distanceOf(local)) / HOUR);
    return isAfter(local) && hours > 0 ? Math.min(hours * HOUR, setbackOf(local)) : 0;
  };
};

/** Returns whether the clock of a log was set back above an event of the run. */
export const hasRepeatedHour = ({ events }: Trace): boolean =>
  events.some(({ printed }) => printed?.repeatedHour !== undefined);

/** Returns undefined if the run shows no repeated hour, or if its times include that hour. */
export const onUnchangedClock = (timed: TimedRun): UnchangedClock | undefined => {
  const { run, logs } = timed;
  if (!hasRepeatedHour(run)) return undefined;
  const locals = localEventsOf(timed);
  const hours = [...new Set(locals.flatMap(({ repeatedHour }) => repeatedHour ?? []))];
  const hourOf = ({ time }: LocalEvent): number | undefined =>
    hours.find((start) => start <= time && time < start + HOUR);
  const setbackOf = ({ time, repeatedHour }: LocalEvent): number =>
    HOUR * hours.filter((start) => start === repeatedHour || start + HOUR <= time).length;
  const least = locals.reduce((min, local) => Math.min(min, setbackOf(local)), Infinity);
  const isRepeated = (local: LocalEvent): boolean =>
    local.repeatedHour !== undefined && local.repeatedHour === hourOf(local);
  const isAfter = (local: LocalEvent): boolean => setbackOf(local) > least || isRepeated(local);
  const delayOf = createDelays(locals, setbackOf, isAfter);
  // Times that tell the two occurrences apart need no correction. They may come from a field with the Unix time.
  const isExact = (local: LocalEvent): boolean =>
    isRepeated(local) && setbackOf(local) > least && delayOf(local) === 0;
  if (locals.every(({ offset }) => offset !== undefined) && locals.some(isExact)) return undefined;

  const events = [...run.events];
  for (const local of locals) {
    const located = delayed(events[local.index] as LocatedEvent, delayOf(local));
    events[local.index] = withSetback(located, local.printed, setbackOf(local));
  }
  const shown = new Set(locals.map(({ log, repeatedHour }) => `${repeatedHour} ${log}`));
  const isAmbiguous = (local: LocalEvent): boolean =>
    hourOf(local) !== undefined && !shown.has(`${hourOf(local)} ${local.log}`);
  return {
    ranges: rangesOf({ ...run, events }, logs),
    afterChange: locals.find((local) => setbackOf(local) > least || delayOf(local) > 0)?.index,
    ambiguous: locals.find(isAmbiguous)?.index,
  };
};
