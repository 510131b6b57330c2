import { DECIMAL, isInt32, type ItfRecord, type ItfValue } from "../../traces/format/itf.ts";
import { canonicalText, hasDuplicateKey, isBigInt, isList } from "../../traces/format/jsonValue.ts";
import type { QuintType } from "./translation.ts";

// JSON has no sets, no variants and only strings as keys, and TLC cannot tell a map on 1..n from a list. The Quint
// type of a value resolves both.

type Pair = readonly [ItfValue, ItfValue];
type SumType = Extract<QuintType, { kind: "sum" }>;

const UNKNOWN: QuintType = { kind: "unknown" };

/**
 * Converts the plain JSON forms in a logged value to ITF: an array for a set, an object for a map, and the short
 * forms of variants. Converting twice changes nothing more. A part that does not have the type is left unchanged, and
 * so differs from every value of the spec.
 */
export const fromPlainJson = (value: ItfValue, type: QuintType): ItfValue =>
  new PlainReader(0).read(value, type);

/** Like `fromPlainJson`, but also makes the positions in lists start at 1. It must be applied exactly once. */
export const toModuleValue = (value: ItfValue, type: QuintType): ItfValue =>
  new PlainReader(1).read(value, type);

/** Says why a logged value does not have exactly one meaning. The answer is the same after `fromPlainJson`. */
export const findAmbiguity = (value: ItfValue, type: QuintType): string | undefined => {
  const reader = new PlainReader(0);
  reader.read(value, type);
  return reader.ambiguity;
};

/** Returns the type of a value that has one of some types. */
export const eitherType = (types: readonly QuintType[]): QuintType => {
  if (types.length <= 1) return types[0] ?? UNKNOWN;
  const flat = types.flatMap((type) => (type.kind === "unknown" ? (type.alternatives ?? type) : type));
  const alternatives = [...new Map(flat.map((type) => [JSON.stringify(type), type])).values()];
  return alternatives.length === 1 ? eitherType(alternatives) : { kind: "unknown", alternatives };
};

const PAIR_TAGS: ReadonlySet<string> = new Set(["#map", "#at", "#changed"]);

/** The keys that a complete or partial record may have if its only field is `value`. */
const VALUE_RECORD_KEYS: ReadonlySet<string> = new Set(["value", "#at", "#changed", "#noneOf", "#size"]);

class PlainReader {
  ambiguity: string | undefined;
  /** What the position 0 of a list becomes. */
  readonly #firstPosition: number;

  constructor(firstPosition: number) {
    this.#firstPosition = firstPosition;
  }

  read(value: ItfValue, type: QuintType): ItfValue {
    if (type.kind === "unknown")
      return type.alternatives ? this.#readEither(value, type.alternatives) : value;
    if (typeof value === "object" && isList(value)) {
      const items = value.map((item, index) => this.read(item, partType(type, index + 1)));
      return type.kind === "set" ? { "#set": items } : items;
    }
    if (typeof value === "object" && Object.keys(value).some((key) => key.startsWith("#")))
      return mapFields(value, (tag, content) => this.#readTagged(tag, content, type));
    if (type.kind === "sum") return this.#readVariant(value, type) ?? value;
    if (typeof value !== "object") return value;
    return type.kind !== "map" || type.key.kind === "str" || type.key.kind === "unknown"
      ? mapFields(value, (name, field) => this.read(field, partType(type, name)))
      : { "#map": this.#readPairs(Object.entries<ItfValue>(value), type) };
  }

  /** Leaves the value unchanged if its meaning depends on which of the types it has. */
  #readEither(value: ItfValue, types: readonly QuintType[]): ItfValue {
    const candidates = types.filter((type) => mayHaveType(value, type));
    const meanings = new Set(candidates.map((type) => canonicalText(toModuleValue(value, type))));
    if (meanings.size <= 1) return this.read(value, candidates[0] ?? UNKNOWN);
    this.ambiguity ??= "a value that may have several types, and has a different meaning in each";
    return value;
  }

  #readTagged(tag: string, content: ItfValue, type: QuintType): ItfValue {
    if (typeof content !== "object" || !isList(content)) return content;
    if (tag === "#noneOf") return content.map((excluded) => this.read(excluded, type));
    if (PAIR_TAGS.has(tag)) return this.#readPairs(content as readonly Pair[], type);
    // A map to counts is a bag of its keys.
    const isBag = type.kind === "map" && (tag === "#added" || tag === "#removed");
    return content.map((item, index) => this.read(item, isBag ? type.key : partType(type, index + 1)));
  }

