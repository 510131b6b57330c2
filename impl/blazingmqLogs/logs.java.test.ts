import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, test } from "vitest";
import type { CheckReport } from "tla-conformance";
import { runConformance } from "../systems/fixtures/conformance.ts";

// The logs of real brokers are not in the repository. The tests are skipped unless this names their directory.
const LOGS = process.env["BROKER_LOGS"] ?? "";

/** The properties that each run violates, the election's first. */
const RUNS: Readonly<Record<string, readonly string[]>> = {
  "a-clean-start": [],
  "b-leader-sigkill": [],
  "c-leader-sigstop-30s": ["StateFitsLeader"],
  "c-leader-sigstop-45s": ["StateFitsLeader", "NobodyDeposed"],
  "d-leader-sigterm": [],
  "f-queue-failover": [],
  "g-quorum-admin": [],
  "h-contested": [],
  "i-legacy-leader-sigkill": [],
  "l-partition-leader-26s": ["StateFitsLeader"],
  "late-ack-1": ["NoUnexpectedCommit"],
  "late-commit-3-snapshot": ["MemoryFitsLog", "HealedKnowsAll"],
  "m-forgotten-vote": ["OneLeaderPerTerm"],
  "power-failure-1": ["NothingLost"],
  "s1-switch-ends-process-1": ["StateFitsLeader", "NoUnexpectedCommit"],
  "s11-removed-1": ["NoFailedAssertion", "HealedKnowsNoMore"],
  "s12-forced-A": ["NothingLost"],
  "s12-forced-B": [
    "NoFailedAssertion",
    "NothingLost",
    "HealedKnowsNoMore",
    "NobodyDeposed",
    "StateFitsLeader",
  ],
  "s2-gap-4-tie": ["NoFailedAssertion", "NothingLost", "HealedKnowsNoMore"],
  "s2-gap-control": [],
  "s2-natural-1": ["NothingLost"],
  "s4-old-entry-1": ["NoUnexpectedCommit"],
  "s4-old-snapshot-3": ["NothingLost"],
  "s6-source-gone-3": ["NoSourceGone"],
  "t2b-upstream-format-contested": [],
  "t2c-late-node-clean-restart": [],
  "t2e-log-rotation": [],
};

/** This run is always checked. The others are checked nightly. */
const QUICK_RUN = "a-clean-start";

/** The results of validating a run against both specs. */
interface Report {
  readonly checks: readonly CheckReport[];
  readonly errors: CheckReport["errors"];
}

const check = (directory: string): { readonly code: number | null; readonly report: Report } => {
  const { code, out } = runConformance("check", "--project", "broker", directory, "--json", "--no-cache");
  return { code, report: JSON.parse(out) as Report };
};

describe.skipIf(LOGS === "")("logs of real brokers", () => {
  const testRun = (run: string, violations: readonly string[] = []): void => {
    const { code, report } = check(path.join(LOGS, run));
    const traces = report.checks.flatMap((report) => report.traces);
    expect(report.errors).toEqual([]);
    expect(traces.flatMap((trace) => trace.broken ?? []).map(({ name }) => name)).toEqual(violations);
    // Every line matches a step of the specs, even where a property is violated.
    expect(traces.filter((trace) => trace.verdict !== "conforms" && trace.broken === undefined)).toEqual([]);
    expect(code).toBe(violations.length === 0 ? 0 : 1);
  };
  test(QUICK_RUN, { timeout: 300_000 }, () => testRun(QUICK_RUN, RUNS[QUICK_RUN]));
  const nightlyRuns = Object.entries(RUNS).filter(([run]) => run !== QUICK_RUN);
  test.each(nightlyRuns)("%s: %j", { tags: "nightly", timeout: 300_000 }, testRun);

  /** Calls `callback` with a temporary copy of a run's logs. */
  const withCopy = <T>(run: string, callback: (directory: string) => T): T => {
    const directory = mkdtempSync(path.join(os.tmpdir(), "brokers-"));
    try {
      cpSync(path.join(LOGS, run), directory, { recursive: true });
      return callback(directory);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  };

  /** Edits the first line that contains `text`, and returns its line number. */
  const editLine = (file: string, text: string, [search, replacement]: readonly [string, string]): number => {
    const lines = readFileSync(file, "utf8").split("\n");
    const index = lines.findIndex((line) => line.includes(text));
    lines[index] = (lines[index] ?? "").replace(search, replacement);
    writeFileSync(file, lines.join("\n"));
    return index + 1;
  };

  test("diverge at a line whose term was changed", { tags: "nightly", timeout: 300_000 }, () => {
    withCopy("a-clean-start", (directory) => {
      const file = path.join(directory, "node2.log");
      const line = editLine(file, "received ELECTION_PROPOSAL", ["newer term [1]", "newer term [2]"]);
      const [trace] = check(directory).report.checks.flatMap((report) => report.traces);
      expect(trace).toMatchObject({ verdict: "diverges", divergence: { file, line } });
    });
  });

  test(
    "have their elections validated even if one broker's log is missing",
    { tags: "nightly", timeout: 300_000 },
    () => {
      withCopy("h-contested", (directory) => {
        for (const file of ["node2.log", "node2.out"]) rmSync(path.join(directory, file), { force: true });
        const [original] = check(directory).report.checks.flatMap((report) => report.traces);
        expect(original).toMatchObject({ verdict: "conforms" });
        expect(original?.events).toBeGreaterThan(100);
        const file = path.join(directory, "node3.log");
        const line = editLine(file, "received pre-election scouting support", [
          "with term [1]",
          "with term [2]",
        ]);
        const [mutated] = check(directory).report.checks.flatMap((report) => report.traces);
        expect(mutated).toMatchObject({ verdict: "diverges", divergence: { file, line } });
      });
    },
  );
});
