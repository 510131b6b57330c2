import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { copyFile, readFile, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { toolchain } from "../../check/fixtures/validate.ts";
import type { Result } from "../../../traces/problem.ts";
import { loadSpec } from "../../spec/load/loadSpec.ts";
import { canonicalText } from "../../spec/values/value.ts";
import { runProgram, shortRunJavaArguments } from "../../tlc/program.ts";
import { graphLines } from "../emit/graphDot.ts";
import { buildGraph, type BuiltGraph, type GraphRequest } from "./graph.ts";
import { NO_LIMITS } from "./stateGraph.ts";
import { WorkDirectory } from "./workDirectory.ts";
import { SHARED_MEMORY_MIB } from "../../tlc/fixtures/installedToolchain.ts";

const SPECS = path.join(import.meta.dirname, "fixtures", "specs");

let root = "";
let messages: string[] = [];
beforeEach(() => {
  messages = [];
  root = mkdtempSync(path.join(os.tmpdir(), "graph-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const session = () => {
  if (!toolchain.ok) throw new Error("no toolchain");
  const limits = { memoryMiB: SHARED_MEMORY_MIB, jobs: 1, timeoutSeconds: 60 };
  return {
    ...limits,
    toolchain: toolchain.value,
    runDir: root,
    progress: (text: string) => void messages.push(text),
  };
};

const build = async (
  specFile: string,
  cfgFile: string,
  request?: GraphRequest,
): Promise<Result<BuiltGraph>> => {
  const spec = await loadSpec({ specFile, cfgFile, ...session() });
  return spec.ok ? buildGraph(spec.value, session(), request) : spec;
};

/** Returns the module for a cfg file, such as `Pool.tla` for `Pool.once.cfg`. */
const moduleOf = (cfg: string): string => `${cfg.split(".")[0] ?? ""}.tla`;

const buildFixture = async (cfg: string, request?: GraphRequest): Promise<BuiltGraph> => {
  const result = await build(path.join(SPECS, moduleOf(cfg)), path.join(SPECS, cfg), request);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

/** Writes a small spec with the given parts to the run directory and builds its graph. */
const buildTinySpec = async (lines: {
  readonly next: string;
  readonly cfg?: string;
  readonly request?: GraphRequest;
}): Promise<Result<BuiltGraph>> => {
  const module = [
    "---- MODULE Tiny ----",
    "EXTENDS Naturals, Sequences, TLC",
    "CONSTANT Top",
    "VARIABLE x",
    "Init == x = 0",
  ];
  const steps = ["Up == x < Top /\\ x' = x + 1", "Choose(n) == x' = n", lines.next, "===="];
  const [spec, cfg] = [path.join(root, "Tiny.tla"), path.join(root, "Tiny.cfg")];
  await writeFile(spec, [...module, ...steps, ""].join("\n"));
  const behaviour = lines.next.includes("Spec ==") ? "SPECIFICATION Spec" : "INIT Init\nNEXT Next";
  await writeFile(cfg, `CONSTANT Top = 3\n${behaviour}\n${lines.cfg ?? ""}`);
  return build(spec, cfg, lines.request);
};

const codes = (result: Result<unknown>): readonly string[] =>
  result.ok ? [] : result.problems.map(({ code }) => code);

describe("buildGraph", () => {
  it("finds the same states and edges as TLC with the same cfg, and labels each edge with its step", async () => {
    const { graph, report } = await buildFixture("Pool.cfg");
    const reference = await referenceDump("Pool.cfg");
    expect({ states: graph.states, edges: graph.edges, initial: graph.initial.length }).toEqual(
      reference.counts,
    );
    expect(graph.beyond).toBeGreaterThan(0);
    expect(new Set(graph.labels.map(({ text }) => text))).toEqual(
      new Set([
        ...["Raise(w = Ann, by = 2)", "Raise(w = Bob, by = 2)", "Lift(w = Ann)", "Lift(w = Bob)"],
        ...["Raise(w = Ann, by = -1)", "Raise(w = Bob, by = -1)"],
        ...['Say(text = "q\\"uote")', 'Say(text = "back\\\\slash /\\\\ x = 1")'],
        ...["Take", "Swap(pair = <<{1}, {2}>>)", "Idle"],
      ]),
    );
    expect(report.actions).toMatchObject({
      Lift: reference.actions.get("Lift"),
      Say: reference.actions.get("Say"),
    });
    expect(report.tlc.runs).toBe(1);
    const notes = new Set(
      Array.from({ length: graph.states }, (_, state) =>
        canonicalText(graph.stateOf(state).get("note") ?? { kind: "seq", elements: [] }),
      ),
    );
    expect(notes).toEqual(new Set(['""', '"q\\"uote"', '"back\\\\slash /\\\\ x = 1"']));
  });

  it("records which steps violate the constraint or the action constraint", async () => {
    const { graph, report } = await buildFixture("Pool.once.cfg");
    expect({ states: graph.states, edges: graph.edges, initial: graph.initial.length }).toEqual(
      (await referenceDump("Pool.once.cfg")).counts,
    );
    expect(report.warnings.map(({ code, message }) => [code, message.split(" ")[0]])).toEqual([
      ["CFG050", "SYMMETRY"],
    ]);
    const cut = new Set<string>();
    for (let state = 0; state < graph.states; state += 1) {
      const values = graph.stateOf(state);
      const level = Number(canonicalText(values.get("level") ?? { kind: "seq", elements: [] }));
      const texts = graph.cutLabels(state).map((label) => graph.labels[label]?.text ?? "");
      for (const text of texts) cut.add(text);
      expect(texts.includes("Lift(w = Ann)")).toBe(level + 2 >= 3);
      const note = canonicalText(values.get("note") ?? { kind: "seq", elements: [] });
      expect(texts.includes('Say(text = "one")')).toBe(level === 1 && note === '"two"');
    }
    expect(cut.size).toBe(4);
  });

  it(
    "labels edges with actions rather than their subformulas, and with the state-independent arguments",
    { tags: "nightly" },
    async () => {
      const { graph, report } = await buildFixture("Shapes.cfg");
      const reference = await referenceDump("Shapes.cfg");
      // TLC repeats Add for the second value of k, and Pick(N, 1) for the second disjunct that allows it.
      const edges = graph.edges + 6 + 12;
      expect({ states: graph.states, edges, initial: graph.initial.length }).toEqual(reference.counts);
      expect(report.actions).toEqual({ Add: 6, Drop: 6, Pick: 42, HandleA: 4, HandleB: 8, Tick: 12 });
      expect(graph.labels.map(({ text }) => text)).toEqual([
        ...["Add(n = N, m = 2)", "Drop(n = N)", "HandleA(n = N)", "HandleB(n = N)", "Pick(n = 1, m = 1)"],
        ...[
          "Pick(n = 1, m = 2)",
          "Pick(n = 2, m = 2)",
          "Pick(n = N)",
          "Pick(n = N, m = 0)",
          "Pick(n = N, m = 1)",
        ],
        ...["Tick"],
      ]);
    },
  );

  it("names anonymous steps after their line", { tags: "nightly" }, async () => {
    const next = "Next ==\n  \\/ Up\n  \\/ x' = 0\n  \\/ \\E n \\in 1..2 : x = n /\\ x' = 0";
    const result = await buildTinySpec({ next });
    const labels = result.ok ? result.value.graph.labels.map(({ text }) => text) : [];
    expect(labels).toEqual(["Next@10", "Next@11(n = 1)", "Next@11(n = 2)", "Up"]);
    expect(result.ok && result.value.report).toMatchObject({
      actions: { Up: 3, "Next@10": 4, "Next@11": 2 },
    });
  });

  it(
    "omits the arguments if there are too many values or they cannot be evaluated in isolation",
    { tags: "nightly" },
    async () => {
      const tooMany = "\\E n \\in 0..6000 : n < 3 /\\ Choose(n)";
      const guardedIndex = "\\E n \\in 0..2 : n > 0 /\\ Pick(<<2, 3>>[n])";
      const result = await buildTinySpec({
        next: `Pick(v) == x' = v\nNext == (${tooMany}) \\/ (${guardedIndex}) \\/ Up`,
      });
      expect(result.ok && result.value.graph.labels.map(({ text }) => text)).toEqual([
        "Choose",
        "Pick",
        "Up",
      ]);
      expect(result.ok && result.value.report).toMatchObject({
        states: 4,
        errors: [],
        actions: { Choose: 12, Pick: 8, Up: 3 },
      });
    },
  );

  it("rejects constants that violate an assumption", async () => {
    expect(codes(await buildTinySpec({ next: "ASSUME Top > 5\nNext == Up" }))).toEqual(["SPC052"]);
  });

  it(
    "obeys a conjunct []P of the SPECIFICATION, and rejects one with a history",
    { tags: "nightly" },
    async () => {
      const next = "Spec == x \\in {0, 2} /\\ [][Up]_x /\\ ";
      const restricted = await buildTinySpec({ next: `${next}[](x # 2)` });
      expect(restricted.ok && restricted.value.report).toMatchObject({ states: 2, edges: 1 });
      expect(codes(await buildTinySpec({ next: `${next}[](x = 1 => [](x < 3))` }))).toEqual(["CFG012"]);
    },
  );

  it("rejects a model without states", { tags: "nightly" }, async () => {
    const result = await buildTinySpec({ next: "Never == FALSE\nNext == Up", cfg: "CONSTRAINT Never\n" });
    expect(codes(result)).toEqual(["SPC056"]);
  });

  it("is inconclusive when TLC cannot evaluate a step", { tags: "nightly" }, async () => {
    const result = await buildTinySpec({
      next: "Next == Up \\/ \\E n \\in {CHOOSE y \\in {} : TRUE} : Choose(n)",
    });
    expect(codes(result)).toEqual(["INC050"]);
    expect(codes(await buildTinySpec({ next: 'Bad == x\' = x + "1"\nNext == Up \\/ Bad' }))).toEqual([
      "INC050",
    ]);
  });

  it("uses Next as the action name if the spec has no other actions", { tags: "nightly" }, async () => {
    const result = await buildTinySpec({ next: "Next == x < Top /\\ x' = x + 1" });
    expect(result.ok && result.value.report).toMatchObject({ states: 4, edges: 3, actions: { Next: 3 } });
  });
});

/** Runs plain TLC on the unmodified spec and counts the states and edges in its dump. */
const referenceDump = async (cfg: string) => {
  const { java, jar } = session().toolchain;
  const text = await readFile(path.join(SPECS, cfg), "utf8");
  await writeFile(path.join(root, "own.cfg"), text.replace(/^SYMMETRY.*$/m, ""));
  await copyFile(path.join(SPECS, moduleOf(cfg)), path.join(root, moduleOf(cfg)));
  const options = ["-deadlock", "-dump", "dot,actionlabels", "own.dot", "-config", "own.cfg"];
  const args = [...shortRunJavaArguments({ java, jar }, root), "tlc2.TLC", ...options, moduleOf(cfg)];
  await runProgram({ file: java.path, args, cwd: root });
  const dump = await readFile(path.join(root, "own.dot"), "utf8");
  const states = dump.match(/^-?\d+ \[label=.*/gm) ?? [];
  const edges = Array.from(dump.matchAll(/^-?\d+ -> -?\d+ \[label="(\w*)/gm), ([, action = ""]) => action);
  const actions = new Map<string, number>();
  for (const action of edges) actions.set(action, (actions.get(action) ?? 0) + 1);
  const initial = states.filter((line) => line.includes(",style = filled")).length;
  return { counts: { states: states.length, edges: edges.length, initial }, actions };
};

describe("an exploration", () => {
  const reportOf = async (lines: Parameters<typeof buildTinySpec>[0]) => {
    const result = await buildTinySpec(lines);
    if (!result.ok) throw new Error(JSON.stringify(result.problems));
    return result.value.report;
  };

  it("evaluates the conjuncts after the last assignment as values, as TLC does", async () => {
    const next = "Late == Up /\\ (x' > 0 \\/ Head(<<>>)) /\\ \\E n \\in 1..5 : n > x\nNext == Late";
    expect(await reportOf({ next })).toMatchObject({ states: 4, edges: 3, errors: [] });
  });

  const GUARD = "(\\E r \\in 1..50 : r + x > 0)";
  const REPEATING = [
    // TLC would compute each of these steps 50^6 times.
    `Before == ${Array(6).fill(GUARD).join(" /\\ ")} /\\ x' = 0`,
    `After == x' = 0 /\\ ${GUARD}`,
    `Helper(n) == ${GUARD} /\\ n >= 0`,
    "Helped == Helper(x) /\\ Helper(1) /\\ x' = 0",
    "Disjuncts == (x >= 0 \\/ x < 9) /\\ (x' = 0 \\/ x' = 1 - 1)",
    "Wrapped == x' = 0",
    "Twice(n) == x' = n",
    "Chosen == \\E r \\in 1..5 : x' = 0",
    "Further == x >= 0 /\\ (x < 0 \\/ \\E r \\in 1..5 : x' = 0)",
    "Next == Up \\/ Before \\/ After \\/ Helped \\/ Disjuncts \\/ Chosen \\/ Further",
    "        \\/ (\\E r \\in 1..50 : r > x /\\ Wrapped) \\/ Twice(0) \\/ (\\E n \\in {0, x} : Twice(n))",
  ].join("\n");

  it("has one edge for the steps that give a driver the same request and lead to the same state", async () => {
    const { actions } = await reportOf({ next: REPEATING });
    const once = { Before: 4, After: 4, Helped: 4, Disjuncts: 4, Wrapped: 4 };
    expect(actions).toEqual({ ...once, Up: 3, Twice: 4 + 3, Chosen: 4 * 5, Further: 4 * 5 });
  });

  it("has no repeated edges if the spec is impure", { tags: "nightly" }, async () => {
    const next = `Bound == TLCGet("level") < 9\nStep == ${GUARD} /\\ Up\nNext == Step`;
    expect(await reportOf({ next, cfg: "CONSTRAINT Bound" })).toMatchObject({ states: 4, edges: 3 });
  });

  it("keeps the part before an evaluation error, and reports its location and state", async () => {
    const report = await reportOf({ next: "Bad == x = 2 /\\ x' = Head(<<>>)\nNext == Up \\/ Bad" });
    expect(report).toMatchObject({ states: 4, edges: 2, unexplored: 2 });
    expect(report.errors).toMatchObject([{ code: "INC050", line: 8 }]);
    expect(report.errors[0]?.message).toContain("in the state x = 2; the graph is incomplete");
  });

  it.each([
    [{ states: 3 }, { states: 3, edges: 2, unexplored: 1, errors: [{ code: "INC051" }] }],
    [{ depth: 1 }, { states: 2, edges: 1, unexplored: 1, errors: [{ code: "INC051" }] }],
    [
      { states: 4, depth: 3 },
      { states: 4, edges: 3, unexplored: 0, depth: 4, errors: [] },
    ],
  ])("is truncated only if a limit excludes something: %o", async (limits, expected) => {
    const request = { limits: { ...NO_LIMITS, ...limits } };
    expect(await reportOf({ next: "Next == Up", request })).toMatchObject(expected);
  });

  it.each(["diameter", "distinct"])("obeys a constraint on TLCGet(%j)", async (counter) => {
    const next = `Small == TLCGet("${counter}") < 5\nNext == x' = x + 1`;
    const request = { limits: { ...NO_LIMITS, states: 100 } };
    expect(await reportOf({ next, cfg: "CONSTRAINT Small", request })).toMatchObject({
      states: 5,
      errors: [],
    });
  });

  it("has no arguments that TLC cannot list", { tags: "nightly" }, async () => {
    const result = await buildTinySpec({
      next: "In(s) == Up /\\ s # {}\nOf(s) == Up\nNext == Of(Seq({1})) \\/ Of(SUBSET Nat) \\/ In(x..999999)",
    });
    expect(result.ok && result.value.report).toMatchObject({ labels: 2, edges: 6, errors: [] });
  });

  it("has values of any kind and size", async () => {
    const next = `Next == x' = <<[name \\in {"Ann", "Zoé"} |-> 1], 1..100001>>`;
    expect(await reportOf({ next })).toMatchObject({ states: 2, errors: [] });
  });

  it(
    "keeps the values and levels of states when the queue is too long for the heap",
    { tags: "slow" },
    async () => {
      const result = await buildTinySpec({
        next: [
          "CONSTANT Nobody",
          'Wide(n) == [n |-> n, rest |-> <<Nobody, "Zoé", {m \\in 1..2 : m < n}, [b \\in BOOLEAN |-> SUBSET {b}]>>]',
          `Spread == TLCGet("level") = 1 /\\ \\E n \\in 1..9000 : x' = Wide(n)`,
          `Check == TLCGet("level") = 2 /\\ x = Wide(x.n) /\\ x.rest[2] \\o "!" = "Zoé!" /\\ x' = x`,
          "Next == Spread \\/ Check",
        ].join("\n"),
        cfg: "CONSTANT Nobody = Nobody",
      });
      expect(result.ok ? result.value.report : result.problems).toMatchObject({
        states: 9001,
        actions: { Spread: 9000, Check: 9000 },
        errors: [],
      });
    },
  );

  /** Leaves the parts of a truncated exploration behind, as if it had been interrupted. */
  const interruptPool = async (): Promise<GraphRequest> => {
    const cacheEntry = {
      get: () => Promise.resolve(undefined),
      put: () => Promise.resolve(),
      claimWorkDirectory: () => Promise.resolve(WorkDirectory.open(path.join(root, "pool.work"))),
    };
    const work = await cacheEntry.claimWorkDirectory();
    if (work === undefined) throw new Error("the directory is in use");
    vi.spyOn(work, "remove").mockResolvedValue();
    await buildFixture("Pool.cfg", {
      limits: { ...NO_LIMITS, states: 30 },
      cacheEntry: { ...cacheEntry, claimWorkDirectory: () => Promise.resolve(work) },
    });
    expect(await work.release()).toBe(true);
    return { cacheEntry };
  };
  const contentOf = ({ graph, report: { beyond, depth } }: BuiltGraph) => [
    ...graphLines(graph),
    beyond,
    depth,
  ];

  it("is resumed from its saved parts, or restarted if they are corrupt", { tags: "slow" }, async () => {
    const expected = contentOf(await buildFixture("Pool.cfg"));
    expect(contentOf(await buildFixture("Pool.cfg", await interruptPool()))).toEqual(expected);
    expect(messages).toContain("graph: resuming where TLC was stopped");
    expect(messages).not.toContain("graph: TLC could not resume; restarting the exploration");
    expect(existsSync(path.join(root, "pool.work"))).toBe(false);

    const request = await interruptPool();
    await writeFile(path.join(root, "pool.work", "0.json"), '{"values":');
    expect(contentOf(await buildFixture("Pool.cfg", request))).toEqual(expected);
    expect(messages).toContain("graph: TLC could not resume; restarting the exploration");
  });
});
