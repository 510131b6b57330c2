import { expect, test } from "vitest";
import { snapshotEvents, snapshotRecords } from "./snapshot.ts";

class Counter {
  count = 1;
}

class Secret {
  items = [1];
  toJSON() {
    return this.items;
  }
}

const createValues = () => ({
  list: [[1]],
  set: new Set([[1]]),
  map: new Map([["k", { n: 1 }]]),
  date: new Date(1),
  bytes: Buffer.from([1]),
  frozen: Object.freeze({ inner: { n: 1 } }),
  ["__proto__"]: { n: 1 },
});

test.each([snapshotEvents, snapshotRecords])("later changes do not reach the copy of %o", (snapshot) => {
  const values = createValues();
  const copy = snapshot({ args: { values } });
  values.list[0]?.push(2);
  for (const item of values.set) item.push(2);
  for (const item of values.map.values()) item.n = 2;
  values.date.setTime(2);
  values.bytes[0] = 2;
  values.frozen.inner.n = 2;
  values["__proto__"].n = 2;
  expect(copy).toEqual({ args: { values: createValues() } });
});

test("an instance in an event becomes what JSON would write for it now", () => {
  const [counter, secret] = [new Counter(), new Secret()];
  const copy = snapshotEvents({ counter, secret });
  counter.count = 2;
  secret.items.push(2);
  expect(JSON.stringify(copy)).toBe('{"counter":{"count":1},"secret":[1]}');
});

test("a record keeps its instances, and the groups of a match", () => {
  const secret = new Secret();
  const copy = snapshotRecords({ secret, match: /(?<word>a)/.exec("a") });
  expect([copy.secret === secret, copy.match?.groups?.["word"], copy.match?.length]).toEqual([true, "a", 2]);
});

test("a value that contains itself is copied in finite time", () => {
  const cycle: Record<string, unknown> = {};
  for (const name of "abcdefghij") cycle[name] = cycle;
  expect(() => JSON.stringify(snapshotEvents(cycle))).toThrow("circular");
});
