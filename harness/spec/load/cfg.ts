import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { findUnclosedComment, withoutComments } from "../../tlc/comments.ts";
import { unescapeTlaString } from "../values/valueParser.ts";

/**
 * One entry of the CONSTANTS section: `name = value` or `name <- operator`, optionally for one module, as in
 * `name = [Module]value`.
 */
export interface CfgConstant {
  readonly name: string;
  readonly kind: "value" | "operator";
  /** The TLA+ text of the value, or the name of the operator. */
  readonly text: string;
  /**
   * The module in which the definition is overridden, or null for the definition that the root module sees.
   */
  readonly module: string | null;
  readonly line: number;
}

/** A parsed TLC cfg file. Lists are in file order. */
export interface Cfg {
  readonly file: string;
  readonly text: string;
  /** All names and strings in the file, the strings with their escape sequences resolved. */
  readonly names: readonly string[];
  readonly constants: readonly CfgConstant[];
  readonly specification: string | null;
  readonly init: string | null;
  readonly next: string | null;
  readonly invariants: readonly string[];
  readonly properties: readonly string[];
  readonly constraints: readonly string[];
  readonly actionConstraints: readonly string[];
  readonly symmetry: string | null;
  readonly view: string | null;
  readonly postconditions: readonly string[];
  /** The predicates under _POSSIBLE, which must be true in some state or step. */
  readonly possible: readonly string[];
  /** The predicates under _PERIODIC, which end the search with an error if they are false. */
  readonly periodic: readonly string[];
  /** The keywords in the file that TLC 1.7 does not support. */
  readonly newerKeywords: readonly CfgKeyword[];
  /** The position at which each name first occurs in a list. */
  readonly positions: ReadonlyMap<string, CfgPosition>;
  /** The value of CHECK_DEADLOCK, or null if the file does not set it. */
  readonly checkDeadlock: boolean | null;
}

export interface CfgKeyword {
  readonly keyword: string;
  readonly line: number;
}

export interface CfgPosition {
  readonly line: number;
  /**
   * Whether the name is the first token on its line, in which case it may be a keyword of another TLC
   * version.
   */
  readonly startsLine: boolean;
}

/** Parses a TLC cfg file. Syntax errors and duplicate sections are reported as CFG001, with file and line. */
export const parseCfg = (file: string, text: string): Result<Cfg> => {
  const allTokens = tokenizeCfg(text);
  // Plain TLC ignores everything after a semicolon, so some cfg files end with one.
  const tokens = allTokens.at(-1)?.text === ";" ? allTokens.slice(0, -1) : allTokens;
  const unreadable = findUnreadableText(file, text, tokens);
  if (unreadable !== undefined) return failure(unreadable);
  const sections = splitSections(tokens);
  const draft: Draft = { constants: [], lists: new Map(), positions: new Map(), checkDeadlock: null };
  const errors = sections.flatMap((section) => applySection(draft, section) ?? []);
  if (errors.length > 0) return failure(...errors.map((error) => cfgProblem(file, error)));
  const list = (keyword: string): readonly string[] => draft.lists.get(keyword) ?? [];
  const singleName = (keyword: string): string | null => list(keyword)[0] ?? null;
  return success({
    file,
    text,
    names: tokens.flatMap(namesOfToken),
    constants: draft.constants,
    specification: singleName("SPECIFICATION"),
    init: singleName("INIT"),
    next: singleName("NEXT"),
    invariants: list("INVARIANT"),
    properties: list("PROPERTY"),
    constraints: list("CONSTRAINT"),
    actionConstraints: list("ACTION_CONSTRAINT"),
    symmetry: singleName("SYMMETRY"),
    view: singleName("VIEW"),
    postconditions: list("POSTCONDITION"),
    possible: list("_POSSIBLE"),
    periodic: list("_PERIODIC"),
    newerKeywords: sections
      .filter(({ kind }) => NEWER_KEYWORDS.has(kind))
      .map(({ keyword, line }) => ({ keyword, line })),
    positions: draft.positions,
    checkDeadlock: draft.checkDeadlock,
  });
};

/**
 * Returns the text that TLC gets in place of a cfg: our tokens on their original lines, separated by plain spaces.
 * Plain TLC silently stops reading at other white space, such as the no-break spaces of a cfg pasted from a web page.
 * TLC must read every token, or its run fails (`WHOLE_CFG_PATCH`), so both have read the same entries.
 */
