import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { readConfig } from "./readConfig.ts";
import { configMaySetLate, programMaySetLate } from "./lateSources.ts";

const write = (files: Readonly<Record<string, string>>): string => {
  const directory = directoryForTest();
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  return directory;
};

test.each([
  ["({ action, late: 2 })", true],
  ["({ action, late })", true],
  ['(event["late"] = 2)', true],
  ["(event.late = 2)", true],
  ["({ action, template: 1, later: 2 }) // too late for that", false],
  ['import { mark } from "log-tools";', true],
  ['const { mark } = require("../node_modules/log-tools/index.js");', true],
  ['import "/opt/tools.mjs";', true],
  ["const { mark } = await import(process.env.TOOLS);", true],
  ['import { execFileSync } from "node:child_process";', true],
  ['import fields from "./fields.json";', true],
  ["({ action, [field]: 2 })", true],
  ['(event["la" + "te"] = 2)', true],
  ["(event[names[0]] ??= 2)", true],
  ["({ action, ...Object.fromEntries(pairs) })", true],
  ['import fs from "node:fs"; import { atKey } from "tla-conformance/record";', false],
  ['import type { Line } from "log-tools";', false],
  ["({ action: ACTIONS[kind], state: { term: { [node]: 1 } } })", false],
  ['if (names[kind] === 1) event["node"] = list[0] = 1;', false],
])("a config file that imports %s", (source, expected) => {
  const directory = write({
    "config.mjs": 'import { convert } from "./convert.mjs";',
    "convert.mjs": source,
    "fields.json": '{ "late": 2 }',
  });
  expect(configMaySetLate(path.join(directory, "config.mjs"), [])).toBe(expected);
});

test.each([
  [["python3", "plain.py"], false],
  [["python3", "late.py"], true],
  [["python3", "-u", "local.py"], false],
  [["python3", "package.py"], true],
  [["python3", "computed.py"], true],
  [["python3", "-m", "tools", "plain.py"], true],
  [["java", "-jar", "binary", "plain.py"], true],
  [["ruby", "plain.rb"], true],
  [["./binary"], true],
  [["go", "run", "."], true],
])("the program %j", (command, expected) => {
  const directory = write({
    "plain.py":
      'import json, sys\nfor line in sys.stdin:\n  print(json.dumps({"action": "A", "args": {key: 1}}), flush=True)',
    "local.py": "from plain import convert",
    "package.py": "import json, tools as t",
    "computed.py": 'event = {\n  "action": "A",\n  FIELD: 2\n}',
    "plain.rb": 'require "tools"',
    "late.py": "dict(late=1)",
    binary: "\0ELF",
  });
  expect(programMaySetLate({ command, directory })).toBe(expected);
});

test.each([
  ["({ [record.field]: 2 })", undefined, true],
  ["({ [record.field]: 2 })", false, false],
  ["record", undefined, false],
  ["record", true, true],
])("a converter that returns %s, with lateEvents: %s", async (event, lateEvents, expected) => {
  const settings = `spec: "A.tla", cfg: "A.cfg", fromLog: (record) => ${event}, ${lateEvents === undefined ? "" : `lateEvents: ${lateEvents}`}`;
  const directory = write({ "config.mjs": `export default { ${settings} };`, "A.tla": "", "A.cfg": "" });
  const config = await readConfig(path.join(directory, "config.mjs"));
  expect(config.ok ? config.value.projects[0]?.declarations.fromLog?.mayBeLate?.() : config).toBe(expected);
});
