import { moduleFileName } from "./notation.ts";

// The config key `definitions` becomes a module that has no file of its own, so reports cite the config file.

/** The module that extends the spec with the definitions of the config file. */
export const DEFINITIONS_MODULE = "ConfigDefinitions";

/** Where the lines of that module are in the config file. */
export interface DefinitionsPlace {
  readonly file: string;
  /** The lines that the config file contains, by their number in the module. */
  readonly lines: Readonly<Record<number, { readonly line: number; readonly hasSameColumns: boolean }>>;
  /** The line that stands for all others, such as that of the key. */
  readonly defaultLine: number | undefined;
}

export const configLineOf = ({ lines, defaultLine }: DefinitionsPlace, line: number): number | undefined =>
  lines[line]?.line ?? defaultLine;

/** A location in a report names only its module, so the places of all loaded definitions are kept here. */
const places = new Map<string, DefinitionsPlace>();

export const registerDefinitions = (place: DefinitionsPlace): void => {
  places.set(JSON.stringify(place), place);
};

/** Formats a location as `Queue.tla:10:14`. One in `definitions` gets no column, which escapes may have changed. */
export const formatModulePlace = (module: string, line: number, column?: number): string =>
  module === DEFINITIONS_MODULE
    ? formatDefinitionsLine(line, [...places.values()])
    : [moduleFileName(module), line, column ?? []].flat().join(":");

/** Cites a place only if all definitions that may be meant agree on it. */
export const formatDefinitionsLine = (line: number, candidates: readonly DefinitionsPlace[]): string => {
  const texts = candidates.map((place) =>
    [place.file.replace(/^.*[\\/]/, ""), configLineOf(place, line) ?? []].flat().join(":"),
  );
  const [text, ...others] = new Set(texts);
  return text === undefined || others.length > 0 ? "definitions in the config file" : text;
};
