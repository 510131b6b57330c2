import { expect, test } from "vitest";
import { parsePattern } from "../patterns/parsePattern.ts";
import { parsePatternTable } from "../patterns/patternTable.ts";
import { requireOneMeaning } from "./secondMeanings.ts";
import { compileTimeLayout, type TimeLayout } from "./timeLayout.ts";
import { TimeScanner } from "./timeScanner.ts";
import { isTimeZone } from "./timeZone.ts";

const compile = (layout: string): TimeLayout => {
  const compiled = compileTimeLayout(layout);
  if (typeof compiled === "string") throw new Error(compiled);
  return compiled;
};

const AT = Date.UTC(2026, 2, 4, 20, 0, 1);

test.for<readonly [string, string, string, number]>([
  ["ddMMMyyyy_HH:mm:ss.SSS", "04MAR2026_20:00:01.120", `${AT + 120}`, 1],
  ["['I']['W']yyMMdd HH:mm:ss.SSSSSS", "W260304 20:00:01.120450", `${AT + 120}.45`, 0.001],
  ["yyyy-MM-dd'T'HH:mm:ss[.SSSSSSSSS]XXX", "2026-03-04T21:00:01.000000007+01:00", `${AT}.000007`, 1e-6],
  ["yyyy-MM-dd'T'HH:mm:ss[.SSSSSSSSS]XXX", "2026-03-04T20:00:01Z", `${AT}`, 1000],
  ["dd/MMM/yyyy:HH:mm:ss Z", "04/Mar/2026:16:30:01 -0330", `${AT}`, 1000],
  ["EEEE, MMMM d, yyyy 'at' h:mm:ss a", "Wednesday, March 4, 2026 at 8:00:01\u202fp.m.", `${AT}`, 1000],
  ["yyyyMMddHHmmssSS", "2026030420000112", `${AT + 120}`, 10],
  ["yyyy-MM-dd hh:mm a", "2026-03-04 12:00 AM", `${Date.UTC(2026, 2, 4)}`, 60_000],
  ["MMM d HH:mm:ss", "Mar  4 20:00:01", `${Date.UTC(2000, 2, 4, 20, 0, 1)}`, 1000],
  ["nanoseconds", `${AT}000001`, `${AT}.000001`, 1e-6],
  ["seconds", `${AT / 1000}.50`, `${AT + 500}`, 10],
])("%s reads %s", ([layout, text, time, resolution]) => {
  const { endOfTime, parse } = compile(layout);
  expect(endOfTime(`> ${text},2093 up`, 2)).toBe(2 + text.length);
  expect(parse(text).time).toBe(time);
  expect(parse(text).resolution).toBeCloseTo(resolution, 9);
});

test("each time is read by itself, although its minute is cached", () => {
  const { parse } = compile("dd.MM.yyyy HH:mm:ss");
  expect(() => parse("30.02.2026 10:00:00")).toThrow("no such time");
  const times = ["04.03.2026 20:00:01", "04.03.2026 20:00:02", "05.03.2026 20:00:02"].map(parse);
  expect(times.map(({ time }) => Number(time) - AT)).toEqual([0, 1000, 86_401_000]);
});

test.each([
  ["HH:mm:ss", "no month"],
  ["yyyy-MM-dd hh:mm:ss", "12-hour"],
  ["yyyy-MM-dd HH:mm:ss z", "timeZone"],
  ["yyyy-mm-dd HH:mm:ss", "minute twice"],
  ["YYYY-MM-dd HH:mm", "write yyyy"],
  ["yyyy-MM-ddTHH:mm", "single quotes"],
  ["yyyy-MM-dd 'HH:mm", "no partner"],
  ["yyyy-MM[-dd] HH:mm", "cannot be optional"],
  ["millis", "is invalid"],
])("the layout %s is refused", (layout, reason) => {
  expect(parsePatternTable({ [`{@time:${layout}} up`]: "Up" })).toContain(reason);
});

test.each([
  ["{t, @time:MMM d, yyyy HH:mm:ss,SSS}", ["t", "@time"], undefined],
  ["{@time:seconds, t}", ["@time", "t"], undefined],
  ["{@time:'day='dd.MM HH:mm=ts}", ["@time"], "ts"],
])("%s has the targets %j and the field %s", (placeholder, targets, field) => {
  expect(parsePattern(`up ${placeholder}`)).toMatchObject({
    placeholders: [{ targets, field, timeLayout: expect.anything() as unknown }],
  });
});

const refusalOf = (line: string): string => {
  const end = new TimeScanner(line).endOfTime(0);
  try {
    requireOneMeaning(line.slice(0, end), line.slice(end), "{@time}*");
    return "";
  } catch (error) {
    return String(error);
  }
};

test.each([
  ["2026-01-15 10:00:05,2093,INFO", 2],
  ["2026-01-15 10:00:05,209,INFO", 2],
  ["15.01.2026 10:00:10.105 +12 cars", 2],
  ["2026-01-15T10:00:05-12 INFO", 2],
  ["2026-01-15 10:00:05,120-1200-INFO", 2],
  ["Jan 15, 2026 9:00:05 p.m. up", 2],
  ["I0115 10:00:05.123456 (GMT+02) up", 2],
  ["20260115-10:00:05:500 MESZ up", 1],
  ["Thu Jan 15 10:00:05 CET 2026 up", 1],
  ["2026-01-15 10:00:05,209 INFO", 0],
  ["2026-01-15 10:00:05+01 LOG", 0],
  ["15/Jan/2026:10:00:05 +0100] LIST", 0],
  ["2026-01-15 10:00:05 +0100 CET up", 0],
])("a bare time in %s is refused with %i layouts, which read the line", (line, count) => {
  const layouts = [...refusalOf(line).matchAll(/\{@time:(.*?)\}/g)].map(([, layout = ""]) => compile(layout));
  expect(layouts).toHaveLength(count);
  for (const { endOfTime, parse } of layouts)
    expect(new Date(Number(parse(line.slice(0, endOfTime(line, 0))).time)).getUTCMonth()).toBe(0);
});

test("a row matches if the end of a bare time may be its next value", () => {
  const table = parsePatternTable({ "{@time},{pid},up": "Up" });
  expect(typeof table === "object" && table.find("2026-01-15 10:00:05,2093,up")?.index).toBe(0);
});

test("a zone is UTC, an offset or a name with its region", () => {
  const names = ["UTC", "+05:30", "Europe/Berlin", "EST", "local", "+5", "Europe/Bern", ""];
  expect(names.filter(isTimeZone)).toEqual(names.slice(0, 3));
});
