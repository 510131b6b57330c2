import { expect, test } from "vitest";
import { child, childText, parseXml } from "./xml.ts";

test("children in order, text with its white space", () => {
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

test("a form feed, which XML does not allow", () => {
  expect(parseXml("<r>a&#12;b&#13;\n</r>").text).toBe("a\fb\r\n");
});

test("characters beyond 16 bits, and text that only looks like a reference", () => {
  expect(parseXml("<r>&#128512;&#x1F600;&amp;lt;</r>").text).toBe("😀😀&lt;");
});

test("text that is not XML is refused", () => {
  for (const text of ["<r><a></r>", "<r><a></a>", "", "no XML"]) expect(() => parseXml(text), text).toThrow();
});
