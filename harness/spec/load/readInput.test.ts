import { writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { readCfg } from "./loadSpec.ts";
import { createSourceReader } from "./modules.ts";
import { readInput, findCodeEncodingError } from "./readInput.ts";

const directory = directoryForSuite();

const write = async (name: string, content: string | Buffer): Promise<string> => {
  const file = path.join(directory, name);
  await writeFile(file, content);
  return file;
};

describe("readInput", () => {
  const kind = { code: "CFG002", noun: "configuration", maxBytes: 100, repair: "Fix it." };

  test("reads a file of exactly the maximum size", async () => {
    const file = await write("a.cfg", "é".repeat(50));
    expect(await readInput(file, kind)).toEqual({ ok: true, value: "é".repeat(50) });
  });

  test.each([
    ["too large", "x".repeat(101), /larger than 100 bytes/],
    ["not UTF-8", Buffer.from("a\ncaf\xe9", "latin1"), /expected UTF-8, found the byte E9/],
  ])("rejects a file that is %s, with the given code", async (_name, content, message) => {
    const file = await write("b.cfg", content);
    const result = await readInput(file, kind);
    expect(result).toMatchObject({ ok: false, problems: [{ code: "CFG002", file }] });
    if (!result.ok) expect(result.problems[0]?.message).toMatch(message);
  });

  test("rejects a directory and a missing file", async () => {
    expect(await readInput(directory, kind)).toMatchObject({ ok: false, problems: [{ code: "CFG002" }] });
    expect(await readInput(path.join(directory, "no"), kind)).toMatchObject({ ok: false });
  });
});

test("accepts a cfg whose comments are not UTF-8", async () => {
  const file = await write("latin.cfg", Buffer.from("\\* F\xfcr alle\nINIT I\nNEXT N\n", "latin1"));
  expect(await readCfg(file)).toMatchObject({ ok: true, value: { init: "I" } });
});

test.each([
  ["a string in a module", 'F\xfcr alle.\n---- MODULE M ----\n\\* f\xfcr\nx == "f\xfcr"\n====', 4],
  ["a string in a cfg", '(* f\xfcr (* alle *) \xfc *)\nName = "f\xfcr"', 2],
])("%s must be UTF-8, or TLC would read a different string", (_name, code, line) => {
  expect(findCodeEncodingError(Buffer.from(code, "latin1"))).toMatchObject({ line });
  expect(findCodeEncodingError(Buffer.from(code))).toBeUndefined();
});

test("extracts source text by SANY's column numbers in lines with tabs", () => {
  const bytes = Buffer.from("---- MODULE Tabs ----\r\n\t/\\ x < 5\r\nab\tcd\te\r\n====\r\n");
  const source = createSourceReader({ byName: new Map([["Tabs", { file: "Tabs.tla", bytes }]]) });
  const textAt = (line: number, column: number, endColumn: number) =>
    source({ module: "Tabs", line, column, endLine: line, endColumn });
  expect(textAt(2, 12, 16)).toBe("x < 5");
  expect(textAt(3, 9, 10)).toBe("cd");
  expect(textAt(3, 17, 17)).toBe("e");
});
