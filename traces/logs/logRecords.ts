import { parseEdnLine, isEdnMapAt } from "../histories/edn.ts";
import { endOfString, endOfValue, isObject, splitAtStrings } from "../format/jsonValue.ts";
import { parseExactJson } from "../format/exactJson.ts";

/** One record of a log. */
export interface LogRecord {
  /** The 1-based number of the record's first line. */
  readonly line: number;
  /** The parsed JSON value, or the text of the line. */
  readonly value: unknown;
  /** The record's source text. */
  readonly text: string;
  /**
   * An alternative reading of the record: the elements of an array, or the JSON values that precede other
   * text.
   */
  readonly parts?: readonly unknown[];
  /** The parse error, if the record starts like JSON but is incomplete. */
  readonly parseError?: string;
}

/**
 * Splits a log into records, numbering lines from `firstLine`. The format may change from line to line. JSON
 * values may be one per line, several per line, spread over several lines, or in an array. Any other line is
 * a text record. An EDN history entry is one text record, however many lines it spans.
 */
export function* parseLogRecords(rawText: string, firstLine = 1): Generator<LogRecord> {
  // Strip terminal color codes, which would otherwise appear between words.
  const text = rawText.replace(COLOR_CODE, "");
  const list = parseScalarArray(text);
  if (list !== undefined) {
    for (const value of list) yield { line: firstLine, value, text: "" };
    return;
  }
  let line = firstLine;
  // After an unterminated object, do not scan to the end of the text again from each line inside it.
  let isUnterminated = false;
  for (let index = 0; index < text.length;) {
    const end = endOfLine(text, index);
    // Concatenated files may have byte order marks in the middle.
    const content = text.slice(index, end).replace(/^\ufeff|[\r\n]+$/g, "");
    let next = end;
    if (!SEPARATOR_LINE.test(content)) {
      const result = parseRecordsAt(isUnterminated ? text.slice(0, end) : text, index, line, content);
      yield* result.records;
      next = Math.max(end, result.end);
      isUnterminated ||= result.isUnterminated === true;
    }
    line += next === end ? 1 : countNewlines(text.slice(index, next));
    index = next;
  }
  if (/^\s*\[\s*\{/.test(text) && !/\]\s*$/.test(text))
    yield {
      line: firstLine + countNewlines(text.trimEnd()),
      value: "",
      text: "",
      parseError: "the array is not closed",
    };
}

const COLOR_CODE = /\u001b\[[\d;:]*m/g;

/** Matches a line with only whitespace and the punctuation between array elements. */
const SEPARATOR_LINE = /^[\s[\],]*$/;

const countNewlines = (text: string): number => text.split("\n").length - 1;

/** Returns the index after the next newline. */
const endOfLine = (text: string, from: number): number => {
  const newline = text.indexOf("\n", from);
  return newline === -1 ? text.length : newline + 1;
};

/** Returns the elements if the whole text is one array of non-objects. */
const parseScalarArray = (text: string): readonly unknown[] | undefined => {
  if (!/^\s*\[\s*\r?\n\s*[^\s{]/.test(text)) return undefined;
  const value = tryParseJson(text)?.value;
  return Array.isArray(value) ? (value as readonly unknown[]) : undefined;
};

interface ParsedRecords {
  readonly records: readonly LogRecord[];
  readonly end: number;
  /** Whether an object is still unterminated at the end of the text. */
  readonly isUnterminated?: boolean;
}

/** Matches the start of a JSON object, possibly inside an array. `{ a: 1 }` and `[main]` are plain text. */
const OBJECT_START = /\s*(?:[[,]\s*)?(?=\{\s*["}])/y;
/** Matches what may follow an object: another object, or the end of the line. */
const OBJECT_END = /[ \t]*[\],]*[ \t]*(?:(?=\{)|[\r\n]+|$)/y;

/** Parses the records that start at an index. `line` and `content` are the number and text of that line. */
const parseRecordsAt = (text: string, index: number, line: number, content: string): ParsedRecords => {
  const asText = (extra: Omit<LogRecord, "line" | "value" | "text"> = {}): ParsedRecords => ({
    records: [{ line, value: content, text: content, ...extra }],
    end: index,
  });
  if (content.includes("\0"))
    return asText({
      parseError: "it contains NUL bytes or an incomplete character, which a crash can leave behind",
    });
  const wholeLine = tryParseJson(content);
  if (wholeLine !== undefined) {
    const { value } = wholeLine;
    const parts = Array.isArray(value) ? { parts: value as readonly unknown[] } : {};
    return { records: [{ line, value, text: content, ...parts }], end: index };
  }
  const entryEnd = endOfHistoryEntry(text, index);
  if (entryEnd !== undefined) {
    const lines = text.slice(index, entryEnd).trimEnd();
    return { records: [{ line, value: lines, text: lines }], end: entryEnd };
  }
  let start = endOfMatch(OBJECT_START, text, index);
  if (start === undefined) return asText();
  const records: LogRecord[] = [];
  for (;;) {
    const end = endOfValue(text, start);
    if (typeof end !== "number")
      return { ...asText({ parseError: end.message }), isUnterminated: end.index === text.length };
    const json = text.slice(start, end);
    records.push({
      line: line + countNewlines(text.slice(index, start)),
      value: parseExactJson(json),
      text: json,
    });
    const next = endOfMatch(OBJECT_END, text, end);
    if (next === undefined) return asText({ parts: records.map(({ value }) => value) });
    if (text.charAt(next - 1) === "\n" || next === text.length) return { records, end: next };
    start = next;
  }
};

/** Returns the index after the last line of a multi-line EDN history entry that starts on this line. */
const endOfHistoryEntry = (text: string, index: number): number | undefined => {
  if (!isEdnMapAt(text, index)) return undefined;
  const firstLineText = text.slice(index, endOfLine(text, index));
  if (FLAT_MAP.test(firstLineText) || parseEdnLine(firstLineText, 0).end !== undefined) return undefined;
  // Limit the scan, because a truncated map would otherwise consume the rest of the log.
  const { values, end } = parseEdnLine(text.slice(index, index + firstLineText.length + MAX_ENTRY_LENGTH), 0);
  const isHistoryEntry = values.some((value) => isObject(value) && "process" in value && "type" in value);
  return end !== undefined && isHistoryEntry ? endOfLine(text, index + end) : undefined;
};

/** Matches a flat map on one line. Most entries have this form, and need not be parsed twice. */
const FLAT_MAP = /^[^{}";\\]*\{[^{}";\\]*\}\s*$/;

const MAX_ENTRY_LENGTH = 1024 * 1024;

const endOfMatch = (pattern: RegExp, text: string, from: number): number | undefined => {
  pattern.lastIndex = from;
  return pattern.test(text) ? pattern.lastIndex : undefined;
};

const tryParseJson = (text: string): { readonly value: unknown } | undefined => {
  // A failed JSON.parse costs far more than checking both ends first.
  if (!VALUE_START.test(text) || !VALUE_END.test(text)) return undefined;
  try {
    return { value: parseExactJson(text) };
  } catch {
    const sanitized = splitAtStrings(text)
      .map((part, index) => (index % 2 === 0 ? part.replace(NON_FINITE, "null") : part))
      .join("");
    return sanitized === text ? undefined : tryParseJson(sanitized);
  }
};

const VALUE_START = /^\s*(?:\{\s*["}]|[["]|-?(?:\d+(?:[\s.eE]|$)|Infinity)|true|false|null|NaN)/;
const VALUE_END = /[}\]"\d\s]$|(?:true|false|null|NaN|Infinity)$/;

/** Matches NaN and Infinity. Python writes them, but neither JSON nor TLA+ has them. */
const NON_FINITE = /-?\b(?:NaN|Infinity)\b/g;

/**
 * Returns the parse error of an unterminated JSON object embedded in a text, or undefined if there is none.
 */
export const findTruncatedObject = (text: string): string | undefined => {
  if (!containsObject(text)) return undefined;
  const object = new RegExp(OBJECT, "g");
  while (object.test(text)) {
    const start = text.lastIndexOf("{", object.lastIndex - 1);
    const end = endOfValue(text, start);
    const next = typeof end === "number" ? end : endOfBrackets(text, start);
    if (next === undefined) return typeof end === "number" ? undefined : end.message;
    object.lastIndex = next;
  }
  return undefined;
};

/**
 * Returns whether a text is the tail of a JSON object whose start is missing, which closes more braces than
 * it opens.
 */
export const isObjectTail = (text: string): boolean => {
  if (!/\}[\s,\]]*$/.test(text) || !/"\s*[:,}\]]|^[\w.-]+\}/.test(text)) return false;
  // The text may start inside a string.
  return [text, `"${text}`].every((candidate) => {
    const withoutStrings = splitAtStrings(candidate)
      .filter((_, index) => index % 2 === 0)
      .join("");
    return (withoutStrings.match(/\}/g) ?? []).length > (withoutStrings.match(/\{/g) ?? []).length;
  });
};

export const containsObject = (text: string): boolean => OBJECT.test(text);

const OBJECT = /\{\s*"/;

/**
 * Returns the index after the matching bracket, or undefined if a bracket or string is unterminated. Rust and
 * C++ print sets as `{"a", "b"}`, which is complete although it is not JSON.
 */
const endOfBrackets = (text: string, start: number): number | undefined => {
  const delimiter = /["{}[\]]/g;
  delimiter.lastIndex = start;
  let depth = 0;
  for (let match = delimiter.exec(text); match !== null; match = delimiter.exec(text)) {
    if (match[0] === '"') delimiter.lastIndex = endOfString(text, match.index) + 1;
    if (delimiter.lastIndex === 0) return undefined;
    if (/^[{[]/.test(match[0])) depth += 1;
    if (/^[}\]]/.test(match[0])) depth -= 1;
    if (depth === 0) return delimiter.lastIndex;
  }
  return undefined;
};
