import { readFileSync } from "node:fs";
import path from "node:path";
import { isInside, isRegularFile, realPath, tryOrNull } from "../../common/files.ts";
import type { SpawnOptions } from "../../replay/driverFile/spawnGuarded.ts";
import { findConfig } from "../config/project.ts";
import {
  matchesInput,
  referencedPaths,
  selectWatchedProjects,
  type WatchInput,
  type WatchOptions,
} from "./inputs.ts";
import { listLoadedModules } from "./loadedModules.ts";
import { findReferencedFiles, JAVASCRIPT } from "./referencedFiles.ts";

/** The files that the tool itself reads, from the locations that the inputs give. */
const TOOL_INPUT = /\.(?:tla|qnt|cfg|ndjson)$/;

/**
 * Returns whether the command may have loaded one of the changed files. If not, it has probably tested an earlier
 * build or recording. Call this after the run, in the process that ran it.
 */
export const mayLoadAny = async (
  files: readonly string[],
  inputs: readonly WatchInput[],
  options: WatchOptions,
  command: string | undefined,
): Promise<boolean> => {
  const isInput = (file: string): boolean =>
    inputs.some((input) =>
      TOOL_INPUT.test(file)
        ? isInside(input.location, file)
        : input.isSource !== true && matchesInput(file, input),
    );
  // A deleted file is no longer found, and JSON files such as tsconfig.json are read without being named.
  if (files.some((file) => !isRegularFile(file) || file.endsWith(".json") || isInput(file))) return true;
  const projects = await selectWatchedProjects(options);
  const { logProgramOf } = await import("../config/readConfig.ts");
  const drivers = command === "check" ? [] : projects.flatMap(({ driver }) => driver ?? []);
  const programs = [...drivers, ...projects.map(logProgramOf)].filter((value) => typeof value === "object");
  const mayRecorderBuild = projects.some(({ record }) =>
    typeof record === "function" ? !files.every((file) => JAVASCRIPT.test(file)) : record !== null,
  );
  if (projects.length === 0 || programs.some(mayBuild) || (command === "run" && mayRecorderBuild))
    return true;
  const modules = [options.config ?? findConfig(process.cwd()), ...drivers];
  const onlyNamed = projects.flatMap(({ code = [], driver }) => [
    ...code,
    ...(driver === null ? [] : typeof driver === "string" ? [driver] : referencedPaths(driver)),
  ]);
  const loaded = [
    ...findReferencedFiles(
      modules.filter((file) => typeof file === "string"),
      process.cwd(),
      onlyNamed,
    ),
    ...programs.flatMap((program) => findReferencedFiles(referencedPaths(program), program.directory)),
    ...listLoadedModules(),
    ...projects.flatMap(({ types, libraries }) => libraries.concat(types ?? [])),
  ].map((file) => realPath(path.resolve(file)));
  return files.some((file) => loaded.some((location) => isInside(location, realPath(file))));
};

/** A command such as `cargo run` or a script may compile any file. Node and a compiled program do not. */
const mayBuild = ({ command: [name = ""], directory }: SpawnOptions): boolean => {
  if (path.parse(name).name === "node") return false;
  const file = path.resolve(directory, name);
  return !isInside(path.resolve(directory), file) || !isBinary(file);
};

const isBinary = (file: string): boolean =>
  isRegularFile(file) && tryOrNull(() => readFileSync(file).includes(0)) === true;
