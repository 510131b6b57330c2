import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { ignoreNodeModules } from "./gitIgnore.ts";

const directory = directoryForSuite();

test("ignores node_modules once, and only in a repository", async () => {
  const file = path.join(directory, ".gitignore");
  mkdirSync(path.join(directory, "node_modules"));
  writeFileSync(file, "*.pyc");
  expect(await ignoreNodeModules(directory)).toBe(false);
  execFileSync("git", ["init", "--quiet", directory]);
  expect([await ignoreNodeModules(directory), await ignoreNodeModules(directory)]).toEqual([true, false]);
  expect(readFileSync(file, "utf8")).toBe("*.pyc\nnode_modules\n");
});
