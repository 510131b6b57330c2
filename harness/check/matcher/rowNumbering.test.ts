import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createNumbering } from "../../common/collections.ts";
import { RowNumbering } from "./rowNumbering.ts";

const cell = fc.oneof(fc.integer({ min: -1, max: 1 }), fc.integer());

test("rows get the same numbers as their texts, and each distinct row is written once", () =>
  fc.assert(
    fc.property(fc.array(fc.array(cell, { maxLength: 3 }), { maxLength: 300, size: "max" }), (rows) => {
      const numbering = new RowNumbering();
      const reference = createNumbering<readonly number[]>();
      const numbers = rows.map((row) => {
        for (const item of row) numbering.push(item);
        return numbering.endRow();
      });
      expect(numbers).toEqual(rows.map((row) => reference.number(row) - 1));
      const written: number[] = [];
      numbering.writeTo(written);
      expect(written).toEqual(reference.items.flatMap((row) => [row.length, ...row]));
    }),
  ));
