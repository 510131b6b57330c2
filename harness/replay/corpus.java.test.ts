import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { toolchain } from "../check/fixtures/validate.ts";
import { replayGraph } from "./replay.ts";
import { loadSpec } from "../spec/load/loadSpec.ts";
import { canonicalText } from "../spec/values/value.ts";
import { checkGraph, checksWarnings } from "./graph/checks/checks.ts";
import type { ChecksReport, DeadBranch } from "./graph/checks/checksReport.ts";
import { cornersDriver } from "./fixtures/corpus/corners.ts";
import { oddDriver } from "./fixtures/corpus/odd.ts";
import { buildGraph, type BuiltGraph } from "./graph/graph.ts";
import { SHARED_MEMORY_MIB } from "../tlc/fixtures/installedToolchain.ts";

const CORPUS = path.join(import.meta.dirname, "fixtures", "corpus");
const root = directoryForSuite();

interface CorpusEntry extends BuiltGraph {
  readonly checks: ChecksReport;
}

const loadCorpusEntry = async (name: string): Promise<CorpusEntry> => {
  if (!toolchain.ok) throw new Error("no toolchain");
  const session = {
    memoryMiB: SHARED_MEMORY_MIB,
    jobs: 1,
    timeoutSeconds: 60,
    toolchain: toolchain.value,
    runDir: path.join(root, name),
    progress: () => undefined,
  };
  const files = { specFile: path.join(CORPUS, `${name}.tla`), cfgFile: path.join(CORPUS, `${name}.cfg`) };
  const spec = await loadSpec({ ...files, ...session });
  if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
  const graphResult = await buildGraph(spec.value, session);
  if (!graphResult.ok) throw new Error(JSON.stringify(graphResult.problems));
  const checks = await checkGraph(graphResult.value.graph, spec.value, { session, branches: true });
  return { ...graphResult.value, checks };
};

/** The expected result of replaying all edges and all disabled actions. */
const CONFORMING = { verdict: "conforms", failuresTotal: 0 };

