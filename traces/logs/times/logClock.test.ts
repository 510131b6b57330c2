import * as fc from "fast-check";
import { expect, test } from "vitest";
import { LogClock } from "./logClock.ts";

const readAll = (records: readonly unknown[]) => {
  const clock = new LogClock();
  return records.map((record) => clock.read(record));
};

const TIME = Date.UTC(2026, 0, 31, 16, 5, 6);

test.for<readonly [unknown, string, number, number?, true?, number?]>([
  ["2026-01-31T17:05:06.25+01:00 INFO step", "zoned", 10, 250],
  ["2026-01-31 16:05:06,007 INFO step", "local", 1, 7],
  ["2026-01-31 16:05:06:639 INFO step", "local", 1, 639],
  ["signal: 2026/01/31 16:05:06 step", "local", 1000],
  ["<14>1 2026-01-31T16:05:06Z box signal 71 - - step", "zoned", 1000],
  ['10.0.0.1 - - [31/Jan/2026:11:05:06 -0500] "GET /"', "zoned", 1000],
  ["Jan 31, 2026 4:05:06\u202fPM step", "local", 1000],
  ["2026-01-31 16:05:06 CET step", "local", 1000],
  ["2026-01-31 16:05:06,120-1215-INFO-step", "local", 1, 120],
  ["level=info ts=2026-01-31T16:05:06Z msg=step", "zoned", 1000],
  [`app[7]: {"until":"2027-01-01T00:00:00Z","ts":${TIME / 1000}}`, "zoned", 1000],
  [`${TIME / 1000}.5 step`, "zoned", 0, 500],
  [{ timeMillis: TIME + 1 }, "zoned", 0, 1],
  [{ time: BigInt(TIME) * 1_000_000n }, "zoned", 0],
  [{ instant: { epochSecond: TIME / 1000, nanoOfSecond: 5e6 } }, "zoned", 0, 5],
  [{ t: { $date: "2026-01-31T16:05:06.000Z" } }, "zoned", 1],
  [{ log: "2026-01-31 16:05:06 step" }, "local", 1000, 0, true],
  [{ log: "2026-01-31 16:05:06 step", time: "2026-01-31T16:05:09.5Z" }, "local", 1000, 0, true, 0],
  [{ log: "step", time: "2026-01-31T16:05:06Z" }, "zoned", 1000],
  ['2026-01-31T16:05:09.5Z stdout F {"ts":"2026-01-31T16:05:06Z"}', "zoned", 1000, 0, true],
  ["2026-01-31T16:05:09.123456789Z 2026-01-31 16:05:06 step", "local", 1000, 0, true, 0],
  ["2026-01-31T14:18:00Z stdout F 2026-01-31 16:05:06 step", "local", 1000, 0, true, -7_200_000],
  ["2026-01-31T16:04:06Z stdout F 2026-01-31 16:05:06 step", "local", 1000, 0, true, 0],
  ["2026-01-31T16:04:05Z stdout F 2026-01-31 16:05:06 step", "local", 1000, 0, true, -900_000],
  ["2026-01-31T16:05:06Z stdout F c1 got the lock (valid till 2026-01-31T16:15:06Z)", "zoned", 1000],
  ["2026-01-31T16:05:06Z stdout F {'n': 1, 'Expires': '2026-01-31T16:15:06Z'}", "zoned", 1000],
  ["2026-01-31T16:05:06Z info hook: 2026-01-31T16:05:05Z step", "zoned", 1000],
  ['10.0.0.1 - ann [31/Jan/2026:11:05:06 -0500] "GET /"', "zoned", 1000],
  ["Jan 31 16:05:09 box app[1]: 2026-01-31T16:05:06Z step", "zoned", 1000, 0, true],
  ["2026-01-31T16:05:06Z box app[1]: lease until 2026-01-31T16:05:36Z", "zoned", 1000],
  ["2026-01-31 16:05:06 INFO hook: 2026-01-31 16:05:05 step", "local", 1000],
  [{ created: "2026-01-01T00:00:00Z", time: "2026-01-31T16:05:06Z" }, "zoned", 1000],
  ["date=2026-01-01T00:00:00Z time=2026-01-31T16:05:06Z", "zoned", 1000],
  [{ created: TIME / 1000 }, "zoned", 1000],
])("reads the time of %o", ([record, kind, resolution, fraction = 0, isWrapped, toArrival]) => {
  expect(readAll([record])).toEqual([{ ms: TIME + fraction, resolution, kind, isWrapped, toArrival }]);
});

