import { readFile } from "node:fs/promises";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { moduleCode } from "../../tlc/comments.ts";

/** The value of the config key `definitions`, and the config file. */
export interface ConfigDefinitions {
  readonly text: string;
  readonly file: string;
}

/** The module that extends the spec with the definitions of the config file. */
export const DEFINITIONS_MODULE = "ConfigDefinitions";

const MAX_CHARACTERS = 1_000_000;
const EXTENDS = /^[ \t]*EXTENDS\s+(\w+(?:\s*,\s*\w+)*)/m;

/** Returns the text of the module. As far as possible, each line has its number in the config file. */
export const definitionsModuleText = async (
  { text, file }: ConfigDefinitions,
  root: string,
): Promise<Result<string>> => {
  const reject = (reason: string): Result<string> =>
    failure({
      code: "CFG067",
      file,
      message: `definitions in the config file ${reason}`,
      repair: "Move it to a module that extends the spec, and use that module as the spec.",
    });
  if (text.length > MAX_CHARACTERS) return reject(`has more than ${MAX_CHARACTERS} characters`);
  const body = text.replace(/^\s*\n/, "");
  const line = firstLineOf(body, await readFile(file, "utf8").catch(() => ""));
  const header = `---- MODULE ${DEFINITIONS_MODULE} ---- EXTENDS ${root}`;
  const code = moduleCode(`${header}\n${body}\n====`).replaceAll(/"(?:[^"\\\n]|\\.)*"/g, "");
  const declaration = /\bVARIABLES?\b/.exec(code)?.[0] ?? /^[ \t]*(====|-{4,} *MODULE)/m.exec(body)?.[1];
  if (declaration !== undefined) return reject(`cannot contain ${declaration}`);
  // A leading EXTENDS continues the list in the header.
  return success(`${header}${"\n".repeat(Math.max(1, line - 1))}${body.replace(EXTENDS, ", $1")}\n====\n`);
};

/** Searches for the start of the text, up to the first character that the config file may have escaped. */
const firstLineOf = (text: string, config: string): number => {
  const start = config.indexOf(/[^\s\\"'`][^\\"'`\r\n]*/.exec(text)?.[0] ?? "definitions");
  return config.slice(0, Math.max(0, start < 0 ? config.indexOf("definitions") : start)).split("\n").length;
};

/** Quotes the faulty line of the module, because escapes may have changed both its text and its position. */
export const quoteDefinition = (problem: Problem, moduleText: string): Problem => {
  const line = moduleText.split("\n")[(problem.line ?? 0) - 1]?.trim();
  const place = line === undefined || /^(?:====|----)/.test(line) ? "" : `, at \`${line.slice(0, 200)}\``;
  const hint = moduleText.includes("\\")
    ? ""
    : " In JavaScript, write the text as String.raw`...`, which keeps backslashes.";
  return {
    ...problem,
    column: undefined,
    message: `in definitions${place}: ${problem.message}`,
    repair: `${problem.repair ?? "Correct the definition."}${hint}`,
  };
};
