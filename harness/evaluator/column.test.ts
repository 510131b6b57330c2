import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Column } from "./column.ts";

const encode = (items: readonly number[]): string => {
  const column = new Column();
  for (const item of items) column.push(item);
  return column.encode();
};

/** Reads the format as its description says, with unbounded integers. */
const decode = (content: string): readonly number[] => {
  let item = 0n;
  return (content.split(" ")[1]?.match(/[P-o]*[0-O]/gu) ?? []).map((digits) => {
    const bits = Buffer.from(digits).reduceRight((sum, byte) => 32n * sum + BigInt((byte - 48) % 32), 0n);
    item = BigInt.asIntN(32, item + (bits % 2n === 0n ? bits / 2n : -(bits + 1n) / 2n));
    return Number(item);
  });
};

test("an item that is near the previous one takes one byte", () => {
  expect(encode([])).toBe("0 ");
  expect(encode([1000, 1001, 1001, 999])).toBe("6 `n1203");
});

test("a column has all its items, in as many printable bytes as it says", () =>
  fc.assert(
    fc.property(fc.array(fc.integer(), { maxLength: 300, size: "max" }), (items) => {
      const content = encode(items);
      expect(content).toMatch(new RegExp(`^\\d+ [0-o]{${Number.parseInt(content, 10)}}$`, "u"));
      expect(decode(content)).toEqual(items);
    }),
  ));
