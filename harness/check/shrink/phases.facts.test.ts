import { expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { factsOf, keepFacts } from "./phases.ts";

const events: readonly TraceEvent[] = [
  {
    seq: 1,
    node: "S1",
    action: "Go",
    args: { i: "S1", j: 2 },
    state: {
      term: {
        "#at": [
          ["S1", 1],
          ["S2", 2],
        ],
      },
    },
  },
  { seq: 2, state: { log: [1] } },
];

test("keeping all facts reproduces the events", () => {
  expect(factsOf(events)).toHaveLength(6);
  expect(keepFacts(events, factsOf(events))).toEqual(events);
});

test("removing a fact keeps the others, except that arguments are removed with their action", () => {
  const facts = factsOf(events);
  expect(
    keepFacts(
      events,
      facts.filter(({ field }) => field !== "action"),
    )[0],
  ).toEqual({
    seq: 1,
    node: "S1",
    state: events[0]?.state,
  });
  const secondEntryOnly = facts.filter(({ field, point }) => field !== "state" || point === 1);
  expect(keepFacts(events, secondEntryOnly)[0]?.state).toEqual({ term: { "#at": [["S2", 2]] } });
  const actionsOnly = facts.filter(({ field }) => field === "action");
  expect(keepFacts(events, actionsOnly)).toEqual([{ seq: 1, node: "S1", action: "Go" }, { seq: 2 }]);
});

test("the state before an event has facts too", () => {
  const asserting: readonly TraceEvent[] = [{ seq: 1, before: { open: true, log: [] } }];
  const facts = factsOf(asserting);
  expect(keepFacts(asserting, facts)).toEqual(asserting);
  expect(keepFacts(asserting, facts.slice(1))).toEqual([{ seq: 1, before: { log: [] } }]);
});
