import path from "node:path";
import { groupBy } from "./groupBy.ts";
import { compare, type Range } from "./times.ts";

/** The files of a run, by the logs that they belong to. */
export interface RotatedLogs {
  /** The files of each log, the earliest first. */
  readonly logs: readonly (readonly string[])[];
  /** Files that may be one log, in this order, or several: nothing says so. In `logs` they are several. */
  readonly unclear: readonly (readonly string[])[];
}

/**
 * Which files are parts of one log that was rotated, or that its program began anew with each start. Most names say so
 * (`app.log.1`, `app.1.log`, `app.log-20261221.gz`, `app-2026-12-21.log`); for others it takes the times in them.
 */
export const rotatedLogs = (
  files: readonly string[],
  timesIn: (file: string) => Range | undefined = () => undefined,
): RotatedLogs => {
  const byLog = groupBy(partsOf([...new Set(files)]), ({ log }) => log);
  const all = [...byLog.values()].map((some) => {
    const sorted = some.toSorted((left, right) => compareKeys(left.key, right.key));
    const named = sorted.map(({ file }) => file);
    if (sorted.length === 1 || sorted.every(({ isSure }) => isSure)) return { logs: [named] };
    const sure = sorted.flatMap(({ file, isSure }) => (isSure ? [file] : []));
    const others = sorted.flatMap(({ file, isSure }) => (isSure ? [] : [[file]]));
    const several = sure.length === 0 ? others : [sure, ...others];
    const times = named.flatMap((file) => {
      const range = timesIn(file);
      return range === undefined ? [] : [{ file, range }];
    });
    if (times.length < named.length) return { logs: several, unclear: named };
    const inTurn = times.toSorted((left, right) => compare(left.range.earliest, right.range.earliest));
    const isOne = inTurn.every(
      ({ range }, index) => range.earliest >= (inTurn[index - 1]?.range.latest ?? -Infinity),
    );
    return { logs: isOne ? [inTurn.map(({ file }) => file)] : several };
  });
  return {
    logs: all.flatMap(({ logs }) => logs),
    unclear: all.flatMap(({ unclear }) => (unclear ? [unclear] : [])),
  };
};

/** Without the earlier files of each log: the others stand for them. */
export const latestFiles = (files: readonly string[]): readonly string[] => {
  const latest = new Set(rotatedLogs(files).logs.map((log) => log.at(-1)));
  return files.filter((file) => latest.has(file));
};

/** A file beside its compressed form, as `gunzip -k` leaves it, is the same part of a log twice. */
export const unpackedName = (file: string): string => file.replace(PACKED, "");

/** A file as a part of a log. */
interface Part {
  readonly file: string;
  /** The name that the log has, or had, while its program writes to it. */
  readonly log: string;
  /** Its place in the log: the smaller, the earlier. A missing number is 0. Empty for the file that is written to. */
  readonly key: readonly number[];
  /** Whether its name alone says so. */
  readonly isSure: boolean;
}

const compareKeys = (left: readonly number[], right: readonly number[]): number => {
  const length = Math.max(left.length, right.length);
  for (let at = 0; at < length; at += 1) {
    const order = compare(left[at] ?? 0, right[at] ?? 0);
    if (order !== 0) return order;
  }
  return 0;
};

export const partsOf = (files: readonly string[]): readonly Part[] => {
  const names = new Set(files.map((file) => path.basename(file)));
  const parts = files.map((file): Part => {
    const { log, ...place } = placeIn(unpackedName(path.basename(file)), names);
    return { file, log: path.join(path.dirname(file), log), ...place };
  });
  // logrotate can move old files to another folder (`olddir`). No program writes there.
  const current = parts.flatMap(({ key, log }) => (key.length === 0 ? [log] : []));
  const inUse = new Set(current.map((log) => path.dirname(log)));
  return parts.map((part) =>
    inUse.has(path.dirname(part.log)) ? part : { ...part, log: nearest(part.log, current) },
  );
};

const PACKED = /\.(?:gz|Z|bz2|xz|zst|lz4|lzma|zip)$/u;

/** The log with the same name whose folder is most like that of an old one. */
const nearest = (log: string, current: readonly string[]): string => {
  const folders = path.dirname(log).split(path.sep);
  const ranked = current
    .filter((one) => path.basename(one) === path.basename(log))
    .map((one) => {
      const others = path.dirname(one).split(path.sep);
      return { one, likeness: shared(folders, others) + shared(folders.toReversed(), others.toReversed()) };
    })
    .toSorted((left, right) => right.likeness - left.likeness);
  const [first, second] = ranked;
  return first !== undefined && first.likeness !== second?.likeness ? first.one : log;
};

