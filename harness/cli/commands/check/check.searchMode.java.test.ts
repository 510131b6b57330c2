import { spawnSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { CheckReport } from "../../../check/checkReport.ts";
import { fixtureFile, withTempDir } from "../../../check/fixtures/validate.ts";
import { log, traceText } from "../../../check/fixtures/runs.ts";
import { packageFile } from "../../../common/files.ts";
import { emptyCacheEnv } from "../../../tlc/fixtures/installedToolchain.ts";

/** Checks two logs that contain a stale read, in a directory with its own cache. */
const checkStaleRead = async (directory: string, ...options: readonly string[]) => {
  await writeFile(path.join(directory, "a.ndjson"), traceText(log("GetX 0")));
  await writeFile(path.join(directory, "b.ndjson"), traceText(log("SetX 1", "GetX 0")));
  await writeFile(path.join(directory, "Registers.cfg"), "INIT Init\nNEXT Next\n");
  const specArgs = ["--spec", fixtureFile("Registers.tla"), "--cfg", "Registers.cfg", "--memory", "512"];
  const args = [
    packageFile("dist", "cli.js"),
    "check",
    "--merge",
    "a.ndjson",
    "b.ndjson",
    ...specArgs,
    ...options,
  ];
  const env = { ...process.env, ...emptyCacheEnv(path.join(directory, "cache")) };
  return spawnSync(process.execPath, args, { cwd: directory, encoding: "utf8", env });
};

describe("check --search", () => {
  test(
    "an exhaustive search runs without reductions, and ignores the cached result of a default search",
    { tags: "nightly" },
    () =>
      withTempDir(async (directory) => {
        const defaultSearch = await checkStaleRead(directory, "--json");
        expect([
          defaultSearch.status,
          (JSON.parse(defaultSearch.stdout) as CheckReport).traces[0]?.search,
        ]).toMatchObject([1, { mode: "default", decidedBy: "refutation", reductions: ["read-only"] }]);
        const { status, stdout } = await checkStaleRead(directory, "--search", "exhaustive", "--verbose");
        expect(status).toBe(1);
        expect(stdout).toMatch(
          /decided by a complete search \(exhaustive search, \d+ moves, reductions: none\)/u,
        );
      }),
  );

  test("rejects an unknown mode, and lists the valid modes", () =>
    withTempDir(async (directory) => {
      const { status, stderr } = await checkStaleRead(directory, "--search", "fast");
      expect(status).toBe(64);
      expect(stderr).toMatch(/--search.*fast.*default, exhaustive/su);
    }));
});
