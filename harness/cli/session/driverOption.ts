import { existsSync } from "node:fs";
import path from "node:path";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { isRegularFile } from "../../common/files.ts";
import type { DriverReference } from "../config/project.ts";
import { usageProblem } from "./options.ts";

/**
 * Parses the value of `--driver`, which is the path of a JavaScript or TypeScript module, or a command. Fails
 * with USE012 if a quote is not closed.
 */
export const parseDriverOption = (
  text: string,
  platform = process.platform,
  isFile = isRegularFile,
): Result<DriverReference> => {
  // A misspelled module in a directory with spaces is not a command.
  if (MODULE_NAME.test(text) && !/[\s"']/.test(path.basename(text)) && existsSync(path.dirname(text)))
    return success(text);
  const isWindows = platform === "win32";
  const extensions = isWindows ? ["", ".exe", ".cmd", ".bat"] : [""];
  const program = findLeadingPath(text, (name) => extensions.some((extension) => isFile(name + extension)));
  const rest = splitWords(text.slice(program?.length), isWindows ? WINDOWS_TOKEN : POSIX_TOKEN);
  if (rest === null)
    return failure(usageProblem("USE012", `--driver has an unclosed quote: ${text}`, "Close the quote."));
  const command = program === undefined ? rest : [program, ...rest];
  const [first = text] = command;
  const isModule = command.length === 0 || (command.length === 1 && MODULE_NAME.test(first));
  return success(isModule ? first : { command, directory: process.cwd() });
};

const MODULE_NAME = /\.[cm]?[jt]s$/;

/**
 * Returns the longest sequence of leading words that names a file. Such a path needs no second pair of quotes,
 * as in `--driver "C:\Program Files\model.exe"`.
 */
const findLeadingPath = (text: string, exists: (file: string) => boolean): string | undefined =>
  [...text.matchAll(/\s+|$/g)].map(({ index }) => text.slice(0, index)).findLast(exists);

/** Matches quoted text, an escaped character or any other character. On Windows, a backslash is part of a path. */
const POSIX_TOKEN = /'(?<literal>[^']*)'|"(?<escaped>(?:\\.|[^"\\])*)"|\\(?<character>[\s"'\\])|./gs;
const WINDOWS_TOKEN = /(["'])(?<literal>.*?)\1|./gs;

/**
 * Splits a command into words, or returns null if a quote is not closed. A lone apostrophe after a letter is an
 * ordinary character, as in `/home/o'brien`.
 */
const splitWords = (text: string, tokenPattern: RegExp): readonly string[] | null => {
  const words: string[] = [];
  let word: string | null = null;
  for (const { 0: token, groups = {} } of text.matchAll(tokenPattern)) {
    if (token === '"' || (token === "'" && !/\p{L}$/u.test(word ?? ""))) return null;
    if (token.trim() === "") {
      if (word !== null) words.push(word);
      word = null;
      continue;
    }
    const { literal, escaped, character } = groups;
    word = (word ?? "") + (literal ?? escaped?.replaceAll(/\\(["\\])/g, "$1") ?? character ?? token);
  }
  return word === null ? words : [...words, word];
};
