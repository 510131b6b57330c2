import type { DivergenceReason } from "../check/checkReport.ts";
import { formatDifferences } from "../check/explain/differenceText.ts";
import { comparesLargeValues, isLargeText } from "../check/module/valueDifference.ts";
import { canonicalText } from "../spec/value.ts";
import { tryParseTlaValue } from "../spec/valueParser.ts";
import { formatBindings, formatSpecLocation } from "./lines.ts";

export type FalseCondition = Pick<
  Extract<DivergenceReason, { kind: "guard" }>,
  "conjunct" | "at" | "values" | "args" | "comparison"
>;

/**
 * Formats a false condition with its values and location. Large operands are replaced by their differences.
 * `eventText` is the event's action with its arguments, which the reader has already seen.
 */
export const formatFalseCondition = (condition: FalseCondition, eventText = ""): string => {
  const comparison = comparesLargeValues(condition) ? condition.comparison : undefined;
  // A record that contains the large operand is still useful for its other fields, such as a key.
  const operand = comparison && condition.values[comparison.logged];
  const elideOperand = (value: string): string =>
    operand === undefined ? value : value.replace(`|-> ${operand}`, "|-> ...");
  const format = (bindings: readonly Binding[]): readonly string[] =>
    formatBindings(Object.fromEntries(bindings.filter((binding) => !isRedundant(binding, condition))));
  const values = format(
    Object.entries(condition.values)
      .filter(([name]) => name !== comparison?.logged && name !== comparison?.expected)
      .map(([name, value]) => [name, elideOperand(value)]),
  );
  const args = format(
    Object.entries(condition.args).filter(
      ([name, value]) => !Object.hasOwn(condition.values, name) && !isLoggedList([name, value], eventText),
    ),
  );
  return (
    `this condition is false: ${truncateConjunct(condition.conjunct)}` +
    (comparison === undefined ? "" : `, because ${formatDifferences(comparison.differences)}`) +
    (values.length === 0 ? "" : `, where ${values.join(" and ")}`) +
    (args.length === 0 ? "" : `, for ${args.join(", ")}`) +
    ` (${formatSpecLocation(condition.at)})`
  );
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
  return value !== null && "elements" in value && eventText.includes(`${name} = ${canonicalText(value)}`);
};

/**
 * The maximum length of a printed conjunct. A quantified conjunct can be a whole action, and its location
 * points to the rest.
 */
const MAX_CONJUNCT_LENGTH = 120;

const truncateConjunct = (conjunct: string): string =>
  conjunct.length <= MAX_CONJUNCT_LENGTH ? conjunct : `${conjunct.slice(0, MAX_CONJUNCT_LENGTH)}...`;
