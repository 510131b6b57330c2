import { describe, expect, it } from "vitest";
import type { ItfValue } from "../../traces/format/itf.ts";
import { eitherType, findAmbiguity, fromPlainJson, toModuleValue, toPlainJson } from "./plainValues.ts";
import type { QuintType } from "./translation.ts";

const INT: QuintType = { kind: "int" };
const STR: QuintType = { kind: "str" };
const set = (element: QuintType): QuintType => ({ kind: "set", element });
const list = (element: QuintType): QuintType => ({ kind: "list", element });
const map = (key: QuintType, value: QuintType): QuintType => ({ kind: "map", key, value });
const MESSAGE: QuintType = {
  kind: "sum",
  variants: {
    Stop: { kind: "tuple", elements: [] },
    Ids: set(INT),
    Queue: list(INT),
    Pay: { kind: "record", fields: { to: set(STR) } },
  },
};
const STOP = { tag: "Stop", value: [] };
const PAY = { tag: "Pay", value: { to: { "#set": ["a"] } } };

const record = (fields: Record<string, QuintType>): QuintType => ({ kind: "record", fields });
const tuple = (...elements: QuintType[]): QuintType => ({ kind: "tuple", elements });
const sum = (variants: Record<string, QuintType>): QuintType => ({ kind: "sum", variants });
const option = (type: QuintType): QuintType => sum({ None: tuple(), Some: type });
const NONE = { tag: "None", value: [] };
const PUT = sum({ Put: record({ value: set(INT) }), Tagged: record({ tag: STR, to: INT }) });
const PUT_ONE = { tag: "Put", value: { value: { "#set": [1] } } };
const TAGGED = { tag: "Tagged", value: { tag: "a", to: 1 } };

type Case = readonly [ItfValue, QuintType, ItfValue];

describe("fromPlainJson", () => {
  it.each<Case>([
    [[[1]], set(list(INT)), { "#set": [[1]] }],
    [[[1]], list(set(INT)), [{ "#set": [1] }]],
    [{ "-1": [2] }, map(INT, set(INT)), { "#map": [[-1, { "#set": [2] }]] }],
    [{ "9007199254740993": 1 }, map(INT, INT), { "#map": [[{ "#bigint": "9007199254740993" }, 1]] }],
    [{ "1": 2 }, map(STR, INT), { "1": 2 }],
    [{ Stop: 1 }, map(MESSAGE, INT), { "#map": [[STOP, 1]] }],
    ["Stop", MESSAGE, STOP],
    [{ tag: "Stop" }, MESSAGE, STOP],
    [{ Ids: [1] }, MESSAGE, { tag: "Ids", value: { "#set": [1] } }],
    [{ tag: "Pay", to: ["a"] }, MESSAGE, PAY],
    [{ tag: "Pay", value: { to: ["a"] } }, MESSAGE, PAY],
    [{ "#added": ["Stop"] }, set(MESSAGE), { "#added": [STOP] }],
    [{ "#at": [[1, "Stop"]] }, map(INT, MESSAGE), { "#at": [[1, STOP]] }],
    [{ "#noneOf": [[1]] }, set(INT), { "#noneOf": [{ "#set": [1] }] }],
    [
      { tag: "Stop", value: [1] },
      record({ tag: STR, value: set(INT) }),
      { tag: "Stop", value: { "#set": [1] } },
    ],
    [{ tag: "Put", value: [1] }, PUT, PUT_ONE],
    [{ tag: "Put", value: { "#set": [1] } }, PUT, PUT_ONE],
    [{ tag: "Put", value: { value: [1] } }, PUT, PUT_ONE],
    [{ Put: { value: [1] } }, PUT, PUT_ONE],
    [{ Tagged: { tag: "a", to: 1 } }, PUT, TAGGED],
    [{ Some: "None" }, option(option(INT)), { tag: "Some", value: NONE }],
    [{ Some: "None" }, option(STR), { tag: "Some", value: "None" }],
    [{ "#map": [["#set", [1]]] }, map(STR, set(INT)), { "#map": [["#set", { "#set": [1] }]] }],
    [{ true: 1 }, map({ kind: "bool" }, INT), { "#map": [[true, 1]] }],
    [{ true: 1 }, map(STR, INT), { true: 1 }],
    [{ "#map": [[[1, "None"], 2]] }, map(tuple(INT, option(INT)), INT), { "#map": [[[1, NONE], 2]] }],
    [{ "#tup": [[], []] }, tuple(set(INT), list(INT)), { "#tup": [{ "#set": [] }, []] }],
    [{}, map(INT, INT), { "#map": [] }],
    [{ "#at": [["1", 2]] }, map(INT, INT), { "#at": [[1, 2]] }],
    [{ "#at": [[0, "None"]] }, list(option(INT)), { "#at": [[0, NONE]] }],
    [{ "#at": [["_2", []]] }, tuple(INT, set(INT)), { "#at": [[2, { "#set": [] }]] }],
    [{ "#at": [["value", "None"]] }, option(option(INT)), { "#at": [["value", NONE]] }],
  ])("converts %j, and leaves the result alone", (plain, type, expected) => {
    expect(fromPlainJson(plain, type)).toEqual(expected);
    expect(fromPlainJson(expected, type)).toEqual(expected);
    expect(findAmbiguity(plain, type)).toBeUndefined();
  });

  it.each<ItfValue>(["Ids", "constructor", 3, {}, { tag: "Stop", extra: 1 }, { Stop: [], Ids: [] }])(
    "does not take %j for a variant",
    (value) => expect(fromPlainJson(value, MESSAGE)).toEqual(value),
  );
});

