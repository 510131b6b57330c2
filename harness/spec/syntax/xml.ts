import { Parser } from "saxen";
import { thresholds } from "../../../traces/thresholds.ts";
import { memoize } from "../../common/collections.ts";
import { createYielder } from "../../common/createYielder.ts";

/** An XML element with its children in document order. SANY's output has no attributes. */
export interface XmlNode {
  readonly name: string;
  readonly text: string;
  readonly children: readonly XmlNode[];
}

const NO_CHILDREN: readonly XmlNode[] = [];

/**
 * Parses SANY's XML. Rejects if the text is not well-formed XML, or if `signal` is aborted.
 *
 * The XML has up to 70 times the size of the spec, and most of the time would go to garbage collection. Equal leaves
 * are therefore shared, and each list of children is allocated once, with its final length.
 */
export const parseXml = async (xml: string, signal?: AbortSignal): Promise<XmlNode> => {
  const leavesNamed = memoize(
    (name: string) => memoize((text: string): XmlNode => ({ name, text, children: NO_CHILDREN }), String),
    String,
  );
  /** The complete children of all open elements. */
  const nodes: XmlNode[] = [];
  const openElements: { readonly firstChild: number; text: string }[] = [];
  const parser = new Parser()
    .on("openTag", () => openElements.push({ firstChild: nodes.length, text: "" }))
    .on("closeTag", (name) => {
      const { firstChild = 0, text = "" } = openElements.pop() ?? {};
      nodes.push(
        firstChild === nodes.length
          ? leavesNamed(name)(text)
          : { name, text, children: nodes.splice(firstChild) },
      );
    })
    // Whitespace is significant, because a string in the spec may be a single space.
    .on("text", (text) => {
      const element = openElements.at(-1);
      if (element !== undefined) element.text += text.includes("&") ? decodeEntities(text) : text;
    });
  const yieldToEventLoop = createYielder();
  for (let start = 0; start < xml.length; start += thresholds.chunkBytes) {
    parser.write(xml.slice(start, start + thresholds.chunkBytes));
    await yieldToEventLoop();
    signal?.throwIfAborted();
  }
  parser.end();
  const [root] = nodes;
  if (root === undefined || openElements.length > 0) throw new Error("SANY's XML is incomplete");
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
