import { expect, it } from "vitest";
import { counterGraph } from "../fixtures/counter.ts";
import { graphFrom } from "../graph/fixtures/smallGraphs.ts";
import { createLabel } from "../graph/stateGraph.ts";
import { string } from "../../spec/values/value.ts";
import { formatConcurrentPath, parseConcurrentPath } from "./concurrentPath.ts";

const graph = counterGraph();

const parse = (text: string, stateGraph = graph): unknown => {
  const result = parseConcurrentPath(stateGraph, text);
  return result.ok ? result.value : result.problems.map(({ code, message }) => `${code} ${message}`);
};

it("parses what it formats: a prefix followed by concurrent steps", () => {
  const [first = -1] = graph.outEdges;
  for (const group of [
    { start: 0, edges: [], steps: [0, 0] },
    { start: 0, edges: [first], steps: [0, 2, 3] },
  ])
    expect(parse(formatConcurrentPath(graph, group))).toEqual(group);
  expect(formatConcurrentPath(graph, { start: 0, edges: [first], steps: [0, 2] })).toBe(
    "Inc(by = 1) > Inc(by = 1) | Reset",
  );
});

it("parses steps whose arguments contain the separators", () => {
  const say = createLabel("Say", { text: string("a | b > c") });
  const graphWithSeparators = graphFrom({
    states: 2,
    initial: [0],
    edges: [[0, 1]],
    labels: [say, createLabel("Go", {})],
  });
  const group = { start: 0, edges: [0], steps: [1, 0] };
  expect(parse(formatConcurrentPath(graphWithSeparators, group), graphWithSeparators)).toEqual(group);
});

it("rejects text that is not a valid concurrent path", () => {
  const expectedMessage =
    /^USE042 --path: with --parallel, the path must end with two or three concurrent steps/;
  for (const text of ["", "Reset", "Inc(by = 1) > Reset", "Reset | Nothing", "Reset | Reset | Reset | Reset"])
    expect(parse(text)).toEqual([expect.stringMatching(expectedMessage)]);
  expect(parse("Reset > Reset | Reset")).toEqual([
    "USE042 --path: the path before the concurrent steps contains a step that is not enabled",
  ]);
  expect(parse("Nothing > Reset | Reset")).toEqual([expect.stringContaining("step 1 is not a step")]);
});
