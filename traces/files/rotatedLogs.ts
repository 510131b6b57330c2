import path from "node:path";
import { groupBy } from "../groupBy.ts";
import { compare, type TimeRange } from "../ordering/times.ts";
import { uncompressedName } from "./compression.ts";
import { withIsoDates } from "./nameDates.ts";

/** The files of a run, grouped by log. */
export interface RotatedLogs {
  /** The files of each log, oldest first. */
  readonly logs: readonly (readonly string[])[];
  /**
   * Groups of files that may be either one log, in this order, or several. `logs` lists them as separate
   * logs.
   */
  readonly ambiguous: readonly (readonly string[])[];
}

/**
 * Groups the files that belong to one log, because the log was rotated or its program started a new file on
 * each restart. Most names show this (`app.log.1`, `app.1.log`, `app.log-20261221.gz`, `app-2026-12-21.log`).
 * For the others, the timestamps in the files decide. If the files are only those in which one run has events,
 * `allFiles` must list the others too, because `app.1.log` is known to be rotated only next to `app.log`.
 */
export const groupRotatedFiles = (
  files: readonly string[],
  timeRangeOf: (file: string) => TimeRange | undefined = () => undefined,
  allFiles?: readonly string[],
): RotatedLogs => {
  const byLog = groupBy(parseAmong([...new Set(files)], allFiles), ({ log }) => log);
  const groups = [...byLog.values()].map((parts) => {
    const sorted = parts.toSorted((left, right) => compareKeys(left.key, right.key));
    const sortedFiles = sorted.map(({ file }) => file);
    if (sorted.length === 1 || sorted.every(({ isCertain }) => isCertain)) return { logs: [sortedFiles] };
    const certainFiles = sorted.flatMap(({ file, isCertain }) => (isCertain ? [file] : []));
    const uncertainLogs = sorted.flatMap(({ file, isCertain }) => (isCertain ? [] : [[file]]));
    const separateLogs = certainFiles.length === 0 ? uncertainLogs : [certainFiles, ...uncertainLogs];
    const times = sortedFiles.flatMap((file) => {
      const range = timeRangeOf(file);
      return range === undefined ? [] : [{ file, range }];
    });
    if (times.length < sortedFiles.length) return { logs: separateLogs, ambiguous: sortedFiles };
    const byStartTime = times.toSorted((left, right) => compare(left.range.earliest, right.range.earliest));
    const isOneLog = byStartTime.every(
      ({ range }, index) => range.earliest >= (byStartTime[index - 1]?.range.latest ?? -Infinity),
    );
    if (isOneLog) return { logs: [byStartTime.map(({ file }) => file)] };
    const mayBeOneLog = byStartTime.every(({ range }, index) =>
      barelyOverlap(byStartTime[index - 1]?.range, range),
    );
    return { logs: separateLogs, ...(mayBeOneLog && { ambiguous: sortedFiles }) };
  });
  return {
    logs: groups.flatMap(({ logs }) => logs),
    ambiguous: groups.flatMap(({ ambiguous }) => (ambiguous ? [ambiguous] : [])),
  };
};

/** Late lines make the parts of one log overlap a little. */
const barelyOverlap = (earlier: TimeRange | undefined, later: TimeRange): boolean =>
  earlier === undefined ||
  10 * (earlier.latest - later.earliest) <=
    Math.min(earlier.latest - earlier.earliest, later.latest - later.earliest);

/** The files of one input are parsed once for all of its runs. */
const partsByInput = new WeakMap<readonly string[], ReadonlyMap<string, LogPart>>();

const parseAmong = (
  files: readonly string[],
  allFiles: readonly string[] | undefined,
): readonly LogPart[] => {
  const parts = parseLogParts(files);
  if (allFiles === undefined || files.length < 2) return parts;
  let known = partsByInput.get(allFiles);
  // A live check lists only the newest file of each log.
  if (known === undefined || !files.every((file) => known?.has(file))) {
    const allParts = parseLogParts([...new Set([...allFiles, ...(known?.keys() ?? []), ...files])]);
    known = new Map(allParts.map((part) => [part.file, part]));
    partsByInput.set(allFiles, known);
  }
  return parts.map((part) => {
    const knownPart = known.get(part.file);
    return knownPart?.isCertain === true ? knownPart : part;
  });
};

/** Returns only the newest file of each log. */
export const latestFiles = (files: readonly string[]): readonly string[] => {
  const latest = new Set(groupRotatedFiles(files).logs.map((log) => log.at(-1)));
  return files.filter((file) => latest.has(file));
};

/** The number of a month, a week, a day or an hour, counted from 1970. */
export interface Period {
  readonly unit: "month" | "week" | "day" | "hour";
  readonly number: number;
}

