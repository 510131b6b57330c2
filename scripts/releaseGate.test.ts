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

describe.runIf(process.platform === "linux")("the release gate", () => {
  test("resumes with the parts that have not passed on this commit", () => {
    const run = createRepository("resumes");
    expect(run(".ci/release checks")).toEqual({ exitCode: 0, ran: ["checks"], isWhole: false });
    expect(run(".ci/release", '[ "$1" != e2e ]')).toMatchObject({
      exitCode: 1,
      ran: { length: 9 },
      isWhole: false,
    });
    expect(run(".ci/release")).toEqual({ exitCode: 0, ran: ["e2e"], isWhole: true });
    expect(run(`${COMMIT} && .ci/release checks`)).toEqual({ exitCode: 0, ran: ["checks"], isWhole: false });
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
