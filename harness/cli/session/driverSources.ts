import path from "node:path";
import { isGeneratedTypes } from "../commands/types.ts";
import type { DriverReference } from "../config/project.ts";
import { CLIENT_FILE, listProjectFiles, readSource } from "../drift/sourceFiles.ts";
import { referencedPaths } from "../watch/inputs.ts";
import { findReferencedFiles } from "../watch/referencedFiles.ts";

export interface SourceFile {
  readonly file: string;
  readonly text: string;
}

/** The source code of a driver, as far as it can be found without running the driver. */
export interface DriverSources {
  readonly main: readonly SourceFile[];
  /** The files that the main files import, which usually include the implementation. */
  readonly imported: readonly SourceFile[];
}

const SOURCE = /\.(?:[cm]?[jt]sx?|py|sh|rb|exs?|erl|clj|go|rs|java|kt|scala|cs|c|cc|cpp|cxx|h|hpp)$/;
const isSource = ({ file, text }: SourceFile): boolean => SOURCE.test(file) || text.startsWith("#!");
const isShellScript = ({ file, text }: SourceFile): boolean => file.endsWith(".sh") || /^#!.*sh\b/.test(text);

const readSources = (files: readonly string[]): readonly SourceFile[] =>
  files
    .filter((file) => !CLIENT_FILE.test(file))
    .map((file) => ({ file, text: readSource(file) }))
    .filter((source) => isSource(source) && !isGeneratedTypes(source.text));

/** Finds the sources of a driver: the files that it names, or else the drivers under its directory. */
export const findDriverSources = async (driver: DriverReference): Promise<DriverSources> => {
  const isModule = typeof driver === "string";
  const entries = isModule ? [path.resolve(driver)] : referencedPaths(driver);
  const sources = readSources(findReferencedFiles(entries, isModule ? process.cwd() : driver.directory));
  if (!isModule && sources.every(isShellScript))
    return { main: [...sources, ...(await searchDrivers(driver.directory, driver.command))], imported: [] };
  return {
    main: sources.filter(({ file }) => entries.includes(file)),
    imported: sources.filter(({ file }) => !entries.includes(file)),
  };
};

/** Matches code that uses the driver API of a client, or implements the driver protocol. */
const DRIVER_CODE = /\b[tT]la(?:\.|::)(?:[dD]river?\b|Step\b(?!\())|\bDriver for\b|\btla-driver\b/;

const MAX_SEARCHED_FILES = 20_000;

/** Of several drivers, prefers those whose path has the most words in common with the command. */
const searchDrivers = async (
  directory: string,
  command: readonly string[],
): Promise<readonly SourceFile[]> => {
  const wordsOf = (text: string): ReadonlySet<string> => new Set(text.toLowerCase().match(/[a-z\d]+/g));
  const words = wordsOf(command.join(" "));
  const drivers = (await listProjectFiles(directory))
    .filter((file) => SOURCE.test(file))
    .slice(0, MAX_SEARCHED_FILES)
    .flatMap((file) =>
      readSources([path.join(directory, file)])
        .filter(({ text }) => DRIVER_CODE.test(text))
        .map((source) => ({ ...source, score: [...wordsOf(file)].filter((word) => words.has(word)).length })),
    );
  const best = Math.max(...drivers.map(({ score }) => score));
  return drivers.filter(({ score }) => score === best);
};
