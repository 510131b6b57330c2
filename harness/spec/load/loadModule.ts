import path from "node:path";
import { pathToFileURL } from "node:url";
import type * as jiti from "jiti";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { provideOwnPackage } from "./provideOwnPackage.ts";
import { readInput } from "./readInput.ts";
import { cacheDirectory, errorCode } from "../../common/files.ts";
import { importModule } from "../../common/importModule.ts";
import { trustedFiles } from "../../common/searchUpwards.ts";
import { firstLine, errorToString } from "../../common/text.ts";
import { awaitUserCode } from "../../tlc/signalWatchdog.ts";
import { loadCopy } from "./moduleCopy.ts";
import { userCode } from "./userCode.ts";

/** Describes the role of a user's JavaScript module, for error messages. */
export interface ModuleKind {
  /** The problem code for any error with the module. */
  readonly code: string;
  /** The suggested fix, which describes what the module should look like. */
  readonly repair: string;
  /** Set to execute the module and everything that it imports again, even if they are loaded. */
  readonly isCopy?: boolean;
}

const MAX_BYTES = 1024 * 1024;

/** The time limit for loading. It is generous because the module may connect to a service while it loads. */
const LOAD_TIMEOUT_MS = 30_000;

/** Loads and executes a JavaScript or TypeScript module, and returns its default export. */
export const loadModule = async (
  file: string,
  kind: ModuleKind,
  limitMs = LOAD_TIMEOUT_MS,
): Promise<Result<unknown>> => {
  const { code, repair } = kind;
  const input = { code, repair, noun: "file", maxBytes: MAX_BYTES, isModule: true };
  const source = await readInput(file, input);
  if (!source.ok) return source;
  try {
    userCode.hasRun = true;
    provideOwnPackage(file, source.value);
    const load = (query = ""): Promise<unknown> =>
      withTimeLimit(limitMs, awaitUserCode(importFile(path.resolve(file), query)));
    const namespace = await (kind.isCopy === true ? loadCopy(load) : load());
    const hasDefaultExport = typeof namespace === "object" && namespace !== null && "default" in namespace;
    return hasDefaultExport
      ? success(namespace.default)
      : failure({ code, file, message: "the module has no default export", repair });
  } catch (error) {
    const message = `the module cannot be loaded: ${firstLine(errorToString(error))}`;
    return failure({ code, file, message, repair: suggestFix(error, kind) });
  }
};

const importFile = async (file: string, query: string): Promise<unknown> => {
  if (/\.[cm]?ts$/.test(file)) return importTypeScript(file);
  try {
    return await importModule(pathToFileURL(file).href + query);
  } catch (error) {
    if (isTypeScriptImportError(error)) return importTypeScript(file);
    throw error;
  }
};

/**
 * Imports a TypeScript module with jiti. Node's built-in support rejects enums, parameter properties,
 * `./lock.js` as a name for lock.ts, imports without an extension and the path aliases of a tsconfig.json.
 * All of these are common in code written for a compiler or a bundler.
 */
const importTypeScript = async (file: string): Promise<unknown> => {
  const { createJiti } = (await importModule("jiti")) as typeof jiti;
  // By default, jiti runs what it finds in /tmp/jiti, and follows the aliases of any tsconfig.json in a parent.
  const fsCache = path.join(cacheDirectory(process.env), "jiti");
  const [tsconfig] = trustedFiles(path.dirname(file), ["tsconfig.json"]);
  const load = (tsconfigPaths: string | false): Promise<unknown> =>
    createJiti(pathToFileURL(file).href, { tsconfigPaths, fsCache }).import(file);
  try {
    return await load(tsconfig ?? false);
  } catch (error) {
    // A tsconfig.json may extend the tsconfig of a package that is not installed.
    if (/tsconfig.*\bnot found/.test(errorToString(error))) return load(false);
    throw error;
  }
};

/**
 * Returns whether a JavaScript module failed to link because it imports TypeScript. In that case none of its
 * code has run.
 */
const isTypeScriptImportError = (error: unknown): boolean => {
  if (!(error instanceof Error)) return false;
  const code = errorCode(error) ?? (error instanceof SyntaxError ? error.name : "");
  return /^(?:ERR_|SyntaxError)/.test(code) && /TYPESCRIPT|\.[cm]?ts\b/.test(`${code} ${error.message}`);
};

const suggestFix = (error: unknown, { repair }: ModuleKind): string => {
  const code = errorCode(error);
  if (code === "ERR_UNKNOWN_FILE_EXTENSION") return "Rename the module to end in .mjs or .js.";
  if (code === "ERR_MODULE_NOT_FOUND" || code === "MODULE_NOT_FOUND")
    return "Fix the import, or install the package: Node resolves packages from the module's directory and its parents.";
  return error instanceof SyntaxError
    ? "Fix the module: node --check shows the location of the syntax error."
    : repair;
};

/** Rejects if loading exceeds the time limit, or can never finish. Only a signal ends a synchronous loop. */
const withTimeLimit = async <T>(limitMs: number, loading: Promise<T>): Promise<T> => {
  const startTime = performance.now();
  let stop: () => void = () => undefined;
  const timeout = new Promise<void>((resolve) => (stop = resolve)).then(() => {
    if (performance.now() - startTime < limitMs) throw new Error("it awaits a promise that never settles");
    throw new Error(`it did not finish loading within ${limitMs / 1000} s`);
  });
  const timer = setTimeout(stop, limitMs + 100).unref();
  // `beforeExit` means that the event loop is empty, so the promise can never settle.
  process.once("beforeExit", stop);
  try {
    return await Promise.race([loading, timeout]);
  } finally {
    clearTimeout(timer);
    process.off("beforeExit", stop);
  }
};
