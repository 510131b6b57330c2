// @module-tag nightly
import { spawnSync } from "node:child_process";
import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../harness/common/files.ts";
import type { ReplayReport } from "../../harness/replay/replayReport.ts";
import { BUGS, shortestFailure, SPECS, transitionTable } from "./fixtures/hiddenState/machines.ts";
import { buildTestProgram, LANGUAGE_SETUPS } from "./fixtures/languageSetups.ts";

// Tests that `replay` and the clients of all languages find bugs in state that the driver does not report.

const root = directoryForSuite();

const shell = (command: string, env: object = {}) => {
  const options = { cwd: root, env: { ...process.env, ...env }, encoding: "utf8" } as const;
  return spawnSync("sh", ["-c", command], options);
};

const fixture = (file: string): string => packageFile("scripts", "e2e", "fixtures", "hiddenState", file);

const cli = (command: string, spec: string): string =>
  `${process.execPath} ${packageFile("dist", "cli.js")} ${command} --spec ${fixture(`${spec}.tla`)} --cfg ${fixture("Model.cfg")}`;

const SPEC_NAMES = Object.keys(SPECS) as (keyof typeof SPECS)[];

const CASES = BUGS.map((bug) => ({ ...bug, steps: shortestFailure(bug) }));

/** Shrinking may end in a local minimum, but far from the length of a walk. */
const SLACK = 2;

describe("a bug in hidden state", () => {
  beforeAll(() => {
    for (const spec of SPEC_NAMES)
      expect(shell(`${cli("graph", spec)} --out ${spec}.graph.json`).status).toBe(0);
  }, 120_000);

  for (const language of LANGUAGE_SETUPS.filter(({ name }) => name !== "javascript")) {
    const program = buildTestProgram(language, "table", path.join(root, language.name));
    const check = (spec: string, env: object) => shell(`${program.run} ${spec}.graph.json 2>&1`, env);

    describe.skipIf(program.isMissing)(`in a native test in ${language.name}`, () => {
      test.each(SPEC_NAMES)("is not reported for a correct %s", (spec) => {
        expect(program.problem).toBe("");
        expect(check(spec, { TABLE: transitionTable(spec) })).toMatchObject({ status: 0, stdout: "" });
      });

      test.each(CASES)("is found and shortened if a $spec $name", ({ spec, perform, steps }) => {
        const { status, stdout } = check(spec, { TABLE: transitionTable(spec, perform) });
        expect(status, stdout).not.toBe(0);
        const length = stdout
          .split("\n")
          .find((line) => line.includes(" > "))
          ?.split(" > ").length;
        expect(length, stdout).toBeGreaterThanOrEqual(steps);
        expect(length, stdout).toBeLessThanOrEqual(SLACK * steps);
      });

      test.each(BUGS.slice(4, 5))("is missed without walks if a $spec $name", ({ spec, perform }) => {
        const TABLE = transitionTable(spec, perform);
        expect(check(spec, { TABLE, CONFORMANCE_WALK_STEPS: "0" }).status).toBe(0);
        expect(check(spec, { TABLE, CONFORMANCE_WALK_STEPS: "few" }).stdout).toContain(
          "is not a number: few",
        );
      });
    });

    if (language.name === "python")
      test.each(CASES)("is found and shortened by replay if a $spec $name", ({ spec, perform, steps }) => {
        const env = { TABLE: transitionTable(spec, perform) };
        const replay = `${cli("replay", spec)} --driver '${program.run}' --json`;
        const [failure] = (JSON.parse(shell(replay, env).stdout) as ReplayReport).failures;
        expect(failure?.shortest?.length).toBeGreaterThanOrEqual(steps);
        expect(failure?.shortest?.length).toBeLessThanOrEqual(SLACK * steps);
        expect(shell(`${replay} --path '${failure?.shortest?.join(" > ")}'`, env).status).toBe(1);
      });
  }
});
