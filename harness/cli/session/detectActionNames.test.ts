import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { detectActionNames } from "./detectActionNames.ts";
import { findDriverSources } from "./driverSources.ts";

const root = directoryForSuite();

// Lock == Set("on"), Unlock == Set("Unlock")
const NAMES = { inner: ["Set"], outer: ["Lock", "Unlock"], innerParameters: ["to"], values: ["Unlock"] };

const detect = async (files: Readonly<Record<string, string>>, command?: string) => {
  const directory = mkdtempSync(path.join(root, "project-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
  }
  const driver = command ? { command: command.split(" "), directory } : path.join(directory, "driver.mjs");
  return detectActionNames(await findDriverSources(driver), NAMES);
};

test.each([
  ['// Lock and Unlock arrive as Set.\nif (action === "Set") go();', "inner"],
  ['// Not "Set".\nconst seen = new Set(); const set = () => 1;\nif (action === "Lock") set();', "outer"],
  ['switch (action) { case "Set": case "Lock": case "Unlock": }', "inner"],
  ["const handlers = {\n  Lock: () => set(1),\n  Unlock() {},\n};", "outer"],
  ['const handlers = {\n  Set() { log("Lock"); },\n};', "inner"],
  ['const handlers = {\n  Set(to) { return to === "Unlock"; },\n};', "inner"],
  ['import "tla-conformance"; trace.step("Lock"); trace.step("Unlock");', null],
  [
    "function Lock() {}\nfunction Unlock() {}\nconst perform = ({ args }) => args.to ? Lock() : Unlock();",
    "inner",
  ],
  ['const labels = ["Lock"];\nconst handlers = {\n  Set() {},\n};', "inner"],
  ['on("Lock", lock);\non("Unlock", unlock);', "outer"],
  ["function lock() {}\nconst perform = ({ action }) => system[action]();", null],
])("the naming of the module `%s` is %s", async (text, expected) => {
  expect(await detect({ "driver.mjs": text })).toBe(expected);
});

test("imported files count only if the driver's own file shows no naming", async () => {
  const files = { "steps.mjs": 'if (action === "Lock") go();' };
  expect(await detect({ ...files, "driver.mjs": 'export { default } from "./steps.mjs";' })).toBe("outer");
  expect(await detect({ ...files, "driver.mjs": 'import "./steps.mjs"; action === "Set";' })).toBe("inner");
});

test.each([
  ['import tla\nif step.action not in ("Lock", "Unlock"):\n  raise Error()', "outer"],
  ['import tla\n"""Lock and Unlock"""\nif step.args["to"] == "Lock":\n  pass', "inner"],
  ["import tla\ndef lock(self):\n  pass\ndef unlock(self):\n  pass\ndef _set(self):\n  pass", "outer"],
  ["import tla\ndef lock(self):\n  pass\ndef unlock(self):\n  pass\ndef set(self):\n  pass", null],
])("the naming of the script `%s` is %s", async (text, expected) => {
  const files = { "model.py": text, "tla.py": 'kind == "Set"', "run.sh": "exec python3 model.py" };
  expect(await detect({ ...files, "other.py": 'tla.drive(action == "Lock")' }, "python3 model.py")).toBe(
    expected,
  );
  expect(await detect(files, "sh run.sh")).toBe(expected);
});

test("the source of a compiled driver is searched for", async () => {
  const files = {
    "door/main.go":
      "func Set() {}\nfunc Perform(step tla.Step) {\n switch step.Action {\n case spec.ActionLock: }}",
    "latch/main.go": 'func Perform(step tla.Step) { if step.Action == "Set" {} }',
    "store.go": 'if command == "Set" {}',
  };
  expect(await detect(files, "go run ./door")).toBe("outer");
  expect(await detect(files, "bin/latch")).toBe("inner");
  expect(await detect(files, "make driver")).toBe("inner");
  expect(await detect({}, "make driver")).toBeNull();
});
