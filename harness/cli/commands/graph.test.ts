import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { graphLines } from "../../replay/emit/graphDot.ts";
import { counterGraph } from "../../replay/fixtures/counter.ts";
import { validateGraphPath, writeGraphFile } from "./graph.ts";

const root = directoryForSuite();

const graph = counterGraph();
const dotText = [...graphLines(graph)].join("");

test("overwrites an existing graph file, and creates missing directories", async () => {
  const file = path.join(root, "new", "directories", "graph.dot");
  for (const text of [dotText, dotText]) {
    expect(await validateGraphPath(file)).toBeNull();
    expect(await writeGraphFile(file, graph)).toEqual([]);
    expect(readFileSync(file, "utf8")).toBe(text);
  }
  expect(readdirSync(path.dirname(file))).toEqual(["graph.dot"]);
});

test("does not overwrite a file that is not a graph", async () => {
  const cfgFile = path.join(root, "Queue.cfg");
  writeFileSync(cfgFile, "SPECIFICATION Spec\n");
  expect(await writeGraphFile(cfgFile, graph)).toMatchObject([{ code: "USE023" }]);
  expect(await validateGraphPath(root)).toMatchObject({ code: "USE002" });
  expect(await validateGraphPath("")).toMatchObject({ code: "USE002" });
  expect(await validateGraphPath(path.join(cfgFile, "below"))).toMatchObject({ code: "USE002" });
  const emptyFile = path.join(root, "empty");
  writeFileSync(emptyFile, "");
  expect(await validateGraphPath(emptyFile)).toBeNull();
});

test("writes directly to a device, and leaves no temporary file after a failed write", async () => {
  expect(await writeGraphFile("/dev/null", graph)).toEqual([]);
  const directory = path.join(root, "taken");
  mkdirSync(path.join(directory, "graph.dot"), { recursive: true });
  expect(await writeGraphFile(path.join(directory, "graph.dot"), graph)).toMatchObject([{ code: "USE002" }]);
  expect(readdirSync(directory)).toEqual(["graph.dot"]);
});
