import { isExactInteger, isInt32, type ItfValue } from "../../../traces/format/itf.ts";
import { isBigInt, isList, isMap, isSet, isTuple } from "../../../traces/format/jsonValue.ts";
import { isTag } from "../../../traces/format/jsonSchemaValidator.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import { toObject } from "../../common/collections.ts";

/**
 * A TLA+ value, in the normal form in which TLC compares values: a function with domain 1..n is a sequence, a
 * function whose domain contains only strings is a record, and a set has no duplicates.
 */
export type TlaValue =
  /** An integer is a number if it fits in 32 bits, and otherwise a bigint. Equal integers are therefore `===`. */
  | { readonly kind: "int"; readonly value: Integer }
  | { readonly kind: "bool"; readonly value: boolean }
  | { readonly kind: "string"; readonly value: string }
  /**
   * A model value. `mayBeString` means that the spec also uses the name as a string, so a log may mean
   * either.
   */
  | { readonly kind: "model"; readonly name: string; readonly mayBeString?: true }
  | { readonly kind: "set"; readonly elements: readonly TlaValue[] }
  | { readonly kind: "seq"; readonly elements: readonly TlaValue[] }
  | { readonly kind: "record"; readonly fields: readonly (readonly [string, TlaValue])[] }
  | { readonly kind: "function"; readonly entries: readonly (readonly [TlaValue, TlaValue])[] };

/** Arithmetic on this type does not compile, so that no code can round or truncate an integer by accident. */
export type Integer = number | bigint;

/** Builds an integer. A fraction stays a number: a report may show it, but it never reaches TLC. */
export const int = (value: Integer): TlaValue => {
  if (typeof value === "bigint")
    return { kind: "int", value: isInt32(Number(value)) ? Number(value) : value };
  if (isInt32(value) || !Number.isInteger(value)) return { kind: "int", value };
  if (!isExactInteger(value)) throw new RangeError(`the integer ${value} may be rounded`);
  return { kind: "int", value: BigInt(value) };
};
export const intFromDigits = (digits: string): TlaValue =>
  int(digits.length < 10 ? Number(digits) : BigInt(digits));

/** Returns the value of an integer that fits in 32 bits, as every index does. */
export const smallIntOf = (value: TlaValue | undefined): number | undefined =>
  value?.kind === "int" && typeof value.value === "number" ? value.value : undefined;
export const bool = (value: boolean): TlaValue => ({ kind: "bool", value });
export const string = (value: string): TlaValue => ({ kind: "string", value });
export const model = (name: string): TlaValue => ({ kind: "model", name });
export const seq = (elements: readonly TlaValue[]): TlaValue => ({ kind: "seq", elements });

/** Builds a set in canonical order, without duplicates. */
export const set = (elements: readonly TlaValue[]): TlaValue => ({
  kind: "set",
  elements: sortUnique(elements, canonicalText),
});

/** Builds a record. The empty record is the empty function, and hence the empty sequence. */
export const record = (fields: readonly (readonly [string, TlaValue])[]): TlaValue =>
  fields.length === 0 ? seq([]) : { kind: "record", fields: sortUnique(fields, (field) => field[0]) };

/** Builds a function from its entries. If several entries have the same key, the last one wins. */
export const fn = (entries: readonly (readonly [TlaValue, TlaValue])[]): TlaValue => {
  if (entries.every(([key]) => key.kind === "string"))
    return record(entries.map(([key, image]) => [key.kind === "string" ? key.value : "", image]));
  const unique = sortUnique(entries, (entry) => canonicalText(entry[0]));
  const elements: TlaValue[] = [];
  for (const [key, image] of unique) {
    const index = smallIntOf(key) ?? 0;
    if (index < 1 || index > unique.length) return { kind: "function", entries: unique };
    elements[index - 1] = image;
  }
  return seq(elements);
};

