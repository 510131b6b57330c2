import { createReadStream, createWriteStream, existsSync } from "node:fs";
import { copyFile, rm } from "node:fs/promises";
import path from "node:path";
import { pipeline } from "node:stream/promises";
import type { Problem } from "../../../traces/problem.ts";
import { VERDICTS_FILE } from "../../check/result/verdictsFile.ts";
import { isRegularFile, readFileStart } from "../../common/files.ts";
import { checkReportsIn } from "../../report/report.ts";
import { errorReason, type CommandResult, type CommonOptions } from "../session/options.ts";

// coverageFiles.ts is not imported for this name, because every command loads this module.
const COVERAGE_FILE = "coverage.json";

/** The start of each file that is copied to `--out-dir`. Other tools use these names too. */
const RESULT_STARTS = {
  [VERDICTS_FILE]: /^\{"file":".*"verdict":"/,
  [COVERAGE_FILE]: /^\{\s*"format":\s*"tla-coverage"/,
};

type ResultName = keyof typeof RESULT_STARTS;

const isForeignFile = async (outDir: string, name: ResultName): Promise<boolean> => {
  const file = path.join(outDir, name);
  const start = isRegularFile(file) ? await readFileStart(file, 1 << 20).catch(() => "?") : "";
  return start !== "" && !RESULT_STARTS[name].test(start);
};

/** Deletes the verdicts of an earlier check from `--out-dir`, because this one may fail or be killed before it has any. */
export const removeStaleVerdicts = async (command: string, { outDir }: CommonOptions): Promise<void> => {
  if (outDir === undefined || !["check", "explain", "run"].includes(command)) return;
  if (await isForeignFile(outDir, VERDICTS_FILE)) return;
  // If the directory is not writable, the command reports that.
  await rm(path.join(outDir, VERDICTS_FILE), { force: true }).catch(() => undefined);
};

/** Copies result files from the run directories up into the `--out-dir` directory, where scripts expect them. */
export const copyResultsToOutDir = async (
  { json }: CommandResult,
  { outDir }: CommonOptions,
): Promise<readonly Problem[]> => {
  if (outDir === undefined) return [];
  const own = json.runDir === undefined ? [] : [json.runDir];
  const checks = checkReportsIn(json).map(({ runDir }) => runDir);
  return [
    ...(await joinFiles(VERDICTS_FILE, checks.length > 0 ? checks : own, outDir)),
    ...(await joinFiles(COVERAGE_FILE, own, outDir)),
  ];
};

const joinFiles = async (
  name: ResultName,
  directories: readonly string[],
  outDir: string,
): Promise<readonly Problem[]> => {
  const file = path.join(outDir, name);
  const sources = directories.map((directory) => path.join(directory, name));
  if (sources.some((source) => existsSync(source)) && (await isForeignFile(outDir, name))) {
    const message = "this file was not written by tla-conformance, so the results do not replace it";
    return [
      { code: "TLC003", file, message, repair: "Pass another directory to --out-dir.", advisory: true },
    ];
  }
  try {
    for (const [index, source] of sources.entries())
      if (index === 0) await copyFile(source, file);
      else await pipeline(createReadStream(source), createWriteStream(file, { flags: "a" }));
    return [];
  } catch (error) {
    // Most commands have only one of these files, or neither.
    if (errorReason(error) === "ENOENT") return [];
    const message = `the results cannot be written (${errorReason(error)})`;
    return [
      { code: "TLC003", file, message, repair: "Pass a writable directory with free space to --out-dir." },
    ];
  }
};
