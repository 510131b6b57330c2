import { programLinesOf } from "../../../traces/logs/wrappers.ts";
import { parseLogEntry, type LogEntry } from "./logEntry.ts";
import { parseUnknownWarning } from "./unknownWarnings.ts";
import { hasUsedWords } from "./usedWords.ts";

/** A relevant line of a broker's log, parsed. */
export interface BrokerLine {
  readonly file: string;
  /** The 1-based line number. */
  readonly line: number;
  /** Milliseconds since the epoch, or null if the broker printed the line without a timestamp. */
  readonly at: number | null;
  /** The process id, or null in the upstream log format, which does not include it. */
  readonly pid: number | null;
  /** The container, pod or process that a wrapper names. Several of them may share a file. */
  readonly writer?: string | undefined;
  readonly entry: LogEntry;
}

/** The part of a line between the process id and the message. Captures the severity and the source location. */
const HEADER = String.raw`\(\d+\) +([A-Z]+) +(?:\S+ +)??(\S+:\d+) `;

/**
 * Matches the log format `%O %p (%t) %s %c %F:%l %m` and the upstream format `%d (%t) %s %F:%l %m`: time,
 * optional process id, thread, severity, optional category, source location and message.
 */
const LINE_PATTERN = new RegExp(String.raw`^(\S+) +(?:(\d+) +)?${HEADER}(.*)$`);

/** Matches an alarm, or a start or stop message, which a broker prints to standard output without a header. */
const BARE_LINE = /^(?:ALARM: |(?=(?:STARTING|STOPPED|Shutting down) ))(.*)$/;

/** Matches the start of such a line, if another thread has printed a line of the log in the middle of it. */
const INTERRUPTED_LINE = new RegExp(
  String.raw`^(?:ALARM: |(?:STARTING|STOPPED|Shutting down) .*?)(?=(?:\d{4}-\d\d-\d\dT|\d\d[A-Z]{3}\d{4}_)\S+ +(?:\d+ +)?${HEADER})`,
);

interface Message {
  readonly text: string;
  readonly writer: string | undefined;
  readonly header?: {
    readonly time: string;
    readonly pid: string | undefined;
    readonly severity: string;
    readonly sourceLocation: string;
  };
}

/** Finds the line that a broker has written, in whatever wrappers. */
const findMessage = (record: unknown): Message | undefined => {
  // A crash may leave NUL bytes before the first line of the next process.
  const undamaged = typeof record === "string" ? record.replace(/^\0+/, "") : record;
  for (const { text: line, writer } of programLinesOf(undamaged)) {
    const [, time = "", pid, severity = "", sourceLocation = "", text] =
      LINE_PATTERN.exec(line.replace(INTERRUPTED_LINE, "")) ?? [];
    if (text !== undefined) return { text, writer, header: { time, pid, severity, sourceLocation } };
    const bare = BARE_LINE.exec(line)?.[1];
    if (bare !== undefined) return { text: bare, writer };
  }
  return undefined;
};

type ParsedLine = Omit<BrokerLine, "file" | "line">;

/**
 * Parses one log record for `fromLog`. Returns undefined for irrelevant records. Throws for a relevant line in an unknown
 * format, because its log would otherwise count as missing.
 */
export const parseLogLine = (record: unknown): ParsedLine | undefined => {
  const message = findMessage(record);
  if (message === undefined) {
    if (containsUsedMessage(record)) throw unknownFormat();
    return undefined;
  }
  const { text, writer, header } = message;
  const entry =
    parseLogEntry(text) ?? (header && parseUnknownWarning(text, header.severity, header.sourceLocation));
  if (entry === undefined) return undefined;
  const at = header === undefined ? null : parseTimestamp(header.time);
  if (at === undefined) throw unknownFormat();
  const pid = header?.pid === undefined ? null : Number(header.pid);
  return { at, pid, ...(writer !== undefined && { writer }), entry };
};

/** The `maySkip` of the projects. A message that is parsed may give no event of a project, as it may concern the other. */
export const maySkipLine = (record: unknown): boolean => {
  const text = findMessage(record)?.text;
  if (text === undefined) return !containsUsedMessage(record);
  return !hasUsedWords(text) || parseLogEntry(text) !== undefined;
};

const unknownFormat = (): Error =>
  new Error(
    "this line has a broker's message, but its prefix or its log format is unknown: provide the lines as the broker wrote them, in the upstream format or in %O %p (%t) %s %c %F:%l %m",
  );

/** Matches what a broker writes before a message, wherever it is in a line. */
const MESSAGE_START = new RegExp(`${HEADER}|ALARM: `);

/** Matches two messages of every process, whatever its log format. Notes next to the logs may quote other messages. */
const FIRST_MESSAGES =
  /ElectorStateChangeCb new state: \w+, new code: |Creating new cluster '.*' \(selfNodeId: /;

const containsUsedMessage = (value: unknown): boolean => {
  if (typeof value !== "string")
    return typeof value === "object" && Object.values(value ?? {}).some(containsUsedMessage);
  const start = MESSAGE_START.exec(value);
  if (start === null) return FIRST_MESSAGES.test(value);
  const text = value.slice(start.index + start[0].length).trimEnd();
  return hasUsedWords(text) || parseLogEntry(text) !== undefined;
};

const MONTHS = "JANFEBMARAPRMAYJUNJULAUGSEPOCTNOVDEC";

/**
 * Parses a timestamp such as `2026-12-20T11:47:29.952003Z` (in any time zone) or `20DEC2026_11:47:29.952`.
 */
const parseTimestamp = (text: string): number | undefined => {
  const brokerFormat = /^(\d\d)([A-Z]{3})(\d{4})_(.*)$/.exec(text);
  const month =
    brokerFormat === null ? "" : String(MONTHS.indexOf(brokerFormat[2] ?? "") / 3 + 1).padStart(2, "0");
  const iso =
    brokerFormat === null
      ? text
      : `${brokerFormat[3] ?? ""}-${month}-${brokerFormat[1] ?? ""}T${brokerFormat[4] ?? ""}`;
  const [, seconds, fraction = "", zone = "Z"] =
    /^(\d{4}-\d\d-\d\dT[\d:]{8})(?:[.,](\d+))?(\S*)$/.exec(iso) ?? [];
  const time = Date.parse(`${seconds ?? ""}${zone === "" ? "Z" : zone}`);
  return Number.isNaN(time) ? undefined : time + Number(`0.${fraction || "0"}`) * 1000;
};
