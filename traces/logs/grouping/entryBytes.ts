import { exactTimesOf, withExactTimes, type ExactTimes } from "../../ordering/exactTimes.ts";
import { isInRepeatedHour, timeWidthOf, withTimeWidth } from "../../ordering/times.ts";
import type { LogEntry } from "../logEntry.ts";
import type { LogEvent } from "../logEvent.ts";
import type { PrintedTime } from "../times/printedTime.ts";
import { isPlainObject } from "../toTraceEvent.ts";
import { thresholds } from "../../thresholds.ts";

// Every entry of a large log is encoded, and few are decoded. `JSON.stringify` and `v8.serialize` take several times as
// long for such small values. A value is a tag and its content, and the items of a container are followed by END.

const END = 0;
const CONSTANTS = [undefined, null, false, true] as const;
const FIRST_CONSTANT = 1;
const NUMBER = 5;
const WIDE_STRING = 6;
const BIGINT = 7;
const DATE = 8;
const ARRAY = 9;
const SET = 10;
const MAP = 11;
const OBJECT = 12;
/** This tag plus the length starts a short string with one byte for each character. */
const SHORT_STRING = 16;
const MAX_SHORT_LENGTH = 255 - SHORT_STRING;

/** The limit also stops at a value that contains itself. */
const MAX_DEPTH = 80;

/** Consecutive entries share a buffer, which is never overwritten. */
class Encoder {
  #bytes = new Uint8Array(0);
  #view = new DataView(this.#bytes.buffer);
  #start = 0;
  #end = 0;

  /** Returns the bytes that were written since the last call. */
  take(): Uint8Array {
    const start = this.#start;
    this.#start = this.#end;
    return new Uint8Array(this.#view.buffer, start, this.#end - start);
  }

  /** Returns false if the value cannot be encoded. */
  write(value: unknown, depth = MAX_DEPTH): boolean {
    if (value === undefined) this.#writeTag(FIRST_CONSTANT);
    else if (typeof value === "string") this.#writeString(value);
    else if (typeof value === "number") this.#writeNumber(NUMBER, value);
    else if (typeof value === "object" && value !== null)
      return depth > 0 && this.#writeObject(value, depth - 1);
    else if (typeof value === "bigint") {
      this.#writeTag(BIGINT);
      this.#writeString(String(value));
    } else if (typeof value === "function" || typeof value === "symbol") return false;
    else this.#writeTag(FIRST_CONSTANT + CONSTANTS.indexOf(value as (typeof CONSTANTS)[number]));
    return true;
  }

  #writeObject(value: object, depth: number): boolean {
    if (isPlainObject(value)) {
      this.#writeTag(OBJECT);
      for (const name in value) {
        this.#writeString(name);
        if (!this.write(value[name], depth)) return false;
      }
    } else if (Array.isArray(value) || value instanceof Set || value instanceof Map) {
      this.#writeTag(Array.isArray(value) ? ARRAY : value instanceof Set ? SET : MAP);
      for (const item of value) if (!this.write(item, depth)) return false;
    } else {
      if (value instanceof Date) this.#writeNumber(DATE, value.getTime());
      return value instanceof Date;
    }
    this.#writeTag(END);
    return true;
  }

  #writeTag(tag: number): void {
    const position = this.#reserve(1);
    this.#bytes[position] = tag;
  }

  #writeNumber(tag: number, value: number): void {
    const position = this.#reserve(9);
    this.#bytes[position] = tag;
    this.#view.setFloat64(position + 1, value, true);
  }

  #writeString(text: string): void {
    const { length } = text;
    if (length <= MAX_SHORT_LENGTH) {
      const position = this.#reserve(1 + length);
      const bytes = this.#bytes;
      bytes[position] = SHORT_STRING + length;
      let bits = 0;
      for (let index = 0; index < length; index++)
        bits |= bytes[position + 1 + index] = text.charCodeAt(index);
      if (bits <= 0xff) return;
      this.#end = position;
    }
    // UTF-8 could not restore half of a surrogate pair.
    this.#writeNumber(WIDE_STRING, length);
    const position = this.#reserve(2 * length);
    Buffer.from(this.#view.buffer).write(text, position, "utf16le");
  }

  /** Returns the position of the next bytes, and may move the unfinished entry to a new buffer. */
  #reserve(count: number): number {
    if (this.#end + count > this.#bytes.length) {
      const unfinished = this.#bytes.subarray(this.#start, this.#end);
      this.#bytes = new Uint8Array(Math.max(thresholds.entryPoolBytes, 2 * (unfinished.length + count)));
      this.#bytes.set(unfinished);
      this.#view = new DataView(this.#bytes.buffer);
      this.#start = 0;
      this.#end = unfinished.length;
    }
    this.#end += count;
    return this.#end - count;
  }
}

const encoder = new Encoder();

/**
 * Encodes an entry so that `decodeEntry` restores it exactly. Returns undefined if that is impossible, as for an
 * instance of a class or an operation of a Jepsen history. Such an entry must be kept in memory.
 */
