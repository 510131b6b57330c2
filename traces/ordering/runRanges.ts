// Puts the times of all events of a run on one axis, whether or not the config file reads them.

import { groupRotatedFiles } from "../files/rotatedLogs.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import { DAY, placeNear, ZONE_STEP } from "../logs/times/parseTime.ts";
import { usualKindOf, type PrintedTime } from "../logs/times/printedTime.ts";
import { shiftToward } from "../logs/times/shiftToward.ts";
import {
  FIRST_DATE,
  isWholeSecond,
  ownTimeOf,
  printedEndOf,
  printedStartOf,
  TimeOffset,
} from "./printedTimes.ts";
import { isInitialEvent } from "./processes.ts";
import { countWhile, declaredWidthOf, Ranges } from "./times.ts";

/** Some events of one log, with their indexes in the run, and the printed times that count for them. */
interface Log {
  readonly indexes: readonly number[];
  readonly events: readonly LocatedEvent[];
  readonly printed: readonly (PrintedTime | undefined)[];
}

const splitByLog = (
  { events }: Trace,
  logs: readonly string[],
  isSelected?: (located: LocatedEvent) => boolean,
): readonly Log[] => {
  const byName = new Map<string | undefined, { [Field in keyof Log]: Log[Field][number][] }>();
  events.forEach((located, index) => {
    if (isSelected?.(located) === false) return;
    let log = byName.get(logs[index]);
    if (log === undefined) byName.set(logs[index], (log = { indexes: [], events: [], printed: [] }));
    log.indexes.push(index);
    log.events.push(located);
    log.printed.push(located.printed);
  });
  return [...byName.values()];
};

/** Drops the printed times that cannot be compared with most others of their log. */
const withOneKind = (log: Log): Log => {
  const kind = usualKindOf(log.printed);
  if (kind === undefined) return log;
  return { ...log, printed: log.printed.map((printed) => (printed?.kind === kind ? printed : undefined)) };
};

/** Gives a zone to the times that a container or syslog has wrapped, if all times of the run then have one. */
const inZonesOfArrival = (logs: readonly Log[]): readonly Log[] => {
  const isWrapped = (printed: PrintedTime | undefined): boolean => printed?.toArrival !== undefined;
  const hasZone = (printed: PrintedTime | undefined): boolean =>
    printed === undefined || printed.kind === "zoned" || isWrapped(printed);
  if (!logs.some((log) => log.printed.some(isWrapped)) || !logs.every((log) => log.printed.every(hasZone)))
    return logs;
  return logs.map((log) => {
    // The line that has arrived soonest shows the zone best.
    const zones = new Map<string, number>();
    for (const printed of log.printed)
      if (printed?.toArrival !== undefined)
        zones.set(printed.kind, Math.min(printed.toArrival, zones.get(printed.kind) ?? Infinity));
    const inZone = (printed: PrintedTime | undefined): PrintedTime | undefined => {
      if (printed?.toArrival === undefined) return printed;
      const ms = printed.ms + (zones.get(printed.kind) ?? 0);
      return { ms, resolution: printed.resolution, kind: "zoned", isWrapped: true };
    };
    return { ...log, printed: log.printed.map(inZone) };
  });
};

/** Returns the log of each event, which is the same for all files of a rotated log. */
export const logsOf = ({ file: run, events }: Trace): readonly string[] => {
  const files = events.map(({ file = run, log = file }) => log);
  const { logs } = groupRotatedFiles(files.filter((file, index) => file !== files[index - 1]));
  if (logs.every((log) => log.length === 1)) return files;
  const logOf = new Map(logs.flatMap((log) => log.map((file) => [file, log.at(-1)])));
  return files.map((file) => logOf.get(file) ?? file);
};

/** What must be added to a printed time to get a time of the events. */
interface Anchor {
  readonly ms: number;
  readonly offset: number;
}

