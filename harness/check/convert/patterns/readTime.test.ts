import { expect, test } from "vitest";
import { TimeScanner } from "../../../../traces/logs/times/timeScanner.ts";
import { parseLoggedTime, type DateOrder } from "../../../../traces/logs/times/parseTime.ts";
import { TimeReader } from "./readTime.ts";

const readLog = (texts: readonly string[], reader = new TimeReader(), order?: DateOrder): number[] => {
  const log = { earlier: [] };
  return texts.map((text) => Number(reader.read(parseLoggedTime(text, order), log)));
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
  ["1769832306500", "2026-01-31T04:05:06.500"],
  ["1769832306500000", "2026-01-31T04:05:06.500"],
  ["1769832306500000000", "2026-01-31T04:05:06.500"],
  ["31JAN2026_04:05:06.007", "2026-01-31T04:05:06.007"],
  ["I260131 04:05:06.007000", "2026-01-31T04:05:06.007"],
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

const inZone = (timeZone: string): TimeReader => new TimeReader({ skew: 0, timeZone });

test("a time without a zone needs timeZone only if it is compared", () => {
  const [local, zoned] = ["", "Z"].map((zone) => parseLoggedTime(`2026-07-01 12:00:00${zone}`, undefined));
  const readers = [
    { skew: 0 },
    { deadlines: { Done: { ms: 3 } } },
    { deadlines: { Done: { steps: 3 } } },
    {},
  ].map((declarations) => new TimeReader(declarations));
  expect(readers.map((reader) => local && reader.needsZone(local))).toEqual([true, true, false, false]);
  expect(readers.filter((reader) => zoned && reader.needsZone(zoned))).toEqual([]);
});

test.each([
  ["UTC", "2026-07-01 12:00:00", "2026-07-01T12:00:00Z"],
  ["-03:30", "2026-07-01 12:00:00", "2026-07-01T15:30:00Z"],
  ["Europe/Berlin", "2026-03-29 01:59:59.5", "2026-03-29T00:59:59.5Z"],
  ["Europe/Berlin", "2026-03-29 03:00:00", "2026-03-29T01:00:00Z"],
  ["Europe/Berlin", "2026-03-29 02:30:00Z", "2026-03-29T02:30:00Z"],
  ["+01:00", "Mar 29 02:30:00", "2000-03-29T01:30:00Z"],
])("in %s, %s is %s", (zone, text, expected) => {
  expect(readLog([text], inZone(zone))).toEqual([Date.parse(expected)]);
});

test.each([
  [["2026-03-29 02:30:00"], "skip that time"],
  [["Mar 27 01:59:59", "Mar 27 03:00:01"], "in some years"],
  [["Oct 28 02:30:00"], "in some years"],
  [["May  1 00:00:00", "May  1 00:00:01Z"], "only some"],
])("in Berlin, %j is refused", (texts, reason) => {
  expect(() => readLog(texts, inZone("Europe/Berlin"))).toThrow(reason);
});

test.each([
  ["Mar 27 23:00:00", 0],
  ["Mar 28 04:00:00", 1],
])("a run without a year from 27 March to %s has %i problems in Berlin", (text, count) => {
  const reader = inZone("Europe/Berlin");
  const logs = ["Mar 27 04:00:00", text].map((time) => ({
    file: "a.log",
    events: readLog([time], reader).map((at) => ({ event: { at } })),
  }));
  expect(reader.checkRun(logs)).toHaveLength(count);
});

test.each([
  // For each time, the minutes since midnight in UTC at which its range begins, and the hours that it spans.
  ["02:05 02:30 02:58 02:01 02:59 03:10", "5+0 30+0 58+0 61+0 59+1 130+0"],
  ["01:50 02:10 02:20 03:30", "-10+0 10+1 20+1 150+0"],
  ["02:30 02:29", "30+1 29+1"],
  ["02:58 02:00 02:30 02:55", "58+0 60+0 90+0 115+0"],
])("the order of %s in a repeated hour gives %s", (clocks, expected) => {
  const [reader, log] = [inZone("Europe/Berlin"), { earlier: [] }];
  const ranges = clocks.split(" ").map((clock) => ({
    at: Number(reader.read(parseLoggedTime(`2026-10-25 ${clock}:00`, undefined), log)),
    width: reader.width,
  }));
  const texts = ranges.map(
    ({ at, width }) => `${(at - Date.UTC(2026, 9, 25)) / 60_000}+${(width.ms - 1000) / 3_600_000}`,
  );
  expect(texts.join(" ")).toBe(expected);
});
