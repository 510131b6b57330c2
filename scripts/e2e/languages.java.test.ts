// @module-tag nightly
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../harness/common/files.ts";
import { LANGUAGE_SETUPS } from "./fixtures/languageSetups.ts";

// For each language, runs the example's own tests and all tla-conformance checks, and sets up a new project.
// The tests of a language that is not installed are skipped, and the report lists them.

const root = directoryForSuite();

const TIMEOUT_MS = 600_000;

const shell = (command: string, directory: string) => {
  const { status, stdout, stderr } = spawnSync("sh", ["-c", command], {
    cwd: directory,
    env: { ...process.env, TLA_CONFORMANCE: packageFile("dist", "cli.js") },
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });
  return { status, text: `${stdout}\n${stderr}` };
};

const testOptionsFor = (name: string) => (name === "python" ? {} : { tags: "nightly" });

const CLI = `${process.execPath} ${packageFile("dist", "cli.js")}`;

const EXAMPLES = LANGUAGE_SETUPS.flatMap(({ name, example }) =>
  example === undefined ? [] : [{ name, ...example }],
);

for (const { name, probe, ...example } of EXAMPLES)
  describe.skipIf(shell(probe, root).status !== 0)(`the example in ${name}`, testOptionsFor(name), () => {
    const directory = packageFile("languages", name);

    test(
      "passes its own tests and all checks, which also catch its mutant",
      () => {
        const nativeTests = shell(example.test, directory);
        expect(nativeTests.status, nativeTests.text).toBe(0);
        const fullRun = shell(`${CLI} run --verbose --out-dir ${path.join(root, "runs", name)}`, directory);
        expect(fullRun.status, fullRun.text).toBe(0);
        expect(fullRun.text).toMatch(/trace validation +conforms +1 trace, [1-9]\d+ of/);
        expect(fullRun.text).toContain("84 of 84 transitions, 51 tests of disabled actions");
        expect(fullRun.text).toMatch(/mutants +detected +1 of 1/);
        const simulateCommand = `${CLI} replay --simulate 8 --depth 20`;
        const simulation = shell(simulateCommand, directory);
        expect(simulation.status, simulation.text).toBe(0);
        expect(shell(`${simulateCommand} --mutant last-first`, directory).status).toBe(1);
      },
      TIMEOUT_MS,
    );

    test.runIf(name === "go")(
      "fails a test whose trace diverges",
      () => {
        const { status, text } = shell("CONFORMANCE_MUTANT=last-first go test -count=1 ./record", directory);
        expect(status, text).toBe(1);
        expect(text).toContain('Take, leaves taken = <<"b">>');
      },
      TIMEOUT_MS,
    );

    test(
      "gets a test from init that reports the unimplemented driver in a new project",
      () => {
        const newProject = path.join(root, name);
        mkdirSync(path.join(newProject, "spec"), { recursive: true });
        for (const file of ["BoundedQueue.tla", "BoundedQueue.cfg"])
          copyFileSync(packageFile("languages", file), path.join(newProject, "spec", file));
        writeFileSync(
          path.join(newProject, "package.json"),
          '{ "devDependencies": { "tla-conformance": "*" } }',
        );
        const createResult = shell(
          example.create.replaceAll("{languages}", packageFile("languages")),
          newProject,
        );
        expect(createResult.status, createResult.text).toBe(0);
        const initResult = shell(`${CLI} init`, newProject);
        expect(initResult.status, initResult.text).toBe(0);
        const testResult = shell(example.fail, newProject);
        expect(testResult.status, testResult.text).not.toBe(0);
        expect(testResult.text).toContain("write this part of the driver: start");
      },
      TIMEOUT_MS,
    );
  });

test("the state graph that the examples share is up to date", () => {
  const file = "BoundedQueue.graph.json";
  const regenerated = path.join(root, "graph", file);
  for (const specFile of ["BoundedQueue.tla", "BoundedQueue.cfg"]) {
    mkdirSync(path.dirname(regenerated), { recursive: true });
    copyFileSync(packageFile("languages", specFile), path.join(path.dirname(regenerated), specFile));
  }
  const { status, text } = shell(
    `${CLI} graph --spec BoundedQueue.tla --cfg BoundedQueue.cfg --out ${file}`,
    path.dirname(regenerated),
  );
  expect(status, text).toBe(0);
  execFileSync("cmp", [regenerated, packageFile("languages", file)]);
});
