import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Builder, parseStringPromise } from "xml2js";
import { withThresholds } from "../../../traces/fixtures/thresholds.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { child, childText, parseXml } from "./xml.ts";

test("preserves the order of children and the whitespace in text", async () => {
  const root = await parseXml("<r>\n <a> </a>\n <b>x &lt;&amp; y</b><a>2</a><c/><d> \t</d></r>");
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

test("decodes a form feed, although XML does not allow it", async () => {
  expect((await parseXml("<r>a&#12;b&#13;\n</r>")).text).toBe("a\fb\r\n");
});

test("decodes characters outside the BMP, and decodes references only once", async () => {
  expect((await parseXml("<r>&#128512;&#x1F600;&amp;lt;</r>")).text).toBe("😀😀&lt;");
});

test("rejects text that is not well-formed XML", async () => {
  for (const text of ["<r><a></r>", "<r><a></a>", "", "no XML"])
    await expect(parseXml(text), text).rejects.toThrow();
});

test("stops when it is aborted", async () => {
  await expect(parseXml("<r/>", AbortSignal.abort())).rejects.toThrow(/abort/);
});

test.each([1, 7, thresholds.chunkBytes])(
  "reads the same text as xml2js in chunks of %i",
  async (chunkBytes) => {
    const character = fc.oneof(
      fc.constantFrom("<", ">", "&", '"', "'", " ", "\t", "\n", "&amp;", "]]>", "😀"),
      fc.string({ unit: "grapheme", maxLength: 1 }),
    );
    await fc.assert(
      fc.property(fc.array(fc.string({ unit: character }), { minLength: 1 }), async (texts) => {
        const xml = new Builder().buildObject({ root: { item: texts } });
        const { root } = (await parseStringPromise(xml)) as { root: { item: readonly string[] } };
        const { children } = await withThresholds({ chunkBytes }, () => parseXml(xml));
        expect(children.map(({ text }) => text)).toEqual(root.item);
      }),
    );
  },
);
