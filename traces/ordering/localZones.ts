import { groupBy } from "../groupBy.ts";
import {
  clockChangesIn,
  inEitherOccurrence,
  onEitherSide,
  withoutChanges,
} from "../logs/times/clockChanges.ts";
import { HOUR, placeNear, YEAR } from "../logs/times/parseTime.ts";
import { localTimeOf, type PrintedTime } from "../logs/times/printedTime.ts";
import { shiftToward } from "../logs/times/shiftToward.ts";
import { ownTimeOf, printedRangeOf, TimeOffset } from "./printedTimes.ts";
import { findFalls, type TimedRun } from "./reorderByTimes.ts";

/** Returns the local time of each event, and the time that the converter has read from it. */
const localTimesOf = ({ run: { events }, logs }: TimedRun) => {
  const offsets = new Map([...new Set(logs)].map((log) => [log, new TimeOffset()]));
  let firstOffset: number | undefined;
  let firstTime: number | undefined;
  let reference: PrintedTime | undefined;
  return events.map((located, index) => {
    const [time, { printed }] = [ownTimeOf(located), located];
    if (printed === undefined || printed.kind === "zoned") return undefined;
    if (time !== undefined && offsets.get(logs[index] ?? "")?.add(time, printed) !== true) return undefined;
    // Each log counts its numeric dates from its first.
    let ms = localTimeOf(printed) + (printed.date ? shiftToward(printed, (reference ??= printed)) : 0);
    if (printed.kind === "noYear") {
      // Logs without a year may begin on either side of New Year.
      const near = placeNear(ms, (firstTime ??= ms), YEAR);
      ms = time === undefined ? near : placeNear(ms, time - (firstOffset ??= time - near), YEAR);
    }
    return { calendar: printed.date && reference ? reference : printed, time, ms };
  });
};

/** Returns the ranges for each zone whose clocks are changed during the run, however the converter has read its times. */
export const inLocalZones = (timed: TimedRun): readonly TimedRun["ranges"][] => {
  const localTimes = localTimesOf(timed);
  const times = localTimes.filter((time) => time !== undefined).toSorted((left, right) => left.ms - right.ms);
  const [first, last] = [times[0], times.at(-1)];
  const changes =
    first && last ? clockChangesIn({ earliest: first.ms, latest: last.ms }, first.calendar) : [];
  const byZone = [...groupBy(changes, ({ zone }) => zone).values()];
  const distinct = new Map(
    byZone.map((ofZone) => [ofZone.map(({ start, isSkipped }) => `${start} ${isSkipped}`).join(), ofZone]),
  );
  // A converter that knows the zone changes its offset, but it must still guess within the repeated hour.
  const offsets = times.flatMap(({ time, ms }) => (time === undefined ? [] : time - ms));
  const mayKnowZone = offsets.some((offset) => Math.abs(offset - (offsets[0] ?? offset)) >= HOUR / 2);
  const hasOwnTime = timed.run.events.map((located) => ownTimeOf(located) !== undefined);
  return [...distinct.values()].flatMap((ofZone) =>
    [withoutChanges, ...(mayKnowZone ? [inEitherOccurrence] : [])].map((correct) =>
      timed.ranges.map((range, index) => {
        const { time, ms = 0 } = localTimes[index] ?? {};
        if (range === undefined) return range;
        if (time === undefined) return hasOwnTime[index] ? range : onEitherSide(range, ofZone);
        return correct(
          range,
          ofZone.map((change) => ({ ...change, start: change.start + time - ms })),
        );
      }),
    ),
  );
};

/** Returns an event whose printed time goes back, other than by the hour that its log is known to repeat. */
export const findPrintedFall = (timed: TimedRun): number | undefined => {
  const ranges = timed.run.events.map(
    ({ event: { late }, printed }, index) => timed.ranges[index] && printedRangeOf({ late }, printed),
  );
  return findFalls({ ...timed, ranges })[0];
};