/** How many names two lists share from their beginning. */
const shared = (names: readonly string[], others: readonly string[]): number => {
  const different = names.findIndex((name, at) => name !== others[at]);
  return different < 0 ? names.length : different;
};

type Place = Omit<Part, "file">;

/** What rotation has added to a name. It may have done so twice. */
const placeIn = (name: string, names: ReadonlySet<string>): Place => {
  const added = numberIn(name, names) ?? dateIn(name, names);
  if (added === undefined) return { log: name, key: [], isSure: true };
  const { log, key, isSure } = placeIn(added.log, names);
  return { log, key: [...key, ...added.key], isSure: isSure && added.isSure };
};

/** In keys. A log that has both was given dates later. */
const [BY_NUMBER, BY_DATE] = [-2, -1];

/** `app.log.2` is earlier than `app.log.1`, and that than `app.log`; with `extension .log` it is `app.1.log`. */
const numberIn = (name: string, names: ReadonlySet<string>): Place | undefined => {
  const place = (log: string, number: string, isSure: boolean): Place => ({
    ...{ log, isSure },
    key: [BY_NUMBER, -Number(number)],
  });
  const [, whole = "", last = ""] = /^(.+)\.(\d{1,3})$/u.exec(name) ?? [];
  if (whole !== "" && !ENDS_WITH_DATE.test(whole)) {
    if (LOG.test(whole)) return place(whole, last, true);
    return names.has(whole) ? place(whole, last, /\.\w*[a-z]\w*$/iu.test(whole)) : undefined;
  }
  // `node-1.log` and `node-2.log` are logs of two nodes, and `server1.log` is that of a server.
  const [, stem = "", sign, number = "", extension = ""] =
    /^(.+)([-_.])(\d{1,3})(\.[a-z]\w*)$/iu.exec(name) ?? [];
  const log = [stem + extension, stem].find((one) => names.has(one));
  return log === undefined ? undefined : place(log, number, sign === ".");
};

/** Only logs are called so. */
const LOG = /\.(?:log|txt|out|err|trace|csv|jsonl?|ndjson)$|log$|^messages$/iu;

const DATE = String.raw`(?<date>(?:19|20)\d\d(?<sign>[-_.]?)(?:0[1-9]|1[0-2])(?:\k<sign>(?:0[1-9]|[12]\d|3[01]))?)`;
const TIME = String.raw`(?<time>[-_.T ]{0,2}(?:[01]\d|2[0-3])(?:[-_.:h]?[0-5]\d(?:[-_.:m]?[0-5]\d(?:[.,]\d{3}(?!\d))?)?)?Z?)`;

const ENDS_WITH_DATE = new RegExp(`(?<!\\d)${DATE}${TIME}?$`, "u");

/** The last date in a name. A longer number after it is that of a process, and belongs to the log's name. */
const DATED = new RegExp(
  `^(?<before>.*)(?<!\\d)${DATE}${TIME}?(?:[-_.](?<number>\\d{1,3}))?(?!\\d)(?<after>.*)$`,
  "u",
);

/** Since 1970, in seconds or milliseconds. */
const SECONDS = /^(?<before>.*)(?<!\d)(?<date>1\d{9}(?:\d{3})?)(?!\d)(?<after>.*)$/u;

/** Other formats that logrotate allows, such as `%Y%V`. They count only beside the log itself. */
const SHORT_DATE = /^(?<before>.*\.[a-z]\w*-|.*-(?=20\d{4}\.))(?<date>\d{4,8})(?<after>\.\w+)?$/iu;

/** `app.log-20261221`, `app-2026-12-21.log`, `app.log.2026-12-21_10-00`, `2026-12-21-app.log`, `app-2026-12-21-1.log`. */
const dateIn = (name: string, names: ReadonlySet<string>): Place | undefined => {
  const found = DATED.exec(name) ?? SECONDS.exec(name) ?? SHORT_DATE.exec(name);
  if (found === null) return undefined;
  const { before = "", date = "", time = "", number = "", after = "" } = found.groups ?? {};
  const log = before === "" ? after.replace(/^[-_.@ ]+/u, "") : before.replace(/[-_.@ ]+$/u, "") + after;
  const isKnown = names.has(log);
  const isExact = /\d\D?\d\D?\d/u.test(time) || /^1\d{9}/u.test(date);
  if (!isKnown && !DATED.test(name) && !isExact) return undefined;
  const numbers = [date.replace(/\D/gu, ""), ...(time.match(/\d\d?/gu) ?? []), number].filter(Boolean);
  // Several processes may each have a log with the time at which they were started.
  return { log, key: [BY_DATE, ...numbers.map(Number)], isSure: isKnown || !isExact };
};
