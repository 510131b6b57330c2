// @module-tag nightly
import { chmodSync, readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { beforeEach, describe, expect, test } from "vitest";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../harness/common/files.ts";

// Runs the example of docs/postgresql.md on a real server. These tests fail if PostgreSQL is not installed.

const exampleFile = (name: string): string => packageFile("docs", "example", "postgres", name);

describe.skipIf(process.platform === "win32")("the PostgreSQL example", () => {
  let directory = "";
  beforeEach(() => {
    directory = directoryForTest();
    // Under root, the server runs as another user.
    chmodSync(directory, 0o755);
  });

  const cli = (args: readonly string[], env: Readonly<Record<string, string>> = {}) =>
    execa(
      process.execPath,
      [
        packageFile("dist", "cli.js"),
        ...args,
        "--config",
        exampleFile("conformance.config.mjs"),
        "--out-dir",
        "runs",
      ],
      { cwd: directory, reject: false, env },
    );
  const record = (level: string, env: Readonly<Record<string, string>>) =>
    cli(["record", "--project", level, "--out", "history.ndjson"], { TMPDIR: directory, ...env });

  test.each([
    ["read-committed", 120, 1, "balance = seen, where balance = 110 and seen = 100"],
    ["repeatable-read", 130, 0, "3 of 3 events matched"],
    ["serializable", 130, 0, "3 of 3 events matched"],
  ])("%s ends with a balance of %i, and check exits with %i", async (level, balance, exitCode, text) => {
    const recording = await record(level, { PGDATABASE: "must_be_ignored" });
    expect(recording).toMatchObject({ exitCode: 0 });
    const history = readFileSync(path.join(directory, "history.ndjson"), "utf8");
    expect(history).toContain(`"action":"Read","args":{"seen":${balance}}`);
    expect(readdirSync(directory).filter((name) => name.startsWith("tla-cluster-"))).toEqual([]);
    const check = await cli(["check", "history.ndjson", "--strict"]);
    expect(check.stdout).toContain(text);
    expect(check.exitCode).toBe(exitCode);
  });

  test("explains how to install PostgreSQL if it is missing", async () => {
    const { exitCode, stdout, stderr } = await record("serializable", { POSTGRES_BIN: directory });
    expect(exitCode).not.toBe(0);
    expect(stdout + stderr).toMatch(/PostgreSQL was not found in .* Install it/u);
  });
});
