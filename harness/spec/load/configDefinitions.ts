import { readFile } from "node:fs/promises";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { configLineOf, DEFINITIONS_MODULE, type DefinitionsPlace } from "../../common/definitionsPlace.ts";
import { moduleCode } from "../../tlc/comments.ts";

/** The value of the config key `definitions`, and the config file. */
export interface ConfigDefinitions {
  readonly text: string;
  readonly file: string;
}

interface DefinitionsModule {
  readonly text: string;
  readonly place: DefinitionsPlace;
}

const MAX_CHARACTERS = 1_000_000;
/** Matches a line with the key, also in shorthand, but not an import or a comment. */
const KEY = /^(?!\s*(?:import\b|const \{|\/[/*]|\*))(?:.*[{,])?\s*["']?definitions["']?\s*(?:[:,}]|$)/;
const EXTENDS = /^[ \t]*EXTENDS\s+(\w+(?:\s*,\s*\w+)*)/m;

/** Creates the module. As far as possible, each line has its number in the config file. */
export const createDefinitionsModule = async (
  { text, file }: ConfigDefinitions,
  root: string,
): Promise<Result<DefinitionsModule>> => {
  const reject = (reason: string): Result<never> =>
    failure({
      code: "CFG067",
      file,
      message: `definitions in the config file ${reason}`,
      repair: "Move it to a module that extends the spec, and use that module as the spec.",
    });
  if (text.length > MAX_CHARACTERS) return reject(`has more than ${MAX_CHARACTERS} characters`);
  const body = text.replace(/^\s*\n/, "");
  const config = await readFile(file, "utf8").catch(() => "");
  const line = Math.max(2, firstLineOf(body, config));
  const header = `---- MODULE ${DEFINITIONS_MODULE} ---- EXTENDS ${root}`;
  const code = moduleCode(`${header}\n${body}\n====`).replaceAll(/"(?:[^"\\\n]|\\.)*"/g, "");
  const declaration = /\bVARIABLES?\b/.exec(code)?.[0] ?? /^[ \t]*(====|-{4,} *MODULE)/m.exec(body)?.[1];
  if (declaration !== undefined) return reject(`cannot contain ${declaration}`);
  // A leading EXTENDS continues the list in the header.
  return success({
    text: `${header}${"\n".repeat(line - 1)}${body.replace(EXTENDS, (list) => list.replace(/^\s*EXTENDS[ \t]*/, ", "))}\n====\n`,
    place: { file, ...findLines(body, line, config) },
  });
};

/** Finds the text in the config file. Imported or computed text is not there, and JSON has it on one line. */
const findLines = (body: string, moduleLine: number, config: string): Omit<DefinitionsPlace, "file"> => {
  const unescaped = (text: string): string => text.replaceAll(/[\\\r]/g, "");
  const configLines = config.split(/\r?\n/);
  const [before = "", ...after] = unescaped(config).split(unescaped(body).trim());
  if (after.length === 0) {
    const keys = configLines.flatMap((text, index) => (KEY.test(text) ? index + 1 : []));
    return { lines: {}, defaultLine: keys.length === 1 ? keys[0] : undefined };
  }
  const start = before.split("\n").length;
  const lines = body
    .trimEnd()
    .split(/\r?\n/)
    .map((text, index) => {
      const hasSameColumns = configLines[start + index - 1]?.startsWith(text) === true;
      return [moduleLine + index, { line: start + index, hasSameColumns }] as const;
    });
  return { lines: Object.fromEntries(lines), defaultLine: start };
};

/** Searches for the start of the text, up to the first character that the config file may have escaped. */
const firstLineOf = (text: string, config: string): number => {
  const start = config.indexOf(/[^\s\\"'`][^\\"'`\r\n]*/.exec(text)?.[0] ?? "definitions");
  return config.slice(0, Math.max(0, start < 0 ? config.indexOf("definitions") : start)).split("\n").length;
};

/** Quotes the faulty line of the module, because escapes may have changed both its text and its position. */
export const quoteDefinition = (problem: Problem, moduleText: string, origin: DefinitionsPlace): Problem => {
  const line = moduleText.split("\n")[(problem.line ?? 0) - 1]?.trim();
  const place = line === undefined || /^(?:====|----)/.test(line) ? "" : `, at \`${line.slice(0, 200)}\``;
  const hint = moduleText.includes("\\")
    ? ""
    : " In JavaScript, write the text as String.raw`...`, which keeps backslashes.";
  return {
    ...problem,
    file: origin.file,
    line: problem.line && configLineOf(origin, problem.line),
    column: undefined,
    message: `in definitions${place}: ${problem.message}`,
    repair: `${problem.repair ?? "Correct the definition."}${hint}`,
  };
};
