import { diffArrays } from "diff/lib/diff/array.js";
import { compare } from "../../../traces/ordering/times.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import {
  type Integer,
  canonicalText,
  childrenByPath,
  childValues,
  diffValues,
  entriesOf,
  model,
  pathSegment,
  sameValue,
  withChildValues,
  type LeafDifference,
  type TlaValue,
} from "../../spec/values/value.ts";
import type { Difference, ElementDifference, OperandComparison } from "../checkReport.ts";

/** A differing leaf. With `elements`, it is the first of all the leaves that those elements account for. */
export interface ValueDifference extends LeafDifference {
  readonly elements?: ElementDifference;
}

/** The length of text above which two values are hard to compare by eye. */
const LARGE_TEXT_LENGTH = 60;

export const isLargeText = (text: string): boolean => text.length > LARGE_TEXT_LENGTH;

const textOf = memoizeByIdentity(canonicalText);

/** Returns whether a false condition is better explained by the differences of its operands than by their values. */
export const comparesLargeValues = ({
  comparison,
  values,
}: {
  readonly comparison?: OperandComparison;
  readonly values: Readonly<Record<string, string>>;
}): boolean =>
  comparison !== undefined &&
  [comparison.logged, comparison.expected].some((name) => isLargeText(values[name] ?? ""));

/**
 * Compares two values like `diffValues`, but describes collections by their missing and extra elements.
 * Otherwise, one element that is lost from a sequence would make every later index differ. `includeSmall`
 * extends this to collections that are short enough to be printed in full.
 */
export const diffByElements = (
  path: string,
  expected: TlaValue,
  logged: TlaValue,
  includeSmall = false,
): readonly ValueDifference[] => {
  const known = knownDifferences(logged)(expected);
  const key = `${includeSmall} ${path}`;
  const differences = known.get(key) ?? computeDifferences(path, expected, logged, includeSmall);
  known.set(key, differences);
  return differences;
};

/** A logged value is compared with thousands of successor states, which share most of their parts. */
const knownDifferences = memoizeByIdentity((_logged: TlaValue) =>
  memoizeByIdentity((_expected: TlaValue) => new Map<string, readonly ValueDifference[]>()),
);

const computeDifferences = (
  path: string,
  expected: TlaValue,
  logged: TlaValue,
  includeSmall: boolean,
): readonly ValueDifference[] => {
  const leaves = diffValues(path, expected, logged);
  const [firstLeaf] = leaves;
  if (firstLeaf === undefined) return [];
  if (!includeSmall && ![logged, expected].some((value) => isLargeText(textOf(value)))) return leaves;
  const elements = compareAsWhole(expected, logged);
  if (elements !== null) return [{ ...firstLeaf, elements: { path, ...elements } }];
  const [left, right] = [childrenByPath(expected), childrenByPath(logged)];
  if (left === null || right === null || expected.kind !== logged.kind) return leaves;
  const [missing, extra] = [entriesOutside(expected, right), entriesOutside(logged, left)];
  const keys = [...new Set([...left.keys(), ...right.keys()])];
  const firstUnsharedKey = keys.find((key) => left.has(key) !== right.has(key));
  return keys.flatMap((key): readonly ValueDifference[] => {
    const [leftChild, rightChild] = [left.get(key), right.get(key)];
    if (leftChild && rightChild) return diffByElements(path + key, leftChild, rightChild, includeSmall);
    const leaf = key === firstUnsharedKey ? leaves.find((item) => item.path === path + key) : undefined;
    return leaf === undefined ? [] : [{ ...leaf, elements: { path, missing, extra } }];
  });
};

export const toDifference = ({ elements, ...leaf }: ValueDifference): Difference => elements ?? leaf;

/** Returns the number of differing elements and other leaves, which measures how far apart two values are. */
export const countDifferences = (differences: readonly Difference[]): number =>
  differences.reduce((sum, difference) => sum + ("missing" in difference ? countElements(difference) : 1), 0);

type Elements = Omit<ElementDifference, "path">;

const countElements = ({ missing, extra, moved = [] }: Elements): number =>
  missing.length + extra.length + moved.length;

const entryText = (entry: readonly TlaValue[]): string => entry.map(canonicalText).join(" :> ");

const entriesOutside = (value: TlaValue, others: ReadonlyMap<string, TlaValue>): readonly string[] =>
  entriesOf(value).flatMap((entry) => (others.has(pathSegment(entry[0])) ? [] : [entryText(entry)]));