/** Sorts items by key and removes duplicates, keeping the last item for each key. */
const sortUnique = <Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Item[] => {
  if (items.length > thresholds.insertionSortItems)
    return [...new Map(items.map((item) => [keyOf(item), item]))].sort(byKey).map(([, item]) => item);
  const keys: string[] = [];
  const sorted: Item[] = [];
  for (const item of items) {
    const key = items.length === 1 ? "" : keyOf(item);
    let position = keys.indexOf(key);
    if (position < 0)
      for (position = keys.length; position > 0 && key < (keys[position - 1] ?? ""); position--) {
        keys[position] = keys[position - 1] ?? "";
        sorted[position] = sorted[position - 1] ?? item;
      }
    keys[position] = key;
    sorted[position] = item;
  }
  return sorted;
};

/** Returns the entries of a function, record or sequence, and no entries for any other value. */
export const entriesOf = (value: TlaValue): readonly (readonly [TlaValue, TlaValue])[] => {
  if (value.kind === "record") return value.fields.map(([name, field]) => [string(name), field]);
  if (value.kind === "seq") return value.elements.map((element, index) => [int(index + 1), element]);
  return value.kind === "function" ? value.entries : [];
};

/**
 * Determines how a value is printed: in TLC's output format, which is also shown to users, or for a generated
 * module.
 */
export interface ValueStyle {
  readonly modelValue: (name: string) => string;
  /** Transforms the content of a string before it is escaped. */
  readonly transformText: (text: string) => string;
  /** Formats the transformed content as a literal. */
  readonly literal: (content: string) => string;
  /** Formats a negative number. */
  readonly negative: (value: bigint) => string;
  readonly emptySequence: string;
  /** Formats a function with at least one entry. */
  readonly functionValue: (entries: readonly (readonly [string, string])[]) => string;
}

const PLAIN_STYLE: ValueStyle = {
  modelValue: (name) => name,
  transformText: (text) => text,
  literal: (content) => quote(content),
  negative: (value) => String(value),
  emptySequence: "<<>>",
  functionValue: (entries) => `(${entries.map(([key, image]) => `${key} :> ${image}`).join(" @@ ")})`,
};

/** Formats a value as TLA+ text. Equal values have equal texts. */
export const canonicalText = (value: TlaValue): string => printValue(value, PLAIN_STYLE);

export const printValue = (value: TlaValue, style: ValueStyle): string => {
  const print = (inner: TlaValue): string => printValue(inner, style);
  switch (value.kind) {
    case "int":
      return value.value < 0 && !isFraction(value.value)
        ? style.negative(BigInt(value.value))
        : String(value.value);
    case "bool":
      return value.value ? "TRUE" : "FALSE";
    case "string":
      return style.literal(style.transformText(value.value));
    case "model":
      return style.modelValue(value.name);
    case "set":
      return `{${value.elements.map(print).join(", ")}}`;
    case "seq":
      if (value.elements.length === 0) return style.emptySequence;
      return `<<${value.elements.map(print).join(", ")}>>`;
    case "record":
      return printRecord(value.fields, style);
    case "function":
      return style.functionValue(value.entries.map(([key, image]) => [print(key), print(image)]));
  }
};

const isFraction = (value: Integer): boolean => typeof value === "number" && !Number.isInteger(value);

/** Returns the direct children of a value: its elements, its fields, or the keys and images of a function. */
export const childValues = (value: TlaValue): readonly TlaValue[] => {
  if ("elements" in value) return value.elements;
  if (value.kind === "record") return value.fields.map(([, field]) => field);
  return value.kind === "function" ? value.entries.flat() : [];
};

/** Returns a copy of a value with its children replaced, in the order of `childValues`. */
export const withChildValues = (value: TlaValue, parts: readonly TlaValue[]): TlaValue => {
  const part = (index: number): TlaValue => parts[index] ?? value;
  if ("elements" in value) return value.kind === "set" ? set(parts) : seq(parts);
  if (value.kind === "record") return record(value.fields.map(([name], index) => [name, part(index)]));
  return value.kind === "function"
    ? fn(value.entries.map((_, index) => [part(2 * index), part(2 * index + 1)]))
    : value;
};

