import { findEnclosingFunction, RECORDER_METHODS, type Link } from "./links.ts";

/**
 * An occurrence of an action's name in code that is not a `tla:` comment or a direct call to the recorder.
 */
export interface Mention extends Pick<Link, "line" | "functionRange"> {
  readonly action: string;
  /**
   * How the name is used:
   * - `recorded`: it is passed to the recorder or to one of the implementation's wrappers around it.
   * - `declared`: it names a declaration, such as a function, a constant or a table entry.
   * - `text`: it is any other string literal.
   */
  readonly usage: "recorded" | "declared" | "text";
  /** Set if the declaration looks like that of a function. */
  readonly isFunction?: true;
}

/** Finds the recorder wrappers in a file: the functions that forward an action name to the recorder. */
export const findRecorderWrappers = (file: string, text: string): readonly string[] => {
  if (!/tla/i.test(text) || text.search(RECORDER_CALL) < 0) return [];
  const { code } = maskCommentsAndStrings(file, text);
  const lines = code.split("\n");
  const wrappers = new Set<string>();
  // Iterate to a fixed point, because one wrapper may call another.
  for (let previousSize = -1; previousSize < wrappers.size;) {
    previousSize = wrappers.size;
    const calls = [RECORDER_CALL, ...(previousSize === 0 ? [] : [callPattern(wrappers)])];
    for (const { index, 0: call } of calls.flatMap((pattern) => [...code.matchAll(pattern)])) {
      const start = index + call.length;
      const args = VARIABLE_ARGUMENTS.exec(code.slice(start, start + MAX_ARGUMENTS_LENGTH))?.[0];
      if (args === undefined) continue;
      const precedingLines = code.slice(0, index).split("\n");
      const [first, last] = findEnclosingFunction(lines, precedingLines.length - 1);
      const candidates = [precedingLines.at(-1) ?? "", lines.slice(first - 1, last).join("\n")];
      const name = candidates.flatMap((signature) => findWrapperName(signature, args) ?? [])[0];
      if (name !== undefined) wrappers.add(name);
    }
  }
  return [...wrappers];
};

/**
 * Matches a call to a recorder method on some receiver. Free functions named `step` and C++'s `std::begin`
 * are unrelated.
 */
const RECORDER_CALL = new RegExp(String.raw`(?<=\.|->|(?<!\bstd)::)(?:${RECORDER_METHODS})\s*\(`, "g");

const callPattern = (names: Iterable<string>): RegExp =>
  new RegExp(String.raw`(?<![\p{L}\p{N}_])(?:${[...names].join("|")})\s*!?\(`, "gu");

/**
 * Matches the arguments of a call up to the first bracket if they contain no string literal, which means that
 * the action name is in a variable.
 */
