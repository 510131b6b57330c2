import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import path from "node:path";
import { fileSize, tryOrNull } from "../../files.ts";
import type { SpawnOptions } from "../../replay/driverFile/spawnGuarded.ts";
import { findReferencedFiles, isFile, pythonModuleFiles } from "../watch/referencedFiles.ts";

// If the only late records of a log are lost, nothing in the log shows that a lost step may precede the lines above
// the gap. Only the converter knows. Unless `lateEvents` declares it, a converter is taken to set no `late` only if all
// its code can be read, and neither names that field nor computes the name of a field. A false alarm costs a
// divergence before a gap, which becomes inconclusive. A converter that copies the fields of a record unseen is
// covered by the rule for traces: a program that writes `late` writes it in every line.

/** Matches `late` as a field, a variable or a quoted name. */
const LATE_FIELD = /\blate\b["'`]?\s*[:=,}\])]|\.late\b|["'`]late\b/i;

const JAVASCRIPT = /\.[cm]?[jt]sx?$|^#!.*\b(?:node|tsx|bun|deno)\b/;
const PYTHON = /\.py$|^#!.*\bpython/;

/** Match a computed key in an assignment, in a JavaScript literal, and in a call that builds or changes an object. */
const COMPUTED_KEYS = [
  /[\w)\]]\[(?!["']\w*["']\]|\d*\])[^\n=]{1,200}\]\s*(?:\?\?|\|\|)?=(?![=>])/,
  /[{,]\s*\[[^\n]{1,200}\]\s*:/,
  /\.\.\.Object\.fromEntries|\b(?:fromEntries|dict)\(\s*(?:\[|zip)|\b(?:defineProperty|Reflect|setdefault|setattr)\b/,
];

/** Matches a key of a Python dictionary that is not a plain string. */
const COMPUTED_PYTHON_KEY = /[{,]\s*(?!["']\w*["']\s*:)[^\s{},:][^\n{},:]{0,200}:[^\n]{0,200}(?:,|\s*\})/;

/** Matches code that loads or runs other code in a way that cannot be followed. */
const DYNAMIC_CODE =
  /\b(?:import|require)\s*\((?!\s*["'][^"'\n]*["']\s*\))|(?<!\.)\b(?:eval|exec|Function|createRequire|__import__)\s*\(/;

/** The built-in modules of Node that run other code, and those of Python that convert text and do not. */
const NODE_RUNNERS = /^(?:node:)?(?:child_process|vm|worker_threads|module|wasi)$/;
const PLAIN_PYTHON_MODULES = new Set(
  "__future__ base64 collections csv dataclasses datetime decimal enum fractions functools hashlib io itertools json math re shlex string sys time typing uuid".split(
    " ",
  ),
);

const MAX_SOURCE_BYTES = 1024 * 1024;

/** Returns the text of a source file, or undefined for anything else, such as an executable. */
const readSource = (file: string): string | undefined => {
  const text = fileSize(file) > MAX_SOURCE_BYTES ? null : tryOrNull(() => readFileSync(file, "utf8"));
  return text === null || text.includes("\0") ? undefined : text;
};

const isWrittenIn = (language: RegExp, file: string): boolean =>
  language.test(file) || language.test(readSource(file)?.split("\n", 1)[0] ?? "");

/** Blanks the literals of an event's values, in which a computed key is no field of the event. */
const withoutValues = (text: string): string => {
  let depth = 0;
  return text.replace(/\b(?:state|args|before)["']?\s*:\s*\{|[^]/g, (token) => {
    const wasInside = depth > 0;
    if (token.endsWith("{") && (wasInside || token !== "{")) depth += 1;
    else if (token === "}" && wasInside) depth -= 1;
    return wasInside && depth > 0 ? "" : token;
  });
};

const importsUnreadJavaScript = (text: string): boolean =>
  [
    ...text
      .replace(/\bimport type\b[^"']*/g, "")
      .matchAll(/\b(?:from|import|require)[\s(]*["']([^"'\s]+)["']/g),
  ].some(([, name = ""]) =>
    isBuiltin(name)
      ? NODE_RUNNERS.test(name)
      : !/^(?:\.|tla-conformance(?:\/|$))/.test(name) || name.includes("node_modules"),
  );

const importsUnreadPython = (text: string, file: string): boolean =>
  [...text.matchAll(/^[ \t]*(?:from[ \t]+([\w.]+)[ \t]+import|import[ \t]+([\w., \t]+))/gm)]
    .flatMap(
      ([, from, names = ""]) => from ?? names.split(",").map((name) => name.trim().split(/\s/)[0] ?? ""),
    )
    .some(
      (name) =>
        !name.startsWith(".") &&
        !PLAIN_PYTHON_MODULES.has(name.split(".")[0] ?? "") &&
        !pythonModuleFiles(path.dirname(file), name).some(isFile),
    );

const codeMaySetLate = (file: string): boolean => {
  const text = readSource(file);
  if (text === undefined || LATE_FIELD.test(text) || DYNAMIC_CODE.test(text)) return true;
  const code = withoutValues(text);
  return (
    COMPUTED_KEYS.some((pattern) => pattern.test(code)) ||
    (isWrittenIn(PYTHON, file)
      ? COMPUTED_PYTHON_KEY.test(code) || importsUnreadPython(text, file)
      : importsUnreadJavaScript(text))
  );
};

const isCode = (file: string): boolean => isWrittenIn(JAVASCRIPT, file) || isWrittenIn(PYTHON, file);

/** A table of fields may be in a JSON file. */
const filesMaySetLate = (files: readonly string[]): boolean =>
  files.some((file) =>
    isCode(file) ? codeMaySetLate(file) : file.endsWith(".json") && LATE_FIELD.test(readSource(file) ?? ""),
  );

/** Returns whether the functions of a config file, or the code that it imports, may set `late`. */
export const configMaySetLate = (configFile: string, functions: readonly unknown[]): boolean =>
  functions.some((callback) => LATE_FIELD.test(String(callback))) ||
  filesMaySetLate(findReferencedFiles([configFile], path.dirname(configFile)));

/** Matches the commands that do nothing but run the script that is their first argument. */
const INTERPRETER = /^(?:\{python\}|python[\d.]*|py|node|tsx|bun)(?:\.exe)?$/;

/** Returns whether a converter program may set `late`. Only scripts in JavaScript and Python can be read. */
export const programMaySetLate = ({ command, directory }: SpawnOptions): boolean => {
  const [program = "", ...args] = command;
  const script = INTERPRETER.test(path.basename(program)) ? args.find((word) => word !== "-u") : program;
  const file = path.resolve(directory, script ?? "");
  const named = args.map((word) => path.resolve(directory, word));
  return (
    !isFile(file) ||
    !isCode(file) ||
    command.some((word) => LATE_FIELD.test(word)) ||
    named.some((other) => isFile(other) && LATE_FIELD.test(readSource(other) ?? "")) ||
    filesMaySetLate(findReferencedFiles([file, ...named], directory))
  );
};
