import { distinctItems } from "../../common/collections.ts";
import { sortValueText } from "../../common/numericOrder.ts";
import type { LoggedValue } from "../../../traces/format/itf.ts";
import { canonicalText, type TlaValue } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { joinNames, truncateText } from "../../common/text.ts";
import { partialDifferences } from "../matcher/requiredValue.ts";

/** The maximum length of a set's text. Larger sets would take too long to parse. */
const MAX_TEXT_LENGTH = 2_000_000;

/**
 * Finds the element of a set that is most similar to a value outside the set, and returns its text and the
 * size of the set. Returns null if no element shares at least half of the value's leaves.
 *
 * If several elements differ in the same number of leaves, the one that shares the rarest leaves wins. For
 * example, `[job |-> 17, tries |-> 1]` is closer to job 17 with 0 tries than to job 16 with 1 try.
 */
export const findNearestElement = (value: TlaValue, setText: string) => {
  const set = setText.length > MAX_TEXT_LENGTH ? null : tryParseTlaValue(setText);
  if (set?.kind !== "set") return null;
  const targetLeaves = new Set(flatten(value));
  const elements = set.elements.map((element) => ({ element, leaves: new Set(flatten(element)) }));
  const frequency = new Map<string, number>();
  for (const { leaves } of elements)
    for (const leaf of leaves)
      if (targetLeaves.has(leaf)) frequency.set(leaf, (frequency.get(leaf) ?? 0) + 1);
  const candidates = elements.flatMap(({ element, leaves }) => {
    const sharedLeaves = [...targetLeaves].filter((leaf) => leaves.has(leaf));
    if (sharedLeaves.length * 2 < targetLeaves.size) return [];
    const rarity = sharedLeaves.reduce((sum, leaf) => sum + 1 / (frequency.get(leaf) ?? 1), 0);
    return [{ element, differenceCount: targetLeaves.size + leaves.size - 2 * sharedLeaves.length, rarity }];
  });
  const [best] = candidates.toSorted(
    (left, right) => left.differenceCount - right.differenceCount || right.rarity - left.rarity,
  );
  return best === undefined
    ? null
    : { text: sortValueText(canonicalText(best.element)), elements: elements.length };
};

/**
 * Flattens a value into its leaves, each with its path. Sequence elements are also listed without their
 * index, because an insertion shifts the indexes.
 */
const flatten = (value: TlaValue, path = ""): readonly string[] => {
  if (value.kind === "record")
    return value.fields.flatMap(([name, child]) => flatten(child, `${path}.${name}`));
  if (value.kind === "function")
    return value.entries.flatMap(([key, child]) => flatten(child, `${path}[${canonicalText(key)}]`));
  if (value.kind === "set") return value.elements.flatMap((child) => flatten(child, `${path}{}`));
  if (value.kind !== "seq") return [`${path} ${canonicalText(value)}`];
  return value.elements.flatMap((child, index) => [
    ...flatten(child, `${path}[${index + 1}]`),
    ...flatten(child, `${path}[]`),
  ]);
};

const MAX_DIFFERENCES = 4;

/**
 * Names the element of some sets that differs from a partial value in the fewest logged fields, and those fields. A
 * record without one of these fields is of another kind, and is not named. Returns null if no element is known.
 */
export const describeClosestMatch = (
  name: string,
  logged: LoggedValue,
  setTexts: readonly string[],
  modelValues: ReadonlySet<string>,
): string | null => {
  let remaining = MAX_TEXT_LENGTH;
  const elements = setTexts.flatMap((text) => {
    const set = (remaining -= text.length) < 0 ? null : tryParseTlaValue(text);
    return set?.kind === "set" ? set.elements : [];
  });
  // Names such as the type and the receiver identify a message better than its numbers do.
  const countNames = (differences: readonly { readonly expected: string }[]): number =>
    differences.filter(({ expected }) => !/^(?:-?\d+|TRUE|FALSE)$/u.test(expected)).length;
  const [best] = distinctItems(elements, canonicalText)
    .map((element) => {
      const differences = partialDifferences(name, logged, element, modelValues);
      const absent = differences.filter(({ expected }) => expected === "absent").map(({ path }) => path);
      return { element, differences, absent };
    })
    .toSorted(
      (left, right) =>
        left.absent.length - right.absent.length ||
        left.differences.length - right.differences.length ||
        countNames(left.differences) - countNames(right.differences),
    );
  if (best === undefined) return null;
  if (best.absent.length > 0)
    return `none has all of the logged fields; the most similar lacks ${joinNames(best.absent, MAX_DIFFERENCES)}`;
  const texts = best.differences.map(
    (leaf) => `${leaf.path} is ${truncateText(leaf.expected)} (the trace has ${truncateText(leaf.logged)})`,
  );
  return `the closest is ${truncateText(sortValueText(canonicalText(best.element)))}, where ${joinNames(texts, MAX_DIFFERENCES)}`;
};
