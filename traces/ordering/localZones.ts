import { groupBy } from "../groupBy.ts";
import { clockChangesIn, withoutChanges } from "../logs/times/clockChanges.ts";
import { placeNear, YEAR } from "../logs/times/parseTime.ts";
import { localTimeOf } from "../logs/times/printedTime.ts";
import { ownTimeOf, TimeOffset } from "./printedTimes.ts";
import type { TimedRun } from "./reorderByTimes.ts";

/** Returns the ranges for each zone whose clocks are changed during the run, if its times have been read as UTC. */
export const inLocalZones = ({ run: { events }, logs, ranges }: TimedRun): readonly TimedRun["ranges"][] => {
  const offsets = new Map([...new Set(logs)].map((log) => [log, new TimeOffset()]));
  let firstOffset: number | undefined;
  const localTimes = events.map((located, index) => {
    const [time, { printed }] = [ownTimeOf(located), located];
    if (time === undefined || printed === undefined || printed.kind === "zoned") return undefined;
    const isRead = offsets.get(logs[index] ?? "")?.add(time, printed);
    if (isRead !== true) return undefined;
    const [ms, { kind }] = [localTimeOf(printed), printed];
    // Logs without a year may begin on either side of New Year.
    return {
      kind,
      time,
      ms: kind === "noYear" ? placeNear(ms, time - (firstOffset ??= time - ms), YEAR) : ms,
    };
  });
  const times = localTimes.filter((time) => time !== undefined).toSorted((left, right) => left.ms - right.ms);
  const [first, last] = [times[0], times.at(-1)];
  const changes = first && last ? clockChangesIn({ earliest: first.ms, latest: last.ms }, first.kind) : [];
  const byZone = [...groupBy(changes, ({ zone }) => zone).values()];
  const distinct = new Map(
    byZone.map((ofZone) => [ofZone.map(({ start, isSkipped }) => `${start} ${isSkipped}`).join(), ofZone]),
  );
  return [...distinct.values()].map((ofZone) =>
    ranges.map((range, index) => {
      const local = localTimes[index];
      if (range === undefined || local === undefined) return range;
      const offset = local.time - local.ms;
      return withoutChanges(
        range,
        ofZone.map((change) => ({ ...change, start: change.start + offset })),
      );
    }),
  );
};