export const textForTlc = ({ text }: Cfg): string => {
  const lines: (string[] | undefined)[] = [];
  for (const token of tokenizeCfg(text))
    if (token.text !== ";") (lines[token.line - 1] ??= []).push(token.text);
  return Array.from(lines, (words = []) => `${words.join(" ")}\n`).join("");
};

/** Returns whether a cfg has one of the newer keywords. */
export const hasSection = ({ newerKeywords }: Cfg, wanted: string): boolean =>
  newerKeywords.some(({ keyword }) => keyword === wanted);

/** Blanks out sections in the text, but not in the parsed lists. All other text keeps its position. */
export const withoutSections = (cfg: Cfg, keywords: readonly string[]): Cfg => {
  let { text } = cfg;
  for (const { keyword, offset, tokens } of splitSections(tokenizeCfg(text))) {
    if (!keywords.includes(keyword)) continue;
    for (const { offset: start, text: word } of [{ offset, text: keyword }, ...tokens])
      text = text.slice(0, start) + " ".repeat(word.length) + text.slice(start + word.length);
  }
  return {
    ...cfg,
    text,
    newerKeywords: cfg.newerKeywords.filter(({ keyword }) => !keywords.includes(keyword)),
  };
};

/** Returns the cfg with one of its properties in place of all. */
export const withOnlyProperty = (cfg: Cfg, property: string): Cfg => ({
  ...cfg,
  text: `${withoutSections(cfg, ["PROPERTY", "PROPERTIES"]).text}\nPROPERTY ${property}\n`,
  properties: [property],
});

/** Returns the model values of a cfg, which are the names that occur in the values of its constants. */
export const modelValuesOf = (cfg: Cfg): ReadonlySet<string> =>
  new Set(
    cfg.constants
      .filter(({ kind }) => kind === "value")
      .flatMap(({ text }) => tokenizeCfg(text))
      .filter(({ kind, text }) => kind === "name" && text !== "TRUE" && text !== "FALSE")
      .map(({ text }) => text),
  );

interface Section extends CfgKeyword {
  /** The singular form of the keyword. */
  readonly kind: string;
  readonly offset: number;
  readonly tokens: readonly CfgToken[];
}

interface Draft {
  readonly constants: CfgConstant[];
  /** The names listed in all sections of each kind. */
  readonly lists: Map<string, readonly string[]>;
  readonly positions: Map<string, CfgPosition>;
  checkDeadlock: boolean | null;
}

interface CfgSyntaxError {
  readonly message: string;
  readonly line: number;
}

const SINGULAR: Readonly<Record<string, string>> = {
  CONSTANTS: "CONSTANT",
  INVARIANTS: "INVARIANT",
  PROPERTIES: "PROPERTY",
  CONSTRAINTS: "CONSTRAINT",
  ACTION_CONSTRAINTS: "ACTION_CONSTRAINT",
  POSTCONDITIONS: "POSTCONDITION",
};

/** The sections that take any number of names. */
const LIST_SECTIONS = [
  ...["INVARIANT", "PROPERTY", "CONSTRAINT", "ACTION_CONSTRAINT", "POSTCONDITION"],
  ...["_POSSIBLE", "_PERIODIC", "_RL_REWARD"],
];

/** The sections that take exactly one name. TLC parses the last two but ignores them. */
const SINGLE_NAME_SECTIONS = "SPECIFICATION INIT NEXT SYMMETRY VIEW ALIAS TYPE TYPE_CONSTRAINT".split(" ");

const NEWER_KEYWORDS = new Set(["ALIAS", "POSTCONDITION", "_POSSIBLE", "_PERIODIC", "_RL_REWARD"]);

const KEYWORDS = new Set([
  ...Object.keys(SINGULAR),
  ...LIST_SECTIONS,
  ...SINGLE_NAME_SECTIONS,
  "CONSTANT",
  "CHECK_DEADLOCK",
]);

const splitSections = (tokens: readonly CfgToken[]): readonly Section[] => {
  const isStart = (token: CfgToken, index: number): boolean =>
    index === 0 || (KEYWORDS.has(token.text) && !precedesOperand(tokens[index - 1]));
  const starts = tokens.flatMap((token, index) => (isStart(token, index) ? [index] : []));
  return starts.flatMap((start, sectionIndex) => {
    const [head, ...rest] = tokens.slice(start, starts[sectionIndex + 1]);
    if (head === undefined) return [];
    const { text: keyword, line, offset } = head;
    return [{ keyword, line, offset, kind: SINGULAR[keyword] ?? keyword, tokens: rest }];
  });
};