/** Returns the anchors of the events that have both times, in order. `shift` is added to the printed times. */
const anchorsOf = (log: Log, shift: number): readonly Anchor[] => {
  const anchors = log.events.flatMap((located, position) => {
    const [time, printed] = [ownTimeOf(located), log.printed[position]];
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
const createPlacer = (logs: readonly Log[]): ((log: number, ms: number) => number) => {
  const firsts = logs.map((log) => log.printed.find((printed) => printed !== undefined));
  const reference = firsts.find((first) => first !== undefined);
  const shifts = firsts.map((first) => (first && reference ? shiftToward(first, reference) : 0));
  const byLog = logs.map((log, number) => anchorsOf(log, shifts[number] ?? 0));
  const all = byLog.flat().sort((left, right) => left.ms - right.ms);
  return (log, printed) => {
    const ms = printed + (shifts[log] ?? 0);
    if (all.length === 0) return ms;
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
export const stepsLeftWithoutTime = (
  events: readonly LocatedEvent[],
  printed: Log["printed"] = events.map((located) => located.printed),
): ReadonlySet<LocatedEvent> => {
  const hasOwnTime = (position: number): boolean => ownTimeOf(events[position] as LocatedEvent) !== undefined;
  const isTimeless = (position: number): boolean => printed[position] !== undefined && !hasOwnTime(position);
  if (!printed.some((_, position) => isTimeless(position))) return new Set();
  const positions = [...events.keys()];
  const lineAt = (position: number): number => (events[position] as LocatedEvent).line;
  const timedLines = new Set(positions.filter(hasOwnTime).map(lineAt));
  const sharedLines = new Set(
    positions.filter((position) => isTimeless(position) && timedLines.has(lineAt(position))).map(lineAt),
  );
  const records = groupBy(
    positions.filter((position) => sharedLines.has(lineAt(position))),
    (position) => `${lineAt(position)} ${events[position]?.file}`,
  );
  // Different times show that a line has several records, and then nothing says which events share one.
  const isOneReadRecord = (siblings: readonly [number, ...number[]]): boolean =>
    siblings.every((position) => printed[position]?.ms === printed[siblings[0]]?.ms) &&
    siblings.some(hasOwnTime);
  const timeless = [...records.values()].filter(isOneReadRecord).flat().filter(isTimeless);
  return new Set(timeless.map((position) => events[position] as LocatedEvent));
};

const hasWholeSeconds = ({ events, printed }: Log): boolean => {
  if (
    events.every((located, position) =>
      isWholeSecond(ownTimeOf(located) ?? printed[position]?.ms ?? FIRST_DATE),
    )
  )
    return true;
  const offset = new TimeOffset();
  const keepsRounded = (located: LocatedEvent, position: number): boolean => {
    const time = ownTimeOf(located);
    if (time === undefined) return true;
    offset.add(time, printed[position]);
    return offset.isRounded;
  };
  return events.every(keepsRounded) && offset.isRounded;
};

/** Returns the indexes of the selected events of each log for which `isFound` holds. */
const findInLogs = (
  run: Trace,
  logs: readonly string[],
  isSelected: (located: LocatedEvent) => boolean,
  isFound: (selected: Log) => boolean,
): ReadonlySet<number> => {
  const byLog = splitByLog(run, logs, isSelected);
  // One time alone measures nothing.
  if (byLog.length === 1 && byLog[0]?.events.length === 1) return new Set();
  return new Set(byLog.filter(isFound).flatMap(({ indexes }) => indexes));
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
    ({ events: operations }) =>
      operations.every(({ event }) => isWholeSecond(event.began ?? NaN)) !==
      operations.every(({ event }) => isWholeSecond(event.ended ?? NaN)),
  );

/** Returns the range of each event on one time axis. The initial state has none, because it precedes all steps. */
export const rangesOf = (run: Trace, logs: readonly string[]): Ranges => {
  const { events, order } = run;
  const byLog = inZonesOfArrival(splitByLog(run, logs)).map(withOneKind);
  let place: ReturnType<typeof createPlacer> | undefined;
  const ranges = new Ranges(events.length);
  for (const [number, log] of byLog.entries()) {
    const resolution = hasWholeSeconds(log) ? 1000 : 0;
    const timeless = stepsLeftWithoutTime(log.events, log.printed);
    log.events.forEach((located, position) => {
      const { event, hasInferredTime, isUntimed } = located;
      if (
        hasInferredTime ||
        isUntimed ||
        isInitialEvent(event) ||
        (timeless.size > 0 && timeless.has(located))
      )
        return;
      let printed = log.printed[position];
      if (printed && ownTimeOf(located) === undefined) {
        const ms = (place ??= createPlacer(byLog))(number, printed.ms);
        if (ms !== printed.ms) printed = { ...printed, ms };
      }
      const latest = printedEndOf(event, printed, resolution);
      if (!Number.isNaN(latest))
        ranges.set(log.indexes[position] as number, printedStartOf(event, printed), latest);
    });
  }
  // A step that is late by a number of lines may have happened directly after the previous one of its process.
  const isLateByLines = ({ event: { late } }: LocatedEvent): boolean => typeof late === "number" && late > 0;
  for (const process of events.some(isLateByLines) ? (order?.processes ?? []) : [])
    process.forEach((index, position) => {
      if (!ranges.has(index) || !isLateByLines(events[index] as LocatedEvent)) return;
      const previous = process[position - 1] ?? -1;
      ranges.earliest[index] = Math.min(
        ranges.startAt(index),
        ranges.has(previous) ? ranges.startAt(previous) : -Infinity,
      );
    });
  return ranges;
};
