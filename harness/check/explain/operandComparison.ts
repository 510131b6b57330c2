import { set, type TlaValue } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import type { OperandComparison } from "../checkReport.ts";
import { diffByElements, toDifference } from "../matcher/valueDifference.ts";

/** The source texts of the operands of a false comparison, and the relation that `logged` should have to `expected`. */
export interface FailedComparison {
  readonly logged: string;
  readonly expected: string;
  readonly relation: "equal" | "subset" | "superset";
}

/**
 * Describes how the operands of a false comparison differ. `values` has the value of each subexpression that
 * is not a literal. Returns undefined unless both operands are collections.
 */
export const compareOperands = (
  { logged, expected, relation }: FailedComparison,
  values: ReadonlyMap<string, string>,
): OperandComparison | undefined => {
  const [loggedValue, expectedValue] = [logged, expected].map((text) => parseCollection(values.get(text)));
  if (!loggedValue || !expectedValue) return undefined;
  const differences = diffByElements(
    logged,
    // A subset may lack elements, and a superset may have extra elements.
    relation === "superset" ? union(expectedValue, loggedValue) : expectedValue,
    relation === "subset" ? union(loggedValue, expectedValue) : loggedValue,
    true,
  );
  return differences.length === 0
    ? undefined
    : { logged, expected, differences: differences.map(toDifference) };
};

const parseCollection = (text: string | undefined): TlaValue | null => {
  const value = text === undefined ? null : tryParseTlaValue(text);
  return value !== null && ["set", "seq", "record", "function"].includes(value.kind) ? value : null;
};

const union = (left: TlaValue, right: TlaValue): TlaValue =>
  left.kind === "set" && right.kind === "set" ? set([...left.elements, ...right.elements]) : left;