  #readPairs(pairs: readonly Pair[], type: QuintType): readonly Pair[] {
    const tag = type.kind === "sum" ? pairs.find(([key]) => key === "tag")?.[1] : undefined;
    const converted = pairs.map(([loggedKey, image]): Pair => {
      const key = this.#readKey(loggedKey, type);
      return type.kind === "sum" && key === "value"
        ? [key, this.read(image, payloadType(type, tag))]
        : [key, this.read(image, partType(type, key))];
    });
    if (hasDuplicateKey(converted)) this.ambiguity ??= "the same key in two forms";
    return converted;
  }

  /** A position in a list starts at 0. A position in a tuple starts at 1, and may be written `_1`, as in Quint. */
  #readKey(key: ItfValue, type: QuintType): ItfValue {
    if (type.kind === "map") return this.read(parseKey(key, type.key.kind), type.key);
    if (type.kind === "tuple")
      return parseKey(typeof key === "string" ? key.replace(/^_(?=\d+$)/, "") : key, "int");
    if (type.kind !== "list") return key;
    const position = parseKey(key, "int");
    return typeof position === "number" && isInt32(position) ? position + this.#firstPosition : position;
  }

  /** Accepts `"None"`, `{"tag": "None"}`, `{"Some": 1}`, `{"tag": "Some", "value": 1}` and `{"tag": "Pay", "to": "a"}`. */
  #readVariant(value: ItfValue, type: SumType): ItfValue | undefined {
    const { tag, ...rest } = (typeof value === "object" ? value : { tag: value }) as ItfRecord;
    const [first, ...others] = Object.entries(rest);
    const onlyField = others.length === 0 ? first : undefined;
    if (tag === undefined) {
      const keyed = onlyField && own(type.variants, onlyField[0]);
      return keyed && { tag: onlyField[0], value: this.read(onlyField[1], keyed) };
    }
    const content = onlyField?.[0] === "value" ? onlyField[1] : undefined;
    if (typeof tag !== "string")
      return content === undefined ? undefined : { tag, value: this.read(content, payloadType(type, tag)) };
    const payload = own(type.variants, tag);
    if (payload === undefined) return undefined;
    if (content !== undefined && !isInlineValue(content, payload))
      return { tag, value: this.read(content, payload) };
    if (first === undefined && isUnit(payload)) return { tag, value: [] };
    if (first === undefined) this.ambiguity ??= `the variant ${tag} without its value`;
    else if (payload.kind !== "record") return undefined;
    else if (Object.hasOwn(payload.fields, "tag"))
      this.ambiguity ??= `a tag next to the fields of the variant ${tag}, which has a field tag itself`;
    else return { tag, value: this.read(rest, payload) };
    return undefined;
  }
}

/** In `{"tag": "Put", "value": 1}` for `Put({ value: 1 })`, the key `value` is the field and not the whole record. */
const isInlineValue = (content: ItfValue, payload: QuintType): boolean => {
  if (payload.kind !== "record" || Object.keys(payload.fields).join() !== "value") return false;
  const keys = typeof content === "object" ? Object.keys(content) : [];
  return keys.length === 0 || !keys.every((key) => VALUE_RECORD_KEYS.has(key));
};

/** The tag of a partial variant may be omitted or partial. */
const payloadType = ({ variants }: SumType, tag: ItfValue | undefined): QuintType =>
  typeof tag === "string" ? (own(variants, tag) ?? UNKNOWN) : eitherType(Object.values(variants));