test.for([
  "expires at 10:00:01",
  "order 1769904000 is paid",
  "msg=granted until=2026-01-31T16:05:06Z",
  "2026-02-30 16:05:06 step",
  "INFO:root:a acquired k1 until 2026-01-31 16:05:06",
  "INFO lock acquired, deadline: 2026-01-31 16:05:06",
  "31.02.2026 16:05:06 step",
  { created_at: "2026-01-31T16:05:06Z" },
  { time: 20 },
  { expires: "2026-01-31T16:05:06Z" },
  { msg: "booked for 2026-01-31T16:05:06Z" },
])("%o has no time of a logger", (record) => {
  expect(readAll([record])).toEqual([undefined]);
});

test.for<readonly [string, string, number]>([
  ["23:59:59", "00:00:01", 2000],
  ["10:00:01", "10:00:00", -1000],
  ["Dec 31 23:59:59", "Jan  1 00:00:01", 2000],
  ["Feb  1 00:00:00", "Jan 31 23:59:59", -1000],
  ["Jan 31, 2026 11:59:59 AM", "Jan 31, 2026 12:00:01 PM", 2000],
  ["2026-02-01T00:30:00Z", "2026-02-01T01:30:00+01:00", 0],
  ["31.01.2026 10:00:00", "31.01.2026 9:59:59", -1000],
  ["31.01.2026 01:00:00", "31.01.2026 23:00:00", 79_200_000],
  ["02/01/2026 10:00:00", "01/02/2026 10:00:00", 30 * 86_400_000],
  ["03/04/2026 10:00:00", "03/06/2026 10:00:00", 2 * 86_400_000],
  ["04/03/2026 10:00:00", "06/03/2026 10:00:00", 2 * 86_400_000],
  ["21.03.2026 00:00:00", "20.03.2026 23:59:00", -60_000],
  ["07/11/2026 23:59:59", "12.07.2026 00:00:01", 2000],
  ["26/03/31 23:59:59", "26/04/01 00:00:01", 2000],
  ["12-31 23:59:59", "01-01 00:00:01", 2000],
  ["03/20/2026, 11:59:59 PM", "03/21/2026, 12:00:01 AM", 2000],
  ["2026-10-18 02:59:58", "2026-10-18 02:00:01", -3_597_000],
  ["I0131 23:59:59.500", "I0131 23:59:59.250", -250],
])("from %s to %s are %i ms", ([from, to, distance]) => {
  const [first, second] = readAll([`${from} INFO step`, `${to} INFO step`]);
  expect((second?.ms ?? NaN) - (first?.ms ?? NaN)).toBe(distance);
});

test("a line has the same time after any other line as on its own", async () => {
  const line = fc
    .tuple(
      fc.constantFrom("2026-01-31 10:05:", "app: 2026-01-31T10:05:", "Jan 31, 2026 10:05:"),
      fc.constantFrom("00", "07", "59"),
      fc.constantFrom("", ".5", ",250", ".123456789", ":250"),
      fc.constantFrom("", "Z", "+01:00", " +0100", " -03", " PM", " UTC", "-12-"),
      fc.constantFrom("", " step", " 7 step", "] step", "-INFO", " - step"),
    )
    .map((parts) => parts.join(""));
  await fc.assert(
    fc.property(line, line, (previous, text) => {
      expect(readAll([previous, text])[1]).toEqual(readAll([text])[0]);
    }),
    { numRuns: 3000 },
  );
});

