import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { findTraces } from "./findTraces.ts";

const root = directoryForSuite();

/** Creates files. All but the logs of nodes contain an invocation, as even Jepsen's results may. */
const createStore = (names: string): string => {
  const store = mkdtempSync(path.join(root, "store-"));
  for (const name of names.split(" ")) {
    mkdirSync(path.dirname(path.join(store, name)), { recursive: true });
    writeFileSync(path.join(store, name), name.startsWith("n1/") ? "ready\n" : "{:type :invoke}\n");
  }
  return store;
};

const find = async (store: string, paths = ["."]): Promise<string | undefined> => {
  const files = await findTraces(paths.map((name) => path.join(store, name)));
  return files.ok
    ? files.value.map((file) => path.relative(store, file).replaceAll(path.sep, "/")).join(" ")
    : files.problems[0]?.message;
};

it.each([
  ["history.edn history.txt jepsen.log results.edn test.jepsen n1/db.log n1/conf.edn", "history.edn"],
  ["history.txt jepsen.log n1/db.log", "history.txt"],
  ["history.txt", "history.txt"],
  ["history.edn.gz jepsen.log", "history.edn.gz"],
  ["jepsen.log test.jepsen n1/db.log", "jepsen.log"],
  ["history.edn results.edn independent/1/history.edn independent/1/results.edn", "history.edn"],
  ["independent/1/history.edn independent/1/results.edn", "independent/1/history.edn"],
  ["a/history.edn a/jepsen.log b/jepsen.log n1/db.log", "a/history.edn b/jepsen.log n1/db.log"],
  ["history.edn jepsen.log old/history.edn wrong.edn", "history.edn old/history.edn wrong.edn"],
  ["n1/db.log n1/history.txt n1/results.log", "n1/db.log n1/results.log"],
  ["test.jepsen results.edn", "this Jepsen test has its history only in a binary format"],
])("a directory with %s gives: %s", async (names, expected) => {
  expect(await find(createStore(names))).toBe(expected);
});

it("reads a test once, however many links lead to it", async () => {
  const store = createStore("kv/1/history.edn kv/1/jepsen.log");
  for (const link of ["latest", "current", "kv/latest"])
    symlinkSync(path.join(store, "kv/1"), path.join(store, link), "junction");
  expect(await find(store)).toBe("kv/1/history.edn");
  expect(await find(store, ["latest", "current", "kv"])).toBe("latest/history.edn");
});
