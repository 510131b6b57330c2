import { expect, test } from "vitest";
import { withAsciiPaths } from "./asciiPaths.ts";

const windows = (text: string) => text.replaceAll("/", "\\");

const SHORT_NAMES = new Map([
  [windows("C:/Users/Ярослав"), windows("C:/Users/A~1")],
  [windows("C:/Users/Ярослав/目录 2"), windows("C:/Users/A~1/B~1")],
]);

const rewrite = (file: string, word: string) =>
  withAsciiPaths(
    { file: windows(file), args: [windows(word)], cwd: windows("D:/Проект") },
    (prefix) => SHORT_NAMES.get(prefix) ?? prefix,
  );

test.each([
  ["C:/Users/Ярослав/LongModuleName.tla", "C:/Users/A~1/LongModuleName.tla"],
  ["-Djava.io.tmpdir=C:/Users/Ярослав", "-Djava.io.tmpdir=C:/Users/A~1"],
  [
    "C:/a.jar;C:/Users/Ярослав/目录 2/b.jar;C:/Users/Ярослав/c.jar",
    "C:/a.jar;C:/Users/A~1/B~1/b.jar;C:/Users/A~1/c.jar",
  ],
  ["D:/Проект/Lock.tla", "Lock.tla"],
  ["D:/Другой/Lock.tla", "D:/Другой/Lock.tla"],
])("Java receives %s as %s", (word, expected) => {
  expect(rewrite("C:/Users/Ярослав/bin/java.exe", word)).toMatchObject({
    file: windows("C:/Users/A~1/bin/java.exe"),
    args: [windows(expected)],
  });
});

test("other programs receive the paths as they are", () => {
  expect(rewrite("C:/node.exe", "C:/Users/Ярослав").args).toEqual([windows("C:/Users/Ярослав")]);
});
