import {
  existsSync,
  mkdtempSync,
  rmSync,
  statSync,
  writeFileSync,
  readdirSync,
  readFileSync,
  symlinkSync,
} from "node:fs";
import path from "node:path";
import { expect, test, afterEach, beforeEach } from "vitest";
import { tmpdir } from "node:os";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { makeDirectory, createFile, replaceFile } from "./files.ts";

const root = directoryForSuite();

test("makeDirectory creates missing parents, and accepts an existing directory", async () => {
  const directory = path.join(root, "a", "b", "c");
  await makeDirectory(directory);
  await makeDirectory(directory);
  expect(statSync(directory).isDirectory()).toBe(true);
});

test("makeDirectory fails if the path or a parent is a file", async () => {
  const file = path.join(root, "file");
  writeFileSync(file, "");
  await expect(makeDirectory(file)).rejects.toThrow("EEXIST");
  await expect(makeDirectory(path.join(file, "in", "it"))).rejects.toThrow("ENOTDIR");
});

test.skipIf(!existsSync("/proc/self"))("makeDirectory fails where no directory can be created", async () => {
  await expect(makeDirectory("/proc/nowhere")).rejects.toThrow("ENOENT");
  await expect(makeDirectory("/proc/nowhere/at/all")).rejects.toThrow("ENOENT");
});

let directory = "";
beforeEach(() => (directory = mkdtempSync(path.join(tmpdir(), "replace-"))));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const texts = Array.from({ length: 20 }, (_, index) => `${index} `.repeat(50_000));

test("concurrent calls of replaceFile leave one complete file", async () => {
  const file = path.join(directory, "file");
  await Promise.all(texts.map((text) => replaceFile(file, text)));
  expect(texts).toContain(readFileSync(file, "utf8"));
  expect(readdirSync(directory)).toEqual(["file"]);
});

test("exactly one concurrent call of createFile succeeds, and the file has its content", async () => {
  const file = path.join(directory, "file");
  const results = await Promise.allSettled(texts.map((text) => createFile(file, text)));
  const winners = texts.filter((_, index) => results[index]?.status === "fulfilled");
  expect(winners).toEqual([readFileSync(file, "utf8")]);
  expect(readdirSync(directory)).toEqual(["file"]);
});

test("replaceFile writes through a symbolic link or to a device without replacing it", async () => {
  symlinkSync(path.join(directory, "file"), path.join(directory, "link"));
  await replaceFile(path.join(directory, "file"), "old");
  await replaceFile(path.join(directory, "link"), "new");
  expect(readFileSync(path.join(directory, "file"), "utf8")).toBe("new");
  if (!existsSync("/dev/full")) return;
  await expect(replaceFile("/dev/full", "new")).rejects.toMatchObject({ code: "ENOSPC" });
  expect(statSync("/dev/full").isCharacterDevice()).toBe(true);
});
