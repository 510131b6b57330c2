import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { graphLines } from "../emit/graphDot.ts";
import { buildTable } from "./fixtures/parts.ts";
import { GraphBuilder } from "./graphBuilder.ts";
import { createLabel, graphFromTable, labelOf } from "./stateGraph.ts";

describe("a graph that is built from parts", () => {
  it("is sorted by content, and has each step with its arguments", () => {
    const graph = graphFromTable(buildTable());
    expect([...graphLines(graph)].slice(1, -1)).toEqual([
      String.raw`0 [label="/\\ x = 2\n/\\ pool = {1, 2}"];` + "\n",
      String.raw`1 [label="/\\ x = 5\n/\\ pool = {1, 2}",style = filled]` + "\n",
      ...[
        String.raw`0 -> 0 [label="Say(words = {\"a \\\"b\\\"\"})"`,
        '0 -> 1 [label="Take"',
        '0 -> 1 [label="Take(n = 5)"',
        '1 -> 0 [label="Take(n = 2)"',
      ].map((edge) => `${edge},color="black",fontcolor="black"];\n`),
    ]);
    expect(graph.labels.map(({ action }) => action)).toEqual(["Never", "Say", "Take"]);
    expect(graph.isUnexplored).toBeUndefined();
  });

  it("has no states outside the constraint, and records the steps that violate a constraint", () => {
    const graph = graphFromTable(buildTable());
    expect(graph).toMatchObject({ states: 2, beyond: 1 });
    const cutActions = (state: number) => graph.cutLabels(state).map((label) => labelOf(graph, label).action);
    expect([0, 1].map(cutActions)).toEqual([["Take"], ["Say"]]);
  });

  it("marks the states that were found but not explored", () => {
    const graph = graphFromTable(buildTable(2));
    expect(graph).toMatchObject({ states: 2, edges: 1, beyond: 0, initial: [1] });
    expect([0, 1].map((state) => graph.isUnexplored?.(state))).toEqual([true, false]);
  });

  it("keeps the violated properties with their states and edges", () => {
    const { initial, from, to, violations } = graphFromTable(buildTable());
    expect(initial.map((state) => violations?.initially(state))).toEqual([["Large", "StartsLow"]]);
    expect(Array.from(from, (source, edge) => [source, to[edge], violations?.byEdge(edge)])).toEqual([
      [0, 0, []],
      [0, 1, ["Large"]],
      [0, 1, ["Large"]],
      [1, 0, ["Grows"]],
    ]);
  });

  it("does not depend on the order of the states and steps", async () => {
    const values = [0, 1, 2, 3];
    const label = createLabel("Go", {}, ["n"]);
    const build = (order: readonly number[], edges: readonly (readonly [number, number, number])[]) => {
      const disjuncts = [{ label, parameters: ["n"], instances: [label] }];
      const builder = new GraphBuilder({ variables: ["x"], properties: [], disjuncts });
      builder.add({
        values,
        found: order.map((value) => [0, value]),
        arguments: values,
        steps: values.map((value) => [0, value]),
        explored: order.map((value) =>
          edges.flatMap(([from, step, to]) => (from === value ? [step, order.indexOf(to)] : [])),
        ),
      });
      return [...graphLines(graphFromTable(builder.finish()))];
    };
    const value = fc.constantFrom(...values);
    const orders = fc.shuffledSubarray(values, { minLength: values.length });
    await fc.assert(
      fc.property(orders, fc.array(fc.tuple(value, value, value)), (order, edges) => {
        expect(build(order, edges.toReversed())).toEqual(build(values, edges));
      }),
    );
  });
});
