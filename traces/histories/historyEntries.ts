import { parseEdn, parseEdnLine, isEdnMapAt } from "./edn.ts";
import { excerpt, isObject } from "../format/jsonValue.ts";
import { historyError } from "./historyError.ts";

/** An entry of a history: the invocation or the response of an operation. */
export interface HistoryEntry {
  readonly process: string;
  readonly type: "invoke" | "ok" | "fail" | "info";
  readonly f: string;
  readonly value: unknown;
  readonly error: unknown;
  /** The entry's `:time`, converted from nanoseconds to milliseconds. */
  readonly time: number | undefined;
  /** The whole record. */
  readonly fields: Readonly<Record<string, unknown>>;
}

/** An entry with its line, and a time that is consistent with the order of the entries. */
export interface TimedEntry extends HistoryEntry {
  readonly line: number;
  readonly time: number;
  /** The entry's own time, or its position by its printed time, if that is before an entry above it. */
  readonly earlierTime?: number | undefined;
}

/**
 * The result of parsing an entry. `lost` means that an entry is unreadable. `maybeLost` means that the record
 * may be a damaged entry, which the general log reader decides, as it does for JSON. `other` is a value that is no
 * entry, in a record that also has entries.
 */
type ParseResult = HistoryEntry | "lost" | "maybeLost" | "other";

/**
 * Creates a parser that extracts the entries from each record of one history. It throws if an entry lacks a
 * field.
 */
