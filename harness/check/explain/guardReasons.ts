import { isCompleteValue } from "../../../traces/format/itf.ts";
import { groupItems } from "../../collections.ts";
import { fromItf, type TlaValue } from "../../spec/value.ts";
import { formatLoggedValue } from "../../spec/valueDisplay.ts";
import { tryParseTlaValue } from "../../spec/valueParser.ts";
import { truncateText, needsTruncation } from "../../text.ts";
import type { DivergenceReason } from "../checkReport.ts";
import type { FailedGuard } from "../module/moduleMessages.ts";
import type { DivergenceEvidence } from "./probeRun.ts";
import type { Guard, DomainFailure } from "../module/guardTable.ts";
import { comparesLargeValues, countDifferences } from "../module/valueDifference.ts";
import { compareOperands } from "./operandComparison.ts";
import { describeClosestMatch, findNearestElement } from "./nearestElement.ts";

/**
 * Returns the false guards that disable the event, each with its source text and the values that make it
 * false. The action instance with the most true conjuncts comes first. Ties are ordered by frontier state,
 * then by descending line number.
 */
export const explainGuards = (evidence: DivergenceEvidence): readonly DivergenceReason[] => {
  const conditions = resolveGuards(evidence.failedGuards, evidence)
    .filter(({ guard }) => guard.isArgumentMismatch !== true && guard.domain === undefined)
    .toSorted(
      (left, right) =>
        right.guard.passedConjunctCount - left.guard.passedConjunctCount ||
        left.failedGuard.stateNumber - right.failedGuard.stateNumber ||
        right.guard.at.line - left.guard.at.line ||
        compareByText(left.failedGuard, right.failedGuard),
    );
  const reasons = conditions.map(({ guard, failedGuard }) => explainGuard(guard, failedGuard, evidence));
  return keepClosestComparisons(reasons);
};

type GuardReason = Extract<DivergenceReason, { kind: "guard" }>;

/**
 * Removes duplicates, and keeps a comparison of large values only for the frontier state that comes closest.
 * The other states would add the elements of concurrent operations, which are not part of the problem.
 */
const keepClosestComparisons = (reasons: readonly GuardReason[]): readonly GuardReason[] => {
  const distance = ({ comparison }: GuardReason): number => countDifferences(comparison?.differences ?? []);
  return groupItems(reasons, (reason) =>
    JSON.stringify(comparesLargeValues(reason) ? [reason.at, reason.args] : reason),
  ).map((group) => group.reduce((best, reason) => (distance(reason) < distance(best) ? reason : best)));
};

/** Pairs each failed guard that TLC printed with its entry in the guard table. */
const resolveGuards = <T extends FailedGuard>(
  failures: readonly T[],
  { guards }: Pick<DivergenceEvidence, "guards">,
) =>
  failures.flatMap((failedGuard) => {
    const guard = guards[failedGuard.guard - 1];
    return guard === undefined ? [] : [{ guard, failedGuard }];
  });

const deduplicate = (reasons: readonly DivergenceReason[]): readonly DivergenceReason[] => [
  ...new Map(reasons.map((reason) => [JSON.stringify(reason), reason])).values(),
];

/**
 * Returns the instances of the action whose arguments differ from the event's, each as a list of
 * `name = value`.
 */
export const listOtherInstances = (evidence: DivergenceEvidence): readonly string[] => {
  const otherGuards = resolveGuards(evidence.failedGuards, evidence).filter(
    ({ guard }) => guard.isArgumentMismatch === true,
  );
  const texts = otherGuards.map(({ guard, failedGuard: { bound: boundValues } }) =>
    guard.boundNames
      .flatMap((name, index) => (boundValues[index] ? [`${name} = ${boundValues[index]}`] : []))
      .join(", "),
  );
  return [...new Set(texts)];
};

/**
 * Describes the instance of the action that is closest to the event, if the event has a partial argument. In
 * `Handle(m.to, m)`, a message may have the logged fields and yet belong to another node.
 */
export const describeClosestInstance = (evidence: DivergenceEvidence): string | null => {
  const args = Object.entries(evidence.traceEvent.event.args ?? {});
  if (args.every(([, value]) => isCompleteValue(value))) return null;
  const records = resolveGuards(evidence.failedGuards.toSorted(compareByText), evidence)
    .filter(({ guard }) => guard.isArgumentMismatch === true)
    .map(
      ({ guard, failedGuard: { bound } }) =>
        `[${guard.boundNames.flatMap((name, index) => (bound[index] ? `${name} |-> ${bound[index]}` : [])).join(", ")}]`,
    );
  return describeClosestMatch(
    "args",
    { "#at": args },
    `{${[...new Set(records)].join(", ")}}`,
    evidence.shape.modelValues,
  );
};

/** The maximum number of false subformulas listed per property. */
const MAX_SUBFORMULAS = 3;

/**
 * Returns the reasons for a violated property: its false subformulas in the candidate steps for the event.
 */
export const explainProperty = (
  name: string,
  failedGuards: readonly FailedGuard[],
  evidence: Pick<DivergenceEvidence, "guards" | "spec">,
): readonly DivergenceReason[] => {
  const reasons = resolveGuards(failedGuards.toSorted(compareByText), evidence).map(
    ({ guard, failedGuard }): DivergenceReason => {
      const level = guard.isStepLevel === true ? "step" : "state";
      return { kind: "law", name, broken: { of: level, ...describeCondition(guard, failedGuard, evidence) } };
    },
  );
  return reasons.length === 0 ? [{ kind: "law", name }] : deduplicate(reasons).slice(0, MAX_SUBFORMULAS);
};

