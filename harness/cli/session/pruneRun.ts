import { lstat, readdir, readFile, rm, rmdir } from "node:fs/promises";
import path from "node:path";
import { IGNORE_FILE } from "../../../traces/files/generatedDirectory.ts";
import { WITNESS_MARK } from "../../check/witness/witnessModules.ts";
import { readFileStart } from "../../common/files.ts";
import { findOutputConflicts, type OutputKind } from "../../common/outputFiles.ts";
import { reachedModules } from "../../tlc/imports.ts";
import { COVERAGE, REPORT_KINDS, VERDICTS } from "./outputKinds.ts";

// Pruning deletes only the files that it recognizes as the tool's own and reproducible. So a recorded trace, a saved
// failure, a file of the user and any kind of file that is missing here all stay.

/** The generated modules, and the input and output of TLC and SANY. */
const SCRATCH_NAME =
  /^(?:Conf_\w+\.(?:tla|cfg|txt)|(?:tlc|user|worker|sany)\.out|Witness_*\.tla\.out|sany\.xml|command\.txt|draft\.cfg|unsaved\.ndjson|journal-\d+)$/;

const RESULT_KINDS: ReadonlyMap<string, OutputKind> = new Map([
  ["verdicts.ndjson", VERDICTS],
  ["coverage.json", COVERAGE],
  ["report.html", REPORT_KINDS.html],
]);

/** A recorder chooses the names of the files in this directory. */
const RECORDINGS = "traces";

/** A module that has changed this long after the last output of its command was edited by the user. */
const EDIT_DELAY_MS = 60_000;

/** Deletes the reproducible files of a run directory, and the directory itself if it has no others. Returns whether it is gone. */
export const pruneRun = async (runDir: string): Promise<boolean> => {
  const directories = [runDir];
  const generated: { readonly file: string; readonly mtimeMs: number }[] = [];
  // Directories are added during the iteration. Links are neither followed nor deleted.
  for (const directory of directories) {
    const entries = await readdir(directory, { withFileTypes: true });
    for (const entry of entries)
      if (entry.isDirectory() && entry.name !== RECORDINGS)
        directories.push(path.join(directory, entry.name));
      else if (entry.isDirectory()) await removeIfEmpty(path.join(directory, entry.name));
    const names = entries.filter((entry) => entry.isFile()).map(({ name }) => name);
    for (const file of await selectGenerated(directory, names))
      generated.push({ file, mtimeMs: (await lstat(file)).mtimeMs });
  }
  const outputs = generated.filter(({ file }) => !/\.(?:tla|cfg)$/.test(file));
  const end = outputs.reduce((latest, { mtimeMs }) => Math.max(latest, mtimeMs), 0) || Infinity;
  for (const { file, mtimeMs } of generated) if (mtimeMs <= end + EDIT_DELAY_MS) await rm(file);
  for (const directory of directories.slice(1).toReversed()) await removeIfEmpty(directory);
  if ((await readdir(runDir)).some((name) => name !== IGNORE_FILE)) return false;
  await rm(path.join(runDir, IGNORE_FILE));
  await rmdir(runDir);
  return true;
};

const removeIfEmpty = (directory: string): Promise<void> => rmdir(directory).catch(() => undefined);

const selectGenerated = async (directory: string, names: readonly string[]): Promise<readonly string[]> => {
  const copies = await findModuleCopies(directory, names);
  const isGenerated = async (name: string): Promise<boolean> => {
    const [file, kind] = [path.join(directory, name), RESULT_KINDS.get(name)];
    if (kind !== undefined) return (await findOutputConflicts([{ file, kind }])).length === 0;
    if (SCRATCH_NAME.test(name) || copies.has(name)) return true;
    // The witnesses that `run` verifies.
    return (
      path.basename(path.dirname(directory)) === "files" &&
      (await readFileStart(file, 100)).includes(WITNESS_MARK)
    );
  };
  const files: string[] = [];
  for (const name of names) if (await isGenerated(name)) files.push(path.join(directory, name));
  return files;
};

/** The copies of the spec's modules are those that a generated module imports, or that TLC was started with. */
const findModuleCopies = async (
  directory: string,
  names: readonly string[],
): Promise<ReadonlySet<string>> => {
  const read = (name: string): Promise<string> =>
    readFile(path.join(directory, name), "utf8").catch(() => "");
  const modules = new Map<string, string>();
  for (const name of names)
    if (name.endsWith(".tla")) modules.set(path.basename(name, ".tla"), await read(name));
  if (modules.size === 0) return new Set();
  const command = await read(path.join("..", "command.txt"));
  const isRoot = ([name, text]: readonly [string, string]): boolean =>
    name.startsWith("Conf_") ||
    command.includes(path.join(path.basename(directory), `${name}.tla`)) ||
    // The translation of a Quint spec.
    /^\\\* Source digest: \w+$/m.test(text);
  const reached = [...modules]
    .filter(isRoot)
    .flatMap(([root]) =>
      reachedModules(root, ["extends", "instance", "named"], (name) => modules.get(name) ?? ""),
    );
  return new Set(reached.map((name) => `${name}.tla`));
};
