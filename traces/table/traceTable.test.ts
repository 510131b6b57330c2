import { appendFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { readTrace } from "../format/decode.ts";
import { readTraceTable, toTrace } from "./traceTable.ts";

const directory = directoryForSuite();

const eventLine = (seq: number, padding: number): string =>
  JSON.stringify({ seq, action: "Up", state: { n: seq, text: "\u00e9".repeat(padding) } });

const writeTrace = async (name: string, events: number, padding: number): Promise<string> => {
  const file = path.join(directory, name);
  const header = JSON.stringify({ format: "tla-trace", version: 1, spec: "Ticks" });
  const lines = Array.from({ length: events }, (_, index) => eventLine(index + 1, padding));
  await writeFile(file, [header, ...lines, ""].join("\n"));
  return file;
};

const scan = async (file: string) => {
  const scanned = await readTraceTable(file);
  if (!scanned.ok) throw new Error(JSON.stringify(scanned.problems));
  return scanned.value;
};

describe("the table of a trace file", () => {
  // The chunks of a 3 MB file can end inside a line or a two-byte character.
  test.each([
    ["short", 5, 3],
    ["large", 300, 5_000],
  ])(
    "has the events that readTrace returns for a %s file, whatever happens to the file",
    async (name, events, padding) => {
      const file = await writeTrace(`${name}.ndjson`, events, padding);
      const [table, expected] = [await scan(file), await readTrace(file)];
      await rm(file);
      expect(table.events).toBe(events);
      expect({ ok: true, value: toTrace(table) }).toEqual(expected);
    },
  );

  test("keeps the events between a leading gap and the next gap", async () => {
    const file = await writeTrace("gaps.ndjson", 0, 0);
    const gap = (seq: number) => JSON.stringify({ seq, gap: "lost" });
    await appendFile(file, [gap(1), eventLine(2, 1), gap(3), eventLine(4, 1), ""].join("\n"));
    const trace = toTrace(await scan(file));
    expect(trace.afterLeadingGap).toMatchObject({ events: [{ line: 3 }], gap: { line: 4 } });
    expect({ ok: true, value: trace }).toEqual(await readTrace(file));
  });

  test("computes a digest that depends only on the contents", async () => {
    const [original, copy, different] = [
      await writeTrace("1", 3, 1),
      await writeTrace("2", 3, 1),
      await writeTrace("3", 3, 2),
    ];
    const digests = [await scan(original), await scan(copy), await scan(different)].map(
      ({ digest }) => digest,
    );
    expect(digests[0]).toBe(digests[1]);
    expect(digests[0]).not.toBe(digests[2]);
    expect(digests[0]).toMatch(/^[0-9a-f]{64}$/);
  });
});
