import { Parser } from "saxen";

/** An XML element with its children in document order. SANY's output has no attributes. */
export interface XmlNode {
  readonly name: string;
  readonly text: string;
  readonly children: readonly XmlNode[];
}

/**
 * Parses SANY's XML, which is about ten times the size of the spec. Throws if the text is not well-formed
 * XML.
 */
export const parseXml = (xml: string): XmlNode => {
  const createElement = (name: string) => ({ name, text: "", children: [] as XmlNode[] });
  const document = createElement("");
  const ancestors: (typeof document)[] = [];
  let current = document;
  new Parser()
    .on("openTag", (name) => {
      const node = createElement(name);
      current.children.push(node);
      ancestors.push(current);
      current = node;
    })
    .on("closeTag", () => (current = ancestors.pop() ?? document))
    // Whitespace is significant, because a string in the spec may be a single space.
    .on("text", (text) => (current.text += text.includes("&") ? decodeEntities(text) : text))
    .parse(xml);
  const [root] = document.children;
  if (root === undefined || current !== document) throw new Error("SANY's XML is incomplete");
  return root;
};

const NAMED_ENTITIES: Readonly<Record<string, string>> = { lt: "<", gt: ">", amp: "&", quot: '"', apos: "'" };

/** Decodes entities. The parser's own decoder truncates code points to 16 bits. */
const decodeEntities = (text: string): string =>
  text.replaceAll(/&(#?)(\w+);/g, (entity, isNumber: string, name: string) =>
    isNumber === "" ? (NAMED_ENTITIES[name] ?? entity) : String.fromCodePoint(Number(`0${name}`)),
  );

export const child = (node: XmlNode, name: string): XmlNode | undefined =>
  node.children.find((candidate) => candidate.name === name);

export const childrenOf = (node: XmlNode, name: string): readonly XmlNode[] =>
  child(node, name)?.children ?? [];

/**
 * Returns the text of the first child with the given name. Throws if it is missing, because SANY always emits
 * it.
 */
export const childText = (node: XmlNode, name: string): string => {
  const content = child(node, name);
  if (content === undefined) throw new Error(`SANY's XML: <${node.name}> has no <${name}>`);
  return content.text;
};
