import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { installedToolchain as toolchain } from "../../tlc/fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../files.ts";

// These tests use a separate project with the built package in node_modules, because vitest treats modules
// from packages differently from local modules.

const projectDir = directoryForSuite();

const FILES = {
  "package.json": '{ "type": "module" }',
  "vitest.config.js": `import { conformance } from "tla-conformance/vitest";
export default { plugins: [conformance({ spec: "Lock.tla", cfg: "Lock.cfg" })] };
`,
  "lock.js": `import { recordTrace } from "tla-conformance/record";
const trace = recordTrace({ spec: "Lock" });
export const take = (c) => trace.step("Acquire", { c });
/** A client with a recorder of its own. */
export const client = (c) => {
  const own = recordTrace({ spec: "Lock", node: c });
  return { take: () => own.step("Acquire", { c }), release: () => own.step("Release", { c }) };
};
`,
};

/**
 * Returns the source of a test file. Each execution of a test acquires a fresh lock once, so a trace that
 * mixed two executions would diverge.
 */
const testFileSource = (extraTest: string): string => `import { beforeEach, expect, it, vi } from "vitest";
import { take } from "./lock.js";
beforeEach(() => {
  vi.useFakeTimers();
  vi.setSystemTime(0);
});
it.each(["c1", "c2"])("takes it", (client) => take(client));
let runs = 0;
it("is flaky", { retry: 2 }, () => {
  take("c1");
  expect((runs += 1)).toBe(2);
});
it("repeats", { repeats: 2 }, () => take("c1"));
it.extend({ client: "c3" })("has a fixture", ({ client }) => take(client));
${extraTest}
`;

const DIVERGING_TEST = 'it("steals it", () => { take("c1"); take("c2"); });';
const CONCURRENT_TESTS = `import { it } from "vitest";
import { take } from "./lock.js";
const rest = () => new Promise((done) => setTimeout(done, 50));
for (const [name, clients] of [["right", ["c1"]], ["wrong", ["c1", "c2"]]])
  it.concurrent(name, async () => { for (const client of clients) { await rest(); take(client); } });
it.extend({ lock: async ({}, use) => { await use(take); take("c2"); } })("teardown", ({ lock }) => lock("c1"));
let start;
const outside = new Promise((done) => (start = done)).then(() => take("c1"));
for (const name of ["lost", "unsure"]) it.concurrent(name, async () => { await rest(); start(); await outside; });
`;
const MULTI_NODE_TESTS = `import { it } from "vitest";
import { client } from "./lock.js";
for (const [name, isFree] of [["in turn", true], ["at once", false]])
  it(name, () => {
    const [one, other] = [client("c1"), client("c2")];
    one.take();
    if (isFree) one.release();
    other.take();
    other.release();
    one.take();
  });
`;

const runVitest = (...args: readonly string[]) => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [packageFile("node_modules", "vitest", "vitest.mjs"), "run", ...args],
    {
      cwd: projectDir,
      encoding: "utf8",
      timeout: 200_000,
      env: {
        ...process.env,
        VITEST: undefined,
        NO_COLOR: "1",
        FORCE_COLOR: undefined,
        ...(toolchain.ok && { TLA2TOOLS_JAR: toolchain.value.jar.path }),
      },
    },
  );
  return { status, stdout, stderr };
};

