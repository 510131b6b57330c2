import { parseEdnLine, isEdnMapAt } from "../histories/edn.ts";
import { endOfString, endOfValue, isObject, splitAtStrings } from "../format/jsonValue.ts";
import { parseRecordJson } from "../format/exactJson.ts";
import type { RecordFacts } from "../format/trace.ts";
import type { PrintedTime } from "./times/printedTime.ts";
import { COLOR_CODE } from "./wrappers.ts";

/** One record of a log. */
export interface LogRecord {
  /** The 1-based number of the record's first line. */
  readonly line: number;
  /** The parsed JSON value, or the text of the line. */
  readonly value: unknown;
  /** The record's source text. */
  readonly text: string;
  /** For an element of an array that is on one line, the record of that line. */
  readonly list?: LogRecord;
  /** Set for a line of text that begins with a complete JSON object. */
  readonly startsWithJson?: true;
  /** The parse error, if the record starts like JSON but is incomplete. */
  readonly parseError?: string;
  /** The time that its logger has printed. */
  printed?: PrintedTime | undefined;
  /** Set if its line may be only a part of a record, or more than one. */
  flaw?: Flaw | undefined;
}

/**
 * - `cut`: the log ends here, without a newline.
 * - `split`: a file ends here without a newline, and the next file does not seem to continue the line.
 * - `rest`: the first line after such a file, if nothing shows whether it continues that line.
 * - `continued`: a file ends within the line, and the next one has no header, which a banner also lacks.
 * - `joined`: a second record begins within the line.
 * - `replaced`: Docker has cut the line within a character, and has replaced that character.
 */
export type Flaw = "cut" | "split" | "rest" | "continued" | "joined" | "replaced";

export const isCutRecord = ({ flaw }: LogRecord): RecordFacts["isCut"] =>
  flaw === "continued" ? "perhaps" : flaw === "cut" || flaw === "split" || undefined;

/**
 * Splits a log into records. The format may change from line to line. JSON values may be one per line, several per
 * line, spread over several lines, in an array or in a JSON text sequence. Any other line is a text record. An EDN history entry is one text
 * record, however many lines it spans. The records do not depend on how the lines are divided among the calls.
 * A line with an array of objects gives its elements, unless `ArrayLines` joins them again.
 */
export class RecordParser {
  /** The lines that are not parsed yet, because the record that they start may continue. */
  #text = "";
  /** The number of the first line of `#text`. */
  #line: number;
  /** An unfinished record is parsed again only when the text has doubled, which keeps the total time linear. */
  #retryLength = 0;
  /** How the log starts. Undefined as long as it has only whitespace and a bracket. */
  #start: "objectArray" | "arrayLines" | "scalarArray" | "other" | undefined;
  /** The line on which an array of objects breaks off, if the log ends now. */
  #unclosedLine: number | undefined;

  /** Whether a line with an array of strings is a list of records too. Patterns can read no array. */
  readonly #splitsTexts: boolean;

  constructor(firstLine = 1, splitsTexts = false) {
    this.#splitsTexts = splitsTexts;
    this.#line = firstLine;
  }

  /** The line that is being parsed. */
  get line(): number {
    return this.#line;
  }

  /** The number of characters that wait for the end of their record. */
  get pendingLength(): number {
    return this.#text.length;
  }

