import { appendFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { readTrace } from "../format/decode.ts";
import type { LocatedEvent } from "../format/trace.ts";
import { FileChangedError, scanTraceFile, type EventCursor } from "./traceFile.ts";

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
  const scanned = await scanTraceFile(file);
  if (!scanned.ok) throw new Error(JSON.stringify(scanned.problems));
  return scanned.value;
};

const readAll = async ({ next }: EventCursor): Promise<readonly LocatedEvent[]> => {
  const events: LocatedEvent[] = [];
  for (let event = await next(); event !== undefined; event = await next()) events.push(event);
  return events;
};

describe("rereading a scanned trace file", () => {
  // A short file is cached as events, and a small file as bytes. A 3 MB file is read in chunks of 1 MiB,
  // whose boundaries can fall inside a line or a two-byte character.
  test.each([
    ["short", 5, 3],
    ["small", 12, 5_000],
    ["large", 300, 5_000],
  ])("returns the same events as readTrace on every read of a %s file", async (name, events, padding) => {
    const file = await writeTrace(`${name}.ndjson`, events, padding);
    const { read, events: count, bytes, header } = await scan(file);
    const expected = await readTrace(file);
    if (!expected.ok) throw new Error("unreadable");
    const reads = [await readAll(read()), await readAll(read())];
    for (const readEvents of reads) {
      expect(readEvents.map((located) => ({ ...located }))).toEqual(expected.value.events);
    }
    expect({ count, header }).toEqual({ count: events, header: expected.value.header });
    expect(bytes > 256 * 1024).toBe(name === "large");
  });

  test("rejects a file that has changed since the scan", async () => {
    const { read } = await scan(await writeTrace("changed.ndjson", 300, 5_000));
    const cursor = read();
    expect((await cursor.next())?.event.seq).toBe(1);
    await appendFile(path.join(directory, "changed.ndjson"), `${eventLine(301, 1)}\n`);
    await expect(readAll(cursor)).rejects.toBeInstanceOf(FileChangedError);
    await expect(readAll(read())).rejects.toMatchObject({ problem: { code: "TRC004" } });
  });

  test("rejects a file that has been removed since the scan", async () => {
    const file = await writeTrace("removed.ndjson", 300, 5_000);
    const { read } = await scan(file);
    await rm(file);
    await expect(readAll(read())).rejects.toBeInstanceOf(FileChangedError);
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
