import path from "node:path";
import { createModelDriveRequest } from "../../../replay/driveRequest.ts";
import { withGenerator } from "../../../replay/simulation/generator.ts";
import {
  isPathFileName,
  readPathFile,
  writePathFile,
  type PathFile,
  type SavedPath,
} from "../../../replay/simulation/pathFile.ts";
import { replayPathFile } from "../../../replay/simulation/replayPathFile.ts";
import { resolvePathFile } from "../../../replay/simulation/resolvePathFile.ts";
import { formatPathReport } from "../../../report/text/pathText.ts";
import { exitCode } from "../../../common/verdict.ts";
import { findConfig } from "../../config/project.ts";
import { selectProjects } from "../../session/openProject.ts";
import { orFail, usageError } from "../../session/command.ts";
import type { CommandResult } from "../../session/options.ts";
import { addReplaySides } from "../../sourcePointers/addSides.ts";
import { formatReplayCommand, type ReplayCommandOptions, type ReplayJob } from "./replayJob.ts";
import { isQuintFile } from "../../../quint/origin.ts";

/**
 * Saves a path and returns the command that runs it. A failure of the config file's own driver becomes a
 * regression test, if the project is writable. Any other path is saved in the run directory.
 */
export const savePath = async (
  saved: SavedPath,
  { project: { regressions }, spec, session, options }: ReplayJob,
) => {
  const isRegression =
    regressions !== null && (saved.violates ?? options.driver ?? options.mutant) === undefined;
  const regression = isRegression ? await writePathFile(regressions, saved, spec).catch(() => null) : null;
  const file =
    regression === null
      ? await writePathFile(session.runDir, saved, spec)
      : path.relative(process.cwd(), regression);
  if (regression !== null)
    session.progress(`saved ${file}; commit it, and \`run\` keeps it as a regression test`);
  return { file, command: formatReplayCommand(options, { "--path": file }) };
};

/**
 * Reads the file that `--path` names, if it names one. The file determines the model, and so also the system
 * of the config file, unless the options select them.
 */
export const openSavedPath = async (
  options: ReplayCommandOptions,
): Promise<{ readonly saved?: PathFile; readonly options: ReplayCommandOptions }> => {
  if (!isPathFileName(options.path)) return { options };
  if (options.parallel === true)
    throw usageError("USE042", "--parallel cannot run a path file", "Omit --parallel.");
  const saved = orFail(await readPathFile(options.path));
  if ((options.spec ?? options.project) !== undefined) return { saved, options };
  const cfg = options.cfg ?? (isQuintFile(saved.specFile) ? undefined : saved.cfgFile);
  if ((options.config ?? findConfig(process.cwd())) === null)
    return { saved, options: { ...options, spec: saved.specFile, cfg } };
  const projects = await selectProjects(options);
  const owner =
    projects.find(({ regressions }) => regressions === path.resolve(saved.file, "..")) ??
    projects.find((project) =>
      [project, ...project.models].some(({ specFile }) => specFile === saved.specFile),
    );
  return { saved, options: projects.length > 1 ? { ...options, project: owner?.name } : options };
};

/** Runs `tla-conformance replay --path FILE`. */
export const replaySavedPath = async (
  saved: PathFile,
  { project, spec, session, driver, options }: ReplayJob,
): Promise<CommandResult> => {
  const resolved = orFail(
    orFail(await withGenerator(spec, session, (generator) => resolvePathFile(generator, saved))),
  );
  const command = formatReplayCommand(options, { "--path": saved.file });
  const finish = driver.use(createModelDriveRequest(spec), (activeDriver) =>
    replayPathFile(resolved, activeDriver, command),
  );
  const report = await addReplaySides(orFail(await finish(session)), { project, spec, session });
  return { json: report, text: formatPathReport(report), exitCode: exitCode([report.verdict], []) };
};