  /** Adds complete lines, and returns the records that are now complete. Only the log's last line may lack a newline. */
  push(lines: string, continuation: Continuation = "follows"): readonly LogRecord[] {
    // Strip terminal color codes, which would otherwise appear between words.
    this.#text += lines.includes("\u001b") ? lines.replace(COLOR_CODE, "") : lines;
    if (continuation === "follows" && this.#text.length < this.#retryLength) return [];
    const records = this.#parse(continuation);
    this.#retryLength = 2 * this.#text.length;
    if (continuation === "none" && this.#unclosedLine !== undefined)
      records.push({ line: this.#unclosedLine, value: "", text: "", parseError: "the array is not closed" });
    return records;
  }

  #parse(continuation: Continuation): LogRecord[] {
    const text = this.#text;
    if (this.#start === undefined) {
      if (continuation !== "none" && /^\s*(?:\[\s*)?$/.test(text)) return [];
      const isScalarArray = /^\s*\[\s*\r?\n\s*[^\s{]/.test(text);
      this.#start = isScalarArray ? "scalarArray" : /^\s*\[\s*\{/.test(text) ? "objectArray" : "other";
      if (this.#start === "objectArray" && /^\s*\[.*\}\s*\][ \t]*\r?\n/.test(text))
        this.#start = "arrayLines";
    }
    if (this.#start === "scalarArray") {
      if (continuation === "follows") return [];
      this.#start = "other";
      const list = tryParseJson(text)?.value;
      if (Array.isArray(list)) {
        const line = this.#line;
        this.#text = "";
        this.#line += countNewlines(text);
        return list.map((value: unknown) => ({ line, value, text: "" }));
      }
    }
    if (this.#start === "arrayLines" && UNCLOSED_ARRAY_LINE.test(text)) this.#start = "objectArray";
    const content = this.#start === "objectArray" ? text.trimEnd() : "";
    if (content !== "")
      this.#unclosedLine = content.endsWith("]") ? undefined : this.#line + countNewlines(content);
    return this.#parseLines(text, continuation);
  }

  #parseLines(text: string, continuation: Continuation): LogRecord[] {
    const records: LogRecord[] = [];
    // After an unterminated object, do not scan to the end of the text again from each line inside it.
    let isUnterminated = false;
    let index = 0;
    while (index < text.length) {
      const start =
        text[index] === RECORD_SEPARATOR ? (endOfMatch(SEQUENCE_START, text, index) ?? index) : index;
      const end = endOfLine(text, index);
      const content = lineContent(text, start, end);
      let next = end;
      if (!SEPARATOR_LINE.test(content) || tryParseJson(content) !== undefined) {
        const line = this.#line;
        const record = parseWholeLine(content, line);
        if (record !== undefined && this.#isList(record.value))
          for (const element of elementsOf(record.value, record)) records.push(element);
        else if (record !== undefined) records.push(record);
        else if (!content.includes("{") && !content.includes("#"))
          records.push({ line, value: content, text: content });
        else {
          const source = isUnterminated ? text.slice(0, end) : text;
          const result = parseRecordsAt(source, { index: start, line, content }, continuation);
          if (result === undefined) break;
          for (const parsed of result.records) records.push(parsed);
          next = Math.max(end, result.end);
          isUnterminated ||= result.isUnterminated === true;
        }
      }
      this.#line += next === end ? 1 : countNewlines(text, index, next);
      index = next;
    }
    this.#text = text.slice(index);
    return records;
  }

  #isList(value: unknown): value is readonly unknown[] {
    if (!Array.isArray(value) || value.length === 0) return false;
    return value.every((item) => isObject(item) || (this.#splitsTexts && typeof item === "string"));
  }
}

/**
 * Whether more lines follow. While a growing log is `paused`, only an unfinished JSON object waits for them: any other
 * line that may start a longer record is taken as it is.
 */
export type Continuation = "follows" | "paused" | "none";

/** Splits the whole text of a log into records. */
export const parseLogRecords = (text: string): readonly LogRecord[] => new RecordParser().push(text, "none");

/** Returns a line without its ending. Concatenated files may have byte order marks in the middle. */
const lineContent = (text: string, start: number, end: number): string => {
  let last = end;
  while (last > start && (text[last - 1] === "\n" || text[last - 1] === "\r")) last -= 1;
  return text.slice(text[start] === "\ufeff" ? start + 1 : start, last);
};

/** Matches a line that begins an array of objects, and does not end it. */
const UNCLOSED_ARRAY_LINE = /^[ \t]*\[[ \t]*\{(?!.*\][ \t]*$)/m;

/** In a JSON text sequence (RFC 7464), this character precedes each value. */
const RECORD_SEPARATOR = "\u001e";

/** Matches the separators before a JSON object or array, or on an otherwise empty line. */
const SEQUENCE_START = /\u001e+(?=\s*(?:[{[]|$)|\r?\n)/y;

/** Matches a line with only whitespace and the punctuation between array elements, or a record such as `[]`. */
const SEPARATOR_LINE = /^[\s[\],]*$/;

export const countNewlines = (text: string, start = 0, end = text.length): number => {
  let count = 0;
  for (let at = text.indexOf("\n", start); at !== -1 && at < end; at = text.indexOf("\n", at + 1)) count += 1;
  return count;
};

/** Returns the index after the next newline. */
const endOfLine = (text: string, from: number): number => {
  const newline = text.indexOf("\n", from);
  return newline === -1 ? text.length : newline + 1;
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
const OBJECT_END = /[ \t]*[\],]*[ \t\u001e]*(?:(?=\{)|[\r\n]*\n|\r+|$)/y;
/** Matches a text that ends before it shows whether an object starts. */
const UNDECIDED_OBJECT = /\s*(?:[[,]\s*)?\{\s*$/y;
/** Matches a text that ends with an EDN tag, whose map may be on the next line. */
const UNDECIDED_TAG = /[\ufeff \t,[(]*(?=#)(?:#_\s*)?(?:#[a-zA-Z][\w./-]*\s*)?$/y;

/** Returns whether a record is the first after zeros at the start of a file that no earlier file accounts for. */
export const followsLostStart = ({ line, text }: Pick<LogRecord, "line" | "text">): boolean =>
  line === 1 && text.startsWith("\0");

/** Returns the record of a line that is one JSON value, or that is damaged. */
const parseWholeLine = (text: string, line: number): LogRecord | undefined => {
  if (text.includes("\0")) {
    const parseError = followsLostStart({ line, text })
      ? "the file begins with NUL bytes in place of earlier lines, which copytruncate or a crash can leave behind"
      : "it contains NUL bytes or an incomplete character, which a crash can leave behind";
    return { line, value: text, text, parseError };
  }
  const parsed = tryParseJson(text);
  return parsed && { line, value: parsed.value, text };
};

/** Returns the elements of the array on a line, each with its own text. */
export const elementsOf = (values: readonly unknown[], list: LogRecord): readonly LogRecord[] => {
  const { line, text: original } = list;
  const text = /NaN|Infinity/.test(original) ? withoutNonFinite(original) : original;
  let start = text.indexOf("[") + 1;
  return values.map((value) => {
    const end = endOfValue(text, start);
    if (typeof end !== "number") throw new Error(`expected an element of a parsed array: ${end.message}`);
    const json = text.slice(start, end).trimStart();
    start = text.indexOf(",", end) + 1;
    return { line, value, text: json, list };
  });
};

/** A line of a text: the index at which it starts, its number, and its text. */
interface LineStart {
  readonly index: number;
  readonly line: number;
  readonly content: string;
}

/** Parses the records that start on a line. Returns undefined if that depends on lines that have not arrived. */
const parseRecordsAt = (
  text: string,
  { index, line, content }: LineStart,
  continuation: Continuation,
): ParsedRecords | undefined => {
  const asText = (extra?: Omit<LogRecord, "line" | "value" | "text">): ParsedRecords => ({
    records: [{ line, value: content, text: content, ...extra }],
    end: index,
  });
  if (continuation !== "none" && endOfMatch(UNDECIDED_OBJECT, text, index) !== undefined) return undefined;
  const entryEnd = endOfHistoryEntry(text, index);
  if (entryEnd === "unknown" && continuation === "follows") return undefined;
  if (typeof entryEnd === "number") {
    const lines = text.slice(index, entryEnd).trimEnd();
    return { records: [{ line, value: lines, text: lines }], end: entryEnd };
  }
  let start = endOfMatch(OBJECT_START, text, index);
  if (start === undefined) return asText();
  const records: LogRecord[] = [];
  for (let startLine = line + countNewlines(text, index, start); ;) {
    const end = endOfValue(text, start);
    if (typeof end !== "number") {
      const isUnterminated = end.index === text.length;
      if (isUnterminated && continuation !== "none") return undefined;
      return { ...asText({ parseError: end.message }), isUnterminated };
    }
    const json = text.slice(start, end);
    records.push({ line: startLine, value: parseRecordJson(json), text: json });
    const next = endOfMatch(OBJECT_END, text, end);
    if (next === undefined) return asText({ startsWithJson: true });
    if (text.charAt(next - 1) === "\n" || next === text.length) return { records, end: next };
    startLine += countNewlines(json);
    start = next;
  }
};

/**
 * Returns the index after the last line of a multi-line EDN history entry that starts on this line, or `unknown` if
 * more lines might complete one.
 */
const endOfHistoryEntry = (text: string, index: number): number | "unknown" | undefined => {
  if (!isEdnMapAt(text, index))
    return endOfMatch(UNDECIDED_TAG, text, index) === undefined ? undefined : "unknown";
  const firstLineText = text.slice(index, endOfLine(text, index));
  if (FLAT_MAP.test(firstLineText) || parseEdnLine(firstLineText, 0).end !== undefined) return undefined;
  // Limit the scan, because a truncated map would otherwise consume the rest of the log.
  const limit = index + firstLineText.length + MAX_ENTRY_LENGTH;
  const { values, end } = parseEdnLine(text.slice(index, limit), 0);
  if (end === undefined) return text.length < limit ? "unknown" : undefined;
  const isHistoryEntry = values.some((value) => isObject(value) && "process" in value && "type" in value);
  return isHistoryEntry ? endOfLine(text, index + end) : undefined;
};

/** Matches a flat map with simple strings on one line. Most entries have this form, and need not be parsed twice. */
const FLAT_MAP = /^[^{}";\\]*\{[^{}";\\]*(?:"[^"\\]*"[^{}";\\]*){0,20}\}\s*$/;

const MAX_ENTRY_LENGTH = 1024 * 1024;

const endOfMatch = (pattern: RegExp, text: string, from: number): number | undefined => {
  pattern.lastIndex = from;
  return pattern.test(text) ? pattern.lastIndex : undefined;
};

export const tryParseJson = (text: string): { readonly value: unknown } | undefined => {
  // A failed JSON.parse costs far more than checking both ends first.
  if (!VALUE_START.test(text) || !(text.endsWith("}") || VALUE_END.test(text.slice(-8)))) return undefined;
  try {
    return { value: parseRecordJson(text) };
  } catch {
    const sanitized = withoutNonFinite(text);
    return sanitized === text ? undefined : tryParseJson(sanitized);
  }
};

const withoutNonFinite = (json: string): string =>
  splitAtStrings(json)
    .map((part, index) => (index % 2 === 0 ? part.replace(NON_FINITE, "null") : part))
    .join("");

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
  if (!text.includes("}") || !/\}[\s,\]]*$/.test(text) || !/"\s*[:,}\]]|^[\w.-]+\}/.test(text)) return false;
  // The text may start inside a string.
  return [text, `"${text}`].every((candidate) => {
    const withoutStrings = splitAtStrings(candidate)
      .filter((_, index) => index % 2 === 0)
      .join("");
    return (withoutStrings.match(/\}/g) ?? []).length > (withoutStrings.match(/\{/g) ?? []).length;
  });
};

export const containsObject = (text: string): boolean => text.includes("{") && OBJECT.test(text);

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
