import { writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../fixtures/temporaryDirectory.ts";
import { readTrace } from "../format/decode.ts";
import { FILE_ENCODINGS, REFUSED_ENCODINGS } from "../fixtures/fileEncodings.ts";
import { createTextNormalizer, findEncodingError, normalizeText } from "./textEncoding.ts";
import { readTraceTable } from "../table/traceTable.ts";

const directory = directoryForSuite();

/** Returns a trace whose characters take one to four bytes in UTF-8. */
const traceText = (events: number, padding: number): string =>
  [
    '{"format":"tla-trace","version":1,"spec":"Ticks"}',
    ...Array.from({ length: events }, (_, index) =>
      JSON.stringify({
        seq: index + 1,
        action: "Up",
        state: { text: `a\u00e9\u20ac${"😀".repeat(padding)}` },
      }),
    ),
    "",
  ].join("\n");

// A short trace is cached as events, a small one is cached as bytes, and a large one is read again in chunks.
describe.each([
  ["short", traceText(3, 1)],
  ["small", traceText(40, 300)],
  ["large", traceText(330, 1000)],
])("a %s trace", (size, text) => {
  test.each(FILE_ENCODINGS)("saved with %s is read like plain UTF-8", async (encoding, encode) => {
    const file = path.join(directory, `${size}-${encoding}.ndjson`);
    writeFileSync(file, text);
    const expected = await readTrace(file);
    writeFileSync(file, encode(text));
    expect(await readTrace(file)).toEqual(expected);
    const scanned = await readTraceTable(file);
    if (!scanned.ok || !expected.ok) throw new Error("the trace was rejected");
    expect(scanned.value.table.slice()).toEqual(expected.value.events);
  });
});

test("the normalized text does not depend on the chunk boundaries", async () => {
  const prefix = "two";
  const suffixArbitrary = fc.string({ unit: "binary", maxLength: 5 });
  await fc.assert(
    fc.property(suffixArbitrary, fc.array(fc.nat(20)), fc.boolean(), (suffix, sizes, isBigEndian) => {
      const bytes = Buffer.from(`\ufeff${prefix}${suffix}`, "utf16le");
      if (isBigEndian) bytes.swap16();
      const { push, end } = createTextNormalizer();
      const parts = [push(bytes.subarray(0, 1))];
      let offset = 1;
      for (const size of sizes) parts.push(push(bytes.subarray(offset, (offset += size))));
      parts.push(push(bytes.subarray(offset)), end());
      expect(Buffer.concat(parts)).toEqual(Buffer.from(prefix + suffix));
    }),
  );
});

describe("encoding errors", () => {
  const encodingErrorOf = (bytes: Buffer) => findEncodingError(normalizeText(bytes));
  test.each([
    [
      "Windows-1252",
      Buffer.from("one\ncaf\xe9 noir", "latin1"),
      2,
      /byte E9 \("é" in Windows-1252\) after "caf"/,
    ],
    [
      "an invalid byte after U+FFFD",
      Buffer.concat([Buffer.from("\ufffd"), Buffer.from([0x80])]),
      1,
      /byte 80 .* after/,
    ],
  ])("reports %s with its line", (...[, bytes, line, message]) => {
    expect(encodingErrorOf(bytes)).toMatchObject({
      line,
      message: expect.stringMatching(message) as unknown,
    });
  });
  test("reports no error for valid UTF-8", () => {
    expect(encodingErrorOf(Buffer.from("caf\u00e9 \ufffd"))).toBeUndefined();
  });
});

test.each(REFUSED_ENCODINGS)("a trace is refused with the cause: %s", async (cause, encode) => {
  const file = path.join(directory, "refused.ndjson");
  writeFileSync(file, encode(traceText(3, 1)));
  expect(await readTrace(file)).toMatchObject({
    problems: [{ code: "TRC013", file, message: expect.stringContaining(cause) as unknown }],
  });
});

test("UTF-16 that ends within a character is refused", () => {
  expect(() => normalizeText(Buffer.from("\ufeffab", "utf16le").subarray(0, -1))).toThrow("incomplete");
});

test.each(["10%\r100%\nnext\n", "a\r", "SQLite\0\r\0", "\x01\0\x02\0\0\0"])("passes %j through", (text) => {
  expect(normalizeText(Buffer.from(text)).toString()).toBe(text);
});

test("UTF-16 to which lines were appended in a single-byte encoding is refused", async () => {
  const lines = fc.array(fc.stringMatching(/^[ -~]{0,20}$/), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(lines, (appended) => {
      const parts = [Buffer.from("\ufeffa\r\n", "utf16le"), Buffer.from(`${appended.join("\r\n")}\r\n`)];
      expect(() => normalizeText(Buffer.concat(parts))).toThrow("marked as UTF-16");
    }),
  );
});

test("whether carriage returns are refused does not depend on the chunks", async () => {
  const chunks = fc.array(fc.stringMatching(/^[a\r\n]{0,5}$/));
  await fc.assert(
    fc.property(chunks, (texts) => {
      const normalizer = createTextNormalizer();
      const read = () => {
        for (const text of texts) normalizer.push(Buffer.from(text));
        normalizer.end();
      };
      if (/^[^\n]*\r[^\n]+$/.test(texts.join(""))) expect(read).toThrow("carriage returns");
      else expect(read).not.toThrow();
    }),
  );
});
