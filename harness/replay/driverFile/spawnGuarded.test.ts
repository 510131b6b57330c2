import { once } from "node:events";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { readLines, resolveProgram, spawnGuarded } from "./spawnGuarded.ts";

test("starts npx, which is a batch file on Windows", { tags: "nightly" }, async () => {
  const { child, kill } = spawnGuarded({ command: ["npx", "--version"], directory: "." });
  expect(await text(child.stdout).finally(kill)).toMatch(/^\d+\./);
});

test.each([
  ["./gradlew", "C:\\my project\\gradlew"],
  ["build\\model.exe", "C:\\my project\\build\\model.exe"],
  ["D:\\model.exe", "D:\\model.exe"],
  ["mvn", "mvn"],
])("resolves %s against the config file's directory on Windows", (file, expected) => {
  expect(resolveProgram(file, "C:\\my project", "win32")).toBe(expected);
});

test("reads lines that end in CRLF, even across chunks", async () => {
  const stream = Readable.from(["a\r\nb\r", "\nc\n"].map((text) => Buffer.from(text)));
  const lines: string[] = [];
  readLines(stream, (line) => void lines.push(line));
  await once(stream, "end");
  expect(lines).toEqual(["a", "b", "c"]);
});
