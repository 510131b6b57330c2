import { expect, it } from "vitest";
import { coverGraph } from "../../replay/graph/cover.ts";
import { createLabel } from "../../replay/graph/stateGraph.ts";
import { counter, counterGraph } from "../../replay/fixtures/counter.ts";
import { replayGraph } from "../../replay/replay.ts";
import { int } from "../../spec/values/value.ts";
import { formatReplayReport, formatReplayReason } from "./replayText.ts";

const graph = counterGraph();
const REPORT = replayGraph(graph, coverGraph(graph), counter);

it("reports how many of the negative tests were run", () => {
  expect(formatReplayReport(REPORT)).toContain("negative tests: 7 of 7 run");
  const negative = { ...REPORT.negative, pairs: 61_234_567, checked: 200_000, rate: 0.003, ignored: 2 };
  const message = "200000 of 61234567 disabled actions were tested";
  const text = formatReplayReport({
    ...REPORT,
    negative,
    warnings: [{ code: "VAC020", message, repair: "Test all of them." }],
  });
  expect(text).toContain("negative tests: 200,000 of 61,234,567 run (sampling rate 0.003, seed 1)");
  expect(text).toContain("2 accepted without effect, as declared");
  expect(text).toContain(`warning VAC020: ${message}\n    try: Test all of them.`);
});

it("counts the failures, and the negative tests among them", () => {
  const negative = { ...REPORT.negative, failed: 2 };
  const text = formatReplayReport({
    ...REPORT,
    verdict: "diverges",
    edgesCovered: 14,
    failuresTotal: 5,
    negative,
  });
  expect(text).toMatch(/^diverges: 5 failures; 14 of 17 transitions \(\d+ states\) passed in /);
  expect(text).toContain("negative tests: 7 of 7 run, 2 failed");
});

it("shows one failure for each performed action, and counts the others", () => {
  const failure = (step: string, path: string) =>
    ({
      path: [step],
      step: 1,
      shortest: null,
      counterexample: [],
      count: 5,
      examples: [],
      seed: 1,
      command: null,
      why: [{ kind: "state", path, expected: "0", logged: "1" }],
    }) as const;
  const forbidden = {
    kind: "forbidden",
    reason: "Clear must be rejected, but it threw: full",
    paths: [],
  } as const;
  const failures = [
    { ...failure("Get", ""), why: [{ ...forbidden, done: "Put(key = 6)" }] },
    { ...failure("Clear", ""), why: [{ ...forbidden, failed: true } as const] },
    ...[1, 2, 3, 4].map((key) => failure(`Put(key = ${key})`, `store[${key}]`)),
    failure("Put(key = 5)", "size"),
    { ...failure("Put(key = 7)", ""), why: [{ kind: "failed", reason: "it threw: full" } as const] },
    failure("Delete(key = 1)", "store[1]"),
  ];
  const text = formatReplayReport({ ...REPORT, verdict: "diverges", failures, failuresTotal: 45 });
  expect(text.match(/(?<=1\. ).*/g)).toEqual(["Put(key = 1)", "Delete(key = 1)"]);
  expect(text).toMatch(/\nand 35 more failures in Put /);
});

it("reports a failure with its shortest path, the number of similar failures and a command to reproduce it", () => {
  const failure = {
    path: ["Inc", "Reset", "Inc", "Clear"],
    step: 4,
    shortest: ["Inc", "Clear"],
    counterexample: [],
    count: 42,
    examples: [],
    seed: 1,
    command: "tla-conformance replay --path 'Inc > Clear'",
    why: [{ kind: "state", path: "n", expected: "0", logged: "1" }],
  } as const;
  expect(
    formatReplayReport({ ...REPORT, verdict: "diverges", failures: [failure], failuresTotal: 50 }),
  ).toMatch(
    new RegExp(
      [
        "difference from the spec at step 2:",
        "  1. Inc",
        "  2. Clear",
        "    n: the spec expects 0, the implementation has 1",
        "    and 41 similar failures",
        "    reproduce: tla-conformance replay --path 'Inc > Clear'",
        "and 8 more failures of other kinds$",
      ].join("\n"),
    ),
  );
});

it("reports how much was not tested because of divergences", () => {
  const negative = { ...REPORT.negative, checked: 4 };
  const partialReport = { ...REPORT, negative, edgesCovered: 9 };
  expect(formatReplayReport({ ...partialReport, verdict: "diverges" })).toContain(
    "  8 transitions not covered, 3 negative tests not run: states beyond a divergence can only be tested if",
  );
  expect(formatReplayReport(partialReport)).not.toContain("beyond a divergence");
  expect(formatReplayReport({ ...REPORT, verdict: "diverges" })).not.toContain("beyond a divergence");
});

it("shows the difference first for large sets", () => {
  const leaf = { path: "msgs", expected: "{1, 2, 3, 4}", logged: "{1, 3, 4, 5}" };
  const sets = { missing: ["2"], surplus: ["5"] };
  expect(formatReplayReason({ kind: "state", ...leaf, sets })).toBe(
    "msgs: the implementation is missing 2 and also has 5; the spec expects {1, 2, 3, 4}, the implementation has {1, 3, 4, 5}",
  );
});

it("reports a rejected step, and prints the reason unchanged if the implementation still changed its state", () => {
  expect(formatReplayReason({ kind: "refused", reason: "closed" })).toBe(
    "the implementation rejects the step: closed",
  );
  const reason = "the implementation rejected the step (closed) but still changed its state";
  expect(formatReplayReason({ kind: "refused", reason, acted: true })).toBe(reason);
});

it("notes that arguments chosen from the state are tested only with values in the state", () => {
  const steps = [createLabel("Inc", { by: int(1) }, ["by"])];
  const graphWithChoices = { ...graph, chosenSteps: { steps, byEdge: new Int32Array(graph.edges).fill(-1) } };
  const line = "not tested: Inc with values that do not occur in the state";
  expect(formatReplayReport(replayGraph(graphWithChoices, coverGraph(graphWithChoices), counter))).toContain(
    line,
  );
  expect(formatReplayReport(REPORT)).not.toContain("not tested");
});
