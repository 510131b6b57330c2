import { expect, test } from "vitest";
import type { DateOrder } from "../../../../traces/logs/patterns/parsePattern.ts";
import { TimeScanner } from "../../../../traces/logs/times/timeScanner.ts";
import { TimeReader } from "./readTime.ts";

const readLog = (texts: readonly string[], reader = new TimeReader(), order?: DateOrder): number[] => {
  const log = { earlier: [] };
  return texts.map((text) => Number(reader.read(text, order, log)));
};

test.for<readonly [string, string, DateOrder?]>([
  ["Sat Jan 31 04:05:06 2026", "2026-01-31T04:05:06"],
  ["Sat Jan 31 04:05:06.5 UTC 2026", "2026-01-31T04:05:06.500"],
  ["Jan 31, 2026 12:05:06 AM", "2026-01-31T00:05:06"],
  ["Jan 31, 2026 4:05:06\u202fPM", "2026-01-31T16:05:06"],
  ["2026-01-31  4:05:06", "2026-01-31T04:05:06"],
  ["2024-02-29 04:05:06-1000", "2024-02-29T14:05:06"],
  ["1/31/2026 4:05:06 PM", "2026-01-31T16:05:06"],
  ["31.01.2026 04:05:06 +0100", "2026-01-31T03:05:06"],
  ["2026-01-31-04.05.06.007", "2026-01-31T04:05:06.007"],
  ["20260131-4:5:6:7", "2026-01-31T04:05:06.007"],
  ["20260131T040506Z", "2026-01-31T04:05:06"],
  ["1769832306.5", "2026-01-31T04:05:06.500"],
  ["Feb 29 04:05:06", "2000-02-29T04:05:06"],
  ["I0102 04:05:06.007", "2000-01-02T04:05:06.007"],
  ["01-13 04:05:06", "2000-01-13T04:05:06"],
  ["01.02 04:05:06", "2000-02-01T04:05:06", "dmy"],
  ["010203 040506", "2001-02-03T04:05:06", "ymd"],
  ["01/02/03 04:05:06", "2003-01-02T04:05:06", "mdy"],
])("finds and reads %s", ([text, expected, order]) => {
  expect(new TimeScanner(`${text} 41 up`).endOfTime(0)).toBe(text.length);
  expect(readLog([text], undefined, order)).toEqual([Date.parse(`${expected}Z`)]);
});

test.each([
  ["01-12 04:05:06", "order of day and month"],
  ["01/02/2026 04:05:06", "order of day and month"],
  ["26/01/31 04:05:06", "order of day and month"],
  ["Feb 30 04:05:06", "a time needs"],
  ["2026-02-29 04:05:06", "a day that exists"],
  ["31/Apr/2026:04:05:06 +0100", "a day that exists"],
  ["Foo 12 04:05:06", "a time needs"],
  ["Jan 12 04:05:06 CET", "a time needs"],
  ["2026-01-02 04:05:06", "only some times"],
])("refuses %s after a time of syslog", (text, reason) => {
  expect(() => readLog(["Jan  1 00:00:00", text])).toThrow(reason);
});

test.each(["-1215-INFO", "-1200-INFO", "-7-main", "-1215 INFO", " +25 credits"])("%s is no zone", (rest) => {
  const time = "2026-01-31 04:05:06,007";
  expect(new TimeScanner(time + rest).endOfTime(0)).toBe(time.length);
});

test("times without a year continue over New Year, within a log and between logs", () => {
  const reader = new TimeReader();
  const [start = 0] = readLog(["Jan  1 00:00:00"], reader);
  const times = readLog(["Dec 31 23:59:59", "Jan  1 00:00:01", "Dec 31 23:59:58"], reader);
  expect(times.map((time) => time - start)).toEqual([-1000, 1000, -2000]);
});

test.each([
  ["Jul  1 00:00:00", 0],
  ["Nov  1 00:00:00", 1],
  ["2026-01-01 00:00:00", 1],
])("merging a log from January to June with %s has %i problems", (text, count) => {
  const reader = new TimeReader();
  const logs = [["Jan  1 00:00:00", "Jun  1 00:00:00"], [text]].map((texts) => ({
    file: "a.log",
    events: readLog(texts, reader).map((at) => ({ event: { at } })),
  }));
  expect(reader.checkRun(logs)).toHaveLength(count);
});
