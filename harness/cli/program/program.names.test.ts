import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { packageFile } from "../../common/files.ts";

const runCli = (...args: readonly string[]) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [packageFile("dist", "cli.js"), ...args], {
    cwd: packageFile("harness", "cli", "fixtures", "released"),
    encoding: "utf8",
  });
  return { status, stdout, stderr };
};

test.each([
  [["check-1.blob", "check-2.blob"], { command: "check", verdict: "diverges" }],
  [["missing.blob"], { command: "merge", errors: [{ code: "MRG001" }] }],
])("merge-shards %j prints JSON", (files, expected) => {
  const result = runCli("merge-shards", ...files, "--json");
  expect(JSON.parse(result.stdout)).toMatchObject(expected);
});

test.each([
  ["merge-shard", "merge-shards"],
  ["chek", "check"],
])("suggests a listed command for %s", (name, suggestion) => {
  expect(runCli(name).stderr).toContain(`Did you mean ${suggestion}?`);
});
