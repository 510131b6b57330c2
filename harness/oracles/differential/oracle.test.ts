import { expect, test } from "vitest";
import type { Property } from "./fixtures/generateSpec.ts";
import { computeEveryOrder, computeVerdict, type Event, type Settings } from "./fixtures/oracle.ts";
import type { Edge, StateGraph } from "./fixtures/stateGraph.ts";
import { EMPTY_EVENT } from "./fixtures/walks.ts";

/** A counter from 0 to 3. An action property forbids `Drop`. */
const graph: StateGraph = {
  states: [0, 1, 2, 3].map((x) => ({ x, Low: x < 2, High: x >= 2, NotOne: x !== 1 })),
  initial: [0],
  edges: [0, 1, 2, 3].map((x): Edge[] => [
    ...(x < 3 ? [{ action: "Up", args: {}, to: x + 1, satisfiesActionProperties: true }] : []),
    ...(x > 0 ? [{ action: "Down", args: {}, to: x - 1, satisfiesActionProperties: true }] : []),
    { action: "Drop", args: {}, to: 0, satisfiesActionProperties: false },
    { action: "Get", args: { n: x }, to: x, satisfiesActionProperties: true },
  ]),
};

const step = (action: string, overrides: Partial<Event> = {}): Event => ({
  ...EMPTY_EVENT,
  actions: [action],
  ...overrides,
});
const [up, down] = [step("Up"), step("Down")];
const get = (n: number): Event => step("Get", { args: { n } });
const indeterminate = (action: string): Event => step(action, { isIndeterminate: true });

interface Options extends Partial<Settings> {
  readonly property?: Property;
  readonly isConcurrent?: boolean;
}

const composeTwice = { compose: { Twice: [{ action: "Up" }, { action: "Up" }] }, isConcurrent: true };
const composeRepeated = { compose: { Some: [{ action: "Up", times: [0, 2] as const }] } };
const stableProperty = { property: { kind: "[](P => []Q)", p: "High", q: "High" } } as const;
const disjunctiveProperty = { property: { kind: "[]P \\/ []Q", p: "Low", q: "NotOne" } } as const;

test.each<[string, readonly Event[], Options, "conforms" | number]>([
  ["a disabled action", [up, down, down], {}, 2],
  ["concurrent events", [get(1), down, up], { isConcurrent: true }, "conforms"],
  ["the longest matching interleaving", [get(3), down, up], { isConcurrent: true }, 2],
  ["a logged pre-state", [up, step("Up", { before: [{ name: "x", value: 2 }] })], {}, 1],
  ["stuttering", [up, { ...EMPTY_EVENT, state: [{ name: "x", value: 1 }] }], {}, "conforms"],
  [
    "an indeterminate operation that took effect",
    [get(1), indeterminate("Up")],
    { isConcurrent: true },
    "conforms",
  ],
  [
    "an indeterminate operation that did not take effect",
    [get(0), indeterminate("Down")],
    { isConcurrent: true },
    "conforms",
  ],
  ["a composed operation that took full effect", [get(2), indeterminate("Twice")], composeTwice, "conforms"],
  ["a composed operation that took partial effect", [get(1), indeterminate("Twice")], composeTwice, 0],
  ["zero repetitions", [step("Some"), get(0)], composeRepeated, "conforms"],
  ["too many repetitions", [step("Some"), get(3)], composeRepeated, 1],
  ["silent steps", [get(3)], { silent: ["Up"] }, "conforms"],
  ["the bound on silent steps", [get(1), get(3)], { silent: ["Up"], maxSilent: 1 }, 1],
  ["an action property", [up, step("Drop")], {}, 1],
  [
    "an invariant violated by a silent step",
    [get(2)],
    { silent: ["Up"], property: { kind: "invariant", p: "NotOne" } },
    0,
  ],
  ["[](P => []Q)", [up, down, up, up, down], stableProperty, 4],
  ["[]P \\/ []Q", [up, down, up, up], disjunctiveProperty, 3],
  ["P => []Q", [up, up], { property: { kind: "P => []Q", p: "Low", q: "Low" } }, 1],
  [
    "P => []Q when P is initially false",
    [up, up],
    { property: { kind: "P => []Q", p: "High", q: "Low" } },
    "conforms",
  ],
])(
  "the oracle computes the verdict for %s",
  (_, events, { property, isConcurrent = false, ...settings }, expected) => {
    const model = {
      graph,
      properties: property ? [property] : [],
      settings: { silent: [], compose: {}, ...settings },
    };
    const predecessors = events.map((_event, index) => (isConcurrent || index === 0 ? [] : [index - 1]));
    const { verdict, matched } = computeVerdict(model, events, predecessors);
    expect(verdict === "conforms" ? verdict : matched).toBe(expected);
  },
);

test.each<[string, readonly Event[], readonly (readonly number[])[], string]>([
  ["commuting events", [up, up, get(2)], [[], [], [0, 1]], "conforms"],
  ["an event that only one order enables", [up, down], [[], []], "diverges"],
  ["the same events in a known order", [up, down], [[], [0]], "conforms"],
  ["an event that only one state enables", [EMPTY_EVENT, down], [[], [0]], "open-state"],
])("the oracle tries every order of %s", (_, events, predecessors, expected) => {
  const model = { graph, properties: [], settings: { silent: [], compose: {} } };
  expect(computeEveryOrder(model, events, predecessors)).toBe(expected);
});
