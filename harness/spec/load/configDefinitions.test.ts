import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import {
  DEFINITIONS_MODULE,
  formatDefinitionsLine,
  formatModulePlace,
} from "../../common/definitionsPlace.ts";
import { fileLocation } from "./authoredSource.ts";
import { readModules } from "./modules.ts";

const directory = directoryForSuite();
const TEXT = "A == 1\n\nB == A \\in {}";

/** Returns the place of B in the config file, and its text in a report. */
const locate = async (config: string): Promise<{ readonly position: string; readonly text: string }> => {
  const [specFile, file] = [path.join(directory, "S.tla"), path.join(directory, "c.mjs")];
  writeFileSync(specFile, "---- MODULE S ----\n====\n");
  writeFileSync(file, config);
  const modules = await readModules(specFile, [], [], { text: TEXT, file });
  if (!modules.ok) throw new Error(JSON.stringify(modules.problems));
  const lines = String(modules.value.byName.get(DEFINITIONS_MODULE)?.bytes).split("\n");
  const at = {
    module: DEFINITIONS_MODULE,
    line: lines.findIndex((text) => text.startsWith("B")) + 1,
    column: 6,
  };
  const { line, column } = fileLocation(modules.value, at);
  return { position: [line, column].join(":"), text: formatModulePlace(at.module, at.line, at.column) };
};

test("a report cites the config file, unless the loaded definitions disagree on the line", () => {
  const place = { file: "/app/c.mjs", lines: {}, defaultLine: 5 };
  expect(formatDefinitionsLine(9, [place, place])).toBe("c.mjs:5");
  expect(formatDefinitionsLine(9, [{ ...place, defaultLine: undefined }])).toBe("c.mjs");
  expect(formatDefinitionsLine(9, [place, { ...place, defaultLine: 6 }])).toBe(
    "definitions in the config file",
  );
});

test.for([
  ["written out", `{\r\n definitions: String.raw\`\r\n${TEXT}\` }`, "5:6"],
  ["on the first line", `{ definitions: String.raw\`${TEXT}\` }`, "3:6"],
  ["escaped", `{\n definitions: \`${TEXT.replace("\\", "\\\\")}\` }`, "4:1"],
  ["in JSON", JSON.stringify({ definitions: TEXT }, null, 2), "2:1"],
  ["imported", 'import { definitions } from "./d.mjs";\nexport default {\n  definitions,\n};', "3:1"],
  ["inherited", 'import base from "./definitions.mjs";\nexport default { ...base };', ":"],
] as const)("locates definitions that are %s", async ([, config, position]) => {
  const located = await locate(config);
  expect(located.position).toBe(position);
  expect(located.text).not.toContain(DEFINITIONS_MODULE);
});
