import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parseJson } from "../../../traces/format/parseJson.ts";
import { errorCode, tryOrNull } from "../../common/files.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import type { GraphPart } from "./graphPart.ts";
import { removeTemporary } from "../../tlc/removeTemporary.ts";

/** The parts of an unfinished exploration, from which a later run can resume it. */
export class WorkDirectory {
  /** A file for temporary use. */
  readonly scratchFile: string;

  readonly #directory: string;
  readonly #claimed: string;
  #count: number;
  /** Covers the name of the directory, which identifies the model, and all parts so far. */
  #checksum: string;
  #isWritable = true;

  /**
   * Claims a directory for this process, either one left by an earlier run or a new one. Returns undefined
   * while another process holds it. Throws on I/O errors.
   */
  static open(directory: string): WorkDirectory | undefined {
    const claimed = claim(directory);
    if (claimed === undefined) return undefined;
    mkdirSync(claimed, { recursive: true });
    return new WorkDirectory(directory, claimed);
  }

  private constructor(directory: string, claimed: string) {
    this.#directory = directory;
    this.#claimed = claimed;
    this.#count = listDirectory(claimed).filter((file) => file.endsWith(".json")).length;
    this.#checksum = path.basename(directory);
    this.scratchFile = path.resolve(claimed, "scratch");
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  /** Throws if a part is missing, damaged, or from another exploration. Must be called before `save`. */
  *parts(): Generator<GraphPart> {
    for (let number = 0; number < this.#count; number += 1) {
      const [checksum, json = ""] = readFileSync(this.#fileOf(number), "utf8").split("\n");
      if (checksum !== this.#extendChecksum(json)) throw new Error(`part ${number} has the wrong checksum`);
      yield parseJson(json) as GraphPart;
    }
  }

  /** If the disk is full, this part and all later ones are dropped. The earlier parts stay valid. */
  save(part: GraphPart): void {
    if (!this.#isWritable) return;
    try {
      const partial = path.join(this.#claimed, "partial");
      const json = JSON.stringify(part);
      writeFileSync(partial, `${this.#extendChecksum(json)}\n${json}`);
      renameSync(partial, this.#fileOf(this.#count));
      this.#count += 1;
    } catch {
      this.#isWritable = false;
    }
  }

  /** Keeps the directory for the next run if it has any parts, and returns whether it did. */
  async release(): Promise<boolean> {
    await removeTemporary(this.scratchFile);
    // Another process that started at the same time may have released its own directory first.
    const isKept = !this.isEmpty && tryOrNull(() => renameSync(this.#claimed, this.#directory)) !== null;
    if (!isKept) await this.remove();
    return isKept;
  }

  remove(): Promise<void> {
    return removeTemporary(this.#claimed);
  }

  #extendChecksum(json: string): string {
    return (this.#checksum = sha256(this.#checksum + json));
  }

  #fileOf(number: number): string {
    return path.join(this.#claimed, `${number}.json`);
  }
}

/**
 * Claims a directory by renaming it, which only one process can do. A dead process's directory may be taken
 * over.
 */
const claim = (directory: string): string | undefined => {
  const claimed = `${directory}.${process.pid}`;
  const isClaimedCopy = (entry: string): boolean =>
    path.basename(entry).replace(/\.\d+$/, "") === path.basename(directory);
  const existing = existsSync(directory)
    ? directory
    : listDirectory(path.dirname(directory)).find(isClaimedCopy);
  if (existing === undefined) return claimed;
  const owner = Number(path.extname(existing).slice(1));
  if (existing !== directory && isAlive(owner)) return undefined;
  try {
    renameSync(existing, claimed);
    return claimed;
  } catch {
    return undefined;
  }
};

/** Returns the sorted paths of a directory's entries, or none if it does not exist. */
const listDirectory = (directory: string): readonly string[] =>
  (existsSync(directory) ? readdirSync(directory) : []).toSorted().map((name) => path.join(directory, name));

const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return errorCode(error) === "EPERM";
  }
};
