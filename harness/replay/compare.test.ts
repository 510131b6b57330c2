import { expect, it } from "vitest";
import { fn, int, model, record, seq, set, string, type TlaValue } from "../spec/values/value.ts";
import { isSameAction, matchesState, projectionDifferences, withUnreportedKeys } from "./compare.ts";
import { createDriverContext } from "./driverFile/driverContext.ts";

const spec = { variables: ["f", "queue"], modelValues: new Set(["n1", "n2"]), actions: [] };
const { parseState } = createDriverContext("driver", spec);

const state = new Map<string, TlaValue>([
  [
    "f",
    fn([
      [{ kind: "model", name: "n1" }, int(1)],
      [{ kind: "model", name: "n2" }, int(2)],
    ]),
  ],
  ["queue", seq([string("a"), record([["id", int(7)]])])],
]);

it("compares only the keys that the implementation reports", () => {
  const partialState = (name: string, key: unknown, value: unknown) =>
    parseState({ [name]: { "#at": [[key, value]] } });
  expect(matchesState(state, partialState("f", "n2", 2))).toBe(true);
  expect(matchesState(state, partialState("queue", 2, { id: 7 }))).toBe(true);
  const differences = (actual: ReturnType<typeof partialState>): readonly string[] =>
    projectionDifferences(state, actual).map(({ path, expected, logged }) => `${path} ${expected} ${logged}`);
  expect(differences(partialState("f", "n2", 3))).toEqual(["f[n2] 2 3"]);
  expect(differences(partialState("f", "n3", 3))).toHaveLength(1);
  expect(differences(parseState({ f: { "#map": [["n2", 2]] } }))).toEqual(["f[n1] 1 absent"]);
});

it("completes a partial value with the spec's other keys, but not a whole value that lacks them", () => {
  const complete = (f: object) => withUnreportedKeys(parseState({ f }), state);
  expect(complete({ "#at": [["n2", 3]] })).toEqual(
    parseState({ f: { "#map": Object.entries({ n1: 1, n2: 3 }) } }),
  );
  expect(complete({ "#map": [["n2", 3]] })).toEqual(parseState({ f: { "#map": [["n2", 3]] } }));
});

const [NAME, TEXT] = [model("n1"), string("n1")];

const differingPaths = (value: TlaValue, actual: unknown): readonly string[] =>
  projectionDifferences(new Map([["f", value]]), parseState({ f: actual })).map(({ path }) => path);

it("matches a name with a model value or a string, whichever the spec has", () => {
  expect(differingPaths(seq([NAME, TEXT]), ["n1", "n1"])).toEqual([]);
  expect(differingPaths(set([TEXT, string("z"), model("n2")]), new Set(["n2", "z", "n1"]))).toEqual([]);
  const stringKeyed = record([
    ["n1", TEXT],
    ["z", int(1)],
  ]);
  const map = (z: number) => new Map(Object.entries({ n1: "n1", z }));
  expect(differingPaths(stringKeyed, map(1))).toEqual([]);
  expect(differingPaths(stringKeyed, map(2))).toEqual(["f.z"]);
  expect(differingPaths(stringKeyed, { "#at": [["n1", "n1"]] })).toEqual([]);
  expect(differingPaths(stringKeyed, { "#at": [["n1", "n2"]] })).toHaveLength(1);
  expect(isSameAction({ action: "A", args: { a: TEXT } }, { action: "A", args: { a: NAME } })).toBe(true);
});

it("does not match one name with both a model value and a string, or a number with a string", () => {
  expect(differingPaths(set([NAME, TEXT]), new Set(["n1"]))).toEqual(["f"]);
  const both = fn([
    [NAME, int(1)],
    [TEXT, int(1)],
  ]);
  expect(differingPaths(both, new Map([["n1", 1]]))).toHaveLength(1);
  expect(differingPaths(string("4294967296"), 2 ** 32)).toEqual(["f"]);
});
