import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { readLines } from "../../../traces/files/readLines.ts";
import { writeFiles } from "../../../traces/fixtures/writeFiles.ts";
import { combineQuotes, restoreQuotes, withQuotes } from "../../check/decide/storedQuotes.ts";
import { readConfig } from "../config/readConfig.ts";
import { quoteLines } from "./quoteLines.ts";

const HEADER = '{"format":"tla-trace","version":1,"spec":"Lock"}';

const write = (name: string, text: string): string => writeFiles({ [name]: text })[0] ?? "";

const sourceAt = async (file: string, line: number, code = "TRC040", since = Date.now()) =>
  (await quoteLines([{ code, message: "", file, line }], since))[0]?.source;

describe("quoteLines", () => {
  it.each([
    ["a.log", "one\r\n  two \r\nthree", 2, "TRC040", "two"],
    ["a.log", "one\ntwo", 2, "TRC040", "two"],
    ["a.log", "one\ntwo", 1, "TRC040", "one"],
    ["a.log.gz", "one\ntwo\n", 2, "CFG128", "two"],
    ["a.ndjson", `\ufeff${HEADER}\n`, 1, "TRC044", HEADER],
    ["A.tla", "---- MODULE A ----\nInit == x\n====\n", 2, "SPC034", "Init == x"],
    ["A.cfg", "INIT Inti\n", 1, "CFG011", "INIT Inti"],
    ["a.log", `one\n${"x".repeat(5000)}\n`, 2, "TRC040", `${"x".repeat(240)}...`],
  ])("quotes a line of %s (%#)", async (...[name, text, line, code, source]) => {
    expect(await sourceAt(write(name, text), line, code)).toBe(source);
  });

  it.each([
    ["a line that does not exist", "a.log", "one\n", 2, "TRC040"],
    ["line 1 for a whole log", "a.log", "one\n", 1, "TRC043"],
    ["a state of an ITF file", "a.itf.json", '{\n"states": []\n}', 2, "TRC040"],
    ["the generated cfg of a Quint spec", "a.qnt", "module a {\n}", 2, "CFG041"],
    ["a spec whose lines SANY counts differently", "A.tla", "a\nb\rc\nd\n", 3, "SPC034"],
    ["a spec that lacks its translation", "A.tla", "(* --algorithm A *)\nb\n", 2, "SPC054"],
    ["code", "helper.mjs", "\nconst token = 'secret';\n", 2, "CFG073"],
    ["a driver", "driver.py", "\ntoken = 'secret'\n", 2, "DRV003"],
  ])("does not quote %s", async (...[, name, text, line, code]) => {
    expect(await sourceAt(write(name, text), line, code)).toBeUndefined();
  });

  it("does not quote a config file, whatever its name", async () => {
    const file = write("settings.json", '{\n"definitions": "A == 1", "record": "app --token secret"\n}');
    await readConfig(file);
    expect(await sourceAt(file, 2, "SPC054")).toBeUndefined();
  });

  it("does not quote a changed or deleted file, a directory or standard input", async () => {
    const file = write("a.log", "one\ntwo\n");
    const since = Date.now() - 1000;
    writeFileSync(file, "other\nlines\n");
    expect(await sourceAt(file, 2, "TRC040", since)).toBeUndefined();
    rmSync(file);
    for (const name of [file, path.dirname(file), "-", "/dev/stdin"])
      expect(await sourceAt(name, 2)).toBeUndefined();
  });

  it("stops reading at the end of the budget, and quotes no part of a line", async () => {
    const file = write("a.log", `one\n${"x".repeat(2_000_000)}\nthree\n`);
    const budget = { bytes: 10, lines: 10 };
    expect([...(await readLines(file, new Set([1, 2, 3]), { since: Date.now(), budget }))]).toEqual([
      [1, "one"],
    ]);
  });

  it("keeps the lines of a shard for the combined report", () => {
    const problem = { code: "TRC040", message: "", file: "a.log", line: 2 };
    const shard = withQuotes({}, { errors: [{ ...problem, source: "two" }], warnings: [] });
    const restored = restoreQuotes([problem, { ...problem, line: 3 }], combineQuotes([{}, shard]));
    expect(restored.map(({ source }) => source)).toEqual(["two", undefined]);
  });
});
