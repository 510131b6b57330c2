import { readdirSync } from "node:fs";
import path from "node:path";
import { closeName, type Problem } from "../../../traces/problem.ts";
import { tryOrNull } from "../../common/files.ts";
import { isWellKnownModule } from "../../tlc/advice.ts";
import { moduleCode } from "../../tlc/comments.ts";
import type { SpecModules } from "./modules.ts";
import type { Cfg } from "./cfg.ts";

/** Adds the fix for a common mistake in a module, which SANY only locates. */
export const withSanyFix = (problem: Problem, { byName, quint }: SpecModules): Problem => {
  const findFix = FIXES[problem.code];
  const module = [...byName.values()].find(({ file }) => file === problem.file);
  if (findFix === undefined || module === undefined || quint !== undefined) return problem;
  return { ...problem, ...findFix(problem, moduleCode(module.bytes.toString()).split("\n")) };
};

/** `lines` are those of the module, with blanks in place of comments. */
type FindFix = (problem: Problem, lines: readonly string[]) => Partial<Problem> | undefined;

const UNEXPECTED_TOKEN =
  /^(?:Was expecting "(.*)" )?Encountered "(.*)" at line \d+, column \d+(?: and token ".*")?$/;

const TOKEN_NAMES: ReadonlyMap<string, string> = new Map([
  ["<EOF>", "end of the file"],
  ["Beginning of definition", "start of a definition"],
]);

/** Omits the position, and the expectation that SANY has after any complete definition. */
const describeParseError = (text: string): string => {
  const [, expected, found] = UNEXPECTED_TOKEN.exec(text) ?? [];
  if (found === undefined) return text;
  const expectation = expected === undefined || expected.startsWith("====") ? "" : `, expected ${expected}`;
  return `syntax error: unexpected ${TOKEN_NAMES.get(found) ?? `"${found}"`}${expectation}`;
};

const fixSyntax: FindFix = (problem, lines) => ({
  message: describeParseError(problem.message),
  ...findSyntaxFix(problem, lines),
});

const findSyntaxFix: FindFix = ({ line = 0, column = 1 }, lines) => {
  const text = lines[line - 1] ?? "";
  const before = text.slice(0, column + 1);
  if (/^\s*\w+\s*(?:\([^()]*\))?\s*=(?![=<>|])/.test(text) && text.slice(0, column - 1).trim() === "")
    return { repair: "If this line starts a definition, replace = with ==." };
  if (/!=\s*\S{0,2}$/.test(before)) return { repair: "Replace != with /=." };
  return lines.some((other) => other.includes("===="))
    ? undefined
    : { repair: "End the module with this line: ====" };
};

const STANDARD_OPERATORS: Readonly<Record<string, string>> = {
  Naturals: "Nat + - * ^ < > <= =< >= % .. \\div \\leq \\geq",
  Integers: "Int -.",
  Sequences: "Seq Len Append Head Tail SubSeq SelectSeq \\o",
  FiniteSets: "Cardinality IsFiniteSet",
  TLC: "Print PrintT Assert Permutations SortSeq ToString :> @@",
};

const fixUnknownName: FindFix = ({ message, line = 0 }, lines) => {
  const name = /^(?:Unknown operator:|Could.* symbol) [`'](\S+)'\.$/.exec(message)?.[1];
  if (name === undefined) return undefined;
  const described = { message: `${name} is not defined` };
  const [standard] =
    Object.entries(STANDARD_OPERATORS).find(([, all]) => all.split(" ").includes(name)) ?? [];
  const earlier = declaredNames(lines.slice(0, line));
  // Such a name is in a LET that has ended, or its own definition uses it.
  if (earlier.includes(name)) return described;
  if (declaredNames(lines.slice(line)).includes(name))
    return { ...described, repair: `Move the definition of ${name} above its first use.` };
  if (standard !== undefined) {
    const repair = lines.some((text) => /\bEXTENDS\b/.test(text))
      ? `Add ${standard} to the list after EXTENDS.`
      : `Add EXTENDS ${standard} below the first line of the module. Several modules share one EXTENDS.`;
    return { ...described, repair };
  }
  const similar = closeName(name, earlier);
  const repair = similar === undefined ? `Define ${name} above its first use.` : `Did you mean ${similar}?`;
  return { ...described, repair };
};

const DECLARATION = /(\w+)\s*(?:\([^()]*\)\s*)?==(?!=)|\b(?:VARIABLE|CONSTANT)S?\s+(\w+(?:\s*,\s*\w+)*)/g;

const declaredNames = (lines: readonly string[]): readonly string[] =>
  [...lines.join("\n").matchAll(DECLARATION)].flatMap(([, name, list = ""]) => name ?? list.split(/\s*,\s*/));

const fixMissingModule: FindFix = ({ message, file = "" }, lines) => {
  const name = / for module (\w+)/.exec(message)?.[1];
  if (name === undefined) return undefined;
  const code = lines.join("\n");
  const mention = new RegExp(`\\b(?:EXTENDS\\s+(?:\\w+\\s*,\\s*)*|INSTANCE\\s+)${name}\\b`).exec(code);
  const neighbours = (tryOrNull(() => readdirSync(path.dirname(file))) ?? [])
    .filter((other) => other.endsWith(".tla") && other !== path.basename(file))
    .map((other) => path.basename(other, ".tla"));
  const known = [...Object.keys(STANDARD_OPERATORS), ...neighbours].filter((other) => other !== name);
  const similar = isWellKnownModule(name) ? undefined : closeName(name, known, 2);
  return {
    message: `the module ${name} cannot be found`,
    ...(mention && { line: code.slice(0, mention.index + mention[0].length).split("\n").length }),
    ...(similar !== undefined && { repair: `Did you mean ${similar}?` }),
  };
};

/** Locates a name of the cfg that plain TLC has not found in the spec, and suggests a similar one. */
export const withCfgNameFix = (problem: Problem, cfg: Cfg, { byName, quint }: SpecModules): Problem => {
  const name = / (\w+) specified in the configuration file is not defined/.exec(problem.message)?.[1];
  if (problem.code !== "CFG011" || name === undefined || quint !== undefined) return problem;
  const lines = [...byName.values()].map(({ bytes }) => moduleCode(bytes.toString()));
  const similar = closeName(
    name,
    declaredNames(lines).filter((other) => other !== name),
  );
  return {
    ...problem,
    line: cfg.positions.get(name)?.line,
    message: `the cfg names ${name}, which the spec does not define`,
    repair: similar === undefined ? `Define ${name} in the spec.` : `Did you mean ${similar}?`,
  };
};

const FIXES: Readonly<Partial<Record<string, FindFix>>> = {
  SPC032: fixSyntax,
  SPC034: fixUnknownName,
  SPC035: fixMissingModule,
};
