import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseExactJson } from "./exactJson.ts";
import { escapeCharacter, findJsonError } from "./jsonValue.ts";
import { parseJson } from "./parseJson.ts";

interface Sample {
  readonly text: string;
  readonly value: unknown;
}

/** Short strings, so that keys repeat and the text of one key is often the value of another. */
const strings = fc
  .tuple(
    fc.oneof(
      fc.string({
        unit: fc.constantFrom("\\", '"', "\n", "\0", "n", "1", ":", "\ud83d", "\ude00"),
        maxLength: 2,
      }),
      fc.constant("__proto__"),
    ),
    fc.boolean(),
  )
  .map(([value, escapesAll]) => ({
    text: escapesAll ? `"${value.replaceAll(/[^]/g, escapeCharacter)}"` : JSON.stringify(value),
    value,
  }));

/** JSON texts with their values, which are built without a parser. */
const { sample: samples } = fc.letrec<{ sample: Sample }>((tie) => ({
  sample: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(strings, fc.constantFrom({ text: "1", value: 1 }, { text: "null", value: null })),
    fc.array(tie("sample"), { maxLength: 2 }).map((items) => ({
      text: `[${items.map(({ text }) => text).join()}]`,
      value: items.map(({ value }) => value),
    })),
    fc
      .array(fc.tuple(strings, fc.constantFrom(":", "\r\n\t :"), tie("sample")), { maxLength: 4 })
      .map((members) => ({
        text: `{${members.map(([key, colon, { text }]) => key.text + colon + text).join()}}`,
        value: Object.fromEntries(members.map(([key, , { value }]) => [key.value, value])),
      })),
  ),
}));

test("returns the keys of the text in their order, whatever was parsed before", async () => {
  await fc.assert(
    fc.property(samples, ({ text, value }) => {
      const revived = parseJson(text, (_, part) => part);
      const results = [parseJson(text), parseExactJson(text), revived];
      expect(JSON.stringify(results)).toBe(JSON.stringify([value, value, value]));
    }),
    { numRuns: 1000 },
  );
});

test.each(["\n", '"', "\0"])("does not take the key %j for the backslash of an earlier text", (key) => {
  const texts = ["\\", key].map((name) => `{"id":9007199254740993,${JSON.stringify(name)}:9007199254740993}`);
  expect(texts.map((text) => parseExactJson(text))).toEqual([
    { id: 9007199254740993n, "\\": 9007199254740993n },
    { id: 9007199254740993n, [key]: 9007199254740993n },
  ]);
});

test("gives a reviver the keys of the text", () => {
  const reviver = (key: string, value: unknown) => (key === "\n" ? [value] : value);
  expect(parseJson(String.raw`{"\n":{"\\":1}}`, reviver)).toEqual({ "\n": [{ "\\": 1 }] });
});

test("rejects exactly the invalid texts", async () => {
  await fc.assert(
    fc.property(samples, fc.nat(), ({ text }, position) => {
      const index = position % text.length;
      const damaged = text.slice(0, index) + text.slice(index + 1);
      const errorOf = (parse: (text: string) => unknown) => {
        try {
          return void parse(damaged);
        } catch (error) {
          return String(error);
        }
      };
      expect(errorOf(parseJson) === undefined).toBe(findJsonError(damaged) === undefined);
    }),
    { numRuns: 300 },
  );
});

test("rejects an escape between two strings", () => {
  expect(() => parseJson(String.raw`["a",\u0020":"]`)).toThrow(SyntaxError);
});
