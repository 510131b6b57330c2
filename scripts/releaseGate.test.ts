// @module-tag slow
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execaSync } from "execa";
import { describe, expect, test } from "vitest";
import { packageFile } from "../harness/common/files.ts";
import { directoryForSuite } from "../traces/fixtures/temporaryDirectory.ts";

const root = directoryForSuite();
const COMMIT = "git add . && git -c user.name=t -c user.email=t@example.org commit -q --allow-empty -m next";

/** Creates a repository with the gate, whose parts run the command in the variable ON_PART. */
const createRepository = (name: string) => {
  const cwd = path.join(root, name);
  mkdirSync(cwd);
  cpSync(packageFile(".ci"), path.join(cwd, ".ci"), { recursive: true });
  writeFileSync(path.join(cwd, ".ci", "run"), 'echo "ran $1"; eval "$ON_PART"\n');
  const run = (script: string, ON_PART = "true") => {
    const env = { XDG_CACHE_HOME: `${cwd}-cache`, ON_PART };
    const { stdout, exitCode } = execaSync("bash", ["-c", script], { cwd, env, reject: false });
    return {
      exitCode,
      ran: stdout.match(/(?<=^ran ).*/gm) ?? [],
      isWhole: stdout.includes("The gate has passed"),
    };
  };
  run(`git init -q && ${COMMIT}`);
  return run;
};

test.runIf(process.platform === "linux")("a client is linted unless it is as in the checked commit", () => {
  const run = createRepository("clients");
  const lint = (change: string) =>
    run(`${change} && source .ci/parts.sh && source .ci/changes.sh && lint_client ./lint client`).ran;
  run(`mkdir client && touch client/old && echo 'echo ran lint' > lint && chmod +x lint && ${COMMIT}`);
  const reset = "git reset -q --hard $(cat .ci/checked) && git clean -qf && git rev-parse HEAD > .ci/checked";
  const quick = `export CONFORMANCE_FULL=0 && ${reset}`;

  // This repository lacks the commit that the copied file names.
  expect(lint("export CONFORMANCE_FULL=0")).toEqual(["lint"]);
  run("git rev-parse HEAD > .ci/checked");
  expect(lint(`${quick} && touch other client/README.md`)).toEqual([]);
  expect(lint(`${reset} && export CONFORMANCE_FULL=1`)).toEqual(["lint"]);
  for (const change of ["touch client/new", "rm client/old", `echo >> lint && ${COMMIT} && ${COMMIT}`])
    expect(lint(`${quick} && ${change}`), change).toEqual(["lint"]);
});

describe.runIf(process.platform === "linux")("the release gate", () => {
  test("resumes with the parts that have not passed on the same files", () => {
    const run = createRepository("resumes");
    expect(run(".ci/release checks")).toEqual({ exitCode: 0, ran: ["checks"], isWhole: false });
    expect(run(".ci/release", '[ "$1" != e2e ]')).toMatchObject({
      exitCode: 1,
      ran: { length: 8 },
      isWhole: false,
    });
    expect(run(".ci/release")).toEqual({ exitCode: 0, ran: ["e2e"], isWhole: true });
    expect(run(`${COMMIT} && .ci/release`)).toEqual({ exitCode: 0, ran: [], isWhole: true });
    const afterEditing = (file: string) =>
      run(
        `mkdir -p ${path.dirname(file)} && echo text > ${file} && ${COMMIT} && .ci/release checks e2e oracles`,
      ).ran;
    expect(afterEditing("CHANGELOG.md")).toEqual(["checks"]);
    expect(afterEditing("README.md")).toEqual(["checks", "e2e"]);
    expect(afterEditing("docs/agents/SKILL.md")).toEqual(["checks", "e2e", "oracles"]);
    expect(afterEditing("harness/oracles/a.test.ts")).toEqual(["checks", "oracles"]);
    expect(afterEditing("scripts/e2e/a.test.ts")).toEqual(["checks", "e2e"]);
    expect(afterEditing("harness/oracles/fixture.ts")).toEqual(["checks", "e2e", "oracles"]);
    expect(afterEditing("code.ts")).toEqual(["checks", "e2e", "oracles"]);
  });

  test("records no pass for files that differ from the commit, or for an interrupted part", () => {
    const run = createRepository("changes");
    expect(run(".ci/release checks", "touch new")).toMatchObject({ exitCode: 70, ran: ["checks"] });
    expect(run(".ci/release checks")).toMatchObject({ exitCode: 70, ran: [] });
    expect(run("rm new && .ci/release checks", COMMIT)).toMatchObject({ exitCode: 70, ran: ["checks"] });
    expect(run("git reset -q --hard HEAD~ && .ci/release checks", "kill $PPID").ran).toEqual(["checks"]);
    expect(run(".ci/release checks")).toMatchObject({ exitCode: 0, ran: ["checks"] });
  });
});
