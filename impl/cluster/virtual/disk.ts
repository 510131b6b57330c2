import type { Random } from "../prng.ts";
import type { FileSystem } from "../tcp/platform.ts";

/** Ends the code of a process that is killed in a system call. */
export class ProcessKilled extends Error {}

interface StoredFile {
  /** The content, followed by room to grow. */
  buffer: Buffer;
  length: number;
  /** The bytes at the end that the next read does not see yet. */
  unseenBytes?: number;
}

/** The working directory of one node, in memory. Writes may be short, and a crash may tear one. */
export class VirtualDisk implements FileSystem {
  /** The process is killed in this write, truncation or renaming, counted from the next one. */
  changesUntilKill = Infinity;
  /** The number of changes that did not just append to a file. */
  rewrites = 0;
  readonly #files = new Map<string, StoredFile>();
  readonly #descriptors = new Map<number, StoredFile>();
  #lastDescriptor = 0;
  #isOperator = false;
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  get openFiles(): number {
    return this.#descriptors.size;
  }

  /** Releases what a process has left behind. */
  endProcess(): void {
    this.changesUntilKill = Infinity;
    this.#descriptors.clear();
  }

  existsSync(path: string): boolean {
    return this.#files.has(path);
  }

  readFileSync(path: string): Buffer {
    const file = this.#named(path);
    const { buffer, length, unseenBytes = 0 } = file;
    file.unseenBytes = 0;
    return buffer.subarray(0, length - unseenBytes);
  }

  writeFileSync(path: string, text: string): void {
    this.#append(this.#open(path, "w"), Buffer.from(text));
  }

  appendFileSync(path: string, text: string): void {
    const [file, bytes] = [this.#open(path, "a"), Buffer.from(text)];
    this.#append(file, bytes);
    if (this.#isOperator) file.unseenBytes = this.#random.integer(0, bytes.length);
  }

  /** Makes the calls of another program, which is not killed with the process, and whose writes may overlap its reads. */
  asOperator(calls: () => void): void {
    const { changesUntilKill } = this;
    [this.changesUntilKill, this.#isOperator] = [Infinity, true];
    calls();
    [this.changesUntilKill, this.#isOperator] = [changesUntilKill, false];
  }

  openSync(path: string, flags: "a" | "w"): number {
    this.#descriptors.set(++this.#lastDescriptor, this.#open(path, flags));
    return this.#lastDescriptor;
  }

  writeSync(file: number, bytes: Buffer, offset = 0): number {
    const rest = bytes.length - offset;
    const count = rest > 1 && this.#random.oneIn(4) ? this.#random.integer(1, rest) : rest;
    this.#append(this.#opened(file), bytes.subarray(offset, offset + count));
    return count;
  }

  fdatasyncSync(file: number): void {
    this.#opened(file);
  }

  closeSync(file: number): void {
    this.#opened(file);
    this.#descriptors.delete(file);
  }

  truncateSync(path: string, length: number): void {
    this.#beginRewrite();
    // Like the system call, this pads a shorter file with zeros.
    Object.assign(this.#named(path), { buffer: Buffer.concat([this.readFileSync(path)], length), length });
  }

  renameSync(from: string, to: string): void {
    this.#beginRewrite();
    const file = this.#named(from);
    this.#files.delete(from);
    this.#files.set(to, file);
  }

  rmSync(path: string): void {
    this.#beginRewrite();
    this.#files.delete(path);
  }

  #beginRewrite(): void {
    if (--this.changesUntilKill <= 0) throw new ProcessKilled();
    this.rewrites++;
  }

  #open(path: string, flags: "a" | "w"): StoredFile {
    if (!this.#files.has(path)) this.#files.set(path, { buffer: Buffer.alloc(0), length: 0 });
    else if (flags === "w") this.truncateSync(path, 0);
    return this.#named(path);
  }

  #append(file: StoredFile, bytes: Buffer): void {
    const isKilled = --this.changesUntilKill <= 0;
    // Formats begin with a short prefix, which a uniform choice would rarely tear.
    const count = isKilled
      ? this.#random.integer(0, Math.min(bytes.length - 1, this.#random.oneOf([16, Infinity])))
      : bytes.length;
    if (file.length + count > file.buffer.length)
      file.buffer = Buffer.concat([file.buffer], 2 * (file.length + count));
    file.length += bytes.copy(file.buffer, file.length, 0, count);
    if (isKilled) throw new ProcessKilled();
  }

  #named(path: string): StoredFile {
    const file = this.#files.get(path);
    if (file === undefined)
      throw Object.assign(new Error(`ENOENT: no such file: ${path}`), { code: "ENOENT" });
    return file;
  }

  #opened(descriptor: number): StoredFile {
    const file = this.#descriptors.get(descriptor);
    if (file === undefined) throw new Error("EBADF: bad file descriptor");
    return file;
  }
}