/** Returns null for values that are better compared key by key, or that are not collections of one type. */
const compareAsWhole = (specValue: TlaValue, logged: TlaValue): Elements | null => {
  const ambiguousNames = new Set(listAmbiguousNames(logged));
  const expected = ambiguousNames.size === 0 ? specValue : withModelValues(specValue, ambiguousNames);
  // Ambiguous names can put equal sets in different orders.
  if (sameValue(expected, logged)) return null;
  if (expected.kind === "set" && logged.kind === "set")
    return compareBags(sortedTexts(expected.elements), sortedTexts(logged.elements));
  if (expected.kind === "seq" && logged.kind === "seq")
    return compareSequences(expected.elements.map(canonicalText), logged.elements.map(canonicalText));
  if (expected.kind === logged.kind || !childrenByPath(expected) || !childrenByPath(logged)) return null;
  // A function is a sequence if it is empty or if its domain is 1..n, so a missing key can change its kind.
  // If few entries are shared, the keys were probably logged in the wrong form, which the whole values show.
  const [left, right] = [entriesOf(expected).map(entryText), entriesOf(logged).map(entryText)];
  const elements = compareBags(left, right);
  return countElements(elements) <= Math.max(left.length, right.length) ? elements : null;
};

/** Puts numbers in ascending order. The canonical order of a set is that of its elements' texts. */
const sortedTexts = (elements: readonly TlaValue[]): readonly string[] => {
  const numberOf = (value: TlaValue): Integer => (value.kind === "int" ? value.value : 0);
  return elements.toSorted((left, right) => compare(numberOf(left), numberOf(right))).map(textOf);
};

/** Lists the logged names that match both a model value and a string, although their texts differ. */
const listAmbiguousNames: (value: TlaValue) => readonly string[] = memoizeByIdentity((value: TlaValue) =>
  value.kind === "model" && value.mayBeString ? [value.name] : childValues(value).flatMap(listAmbiguousNames),
);

const withModelValues = (value: TlaValue, names: ReadonlySet<string>): TlaValue => {
  if (value.kind === "string" && names.has(value.value)) return model(value.value);
  const children = childValues(value).map((child) => withModelValues(child, names));
  return withChildValues(value, children);
};

const compareBags = (expected: readonly string[], logged: readonly string[]): Elements => ({
  missing: subtractBag(expected, logged),
  extra: subtractBag(logged, expected),
});

const subtractBag = (items: readonly string[], removedItems: readonly string[]): readonly string[] => {
  const counts = new Map<string, number>();
  for (const item of removedItems) counts.set(item, (counts.get(item) ?? 0) + 1);
  return items.filter((item) => {
    const count = counts.get(item) ?? 0;
    counts.set(item, count - 1);
    return count <= 0;
  });
};

/** Sequences of equal length that differ at no more indexes than this are compared index by index. */
const MAX_CHANGED_INDEXES = 2;

const compareSequences = (expected: readonly string[], logged: readonly string[]): Elements | null => {
  const changedCount =
    expected.length === logged.length
      ? expected.filter((item, index) => item !== logged[index]).length
      : Infinity;
  if (changedCount <= MAX_CHANGED_INDEXES) return null;
  const { missing, extra } = compareBags(expected, logged);
  const moved = subtractBag(findInserted(expected, logged), extra);
  const firstIndex = [...expected, null].findIndex((item, index) => item !== logged[index]) + 1;
  const elements = { missing, extra, ...(moved.length > 0 && { moved }), firstIndex };
  const count = countElements(elements);
  return count > 0 && count < changedCount ? elements : null;
};

/** The time that a diff takes is quadratic in the number of insertions and deletions. */
const MAX_EDITS = 500;

/** Returns the items that a shortest diff inserts, or none if it has too many edits. */
const findInserted = (expected: readonly string[], logged: readonly string[]): readonly string[] => {
  // An item that only one side has cannot have moved, and need not count towards the limit.
  const [inExpected, inLogged] = [new Set(expected), new Set(logged)];
  const changes = diffArrays(
    expected.filter((item) => inLogged.has(item)),
    logged.filter((item) => inExpected.has(item)),
    { maxEditLength: MAX_EDITS },
  );
  return changes?.flatMap(({ added, value }) => (added ? value : [])) ?? [];
};
