import { writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../fixtures/temporaryDirectory.ts";
import { FILE_ENCODINGS } from "../../fixtures/fileEncodings.ts";
import { convertItf, parseItfText, readItf, type ItfSpec } from "./fromItf.ts";
import { isItfFile, isItfStart } from "../../files/fileStart.ts";

const directory = directoryForSuite();

const SPEC: ItfSpec = {
  name: "Purse",
  variables: new Set(["owner", "purse", "bank_total"]),
  constants: new Set(["People"]),
  actions: new Map([
    [
      "mint",
      [
        { name: "to", passedSymbols: ["p"] },
        { name: "amount", passedSymbols: ["n"] },
      ],
    ],
    ["Close", []],
  ]),
};
const convertStates = (...states: readonly object[]) => convertItf({ states }, SPEC);
const some = (value: unknown) => ({ tag: "Some", value });
const none = { tag: "None", value: { "#tup": [] } };
const stateWithAction = (action: string, picks: object = {}) => ({
  owner: "eve",
  "mbt::actionTaken": action,
  "mbt::nondetPicks": picks,
});

describe("the ITF format of Apalache and Quint", () => {
  it.each([
    ["with a plain name", { owner: "eve" }, { owner: "eve" }],
    ["with a module-qualified name", { "test::bank::purse": 1 }, { purse: 1 }],
    ["of a spec that Quint generated", { "bank::total": 1 }, { bank_total: 1 }],
    ["in a map", { "#meta": {}, "#map": [["bank::purse", 1]] }, { purse: 1 }],
    ["that is not in the spec, leaving it for validation to reject", { "bank::purs": 1 }, { purs: 1 }],
    [
      "and drops the variables that tools add",
      { owner: "eve", __InLoop: true, "x >= 0": true, action_taken: "init" },
      { owner: "eve" },
    ],
  ])("converts a variable %s", (_, state, expected) => {
    expect(convertStates(state).events).toEqual([{ action: "Init", state: expected }]);
  });

  it.each([
    ["of the spec", stateWithAction("mint"), { action: "mint" }],
    ["with a module-qualified name", stateWithAction("bank::mint"), { action: "mint" }],
    ["whose name differs in case", stateWithAction("close"), { action: "Close" }],
    [
      "that is not in the spec, leaving it for validation to reject",
      stateWithAction("bank::steal"),
      { action: "steal" },
    ],
    ["that is the whole next-state relation", stateWithAction("step"), {}],
    [
      "with picks for all parameters",
      stateWithAction("mint", { to: some("eve"), amount: some(1), from: none }),
      { action: "mint", args: { to: "eve", amount: 1 } },
    ],
    [
      "with picks that do not match its parameters",
      stateWithAction("mint", { who: some("eve"), amount: some(1) }),
      { action: "mint" },
    ],
    ["with a pick that is None", stateWithAction("mint", { to: none, amount: some(1) }), { action: "mint" }],
  ])("converts an action %s", (_, state, expected) => {
    expect(convertStates({}, state).events[1]).toEqual({ ...expected, state: { owner: "eve" } });
  });

  const generatedSpec: ItfSpec = {
    name: "town",
    variables: new Set(["town_bank_purse", "town_clock"]),
    constants: new Set(),
    actions: new Map([
      [
        "town_bank_pay",
        [
          { name: "town_bank_from_61", passedSymbols: ["town_who"] },
          { name: "town_bank_sum_61", passedSymbols: ["town_n"] },
          { name: "town_bank_fee_61", passedSymbols: null },
        ],
      ],
      ["town_bank_lose", []],
      ["town__tick", []],
    ]),
  };

  it.each([
    [
      "bank::pay",
      { "town::who": some("eve"), n: some(2), fee: some(1) },
      { action: "town_bank_pay", args: { town_bank_from_61: "eve", town_bank_sum_61: 2 } },
      ["pay.fee"],
    ],
    ["town::bank::pay", { who: some("eve"), n: none }, { args: { town_bank_from_61: "eve" } }, []],
    ["lose", { part: some(1) }, { action: "town_bank_lose" }, ["lose.part"]],
    ["town::tick", {}, { action: "town__tick" }, []],
    ["q_step", { who: some("eve") }, {}, ["q_step.who"]],
  ])("maps names to those of a spec that Quint generated: %s", (action, picks, expected, unused) => {
    const state = { "bank::purse": 1, clock: 2, "mbt::actionTaken": action, "mbt::nondetPicks": picks };
    const result = convertItf({ states: [{}, state] }, generatedSpec);
    expect(result.events[1]).toMatchObject({ ...expected, state: { town_bank_purse: 1, town_clock: 2 } });
    expect(result.unused).toEqual(unused);
  });

  const linkSpec: ItfSpec = {
    name: "Link",
    variables: new Set(["msgs", "replies", "node_2"]),
    constants: new Set(),
    actions: new Map(
      ["lose", "send", "Requests!Lose", "Replies!Send", "Link_Bank_send"].map((name) => [name, []]),
    ),
    instances: new Map([
      ["Requests", new Set(["msgs"])],
      ["Replies", new Set(["replies"])],
    ]),
  };

  it.each([
    ["link::Requests::msgs", "msgs", "Requests::lose", "Requests!Lose"],
    ["link::Replies::msgs", "Replies::msgs", "Replies::lose", "Replies::lose"],
    ["node_1", "node_1", "Replies::send", "Replies!Send"],
    ["link::msgs", "msgs", "Bank::send", "Link_Bank_send"],
  ])("never takes the name of another instance: %s", (variable, specVariable, label, action) => {
    const states = [{}, { [variable]: 1, "mbt::actionTaken": label }];
    expect(convertItf({ states }, linkSpec).events[1]).toEqual({ action, state: { [specVariable]: 1 } });
  });

  it("refuses the actions of two instances that map to one action", () => {
    expect(() =>
      convertStates({}, stateWithAction("A::mint"), stateWithAction("mint"), stateWithAction("B::mint")),
    ).toThrow("the actions A::mint and B::mint both map to mint");
  });

  it("takes the constants from the first state, and repeats the state at which a loop starts", () => {
    const states = [{ People: { "#set": [] }, owner: "eve" }, { owner: "bob" }, { owner: "eva" }];
    const { constants, events } = convertItf({ params: ["People"], states, loop: { "#bigint": "1" } }, SPEC);
    expect(constants).toEqual({ People: { "#set": [] } });
    expect(events.map(({ state }) => state?.["owner"])).toEqual(["eve", "bob", "eva", "bob"]);
    expect(convertItf({ states, loop: null }, SPEC).events).toHaveLength(3);
  });

  it.each([
    [{}, "a list of states, found nothing"],
    [[{}, {}], "a list of 2 values"],
    [{ states: [{ purse: [null] }] }, "state 0, purse: null is not a value"],
    [{ states: [{ purse: 1.5 }] }, "state 0, purse: 1.5 is not a value"],
    [{ states: [{ purse: { "#unserializable": "Int" } }] }, 'could not serialize "Int"'],
    [{ states: [{ People: 1 }, { People: 2 }] }, "state 1: the constant People changes from 1 to 2"],
    [{ states: [] }, "a list of states, found []"],
    [{ states: [1] }, "state 0: expected an object, found 1"],
    [{ states: [{ "#map": [1] }] }, "the name of a variable, found 1"],
    [{ states: [{ "a::purse": 1, "b::purse": 2 }] }, "several variables that map to purse in the spec"],
    [{ states: [{ "a::purse": 1 }, { "b::purse": 2 }] }, "a::purse and b::purse both map to purse"],
    [{ states: [{ purse: 1 }], loop: 1 }, "from 0 to 0, found 1"],
  ])("rejects %j", async (document, message) => {
    const file = path.join(directory, "run.itf.json");
    writeFileSync(file, JSON.stringify(document));
    const result = await readItf(file, SPEC);
    expect(result).toMatchObject({
      ok: false,
      problems: [{ code: "TRC026", message: expect.stringContaining(message) as unknown }],
    });
    expect(JSON.stringify(result)).not.toContain("fromLog");
  });

  it("is detected by the file name or the start of the content", () => {
    expect(isItfFile("runs/a.itf.json")).toBe(true);
    expect(isItfStart('{\n "#meta": { "format": "ITF" }')).toBe(true);
    expect(isItfStart('{"level":30,"msg":"the format is ITF"}')).toBe(false);
  });
});

describe("an ITF value", () => {
  const spec: ItfSpec = {
    ...SPEC,
    modelValues: new Map([["ModelValue_c1", "c1"]]),
    functionVariants: { mayBeVariant: () => true, mayBeRecord: () => true },
  };
  const convert = (purse: unknown, type?: string): unknown =>
    convertItf([{ "#meta": { varTypes: { purse: type } }, states: [{ purse }] }], spec).events[0]?.state?.[
      "purse"
    ];
  const variant = (value: unknown) => ({ "#map": [["Some", value]] });

  it.each<readonly [string, unknown, unknown]>([
    ["Seq(Str)", ["ModelValue_c1", "ModelValue_c9"], ["c1", "ModelValue_c9"]],
    ["Set(None(UNIT) | Some(Str))", { "#set": [some("ModelValue_c1")] }, { "#set": [variant("c1")] }],
    ["{ tag: Str, value: Some(Int) }", some(some(1)), some(variant(1))],
    ["Some([tag: Str, value: Int])", some(some(1)), variant(some(1))],
    [
      "<<{ tag: Str, value: Int }, Some(Int)>>",
      { "#tup": [some(1), some(1)] },
      { "#tup": [some(1), variant(1)] },
    ],
    [
      "(Some(Int) -> Seq(Some(Int)))",
      { "#map": [[some(1), [some(2)]]] },
      { "#map": [[variant(1), [variant(2)]]] },
    ],
  ])("is converted according to the type %s", (type, value, expected) => {
    expect(convert(value, type)).toEqual(expected);
  });

  it("is refused if it is ambiguous", () => {
    expect(() => convert(some(1))).toThrow("both a variant and a record");
    expect(() => parseItfText('{"a":1,"a":2}')).toThrow('the field "a" twice');
  });

  it("keeps every 64-bit integer", async () => {
    await fc.assert(
      fc.property(fc.bigInt({ min: 2n ** 32n, max: 2n ** 64n }), (integer) => {
        const [positive, negative] = [{ "#bigint": `${integer}` }, { "#bigint": `-${integer}` }];
        const text = `[${integer}, -${integer}, "${integer}", ${JSON.stringify(positive)}]`;
        expect(convert(parseItfText(text))).toEqual([positive, negative, `${integer}`, positive]);
      }),
    );
  });
});

describe("an ITF file", () => {
  it.each(FILE_ENCODINGS)("saved with %s is read like plain UTF-8", async (_encoding, encode) => {
    const states = [{ owner: "é" }, { owner: "bob", purse: { "#bigint": "2" } }];
    const text = `${JSON.stringify({ vars: ["owner", "purse"], states }, null, 2)}\n`;
    const file = path.join(directory, "saved.itf.json");
    writeFileSync(file, encode(text));
    expect(await readItf(file, SPEC)).toMatchObject({
      ok: true,
      value: { events: [{ event: { state: { owner: "é" } } }, { event: { state: states[1] } }] },
    });
  });
});
