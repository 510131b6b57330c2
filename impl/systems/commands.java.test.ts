import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runConformance } from "./fixtures/conformance.ts";

const directory = mkdtempSync(path.join(os.tmpdir(), "targets-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const run = (...args: readonly string[]) =>
  runConformance(...args, "--out-dir", path.join(directory, "runs"));

test("an unknown project or mutant is a usage error that lists the valid names", () => {
  const unknown = run("model", "--project", "raft");
  expect([unknown.code, unknown.out + unknown.err]).toEqual([
    64,
    expect.stringContaining("Projects: election, election/processes, ledger, "),
  ]);
  const mutant = run("record", "--random", "--mutant", "nobody", "--out", path.join(directory, "none"));
  expect([mutant.code, mutant.out + mutant.err]).toEqual([64, expect.stringContaining("votes-twice")]);
});

describe("the election project", () => {
  test("records a trace that conforms, and reports which actions matched", { tags: "nightly" }, () => {
    const file = path.join(directory, "recorded.ndjson");
    const record = ["record", "--random", "--nodes", "3", "--seed", "4", "--out", file];
    expect(run(...record).code).toBe(0);
    expect(run(...record).code).toBe(64);
    const before = readFileSync(file, "utf8");
    const result = run("check", file, "--json");
    expect(result.code).toBe(0);
    const report = JSON.parse(result.out) as {
      traces: { matched: number; events: number }[];
      actions: object;
    };
    expect(report.traces).toEqual([expect.objectContaining({ matched: 60, events: 60 })]);
    expect(Object.keys(report.actions)).toContain("StartScouting");
    expect(readFileSync(file, "utf8")).toBe(before);
  });

  test("reproduces the exact state counts of the published spec", { tags: "nightly" }, () => {
    // Use one worker. With several, TLC may find a longer path first on a busy machine, and report its length
    // as the depth.
    const options = ["--project", "published", "--cfg", "two-servers", "--jobs", "1", "--json"];
    const result = run("model", ...options);
    expect(result.code).toBe(0);
    expect(JSON.parse(result.out)).toMatchObject({
      generated: 571,
      distinct: 340,
      depth: 19,
      verdict: "conforms",
    });
  });

  test(
    "passes a simulated behaviour of seven electors, including its negative tests",
    { tags: "nightly" },
    () => {
      const cfg = "spec/election/simulate-seven-servers.cfg";
      const result = run("replay", "--cfg", cfg, "--simulate", "1", "--depth", "40", "--json");
      expect([result.code, result.err]).toEqual([0, expect.any(String)]);
      expect(JSON.parse(result.out)).toMatchObject({ verdict: "conforms", steps: 40, failures: [] });
    },
  );

  test("passes long random walks through the state graph of two electors", { tags: "nightly" }, () => {
    const cfg = "spec/election/two-servers.cfg";
    const result = run("replay", "--cfg", cfg, "--simulate", "120", "--depth", "60", "--json");
    expect(result.code).toBe(0);
    expect(JSON.parse(result.out)).toMatchObject({ verdict: "conforms", tests: 120, failures: [] });
  });
});
