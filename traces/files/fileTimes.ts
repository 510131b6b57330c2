// What the printed times at the starts of files show about their order.

import type { LogRecord } from "../logs/logRecords.ts";
import { findLoggerTime } from "../logs/times/loggerTime.ts";
import { RecordStream } from "../logs/recordStream.ts";
import { HOUR } from "../logs/times/parseTime.ts";
import { usualKindOf, UNKNOWN_PERIODS, type PrintedTime } from "../logs/times/printedTime.ts";
import { shiftToward } from "../logs/times/shiftToward.ts";
import { readRegularFile, readTextPrefix } from "./regularFile.ts";

/** Matches an ISO or Unix time at the start of a line, or under a usual key. */
const STANDARD_TIME = /(?:^\[?|\b(?:time|ts|timestamp|t|at)"?\s*[:=]\s*"?)(?:\d{4}-\d\d-\d\d[T ]|1\d{9})/m;

/** Other times give only a doubt, because `order` may sort their records. */
export const hasStandardTimes = async (file: string): Promise<boolean> =>
  STANDARD_TIME.test((await readTextPrefix(file)) ?? "");

/** Returns the printed times of a file's first records. Without a date, they do not show the order of files. */
const readTimes = async (
  file: string,
  { bytes, firstLine = 1 }: { readonly bytes?: number; readonly firstLine?: number } = {},
): Promise<readonly PrintedTime[]> => {
  const text = (await readTextPrefix(file, { bytes })) ?? "";
  const stream = new RecordStream(file);
  const all = [stream.push({ file, lineOffset: 0, text }), stream.end()]
    .flatMap((read) => (read.ok ? read.value.flatMap(({ records }) => records) : []))
    .filter(({ line }) => line >= firstLine)
    .slice(0, bytes === undefined ? 100 : undefined)
    // A line without a newline may be cut off within its time, unless a word follows that.
    .flatMap((record) => (record.flaw === "cut" && !isPastTime(record) ? [] : (record.printed ?? [])));
  return all.filter(({ kind, date }) => kind !== "noDate" || date !== undefined);
};

const ofUsualKind = (times: readonly PrintedTime[]): readonly PrintedTime[] => {
  const usual = usualKindOf(times);
  return times.filter(({ kind }) => kind === usual);
};

/** Keeps the times of the clock that the files show best: that of a container or syslog, or that of the wrapped lines. */
const ofOneClock = (files: readonly (readonly PrintedTime[])[]): readonly (readonly PrintedTime[])[] => {
  const select = (areWrapped: boolean) => {
    const selected = files.map((times) =>
      ofUsualKind(times.filter(({ isWrapped = false }) => isWrapped === areWrapped)),
    );
    return { selected, pairs: selected.reduce((product, { length }) => product * length, 1) };
  };
  const [inner, outer] = [select(true), select(false)];
  return (inner.pairs >= outer.pairs ? inner : outer).selected;
};

const isPastTime = ({ text }: LogRecord): boolean => /\s\S+\s/.test(text.slice(findLoggerTime(text)?.end));

/** Returns by how much the first records of a file follow those of the next, or undefined if their times do not say. */
const compareStarts = (...files: readonly [readonly PrintedTime[], readonly PrintedTime[]]) => {
  const [earlier = [], later = []] = ofOneClock(files);
  const [first] = earlier;
  if (first === undefined || later[0]?.kind !== first.kind) return undefined;
  const times = later.map((time) => time.ms + shiftToward(time, first));
  const [start, earliest, latest] = [
    Math.min(...earlier.map(({ ms }) => ms)),
    Math.min(...times),
    Math.max(...times),
  ];
  const end = Math.max(...earlier.map(({ ms }) => ms));
  // Go prints no zeros at the end of a fraction, so the finest time shows the resolution.
  const resolution = Math.min(...later.map((time) => time.resolution));
  // Local clocks go back by an hour in one night of the year, and a time without a year may be many months from another.
  const isSetBack =
    first.kind !== "zoned" && start - latest <= HOUR && new Date(latest + HOUR).getUTCHours() < 5;
  return {
    contradictionMs: start - latest,
    isReversed: start >= latest && end - earliest >= Math.max(1, resolution),
    isInOrder: start < earliest,
    isCertain: UNKNOWN_PERIODS[first.kind] === undefined && !isSetBack,
  };
};

const endsWithinLine = async (file: string): Promise<boolean> => {
  const result = await readRegularFile(file, async (text) => {
    let last = NEWLINE;
    for await (const chunk of text) last = chunk.at(-1) ?? last;
    return last !== NEWLINE;
  });
  return result.ok && result.value.value;
};

const NEWLINE = 0x0a;

/** Creates a function that compares the start of one of a log's files with that of the next. */
export const createStartComparer = (
  files: readonly string[],
): ((index: number) => Promise<ReturnType<typeof compareStarts>>) => {
  const times: Promise<readonly PrintedTime[]>[] = [];
  const isCut: Promise<boolean>[] = [];
  const timesAt = (index: number) => (times[index] ??= readTimes(files[index] ?? ""));
  // The rest of a line may begin with any time of its message. Only the whole previous file shows that it is a rest.
  const ofWholeLines = async (index: number): Promise<readonly PrintedTime[]> =>
    index > 0 && (await (isCut[index - 1] ??= endsWithinLine(files[index - 1] ?? "")))
      ? readTimes(files[index] ?? "", { firstLine: 2 })
      : timesAt(index);
  return async (index) => {
    const result = compareStarts(await timesAt(index), await timesAt(index + 1));
    return result?.isReversed
      ? compareStarts(await ofWholeLines(index), await ofWholeLines(index + 1))
      : result;
  };
};

/** How much of a log is read to find a period in which it was written. */
const PERIOD_BYTES = 4 * 1024 * 1024;

/**
 * Returns whether the timestamps show that every two of these files were written at the same time, so that they are not
 * parts of one log. Late lines make such parts overlap a little, which does not count.
 */
export const areWrittenConcurrently = async (files: readonly string[]): Promise<boolean> => {
  const logs: (readonly number[])[] = [];
  let reference: PrintedTime | undefined;
  for (const file of files) {
    const printed = ofUsualKind(await readTimes(file, { bytes: PERIOD_BYTES }));
    reference ??= printed[0];
    const shift = printed[0]?.date && reference ? shiftToward(printed[0], reference) : 0;
    const times = printed.map(({ ms }) => ms + shift);
    if (!logs.every((other) => areInterleaved(times, other))) return false;
    logs.push(times);
  }
  return true;
};

const [MIN_TURNS, MIN_OVERLAP_MS] = [10, 1000];

/**
 * The times must alternate for at least a second: ten times, or at every line of shorter logs, but at least three
 * times. Late lines take turns only briefly, and a banner with an old time takes only one turn.
 */
const areInterleaved = (left: readonly number[], right: readonly number[]): boolean => {
  const [inLeft, inRight] = [new Set(left), new Set(right)];
  const times = [...new Set([...left, ...right])].toSorted((first, second) => first - second);
  const ownerOf = (time = NaN): string => `${inLeft.has(time)} ${inRight.has(time)}`;
  const isShared = (time: number): boolean => inLeft.has(time) && inRight.has(time);
  const turns = times
    .slice(1)
    .filter((time, index) => isShared(time) || ownerOf(time) !== ownerOf(times[index]));
  const needed = Math.min(MIN_TURNS, left.length + right.length - 1);
  const span = (turns.at(-1) ?? 0) - (turns[0] ?? 0);
  return turns.length >= Math.max(3, needed) && span >= MIN_OVERLAP_MS;
};
