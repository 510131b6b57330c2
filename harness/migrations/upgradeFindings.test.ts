import { expect, test } from "vitest";
import type { ShardFindings } from "../cli/session/options.ts";
import { upgradeFindings } from "./upgradeFindings.ts";

const upgradePart = (part: object) =>
  upgradeFindings({
    kind: "check",
    traces: ["a.log"],
    part: { spec: {}, traces: [], report: { warnings: [] }, ...part },
  } as object as ShardFindings);

test.each([
  [{}, ["TRC065"]],
  [{ uncheckedChoices: [] }, ["VAC001", "TRC065"]],
])("drops recomputed warnings only from old results: %j", (spec, kept) => {
  const report = { warnings: [{ code: "VAC001" }, { code: "TRC065" }] };
  expect(upgradePart({ spec, report })).toMatchObject({
    part: { spec: { times: {}, uncheckedChoices: [] }, report: { warnings: kept.map((code) => ({ code })) } },
  });
});

test("gives the packed runs of a large log their input", () => {
  const traces = [{ file: "a.log (job (1))", outcome: { report: {} } }];
  expect(upgradePart({ traces, totals: [{ file: "a.log" }] })).toMatchObject({
    part: { traces: [{ input: "a.log" }] },
  });
});

test("completes an old report", () => {
  const traces = [{ file: "a.log + b.log", verdict: "inconclusive", events: 2, matched: 1, reason: "a gap" }];
  const json = { command: "check", verdict: "inconclusive", explain: "explain --merge", traces };
  expect(upgradeFindings({ kind: "result", json } as object as ShardFindings)).toMatchObject({
    json: {
      counts: { inconclusive: 1 },
      causes: [{ summary: "a gap" }],
      traces: [{ files: ["a.log", "b.log"] }],
    },
  });
});

test.each([
  [{}, { file: { line: 2 }, node: { line: 5 } }, [2]],
  [{ skew: 10 }, { file: { line: 2 }, node: { line: 5 } }, [5]],
  [{ skew: 10 }, { file: { line: 2 } }, []],
])("keeps the doubt about falling times with %j and %j", (times, falls, lines) => {
  const traces = [{ file: "a.log", outcome: { report: {}, facts: { times: { falls } } } }];
  const upgraded = JSON.stringify(upgradePart({ spec: { times }, traces }));
  expect([...upgraded.matchAll(/"CFG128".*?"line":(\d+)/g)].map(([, line]) => Number(line))).toEqual(lines);
});

test.each([
  ["all", 1],
  [true, 0],
])("doubts a divergence under a short deadline if wholeSeconds is %j", (wholeSeconds, count) => {
  const outcome = { report: { verdict: "diverges" }, facts: { times: { wholeSeconds } } };
  const upgraded = upgradePart({ spec: { times: { deadline: 500 } }, traces: [{ file: "a.log", outcome }] });
  expect(JSON.stringify(upgraded).match(/VAC015/g) ?? []).toHaveLength(count);
});

test.each([
  [{ wholeSeconds: true, isRounded: true }, 1],
  [{ isRounded: true }, 0],
])("doubts a pass under a short deadline that had no second reading: %j", (times, count) => {
  const outcome = { report: { verdict: "conforms" }, facts: { times } };
  const upgraded = upgradePart({ spec: { times: { deadline: 5000 } }, traces: [{ file: "a.log", outcome }] });
  expect(JSON.stringify(upgraded).match(/VAC015/g) ?? []).toHaveLength(count);
});
