import path from "node:path";
import { expect, it } from "vitest";
import { counter, counterGraph } from "../replay/fixtures/counter.ts";
import { unusedDeviation } from "../replay/failures.ts";
import { coverGraph } from "../replay/graph/cover.ts";
import { replayGraph } from "../replay/replay.ts";
import type { ReplayFailure } from "../replay/replayReport.ts";
import { loadCaseBehaviour, type ReportSources } from "./behaviour/caseBehaviour.ts";
import { toCases } from "./cases/cases.ts";
import { formatGithubAnnotations } from "./cases/github.ts";
import { write as writeSarif } from "./cases/sarif.ts";
import { formatReplayFailure } from "./text/replayText.ts";

const graph = counterGraph();
const REPORT = replayGraph(graph, coverGraph(graph), counter);

const FAILURE: ReplayFailure = {
  path: ["Inc", "Reset", "Inc", "Clear"],
  step: 4,
  shortest: ["Inc", "Clear"],
  location: { file: path.resolve("spec", "Counter.tla"), line: 9, column: 3 },
  counterexample: ["initial state", "Inc", "Clear"].map((action) => ({ action, state: {} })),
  count: 1,
  examples: [],
  seed: 1,
  command: null,
  why: ["n", "m"].map((name) => ({ kind: "state", path: name, expected: "0", logged: "1" })),
};

const reportOf = (failure: ReplayFailure) =>
  ({ ...REPORT, verdict: "diverges", failures: [failure], spec: { file: "S.tla", cfg: "S.cfg" } }) as const;

const sources: ReportSources = {
  textOf: () => null,
  traceOf: () => Promise.resolve(null),
  modelValuesOf: () => new Set(),
};

it("prints the location of a failure in the form that editors match", () => {
  expect(formatReplayFailure(FAILURE).slice(3)).toEqual([
    "  spec/Counter.tla:9:3: step 2: n: the spec expects 0, the implementation has 1",
    "    m: the spec expects 0, the implementation has 1",
  ]);
  expect(formatReplayFailure({ ...FAILURE, path: [], step: 0, shortest: [] })[1]).toMatch(
    /^ {2}spec\/Counter.tla:9:3: initial state: n: /,
  );
});

it("gives CI services the same location", async () => {
  const json = reportOf(FAILURE);
  const cases = toCases(json);
  expect(formatGithubAnnotations(cases)).toMatch(
    /^::error file=\S*spec\/Counter.tla,line=9,col=3,title=replay::Clear: n: /,
  );
  expect(await writeSarif({ cases, json, sources })).toMatch(
    /spec\/Counter.tla"[^]*"startLine": 9,\s+"startColumn": 3/,
  );
});

it("numbers the events of the page as the steps of the text", async () => {
  const run = await loadCaseBehaviour({ kind: "replay", failure: FAILURE }, sources);
  expect(run?.events.map(({ event: { seq, action } }) => [seq, action])).toEqual([
    [0, undefined],
    [1, "Inc"],
    [2, "Clear"],
  ]);
});

it("does not blame the initial state for an unused deviation", () => {
  const { cases } = toCases(reportOf(unusedDeviation({ id: "D1", where: "notes" }, 1, null)));
  expect(cases).toMatchObject([
    {
      name: "known deviation D1",
      message: "the known deviation D1 (notes) no longer occurs",
      location: { file: "S.tla" },
    },
  ]);
});
