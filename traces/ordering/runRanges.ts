// Puts the times of all events of a run on one axis, whether or not the config file reads them.

import { groupRotatedFiles } from "../files/rotatedLogs.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import { DAY, placeNear, ZONE_STEP } from "../logs/times/parseTime.ts";
import { usualKindOf } from "../logs/times/printedTime.ts";
import { shiftToward } from "../logs/times/shiftToward.ts";
import { FIRST_DATE, isWholeSecond, ownTimeOf, printedRangeOf, TimeOffset } from "./printedTimes.ts";
import { isInitialEvent } from "./processes.ts";
import { programOrderPredecessors } from "./runOrder.ts";
import { countWhile, declaredWidthOf, type TimeRange } from "./times.ts";

/** Drops the printed times that cannot be compared with most others of their log. */
const withOneKind = (events: readonly LocatedEvent[]): readonly LocatedEvent[] => {
  const kind = usualKindOf(events.map(({ printed }) => printed));
  return events.map((located) =>
    (located.printed?.kind ?? kind) === kind ? located : { ...located, printed: undefined },
  );
};

/** Gives a zone to the times that a container or syslog has wrapped, if all times of the run then have one. */
const inZonesOfArrival = (
  logs: readonly (readonly LocatedEvent[])[],
): readonly (readonly LocatedEvent[])[] => {
  const hasZone = ({ printed }: LocatedEvent): boolean =>
    printed === undefined || printed.kind === "zoned" || printed.toArrival !== undefined;
  if (!logs.every((events) => events.every(hasZone))) return logs;
  return logs.map((events) => {
    // The line that has arrived soonest shows the zone best.
    const zones = new Map<string, number>();
    for (const { printed: { kind = "", toArrival = Infinity } = {} } of events)
      zones.set(kind, Math.min(toArrival, zones.get(kind) ?? Infinity));
    return events.map((located) => {
      const { printed } = located;
      if (printed?.toArrival === undefined) return located;
      const ms = printed.ms + (zones.get(printed.kind) ?? 0);
      return { ...located, printed: { ms, resolution: printed.resolution, kind: "zoned", isWrapped: true } };
    });
  });
};

/** Returns the log of each event, which is the same for all files of a rotated log. */
export const logsOf = ({ file: run, events }: Trace): readonly string[] => {
  const files = events.map(({ file = run, log = file }) => log);
  const { logs } = groupRotatedFiles([...new Set(files)]);
  const logOf = new Map(logs.flatMap((log) => log.map((file) => [file, log.at(-1)])));
  return files.map((file) => logOf.get(file) ?? file);
};

/** What must be added to a printed time to get a time of the events. */
interface Anchor {
  readonly ms: number;
  readonly offset: number;
}

/** Returns the anchors of the events that have both times, in order. `shift` is added to the printed times. */
const anchorsOf = (events: readonly LocatedEvent[], shift: number): readonly Anchor[] => {
  const anchors = events.flatMap((located) => {
    const [time, { printed }] = [ownTimeOf(located), located];
    if (time === undefined || printed === undefined) return [];
    const ms = printed.ms + shift;
    // The delay until a line arrives, and digits that the logger omits, are no part of the offset.
    const zone = placeNear(0, time - ms, ZONE_STEP);
    const lag = time - ms - zone;
    const isSameTime = time >= FIRST_DATE && lag >= 0 && (printed.isWrapped ?? lag < printed.resolution);
    return { ms, offset: isSameTime ? zone : time - ms };
  });
  const first = anchors[0]?.offset ?? 0;
  // The converter may round the times. If they differ by more, they are something else, and give no offset.
  const isPrinted = anchors.every(
    ({ offset }) => Math.abs(placeNear(offset, first, ZONE_STEP) - first) < 1000,
  );
  return anchors
    .map(({ ms, offset }) => ({ ms, offset: isPrinted ? placeNear(first, offset, ZONE_STEP) : NaN }))
    .sort((left, right) => left.ms - right.ms);
};

const nearestAnchor = (anchors: readonly Anchor[], ms: number): Anchor | undefined => {
  const count = countWhile(anchors, (anchor) => anchor.ms < ms);
  const [before, after] = [anchors[count - 1], anchors[count]];
  return before && (after === undefined || ms - before.ms < after.ms - ms) ? before : after;
};

/** Creates a function that moves a printed time of a log to the axis of the events' times. */
const createPlacer = (logs: readonly (readonly LocatedEvent[])[]): ((log: number, ms: number) => number) => {
  const firsts = logs.map((events) => events.find(({ printed }) => printed)?.printed);
  const reference = firsts.find((first) => first !== undefined);
  const shifts = firsts.map((first) => (first && reference ? shiftToward(first, reference) : 0));
  const byLog = logs.map((events, log) => anchorsOf(events, shifts[log] ?? 0));
  const all = byLog.flat().sort((left, right) => left.ms - right.ms);
  return (log, printed) => {
    const ms = printed + (shifts[log] ?? 0);
    const [own, any] = [nearestAnchor(byLog[log] ?? [], ms), nearestAnchor(all, ms)];
    // Another log may be in another zone, but it shows whether a day lies between the anchor and this time.
    const isOtherDay = own && any && Math.abs(Math.abs(own.offset - any.offset) - DAY) < 1000;
    return ms + ((isOtherDay ? any : (own ?? any))?.offset ?? 0);
  };
};

