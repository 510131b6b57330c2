import * as fc from "fast-check";
import { expect, test } from "vitest";
import { excerpt, scanJson } from "../format/jsonValue.ts";
import { createLineSplitter, lineText, type RawLine } from "./lineSplitter.ts";

const split = (chunks: readonly string[], limit = 1000): readonly RawLine[] => {
  const splitter = createLineSplitter(limit);
  return [...chunks.flatMap((chunk) => splitter.push(Buffer.from(chunk))), ...splitter.end()];
};
const textOf = ({ bytes }: RawLine): string => bytes.toString();

test("the line splitter returns the same lines for any chunk boundaries", async () => {
  const chunkArbitrary = fc.string({ unit: fc.constantFrom("a", "b", "\n"), maxLength: 6 });
  await fc.assert(
    fc.property(fc.array(chunkArbitrary), (chunks) => {
      const lines = split(chunks);
      const expected = chunks.join("").split("\n");
      const last = expected.pop();
      if (last !== "" && last !== undefined) expected.push(last);
      expect(lines.map(textOf)).toEqual(expected);
      expect(lines.map(({ number }) => number)).toEqual(expected.map((_, index) => index + 1));
      expect(lines.map(({ terminated }) => terminated)).toEqual(
        expected.map((_, index) => last === "" || index < expected.length - 1),
      );
    }),
  );
});

test("the line splitter allows the caller to reuse a chunk's buffer", async () => {
  const chunkArbitrary = fc.string({ unit: fc.constantFrom("a", "b", "\n"), maxLength: 6 });
  await fc.assert(
    fc.property(fc.array(chunkArbitrary), (chunks) => {
      const splitter = createLineSplitter(1000);
      const buffer = Buffer.alloc(6);
      const lines = chunks.flatMap((chunk) =>
        splitter.push(buffer.subarray(0, buffer.write(chunk))).map(textOf),
      );
      expect([...lines, ...splitter.end().map(textOf)]).toEqual(split(chunks).map(textOf));
    }),
  );
});

test("the line splitter skips a line over the limit and returns the next line intact", () => {
  const lines = split(["aaa\nbb", "bb", "bb\ncc", "c\nddddd"], 4);
  expect(lines.map((line) => (line.tooLong ? "too long" : textOf(line)))).toEqual([
    "aaa",
    "too long",
    "ccc",
    "too long",
  ]);
  expect(lines.map(({ bytes }) => bytes.length)).toEqual([3, 0, 3, 0]);
});

test("scanJson finds duplicate keys only within one object, regardless of escaping", () => {
  const firstDuplicateKey = (json: string): string | undefined => scanJson(json).duplicateKeys[0];
  expect(firstDuplicateKey('{"a":1,"b":{"a":2},"c":[{"a":3},{"a":4}]}')).toBeUndefined();
  expect(firstDuplicateKey('{"a":{"b":1},"c":{"b":2,"b":3}}')).toBe("b");
  expect(firstDuplicateKey('{"a\\"":1,"a\\u0022":2}')).toBe('a"');
  expect(firstDuplicateKey('{"\\\\":1,"x":"\\\\","\\\\":2}')).toBe("\\");
  expect(firstDuplicateKey('{"__proto__":1,"__proto__":2}')).toBe("__proto__");
  expect(firstDuplicateKey('{"a":":{\\"a\\":","b":"}"}')).toBeUndefined();
});

test("excerpt truncates long values and escapes terminal control characters", () => {
  expect(excerpt("x".repeat(100))).toHaveLength(60);
  expect(excerpt("\u009b31m\u001b")).toBe('"\\u009b31m\\u001b"');
  expect(excerpt(undefined)).toBe("nothing");
  expect(excerpt(Infinity)).toBe("Infinity");
});

test("a line is decoded without its CRLF, even if a chunk ends inside a character", () => {
  const splitter = createLineSplitter(10);
  const lines = [...Buffer.from("é\r\n\r\nb\n")].flatMap((byte) => splitter.push(Buffer.from([byte])));
  expect(lines.map(lineText)).toEqual(["é", "", "b"]);
});
