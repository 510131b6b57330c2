import type { ItfValue } from "../../traces/itf.ts";
import { isBigInt, isList, isMap, isSet, isTuple } from "../../traces/jsonValue.ts";
import { isTag } from "../../traces/rule.ts";

/**
 * TLA+ values as data, in the normal form in which TLC compares them: a function with domain 1..n is a
 * sequence, one with only strings in its domain a record, sets have no duplicates.
 */
export type TlaValue =
  | { readonly kind: "int"; readonly value: number }
  | { readonly kind: "bool"; readonly value: boolean }
  | { readonly kind: "string"; readonly value: string }
  /** `orString`: the spec also has this name as a string, so in a log it may mean either. */
  | { readonly kind: "model"; readonly name: string; readonly orString?: true }
  | { readonly kind: "set"; readonly elements: readonly TlaValue[] }
  | { readonly kind: "seq"; readonly elements: readonly TlaValue[] }
  | { readonly kind: "record"; readonly fields: readonly (readonly [string, TlaValue])[] }
  | { readonly kind: "function"; readonly entries: readonly (readonly [TlaValue, TlaValue])[] };

export const int = (value: number): TlaValue => ({ kind: "int", value });
export const bool = (value: boolean): TlaValue => ({ kind: "bool", value });
export const string = (value: string): TlaValue => ({ kind: "string", value });
export const model = (name: string): TlaValue => ({ kind: "model", name });
export const seq = (elements: readonly TlaValue[]): TlaValue => ({ kind: "seq", elements });

/** A set without duplicates, in canonical order. */
export const set = (elements: readonly TlaValue[]): TlaValue => ({
  kind: "set",
  elements: inOrderOf(elements, canonicalText),
});

/** A record; the empty record is the empty function and hence the empty sequence. */
export const record = (fields: readonly (readonly [string, TlaValue])[]): TlaValue =>
  fields.length === 0 ? seq([]) : { kind: "record", fields: inOrderOf(fields, (field) => field[0]) };

/** A function from its graph; a later entry for the same argument wins. */
export const fn = (entries: readonly (readonly [TlaValue, TlaValue])[]): TlaValue => {
  if (entries.every(([key]) => key.kind === "string"))
    return record(entries.map(([key, image]) => [key.kind === "string" ? key.value : "", image]));
  const unique = inOrderOf(entries, (entry) => canonicalText(entry[0]));
  const elements: TlaValue[] = [];
  for (const [key, image] of unique) {
    if (key.kind !== "int" || key.value < 1 || key.value > unique.length)
      return { kind: "function", entries: unique };
    elements[key.value - 1] = image;
  }
  return seq(elements);
};

/** Up to so many items, inserting each at its place is faster than sorting. Replays build millions of small values. */
const FEW = 16;

/** Sorted by their keys; of items with equal keys the last one stays. */
const inOrderOf = <Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Item[] => {
  if (items.length > FEW)
    return [...new Map(items.map((item) => [keyOf(item), item]))].sort(byKey).map(([, item]) => item);
  const keys: string[] = [];
  const sorted: Item[] = [];
  for (const item of items) {
    const key = items.length === 1 ? "" : keyOf(item);
    let place = keys.indexOf(key);
    if (place < 0)
      for (place = keys.length; place > 0 && key < (keys[place - 1] ?? ""); place--) {
        keys[place] = keys[place - 1] ?? "";
        sorted[place] = sorted[place - 1] ?? item;
      }
    keys[place] = key;
    sorted[place] = item;
  }
  return sorted;
};

/** The part of a function, a record or a sequence at the keys of another one. */
export const partAt = (value: TlaValue, keys: readonly TlaValue[]): TlaValue =>
  fn(entriesOf(value).filter(([key]) => keys.some((wanted) => sameValue(key, wanted))));

/** What stands at each key; a value that is no function has none. */
export const entriesOf = (value: TlaValue): readonly (readonly [TlaValue, TlaValue])[] => {
  if (value.kind === "record") return value.fields.map(([name, field]) => [string(name), field]);
  if (value.kind === "seq") return value.elements.map((element, index) => [int(index + 1), element]);
  return value.kind === "function" ? value.entries : [];
};

/** Who reads a printed value: people and TLC (in its own output format), or a generated module. */
export interface ValueStyle {
  readonly modelValue: (name: string) => string;
  /** The content of a string literal, before escaping. */
  readonly text: (text: string) => string;
  /** The literal of such a content. */
  readonly literal: (content: string) => string;
  /** The text of a number below 0. */
  readonly negative: (value: number) => string;
  readonly emptySequence: string;
  /** At least one entry. */
  readonly functionValue: (entries: readonly (readonly [string, string])[]) => string;
}