export const createEntryParser = (): ((record: unknown) => readonly ParseResult[]) => {
  /**
   * The format of the first entry. Jepsen's log has entries as text lines, and also prints maps that are not
   * part of the history.
   */
  let format: "maps" | "text" | undefined;
  /** Whether an unreadable map preceded the first entry. */
  let hasTruncatedMap = false;
  /** Whether the records so far look like Jepsen's log. A map without a process is then printed data. */
  let isLog = false;
  /** Whether a map that is no entry, such as the test, was left open before the first entry. */
  let isInPrintedMap = false;
  const parseMaps = (values: readonly unknown[]): readonly ParseResult[] => {
    const isPrinted = (value: unknown): boolean => isObject(value) && !("process" in value);
    const entries = values.map((value): ParseResult =>
      isLog && format !== "maps" && isPrinted(value) ? "other" : (toEntry(value) ?? "other"),
    );
    if (entries.every((entry) => entry === "other")) return [];
    if (format !== undefined) return entries;
    format = "maps";
    return hasTruncatedMap ? ["lost", ...entries] : entries;
  };
  const handleTruncated = (text: string): readonly ParseResult[] => {
    hasTruncatedMap = true;
    return format === "maps" || (format === "text" && /^\{.*:process\b/.test(text)) ? ["lost"] : [];
  };
  /** Parses a JSON record. With `--logging-json`, Jepsen's log has each entry as the text of a `message`. */
  const parseJsonRecord = (record: unknown): readonly ParseResult[] => {
    const entries = parseMaps([record]);
    const message = format !== "maps" && isObject(record) ? record["message"] : undefined;
    const entry =
      typeof message === "string" && ENTRY_START.test(message) ? parseTextEntry(message) : undefined;
    return entry === undefined ? entries : [entry];
  };
  return (record) => {
    if (typeof record !== "string") return parseJsonRecord(record);
    if (format === undefined) {
      if (isInPrintedMap && /^\s/.test(record) && !ENTRY_START.test(record)) {
        // If the history turns out to consist of maps, this line may have been one of them.
        hasTruncatedMap ||= record.includes(":process");
        return [];
      }
      isInPrintedMap ||= opensPrintedMap(record);
      isLog ||= !isEdnMapAt(record, 0) && LOG_LINE.test(record);
    }
    if (isEdnMapAt(record, 0)) {
      if (format === "text" && /^\s/.test(record)) return [];
      const { values, end } = parseEdnLine(record, 0);
      return [...parseMaps(values), ...(end === undefined ? handleTruncated(record) : [])];
    }
    if (/^\s*;/.test(record)) return [];
    const textEntry = parseTextEntry(record);
    if (textEntry !== undefined) {
      if (textEntry !== "lost") format ??= "text";
      isLog ||= format === "text";
      return [textEntry];
    }
    if (/"\s*:|\{\s*"|\0/.test(record) && !MAP_FIELD.test(record)) return ["maybeLost"];
    return MAP_FIELD.test(record) || MAP_FRAGMENT.test(record) ? handleTruncated(record) : [];
  };
};

/** Matches the level of a line in Jepsen's log. */
const LOG_LINE = /(?:^|\s)(?:INFO|WARN|ERROR|DEBUG)\s/;

/** Returns whether a line starts a map that is not an entry, and does not finish it. */
const opensPrintedMap = (line: string): boolean => {
  const start = line.search(/\{:[a-zA-Z]/);
  return (
    start >= 0 &&
    !/^\{:(?:process|type|f|value|index|time)(?![\w-])/.test(line.slice(start)) &&
    parseEdn(line, start) === undefined
  );
};

/** Patterns for fragments of a truncated map: a field, the closing brace, or the tag. */
const MAP_FIELD = /(?:^|[\s,{]):(?:process|type|f|value)\s/;
const MAP_FRAGMENT = /^[^{]*\}[\s\])]*$|^[\s[(]*#[a-z][\w.]*$/;

/**
 * Matches `0  :invoke  :read  nil`, as in history.txt, or after a prefix in Jepsen's log. An error may
 * follow.
 */
const TEXT_ENTRY = /(?:^|\s)(?![^\s{]*\{|:type\s):?(\S+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s+(.*)$/s;
const ENTRY_START = /^\s*:?[\w-]+\s+:(?:invoke|ok|fail|info)\b/;
const TRUNCATED_TEXT_ENTRY = /(?:^|\s)\d+\s+:(?:invoke|ok|fail|info)\b|(?:^\d+\s+|\s\d+\t):\w*$/;

/** After a prefix, only tabs tell an entry from other text. */
const TEXT_ENTRY_OF_ANY_TYPE = /(?:^\d+\s+|\s\d+\t):([\w-]+)\s+:[^\s{}]+\s+\S/;

const parseTextEntry = (text: string): HistoryEntry | "lost" | undefined => {
  const [, process, type, f, rest] = TEXT_ENTRY.exec(text) ?? [];
  if (rest === undefined) {
    const [, otherType] = TEXT_ENTRY_OF_ANY_TYPE.exec(text) ?? [];
    if (TRUNCATED_TEXT_ENTRY.test(text)) return "lost";
    if (otherType !== undefined) throw unknownTypeError(otherType);
    return undefined;
  }
  const parsed = parseEdn(rest, 0);
  // The values of `:info` and nemesis entries are never used.
  if (parsed === undefined && type !== "info" && process !== "nemesis") return "lost";
  const trailing = rest.slice(parsed?.end).trim();
  // A truncated line has run into the next entry, so the value may end with the digits of that entry's process.
  if (/^(?:\d+\s+)?:(?:invoke|ok|fail|info)\t:\S+\t/.test(trailing)) return "lost";
  const error = parseEdn(trailing, 0);
  return toEntry({
    process,
    type,
    f,
    value: parsed?.value,
    error: error?.end === trailing.length ? error.value : trailing || undefined,
  });
};

/** Converts a record to an entry. Records that are not history entries are ignored. */
const toEntry = (record: unknown): HistoryEntry | undefined => {
  if (!isObject(record)) return undefined;
  const { process, type, f, value, error, time } = record;
  const hasType = type === "invoke" || type === "ok" || type === "fail" || type === "info";
  if (isName(process) && isName(f) && hasType)
    return {
      process: String(process),
      type,
      f: String(f),
      // In Clojure, a missing `:value` is nil. An undefined result would let the spec choose any value.
      value: type === "ok" ? (value ?? null) : value,
      error: error ?? undefined,
      time: toMilliseconds(time),
      fields: record,
    };
  if (type === "info" || [isName(process), isName(f), hasType].filter(Boolean).length < 2) return undefined;
  throw hasType
    ? historyError(`this operation has no ${isName(f) ? "process" : "f"}`)
    : unknownTypeError(type);
};

const unknownTypeError = (type: unknown): Error =>
  historyError(`the type of an operation must be invoke, ok, fail or info, not ${excerpt(type ?? null)}`);

const isName = (value: unknown): value is string | number | bigint =>
  typeof value === "string" || isNumber(value);

const isNumber = (value: unknown): value is number | bigint =>
  typeof value === "number" || typeof value === "bigint";

/** A negative time means that the time is unknown. */
const toMilliseconds = (nanoseconds: unknown): number | undefined =>
  isNumber(nanoseconds) && nanoseconds >= 0 && nanoseconds < 2 ** 64 ? Number(nanoseconds) / 1e6 : undefined;
