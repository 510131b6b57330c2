import { isObject } from "../format/jsonValue.ts";
import { findTruncatedObject, type LogRecord } from "./logRecords.ts";
import { stringifyExactJson } from "../format/exactJson.ts";

/** The incomplete line of each stream. */
export type PartialLines = Map<string, PartialLine>;

interface PartialLine extends Fragment {
  readonly record: LogRecord;
}

/** A fragment of a line that a program wrote. */
interface Fragment {
  /** The container's stream. Each stream has its own lines. */
  readonly stream: string;
  readonly text: string;
  /** Returns whether this fragment ends the line. */
  readonly isLast: (line: string) => boolean;
  /** Returns the record with its text replaced. */
  readonly withText: (text: string) => unknown;
}

/**
 * Reassembles the lines that Docker and containerd split at 16 KiB in a container's log. If `isGrowing` is
 * set, an incomplete line stays in `partialLines` until the rest arrives.
 */
export function* joinContainerLines(
  records: Iterable<LogRecord>,
  {
    partialLines = new Map(),
    isGrowing = false,
  }: { readonly partialLines?: PartialLines; readonly isGrowing?: boolean } = {},
): Generator<LogRecord> {
  for (const record of records) {
    const fragment = parseFragment(record.value);
    if (fragment === undefined) {
      yield record;
      continue;
    }
    const partialLine = partialLines.get(fragment.stream);
    partialLines.delete(fragment.stream);
    const text = `${partialLine?.text ?? ""}${fragment.text}`;
    const isLast = fragment.isLast(text);
    // A program that was killed in the middle of a line does not finish that line after a restart.
    const startsNewLine =
      partialLine !== undefined && isLast && isTruncated(text) && !isTruncated(fragment.text);
    if (startsNewLine) yield toRecord(partialLine);
    const line =
      partialLine === undefined || startsNewLine ? { ...fragment, record } : { ...partialLine, text };
    if (!isLast) partialLines.set(fragment.stream, line);
    else yield line.record === record ? record : toRecord(line);
  }
  if (isGrowing) return;
  for (const line of partialLines.values()) yield toRecord(line);
  partialLines.clear();
}

const isTruncated = (text: string): boolean => findTruncatedObject(text) !== undefined;

const toRecord = ({ record, text, withText }: PartialLine): LogRecord => {
  const value = withText(text);
  return { ...record, value, text: typeof value === "string" ? value : stringifyExactJson(value) };
};

/**
 * Matches the prefix that containerd writes before each fragment: P for a partial line, or F for the final
 * fragment.
 */
const CRI = /^(\d{4}-\d\d-\d\dT\S+ (stdout|stderr)) ([PF])(?::\S*)? /;

const parseFragment = (value: unknown): Fragment | undefined => {
  if (typeof value === "string") {
    const [criHeader, prefix = "", stream = "", flag] = CRI.exec(value) ?? [];
    return criHeader === undefined
      ? undefined
      : {
          stream,
          text: value.slice(criHeader.length),
          isLast: () => flag === "F",
          withText: (text) => `${prefix} F ${text}`,
        };
  }
  if (!isObject(value)) return undefined;
  const { log, stream, logtag } = value;
  if (typeof log !== "string" || typeof stream !== "string") return undefined;
  // Other programs also use these field names, without trailing newlines.
  const isShort = Buffer.byteLength(log) < FRAGMENT_BYTES;
  const isLast = (line: string): boolean =>
    logtag === undefined ? log.endsWith("\n") || (isShort && !isTruncated(line)) : logtag !== "P";
  return { stream, text: log, isLast, withText: (text) => ({ ...value, log: text }) };
};

/** The size of each of Docker's fragments except the last. */
const FRAGMENT_BYTES = 16 * 1024;
