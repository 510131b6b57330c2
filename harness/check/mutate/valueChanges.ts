import { isBigInt, isList, isSet, isTuple, canonicalText } from "../../../traces/format/jsonValue.ts";
import { int, toItf } from "../../spec/values/value.ts";
import { formatLoggedValue } from "../../spec/values/valueDisplay.ts";
import { type ItfRecord, type ItfValue, isCompleteValue } from "../../../traces/format/itf.ts";
import { truncateText } from "../../common/text.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { memoizeByIdentity } from "../../common/collections.ts";

/** A change to one position inside a value. */
export interface ValueChange {
  /** The position inside the value, or an empty string for the value itself. */
  readonly path: string;
  /** A description of the change, such as `1 -> 2`, `without S2` or `with S3`. */
  readonly text: string;
  readonly value: () => ItfValue;
}

/** The sources of plausible replacement values. */
export interface ChangeContext {
  /**
   * Returns the distinct values that the traces contain at a path pattern, such as `queue[].item` or
   * `Put(item)`.
   */
  readonly observedValues: (pathPattern: string) => readonly ItfValue[];
  /** Returns the other model values that the cfg groups with this one. Any of them can replace it. */
  readonly siblings: (name: string) => readonly string[];
}

/** The same observed values are candidates at every event. */
const memoizeCollections = (toText: (value: ItfValue) => string): ((value: ItfValue) => string) => {
  const memoized = memoizeByIdentity<Extract<ItfValue, object>, string>(toText);
  return (value) => (typeof value === "object" ? memoized(value) : toText(value));
};

const keyOf = memoizeCollections(canonicalText);

/** Returns every change to a single leaf or element of a value. Each change yields a different value. */
export const valueChanges = (
  value: ItfValue,
  pathPattern: string,
  context: ChangeContext,
): readonly ValueChange[] =>
  changesWithin(value, pathPattern, (child, childPattern) => [
    ...scalarReplacements(child, childPattern, context).map((candidate) => replacement(child, candidate)),
    ...elementChanges(child, childPattern, context),
  ]);

export const replacement = (value: ItfValue, newValue: ItfValue): ValueChange => ({
  path: "",
  text: `${formatShortValue(value)} -> ${formatShortValue(newValue)}`,
  value: () => newValue,
});

/** Applies `changesOf` to a value and then recursively to every value nested inside it. */
export const changesWithin = (
  value: ItfValue,
  pathPattern: string,
  changesOf: (value: ItfValue, pathPattern: string) => readonly ValueChange[],
): readonly ValueChange[] => {
  const nested = childValues(value).flatMap((child) =>
    changesWithin(child.value, pathPattern + child.pathPattern, changesOf).map((change) => ({
      text: change.text,
      path: child.path + change.path,
      value: () => child.replaceWith(change.value()),
    })),
  );
  // A changed element is missing from its set afterwards, unless the set lists it twice.
  const isEffective = (change: ValueChange): boolean => canonicalText(change.value()) !== keyOf(value);
  return [...changesOf(value, pathPattern), ...(hasDuplicates(value) ? nested.filter(isEffective) : nested)];
};

const hasDuplicates = (value: ItfValue): boolean => {
  const list = asList(value);
  return list?.kind === "set" && new Set(list.items.map(keyOf)).size < list.items.length;
};

/** Returns the possible replacements for a number, boolean or string. */
const scalarReplacements = (
  value: ItfValue,
  pathPattern: string,
  { observedValues, siblings }: ChangeContext,
): readonly ItfValue[] => {
  if (typeof value === "number")
    return Number.isInteger(value)
      ? adjacentIntegers(BigInt(value)).map((number) => toItf(int(number)))
      : [value + 1, value - 1];
  if (typeof value === "boolean") return [!value];
  if (typeof value === "string") {
    const candidates = excludeValue(value, observedValues(pathPattern)).filter(
      (candidate) => typeof candidate === "string",
    );
    return candidates.length > 0 ? candidates : siblings(value);
  }
  return isBigInt(value)
    ? adjacentIntegers(BigInt(value["#bigint"])).map((number) => ({ "#bigint": String(number) }))
    : [];
};

const adjacentIntegers = (value: bigint): readonly bigint[] => [value + 1n, value - 1n];

/**
 * Returns the changes that remove or add one element. A set only gains elements that it does not already
 * contain.
 */
const elementChanges = (
  value: ItfValue,
  pathPattern: string,
  { observedValues }: ChangeContext,
): readonly ValueChange[] => {
  const list = asList(value);
  if (list === null) return [];
  const { kind, items, rebuild } = list;
  const itemKeys = new Set(items.map(keyOf));
  const [last] = items.slice(-1);
  const observed = observedValues(`${pathPattern}${kind === "set" ? "{}" : "[]"}`);
  // In a sequence, the last element may also be repeated.
  const sequenceAdditions = last === undefined ? observed : [last, ...excludeValue(last, observed)];
  const additions =
    kind === "set" ? observed.filter((item) => !itemKeys.has(keyOf(item))) : sequenceAdditions;
  return [
    ...(hasDuplicates(value) ? [] : items).map((item, index) => ({
      path: "",
      text: `without ${formatShortValue(item)}`,
      value: () => rebuild(items.toSpliced(index, 1)),
    })),
    ...additions.map((item) => ({
      path: "",
      text: `with ${formatShortValue(item)}`,
      value: () => rebuild([...items, item]),
    })),
  ];
};

