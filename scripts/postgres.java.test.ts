// @module-tag nightly
import { chmodSync, readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { directoryForTest } from "../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../harness/files.ts";

// Runs the example of docs/postgresql.md on a real server. These tests fail if PostgreSQL is not installed.

const exampleFile = (name: string): string => packageFile("docs", "example", "postgres", name);

describe.skipIf(process.platform === "win32")("the PostgreSQL example", () => {
  let directory = "";
  beforeEach(() => {
    directory = directoryForTest();
    // Under root, the server runs as another user.
    chmodSync(directory, 0o755);
  });

  const node = (args: readonly string[], env: Readonly<Record<string, string>> = {}) =>
    execa(process.execPath, args, { cwd: directory, reject: false, env });
  const record = (level: string, env: Readonly<Record<string, string>> = {}) =>
    node([exampleFile("record.mjs"), level], { TMPDIR: directory, ...env });

  test.each([
    ["read-committed", 120, 1, "balance = seen, where balance = 110 and seen = 100"],
    ["repeatable-read", 130, 0, "3 of 3 events matched"],
    ["serializable", 130, 0, "3 of 3 events matched"],
  ])("%s ends with a balance of %i, and check exits with %i", async (level, balance, exitCode, text) => {
    const recording = await record(level, { PGDATABASE: "must_be_ignored" });
    expect(recording).toMatchObject({ exitCode: 0, stderr: "" });
    expect(recording.stdout).toContain(`the final balance is ${balance};`);
    expect(readdirSync(directory)).toEqual([`${level}.ndjson`]);
    const options = ["--config", exampleFile("conformance.config.json"), "--strict", "--out-dir", "runs"];
    const check = await node([packageFile("dist", "cli.js"), "check", `${level}.ndjson`, ...options]);
    expect(check.stdout).toContain(text);
    expect(check.exitCode).toBe(exitCode);
  });

  test("stops the server and deletes its data when it is interrupted", async () => {
    const recording = record("serializable");
    const serverDirectories = (): readonly string[] =>
      readdirSync(directory).filter((name) => name.startsWith("tla-postgres-"));
    const readServerPid = (): number => {
      const file = path.join(directory, serverDirectories()[0] ?? "", "data", "postmaster.pid");
      const pid = Number.parseInt(readFileSync(file, "utf8"), 10);
      // The number is negative while initdb runs.
      expect(pid).toBeGreaterThan(0);
      return pid;
    };
    const pid = await vi.waitFor(readServerPid, { interval: 2, timeout: 60_000 });
    recording.kill("SIGINT");
    expect(await recording).toMatchObject({ exitCode: 130, stderr: "interrupted" });
    expect(() => process.kill(pid, 0)).toThrow("ESRCH");
    expect(serverDirectories()).toEqual([]);
  });

  test("explains how to install PostgreSQL if it is missing", async () => {
    const { exitCode, stderr } = await record("serializable", { POSTGRES_BIN: directory });
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/^PostgreSQL was not found in .* Install it/u);
  });
});