/**
 * Returns whether a token is followed by a value or an operator name, which may look like a keyword:
 * `Phase = {INIT, NEXT}`.
 */
const precedesOperand = (previous: CfgToken | undefined): boolean =>
  previous?.kind === "symbol" && ["=", "<-", "{", ",", "]"].includes(previous.text);

/** Adds a section to the draft. Returns a syntax error, or null if the section is valid. */
const applySection = (draft: Draft, section: Section): CfgSyntaxError | null => {
  const { keyword, kind, line, tokens } = section;
  const [first, second] = tokens;
  if (kind === "CONSTANT") return applyConstants(draft, section);
  if (LIST_SECTIONS.includes(kind)) return appendNames(draft, section);
  if (kind === "CHECK_DEADLOCK") {
    if (first?.text !== "TRUE" && first?.text !== "FALSE")
      return { message: "CHECK_DEADLOCK takes TRUE or FALSE", line };
    draft.checkDeadlock = first.text === "TRUE";
    return second === undefined ? null : expectedKeyword(second);
  }
  if (!SINGLE_NAME_SECTIONS.includes(kind)) return expectedKeyword({ text: keyword, line });
  if (draft.lists.has(kind)) return { message: `${keyword} is specified twice`, line };
  if (first === undefined) return { message: `${keyword} takes one name, found none`, line };
  return second === undefined ? appendNames(draft, section) : expectedKeyword(second);
};

const expectedKeyword = ({ text, line }: Pick<CfgToken, "text" | "line">): CfgSyntaxError => ({
  message: `expected a section keyword such as CONSTANTS or NEXT, found ${text}`,
  line,
});

const appendNames = ({ lists, positions }: Draft, { kind, line, tokens }: Section): CfgSyntaxError | null => {
  const invalidToken = tokens.find((token) => token.kind !== "name");
  if (invalidToken !== undefined) return { message: `expected a name, found ${invalidToken.text}`, line };
  lists.set(kind, [...(lists.get(kind) ?? []), ...tokens.map(({ text }) => text)]);
  for (const [index, token] of tokens.entries()) {
    const startsLine = index > 0 && tokens[index - 1]?.line !== token.line;
    if (!positions.has(token.text)) positions.set(token.text, { line: token.line, startsLine });
  }
  return null;
};

const applyConstants = (
  { constants }: Draft,
  { tokens, line: sectionLine }: Section,
): CfgSyntaxError | null => {
  const starts = tokens.flatMap((token, index) => (isAssignment(token) ? [index - 1] : []));
  if (tokens.length > 0 && starts[0] !== 0)
    return { message: "expected NAME = value or NAME <- operator", line: sectionLine };
  for (const [entryIndex, start] of starts.entries()) {
    const [name, operatorToken, ...right] = tokens.slice(start, starts[entryIndex + 1]);
    const module = parseModulePrefix(right);
    const value = module === null ? right : right.slice(3);
    if (name === undefined || value.length === 0)
      return { message: `missing value for ${name?.text ?? "a constant"}`, line: sectionLine };
    const { text: constant, line } = name;
    const kind = operatorToken?.text === "=" ? "value" : "operator";
    const nextToken = value[kind === "value" ? findValueEnd(value, 0) : 1];
    if (nextToken?.kind === "name" && nextToken.line > line) {
      const expected = "NAME = value, NAME <- operator or a section keyword";
      return { message: `expected ${expected}, found ${nextToken.text}`, line: nextToken.line };
    }
    const text = value.map((token) => token.text).join(" ");
    if (kind === "value" && findValueEnd(value, 0) !== value.length)
      return { message: invalidValueMessage(constant, text), line };
    if (kind === "operator" && (value[0]?.kind !== "name" || value.length > 1))
      return { message: invalidSubstitutionMessage(constant, text), line };
    constants.push({ name: constant, kind, text, module, line });
  }
  return null;
};

/** Returns the module name at the start of `[Module]value`, or null if there is none. */
const parseModulePrefix = ([open, name, close]: readonly CfgToken[]): string | null =>
  open?.text === "[" && name?.kind === "name" && close?.text === "]" ? name.text : null;

const invalidValueMessage = (name: string, value: string): string =>
  `${name} = ${value} is not a valid cfg value: TLC accepts only natural numbers, strings, TRUE, FALSE, model values and ` +
  `sets of these; define any other value in a module and write ${name} <- Definition`;

const invalidSubstitutionMessage = (name: string, value: string): string =>
  `${name} <- ${value} is not a valid substitution: expected a name or [Module]Name; define any other expression in a module`;