/** The maximum number of values to collect per path pattern, which is enough to choose replacements from. */
const MAX_VALUES_PER_PATTERN = 24;

/** Collects the values at each path pattern in traces of one spec, in order of appearance. */
export const collectValues = (traces: readonly Trace[]): ChangeContext["observedValues"] => {
  const valuesByPattern = new Map<string, Map<string, ItfValue>>();
  const collect = (pathPattern: string, value: ItfValue): void => {
    const valuesByKey = valuesByPattern.get(pathPattern) ?? new Map<string, ItfValue>();
    valuesByPattern.set(pathPattern, valuesByKey);
    if (valuesByKey.size < MAX_VALUES_PER_PATTERN && isCompleteValue(value))
      valuesByKey.set(canonicalText(value), value);
    for (const child of childValues(value)) collect(pathPattern + child.pathPattern, child.value);
  };
  for (const { events } of traces)
    for (const { event } of events) {
      for (const [name, value] of Object.entries(event.args ?? {}))
        collect(argumentLocation(event.action ?? "", name), value);
      for (const [predicate, args] of Object.entries(event.where ?? {}))
        for (const [name, value] of Object.entries(args)) collect(argumentLocation(predicate, name), value);
      for (const [name, loggedValue] of Object.entries(event.state ?? {})) collect(name, loggedValue);
    }
  return (pathPattern) => [...(valuesByPattern.get(pathPattern)?.values() ?? [])];
};

/** Returns the values that are not equal to `value`. */
export const excludeValue = (value: ItfValue, values: readonly ItfValue[]): readonly ItfValue[] => {
  const key = keyOf(value);
  return values.filter((candidate) => keyOf(candidate) !== key);
};

/** A value nested directly inside another value. */
interface ChildValue {
  /** The human-readable position, such as `.id`, `[2]`, `[S1]`, or `{S1}` in a set. */
  readonly path: string;
  /** The position without the specific index or element: `.id`, `[]` or `{}`. */
  readonly pathPattern: string;
  readonly value: ItfValue;
  /** Returns a copy of the enclosing value with this child replaced. */
  readonly replaceWith: (value: ItfValue) => ItfValue;
}

/**
 * Returns the children of a value, or of a partial value or delta: its fields, elements and function values,
 * but not its keys.
 */
const childValues = (value: ItfValue): readonly ChildValue[] => {
  if (typeof value !== "object" || isBigInt(value)) return [];
  const list = asList(value);
  if (list !== null) {
    const { kind, items, rebuild } = list;
    return items.map((item, index) => ({
      path: kind === "set" ? `{${formatShortValue(item)}}` : `[${index + 1}]`,
      pathPattern: kind === "set" ? "{}" : "[]",
      value: item,
      replaceWith: (newValue) => rebuild(items.with(index, newValue)),
    }));
  }
  const fields = value as ItfRecord;
  return Object.entries(fields).flatMap(([name, field]): readonly ChildValue[] => {
    const replaceWith = (newValue: ItfValue): ItfValue => ({ ...fields, [name]: newValue });
    // Excluding other values would rarely make the trace wrong.
    if (name === "#noneOf") return [];
    if (name === "#map" || name === "#at" || name === "#changed") {
      const pairs = field as Pairs;
      return pairs.map(([key, image], index) => ({
        path: `[${formatShortValue(key)}]`,
        pathPattern: "[]",
        value: image,
        replaceWith: (newValue) => replaceWith(pairs.with(index, [key, newValue])),
      }));
    }
    if (name === "#appended" || name === "#added" || name === "#removed") {
      const items = field as readonly ItfValue[];
      return items.map((item, index) => ({
        path: ` ${name} ${formatShortValue(item)}`,
        pathPattern: name === "#appended" ? "[]" : "{}",
        value: item,
        replaceWith: (newValue) => replaceWith(items.with(index, newValue)),
      }));
    }
    return [{ path: `.${name}`, pathPattern: `.${name}`, value: field, replaceWith }];
  });
};

export type Pairs = readonly (readonly [ItfValue, ItfValue])[];

/** A sequence, tuple or set, viewed as a list of elements. */
interface ListValue {
  readonly kind: "sequence" | "set";
  readonly items: readonly ItfValue[];
  readonly rebuild: (items: readonly ItfValue[]) => ItfValue;
}

export const asList = (value: ItfValue): ListValue | null => {
  if (typeof value !== "object") return null;
  if (isList(value)) return { kind: "sequence", items: value, rebuild: (items) => items };
  if (isTuple(value))
    return { kind: "sequence", items: value["#tup"], rebuild: (items) => ({ "#tup": items }) };
  if (isSet(value)) return { kind: "set", items: value["#set"], rebuild: (items) => ({ "#set": items }) };
  return null;
};

/**
 * Formats a value for messages, truncating it if it is long. Strings have no quotes, and collections are in
 * TLA+ syntax.
 */
export const formatShortValue = memoizeCollections((value) =>
  truncateText(typeof value === "object" ? formatLoggedValue(value, new Set()) : String(value), 60),
);

/** Returns the path pattern of an argument. */
export const argumentLocation = (action: string, parameter: string): string => `${action}(${parameter})`;
