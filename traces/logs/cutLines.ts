// A file that ends within a line was either rotated there by a buffered writer, or its program was killed.

import { isEdnMapAt, parseEdnLine } from "../histories/edn.ts";
import { tryParseJson, type LogRecord } from "./logRecords.ts";
import { findLoggerTime, layoutOf } from "./times/loggerTime.ts";

const isWholeValue = (text: string): boolean =>
  isEdnMapAt(text, 0)
    ? parseEdnLine(text, 0).end !== undefined
    : typeof tryParseJson(text)?.value === "object";

/** Returns whether a record without a newline shows by itself that it is complete. */
export const isSelfDelimited = ({ value, text }: LogRecord): boolean =>
  typeof value === "object" || isWholeValue(text);

/** How a line begins: the layouts of its time, and of the text before that. */
interface Header {
  readonly prefix: string;
  readonly time: string;
}

const headerOf = (line: string): Header | undefined => {
  const { start = 0, end = 0 } = findLoggerTime(line) ?? {};
  // A cut time and the start of another line may look like one time, but more digits follow.
  if (end === 0 || /\d/.test(line.charAt(end))) return undefined;
  return { prefix: layoutOf(line.slice(0, start)), time: layoutOf(line.slice(start, end)) };
};

const isOnlyTime = (line: string): boolean => {
  const { start, end } = findLoggerTime(line) ?? {};
  return start === 0 && end === line.trimEnd().length;
};

/** The words before the time may vary, as the names of threads do. */
const isSimilar = (header: Header | undefined, { prefix, time }: Header): boolean =>
  header?.time === time && header.prefix.split(" ").length === prefix.split(" ").length;

/** The length of a common beginning that shows two lines to be the banner of a file. */
const BANNER_LENGTH = 8;

interface EarlierLines {
  /** The first line of the file that is cut. */
  readonly first: string;
  /** The latest complete line that has a time. */
  readonly timed: string;
}

/** Returns whether the first line of a file is the rest of the previous file's last line, or undefined if nothing shows. */
export const continuesLine = (
  cut: string,
  next: string,
  { first, timed }: EarlierLines,
): boolean | "likely" | undefined => {
  // Each half of a character is decoded as U+FFFD.
  if (next.trim() === "" || (cut.endsWith("\ufffd") && next.startsWith("\ufffd"))) return true;
  if (cut.endsWith("\r") || cut.trim() === "" || isWholeValue(cut)) return false;
  if (isWholeValue((cut + next).trimEnd())) return true;
  if (/^\s*\{\s*(?:[":]|$)/.test(cut)) return false;
  const [own, joined] = [headerOf(cut), headerOf(cut + next)];
  const usual = headerOf(timed) ?? joined ?? own;
  if (usual === undefined) return undefined;
  if (!isSimilar(own, usual) && joined?.time === usual.time && joined.prefix === usual.prefix) return true;
  const banner = isSimilar(headerOf(first), usual) ? "" : first.slice(0, BANNER_LENGTH);
  // A message may end with a time, but a header is followed by a message.
  const nextHeader = isOnlyTime(next) ? undefined : headerOf(next);
  if (isSimilar(nextHeader, usual) || (banner.length === BANNER_LENGTH && next.startsWith(banner)))
    return false;
  // The fields before the time may vary from line to line.
  const hasOnlyOneTime = joined?.time === usual.time && nextHeader?.time !== usual.time;
  return isSimilar(joined, usual) || hasOnlyOneTime ? "likely" : undefined;
};