/**
 * The maximum number of interpretations of a value whose names are both model values and strings. Above it,
 * TLC searches for the value instead.
 */
const MAX_INTERPRETATIONS = 16;

/** Returns the values that a logged value may denote, or an empty list if there are too many. */
export const interpretationsOf = (value: TlaValue): readonly TlaValue[] => {
  if (value.kind === "model" && value.mayBeString === true) return [model(value.name), string(value.name)];
  let combinations: readonly TlaValue[][] = [[]];
  for (const part of childValues(value)) {
    const [first, ...others] = interpretationsOf(part);
    if (first === undefined || combinations.length * (1 + others.length) > MAX_INTERPRETATIONS) return [];
    // Only an ambiguous part copies the prefixes, and few parts can be ambiguous.
    combinations = combinations.flatMap((prefix) => {
      const copies = others.map((other) => [...prefix, other]);
      prefix.push(first);
      return [prefix, ...copies];
    });
  }
  return combinations.map((parts) => withChildValues(value, parts));
};

/**
 * Tests for TLA+ equality. Both values are in normal form, so they can be compared structurally. Model-based
 * testing calls this function millions of times.
 */
export const sameValue = (left: TlaValue, right: TlaValue): boolean => {
  if (left === right) return true;
  switch (left.kind) {
    case "int":
      return right.kind === "int" && left.value === right.value;
    case "bool":
      return right.kind === "bool" && left.value === right.value;
    case "string":
      return right.kind === "string" ? left.value === right.value : isAmbiguousName(right, left.value);
    case "model":
      return right.kind === "string"
        ? isAmbiguousName(left, right.value)
        : right.kind === "model" && left.name === right.name;
    case "set":
      return right.kind === "set" && sameElements(left.elements, right.elements);
    case "seq":
      return right.kind === "seq" && sameElements(left.elements, right.elements);
    case "record":
      return (
        right.kind === "record" &&
        samePairs(left.fields, right.fields, (name, otherName) => name === otherName)
      );
    case "function":
      return right.kind === "function" && samePairs(left.entries, right.entries, sameValue);
  }
};

const isAmbiguousName = (value: TlaValue, text: string): boolean =>
  value.kind === "model" && value.mayBeString === true && value.name === text;

const sameElements = (left: readonly TlaValue[], right: readonly TlaValue[]): boolean =>
  left.length === right.length &&
  left.every((value, index) => {
    const rightValue = right[index];
    return rightValue !== undefined && sameValue(value, rightValue);
  });

const samePairs = <Key>(
  left: readonly (readonly [Key, TlaValue])[],
  right: readonly (readonly [Key, TlaValue])[],
  isSame: (key: Key, otherKey: Key) => boolean,
): boolean =>
  left.length === right.length &&
  left.every(([key, value], index) => {
    const rightPair = right[index];
    return rightPair !== undefined && isSame(key, rightPair[0]) && sameValue(value, rightPair[1]);
  });

/**
 * Formats a TLA+ string literal. TLA+ has escapes for backslash, quote, tab, newline, form feed and carriage
 * return.
 */
export const quote = (text: string): string =>
  `"${text.replace(/[\\"\t\n\f\r]/g, (character) => ESCAPES[character] ?? character)}"`;

const ESCAPES: Readonly<Record<string, string>> = {
  "\\": "\\\\",
  '"': '\\"',
  "\t": "\\t",
  "\n": "\\n",
  "\f": "\\f",
  "\r": "\\r",
};

const IDENTIFIER = /^[A-Za-z0-9_]*[A-Za-z][A-Za-z0-9_]*$/;

