import { expect, test } from "vitest";
import type { LogEvent } from "./logEvent.ts";
import { buildTrace } from "./logRuns.ts";
import { toTraceEvent } from "./toTraceEvent.ts";

test.for<LogEvent["where"]>([
  {},
  { P: {} },
  { P: { a: [1, "x"], b: { c: true } }, Q: { a: 0.5 } },
  { P: { a: 2n ** 64n, b: new Set([1]), c: undefined }, Q: undefined },
  { P: { "#set": [] } },
  { P: { a: null } },
])("the predicates %o are converted as in a whole trace", (where) => {
  const event = { action: "A", where };
  const run = { name: undefined, constants: {}, entries: [{ location: { line: 1 }, event }] };
  const traces = buildTrace(run, { file: "", spec: "Spec", ids: new Set() });
  expect(toTraceEvent(event, 1)).toEqual(traces.ok ? traces.value[0]?.events[0]?.event : undefined);
});
