import { expect, test } from "vitest";
import { anyOf, areUnrelated, collectionOf, recordOf, ValueClass } from "./valueClass.ts";

test("unifies a message that can contain messages", () => {
  const message = recordOf([["term", new ValueClass(1)]]);
  message.field("certificate").item().join(message);
  const other = recordOf([["certificate", collectionOf(recordOf([["term", new ValueClass(2)]]))]]);
  const joined = anyOf(other, message);
  expect(joined.field("certificate").item().root).toBe(joined.root);
  expect(joined.field("term").facts.literals).toEqual(new Set([1, 2]));
});

test("a class with a use that is not understood may hold anything", () => {
  const at = { module: "Spec", line: 1, column: 1, endLine: 1, endColumn: 1 };
  const [number, name] = [new ValueClass(1), new ValueClass("a")];
  expect(areUnrelated(number, name)).toBe(true);
  expect(areUnrelated(number.use("other", at), name)).toBe(false);
});