const RESERVED = new Set(
  (
    "ACTION ASSUME ASSUMPTION AXIOM BY CASE CHOOSE CONSTANT CONSTANTS COROLLARY DEF DEFINE DEFS DOMAIN ELSE " +
    "ENABLED EXCEPT EXTENDS HAVE HIDE IF IN INSTANCE LAMBDA LEMMA LET LOCAL MODULE NEW OBVIOUS OMITTED ONLY " +
    "OTHER PICK PROOF PROPOSITION PROVE QED RECURSIVE SF_ STATE SUBSET SUFFICES TAKE TEMPORAL THEN THEOREM " +
    "UNCHANGED UNION USE VARIABLE VARIABLES WF_ WITH WITNESS"
  ).split(" "),
);

/** Returns whether a text is a valid TLA+ identifier, for example as a record field or a model value. */
export const isIdentifier = (text: string): boolean =>
  IDENTIFIER.test(text) && !RESERVED.has(text) && !/^(WF_|SF_)/.test(text);

/**
 * Prints a record. If a field name is not an identifier or has to be encoded, it uses the function form,
 * which denotes the same value.
 */
const printRecord = (fields: readonly (readonly [string, TlaValue])[], style: ValueStyle): string => {
  const texts = fields.map(([name, value]) => [name, printValue(value, style)] as const);
  return texts.every(([name]) => isFieldName(name) && style.transformText(name) === name)
    ? `[${texts.map(([name, value]) => `${name} |-> ${value}`).join(", ")}]`
    : style.functionValue(texts.map(([name, value]) => [style.literal(style.transformText(name)), value]));
};

/** A memoized `isIdentifier`, because specs have few field names but many records. */
const isFieldName = (name: string): boolean => {
  const cached = fieldNameCache.get(name);
  if (cached !== undefined) return cached;
  const isValid = isIdentifier(name);
  fieldNameCache.set(name, isValid);
  return isValid;
};

const fieldNameCache = new Map<string, boolean>();

const byKey = (left: readonly [string, unknown], right: readonly [string, unknown]): number =>
  left[0] < right[0] ? -1 : left[0] > right[0] ? 1 : 0;

/** Returns the names of all model values in a value. */
export const collectModelValueNames = (value: TlaValue): readonly string[] =>
  value.kind === "model" ? [value.name] : childValues(value).flatMap(collectModelValueNames);

/** Formats the values of all variables as one string. Equal states have equal strings. */
export const stateText = (state: readonly TlaValue[]): string => state.map(canonicalText).join(" ");

/** A leaf at which two values differ. Both sides are in TLA+ syntax, or "absent" if the leaf is missing. */
export interface LeafDifference {
  /** The path to the leaf, such as `scoutingInfo[S1].term`. */
  readonly path: string;
  readonly expected: string;
  /** The actual value, from the trace or from the implementation. */
  readonly logged: string;
  /**
   * The difference of two large sets, which are hard to compare by eye, in TLA+ syntax. `missing` has the
   * elements that are only in the expected set, and `surplus` has the extra elements that are only in the
   * actual set. These keys appear in the JSON report.
   */
  readonly sets?: { readonly missing: readonly string[]; readonly surplus: readonly string[] };
}

type DiffFunction = (path: string, expected: TlaValue, logged: TlaValue) => readonly LeafDifference[];

/**
 * Creates a diff function that treats the pairs for which `isLeaf` returns true as leaves, even if they have
 * children.
 */
export const createValueDiff = (isLeaf: (expected: TlaValue, logged: TlaValue) => boolean): DiffFunction => {
  const find = (path: string, expected?: TlaValue, logged?: TlaValue): readonly LeafDifference[] => {
    if (expected === undefined || logged === undefined) return [leafDifference(path, expected, logged)];
    if (sameValue(expected, logged)) return [];
    const left = childrenByPath(expected);
    const right = childrenByPath(logged);
    if (left === null || right === null || expected.kind !== logged.kind || isLeaf(expected, logged))
      return [{ ...leafDifference(path, expected, logged), ...setDifference(expected, logged) }];
    const keys = [...new Set([...left.keys(), ...right.keys()])];
    return keys.flatMap((key) => find(path + key, left.get(key), right.get(key)));
  };
  return find;
};

