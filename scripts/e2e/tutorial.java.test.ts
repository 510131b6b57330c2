// @module-tag nightly
import { spawn, spawnSync } from "node:child_process";
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { installedToolchain as toolchain } from "../../harness/tlc/fixtures/installedToolchain.ts";
import { packageFile } from "../../harness/common/files.ts";
import { copySources } from "./fixtures/copySources.ts";
import { followTutorial } from "./fixtures/followTutorial.ts";

// Installs the packed package in a project outside this repository, and runs docs/tutorial.md line by line.

const root = path.join(os.tmpdir(), `tutorial-${process.pid}`);
const project = path.join(root, "lock-service");

const shell = (command: string, directory = project) =>
  spawnSync("sh", ["-c", command], {
    cwd: directory,
    encoding: "utf8",
    timeout: 200_000,
    env: {
      ...process.env,
      // Traces that the project records must not end up in this repository's own vitest run.
      VITEST: undefined,
      NO_COLOR: "1",
      FORCE_COLOR: undefined,
      ...(toolchain.ok && { TLA2TOOLS_JAR: toolchain.value.jar.path }),
    },
  });

const install = (packages: string, directory = project): void => {
  const result = shell(`npm install --save-dev --no-audit --no-fund --prefer-offline ${packages}`, directory);
  if (result.status !== 0) throw new Error(result.stderr);
};

/**
 * Packs a copy of the sources, because packing runs the release build and other tests are using the build in
 * this directory.
 */
const pack = (): string => {
  const copy = path.join(root, "sources");
  copySources(copy);
  symlinkSync(packageFile("node_modules"), path.join(copy, "node_modules"));
  const packResult = spawnSync("npm", ["pack", "--silent", "--pack-destination", root], {
    cwd: copy,
    encoding: "utf8",
  });
  if (packResult.status !== 0) throw new Error(packResult.stderr);
  return path.join(root, packResult.stdout.trim().split("\n").at(-1) ?? "");
};

const createCommonJsProject = (directory: string): void => {
  mkdirSync(path.join(directory, "spec"), { recursive: true });
  mkdirSync(path.join(directory, "src"));
  for (const name of ["Lock.tla", "Lock.cfg"])
    cpSync(packageFile("docs", "example", name), path.join(directory, "spec", name));
  writeFileSync(
    path.join(directory, "package.json"),
    `${JSON.stringify({ name: "lock-service", type: "commonjs" }, null, 2)}\n`,
  );
};

