import { inNumericOrder } from "../../common/numericOrder.ts";
import type { QuintType } from "../translation.ts";
import type { Entry, ValueTree } from "./valueTree.ts";

/** The types that a value may have, most likely first. */
export type Types = readonly QuintType[];

/**
 * Prints a value as Quint writes it. TLA+ has one form for lists, tuples and maps on 1..n, and one for records,
 * variants and maps on strings, so the types decide. A value that has none of the `expected` types, such as a
 * wrong one in a trace, takes one of the spec's other types, or else the most common reading of its form.
 */
export const printValue = (tree: ValueTree, expected: Types, specTypes: Types): string => {
  if (tree.kind === "atom") return printAtom(tree.text);
  const type =
    expected.find((candidate) => candidate.kind !== "unknown" && hasType(tree, candidate)) ??
    expected.find((candidate) => hasForm(tree, candidate)) ??
    specTypes.find((candidate) => hasType(tree, candidate)) ??
    defaultType(tree);
  const enclose = (open: string, texts: readonly string[], close: string): string =>
    open + texts.join(", ") + (tree.isOpen ? "" : close);
  // A truncated item, or the dots that stand for further ones, must stay at the end.
  const sorted = (texts: readonly string[]): readonly string[] =>
    tree.isOpen || texts.at(-1) === "..." ? texts : inNumericOrder(texts);
  if (tree.kind === "set") {
    const texts = tree.items.map((item) => printValue(item, elementTypes([type]), specTypes));
    return enclose("Set(", sorted(texts), ")");
  }
  const entries = sortEntries(entriesOf(tree), type);
  const printImage = ([key, image]: Entry): string =>
    printValue(image, key === null ? [] : imageTypes(type, key), specTypes);
  const printEntries = (printKey: (key: ValueTree) => string): readonly string[] =>
    entries.map((entry) => (entry[0] === null ? "" : printKey(entry[0])) + printImage(entry));
  if (type.kind === "sum") return printVariant(entries, type.variants, specTypes);
  if (type.kind === "map")
    return enclose(
      "Map(",
      sorted(printEntries((key) => `${printValue(key, [type.key], specTypes)} -> `)),
      ")",
    );
  if (type.kind === "record")
    return entries.length === 0
      ? "{}"
      : enclose(
          "{ ",
          printEntries((key) => `${stringOf(key) ?? ""}: `),
          " }",
        );
  // A partial list or tuple has only some positions.
  const first = type.kind === "list" ? 1n : 0n;
  const texts = printEntries((key) => (tree.kind === "sequence" ? "" : `${(numberOf(key) ?? 0n) - first}: `));
  return type.kind === "list" ? enclose("[", texts, "]") : enclose("(", texts, ")");
};

const printAtom = (text: string): string => {
  const [, from, to] = /^(-?\d+)\.\.(-?\d+)$/.exec(text) ?? [];
  if (from === undefined || to === undefined)
    return text.replace(/(?<=^|^not )(?:TRUE|FALSE)$/, (word) => word.toLowerCase());
  const length = Number(BigInt(to) - BigInt(from)) + 1;
  return length > MAX_LISTED_INTERVAL
    ? `${from.startsWith("-") ? `(${from})` : from}.to(${to})`
    : `Set(${Array.from({ length }, (_, index) => BigInt(from) + BigInt(index)).join(", ")})`;
};

const MAX_LISTED_INTERVAL = 8;

/** TLC's order of fields varies between runs, so they follow the type. The keys of a map are sorted like a set. */
const sortEntries = (entries: readonly Entry[], type: QuintType): readonly Entry[] => {
  const fields = type.kind === "record" ? Object.keys(type.fields) : [];
  const rank = ([key]: Entry): number =>
    key === null ? Infinity : Number(numberOf(key) ?? fields.indexOf(stringOf(key) ?? ""));
  return entries.toSorted((left, right) => rank(left) - rank(right));
};

const printVariant = (
  entries: readonly Entry[],
  variants: Readonly<Record<string, QuintType>>,
  specTypes: Types,
): string => {
  const { tag, value } = variantOf(entries) ?? { tag: "", value: EMPTY };
  const type = ownField(variants, tag);
  const text = printValue(value, type ? [type] : [], specTypes);
  const isUnit = type
    ? type.kind === "tuple" && type.elements.length === 0 && (text === "()" || text === "...")
    : value.kind === "sequence" && value.items.length === 0;
  return isUnit ? tag : `${tag}(${text})`;
};

const EMPTY: ValueTree = { kind: "sequence", items: [], isOpen: false };
const UNKNOWN: QuintType = { kind: "unknown" };

const defaultType = (tree: Exclude<ValueTree, { kind: "atom" }>): QuintType => {
  if (tree.kind !== "function") return { kind: tree.kind === "set" ? "set" : "list", element: UNKNOWN };
  if (variantOf(tree.entries) !== null) return { kind: "sum", variants: {} };
  return tree.entries.every(([key]) => key === null || /^[A-Za-z_]\w*$/.test(stringOf(key) ?? ""))
    ? { kind: "record", fields: {} }
    : { kind: "map", key: UNKNOWN, value: UNKNOWN };
};

