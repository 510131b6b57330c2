import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createFrameReader, encodeFrame, type FramingError } from "./channel.ts";
import { SERVER_LIMITS } from "./limits.ts";

/** Feeds chunks to a frame reader, and returns its frames, its error and the number of buffered bytes. */
const readAll = (chunks: readonly Buffer[], maxBytes?: number) => {
  const reader = createFrameReader(maxBytes);
  const frames: string[] = [];
  let error: FramingError | null = null;
  for (const chunk of chunks) {
    const batch = reader.push(chunk);
    frames.push(...batch.frames.map((frame) => frame.toString("hex")));
    error = batch.error;
  }
  return { frames, error, pending: reader.bufferedBytes() };
};

/** Splits a buffer at the given offsets. */
const split = (bytes: Buffer, offsets: readonly number[]): readonly Buffer[] => {
  const ends = [...offsets.map((offset) => offset % (bytes.length + 1)), bytes.length].sort((a, b) => a - b);
  return ends.map((end, index) => bytes.subarray(ends[index - 1] ?? 0, end));
};

const payload = fc.uint8Array({ minLength: 1, maxLength: 300 }).map((bytes) => Buffer.from(bytes));
const offsets = fc.array(fc.nat(5000), { maxLength: 40 });

describe("the frame reader", () => {
  test("returns the same frames however the stream is split", async () => {
    await fc.assert(
      fc.property(fc.array(payload, { maxLength: 12 }), offsets, (payloads, cuts) => {
        const stream = Buffer.concat(payloads.map((bytes) => encodeFrame(bytes)));
        const expected = payloads.map((bytes) => bytes.toString("hex"));
        expect(readAll(split(stream, cuts))).toEqual({ frames: expected, error: null, pending: 0 });
      }),
    );
  });

  test("never throws on arbitrary bytes, and gives the same result however they are split", async () => {
    const bytes = fc.uint8Array({ maxLength: 400 }).map((array) => Buffer.from(array));
    await fc.assert(
      fc.property(bytes, offsets, (stream, cuts) => {
        const [unsplitResult, splitResult] = [readAll([stream], 64), readAll(split(stream, cuts), 64)];
        expect(splitResult).toEqual(unsplitResult);
      }),
    );
  });

  test("buffers at most one frame of the maximum length", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 400 }), offsets, (stream, cuts) => {
        const reader = createFrameReader(64);
        for (const chunk of split(Buffer.from(stream), cuts)) {
          reader.push(chunk);
          expect(reader.bufferedBytes()).toBeLessThan(4 + 64);
        }
      }),
    );
  });

  test("returns the frames before an invalid length, and none after it", () => {
    const validFrame = encodeFrame(Buffer.from("good"));
    for (const [length, error] of [
      [2 ** 30, "oversized"],
      [2 ** 32 - 1, "oversized"],
      [SERVER_LIMITS.frameBytes + 1, "oversized"],
      [0, "empty"],
    ] as const) {
      const invalidHeader = Buffer.alloc(4);
      invalidHeader.writeUInt32BE(length);
      const result = readAll([Buffer.concat([validFrame, invalidHeader, validFrame]), validFrame]);
      expect(result).toEqual({ frames: [Buffer.from("good").toString("hex")], error, pending: 0 });
    }
  });

  test("applies a lower limit to the first frame", () => {
    const errorOf = (...sizes: number[]) =>
      createFrameReader(64, 8).push(Buffer.concat(sizes.map((size) => encodeFrame(Buffer.alloc(size)))))
        .error;
    expect([errorOf(8, 64), errorOf(9), errorOf(8, 65)]).toEqual([null, "oversized", "oversized"]);
  });

  test("reads a frame of the maximum length, while longer or empty frames cannot be encoded", () => {
    const longest = Buffer.alloc(SERVER_LIMITS.frameBytes, 1);
    expect(createFrameReader().push(encodeFrame(longest)).frames[0]?.equals(longest)).toBe(true);
    expect(() => encodeFrame(Buffer.alloc(SERVER_LIMITS.frameBytes + 1))).toThrow("cannot send a frame");
    expect(() => encodeFrame(Buffer.alloc(0))).toThrow("cannot send a frame");
  });
});
