import * as fc from "fast-check";
import { expect, test } from "vitest";
import { MAX_HEADER_LENGTH, withoutHeader } from "./lineHeader.ts";

const TIME = fc.stringMatching(/^\d{4}[/-]\d\d[/-]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d{1,12})?$/);

const WORDS =
  "INFO WARN [main] [t-1] org.acme.Poll: vote.rejected: - 17 PM UTC +02 a.go:7 host app[1]: took".split(" ");

const REST = fc
  .tuple(fc.constantFrom("", "Z", "+01:00"), fc.array(fc.constantFrom(...WORDS), { maxLength: 4 }))
  .map(([zone, words]) => `${[zone, ...words].join(" ")} x`);

test("the header that is remembered from a line with another time is the one that the line has", () =>
  fc.assert(
    fc.property(TIME, TIME, REST, (first, second, rest) => {
      withoutHeader(first + rest);
      // Nothing is remembered for so long a text.
      const padding = "x".repeat(MAX_HEADER_LENGTH);
      expect(withoutHeader(second + rest) + padding).toBe(withoutHeader(second + rest + padding));
    }),
    { numRuns: 500 },
  ));
