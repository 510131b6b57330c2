import { groupBy } from "../../traces/groupBy.ts";

/** Creates an interning table that assigns numbers from 1. Items with the same key get the same number. */
export const createNumbering = <T = string>(keyOf: (item: T) => string = String) => {
  const numbers = new Map<string, number>();
  const items: T[] = [];
  const number = (item: T): number => {
    const key = keyOf(item);
    let id = numbers.get(key);
    if (id === undefined) numbers.set(key, (id = items.push(item)));
    return id;
  };
  return { number, items: items as readonly T[] };
};

/** Memoizes a function without arguments. A result of null is kept, but undefined is computed again. */
export const once = <T>(compute: () => T): (() => T) => {
  let result: T | undefined;
  return () => (result === undefined ? (result = compute()) : result);
};

/** Memoizes a function by a scalar key of its argument. The default key is the argument's JSON. */
export const memoize = <T, R>(
  compute: (value: T) => R,
  keyOf: (value: T) => unknown = JSON.stringify,
): ((value: T) => R) => {
  const cache = new Map<unknown, R>();
  return (value) => {
    const key = keyOf(value);
    const cached = cache.get(key);
    if (cached !== undefined) return cached;
    const result = compute(value);
    cache.set(key, result);
    return result;
  };
};

/** Like `memoize` with its default key, but saves the JSON of a scalar. */
export const memoizeByValue = <T, R>(compute: (value: T) => R): ((value: T) => R) => {
  const ofObject = memoize(compute);
  const ofScalar = memoize(compute, (value) => value);
  return (value) => (typeof value === "object" ? ofObject(value) : ofScalar(value));
};

/**
 * Memoizes a function by the identity of its argument. Each result is retained for as long as the argument is
 * alive.
 */
export const memoizeByIdentity = <Key extends object, Value>(compute: (key: Key) => Value) => {
  const cache = new WeakMap<Key, Value>();
  return (key: Key): Value => {
    const cached = cache.get(key);
    if (cached !== undefined) return cached;
    const value = compute(key);
    cache.set(key, value);
    return value;
  };
};

/** Like `Object.fromEntries` of converted values, but several times as fast. */
export const toObject = <From, To>(
  entries: Iterable<readonly [string, From]>,
  convert: (value: From) => To,
): Record<string, To> => {
  let object: Record<string, To> = {};
  for (const entry of entries)
    // An assignment to this name would set the prototype.
    if (entry[0] === "__proto__") object = { ...object, [entry[0]]: convert(entry[1]) };
    else object[entry[0]] = convert(entry[1]);
  return object;
};

/** Groups items by key, in order of first appearance. No group is empty. */
export const groupItems = <T>(items: readonly T[], keyOf: (item: T) => unknown): readonly [T, ...T[]][] => [
  ...groupBy(items, keyOf).values(),
];

/** Keeps the first item with each key. The default key is the item's JSON. */
export const distinctItems = <T>(
  items: readonly T[],
  keyOf: (item: T) => unknown = (item) => JSON.stringify(item),
): readonly T[] => groupItems(items, keyOf).map(([first]) => first);

/** Returns the items of the first list that all lists have, and the other items of each list. */
export const splitCommon = <T>(lists: readonly (readonly T[])[], keyOf: (item: T) => unknown) => {
  const keySets = lists.map((list) => new Set(list.map(keyOf)));
  const isCommon = (item: T): boolean => keySets.every((keys) => keys.has(keyOf(item)));
  return {
    common: lists[0]?.filter(isCommon) ?? [],
    varying: lists.map((list) => list.filter((item) => !isCommon(item))),
  };
};