/** Returns whether a value can be printed as one of a type, regardless of the values in it. */
const hasForm = (tree: ValueTree, type: QuintType): boolean => {
  if (tree.kind === "atom" || tree.kind === "set") return tree.kind === type.kind;
  const entries = entriesOf(tree);
  const keys = entries.flatMap(([key]) => key ?? []);
  const isPartial = tree.isOpen || keys.length < entries.length;
  const hasImages = (): boolean => keys.every((key) => imageTypes(type, key).length > 0);
  switch (type.kind) {
    case "map":
      return keys.every((key) => hasType(key, type.key));
    case "list":
      return tree.kind === "sequence" || (isPartial && hasImages());
    case "tuple":
      return hasImages() && (isPartial || keys.length === type.elements.length);
    case "record":
      return hasImages() && (isPartial || keys.length === Object.keys(type.fields).length);
    case "sum":
      return ownField(type.variants, variantOf(entries)?.tag) !== undefined;
    case "bool":
    case "int":
    case "str":
    case "set":
    case "unknown":
      return false;
  }
};

export const hasType = (tree: ValueTree, type: QuintType): boolean => {
  if (type.kind === "unknown") return true;
  if (tree.kind === "atom") return (kindOfAtom(tree.text) ?? type.kind) === type.kind;
  if (!hasForm(tree, type)) return false;
  const hasOneOf = (part: ValueTree, types: Types): boolean => types.some((other) => hasType(part, other));
  if (tree.kind === "set") return tree.items.every((item) => hasOneOf(item, elementTypes([type])));
  const entries = entriesOf(tree);
  const variant = type.kind === "sum" && variantOf(entries);
  return variant
    ? hasType(variant.value, ownField(type.variants, variant.tag) ?? UNKNOWN)
    : entries.every(([key, image]) => key === null || hasOneOf(image, imageTypes(type, key)));
};

/** Returns undefined for a description, such as `any value`. */
const kindOfAtom = (text: string): QuintType["kind"] | undefined => {
  if (text.startsWith('"')) return "str";
  if (/^(?:TRUE|FALSE)$/.test(text)) return "bool";
  if (/^-?\d+\.\./.test(text)) return "set";
  return /^-?\d+$/.test(text) ? "int" : undefined;
};

export const elementTypes = (types: Types): Types =>
  types.flatMap((type) => {
    if (type.kind === "tuple") return type.elements;
    return "element" in type ? [type.element] : type.kind === "map" ? [type.value] : [];
  });

/** Returns the types of the part of a value at a key, or none if such values do not have the key. */
export const imageTypes = (type: QuintType, key: ValueTree): Types => {
  switch (type.kind) {
    case "map":
      return hasType(key, type.key) ? [type.value] : [];
    case "list":
      return numberOf(key) === undefined ? [] : [type.element];
    case "tuple":
      return [type.elements[Number(numberOf(key) ?? 0) - 1] ?? []].flat();
    case "record":
      return [ownField(type.fields, stringOf(key)) ?? []].flat();
    case "sum":
      if (stringOf(key) === "tag") return [{ kind: "str" }];
      return stringOf(key) === "value" ? Object.values(type.variants) : [];
    case "bool":
    case "int":
    case "str":
    case "set":
    case "unknown":
      return [];
  }
};

/** Returns a type and all types in it. */
export const partsOfType = (type: QuintType): Types => {
  const fields = type.kind === "record" ? type.fields : type.kind === "sum" ? type.variants : {};
  const parts = [
    ...(type.kind === "map" ? [type.key] : []),
    ...elementTypes([type]),
    ...Object.values(fields),
  ];
  return [type, ...parts.flatMap(partsOfType)];
};

const entriesOf = (tree: Exclude<ValueTree, { kind: "atom" }>): readonly Entry[] =>
  tree.kind === "function"
    ? tree.entries
    : tree.items.map((item, index) => [{ kind: "atom", text: String(index + 1) }, item]);

const variantOf = (entries: readonly Entry[]): { tag: string; value: ValueTree } | null => {
  const field = (name: string): ValueTree | undefined =>
    entries.find(([key]) => key !== null && stringOf(key) === name)?.[1];
  const [tagField, value] = [field("tag"), field("value")];
  const tag = tagField && stringOf(tagField);
  return entries.length === 2 && tag !== undefined && /^\w+$/.test(tag) && value ? { tag, value } : null;
};

export const ownField = <Value>(table: Readonly<Record<string, Value>>, name?: string): Value | undefined =>
  name !== undefined && Object.hasOwn(table, name) ? table[name] : undefined;

const stringOf = (tree: ValueTree): string | undefined =>
  tree.kind === "atom" && tree.text.startsWith('"') ? tree.text.slice(1, -1) : undefined;

export const numberOf = (tree: ValueTree): bigint | undefined =>
  tree.kind === "atom" && /^-?\d+$/.test(tree.text) ? BigInt(tree.text) : undefined;