/** Looks only at the outermost form of the value. */
const mayHaveType = (value: ItfValue, type: QuintType): boolean => {
  const { kind } = type;
  if (kind === "unknown") return true;
  if (typeof value === "string")
    return kind === "str" || (kind === "sum" && Object.hasOwn(type.variants, value));
  if (typeof value === "boolean") return kind === "bool";
  if (typeof value === "number" || isBigInt(value)) return kind === "int";
  if ("#noneOf" in value) return true;
  if (isList(value) && kind === "tuple") return type.elements.length === value.length;
  if (isList(value)) return kind === "set" || kind === "list" || kind === "map";
  return !["bool", "int", "str"].includes(kind) && !isUnit(type);
};

export const isUnit = (type: QuintType): boolean =>
  (type.kind === "tuple" && type.elements.length === 0) ||
  (type.kind === "record" && Object.keys(type.fields).length === 0);

/** Reads a key that JSON has turned into a string. */
const parseKey = (key: ItfValue, kind: QuintType["kind"]): ItfValue => {
  const text = typeof key === "object" && isBigInt(key) ? key["#bigint"] : key;
  if (typeof text !== "string") return key;
  if (kind === "int" && DECIMAL.test(text)) return isInt32(Number(text)) ? Number(text) : { "#bigint": text };
  return kind === "bool" && (text === "true" || text === "false") ? text === "true" : key;
};

/** Returns the type of the part of a value at a key, field or position from 1. */
const partType = (type: QuintType, key: ItfValue): QuintType => {
  if (type.kind === "set" || type.kind === "list") return type.element;
  if (type.kind === "map") return type.value;
  if (type.kind === "tuple" && typeof key === "number") return type.elements[key - 1] ?? UNKNOWN;
  return (type.kind === "record" && typeof key === "string" ? own(type.fields, key) : undefined) ?? UNKNOWN;
};

/** Returns the type of a field of a record or variant. */
const fieldType = (type: QuintType, name: string, { tag }: ItfRecord): QuintType =>
  type.kind === "sum" && name === "value" && typeof tag === "string"
    ? (own(type.variants, tag) ?? UNKNOWN)
    : partType(type, name);

/**
 * Converts a value from TLC so that its form depends only on its type: a map is an object if its keys are strings,
 * and otherwise a `#map`, even if it is empty or its keys are 1..n.
 */
export const toPlainJson = (value: ItfValue, type: QuintType): ItfValue => {
  if (typeof value !== "object") return value;
  if (type.kind === "unknown") {
    const candidates = (type.alternatives ?? []).filter((candidate) => mayHaveType(value, candidate));
    const [form = value, ...others] = candidates.map((candidate) => toPlainJson(value, candidate));
    return others.every((other) => canonicalText(other) === canonicalText(form)) ? form : value;
  }
  if (isList(value)) {
    const items = value.map((item, index) => toPlainJson(item, partType(type, index + 1)));
    if (type.kind !== "map") return items;
    return type.key.kind === "str" ? {} : { "#map": items.map((item, index) => [index + 1, item]) };
  }
  return mapFields(value, (name, part) => {
    if (name === "#set") return toPlainJson(part, type);
    if (name !== "#map" || type.kind !== "map") return toPlainJson(part, fieldType(type, name, value));
    return (part as readonly Pair[]).map(([key, image]) => [
      toPlainJson(key, type.key),
      toPlainJson(image, type.value),
    ]);
  });
};

const mapFields = (fields: object, convert: (name: string, field: ItfValue) => ItfValue): ItfRecord =>
  Object.fromEntries(
    Object.entries(fields as ItfRecord).map(([name, field]) => [name, convert(name, field)]),
  );

/** Looks up a key that may come from a log, such as `constructor`. */
export const own = <T>(table: Readonly<Record<string, T>>, key: string): T | undefined =>
  Object.hasOwn(table, key) ? table[key] : undefined;
