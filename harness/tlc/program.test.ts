import { readFile } from "node:fs/promises";
import path from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { isRunning, writeScript } from "./fixtures/fakes.ts";
import { runProgram } from "./program.ts";

let root = "";
beforeEach(() => {
  root = directoryForTest();
});

describe("runProgram", () => {
  it("passes arguments unchanged, without a shell", async () => {
    const file = await writeScript(root, "echo all", ["printf '[%s]' \"$@\""]);
    const args = ["$(touch x)", "a b", "it's", '"', "-x", "*", "; exit 3"];
    const run = await runProgram({ file, args, cwd: root });
    expect(run).toMatchObject({ status: 0, stdout: args.map((arg) => `[${arg}]`).join("") });
  });

  it("returns the exit status, stdout and stderr", async () => {
    const file = await writeScript(root, "p", ["echo out; echo err >&2; exit 7"]);
    expect(await runProgram({ file, args: [], cwd: root })).toEqual({
      status: 7,
      stdout: "out\n",
      stderr: "err\n",
    });
  });

  it("reports a missing program or working directory", async () => {
    const file = await writeScript(root, "p", ["exit 0"]);
    const missingProgram = await runProgram({ file: path.join(root, "absent"), args: [], cwd: root });
    const missingDirectory = await runProgram({ file, args: [], cwd: path.join(root, "nowhere") });
    expect(missingProgram).toMatchObject({
      status: null,
      failure: expect.stringContaining("ENOENT") as unknown,
    });
    expect(missingDirectory).toMatchObject({ status: null, failure: expect.any(String) as unknown });
  });

  it("passes only the given environment to the child process", async () => {
    const file = await writeScript(root, "p", ['echo "$ONLY$HOME"']);
    expect((await runProgram({ file, args: [], cwd: root, env: { ONLY: "x" } })).stdout).toBe("x\n");
  });

  it("kills the whole process tree on timeout, including processes that ignore SIGTERM", async () => {
    const ignoresSigterm = "(trap '' TERM; echo $$ > pids; while :; do sleep 0.1; done) & wait";
    const file = await writeScript(root, "p", [
      "trap '' TERM",
      "sh -c 'echo $$ > inner; sleep 60' &",
      ignoresSigterm,
    ]);
    const startTime = performance.now();
    const run = await runProgram({ file, args: [], cwd: root, timeoutSeconds: 0.5 });
    expect(run).toMatchObject({ status: null, stopped: "timeout" });
    expect(performance.now() - startTime).toBeLessThan(8000);
    const innerPid = Number(await readFile(path.join(root, "inner"), "utf8"));
    expect(innerPid).toBeGreaterThan(1);
    await expect.poll(() => isRunning(innerPid), { timeout: 3000 }).toBe(false);
  }, 15_000);

  it("stops the program on abort, even if the signal was aborted before the start", async () => {
    const file = await writeScript(root, "p", ["sleep 60"]);
    const controller = new AbortController();
    setTimeout(() => controller.abort(), 200);
    const abortedDuring = await runProgram({ file, args: [], cwd: root, signal: controller.signal });
    const abortedBefore = await runProgram({ file, args: [], cwd: root, signal: AbortSignal.abort() });
    expect([abortedDuring.stopped, abortedBefore.stopped]).toEqual(["aborted", "aborted"]);
  });

  it("leaves no signal listeners on the process", async () => {
    const file = await writeScript(root, "p", ["exit 0"]);
    const initialCount = process.listenerCount("SIGTERM");
    await runProgram({ file, args: [], cwd: root });
    expect(process.listenerCount("SIGTERM")).toBe(initialCount);
  });
});
