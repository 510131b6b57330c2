import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { createTestSession, withTempDir } from "../../check/fixtures/validate.ts";
import { loadSpec } from "../load/loadSpec.ts";
import { levelOf } from "./properties.ts";

const OPERATORS = ["+", "-", "*", "^", "<", ">", "<=", ">=", "%", String.raw`\div`, ".."];

const LEVELS = [
  ...OPERATORS.flatMap((operator) => [[`x ${operator} 2`, 1] as const, [`2 ${operator} x'`, 2] as const]),
  ["Twice(x)", 1],
  ["Twice(x')", 2],
  ["Twice(3)", 0],
  ["-x", 1],
  ["TLCGet(x)", 1],
] as const;

test("an expression that reads a variable is never taken for a constant", () =>
  withTempDir(async (directory) => {
    const files = { specFile: path.join(directory, "M.tla"), cfgFile: path.join(directory, "M.cfg") };
    const definitions = LEVELS.map(([text], index) => `E${index} == ${text}\n`).join("");
    const head = "---- MODULE M ----\nEXTENDS Integers, TLC\nVARIABLE x\nTwice(n) == 2 * n\n";
    writeFileSync(files.specFile, `${head}${definitions}Init == x = 0\nNext == x' = x\n====`);
    writeFileSync(files.cfgFile, "INIT Init NEXT Next");
    const spec = await loadSpec({ ...files, ...createTestSession(path.join(directory, "out")) });
    if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
    const { model } = spec.value;
    const levels = LEVELS.map(([text], index) => {
      const expression = model.exported.get(`E${index}`)?.body;
      return [text, expression && levelOf({ expression, frames: [] }, model)];
    });
    expect(levels).toEqual(LEVELS);
  }));
