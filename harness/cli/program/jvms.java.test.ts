import { spawn, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { installedToolchain as toolchain } from "../../tlc/fixtures/installedToolchain.ts";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile, tryOrNull } from "../../common/files.ts";
import { isRunning, writeScript } from "../../tlc/fixtures/fakes.ts";

const specText = (assumption: string): string => `---- MODULE Register ----
EXTENDS Naturals, TLC
ASSUME ${assumption}
VARIABLE x
Init == x = 0
Write(v) == x' = v
Read(v) == x = v /\\ UNCHANGED x
Next == \\E v \\in 0..2 : Write(v) \\/ Read(v)
====
`;

const traceText = (...events: readonly object[]): string =>
  [
    { format: "tla-trace", version: 1, spec: "Register" },
    ...events.map((event, index) => ({ seq: index + 1, ...event })),
  ]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join("");

const write = (v: number) => ({ action: "Write", args: { v } });
const read = (v: number) => ({ action: "Read", args: { v } });

const FILES = {
  "Register.tla": specText("TRUE"),
  "Register.cfg": "INIT Init\nNEXT Next\n",
  "good.ndjson": traceText(write(1), read(1), write(2), read(2)),
  "bad.ndjson": traceText(write(1), read(1), write(2), read(1)),
  "history.ndjson": traceText(
    { ...write(1), node: "a", began: 10, ended: 20 },
    { ...write(2), node: "a", began: 30, ended: 70 },
    { ...read(2), node: "b", began: 35, ended: 45 },
    { ...read(1), node: "c", began: 50, ended: 60 },
  ),
  "driver.mjs": `let x = 0;
export default {
  kind: "stateful",
  start: () => void (x = 0),
  perform: ({ action, args: { v } }) => (action === "Write" ? ((x = v), true) : x === v || "another value"),
  project: () => ({ x }),
};`,
};

let directory = "";
const file = (...names: readonly string[]): string => path.join(directory, ...names);

beforeEach(() => {
  directory = directoryForTest();
  mkdirSync(file("tmp"));
  for (const [name, text] of Object.entries(FILES)) writeFileSync(file(name), text);
});

/** Returns the arguments and options for a command whose `java` is a script that logs each JVM except `-version`. */
const prepare = async (command: string, redirection = "") => {
  await writeScript(file("bin"), "java", [
    `case " $*" in *" -version") ;; *) echo $$ >> '${file("jvms")}' ;; esac`,
    `exec '${toolchain.ok ? toolchain.value.java.path : ""}' "$@" ${redirection}`,
  ]);
  const spec = ["--spec", "Register.tla", "--cfg", "Register.cfg", "--no-cache"];
  return {
    args: [packageFile("dist", "cli.js"), ...command.split(" "), ...spec],
    options: { cwd: directory, env: { ...process.env, JAVA_HOME: directory, TMPDIR: file("tmp") } },
  };
};

const startedJvms = (): readonly number[] =>
  readFileSync(file("jvms"), "utf8").trim().split("\n").map(Number);

const expectOneJvm = async (command: string, exitCode: number): Promise<void> => {
  const { args, options } = await prepare(command);
  const input = "print x\nnext\nprint x + 1\n";
  const result = spawnSync(process.execPath, args, { ...options, input, encoding: "utf8" });
  expect(result.status, result.stdout + result.stderr).toBe(exitCode);
  expect(startedJvms()).toHaveLength(1);
};

describe.skipIf(process.platform === "win32")("the JVMs of a command", () => {
  test("check starts one, whether or not a trace diverges", { tags: "slow" }, () =>
    expectOneJvm("check good.ndjson bad.ndjson history.ndjson --coverage", 1),
  );

  test.for([
    ["check bad.ndjson --verbose", 1],
    ["debug bad.ndjson --terminal", 0],
    ["mutate good.ndjson", 0],
    ["shrink bad.ndjson", 1],
    ["graph", 0],
    ["replay --driver driver.mjs", 0],
    ["replay --driver driver.mjs --simulate 5", 0],
  ] as const)("%s starts one", { tags: "nightly" }, ([command, exitCode]) => expectOneJvm(command, exitCode));

  test("a script that withholds the standard input is reported", { tags: "nightly" }, async () => {
    const { args, options } = await prepare("check good.ndjson", "< /dev/null");
    const { stdout, stderr } = spawnSync(process.execPath, args, { ...options, encoding: "utf8" });
    expect(stdout + stderr).toContain("If java is a script, it must pass its input on to the JVM");
  });

  test("a separate JVM that is still loading the spec exits after kill -9", { tags: "nightly" }, async () => {
    const infinite = "\\A a, b \\in 1..100000 : a + b > 0";
    writeFileSync(file("Register.tla"), specText(`PrintT("loading") /\\ ${infinite}`));
    const { args, options } = await prepare("check good.ndjson --memory 256");
    const node = spawn(process.execPath, args, { ...options, stdio: "ignore" });
    const printed = (): string => {
      const run = readdirSync(file("runs")).find((name) => name.endsWith("-check")) ?? "";
      return readFileSync(file("runs", run, "batch-1", "search-1", "tlc.out"), "utf8");
    };
    try {
      await expect.poll(() => tryOrNull(printed) ?? "", { timeout: 60_000 }).toContain('"loading"');
    } finally {
      node.kill("SIGKILL");
    }
    await expect.poll(() => startedJvms().some(isRunning), { timeout: 10_000 }).toBe(false);
    const scratchDirectories = () =>
      readdirSync(file("tmp")).filter((name) => name.startsWith("tla-conformance"));
    await expect.poll(scratchDirectories, { timeout: 10_000 }).toEqual([]);
  });
});
