// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { check } from "./index.ts";
import { withTempDir } from "../../check/fixtures/validate.ts";

const specWith = (init: string): string => `module oven {
  var heat: int
  var racks: Set[int]
  action cold = all { heat' = 0, racks' = Set() }
  action add(n: int): bool = all { heat' = heat + n, racks' = racks }
  action init = ${init}
  action step = add(10)
}`;

/** Each run is the list of its values of heat. Returns the verdicts, or the causes of inconclusive ones. */
const checkRuns = (init: string, runs: readonly string[], options: { timeout?: number } = {}) =>
  withTempDir(async (directory) => {
    const spec = path.join(directory, "oven.qnt");
    writeFileSync(spec, specWith(init));
    const files = runs.map((values, index) => {
      const file = path.join(directory, `${index}.itf.json`);
      const states = values.split(" ").map((value) => ({
        heat: { "#bigint": value },
        racks: { "#set": [] },
      }));
      writeFileSync(file, JSON.stringify({ states }));
      return file;
    });
    const { traces } = await check(files, { spec, outDir: directory, ...options });
    return traces.map(({ verdict, cause }) => cause ?? verdict);
  });

test.each<[string, readonly string[], readonly string[]]>([
  [
    "cold.then(add(1)).then(add(1))",
    ["0 1 2", "0 1 2 12", "2 12"],
    ["0 1", "0 7 2 12", "0 1 3 13", "0 1 2 13", "1 2"],
  ],
  ["cold.then(3.reps(i => add(i + 1))).expect(heat == 6)", ["0 1 3 6 16"], ["0 1 6 16"]],
  [
    "{ nondet n = 1.to(3).oneOf()  cold.then(n.reps(_ => add(1))) }",
    ["0 1 11", "0 1 2 3 13"],
    ["0 1 2 3 4", "0 3 13"],
  ],
  [
    "any { cold, cold.then(add(1)), cold.then(add(2)).then(add(2)) }",
    ["0 10", "0 1 11", "0 2 4"],
    ["0 4 14", "0 2 1"],
  ],
])("the states of the links of %s precede the initial state", async (init, conforming, diverging) => {
  expect(await checkRuns(init, [...conforming, ...diverging])).toEqual([
    ...conforming.map(() => "conforms"),
    ...diverging.map(() => "diverges"),
  ]);
});

test.each<[string, string, readonly string[]]>([
  [
    "are too many",
    "cold.then(9.reps(_ => { nondet n = 1.to(10).oneOf()  add(n) }))",
    ["0 1 2 3 4 5 6 7 8 9 19", "9 19"],
  ],
  [
    "depend on the order of a fold",
    "cold.then(add(Set(1, 2).fold(0, (sum, n) => 2 * sum + n)))",
    ["0 4 14", "4 14"],
  ],
  [
    "are unknown, and a link is also an initial state",
    "any { cold, cold.then(add(Set(1, 2).fold(0, (sum, n) => 2 * sum + n))) }",
    ["0 4 14", "0 10"],
  ],
])("only a file without links is decided if the chains %s", async (_, init, runs) => {
  expect(await checkRuns(init, runs, { timeout: 10 })).toEqual(["open-initial-state", "conforms"]);
});
