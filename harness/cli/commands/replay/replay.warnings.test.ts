import { expect, it } from "vitest";
import type { BuiltGraph } from "../../../replay/graph/graph.ts";
import { coverGraph } from "../../../replay/graph/cover.ts";
import { counter, counterGraph } from "../../../replay/fixtures/counter.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { replayBuiltGraph } from "./replay.ts";

const graph = counterGraph();
const builtGraph = { graph, cover: coverGraph(graph) } as BuiltGraph;
const spec = { model: { variables: [{ name: "n" }, { name: "last" }] } } as unknown as LoadedSpec;

/** Returns the warnings for a driver that reports only the given variables, out of `n` and `last`. */
const warningsOf = async (names: readonly string[]): Promise<readonly string[]> => {
  const driver: typeof counter = {
    ...counter,
    project: (world) => new Map([...counter.project(world)].filter(([name]) => names.includes(name))),
  };
  const driverInfo = { hasTimeout: () => false };
  const { warnings } = await replayBuiltGraph(
    builtGraph,
    { spec, driver: { ...driverInfo, use: (_, use) => use(driver) } },
    {},
  );
  return warnings.map(({ code, message }) => `${code} ${message}`);
};

it("warns about variables that a driver does not report", async () => {
  expect(await warningsOf(["n", "last"])).toEqual([]);
  expect(await warningsOf(["n"])).toEqual([
    "VAC023 only n is compared: the driver does not report last, so the verdict does not cover it",
  ]);
});
