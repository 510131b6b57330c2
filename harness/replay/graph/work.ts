import { rm, mkdir } from "node:fs/promises";
import path from "node:path";
import { existsSync, readdirSync, renameSync } from "node:fs";
import { errorCode } from "../../files.ts";
import type { Checkpoints } from "../../tlc/job.ts";

/** A folder for an unfinished search that a later run can resume. */
export interface Work {
  /** Dumps of the runs so far, in order. */
  readonly earlier: readonly string[];
  /** The dump of this run. */
  readonly dump: string;
  readonly checkpoints: Checkpoints;
  /** Leaves the folder for the next run if TLC has written a checkpoint; returns whether it has. */
  readonly leave: () => Promise<boolean>;
  readonly remove: () => Promise<void>;
}

/**
 * Claims a folder for this process: one that an earlier run has left, or a new one; undefined while another process has
 * it. Rejects with the system's error.
 */
export const takeWork = async (folder: string): Promise<Work | undefined> => {
  const own = claim(folder);
  if (own === undefined) return undefined;
  const [dumps, meta] = [path.join(own, "dumps"), path.join(own, "meta")];
  const recover = newestCheckpoint(meta);
  const remove = (): Promise<void> => rm(own, { recursive: true, force: true });
  if (recover === undefined) await remove();
  await mkdir(dumps, { recursive: true });
  const earlier = entriesOf(dumps).filter((file) => file.endsWith(".dot"));
  return {
    earlier,
    dump: path.join(dumps, `${String(earlier.length + 1).padStart(6, "0")}.dot`),
    checkpoints: { folder: meta, recover },
    leave: async () => {
      const isKept = newestCheckpoint(meta) !== undefined;
      if (isKept) renameSync(own, folder);
      else await remove();
      return isKept;
    },
    remove,
  };
};

/** Renaming is the claim: only one process can do it. A folder whose process is gone may be taken over. */
const claim = (folder: string): string | undefined => {
  const own = `${folder}.${process.pid}`;
  const isTaken = (other: string): boolean =>
    path.basename(other).replace(/\.\d+$/, "") === path.basename(folder);
  const first = existsSync(folder) ? folder : entriesOf(path.dirname(folder)).find(isTaken);
  if (first === undefined) return own;
  const owner = Number(path.extname(first).slice(1));
  if (first !== folder && isAlive(owner)) return undefined;
  try {
    renameSync(first, own);
    return own;
  } catch {
    return undefined;
  }
};

/** The paths of what a folder has, by name; none where there is no such folder. */
const entriesOf = (folder: string): readonly string[] =>
  (existsSync(folder) ? readdirSync(folder) : []).toSorted().map((name) => path.join(folder, name));

const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return errorCode(error) === "EPERM";
  }
};

/** TLC makes a folder for each run, named by its start time; it writes the queue last. */
const newestCheckpoint = (meta: string): string | undefined =>
  entriesOf(meta).findLast((run) => existsSync(path.join(run, "queue.chkpt")));
