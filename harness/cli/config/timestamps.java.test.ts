import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execaNode } from "execa";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import { packageFile } from "../../common/files.ts";

// A converter that divides a timestamp is loaded again. Its state, also in an imported file, must count each record once.

const root = directoryForSuite();

const SPEC = `---- MODULE Count ----
EXTENDS Naturals
VARIABLES n, last
Init == n = 0 /\\ last = 0
Add(count, id) == count = n + 1 /\\ n' = count /\\ id > last /\\ last' = id
Next == \\E count, id \\in Nat : Add(count, id)
====
`;

const CONVERTER = `{ spec: "Count.tla", cfg: "Count.cfg", fromLog: ({ id, ts }) => {
  const count = next();
  return { action: "Add", args: { count, id }, at: ts === undefined ? undefined : ts / 1e6 };
} }`;

const COUNTER = "let count = 0; const next = () => ++count;";

const ES_MODULE = {
  "conformance.config.mjs": `import { next } from "./counter.mjs"; export default ${CONVERTER};`,
  "counter.mjs": `${COUNTER} export { next };`,
};

const PROJECTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  CommonJS: {
    "conformance.config.cjs": `const { next } = require("./counter.cjs"); module.exports = ${CONVERTER};`,
    "counter.cjs": `${COUNTER} module.exports = { next };`,
  },
  "an import alias": {
    ...ES_MODULE,
    "conformance.config.mjs": `import { next } from "#counter"; export default ${CONVERTER};`,
    "package.json": '{ "imports": { "#counter": "./counter.mjs" } }',
  },
  "an ES package": {
    "conformance.config.mjs": `import { next } from "counter/index.mjs"; export default ${CONVERTER};`,
    "node_modules/counter/index.mjs": `${COUNTER} export { next };`,
  },
  "a CommonJS package": {
    "conformance.config.mjs": `import { next } from "counter"; export default ${CONVERTER};`,
    "node_modules/counter/index.js": `${COUNTER} module.exports = { next };`,
  },
  TypeScript: {
    "conformance.config.ts": `import { next } from "./counter"; export default ${CONVERTER};`,
    "counter.ts": `${COUNTER} export { next };`,
  },
  "TypeScript that imports an ES module": {
    "conformance.config.ts": `import { next } from "./counter.mjs"; export default ${CONVERTER};`,
    "counter.mjs": `${COUNTER} export { next };`,
  },
  "one of several projects": {
    "conformance.config.mjs": `${COUNTER} export default { projects: [{ name: "a", ...${CONVERTER} }] };`,
  },
};

/** The ids differ only in their last digits, and only the last two records have a timestamp. */
const logOf = (length: number): string =>
  Array.from({ length }, (_, index) => {
    const time = index < length - 2 ? "" : `,"ts":${1767225600123456789n + BigInt(index)}`;
    return `{"id":${2n ** 63n + BigInt(index) + 1n}${time}}\n`;
  }).join("");

const expectPass = async (files: Readonly<Record<string, string>>, log: string, args: readonly string[]) => {
  const cwd = mkdtempSync(path.join(root, "project-"));
  mkdirSync(path.join(cwd, "node_modules", "counter"), { recursive: true });
  const all = { ...files, "Count.tla": SPEC, "Count.cfg": "INIT Init\nNEXT Next\n", "app.log": log };
  for (const [name, text] of Object.entries(all)) writeFileSync(path.join(cwd, name), text);
  const config = Object.keys(files)[0] ?? "";
  const command = ["check", ...args, "--config", config, "--acknowledge", "CFG098", "--json"];
  const { stdout } = await execaNode(packageFile("dist", "cli.js"), command, {
    cwd,
    input: log,
    reject: false,
  });
  const { verdict, errors, warnings } = JSON.parse(stdout) as CheckReport;
  expect({ verdict, errors }).toEqual({ verdict: "conforms", errors: [] });
  expect(warnings.map(({ code }) => code)).toContain("CFG098");
};

describe("a converter with state that divides a timestamp", () => {
  test("works on a followed pipe", () => expectPass(ES_MODULE, logOf(5), ["--follow", "-"]));

  test("works at the end of a large log", { tags: "nightly" }, () =>
    expectPass(ES_MODULE, logOf(45_000), ["app.log"]),
  );

  test.for(Object.entries(PROJECTS))("works in %s", { tags: "nightly" }, ([, files]) =>
    expectPass(files, logOf(5), ["app.log"]),
  );
});
