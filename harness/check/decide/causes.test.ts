import { expect, test } from "vitest";
import type { TraceReport, DivergenceReason } from "../checkReport.ts";
import { FEW_FAILURES, listCauses } from "./causes.ts";

const guard = (line: number, value: string, action = "Vote"): DivergenceReason => ({
  kind: "guard",
  action,
  args: {},
  conjunct: "term[i] > 0",
  at: { module: "Raft", line, column: 3 },
  values: { "term[i]": value },
});

const divergingTrace = (file: string, matched: number, why: readonly DivergenceReason[]): TraceReport => ({
  file,
  verdict: "diverges",
  events: 20,
  matched,
  divergence: {
    line: matched + 2,
    event: matched + 1,
    action: why[0]?.kind === "guard" ? why[0].action : "Vote",
    args: {},
    frontier: [],
    frontierStates: 1,
    why,
    enabled: [],
    summary: "",
  },
});

const filesOf = (traces: readonly TraceReport[]): readonly (readonly string[])[] =>
  listCauses(traces.map((report) => ({ file: report.file, outcome: { report } }))).map(
    ({ example, others }) => [example, ...others],
  );

test("groups traces by false condition regardless of its values, with the earliest divergence first", () => {
  expect(
    filesOf([
      divergingTrace("a", 9, [guard(7, "0")]),
      { file: "fine", verdict: "conforms", events: 3, matched: 3 },
      divergingTrace("b", 4, [guard(7, "-1"), guard(7, "-2")]),
    ]),
  ).toEqual([["b", "a"]]);
});

test("separates traces with a different action, condition or variable", () => {
  const state = (path: string): DivergenceReason => ({ kind: "state", path, expected: "1", logged: "2" });
  expect(
    filesOf([
      divergingTrace("a", 1, [guard(7, "0")]),
      divergingTrace("b", 1, [guard(8, "0")]),
      divergingTrace("c", 1, [guard(7, "0", "Lead")]),
      divergingTrace("d", 1, [state("votes[S1]")]),
      divergingTrace("e", 1, [state("votes[S2]")]),
      divergingTrace("f", 1, [state("term[S2]")]),
      divergingTrace("g", 1, [guard(7, "0"), guard(8, "0")]),
    ]),
  ).toEqual([["d", "e"], ["a"], ["b"], ["c"], ["f"], ["g"]]);
});

test("does not group traces without reasons, or negative traces", () => {
  const expected = { line: 3, mistake: "votes twice", met: true };
  expect(
    filesOf([
      divergingTrace("a", 1, []),
      divergingTrace("b", 1, []),
      { ...divergingTrace("c", 1, [guard(7, "0")]), expected },
      { ...divergingTrace("d", 1, [guard(7, "0")]), expected },
    ]),
  ).toEqual([["a"], ["b"], ["c"], ["d"]]);
});

/** Returns the size of each cause, if each report is repeated so often that there are many failures. */
const countsAmongMany = (reports: readonly TraceReport[], literals: readonly string[] = []): number[] => {
  const runs = reports.flatMap((report) =>
    Array.from({ length: FEW_FAILURES }, (_, index) => ({
      file: `${report.file} ${index}`,
      outcome: { report },
    })),
  );
  return listCauses(runs, literals).map(({ count }) => count / FEW_FAILURES);
};

test("among many failures, a value of the spec separates causes, but an id does not", () => {
  const withStatus = (value: string): TraceReport =>
    divergingTrace(value, 1, [
      { ...guard(7, `"${value}"`), conjunct: 'status = "open"' } as DivergenceReason,
    ]);
  expect(countsAmongMany(["new", "closed"].map(withStatus), ["new", "open", "closed"])).toEqual([1, 1]);
  expect(countsAmongMany(["ann", "bob"].map(withStatus), ["open"])).toEqual([2]);
  const atPath = (path: string): TraceReport =>
    divergingTrace(path, 1, [{ kind: "state", path, expected: "1", logged: "2" }]);
  const paths = ["jobs.first.owner", "jobs.second.owner", "jobs.first.status"];
  expect(countsAmongMany(paths.map(atPath), ["owner", "status"])).toEqual([2, 1]);
});

test("among many failures, inconclusive runs are grouped by their reason without its numbers", () => {
  const inconclusive = (reason: string): TraceReport => ({
    file: reason,
    verdict: "inconclusive",
    events: 3,
    matched: 0,
    reason,
  });
  const reports = ["a gap at a.log:3", "a gap at a.log:97", "out of time"].map(inconclusive);
  expect(countsAmongMany(reports)).toEqual([2, 1]);
  expect(filesOf(reports)).toHaveLength(3);
});

test("the example of a cause is explained in full, even if an abridged run fails earlier", () => {
  const abridged = { ...divergingTrace("a", 1, [guard(7, "0")]), abridged: true } as const;
  expect(filesOf([abridged, divergingTrace("b", 9, [guard(7, "0")])])).toEqual([["b", "a"]]);
});
