import { expect, it } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import type { RunReport } from "../../harness/report/report.ts";
import { diagnose, failsOnlyOnStoredResults, formatRerunCommands } from "./diagnose.ts";

const diverges = { verdict: "diverges" };
const checkOf = (...traces: readonly object[]): object => ({ ...diverges, traces });
const storedTrace = { ...diverges, file: packageFile("traces/valid/a.ndjson") };

const reportWith = (fields: object, errors: readonly object[] = []): RunReport => {
  const project = {
    name: "election",
    model: { models: [{ ...diverges, outdated: true }] },
    check: checkOf(storedTrace),
    selfTest: { badTraces: { total: 2, refused: 1 } },
    replays: [],
    failures: [],
    leftOut: 0,
  };
  return { errors, targets: [{ ...project, ...fields }] } as unknown as RunReport;
};

it("excuses state counts and stored traces, but no other error", () => {
  expect(failsOnlyOnStoredResults(reportWith({}))).toBe(true);
  expect(failsOnlyOnStoredResults(reportWith({}, [{ code: "INC062" }]))).toBe(false);
  expect(failsOnlyOnStoredResults(reportWith({}, [{ code: "TRC001", file: storedTrace.file }]))).toBe(true);
});

it("gives a command for each project that has failed in any way, and else for the whole job", () => {
  const passing = {
    model: { models: [] },
    check: { verdict: "conforms", traces: [] },
    selfTest: { badTraces: null },
  };
  const commandsFor = (fields: object): readonly string[] =>
    formatRerunCommands({ ...reportWith({ ...passing, ...fields }), seed: 7 }, false).slice(1);
  const failures = [
    { hasErrors: true },
    { mustReach: [{ name: "Lead", reachedBy: null }] },
    { check: checkOf(diverges) },
    { replays: [diverges] },
    { failures: ["no timer is armed"] },
  ];
  for (const fields of failures)
    expect(commandsFor(fields)).toEqual(["  npm run conformance -- --project election --seed 7"]);
  expect(commandsFor({})).toEqual(["  npm run conformance -- --seed 7"]);
});

it("does not suggest an update of outdated results if something else fails too", async () => {
  const { lines } = await diagnose(reportWith({ replays: [diverges] }), false);
  expect(lines.join()).toMatch(/--project election/u);
  expect(lines.join()).not.toContain("conformance:update");
});

it.each(
  Object.entries({
    "a violated property": { model: { models: [diverges] } },
    "a new trace that diverges": {
      check: checkOf(storedTrace, { ...diverges, file: "runs/traces/valid/a" }),
    },
    "a new trace without a verdict": {
      check: checkOf(storedTrace, { verdict: "inconclusive", file: "runs/a" }),
    },
    "a replay": { replays: [diverges] },
    "a simulation": { simulations: [diverges] },
    "a monitor": { failures: ["no timer is armed"] },
    "a surviving mutant": { selfTest: { badTraces: null, mutants: [{ caughtBy: null }] } },
    "a negative trace of another project": { name: "ledger" },
    "an unfinished project": { stopped: true },
  }),
)("does not excuse %s", (_, fields) => expect(failsOnlyOnStoredResults(reportWith(fields))).toBe(false));
