import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { readModules, textOfModule } from "./modules.ts";

const directory = directoryForSuite();

const ORIGINAL = "EXTENDS Added\n";
writeFileSync(path.join(directory, "Desk.tla"), ORIGINAL);
writeFileSync(path.join(directory, "Added.tla"), "");

it.each([
  ["Desk.toolbox/Model_1/MC.tla", "old", ORIGINAL, ["the original is used"]],
  ["Desk.toolbox/Model_2/MC.tla", "EXTENDS Added\r\n", ORIGINAL, []],
  ["Desk.toolbox/Model_3/Desk.tla", "old", "old", ["the copy is used"]],
  ["Desk.toolbox/Model_1_SnapShot_17/MC.tla", "old", "old", ["the copy is used"]],
  ["models/small/MC.tla", "old", "old", []],
])("the spec %s next to the copy %j reads %j", async (name, copy, expected, warnings) => {
  const model = path.dirname(path.join(directory, name));
  mkdirSync(model, { recursive: true });
  writeFileSync(path.join(model, "MC.tla"), "EXTENDS Desk");
  writeFileSync(path.join(model, "Desk.tla"), copy);
  const modules = await readModules(path.join(directory, name));
  if (!modules.ok) throw new Error(JSON.stringify(modules.problems));
  expect(textOfModule(modules.value, "Desk")).toBe(expected);
  expect(modules.value.byName.has("Added")).toBe(expected === ORIGINAL);
  expect(modules.value.warnings.map(({ message }) => message.split("; ")[1])).toEqual(warnings);
});
