import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { SHARED_MEMORY_MIB } from "../../../tlc/fixtures/installedToolchain.ts";
import { callCommand } from "../../fixtures/callCommand.ts";

const root = directoryForSuite();

const PATTERNS = 'patterns: { "took {i}": "Take" }';
const FUNCTION = 'constants: (lines) => ({ Item: new Set(lines.map((line) => line.split(" ")[1])) })';
const IDS = `${PATTERNS}, constants: { Item: "ids" }`;
const CONVERTER = `fromLog: (line) => ({ action: "Take", args: { i: line.split(" ")[1] } }), ${FUNCTION}`;

interface Example {
  readonly keys?: string;
  /** The initial value of the variable that the names are compared with. */
  readonly nothing?: string;
  readonly guard?: string;
  readonly members?: string;
  readonly name?: string;
}

const check = (example: Example) => {
  const { keys = IDS, nothing = "[kind |-> 0]", guard = "TRUE", members = "i1", name = "nails" } = example;
  const files = {
    "Hand.tla": String.raw`---- MODULE Hand ----
EXTENDS Sequences
CONSTANTS Item, None
VARIABLE held
Init == held = ${nothing}
Take(i) == held # i /\ ${guard} /\ held' = i
Next == \E i \in Item : Take(i)
====`,
    "Hand.cfg": `INIT Init NEXT Next CONSTANTS Item = {${members}} None = None`,
    "conformance.config.mjs": `export default { spec: "Hand.tla", cfg: "Hand.cfg", ${keys} };`,
    "a.log": `took ${name}\n`,
  };
  const directory = mkdtempSync(path.join(root, "project-"));
  for (const [file, text] of Object.entries(files)) writeFileSync(path.join(directory, file), text);
  return callCommand(["check", "a.log", "--memory", String(SHARED_MEMORY_MIB)], directory);
};

const LOST = `Item has strings such as "nails" in place of the cfg's model values`;

const expectFixInCfg = async (example: Example): Promise<void> => {
  const { status, stdout } = await check(example);
  expect(stdout).toContain(LOST);
  expect(stdout).toContain("add them to Item in the cfg: nails");
  expect(stdout).not.toContain("Guard the expression");
  expect(status).toBe(2);
  expect((await check({ ...example, members: "i1, nails" })).status).toBe(0);
};

describe("names from a log that replace model values", { timeout: 120_000 }, () => {
  test("are reported as strings if the spec compares them with a record, with a fix that works", () =>
    expectFixInCfg({}));

  test.each<Example>([
    { keys: CONVERTER },
    { keys: `${PATTERNS}, ${FUNCTION}` },
    { nothing: "FALSE" },
    { nothing: "{}" },
  ])("are reported likewise with %j", { tags: "nightly" }, expectFixInCfg);

  test("get another fix if they cannot be model values", { tags: "nightly" }, async () => {
    expect((await check({ name: "a-1" })).stdout).toContain("CONSTANT None = None");
    expect((await check({ name: "a-1", nothing: "None" })).status).toBe(0);
  });

  test("are not taken for lists with one element", { tags: "nightly" }, async () => {
    const keys = 'patterns: { "took {i} holds {held}": "Take" }, constants: { Item: "ids" }';
    const { status, stdout } = await check({
      keys,
      nothing: "{}",
      members: "nails",
      name: "nails holds nails",
    });
    expect(stdout).toContain("may have a list there, or a model value of Item");
    expect(status).toBe(65);
  });

  test("can be mapped if the spec compares them with integers", { tags: "nightly" }, async () => {
    const { stdout } = await check({ keys: CONVERTER, nothing: "0" });
    expect(stdout).toContain(LOST);
    expect(stdout).toContain('"Take.i": "id"');
    const keys = `${CONVERTER}, values: { "Take.i": "id" }`;
    expect((await check({ keys, nothing: "0" })).status).toBe(0);
    expect((await check({ nothing: "0" })).stdout).toContain("is a string, not a model value");
  });

  test("stay strings, and are not blamed for other errors", { tags: "nightly" }, async () => {
    expect((await check({ nothing: "None", guard: String.raw`i \in STRING` })).status).toBe(0);
    const { stdout } = await check({ nothing: "None", guard: "Head(<<>>)" });
    expect(stdout).toContain("Guard the expression");
    expect(stdout).not.toContain(LOST);
  });
});
