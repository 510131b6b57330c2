import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile, tryOrNull } from "../../common/files.ts";

const root = directoryForSuite();

const SPEC = `---- MODULE Count ----
EXTENDS Naturals
VARIABLE n
Init == n = 0
Up == n < 3 /\\ n' = n + 1
Next == Up
====`;

const HANG = `import { execSync } from "node:child_process";
import fs from "node:fs";
const mark = () => fs.writeFileSync("hangs", "");
const loop = () => { mark(); for (;;); };
const wait = () => { mark(); setInterval(() => {}, 1000); return new Promise(() => {}); };
const read = () => { execSync("mkfifo pipe"); mark(); fs.readFileSync("pipe"); };
`;

const driver = (perform: string): string =>
  `export default { kind: "stateful", start: () => {}, project: () => ({ n: 0 }), perform: ${perform} };`;

/** Rejects its third step, and hangs when it is started again. */
const SHRUNK_DRIVER = `let n;
export default {
  kind: "stateful",
  start: () => { n = n === undefined ? 0 : loop(); },
  project: () => ({ n }),
  perform: () => (n < 2 ? (n++, true) : "no"),
};`;

const PATH_FILE = {
  format: "tla-path",
  version: 1,
  spec: "Count.tla",
  cfg: "Count.cfg",
  initial: { n: "0" },
  steps: [{ action: "Up", args: {} }],
};

/** Starts a command, and waits until the user's code hangs. `keys` is the source text of more config keys. */
const startHanging = async (args: readonly string[], keys: string) => {
  const directory = mkdtempSync(path.join(root, "project-"));
  const files = {
    "Count.tla": SPEC,
    "Count.cfg": "INIT Init NEXT Next CHECK_DEADLOCK FALSE",
    "a.log": "up\n",
    "a.path.json": JSON.stringify(PATH_FILE),
    "loops.mjs": HANG + driver("loop"),
    "async.mjs": HANG + driver("async () => loop()"),
    "shrinks.mjs": HANG + SHRUNK_DRIVER,
    "conformance.config.mjs": `${HANG}export default { spec: "Count.tla", cfg: "Count.cfg", ${keys} };`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  const temporary = `${directory}.tmp`;
  mkdirSync(temporary);
  const child = spawn(process.execPath, [packageFile("dist", "cli.js"), ...args], {
    cwd: directory,
    env: { ...process.env, TMPDIR: temporary },
    stdio: "ignore",
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const exited = once(child, "exit") as Promise<[code: number | null, signal: string | null]>;
  await vi.waitUntil(() => existsSync(path.join(directory, "hangs")), { timeout: 90_000 });
  return { child, exited, temporary };
};

/** Finds the processes that have inherited this temporary directory. Only Linux lists them. */
const listDescendants = (temporary: string): readonly string[] =>
  (tryOrNull(() => readdirSync("/proc")) ?? []).filter(
    (pid) =>
      /^\d+$/.test(pid) &&
      tryOrNull(() => readFileSync(`/proc/${pid}/environ`, "utf8").includes(temporary)) === true,
  );

describe.skipIf(process.platform === "win32")("while the user's code hangs", () => {
  test("a second Ctrl-C ends the command at once", { tags: "slow" }, async () => {
    const { child, exited } = await startHanging(["run"], "models: loop()");
    child.kill("SIGINT");
    await delay(1300);
    child.kill("SIGINT");
    expect(await exited).toEqual([null, "SIGKILL"]);
  });

  test.each([
    ["replay", 'driver: "loops.mjs"'],
    ["replay --simulate 5", 'driver: "loops.mjs"'],
    ["replay --simulate 1", 'driver: "shrinks.mjs"'],
    ["replay --path a.path.json", 'driver: "loops.mjs"'],
    ["replay --parallel", 'driver: "async.mjs"'],
    ["run", 'driver: "loops.mjs", models: { "Count.cfg": { simulate: 5 } }'],
    ["run", "record: loop"],
    ["run", "record: wait"],
    ["run", "models: await wait()"],
    ["check a.log", "fromLog: loop"],
    ["check a.log --follow", "fromLog: loop"],
    ["check a.log --watch", "fromLog: loop"],
  ])("one SIGTERM ends `%s` with %s, and leaves nothing behind", { tags: "nightly" }, async (line, keys) => {
    const { child, exited, temporary } = await startHanging(line.split(" "), keys);
    child.kill("SIGTERM");
    const [code] = await Promise.race([exited, delay(9000, ["still running"])]);
    expect(line.includes("--watch") ? [0] : [null, 2]).toContain(code);
    await vi.waitFor(() => expect(listDescendants(temporary)).toEqual([]), { timeout: 3000 });
    expect(readdirSync(temporary).filter((name) => name.startsWith("tla-conformance"))).toEqual([]);
  });

  test.each([
    ["run", 'record: "sleep 60 & touch hangs; timeout 60 sleep 60; true"'],
    ["run", 'record: "(sleep 1; touch hangs; sleep 60) &"'],
    ["check a.log --watch", "fromLog: loop"],
  ])("nothing outlives SIGKILL of `%s` with %s", { tags: "slow" }, async (line, keys) => {
    const { child, temporary } = await startHanging(line.split(" "), keys);
    child.kill("SIGKILL");
    await vi.waitFor(() => expect(listDescendants(temporary)).toEqual([]), { timeout: 20_000 });
  });

  test.each([
    ["SIGHUP", "record: loop"],
    ["SIGTERM", "record: read"],
  ] as const)("%s ends `run` with %s", { tags: "nightly" }, async (signal, keys) => {
    const { child, exited, temporary } = await startHanging(["run"], keys);
    child.kill(signal);
    expect(await exited).toEqual([null, "SIGKILL"]);
    await vi.waitFor(() => expect(listDescendants(temporary)).toEqual([]), { timeout: 3000 });
  });
});
