import { expect, test } from "vitest";
import type { LogEvent } from "./logEvent.ts";
import { LogReader } from "./logReader.ts";

const at = (...times: readonly number[]): readonly LogEvent[] => times.map((time) => ({ at: time }));

const twoNodes = at(2, 1).map((event, index) => ({ ...event, node: `n${index}` }));

test.each<readonly [string, readonly LogEvent[], boolean, number | undefined]>([
  ["rising times", at(1, 1, 2), false, undefined],
  ["the newest line first", at(3, 3, 2, 1), false, 3],
  ["threads", at(0, 5000, 4999), false, 3],
  ["two nodes", twoNodes, false, 2],
  ["two nodes with skew", twoNodes, true, undefined],
  ["two runs", at(2, 1).map((event, run) => ({ ...event, run })), false, undefined],
  ["a sort key", at(2, 1).map((event) => ({ ...event, order: event.at })), false, undefined],
])("%s", async (_, events, hasSkew, line) => {
  const fromLog = Object.assign((record: unknown) => ({ action: "A", ...(record as LogEvent) }), { hasSkew });
  const reader = new LogReader({ file: "a.log", fromLog });
  const text = Buffer.from(events.map((event) => `${JSON.stringify(event)}\n`).join(""));
  await reader.push({ file: "a.log", lineOffset: 0, text });
  await reader.end();
  const { warnings } = reader.counter.of(events.at(-1)?.run?.toString()) ?? {};
  expect(warnings?.map((warning) => [warning.code, warning.line])).toEqual(line && [["CFG128", line]]);
});
