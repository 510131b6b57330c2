import type { BigIntStats } from "node:fs";
import { readdir, readlink, stat } from "node:fs/promises";
import path from "node:path";
import { uncompressedName } from "../../../traces/files/compression.ts";
import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import { traceProblem } from "../../../traces/format/codes.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import type { Problem } from "../../../traces/problem.ts";
import { distinctItems, memoize } from "../../common/collections.ts";

export interface FileInfo {
  readonly file: string;
  /** The device and inode, which are unique while the file exists or is open. */
  readonly id: string;
  readonly inode: bigint;
  readonly size: number;
  /** A stamp that changes with the content, but not with the name. */
  readonly version: string;
  /** The modification time, in milliseconds. */
  readonly modifiedMs: number;
}

export const versionOf = (id: string, { size, mtimeNs }: BigIntStats): string => `${id} ${size} ${mtimeNs}`;

/** Returns the identity and version of each file that exists. A file with several names is listed once. */
export const statFiles = async (names: readonly string[]): Promise<readonly FileInfo[]> =>
  distinctItems(await statEach(names), ({ id }) => id);

const statEach = async (names: readonly string[]): Promise<readonly FileInfo[]> => {
  const describe = async (file: string): Promise<FileInfo | []> => {
    const stats = await stat(file, { bigint: true }).catch(() => undefined);
    if (stats === undefined) return [];
    // Some network file systems give every file the inode 0, so that only the name tells two logs apart.
    const id = stats.ino === 0n ? path.resolve(file) : `${stats.dev} ${stats.ino}`;
    return {
      file,
      id,
      inode: stats.ino,
      size: Number(stats.size),
      version: versionOf(id, stats),
      modifiedMs: Number(stats.mtimeMs),
    };
  };
  return (await Promise.all(names.map(describe))).flat();
};

/** While a file is being compressed, both forms exist, and only the plain one is complete. */
const distinctFiles = (files: readonly FileInfo[]): readonly FileInfo[] => {
  const forms = groupBy(files, ({ file }) => uncompressedName(file));
  const complete = [...forms].flatMap(
    ([name, all]) => all.find(({ file }) => file === name) ?? all.slice(0, 1),
  );
  return distinctItems(complete, ({ id }) => id);
};

const listDirectory = async (directory: string): Promise<readonly string[] | undefined> =>
  (await readdir(directory).catch(() => undefined))?.map((name) => path.join(directory, name));

/**
 * Lists all files in a log's directory that belong to the log, oldest first, even if the user did not pass
 * them. Returns undefined if the directory cannot be listed.
 */
export const listRotatedFiles = async (file: string): Promise<readonly FileInfo[] | undefined> => {
  const names = await listDirectory(path.dirname(file));
  if (names === undefined) return undefined;
  const log = groupRotatedFiles(names).logs.find((files) => files.includes(path.join(file)));
  return distinctFiles(await statEach(log ?? []));
};

export const unlistedRotationProblem = (file: string): Problem =>
  traceProblem("TRC002", { file }, "the directory cannot be listed to find the rotated files of this log");

export interface ListedFile extends FileInfo {
  /** Whether the user has passed the file, which was otherwise found next to the log. */
  readonly isNamed: boolean;
}

export interface LogListing {
  /** The given names that belong to the log, oldest first. They need not exist. */
  readonly names: readonly string[];
  /** The log's files up to the last of `names`, oldest first. */
  readonly files: readonly ListedFile[];
  /** The number of files in the directory, or undefined if it cannot be listed. */
  readonly directorySize: number | undefined;
  /** Changes when a file is added, removed or renamed, but not when it grows. */
  readonly layout: string;
}

/** Groups names into logs, and adds the rotated files next to them. */
export const listLogs = async (names: readonly string[]): Promise<readonly LogListing[]> => {
  const list = memoize(listDirectory);
  const neighborsOf = async (files: readonly string[]): Promise<readonly string[]> =>
    (await Promise.all([...new Set(files.map((file) => path.dirname(file)))].map(list))).flatMap(
      (all) => all ?? [],
    );
  /** The rotated files of a link are next to its target. */
  const followLink = async (link: string): Promise<readonly string[]> => {
    const target = await targetOf(link);
    const [log] = target === link ? [] : groupNames([target], await neighborsOf([target]));
    return log?.all.map((file) => (file === target ? link : file)) ?? [link];
  };
  return Promise.all(
    groupNames(names, await neighborsOf(names)).map(async ({ named, all: found }) => {
      const newest = named.at(-1) ?? "";
      const all = found.length === 1 ? await followLink(newest) : found;
      const files = await statEach(all);
      const namedForms = new Set(named.map(plainPath));
      const namedIds = new Set(files.flatMap(({ file, id }) => (namedForms.has(plainPath(file)) ? id : [])));
      return {
        names: named,
        files: distinctFiles(files).map((file) => ({ ...file, isNamed: namedIds.has(file.id) })),
        directorySize: (await list(path.dirname(newest)))?.length,
        layout: JSON.stringify([all, files.map(({ file, id }) => [file, id])]),
      };
    }),
  );
};

const MAX_LINKS = 8;

/** Unlike `realpath`, this also works during a rotation, while the target is missing. */
const targetOf = async (file: string, depth = 0): Promise<string> => {
  const target = depth === MAX_LINKS ? undefined : await readlink(file).catch(() => undefined);
  return target === undefined ? file : targetOf(path.resolve(path.dirname(file), target), depth + 1);
};

const plainPath = (file: string): string => path.join(uncompressedName(file));

/** Only the given names decide which logs there are, as they do for finished logs. */
const groupNames = (names: readonly string[], neighbors: readonly string[]) => {
  const given = new Set(names.map((name) => path.join(name)));
  // A plain neighbor would hide a compressed file that the user has passed.
  const plainForms = new Set(names.map(plainPath));
  const others = neighbors.filter((file) => !given.has(file) && !plainForms.has(file));
  const { logs } = groupRotatedFiles([...names, ...others]);
  const logByFile = new Map(logs.flatMap((log) => log.map((file) => [file, log])));
  return groupRotatedFiles(names).logs.map((named) => {
    const newest = named.at(-1) ?? "";
    const log = logByFile.get(newest) ?? [];
    const own = new Set(named);
    const all = log
      .slice(0, log.findLastIndex((file) => plainPath(file) === plainPath(newest)) + 1)
      .filter((file) => own.has(file) || !given.has(path.join(file)));
    return { named, all: all.filter((file) => own.has(file)).length === own.size ? all : named };
  });
};
