// @module-tag nightly
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execaNode } from "execa";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/files.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";

const root = directoryForSuite();

test.each([
  ["None = None", "logs.cfg", /CONSTANT None.*/, "", "add this line to the cfg: CONSTANT None = None"],
  ["start", "conformance.config.mjs", /start: .*/, "", "0 of 5 events matched"],
  ["silent", "conformance.config.mjs", /silent: .*/, "", "length[i] < length[from]"],
  ["late", "conformance.config.mjs", /late: \{.*?\}/, "", "from = leader"],
  ["the override", "logs.cfg", /CONSTANT CanCommit.*/, "", "CanCommit(n)"],
  ["TraceNext", "logs.cfg", /TraceNext/, "Next", "Resign"],
])("the example of docs/upstream-specs.md needs %s", async (_, name, pattern, replacement, symptom) => {
  const cwd = mkdtempSync(path.join(root, "upstream-"));
  cpSync(packageFile("docs", "example", "upstream"), cwd, { recursive: true });
  const file = path.join(cwd, name);
  writeFileSync(file, readFileSync(file, "utf8").replace(pattern, replacement));
  const { failed, all } = await execaNode(packageFile("dist", "cli.js"), ["check", "good"], {
    cwd,
    all: true,
    reject: false,
  });
  expect([failed, all]).toEqual([true, expect.stringContaining(symptom)]);
});
