import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { createTestSession } from "../../check/fixtures/validate.ts";
import { loadSpec } from "../../spec/load/loadSpec.ts";
import { canonicalText, seq, string } from "../../spec/values/value.ts";
import { readSuite } from "../emit/readSuite.ts";
import { graphContent } from "../emit/graphJson.ts";
import { suiteFileName } from "../emit/suite.ts";
import { writeSuite } from "../emit/writeSuite.ts";
import { createDisabledSteps } from "../disabledSteps.ts";
import { pathText, parsePath } from "../pathText.ts";
import { behaviourGraph } from "../simulation/behaviourGraph.ts";
import { openGraph } from "./graph.ts";
import { openGraphStore, type CachedGraph } from "./graphStore.ts";
import { withGenerator } from "../simulation/generator.ts";
import { requestedStep, atEdge, labelOf, stepOf, type GraphLabel, type StateGraph } from "./stateGraph.ts";

const root = directoryForSuite();

const loadFixture = async (name = "Post") => {
  const file = path.join(import.meta.dirname, "fixtures", "specs", name);
  const session = createTestSession(root);
  const spec = await loadSpec({ specFile: `${file}.tla`, cfgFile: `${file}.cfg`, ...session });
  if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
  return { spec: spec.value, session };
};

/** Returns the value that the spec's variable `last` has after the given step. */
const expectedLast = ({ action, args }: GraphLabel): string =>
  canonicalText(seq([string(action), ...["who", "n", "letter"].flatMap((name) => args[name] ?? [])]));

const lastOf = (graph: StateGraph, state: number): string =>
  canonicalText(graph.stateOf(state).get("last") ?? string("none"));

const expectCompleteArguments = (graph: StateGraph): void => {
  expect(graph.edges).toBeGreaterThan(0);
  for (let edge = 0; edge < graph.edges; edge += 1)
    expect(expectedLast(requestedStep(graph, edge))).toBe(lastOf(graph, atEdge(graph.to, edge)));
};

const textsOf = (graph: StateGraph) =>
  Array.from(graph.from, (from, edge) => [from, stepOf(graph, edge).text, graph.to[edge]]);

