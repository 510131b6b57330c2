import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeEach, describe, expect, it } from "vitest";
import type { RunReport } from "../../report/report.ts";
import { findBase, compareWithBase } from "./baseline.ts";

const root = mkdtempSync(path.join(os.tmpdir(), "since-"));
const originalCwd = process.cwd();
afterAll(() => {
  process.chdir(originalCwd);
  rmSync(root, { recursive: true, force: true });
});

const git = (...args: readonly string[]): string =>
  execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@example.org", ...args], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "ignore"],
  }).trim();

let commitCount = 0;
const commit = (): string => {
  commitCount += 1;
  writeFileSync(`file${commitCount}`, "");
  git("add", "-A");
  git("commit", "-qm", String(commitCount));
  return git("rev-parse", "HEAD");
};

/** Returns a report of the `run` command in which the given traces diverge. */
const reportWithDivergences = (...divergingFiles: readonly string[]): RunReport => {
  const traces = divergingFiles.map((file) => ({ file, verdict: "diverges", matched: 0, events: 1 }));
  const check = { command: "check", verdict: "diverges", traces, causes: [], actions: {} };
  const selfTest = { badTraces: null, mistakes: null, mutants: null, untried: 0 };
  const target = {
    name: "Lock",
    model: { models: [] },
    check,
    replays: [],
    selfTest,
    failures: [],
    leftOut: 0,
  };
  return { command: "run", verdict: "diverges", targets: [target] } as unknown as RunReport;
};

/**
 * Compares a report with the baseline, as the `run` command does, and returns the first two lines of the
 * result.
 */
const compareRun = async (
  divergingFiles: readonly string[],
  { since, directory = ".", ...env }: Readonly<Record<string, string>> = {},
): Promise<string> => {
  const fullEnv = { XDG_CACHE_HOME: path.join(root, `cache${commitCount - (commitCount % 100)}`), ...env };
  const base = await findBase(since, fullEnv);
  const file = path.resolve(directory, "conformance.config.json");
  return (await compareWithBase(reportWithDivergences(...divergingFiles), { base, env: fullEnv, file }))
    .slice(0, 2)
    .join("\n");
};

const NO_BASELINE = /^since main: no baseline for main/;

describe("comparing a run with the base of its branch", () => {
  beforeEach(() => {
    commitCount += 100 - (commitCount % 100);
    const directory = path.join(root, String(commitCount));
    mkdirSync(directory);
    process.chdir(directory);
    git("init", "-q", "-b", "main");
    commit();
  });

  it("finds no baseline if only the branch was run", { tags: "slow" }, async () => {
    git("switch", "-qc", "topic");
    commit();
    await compareRun(["a"]);
    expect(await compareRun(["a"], { since: "main" })).toMatch(NO_BASELINE);
    // A run on a third branch is not a baseline either.
    git("switch", "-qc", "other", "main");
    commit();
    expect(await compareRun([], { since: "main" })).toMatch(NO_BASELINE);
  });

  it("uses the merge base, even if the base branch has advanced", async () => {
    await compareRun(["a"]);
    const mergeBase = git("rev-parse", "--short=8", "HEAD");
    git("switch", "-qc", "topic");
    commit();
    git("switch", "-q", "main");
    commit();
    await compareRun([]);
    git("switch", "-q", "topic");
    expect(await compareRun(["a"], { since: "main" })).toBe(
      `since main (${mergeBase}):\ndivergences: 0 new, 0 fixed`,
    );
    const newMergeBase = git("rev-parse", "--short=8", "main");
    git("rebase", "-q", "main");
    expect(await compareRun(["a"], { since: "main" })).toMatch(
      new RegExp(`^since main \\(${newMergeBase}\\):\ndivergences: 1 new`),
    );
    git("checkout", "-q", "--detach");
    expect(await compareRun(["a"], { since: "main" })).toContain(": 1 new");
  });

  it(
    "falls back to an earlier commit of the base branch, and warns about the unchecked commits",
    { tags: "slow" },
    async () => {
      await compareRun([]);
      git("switch", "-qc", "topic");
      commit();
      await compareRun(["a"]);
      git("switch", "-q", "main");
      git("merge", "-q", "--squash", "topic");
      git("commit", "-qm", "squashed");
      git("switch", "-qc", "next");
      commit();
      expect(await compareRun(["a"], { since: "main" })).toMatch(
        /1 later commit never checked, which may explain the differences\):/,
      );
    },
  );

  it("uses the baseline of the project in the same directory", { tags: "slow" }, async () => {
    mkdirSync("one");
    mkdirSync("two");
    await compareRun(["a"], { directory: "one" });
    git("switch", "-qc", "topic");
    commit();
    expect(await compareRun(["a"], { since: "main", directory: "two" })).toMatch(NO_BASELINE);
    expect(await compareRun(["a"], { since: "main", directory: "one" })).toContain(": 0 new");
  });

  it.each([1, 2, 50])(
    "finds the base of a GitHub pull request with fetch-depth %i",
    { tags: "slow" },
    async (depth) => {
      const githubEnv = { GITHUB_BASE_REF: "main" };
      git("switch", "-qc", "topic");
      commit();
      git("switch", "-q", "main");
      await compareRun([]);
      const origin = process.cwd();
      const clone = (): void => {
        git(
          "clone",
          "-q",
          "--depth",
          String(depth),
          "--branch",
          "merged",
          pathToFileURL(origin).href,
          `${origin}-clone`,
        );
        process.chdir(`${origin}-clone`);
      };
      git("switch", "-qc", "merged");
      git("merge", "-q", "--no-ff", "-m", "merge", "topic");
      clone();
      expect(await compareRun(["a"], githubEnv)).toMatch(/^since main \(\w{8}\):\ndivergences: 1 new/);
      // The base branch advances to a commit without a baseline.
      process.chdir(origin);
      rmSync(`${origin}-clone`, { recursive: true });
      git("switch", "-q", "main");
      commit();
      git("switch", "-qC", "merged");
      git("merge", "-q", "--no-ff", "-m", "merge", "topic");
      clone();
      expect(await compareRun(["a"], githubEnv)).toMatch(
        depth === 1 ? NO_BASELINE : /1 later commit never checked/,
      );
    },
  );

  it("finds the base of a pull request whose head commit is checked out", { tags: "slow" }, async () => {
    await compareRun([]);
    git("switch", "-qc", "topic");
    commit();
    await compareRun(["a"]);
    git("switch", "-q", "main");
    commit();
    git("switch", "-q", "topic");
    git("merge", "-q", "--no-edit", "main");
    const githubEnv = { GITHUB_BASE_REF: "main", GITHUB_SHA: "f".repeat(40) };
    expect(await compareRun(["a"], githubEnv)).toMatch(NO_BASELINE);
    git("update-ref", "refs/remotes/origin/main", "main");
    expect(await compareRun(["a"], githubEnv)).toMatch(/never checked.*\ndivergences: 1 new/);
  });
});
