import { expect, test } from "vitest";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { createStatsCollector } from "../assemble/traceStats.ts";
import type { ValidatedTrace, TraceOutcome } from "./traceOutcome.ts";
import { collectVacuityInput, collectVacuityWarnings } from "./vacuity.ts";

// A partial spec with only the fields that the code under test reads.
const spec = {
  shape: {
    occurrences: ["A", "B"].map((name) => ({ name, leaf: true, path: ["Next"], args: [] })),
  },
  model: { variables: [{ name: "x" }, { name: "y" }] },
} as unknown as Pick<LoadedSpec, "shape" | "model">;

interface Overrides extends Partial<Omit<TraceOutcome, "report">> {
  readonly report?: Partial<TraceOutcome["report"]>;
}

const trace = (file: string, action: string, { report, ...overrides }: Overrides = {}): ValidatedTrace => {
  const collector = createStatsCollector();
  collector.add({ seq: 1, action, state: { x: 1, ...(action === "B" ? { y: 2 } : {}) } });
  const outcome = {
    facts: collector.stats(),
    idle: false,
    expected: false,
    actions: {},
    silentSteps: 0,
    circles: [],
    report: { verdict: "conforms", events: 1, matched: 1, ...report },
    ...overrides,
  } as const;
  return { file, outcome };
};
const warnings = (...traces: readonly ValidatedTrace[]) =>
  collectVacuityWarnings(collectVacuityInput(traces), spec).map(({ code, message }) => `${code} ${message}`);

test("aggregates traces, so that they can cover the spec together", () => {
  expect(warnings(trace("a", "A"), trace("b", "B"))).toEqual([]);
  expect(warnings(trace("a", "A"))).toHaveLength(2);
});

test("counts a variable as logged if a definition that depends on it is logged", () => {
  const variables = [{ name: "x" }, { name: "y", definitions: ["Owner"] }, { name: "z" }];
  const collector = createStatsCollector();
  collector.add({ seq: 1, action: "A", state: { Owner: "a" } });
  const input = collectVacuityInput([trace("a", "A", { facts: collector.stats() })]);
  const problems = collectVacuityWarnings(input, { ...spec, model: { variables } });
  expect(problems.find(({ code }) => code === "VAC002")?.message).toBe(
    "2 of 3 variables are never logged: x, z",
  );
});

test("ignores diverging and negative traces when determining what was covered", () => {
  const [unloggedWarning, unmatchedWarning] = warnings(
    trace("a", "A"),
    trace("b", "B", { report: { verdict: "diverges" } }),
  );
  expect([unloggedWarning, unmatchedWarning]).toEqual([
    "VAC002 1 of 2 variables is never logged: y",
    "VAC003 1 of 2 actions was never matched in a conforming trace: B",
  ]);
  const withNegativeTrace = warnings(
    trace("a", "A"),
    trace("b", "B", { report: { verdict: "diverges" }, expected: true }),
  );
  expect(withNegativeTrace).toEqual([
    unloggedWarning,
    unmatchedWarning?.replace(" in a conforming trace", ""),
  ]);
});

test("ignores what a negative trace that conforms covers", () => {
  const messages = warnings(trace("a", "A"), trace("b", "B", { expected: true }));
  expect(messages).toEqual(warnings(trace("a", "A")));
});

test("does not depend on the order of the traces", () => {
  const traces = [trace("a", "A"), trace("b", "A"), trace("c", "A", { idle: true })];
  expect(warnings(...traces)).toEqual(warnings(...traces.toReversed()));
});

test("uses coverage to determine the matched actions, unless some events are unattributed", () => {
  const action = (name: string, taken: number) => ({
    action: name,
    taken,
    branches: [],
    endLine: 1,
    at: { module: "M", line: 1, column: 1 },
  });
  const neverMatched = (unattributed: number) => {
    const totals = { actionsTaken: 1, actionsTotal: 2, branchesTaken: 0, branchesTotal: 0, notes: [] };
    const coverage = { actions: [action("A", 0), action("B", 1)], unattributed, ...totals };
    const problems = collectVacuityWarnings(collectVacuityInput([trace("a", "A")], coverage), spec);
    return problems.flatMap(({ code, message }) => (code === "VAC003" ? [message] : []));
  };
  expect(neverMatched(0)).toEqual(["1 of 2 actions was never matched: A"]);
  expect(neverMatched(1)).toEqual(["1 of 2 actions was never matched: B"]);
});

test("counts silent steps and their actions", () => {
  const taken = Array.from({ length: 3 }, () => ({ before: 1, line: 2, action: "B", args: {} }));
  const silent = { steps: 3, boundReached: false, taken };
  expect(warnings(trace("a", "A", { report: { silent } })).map((text) => text.slice(0, 6))).toEqual([
    "VAC002",
    "VAC009",
  ]);
});

test("says that alternatives were not told apart, unless coverage has done so", () => {
  const repairFor = (action: string, actionCounts?: ReadonlyMap<string, number>): string | undefined => {
    const input = collectVacuityInput([trace("a", action, { actions: { [action]: { matched: 1 } } })]);
    return collectVacuityWarnings({ ...input, actionCounts }, spec).find(({ code }) => code === "VAC003")
      ?.repair;
  };
  expect(repairFor("A | C")).toContain("Add --coverage");
  expect(repairFor("A | C", new Map([["A", 1]]))).toBe("Record a run that takes this action.");
  expect(repairFor("A")).toBe("Record a run that takes this action.");
});
