import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { GraphPart } from "./graphPart.ts";
import { WorkDirectory } from "./workDirectory.ts";

const root = mkdtempSync(path.join(os.tmpdir(), "work-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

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
    for (const part of parts) {
      const work = acquire(directory);
      work.save(part);
      expect(await work.release()).toBe(true);
      expect(existsSync(directory)).toBe(true);
    }
    expect([...acquire(directory).parts()]).toEqual(parts);
  });

  it("saves no further part after one could not be written", () => {
    const work = acquire(path.join(root, "c.work"));
    const claimed = path.dirname(work.scratchFile);
    work.save(partWith(1));
    renameSync(claimed, path.join(root, "away"));
    work.save(partWith(2));
    renameSync(path.join(root, "away"), claimed);
    work.save(partWith(3));
    expect([...work.parts()]).toEqual([partWith(1)]);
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
