import { Readable } from "node:stream";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { separateReplies } from "./replies.ts";
import { PRINT_MARK } from "./outputCache.ts";

const OUTPUT = Buffer.from(`é\n${PRINT_MARK}:1 a\nno break${PRINT_MARK}:2 b\nlast\n${PRINT_MARK}:3 cut`);

test("replies are separated from other output, in order, wherever the chunks end", () =>
  fc.assert(
    fc.property(fc.array(fc.nat(OUTPUT.length)), async (positions) => {
      const cuts = [0, ...positions.toSorted((left, right) => left - right)];
      const chunks = cuts.map((start, index) => OUTPUT.subarray(start, cuts[index + 1]));
      let text = "";
      for await (const item of separateReplies(Readable.from(chunks)))
        text += typeof item === "string" ? `<${item}>` : item.toString();
      expect(text).toBe("é\n<1 a>no break<2 b>last\n");
    }),
  ));
