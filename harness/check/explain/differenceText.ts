import type { LoggedValue } from "../../../traces/format/itf.ts";
import { inNumericOrder, sortLeaves, sortValueText } from "../../common/numericOrder.ts";
import type { LeafDifference, ModelValues } from "../../spec/values/value.ts";
import { formatLoggedValue, isSizeText } from "../../spec/values/valueDisplay.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { truncateAroundDifference, truncateText } from "../../common/text.ts";
import type { Difference, ElementDifference } from "../checkReport.ts";
import { sizeOf } from "../matcher/requiredValue.ts";

/** Formats a logged value for the reader, in numeric order. */
export const showLoggedValue = (logged: LoggedValue, modelValues: ModelValues): string =>
  sortValueText(formatLoggedValue(logged, modelValues));

/** The length of text after which further elements are only counted. */
const MAX_LIST_LENGTH = 100;

const joinElements = (texts: readonly string[]): string => {
  let length = 0;
  const listedTexts = texts.filter((text) => {
    const hasRoom = length < MAX_LIST_LENGTH;
    length += text.length + ", ".length;
    return hasRoom;
  });
  const omittedCount = texts.length - listedTexts.length;
  return listedTexts.join(", ") + (omittedCount > 0 ? ` and ${omittedCount} more` : "");
};

/** Formats the predicate of a sentence about the logged value, such as `is missing 3, 7 and has extra 9`. */
export const formatElements = ({ missing, extra, moved = [], firstIndex }: ElementDifference): string => {
  const format = (texts: readonly string[]): string => {
    const elements = texts.map(sortValueText);
    // Only a sequence has an index, and an order of its own.
    return joinElements(
      (firstIndex === undefined ? inNumericOrder(elements) : elements).map((text) => truncateText(text)),
    );
  };
  // One missing and one extra element are probably two versions of the same element.
  const [missingText, extraText] =
    missing.length === 1 && extra.length === 1
      ? truncateAroundDifference(sortValueText(missing.join()), sortValueText(extra.join()))
      : [format(missing), format(extra)];
  const clauses = [
    ...(missing.length > 0 ? [`is missing ${missingText}`] : []),
    ...(extra.length > 0 ? [`has extra ${extraText}`] : []),
    ...(moved.length > 0 ? [`has ${format(moved)} out of order`] : []),
  ];
  return (
    clauses.join(" and ") + (firstIndex === undefined ? "" : ` (first difference at index ${firstIndex})`)
  );
};

/** If only a size was logged, formats the sizes of the spec's collections, such as `2 or 3 elements`. */
export const formatExpectedSizes = (expected: readonly string[], logged: string): string | undefined => {
  if (!isSizeText(logged)) return undefined;
  const sizes = expected.map(tryParseTlaValue).flatMap((value) => (value && sizeOf(value)) ?? []);
  if (sizes.length < expected.length) return undefined;
  const text = [...new Set(sizes)].toSorted((left, right) => left - right).join(" or ");
  return `${text} ${text === "1" ? "element" : "elements"}`;
};

const formatLeaf = ({ path, logged, expected }: LeafDifference): string => {
  const [loggedText, expectedText] = truncateAroundDifference(sortValueText(logged), sortValueText(expected));
  return `${path} = ${loggedText} instead of ${formatExpectedSizes([expected], logged) ?? expectedText}`;
};

/** The maximum number of differences listed in one sentence. */
const MAX_DIFFERENCES = 3;

/** Formats differences as one sentence, such as `n = 2 instead of 1, s is missing 3`. */
export const formatDifferences = (differences: readonly Difference[]): string => {
  const texts = sortLeaves(differences)
    .slice(0, MAX_DIFFERENCES)
    .map((difference) =>
      "missing" in difference ? `${difference.path} ${formatElements(difference)}` : formatLeaf(difference),
    );
  const omittedCount = differences.length - texts.length;
  return texts.join(", ") + (omittedCount > 0 ? ` and ${omittedCount} more` : "");
};
