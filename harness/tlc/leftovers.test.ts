import { existsSync, mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { expect, onTestFinished, test } from "vitest";
import { quickSample } from "../../traces/fixtures/nightly.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { tryOrNull } from "../common/files.ts";
import { isRunning } from "./fixtures/fakes.ts";

/** Starts a child, an orphan, a process in another group and one in another session, and lists their ids. */
const COMMAND = `
  sleep 60 & echo $! >> ids
  (sleep 60 & echo $! >> ids)
  (timeout 60 sleep 60 & echo $! >> ids)
  setsid sleep 60 & echo $! >> ids
  echo $$ >> ids; mv ids pids; wait`;

const PROGRAM = `
  import { spawn } from "node:child_process";
  import { watchLeftover } from ${JSON.stringify(path.join(import.meta.dirname, "leftovers.ts"))};
  const [command, scratch, kept] = process.argv.slice(1);
  watchLeftover(scratch);
  const child = spawn("sh", { stdio: ["pipe", "ignore", "ignore"], detached: true });
  watchLeftover(child.pid);
  watchLeftover(kept)();
  child.stdin.end(command);`;

test.runIf(process.platform === "linux").each(
  quickSample(
    [
      ["its group", -1],
      ["the process", 1],
    ] as const,
    1,
  ),
)("SIGKILL of %s ends all that a child has started, and removes the watched directory", async (_, sign) => {
  const cwd = directoryForTest();
  const [scratch, kept] = ["it's $HOME\né *", "kept"];
  for (const name of [scratch, kept]) mkdirSync(path.join(cwd, name));
  const args = ["--input-type=module", "--eval", PROGRAM, COMMAND, scratch, kept];
  const tool = execa(process.execPath, args, { cwd, detached: true, reject: false });
  onTestFinished(() => void tool.kill("SIGKILL"));
  const readIds = () =>
    tryOrNull(() => readFileSync(path.join(cwd, "pids"), "utf8"))
      ?.trim()
      .split("\n")
      .map(Number);
  await expect.poll(readIds, { timeout: 20_000 }).toHaveLength(5);
  expect(readIds()?.every(isRunning)).toBe(true);
  process.kill(sign * (tool.pid ?? NaN), "SIGKILL");
  await expect.poll(() => existsSync(path.join(cwd, scratch)), { timeout: 20_000 }).toBe(false);
  await expect.poll(() => readIds()?.filter(isRunning), { timeout: 20_000 }).toEqual([]);
  expect(existsSync(path.join(cwd, kept))).toBe(true);
});
