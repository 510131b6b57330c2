import { once } from "node:events";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { batchCommandLine, readLines, resolveProgram, spawnGuarded } from "./spawnGuarded.ts";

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

test.each([
  ["C:\\a b\\run.cmd", "win32", '"C:\\a b\\run.cmd" "x & y"'],
  ["C:\\a b\\gradlew", "win32", '"C:\\a b\\gradlew.bat" "x & y"'],
  ["C:\\a b\\model", "win32", undefined],
  ["C:\\a b\\run.cmd", "linux", undefined],
] as const)("the line for cmd.exe that starts %s on %s is %s", (program, platform, line) => {
  const files = ["run.cmd", "gradlew", "gradlew.bat", "model.exe", "model.bat"].map(
    (name) => `C:\\a b\\${name}`,
  );
  expect(batchCommandLine(program, ["x & y"], platform, (file) => files.includes(file))).toBe(line);
});
