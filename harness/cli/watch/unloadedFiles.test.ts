import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { findWatchInputs } from "./inputs.ts";
import { mayLoadAny } from "./unloadedFiles.ts";

const root = directoryForSuite();

const FILES = {
  "driver.mjs": 'import "./dist/lock.js";',
  "direct.mjs": 'import "./src/lock.ts";',
  "dist/lock.js": "// src/lock.ts",
  "src/lock.ts": "",
  "src/lock.go": "",
  "spec/Other.tla": "",
  "traces/a.ndjson": "",
  "b.ndjson": "",
  binary: "\0",
  script: "#!/bin/sh\ngo run .",
};
for (const [name, text] of Object.entries(FILES)) {
  mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
  writeFileSync(path.join(root, name), text);
}

it.each<[string, object, string, boolean]>([
  ["run", {}, "src/lock.ts", false],
  ["run", {}, "dist/lock.js", true],
  ["run", {}, "src/deleted.ts", true],
  ["run", { code: ["src/lock.ts"] }, "src/lock.ts", false],
  ["run", { code: ["src/lock.ts"], driver: "direct.mjs" }, "src/lock.ts", true],
  ["run", { record: "make traces" }, "src/lock.ts", true],
  ["replay", { record: "make traces" }, "src/lock.ts", false],
  ["replay", { driver: { command: ["node", "driver.mjs"] } }, "src/lock.ts", false],
  ["replay", { driver: { command: ["node", "driver.mjs"] } }, "dist/lock.js", true],
  ["replay", { driver: { command: ["go", "run", "."] } }, "src/lock.go", true],
  ["replay", { driver: { command: ["./script"] } }, "src/lock.go", true],
  ["replay", { driver: { command: ["./binary"] } }, "src/lock.go", false],
  ["replay", { driver: { command: ["./binary"] } }, "binary", true],
  ["check", {}, "dist/lock.js", false],
  ["check", {}, "spec/Other.tla", true],
  ["check", {}, "traces/a.ndjson", true],
  ["check", {}, "b.ndjson", false],
])("%s with %j may load %s: %s", async (command, fields, file, expected) => {
  const config = path.join(root, "conformance.config.json");
  const defaults = { spec: "spec/Lock.tla", cfg: "spec/Lock.cfg", traces: ["traces"], driver: "driver.mjs" };
  writeFileSync(config, JSON.stringify({ ...defaults, ...fields }));
  const inputs = await findWatchInputs({ config }, [command]);
  expect(await mayLoadAny([path.join(root, file)], inputs, { config }, command)).toBe(expected);
});
