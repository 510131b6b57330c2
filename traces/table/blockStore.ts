import { appendFileSync, closeSync, openSync, readSync, unlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { deserialize, serialize } from "node:v8";
import { thresholds } from "../thresholds.ts";

/** Data that `serialize` can copy, apart from `kept`, which stays in memory. */
interface Storable {
  /** The approximate size in memory. */
  readonly bytes: number;
  readonly kept?: unknown;
}

/** Gives back the memory budget of a block, or closes a file, when no table needs it any more. */
const cleanup = new FinalizationRegistry<() => void>((release) => release());

let residentBytes = 0;

/** Keeps a block in memory while all tables together are within their budget, and else on the disk. */
export const storeBlock = <Block extends Storable>(block: Block): (() => Block) => {
  const { bytes } = block;
  const load = residentBytes + bytes > thresholds.tableMemoryBytes ? spill(block) : undefined;
  if (load !== undefined) return load;
  residentBytes += bytes;
  cleanup.register(block, releaseBytes.bind(undefined, bytes));
  return () => block;
};

const releaseBytes = (bytes: number): void => {
  residentBytes -= bytes;
};

/** A temporary file without a name, so that no other process can open it, and no crash can leave it behind. */
interface SpillFile {
  readonly descriptor: number;
  size: number;
}

let currentFile: WeakRef<SpillFile> | undefined;

const openSpillFile = (): SpillFile => {
  const name = path.join(tmpdir(), `tla-conformance-${crypto.randomUUID()}`);
  const file = { descriptor: openSync(name, "ax+", 0o600), size: 0 };
  cleanup.register(file, closeSync.bind(undefined, file.descriptor));
  unlinkSync(name);
  currentFile = new WeakRef(file);
  return file;
};

/** Returns undefined if the disk is full or cannot be written. The block then stays in memory. */
const spill = <Block extends Storable>({ kept, ...data }: Block): (() => Block) | undefined => {
  const bytes = serialize(data);
  try {
    const file = currentFile?.deref() ?? openSpillFile();
    appendFileSync(file.descriptor, bytes);
    file.size += bytes.length;
    return createLoader(file, file.size - bytes.length, bytes.length, kept);
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    // A part of the block may have been written.
    currentFile = undefined;
    return undefined;
  }
};

/** A block is read in several slices. */
let latest: { readonly load: () => Storable; readonly block: Storable } | undefined;

const createLoader = <Block extends Storable>(
  file: SpillFile,
  position: number,
  length: number,
  kept: Block["kept"],
): (() => Block) =>
  function load(): Block {
    if (latest?.load === load) return latest.block as Block;
    const bytes = Buffer.allocUnsafe(length);
    if (readSync(file.descriptor, bytes, 0, length, position) !== length)
      throw new Error("a temporary file with events is incomplete");
    const block = { ...(deserialize(bytes) as Block), kept };
    latest = { load, block };
    return block;
  };
