import { isCompleteValue } from "../../../traces/format/itf.ts";
import { groupItems } from "../../common/collections.ts";
import { sortNumerically } from "../../common/numericOrder.ts";
import { fromItf, type TlaValue } from "../../spec/values/value.ts";
import { showLoggedValue } from "./differenceText.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { truncateText, needsTruncation } from "../../common/text.ts";
import type { DivergenceReason } from "../checkReport.ts";
import type { DivergenceEvidence, FalsePart, MissingArgument } from "./evidence.ts";
import { comparesLargeValues, countDifferences } from "../matcher/valueDifference.ts";
import { describeClosestMatch, findNearestElement } from "./nearestElement.ts";

type GuardReason = Extract<DivergenceReason, { kind: "guard" }>;

/**
 * Returns the reasons for the false guards of an action in each state. The instance with the most true conjuncts comes
 * first. Ties are ordered by state, then by descending line number.
 */
export const explainGuards = (guards: DivergenceEvidence["guards"], action: string): readonly GuardReason[] =>
  keepClosestComparisons(
    guards
      .flatMap((parts) =>
        sortByText(parts).toSorted((left, right) => right.condition.at.line - left.condition.at.line),
      )
      .toSorted((left, right) => right.held - left.held)
      .map(({ condition, held, isNegated }) => ({
        kind: "guard",
        action,
        held,
        ...condition,
        values: { ...condition.values, ...(isNegated ? {} : describeNearestElement(condition)) },
      })),
  );

/**
 * Removes duplicates, and keeps a comparison of large values only for the frontier state that comes closest.
 * The other states would add the elements of concurrent operations, which are not part of the problem.
 */
const keepClosestComparisons = (reasons: readonly GuardReason[]): readonly GuardReason[] => {
  const distance = ({ comparison }: GuardReason): number => countDifferences(comparison?.differences ?? []);
  return groupItems(reasons, (reason) =>
    JSON.stringify(comparesLargeValues(reason) ? [reason.at, reason.calls, reason.args] : reason),
  ).map((group) => group.reduce((best, reason) => (distance(reason) < distance(best) ? reason : best)));
};

const deduplicate = (reasons: readonly DivergenceReason[]): readonly DivergenceReason[] => [
  ...new Map(reasons.map((reason) => [JSON.stringify(reason), reason])).values(),
];

/** The maximum number of false subformulas listed per property. */
const MAX_SUBFORMULAS = 3;

/**
 * Returns the reasons for a violated property: its false subformulas in the candidate steps for the event.
 */
export const explainProperty = (name: string, parts: readonly FalsePart[]): readonly DivergenceReason[] => {
  const reasons = sortByText(parts).map(({ condition, isStepLevel }): DivergenceReason => ({
    kind: "law",
    name,
    broken: { of: isStepLevel ? "step" : "state", ...condition },
  }));
  return reasons.length === 0 ? [{ kind: "law", name }] : deduplicate(reasons).slice(0, MAX_SUBFORMULAS);
};

/** Returns a reason for each quantifier domain that is empty or does not contain the event's argument. */
export const explainDomains = (evidence: DivergenceEvidence): readonly DivergenceReason[] =>
  groupItems(evidence.missingArguments, ({ domain, symbol }) => JSON.stringify([domain.at, symbol])).flatMap(
    (ofDomain) =>
      explainPartialArgument(ofDomain, evidence) ??
      deduplicate(ofDomain.map((missing) => explainDomain(missing, evidence))),
  );

/** Returns one reason for the values of a domain in all states, or null unless the event logs a part of the argument. */
const explainPartialArgument = (
  ofDomain: readonly MissingArgument[],
  evidence: DivergenceEvidence,
): DivergenceReason | null => {
  const missing = ofDomain.find(({ isEmpty }) => !isEmpty);
  const logged = missing && evidence.traceEvent.event.args?.[missing.parameter];
  if (missing === undefined || logged === undefined || isCompleteValue(logged)) return null;
  const sets = ofDomain.map(({ set }) => set);
  const closest = describeClosestMatch(missing.parameter, logged, sets, evidence.shape.modelValues);
  if (closest === null) return null;
  const message = `no element of ${truncateText(missing.domain.conjunct)} matches ${variableOf(missing)}: ${closest}`;
  return { ...explainDomain(missing, evidence), message };
};

const variableOf = ({ symbol, parameter }: MissingArgument): string =>
  symbol === parameter ? symbol : `${parameter} (bound as ${symbol})`;

/** The maximum length of a set's text in the report. A domain can be as large as a power set. */
const MAX_SET_LENGTH = 5_000;

const explainDomain = (
  missing: MissingArgument,
  { traceEvent, shape }: DivergenceEvidence,
): Extract<DivergenceReason, { kind: "disabled" }> => {
  const { parameter, isEmpty, domain, set: value } = missing;
  const { args, at, conjunct } = domain;
  const values = { ...(conjunct !== value && { [conjunct]: value }), ...domain.values };
  const otherValues = Object.entries({ ...values, ...args }).filter(([text]) => text !== conjunct);
  const equations = otherValues.map(([name, text]) => `${name} = ${truncateText(text)}`);
  const whereClause = equations.length === 0 ? "" : `, where ${equations.join(" and ")}`;
  const loggedValue = traceEvent.event.args?.[parameter];
  const variable = variableOf(missing);
  const missingValue = isEmpty ? undefined : loggedValue;
  const setText = conjunct === value ? value : `${conjunct} = ${truncateText(value)}`;
  const isPartial = missingValue !== undefined && !isCompleteValue(missingValue);
  const nearest =
    missingValue === undefined || isPartial
      ? null
      : findNearestIfLarge(fromItf(missingValue, shape.modelValues), value);
  const domainText =
    nearest === null
      ? setText
      : `${truncateText(conjunct)} (of its ${nearest.elements} elements, the closest is ${truncateText(nearest.text)})`;
  const message =
    missingValue === undefined
      ? `${variable} ranges over ${setText}${whereClause}`
      : `${truncateText(showLoggedValue(missingValue, shape.modelValues))} is not in ${domainText}, which ${variable} ranges over${whereClause}`;
  const truncatedValues = Object.entries(values).map(
    ([text, fullText]) => [text, truncateText(fullText, MAX_SET_LENGTH)] as const,
  );
  const action = traceEvent.event.action ?? "";
  return { kind: "disabled", action, message, at, values: Object.fromEntries(truncatedValues) };
};

/** Returns the closest element, but only if the set is too large to print in full. */
const findNearestIfLarge = (value: TlaValue, set: string) =>
  needsTruncation(set) ? findNearestElement(value, set) : null;

/** TLC's order of the elements of a set depends on the other traces that it has seen. */
const sortByText = (parts: readonly FalsePart[]): readonly FalsePart[] =>
  sortNumerically(parts, ({ condition: { at, values, args } }) =>
    JSON.stringify([at.line, at.column, values, args]),
  );

/** For a false conjunct such as `m \in mails`, returns the element of the set that is closest to `m`. */
const describeNearestElement = ({ conjunct, values, args }: FalsePart["condition"]) => {
  const [left, right, extraOperand] = conjunct.split(/\s*\\in\s*/);
  const bindings = { ...args, ...values };
  const value = tryParseTlaValue(bindings[left ?? ""] ?? left ?? "");
  const set = bindings[right ?? ""];
  const nearest =
    value === null || set === undefined || extraOperand !== undefined ? null : findNearestIfLarge(value, set);
  return nearest === null ? {} : { [`the closest element of ${right ?? ""}`]: nearest.text };
};
