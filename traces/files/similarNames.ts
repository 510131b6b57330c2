import path from "node:path";
import { groupBy } from "../groupBy.ts";
import { uncompressedName } from "./compression.ts";

/** Files whose names suggest one rotated log, in a scheme that does not tell their order. */
export interface SimilarFiles {
  readonly files: readonly string[];
  /** Whether one of them has the bare name, such as `app.log`. Otherwise they may well be separate runs or nodes. */
  readonly hasCurrentFile: boolean;
}

const CALENDAR_NAME =
  "(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?|jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:tember)?|oct(?:ober)?|(?:nov|dec)(?:ember)?";

/** Matches what rotation may add to a name: a number, a date, a random id, or a word for an old file. */
const ADDITION = new RegExp(
  String.raw`^[-_.@ (]*(?:\d|~|(?=[a-f]*\d)[\da-f]{6}|(?:part|w|week)[-_.]?\d|(?:old|bak|backup|prev(?:ious)?|last|orig|rotated|archived?|${CALENDAR_NAME})(?![a-z]))`,
  "iu",
);

/** Matches a date in any order of its fields, and the numbers that follow it. */
const DATE_LIKE = new RegExp(
  String.raw`(?:(?<!\d)(?:(?:19|20)\d\d[-_.]?W?\d\d|(?:\d\d[-_.]?){2}(?:19|20)\d\d|\d\d(?<sign>[-_])\d\d\k<sign>\d\d|\d{6}[-_T]\d{4})|(?:\d+[-_.]?)?(?<![a-z])(?:${CALENDAR_NAME})(?![a-z]))(?:[-_.:+TZ ]*\d+)*`,
  "iu",
);

/** Matches the counters that are more usual for parts of a log than for nodes: `app.1.log`, `app_001.log`, `0.log`. */
const COUNTER = /(?:^|(?<=[a-z])\.|[-_](?=0\d\d)|[-_.]?part[-_.]?)\d+(?=\.[a-z]\w*$|$)/iu;

const nameOf = (file: string): string => uncompressedName(path.basename(file));

/** Matches the name of a directory for old files: `archive`, `2026-05`, or `2026` and the `05` below it. */
const ARCHIVE_DIRECTORY =
  /^(?:old|bak|backups?|prev(?:ious)?|rotated|archived?s?|history|(?:20\d\d|\d\d)(?:[-_.T]?\d\d)*)$/iu;

/** Creates a function that returns the directory of a file or, if that is an archive below other logs, their directory. */
const createHomeFinder = (files: readonly string[]): ((file: string) => string) => {
  const directories = new Set(files.map((file) => path.dirname(file)));
  return (file) => {
    let home = path.dirname(file);
    for (let archive = home; ARCHIVE_DIRECTORY.test(path.basename(archive)); archive = path.dirname(archive))
      if (directories.has(path.dirname(archive))) home = path.dirname(archive);
    return home;
  };
};

/**
 * Finds the files of a directory and its archives that may be parts of one log. Pass one file for each log that is known. `node-1.log`
 * and `node-2.log` are not similar, unless there is also `node.log`.
 */
export const findSimilarNames = (files: readonly string[]): readonly SimilarFiles[] =>
  [...groupBy(files, createHomeFinder(files)).values()].flatMap((siblings) => {
    const names = new Set(siblings.map(nameOf));
    const groups = groupBy(siblings, (file) => findBareName(nameOf(file), names) ?? nameOf(file));
    const singles = [...groups.values()].flatMap((group) => (group.length === 1 ? group : []));
    const patterns = groupBy(singles, (file) => nameOf(file).replace(DATE_LIKE, "/").replace(COUNTER, "/"));
    return [
      ...[...groups.values()].map((group) => ({ files: group, hasCurrentFile: true })),
      ...[...patterns.values()].map((group) => ({ files: group, hasCurrentFile: false })),
    ].filter((group) => group.files.length > 1);
  });

/**
 * Returns whether files are numbered as people do it, such as `test.log` and `test2.log`. A rotation that keeps the
 * bare name has a file with the number 0 or 1.
 */
export const areNumberedByHand = (files: readonly string[]): boolean => {
  const parts = files.map((file) => /^(.+?)(?:[-_ ]?\(?([2-9]|[1-9]\d)\)?)?(\.[a-z]\w*)$/iu.exec(file) ?? []);
  const numbers = parts.map(([, , number]) => number);
  const bareNames = new Set(parts.map(([, stem, , extension]) => `${stem}${extension}`));
  return bareNames.size === 1 && numbers.includes(undefined) && numbers.includes("2");
};

/** Returns the name among `names` that becomes this name by an addition before or after its extension. */
const findBareName = (name: string, names: ReadonlySet<string>): string | undefined => {
  const extension = path.extname(name);
  for (let end = 1; end < name.length; end += 1) {
    const [stem, rest] = [name.slice(0, end), name.slice(end)];
    const bare = [stem, stem + extension].find((candidate) => candidate !== name && names.has(candidate));
    // `node1.log` and `node10.log` differ within one number.
    if (bare !== undefined && ADDITION.test(rest) && !/^\d\d$/u.test(name.slice(end - 1, end + 1)))
      return bare;
  }
  const date = DATE_LIKE.exec(name);
  const undated = date?.index === 0 ? name.slice(date[0].length).replace(/^[-_.]+/u, "") : "";
  return names.has(undated) ? undated : undefined;
};