const PLAIN: ValueStyle = {
  modelValue: (name) => name,
  text: (text) => text,
  literal: (content) => quote(content),
  negative: (value) => String(value),
  emptySequence: "<<>>",
  functionValue: (entries) => `(${entries.map(([key, image]) => `${key} :> ${image}`).join(" @@ ")})`,
};

/** TLA+ text of a value, equal for equal values. */
export const canonicalText = (value: TlaValue): string => printValue(value, PLAIN);

export const printValue = (value: TlaValue, style: ValueStyle): string => {
  const print = (inner: TlaValue): string => printValue(inner, style);
  switch (value.kind) {
    case "int":
      return value.value < 0 ? style.negative(value.value) : String(value.value);
    case "bool":
      return value.value ? "TRUE" : "FALSE";
    case "string":
      return style.literal(style.text(value.value));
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

/** The values in a value, such as the arguments of a function and their images. */
export const partsOf = (value: TlaValue): readonly TlaValue[] => {
  if ("elements" in value) return value.elements;
  if (value.kind === "record") return value.fields.map(([, field]) => field);
  return value.kind === "function" ? value.entries.flat() : [];
};

/** The value with others in place of its parts, in the order of `partsOf`. */
export const withParts = (value: TlaValue, parts: readonly TlaValue[]): TlaValue => {
  const part = (index: number): TlaValue => parts[index] ?? value;
  if ("elements" in value) return value.kind === "set" ? set(parts) : seq(parts);
  if (value.kind === "record") return record(value.fields.map(([name], index) => [name, part(index)]));
  return value.kind === "function"
    ? fn(value.entries.map((_, index) => [part(2 * index), part(2 * index + 1)]))
    : value;
};

/** With more names that are both model values and strings, a value is searched for instead. */
const MOST_READINGS = 16;

/** Returns the values that a logged value may mean, and an empty list if there are too many. */
export const readingsOf = (value: TlaValue): readonly TlaValue[] => {
  if (value.kind === "model" && value.orString === true) return [model(value.name), string(value.name)];
  let readings: readonly (readonly TlaValue[])[] = [[]];
  for (const part of partsOf(value)) {
    const own = readingsOf(part);
    if (readings.length * own.length > MOST_READINGS) return [];
    readings = readings.flatMap((before) => own.map((reading) => [...before, reading]));
  }
  return readings.map((parts) => withParts(value, parts));
};

/** Equality as in TLA+. Compares part by part, because both are in normal form; replays call it millions of times. */
export const sameValue = (left: TlaValue, right: TlaValue): boolean => {
  if (left === right) return true;
  switch (left.kind) {
    case "int":
      return right.kind === "int" && left.value === right.value;
    case "bool":
      return right.kind === "bool" && left.value === right.value;
    case "string":
      return right.kind === "string" ? left.value === right.value : isEither(right, left.value);
    case "model":
      return right.kind === "string"
        ? isEither(left, right.value)
        : right.kind === "model" && left.name === right.name;
    case "set":
      return right.kind === "set" && sameElements(left.elements, right.elements);
    case "seq":
      return right.kind === "seq" && sameElements(left.elements, right.elements);
    case "record":
      return right.kind === "record" && samePairs(left.fields, right.fields, (name, other) => name === other);
    case "function":
      return right.kind === "function" && samePairs(left.entries, right.entries, sameValue);
  }
};

const isEither = (value: TlaValue, text: string): boolean =>
  value.kind === "model" && value.orString === true && value.name === text;

const sameElements = (left: readonly TlaValue[], right: readonly TlaValue[]): boolean =>
  left.length === right.length &&
  left.every((value, index) => {
    const other = right[index];
    return other !== undefined && sameValue(value, other);
  });

const samePairs = <Key>(
  left: readonly (readonly [Key, TlaValue])[],
  right: readonly (readonly [Key, TlaValue])[],
  isSame: (key: Key, other: Key) => boolean,
): boolean =>
  left.length === right.length &&
  left.every(([key, value], index) => {
    const other = right[index];
    return other !== undefined && isSame(key, other[0]) && sameValue(value, other[1]);
  });

/** The TLA+ string literal; TLA+ knows the escapes for backslash, quote, tab, newline, form feed, return. */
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

/** Whether a text can stand as an identifier (a record field, a model value) in a module. */
export const isIdentifier = (text: string): boolean =>
  IDENTIFIER.test(text) && !RESERVED.has(text) && !/^(WF_|SF_)/.test(text);

/**
 * Fields that are not identifiers, or are not written as they are, need the function form; both denote the same value.
 */
const printRecord = (fields: readonly (readonly [string, TlaValue])[], style: ValueStyle): string => {
  const texts = fields.map(([name, value]) => [name, printValue(value, style)] as const);
  return texts.every(([name]) => isFieldName(name) && style.text(name) === name)
    ? `[${texts.map(([name, value]) => `${name} |-> ${value}`).join(", ")}]`
    : style.functionValue(texts.map(([name, value]) => [style.literal(style.text(name)), value]));
};

/** Specs have few field names and many records. */
const isFieldName = (name: string): boolean => {
  const known = fieldNames.get(name);
  if (known !== undefined) return known;
  const sound = isIdentifier(name);
  fieldNames.set(name, sound);
  return sound;
};

const fieldNames = new Map<string, boolean>();

const byKey = (left: readonly [string, unknown], right: readonly [string, unknown]): number =>
  left[0] < right[0] ? -1 : left[0] > right[0] ? 1 : 0;

/** The names of the model values in a value. */
export const modelNames = (value: TlaValue): readonly string[] =>
  value.kind === "model" ? [value.name] : partsOf(value).flatMap(modelNames);

/** The values of all variables as one text: equal for equal states. */
export const stateText = (state: readonly TlaValue[]): string => state.map(canonicalText).join(" ");

/** One leaf where two values differ; values in TLA+ syntax, "absent" if missing. */
export interface LeafDifference {
  /** e.g. `scoutingInfo[S1].term`. */
  readonly path: string;
  readonly expected: string;
  readonly logged: string;
  /** For two large sets, which are hard to compare by eye: the elements that only one of them has, in TLA+ syntax. */
  readonly sets?: { readonly missing: readonly string[]; readonly surplus: readonly string[] };
}

type Differences = (path: string, expected: TlaValue, logged: TlaValue) => readonly LeafDifference[];

/** Finds differences, but compares some pairs of values as a whole, although they have parts. */
export const differencesWith = (isLeaf: (expected: TlaValue, logged: TlaValue) => boolean): Differences => {
  const find = (path: string, expected?: TlaValue, logged?: TlaValue): readonly LeafDifference[] => {
    if (expected === undefined || logged === undefined) return [leafAt(path, expected, logged)];
    if (sameValue(expected, logged)) return [];
    const left = branches(expected);
    const right = branches(logged);
    if (left === null || right === null || expected.kind !== logged.kind || isLeaf(expected, logged))
      return [{ ...leafAt(path, expected, logged), ...apart(expected, logged) }];
    const keys = [...new Set([...left.keys(), ...right.keys()])];
    return keys.flatMap((key) => find(path + key, left.get(key), right.get(key)));
  };
  return find;
};

/** Where `logged` differs from `expected`, leaf by leaf, under the given path. */
export const differences: Differences = differencesWith(() => false);

/** Smaller sets are easy to compare by eye. */
const LARGE_SET = 4;

const apart = (expected: TlaValue, logged: TlaValue): Pick<LeafDifference, "sets"> => {
  if (expected.kind !== "set" || logged.kind !== "set") return {};
  if (Math.max(expected.elements.length, logged.elements.length) < LARGE_SET) return {};
  const [left, right] = [expected, logged].map(({ elements }) => new Set(elements.map(canonicalText)));
  const without = (all: Iterable<string> = [], others?: ReadonlySet<string>): readonly string[] =>
    [...all].filter((element) => others?.has(element) !== true);
  return { sets: { missing: without(left, right), surplus: without(right, left) } };
};

const leafAt = (path: string, expected?: TlaValue, logged?: TlaValue): LeafDifference => ({
  path,
  expected: expected === undefined ? "absent" : canonicalText(expected),
  logged: logged === undefined ? "absent" : canonicalText(logged),
});

/** One leaf of a value, in TLA+ syntax; sets and values without parts are leaves. */
export interface Leaf {
  readonly path: string;
  readonly text: string;
}

/** All leaves of a value, under the given path. */
export const leavesOfValue = (path: string, value: TlaValue): readonly Leaf[] => {
  const parts = branches(value);
  return parts === null || parts.size === 0
    ? [{ path, text: canonicalText(value) }]
    : [...parts].flatMap(([step, part]) => leavesOfValue(path + step, part));
};

/** The named parts of a value; null for one that is compared as a whole, such as a set. */
export const branches = (value: TlaValue): ReadonlyMap<string, TlaValue> | null => {
  if (value.kind === "record") return new Map(value.fields.map(([name, field]) => [fieldStep(name), field]));
  if (value.kind === "function") return new Map(value.entries.map(([key, image]) => [stepTo(key), image]));
  return value.kind === "seq"
    ? new Map(value.elements.map((element, index) => [`[${index + 1}]`, element]))
    : null;
};

/** `.term` or `[S1]`: the path from a value to the part at a key. */
export const stepTo = (key: TlaValue): string =>
  key.kind === "string" ? fieldStep(key.value) : `[${canonicalText(key)}]`;

/** A function on strings is a record, but its arguments may not be valid names. */
const fieldStep = (name: string): string => (/^\w+$/.test(name) ? `.${name}` : `[${quote(name)}]`);

/**
 * The names of the model values of a cfg. Those in `asKeys` are not record fields in the spec: an object with such keys
 * is a function over model values, as loggers write it (`{"S1":1,"S2":2}` for `[s \in Server |-> ...]`). Those in
 * `asStrings` are also strings in the spec.
 */
export type ModelValues = ReadonlySet<string> & {
  readonly asKeys?: ReadonlySet<string>;
  readonly asStrings?: ReadonlySet<string>;
};

/**
 * The TLA+ value an ITF value stands for. A string in `modelValues` (declared by the model's cfg) is that
 * model value. The decoder has already refused malformed `#` objects and integers beyond 32 bits.
 */
export const fromItf = (value: ItfValue, modelValues: ModelValues): TlaValue => {
  const convert = (inner: ItfValue): TlaValue => fromItf(inner, modelValues);
  if (typeof value === "number") return int(value);
  if (typeof value === "boolean") return bool(value);
  if (typeof value === "string") return textOrModel(value, modelValues);
  if (isList(value)) return seq(value.map(convert));
  if (isBigInt(value)) return int(Number(value["#bigint"]));
  if (isTuple(value)) return seq(value["#tup"].map(convert));
  if (isSet(value)) return set(value["#set"].map(convert));
  if (isMap(value)) return fn(value["#map"].map(([key, image]) => [convert(key), convert(image)]));
  return objectValue(
    Object.entries(value).map(([name, field]) => [name, convert(field)] as const),
    modelValues,
  );
};

/** What a plain object stands for: a function where all its keys are model values, else a record. */
export const objectValue = (
  fields: readonly (readonly [string, TlaValue])[],
  { asKeys }: ModelValues,
): TlaValue => {
  const isFunction = fields.length > 0 && fields.every(([name]) => asKeys?.has(name) === true);
  return isFunction ? fn(fields.map(([name, field]) => [model(name), field])) : record(fields);
};

/** The ITF encoding of a value; model values become strings. */
export const toItf = (value: TlaValue): ItfValue => {
  switch (value.kind) {
    case "int":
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
      // In an object, such a name would be read as a tag.
      if (value.fields.some(([name]) => isTag(name)))
        return { "#map": value.fields.map(([name, field]) => [name, toItf(field)]) };
      return Object.fromEntries(value.fields.map(([name, field]) => [name, toItf(field)]));
    case "function":
      return { "#map": value.entries.map(([key, image]) => [toItf(key), toItf(image)]) };
  }
};

const textOrModel = (text: string, modelValues: ModelValues): TlaValue => {
  if (!modelValues.has(text)) return string(text);
  return modelValues.asStrings?.has(text) === true
    ? { kind: "model", name: text, orString: true }
    : model(text);
};

/** The model values of a cfg, and how else its modules use their names. */
export const modelValuesIn = (names: ReadonlySet<string>, modules: readonly string[]): ModelValues => {
  const fields = new Set(
    modules.flatMap((text) => [...text.matchAll(FIELD)].map(([, made, selected]) => made ?? selected)),
  );
  return Object.assign(new Set(names), {
    asKeys: new Set([...names].filter((name) => !fields.has(name))),
    asStrings: new Set([...names].filter((name) => modules.some((text) => text.includes(`"${name}"`)))),
  });
};

/** `[name |-> 1]`, `[name : Nat]`, `m.name`. */
const FIELD = /(\w+)\s*(?:\|->|:(?![:=>]))|[\w\])]\.(\w+)/g;
