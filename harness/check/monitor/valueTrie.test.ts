import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ValueTrie } from "./valueTrie.ts";

test("values have the same node if and only if they have the same JSON", async () => {
  const atom = fc.constantFrom("a", "0", "[", 0, true);
  const values = await fc.sample(
    fc.anything({ key: fc.constantFrom("a", "0"), values: [atom], maxKeys: 2, maxDepth: 3 }),
    { numRuns: 2000 },
  );
  const trie = new ValueTrie<string>();
  const nodes = values.map((value) => trie.find(value, () => undefined));
  const texts = values.map((value) => JSON.stringify(value));
  expect(nodes.map((node) => nodes.indexOf(node))).toEqual(texts.map((text) => texts.indexOf(text)));
  expect(values.every((value, index) => trie.find(structuredClone(value)) === nodes[index])).toBe(true);
});

test("a lookup adds nothing", () => {
  const trie = new ValueTrie<string>();
  trie.find({ a: [1] }, () => undefined);
  expect([trie.find({ a: [1, 2] }), trie.find({ a: [1, 2] })]).toEqual([undefined, undefined]);
});