/** A file and its position within a rotated log. */
export interface LogPart {
  readonly file: string;
  /** The name of the log's current file, which the program writes to. */
  readonly log: string;
  /** The sort key, with older files first and missing numbers treated as 0. Empty for the current file. */
  readonly key: readonly number[];
  /** Whether the name alone shows that the file belongs to the log. */
  readonly isCertain: boolean;
  /** Whether the last element of the key counts the files. */
  readonly hasCounter?: boolean;
  /** Whether the key is only one reading of the name. */
  readonly isKeyGuessed?: boolean;
  /** Set if the name has a month, a week, a day or an hour, and no finer time. */
  readonly period?: Period | undefined;
}

/** Returns whether a file's counter is higher for older files. */
export const countsDown = ({ key }: Rotation): boolean => key.at(-2) === BY_NUMBER;

/** Returns whether a file has a counter after its date. */
export const countsUp = (part: Rotation): boolean => part.hasCounter === true && !countsDown(part);

/** Returns whether the names of two neighboring files of a log leave their order open. */
export const isOrderGuessed = (earlier: LogPart, later: LogPart): boolean =>
  compareKeys(earlier.key, later.key) === 0 ||
  (later.key.length > 0 &&
    (earlier.isKeyGuessed === true || later.isKeyGuessed === true || earlier.key[0] !== later.key[0]));

const compareKeys = (left: readonly number[], right: readonly number[]): number => {
  const length = Math.max(left.length, right.length);
  for (let index = 0; index < length; index += 1) {
    const order = compare(left[index] ?? 0, right[index] ?? 0);
    if (order !== 0) return order;
  }
  return 0;
};

/** Determines from each file's name which log it belongs to, and its position in that log. */
export const parseLogParts = (files: readonly string[]): readonly LogPart[] => {
  const isoNames = withIsoDates(files.map((file) => path.basename(file)));
  const rotations = parseSiblings(
    isoNames.map(({ name }) => uncompressedName(name)),
    new Set(isoNames.map(({ name }) => name)),
  );
  const parts = files.map((file, index): LogPart => {
    const { log, ...rotation } = rotations[index] as Rotation;
    const guess = isoNames[index]?.isOrderOpen === true && { isKeyGuessed: true };
    return { file, log: path.join(path.dirname(file), log), ...rotation, ...guess };
  });
  // logrotate can move old files to another directory (`olddir`), which contains no current logs.
  const current = parts.flatMap(({ key, log }) => (key.length === 0 ? [log] : []));
  const activeDirectories = new Set(current.map((log) => path.dirname(log)));
  return parts.map((part) =>
    activeDirectories.has(path.dirname(part.log))
      ? part
      : { ...part, log: findNearestLog(part.log, current) },
  );
};

/** Returns the current log with the same name whose directory is most similar to that of a rotated file. */
const findNearestLog = (log: string, current: readonly string[]): string => {
  const segments = path.dirname(log).split(path.sep);
  const ranked = current
    .filter((candidate) => path.basename(candidate) === path.basename(log))
    .map((candidate) => {
      const candidateSegments = path.dirname(candidate).split(path.sep);
      return {
        candidate,
        similarity:
          commonPrefixLength(segments, candidateSegments) +
          commonPrefixLength(segments.toReversed(), candidateSegments.toReversed()),
      };
    })
    .toSorted((left, right) => right.similarity - left.similarity);
  const [first, second] = ranked;
  return first !== undefined && first.similarity !== second?.similarity ? first.candidate : log;
};

/** Returns the length of the common prefix of two lists. */
const commonPrefixLength = (names: readonly string[], otherNames: readonly string[]): number => {
  const firstDifference = names.findIndex((name, index) => name !== otherNames[index]);
  return firstDifference < 0 ? names.length : firstDifference;
};

type Rotation = Omit<LogPart, "file">;

/**
 * Parses names that differ only in their digits alike. The 10 in `app.2026-05-11.10.log` is an hour, but a counter next
 * to `app.2026-05-11.9.log`. And `app.log-202612` is a month, but a week next to `app.log-202613`.
 */
