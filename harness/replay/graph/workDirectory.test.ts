import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { GraphPart } from "./graphPart.ts";
import { WorkDirectory } from "./workDirectory.ts";

const root = directoryForSuite();

const acquire = (directory: string): WorkDirectory => {
  const work = WorkDirectory.open(directory);
  if (work === undefined) throw new Error("the directory is in use");
  return work;
};

const partWith = (value: number): GraphPart => ({
  values: [value],
  found: [],
  arguments: [],
  steps: [],
  explored: [],
});

describe("the work directory of an unfinished exploration", () => {
  it("starts empty, and is deleted on removal or on release without a part", async () => {
    const directory = path.join(root, "new", "a.work");
    const first = acquire(directory);
    expect(first.isEmpty).toBe(true);
    expect(await first.release()).toBe(false);
    const second = acquire(directory);
    second.save(partWith(1));
    await second.remove();
    expect(readdirSync(path.dirname(directory))).toEqual([]);
  });

  it("has the parts of all earlier runs, in order", async () => {
    const directory = path.join(root, "b.work");
    const parts = Array.from({ length: 12 }, (_, number) => partWith(number));
    for (const [number, part] of parts.entries()) {
      const work = acquire(directory);
      expect([...work.parts()]).toEqual(parts.slice(0, number));
      work.save(part);
      expect(await work.release()).toBe(true);
      expect(existsSync(directory)).toBe(true);
    }
    expect([...acquire(directory).parts()]).toEqual(parts);
  });

  /** Saves two parts, and returns the directory and the file of the second part. */
  const saveParts = async (name: string, firstValue = 1) => {
    const directory = path.join(root, name);
    const work = acquire(directory);
    work.save(partWith(firstValue));
    work.save(partWith(2));
    await work.release();
    return { directory, file: path.join(directory, "1.json") };
  };

  it("rejects a damaged part that is still valid JSON", async () => {
    const { directory, file } = await saveParts("damaged.work");
    writeFileSync(file, readFileSync(file, "utf8").replace("[2]", "[3]"));
    expect(() => [...acquire(directory).parts()]).toThrow("part 1 has the wrong checksum");
  });

  it("rejects the parts of another model, and a part of another exploration of the same model", async () => {
    const renamed = path.join(root, "renamed.work");
    renameSync((await saveParts("original.work")).directory, renamed);
    expect(() => [...acquire(renamed).parts()]).toThrow("part 0 has the wrong checksum");
    const { directory, file } = await saveParts("first/same.work");
    copyFileSync((await saveParts("second/same.work", 5)).file, file);
    expect(() => [...acquire(directory).parts()]).toThrow("part 1 has the wrong checksum");
  });

  it("saves no further part after one could not be written", async () => {
    const directory = path.join(root, "c.work");
    const work = acquire(directory);
    const claimed = path.dirname(work.scratchFile);
    work.save(partWith(1));
    renameSync(claimed, path.join(root, "away"));
    work.save(partWith(2));
    renameSync(path.join(root, "away"), claimed);
    work.save(partWith(3));
    await work.release();
    expect([...acquire(directory).parts()]).toEqual([partWith(1)]);
  });

  it("is dropped if another process has released its own first", async () => {
    const directory = path.join(root, "both", "e.work");
    const work = acquire(directory);
    work.save(partWith(1));
    mkdirSync(path.join(directory, "0.json"), { recursive: true });
    expect(await work.release()).toBe(false);
    expect(readdirSync(path.dirname(directory))).toEqual(["e.work"]);
  });

  it("is locked by one process until that process exits", () => {
    const directory = path.join(root, "d.work");
    const work = acquire(directory);
    work.save(partWith(1));
    expect(WorkDirectory.open(directory)).toBeUndefined();
    renameSync(path.dirname(work.scratchFile), `${directory}.1`);
    expect(WorkDirectory.open(directory)).toBeUndefined();
    renameSync(`${directory}.1`, `${directory}.999999999`);
    expect(acquire(directory).isEmpty).toBe(false);
  });
});
