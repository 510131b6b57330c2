import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";

const ROOT = path.dirname(createRequire(import.meta.url).resolve("tla-conformance/package.json"));

/**
 * Returns the path of a file in this repository. The build relocates these modules, so their own location
 * cannot be used.
 */
export const repositoryFile = (...segments: readonly string[]): string => path.join(ROOT, ...segments);

/** Returns `FILE:LINE` for the first line of a source file that contains `text`, or only the file if there is none. */
export const locate = (file: string, text: string): string => {
  const lines = readFileSync(repositoryFile(file), "utf8").split("\n");
  const index = lines.findIndex((line) => line.includes(text));
  return index < 0 ? file : `${file}:${index + 1}`;
};

/** Returns the paths of the scenario files in a directory of this repository. */
export const listScenarios = (...segments: readonly string[]): readonly string[] => {
  const directory = repositoryFile(...segments);
  const names = readdirSync(directory).filter((name) => name.endsWith(".scenario"));
  return names.toSorted().map((name) => path.join(directory, name));
};
