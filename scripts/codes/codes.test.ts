import { readFileSync, readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { CODE_ROWS, codesPage } from "./codesPage.ts";
import { CODE_TITLES } from "./codeTitles.ts";

const readSources = (directory: string): readonly string[] =>
  readdirSync(packageFile(directory), { recursive: true, encoding: "utf8" })
    .filter((file) => /(?<!\.test)\.tsx?$/u.test(file) && !file.includes("fixtures"))
    .map((file) => readFileSync(packageFile(directory, file), "utf8"));

/** A problem code in a string literal, unless the code is only compared. */
const CODE_LITERAL = /(?<![!=]== ")(?<=")[A-Z]{3}\d{3}(?=")/gu;

test("every code in the sources has a title, and every title has a code in the sources", () => {
  const sources = ["traces", "harness"].flatMap(readSources);
  const used = new Set(sources.flatMap((source) => source.match(CODE_LITERAL) ?? []));
  const titled = new Set(CODE_ROWS.map(({ code }) => code));
  const withoutTitle = [...used].filter((code) => !titled.has(code));
  const unused = [...titled].filter((code) => !used.has(code));
  expect(withoutTitle, "add these codes to scripts/codes/codeTitles.ts").toEqual([]);
  expect(unused, "remove the titles of these codes").toEqual([]);
});

test("the entries are ordered by code, distinct, and in sentences", () => {
  const codes = Object.keys(CODE_TITLES);
  expect(codes).toEqual(codes.toSorted());
  const texts = CODE_ROWS.map(({ text }) => text);
  expect(texts.filter((text, index) => texts.indexOf(text) < index)).toEqual([]);
  expect(texts.filter((text) => !/^[A-Z`].*\.$/u.test(text))).toEqual([]);
});

test("docs/reference/codes.md lists every code and is up to date (regenerate it with -u)", async () => {
  const page = codesPage();
  const unlisted = CODE_ROWS.filter(({ code }) => !page.includes(`| ${code} |`));
  expect(unlisted, "add a table for the prefix to scripts/codes/codesPage.ts").toEqual([]);
  await expect(page).toMatchFileSnapshot(packageFile("docs", "reference", "codes.md"));
});
