import { execaSync } from "execa";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { canonicalText } from "../../spec/values/value.ts";
import { openGraphStore, readCachedGraph, writeCachedGraph } from "./graphStore.ts";
import { buildTable } from "./fixtures/parts.ts";
import { graphFromTable, type TableGraph } from "./stateGraph.ts";

const root = directoryForSuite();

/** Returns the full content of a graph. */
const contentOf = (table: TableGraph) => {
  const graph = graphFromTable(table);
  const states = Array.from({ length: graph.states }, (_, state) => ({
    values: [...graph.stateOf(state)].map(([name, value]) => `${name} = ${canonicalText(value)}`),
    cut: graph.cutLabels(state),
    unexplored: graph.isUnexplored?.(state),
  }));
  const { from, to, label, labels, initial, beyond } = graph;
  return { states, edges: [from, to, label].map((ends) => [...ends]), labels, initial, beyond };
};

describe("a cached graph", () => {
  it.each([
    ["complete", 3],
    ["incomplete", 2],
  ])("is read back unchanged: %s", async (name, parts) => {
    const file = path.join(root, `${name}.graph`);
    const table = buildTable(parts);
    const problems = [{ code: "INC050", message: "é" }];
    await writeCachedGraph(file, "a key", { table, depth: 3, problems });
    const cached = await readCachedGraph(file, "a key");
    expect(cached).toMatchObject({ depth: 3, problems });
    expect(cached && contentOf(cached.table)).toEqual(contentOf(table));
    expect(await readCachedGraph(file, "another")).toBeUndefined();
  });

  it("is rejected if a byte has changed or the file is truncated", async () => {
    const file = path.join(root, "damaged.graph");
    await writeCachedGraph(file, "key", { table: buildTable(), depth: null, problems: [] });
    const original = readFileSync(file);
    for (let offset = 0; offset < original.length; offset += 23) {
      const corrupted = Buffer.from(original);
      corrupted[offset] = (corrupted[offset] ?? 0) ^ 1;
      writeFileSync(file, corrupted);
      expect(await readCachedGraph(file, "key")).toBeUndefined();
      writeFileSync(file, original.subarray(0, offset));
      expect(await readCachedGraph(file, "key")).toBeUndefined();
    }
  });
});

describe("the graph store", () => {
  const key = "ab".repeat(32);

  it("returns the graph stored under a key, and undefined for other keys", async () => {
    const store = openGraphStore(path.join(root, "store", "deep"));
    expect(await store.get(key)).toBeUndefined();
    const table = buildTable();
    await store.put(key, { table, depth: 7, problems: [] });
    const cached = await store.get(key);
    expect(cached).toMatchObject({ depth: 7, problems: [] });
    expect(cached && contentOf(cached.table)).toEqual(contentOf(table));
    expect(await store.get("cd".repeat(32))).toBeUndefined();
    expect(store.problems()).toEqual([]);
  });

  it("discards and reports a graph that is corrupt or stored under the wrong key", async () => {
    const directory = path.join(root, "bad");
    const store = openGraphStore(directory);
    await store.put(key, { table: buildTable(), depth: 7, problems: [] });
    const otherKey = "cd".repeat(32);
    writeFileSync(
      path.join(directory, `${otherKey}.graph`),
      readFileSync(path.join(directory, `${key}.graph`)),
    );
    expect(await store.get(otherKey)).toBeUndefined();
    writeFileSync(path.join(directory, `${key}.graph`), "{}\n");
    expect(await store.get(key)).toBeUndefined();
    expect(store.problems().map(({ code }) => code)).toEqual(["CAC001", "CAC001"]);
    expect(await store.get(key)).toBeUndefined();
    expect(store.problems()).toHaveLength(2);
  });

  it("discards an entry that is not a regular file, without blocking", async () => {
    const directory = path.join(root, "no-files");
    const store = openGraphStore(directory);
    const table = buildTable();
    for (const createEntry of [
      (name: string): unknown => mkdirSync(name, { recursive: true }),
      (name: string): unknown => execaSync("mkfifo", [name]),
    ]) {
      rmSync(path.join(directory, `${key}.graph`), { force: true });
      mkdirSync(directory, { recursive: true });
      createEntry(path.join(directory, `${key}.graph`));
      expect(await store.get(key)).toBeUndefined();
      await store.put(key, { table, depth: 7, problems: [] });
      expect(await store.get(key)).toMatchObject({ depth: 7 });
    }
    expect(store.problems().map(({ code }) => code)).toEqual(["CAC001", "CAC001"]);
  });

  it("keeps working if its directory cannot be created", async () => {
    const file = path.join(root, "a-file");
    writeFileSync(file, "");
    const store = openGraphStore(path.join(file, "graphs"));
    await store.put(key, { table: buildTable(), depth: null, problems: [] });
    expect(await store.get(key)).toBeUndefined();
    expect(store.problems().map(({ code }) => code)).toContain("CAC002");
  });
});
