import type { ItfValue } from "./itf.ts";

/** A JSON syntax error, with its index in the text. */
export interface JsonSyntaxError {
  readonly index: number;
  readonly message: string;
  /** The message without the text at the error. */
  readonly reason: string;
}

/**
 * Returns the end of the JSON value that starts at an index, or the syntax error. Other text may follow the
 * value. The scan is iterative, so deep nesting cannot overflow the stack.
 */
export const endOfValue = (text: string, start: number): number | JsonSyntaxError => {
  const closers: string[] = [];
  let expected: Expected = "value";
  for (let index = start; ;) {
    const token = tokenAt(text, index);
    const next = nextExpected(token.kind, expected, closers);
    if (next === undefined) return syntaxErrorAt(text, token, expected);
    if (next === "end") return token.end;
    expected = next;
    index = token.end;
  }
};

/** Returns the first syntax error in a text, or undefined if the text is exactly one JSON value. */
export const findJsonError = (text: string): JsonSyntaxError | undefined => {
  const end = endOfValue(text, 0);
  if (typeof end !== "number") return end;
  const rest = tokenAt(text, end);
  return rest.kind === "" ? undefined : syntaxErrorAt(text, rest, "end");
};

/**
 * The parser's state: the token that must come next. At `firstValue` and `firstKey`, a closing bracket is
 * also allowed.
 */
type Expected = "value" | "firstValue" | "key" | "firstKey" | "colon" | "comma" | "end";

interface Token {
  /**
   * The punctuation character, a quote for a string, `0` for a number or literal, `?` for an invalid token,
   * or empty at the end of the text.
   */
  readonly kind: string;
  readonly start: number;
  readonly end: number;
}

/**
 * Returns what must follow a token, or undefined if the token is unexpected. `closers` is the stack of
 * closing brackets of the enclosing arrays and objects.
 */
const nextExpected = (token: string, expected: Expected, closers: string[]): Expected | undefined => {
  const mayClose = expected === "comma" || expected.startsWith("first");
  if (mayClose && token === closers.at(-1)) closers.pop();
  else if (expected === "colon") return token === ":" ? "value" : undefined;
  else if (expected === "comma") return token !== "," ? undefined : closers.at(-1) === "}" ? "key" : "value";
  else if (expected === "key" || expected === "firstKey") return token === '"' ? "colon" : undefined;
  else if (token === "{" || token === "[") {
    closers.push(token === "{" ? "}" : "]");
    return token === "{" ? "firstKey" : "firstValue";
  } else if (token !== '"' && token !== "0") return undefined;
  return closers.length === 0 ? "end" : "comma";
};