const parseSiblings = (fileNames: readonly string[], names: ReadonlySet<string>): readonly Rotation[] => {
  const rotations = fileNames.map((name) => parseRotation(name, names));
  if (rotations.every(({ key }) => key[0] !== BY_DATE)) return rotations;
  const siblings = fileNames.flatMap((name, index) => {
    const [, head = "", number = "", tail = ""] = /^(.*[-_.])(\d+)(\D*)$/u.exec(name) ?? [];
    return number === "" ? [] : { index, head, number, tail, rotation: rotations[index] as Rotation };
  });
  const shapes = groupBy(
    siblings,
    ({ head, tail }) => `${head.replace(ENDS_WITH_STAMP, (stamp) => stamp.replace(/\d/gu, "0"))}/${tail}`,
  );
  for (const group of shapes.values()) {
    const hasWeeks = group.some(({ rotation }) => rotation.period?.unit === "week");
    // After seconds, a number may be milliseconds.
    const counted = group.find(
      ({ rotation }) => countsUp(rotation) && rotation.key.length <= MINUTE_KEY_LENGTH + 1,
    );
    // A number that does not continue the counter is a process id.
    const limit = group.some(({ number }) => number === "999") ? Infinity : 999;
    for (const { index, head, number, tail, rotation } of group)
      if (hasWeeks) rotations[index] = { ...rotation, period: parseWeek(number) };
      else if (counted !== undefined && rotation.hasCounter !== true && Number(number) <= limit) {
        const like = parseRotation(head + counted.number + tail, names);
        rotations[index] = { ...like, key: like.key.with(-1, Number(number)) };
      }
  }
  return rotations;
};

/** The length of a key with a date, an hour and a minute. */
const MINUTE_KEY_LENGTH = 4;

/** Parses the rotation suffixes of a file name. A name may have more than one. */
const parseRotation = (name: string, names: ReadonlySet<string>): Rotation => {
  const suffix = parseTai64Name(name) ?? parseNumberSuffix(name, names) ?? parseDateSuffix(name, names);
  if (suffix === undefined) return { log: name, key: [], isCertain: true };
  const { log, key, isCertain, period } = parseRotation(suffix.log, names);
  if (key.length === 0) return suffix;
  // `app-2026-12-21.log.1` precedes `app-2026-12-21.log` with log4net, and follows it with winston.
  const isKeyGuessed = suffix.key[0] === BY_NUMBER;
  return {
    ...suffix,
    log,
    key: [...key, ...suffix.key],
    period: suffix.period ?? period,
    isCertain: isCertain && suffix.isCertain,
    isKeyGuessed,
  };
};

/** Parses the names that svlogd, multilog and s6-log give to the predecessors of `current`. */
const parseTai64Name = (name: string): Rotation | undefined => {
  const [, ...time] = /^@4000([\da-f]{12})([\da-f]{8})\.[su]$/u.exec(name) ?? [];
  const key = [BY_DATE, ...time.map((digits) => Number.parseInt(digits, 16))];
  return time.length === 0 ? undefined : { log: "current", key, isCertain: true };
};

/**
 * The first element of a sort key. A log with both kinds of suffix is assumed to have switched from numbers
 * to dates.
 */
const [BY_NUMBER, BY_DATE] = [-2, -1];

/**
 * Parses a numeric suffix. `app.log.2` is older than `app.log.1`, which is older than `app.log`. With
 * logrotate's `extension .log`, the name is `app.1.log`.
 */
const parseNumberSuffix = (name: string, names: ReadonlySet<string>): Rotation | undefined => {
  const toRotation = (log: string, number: string, isCertain: boolean): Rotation => ({
    log,
    isCertain,
    hasCounter: true,
    key: [BY_NUMBER, -Number(number)],
  });
  const [, base = "", suffixNumber = ""] = /^(.+)\.(\d{1,3})$/u.exec(name) ?? [];
  if (base !== "" && !ENDS_WITH_DATE.test(base)) {
    if (LOG_NAME.test(base)) return toRotation(base, suffixNumber, true);
    return names.has(base) ? toRotation(base, suffixNumber, /\.\w*[a-z]\w*$/iu.test(base)) : undefined;
  }
  // `node-1.log` and `node-2.log` are the logs of two nodes, and `server1.log` is the log of one server.
  const [, stem = "", separator, number = "", extension = ""] =
    /^(.+)([-_.])(\d{1,3})(\.[a-z]\w*)$/iu.exec(name) ?? [];
  if (stem === "") return undefined;
  // Serilog counts upwards after a date: `log20261221.txt`, `log20261221_001.txt`.
  if (separator === "_" && number.length === 3 && ENDS_WITH_DATE.test(stem)) return undefined;
  const log = [stem + extension, stem].find((candidate) => names.has(candidate));
  return log === undefined ? undefined : toRotation(log, number, separator === ".");
};

/** Matches names that only logs have. */
const LOG_NAME = /\.(?:log|txt|out|err|trace|csv|jsonl?|ndjson)$|log$|^messages$/iu;

const DATE = String.raw`(?<date>(?:19|20)\d\d(?<sign>[-_.]?)(?:0[1-9]|1[0-2])(?:\k<sign>(?:0[1-9]|[12]\d|3[01]))?)`;
const TIME = String.raw`(?<time>[-_.T ]{0,2}(?:[01]\d|2[0-3])(?:[-_.:h]?[0-5]\d(?:[-_.:m]?[0-5]\d(?:[.,]\d{3}(?!\d))?)?)?Z?)`;

