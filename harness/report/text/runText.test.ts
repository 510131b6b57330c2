import { expect, test } from "vitest";
import type { RunReport } from "../report.ts";
import { formatRunReport } from "./runText.ts";
import { buildSummary } from "../summary/buildSummary.ts";
import { formatSummaryRows, formatSummarySpecs } from "./summaryText.ts";

const TRACE = { verdict: "conforms", matched: 5, events: 5 };
const REPLAY = {
  verdict: "conforms",
  edges: 9,
  edgesCovered: 9,
  deviations: [],
  failures: [],
  failuresTotal: 0,
};
const SELF_TEST = { badTraces: null, mistakes: null, mutants: null, untried: 0 };
const SURVIVOR = { ...SELF_TEST, mutants: [{ name: "lazy", caughtBy: null }] };
const MODEL = { name: "small", verdict: "conforms", violated: null, distinct: 3 };
const NO_CODE = { check: null, notDeclared: ["traces", "record", "driver"] };

const SHOP = {
  name: "shop",
  model: { warnings: [], models: [MODEL] },
  check: { verdict: "conforms", traces: [TRACE] },
  replays: [],
  failures: [],
  notDeclared: [],
  leftOut: 0,
  selfTest: SELF_TEST,
};

const runOf = (project: object, run: object = {}): RunReport => {
  const rest = { errors: [], warnings: [], doctor: [], durationMs: 1000, seed: 1, runDir: "runs/1" };
  return { verdict: "conforms", targets: [{ ...SHOP, ...project }], ...rest, ...run } as unknown as RunReport;
};

const actionOf = (action: string, isTaken: boolean, module = "Shop") => ({
  action,
  at: { module, line: 1, column: 1 },
  takenBy: isTaken ? ["traces"] : [],
  branches: [],
});

const coverageOf = (file: string, actions: readonly ReturnType<typeof actionOf>[], unattributed = 0) => ({
  spec: { file },
  actions,
  actionsTaken: actions.filter(({ takenBy }) => takenBy.length > 0).length,
  actionsTotal: actions.length,
  unattributed,
  notes: [],
});

const SALE = [actionOf("Order", true), actionOf("Pay", true)];

const coverageWithout = (names: readonly string[], unattributed = 0) =>
  coverageOf("Shop.tla", [...SALE, ...names.map((name) => actionOf(name, false))], unattributed);

const withTrace = (fields: object) => ({ check: { ...SHOP.check, traces: [{ ...TRACE, ...fields }] } });

const rowsOf = (report: RunReport): string =>
  formatSummaryRows(buildSummary(report)).slice(1).join(" ").replaceAll(/ +/g, " ");

test("a pass says what was compared and what was not", () => {
  const mistakes = { mutants: 9, killed: 7, survived: 2, inconclusive: 0, equivalent: 0 };
  const selfTest = { ...SELF_TEST, mistakes, mutants: [{ caughtBy: "trace" }], untried: 4 };
  const project = { replays: [REPLAY], coverage: coverageWithout(["Refund"]), leftOut: 2, selfTest };
  expect(formatRunReport(runOf(project, { slowProjects: ["bank"] }), false).split("\n")).toEqual([
    "Checked with TLC:",
    "  Shop (Shop.tla)",
    "    2 of 3 actions of the spec compared with the code",
    "",
    "project  result    actions  compared with the code",
    "shop     conforms  2 of 3   1 trace (5 events), 9 transitions",
    "                            actions not compared: Refund",
    "",
    "model checking: 1 model passed",
    "self-test: 1 of 1 seeded bug detected",
    "not run without --all: bank, 2 slow models, 4 more seeded bugs",
    "conforms in 1.0 s (seed 1, runs/1); --verbose adds details",
  ]);
});

test("the projects of a spec and of its extensions count together, but not those of another file", () => {
  const extension = [actionOf("Order", false), actionOf("Pay", false), actionOf("Refund", true)];
  const targets = [
    { name: "web", coverage: coverageOf("a/Web.tla", [...extension, actionOf("Click", false, "Web")]) },
    { name: "theirs", coverage: coverageOf("b/Shop.tla", [...SALE, actionOf("Refund", false)]) },
    { description: "our till", coverage: coverageOf("a/Shop.tla", [...SALE, actionOf("Refund", false)]) },
  ].map((project) => ({ ...SHOP, ...project }));
  const report = runOf({}, { targets });
  expect(formatSummarySpecs(buildSummary(report)).slice(1)).toEqual([
    "  Shop (a/Shop.tla)",
    "    web",
    "    shop: our till",
    "    3 of 4 actions of the spec compared with the code, by these 2 projects together",
    "  Shop (b/Shop.tla)",
    "    theirs",
    "    2 of 3 actions of the spec compared with the code",
  ]);
  expect(rowsOf(report)).toMatch(
    /^web .* actions not compared: Click actions left to other projects: Order, Pay theirs .* actions not compared: Refund shop .* actions left to other projects: Refund$/u,
  );
});

