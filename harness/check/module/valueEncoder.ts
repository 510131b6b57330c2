import {
  containsChange,
  excludedValues,
  isCompleteValue,
  type ItfValue,
  type LoggedValue,
} from "../../../traces/format/itf.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { isRepresentable } from "../../spec/comparable.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { valueText, type ModelValueNames } from "../../spec/moduleText.ts";
import { fromItf, childValues, interpretationsOf, set, type TlaValue } from "../../spec/value.ts";
import { asChange, loggedEntries } from "./requiredValue.ts";
import { findInfiniteChoices } from "./analysis/infiniteChoices.ts";
import { allOf, typeSafePattern, changePattern, isExact, pattern } from "./patterns.ts";
import { tuple } from "./tlaText.ts";
import { argumentLocation, type ComparisonPolicy } from "./analysis/typeClashes.ts";

export type ValueEncoder = ReturnType<typeof createValueEncoder>;

/** Creates an encoder that converts logged values to TLA+ text for the data module. */
export const createValueEncoder = (
  spec: LoadedSpec,
  names: Pick<ModelValueNames, "style">,
  { needsSafeComparison }: ComparisonPolicy,
  constants: TraceHeader["constants"] = {},
) => {
  const { order } = spec;
  const ranks = new Map(order.map((name, rank) => [name, rank]));
  // Collect the characters that can occur in the spec's sequences. They occur in the spec as names or
  // strings, or are derived from numbers.
  const knownStrings = [...order, ...JSON.stringify(constants).split('"'), ...DIGITS];
  const possibleCharacters = order.includes("SubSeq") ? null : new Set(knownStrings);
  // A variable that is chosen from an infinite set must be assigned before the action is evaluated.
  const hasInfiniteChoice = findInfiniteChoices(spec);
  const { print, decode, completePattern, patternsOf } = createPatternEncoder(spec, names, ranks);
  const withValues = (text: string, logged: ItfValue): string => {
    const interpretations = interpretationsOf(decode(logged));
    const values = isRepresentable({ kind: "set", elements: interpretations }, ranks) ? interpretations : [];
    return `<<${text}, {${values.map(print).join(", ")}}>>`;
  };
  return {
    print,
    /**
     * Encodes an argument for Conf_Matches, or an empty tuple if it is not logged. With `replacesDomain`, the
     * result also works with Conf_Values.
     */
    argument: (
      action: string,
      parameter: string,
      logged: ItfValue | undefined,
      replacesDomain: boolean,
    ): string => {
      if (logged === undefined) return "<<>>";
      const isTypeSafe = needsSafeComparison(argumentLocation(action, parameter), logged);
      // Parameters with the same name can have values of any type, and a type-safe comparison of a scalar is
      // cheap.
      const text = allOf(patternsOf(logged, isTypeSafe || typeof logged !== "object"));
      // An exact pattern already contains the value.
      return replacesDomain && isCompleteValue(logged) && !isExact(text)
        ? withValues(text, logged)
        : `<<${text}>>`;
    },
    /** Encodes a value for Conf_Values and Conf_Matches, regardless of its type in the spec. */
    anyValue: (logged: LoggedValue | undefined): string =>
      logged === undefined || !isCompleteValue(logged)
        ? "<<>>"
        : withValues(completePattern(decode(logged), true), logged),
    /** Encodes a variable as a complete value if TLC can assign it directly, and otherwise as patterns. */
    variable: (name: string, logged: LoggedValue): string | readonly string[] => {
      const isTypeSafe = needsSafeComparison(name, logged);
      if (isTypeSafe || !isCompleteValue(logged)) return patternsOf(logged, isTypeSafe);
      const value = decode(logged);
      return isRepresentable(value, ranks) &&
        (hasInfiniteChoice(name) || !hasStringAmbiguity(value, possibleCharacters))
        ? print(value)
        : [completePattern(value, false)];
    },
  };
};

/** Creates the functions that convert logged values to patterns. `ranks` is TLC's order of names and strings. */
const createPatternEncoder = (
  { modelValues }: LoadedSpec,
  names: Pick<ModelValueNames, "style">,
  ranks: ReadonlyMap<string, number>,
) => {
  const print = (value: TlaValue): string => valueText(value, names);
  const decode = (value: ItfValue): TlaValue => fromItf(value, modelValues);
  const completePattern = (value: TlaValue, isTypeSafe: boolean): string =>
    isTypeSafe || !isRepresentable(value, ranks)
      ? typeSafePattern(value, print)
      : pattern("exact", print(value));
  /** Returns the patterns for a logged value. The spec's value must match all of them. */
  const patternsOf = (logged: ItfValue, isTypeSafe: boolean): readonly string[] => {
    if (isCompleteValue(logged)) return [completePattern(decode(logged), isTypeSafe)];
    const change = asChange(logged);
    if (change !== null)
      return [changePattern(change, isTypeSafe, (value) => allOf(patternsOf(value, isTypeSafe)), print)];
    const excluded = excludedValues(logged);
    if (excluded !== undefined)
      return [pattern("noneOf", tuple(excluded.map((value) => completePattern(decode(value), true))))];
    if (typeof logged === "object" && "#size" in logged)
      return [pattern("size", String(Number(logged["#size"])))];
    const { entries, isComplete } = loggedEntries(logged, decode);
    const patterns = entries.map(([key, image]) => {
      const kind = containsChange(image) ? "changedEntry" : "entry";
      return pattern(kind, completePattern(key, isTypeSafe), allOf(patternsOf(image, isTypeSafe)));
    });
    const keys = set(entries.map(([key]) => key));
    const parts = isComplete ? [...patterns, pattern("domain", completePattern(keys, isTypeSafe))] : patterns;
    // A logged function may not be a function in the spec, in which case it has no domain.
    return isTypeSafe ? [pattern("anyFunction", allOf(parts))] : parts;
  };
  return { print, decode, completePattern, patternsOf };
};

const DIGITS = Array.from({ length: 10 }, (_, digit) => String(digit));

/** Matches the characters that the spec's list of names (see `nameOrder`) never contains. */
const UNLISTED_CHARACTER = /[^ !#-[\]-~]/u;

/**
 * Returns whether TLC might equate a string in the value with a sequence of characters in the spec, or the
 * reverse. Such a value must not be assigned to a variable before the action is evaluated, because the action
 * could then not distinguish the two. `possibleCharacters` is null if the spec can produce any character.
 */
const hasStringAmbiguity = (value: TlaValue, possibleCharacters: ReadonlySet<string> | null): boolean => {
  if (value.kind === "string")
    return (
      possibleCharacters === null ||
      Array.from(value.value).every(
        (character) => possibleCharacters.has(character) || UNLISTED_CHARACTER.test(character),
      )
    );
  const isCharacter = (part: TlaValue): boolean =>
    value.kind === "seq" && part.kind === "string" && part.value.length === 1;
  return childValues(value).some((part) => isCharacter(part) || hasStringAmbiguity(part, possibleCharacters));
};
