import { expect, test } from "vitest";
import { writeFiles } from "../fixtures/writeFiles.ts";
import { isBinaryFile } from "./binaryFile.ts";

const LINE = "2026-05-04 10:00:00 INFO started\n";
const ZEROS = "\0".repeat(600_000);

test.for<readonly [string, boolean, string]>([
  ["a log", false, LINE],
  ["an empty file", false, ""],
  ["a log after copytruncate", false, ZEROS + LINE],
  ["a log after a crash", false, `${LINE}\0\0\0${LINE}`],
  ["a file that is only allocated", true, ZEROS],
  ["a journal with text in it", true, `!bmq\u0001\0\0${LINE}`],
])("whether %s is binary: %s", async ([, expected, content]) => {
  const [file = ""] = writeFiles({ "a.log": content });
  expect(await isBinaryFile(file)).toBe(expected);
});
