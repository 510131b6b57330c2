import { expect, test } from "vitest";
import { KnownTexts } from "./knownTexts.ts";

test("returns the value of exactly the texts that it had room for", () => {
  const known = new KnownTexts();
  const texts = ["", "x".repeat(100), ...Array.from({ length: 10_000 }, (_, index) => `job-${index}`)];
  const values = texts.map((text, index) => {
    if (!known.hasRoomFor(text)) return undefined;
    known.set(text, index);
    return index;
  });
  expect(texts.map((text) => known.get(text))).toEqual(values);
  expect(values.slice(0, 3)).toEqual([0, undefined, 2]);
  expect(values.slice(0, 1000).filter((value) => value !== undefined).length).toBeGreaterThan(800);
});
