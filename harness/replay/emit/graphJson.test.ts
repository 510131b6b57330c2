import { expect, it } from "vitest";
import { buildTable } from "../graph/fixtures/parts.ts";
import { graphFromTable } from "../graph/stateGraph.ts";
import { inDeclarationOrder } from "./graphJson.ts";

const declare = (name: string, line: number, column: number) => ({
  name,
  at: { module: "Pool", line, column, endLine: line, endColumn: column },
});

it("lists the variables in the order of their declaration, whatever SANY's order is", () => {
  const graph = graphFromTable(buildTable());
  const stateWith = (...variables: ReturnType<typeof declare>[]) =>
    inDeclarationOrder(graph, variables).stateOf(0);
  expect([...stateWith(declare("x", 3, 1), declare("pool", 2, 9)).keys()]).toEqual(["pool", "x"]);
  expect([...stateWith(declare("pool", 2, 9), declare("x", 2, 1)).keys()]).toEqual(["x", "pool"]);
  expect(stateWith(declare("x", 3, 1), declare("pool", 2, 9))).toEqual(graph.stateOf(0));
});
