import { expect, test } from "vitest";
import { jsonChunks } from "./jsonText.ts";

const list = Array.from({ length: 1201 }, (_, index) => ({
  file: `a\n(${index})`,
  files: [],
  gone: undefined,
}));

test.each([
  ["a small report", { traces: [{ file: "a" }], errors: [] }],
  ["a long list", { verdict: null, gone: undefined, traces: list, actions: {} }],
  [
    "long lists in a list",
    { targets: [{ check: { traces: list } }, undefined, { check: { traces: list } }] },
  ],
])("the chunks of %s make up its JSON", (_, value) => {
  const chunks = [...jsonChunks(value, (json) => json.replaceAll("(", "\\u0028"))];
  expect(chunks.join("")).toBe(JSON.stringify(value, null, 2).replaceAll("(", "\\u0028"));
  expect(Math.max(...chunks.map((chunk) => chunk.split('"file"').length - 1))).toBeLessThanOrEqual(500);
});
