import { createReadStream } from "node:fs";
import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { VERDICTS_FILE } from "../../check/decide/verdictsFile.ts";
import { isRegularFile } from "../../common/files.ts";
import { removeOutput, writeOutputs, type OutputKind } from "../../common/outputFiles.ts";
import { checkReportsIn } from "../../report/report.ts";
import { errorReason, type CommandResult, type CommonOptions } from "../session/options.ts";
import { COVERAGE, VERDICTS } from "../session/outputKinds.ts";

// coverageFiles.ts is not imported for this name, because every command loads this module.
const COVERAGE_FILE = "coverage.json";

/** Deletes the verdicts of an earlier check from `--out-dir`, because this one may fail or be killed before it has any. */
export const removeStaleVerdicts = async (command: string, { outDir }: CommonOptions): Promise<void> => {
  if (outDir === undefined || !["check", "run"].includes(command)) return;
  await removeOutput({ file: path.join(outDir, VERDICTS_FILE), kind: VERDICTS });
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
    ...(await joinFiles(VERDICTS_FILE, VERDICTS, checks.length > 0 ? checks : own, outDir)),
    ...(await joinFiles(COVERAGE_FILE, COVERAGE, own, outDir)),
  ];
};

const joinFiles = async (
  name: string,
  kind: OutputKind,
  directories: readonly string[],
  outDir: string,
): Promise<readonly Problem[]> => {
  const file = path.join(outDir, name);
  const sources = directories.map((directory) => path.join(directory, name)).filter(isRegularFile);
  if (sources.length === 0) return [];
  try {
    if ((await writeOutputs([{ file, kind, content: concatenate(sources) }])) === null) return [];
    const message = "this file was not written by tla-conformance, so the results do not replace it";
    return [
      { code: "TLC003", file, message, repair: "Pass another directory to --out-dir.", advisory: true },
    ];
  } catch (error) {
    const message = `the results cannot be written (${errorReason(error)})`;
    return [
      { code: "TLC003", file, message, repair: "Pass a writable directory with free space to --out-dir." },
    ];
  }
};

async function* concatenate(files: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const file of files) yield* createReadStream(file);
}
