// The part of vitest that generated suites and saved tests use, implemented with the test runner of Node.
import assert from "node:assert/strict";
import test from "node:test";

export const { describe } = test;
export const it = (name, body, timeout) =>
  test.it(name, { timeout }, (context) => body({ skip: (note) => context.skip(note) }));

const part = (found, wanted) =>
  typeof wanted !== "object" || wanted === null
    ? found
    : Array.isArray(wanted)
      ? found.map((item, index) => part(item, wanted[index]))
      : Object.fromEntries(Object.keys(wanted).map((key) => [key, part(found[key], wanted[key])]));

export const expect = (found) => ({
  toEqual: (wanted) => assert.deepEqual(found, wanted),
  toMatchObject: (wanted) => assert.deepEqual(part(found, wanted), wanted),
});
