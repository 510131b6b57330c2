// @module-tag nightly
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { writeFiles } from "../../../traces/fixtures/writeFiles.ts";
import { createVitestProject, runVitestIn } from "./fixtures/vitestProject.ts";

const directory = directoryForSuite();

const testFile = (tests: string): string => `import { recordTrace } from "tla-conformance/record";
import { it } from "vitest";
const record = (...steps) => () => {
  const trace = recordTrace({ spec: "Lock" });
  for (const step of steps) trace.step(step, step === "Init" ? {} : { c: "c1" });
};
${tests}`;

const NOTHING = 'it("nothing", () => {});';
const ACQUIRE = 'it("acquires", record("Acquire"));';
const RELEASE = '("releases", record("Acquire", "Release"));';

/** Each directory is a suite. */
const TESTS = {
  "whole/acquire.test.js": ACQUIRE,
  "whole/release.test.js": `it${RELEASE}`,
  "whole/nothing.test.js": NOTHING,
  "whole/start.test.js": 'it("starts", record("Init"));',
  "nothing/a.test.js": NOTHING,
  "start/a.test.js": 'it("starts", record("Init"));',
  "skip/a.test.js": `${ACQUIRE} it.skip${RELEASE}`,
  "only/a.test.js": `it.only("acquires", record("Acquire")); it${RELEASE}`,
};

const configOf = (test: object): string => `import { conformance } from "tla-conformance/vitest";
export default { plugins: [conformance()], test: ${JSON.stringify(test)} };`;

beforeAll(() => {
  createVitestProject(directory);
  const suites = Object.entries(TESTS).flatMap(([file, tests]) => {
    const [suite] = file.split("/");
    return [
      [file, testFile(tests)] as const,
      [`${suite}.config.js`, configOf({ include: [`${suite}/*.js`] })] as const,
    ];
  });
  const projects = ["nothing", "release"].map((name) => ({
    extends: true,
    test: { name, include: [`whole/${name}.test.js`] },
  }));
  const config = JSON.stringify({ spec: "Lock.tla", cfg: "Lock.cfg", mustReach: ["Release"] });
  const configs = { "projects.config.js": configOf({ projects }), "conformance.config.json": config };
  writeFiles({ ...Object.fromEntries(suites), ...configs }, directory);
});

const run = (suite: string, args: string) =>
  runVitestIn(directory, `--config=${suite}.config.js`, "--maxWorkers=1", ...args.split(" ").filter(Boolean));

describe("the checks of a whole vitest suite", () => {
  test.for([
    ["whole", "", 0, "Release (runs"],
    ["projects", "", 0, "Release (runs"],
    ["nothing", "", 2, "INC068"],
    ["nothing", "a.test --shard=1/1", 2, "INC068"],
    ["start", "", 2, "INC066"],
    ["skip", "--allowOnly", 1, "INC062"],
  ] as const)("apply to %s %s", ([suite, args, expectedStatus, text]) => {
    const { status, stdout } = run(suite, args);
    expect(stdout).toContain(text);
    expect(status).toBe(expectedStatus);
  });

  test.for([
    ["whole", "acquire.test", "mustReach was not checked"],
    ["whole", "start.test", "mustReach was not checked"],
    ["whole", "nothing.test", "no test recorded a trace"],
    ["whole", "-t acquires", "mustReach was not checked"],
    ["whole", "--exclude whole/release.test.js", "mustReach was not checked"],
    ["projects", "--project nothing", "no test recorded a trace"],
    ["only", "--allowOnly", "mustReach was not checked"],
  ] as const)("are deferred for %s %s", ([suite, args, text]) => {
    const { status, stdout } = run(suite, args);
    expect(stdout).toContain(text);
    expect(status).toBe(0);
  });

  test("fail neither a shard nor the merge of their reports", () => {
    for (const shard of [1, 2]) expect(run("whole", `--shard=${shard}/2 --reporter=blob`).status).toBe(0);
    expect(run("whole", "--merge-reports").status).toBe(0);
  });
});
