import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { LOG } from "../../traces/traceFile.ts";
import { isInside } from "../files.ts";
import { attempt } from "./command.ts";
import type { Project } from "./config/project.ts";
import { orNull, type CommonOptions } from "./options.ts";

// What a command reads may be outside of the project's folder, and logs and programs have any name.

/** A file, or a folder with files that are read. */
export interface Input {
  readonly place: string;
  /** For a pattern: how the names end. Otherwise a folder stands for its logs. */
  readonly ending?: string;
  /** Not the logs of this folder: a program may write some in each run. */
  readonly isSource?: true;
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
  return [...[...named, ...traces].map(tracesIn), ...declared.flatMap(sourcesOf)];
};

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

const sourcesOf = ({ specFile, cfgFile, libraries, models, driver }: Project): readonly Input[] => {
  const isProgram = typeof driver === "object" && driver !== null;
  const programs = isProgram ? driver.command.map((word) => path.resolve(driver.folder, word)) : [];
  const places = [
    ...[path.dirname(specFile), cfgFile, ...libraries, ...models.map((model) => model.cfgFile)],
    ...programs.filter((file) => orNull(() => statSync(file).isFile())),
  ];
  return places.map((place) => ({ place: path.resolve(place), isSource: true }));
};

export const isInput = (file: string, { place, ending, isSource }: Input): boolean => {
  if (path.resolve(file) === place) return true;
  if (isSource === true || !isInside(place, file)) return false;
  return ending === undefined ? LOG.test(file) : file.endsWith(ending);
};
