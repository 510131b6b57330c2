import { execFileSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import { appendFile, mkdir, mkdtemp, readFile, rm, symlink, utimes, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { readTrace } from "../format/decode.ts";
import { readTraceTable } from "../table/traceTable.ts";
import { findTraces } from "./findTraces.ts";
import type { Result } from "../problem.ts";
import { readRegularFile } from "./regularFile.ts";

let directory = "";
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "traces-"));
});
afterEach(() => rm(directory, { recursive: true }));

const pathOf = (...parts: string[]): string => join(directory, ...parts);
const problemCodes = <T>(result: Result<T>): readonly string[] =>
  result.ok ? [] : result.problems.map(({ code }) => code);
const TRACE = '{"format":"tla-trace","version":1,"spec":"Spec"}\n{"seq":1,"action":"Next"}\n';

describe("reading a file", () => {
  test("does not blame the file for a write of its consumer", async () => {
    await writeFile(pathOf("a.log"), TRACE);
    const reading = readRegularFile(pathOf("a.log"), async (chunks) => {
      for await (const chunk of chunks) await writeFile(pathOf("missing", "copy"), chunk);
    });
    await expect(reading).rejects.toMatchObject({ path: pathOf("missing", "copy") });
  });

  test("returns the trace with its path and does not modify the file", async () => {
    await writeFile(pathOf("t.ndjson"), TRACE);
    const result = await readTrace(pathOf("t.ndjson"));
    expect(result).toMatchObject({ ok: true, value: { file: pathOf("t.ndjson"), events: [{ line: 2 }] } });
    expect(await readFile(pathOf("t.ndjson"), "utf8")).toBe(TRACE);
  });

  test("follows a symbolic link to a file", async () => {
    await writeFile(pathOf("t.ndjson"), TRACE);
    await symlink(pathOf("t.ndjson"), pathOf("link"));
    expect((await readTrace(pathOf("link"))).ok).toBe(true);
  });

  test("reads across chunk boundaries", async () => {
    const events = Array.from({ length: 30_000 }, (_, index) => `{"seq":${index + 1},"action":"Näxt"}\n`);
    await writeFile(pathOf("t.ndjson"), `${TRACE.split("\n", 1).join("")}\n${events.join("")}`);
    const result = await readTrace(pathOf("t.ndjson"));
    expect(result.ok && result.value.events.length).toBe(30_000);
  });

  test.each([1, 300, 40_000])("reads a gzipped trace of %d events", async (count) => {
    const events = Array.from({ length: count }, (_, index) => `{"seq":${index + 1},"action":"Next"}\n`);
    const text = `${TRACE.split("\n", 1).join("")}\n${events.join("")}`;
    await writeFile(pathOf("t.ndjson"), text);
    const uncompressed = await readTrace(pathOf("t.ndjson"));
    await writeFile(pathOf("t.ndjson"), gzipSync(text));
    expect(await readTrace(pathOf("t.ndjson"))).toEqual(uncompressed);
    const read = await readTraceTable(pathOf("t.ndjson"));
    expect(read.ok && read.value.table.slice().at(-1)?.event.seq).toBe(count);
  });

  test.each([
    ["a truncated gzip file", gzipSync(TRACE).subarray(0, -12), /gzip file that is damaged or incomplete/],
    [
      "a gzip file that exceeds the size limit when decompressed",
      gzipSync(Buffer.alloc(257 * 1024 * 1024), { level: 1 }),
      /decompresses to more than 256 MiB/,
    ],
    ["zstd", Buffer.from("28b52ffd0458", "hex"), /zstd file that is damaged or incomplete/],
  ])("TRC002: %s", async (_name, bytes, message) => {
    await writeFile(pathOf("app.log.gz"), bytes);
    expect(await readTrace(pathOf("app.log.gz"))).toMatchObject({
      problems: [{ code: "TRC002", message: expect.stringMatching(message) as unknown }],
    });
  });

  test("TRC001: the path does not exist, or has a file in place of a directory", async () => {
    await writeFile(pathOf("file"), "");
    expect(problemCodes(await readTrace(pathOf("nowhere")))).toEqual(["TRC001"]);
    expect(problemCodes(await readTrace(pathOf("file", "t.ndjson")))).toEqual(["TRC001"]);
  });

  test("TRC002: the operating system reports an error", async () => {
    await symlink(pathOf("loop"), pathOf("loop"));
    expect(problemCodes(await readTrace(pathOf("loop")))).toEqual(["TRC002"]);
  });

  test("TRC003: a directory, a device, or a FIFO without a writer", async () => {
    execFileSync("mkfifo", [pathOf("fifo")]);
    expect(problemCodes(await readTrace(directory))).toEqual(["TRC003"]);
    expect(problemCodes(await readTrace("/dev/zero"))).toEqual(["TRC003"]);
    expect(problemCodes(await readTrace(pathOf("fifo")))).toEqual(["TRC003"]);
  });

  const readDuringChange = async (change: (path: string) => Promise<void>) => {
    await writeFile(pathOf("t.ndjson"), TRACE);
    await utimes(pathOf("t.ndjson"), 1, 1);
    const result = await readRegularFile(pathOf("t.ndjson"), async (source) => {
      let bytes = 0;
      for await (const chunk of source) {
        bytes += chunk.length;
        await change(pathOf("t.ndjson"));
      }
      return bytes;
    });
    if (!result.ok) throw new Error("cannot read the file");
    return result.value;
  };

  test("TRC004: the file grows, shrinks or is rewritten while it is read", async () => {
    const afterAppend = await readDuringChange((path) => appendFile(path, "more"));
    expect(afterAppend).toMatchObject({ value: TRACE.length, changed: { code: "TRC004" } });
    expect((await readDuringChange((path) => writeFile(path, ""))).changed?.code).toBe("TRC004");
    expect((await readDuringChange((path) => writeFile(path, TRACE))).changed?.code).toBe("TRC004");
    const withRestoredMtime = await readDuringChange(async (path) => {
      await appendFile(path, "more");
      await utimes(path, 1, 1);
    });
    expect(withRestoredMtime.changed?.code).toBe("TRC004");
    expect((await readDuringChange(() => Promise.resolve())).changed).toBeUndefined();
  });

  test("TRC004: rejects a trace that is still being written, regardless of how much was read", async () => {
    // The file must be larger than one chunk, because a smaller file is read in a single call.
    const [header = "", ...events] = TRACE.split("\n");
    await writeFile(pathOf("t.ndjson"), [header, " ".repeat(300_000), ...events].join("\n"));
    let isDone = false;
    const appendUntilRead = (): void => {
      appendFileSync(pathOf("t.ndjson"), "\n");
      if (!isDone) setImmediate(appendUntilRead);
    };
    appendUntilRead();
    const result = await readTrace(pathOf("t.ndjson"));
    isDone = true;
    expect(problemCodes(result)[0]).toBe("TRC004");
  });

  test("rethrows an error that is not a system error", async () => {
    await writeFile(pathOf("t.ndjson"), TRACE);
    await expect(
      readRegularFile(pathOf("t.ndjson"), () => Promise.reject(new Error("a bug"))),
    ).rejects.toThrow("a bug");
  });
});