/**
 * Returns the leaves at which `logged` differs from `expected`, with paths that start with the given prefix.
 */
export const diffValues: DiffFunction = createValueDiff(() => false);

/** The size from which the difference of two sets is listed. Smaller sets are easy to compare by eye. */
const LARGE_SET_SIZE = 4;

const setDifference = (expected: TlaValue, logged: TlaValue): Pick<LeafDifference, "sets"> => {
  if (expected.kind !== "set" || logged.kind !== "set") return {};
  if (Math.max(expected.elements.length, logged.elements.length) < LARGE_SET_SIZE) return {};
  const [left, right] = [expected, logged].map(({ elements }) => new Set(elements.map(canonicalText)));
  const subtract = (elements: Iterable<string> = [], excluded?: ReadonlySet<string>): readonly string[] =>
    [...elements].filter((element) => excluded?.has(element) !== true);
  return { sets: { missing: subtract(left, right), surplus: subtract(right, left) } };
};

const leafDifference = (path: string, expected?: TlaValue, logged?: TlaValue): LeafDifference => ({
  path,
  expected: expected === undefined ? "absent" : canonicalText(expected),
  logged: logged === undefined ? "absent" : canonicalText(logged),
});

/** One leaf of a value, in TLA+ syntax. Sets and values without children are leaves. */
export interface Leaf {
  readonly path: string;
  readonly text: string;
}

/** Returns all leaves of a value, with paths that start with the given prefix. */
export const leavesOfValue = (
  path: string,
  value: TlaValue,
  isLeaf?: (path: string) => boolean,
): readonly Leaf[] => {
  const parts = isLeaf?.(path) === true ? null : childrenByPath(value);
  return parts === null || parts.size === 0
    ? [{ path, text: canonicalText(value) }]
    : [...parts].flatMap(([segment, part]) => leavesOfValue(path + segment, part, isLeaf));
};

/**
 * Returns the children of a value by path segment, or null for a value that is compared as a whole, such as a
 * set.
 */
export const childrenByPath = (value: TlaValue): ReadonlyMap<string, TlaValue> | null => {
  if (value.kind === "record")
    return new Map(value.fields.map(([name, field]) => [fieldSegment(name), field]));
  if (value.kind === "function")
    return new Map(value.entries.map(([key, image]) => [pathSegment(key), image]));
  return value.kind === "seq"
    ? new Map(value.elements.map((element, index) => [`[${index + 1}]`, element]))
    : null;
};

/** Returns the path segment for a key, such as `.term` or `[S1]`. */
export const pathSegment = (key: TlaValue): string =>
  key.kind === "string" ? fieldSegment(key.value) : `[${canonicalText(key)}]`;

/**
 * Returns the path segment for a record field. A function over strings is a record, so the field may not be a
 * valid name.
 */
const fieldSegment = (name: string): string => (/^\w+$/.test(name) ? `.${name}` : `[${quote(name)}]`);

/**
 * The names of the model values of a cfg.
 *
 * `functionKeyNames` has the names that are not record fields in the spec. An object with such keys is a
 * function over model values, which is how loggers write one (`{"S1":1,"S2":2}` for
 * `[s \in Server |-> ...]`). `ambiguousNames` has the names that the spec also uses as strings, and
 * `ambiguousKeys` those of them that may be strings even as the keys of such an object.
 */
export type ModelValues = ReadonlySet<string> & {
  readonly functionKeyNames?: ReadonlySet<string>;
  readonly ambiguousNames?: ReadonlySet<string>;
  readonly ambiguousKeys?: ReadonlySet<string>;
};

