import * as fc from "fast-check";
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
  [
    String.raw`"a b"=1 "g.c \"d\""="x y=2" "e=f"= ""=4`,
    { "a b": 1, g: { 'c "d"': "x y=2" }, "e=f": "", "": 4 },
  ],
  ['"a text" b=1 "c d"=2', { b: 1, "c d": 2 }],
  [String.raw`go="\x00\x7f\a\b\f\v\U0001f600\\x00"`, { go: "\0\x7f\x07\b\f\v😀\\x00" }],
  [
    String.raw`rust="\012\'\u{1b}\u{1f600}\xc3\xa9" json="\/\ud83d\ude00"`,
    { rust: "\x0012'\x1b😀é", json: "/😀" },
  ],
  [String.raw`a="\xff\xc0\x80\x0\U00110000\u{}"`, { a: String.raw`\xff\xc0\x80\x0\U00110000\u{}` }],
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

test("reads back any quoted value", async () => {
  const text = fc.string({
    unit: fc.constantFrom("a", "1", " ", "=", '"', "\\", "\n", "\u0001", "\u2028", "é"),
  });
  await fc.assert(
    fc.property(text, text, (a, b) => {
      expect(parseLogfmt(`a=${JSON.stringify(a)} b=${JSON.stringify(b)}`)).toEqual({ a, b });
    }),
  );
});

const expectLongValue = (unit: string): void => {
  const value = unit.repeat(9_000_000);
  const quoted = JSON.stringify(value);
  const { a, b } = parseLogfmt(`${quoted} a=${quoted} b=1`);
  expect([a === value, b]).toEqual([true, 1]);
};

test("reads a value of 9 MB", () => expectLongValue("a"));

test.for(["€", "\\", '"'])("reads a long value of %s", { tags: "nightly", timeout: 60_000 }, expectLongValue);

test("an unclosed quote does not take quadratic time", () => {
  expect(parseLogfmt(`${'\\" '.repeat(300_000)}a=1`)).toEqual({ a: 1 });
});

test("reads the values that Python and Rust print only on request", () => {
  const line = `span{id="a b" n=1}: it's event='bike rented' lane=['x=1', 'b'], rider=Some("ann") last=None`;
  expect(parseLogfmt(line, { printed: true })).toEqual({
    id: "a b",
    n: 1,
    event: "bike rented",
    lane: "['x=1', 'b']",
    rider: "ann",
    last: null,
  });
  expect(["a='b' c=None"].map(parseLogfmt)).toEqual([{ a: "'b'", c: "None" }]);
});
