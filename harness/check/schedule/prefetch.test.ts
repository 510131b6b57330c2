import { writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test, vi } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { createRunPrefetcher, createTracePrefetcher } from "./prefetch.ts";
import { readTraceTable, toTrace } from "../../../traces/table/traceTable.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";

const directory = directoryForSuite();

const HEADER = '{"format":"tla-trace","version":1,"spec":"S"}';
const writeTrace = async (name: string, lines: readonly string[]): Promise<string> => {
  const file = path.join(directory, name);
  await writeFile(file, `${[HEADER, ...lines].join("\n")}\n`);
  return file;
};
const event = (seq: number, note: string): string =>
  JSON.stringify({ seq, action: "A", state: { x: seq, note } });

describe("prefetching", () => {
  test("returns each short file once, with the same result as a later read, whether or not it is valid", async () => {
    const validFile = await writeTrace("valid.ndjson", [event(1, "a"), event(2, "b")]);
    const invalidFile = await writeTrace("invalid.ndjson", [event(1, "a"), event(3, "b")]);
    const compressedFile = await writeTrace("long.ndjson.gz", [event(1, "x")]);
    const prefetcher = createTracePrefetcher([
      directory,
      path.join(directory, "none"),
      compressedFile,
      invalidFile,
      validFile,
    ]);
    expect(prefetcher.take(validFile)).toBeUndefined();
    prefetcher.start();
    prefetcher.start();
    const prefetched = await vi.waitUntil(() => prefetcher.take(validFile), { timeout: 20_000 });
    expect(prefetcher.take(validFile)).toBeUndefined();
    expect(prefetcher.take(compressedFile)).toBeUndefined();
    const scanned = await readTraceTable(validFile);
    if (!prefetched.ok || !scanned.ok) throw new Error("expected a valid trace");
    expect(toTrace(prefetched.value)).toEqual(toTrace(scanned.value));
    expect(await prefetcher.take(invalidFile)).toMatchObject({
      ok: false,
      problems: [{ code: "TRC051", line: 3 }],
    });
  });

  test("reads the runs for fromRun in order, and stops at the first long run", async () => {
    const logs = { first: "a", second: "b", long: "c".repeat(2_000_000), last: "d" };
    const runs = await Promise.all(
      Object.entries(logs).map(async ([name, line]) => ({
        files: [await writeTrace(`${name}.log`, [line])],
      })),
    );
    const seenRecords: unknown[] = [];
    const prefetcher = createRunPrefetcher(runs, {
      fromLog: toConverter(
        (record) => typeof record === "string" && seenRecords.push(record) > 0 && { action: record },
        { maySkip: ["*"] },
      ),
      fromRun: (records) => records,
    });
    prefetcher.start();
    const [takeFirst, takeSecond, ...takeOthers] = runs.map((run) => () => prefetcher.take(run));
    expect(await vi.waitUntil(() => takeSecond?.(), { timeout: 20_000 })).toMatchObject({
      value: { traces: [{ events: [{ event: { action: "b" } }] }] },
    });
    expect(await takeFirst?.()).toMatchObject({ ok: true });
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect([seenRecords, takeOthers.map((take) => take())]).toEqual([
      ["a", "b"],
      [undefined, undefined],
    ]);
  });

  test("stops on request", async () => {
    const files = await Promise.all(
      Array.from({ length: 50 }, (_, index) => writeTrace(`${index}.ndjson`, [event(1, String(index))])),
    );
    const prefetcher = createTracePrefetcher(files);
    prefetcher.start();
    prefetcher.stop();
    await Promise.all([import("../assemble/traceSource.ts"), import("./batches.ts")]);
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(files.map(prefetcher.take)).toEqual(files.map(() => undefined));
  });
});
