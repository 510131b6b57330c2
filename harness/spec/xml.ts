import { Parser } from "saxen";

/** An XML element with its children in document order; attributes do not occur in SANY's output. */
export interface XmlNode {
  readonly name: string;
  readonly text: string;
  readonly children: readonly XmlNode[];
}

/** Parses SANY's XML, which has ten times the size of a spec. Throws on text that is not XML. */
export const parseXml = (xml: string): XmlNode => {
  const element = (name: string) => ({ name, text: "", children: [] as XmlNode[] });
  const document = element("");
  const around: (typeof document)[] = [];
  let current = document;
  new Parser()
    .on("openTag", (name) => {
      const opened = element(name);
      current.children.push(opened);
      around.push(current);
      current = opened;
    })
    .on("closeTag", () => (current = around.pop() ?? document))
    // White space matters: a string of the spec may be a single blank.
    .on("text", (text) => (current.text += text.includes("&") ? decoded(text) : text))
    .parse(xml);
  const [root] = document.children;
  if (root === undefined || current !== document) throw new Error("SANY's XML is incomplete");
  return root;
};

const NAMED: Readonly<Record<string, string>> = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'" };

/** The parser's own decoder cuts characters down to 16 bits. */
const decoded = (text: string): string =>
  text.replaceAll(/&(#?)(\w+);/g, (whole, isNumber: string, name: string) =>
    isNumber === "" ? (NAMED[name] ?? whole) : String.fromCodePoint(Number(`0${name}`)),
  );

export const child = (node: XmlNode, name: string): XmlNode | undefined =>
  node.children.find((candidate) => candidate.name === name);

export const childrenOf = (node: XmlNode, name: string): readonly XmlNode[] =>
  child(node, name)?.children ?? [];

/** The text of the first child of that name. SANY always writes one, so this throws if it is missing. */
export const childText = (node: XmlNode, name: string): string => {
  const content = child(node, name);
  if (content === undefined) throw new Error(`SANY's XML: <${node.name}> has no <${name}>`);
  return content.text;
};
