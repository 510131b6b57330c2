import { expect, test } from "vitest";
import type { Problem } from "../../../traces/problem.ts";
import type { TimeStats } from "../assemble/timeStats.ts";
import { collectWarnings, type WarningSources } from "./checkWarnings.ts";
import { faultsOf, decideRuns, unvalidatedRunProblems } from "./decide.ts";
import { addDoubt, type ValidatedTrace } from "./traceOutcome.ts";
import { NO_STATS, NO_SUMS } from "./outcomeFolder.ts";

const run = (file: string, input?: string, times?: TimeStats): ValidatedTrace => ({
  file,
  input,
  outcome: {
    ...NO_SUMS,
    facts: { ...NO_STATS, times },
    report: { verdict: "conforms", events: 1, matched: 1 },
    idle: false,
    expected: false,
  },
});

const resultOf = (traces: readonly ValidatedTrace[], ...warnings: readonly Problem[]): WarningSources => ({
  spec: {
    specFile: "Spec.tla",
    shape: { occurrences: [] },
    model: { variables: [] },
    warnings: [],
    times: { deadline: 60_000 },
    uncheckedChoices: [],
  },
  traces,
  report: { warnings },
});

const doubted = (result: WarningSources): readonly string[] =>
  decideRuns(result).traces.flatMap(({ file, outcome }) =>
    outcome.report.verdict === "inconclusive" ? file : [],
  );

const RUNS = [run("a.log (1)", "a.log"), run("a.log (2)", "a.log"), run("logs"), run("logs/old")];

test.each([
  ["TRC071", "a.log (2)", ["a.log (2)"]],
  ["TRC065", "a.log", ["a.log (1)", "a.log (2)"]],
  ["TRC065", "logs/old/node.log", ["logs/old"]],
  ["TRC071", "logs", ["logs"]],
  ["TRC005", "logs", ["logs", "logs/old"]],
  ["SPC057", "logs/old/Spec.tla", RUNS.map(({ file }) => file)],
])("%s about %s withdraws %j", (code, file, expected) => {
  const result = resultOf(RUNS, { code, file, message: "" });
  expect(doubted(result)).toEqual(expected);
  expect(unvalidatedRunProblems(result)).toEqual([]);
});

test.each([
  ["TRC065", 0],
  ["VAC019", 1],
])("%s about a file without a verdict fails the check, and no run", (code, inShard) => {
  const result = resultOf(RUNS, { code, file: "b.log", message: "" });
  expect(doubted(result)).toEqual([]);
  expect(unvalidatedRunProblems(result)).toMatchObject([{ code: "INC065" }]);
  expect(unvalidatedRunProblems(result, true)).toHaveLength(inShard);
});

test("each run keeps its doubt, although one warning stands for all", () => {
  const doubt = { code: "TRC081", message: "" };
  const result = resultOf(
    RUNS.map((trace, index) => (index % 2 ? { ...trace, outcome: addDoubt(trace.outcome, doubt) } : trace)),
  );
  expect(doubted(result)).toEqual(["a.log (2)", "logs/old"]);
  const listed = collectWarnings(result).filter(({ isRepeated }) => !isRepeated);
  expect(listed.filter(({ problem }) => problem.code === doubt.code)).toHaveLength(1);
});

test("an error does not take the place of a divergence", () => {
  const fault = { code: "CFG041", message: "" };
  const { outcome } = run("");
  const diverging: ValidatedTrace = {
    file: "b.log",
    outcome: { ...outcome, report: { ...outcome.report, verdict: "diverges" } },
  };
  expect(faultsOf(resultOf([run("a.log")], fault))).toEqual([fault]);
  const both = resultOf([run("a.log"), diverging], fault);
  expect([doubted(both), faultsOf(both)]).toEqual([["a.log"], []]);
});

test("an error about the unit of times spares a log with dates", () => {
  const operations = { count: 0, began: 0, ended: 0 };
  const from = (min: number): TimeStats => ({
    count: 2,
    min,
    max: min + 5,
    stepBack: 0,
    late: 0,
    isDistributed: false,
    operations,
  });
  const runs = [run("dates.log", undefined, from(Date.UTC(2026, 0))), run("numbers.log", undefined, from(1))];
  expect(doubted(resultOf(runs))).toEqual(["numbers.log"]);
});
