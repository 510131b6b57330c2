import { isCompleteValue, type ItfValue } from "../../../traces/format/itf.ts";
import { entriesOf, int, seq, string, type TlaValue } from "../../spec/value.ts";
import type { Change } from "./requiredValue.ts";
import { tlaSet, tlaBoolean, tuple } from "./tlaText.ts";

// A pattern describes a value as data in a generated module. `Conf_Is(v, p)` in Conf_Lib.tla matches a value
// of the spec against a pattern. Patterns are the only mechanism for comparing logged values with the spec's
// values.

/** The pattern kinds, numbered as in Conf_Lib.tla. */
const KIND = {
  /** Compares with `=`. This is fast, and either gives the correct result or causes a TLC error. */
  exact: 1,
  /** Matches a value whose string form is in the given set. */
  text: 2,
  setOfTexts: 3,
  set: 4,
  sequence: 5,
  functionOfTexts: 6,
  function: 7,
  /** Matches a function that has the given value at the given key. */
  entry: 8,
  domain: 9,
  /** Matches a function that also matches the nested pattern. */
  anyFunction: 10,
  /** Matches a value that matches all nested patterns. */
  all: 11,
  // The next four kinds also depend on the previous value (see Conf_MatchesChange).
  changedEntry: 12,
  appended: 13,
  items: 14,
  changed: 15,
  size: 16,
  noneOf: 17,
  /** Like `items`, for a change in which some elements are partial. */
  partialItems: 18,
} as const;

/** Returns the TLA+ text of a pattern with the given kind and operands. */
export const pattern = (kind: keyof typeof KIND, ...parts: readonly string[]): string =>
  tuple([KIND[kind], ...parts]);

export const isExact = (text: string): boolean => text.startsWith(`<<${KIND.exact}, `);

export const allOf = (patterns: readonly string[]): string => {
  const [first] = patterns;
  return patterns.length === 1 && first !== undefined ? first : pattern("all", tuple(patterns));
};

/** Prints a value for a generated module. */
type PrintValue = (value: TlaValue) => string;

/**
 * Returns a type-safe pattern, for a value that may be compared with a value of another type or that TLC
 * cannot even represent. TLC fails when it compares values of different types, such as an integer and a
 * string. The one exception is that it equates a string with the sequence of its characters, but only if the
 * sequence is on the left (`<<"a">> = "a"`).
 *
 * Matching a type-safe pattern never fails. Scalars are compared by their string form. The type of a compound
 * value is read from the start of its string form, once TLC has enumerated it: `{..}` is a set, `<<..>>` a
 * sequence, `[..]` a record and `(..)` any other function.
 */
export const typeSafePattern = (value: TlaValue, print: PrintValue): string => {
  const parts = (values: readonly TlaValue[]): string =>
    tuple(values.map((part) => typeSafePattern(part, print)));
  switch (value.kind) {
    case "model":
    case "int":
    case "bool":
    case "string":
      return pattern("text", tlaSet(stringForms(value, print)));
    case "set":
      return value.elements.every(hasUniqueStringForm)
        ? pattern("setOfTexts", tlaSet(value.elements.flatMap((element) => stringForms(element, print))))
        : pattern("set", parts(value.elements));
    case "seq":
      return pattern("sequence", parts(value.elements));
    case "record":
    case "function": {
      const entries = entriesOf(value);
      if (!entries.every(([key]) => hasUniqueStringForm(key)))
        return pattern("function", parts(entries.map(seq)));
      // The keys can be compared by their string forms.
      const keys = entries.flatMap(([key]) => stringForms(key, print));
      const images = entries.map(([key, image]) => tuple([print(key), typeSafePattern(image, print)]));
      return pattern("functionOfTexts", tlaSet(keys), tuple(images));
    }
  }
};

const hasUniqueStringForm = (value: TlaValue): boolean =>
  value.kind === "model" ? value.mayBeString !== true : SCALARS.has(value.kind);

const SCALARS: ReadonlySet<TlaValue["kind"]> = new Set(["int", "bool", "string"]);

/**
 * Returns the possible string forms of a scalar. There are two if it may be either a model value or a string.
 */
const stringForms = (value: TlaValue, print: PrintValue): readonly string[] => {
  const isAmbiguous = value.kind === "model" && value.mayBeString === true;
  const interpretations = isAmbiguous ? [value, string(value.name)] : [value];
  return interpretations.map((interpretation) => `Conf_Text(${print(interpretation)})`);
};

/** Returns the pattern for a value that is logged as a change. */
export const changePattern = (
  { "#appended": appended, "#changed": changed, "#added": added = [], "#removed": removed = [] }: Change,
  isTypeSafe: boolean,
  patternOf: (value: ItfValue) => string,
  print: PrintValue,
): string => {
  const change = (kind: "appended" | "items" | "changed", parts: readonly string[]): string =>
    pattern(kind, tuple(parts), tlaBoolean(isTypeSafe));
  if (appended !== undefined) return change("appended", appended.map(patternOf));
  if (changed !== undefined) {
    // If a key is repeated, the last entry wins.
    const entries = new Map(changed.map(([key, image]) => [patternOf(key), patternOf(image)]));
    return change("changed", [...entries].map(tuple));
  }
  const [addedPatterns, removedPatterns] = [added.map(patternOf), removed.map(patternOf)];
  if (![...added, ...removed].every(isCompleteValue)) {
    const texts = [...addedPatterns, ...removedPatterns];
    const item = (value: ItfValue): string =>
      tuple([patternOf(value), isCompleteValue(value) ? texts.indexOf(patternOf(value)) + 1 : 0]);
    return pattern("partialItems", tuple(added.map(item)), tuple(removed.map(item)), tlaBoolean(isTypeSafe));
  }
  const parts = [...new Set([...addedPatterns, ...removedPatterns])].map((item) => {
    const difference = countOccurrences(addedPatterns, item) - countOccurrences(removedPatterns, item);
    return tuple([item, tlaBoolean(addedPatterns.includes(item)), print(int(difference))]);
  });
  return change("items", parts);
};

const countOccurrences = (items: readonly string[], item: string): number =>
  items.filter((candidate) => candidate === item).length;
