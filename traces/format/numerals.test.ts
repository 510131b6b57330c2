import { writeFileSync } from "node:fs";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { readTraceTable } from "../table/traceTable.ts";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { MINIMUM_THRESHOLDS, withThresholds } from "../fixtures/thresholds.ts";
import { parseItfText } from "../logs/itf/fromItf.ts";
import { readLog } from "../logs/fixtures/readLog.ts";
import { exactTimesOf } from "../ordering/exactTimes.ts";
import type { TraceEvent } from "./traceTypes.ts";
import { toConverter } from "../logs/converters/converter.ts";

// Every reader gives a numeral the same exact value, or refuses it.

const directory = directoryForSuite();

const write = (name: string, content: string | Buffer): string => {
  writeFileSync(path.join(directory, name), content);
  return path.join(directory, name);
};

const scan = async (content: string | Buffer): Promise<TraceEvent | string | undefined> => {
  const file = await readTraceTable(write("trace.ndjson", content));
  return file.ok ? file.value.table.slice()[0]?.event : file.problems[0]?.message;
};

const READERS: Readonly<Record<string, (line: string) => Promise<TraceEvent | string | undefined>>> = {
  "a short trace": scan,
  "a long trace": (line) => withThresholds(MINIMUM_THRESHOLDS, () => scan(line)),
  "a compressed trace": (line) => scan(gzipSync(line)),
  "a log": async (line) => {
    const log = await readLog(write("app.log", line), {
      spec: "Spec",
      fromLog: toConverter((record) => record as object),
    });
    return log.ok ? log.value[0]?.events[0]?.event : log.problems[0]?.message;
  },
};

const INTEGERS: readonly (readonly [numeral: string, digits: string])[] = [
  ["10000000000000001", "10000000000000001"],
  ["-9007199254740993", "-9007199254740993"],
  ["9223372036854775808.0", "9223372036854775808"],
  ["9223372036854775807.000", "9223372036854775807"],
  ["9.223372036854775807E+018", "9223372036854775807"],
  ["92233720368547758070e-1", "9223372036854775807"],
];

const INEXACT = [
  "1e-1000",
  "-1E-400",
  "1e-0400",
  "2.5e-99999",
  `0.${"0".repeat(400)}1`,
  "9007199254740993.5",
];

const lineWith = (numeral: string): string => `{"action":"Set","args":{"v":[${numeral}],"zero":0}}\n`;

describe.each(Object.entries(READERS))("in %s", (_, read) => {
  test.each(INTEGERS)("%s is exact", async (numeral, digits) =>
    expect(await read(lineWith(numeral))).toMatchObject({ args: { v: [{ "#bigint": digits }] } }),
  );

  test.each(INEXACT)("%s is refused, and named", async (numeral) =>
    expect(await read(lineWith(numeral))).toContain(numeral.slice(0, 60)),
  );

  test.each(["0e-1000", "0.0E-99999"])("%s is 0", async (numeral) =>
    expect(await read(lineWith(numeral))).toMatchObject({ args: { v: [0] } }),
  );

  test("a time keeps its digits", async () => {
    const event = await read('{"action":"Set","began":1767225600123456789,"ended":1767225600123456790}\n');
    expect(exactTimesOf(event as object)).toEqual({
      began: "1767225600123456789",
      ended: "1767225600123456790",
    });
  });
});

test("in ITF, they have the same values", () => {
  for (const [numeral, digits] of INTEGERS)
    expect(parseItfText(`[${numeral}]`)).toEqual([{ "#bigint": digits }]);
  for (const numeral of INEXACT) expect(() => parseItfText(`[${numeral}]`)).toThrow(numeral.slice(0, 60));
});
