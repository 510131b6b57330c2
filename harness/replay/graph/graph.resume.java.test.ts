// @module-tag nightly
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { installedToolchain as toolchain, SHARED_MEMORY_MIB } from "../../tlc/fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { openGraphStore } from "./graphStore.ts";
import { loadSpec } from "../../spec/load/loadSpec.ts";
import { openGraph, type GraphCacheEntry } from "./graph.ts";
import { stepOf } from "./stateGraph.ts";

const root = directoryForSuite();

/** The spec is a grid in which each step takes TLC about 10 ms. */
const LAST = 20;
const MODULE = `---- MODULE Slow ----
EXTENDS Naturals, FiniteSets
VARIABLES a, b
Work == Cardinality({s \\in SUBSET (1 .. 15) : Cardinality(s) = a}) >= 0
Init == a = 0 /\\ b = 0
Right == a < ${LAST} /\\ Work /\\ a' = a + 1 /\\ b' = b
Down(n) == b < ${LAST} /\\ Work /\\ b' = n + 1 /\\ a' = a
Next == Right \\/ \\E n \\in {b} : Down(n)
====
`;

const explore = async (signal: AbortSignal, messages: string[], shortRunSeconds = 1000) => {
  if (!toolchain.ok) throw new Error("no toolchain");
  const [specFile, cfgFile] = [path.join(root, "Slow.tla"), path.join(root, "Slow.cfg")];
  writeFileSync(specFile, MODULE);
  writeFileSync(cfgFile, "INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n");
  const session = {
    toolchain: toolchain.value,
    runDir: path.join(root, "run"),
    memoryMiB: SHARED_MEMORY_MIB,
    jobs: 1,
    timeoutSeconds: 900,
    progress: (text: string) => void messages.push(text),
    signal,
    shortRunSeconds,
  };
  const spec = await loadSpec({ specFile, cfgFile, ...session });
  if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
  const store = openGraphStore(path.join(root, "cache"));
  const cacheEntry: GraphCacheEntry = {
    get: () => Promise.resolve(undefined),
    put: () => Promise.resolve(),
    claimWorkDirectory: () => store.claimWorkDirectory("slow"),
  };
  const result = await openGraph(spec.value, session, { cacheEntry });
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

/** Returns a signal that aborts once a part of the graph has been saved. */
const afterFirstPart = (): AbortSignal => {
  const controller = new AbortController();
  const cache = path.join(root, "cache");
  const timer = setInterval(() => {
    const files = existsSync(cache) ? readdirSync(cache, { recursive: true }) : [];
    if (files.some((file) => String(file).endsWith(".json"))) controller.abort();
  }, 50);
  controller.signal.addEventListener("abort", () => clearInterval(timer));
  return controller.signal;
};

describe("an exploration that was interrupted", () => {
  it(
    "is resumed, also in a second JVM if it lasts, and the graph is complete",
    { timeout: 300_000 },
    async () => {
      const messages: string[] = [];
      const partialResult = await explore(afterFirstPart(), messages);
      expect(partialResult.problems).toMatchObject([{ code: "INC050" }]);
      expect(messages).toContain("graph: run the same command again to resume from here");
      const { graph, problems } = await explore(new AbortController().signal, messages, 1.2);
      expect(messages.filter((text) => /^graph: (resuming|moving)/.test(text))).toEqual([
        "graph: resuming where TLC was stopped",
        "graph: moving to a JVM with the optimizing compiler",
        "graph: resuming where TLC was stopped",
      ]);
      expect(messages).not.toContain("graph: TLC could not resume; restarting the exploration");
      expect(problems).toEqual([]);
      const side = LAST + 1;
      expect([graph.states, graph.edges, graph.initial]).toEqual([side * side, 2 * side * LAST, [0]]);
      // States are numbered by their values, row by row in the grid. Down sorts before Right.
      const expected = Array.from({ length: side * side }, (_, state) => {
        const [a, b] = [Math.floor(state / side), state % side];
        return [
          ...(b < LAST ? [[state, 0, state + 1]] : []),
          ...(a < LAST ? [[state, 1, state + side]] : []),
        ];
      }).flat();
      const edges = Array.from(graph.from, (from, edge) => [from, graph.label[edge], graph.to[edge]]);
      expect(edges).toEqual(expected);
      for (const [edge, from] of graph.from.entries())
        expect(stepOf(graph, edge).text).toBe(graph.label[edge] === 0 ? `Down(n = ${from % side})` : "Right");
      expect(existsSync(path.join(root, "cache", "slow.work"))).toBe(false);
    },
  );
});
