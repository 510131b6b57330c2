import { isEscaped } from "../format/jsonValue.ts";
import { parseAtom } from "./ednAtoms.ts";
import { ednMap, ednSet, ednTagged, unreadableValue, type EdnElement } from "./ednValues.ts";

/** A parsed EDN value and the index just past it. */
export interface ParsedEdn {
  readonly value: unknown;
  readonly end: number;
}

/**
 * Parses one value at an index, in EDN or as Clojure prints it. Returns undefined if the value is incomplete.
 * Vectors and lists become arrays, and maps become objects. Keywords, symbols and characters become strings.
 */
export const parseEdn = (text: string, from: number, depth = 0): ParsedEdn | undefined => {
  if (depth > MAX_DEPTH) return undefined;
  const start = skipWhitespace(text, from, depth);
  const token = nextToken(text, start);
  if (token === undefined) return undefined;
  const end = start + token.length;
  if (OPENING.test(token))
    return depth < MAX_DEPTH ? parseCollection(text, start, token, depth) : skipCollection(text, start);
  if (token.startsWith("^")) {
    // Metadata is not part of the value that follows it.
    const metadata = parseEdn(text, start + 1, depth + 1);
    return metadata && parseEdn(text, metadata.end, depth + 1);
  }
  if (!/^#[a-zA-Z:]/.test(token)) return { value: parseAtom(token), end };
  const tagged = parseEdn(text, end, depth + 1);
  if (tagged === undefined) return undefined;
  const element = { value: tagged.value, text: text.slice(end, tagged.end).trimStart() };
  return { value: ednTagged(token.slice(1), element), end: tagged.end };
};

/**
 * Parses the values that start on the line at an index, ignoring the brackets of an enclosing list. The last
 * value may span more lines. `end` is the end of the last line, or undefined if unparsable text follows.
 */
export const parseEdnLine = (
  text: string,
  from: number,
): { readonly values: readonly unknown[]; readonly end?: number } => {
  const values: unknown[] = [];
  for (let index = from; ;) {
    index += tokenAt(SEPARATOR, text, index)?.length ?? 0;
    if (index === text.length || text.charAt(index) === "\n") return { values, end: index };
    const isDiscarded = text.startsWith("#_", index);
    const parsed = parseEdn(text, isDiscarded ? index + 2 : index);
    if (parsed === undefined) return { values };
    if (!isDiscarded) values.push(parsed.value);
    index = parsed.end;
  }
};

/**
 * Returns whether an EDN map starts at an index. The map may be tagged or inside a list. JSON objects do not
 * count.
 */
export const isEdnMapAt = (text: string, index: number): boolean => tokenAt(MAP, text, index) !== undefined;

const MAX_DEPTH = 200;

const MAP = /[\ufeff \t,[(]*(?:#_\s*)?(?:#[a-zA-Z][\w./-]*\s*)?\{(?!\s*"[^"\n]*"(?::|\s+:[^a-zA-Z]))/y;
const SEPARATOR = /[\ufeff \t\r,[\]()]*(?:;[^\n]*)?/y;
const SPACE = /[\s,]*(?:;[^\n]*[\s,]*)*/y;

/** Matches the start of a collection, including that of a map with a namespace, `#:name{`. */
const BRACKET = /#?\{|[[(]|#:[^\s,;"{}[\]()]+\s*\{/;
const OPENING = new RegExp(`^(?:${BRACKET.source})$`);
const TOKEN = new RegExp(`#?"|${BRACKET.source}|\\\\\\S\\w*|[^\\s,;"{}[\\]()]+`, "y");

const tokenAt = (pattern: RegExp, text: string, index: number): string | undefined => {
  pattern.lastIndex = index;
  return pattern.exec(text)?.[0];
};

/** A string may span lines, but a truncated one must not swallow the records after it. */
const RECORD_START = /\n[ \t]*(?:#[\w.]+)?\{:/y;
const STRING_DELIMITER = /["\n]|\\[^]/g;

/** Strings are scanned in a loop, because a regular expression runs out of stack on millions of escapes. */
const nextToken = (text: string, start: number): string | undefined => {
  const token = tokenAt(TOKEN, text, start);
  if (token !== '"' && token !== '#"') return token;
  STRING_DELIMITER.lastIndex = start + token.length;
  while (STRING_DELIMITER.test(text)) {
    const end = STRING_DELIMITER.lastIndex;
    if (text.charAt(end - 1) === "\n" && tokenAt(RECORD_START, text, end - 1) !== undefined) return undefined;
    if (text.charAt(end - 1) === '"' && !isEscaped(text, end - 1)) return text.slice(start, end);
  }
  return undefined;
};

/** Finds the end of a collection that is too deeply nested to parse. */
const skipCollection = (text: string, start: number): ParsedEdn | undefined => {
  let end = start;
  let open = 0;
  do {
    end += tokenAt(SPACE, text, end)?.length ?? 0;
    const isClosing = /[}\])]/.test(text.charAt(end));
    const token = isClosing ? text.charAt(end) : nextToken(text, end);
    if (token === undefined) return undefined;
    open += isClosing ? -1 : Number(OPENING.test(token));
    end += token.length;
  } while (open > 0);
  const reason = `it is nested more than ${MAX_DEPTH} levels deep`;
  return { value: unreadableValue(text.slice(start, end), reason), end };
};

/** Returns the index after any whitespace, comments and values discarded with `#_`. */
const skipWhitespace = (text: string, from: number, depth: number): number => {
  for (let index = from; ;) {
    index += tokenAt(SPACE, text, index)?.length ?? 0;
    if (!text.startsWith("#_", index)) return index;
    index = parseEdn(text, index + 2, depth + 1)?.end ?? text.length;
  }
};

const parseCollection = (
  text: string,
  start: number,
  opening: string,
  depth: number,
): ParsedEdn | undefined => {
  const closing = opening === "[" ? "]" : opening === "(" ? ")" : "}";
  const isMap = closing === "}" && opening !== "#{";
  const elements: EdnElement[] = [];
  const keys = new Set<string>();
  let index = skipWhitespace(text, start + opening.length, depth);
  while (text.charAt(index) !== closing) {
    const parsed = parseEdn(text, index, depth + 1);
    if (parsed === undefined) return undefined;
    const element = { value: parsed.value, text: text.slice(index, parsed.end) };
    if (isMap && elements.length % 2 === 0) {
      // A duplicate key in an entry means that a truncated record has run into the next one.
      if (keys.has(element.text) && ENTRY_KEYS.some((key) => keys.has(key))) return undefined;
      keys.add(element.text);
    }
    elements.push(element);
    index = skipWhitespace(text, parsed.end, depth);
  }
  const end = index + 1;
  const source = text.slice(start, end);
  if (elements.at(-1)?.text === "..." && !keys.has(":process"))
    return {
      value: unreadableValue(source, "Clojure printed only its first elements (*print-length*)"),
      end,
    };
  if (opening === "#{") return { value: ednSet(elements, source), end };
  if (!isMap) return { value: elements.map(({ value }) => value), end };
  if (elements.length % 2 !== 0) return undefined;
  const namespace = opening === "{" ? undefined : opening.slice(2, -1).trimEnd();
  return { value: ednMap(elements, source, namespace), end };
};

const ENTRY_KEYS = [":process", ":type", ":f", ":index", ":time"];
