import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { createIgnoredDirectory } from "../../common/ignoredDirectory.ts";
import { prepareBlob } from "./blob.ts";
import { makeRunDir, removeRunDir } from "./runDirectory.ts";

const originalCwd = process.cwd();
let tempDir = "";
beforeEach(() => {
  tempDir = mkdtempSync(path.join(os.tmpdir(), "runs-"));
  process.chdir(tempDir);
});
afterEach(() => {
  process.chdir(originalCwd);
  rmSync(tempDir, { recursive: true, force: true });
});

const listIgnoreFiles = (): readonly string[] =>
  readdirSync(".", { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".gitignore"));

it("keeps the last 20 run directories and all other files, and never prunes a directory chosen by the user", async () => {
  const ownRun = "2019-01-01T120000-staging";
  for (const outDir of ["runs", "mine"]) {
    for (let day = 1; day <= 28; day += 1)
      await createIgnoredDirectory(path.join(outDir, `2020-01-${String(day).padStart(2, "0")}T120000-check`));
    for (const name of ["notes", ownRun]) mkdirSync(path.join(outDir, name));
    for (const name of readdirSync(outDir)) utimesSync(path.join(outDir, name), 1000, 1000);
  }
  expect(await makeRunDir("check")).toMatch(/-check$/);
  const remaining = readdirSync("runs").toSorted();
  expect(remaining).toHaveLength(22);
  expect(remaining).toContain("notes");
  expect(remaining.slice(0, 2)).toEqual([ownRun, "2020-01-10T120000-check"]);
  await makeRunDir("check", "mine");
  expect(readdirSync("mine")).toHaveLength(31);
});

it("keeps a recorded trace in an old run directory", async () => {
  for (let day = 10; day <= 30; day += 1) await createIgnoredDirectory(`runs/2020-01-${day}T120000-record`);
  const oldest = "runs/2020-01-10T120000-record";
  mkdirSync(`${oldest}/traces`);
  for (const name of ["traces/a.ndjson", "tlc.out"]) writeFileSync(`${oldest}/${name}`, "text");
  utimesSync(oldest, 1000, 1000);
  await makeRunDir("check");
  expect(readdirSync(oldest).toSorted()).toEqual([".gitignore", ".pruned", "traces"]);
});

it("hides only the run directory from Git, and nothing in a directory chosen by the user", async () => {
  await makeRunDir("check", "mine");
  const runDir = await makeRunDir("check");
  expect(listIgnoreFiles()).toEqual([path.join(runDir, ".gitignore")]);
});

it("hides the directory of shards from Git only if it is new", async () => {
  const options = { shard: { index: 1, of: 2 } };
  mkdirSync(path.join("runs", "shards"), { recursive: true });
  await prepareBlob("check", [], options);
  expect(listIgnoreFiles()).toEqual([]);
  rmSync("runs", { recursive: true });
  await prepareBlob("check", [], options);
  expect(listIgnoreFiles()).toEqual([path.join("runs", "shards", ".gitignore")]);
});

it.each([true, false])("removes the parent of a run directory only if it is new: %s", async (isNew) => {
  await removeRunDir(await makeRunDir("init"), isNew);
  expect(existsSync("runs")).toBe(!isNew);
});
