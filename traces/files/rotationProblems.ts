import { statSync } from "node:fs";
import { traceProblem } from "../format/codes.ts";
import { groupBy } from "../groupBy.ts";
import type { Problem } from "../problem.ts";
import { uncompressedName } from "./compression.ts";
import { createStartComparer, hasStandardTimes } from "./fileTimes.ts";
import {
  countsDown,
  isOrderGuessed,
  parseLogParts,
  countsUp,
  type LogPart,
  type Period,
} from "./rotatedLogs.ts";

export interface RotationProblems {
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/**
 * Checks that the files of a rotated log, oldest first, contain each part once and in the right order. A missing number
 * is an error, but a missing date only a warning, since a program need not log anything on a given day. If the
 * files `areConverted`, the times of their events may yet confirm an order that the names leave open (fileSeams.ts).
 * Problems: TRC065.
 */
export const checkRotatedLog = async (
  files: readonly string[],
  areConverted = true,
): Promise<RotationProblems> => {
  const errors = [...findDuplicates(files), ...findMissingFiles(files)];
  if (errors.length > 0) return { errors, warnings: [] };
  const parts = parseLogParts(files);
  const order = await checkOrder(parts, areConverted);
  return { ...order, warnings: [...order.warnings, ...findPossibleHoles(parts)] };
};

/** Returns the doubts about files that the names suggest, although a complete log could have the same names. */
export const findPossibleHoles = (parts: readonly LogPart[]): readonly Problem[] => [
  ...findMissingPeriods(parts),
  ...[...findLateCounters(parts), ...findLoneNumbers(parts)].slice(0, 1).map(({ file }): Problem => ({
    ...rotationProblem(
      file,
      `a file with the same date as ${file} seems to be missing, because of its number; the verdict assumes that none is`,
      "Pass the missing file too.",
    ),
  })),
];

/**
 * Returns the first file of each date whose counter starts later than that of another date: Logback starts at 0, Log4j 2
 * at 1, and Serilog without a number. A counter may also continue through all dates.
 */
const findLateCounters = (parts: readonly LogPart[]): readonly LogPart[] => {
  const counterOf = (part: LogPart | undefined): number =>
    part && countsUp(part) ? (part.key.at(-1) ?? 0) : 0;
  const dated = parts.filter((part) => part.key.length > 0 && !countsDown(part));
  const dates = [
    ...groupBy(dated, (part) => (countsUp(part) ? part.key.slice(0, -1) : part.key).join()).values(),
  ];
  const starts = dates.map(([first]) => counterOf(first));
  const isContinued = dates
    .slice(0, -1)
    .every((files, index) => starts[index + 1] === counterOf(files.at(-1)) + 1);
  if (isContinued && (starts.at(-1) ?? 0) > 1) return [];
  const lowest = starts.reduce((left, right) => Math.min(left, right), 1);
  // The oldest date may have lost any number of files to a limit on the size of the log.
  return dates.flatMap(([first], index) =>
    counterOf(first) > lowest && (index > 0 || starts[0] === 1) ? first : [],
  );
};

/** Returns the files such as `app-2026-12-21.log.1` that are not next to `app-2026-12-21.log`. */
const findLoneNumbers = (parts: readonly LogPart[]): readonly LogPart[] =>
  neighbors(parts).flatMap(([earlier, later]) =>
    countsDown(earlier) && earlier.key.slice(0, -2).some((part, index) => part !== later.key[index])
      ? earlier
      : [],
  );

const [HOUR, DAY] = [3_600_000, 86_400_000];

const isoTime = (hours: number): string => new Date(hours * HOUR).toISOString();

interface Unit {
  readonly format: (number: number) => string;
  /** The intervals other than 1 at which logs are usually rotated. */
  readonly usual: readonly number[];
  /** The least length in milliseconds. */
  readonly length: number;
  /** Returns the number of the period that contains a time. */
  readonly at: (ms: number) => number;
}

const PERIODS: Readonly<Record<Period["unit"], Unit>> = {
  month: {
    format: (month) => new Date(Date.UTC(1970, month)).toISOString().slice(0, 7),
    usual: [],
    length: 28 * DAY,
    at: (ms) => 12 * (new Date(ms).getUTCFullYear() - 1970) + new Date(ms).getUTCMonth(),
  },
  week: {
    format: (week) => `the week of ${isoTime(24 * (7 * week - 3)).slice(0, 10)}`,
    usual: [],
    length: 7 * DAY,
    at: (ms) => Math.floor((ms / DAY + 3) / 7),
  },
  day: {
    format: (day) => isoTime(24 * day).slice(0, 10),
    usual: [7],
    length: DAY,
    at: (ms) => Math.floor(ms / DAY),
  },
  hour: {
    format: (hour) => isoTime(hour).slice(0, 16),
    usual: [6, 12, 24],
    length: HOUR,
    at: (ms) => Math.floor(ms / HOUR),
  },
};

const periodSteps = (parts: readonly LogPart[]) =>
  neighbors(parts).flatMap(([earlier, later]) =>
    earlier.period !== undefined && earlier.period.unit === later.period?.unit
      ? { earlier, later, ...earlier.period, distance: later.period.number - earlier.period.number }
      : [],
  );

/** Dated files are expected at the usual interval that all their dates share. */
const scheduleOf = (unit: Period["unit"], steps: ReturnType<typeof periodSteps>) => {
  const { format, usual } = PERIODS[unit];
  const isKnown = steps.some(({ distance }) => distance > 0);
  const isShared = (length: number): boolean =>
    isKnown && steps.every(({ distance }) => distance % length === 0);
  return {
    interval: usual.findLast(isShared) ?? 1,
    isMonthly:
      isKnown &&
      unit === "day" &&
      steps.every((step) => format(step.number).endsWith("-01") && step.distance >= 28),
  };
};

const passMissingFile = (earlier: string): string =>
  `Pass the missing file too. If it is lost, pass only the files up to ${earlier}, with --merge.`;

/** Warns of the first hole among dated files. */
const findMissingPeriods = (parts: readonly LogPart[]): readonly Problem[] => {
  const steps = periodSteps(parts);
  const holes = steps.flatMap(({ earlier, later, unit, number, distance }) => {
    const { format } = PERIODS[unit];
    const { interval, isMonthly } = scheduleOf(unit, steps);
    return distance > (isMonthly ? 31 : interval)
      ? { earlier, later, first: isMonthly ? format(number + 31).slice(0, 7) : format(number + interval) }
      : [];
  });
  return holes.slice(0, 1).map(({ earlier, later, first }) => ({
    ...rotationProblem(
      later.file,
      `the file for ${first} is missing between ${earlier.file} and ${later.file}${holes.length > 1 ? `, and the dates have ${holes.length} such holes` : ""}; the verdict assumes that nothing was logged then`,
      passMissingFile(earlier.file),
    ),
  }));
};

/** A change of the clocks, or a late start of the job that rotates, shortens a period to this share at most. */
const SHORTEST_PERIOD = 0.9;

/**
 * Warns of a hole before the current file, which is the last of `parts` and has no date in its name. `first` and `last`
 * are the times at the ends of the file before it, and `next` is its own first time. The date in a name may be that of
 * the lines or of the rotation, and in any zone, so the names only say how long a missing file would be.
 */
export const findMissingLastFile = (
  parts: readonly LogPart[],
  { first, last, next }: Readonly<Record<"first" | "last" | "next", number>>,
): Problem | undefined => {
  const [earlier, current] = parts.slice(-2);
  if (earlier?.period === undefined || current?.key.length !== 0) return undefined;
  const { interval, isMonthly } = scheduleOf(earlier.period.unit, periodSteps(parts));
  const unit = isMonthly ? "month" : earlier.period.unit;
  const { length, at } = PERIODS[unit];
  const count = isMonthly ? 1 : interval;
  const isNextPeriod = count === 1 && at(first) === at(last) && at(next) <= at(last) + 1;
  if (isNextPeriod || next - last < SHORTEST_PERIOD * count * length) return undefined;
  return rotationProblem(
    current.file,
    `a file seems to be missing between ${earlier.file} and ${current.file}, because their times leave out ${count === 1 ? `a whole ${unit}` : `${count} ${unit}s`}; the verdict assumes that nothing was logged then`,
    passMissingFile(earlier.file),
  );
};

export const overlapProblem = (earlier: string, later: string): Problem =>
  rotationProblem(
    later,
    `${later} begins with lines that ${earlier} has too, so their steps would count twice`,
    "Remove the repeated lines from one of the files.",
  );

export const orderProblem = (
  earlier: string,
  later: string,
  doubt: string,
  repair = `If the order is wrong, ${CONCATENATE}, or number them as logrotate does: app.log.2, app.log.1, app.log.`,
): Problem => rotationProblem(later, `by its name, ${earlier} precedes ${later}, but ${doubt}`, repair);

const rotationProblem = (file: string, message: string, repair: string): Problem => ({
  ...traceProblem("TRC065", { file }, message),
  repair,
});

const CONCATENATE = "concatenate the files, oldest first, and pass the result";

const findDuplicates = (files: readonly string[]): readonly Problem[] =>
  [...groupBy(files, uncompressedName).values()].flatMap(([first, ...others]) =>
    others.map((file) =>
      rotationProblem(
        file,
        `${first} and ${file} claim the same place in one rotated log`,
        `If one is a copy of the other, remove it. Otherwise ${CONCATENATE}.`,
      ),
    ),
  );

/** Returns a problem for each break in the numbers of files, which are listed oldest first. */
export const findMissingFiles = (files: readonly string[]): readonly Problem[] => {
  const parts = parseLogParts(files);
  const seriesOf = ({ key }: LogPart): string | undefined =>
    key.length === 0 ? undefined : key.slice(0, -1).join(" ");
  const countedSeries = new Set(parts.filter(({ hasCounter }) => hasCounter).map(seriesOf));
  const counterOf = (part: LogPart): number | undefined =>
    countedSeries.has(seriesOf(part)) ? Math.abs(part.key.at(-1) ?? 0) : undefined;
  const isMissingBetween = (earlier: LogPart, later: LogPart): boolean => {
    const [last, next] = [counterOf(earlier), counterOf(later)];
    if (seriesOf(earlier) === seriesOf(later)) return Math.abs((last ?? 0) - (next ?? 0)) > 1;
    if (countsDown(earlier) && (last ?? 0) > 1) return true;
    // On a new date, a counter either starts again or continues.
    return !countsDown(later) && next !== undefined && next > 1 && next !== (last ?? 0) + 1;
  };
  return neighbors(parts)
    .filter(([earlier, later]) => isMissingBetween(earlier, later))
    .map(([earlier, later]) =>
      rotationProblem(
        later.file,
        `a file of this rotated log is missing between ${earlier.file} and ${later.file}`,
        `Pass the missing file as well. If it is lost, pass only the files up to ${earlier.file}, with --merge. If no file is missing, ${CONCATENATE}.`,
      ),
    );
};

const neighbors = (parts: readonly LogPart[]): readonly (readonly [LogPart, LogPart])[] =>
  parts.flatMap((earlier, index) => {
    const later = parts[index + 1];
    return later === undefined ? [] : [[earlier, later] as const];
  });

/** Late lines, different clocks and copying a directory explain smaller differences in time. */
export const TOLERANCE_MS = 60_000;

/**
 * Compares the order of the names with the times. The same numbers mean opposite orders in different libraries:
 * `app.log.1` is newer than `app.log.2` with logrotate, and older with Log4j 2.
 */
const checkOrder = async (parts: readonly LogPart[], areConverted: boolean): Promise<RotationProblems> => {
  const warnings: Problem[] = [];
  const compareWithNext = createStartComparer(parts.map(({ file }) => file));
  for (const [index, [earlier, later]] of neighbors(parts).entries()) {
    const isGuessed = isOrderGuessed(earlier, later);
    if (!isGuessed && !earlier.hasCounter && !later.hasCounter) continue;
    const problem = (doubt: string): Problem => orderProblem(earlier.file, later.file, doubt);
    const {
      contradictionMs = 0,
      isReversed = false,
      isInOrder = false,
      isCertain = false,
    } = (await compareWithNext(index)) ?? {};
    if (contradictionMs > TOLERANCE_MS && isCertain && (await hasStandardTimes(earlier.file)))
      return { errors: [problem("its records have later timestamps")], warnings: [] };
    if (isReversed) warnings.push(problem("its records have later timestamps"));
    else if (isInOrder || (isGuessed && areConverted)) continue;
    else if (isGuessed) warnings.push(problem("such names are also used for the opposite order"));
    else if (wasModifiedLater(earlier.file, later.file)) warnings.push(problem("it was modified later"));
  }
  return { errors: [], warnings: warnings.slice(0, 1) };
};

const wasModifiedLater = (earlier: string, later: string): boolean => {
  // A file may be compressed long after it was rotated.
  if (uncompressedName(earlier) !== earlier && uncompressedName(later) === later) return false;
  try {
    return statSync(earlier).mtimeMs - statSync(later).mtimeMs >= TOLERANCE_MS;
  } catch {
    // The reader reports why the file is inaccessible.
    return false;
  }
};
