import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { LOG } from "../../traces/traceFile.ts";
import { orNull, isInside } from "../files.ts";
import type { ProgramStart } from "../replay/driverFile/guardedProgram.ts";
import { attempt } from "./command.ts";
import { findConfig, type Project } from "./config/project.ts";
import { isFile, namedFiles, pythonFiles, SCRIPT } from "./namedFiles.ts";
import { type CommonOptions } from "./options.ts";

// What a command reads may be outside of the project's folder, and logs and programs have any name.

/** A file, or a folder with files that are read. */
export interface Input {
  readonly place: string;
  /** For a pattern: how the names end. Otherwise a folder stands for its logs. */
  readonly ending?: string;
  /** Not the logs of this folder: a program may write some in each run. */
  readonly isSource?: true;
  /** Only the text of some code names it. That may read it once, when it is loaded, or write it. */
  readonly isData?: true;
}

/** `words`: the command line. */
export const inputsOf = async (
  options: CommonOptions,
  words: readonly string[],
): Promise<readonly Input[]> => {
  const { chosenProjects } = await import("./openProject.ts");
  const projects = await attempt(() => chosenProjects(options));
  const named = words.filter((word) => existsSync(word) || WILD.test(word));
  const declared = projects.ok ? projects.value : [];
  const traces = words[0] === "replay" ? [] : declared.flatMap((project) => project.traces);
  const { logProgramOf } = await import("./config/readConfig.ts");
  const programs = declared
    .flatMap((project) => [project.driver, logProgramOf(project)])
    .filter((program) => typeof program === "object" && program !== null);
  const folders = programs.flatMap(placesOf).filter((place) => !isFile(place));
  const inputs = [
    ...[...named, ...traces].map(tracesIn),
    ...[...declared.flatMap(sourcesOf), ...folders].map(source),
  ];
  const config = options.config ?? findConfig(process.cwd());
  const modules = [config, ...declared.flatMap(({ record, driver }) => [record, driver])];
  const files = [
    ...namedFiles(
      modules.filter((file) => typeof file === "string"),
      process.cwd(),
    ),
    ...programs.flatMap((program) => namedFiles(placesOf(program), program.folder)),
  ];
  const taken = [...inputs, ...declared.flatMap((project) => project.traces).map(tracesIn)];
  const isData = (file: string): boolean =>
    !NO_DATA.test(file) && !taken.some((input) => isInput(file, input));
  return [
    ...inputs,
    ...files.flatMap((place): readonly Input[] => {
      if (SCRIPT.test(place)) return [source(place)];
      return isData(place) ? [{ ...source(place), isData: true }] : [];
    }),
  ];
};

/** The project says which of these count. */
const NO_DATA = /\.(?:tla|ndjson|log)$/;

const source = (place: string): Input => ({ place: path.resolve(place), isSource: true });

const WILD = /[*?[\]{}]/;

const tracesIn = (pattern: string): Input => {
  const parts = existsSync(pattern) ? [pattern] : pattern.split(WILD);
  const [start = ""] = parts;
  if (parts.length === 1) return { place: path.resolve(start) };
  return {
    place: path.resolve(path.dirname(`${start}x`)),
    ending: path.normalize(`x${parts.at(-1) ?? ""}`).slice(1),
  };
};

const sourcesOf = ({ specFile, cfgFile, libraries, models, driver }: Project): readonly string[] => {
  const isProgram = typeof driver === "object" && driver !== null;
  const programs = isProgram ? driver.command.map((word) => path.resolve(driver.folder, word)) : [];
  return [
    ...[path.dirname(specFile), cfgFile, ...libraries, ...models.map((model) => model.cfgFile)],
    ...programs.filter(isFile),
  ];
};

/** The files and folders that a command names, also in a class path, in a line for a shell, or as `-m module`. */
const placesOf = ({ command, folder }: ProgramStart): readonly string[] => {
  const words = new Set(command.flatMap((word) => [word, ...word.split(/[\s:;]+/)]));
  const module = command.find((_, index) => command[index - 1] === "-m");
  const places = [...words].map((word) => path.resolve(folder, word));
  return [...places, ...(module === undefined ? [] : pythonFiles(folder, module))].filter((place) => {
    const found = orNull(() => statSync(place));
    // A folder around the project, or one that is named from the root, such as /tmp, may be of any size.
    const isOwnFolder = found?.isDirectory() === true && !isInside(place, folder) && !words.has(place);
    return isOwnFolder || found?.isFile() === true;
  });
};

export const isInput = (file: string, { place, ending, isSource }: Input): boolean => {
  if (path.resolve(file) === place) return true;
  if (isSource === true || !isInside(place, file)) return false;
  return ending === undefined ? LOG.test(file) : file.endsWith(ending);
};