describe.skipIf(!toolchain.ok)("the vitest plugin", () => {
  beforeAll(() => {
    const packageDir = path.join(projectDir, "node_modules", "tla-conformance");
    mkdirSync(packageDir, { recursive: true });
    for (const name of ["dist", "package.json"])
      cpSync(packageFile(name), path.join(packageDir, name), { recursive: true });
    for (const name of readdirSync(packageFile("node_modules")))
      if (name !== "tla-conformance" && !name.startsWith("."))
        symlinkSync(packageFile("node_modules", name), path.join(projectDir, "node_modules", name));
    for (const name of ["Lock.tla", "Lock.cfg"])
      cpSync(packageFile("docs", "example", name), path.join(projectDir, name));
    for (const [name, text] of Object.entries(FILES)) writeFileSync(path.join(projectDir, name), text);
    for (const name of ["a", "b", "c"])
      writeFileSync(
        path.join(projectDir, `${name}.test.js`),
        testFileSource(name === "b" ? DIVERGING_TEST : ""),
      );
    writeFileSync(path.join(projectDir, "mixed.test.js"), CONCURRENT_TESTS);
    writeFileSync(path.join(projectDir, "nodes.test.js"), MULTI_NODE_TESTS);
  });

  const expectOneTracePerTest = (options: string): void => {
    const { status, stdout, stderr } = runVitest(...options.split(" "), "a.test", "b.test", "c.test");
    expect(stderr).toMatch(/lock\.js:3 +recorded the event\n.*b\.test\.js:15 +called that function/);
    expect(stdout).toMatch(/Tests +1 failed \| 15 passed/);
    expect(stdout).toContain("diverges     b.test.js > steals it: 1 of 2 events matched");
    expect(stdout).toContain("25 traces: 24 conform, 1 diverge");
    expect(status).toBe(1);
  };
  test("records one trace per test execution, and names the test that diverges", () =>
    expectOneTracePerTest("--pool=forks"));
  const otherPoolOptions = [
    "--pool=threads",
    "--pool=vmThreads",
    "--pool=threads --no-isolate --maxWorkers=1",
  ];
  test.each(otherPoolOptions)(
    "records one trace per test execution with %s",
    { tags: "nightly" },
    expectOneTracePerTest,
  );

  /** Runs vitest projects with one test each. `plugins` and `body` are source code. */
  const runProjects = (...projects: readonly { plugins: string; body: string; setupFiles?: string }[]) => {
    const write = (name: string, text: string) => writeFileSync(path.join(projectDir, name), text);
    write("Tank.tla", "---- MODULE Tank ----\nVARIABLE x\nInit == x = 0\nFill == x' = 1\nNext == Fill\n====");
    write("Tank.cfg", "INIT Init NEXT Next");
    write("early.js", 'import "./lock.js";');
    const configs = projects.map(({ plugins, body, setupFiles }, index) => {
      const name = `project${index}.js`;
      write(
        name,
        `import { recordTrace } from "tla-conformance/record";
import { take } from "./lock.js";
it("records", () => { ${body} });`,
      );
      const options = { name, include: [name], globals: true, setupFiles, sequence: { setupFiles: "list" } };
      return `{ plugins: [${plugins}], test: ${JSON.stringify(options)} }`;
    });
    write(
      "projects.config.js",
      `import { conformance } from "tla-conformance/vitest";
const plugin = (name) => conformance({ spec: name + ".tla", cfg: name + ".cfg" });
export default { test: { projects: [${configs.join()}] } };`,
    );
    return runVitest("--config=projects.config.js");
  };
  const lockProject = { plugins: 'plugin("Lock")', body: 'take("c1")' };

  test("summarizes only the projects with the same options together", { tags: "nightly" }, () => {
    const tankProject = { plugins: 'plugin("Tank")', body: 'recordTrace({ spec: "Tank" }).step("Fill")' };
    const { status, stdout } = runProjects(lockProject, tankProject, lockProject);
    expect(stdout).toContain("2 traces: 2 conform");
    expect(status, stdout).toBe(0);
  });

  test("lets each plugin of a project validate its traces", { tags: "nightly" }, () => {
    const { status, stdout } = runProjects({ ...lockProject, plugins: 'plugin("Tank"), plugin("Lock")' });
    expect(stdout).toContain("TRC044");
    expect(status).toBe(1);
  });

  test("records a program that an earlier setup file has loaded", { tags: "nightly" }, () => {
    const { stderr } = runProjects({
      ...lockProject,
      body: 'take("c1"); take("c2")',
      setupFiles: "early.js",
    });
    expect(stderr).toContain("the trace diverges from Lock");
  });

  test("merges the nodes of a test into one run", () => {
    const { status, stdout } = runVitest("nodes.test");
    expect(stdout).toContain("diverges     nodes.test.js > at once: 1 of 4 events matched");
    expect(stdout).toContain("2 traces: 1 conform, 1 diverge");
    expect(status).toBe(1);
  });

  test("fails the test that took a wrong step, also concurrently or in a teardown", () => {
    const { stdout, stderr } = runVitest("mixed.test");
    expect(stderr.match(/(?<=FAIL {2}mixed.test.js > )\w+/g)?.toSorted()).toEqual([
      "lost",
      "teardown",
      "unsure",
      "wrong",
    ]);
    expect(stderr).toContain("the trace diverges from Lock at Acquire(c = c2)");
    expect(stderr).toContain("a step could belong to any of the concurrent tests");
    expect(stdout).toContain("3 traces: 1 conform, 2 diverge");
  });
});
