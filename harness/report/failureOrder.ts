import { groupItems } from "../common/collections.ts";
import { firstLine } from "../common/text.ts";
import { performedAction, substituteOf } from "../replay/performedStep.ts";
import type { ReplayFailure, ReplayResult } from "../replay/replayReport.ts";
import { shownPathOf, unusedDeviationOf } from "./failedStep.ts";

// One bug fails for many arguments, in many states and in every technique, but usually in one action. Reports
// therefore group failures by the action that the implementation performed, and explain one of each group.

/** Returns what a failure is grouped by: its action, or a description if it has none. `all` includes the failure. */
export const groupNameOf = (failure: ReplayFailure, all: readonly ReplayFailure[]): string => {
  const deviation = unusedDeviationOf(failure);
  if (deviation !== undefined) return `known deviation ${deviation}`;
  const origin = findSameCrash(failure, all) ?? failure;
  return origin.sides?.action ?? performedAction(origin) ?? "the initial state";
};

/** A driver that crashes in a negative test cannot say what it performed, but an enabled step may crash alike. */
const findSameCrash = (
  { why: [reason] }: ReplayFailure,
  all: readonly ReplayFailure[],
): ReplayFailure | undefined => {
  if (reason?.kind !== "forbidden" || reason.failed !== true) return undefined;
  return all.find(
    ({ why: [other] }) =>
      other?.kind === "failed" &&
      other.at?.line === reason.at?.line &&
      firstLine(reason.reason).endsWith(firstLine(other.reason)),
  );
};

/** Whether a failure is a poor example, its number of steps, and how indirectly it was provoked. */
export type Rank = readonly [isPoor: number, steps: number, indirection: number];

export const rankOf = (failure: ReplayFailure): Rank => [
  Number(failure.passesAlone === true || failure.why.some((reason) => "failed" in reason)),
  unusedDeviationOf(failure) === undefined ? shownPathOf(failure).length : Number.MAX_SAFE_INTEGER,
  Number(failure.why[0]?.kind === "forbidden") + Number(substituteOf(failure) !== undefined),
];

/** Sorts failures so that the best example comes first. */
export const sortByRank = <Item>(items: readonly Item[], rank: (item: Item) => Rank): readonly Item[] =>
  items
    .map((item) => ({ item, key: rank(item) }))
    .sort(({ key: left }, { key: right }) => left[0] - right[0] || left[1] - right[1] || left[2] - right[2])
    .map(({ item }) => item);

interface Grouping<Item> {
  readonly name: (item: Item) => unknown;
  readonly rank: (item: Item) => Rank;
  readonly count: (item: Item) => number;
}

/** Groups failures, best example first. If two examples are equally good, the action that fails more often leads. */
export const groupByRank = <Item>(
  items: readonly Item[],
  { name, rank, count }: Grouping<Item>,
): readonly (readonly [Item, ...Item[]])[] => {
  const sizeOf = (group: readonly Item[]): number => group.reduce((sum, item) => sum + count(item), 0);
  const groups = groupItems(sortByRank(items, rank), name).toSorted(
    (left, right) => sizeOf(right) - sizeOf(left),
  );
  return sortByRank(groups, ([example]) => rank(example));
};

/** Counts the failed tests of the kinds for which a report has no example. */
export const countUnlisted = ({
  failures,
  failuresTotal,
}: Pick<ReplayResult, "failures" | "failuresTotal">): number =>
  failures.reduce((rest, { count }) => rest - count, failuresTotal);