/**
 * Converts an ITF value to a TLA+ value. A string in `modelValues` becomes that model value. The decoder has
 * already rejected malformed `#` objects.
 */
export const fromItf = (value: ItfValue, modelValues: ModelValues): TlaValue => {
  const convert = (inner: ItfValue): TlaValue => fromItf(inner, modelValues);
  if (typeof value === "number") return int(value);
  if (typeof value === "boolean") return bool(value);
  if (typeof value === "string") return stringOrModelValue(value, modelValues);
  if (isList(value)) return seq(value.map(convert));
  if (isBigInt(value)) return intFromDigits(value["#bigint"]);
  if (isTuple(value)) return seq(value["#tup"].map(convert));
  if (isSet(value)) return set(value["#set"].map(convert));
  if (isMap(value)) return fn(value["#map"].map(([key, image]) => [convert(key), convert(image)]));
  return objectValue(
    Object.entries(value).map(([name, field]) => [name, convert(field)] as const),
    modelValues,
  );
};

/** Converts a plain object to a function if all its keys are model values, and to a record otherwise. */
export const objectValue = (
  fields: readonly (readonly [string, TlaValue])[],
  { functionKeyNames, ambiguousKeys }: ModelValues,
): TlaValue => {
  const isFunction = fields.length > 0 && fields.every(([name]) => functionKeyNames?.has(name) === true);
  return isFunction
    ? fn(fields.map(([name, field]) => [modelValueNamed(name, ambiguousKeys), field]))
    : record(fields);
};

/** Converts a value to ITF. Model values become strings. */
export const toItf = (value: TlaValue): ItfValue => {
  switch (value.kind) {
    case "int":
      return typeof value.value === "number" || Number.isSafeInteger(Number(value.value))
        ? Number(value.value)
        : { "#bigint": String(value.value) };
    case "bool":
    case "string":
      return value.value;
    case "model":
      return value.name;
    case "set":
      return { "#set": value.elements.map(toItf) };
    case "seq":
      return value.elements.map(toItf);
    case "record":
      // In a plain object, such a field name would be parsed as an ITF tag.
      if (value.fields.some(([name]) => isTag(name)))
        return { "#map": value.fields.map(([name, field]) => [name, toItf(field)]) };
      return toObject(value.fields, toItf);
    case "function":
      return { "#map": value.entries.map(([key, image]) => [toItf(key), toItf(image)]) };
  }
};

const stringOrModelValue = (text: string, modelValues: ModelValues): TlaValue =>
  modelValues.has(text) ? modelValueNamed(text, modelValues.ambiguousNames) : string(text);

const modelValueNamed = (name: string, ambiguous: ReadonlySet<string> | undefined): TlaValue =>
  ambiguous?.has(name) === true ? { kind: "model", name, mayBeString: true } : model(name);

/** Determines which model values of a cfg also occur as record fields or strings in the modules. */
export const classifyModelValues = (names: ReadonlySet<string>, modules: readonly string[]): ModelValues => {
  const fields = new Set(
    modules.flatMap((text) =>
      [...text.matchAll(FIELD)].map(([, constructed, selected]) => constructed ?? selected),
    ),
  );
  return Object.assign(new Set(names), {
    functionKeyNames: new Set([...names].filter((name) => !fields.has(name))),
    ambiguousNames: new Set([...names].filter((name) => modules.some((text) => text.includes(`"${name}"`)))),
  });
};

/** Matches the field name in `[name |-> 1]`, `[name : Nat]` and `m.name`. */
const FIELD = /(\w+)\s*(?:\|->|:(?![:=>]))|[\w\])]\.(\w+)/g;

/** Returns the distinct names at which the paths of differences start, including those of `unpairedDifferences`. */
export const variablesOfPaths = (paths: readonly string[]): readonly string[] => [
  ...new Set(paths.flatMap((path) => /^(?:\(.* (?:added to|removed from) )?([\w!]+)/s.exec(path)?.[1] ?? [])),
];
