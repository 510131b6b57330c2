import { expect, test } from "vitest";
import { decodeTrace } from "../../../traces/format/decode.ts";
import { type DeclaredSpec, NO_DECLARATIONS } from "../../spec/load/declarations.ts";
import { startAtCompleteState } from "./midRunStart.ts";

const spec = {
  model: { variables: [{ name: "x" }, { name: "y" }] },
  modelValues: new Set<string>(),
  declarations: NO_DECLARATIONS,
} as unknown as DeclaredSpec;

const startMidRun = async (...lines: readonly object[]) => {
  const header = {
    format: "tla-trace",
    version: 1,
    spec: "Any",
    producer: { name: "tla-conformance/record" },
  };
  const text = [header, ...lines].map((line) => `${JSON.stringify(line)}\n`).join("");
  const trace = await decodeTrace("a.ndjson", text);
  if (!trace.ok) throw new Error(JSON.stringify(trace));
  return startAtCompleteState(trace.value, spec);
};

const gap = { seq: 1, gap: "rotated" };

test("a log that starts with a gap is validated from the first complete state to the next gap", async () => {
  const partialStateEvent = { seq: 2, action: "A", state: { x: 1 } };
  const completeStateEvent = { seq: 3, action: "A", state: { x: 1, y: 2 } };
  const result = await startMidRun(
    gap,
    partialStateEvent,
    completeStateEvent,
    { seq: 4, action: "B" },
    { seq: 6, action: "C" },
  );
  expect(result?.midRunStart).toMatchObject({ line: 4, gap: { line: 2, skipped: 2 } });
  expect(result?.trace.events.map(({ line }) => line)).toEqual([5]);
  expect(result?.trace.gap?.line).toBe(6);
});

test("there is no mid-run start without a complete state, or if an event precedes the gap", async () => {
  const completeStateEvent = { seq: 2, state: { x: 1, y: 2 } };
  expect(await startMidRun(gap, { seq: 2, state: { x: 1 } })).toBeUndefined();
  expect(
    await startMidRun({ seq: 1, action: "A" }, { seq: 2, gap: "full" }, { ...completeStateEvent, seq: 3 }),
  ).toBeUndefined();
});

test("there is no mid-run start in a recorded history, whose invocations and responses would count as separate steps", async () => {
  const invocation = { action: "A", id: "call 3", began: 1 };
  const completeStateEvent = { seq: 2, state: { x: 1, y: 2 } };
  expect(
    await startMidRun(
      gap,
      completeStateEvent,
      { seq: 3, ...invocation },
      { seq: 4, ...invocation, ended: 2 },
    ),
  ).toBeUndefined();
});
