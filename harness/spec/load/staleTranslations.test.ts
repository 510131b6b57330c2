import { expect, test } from "vitest";
import { haveSameTranslation } from "./staleTranslations.ts";

const TEXT = String.raw`\* BEGIN TRANSLATION (chksum(pcal) = "1" /\ chksum(tla) = "2")
VARIABLES x, y, pc
vars == << x, y, pc >>
Swap == /\ \/ y' = << x, y >>
           \/ y' = "UNCHANGED << a, b >>"
        /\ UNCHANGED << x, pc >>
\* END TRANSLATION
`;

test.each([
  ['"1"', '"3"', true],
  ["\n", " \r\n", true],
  ["x, y, pc", "pc, x,\n   y", true],
  ["x, pc", "pc, x", true],
  ["x, pc", "y, pc", false],
  ["<< x, y >>", "<< y, x >>", false],
  ["a, b", "b, a", false],
  ["/\\ UNCHANGED", "      /\\ UNCHANGED", false],
])("after %j is replaced by %j, the translation is the same: %s", (from, to, expected) => {
  expect(haveSameTranslation(TEXT, TEXT.replaceAll(from, to))).toBe(expected);
});

test.each(["", TEXT + TEXT])("a file without exactly one translation is never up to date", (text) => {
  expect(haveSameTranslation(text, text)).toBe(false);
});
