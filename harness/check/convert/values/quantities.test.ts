import { expect, test } from "vitest";
import { readQuantities } from "./quantities.ts";

type Values = readonly (string | number)[];

const read = (values: Values, allowsText = true): Values | string => {
  const site = { file: "run.log", line: 1, place: "t", valueClass: undefined };
  const result = readQuantities(
    values.map((atom) => ({ atom, text: String(atom), site })),
    allowsText,
  );
  return "reason" in result ? result.reason : result.map(({ atom }) => atom as string | number);
};

test.each<Values>([
  ["000001e5", "00000200"],
  ["9", "010", 11, "0xff"],
  ["1e-3", "0.05", "1.5e3"],
  ["1790000000.25", "1790000000.5"],
  ["0.25", "0.5", "1.0"],
  ["0.10", "0.25", "0.50"],
  ["17.250123", "17.500"],
  ["1.2", "1.3", "2.0"],
  ["1970-01-01T00:30:00Z", 3_600_000, Number.MAX_SAFE_INTEGER],
  ["-NzA_3kq9xYb", "-NzAc4_q9xYa", "-NzB04kq-xYa"],
  ["item/22", "user:1a"],
  ["a2V5MQ==", "a2V5Mg=="],
  ["00.00.09", "00.01.00"],
  ["01.02.2026 23:00", "02.02.2026 01:00"],
  ["02/01/26 23:00", "02/02/26 01:00"],
  ["2026-01-01T00:00:00.000Z-0000", "2026-01-01T00:00:00.000Z-0001"],
  ["1.2.3", "1.3.0"],
  ["31/Jan/2026:23:59:59 +0000", "01/Feb/2026:00:00:01 +0000"],
  ["Sat, 31 Jan 2026 23:59:59 GMT", "Sun, 1 Feb 2026 00:00:01 GMT"],
  ["2026-01-01 02:00:00,5 +0200", "2026-01-01 01:00:00,5 +0000 UTC"],
  ["2026-01-01t02:00+02", "2026-01-01t01:00z"],
  [0, "2026-01-01T00:00:00Z", 1_790_000_000_000],
  ["Feb  9 23:59:59", "Feb 10 00:00:01"],
  ["31.01.2026 09:00", "31.01.2026 10:00"],
  [0, "01ARZ3NDEKTSV4RRFFQ69G5FAV", "01ARZ3NDEKTSV4RRFFQ69G5JAN"],
  ["0ujsswThIGTUYm2K8FjOOfXtY1K", "0ujsswaA1b2c3d4e5f6g7h8i9j0"],
  ["019b6e2c-1111-7abc-8def-000000000002", "019b6e2c-2222-7abc-8def-000000000001"],
])("orders %s before %s", (...values) => {
  expect(read(values.toReversed())).toEqual(values);
});

test.each<readonly [RegExp, string, string | number]>([
  [/hexadecimal/, "1e5", "200"],
  [/versions/, "1.9", "1.10"],
  [/versions/, "1.1", "1.10"],
  [/numbers of different lengths/, "1.10.2", "1.2.10"],
  [/numbers of different lengths/, "t9i10", "t10i2"],
  [/numbers of different lengths/, "9/1B374D84", "16/B374D84"],
  [/length/, "ff", "100"],
  [/case/, "0a", "0B"],
  [/only one of them is a number/, "ab", 12],
  [/time zone/, "2026-01-01T00:00:00", "2026-01-01T00:00:00+02:00"],
  [/milliseconds/, "2026-01-01T00:00:00Z", 1_790_000_000],
  [/names/, "Jan 31 23:59:59", "Feb 01 00:00:01"],
  [/names/, "Dec 31 23:59:59 2025", "Dec 30 00:00:01 2026"],
  [/year/, "31.01.2026", "01.02.2026"],
  [/year/, "12/31/25 23:59", "01/01/26 00:00"],
  [/year/, "31-01-2026-23:59", "01-02-2026-00:00"],
  [/year/, "23:59 01.02.2026", "00:00 02.02.2026"],
  [/12-hour/, "2026-01-01 11:00 AM", "2026-01-01 01:00 PM"],
  [/12-hour/, "12:30:00 AM", "01:00:00 AM"],
  [/zones/, "2026-11-01 01:30:00 EDT", "2026-11-01 01:10:00 EST"],
  [/zones/, "20260101T020000+0200", "20260101T010000+0000"],
  [/units/, "9s", "1m"],
  [/negative/, "-0a", "-0b"],
  [/negative/, "-05", "+03"],
  [/Base64/, "AAAAzw==", "AAAA0A=="],
  [/version 1/, "ffffffff-1111-11ef-8def-000000000001", "00000000-1112-11ef-8def-000000000001"],
])("refuses to guess: %s", (reason, first, second) => {
  expect(read([first, second])).toMatch(reason);
});

test("an offset does not take hexadecimal for a number with an exponent", () => {
  expect(read(["00000200", "000001e5"], false)).toBe("is neither a number nor a time");
});

test("an offset has no versions", () => {
  expect(read(["1.5", "1.250"], false)).toEqual(["1.250", "1.5"]);
});
