import type { DivergenceReason } from "../../check/checkReport.ts";
import { formatDifferences } from "../../check/explain/differenceText.ts";
import { MAX_GROUP_SIZE } from "../../check/explain/reasonGroups.ts";
import { comparesLargeValues, isLargeText } from "../../check/matcher/valueDifference.ts";
import { groupItems, splitCommon } from "../../common/collections.ts";
import { sortNumerically, sortValueText } from "../../common/numericOrder.ts";
import { canonicalText } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { truncateText } from "../../common/text.ts";
import { formatSpecLocation } from "../lines.ts";

export type FalseCondition = Pick<
  Extract<DivergenceReason, { kind: "guard" }>,
  "conjunct" | "at" | "values" | "args" | "calls" | "comparison"
>;

/**
 * Formats a false condition with its values and location. Large operands are replaced by their differences.
 * `eventText` is the event's action with its arguments, which the reader has already seen.
 */
export const formatFalseCondition = (condition: FalseCondition, eventText = ""): string =>
  [formatCondition(condition, detailsOf(condition, eventText)), ...formatCalls([condition])].join(", ");

/** Formats the calls that lead to a condition, innermost first. They may have several locations with the same text. */
export const formatCalls = (conditions: readonly Pick<FalseCondition, "calls">[]): readonly string[] =>
  (conditions[0]?.calls ?? [])
    .map(({ expression }, depth) => {
      const locations = conditions.flatMap(({ calls }) => calls?.[depth]?.at ?? []).map(formatSpecLocation);
      return `in ${truncateConjunct(expression)} (${[...new Set(locations)].join(", ")})`;
    })
    .toReversed();

/**
 * Formats a condition that is false in several states or instances. If they differ in one short value, its
 * alternatives are on the same line. Otherwise each gets a further line with the values that are not common to all.
 */
export const formatFalseConditions = (
  conditions: readonly [FalseCondition, ...FalseCondition[]],
  eventText: string,
  maxAlternatives: number,
): readonly string[] => [
  ...formatAlternatives(conditions, eventText, maxAlternatives),
  ...formatCalls(conditions).map((call) => `  ${call}`),
];

const formatAlternatives: typeof formatFalseConditions = (conditions, eventText, maxAlternatives) => {
  const all = conditions.map((condition) => detailsOf(condition, eventText));
  const [first = []] = all;
  const { common, varying } = splitCommon(all, ({ name, text }) => JSON.stringify([name, text]));
  const distinct = groupItems(varying, formatDetails);
  const variants = sortNumerically(
    distinct.map(([details]) => details),
    formatDetails,
  );
  if (variants.length === 1) return [formatCondition(conditions[0], first)];
  const shown = variants.slice(0, maxAlternatives);
  const isPartial = conditions.length >= MAX_GROUP_SIZE;
  const omittedCount = variants.length - shown.length;
  const rest =
    omittedCount > 0
      ? [`${isPartial ? "at least " : ""}${omittedCount} more`]
      : isPartial
        ? ["possibly more"]
        : [];
  const firstVarying = varying[0]?.[0];
  const isShort = ({ name, text, clause }: Detail): boolean =>
    name === firstVarying?.name && clause !== "because" && text.length <= MAX_INLINE_LENGTH;
  if (variants.every((details) => details.length === 1 && details.every(isShort))) {
    const text = [...shown.flat().map((detail) => detail.text), ...rest].join(" or ");
    return [
      formatCondition(
        conditions[0],
        first.map((detail) => (detail === firstVarying ? { ...detail, text } : detail)),
      ),
    ];
  }
  return [
    formatCondition(conditions[0], common),
    ...shown.flatMap((details) =>
      details.length === 0 ? [] : `  ${formatDetails(details).slice(", ".length)}`,
    ),
    ...rest.map((text) => `  and ${text}`),
  ];
};

/** The maximum length of a value that shares a line with its alternatives. */
const MAX_INLINE_LENGTH = 24;

/** The differences of the operands, the value of a subexpression, or an argument of the action. */
interface Detail {
  readonly clause: "because" | "where" | "for";
  readonly name: string;
  readonly text: string;
}

const formatCondition = (condition: FalseCondition, details: readonly Detail[]): string =>
  `${describeFalseCondition(condition, details)} (${formatSpecLocation(condition.at)})`;

/** Like `formatFalseCondition`, without the location. */
export const describeFalseCondition = (
  condition: FalseCondition,
  details: readonly Detail[] = detailsOf(condition, ""),
): string => `this condition is false: ${truncateConjunct(condition.conjunct)}${formatDetails(details)}`;

const formatDetails = (details: readonly Detail[]): string =>
  groupItems(details, ({ clause }) => clause)
    .map((group) => {
      const [{ clause }] = group;
      const texts = group.map(({ name, text }) => (clause === "because" ? text : `${name} = ${text}`));
      return `, ${clause} ${texts.join(clause === "for" ? ", " : " and ")}`;
    })
    .join("");

const detailsOf = (condition: FalseCondition, eventText: string): readonly Detail[] => {
  const comparison = comparesLargeValues(condition) ? condition.comparison : undefined;
  // A record that contains the large operand is still useful for its other fields, such as a key.
  const operand = comparison && condition.values[comparison.logged];
  const elideOperand = (value: string): string =>
    operand === undefined ? value : value.replace(`|-> ${operand}`, "|-> ...");
  const toDetails = (clause: Detail["clause"], bindings: readonly Binding[]): readonly Detail[] =>
    bindings
      .filter((binding) => !isRedundant(binding, condition))
      .map(([name, value]) => ({ clause, name, text: truncateText(value) }));
  const values = toDetails(
    "where",
    Object.entries(condition.values)
      .filter(([name]) => name !== comparison?.logged && name !== comparison?.expected)
      .map(([name, value]) => [name, elideOperand(value)]),
  );
  const args = toDetails(
    "for",
    Object.entries(condition.args).filter(
      ([name, value]) => !Object.hasOwn(condition.values, name) && !isLoggedList([name, value], eventText),
    ),
  );
  if (comparison === undefined) return [...values, ...args];
  return [
    { clause: "because", name: "", text: formatDifferences(comparison.differences) },
    ...values,
    ...args,
  ];
};

type Binding = readonly [name: string, value: string];

/**
 * Returns whether a binding only restates the premise of an implication, or is a large value whose relevant
 * part is shown, such as `db` next to `At(db, k)`.
 */
const isRedundant = ([name, value]: Binding, condition: FalseCondition): boolean => {
  if (condition.conjunct.startsWith(`${name} = ${value} =>`)) return true;
  const isOperandOf = (text: string): boolean => text !== name && text.split(/\s*[(),]\s*/u).includes(name);
  return (
    isLargeText(value) && (comparesLargeValues(condition) || Object.keys(condition.values).some(isOperandOf))
  );
};

/** Returns whether a binding repeats a sequence or set that is an argument of the event. */
const isLoggedList = ([name, text]: Binding, eventText: string): boolean => {
  const value = tryParseTlaValue(text);
  return (
    value !== null &&
    "elements" in value &&
    eventText.includes(`${name} = ${sortValueText(canonicalText(value))}`)
  );
};

/**
 * The maximum length of a printed conjunct. A quantified conjunct can be a whole action, and its location
 * points to the rest.
 */
const MAX_CONJUNCT_LENGTH = 120;

const truncateConjunct = (conjunct: string): string =>
  conjunct.length <= MAX_CONJUNCT_LENGTH ? conjunct : `${conjunct.slice(0, MAX_CONJUNCT_LENGTH)}...`;
