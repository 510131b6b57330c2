import { isCompleteValue, type ItfValue, type LoggedValue } from "../../../traces/format/itf.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { valueText, type ModelValueNames } from "../../spec/moduleText.ts";
import { childValues, interpretationsOf, type TlaValue } from "../../spec/value.ts";
import { findInfiniteChoices } from "./analysis/infiniteChoices.ts";
import type { ComparisonPolicy } from "./analysis/typeClashes.ts";
import { PatternEncoder } from "./patterns.ts";
import { tlaSet, tuple } from "./tlaText.ts";

export type ValueEncoder = ReturnType<typeof createValueEncoder>;

/** Creates an encoder that converts logged values to TLA+ text. */
export const createValueEncoder = (
  spec: LoadedSpec,
  names: Pick<ModelValueNames, "style">,
  { needsSafeComparison }: ComparisonPolicy,
  constants: TraceHeader["constants"] = {},
) => {
  const { order } = spec;
  // Collect the characters that can occur in the spec's sequences. They occur in the spec as names or
  // strings, or are derived from numbers.
  const knownStrings = [...order, ...JSON.stringify(constants).split('"'), ...DIGITS];
  const possibleCharacters = order.includes("SubSeq") ? null : new Set(knownStrings);
  // A variable that is chosen from an infinite set must be assigned before the action is evaluated.
  const hasInfiniteChoice = findInfiniteChoices(spec);
  const print = (value: TlaValue): string => valueText(value, names);
  const { decode, isRepresentable, ofLogged, ofValue } = new PatternEncoder(spec.modelValues, order, print);
  return {
    print,
    pattern: ofValue,
    /**
     * Encodes a value for Conf_Matches and Conf_Values, as an empty tuple if it is not logged. If the pattern does
     * not contain a complete value, the set of its interpretations follows.
     */
    argument: (logged: ItfValue | undefined): string => {
      if (logged === undefined) return "<<>>";
      if (!isCompleteValue(logged)) return tuple([ofLogged(logged)]);
      const value = decode(logged);
      if (isRepresentable(value)) return tuple([ofValue(value)]);
      const elements = interpretationsOf(value);
      return tuple([
        ofValue(value),
        tlaSet(isRepresentable({ kind: "set", elements }) ? elements.map(print) : []),
      ]);
    },
    /** Encodes a variable as a complete value if TLC can assign it directly, and otherwise as patterns. */
    variable: (name: string, logged: LoggedValue): string | readonly string[] => {
      if (needsSafeComparison(name, logged) || !isCompleteValue(logged)) return [ofLogged(logged)];
      const value = decode(logged);
      return isRepresentable(value) &&
        (hasInfiniteChoice(name) || !hasStringAmbiguity(value, possibleCharacters))
        ? print(value)
        : [ofValue(value)];
    },
  };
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
