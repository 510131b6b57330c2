import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ValueScanner } from "./printedValues.ts";

const PIECES = [..." \t:,;=\"'([{<>}])".split(""), " ", " ", "a", "b", "12", "é", "Vote", " { t: ", "Set(1)"];

test("skips only words that a search would try, and whose values end before the limit", async () => {
  const texts = fc.array(fc.constantFrom(...PIECES), { maxLength: 14 }).map((pieces) => pieces.join(""));
  await fc.assert(
    fc.property(texts, fc.nat(), (text, position) => {
      const scanner = new ValueScanner(text);
      const limit = position % (text.length + 1);
      const target = scanner.skipPlainWords(0, limit);
      let start = 0;
      for (; start < target; start = scanner.nextWordStart(start))
        expect(scanner.endOfValue(start)).toBeLessThan(limit);
      expect(start).toBe(target);
    }),
    { seed: 1, numRuns: 3000 },
  );
});

test.each([
  ["2024-01-01 00:00:00,123 INFO job-1: done", "job-1: done"],
  ["INFO [main] job-1: done", "[main] job-1: done"],
  ["INFO Vote { term: 2 }: done", "Vote { term: 2 }: done"],
])("stops skipping the words of %j at %j", (text, rest) => {
  expect(text.slice(new ValueScanner(text).skipPlainWords(0, text.indexOf(": done")))).toBe(rest);
});