test.for<readonly [string, boolean]>([
  ["2026-01-31 16:05:06 INFO issued ti2026-01-31 16:05:07 ticket 4", true],
  ["2026-01-31 16:05:06 INFO issued 3 2026-01-31 16:05:07 WARN issued 4", true],
  ["app: 2026/01/31 16:05:06 op=take c=aapp: 2026/01/31 16:05:07 op=take c=b", true],
  ["Jan 31 16:05:06 box app[7]: issued 3Jan 31 16:05:07 box app[8]: up", true],
  ["10:59:58.100 [main] INFO issued ti11:00:03.100 [main] INFO up", true],
  ["I0131 09:59:58.100000 1 x.go:1] issued I0131 10:00:03.100000 1 x.go:1] up", true],
  ["Jan 31 16:05:06 box app[7]: issuJan 31 16:05:07 box app[8]: up", true],
  ["app: 2026/01/31 16:05:06 lock releaapp: 2026/01/31 16:05:07 up", true],
  ["2026-12-31T23:59:46.850228417Z INFO job j12026-12-31T23:59:46.850768417Z INFO up", true],
  ["Aug 20, 2026 12:59:59 AM INFO: client n1Aug 20, 2026 1:00:00 AM INFO: up", true],
  ["2026-01-31T16:05:06Z INFO hook: 2026-01-31T16:05:05Z WARNING disk is slow", false],
  ["I0131 09:59:58.100000 7 x.go:1] issued I0131 10:00:03.100000 12 x.go:1] up", true],
  ["May 11 17:59:58 box issued May 12 08:00:03 box up", true],
  ["Aug  6 23:59:59 box issued 106Aug  7 00:00:04 box up", true],
  ["2026-01-31 23:59:59 INFO issued 1062026-02-01 00:00:04 INFO up", true],
  ["1778493601.100 INFO issued ti1778494703.100 INFO up", true],
  ["12:M 11 May 2026 10:00:01.100 * issued 13:M 11 May 2026 10:00:03.100 * up", true],
  ["10:00:01.100 INFO lease until 2026-05-11T10:00:31.100 local time", false],
  ["2026-01-31 16:05:06 INFO hook: 2026-01-31 16:05:05 WARN disk is slow", false],
  ["2026-01-31 16:05:06 INFO lease until 2026-01-31 16:05:36 for a", false],
  ["2026-01-31T16:05:06Z stdout F 2026-01-31T16:05:06Z INFO step", false],
  ["2026-01-31T16:05:06.000000000Z 2026-01-31T16:05:06.5Z 12 step", false],
  ["[pod/a/b] 2026-01-31T17:05:06.000000000+01:00 2026-01-31T17:05:06.5+01:00 12 step", false],
  ["ts=2026-01-31T16:05:06Z msg=step last_ts=2026-01-31T16:05:01Z n=1", false],
])("whether %s has a second record is %s", ([line, isJoined]) => {
  const clock = new LogClock();
  // The second time, the minute is known.
  expect([0, 1].map(() => clock.read(line) && clock.isJoined)).toEqual([isJoined, isJoined]);
});

test.for<readonly [string, boolean]>([
  ['level=info msg="token selevel=info msg="heartbeat"', true],
  ['msg="msg="heartbeat"', true],
  ['level=warn msg="no value after msg=" n=1', false],
  [String.raw`level=warn msg="cannot read msg=\"vote\"" n=1`, false],
])("whether %s, which has no time, has a second record is %s", ([line, isJoined]) => {
  const clock = new LogClock();
  clock.read(line);
  expect(clock.isJoined).toBe(isJoined);
});

test.for([
  "2026-03-10 10:00:05,123 INFO ",
  "2026/03/10 10:00:05.123456 ",
  "[Tue Mar 10 10:00:05 2026]",
  "I0310 10:00:05.123456 7 x.go:1] ",
  "lockd: 10.03.2026 10:00:05 ",
  "time=2026-03-10T10:00:05Z",
  "1773136805.123 INFO ",
])("a line that breaks off anywhere in the header %s has a second record", (header) => {
  for (let length = 1; length <= header.length; length += 1) {
    const clock = new LogClock();
    for (const line of [`${header}up`, `${header.slice(0, length)}${header}up`]) clock.read(line);
    expect(clock.isJoined, header.slice(0, length)).toBe(true);
  }
});

test.for([
  ["9:59:59 INFO up", "10:00:00 INFO up"],
  ["9:M 11 May 2026 10:00:01.100 * up", "10:M 11 May 2026 10:00:02.100 * up"],
  ["2026-03-10T10:00:05.12Z INFO up", "2026-03-10T10:00:05.123Z INFO up"],
  ["2026-03-10T10:00:05.12Z 2026-03-10T10:00:05Z up", "2026-03-10T10:00:05.123Z 2026-03-10T10:00:06Z down"],
  ["Mar 10 10:00:05 box up", "at Mar 10 10:00:06 box up"],
])("after %s, the header of %s is whole", (lines) => {
  const clock = new LogClock();
  for (const line of lines) clock.read(line);
  expect(clock.isJoined).toBe(false);
});

test.for<readonly [number, boolean]>([
  [999, true],
  [1000, false],
])("whether a word that began a message after %i lines shows a second record is %s", ([count, isJoined]) => {
  const clock = new LogClock();
  const joined = `issued ${"x".repeat(2000)} 2026/01/31 16:05:07 starting`;
  for (const message of [...Array<string>(count).fill("noise"), "starting", joined])
    clock.read(`2026/01/31 16:05:06 ${message}`);
  expect(clock.isJoined).toBe(isJoined);
});

test("a time without a year follows the previous one of its kind", () => {
  const [first, , last] = readAll(["Dec 31 23:59:59 a", "2027-01-01 00:00:00 b", "Jan  1 00:00:01 c"]);
  expect((last?.ms ?? 0) - (first?.ms ?? 0)).toBe(2000);
});
