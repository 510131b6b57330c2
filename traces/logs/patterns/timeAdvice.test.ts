import fc from "fast-check";
import { expect, test } from "vitest";
import { UNREAD_CLOCKS } from "../../ordering/readingDoubts.ts";
import type { Problem } from "../../problem.ts";
import { parsePatternTable } from "./patternTable.ts";
import { adviseTimes } from "./timeAdvice.ts";

const DOORS = { "locked {d}": "Lock", "unlocked {d}": "Unlock", hello: null };

const advise = (records: readonly unknown[], warning: Problem = UNREAD_CLOCKS, rows: object = DOORS) => {
  const table = parsePatternTable(rows as typeof DOORS);
  if (typeof table === "string") throw new Error(table);
  const lines = records.map((record) => ({ record, doubt: undefined }));
  return adviseTimes([warning], table, lines)[0];
};

test.each<readonly [string, ...unknown[]]>([
  ["locked {d} {@time=ts}", { ts: "2027-01-03T10:00:01.000Z", msg: "locked d1" }],
  ["locked {d} {@seconds=ts}", { ts: 1_798_970_401.25, msg: "locked d1" }],
  ["locked {d} {@ms=time}", { created: "2020-01-01T00:00:00Z", time: 1_798_970_401_250, msg: "locked d1" }],
  ["locked {d} {@time=time}", 'time=2027-01-03T10:00:01Z level=info msg="locked d1"'],
  ["{@time} locked {d}", "2027-01-03 10:00:01 locked d1"],
  ["{@time} {_} locked {d}", "2027-01-03 10:00:01,5 INFO locked d1", "2027-01-03 10:00:02,5 WARN locked d2"],
  ["{@time:dmy} {_} locked {d}", "31/01/26 10:00:01 INFO locked d1", "31/01/99 10:00:01 INFO locked d1"],
])("the row %s reads the times of %j", (pattern, ...records) => {
  const patterns = Object.entries(advise(records)?.patterns ?? {});
  expect(patterns).toEqual([
    [pattern, "Lock"],
    [String(pattern).replace("locked", "unlocked"), "Unlock"],
    ["hello", null],
  ]);
});

test.each<readonly unknown[]>([
  ["10:00:01 locked d1"],
  [{ ts: 17, msg: "locked d1" }],
  [{ ts: "2027-01-03T10:00:01Z", msg: "locked d1" }, { msg: "locked d2" }],
  ["2027-01-03 10:00:01 locked d1", "2027-01-03 10:00:02 INFO locked d2"],
])("no placeholder is suggested unless it reads every line: %j", (...records) => {
  const { patterns, repair } = advise(records) ?? {};
  expect([patterns, repair]).toEqual([undefined, expect.stringContaining("fromLog")]);
});

test.each([
  ["{@time}] [{_}] locked {d}", "[2027-01-03 10:00:01] [INFO] locked d1"],
  ["{@time} {_}:{_}:locked {d}", "2027-01-03 10:00:01 INFO:root:locked d1"],
  ["{@time} {_} {_}[{_}]: locked {d}", "Jan  3 10:00:01 alpha doors[7]: locked d1"],
])("the row %s has marks, so the old row stays below it", (pattern, record) => {
  expect(Object.keys(advise([record])?.patterns ?? {}).slice(0, 2)).toEqual([pattern, "locked {d}"]);
});

test("the order of an ambiguous date is left to the user", () => {
  const { patterns, repair } = advise(["01/03/2026 10:00:01 INFO locked d1"]) ?? {};
  expect([patterns, repair]).toEqual([undefined, expect.stringContaining("{@time:dmy} or {@time:mdy}")]);
});

test("the table loses no line of a later log unnoticed, and reads no denied step", () => {
  const time = "2027-01-03 10:00:01,500";
  const layouts: readonly ((level: string, name: string) => string)[] = [
    (level) => `${time} ${level} `,
    (level) => `[${time}] [${level}] `,
    (level, name) => `${time} ${level} [${name}] `,
    (level, name) => `${time} ${level} org.acme.${name} - `,
    (level, name) => `${time} ${level}:${name}:`,
  ];
  const line = fc.record({
    level: fc.constantFrom("INFO", "WARN"),
    name: fc.constantFrom("Main", "Worker"),
    message: fc.constantFrom("locked d1", "unlocked d1", "rejected locked d1", "soon locked d1"),
  });
  const log = fc.record({ layout: fc.constantFrom(...layouts), lines: fc.array(line, { minLength: 1 }) });
  const read = (rows: object, record: string): string => {
    const table = parsePatternTable(rows as typeof DOORS);
    if (typeof table === "string") throw new Error(table);
    const row = table.rows[table.find(record)?.index ?? -1];
    const isInDoubt = row ? table.findDoubts(record).length > 0 : table.findSimilar(record) !== undefined;
    return isInDoubt ? "doubt" : (row?.action ?? "skipped");
  };
  fc.assert(
    fc.property(log, log, (...logs) => {
      const [first = [], later = []] = logs.map(({ layout, lines }) =>
        lines.map(({ level, name, message }) => layout(level, name) + message),
      );
      const { patterns = DOORS } = advise(first) ?? {};
      for (const record of first) expect(read(patterns, record), record).toBe(read(DOORS, record));
      // The last layout has no space before its message, so the `{_}` of another layout takes the first word too.
      if (logs[1].layout === layouts.at(-1) && logs[0].layout !== logs[1].layout) return;
      for (const record of later)
        expect([read(DOORS, record), "doubt"], record).toContain(read(patterns, record));
    }),
  );
});

test("the table keeps the rows that another doubt suggests", () => {
  const patterns = { "locked {d} again": "Lock", ...DOORS };
  const advised = advise(["2027-01-03 10:00:01 locked d1 again"], { ...UNREAD_CLOCKS, patterns });
  expect(Object.keys(advised?.patterns ?? {})[0]).toBe("{@time} locked {d} again");
});

test("a table that reads its times keeps the fix of the doubt", () => {
  for (const code of ["TRC071", "VAC015"]) {
    const warning = { ...UNREAD_CLOCKS, code };
    expect(advise(["2027-01-03 10:00:01 locked d1"], warning, { "{@time} locked {d}": "Lock" })).toBe(
      warning,
    );
  }
});
