import { isObject } from "../format/jsonValue.ts";
import { FRAGMENT_BYTES } from "./containerBytes.ts";
import { findTruncatedObject, type LogRecord } from "./logRecords.ts";
import { stringifyExactJson } from "../format/exactJson.ts";
import { COLOR_CODE, CRI_PREFIX } from "./wrappers.ts";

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

/** Reassembles the lines that Docker and containerd split at 16 KiB in a container's log. */
export class ContainerLineJoiner {
  /** The incomplete line of each stream. */
  readonly #partialLines = new Map<string, PartialLine>();

  /** The number of characters that wait for the end of their line. */
  get pendingLength(): number {
    return [...this.#partialLines.values()].reduce((sum, { text }) => sum + text.length, 0);
  }

  /** Returns the records whose lines are complete. An incomplete line is kept until the rest arrives. */
  push(records: readonly LogRecord[]): LogRecord[] {
    const joined: LogRecord[] = [];
    for (const record of records) {
      const fragment = parseFragment(record.value);
      if (fragment === undefined) {
        joined.push(record);
        continue;
      }
      const partialLine = this.#partialLines.get(fragment.stream);
      this.#partialLines.delete(fragment.stream);
      const text = `${partialLine?.text ?? ""}${fragment.text}`;
      const isLast = fragment.isLast(text);
      // A program that was killed in the middle of a line does not finish that line after a restart.
      const startsNewLine =
        partialLine !== undefined && isLast && isTruncated(text) && !isTruncated(fragment.text);
      if (startsNewLine) joined.push(toRecord(partialLine));
      const line =
        partialLine === undefined || startsNewLine ? { ...fragment, record } : { ...partialLine, text };
      if (!isLast) this.#partialLines.set(fragment.stream, line);
      else joined.push(line.record === record ? record : toRecord(line));
    }
    return joined;
  }

  /** Changes the records of the incomplete lines, which continue in the next file. */
  update(change: Pick<Partial<LogRecord>, "line" | "flaw">): void {
    for (const [stream, partial] of this.#partialLines)
      this.#partialLines.set(stream, { ...partial, record: { ...partial.record, ...change } });
  }

  /** Returns the lines that are incomplete at the end of the log. */
  end(): readonly LogRecord[] {
    return [...this.#partialLines.values()].map((line) => ({ ...toRecord(line), flaw: "cut" }));
  }
}

const isTruncated = (text: string): boolean => findTruncatedObject(text) !== undefined;

const toRecord = ({ record, text, withText }: PartialLine): LogRecord => {
  const value = withText(text);
  return { ...record, value, text: typeof value === "string" ? value : stringifyExactJson(value) };
};

const parseFragment = (value: unknown): Fragment | undefined => {
  if (typeof value === "string") {
    const match = CRI_PREFIX.exec(value);
    if (match === null) return undefined;
    const [criHeader, prefix = "", stream = "", flag] = match;
    return {
      stream,
      text: value.slice(criHeader.length),
      isLast: () => flag === "F",
      // The parser has removed all color codes but those that were cut.
      withText: (text) => `${prefix} F ${text.replaceAll(COLOR_CODE, "")}`,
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
