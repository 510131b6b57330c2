import { describe, expect, test } from "vitest";
import { decodeTrace } from "../format/decode.ts";
import { mergeTraces } from "./merge.ts";

const GAP = { gap: "lines were lost" };

/**
 * Merges logs whose events are named by their actions. Lists the certain events, and those that a lost event may
 * precede, in alphabetical order.
 */
const classify = async (
  logs: readonly (readonly object[])[],
  skew?: number,
  names = ["a.ndjson", "b.ndjson"],
) => {
  const traces = await Promise.all(
    logs.map(async (lines, index) => {
      const header = { format: "tla-trace", version: 1, spec: "Spec" };
      const text = [header, ...lines.map((line, position) => ({ seq: position + 1, ...line }))]
        .map((line) => `${JSON.stringify(line)}\n`)
        .join("");
      const trace = await decodeTrace(names[index] ?? "", text);
      if (!trace.ok) throw new Error(JSON.stringify(trace.problems));
      return trace.value;
    }),
  );
  const run = mergeTraces(traces, skew, []);
  if (!run.ok) throw new Error(JSON.stringify(run.problems));
  const actionsWhere = (isCertain: boolean): string =>
    run.value.events
      .filter(({ missingPredecessor }) => (missingPredecessor === undefined) === isCertain)
      .map(({ event }) => event.action)
      .sort()
      .join("");
  return `${actionsWhere(true)}/${actionsWhere(false)}`;
};

const step = (action: string, fields: object = {}) => ({ action, ...fields });
const twoLines = (action: string, began: number, ended: number) => [
  step(action, { id: action, began }),
  step(action, { id: action, began, ended }),
];

describe("an event is certain only if it happens before every lost event", () => {
  test.for<readonly [name: string, logs: readonly (readonly object[])[], expected: string, skew?: number]>([
    ["one log", [[step("A"), GAP, step("B")]], "A/"],
    ["unrelated logs", [[step("A"), GAP], [step("B")]], "A/B"],
    [
      "a gap in each log",
      [
        [step("A"), GAP],
        [step("B"), GAP],
      ],
      "/",
    ],
    ["a gap at the start", [[GAP, step("A")], [step("B")]], "/"],
    [
      "a message",
      [
        [step("A", { received: "m" }), GAP],
        [step("B", { sent: ["m"] }), step("C")],
      ],
      "AB/C",
    ],
    [
      "times without a skew",
      [
        [step("A", { at: 9 }), GAP],
        [step("B", { at: 1 }), step("C", { at: 20 })],
      ],
      "A/BC",
    ],
    [
      "times with a skew",
      [
        [step("A", { at: 9 }), GAP],
        [step("B", { at: 1 }), step("C", { at: 8 }), step("D", { at: 11 })],
      ],
      "AB/CD",
      2,
    ],
    ["a late line before the gap", [[step("A"), step("B"), step("C", { late: 1 }), GAP]], "/ABC"],
    ["a late line after the gap", [[step("A"), GAP, step("B", { late: 1 })]], "/A"],
    ["operations of one line", [[step("A", { began: 1, ended: 2 }), GAP]], "/A"],
    ["an operation after the gap", [[step("A", { at: 5 }), GAP, step("B", { began: 1, ended: 9 })]], "/A"],
    ["operations of two lines", [[...twoLines("A", 1, 2), GAP], twoLines("B", 4, 9)], "A/B", 5],
    [
      "another node after the gap",
      [[step("A", { node: "a", at: 5 }), GAP, step("B", { node: "b", at: 1 })]],
      "/A",
      0,
    ],
    ["no node after the gap", [[step("A", { node: "a", at: 5 }), GAP, step("B", { at: 1 })]], "A/", 0],
  ])("%s", async ([, logs, expected, skew]) => {
    // Without a certain event, it does not matter which of the others are read.
    const normalize = (text: string): string => (expected === "/" ? text.replace(/\/.*/u, "/") : text);
    expect(normalize(await classify(logs, skew))).toBe(expected);
    expect(normalize(await classify(logs.toReversed(), skew))).toBe(expected);
  });
});

test("the other files of a restarted program show what a gap may hide", async () => {
  const operation = step("A", { began: 1, ended: 2 });
  const names = ["a.ndjson.1", "a.ndjson"];
  expect(await classify([[operation], [GAP]], undefined, names)).toBe("/A");
  expect(await classify([[step("B", { at: 5 }), GAP], [operation]], undefined, names)).toBe("/B");
});

describe.for([
  { order: "timestamps", skew: 0, at: (node: string, at: number) => ({ node, at }) },
  {
    order: "vector clocks",
    skew: undefined,
    at: (node: string, at: number) => ({ node, clock: { [node]: at } }),
  },
])("with $order, the node after a gap counts in whichever incarnation it is named", ({ skew, at }) => {
  const [before, init] = [step("A", at("a", 1)), step("Init")];
  test.for([
    ["the gap ends the first", (after: object) => [[before, GAP], [after]]],
    ["the gap starts the second", (after: object) => [[before], [GAP, after]]],
    ["the gap follows a restart", (after: object) => [[before], [init, GAP, after]]],
    [
      "a later one has a gap too",
      (after: object) => [
        [before, GAP],
        [init, GAP, after],
      ],
    ],
    ["the first event has no node", (after: object) => [[step("N"), before, GAP], [after]]],
  ] as const)("%s", async ([, logsOf]) => {
    const classifyWith = (node: string) =>
      classify(logsOf(step("B", at(node, 2))), skew, ["a.ndjson.1", "a.ndjson"]);
    expect(await classifyWith("a")).toMatch(/^AN?\/$/u);
    expect(await classifyWith("b")).toMatch(/^\/AN?$/u);
  });
});
