import { expect, test } from "vitest";
import { anyOf, collectionOf, recordOf, ValueClass } from "./valueClass.ts";

test("unifies a message that can contain messages", () => {
  const message = recordOf([["term", new ValueClass(1)]]);
  message.field("certificate").item().join(message);
  const other = recordOf([["certificate", collectionOf(recordOf([["term", new ValueClass(2)]]))]]);
  const joined = anyOf(other, message);
  expect(joined.field("certificate").item().root).toBe(joined.root);
  expect(joined.field("term").facts.literals).toEqual(new Set([1, 2]));
});