/**
 * Returns the events without a time whose record has given its time to another event. The converter has read that time,
 * so it means that they did not happen then, like the crash that the line of a restart reveals.
 */
export const stepsLeftWithoutTime = (events: readonly LocatedEvent[]): ReadonlySet<LocatedEvent> => {
  const timeless = events.filter((located) => located.printed && ownTimeOf(located) === undefined);
  if (timeless.length === 0) return new Set();
  const lineOf = ({ file, line }: LocatedEvent): string => `${line} ${file}`;
  // Different times show that a line has several records, and then nothing says which events share one.
  const isOneReadRecord = (siblings: readonly LocatedEvent[]): boolean =>
    siblings.every(({ printed }) => printed?.ms === siblings[0]?.printed?.ms) &&
    siblings.some((located) => ownTimeOf(located) !== undefined);
  const read = new Set(
    [...groupBy(events, lineOf)].flatMap(([line, siblings]) => (isOneReadRecord(siblings) ? line : [])),
  );
  return new Set(timeless.filter((located) => read.has(lineOf(located))));
};

const hasWholeSeconds = (log: readonly LocatedEvent[]): boolean => {
  const offset = new TimeOffset();
  for (const located of log) {
    const time = ownTimeOf(located);
    if (time !== undefined) offset.add(time, located.printed);
  }
  return (
    offset.isRounded ||
    log.every((located) => isWholeSecond(ownTimeOf(located) ?? located.printed?.ms ?? FIRST_DATE))
  );
};

/** Returns the indexes of the selected events of each log for which `isFound` holds. */
const findInLogs = (
  { events }: Trace,
  logs: readonly string[],
  isSelected: (located: LocatedEvent) => boolean,
  isFound: (selected: readonly LocatedEvent[]) => boolean,
): ReadonlySet<number> => {
  const selected = [...events.keys()].filter((index) => isSelected(events[index] as LocatedEvent));
  // One time alone measures nothing.
  const byLog = selected.length < 2 ? [] : [...groupBy(selected, (index) => logs[index]).values()];
  return new Set(byLog.filter((indexes) => isFound(indexes.flatMap((index) => events[index] ?? []))).flat());
};

const hasTimeOfUnknownWidth = (located: LocatedEvent): boolean =>
  ownTimeOf(located) !== undefined && declaredWidthOf(located.event) === undefined;

/** Returns the events whose log seems to have only whole seconds, although no pattern says so. */
export const findWholeSeconds = (run: Trace, logs: readonly string[]): ReadonlySet<number> =>
  findInLogs(run, logs, hasTimeOfUnknownWidth, hasWholeSeconds);

/** Returns the operations of each log in which either all invocations or all responses are in whole seconds. */
export const findDerivedOperations = (run: Trace, logs: readonly string[]): ReadonlySet<number> =>
  findInLogs(
    run,
    logs,
    (located) => located.event.began !== undefined && located.event.ended !== undefined && !located.isUntimed,
    (operations) =>
      operations.every(({ event }) => isWholeSecond(event.began ?? NaN)) !==
      operations.every(({ event }) => isWholeSecond(event.ended ?? NaN)),
  );

/** Returns the range of each event on one time axis. The initial state has none, because it precedes all steps. */
export const rangesOf = (run: Trace, logs: readonly string[]): readonly (TimeRange | undefined)[] => {
  const { events, order } = run;
  const byLog = [...groupBy([...events.keys()], (index) => logs[index]).values()];
  const eventsByLog = inZonesOfArrival(
    byLog.map((indexes) => indexes.flatMap((index) => events[index] ?? [])),
  ).map(withOneKind);
  let place: ReturnType<typeof createPlacer> | undefined;
  const ranges = new Array<TimeRange | undefined>(events.length);
  for (const [log, indexes] of byLog.entries()) {
    const own = eventsByLog[log] ?? [];
    const isCoarse = hasWholeSeconds(own);
    const timeless = stepsLeftWithoutTime(own);
    for (const [position, located] of own.entries()) {
      const { event, printed, hasInferredTime, isUntimed } = located;
      if (hasInferredTime || isUntimed || isInitialEvent(event) || timeless.has(located)) continue;
      const shifted =
        printed && ownTimeOf(located) === undefined
          ? { ...printed, ms: (place ??= createPlacer(eventsByLog))(log, printed.ms) }
          : printed;
      const range = printedRangeOf(event, shifted, isCoarse ? 1000 : 0);
      if (!Number.isNaN(range?.latest)) ranges[indexes[position] ?? 0] = range;
    }
  }
  // A step that is late by a number of lines may have happened directly after the previous one of its process.
  const isLateByLines = ({ event: { late } }: LocatedEvent): boolean => typeof late === "number" && late > 0;
  for (const [index, previous = -1] of events.some(isLateByLines)
    ? programOrderPredecessors(order?.processes ?? [])
    : []) {
    const [range, located] = [ranges[index], events[index]];
    if (range && located && isLateByLines(located))
      ranges[index] = {
        ...range,
        earliest: Math.min(range.earliest, ranges[previous]?.earliest ?? -Infinity),
      };
  }
  return ranges;
};
