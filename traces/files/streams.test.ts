import { execFileSync } from "node:child_process";
import { open, type FileHandle } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { describe, expect, it, onTestFinished } from "vitest";
import { directoryForTest } from "../fixtures/temporaryDirectory.ts";
import { isStream, readStreamLines } from "./streams.ts";

/** Starts to read a new named pipe, and opens its other end. */
const openPipe = async () => {
  const file = path.join(directoryForTest(), "pipe");
  execFileSync("mkfifo", [file]);
  const controller = new AbortController();
  const lines = readStreamLines(file, controller.signal);
  let pending: ReturnType<typeof lines.next> | undefined = lines.next();
  /** Returns the next text, the next problem, or null at the end. */
  const next = async () => {
    const { value } = await (pending ?? lines.next());
    pending = undefined;
    if (value === undefined) return null;
    return value.ok ? value.value.toString() : value.problems[0];
  };
  const writer: FileHandle = await open(file, "w");
  onTestFinished(async () => {
    controller.abort();
    await writer.close();
  });
  return { file, next, writer, controller };
};

describe.skipIf(process.platform === "win32")("reading a pipe", () => {
  it("recognizes streams", async () => {
    const { file } = await openPipe();
    const paths = ["-", "/dev/stdin", file, path.dirname(file), `${file}-missing`, "/dev/null"];
    expect(paths.filter(isStream)).toEqual(["-", "/dev/stdin", file]);
  });

  it("yields complete lines as they arrive, and the unterminated last line at the end", async () => {
    const { next, writer } = await openPipe();
    const bytes = Buffer.from("\ufeffa\nbé\nc");
    await writer.write(bytes.subarray(0, 7));
    expect(await next()).toBe("a\n");
    await writer.write(bytes.subarray(7));
    expect(await next()).toBe("bé\n");
    await writer.close();
    expect([await next(), await next()]).toEqual(["c", null]);
  });

  it.each([
    ["gzip", gzipSync("a\nb\n")],
    ["UTF-16", Buffer.from("\ufeffa\nb\n", "utf16le")],
  ])("reads %s, even if the first byte arrives alone", async (_, bytes) => {
    const { next, writer } = await openPipe();
    await writer.write(bytes.subarray(0, 1));
    await delay(10);
    await writer.write(bytes.subarray(1));
    await writer.close();
    expect([await next(), await next()]).toEqual(["a\nb\n", null]);
  });

  it("refuses unmarked UTF-16 without waiting for the end", async () => {
    const { next, writer } = await openPipe();
    await writer.write(Buffer.from("ab\n", "utf16le"));
    expect(await next()).toMatchObject({
      code: "TRC013",
      message: expect.stringContaining("UTF-16") as unknown,
    });
  });

  it("ends when it is aborted, without the line that is still arriving", async () => {
    const { next, writer, controller } = await openPipe();
    await writer.write("n=1\nn=1");
    expect(await next()).toBe("n=1\n");
    const end = next();
    controller.abort();
    expect(await end).toBeNull();
  });

  it("blocks a producer that is faster than the consumer, and loses nothing", async () => {
    const { next, writer } = await openPipe();
    const block = `${"x".repeat(1023)}\n`.repeat(64);
    let written = 0;
    const producer = (async () => {
      for (; written < 64; written += 1) await writer.appendFile(block);
      await writer.close();
    })();
    await delay(200);
    expect(written).toBeLessThan(16);
    let length = 0;
    for (let text = await next(); typeof text === "string"; text = await next()) length += text.length;
    await producer;
    expect(length).toBe(64 * block.length);
  });

  it("refuses a line of more than 8 MiB without waiting for its end", async () => {
    const { file, next, writer } = await openPipe();
    await writer.write("a\nb\n");
    expect(await next()).toBe("a\nb\n");
    const writing = writer.appendFile("x".repeat(9 * 1024 * 1024)).catch(() => undefined);
    expect(await next()).toMatchObject({ code: "TRC014", file, line: 3 });
    expect(await next()).toBeNull();
    await writing;
  });
});
