import { expect, test } from "vitest";
import type { FromLog } from "../logEvent.ts";
import { parseLogRecords } from "../logRecords.ts";
import { withDeferredResults } from "./deferredResults.ts";
import { convertRecord } from "./fromLog.ts";
import { withholdArrays } from "./withholdArrays.ts";

/** Returns the arguments of the events of a log. */
const convertLog = async (
  text: string,
  create: () => FromLog,
  hasCopy = true,
): Promise<readonly unknown[]> => {
  const fromLog = withholdArrays(create(), () => Promise.resolve(hasCopy ? create() : undefined), false);
  const args: unknown[] = [];
  const earlier: unknown[] = [];
  const records = parseLogRecords(text);
  for (const record of records) {
    const place = { file: "a.log", line: record.line, earlier, isLast: record === records.at(-1) };
    const result = await withDeferredResults(fromLog, (convert) =>
      convertRecord(record, convert, place, structuredClone),
    );
    if (typeof result === "string") throw new Error(result);
    args.push(...result.flatMap(({ events }) => events.map((event) => event.args)));
  }
  return args;
};

const countsRecords = (): FromLog => {
  let count = 0;
  return (record) => {
    count += 1;
    const sale = record as { amount?: number };
    return sale.amount === undefined ? null : { action: "Sell", args: { count, amount: (sale.amount *= 2) } };
  };
};

test("a function that takes elements gets each of them once, unchanged, and no array", async () => {
  const log = '[{"amount":1},{"amount":2}]\n[{"other":1}]\n{"amount":3}\n';
  expect(await convertLog(log, countsRecords)).toEqual([
    { count: 1, amount: 2 },
    { count: 2, amount: 4 },
    { count: 4, amount: 6 },
  ]);
});

test("a function that takes arrays gets each of them once", async () => {
  const counts: unknown[][] = [];
  const countsArrays = (): FromLog => {
    const seen: unknown[] = [];
    counts.push(seen);
    return (ops) => ({ action: "Commit", args: { count: seen.push(ops), size: (ops as unknown[]).length } });
  };
  expect(await convertLog('[{"a":1},{"a":2}]\n[{"a":3}]\n', countsArrays)).toEqual([
    { count: 1, size: 2 },
    { count: 2, size: 1 },
  ]);
  expect(counts[0]).toHaveLength(2);
});

test("a function gets an array that it only remembers", async () => {
  const pairsArrays = (): FromLog => {
    let size: number | undefined;
    return (record) => {
      if (Array.isArray(record)) size = record.length;
      return record === "commit" ? { action: "Commit", args: { size } } : null;
    };
  };
  expect(await convertLog('[{"a":1},{"a":2}]\ncommit\n', pairsArrays)).toEqual([{ size: 2 }]);
});

test("elements are still converted if there is no copy", async () => {
  expect(await convertLog('[{"amount":1}]\n', countsRecords, false)).toMatchObject([{ amount: 2 }]);
});