export const encodeEntry = (entry: LogEntry): Uint8Array | undefined => {
  const { location, event, gapReason, relevantIf, isCut, printed } = entry;
  const times = event && exactTimesOf(event);
  const width = event && timeWidthOf(event);
  const symbols = (times ? 1 : 0) + (width ? 1 : 0);
  // A later line may narrow the range of a time in a repeated hour.
  if (event && (Object.getOwnPropertySymbols(event).length > symbols || isInRepeatedHour(event)))
    return undefined;
  // The usual entry is its line number, its event and its printed time.
  const isUsual =
    event !== undefined &&
    (gapReason ??
      relevantIf ??
      isCut ??
      entry.isRepeat ??
      printed?.date ??
      location.file ??
      location.also) === undefined;
  const isEncoded =
    (isUsual
      ? encoder.write(location.line) && encoder.write(event) && writePrinted(entry)
      : encoder.write(entry)) &&
    encoder.write(times) &&
    encoder.write(width?.ms);
  const bytes = encoder.take();
  return isEncoded ? bytes : undefined;
};

const KINDS: readonly PrintedTime["kind"][] = ["zoned", "local", "noYear", "noDate"];

const writePrinted = ({ printed, fallsAbove }: LogEntry): boolean =>
  encoder.write(fallsAbove) &&
  encoder.write(printed?.ms) &&
  (!printed ||
    (encoder.write(printed.resolution) &&
      encoder.write(KINDS.indexOf(printed.kind)) &&
      encoder.write(printed.toArrival ?? printed.isWrapped)));

export const decodeEntry = (bytes: Uint8Array): LogEntry => {
  const decoder = new Decoder(bytes);
  const first = decoder.read() as number | LogEntry;
  const entry =
    typeof first === "number"
      ? { location: { line: first }, event: decoder.read() as LogEvent, ...readPrinted(decoder) }
      : first;
  const times = decoder.read() as ExactTimes | undefined;
  const ms = decoder.read() as number | undefined;
  if ((times ?? ms) === undefined) return entry;
  const width = ms === undefined ? undefined : { resolution: ms, ms };
  return { ...entry, event: withTimeWidth(withExactTimes(entry.event ?? {}, times), width) };
};

const readPrinted = (decoder: Decoder): Pick<LogEntry, "printed" | "fallsAbove"> => {
  const [fallsAbove, ms] = [decoder.read() as number | undefined, decoder.read()];
  const [resolution, kind, wrapper] =
    ms === undefined ? [] : [decoder.read(), decoder.read(), decoder.read()];
  const printed =
    ms !== undefined &&
    ({
      ms,
      resolution,
      kind: KINDS[kind as number],
      ...(wrapper !== undefined && { isWrapped: true }),
      ...(typeof wrapper === "number" && { toArrival: wrapper }),
    } as PrintedTime);
  return { ...(printed && { printed }), ...(fallsAbove !== undefined && { fallsAbove }) };
};

class Decoder {
  readonly #bytes: Buffer;
  /** The bytes as characters, from which short strings are cut. */
  readonly #text: string;
  #position = 0;

  constructor({ buffer, byteOffset, length }: Uint8Array) {
    this.#bytes = Buffer.from(buffer, byteOffset, length);
    this.#text = this.#bytes.toString("latin1");
  }

  read(): unknown {
    const tag = this.#bytes.readUInt8(this.#skip(1));
    if (tag >= SHORT_STRING) return this.#text.slice(this.#skip(tag - SHORT_STRING), this.#position);
    if (tag < NUMBER) return CONSTANTS[tag - FIRST_CONSTANT];
    if (tag === BIGINT) return BigInt(this.read() as string);
    if (tag === OBJECT) return this.#readFields();
    if (tag < ARRAY) {
      const number = this.#bytes.readDoubleLE(this.#skip(8));
      if (tag === WIDE_STRING) return this.#bytes.toString("utf16le", this.#skip(2 * number), this.#position);
      return tag === DATE ? new Date(number) : number;
    }
    const items: unknown[] = [];
    while (!this.#takeEnd()) items.push(this.read());
    return tag === ARRAY ? items : tag === SET ? new Set(items) : new Map(items as [unknown, unknown][]);
  }

  #readFields(): object {
    let fields: Record<string, unknown> = {};
    while (!this.#takeEnd()) {
      const name = this.read() as string;
      // Assigning this name would set the prototype.
      if (name === "__proto__") fields = { ...fields, [name]: this.read() };
      else fields[name] = this.read();
    }
    return fields;
  }

  #takeEnd(): boolean {
    const isEnd = this.#bytes[this.#position] === END;
    if (isEnd) this.#position += 1;
    return isEnd;
  }

  /** Returns the position of the skipped bytes. */
  #skip(count: number): number {
    this.#position += count;
    return this.#position - count;
  }
}
