import { expect, test } from "vitest";
import type { LogEvent, FromLog } from "./logEvent.ts";
import { toConverter } from "./converters/converter.ts";
import { LogReader } from "./logReader.ts";

const warningsOf = async (records: readonly unknown[], fromLog: FromLog, hasSkew = false) => {
  const reader = new LogReader({
    file: "a.log",
    fromLog: toConverter(fromLog, { hasSkew, lateEvents: true }),
  });
  const lines = records.map((record) => (typeof record === "string" ? record : JSON.stringify(record)));
  await reader.push({ file: "a.log", lineOffset: 0, text: Buffer.from(`${lines.join("\n")}\n`) });
  await reader.end();
  const warnings = [undefined, "0", "1", "a", "b"].flatMap((run) => reader.counter.of(run)?.warnings ?? []);
  return warnings.length === 0 ? undefined : warnings.map(({ code, line }) => [code, line]);
};

const at = (...times: readonly number[]): readonly LogEvent[] => times.map((time) => ({ at: time }));

const twoNodes = at(2, 1).map((event, index) => ({ ...event, node: `n${index}` }));

test.each<readonly [string, readonly LogEvent[], boolean, number | undefined]>([
  ["rising times", at(1, 1, 2), false, undefined],
  ["the newest line first", at(3, 3, 2, 1), false, 3],
  ["threads", at(0, 5000, 4999), false, 3],
  ["two nodes", twoNodes, false, 2],
  ["two nodes with skew", twoNodes, true, undefined],
  ["two runs", at(2, 1).map((event, run) => ({ ...event, run })), false, undefined],
  ["lines that are not late", at(1, 3, 2).map((event) => ({ ...event, late: 0 })), false, 3],
  ["a delay within late", at(0, 9, 5).map((event) => ({ ...event, late: { ms: 4 } })), false, undefined],
  ["a delay beyond late", at(0, 9, 6, 4).map((event) => ({ ...event, late: { ms: 4 } })), false, 4],
  ["late lines", at(1, 3, 2).map((event) => ({ ...event, late: 1 })), false, undefined],
  ["late lines with the newest first", at(3, 2, 1).map((event) => ({ ...event, late: 1 })), false, 3],
  ["a sort key", at(2, 1).map((event) => ({ ...event, order: event.at })), false, undefined],
])("%s", async (_, events, hasSkew, line) => {
  const fromLog = (record: unknown) => ({ action: "A", ...(record as LogEvent) });
  expect(await warningsOf(events, fromLog, hasSkew)).toEqual(line && [["CFG128", line]]);
});

const headed = (...times: readonly string[]) => times.map((time) => `${time} INFO step`);

test.each<readonly [readonly unknown[]]>([
  [headed("2026-01-31 23:59:59,5", "2026-01-31 23:59:59,25")],
  [headed("2026-02-01T00:00:00Z", "2026-01-31T23:59:59Z")],
  [headed("2026-02-01T00:30:00Z", "2026-02-01T01:00:00+01:00")],
  [headed("Feb  1 00:00:00", "Jan 31 23:59:59")],
  [headed("[01/Feb/2026:00:00:00 +0100]", "[31/Jan/2026:23:59:59 +0100]")],
  [headed("31.01.2026 10:00:00", "31.01.2026 9:59:59")],
  [headed("10:00:01", "10:00:00")],
  [headed("1769904000.5", "1769904000.4")],
  [["ts=2026-01-02T10:00:01Z msg=step", "ts=2026-01-02T10:00:00Z msg=step"]],
  [[{ timeMillis: 1769904000001 }, { timeMillis: 1769904000000 }]],
  [[{ instant: { epochSecond: 1769904001 } }, { instant: { epochSecond: 1769904000 } }]],
  [[{ time: 1769904000001 }, { time: 1769904000000 }]],
  [[{ t: { $date: "2026-01-02T10:00:01Z" } }, { t: { $date: "2026-01-02T10:00:00Z" } }]],
  [[{ "@timestamp": "2026-01-02T10:00:01Z" }, { "@timestamp": "2026-01-02T10:00:00Z" }]],
])("times that the converter does not read show that %j is reversed", async (records) => {
  expect(await warningsOf(records, () => ({ action: "A" }))).toEqual([["CFG128", 2]]);
  expect(await warningsOf(records.toReversed(), () => ({ action: "A" }))).toBeUndefined();
  expect(await warningsOf(records, () => ({ action: "A", order: 1 }))).toBeUndefined();
});

test.each<readonly [readonly unknown[]]>([
  [headed("10:00:00", "10:00:02", "10:00:01")],
  [headed("23:59:59", "00:00:01")],
  [headed("Dec 31 23:59:59", "Jan  1 00:00:01")],
  [headed("Jan 31, 2026 11:59:59 AM", "Jan 31, 2026 12:00:01 PM")],
  [headed("02/01/2026 10:00:00", "01/02/2026 10:00:00")],
  [["expires at 10:00:01", "expires at 10:00:00"]],
  [[{ time: 20 }, { time: 10 }]],
])("%j is not known to be reversed", async (records) => {
  expect(await warningsOf(records, () => ({ action: "A" }))).toBeUndefined();
});

test.each([
  [["10:00:00", "10:00:03.001", "10:00:02"], 3],
  [Array.from({ length: 6000 }, (_, index) => String(1769904000 + (index % 3500))), expect.closeTo(3502, -1)],
])("unread times show that log %# consists of two", async (times, line) => {
  expect(await warningsOf(headed(...times), () => ({ action: "A" }))).toEqual([["CFG128", line]]);
});

test("unread times are compared within each run", async () => {
  const lines = ["10:00:03 b", "10:00:04 b", "10:00:01 a", "10:00:02 a"];
  const fromLog = (line: unknown) => ({ action: "A", run: (line as string).slice(-1) });
  expect(await warningsOf(lines, fromLog)).toBeUndefined();
  expect(await warningsOf(lines.toReversed(), fromLog)).toEqual([["CFG128", 2]]);
});