describe("toPlainJson", () => {
  it.each<Case>([
    [[], map(STR, INT), {}],
    [[], map(INT, INT), { "#map": [] }],
    [[5], map(INT, INT), { "#map": [[1, 5]] }],
    [[5], list(INT), [5]],
    [{ "#set": [[5]] }, set(map(INT, INT)), { "#set": [{ "#map": [[1, 5]] }] }],
    [{ "#map": [[0, []]] }, map(INT, map(STR, INT)), { "#map": [[0, {}]] }],
  ])("gives %j the form of its type", (value, type, expected) => {
    expect(toPlainJson(value, type)).toEqual(expected);
  });
});

const at = (...pairs: readonly (readonly [ItfValue, ItfValue])[]): ItfValue => ({ "#at": pairs });

describe("toModuleValue", () => {
  it.each<Case>([
    [at([0, 5], ["1", 6], [{ "#bigint": "2" }, 7]), list(INT), at([1, 5], [2, 6], [3, 7])],
    [at([-1, 5]), list(INT), at([0, 5])],
    [at([2 ** 31 - 1, 5]), list(INT), at([2 ** 31, 5])],
    [at([0, { "#changed": [[0, 5]] }]), map(INT, list(INT)), at([0, { "#changed": [[1, 5]] }])],
    [at([1, at([0, 5])]), tuple(list(INT), INT), at([1, at([1, 5])])],
    [{ Queue: at([0, 5]) }, MESSAGE, { tag: "Queue", value: at([1, 5]) }],
    [at(["tag", "Queue"], ["value", at([0, 5])]), MESSAGE, at(["tag", "Queue"], ["value", at([1, 5])])],
    [{ "#appended": [at([0, 5])] }, list(map(INT, INT)), { "#appended": [at([0, 5])] }],
  ])("counts the positions in %j from 1", (value, type, expected) => {
    expect(toModuleValue(value, type)).toEqual(expected);
    expect(toModuleValue(fromPlainJson(value, type), type)).toEqual(expected);
  });
});

describe("findAmbiguity", () => {
  it.each<readonly [ItfValue, readonly QuintType[], string]>([
    ["Some", [option(INT)], "without its value"],
    [{ "#noneOf": [{ tag: "Some" }] }, [option(INT)], "without its value"],
    [{ tag: "Tagged", to: 1 }, [PUT], "has a field tag"],
    [
      {
        "#map": [
          ["None", 1],
          [NONE, 2],
        ],
      },
      [map(option(INT), INT)],
      "same key",
    ],
    [at([0, 1], ["0", 2]), [list(INT)], "same key"],
    [[1], [set(INT), list(INT)], "several types"],
    [at([0, 1]), [map(INT, INT), list(INT)], "several types"],
    [at(["value", [1]]), [MESSAGE], "several types"],
  ])("refuses %j, also after its conversion", (value, types, reason) => {
    expect(findAmbiguity(value, eitherType(types))).toContain(reason);
    expect(findAmbiguity(fromPlainJson(value, eitherType(types)), eitherType(types))).toContain(reason);
  });

  it("reads an array of partial elements as a set", () => {
    expect(fromPlainJson([{ "#size": 1 }], set(set(INT)))).toEqual({ "#set": [{ "#size": 1 }] });
  });

  it("accepts a value that can have only one of several types", () => {
    expect(findAmbiguity("None", eitherType([INT, option(INT)]))).toBeUndefined();
    expect(fromPlainJson("None", eitherType([INT, option(INT)]))).toEqual(NONE);
  });
});
