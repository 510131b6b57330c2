import fc from "fast-check";
import { expect, test } from "vitest";
import { Builder, parseStringPromise } from "xml2js";
import { child, childText, parseXml } from "./xml.ts";

test("preserves the order of children and the whitespace in text", () => {
  const root = parseXml("<r>\n <a> </a>\n <b>x &lt;&amp; y</b><a>2</a><c/><d> \t</d></r>");
  expect(root.children.map(({ name, text }) => [name, text])).toEqual([
    ["a", " "],
    ["b", "x <& y"],
    ["a", "2"],
    ["c", ""],
    ["d", " \t"],
  ]);
  expect(childText(root, "a")).toBe(" ");
  expect(child(root, "z")).toBeUndefined();
  expect(() => childText(root, "z")).toThrow(/<r> has no <z>/);
});

test("decodes a form feed, although XML does not allow it", () => {
  expect(parseXml("<r>a&#12;b&#13;\n</r>").text).toBe("a\fb\r\n");
});

test("decodes characters outside the BMP, and decodes references only once", () => {
  expect(parseXml("<r>&#128512;&#x1F600;&amp;lt;</r>").text).toBe("😀😀&lt;");
});

test("rejects text that is not well-formed XML", () => {
  for (const text of ["<r><a></r>", "<r><a></a>", "", "no XML"]) expect(() => parseXml(text), text).toThrow();
});

test("reads the same text as xml2js", async () => {
  const character = fc.oneof(
    fc.constantFrom("<", ">", "&", '"', "'", " ", "\t", "\n", "&amp;", "]]>", "😀"),
    fc.string({ unit: "grapheme", maxLength: 1 }),
  );
  await fc.assert(
    fc.asyncProperty(fc.array(fc.string({ unit: character }), { minLength: 1 }), async (texts) => {
      const xml = new Builder().buildObject({ root: { item: texts } });
      const { root } = (await parseStringPromise(xml)) as { root: { item: readonly string[] } };
      expect(parseXml(xml).children.map(({ text }) => text)).toEqual(root.item);
    }),
  );
});
