import * as fc from "fast-check";
import { expect, test } from "vitest";
import { appsOf, namesOf, toQueues, withoutQueue, withQueue } from "./queues.ts";

const NAMES = ["", "a", "A", "ab", "ä", "9", "10", "__proto__"];

test("a list of queues behaves like a map, and stays sorted", async () => {
  const change = fc.tuple(fc.constantFrom(...NAMES), fc.option(fc.array(fc.string(), { maxLength: 2 })));
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 30 }), (changes) => {
      const model = new Map<string, string[]>();
      let queues = toQueues([]);
      for (const [name, apps] of changes) {
        queues = apps === null ? withoutQueue(queues, name) : withQueue(queues, name, apps);
        if (apps === null) model.delete(name);
        else model.set(name, apps);
      }
      expect(namesOf(queues)).toEqual([...model.keys()].sort());
      expect(NAMES.map((name) => appsOf(queues, name))).toEqual(NAMES.map((name) => model.get(name)));
      expect(toQueues([...model])).toEqual(queues);
    }),
  );
});
