import path from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { Result } from "../../../traces/problem.ts";
import { createTestSession } from "../../check/fixtures/validate.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import { loadSpec } from "../../spec/load/loadSpec.ts";
import { formatValues, parsePath, pathText, spellStep, statesAlong } from "../pathText.ts";
import { stepsAlong } from "../testPath.ts";
import { explorePath } from "./explorePath.ts";
import { openGraph } from "./graph.ts";
import { allSteps, atEdge, edgesFrom, labelOf, requestedStep, type StateGraph } from "./stateGraph.ts";

const root = directoryForSuite();

const valueOf = <T>(result: Result<T>): T => {
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

/** Writes a walk with a few arbitrary steps, which may be disabled or invalid, and sometimes as a client would. */
const writePath = (graph: StateGraph, [first = 0, ...choices]: readonly number[]): string => {
  const initial = first % graph.initial.length;
  let state = graph.initial[initial] ?? 0;
  const steps = choices.map((choice, index) => {
    const edges = edgesFrom(graph, state);
    const edge = edges[(choice >> 4) % edges.length];
    const isLast = index === choices.length - 1;
    if (edge === undefined || choice % (isLast ? 2 : 8) === 0) {
      const { text } = labelOf(graph, (choice >> 4) % allSteps(graph).length);
      return spellStep(graph, text) + (isLast ? "" : " [disabled]");
    }
    state = atEdge(graph.to, edge);
    return pathText(graph, { start: -1, edges: [edge], disabledStep: null });
  });
  const text = [`init ${initial + 1}`, ...steps].join(" > ");
  return first % 5 === 0 ? text.replaceAll('"', "") : text;
};

/** Returns all that a replay of the path reads from a graph. */
const meaningOf = (graph: StateGraph, text: string) => {
  const parsed = parsePath(graph, text);
  if (!parsed.ok) return parsed.problems.map(({ code, repair }) => ({ code, repair }));
  return {
    text: pathText(graph, parsed.value),
    states: statesAlong(graph, parsed.value),
    steps: stepsAlong(graph, parsed.value).map(({ state }) => ({
      cuts: graph.cutLabels(state).map((label) => labelOf(graph, label)),
      edges: Array.from(edgesFrom(graph, state), (edge) => [
        requestedStep(graph, edge).text,
        formatValues(graph.stateOf(atEdge(graph.to, edge))),
      ]),
    })),
  };
};

const compareWithGraph = async (specName: string, cfgName: string, numRuns: number): Promise<void> => {
  const [specFile, cfgFile] = [
    path.join(import.meta.dirname, specName),
    path.join(import.meta.dirname, cfgName),
  ];
  await withEvaluatorPool(createTestSession(path.join(root, path.basename(cfgName))), async (session) => {
    const spec = valueOf(await loadSpec({ specFile, cfgFile, ...session }));
    const { graph } = valueOf(await openGraph(spec, session, {}));
    const walks = await fc.sample(fc.noBias(fc.array(fc.nat(), { maxLength: 8 })), { numRuns, seed: 1 });
    let valid = 0;
    for (const [index, choices] of walks.entries()) {
      const text = writePath(graph, choices);
      const findOpenActions = () => () => index % 2 === 0;
      const part = valueOf(await explorePath(spec, session, { text, findOpenActions }));
      if (part === null) continue;
      expect(meaningOf(part.graph, text), text).toEqual(meaningOf(graph, text));
      if (parsePath(graph, text).ok) valid += 1;
    }
    expect(valid).toBeGreaterThan(numRuns / 3);
  });
};

describe("a path means the same in its own part of the graph as in the whole graph", () => {
  it("with constraints and several initial states", () =>
    compareWithGraph("../fixtures/corpus/Corners.tla", "../fixtures/corpus/Corners.cfg", 20));

  it.for([
    "../fixtures/corpus/Odd.cfg",
    "../fixtures/corpus/Corners.cfg",
    ...["Inbox", "Pool", "Pool.once", "Post", "Shapes", "Twice"].map((name) => `fixtures/specs/${name}.cfg`),
    "fixtures/specs/mail.qnt",
  ])("in %s", { tags: "nightly", timeout: 180_000 }, (cfg) =>
    compareWithGraph(cfg.replace(/(?:\.once)?\.cfg$/, ".tla"), cfg, 150),
  );
});
