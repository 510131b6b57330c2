import { expect, test } from "vitest";
import { toTraceEdit } from "./changes.ts";
import type { EventChange } from "./protocol.ts";

const [a, b, c] = ["A", "B", "C"].map((action, index) => ({ seq: index + 1, action }));
const events = [a, b, c].flatMap((event) => (event ? { line: event.seq, event } : []));
const step = { action: "S", args: {}, after: { variables: {}, history: [] } };

test.for<[string, readonly EventChange[], number, readonly unknown[], boolean?]>([
  ["nothing", [], 0, []],
  ["a step", [{ position: 1, steps: [step] }], 1, [a, step]],
  [
    "an event at the end",
    [{ position: 3, inserted: '{"seq":1,"action":"X"}' }],
    3,
    [a, b, c, { action: "X" }],
  ],
  [
    "several events",
    [
      { position: 2, steps: [step], edited: '{"seq":1,"action":"X"}' },
      { position: 0, isSkipped: true, edited: "{" },
    ],
    3,
    [b, step, { seq: 3, action: "X" }],
  ],
  [
    "the end",
    [
      { position: 1, steps: [step], dropsRest: true },
      { position: 2, steps: [step] },
    ],
    1,
    [a, step],
    true,
  ],
])("changes %s", ([, changes, position, prefix, dropsRest = false]) => {
  expect(toTraceEdit({ number: 4, events }, changes)).toEqual({
    ok: true,
    value: { at: { trace: 4, position }, prefix, dropsRest },
  });
});

test.each(["", "[]", "null", '{"gap":"lost"}', '{"action":"A","after":"x"}', '{"action":"A","action":"B"}'])(
  "rejects the text %j, and names its event",
  (edited) => {
    const result = toTraceEdit({ number: 0, events }, [{ position: 1, edited }]);
    expect(result.ok || result.problems[0]?.message).toMatch(/^event 2: /);
  },
);
