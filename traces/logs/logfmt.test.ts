import fc from "fast-check";
import { expect, test } from "vitest";
import { parseLogfmt } from "./logfmt.ts";

test.each([
  ['level=info msg="lock taken" client=c1', { level: "info", msg: "lock taken", client: "c1" }],
  [
    "a=12 b=-3 c=007 d=1.5 e=-0 f=1541815603606036481",
    { a: 12, b: -3, c: "007", d: "1.5", e: "-0", f: 1541815603606036481n },
  ],
  [
    'a=true b=False c=null d=<nil> e= f="" g="12" h="true"',
    { a: true, b: false, c: null, d: null, e: "", f: "", g: "12", h: "true" },
  ],
  [String.raw`a="x \"y\" \\ \n \u00e9 C:\dir"`, { a: 'x "y" \\ \n é C:\\dir' }],
  ['[pod/a/b] 10:00 INFO took "x=1" lock a=b=c', { a: "b=c" }],
  ['msg="a b=1" b=2 b=3', { msg: "a b=1", b: 3 }],
  ["s.a=1 s.b.c=2 t.=3", { s: { a: 1, b: { c: 2 } }, "t.": 3 }],
  ["s.a=1 s=2 s.b.c=3", { s: 2, "s.a": 1, "s.b.c": 3 }],
  ["no pairs", {}],
])("parses %s", (line, fields) => {
  expect(parseLogfmt(line)).toEqual(fields);
});

test("a record that is no text has no pairs", () => {
  expect([{ a: "b=1" }, null, 3].map(parseLogfmt)).toEqual([{}, {}, {}]);
});

test("no key reaches a prototype", () => {
  const fields = parseLogfmt("__proto__.a=1 constructor.prototype.b=2");
  expect(JSON.stringify(fields)).toBe('{"__proto__":{"a":1},"constructor":{"prototype":{"b":2}}}');
  expect(["a" in {}, "b" in {}, "a" in fields]).toEqual([false, false, false]);
});

test("reads back any quoted value", () => {
  const text = fc.string({
    unit: fc.constantFrom("a", "1", " ", "=", '"', "\\", "\n", "\u0001", "\u2028", "é"),
  });
  fc.assert(
    fc.property(text, text, (a, b) => {
      expect(parseLogfmt(`a=${JSON.stringify(a)} b=${JSON.stringify(b)}`)).toEqual({ a, b });
    }),
  );
});

test("an unclosed quote does not take quadratic time", () => {
  expect(parseLogfmt(`${'\\" '.repeat(300_000)}a=1`)).toEqual({ a: 1 });
});
