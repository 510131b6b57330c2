import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parseEnv } from "node:util";
import { execaSync } from "execa";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { cacheDirectory, packageFile } from "../../harness/common/files.ts";

const root = directoryForSuite();
for (const file of ["dist/cli.js", "logs/a.log", "logs/b c.log", "logs/old/d.log", "jdk 17/bin/java"]) {
  mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
  writeFileSync(path.join(root, file), "");
}

const [, SCRIPT = ""] = /run: \|\n(.*?)\n {4}- /s.exec(readFileSync(packageFile("action.yml"), "utf8")) ?? [];

/** Runs the action's script as GitHub does, with a shell function in place of the tool. */
const runStep = (COMMAND: string, tool = 'shift; for word; do printf "[%s]" "$word"; done') =>
  execaSync("bash", ["--noprofile", "--norc", "-eo", "pipefail", "-c", `node() { ${tool}; }\n${SCRIPT}`], {
    cwd: root,
    env: { COMMAND, GITHUB_ACTION_PATH: root, LOGS: "my logs", JAVA_HOME_17_X64: path.join(root, "jdk 17") },
    reject: false,
  });

describe("the action's command", () => {
  test.each([
    ["", ""],
    [" \n", ""],
    ['replay --driver "python3 model.py"', "[replay][--driver][python3 model.py]"],
    [`--path 'Put(k = "$a") > Get; #'`, '[--path][Put(k = "$a") > Get; #]'],
    ['a\\ b "c\\"d" "" \'\'', '[a b][c"d][][]'],
    ["check\n\n\t--merge\n", "[check][--merge]"],
    ["check \\\n  --merge \\", "[check][--merge]"],
    ["check \\\r\n--merge\r\n--strict\r\n", "[check][--merge][--strict]"],
    ["# it's (a) comment\ncheck a#b # another \\\n--strict # the last", "[check][a#b][--strict]"],
    ['"two\nlines"', "[two\nlines]"],
    ['"$LOGS" ${UNSET_NAME:-x} $(echo y)', "[my logs][x][y]"],
    ["logs/*.log 'logs/*' none/*", "[logs/a.log][logs/b c.log][logs/*][none/*]"],
    ["logs/**/*.log", "[logs/**/*.log]"],
    ["--reporter junit=a.xml -n -- END", "[--reporter][junit=a.xml][-n][--][END]"],
  ])("splits %j", (command, stdout) => {
    expect(runStep(command)).toMatchObject({ exitCode: 0, stdout, stderr: "" });
  });

  test.each([
    ...['check "logs', "check it's", "check $UNSET_NAME", "check $(false) $(echo a)", "check `false`"],
    ...[";", "&&", "||", "|", "&", ">", "<", "2>&1", "(", ")", "); rest=(", ") #", "[1]=a"].map(
      (operator) => `check logs ${operator} --strict`,
    ),
  ])("rejects %j", (command) => {
    const { exitCode, stdout, stderr } = runStep(command);
    expect({ exitCode, stdout }).toEqual({ exitCode: 64, stdout: "" });
    expect(stderr).toContain("::error::");
  });

  test("exits with the tool's exit code", () => {
    expect(runStep("check", "return 2")).toMatchObject({ exitCode: 2, stderr: "" });
  });

  test("can fall back on the runner's other Java versions", () => {
    expect(runStep("", 'echo "$PATH"').stdout).toContain(`:${root}/jdk 17/bin`);
  });
});

describe("the action's cache", { tags: "nightly" }, () => {
  const outputs = (env: Readonly<Record<string, string>>) =>
    parseEnv(
      execaSync(process.execPath, [packageFile("scripts", "actionCache.js")], { env }).stdout,
    ) as Partial<Record<"path" | "prefix" | "key", string>>;

  test.each([
    ["linux", { RUNNER_OS: "Linux", XDG_CACHE_HOME: "" }],
    ["linux", { RUNNER_OS: "Linux", XDG_CACHE_HOME: "/cache" }],
    ["darwin", { RUNNER_OS: "macOS" }],
    ["win32", { RUNNER_OS: "Windows", LOCALAPPDATA: "/local" }],
  ] as const)("is the tool's cache on %s", (platform, env) => {
    expect(outputs(env).path).toBe(cacheDirectory(env, platform));
  });

  test("is restored per matrix job, and saved under a new key", () => {
    const [first, again, other] = ["shard 1", "shard 1", "shard 2"].map((SCOPE) => outputs({ SCOPE }));
    expect(again?.prefix).toBe(first?.prefix);
    expect(again?.key).not.toBe(first?.key);
    expect(other?.prefix).not.toBe(first?.prefix);
  });
});
