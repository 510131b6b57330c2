import { closeSync, mkdirSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { storeBlock } from "../../../traces/table/blockStore.ts";

/** The position of a record, counted in bytes from the first one ever written. */
export type Position = number;

/** The predecessor of the first record in a chain. */
export const NO_RECORD: Position = -1;

/** A text, bytes, or an object that has neither form and therefore stays in memory. */
export type Payload = string | Uint8Array | object;

export interface JournalRecord {
  readonly position: Position;
  readonly chain: number;
  readonly payload: Payload;
}

/**
 * A record starts with the length of its payload, its chain, the position of its predecessor in the chain, and
 * whether it is a text.
 */
const HEADER_BYTES = 17;

/** An object counts towards `maxBytes` like these bytes. */
const OBJECT_PADDING = new Uint8Array(256);

/** The number of files into which a journal with a limit is divided. It drops one file at a time. */
const FILE_COUNT = 4;

interface JournalFile {
  readonly name: string;
  readonly descriptor: number;
  readonly start: Position;
}

const keptFiles = new FinalizationRegistry<number>(closeSync);

const viewOf = ({ buffer, byteOffset, length }: Buffer): DataView => new DataView(buffer, byteOffset, length);

/**
 * An append-only store for the entries of logs, so that a log is read and converted only once. The records of one
 * run form a chain in which each points to its predecessor, so a run costs one position in memory. Nothing is written
 * to disk until the buffer is full.
 */
export class Journal {
  /** Set if the disk could not be written. The journal then keeps only its buffer. */
  failure: Problem | undefined;
  readonly #directory: string;
  readonly #maxBytes: number;
  readonly #files: JournalFile[] = [];
  readonly #objects = new Map<Position, object>();
  #buffer: Buffer;
  #view: DataView;
  /** Takes the place of the buffer in a journal that is kept. */
  #loadBuffer: (() => { readonly records: Buffer }) | undefined;
  #bufferStart: Position = 0;
  #bufferLength = 0;
  #start: Position = 0;

  /** Beyond `maxBytes`, the oldest records are dropped. */
  constructor(directory: string, maxBytes = Infinity) {
    this.#directory = directory;
    this.#maxBytes = maxBytes;
    this.#buffer = Buffer.allocUnsafe(thresholds.journalBufferBytes);
    this.#view = viewOf(this.#buffer);
  }

  /** The position of the oldest record that has not been dropped. */
  get start(): Position {
    return this.#start;
  }

  /** The position of the next record. */
  get end(): Position {
    return this.#bufferStart + this.#bufferLength;
  }

  append(chain: number, previous: Position, payload: Payload): Position {
    const isText = typeof payload === "string";
    const content = isText || payload instanceof Uint8Array ? payload : OBJECT_PADDING;
    const maxLength = HEADER_BYTES + (isText ? 3 : 1) * content.length;
    if (this.#bufferLength + maxLength > this.#buffer.length) this.#flush(maxLength);
    const position = this.end;
    const offset = this.#bufferLength;
    let { length } = content;
    if (typeof content === "string") length = this.#buffer.write(content, offset + HEADER_BYTES);
    else this.#buffer.set(content, offset + HEADER_BYTES);
    this.#view.setUint32(offset, length, true);
    this.#view.setInt32(offset + 4, chain, true);
    this.#view.setFloat64(offset + 8, previous, true);
    this.#view.setUint8(offset + 16, Number(isText));
    this.#bufferLength += HEADER_BYTES + length;
    if (content !== payload) this.#objects.set(position, payload as object);
    return position;
  }

  /**
   * Returns the payloads of the chain that ends at `last`, oldest first, from the position `from` on. Returns
   * undefined if some of them have been dropped.
   */
  readChain(last: Position, from: Position = 0): readonly Payload[] | undefined {
    const payloads: Payload[] = [];
    for (let position = last; position >= from;) {
      if (position < this.#start) return undefined;
      const bytes = this.#readRecords(position, 512);
      payloads.push(this.#payloadAt(position, bytes, 0));
      position = bytes.readDoubleLE(8);
    }
    return payloads.reverse();
  }

  /** Yields the records of the selected chains in the order in which they were written. */
  *scan(isSelected: (chain: number) => boolean, from: Position = this.#start): Generator<JournalRecord> {
    for (let position = from; position < this.end;) {
      // The copy stays valid if records are appended in the meantime.
      const bytes = Buffer.from(this.#readRecords(position, 1024 * 1024));
      for (let offset = 0; offset + HEADER_BYTES <= bytes.length;) {
        const size = HEADER_BYTES + bytes.readUInt32LE(offset);
        if (offset + size > bytes.length) break;
        const chain = bytes.readInt32LE(offset + 4);
        if (isSelected(chain)) yield { position, chain, payload: this.#payloadAt(position, bytes, offset) };
        offset += size;
        position += size;
      }
    }
  }

  /**
   * Takes the place of `close` if the records are still needed. No record may follow. The files lose their names, so that
   * the disk space is free when the journal has been collected, or however the process ends. The buffer is stored like the
   * block of a table, because a command may keep thousands of journals.
   */
  keep(): void {
    const records = Buffer.from(this.#buffer.subarray(0, this.#bufferLength));
    this.#loadBuffer = storeBlock({ records, bytes: records.length });
    this.#buffer = Buffer.alloc(0);
    this.#view = viewOf(this.#buffer);
    for (const { name, descriptor } of this.#files) {
      rmSync(name, { force: true });
      keptFiles.register(this, descriptor);
    }
  }

  /** Deletes the files. */
  close(): void {
    while (this.#files.length > 0) this.#dropOldestFile();
  }

  #payloadAt(position: Position, bytes: Buffer, offset: number): Payload {
    const start = offset + HEADER_BYTES;
    const end = start + bytes.readUInt32LE(offset);
    if (bytes[offset + 16] === 1) return bytes.toString("utf8", start, end);
    // The copy stays valid when the buffer is used again.
    return this.#objects.get(position) ?? Buffer.from(bytes.subarray(start, end));
  }

  /** Returns about `size` bytes from a position on, and at least one whole record. */
  #readRecords(position: Position, size: number): Buffer {
    const bytes = this.#read(position, size);
    const recordSize = HEADER_BYTES + bytes.readUInt32LE(0);
    return recordSize <= bytes.length ? bytes : this.#read(position, recordSize);
  }

  #read(position: Position, size: number): Buffer {
    const offset = position - this.#bufferStart;
    if (offset >= 0) {
      const buffer = this.#loadBuffer?.().records ?? this.#buffer;
      return buffer.subarray(offset, Math.min(offset + size, this.#bufferLength));
    }
    const file = this.#files.findLast(({ start }) => start <= position);
    if (file === undefined) throw new Error(`the journal has no record at ${position}`);
    const bytes = Buffer.allocUnsafe(size);
    return bytes.subarray(0, readSync(file.descriptor, bytes, 0, size, position - file.start));
  }

  /** Writes the buffer to disk, and makes room for a record of the given size. */
  #flush(recordSize: number): void {
    this.failure ??= this.#writeBuffer();
    this.#bufferStart = this.end;
    this.#bufferLength = 0;
    // Most runs never need their records again, so the check goes on, and gives the disk space back.
    if (this.failure !== undefined) {
      this.close();
      this.#forgetDropped();
    }
    if (recordSize > this.#buffer.length) this.#buffer = Buffer.allocUnsafe(recordSize);
    this.#view = viewOf(this.#buffer);
  }

  #writeBuffer(): Problem | undefined {
    try {
      const { descriptor } = this.#currentFile();
      for (let offset = 0; offset < this.#bufferLength;)
        offset += writeSync(descriptor, this.#buffer, offset, this.#bufferLength - offset);
      return undefined;
    } catch (error) {
      if (!(error instanceof Error && "syscall" in error)) throw error;
      return {
        code: "TLC003",
        file: this.#directory,
        message: `some runs must be read again, but the temporary copy of the log's events could not be written: ${error.message}`,
        repair: "Choose a directory with about as much free space as the size of the log, with --out-dir.",
      };
    }
  }

  #currentFile(): JournalFile {
    const start = this.#bufferStart;
    const latest = this.#files.at(-1);
    if (latest !== undefined && start - latest.start < this.#maxBytes / FILE_COUNT) return latest;
    mkdirSync(this.#directory, { recursive: true });
    const name = path.join(this.#directory, `journal-${start}`);
    const file = { name, descriptor: openSync(name, "w+", 0o600), start };
    this.#files.push(file);
    if (this.#files.length > FILE_COUNT) this.#dropOldestFile();
    return file;
  }

  #dropOldestFile(): void {
    for (const { name, descriptor } of this.#files.splice(0, 1)) {
      closeSync(descriptor);
      rmSync(name, { force: true });
    }
    this.#forgetDropped();
  }

  #forgetDropped(): void {
    this.#start = this.#files[0]?.start ?? this.#bufferStart;
    for (const position of this.#objects.keys()) {
      if (position >= this.#start) break;
      this.#objects.delete(position);
    }
  }
}