describe("a project that installs the package", () => {
  let tarball = "";
  beforeAll(() => {
    tarball = pack();
    mkdirSync(project);
    writeFileSync(path.join(project, "package.json"), '{ "name": "lock-service", "type": "module" }\n');
    install("vitest@4 typescript@6");
  }, 200_000);
  afterAll(() => rmSync(root, { recursive: true, force: true }));

  // TLC accounts for a third of the size.
  test("gets less than 15 MB, with jiti as the only dependency", () => {
    install(tarball);
    const directorySize = (directory: string): number =>
      readdirSync(directory, { withFileTypes: true, recursive: true })
        .filter((entry) => entry.isFile())
        .reduce((sum, entry) => sum + readFileSync(path.join(entry.parentPath, entry.name)).length, 0);
    const packageDirs = ["tla-conformance", "jiti"].map((name) => path.join(project, "node_modules", name));
    expect(packageDirs.map(directorySize).reduce((sum, bytes) => sum + bytes)).toBeLessThan(15_000_000);
    const { dependencies } = JSON.parse(
      readFileSync(path.join(packageDirs[0] ?? "", "package.json"), "utf8"),
    ) as {
      readonly dependencies: object;
    };
    expect(Object.keys(dependencies)).toEqual(["jiti"]);
  }, 200_000);

  test("can follow docs/tutorial.md", () => followTutorial(project, shell), 300_000);

  test("gets one failing test for one bug from a generated suite", () => {
    const file = path.join(project, "src", "lock.js");
    const original = readFileSync(file, "utf8");
    writeFileSync(file, original.replace("shift", "pop"));
    const { status, stdout, stderr } = shell("npx vitest run");
    writeFileSync(file, original);
    expect(status).toBe(1);
    expect(stdout).toMatch(/Tests\s+1 failed/);
    expect(stdout).toContain("matches every Release step of the spec");
    expect(stderr).toContain("holder: the spec expects");
  }, 100_000);

  test("validates the traces of its ordinary tests", () => {
    writeFileSync(
      path.join(project, "vitest.config.js"),
      'import { conformance } from "tla-conformance/vitest";\nexport default { plugins: [conformance()], test: { include: ["src/*.test.js"] } };\n',
    );
    writeFileSync(
      path.join(project, "src", "lock.test.js"),
      `import { expect, test } from "vitest";
import { Lock } from "./lock.js";
const use = (...clients) => {
  const lock = new Lock();
  for (const client of clients) lock.acquire(client);
  lock.release(clients[0]);
  return lock;
};
test("is handed over", () => expect(use("c1", "c2").holder).toBe("c2"));
test("has a queue", () => expect(use("c1", "c2", "c3").waiting).toHaveLength(1));
`,
    );
    const passingRun = shell("npx vitest run");
    expect(passingRun.status, passingRun.stdout + passingRun.stderr).toBe(0);
    expect(passingRun.stdout).toContain("2 traces: 2 conform");
    // With the bug, the assertions of both tests still hold, but one of their traces diverges.
    const file = path.join(project, "src", "lock.js");
    const original = readFileSync(file, "utf8");
    writeFileSync(file, original.replace("shift", "pop"));
    const failingRun = shell("npx vitest run");
    writeFileSync(file, original);
    expect(failingRun.stdout).toContain("1 failed");
    expect(failingRun.stdout).toMatch(
      /diverges\s+src\/lock\.test\.js > has a queue: \d of \d events matched/,
    );
    expect(failingRun.status).toBe(1);
  }, 100_000);

  test("validates again in watch mode when a file is saved", async () => {
    const child = spawn(
      process.execPath,
      ["node_modules/tla-conformance/dist/cli.js", "check", "traces", "--watch"],
      {
        cwd: project,
        stdio: ["ignore", "pipe", "ignore"],
      },
    );
    let text = "";
    const waitForOutput = async (pattern: RegExp): Promise<void> => {
      for (let waited = 0; !pattern.test(text); waited += 50) {
        if (waited > 60_000)
          throw new Error(`timed out waiting for ${String(pattern)}; the output was: ${text}`);
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
      text = "";
    };
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => (text += chunk));
    try {
      await waitForOutput(/1 diverge/);
      shell("TLA_TRACE=traces/run.ndjson node src/main.js");
      await waitForOutput(/run\.ndjson[^]*1 trace: 1 conform/);
      appendFileSync(path.join(project, "spec", "Lock.tla"), "\\* changed\n");
      await waitForOutput(/Lock\.tla[^]*1 trace: 1 conform/);
      appendFileSync(path.join(project, "conformance.config.mjs"), "// changed\n");
      await waitForOutput(/conformance\.config\.mjs[^]*1 trace/);
    } finally {
      child.kill("SIGINT");
    }
    await new Promise((resolve) => child.once("exit", resolve));
  }, 200_000);

  test("can use CommonJS and TypeScript", () => {
    const commonJsProject = path.join(root, "commonjs");
    createCommonJsProject(commonJsProject);
    writeFileSync(
      path.join(commonJsProject, "tsconfig.json"),
      JSON.stringify({ compilerOptions: COMPILER_OPTIONS, include: ["**/*.ts"] }),
    );
    install(`${tarball} typescript@6 @types/node@20`, commonJsProject);
    expect(shell("npx tla-conformance init", commonJsProject)).toMatchObject({ status: 0 });
    const [example = ""] =
      /npx tla-conformance check docs.example\S+ --config \S+/.exec(
        readFileSync(packageFile("README.md"), "utf8"),
      ) ?? [];
    expect(shell(example, commonJsProject)).toMatchObject({ status: 1 });
    const tscResult = shell("npx tsc -p . --noEmit", commonJsProject);
    expect(tscResult.stdout).toBe("");
    // An action that is not in the spec is a compile error.
    appendFileSync(path.join(commonJsProject, "src", "trace.ts"), 'trace.step("Aquire", { c: "c1" });\n');
    expect(shell("npx tsc -p . --noEmit", commonJsProject).stdout).toContain("Aquire");
    writeFileSync(
      path.join(commonJsProject, "run.cjs"),
      'const { recordTrace } = require("tla-conformance/record");\nrecordTrace({ spec: "Lock", file: "run.ndjson" }).step("Acquire", { c: "c1" });\n',
    );
    expect(shell("node run.cjs", commonJsProject)).toMatchObject({ status: 0, stderr: "" });
    expect(shell("npx tla-conformance check run.ndjson", commonJsProject)).toMatchObject({ status: 0 });
    expect(existsSync(path.join(commonJsProject, "conformance.config.ts"))).toBe(true);
  }, 200_000);
});

const COMPILER_OPTIONS = {
  target: "ES2023",
  module: "NodeNext",
  strict: true,
  types: ["node"],
  skipLibCheck: false,
  rootDir: ".",
};
