import type { ItfValue } from "../../../traces/itf.ts";
import { entriesOf, int, seq, string, type TlaValue } from "../../spec/value.ts";
import type { Change } from "./demandedValue.ts";
import { tlaSet, truth, tuple } from "./tlaText.ts";

// A pattern describes a value, as data of a generated module: `Conf_Is(v, p)` compares a value of the spec with it
// (Conf_Lib.tla). Nothing else compares what a log says with what the spec has.

/** How Conf_Lib.tla numbers the kinds of patterns. */
const KIND = {
  /** The value as it is: fast, and either right or an error. */
  exact: 1,
  /** One of these texts. */
  text: 2,
  setOfTexts: 3,
  set: 4,
  sequence: 5,
  functionOfTexts: 6,
  function: 7,
  /** A function has this value at this argument. */
  entry: 8,
  domain: 9,
  /** Any function that fits. */
  anyFunction: 10,
  /** All of these patterns. */
  all: 11,
  // These also depend on the value before (Conf_Became).
  changedEntry: 12,
  appended: 13,
  items: 14,
  changed: 15,
  size: 16,
} as const;

/** Part of a pattern that also depends on the value before; other texts may match, too, which costs little. */
export const CHANGE = /<<1[2-5], /;

/** Of a kind, with its parts. */
export const pattern = (kind: keyof typeof KIND, ...parts: readonly string[]): string =>
  tuple([KIND[kind], ...parts]);

export const isExact = (text: string): boolean => text.startsWith(`<<${KIND.exact}, `);

export const allOf = (patterns: readonly string[]): string => {
  const [only] = patterns;
  return patterns.length === 1 && only !== undefined ? only : pattern("all", tuple(patterns));
};

/** Prints a value for a generated module. */
type PrintValue = (value: TlaValue) => string;

/**
 * For values that may be compared with another type, or that TLC cannot even hold. TLC stops when it compares values of
 * different types, such as an integer and a string, with one exception: it takes a string for the sequence of its
 * characters, but only if the sequence comes first (`<<"a">> = "a"`).
 *
 * This comparison never fails: it compares the texts of values without parts, and looks at the text of others, whose
 * beginning shows the type once TLC has enumerated them: `{..}` a set, `<<..>>` a sequence, `[..]` a record, `(..)` any
 * other function.
 */
export const carefulPattern = (value: TlaValue, print: PrintValue): string => {
  const parts = (values: readonly TlaValue[]): string =>
    tuple(values.map((part) => carefulPattern(part, print)));
  switch (value.kind) {
    case "model":
    case "int":
    case "bool":
    case "string":
      return pattern("text", tlaSet(textsOf(value, print)));
    case "set":
      return value.elements.every(hasOneText)
        ? pattern("setOfTexts", tlaSet(value.elements.flatMap((element) => textsOf(element, print))))
        : pattern("set", parts(value.elements));
    case "seq":
      return pattern("sequence", parts(value.elements));
    case "record":
    case "function": {
      const entries = entriesOf(value);
      if (!entries.every(([key]) => hasOneText(key))) return pattern("function", parts(entries.map(seq)));
      // Its arguments are known by their texts.
      const keys = entries.flatMap(([key]) => textsOf(key, print));
      const images = entries.map(([key, image]) => tuple([print(key), carefulPattern(image, print)]));
      return pattern("functionOfTexts", tlaSet(keys), tuple(images));
    }
  }
};

const hasOneText = (value: TlaValue): boolean =>
  value.kind === "model" ? value.orString !== true : SCALARS.has(value.kind);

const SCALARS: ReadonlySet<TlaValue["kind"]> = new Set(["int", "bool", "string"]);

/** The text of a value without parts; two if it may be a model value or a string. */
const textsOf = (value: TlaValue, print: PrintValue): readonly string[] => {
  const isEither = value.kind === "model" && value.orString === true;
  const meanings = isEither ? [value, string(value.name)] : [value];
  return meanings.map((meaning) => `Conf_Text(${print(meaning)})`);
};

/** For a value that a log describes by what has changed. */
export const changePattern = (
  { "#appended": appended, "#changed": changed, "#added": added = [], "#removed": removed = [] }: Change,
  careful: boolean,
  patternOf: (value: ItfValue) => string,
  print: PrintValue,
): string => {
  const change = (kind: "appended" | "items" | "changed", parts: readonly string[]): string =>
    pattern(kind, tuple(parts), truth(careful));
  if (appended !== undefined) return change("appended", appended.map(patternOf));
  if (changed !== undefined) {
    // The last one counts.
    const entries = new Map(changed.map(([key, image]) => [patternOf(key), patternOf(image)]));
    return change("changed", [...entries].map(tuple));
  }
  const [more, less] = [added.map(patternOf), removed.map(patternOf)];
  const parts = [...new Set([...more, ...less])].map((item) => {
    const difference = count(more, item) - count(less, item);
    return tuple([item, truth(more.includes(item)), print(int(difference))]);
  });
  return change("items", parts);
};

const count = (all: readonly string[], item: string): number => all.filter((one) => one === item).length;
