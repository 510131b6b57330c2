import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  type CoverageDocument,
  toCoverageDocument,
  mergeCoverage,
  createEmptyCoverageDocument,
  toCoverageReport,
} from "./coverageFiles.ts";

const specAt = (file: string): CoverageDocument["spec"] => ({
  module: "M",
  version: "0".repeat(64),
  modules: [{ name: "M", file, sha256: "1".repeat(64) }],
});
const count = fc.integer({ min: 0, max: 9 });
const location = fc.record({
  module: fc.constantFrom("M", "N"),
  line: fc.constantFrom(2, 10),
  column: count,
});
const branch = fc
  .record({
    at: location,
    calls: fc.array(location, { maxLength: 1 }),
    text: fc.constantFrom("a", "b"),
    taken: count,
    more: count,
  })
  .map(({ more, calls, at, text, taken }) => ({
    at,
    text,
    taken,
    endLine: at.line,
    possible: taken + more,
    ...(calls.length === 0 ? {} : { calls }),
  }));
const action = fc.constantFrom("A", "B", "C").chain((name) =>
  fc.record({ branches: fc.array(branch, { maxLength: 4 }), taken: count }).map((rest) => ({
    action: name,
    at: { module: "M", line: name.charCodeAt(0), column: 1 },
    endLine: 99,
    ...rest,
  })),
);
const document = fc
  .record({
    file: fc.constantFrom("a/M.tla", "b/M.tla"),
    actions: fc.array(action, { maxLength: 4 }),
    notes: fc.array(fc.constantFrom("x", "y"), { maxLength: 2 }),
    traces: count,
    unattributed: count,
  })
  .map(({ file, traces, actions, notes, unattributed }) =>
    toCoverageDocument(
      { actions, notes, unattributed, actionsTaken: 0, actionsTotal: 0, branchesTaken: 0, branchesTotal: 0 },
      { spec: specAt(file), traces },
    ),
  );

describe("mergeCoverage", () => {
  test("is commutative and associative, with empty coverage as the identity", async () => {
    await fc.assert(
      fc.property(document, document, document, (a, b, c) => {
        expect(mergeCoverage(a, b)).toEqual(mergeCoverage(b, a));
        expect(mergeCoverage(mergeCoverage(a, b), c)).toEqual(mergeCoverage(a, mergeCoverage(b, c)));
        expect(mergeCoverage(a, createEmptyCoverageDocument(a.spec))).toEqual(a);
        expect(mergeCoverage(createEmptyCoverageDocument(a.spec), a)).toEqual(a);
      }),
    );
  });

  test("preserves the counts of possible and unattributed events", async () => {
    await fc.assert(
      fc.property(document, document, (a, b) => {
        const sum = ({ actions, unattributed }: CoverageDocument): readonly number[] => [
          actions.flatMap(({ branches }) => branches).reduce((total, { possible }) => total + possible, 0),
          unattributed,
        ];
        const [possible = 0, unattributed = 0] = sum(b);
        const expected = sum(a).map((value, index) => value + (index === 0 ? possible : unattributed));
        expect(sum(mergeCoverage(a, b))).toEqual(expected);
      }),
    );
  });

  test("preserves the step counts of actions and branches", async () => {
    await fc.assert(
      fc.property(document, document, (a, b) => {
        const steps = ({ actions }: CoverageDocument): number =>
          actions.reduce(
            (sum, { taken, branches }) => branches.reduce((total, entry) => total + entry.taken, sum + taken),
            0,
          );
        expect(steps(mergeCoverage(a, b))).toBe(steps(a) + steps(b));
      }),
    );
  });
});

test("sorts branches by numeric line and computes the totals from the merged counts", () => {
  const at = (line: number) => ({ module: "M", line, column: 1 });
  const branchAt = (line: number, taken: number) => ({
    at: at(line),
    endLine: line,
    text: "",
    taken,
    possible: taken,
  });
  const documentWith = (taken: number) =>
    toCoverageDocument(
      {
        actions: [
          { action: "A", at: at(1), endLine: 20, taken, branches: [branchAt(10, taken), branchAt(9, 0)] },
        ],
        notes: [],
        unattributed: 0,
        actionsTaken: 0,
        actionsTotal: 0,
        branchesTaken: 0,
        branchesTotal: 0,
      },
      { spec: specAt("M.tla"), traces: 1 },
    );
  const merged = mergeCoverage(documentWith(2), documentWith(3));
  expect(merged).toMatchObject({ checks: 2, traces: 2 });
  expect(merged.actions[0]?.branches.map(({ at: { line }, taken }) => [line, taken])).toEqual([
    [9, 0],
    [10, 5],
  ]);
  expect(toCoverageReport(merged)).toMatchObject({
    actionsTaken: 1,
    actionsTotal: 1,
    branchesTaken: 1,
    branchesTotal: 2,
  });
});
