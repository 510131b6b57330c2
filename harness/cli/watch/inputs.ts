import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { LOG_EXTENSION } from "../../../traces/files/findTraces.ts";
import { isRegularFile, tryOrNull, isInside } from "../../common/files.ts";
import type { SpawnOptions } from "../../replay/driverFile/spawnGuarded.ts";
import { findQuintImports } from "../../spec/load/quintImports.ts";
import { moduleDirectories } from "../../spec/load/toolbox.ts";
import { catchProblems } from "../session/command.ts";
import { findConfig, type Project } from "../config/project.ts";
import { findReferencedFiles, pythonModuleFiles, SCANNED_SOURCE } from "./referencedFiles.ts";
import { type CommonOptions } from "../session/options.ts";
import { parseDriverOption } from "../session/driverOption.ts";
import { readReportText } from "../session/userFiles.ts";

// Determines the inputs for `--watch` to observe. They may be outside the project directory, and logs and
// programs can have any file name.

/** A file that the command reads, or a directory of such files. */
export interface WatchInput {
  readonly location: string;
  /**
   * For a glob pattern, the suffix of the matching file names. Without a suffix, a directory matches the logs
   * in it.
   */
  readonly suffix?: string;
  /**
   * Set if the logs in this directory are not inputs, because the implementation may write them on every run.
   */
  readonly isSource?: true;
  /** Set if the file is only mentioned in source code, which may read it once at load time or write to it. */
  readonly isData?: true;
  /** Set if the command itself compiles into this directory, so that changes in it must not cause a rerun. */
  readonly isOutput?: true;
}

export type WatchOptions = CommonOptions & { readonly driver?: string };

/** Returns the projects of a command, or none if the config file is invalid. */
export const selectWatchedProjects = async (options: WatchOptions): Promise<readonly Project[]> => {
  const { selectProjects } = await import("../session/openProject.ts");
  const projects = await catchProblems(() => selectProjects(options));
  const driverOption = options.driver === undefined ? null : parseDriverOption(options.driver);
  return (projects.ok ? projects.value : []).map((project) =>
    driverOption?.ok === true ? { ...project, driver: driverOption.value } : project,
  );
};

/** Returns the inputs of a command. `args` is its command line. */
export const findWatchInputs = async (
  options: WatchOptions,
  args: readonly string[],
): Promise<readonly WatchInput[]> => {
  const selectedProjects = await selectWatchedProjects(options);
  const argumentPaths = args.filter((arg) => existsSync(arg) || GLOB_CHARACTERS.test(arg));
  const traces = args[0] === "replay" ? [] : selectedProjects.flatMap(tracesOf);
  const { logProgramOf } = await import("../config/readConfig.ts");
  const programs = selectedProjects
    .flatMap((project) => [project.driver, logProgramOf(project)])
    .filter((program) => typeof program === "object" && program !== null);
  const directories = programs.flatMap(referencedPaths).filter((location) => !isRegularFile(location));
  const inputs = [
    ...[...argumentPaths, ...traces].map(traceInput),
    ...[...selectedProjects.flatMap(projectSources), ...directories].map(sourceInput),
  ];
  const config = options.config ?? findConfig(process.cwd());
  const modules = [config, ...selectedProjects.flatMap(({ record, driver }) => [record, driver])];
  const files = [
    ...findReferencedFiles(
      modules.filter((file) => typeof file === "string"),
      process.cwd(),
    ),
    ...programs.flatMap((program) => findReferencedFiles(referencedPaths(program), program.directory)),
  ];
  const knownInputs = [...inputs, ...selectedProjects.flatMap(tracesOf).map(traceInput)];
  const isData = (file: string): boolean =>
    !NON_DATA_FILES.test(file) && !knownInputs.some((input) => matchesInput(file, input));
  return [
    ...inputs,
    ...programs.flatMap(buildOutputs),
    ...files.flatMap((location): readonly WatchInput[] => {
      if (SCANNED_SOURCE.test(location)) return [sourceInput(location)];
      return isData(location) ? [{ ...sourceInput(location), isData: true }] : [];
    }),
  ];
};

/**
 * Matches specs, traces and logs. The project determines which of them are inputs, so they are never data
 * files.
 */
const NON_DATA_FILES = /\.(?:tla|qnt|ndjson|log)$/;

const tracesOf = ({ traces, mustReject = [] }: Project): readonly string[] => [
  ...traces,
  ...mustReject.map(({ file }) => file),
];

const sourceInput = (location: string): WatchInput => ({ location: path.resolve(location), isSource: true });

const buildOutputs = ({ command, directory }: SpawnOptions): readonly WatchInput[] =>
  command[0] === "{java}"
    ? ["target", "build"].map((name) => ({ ...sourceInput(path.join(directory, name)), isOutput: true }))
    : [];

const GLOB_CHARACTERS = /[*?[\]{}]/;

const traceInput = (pattern: string): WatchInput => {
  const parts = existsSync(pattern) ? [pattern] : pattern.split(GLOB_CHARACTERS);
  const [start = ""] = parts;
  if (parts.length === 1) return { location: path.resolve(start) };
  return {
    location: path.resolve(path.dirname(`${start}x`)),
    suffix: path.normalize(`x${parts.at(-1) ?? ""}`).slice(1),
  };
};

const projectSources = ({ specFile, cfgFile, libraries, models, driver }: Project): readonly string[] => {
  const isProgram = typeof driver === "object" && driver !== null;
  const programs = isProgram ? driver.command.map((arg) => path.resolve(driver.directory, arg)) : [];
  return [
    ...[...moduleDirectories(specFile), cfgFile, ...libraries, ...models.map((model) => model.cfgFile)],
    ...[specFile, ...models.map((model) => model.specFile)].flatMap((file) =>
      findQuintImports(file, readReportText),
    ),
    ...programs.filter(isRegularFile),
  ];
};

/**
 * Returns the files and directories that a command refers to, including those in a class path, in a shell
 * command or after `-m`.
 */
export const referencedPaths = ({ command, directory }: SpawnOptions): readonly string[] => {
  const tokens = new Set(command.flatMap((arg) => [arg, ...arg.split(/[\s:;]+/)]));
  const module = command.find((_, index) => command[index - 1] === "-m");
  const locations = [...tokens].map((arg) => path.resolve(directory, arg));
  return [...locations, ...(module === undefined ? [] : pythonModuleFiles(directory, module))].filter(
    (location) => {
      const stats = tryOrNull(() => statSync(location));
      // Skip directories that contain the project or are given as absolute paths, such as /tmp, because they
      // may be huge.
      const isLocalDirectory =
        stats?.isDirectory() === true && !isInside(location, directory) && !tokens.has(location);
      return isLocalDirectory || stats?.isFile() === true;
    },
  );
};

export const matchesInput = (file: string, { location, suffix, isSource }: WatchInput): boolean => {
  if (path.resolve(file) === location) return true;
  if (isSource === true || !isInside(location, file)) return false;
  return suffix === undefined
    ? LOG_EXTENSION.test(file) || file.endsWith(".itf.json")
    : file.endsWith(suffix);
};
