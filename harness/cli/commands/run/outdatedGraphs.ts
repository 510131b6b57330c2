import { readFile } from "node:fs/promises";
import path from "node:path";
import { glob } from "tinyglobby";
import type { Problem } from "../../../../traces/problem.ts";
import { readGraphHeader } from "../../../replay/emit/graphHeader.ts";
import { checksum } from "../../../replay/emit/graphJson.ts";
import type { Project } from "../../config/project.ts";
import { listGitFiles, NON_SOURCE_GLOBS } from "../../drift/git.ts";

/**
 * Reports CFG076 for each graph file of these systems whose sources have changed. Graph files are searched for
 * under the directories of the config file and the specs.
 */
export const findOutdatedGraphs = async (projects: readonly Project[]): Promise<readonly Problem[]> => {
  const specFiles = new Set(projects.map(({ specFile }) => path.resolve(specFile)));
  const configFiles = projects.flatMap(({ file }) => (file === null ? [] : [path.resolve(file)]));
  const directories = new Set([...configFiles, ...specFiles].map((file) => path.dirname(file)));
  const files = (await Promise.all([...directories].map(listJsonFiles))).flat();
  const problems: Problem[] = [];
  for (const file of new Set(files.toSorted())) problems.push(...(await checkGraphFile(file, specFiles)));
  return problems;
};

const listJsonFiles = async (directory: string): Promise<readonly string[]> => {
  const files =
    (await listGitFiles(directory)) ??
    (await glob("**/*.json", { cwd: directory, ignore: NON_SOURCE_GLOBS, followSymbolicLinks: false }));
  return files.filter((file) => file.endsWith(".json")).map((file) => path.resolve(directory, file));
};

const checkGraphFile = async (file: string, specFiles: ReadonlySet<string>): Promise<readonly Problem[]> => {
  const header = await readGraphHeader(file);
  if (header === null) return [];
  const directory = path.dirname(file);
  const sources = header.sources.map((source) => ({ ...source, file: path.resolve(directory, source.file) }));
  if (!sources.some((source) => specFiles.has(source.file))) return [];
  const changed: string[] = [];
  for (const source of sources) {
    const sum = await readFile(source.file).then(checksum, () => undefined);
    if (sum !== source.sum) changed.push(path.basename(source.file));
  }
  if (changed.length === 0) return [];
  return [
    {
      code: "CFG076",
      file: path.relative(process.cwd(), file),
      message: `the graph file is out of date: ${changed.join(", ")} changed`,
      repair: `In the directory of the graph file, run: ${header.command}`,
    },
  ];
};
