import { lstat, readdir, rm, rmdir } from "node:fs/promises";
import path from "node:path";
import { IGNORE_FILE } from "../../../traces/files/generatedDirectory.ts";
import { WITNESS_MARK } from "../../check/witness/witnessModules.ts";
import { readFileStart } from "../../common/files.ts";
import { findOutputConflicts, type OutputKind } from "../../common/outputFiles.ts";
import { GENERATED_AT } from "../../common/generatedFile.ts";
import { COVERAGE, REPORT_KINDS, VERDICTS } from "./outputKinds.ts";

// Pruning deletes only the files that it recognizes as the tool's own and reproducible. So a recorded trace, a saved
// failure, a file of the user and any kind of file that is missing here all stay.

/** The output of TLC and SANY, and other scratch files. */
const SCRATCH_NAME =
  /^(?:(?:tlc|user|worker|sany)\.out|Witness_*\.tla\.out|sany\.xml|(?:command|Conf_\w+)\.txt|draft\.cfg|unsaved\.ndjson|journal-\d+)$/;

const RESULT_KINDS: ReadonlyMap<string, OutputKind> = new Map([
  ["verdicts.ndjson", VERDICTS],
  ["coverage.json", COVERAGE],
  ["report.html", REPORT_KINDS.html],
]);

/** A recorder chooses the names of the files in this directory. */
const RECORDINGS = "traces";

/** Deletes the reproducible files of a run directory, and the directory itself if it has no others. Returns whether it is gone. */
export const pruneRun = async (runDir: string): Promise<boolean> => {
  const directories = [runDir];
  // Directories are added during the iteration. Links are neither followed nor deleted.
  for (const directory of directories) {
    const entries = await readdir(directory, { withFileTypes: true });
    for (const entry of entries)
      if (entry.isDirectory() && entry.name !== RECORDINGS)
        directories.push(path.join(directory, entry.name));
      else if (entry.isDirectory()) await removeIfEmpty(path.join(directory, entry.name));
    for (const entry of entries)
      if (entry.isFile() && (await isGenerated(directory, entry.name)))
        await rm(path.join(directory, entry.name));
  }
  for (const directory of directories.slice(1).toReversed()) await removeIfEmpty(directory);
  if ((await readdir(runDir)).some((name) => name !== IGNORE_FILE)) return false;
  await rm(path.join(runDir, IGNORE_FILE));
  await rmdir(runDir);
  return true;
};

const removeIfEmpty = (directory: string): Promise<void> => rmdir(directory).catch(() => undefined);

const isGenerated = async (directory: string, name: string): Promise<boolean> => {
  const [file, kind] = [path.join(directory, name), RESULT_KINDS.get(name)];
  if (kind !== undefined) return (await findOutputConflicts([{ file, kind }])).length === 0;
  if (SCRATCH_NAME.test(name) || (await lstat(file)).mtimeMs === GENERATED_AT.getTime()) return true;
  // The witnesses that `run` verifies.
  return (
    path.basename(path.dirname(directory)) === "files" &&
    (await readFileStart(file, 100)).includes(WITNESS_MARK)
  );
};
