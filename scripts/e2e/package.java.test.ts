// @module-tag slow
import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { packageFile, packageRoot } from "../../harness/common/files.ts";

// A smoke test of the packed package in a user's project. tutorial.java.test.ts runs all of docs/tutorial.md.

const root = directoryForSuite();

const run = (command: string, cwd: string): ReturnType<typeof spawnSync> =>
  spawnSync("sh", ["-c", command], { cwd, encoding: "utf8" });

test("the packed files suffice to record a trace and to validate logs", () => {
  const packageDir = path.join(root, "node_modules", "tla-conformance");
  mkdirSync(packageDir, { recursive: true });
  symlinkSync(packageFile("node_modules", "jiti"), path.join(root, "node_modules", "jiti"));
  // Do not rebuild, because other tests are using the current build.
  const packResult = run(`npm pack --ignore-scripts --silent --pack-destination ${root}`, packageRoot());
  expect(packResult.status).toBe(0);
  expect(run(`tar -xzf *.tgz --strip-components=1 -C ${packageDir}`, root).status).toBe(0);

  const program = `require("tla-conformance/record").recordTrace({ spec: "Lock", file: "run.ndjson" }).step("Acquire", { c: "c1" });`;
  writeFileSync(path.join(root, "run.cjs"), program);
  expect(run("node run.cjs", root)).toMatchObject({ status: 0, stderr: "" });
  const specOptions = `--spec ${packageFile("docs", "example", "Lock.tla")} --cfg ${packageFile("docs", "example", "Lock.cfg")}`;
  const checkResult = run(`node ${packageDir}/dist/cli.js check run.ndjson ${specOptions}`, root);
  expect(checkResult.stdout).toContain("1 trace: 1 conform");
  expect(checkResult.status).toBe(0);

  // A BlazingMQ operator has neither a spec nor a config file.
  const logs = packageFile("docs", "example", "brokers");
  const brokerResult = run(`node ${packageDir}/dist/cli.js check --project broker ${logs}`, root);
  expect(brokerResult.stdout).toMatch(/conforms +broker\/election: 35 events/);
  expect(brokerResult.status).toBe(0);
});