const TOKEN =
  /[ \t\r\n]*(?:([{}[\],:"])|((?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)(?![\w.+-])))?/y;

const tokenAt = (text: string, from: number): Token => {
  TOKEN.lastIndex = from;
  const [match = "", punctuation = "", literal = ""] = TOKEN.exec(text) ?? [];
  const end = from + match.length;
  const start = end - punctuation.length - literal.length;
  if (punctuation === '"') {
    const last = endOfString(text, start);
    return { kind: isString(text.slice(start, last + 1)) ? punctuation : "?", start, end: last + 1 };
  }
  return {
    kind: punctuation === "" ? (literal === "" ? (end === text.length ? "" : "?") : "0") : punctuation,
    start,
    end,
  };
};

const isString = (text: string): boolean => {
  try {
    return typeof JSON.parse(text) === "string";
  } catch {
    return false;
  }
};

const EXPECTED_TEXT: Readonly<Record<Expected, string>> = {
  value: "a value",
  firstValue: "a value",
  key: "a name in double quotes",
  firstKey: "a name in double quotes",
  colon: "a colon",
  comma: "a comma, or the end of the array or object",
  end: "the end of the input",
};

const syntaxErrorAt = (text: string, { kind, start }: Token, expected: Expected): JsonSyntaxError => {
  const rest = text.slice(start, start + 30).split(/[\r\n]/, 1)[0] ?? "";
  const actual = kind === "" ? "the end of the input" : excerpt(rest);
  const isAfterComma = /[}\]]/.test(kind) && /,\s*$/.test(text.slice(Math.max(0, start - 200), start));
  const reason = isAfterComma
    ? `JSON does not allow a comma before ${kind}`
    : /^(?:\/[/*]|#)/.test(rest)
      ? "JSON does not allow comments"
      : rest.startsWith('"') && kind === "?"
        ? "this string is unterminated, or contains a character that JSON does not allow"
        : `expected ${EXPECTED_TEXT[expected]}`;
  return {
    index: start,
    reason,
    message: `${reason}${kind === "?" && rest.startsWith('"') ? ":" : ", found"} ${actual}`,
  };
};

/** Facts about a valid JSON text that `JSON.parse` does not report. */
interface JsonScan {
  /** The nesting depth of objects and arrays, which is 0 for a scalar. */
  readonly depth: number;
  /** The keys that occur twice in one object. `JSON.parse` keeps only the last value. */
  readonly duplicateKeys: readonly string[];
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COLON = 0x3a;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

/** Scans valid JSON text in one pass. The scan is iterative, so deep nesting cannot overflow the stack. */
export const scanJson = (text: string): JsonScan => {
  const keysByDepth: Set<string>[] = [];
  let depth = 0;
  let maxDepth = 0;
  const duplicateKeys: string[] = [];
  let stringStart = 0;
  let stringEnd = 0;
  for (let index = 0; index < text.length; index++) {
    const character = text.charCodeAt(index);
    if (character === QUOTE) {
      stringStart = index;
      stringEnd = endOfString(text, index);
      index = stringEnd;
    } else if (character === COLON) {
      const keys = (keysByDepth[depth] ??= new Set());
      const key = unescapeKey(text.slice(stringStart + 1, stringEnd));
      if (keys.has(key)) duplicateKeys.push(key);
      keys.add(key);
    } else if (character === OPEN_ARRAY || character === OPEN_OBJECT) {
      depth++;
      maxDepth = Math.max(maxDepth, depth);
    } else if (character === CLOSE_ARRAY || character === CLOSE_OBJECT) {
      keysByDepth[depth]?.clear();
      depth--;
    }
  }
  return { depth: maxDepth, duplicateKeys };
};

/** Returns the index of the quote that closes the string at `start`, or -1 if the string does not end. */
export const endOfString = (text: string, start: number): number => {
  let end = text.indexOf('"', start + 1);
  while (isEscaped(text, end)) end = text.indexOf('"', end + 1);
  return end;
};

/** Splits a text so that the parts at odd indexes are its quoted strings. */
export const splitAtStrings = (text: string): readonly string[] => {
  const parts: string[] = [];
  for (let index = 0; ;) {
    const start = text.indexOf('"', index);
    const end = start < 0 ? -1 : endOfString(text, start);
    if (end < 0) return [...parts, text.slice(index)];
    parts.push(text.slice(index, start), text.slice(start, end + 1));
    index = end + 1;
  }
};

/**
 * The pattern of a quoted string with escapes. The usual `(?:[^"\\]|\\.)*` needs stack for each character, and
 * overflows on a logged value of some megabytes.
 */
export const QUOTED: string = String.raw`"[^]*?(?<!\\)(?:\\\\)*"`;

/** Returns whether an odd number of backslashes precedes the index. */
export const isEscaped = (text: string, index: number): boolean => {
  let before = index - 1;
  while (text.charCodeAt(before) === BACKSLASH) before--;
  return (index - before) % 2 === 0;
};

/** Resolves escapes, so that two spellings of a key compare equal. */
const unescapeKey = (key: string): string => (key.includes("\\") ? String(JSON.parse(`"${key}"`)) : key);

/**
 * Characters that JSON does not escape, but that terminals interpret or other programs treat as line breaks:
 * the control characters from U+007F, the line separators, and the bidirectional controls.
 */
const UNSAFE = /[\u007f-\u009f\u2028-\u202e\u2066-\u2069]/gu;

/** Writes one UTF-16 code unit as an escape that JSON and JavaScript read. */
export const escapeCharacter = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

/** Serializes a value as one line of JSON that is safe to print and to split. Lone surrogates are escaped. */
export const jsonText = (value: unknown): string => JSON.stringify(value).replace(UNSAFE, escapeCharacter);

/** Returns whether a value is a JSON object, rather than null or an array. */
export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Formats a value for an error message, as JSON truncated to 60 characters. */
export const excerpt = (value: unknown): string => {
  if (value === undefined) return "nothing";
  if (typeof value === "number" || typeof value === "bigint") return String(value);
  if (typeof value === "function" || typeof value === "symbol") return `a ${typeof value}`;
  const json = JSON.stringify(value, (_key, part: unknown) =>
    typeof part === "bigint" ? String(part) : part,
  );
  const text = json.replace(UNSAFE, escapeCharacter);
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
};

/**
 * Returns a text that is equal for all encodings of the same TLA+ value. Sequences, tuples, records and
 * functions with the same points are equal in TLA+, sets are unordered, and `#bigint` is just a number. The
 * text is for comparison, not display.
 */
export const canonicalText = (value: ItfValue): string => {
  if (typeof value !== "object") return JSON.stringify(value);
  if (isList(value)) return functionText(value.map((item, index) => [index + 1, item]));
  if (isBigInt(value)) return value["#bigint"];
  if (isTuple(value)) return canonicalText(value["#tup"]);
  if (isSet(value)) return `{${[...new Set(value["#set"].map(canonicalText))].sort().join(",")}}`;
  if (isMap(value)) return functionText(value["#map"]);
  return functionText(Object.entries(value));
};

/** Returns whether two pairs have the same key, in which case the function would lose one of them. */
export const hasDuplicateKey = (pairs: readonly (readonly [ItfValue, ItfValue])[]): boolean =>
  pairs.length > 1 && new Set(pairs.map(([key]) => canonicalText(key))).size < pairs.length;

const functionText = (pairs: readonly (readonly [ItfValue, ItfValue])[]): string =>
  `[${pairs
    .map(([key, value]) => `${canonicalText(key)}:${canonicalText(value)}`)
    .sort()
    .join(",")}]`;

export const isList = (value: object): value is readonly ItfValue[] => Array.isArray(value);
export const isBigInt = (value: object): value is { "#bigint": string } => Object.hasOwn(value, "#bigint");
export const isTuple = (value: object): value is { "#tup": readonly ItfValue[] } =>
  Object.hasOwn(value, "#tup");
export const isSet = (value: object): value is { "#set": readonly ItfValue[] } =>
  Object.hasOwn(value, "#set");
export const isMap = (value: object): value is { "#map": readonly (readonly [ItfValue, ItfValue])[] } =>
  Object.hasOwn(value, "#map");