describe("finding traces", () => {
  test("returns listed files and searches directories recursively, in sorted order and without duplicates", async () => {
    await mkdir(pathOf("a", "deep.ndjson"), { recursive: true });
    for (const name of [
      "b.ndjson",
      "a/2.ndjson",
      "a/1.ndjson",
      "a/deep.ndjson/3.ndjson",
      "a/notes.txt",
      "other",
    ]) {
      await writeFile(pathOf(name), TRACE);
    }
    const result = await findTraces([pathOf("other"), pathOf("a"), pathOf("a", "1.ndjson"), directory]);
    const expected = ["other", "a/1.ndjson", "a/2.ndjson", "a/deep.ndjson/3.ndjson", "b.ndjson"];
    expect(result).toEqual({ ok: true, value: expected.map((name) => pathOf(name)) });
  });

  test("does not follow circular links to directories", async () => {
    await writeFile(pathOf("t.ndjson"), TRACE);
    await symlink(directory, pathOf("again"));
    expect(await findTraces([directory])).toEqual({ ok: true, value: [pathOf("t.ndjson")] });
  });

  test("reports every missing path and every directory without a trace", async () => {
    await mkdir(pathOf("empty"));
    await writeFile(pathOf("t.ndjson"), TRACE);
    const result = await findTraces([pathOf("nowhere"), pathOf("t.ndjson"), pathOf("empty")]);
    expect(problemCodes(result)).toEqual(["TRC001", "TRC005"]);
    expect(!result.ok && result.problems.map(({ file }) => file)).toEqual([
      pathOf("nowhere"),
      pathOf("empty"),
    ]);
    expect(problemCodes(await findTraces([]))).toEqual(["TRC005"]);
  });
});