describe("the corpus of small graphs", () => {
  it(
    "handles unusual values, parallel edges, self-loops and two initial states",
    { timeout: 60_000 },
    async () => {
      const { graph, cover, report, checks } = await loadCorpusEntry("Odd");
      expect(report).toMatchObject({
        states: 16,
        edges: 88,
        initial: 2,
        labels: 16,
        actions: { Turn: 14, Also: 14, Jump: 26, Flip: 2, Say: 16, Idle: 16 },
      });
      expect(new Set(cover.tests.flatMap((test) => [...test])).size).toBe(88);
      const texts = graph.labels.map(({ text }) => text);
      expect(texts).toEqual(
        expect.arrayContaining([
          ...["Jump(by = -1, for = {})", "Jump(by = -1, for = {Left})", 'Say(what = "")'],
          ...['Say(what = "1 -> 2; 3 -> 4;")', 'Say(what = "[label=\\"x\\",style = filled]; }")'],
          ...[
            'Say(what = "/\\\\ n = 7\\n/\\\\ side = Left")',
            'Say(what = "\\\\n, not a new line, and \\\\")',
          ],
          ...['Say(what = "tab \\t, new line \\n, return \\r, form feed \\f")', 'Say(what = "café ÿ ·")'],
        ]),
      );
      expect(checks).toMatchObject({
        conclusive: true,
        deadActions: [],
        branches: { verdict: "known", total: 6, taken: 6, dead: [], outside: [] },
        components: { count: 1, largest: 16, returning: { states: 16, all: true } },
      });
      expect(checks.deadLabels).toEqual(
        ["Jump(by = -1, for = {})", "Jump(by = 2, for = {Left})"].map((name) => ({ name, enabled: "never" })),
      );
      const deepValues = new Set(
        Array.from({ length: graph.states }, (_, state) => {
          const value = graph.stateOf(state).get("deep");
          return value === undefined ? "" : canonicalText(value);
        }),
      );
      expect(deepValues.size).toBe(16);
      expect(replayGraph(graph, cover, oddDriver)).toMatchObject({
        ...CONFORMING,
        states: 16,
        edgesCovered: 88,
      });
    },
  );

  it("reports each kind of dead action and dead branch", { timeout: 60_000 }, async () => {
    const { graph, cover, report, checks } = await loadCorpusEntry("Corners");
    expect(report).toMatchObject({
      states: 9,
      edges: 14,
      initial: 2,
      beyond: 4,
      actions: { Step: 6, Back: 2, Clash: 2, Split: 2, Kind: 2, Pick: 0, Never: 0, Over: 0, Beside: 0 },
    });
    expect(checks.deadActions).toEqual([
      ...["Pick", "Never"].map((name) => ({ name, enabled: "never" })),
      { name: "Over", enabled: "outside" },
      { name: "Beside", enabled: "never" },
    ]);
    expect(checks.branches).toMatchObject({ verdict: "known", total: 17, taken: 6, notes: [] });
    expect(checks.branches.outside.map(({ at }) => at.line)).toEqual([53, 54]);
    expect(checks.branches.dead.map(summarizeDeadBranch)).toEqual([
      ["Step", 16, "guard", "y = 2", 4],
      ["Back", 23, "step", "x' < 1", 2, "x' = 1"],
      ["Clash", 30, "step", "y' = 1 - y", 2, "y' = l"],
      ["Split", 36, "entry", "Be(0, 0)", 8],
      ["Kind", 41, "entry", "Be(0, 0)", 8],
      ["Kind", 42, "guard", "y > 1", 4],
      ["Pick", 44, "choice", "\\E k \\in {l \\in 1..2 : l > x + 5}", 4],
      ["Never", 48, "guard", "x = k + 7", 16],
      ["Beside", 56, null],
    ]);
    expect(checks.deadEnds).toMatchObject({
      stuck: { states: 1, nearest: { path: [], values: { x: "4", y: "0" } } },
      loopsOnly: { states: 0 },
      leaving: { states: 0 },
    });
    expect(checks.components).toMatchObject({
      count: 2,
      largest: 8,
      closed: { components: 2, leaving: 1 },
    });
    expect(checksWarnings(checks, 9).map(({ code }) => code)).toEqual(["VAC030", "VAC031", "VAC032"]);
    expect(replayGraph(graph, cover, cornersDriver)).toMatchObject({
      ...CONFORMING,
      states: 9,
      edgesCovered: 14,
    });
  });

  it("handles a graph with one state and no edges", { tags: "nightly", timeout: 60_000 }, async () => {
    const { graph, cover, report, checks } = await loadCorpusEntry("Still");
    expect(report).toMatchObject({ states: 1, edges: 0, initial: 1, actions: { Move: 0 } });
    expect(cover.tests).toEqual([]);
    expect(checks).toMatchObject({
      deadActions: [{ name: "Move", enabled: "never" }],
      deadEnds: { stuck: { states: 1 } },
      components: { count: 1, returning: { all: true } },
    });
    expect(checks.branches.dead.map(summarizeDeadBranch)).toEqual([["Move", 5, "guard", 'x = "moving"', 1]]);
    const replayReport = replayGraph(graph, cover, {
      initial: () => "still",
      perform: () => ({ kind: "refused", reason: "no step is enabled" }),
      project: () => graph.stateOf(0),
      deviations: [],
    });
    expect(replayReport).toMatchObject({ states: 1, edges: 0, failuresTotal: 0 });
  });
});

/**
 * Summarizes a dead branch: its location, the kind of block, the blocking conjunct, the number of attempts,
 * and the conjuncts that it contradicts.
 */
const summarizeDeadBranch = ({ action, at, blocked }: DeadBranch): readonly unknown[] =>
  blocked === null
    ? [action, at.line, null]
    : [
        ...[action, at.line, blocked.kind, blocked.conjunct, blocked.tried],
        ...blocked.again.map(({ conjunct }) => conjunct),
      ];
