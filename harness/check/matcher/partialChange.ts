import { isCompleteValue, type ItfValue } from "../../../traces/format/itf.ts";
import { canonicalText as loggedText } from "../../../traces/format/jsonValue.ts";
import { canonicalText, entriesOf, type TlaValue } from "../../spec/values/value.ts";

// Explains why a change with partial elements does not describe a step. The verdict comes from
// ElementChange.java, which applies the same rules.

type BySide<T> = Readonly<Record<"added" | "removed", T>>;
type Matches = (logged: ItfValue, element: TlaValue) => boolean;

/** The logged elements, and those that the step really adds or removes, that are left without a partner. */
export interface Unpaired {
  readonly logged: readonly ItfValue[];
  readonly actual: readonly TlaValue[];
}

/** A bag may gain more copies of an element than fit in memory. One that has no partner already refutes the change. */
const MAX_UNPAIRED_COPIES = 100;

/** Pairs the elements of a logged change with those of a set or bag. The change holds if none is left. */
export const findUnpaired = (
  change: BySide<readonly ItfValue[]>,
  before: TlaValue,
  after: TlaValue,
  matches: Matches,
): BySide<Unpaired> => {
  const maxCopies = change.added.length + change.removed.length + MAX_UNPAIRED_COPIES;
  const step = {
    gained: copiesOnlyIn(after, before, maxCopies),
    lost: copiesOnlyIn(before, after, maxCopies),
    oldElements: elementsOf(before),
    newElements: elementsOf(after),
  };
  return (before.kind === "set" ? pairInSet : pairInBag)(change, step, matches);
};

type Pairing = (
  change: BySide<readonly ItfValue[]>,
  step: Readonly<Record<"gained" | "lost" | "oldElements" | "newElements", readonly TlaValue[]>>,
  matches: Matches,
) => BySide<Unpaired>;

const countsOf = (value: TlaValue): readonly (readonly [TlaValue, bigint])[] =>
  value.kind === "set"
    ? value.elements.map((element) => [element, 1n])
    : entriesOf(value).map(([element, count]) => [element, count.kind === "int" ? BigInt(count.value) : 0n]);

const elementsOf = (value: TlaValue): readonly TlaValue[] =>
  countsOf(value).flatMap(([element, count]) => (count > 0 ? [element] : []));

const copiesOnlyIn = (value: TlaValue, other: TlaValue, maxCopies: number): readonly TlaValue[] => {
  const otherCounts = new Map(countsOf(other).map(([element, count]) => [canonicalText(element), count]));
  return countsOf(value).flatMap(([element, count]) => {
    const copies = Number(count - (otherCounts.get(canonicalText(element)) ?? 0n));
    return Array.from({ length: Math.min(copies, maxCopies) }, () => element);
  });
};

const pairInSet: Pairing = ({ added, removed }, { gained, lost, newElements }, matches) => {
  const isIn = (item: ItfValue, elements: readonly TlaValue[]): boolean =>
    elements.some((element) => matches(item, element));
  const pair = (
    items: readonly ItfValue[],
    elements: readonly TlaValue[],
    failed: readonly ItfValue[] = [],
  ): Unpaired => {
    const [logged, actual] = leftOver(items, elements, matches);
    return { logged: actual.length > 0 ? logged : failed, actual };
  };
  const canAddBack = ([item, ...rest]: readonly ItfValue[], needed: readonly TlaValue[]): boolean =>
    pair(added, needed).actual.length === 0 &&
    (item === undefined ||
      newElements.some(
        (element) =>
          matches(item, element) &&
          (isCompleteValue(item) || !gained.includes(element)) &&
          canAddBack(rest, [...new Set([...needed, element])]),
      ));
  const kept = removed.filter((item) =>
    isCompleteValue(item) ? isIn(item, newElements) : !isIn(item, lost),
  );
  return {
    added: pair(
      added,
      gained,
      added.filter((item) => !isIn(item, newElements)),
    ),
    removed: pair(removed, lost, canAddBack(kept, gained) ? [] : kept),
  };
};

const pairInBag: Pairing = ({ added, removed }, { gained, lost, oldElements, newElements }, matches) => {
  type Copy = { readonly item?: ItfValue; readonly element?: TlaValue };
  const copies = (items: readonly ItfValue[], elements: readonly TlaValue[]): readonly Copy[] => [
    ...elements.map((element) => ({ element })),
    ...items.map((item) => ({ item })),
  ];
  const oldTexts = new Set(oldElements.map(canonicalText));
  const cancels = (plus: ItfValue, minus: ItfValue): boolean =>
    isCompleteValue(plus) && isCompleteValue(minus)
      ? loggedText(plus) === loggedText(minus)
      : (isCompleteValue(plus) ? oldElements : newElements).some(
          (element) =>
            matches(plus, element) &&
            matches(minus, element) &&
            (isCompleteValue(minus) || oldTexts.has(canonicalText(element))),
        );
  const [left, right] = leftOver(copies(added, lost), copies(removed, gained), (plus, minus) => {
    if (plus.item !== undefined && minus.item !== undefined) return cancels(plus.item, minus.item);
    const [item, element] = [plus.item ?? minus.item, plus.element ?? minus.element];
    return item !== undefined && element !== undefined && matches(item, element);
  });
  const unpaired = (items: readonly Copy[], elements: readonly Copy[]): Unpaired => ({
    logged: items.map(({ item }) => item).filter((item) => item !== undefined),
    actual: elements.flatMap(({ element }) => element ?? []),
  });
  return { added: unpaired(left, right), removed: unpaired(right, left) };
};

/** Returns the items of each side that a maximum bipartite matching leaves unmatched. */
const leftOver = <Left, Right>(
  left: readonly Left[],
  right: readonly Right[],
  isEdge: (from: Left, to: Right) => boolean,
): readonly [readonly Left[], readonly Right[]] => {
  const owners = new Map<number, readonly number[]>();
  const place = (options: readonly number[], visited: Set<number>): boolean =>
    options.some((index) => {
      if (visited.has(index)) return false;
      visited.add(index);
      const owner = owners.get(index);
      if (owner !== undefined && !place(owner, visited)) return false;
      owners.set(index, options);
      return true;
    });
  const optionsOf = (from: Left): readonly number[] =>
    right.flatMap((to, index) => (isEdge(from, to) ? index : []));
  const unplaced = left.filter((from) => !place(optionsOf(from), new Set()));
  return [unplaced, right.filter((_, index) => !owners.has(index))];
};