describe("state-dependent arguments", () => {
  it("are recorded for each step of a graph and preserved in the cache, a suite and a path", async () => {
    const { spec, session } = await loadFixture();
    const store = openGraphStore(path.join(root, "cache"));
    const cacheEntry = {
      get: () => store.get("post"),
      put: (graph: CachedGraph) => store.put("post", graph),
      claimWorkDirectory: () => store.claimWorkDirectory("post"),
    };
    const result = await openGraph(spec, session, { cacheEntry });
    if (!result.ok) throw new Error(JSON.stringify(result.problems));
    const { graph } = result.value;
    expectCompleteArguments(graph);
    const cachedResult = await openGraph(spec, session, { cacheEntry });
    expect(cachedResult.ok && cachedResult.value.runs === 0 && textsOf(cachedResult.value.graph)).toEqual(
      textsOf(graph),
    );

    const head = { name: "Post", command: "none", sources: [], actions: [], modelValues: [] };
    expect((await writeSuite({ header: head, graph }, { directory: root, runner: "" })).ok).toBe(true);
    const suite = readSuite(path.join(root, suiteFileName("Post")));
    if (!suite.ok) throw new Error(JSON.stringify(suite.problems));
    expectCompleteArguments(suite.value.graph);
    expect(suite.value.graph.edges).toBe(graph.edges);

    const receiveStep = stepOf(
      graph,
      graph.label.findIndex((_, edge) => stepOf(graph, edge).action === "Receive"),
    );
    expect(receiveStep.text).toMatch(/^Receive\(who = "[ab]", letter = \[n \|-> \d, to \|-> "[ab]"\]\)$/);
    const first = graph.from.findIndex(
      (from, edge) => from === graph.initial[0] && lastOf(graph, atEdge(graph.to, edge)).includes("Send"),
    );
    const second = graph.from.findIndex(
      (from, edge) => from === graph.to[first] && stepOf(graph, edge).action === "Receive",
    );
    const testPath = { start: graph.initial[0] ?? -1, edges: [first, second], disabledStep: null };
    expect(parsePath(graph, pathText(graph, testPath))).toEqual({ ok: true, value: testPath });
    // A path may also omit the state-dependent arguments.
    expect(parsePath(graph, `${stepOf(graph, first).text} > Receive`)).toEqual({ ok: true, value: testPath });
  });

  it("identify the same step as equal constant arguments", async () => {
    const { spec, session } = await loadFixture("Twice");
    const result = await openGraph(spec, session, {});
    if (!result.ok) throw new Error(JSON.stringify(result.problems));
    const { graph } = result.value;
    const head = { name: "Twice", command: "none", sources: [], actions: [], modelValues: [] };
    expect(graphContent({ header: head, graph }, root).ok).toBe(true);
    const disabledLabels: string[] = [];
    for (let state = 0; state < graph.states; state += 1)
      createDisabledSteps(graph)
        .at(state)
        .forEach((step) => disabledLabels.push(`${lastOf(graph, state)}: ${labelOf(graph, step).text}`));
    expect(disabledLabels.sort()).toEqual([
      "0: Pick(n = 2)",
      "0: Pick(n = 3)",
      "1: Pick(n = 1)",
      "1: Pick(n = 3)",
    ]);
  });

  it("are not part of the label if they are chosen inside the action", async () => {
    const { spec, session } = await loadFixture("Inbox");
    const store = openGraphStore(path.join(root, "cache"));
    const cacheEntry = {
      get: () => store.get("inbox"),
      put: (graph: CachedGraph) => store.put("inbox", graph),
      claimWorkDirectory: () => store.claimWorkDirectory("inbox"),
    };
    const result = await openGraph(spec, session, { cacheEntry });
    const cachedResult = await openGraph(spec, session, { cacheEntry });
    if (!result.ok || !cachedResult.ok) throw new Error(JSON.stringify([result, cachedResult]));
    const { graph } = result.value;
    expect(cachedResult.value.runs).toBe(0);
    expect(graph.labels.map(({ text }) => text)).toEqual([
      "Burn",
      'Receive(who = "a")',
      'Receive(who = "b")',
      'Send(who = "a")',
      'Send(who = "b")',
    ]);
    const head = { name: "Inbox", command: "none", sources: [], actions: [], modelValues: [] };
    expect((await writeSuite({ header: head, graph }, { directory: root, runner: "" })).ok).toBe(true);
    const suite = readSuite(path.join(root, suiteFileName("Inbox")));
    if (!suite.ok) throw new Error(JSON.stringify(suite.problems));
    for (const candidate of [graph, cachedResult.value.graph, suite.value.graph]) {
      expectCompleteArguments(candidate);
      expect(candidate.edges).toBe(graph.edges);
    }
    const content = graphContent({ header: head, graph }, root);
    const [, next = "", choices = ""] =
      /"next":(\[\[[^{]*?\]\]),"choices":(\[.*?\])\}/.exec(content.ok ? content.value : "") ?? [];
    expect((JSON.parse(choices) as readonly unknown[]).length).toBe(
      (JSON.parse(next) as readonly unknown[]).length,
    );
  });

  it("are used in negative tests only if their values occur in the state", { tags: "nightly" }, async () => {
    const { spec, session } = await loadFixture();
    const result = await openGraph(spec, session, {});
    if (!result.ok) throw new Error(JSON.stringify(result.problems));
    const { graph } = result.value;
    const disabledSteps = createDisabledSteps(graph);
    const testedLabels = new Set<string>();
    for (let state = 0; state < graph.states; state += 1) {
      let count = 0;
      disabledSteps.at(state).forEach((step) => {
        count += 1;
        const { action, args, text } = labelOf(graph, step);
        if (action !== "Receive") return;
        testedLabels.add(text);
        const box = graph.stateOf(state).get("box");
        const { letter } = args;
        expect(letter && box && canonicalText(box).includes(canonicalText(letter))).toBe(true);
        // Receive is disabled only for an older letter.
        expect(lastOf(graph, state)).toContain("n |-> 2");
        expect(text).toContain("n |-> 1");
      });
      expect(disabledSteps.count(state)).toBe(count);
    }
    expect(testedLabels.size).toBe(2);
  });

  it.each(["Post", "Inbox"])(
    "are recorded for each step of simulated behaviours of %s",
    { tags: "nightly" },
    async (name) => {
      const { spec, session } = await loadFixture(name);
      const graphs: StateGraph[] = [];
      await withGenerator(spec, { ...session, seed: 1 }, async ({ walk, model }) => {
        for (let number = 1; number <= 20; number += 1)
          graphs.push(behaviourGraph(await walk({ number, length: 10 }), model).graph);
      });
      expect(graphs).toHaveLength(20);
      graphs.forEach(expectCompleteArguments);
    },
  );
});
