import path from "node:path";
import { distinctProblems, type Problem } from "../../traces/problem.ts";
import { missingModuleFix } from "./advice.ts";
import { findLocation } from "./messages.ts";

/**
 * Parses the free-form error output of SANY, the TLA+ parser, into problems with locations. Warnings are
 * ignored. The codes are SPC032 (syntax), SPC033 (lexical), SPC034 (semantic: undefined, defined twice, wrong
 * level), SPC035 (missing module), SPC036 (file and module names differ) and SPC037 (any other fatal error).
 */
export const sanyProblems = (text: string): readonly Problem[] => {
  const lines = text.split(/\r?\n/);
  const files = moduleFiles(lines);
  const syntaxProblems = [...parseErrors(lines), ...lexicalErrors(lines)];
  const entries = [...entriesOf(lines, "Errors"), ...entriesOf(lines, "Abort messages")];
  const listedProblems = entries.map((entry) => listedProblem(entry, files));
  const specificProblems = [...syntaxProblems, ...listedProblems.filter(({ code }) => code !== GENERIC_CODE)];
  return distinctProblems(
    specificProblems.length > 0 ? specificProblems : [...listedProblems, ...otherFailure(lines)],
  );
};

const GENERIC_CODE = "SPC037";
const PARSING_FILE = /^Parsing file (.+)$/;

/**
 * Maps module names to files. SANY's locations contain only module names, and it prints file names only when
 * it opens the files.
 */
const moduleFiles = (lines: readonly string[]): ReadonlyMap<string, string> =>
  new Map(
    lines.flatMap((line) => {
      const file = PARSING_FILE.exec(line)?.[1];
      return file === undefined ? [] : [[path.basename(file, ".tla"), file] as const];
    }),
  );

/**
 * Finds each line that begins with `start`. Returns the line, the lines after it up to one that matches
 * `end`, and the file that SANY opened last.
 */
const findSections = (lines: readonly string[], start: string, end?: RegExp) =>
  lines.flatMap((line, index) => {
    if (!line.startsWith(start)) return [];
    const rest = lines.slice(index + 1);
    const length = rest.findIndex((text) => end?.test(text));
    const file = PARSING_FILE.exec(
      lines.slice(0, index).findLast((text) => PARSING_FILE.test(text)) ?? "",
    )?.[1];
    return [{ line, body: length < 0 ? rest : rest.slice(0, length), file }];
  });

/**
 * Parses syntax errors, which consist of `***Parse Error***`, the message, and then an empty line or the
 * parser's stack.
 */
const parseErrors = (lines: readonly string[]): readonly Problem[] =>
  findSections(lines, "***Parse Error***", /^(?:Residual stack trace|Fatal errors)/).map(({ body, file }) => {
    const message = joinMessageLines(body);
    const repair = "Look for a missing bracket, operand or keyword just before this position.";
    return { code: "SPC032", message, file, ...parsePosition(message), repair };
  });

const MAX_LATIN1_CODE = 0xff;

export const NON_LATIN1_FIX =
  "This version of TLC cannot read many characters outside Latin-1, even in strings: use ASCII instead.";

const lexicalErrors = (lines: readonly string[]): readonly Problem[] =>
  findSections(lines, "Lexical error at ").map(({ line, file }) => {
    const isNonLatin1 = Number(/Encountered: ".*?" \((\d+)\)/.exec(line)?.[1]) > MAX_LATIN1_CODE;
    const repair = "Look for a character that is not valid in TLA+, or a string without its closing quote.";
    const problem = {
      code: "SPC033",
      message: joinMessageLines([line]),
      file,
      ...parsePosition(line),
      repair,
    };
    return isNonLatin1 ? { ...problem, repair: NON_LATIN1_FIX } : problem;
  });

/** Extracts the position from a parse error, which contains either `line 4, column 14` or a full location. */
const parsePosition = (text: string): Pick<Problem, "line" | "column"> => {
  const [, line, column] = /\bline (\d+), col(?:umn)? (\d+)/.exec(text) ?? [];
  return line === undefined || column === undefined ? {} : { line: Number(line), column: Number(column) };
};

/**
 * Returns the entries after a heading such as `*** Errors: 4`. Each has a location, an empty line and the
 * message, and two empty lines separate entries.
 */
const entriesOf = (lines: readonly string[], title: string): readonly string[] =>
  findSections(lines, `*** ${title}: `, SECTION_ENDS)
    .flatMap(({ body }) => body.join("\n").split(/\n{3,}/))
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "");

const SECTION_ENDS =
  /^(?:\*\*\* |Semantic processing|Parsing file|Fatal errors|Exception in thread|\tat |failed for )/;

const listedProblem = (entry: string, files: ReadonlyMap<string, string>): Problem => {
  const [first = "", ...rest] = entry.split("\n");
  const location = findLocation(first);
  const message = joinMessageLines(rest) || first;
  if (location === undefined) return { ...unlocatedProblem(message), file: fileNamedIn(message, files) };
  const file = files.get(location.module) ?? `${location.module}.tla`;
  const { line, column } = location;
  return { code: "SPC034", message, file, line, column, repair: "Correct the expression at this position." };
};

/**
 * Returns the file that a message refers to, as in
 * `Cannot find source file for module X imported in module Y` or `File name 'Y' does not match ...`.
 */
const fileNamedIn = (message: string, files: ReadonlyMap<string, string>): string | undefined => {
  const [, importer, misnamedModule] = /imported in module (\w+)|^File name '([^']+)'/.exec(message) ?? [];
  return files.get(importer ?? misnamedModule ?? "");
};

const unlocatedProblem = (message: string): Problem => {
  if (message.startsWith("Cannot find source file")) {
    const repair = missingModuleFix(/ for module (\w+)/.exec(message)?.[1] ?? "");
    return { code: "SPC035", message, repair };
  }
  if (message.includes("does not match the name")) {
    return { code: "SPC036", message, repair: "Name the file after its module." };
  }
  return {
    code: GENERIC_CODE,
    message,
    repair: "See tlc.out in the run directory for the full output of SANY.",
  };
};

/** Reports that SANY failed without a list of errors, for example on an empty file. */
const otherFailure = (lines: readonly string[]): readonly Problem[] => {
  const [fatal] = findSections(lines, "Fatal errors while parsing");
  if (fatal === undefined) return [];
  const repair = "Check that the file is a TLA+ module: ---- MODULE Name ---- to ====.";
  const message = `this file cannot be parsed as TLA+: ${joinMessageLines(fatal.body.slice(0, 3))}`;
  return [{ code: GENERIC_CODE, message, file: fatal.file, repair }];
};

/** Extracts SANY's warnings, which report that the checksums of a PlusCal translation no longer match. */
export const sanyWarnings = (text: string): readonly string[] =>
  [
    ...text.matchAll(/^(?:!! WARNING: )?((?:Both the|The) (?:PlusCal algorithm|TLA\+ translation) .+)$/gm),
  ].map(([, warning = ""]) => warning.trim());

/** Joins the lines of a message into one, collapsing whitespace. */
export const joinMessageLines = (lines: readonly string[]): string =>
  lines.join(" ").replace(/\s+/g, " ").trim();