const VARIABLE_ARGUMENTS = /^[^"(){}[\]]+(?=[(){}[\]])/;

const MAX_ARGUMENTS_LENGTH = 2000;

/**
 * Returns the name of the function that `text` declares, if it passes one of its parameters in `args`. It
 * recognizes `def log(`, `func (l *Lock) log(`, `#define LOG(`, `const log = (`, `auto log = [&](` and
 * `log := func(`.
 */
const findWrapperName = (text: string, args: string): string | undefined => {
  const [signature = ""] = text.split(/\{|=>|:\s*$/m, 1);
  const variable =
    /([\p{L}\p{N}_]+)\s*(?::[^=]*)?:?=\s*(?:async\b|func|lambda\b|\[[^\]]*\]\s*\(|\||\(|\w+\s*$)/u.exec(
      signature,
    );
  const functionMatch = [...signature.matchAll(/([\p{L}_][\p{L}\p{N}_]*)\s*(?:<[^<>()]*>)?\s*\(/gu)].find(
    ([, name = ""]) => !RESERVED_NAMES.test(name),
  );
  const declaration = variable ?? functionMatch;
  const [, ...parameters] = signature.slice(declaration?.index ?? signature.length).match(IDENTIFIER) ?? [];
  // The function is a wrapper only if the action name comes from its caller.
  return (args.match(IDENTIFIER) ?? []).some((word) => parameters.includes(word))
    ? declaration?.[1]
    : undefined;
};

const RESERVED_NAMES = new RegExp(
  `^(?:func|function|async|if|for|while|switch|match|catch|return|with|using|lambda|${RECORDER_METHODS})$`,
);

/**
 * Finds the mentions of action names in a file. `recorderWrappers` lists the wrappers in the whole codebase.
 */
export const findMentions = (
  file: string,
  text: string,
  {
    actions,
    recorderWrappers,
  }: { readonly actions: readonly string[]; readonly recorderWrappers: readonly string[] },
): readonly Mention[] => {
  const normalizedText = normalizeName(text);
  const candidateActions = new Map(
    actions
      .map((name) => [normalizeName(name), name] as const)
      .filter(([name]) => normalizedText.includes(name)),
  );
  if (candidateActions.size === 0) return [];
  const { code, strings } = maskCommentsAndStrings(file, text);
  const lines = code.split("\n");
  const mentions: Mention[] = [];
  const add = (index: number, action: string, usage: Mention["usage"], isFunction = false): void => {
    const lineIndex = code.slice(0, index).split("\n").length - 1;
    if (
      !mentions.some(
        (mention) => mention.line === lineIndex + 1 && mention.action === action && mention.usage === usage,
      )
    )
      mentions.push({
        line: lineIndex + 1,
        action,
        usage,
        ...(isFunction && { isFunction }),
        functionRange: findEnclosingFunction(lines, lineIndex),
      });
  };
  for (const string of strings)
    if (actions.includes(string.value))
      add(string.index, string.value, classifyLiteral(code, string, recorderWrappers));
  const isScript = /\.[cm]?[jt]sx?$/.test(file);
  const actionByIdentifier = new Map<string, string | undefined>();
  const constantRanges = [...code.matchAll(CONSTANT_BLOCKS)].map(
    ({ index, 0: list }) => [index, index + list.length] as const,
  );
  for (const { index, 0: word } of code.matchAll(IDENTIFIER)) {
    if (!actionByIdentifier.has(word)) actionByIdentifier.set(word, matchAction(word, candidateActions));
    const action = actionByIdentifier.get(word);
    if (action === undefined) continue;
    const looksLikeConstant = /[\p{Lu}_.:]|^[a-z]+\p{Lu}/u.test(word + (code[index - 1] ?? ""));
    const callee = (looksLikeConstant && findEnclosingCallee(code, index)) || "";
    if (recorderWrappers.includes(callee) || (/tla/i.test(text) && RECORDER_METHOD.test(callee)))
      add(index, action, "recorded");
    else {
      const context = { index, word, isExact: word === action, isScript, constantRanges };
      if (isDeclared(code, context)) add(index, action, "declared", declaresFunction(code, context));
    }
  }
  return mentions;
};

const RECORDER_METHOD = new RegExp(`^(?:${RECORDER_METHODS})$`);

const IDENTIFIER = /[\p{L}_][\p{L}\p{N}_]*/gu;

/** Normalizes a name, so that `AcquireLock`, `acquire_lock` and `ACQUIRE_LOCK` are equal. */
const normalizeName = (name: string): string => name.replaceAll("_", "").toLowerCase();

/**
 * Common affixes around an action name, as in `kFlip`, `ACTION_FLIP`, `LockStepFlip`, `handleFlip` and
 * `FlipEvent`.
 */
const NAME_PREFIXES = new Set(
  "k action actions step event op kind do on handle try apply perform run".split(" "),
);
const NAME_SUFFIXES = new Set("action step event op handler command locked impl".split(" "));

const matchAction = (word: string, candidateActions: ReadonlyMap<string, string>): string | undefined => {
  const exactMatch = candidateActions.get(normalizeName(word));
  if (exactMatch !== undefined) return exactMatch;
  const parts = (word.match(/\p{Lu}+(?!\p{Ll})|\p{Lu}?\p{Ll}+|\p{N}+/gu) ?? []).map((part) =>
    part.toLowerCase(),
  );
  const from = parts.findLastIndex((part, index) => index < parts.length - 1 && NAME_PREFIXES.has(part)) + 1;
  const to = NAME_SUFFIXES.has(parts.at(-1) ?? "") ? -1 : undefined;
  return (
    candidateActions.get(parts.slice(from).join("")) ?? candidateActions.get(parts.slice(from, to).join(""))
  );
};

/** Matches the functions and keywords that only store a string in a collection or compare it. */
const COLLECTION_CALLS =
  /^(?:const|var|if|elif|while|switch|match|case|return|in|of|entry|ofEntries|asList|put|insert|emplace|add|append|push|push_back|set|Set|Map|List|dict|tuple|frozenset|Literal|from|into|equals|strcmp|\p{Lu}[\p{Lu}\p{N}_]*)$/u;

const classifyLiteral = (
  code: string,
  { index, value }: StringLiteral,
  recorderWrappers: readonly string[],
): Mention["usage"] => {
  const end = index + value.length + 2;
  // The literal is concatenated, formatted or written to a stream.
  if (/(?:<<|\+)\s*$/.test(textBefore(code, index)) || /^\s*(?:\+|<<|%)/.test(code.slice(end, end + 20)))
    return "text";
  const callee = findEnclosingCallee(code, index);
  if (callee === null) return "declared";
  if (recorderWrappers.includes(callee)) return "recorded";
  return COLLECTION_CALLS.test(callee) ? "declared" : "text";
};

/**
 * Returns the name of the function whose argument list contains an offset. Returns null outside an argument
 * list, or inside a list or record literal.
 */
const findEnclosingCallee = (code: string, index: number): string | null => {
  let depth = 0;
  for (let offset = index - 1; offset >= Math.max(0, index - MAX_ARGUMENTS_LENGTH); offset -= 1) {
    const character = code[offset] ?? "";
    if (")]}".includes(character)) depth += 1;
    else if (!"([{".includes(character)) continue;
    else if (depth > 0) depth -= 1;
    else return character === "(" ? (CALLEE.exec(textBefore(code, offset))?.[1] ?? "") : null;
  }
  return null;
};

const CALLEE = /(?<![\p{L}\p{N}_])([\p{L}\p{N}_]+)\s*!?$/u;

interface IdentifierContext {
  readonly index: number;
  readonly word: string;
  /** Whether the identifier is spelled exactly as in the spec. */
  readonly isExact: boolean;
  /**
   * Whether the file is JavaScript or TypeScript. In other languages, `Timeout: 5` sets a field of a type
   * that is declared elsewhere.
   */
  readonly isScript: boolean;
  /** The offset ranges of the enums and constant blocks in the file. */
  readonly constantRanges: readonly (readonly [from: number, to: number])[];
}

/** Matches the body of an enum or of a Go `const` block. */
const CONSTANT_BLOCKS = /\benum\b[^{;()]*\{(?:[^{}]|\{[^{}]*\})*|\bconst\s*\([^()]*\)/gu;

/** Guesses from the surrounding text whether an identifier is being declared here. */
const isDeclared = (
  code: string,
  { index, word, isExact, isScript, constantRanges }: IdentifierContext,
): boolean => {
  const precedingText = textBefore(code, index);
  const before = precedingText.slice(precedingText.lastIndexOf("\n") + 1);
  const after = textAfter(code, index + word.length);
  return (
    DECLARATION_KEYWORD.test(before) ||
    (RETURN_TYPE.test(before) && /^\s*\(/.test(after)) ||
    (METHOD_MODIFIERS.test(before) && /^\s*(?:<[^<>]*>)?\([^()]*\)\s*(?::[^;{}=]*)?\{/.test(after)) ||
    /^\s*[:=]\s*(?:async\s+)?(?:function\b|lambda\b|\([^()]*\)\s*(?::[^=;{}]*)?=>|\w+\s*=>)/.test(after) ||
    (/^k?\p{Lu}/u.test(word) &&
      CONSTANT_MODIFIERS.test(before) &&
      /^(?:\s*:[^=;{}]*|[ \t]+\w+)?\s*=(?!=)/.test(after)) ||
    (constantRanges.some(([from, to]) => from < index && index < to) &&
      /[{(,\n]\s*(?:#\[[^\]]*\]\s*)*$/.test(precedingText)) ||
    (isExact && MACRO_CALL.test(before) && /^\s*[),]/.test(after)) ||
    (isExact && isScript && /[{,]\s*$/.test(precedingText) && /^\s*:/.test(after))
  );
};

/** A class, a record and a variant of an enum may also be followed by parentheses. */
const declaresFunction = (code: string, { index, word, constantRanges }: IdentifierContext): boolean =>
  AFTER_FUNCTION_NAME.test(textAfter(code, index + word.length)) &&
  !/\b(?:class|record|struct)\s+$/.test(textBefore(code, index)) &&
  !constantRanges.some(([from, to]) => from < index && index < to);

const CONTEXT_LENGTH = 400;

/** A pattern that ends with `$` is tried at every position, so it must not get the whole file. */
const textBefore = (code: string, index: number): string =>
  code.slice(Math.max(0, index - CONTEXT_LENGTH), index);

const textAfter = (code: string, index: number): string => code.slice(index, index + CONTEXT_LENGTH);

/** Matches a parameter list, or a function as the value of a variable or field, which may have a type. */
const AFTER_FUNCTION_NAME =
  /^(?:\s*(?:<[^<>]*>)?\(|\s*(?::[^=;{}\n]*=|[:=])\s*(?:async\s+)?(?:function\b|lambda\b|(?:\((?:[^()]|\([^()]*\))*\)\s*(?::[^=;]*)?|\w+\s*)[=-]>))/;

/** Matches a declaration keyword, such as `def `, `func (l *Lock) `, `class ` or `#define `. */
const DECLARATION_KEYWORD =
  /(?:\b(?:def|fn|func|function\*?|fun|sub|class|struct|record|object|case)|#define)\s+(?:\([^()]*\)\s*)?$/;

/** Matches a return type, such as `void ` or `bool Lock::`. */
const RETURN_TYPE =
  /^(?!\s*(?:return|new|throw|else|await|yield|delete|case|go|defer|co_\w+|not|in|and|or|assert|raise|if|while|import|package|use|using)\b)[ \t]*(?:[\p{L}\p{N}_:<>,&*~[\]?.]+[ \t]+)+[*&]?(?:[\p{L}\p{N}_<>]+::)*$/u;

/** Matches method modifiers, such as `async ` or `static #`. */
const METHOD_MODIFIERS = /^[ \t]*(?:\w+[ \t]+)*[*#]?$/;

/** Matches the modifiers and type of a constant, such as `public static final int `. */
const CONSTANT_MODIFIERS = /^[ \t]*(?:[\p{L}\p{N}_:<>,&*[\]().]+[ \t]+)*$/u;

/** Matches the start of a macro call, such as `X(`. */
const MACRO_CALL = /\b\p{Lu}[\p{Lu}\p{N}_]*\(\s*$/u;

/** A string literal in source code. */
interface StringLiteral {
  /** The offset of the opening quote. */
  readonly index: number;
  readonly value: string;
}

/**
 * Replaces comments and the contents of string literals with spaces, preserving all offsets. Also returns the
 * string literals.
 */
export const maskCommentsAndStrings = (file: string, text: string) => {
  const strings: StringLiteral[] = [];
  const code = text.replace(commentOrStringPattern(file), (token: string, index: number) => {
    const quote = token[0] ?? "";
    const isString = `"'\``.includes(quote) && !/^("""|''')/.test(token);
    if (isString) strings.push({ index, value: token.slice(1, -1) });
    const blank = token.replace(/[^\n]/g, " ");
    return isString ? `"${blank.slice(1, -1)}"` : blank;
  });
  return { code, strings };
};

/** The line comment markers of languages that do not use `//`, by file extension. */
const LINE_COMMENTS: readonly (readonly [extensions: RegExp, marker: string])[] = [
  [/\.(?:py|pyi|rb|sh|bash|pl|pm|exs?|jl|r|nim|cmake)$|(?:^|\/)\w+$/i, "#"],
  [/\.(?:lua|hs|sql|elm|adb|ads)$/i, "--"],
  [/\.(?:clj[cs]?|lisp|el|scm)$/i, ";"],
  [/\.[eh]rl$/i, "%"],
];

const commentOrStringPattern = (file: string): RegExp => {
  const marker = LINE_COMMENTS.find(([extensions]) => extensions.test(file))?.[1];
  const comments =
    marker === undefined ? String.raw`//[^\n]*|/\*[^]*?(?:\*/|$)` : String.raw`${marker}[^\n]*`;
  // In most languages, single quotes enclose exactly one character, and Rust's lifetimes have no closing
  // quote.
  const hasSingleQuotedStrings = /\.(?:[cm]?[jt]sx?|py|pyi|rb|php|lua|sh|pl|exs?|dart|groovy)$/i.test(file);
  const singleQuoted = hasSingleQuotedStrings
    ? String.raw`'(?:\\.|[^'\\\n])*'`
    : String.raw`'(?:\\[^'\n]+|[^'\\\n])'`;
  const backtickQuoted = /\.(?:[cm]?[jt]sx?|go)$/i.test(file) ? "|`(?:\\\\[^]|[^`\\\\])*`" : "";
  return new RegExp(
    String.raw`${comments}|"""[^]*?(?:"""|$)|'''[^]*?(?:'''|$)|"(?:\\.|[^"\\\n])*"|${singleQuoted}${backtickQuoted}`,
    "g",
  );
};