const ENDS_WITH_DATE = new RegExp(`(?<!\\d)${DATE}${TIME}?$`, "u");
const ENDS_WITH_STAMP = new RegExp(`(?<!\\d)${DATE}${TIME}?[-_.]$`, "u");

/** After a day, the `200004` of `20260813-200004` is a time, and not a month of the year 2000. */
const TIME_LIKE_MONTH = String.raw`(?<=(?:19|20)\d\d[-_.]?\d\d[-_.]?\d\d[-_.T ]{1,2})\d{4}(?:\d\d(?!\d)|[-_.]\d\d(?![-_.]\d\d))`;

/**
 * Matches the last date in a name. A longer number after the date is a process id, and is part of the log's
 * name.
 */
const FULL_DATE = new RegExp(
  `^(?<before>.*)(?<!\\d)(?!${TIME_LIKE_MONTH})${DATE}${TIME}?(?:[-_.](?<number>\\d{1,3}))?(?!\\d)(?<after>.*)$`,
  "u",
);

/** Matches a Unix timestamp in seconds or milliseconds. */
const UNIX_TIME = /^(?<before>.*)(?<!\d)(?<date>1\d{9}(?:\d{3})?)(?!\d)(?<after>.*)$/u;

/**
 * Matches other date formats that logrotate allows, such as `%Y%V`. They count only if the current log file
 * is present.
 */
const SHORT_DATE = /^(?<before>.*\.[a-z]\w*-|.*-(?=20\d{4}\.))(?<date>\d{4,8})(?<after>\.\w+)?$/iu;

const YEAR_AND_WEEK = /^20[2-9]\d[0-5]\d$/u;

/**
 * Parses a date in a name: `app.log-20261221`, `app-2026-12-21.log`, `app.log.2026-12-21_10-00`,
 * `2026-12-21-app.log`, `app-2026-12-21-1.log` or `app-2026-12-21T10-00-00.000-size.log`.
 */
const parseDateSuffix = (name: string, names: ReadonlySet<string>): Rotation | undefined => {
  const match = FULL_DATE.exec(name) ?? UNIX_TIME.exec(name) ?? SHORT_DATE.exec(name);
  if (match === null) return undefined;
  const { before = "", date = "", time = "", number = "", after: rest = "" } = match.groups ?? {};
  // timberjack appends the reason for the rotation to the time.
  const after = time === "" ? rest : rest.replace(/^-(?:size|time)(?=\.|$)/u, "");
  const log = before === "" ? after.replace(/^[-_.@ ]+/u, "") : before.replace(/[-_.@ ]+$/u, "") + after;
  const hasCurrentFile = names.has(log);
  const hasTimeOfDay = /\d\D?\d\D?\d/u.test(time) || /^1\d{9}/u.test(date);
  if (!hasCurrentFile && !FULL_DATE.test(name) && !hasTimeOfDay) return undefined;
  const numbers = [date.replace(/\D/gu, ""), ...(time.match(/\d\d?/gu) ?? []), number].filter(Boolean);
  return {
    log,
    key: [BY_DATE, ...numbers.map(Number)],
    // Several processes may each name their log after their start time.
    isCertain: hasCurrentFile || !hasTimeOfDay || after !== rest,
    // After a time, a longer number may be its milliseconds.
    hasCounter: number.length === 1 || (number !== "" && time === ""),
    period: FULL_DATE.test(name) ? parsePeriod(date, time) : parseWeek(date),
    // Other short dates may start with the day, or omit the year.
    isKeyGuessed: !hasTimeOfDay && !FULL_DATE.test(name) && !YEAR_AND_WEEK.test(date),
  };
};

const parsePeriod = (date: string, time: string): Period | undefined => {
  const [year = 0, month = 1, day] = (/^(\d{4})\D?(\d\d)\D?(\d\d)?/u.exec(date) ?? [])
    .slice(1)
    .flatMap((part) => (part ? [Number(part)] : []));
  const [hour, ...finer] = (time.match(/\d\d?/gu) ?? []).map(Number);
  if (finer.some((part) => part !== 0)) return undefined;
  if (day === undefined) return { unit: "month", number: 12 * (year - 1970) + month - 1 };
  const days = Date.UTC(year, month - 1, day) / 86_400_000;
  return hour === undefined ? { unit: "day", number: days } : { unit: "hour", number: 24 * days + hour };
};

/** The first week of a year is that of January 4. Weeks are counted from the Monday before 1970. */
const parseWeek = (date: string): Period | undefined => {
  if (!YEAR_AND_WEEK.test(date)) return undefined;
  const firstWeek = Math.floor((Date.UTC(Number(date.slice(0, 4)), 0, 4) / 86_400_000 + 3) / 7);
  return { unit: "week", number: firstWeek + Number(date.slice(4)) - 1 };
};