/**
 * Returns the index after the value that starts at `start`, such as `{a, {1, "x"}}`, or -1 if TLC cannot
 * parse a value there.
 */
const findValueEnd = (tokens: readonly CfgToken[], start: number): number => {
  const first = tokens[start];
  if (first === undefined) return -1;
  if (first.text !== "{") return first.kind === "symbol" || first.text.startsWith("-") ? -1 : start + 1;
  if (tokens[start + 1]?.text === "}") return start + 2;
  let end = findValueEnd(tokens, start + 1);
  while (tokens[end]?.text === ",") end = findValueEnd(tokens, end + 1);
  return tokens[end]?.text === "}" ? end + 1 : -1;
};

const isAssignment = ({ kind, text }: CfgToken): boolean =>
  kind === "symbol" && (text === "=" || text === "<-");

/** Returns the name or the string content of a token, or nothing for other tokens. */
const namesOfToken = ({ kind, text }: CfgToken): readonly string[] => {
  if (kind === "name") return [text];
  return kind === "string" ? [unescapeTlaString(text.slice(1, -1))] : [];
};

/** Finds text that hides entries from TLC, or that is hard to see in another error message. */
const findUnreadableText = (file: string, text: string, tokens: readonly CfgToken[]): Problem | undefined => {
  const problem = { code: "CFG001", file };
  for (const { kind, text: word, line } of tokens) {
    if (kind === "string" && !STRING.test(word))
      return {
        ...problem,
        line,
        message: "a string has a line break, or a backslash that TLC cannot read",
        repair:
          "Define the string in a module, where a backslash is written as \\\\, and use NAME <- Definition.",
      };
    if (kind === "symbol" && /[^ -~]|[;?]/.test(word))
      return {
        ...problem,
        line,
        message: `TLC cannot read the character ${describeCharacter(word)} outside a comment`,
        repair: "Remove it, or replace it with the ASCII character that it resembles.",
      };
  }
  const code = withPlainLineBreaks(text);
  const offset = findUnclosedComment(code);
  if (offset === undefined) return undefined;
  return {
    ...problem,
    line: code.slice(0, offset).split("\n").length,
    message: "this comment is never closed, so it hides the rest of the cfg",
    repair: "End it with *). Comments nest, so each (* inside it needs its own *).",
  };
};

const STRING = /^"(?:[^"\\\n\r]|\\[ntrf"\\])*"$/;

const describeCharacter = (character: string): string => {
  const codePoint = `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")}`;
  return /\p{C}/u.test(character) ? codePoint : `${character} (${codePoint})`;
};

/** An editor may show any of these as a line break, which ends a comment. The text keeps its length. */
const withPlainLineBreaks = (text: string): string => text.replace(/\r(?!\n)|[\u0085\u2028\u2029]/g, "\n");

const cfgProblem = (file: string, { line, message }: CfgSyntaxError): Problem => ({
  code: "CFG001",
  file,
  line,
  message,
  repair:
    "Use the syntax of a TLC cfg file, with sections such as `CONSTANTS`, `INIT`, `NEXT`, `SPECIFICATION` and `INVARIANT`.",
});

/** A word, literal or symbol in a cfg file. */
interface CfgToken {
  readonly kind: "name" | "number" | "string" | "symbol";
  readonly text: string;
  /** The 1-based line number. */
  readonly line: number;
  readonly offset: number;
}

const TOKEN =
  /("(?:[^"\\]|\\[^])*")|(-?\d+(?![A-Za-z_0-9]))|([A-Za-z0-9_]+(?:![A-Za-z0-9_]+)*|\\[A-Za-z]+)|<-|<<|>>|\|->|\S/gu;

/** Splits a cfg file into tokens, skipping comments and whitespace. */
export const tokenizeCfg = (text: string): readonly CfgToken[] => {
  const code = withoutComments(withPlainLineBreaks(text));
  let line = 1;
  let end = 0;
  return [...code.matchAll(TOKEN)].map(({ 0: token, 1: quoted, 2: number, 3: name, index }) => {
    line += code.slice(end, index).split("\n").length - 1;
    end = index;
    const kind = quoted ? "string" : number ? "number" : name ? "name" : "symbol";
    return { kind, text: token, line, offset: index };
  });
};

/** Formats a constant as a cfg entry, such as `Name = [Module]value` or `Name <- Operator`. */
export const assignmentText = ({ name, kind, module, text }: CfgConstant): string =>
  `${name} ${kind === "value" ? "=" : "<-"} ${module === null ? "" : `[${module}]`}${text}`;