test.for<readonly [string, object]>([
  ["nothing: the config file sets no traces, record or driver", NO_CODE],
  ["from 5 of 8 log records", withTrace({ records: { read: 8, mapped: 5, skipped: 3, skippedKinds: [] } })],
  ["1 trace with pending obligations", withTrace({ pending: { obligations: [{}] } })],
  ["3 restarts", { recording: { notes: ["3 restarts"], shrink: [] } }],
  ["and 2 more notes", { recording: { notes: ["a", "b", "c", "d", "e"], shrink: [] } }],
  ["7 of 9 transitions", { replays: [{ ...REPLAY, edgesCovered: 7 }] }],
  ["not tested: 2 transitions outside the model", { replays: [{ ...REPLAY, outside: 2 }] }],
  ["with 1 known deviation", { replays: [{ ...REPLAY, deviations: [{ id: "a" }] }] }],
  ["not known to be compared: Refund", { coverage: coverageWithout(["Refund"], 1) }],
  ["small only up to step 4", { model: { warnings: [], models: [{ ...MODEL, maxSteps: 4 }] } }],
  [
    ": 1 model only explored (no",
    { model: { warnings: [], models: [{ ...MODEL, checked: { invariants: [], properties: [] } }] } },
  ],
  ["0 of 1 seeded bug detected (not lazy, which --all may detect)", { selfTest: SURVIVOR, leftOut: 1 }],
])("a pass admits its limit: %s", ([text, project]) => {
  expect(formatRunReport(runOf(project), false)).toContain(text);
});

test.for<readonly [string, object]>([
  [
    "diverges - failed: 1 of 2 traces",
    { check: { verdict: "diverges", traces: [TRACE, { verdict: "diverges" }] } },
  ],
  ["inconclusive - an error prevented a check", { hasErrors: true }],
  [
    "diverges - failed: model small",
    { model: { warnings: [], models: [{ ...MODEL, verdict: "diverges" }] } },
  ],
  ["diverges - failed: recording inconclusive: trace validation", { failures: ["crashed"], check: null }],
  [
    "diverges - failed: model-based testing",
    { replays: [{ verdict: "diverges" }], check: null, stopped: true },
  ],
  ["diverges - failed: regression tests", { regressions: [{ verdict: "diverges" }] }],
  ["diverges - failed: mutants (1 not", { selfTest: SURVIVOR }],
  [
    "diverges - failed: negative traces (1",
    { selfTest: { ...SELF_TEST, badTraces: { total: 2, refused: 1 } } },
  ],
  ["inconclusive - inconclusive: simulation", { simulations: [{ verdict: "inconclusive" }] }],
  ["inconclusive - inconclusive: trace mutations", { selfTest: { ...SELF_TEST, mistakes: { killed: 0 } } }],
  ["inconclusive - failed: mustReach (Sold)", { mustReach: [{ name: "Sold", reachedBy: null }] }],
  ["inconclusive - failed: independent recheck", { selfTest: { ...SELF_TEST, witnesses: { rejected: 1 } } }],
  ["stopped - 1 trace", { stopped: true }],
])("a row says %s", ([text, project]) => {
  expect(rowsOf(runOf(project))).toContain(`shop ${text}`);
});

test("--verbose counts the traces that the independent recheck rejected", () => {
  const selfTest = { ...SELF_TEST, witnesses: { accepted: 2, rejected: 1, unevaluated: 0 } };
  expect(formatRunReport(runOf({ selfTest }), true)).toMatch(/1 REJECTED +plain TLC accepted 2 of 3/);
});

test("an unfinished run does not say that its untested mutants need --all", () => {
  const report = runOf({ selfTest: { ...SELF_TEST, untried: 4 } }, { verdict: "inconclusive" });
  expect(buildSummary(report).notes).toEqual([]);
});

test("no system conforms in a run with errors", () => {
  const errors = [{ code: "DRV001", message: "no driver" }];
  expect(rowsOf(runOf({}, { errors }))).toContain("shop inconclusive");
  expect(rowsOf(runOf({}, { errors, targets: [SHOP, SHOP] }))).not.toContain("conforms");
});

test("a shard speaks only for its own work", () => {
  const shard = { shard: "1/2" };
  const partial = { coverage: coverageWithout(["Refund"]), mustReach: [{ name: "Sold", reachedBy: null }] };
  expect(rowsOf(runOf(partial, shard))).toBe(
    "shop conforms - 1 trace (5 events) not reached in this shard: Sold",
  );
  expect(rowsOf(runOf({ check: null, model: { warnings: [], models: [] } }, shard))).toBe(
    "shop not run - nothing in this shard",
  );
});

test("counts the actions that do not fit, and wraps other lists", () => {
  const names = Array.from({ length: 30 }, (_, index) => `Name${index}`);
  const text = formatRunReport(runOf({ coverage: coverageWithout(names) }, { slowProjects: names }), false);
  expect(text).toMatch(/Name6 and 23 more\n[^]*Name29\n/);
  expect(text).not.toMatch(/.{111}/);
});

test("counts acknowledged warnings without their codes, and shows them with --verbose", () => {
  const warnings = [
    { code: "VAC002", message: "never logged: a", acknowledged: "It is a counter." },
    { code: "VAC003", message: "never matched: B" },
  ];
  const report = runOf({}, { warnings });
  expect(formatRunReport(report, false)).toMatch(
    /^warning VAC003: never matched: B\n[^]*1 acknowledged warning$/,
  );
  expect(formatRunReport(report, false)).not.toContain("VAC002");
  expect(formatRunReport(report, true)).toMatch(/trace validation +conforms[^]*Reason: It is a counter\./);
});
