import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { createVitestProject, runVitestIn } from "./fixtures/vitestProject.ts";

const projectDir = directoryForSuite();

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

const runVitest = (...args: readonly string[]) => runVitestIn(projectDir, ...args);

describe("the vitest plugin", () => {
  beforeAll(() => {
    createVitestProject(projectDir);
    for (const name of ["a", "b", "c"])
      writeFileSync(
        path.join(projectDir, `${name}.test.js`),
        testFileSource(name === "b" ? DIVERGING_TEST : ""),
      );
    writeFileSync(path.join(projectDir, "mixed.test.js"), CONCURRENT_TESTS);
    writeFileSync(path.join(projectDir, "nodes.test.js"), MULTI_NODE_TESTS);
  });

  test("leaves stdout to a reporter whose output is parsed", { tags: "nightly" }, () => {
    const { stdout, stderr } = runVitest("--reporter=tap-flat", "a.test", "-t", "has a fixture");
    expect(stdout).toMatch(/^TAP version 13\n1\.\.\d+\n(?:ok .*\n)+$/);
    expect(stderr).toContain("1 trace: 1 conform");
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

  test("merges the nodes of a test into one run", { tags: "slow" }, () => {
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
    for (const name of ["teardown", "wrong"]) expect(stdout).toContain(`mixed.test.js > ${name}`);
    expect(stdout).toMatch(/conforming: (?!.*ndjson)/);
  });
});

const VERSIONS = [
  { version: "3.1.1", hasAroundEach: false },
  { version: "3.2.4", hasAroundEach: false },
  { version: "4.0", hasAroundEach: false },
  { version: "4.1", hasAroundEach: true },
  { version: "installed", hasAroundEach: true },
];

const PRELUDE = `import { recordTrace } from "tla-conformance/record";
import { client } from "./lock.js";
const c1 = client("c1");
const rest = (time) => new Promise((done) => setTimeout(done, time));
`;

/** Tests that expect c1 to hold the lock. */
const holderTests = (it: string): string => `${it}("first", () => c1.release());
${it}("second", () => c1.release());
${it}("wrong", () => client("c2").take());`;

const AUTOMATIC = `const auto = it.extend({
  lock: [async ({}, use) => { await rest(5); c1.take(); await use(); }, { auto: true }],
});`;

describe.each(VERSIONS)(
  "the plugin in vitest $version",
  { tags: "nightly" },
  ({ version, hasAroundEach }) => {
    const directory = directoryForSuite();
    beforeAll(() => createVitestProject(directory, version === "installed" ? undefined : version), 200_000);

    const run = (tests: string, { setup = "", options = {}, config = {} } = {}) => {
      const write = (name: string, text: string) => writeFileSync(path.join(directory, name), text);
      write("a.test.js", PRELUDE + tests);
      write("setup.js", PRELUDE + setup);
      write("conformance.config.json", JSON.stringify({ spec: "Lock.tla", cfg: "Lock.cfg", ...config }));
      write(
        "vitest.config.js",
        `import { conformance } from "tla-conformance/vitest";
export default { plugins: [conformance()], test: ${JSON.stringify({ globals: true, setupFiles: "setup.js", ...options })} };`,
      );
      const { status, stdout, stderr } = runVitestIn(directory, "--reporter=dot");
      return { status, output: stdout + stderr, failed: stderr.match(/(?<=FAIL {2}a.test.js > )\w+/g) };
    };

    const expectOnlyWrongFails = ({ failed, output }: ReturnType<typeof run>): void => {
      expect(failed, output).toEqual(["wrong"]);
      expect(output).toContain("3 traces: 2 conform, 1 diverge");
    };

    test("includes the steps of a setup file's beforeEach", () =>
      expectOnlyWrongFails(run(holderTests("it"), { setup: "beforeEach(() => { c1.take(); });" })));

    test.runIf(hasAroundEach)("includes the steps of a setup file's aroundEach", () =>
      expectOnlyWrongFails(
        run(holderTests("it.concurrent"), {
          setup: "aroundEach((runTest) => { c1.take(); return runTest(); });",
        }),
      ),
    );

    test.each(hasAroundEach ? ["auto", "auto.concurrent"] : ["auto"])(
      "includes the setup of an automatic fixture: %s",
      (it) => expectOnlyWrongFails(run(AUTOMATIC + holderTests(it))),
    );

    test("validates a recorder with a file in a setup file's hook, even with a parallel sequence", () => {
      const setup = `const start = () => recordTrace({ spec: "Lock", node: "c1", file: "own.ndjson" });
beforeEach(() => { start().step("Acquire", { c: "c1" }); });`;
      const options = { sequence: { setupFiles: "parallel", hooks: "parallel" } };
      expectOnlyWrongFails(run(holderTests("it"), { setup, options }));
    });

    test("keeps and refuses the file of a recorder that a setup file creates", () => {
      const setup = 'await rest(5); globalThis.own = recordTrace({ spec: "Lock", file: "own.ndjson" });';
      const tests = `recordTrace({ spec: "Lock", file: "ignored.ndjson" });
it.each(["Acquire", "Release"])("%s", (action) => { own.step(action, { c: "c1" }); });`;
      const warned = run(tests, { setup });
      expect(warned.output).toMatch(/error TRC082.*own\.ndjson/);
      expect(warned.status).toBe(1);
      expect(readFileSync(path.join(directory, "own.ndjson"), "utf8")).toMatch(/Acquire.*\n.*Release/);
      expect(readdirSync(directory)).not.toContain("ignored.ndjson");
      const acknowledging = (file: string) => {
        const acknowledge = [{ code: "TRC082", about: [file], reason: "CI checks it." }];
        return run(tests, { setup, config: { acknowledge } });
      };
      const refused = acknowledging("other.ndjson");
      expect(refused.output).toContain('"TRC082", "about": ["own.ndjson"]');
      expect(refused.status).toBe(1);
      const accepted = acknowledging("own.ndjson");
      expect(accepted.output).not.toContain("TRC082");
      expect(accepted.status, accepted.output).toBe(0);
    });

    test("separates and names the executions after a skipped test", () => {
      const { output } = run(`it("skips", ({ skip }) => { c1.take(); skip(); });
let runs = 0;
it("repeats", { repeats: 1 }, () => (runs++ === 0 ? c1.take() : c1.release()));`);
      expect(output).toContain("diverges     a.test.js > repeats (repeat 1)");
      expect(output).toContain("3 traces: 2 conform, 1 diverge");
    });

    test("accepts a late response that leaves no step", () => {
      const { status, output } = run(`let call;
it("invokes", () => { call = recordTrace({ spec: "Lock" }).begin("Acquire", { c: "c1" }); });
it("responds", () => { call.hadNoEffect(); c1.take(); });`);
      expect(status, output).toBe(0);
    });

    test.each([{}, { pool: "threads", isolate: false }])(
      "accepts a system that keeps recording: %j",
      (options) => {
        const { status, output } = run(
          'it("ticks", async () => { setInterval(() => { c1.take(); c1.release(); }, 1); await rest(1000); });',
          { options },
        );
        expect(status, output).toBe(0);
        expect(
          readdirSync(path.join(directory, "runs", "tests")).map((name) => path.extname(name) || name),
        ).toEqual([".gitignore", ".ndjson"]);
      },
    );

    test("finds a wrong step that is recorded during the validation", () => {
      const { status, output } = run('it("late", () => { c1.take(); setTimeout(c1.take, 20); });');
      expect(output).toContain("1 of 2 events matched");
      expect(status).toBe(1);
    });

    test("validates the traces of a project that inherits the plugin", () => {
      const projects = [{ extends: true, test: { name: "heir" } }];
      const { status, output } = run('it("takes twice", () => { c1.take(); c1.take(); });', {
        options: { [version === "3.1.1" ? "workspace" : "projects"]: projects },
      });
      expect(output).toContain("1 of 2 events matched");
      expect(status).toBe(1);
    });

    test("doubts a project that does not inherit the plugin", () => {
      const bare = { extends: false, test: { name: "bare", globals: true } };
      const heir = { extends: true, test: { name: "heir" } };
      const runProjects = (projects: readonly object[], config: object) =>
        run('it("passes", () => {});', {
          config,
          options: { [version === "3.1.1" ? "workspace" : "projects"]: projects },
        });
      const refused = runProjects([bare, heir], {});
      expect(new Set(refused.output.match(/vitest project "\w+"/g))).toEqual(
        new Set(['vitest project "bare"']),
      );
      expect(refused.output).toContain("TRC082");
      expect(refused.status).toBe(1);
      const acknowledge = [{ code: "TRC082", about: ["bare"], reason: "It records nothing." }];
      const accepted = runProjects([bare], { acknowledge });
      expect(accepted.output).not.toContain("TRC082");
      expect(accepted.status, accepted.output).toBe(0);
    });
  },
);
