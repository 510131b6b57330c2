import { isObject } from "../../../traces/format/jsonValue.ts";
import type { ModelValues, TlaValue } from "../../spec/values/value.ts";
import type { SpecAction, SpecState } from "../driver.ts";

// Compares the result of a driver's `project` with a state of the spec, without converting it. Only `true` is
// trusted: it means that `fromPlain` would accept each value and return the spec's. After `false`, the caller
// converts and compares as usual, so rare forms need no support here.

export const isSurelySameState = (plain: unknown, state: SpecState, names: ModelValues): boolean => {
  if (!isObject(plain)) return false;
  const variables = Object.keys(plain);
  for (const name of variables) if (!isSurelySame(plain[name], state.get(name), names)) return false;
  return variables.length > 0;
};

export const areSurelySameArguments = (
  plain: Readonly<Record<string, unknown>>,
  args: SpecAction["args"],
  names: ModelValues,
): boolean => {
  const [reported, expected] = [Object.keys(plain), Object.keys(args)];
  return (
    reported.length === expected.length &&
    reported.every((name, index) => name === expected[index] && isSurelySame(plain[name], args[name], names))
  );
};

export const isSurelySame = (plain: unknown, value: TlaValue | undefined, names: ModelValues): boolean => {
  if (value === undefined) return false;
  if (value.kind === "int" || value.kind === "bool") return plain === value.value;
  if (value.kind === "string") return plain === value.value && !names.has(value.value);
  if (value.kind === "model") return plain === value.name && names.has(value.name);
  if (typeof plain !== "object" || plain === null) return false;
  if (Array.isArray(plain)) return isSameTagged("#tup", plain, value, names);
  if (plain instanceof Set) return isSameTagged("#set", [...plain], value, names);
  if (plain instanceof Map) return isSameTagged("#map", [...plain], value, names);
  if (Object.getPrototypeOf(plain) !== Object.prototype) return false;
  const fields = plain as Readonly<Record<string, unknown>>;
  const keys = Object.keys(fields);
  const first = keys[0] ?? "";
  if (!first.startsWith("#")) return isSameObject(fields, keys, value, names);
  const items = fields[first];
  return keys.length === 1 && Array.isArray(items) && isSameTagged(first, items, value, names);
};

const isSameTagged = (
  tag: string,
  items: readonly unknown[],
  value: TlaValue,
  names: ModelValues,
): boolean => {
  if (tag === "#tup") return value.kind === "seq" && isSameList(items, value.elements, names);
  if (tag === "#set")
    return value.kind === "set" && isPermutation(items, value.elements, isSurelySame, names);
  if (tag !== "#map") return false;
  if (items.length === 0) return value.kind === "seq" && value.elements.length === 0;
  return value.kind === "function" && isPermutation(items, value.entries, isSameEntry, names);
};

const isSameList = (items: readonly unknown[], values: readonly TlaValue[], names: ModelValues): boolean => {
  if (items.length !== values.length) return false;
  for (let index = 0; index < items.length; index += 1)
    if (!isSurelySame(items[index], values[index], names)) return false;
  return true;
};

const isSameEntry = (item: unknown, entry: readonly TlaValue[], names: ModelValues): boolean =>
  Array.isArray(item) && isSameList(item, entry, names);

/** Larger collections must be in the spec's order, because the search for each item takes quadratic time. */
const MAX_UNORDERED = 32;

/**
 * The values are distinct, so an item equals at most one of them. If each value has an item and their numbers are
 * equal, no item is left over or repeated.
 */
const isPermutation = <Value>(
  items: readonly unknown[],
  values: readonly Value[],
  isSame: (item: unknown, value: Value, names: ModelValues) => boolean,
  names: ModelValues,
): boolean => {
  const { length } = items;
  if (length !== values.length) return false;
  let start = 0;
  for (const value of values) {
    for (let offset = 0; !isSame(items[(start + offset) % length], value, names);) {
      offset += 1;
      if (offset === length || length > MAX_UNORDERED) return false;
    }
    start += 1;
  }
  return true;
};

/** An object is a function if all its keys name model values, and a record otherwise (`objectValue`). */
const isSameObject = (
  fields: Readonly<Record<string, unknown>>,
  keys: readonly string[],
  value: TlaValue,
  names: ModelValues,
): boolean => {
  if (keys.length === 0) return value.kind === "seq" && value.elements.length === 0;
  const hasField = (name: string, field: TlaValue): boolean =>
    keys.includes(name) && isSurelySame(fields[name], field, names);
  if (keys.every((key) => names.functionKeyNames?.has(key) === true))
    return (
      value.kind === "function" &&
      value.entries.length === keys.length &&
      value.entries.every((entry) => entry[0].kind === "model" && hasField(entry[0].name, entry[1]))
    );
  return (
    value.kind === "record" &&
    value.fields.length === keys.length &&
    value.fields.every((field) => hasField(field[0], field[1]))
  );
};