/** Returns a reason for each quantifier domain that is empty or does not contain the event's argument. */
export const explainDomains = (evidence: DivergenceEvidence): readonly DivergenceReason[] =>
  deduplicate(
    resolveGuards(evidence.failedGuards.toSorted(compareByText), evidence).flatMap(
      ({ guard, failedGuard }) =>
        guard.domain === undefined ? [] : [explainDomain(guard, guard.domain, failedGuard, evidence)],
    ),
  );

/** The maximum length of a set's text in the report. A domain can be as large as a power set. */
const MAX_SET_LENGTH = 5_000;

const explainDomain = (
  guard: Guard,
  { symbol, parameter, isArgumentOutsideDomain: isLogged }: DomainFailure,
  failedGuard: FailedGuard,
  evidence: DivergenceEvidence,
): DivergenceReason => {
  const { traceEvent, shape } = evidence;
  const { args, at, conjunct, values } = describeCondition(guard, failedGuard, evidence);
  const [value = ""] = failedGuard.values;
  const otherValues = Object.entries({ ...values, ...args }).filter(([text]) => text !== conjunct);
  const equations = otherValues.map(([name, text]) => `${name} = ${truncateText(text)}`);
  const whereClause = equations.length === 0 ? "" : `, where ${equations.join(" and ")}`;
  const loggedValue = traceEvent.event.args?.[parameter];
  const variable = symbol === parameter ? symbol : `${parameter} (bound as ${symbol})`;
  const missingValue = isLogged ? loggedValue : undefined;
  const setText = conjunct === value ? value : `${conjunct} = ${truncateText(value)}`;
  const isPartial = missingValue !== undefined && !isCompleteValue(missingValue);
  const nearest =
    missingValue === undefined || isPartial
      ? null
      : findNearestIfLarge(fromItf(missingValue, shape.modelValues), value);
  const closestMatch = isPartial
    ? describeClosestMatch(parameter, missingValue, value, shape.modelValues)
    : null;
  const domainText =
    nearest === null
      ? setText
      : `${truncateText(conjunct)} (of its ${nearest.elements} elements, the closest is ${truncateText(nearest.text)})`;
  const message =
    missingValue === undefined
      ? `${variable} ranges over ${setText}${whereClause}`
      : closestMatch !== null
        ? `no element of ${truncateText(conjunct)} matches ${variable}: ${closestMatch}`
        : `${truncateText(formatLoggedValue(missingValue, shape.modelValues))} is not in ${domainText}, which ${variable} ranges over${whereClause}`;
  const truncatedValues = Object.entries(values).map(
    ([text, fullText]) => [text, truncateText(fullText, MAX_SET_LENGTH)] as const,
  );
  const action = traceEvent.event.action ?? "";
  return { kind: "disabled", action, message, at, values: Object.fromEntries(truncatedValues) };
};

/** Returns the closest element, but only if the set is too large to print in full. */
const findNearestIfLarge = (value: TlaValue, set: string) =>
  needsTruncation(set) ? findNearestElement(value, set) : null;

/**
 * Compares guards by their text, because TLC's set enumeration order depends on the other traces in the TLC
 * run.
 */
const compareByText = (left: FailedGuard, right: FailedGuard): number =>
  JSON.stringify(left) < JSON.stringify(right) ? -1 : 1;

const explainGuard = (guard: Guard, failedGuard: FailedGuard, evidence: DivergenceEvidence): GuardReason => {
  const condition = describeCondition(guard, failedGuard, evidence);
  return {
    kind: "guard",
    action: evidence.traceEvent.event.action ?? "",
    held: guard.passedConjunctCount,
    ...condition,
    values: { ...condition.values, ...(guard.isNegated === true ? {} : describeNearestElement(condition)) },
  };
};

/** For a false conjunct such as `m \in mails`, returns the element of the set that is closest to `m`. */
const describeNearestElement = ({ conjunct, values, args }: ReturnType<typeof describeCondition>) => {
  const [left, right, extraOperand] = conjunct.split(/\s*\\in\s*/);
  const bindings = { ...args, ...values };
  const value = tryParseTlaValue(bindings[left ?? ""] ?? left ?? "");
  const set = bindings[right ?? ""];
  const nearest =
    value === null || set === undefined || extraOperand !== undefined ? null : findNearestIfLarge(value, set);
  return nearest === null ? {} : { [`the closest element of ${right ?? ""}`]: nearest.text };
};

/** Describes a false condition and the values that make it false. */
const describeCondition = (
  guard: Guard,
  failedGuard: FailedGuard,
  { spec: { source } }: Pick<DivergenceEvidence, "spec">,
) => {
  const boundVariables = guard.boundNames.map(
    (name, index) => [name, failedGuard.bound[index] ?? ""] as const,
  );
  const values = guard.subexpressions
    .map((range, index) => [source(range), failedGuard.values[index] ?? ""] as const)
    .filter(([text, value]) => text !== value);
  const comparison = guard.comparison && compareOperands(guard.comparison, new Map(values), source);
  const { module, line, column } = guard.at;
  return {
    args: Object.fromEntries(boundVariables),
    conjunct: guard.isNegated === true ? negate(source(guard.at)) : source(guard.at),
    at: { module, line, column },
    values: Object.fromEntries(values),
    ...(comparison && { comparison }),
  };
};

/** Negates an expression, as in `~Full` or `~(n > 3)`. */
const negate = (text: string): string => (/^[\w!]+$/u.test(text) ? `~${text}` : `~(${text})`);
