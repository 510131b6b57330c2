import { describe, expect, test } from "vitest";
import { eventErrors, headerErrors, isTraceEvent } from "./validateLine.ts";

const tuple = (...items: readonly unknown[]) => ({ "#tup": items });
const eventWithKeys = (...keys: readonly unknown[]) => ({
  seq: 1,
  state: { x: { "#at": keys.map((key) => [key, 0]) } },
});

// The common kinds of keys are compared by a fingerprint first, and fingerprints may collide.
describe("keys of a function", () => {
  test.each([
    ["strings", ["S1", "S2"]],
    ["tuples", [tuple("S1", "S2"), tuple("S2", "S1")]],
    ["tuples with the same fingerprint", [tuple("a,b"), tuple("a", "b")]],
    ["a string and a tuple with the same fingerprint", ["a,b", tuple("a", "b")]],
    ["the empty string and the empty tuple", ["", tuple()]],
    ["a number and its decimal string", [1, "1"]],
  ])("are accepted if distinct: %s", (_, keys) => {
    expect(isTraceEvent(eventWithKeys(...keys))).toBe(true);
    expect(eventErrors(eventWithKeys(...keys))).toEqual([]);
  });

  test.each([
    ["strings", ["S1", "S2", "S1"]],
    ["tuples", [tuple("S1", "S2"), tuple("S1", "S2")]],
    ["a tuple and a sequence", [tuple("S1", "S2"), ["S1", "S2"]]],
    ["the empty tuple and the empty sequence", [tuple(), []]],
    ["tuples of the same number", [tuple(1), tuple({ "#bigint": "1" })]],
    ["one duplicate among several keys", ["S1", "S2", 7, tuple("S1"), { "#bigint": "7" }]],
  ])("are rejected if two are equal: %s", (_, keys) => {
    expect(isTraceEvent(eventWithKeys(...keys))).toBe(false);
    expect(eventErrors(eventWithKeys(...keys))).not.toEqual([]);
  });
});

const eventWith = (value: unknown) => ({ seq: 1, state: { x: value } });

test.each([
  [
    { action: "", foo: 1 },
    [
      "TRC024 foo: unknown field, found 1",
      "TRC051 seq: expected a value, found nothing",
      'TRC026 action: expected a non-empty string, found ""',
    ],
  ],
  [
    { seq: 0, action: "A", node: null, sent: [1.5] },
    [
      "TRC026 seq: expected an integer >= 1 and <= 2147483647, found 0",
      "TRC028 node: expected string, found null",
      "TRC031 sent[0]: expected string, found 1.5",
    ],
  ],
  [
    { seq: 1, action: "A", clock: { "#a": 1, b: "" }, args: { "#b": 1 }, state: [] },
    [
      'TRC032 args["#b"]: expected a name, found "#b"',
      "TRC026 state: expected object, found []",
      'TRC024 clock["#a"]: unknown field, found 1',
      'TRC026 clock.b: expected number, found ""',
    ],
  ],
  [{ seq: 1, args: {} }, ["TRC034 args: expected an action, found none"]],
  [{ seq: 1, state: {} }, ["TRC029 expected an action or the state of a variable, found neither"]],
  [eventWith([null, 0.5, 2 ** 31]), ["TRC028 state.x[0]: expected a TLA+ value, found null"]],
  [
    eventWith({ "a b": { "#odd": 1 } }),
    ['TRC032 state.x["a b"]: expected #bigint, #tup, #set, #map or keys without #, found "#odd"'],
  ],
  [
    eventWith({ "#noneOf": [{ "#at": [[1, 2]] }], a: 1 }),
    [
      'TRC032 state.x: expected no keys other than #noneOf, found ["a"]',
      'TRC032 state.x["#noneOf"][0]: expected a complete value (#at is not allowed here), found {"#at":[[1,2]]}',
    ],
  ],
  [
    eventWith({ "#added": [], "#changed": [[1]] }),
    [
      'TRC032 state.x: expected no keys other than #added, found ["#changed"]',
      'TRC032 state.x["#changed"][0]: expected a [key, value] pair, found [1]',
    ],
  ],
  [
    eventWith([{ "#added": [1] }]),
    [
      'TRC032 state.x[0]: expected a value (a change is allowed only for a variable in state, or for an entry of its #at), found {"#added":[1]}',
    ],
  ],
  [eventWith({ "#map": 1 }), ['TRC032 state.x["#map"]: expected an array of [key, value] pairs, found 1']],
  [eventWith({ "#tup": 1 }), ['TRC032 state.x["#tup"]: expected an array, found 1']],
  [
    eventWith({ "#bigint": "01" }),
    ['TRC032 state.x["#bigint"]: expected decimal digits in a string, found "01"'],
  ],
])("reports the code and path of every error in %j", (event, errors) => {
  expect(eventErrors(event).map(({ code, text }) => `${code} ${text}`)).toEqual(errors);
});

test("reports errors in the nested fields of a header", () => {
  const producer = { name: "a", seed: [], details: { a: null } };
  const header = {
    format: "tla-trace",
    version: 1,
    producer,
    expect: { verdict: "x", line: 1, seq: 1, mistake: "m" },
  };
  expect(headerErrors(header).map(({ code, text }) => `${code} ${text}`)).toEqual([
    "TRC025 spec: expected a value, found nothing",
    "TRC026 producer.seed: expected number | string, found []",
    "TRC028 producer.details.a: expected string | number | boolean, found null",
    'TRC026 expect.verdict: expected "diverges", found "x"',
  ]);
});
