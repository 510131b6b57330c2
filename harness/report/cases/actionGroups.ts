import type { ReplayFailure } from "../../replay/replayReport.ts";
import { pluralize } from "../../common/text.ts";
import { groupNameOf, rankOf, groupByRank, type Rank } from "../failureOrder.ts";
import type { Case } from "./case.ts";

/** The failed tests and diverging traces of one system in which the implementation performed the same action. */
export interface ActionGroup {
  readonly name: string;
  /** The first case is the best example. */
  readonly cases: readonly [Case, ...Case[]];
}

/** Returns the groups, shortest example first. */
export const groupByAction = (cases: readonly Case[]): readonly ActionGroup[] => {
  const failures = cases.flatMap(({ subject }) => (subject?.kind === "replay" ? subject.failure : []));
  const named = (testCase: Case): string | undefined => nameOf(testCase, failures);
  const failed = cases.filter((testCase) => testCase.verdict === "diverges" && named(testCase) !== undefined);
  const count = ({ subject }: Case): number => (subject?.kind === "replay" ? subject.failure.count : 1);
  return groupByRank(failed, { name: named, rank: rankOfCase, count }).map((same) => ({
    name: named(same[0]) ?? "",
    cases: same,
  }));
};

const nameOf = (
  { subject, name, duplicateOf }: Case,
  failures: readonly ReplayFailure[],
): string | undefined => {
  if (subject?.kind === "replay") return groupNameOf(subject.failure, failures);
  if (subject?.kind !== "trace") return undefined;
  const { sides, action, initial, unmet, why = [] } = subject.trace.divergence ?? {};
  // The step that finally violates a property may be correct.
  const property = unmet?.obligations[0]?.name ?? (why[0]?.kind === "law" ? why[0].name : undefined);
  return property ?? (initial ? "the initial state" : (sides?.action ?? action ?? duplicateOf ?? name));
};

export const rankOfCase = ({ subject }: Case): Rank => {
  if (subject?.kind === "replay") return rankOf(subject.failure);
  return subject?.kind === "trace"
    ? [Number(subject.trace.abridged === true), subject.trace.matched + 1, 3]
    : [0, 0, 0];
};

/** Counts failures, as in `12 failed tests and 1 diverging trace`. */
export const countFailures = (cases: readonly Case[]): string => {
  const tests = cases.reduce(
    (sum, { subject }) => sum + (subject?.kind === "replay" ? subject.failure.count : 0),
    0,
  );
  const traces = cases.filter(({ subject }) => subject?.kind === "trace").length;
  return [
    ...(tests === 0 ? [] : [pluralize(tests, "failed test")]),
    ...(traces === 0 ? [] : [pluralize(traces, "diverging trace")]),
  ].join(" and ");
};

/** Makes each case of a group a duplicate of its example. The names must be unique within each suite. */
export const markDuplicates = (cases: readonly Case[]): readonly Case[] => {
  const marked = new Map<Case, Case>();
  for (const [rank, { name, cases: same }] of groupByAction(cases).entries()) {
    const [example, ...others] = same;
    const duplicates = others.length === 0 ? undefined : `  ${name} has ${countFailures(same)} in total`;
    marked.set(example, { ...example, duplicateOf: undefined, duplicates, rank });
    for (const other of others) {
      const duplicateSuite = other.suite === example.suite ? undefined : example.suite;
      marked.set(other, { ...other, duplicateOf: example.name, duplicateSuite, duplicates: undefined });
    }
  }
  return cases.map((testCase) => marked.get(testCase) ?? testCase);
};
