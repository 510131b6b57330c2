import { expect, test } from "vitest";
import { createVanishedLineCheck } from "./vanishedLines.ts";

// Each file is written as "name inode size".
test.each([
  ["grows", ["a 1 9"], false],
  ["is renamed and compressed", ["a.1 1 5, a 2 0", "a.1.gz 3 2, a 2 0"], false],
  ["is moved away", ["a 2 9"], true],
  ["loses its rotated file", ["a.1 1 5, a 2 0", "a 2 9"], true],
  ["is truncated, and grows again", ["a 1 0", "a 1 9"], true],
])("a log that %s", (_, listings, isDoubtful) => {
  const check = createVanishedLineCheck();
  const results = ["a 1 5", ...listings].map((listing) =>
    check(
      listing.split(", ").map((text) => {
        const [file = "", id = "", size] = text.split(" ");
        return { file, id, size: Number(size) };
      }),
    ),
  );
  expect(results.at(-1)).toHaveLength(Number(isDoubtful));
});
