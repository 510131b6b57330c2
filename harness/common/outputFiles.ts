import { statSync, type BigIntStats } from "node:fs";
import { lstat, rm } from "node:fs/promises";
import path from "node:path";
import type { Problem } from "../../traces/problem.ts";
import {
  createFile,
  errorCode,
  makeDirectory,
  readFileStart,
  realPath,
  replaceFiles,
  tryOrNull,
  type NewFile,
} from "./files.ts";

// The guard for every file whose path the user can choose. No list of a command's inputs is complete: a spec has
// modules, a driver has imports, and a config file may not load. So an existing file is replaced only if its content
// shows that it is an earlier output of the same kind. The inputs are compared too, because an output of one command
// may be the input of another.

export interface OutputKind {
  /** The kind with its article, such as "a JUnit report". */
  readonly name: string;
  /** Decides by the start of a file and its real path. Without it, no existing file is replaced. */
  readonly mayReplace?: (start: string, file: string) => boolean;
  /** The advice for a path that is taken. */
  readonly repair?: string;
}

export interface Output {
  readonly file: string;
  readonly kind: OutputKind;
}

/** The number of bytes by which a file is recognized. */
export const RECOGNIZED_BYTES: number = 64 * 1024;

/** Returns the reasons why outputs must not be written: USE091 (an input), USE092 (another output) or USE023. */
export const findOutputConflicts = async (
  outputs: readonly Output[],
  inputs: readonly string[] = [],
): Promise<readonly Problem[]> => {
  const inputIds = new Set(inputs.map(fileId));
  const located = outputs.map((output) => ({ ...output, id: fileId(output.file) }));
  const problems = new Map<string, Problem>();
  for (const { file, kind, id } of located) {
    const rival = located.find((other) => other.id === id && other.kind.name !== kind.name);
    if (id !== undefined && inputIds.has(id)) problems.set(file, inputProblem(file, kind));
    else if (id !== undefined && rival !== undefined)
      problems.set(file, sharedPathProblem(file, rival.kind, kind));
    else if (await isTaken(file, kind)) problems.set(file, takenProblem(file, kind));
  }
  return [...problems.values()];
};

/** Writes related files atomically, or returns why none may be written. Rejects with the error of the system. */
export const writeOutputs = async (outputs: readonly (Output & NewFile)[]): Promise<Problem | null> => {
  const [conflict] = await findOutputConflicts(outputs);
  if (conflict !== undefined) return conflict;
  for (const { file } of outputs) {
    // Renaming onto a directory would fail only after the files before it were replaced.
    if (statsOf(file)?.isDirectory() === true)
      throw Object.assign(new Error("it is a directory"), { code: "EISDIR" });
    await makeDirectory(path.dirname(path.resolve(file)));
  }
  await replaceFiles(outputs.filter(({ kind }) => kind.mayReplace !== undefined));
  for (const { file, kind, content } of outputs.filter(({ kind }) => kind.mayReplace === undefined))
    try {
      await createFile(file, content);
    } catch (error) {
      // Another process may have created the file in the meantime.
      if (errorCode(error) === "EEXIST") return takenProblem(file, kind);
      throw error;
    }
  return null;
};

/** Deletes an earlier output, and nothing else. The promise never rejects. */
export const removeOutput = async ({ file, kind }: Output): Promise<void> => {
  if (statsOf(file)?.isFile() === true && !(await isTaken(file, kind))) await rm(file).catch(() => undefined);
};

const statsOf = (file: string): BigIntStats | null => tryOrNull(() => statSync(file, { bigint: true }));

/** Equal for all paths of a file, even before it exists. A device or a pipe has none, because it stores nothing. */
const fileId = (file: string): string | undefined => {
  const stats = statsOf(file);
  if (stats === null) return futurePath(path.resolve(file));
  if (!stats.isFile()) return undefined;
  // Some file systems do not number their files.
  return stats.ino === 0n ? realPath(file) : `${stats.dev}:${stats.ino}`;
};

const futurePath = (file: string): string =>
  statsOf(file) !== null || path.dirname(file) === file
    ? realPath(file)
    : path.join(futurePath(path.dirname(file)), path.basename(file));

const isTaken = async (file: string, { mayReplace }: OutputKind): Promise<boolean> => {
  if (mayReplace === undefined) return (await lstat(file).catch(() => null)) !== null;
  if (statsOf(file)?.isFile() !== true) return false;
  const start = await readFileStart(file, RECOGNIZED_BYTES).catch(() => null);
  return start === null || (start !== "" && !mayReplace(start, realPath(file)));
};

const inputProblem = (file: string, { name }: OutputKind): Problem => ({
  code: "USE091",
  file,
  message: `this file is an input of the command, so it is not replaced by ${name}`,
  repair: "Choose another path for the output.",
});

const sharedPathProblem = (file: string, first: OutputKind, second: OutputKind): Problem => ({
  code: "USE092",
  file,
  message: `${first.name} and ${second.name} would both be written to this file`,
  repair: "Give each output a path of its own.",
});

const takenProblem = (file: string, { name, mayReplace, repair }: OutputKind): Problem => ({
  code: "USE023",
  file,
  message: `this file already exists${mayReplace === undefined ? "" : `, and is not ${name}`}`,
  repair: repair ?? "Choose another path, or delete the file.",
});
