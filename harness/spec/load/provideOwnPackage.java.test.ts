import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { execaSync } from "execa";
import { afterAll, describe, expect, test } from "vitest";
import { packageFile } from "../../common/files.ts";

// Runs the built command in projects without node_modules, because vitest has its own module resolution.

const root = mkdtempSync(path.join(os.tmpdir(), "own package-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const run = (files: Readonly<Record<string, string>>, ...args: readonly string[]): string => {
  const cwd = mkdtempSync(path.join(root, "project-"));
  cpSync(packageFile("docs", "example", "desk"), path.join(cwd, "desk"), { recursive: true });
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(cwd, name)), { recursive: true });
    writeFileSync(path.join(cwd, name), text);
  }
  return execaSync(process.execPath, [packageFile("dist", "cli.js"), ...args], {
    cwd,
    all: true,
    reject: false,
  }).all;
};

const SYSTEM = 'spec: "desk/Desk.tla", cfg: "desk/Desk.cfg"';
const STEP = 'recordTrace({ spec: "Desk", file: folder + "/run.ndjson" }).step("Close")';
const CONFIG = `defineConfig({ ${SYSTEM}, record: ({ folder }) => ${STEP} })`;
const ESM = `import { defineConfig } from "tla-conformance";
import { recordTrace } from "tla-conformance/record";
export default ${CONFIG};`;
const CJS = `const { defineConfig } = require("tla-conformance");
const { recordTrace } = require(require.resolve("tla-conformance/record"));
module.exports = ${CONFIG};`;
const RECORDED = /^1 event recorded to .*$/;

test.each(Object.entries({ mjs: ESM, cjs: CJS }))("a .%s config file gets the package", (extension, text) => {
  expect(run({ [`conformance.config.${extension}`]: text }, "record")).toMatch(RECORDED);
});

describe("without node_modules", { tags: "nightly" }, () => {
  test.each([
    ["js", ESM],
    ["js", CJS],
    ["ts", ESM],
    ["mts", ESM],
    ["mjs", 'import fs from "node:fs"\nexport { default } from "./lib/esm.mjs";'],
    ["mjs", 'export { default } from "./lib/cjs.cjs";'],
    ["mjs", 'export { default } from "./lib/typed.ts";'],
    ["ts", 'export { default } from "./lib/esm.mjs";'],
    ["ts", 'export { default } from "./lib/cjs.cjs";'],
    [
      "mjs",
      `export default { ${SYSTEM}, record: async ({ folder }) => (await import("tla-conformance/record")).${STEP} };`,
    ],
  ])("case %#: a .%s config file and its imports get the package", (extension, text) => {
    const library = { "lib/esm.mjs": ESM, "lib/cjs.cjs": CJS, "lib/typed.ts": ESM };
    expect(run({ ...library, [`conformance.config.${extension}`]: text }, "record")).toMatch(RECORDED);
  });

  test.each(["driver.mjs", "driver.ts"])("%s gets the package in a worker thread", (name) => {
    const driver = `import "tla-conformance"; import "tla-conformance/record"; import driver from "./desk/driver.mjs";
export default { ...driver, start: async () => driver.start() };`;
    const files = { "conformance.config.mjs": ESM, [name]: driver };
    expect(run(files, "replay", "--driver", name)).toMatch(/^conforms/m);
  });

  test.each(["tla-conformance-other", "tla-conformance/other"])("%s is still an error", (name) => {
    expect(run({ "conformance.config.mjs": `import "${name}";` }, "record")).toMatch(/CFG060.*other/);
  });

  test("an installed copy takes precedence", () => {
    const files = {
      "conformance.config.mjs": 'import "./lib/index.mjs";',
      "lib/index.mjs": 'import "tla-conformance";',
      "lib/node_modules/tla-conformance/index.js": 'throw new Error("the installed copy");',
    };
    expect(run(files, "record")).toContain("the installed copy");
  });
});
