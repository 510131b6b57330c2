import { readFileSync, realpathSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { isRegularFile, tryOrNull } from "../../common/files.ts";

// Finds the files that user code imports or reads, by scanning its source text. They cannot be determined at
// run time, because the code may run in another thread or process, or may fail to load.

export const JAVASCRIPT = /\.[cm]?[jt]sx?$/;

/** Matches the source files that are scanned. */
export const SCANNED_SOURCE = /\.(?:[cm]?[jt]sx?|py|sh)$/;

const MAX_FILES = 2000;
const MAX_FILE_BYTES = 1024 * 1024;

/**
 * Returns the entry files and all files that they reference, transitively. `directory` is the working
 * directory of the code. The files in `onlyNamed` count only if they are imported.
 */
export const findReferencedFiles = (
  entryPaths: readonly string[],
  directory: string,
  onlyNamed: readonly string[] = [],
): readonly string[] => {
  const ignored = new Set(onlyNamed.map((file) => path.resolve(file)));
  const entryFiles = entryPaths.map((file) => path.resolve(file)).filter(isRegularFile);
  const files = new Set(entryFiles);
  const roots = [...new Set([directory, ...entryFiles.map((file) => path.dirname(file))])];
  for (const file of files) {
    if (files.size > MAX_FILES) break;
    if (!SCANNED_SOURCE.test(file) && !entryFiles.includes(file)) continue;
    const text =
      tryOrNull(() => (statSync(file).size > MAX_FILE_BYTES ? "" : readFileSync(file, "utf8"))) ?? "";
    for (const candidate of candidatePaths(file, text, roots, ignored))
      if (!candidate.split(path.sep).includes("node_modules") && isRegularFile(candidate))
        files.add(candidate);
  }
  return [...files];
};

const candidatePaths = (
  file: string,
  text: string,
  roots: readonly string[],
  ignored: ReadonlySet<string>,
): readonly string[] => {
  if (text.includes("\0")) return [];
  // Imports are resolved relative to the target of a symbolic link.
  const directories = [...new Set([path.dirname(tryOrNull(() => realpathSync(file)) ?? file), ...roots])];
  const isPython = file.endsWith(".py") || /^#!.*python/.test(text);
  const isShell = file.endsWith(".sh") || /^#!.*sh\b/.test(text);
  const literals = isShell ? [text] : (text.match(/(?<=["'`])[^"'`\n]{1,300}(?=["'`])/g) ?? []);
  // A string may be a whole command or start with a variable, so also consider its parts.
  const names = new Set(
    literals
      .flatMap((literal) => [literal, ...literal.split(/[\s"'=})]+/)])
      .filter((literal) => PATH_LIKE.test(literal)),
  );
  return [
    ...[...names]
      .flatMap((name) => directories.map((directory) => path.join(directory, name)))
      .filter((candidate) => !ignored.has(candidate)),
    ...(JAVASCRIPT.test(file) ? javaScriptImports(file, text) : []),
    ...(isPython ? pythonImports(file, text, directories) : []),
  ];
};

const PATH_LIKE = /\/[\w.-]+$|\.\w+$/;

const IMPORT_SUFFIXES = [
  "",
  ".ts",
  ".tsx",
  ".mts",
  ".cts",
  ".js",
  ".mjs",
  ".cjs",
  ".json",
  "/index.ts",
  "/index.js",
];

const javaScriptImports = (file: string, text: string): readonly string[] =>
  [...text.matchAll(/\b(?:from|import|require)[\s(]*["']([^"'\n]+)["']/g)].flatMap(([, name = ""]) => {
    // TypeScript imports lock.ts as lock.js.
    if (/^[./]/.test(name))
      return IMPORT_SUFFIXES.map((suffix) => path.resolve(file, "..", name.replace(JAVASCRIPT, "") + suffix));
    // A workspace package is a symbolic link that leads out of node_modules.
    const resolved = name.startsWith("tla-conformance")
      ? null
      : tryOrNull(() => createRequire(file).resolve(name));
    return resolved !== null && path.isAbsolute(resolved) ? [resolved] : [];
  });

const pythonImports = (file: string, text: string, directories: readonly string[]): readonly string[] =>
  [...text.matchAll(/^[ \t]*(?:from\s+(\.*)([\w.]*)\s+)?import\s+(\([^)]*|.*)/gm)].flatMap(
    ([, dots = "", from = "", names = ""]) =>
      (dots === "" ? directories : [path.join(file, "../".repeat(dots.length))]).flatMap((directory) =>
        (names.match(/[\w.*]+/g) ?? []).flatMap((name) => pythonModuleFiles(directory, `${from}.${name}`)),
      ),
  );

/** Returns the possible files of a Python module and of its enclosing packages. */
export const pythonModuleFiles = (directory: string, module: string): readonly string[] =>
  module.split(".").flatMap((_, index, parts) => {
    const basePath = path.join(directory, ...parts.slice(0, index + 1));
    return [`${basePath}.py`, path.join(basePath, "__init__.py"), path.join(basePath, "__main__.py")];
  });
