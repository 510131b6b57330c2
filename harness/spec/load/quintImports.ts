import path from "node:path";
import { isQuintFile } from "../../quint/origin.ts";

const MAX_FILES = 2000;

/** Matches the end of `import lib.* from "./lib"`. */
const IMPORT_SOURCE = /\bfrom\s*"([^"\n]+)"/g;

/** Matches a string, which is captured, or a comment. */
const STRING_OR_COMMENT = /("[^"]*")|\/\/.*|\/\*[^]*?(?:\*\/|$)/g;

/**
 * Returns the files that a Quint spec imports, transitively and including missing ones, or nothing for a TLA+ spec.
 * It scans the text, so it needs no Quint and also works while the spec has errors.
 */
export const findQuintImports = (
  specFile: string,
  read: (file: string) => string | null,
): readonly string[] => {
  if (!isQuintFile(specFile)) return [];
  const files = new Set([path.resolve(specFile)]);
  // The set grows during iteration.
  for (const file of files) {
    const code = (read(file) ?? "").replace(STRING_OR_COMMENT, "$1 ");
    for (const [, source = ""] of code.matchAll(IMPORT_SOURCE))
      if (files.size < MAX_FILES) files.add(path.join(path.dirname(file), `${source}.qnt`));
  }
  return [...files].slice(1);
};
