import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import { success, type Result } from "../../../../traces/problem.ts";
import { gunzipped, isGzip, readRegularFile } from "../../../../traces/regularFile.ts";
import { createSavedText } from "../../../../traces/savedText.ts";

/** An open file to which a program writes, whatever its name is by now. */
export interface Tail {
  /** No other file has the same while this one is open. */
  readonly id: string;
  readonly size: () => Promise<number>;
  /**
   * What was added, in whole lines. `end`: do not read beyond this size. `isOver`: the program writes to another file, so
   * that an unfinished line is the last one.
   */
  readonly read: (options?: { readonly end?: number; readonly isOver?: boolean }) => Promise<Added>;
  readonly past: () => Past;
  readonly close: () => Promise<void>;
}

interface Added {
  readonly text: string;
  /** There is more to read. */
  readonly goesOn: boolean;
  /** The file was emptied, and had this before. Next comes its new beginning. */
  readonly emptied?: Past;
}

/** What was read of a file. */
export interface Past {
  /** What a copy of the file, which may be compressed, has after that. `not yet`: it may still be written. */
  readonly restIn: (copy: string) => Promise<{ readonly rest: string } | "other file" | "not yet">;
  /** Its last line, if that had no end. */
  readonly unfinished: () => string;
}

/** Bytes that are read at once. */
const MOST_BYTES = 4 * 1024 * 1024;

/** Undefined if the file is gone. Problems: those of `readRegularFile`. */
export const openTail = async (file: string): Promise<Result<Tail | undefined>> => {
  const readable = await readRegularFile(file, async (text) => {
    for await (const chunk of text) return chunk.length;
    return 0;
  });
  if (!readable.ok)
    return readable.problems.some(({ code }) => code === "TRC001") ? success(undefined) : readable;
  const source = await open(file).catch(() => undefined);
  if (source === undefined) return success(undefined);
  const bytesAt = async (from: number, length: number): Promise<Buffer> => {
    const { buffer, bytesRead } = await source.read(Buffer.alloc(length), 0, length, from);
    return buffer.subarray(0, bytesRead);
  };
  const id = idOf(await source.stat({ bigint: true }));
  const isPacked = isGzip(await bytesAt(0, 2));
  let known = createKnown();
  let isAfresh = false;
  const size = async (): Promise<number> => (await source.stat()).size;
  const isEmptied = async (): Promise<boolean> => {
    const { at, start, end } = known.sample();
    if ((await size()) < at) return true;
    return (
      !start.equals(await bytesAt(0, start.length)) || !end.equals(await bytesAt(at - end.length, end.length))
    );
  };
  const read: Tail["read"] = async ({ end = Infinity, isOver = false } = {}) => {
    const all = Math.min(end, await size());
    const { at } = known.sample();
    const bytes = await bytesAt(at, Math.max(0, isPacked ? all - at : Math.min(MOST_BYTES, all - at)));
    // Its size alone does not say so: it may have grown again.
    if (await isEmptied()) {
      const emptied = known;
      known = createKnown();
      isAfresh = true;
      return { text: "", goesOn: true, emptied };
    }
    // Programs that do not append go on at the old place, after a hole full of zeros.
    const hole = isAfresh ? bytes.findIndex((byte) => byte !== 0) : 0;
    isAfresh &&= hole < 0;
    known.add(
      bytes,
      isPacked && bytes.length > 0 ? gunzipped(bytes) : bytes.subarray(hole < 0 ? bytes.length : hole),
    );
    const goesOn = at + bytes.length < all;
    return { text: known.lines(isOver && !goesOn), goesOn };
  };
  return success({ id, size, read, past: () => known, close: () => source.close() });
};

export const idOf = ({ dev, ino }: { readonly dev: bigint; readonly ino: bigint }): string => `${dev} ${ino}`;

/** Of the first and of the last bytes that were read so many are compared: a file that was emptied has others there. */
const SAMPLE = 4096;

const createKnown = () => {
  const decoder = createSavedText();
  const hash = createHash("sha256");
  let [at, length] = [0, 0];
  let [start, end, rest] = [Buffer.alloc(0), Buffer.alloc(0), Buffer.alloc(0)];
  /** `content`: what the bytes contain. */
  const add = (bytes: Buffer, content: Buffer): void => {
    at += bytes.length;
    if (start.length < SAMPLE) start = Buffer.concat([start, bytes.subarray(0, SAMPLE - start.length)]);
    end = Buffer.concat([end.subarray(-SAMPLE), bytes.subarray(-SAMPLE)]).subarray(-SAMPLE);
    if (content.length === 0) return;
    const text = decoder.push(content);
    hash.update(text);
    length += text.length;
    rest = Buffer.concat([rest, text]);
  };
  /** The lines that were added. `isOver`: also the last one, if it has no end. */
  const lines = (isOver: boolean): string => {
    const whole = isOver ? rest.length : rest.lastIndexOf("\n") + 1;
    const text = rest.toString("utf8", 0, whole);
    rest = rest.subarray(whole);
    return text === "" || text.endsWith("\n") ? text : `${text}\n`;
  };
  const restIn: Past["restIn"] = async (copy) => {
    const other = createHash("sha256");
    const more: Buffer[] = [rest];
    let left = length;
    const found = await readRegularFile(copy, async (text) => {
      for await (const chunk of text) {
        other.update(chunk.subarray(0, left));
        more.push(Buffer.from(chunk.subarray(left)));
        left = Math.max(0, left - chunk.length);
      }
    });
    // It may be gone again, or be compressed in a way that we do not read.
    if (!found.ok || left > 0) return "not yet";
    const isCopy = length > 0 && other.digest("hex") === hash.copy().digest("hex");
    return isCopy ? { rest: Buffer.concat(more).toString() } : "other file";
  };
  return { add, lines, restIn, unfinished: () => lines(true), sample: () => ({ at, start, end }) };
};
