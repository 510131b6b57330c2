// @module-tag nightly
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";

// Tests that the built package, with a later version number, reads the files that version 0.1.0 wrote. Never
// regenerate the files in harness/cli/fixtures/released: they represent files that users already have.

const root = directoryForSuite();

const packageDir = path.join(root, "node_modules", "tla-conformance");

beforeAll(() => {
  cpSync(packageFile("harness", "cli", "fixtures", "released"), root, { recursive: true });
  writeFileSync(path.join(root, "driver.mjs"), DRIVER);
  mkdirSync(packageDir, { recursive: true });
  const isPublished = (file: string): boolean => !/dist[/\\]systems/.test(file);
  cpSync(packageFile("dist"), path.join(packageDir, "dist"), { recursive: true, filter: isPublished });
  const packageJson = readFileSync(packageFile("package.json"), "utf8");
  const laterPackageJson = packageJson.replace(/"version": "[^"]+"/, '"version": "7.0.0"');
  writeFileSync(path.join(packageDir, "package.json"), laterPackageJson);
  symlinkSync(packageFile("node_modules", "jiti"), path.join(root, "node_modules", "jiti"));
});

const runNode = (...args: readonly string[]) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
  return { status, stdout, stderr };
};

const runCli = (...args: readonly string[]) => runNode(path.join(packageDir, "dist", "cli.js"), ...args);

describe("a later version", () => {
  it("reports the later version number", () => {
    expect(runCli("--version").stdout).toBe("7.0.0\n");
  });

  it("combines the shard results of an earlier version", () => {
    const check = runCli("merge-shards", "check-1.blob", "check-2.blob", "--reporter", "html=merged.html");
    expect(check.status).toBe(1);
    expect(check.stdout).toContain("1 conform, 1 diverge");
    expect(readFileSync(path.join(root, "merged.html"), "utf8").length).toBeGreaterThan(10_000);
    const replay = runCli("merge-shards", "replay-1.blob", "replay-2.blob");
    expect(replay.status).toBe(0);
    expect(replay.stdout).toContain("negative tests: 114 of 114 run");
  });

  it.each([1, 2])("runs a suite in format %i, and rejects a modified suite", (format) => {
    mkdirSync(path.join(root, "suite"), { recursive: true });
    const data = readFileSync(path.join(root, `format${format}.suite.txt`), "utf8");
    const runSuite = (text: string) => {
      writeFileSync(path.join(root, "suite", "Lock.suite.txt"), text);
      writeFileSync(path.join(root, "suite", "run.mjs"), RUNNERS[format] ?? "");
      return runNode(path.join("suite", "run.mjs"));
    };
    expect(runSuite(data)).toEqual({ status: 0, stdout: "10 tests\n", stderr: "" });
    const modifiedResult = runSuite(data.replace("Release.c1 ", "Release.c2 "));
    expect(modifiedResult.status).toBe(1);
    expect(modifiedResult.stderr).toMatch(/RPL001/);
  });

  it("validates existing traces, and combines with an existing coverage file", () => {
    const check = runCli("check", "good.ndjson", "--coverage", "--out-dir", "new", "--json");
    expect(check.status).toBe(0);
    expect(runCli("coverage", "coverage.json", "new/coverage.json").stdout).toContain("2 checks");
  });

  it("supports the output files that existing scripts rely on", () => {
    const specArgs = ["--spec", "Lock.tla", "--cfg", "Lock.cfg"];
    const readOutput = (name: string): unknown =>
      JSON.parse(readFileSync(path.join(root, "kept", name), "utf8"));
    for (const trace of ["broken.ndjson", "good.ndjson"]) {
      runCli("check", trace, ...specArgs, "--coverage", "--out-dir", "kept");
      expect(readOutput("verdicts.ndjson")).toMatchObject({ file: trace });
      expect(readOutput("coverage.json")).toMatchObject({ checks: 1 });
    }
    expect(runCli("coverage", "kept").stdout).toContain("2 checks");
  });
});

const RUNNER_SETUP = `
const tests = [];
const describe = (name, body) => body();
const it = (name, body) => tests.push(body);
const data = new URL("./Lock.suite.txt", import.meta.url);
`;
const RUNNER_MAIN = `
for (const test of tests) await test();
console.log(tests.length + " tests");
`;

/** The runner file that was generated next to a suite, by suite format. */
const RUNNERS: Readonly<Record<number, string>> = {
  1: `import { runDriverSuite } from "tla-conformance/suite";
import driver from "../driver.mjs";
${RUNNER_SETUP}
await runDriverSuite({ data, driver, describe, it });
${RUNNER_MAIN}`,
  2: `import { runDriverSuite } from "tla-conformance/suite";
import driver from "../driver.mjs";
${RUNNER_SETUP}
const file = new URL("../driver.mjs", import.meta.url);
await runDriverSuite({ data, driver, file, describe, it });
${RUNNER_MAIN}`,
};

const DRIVER = `let [holder, waiting] = [null, []];

/** A lock that is granted in request order. */
const ACTIONS = {
  Acquire: (c) => holder === null && ((holder = c), true),
  Wait: (c) => holder !== null && holder !== c && !waiting.includes(c) && waiting.push(c) > 0,
  Release: (c) => holder === c && ((holder = waiting.shift() ?? null), true),
};

export default {
  kind: "stateful",
  start: () => {
    [holder, waiting] = [null, []];
  },
  perform: ({ action, args }) => ACTIONS[action](args.c) || "not now",
  project: () => ({ holder: holder ?? "Nobody", waiting }),
};
`;
