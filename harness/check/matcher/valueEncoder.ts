import { isCompleteValue, type ItfValue, type LoggedValue } from "../../../traces/format/itf.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { LOGGED_VALUES } from "../../evaluator/values.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { valueText } from "../../spec/generate/moduleText.ts";
import { childValues, interpretationsOf, type ModelValues, type TlaValue } from "../../spec/values/value.ts";
import { findInfiniteChoices } from "./analysis/infiniteChoices.ts";
import { modelValuesAt, type Place } from "./modelValuesAt.ts";
import { containsValue, PatternEncoder } from "./patterns.ts";
import { tlaSet, tuple } from "./tlaText.ts";

const infiniteChoicesOf = memoizeByIdentity(findInfiniteChoices);

/** Converts logged values to TLA+ text for a request. */
export class ValueEncoder {
  /** Whether a variable is chosen from an infinite set, so that it must be assigned before the action. */
  readonly hasInfiniteChoice: (variable: string) => boolean;

  readonly #patterns: PatternEncoder;
  readonly #patternsAt: (place: Place, logged: LoggedValue) => PatternEncoder;
  /** The characters that can occur in the spec's sequences, or null if any can. */
  readonly #possibleCharacters: ReadonlySet<string> | null;

  constructor(spec: DeclaredSpec, constants: TraceHeader["constants"] = {}) {
    const { order, modelValues } = spec;
    this.hasInfiniteChoice = infiniteChoicesOf(spec);
    const patternsFor = memoizeByIdentity(
      (names: ModelValues) => new PatternEncoder(names, order, this.print),
    );
    this.#patterns = patternsFor(modelValues);
    this.#patternsAt = (place, logged) => patternsFor(modelValuesAt(place, logged, spec));
    // The characters occur in the spec as names or strings, or are derived from numbers.
    const knownStrings = [...order, ...JSON.stringify(constants).split('"'), ...DIGITS];
    this.#possibleCharacters = order.includes("SubSeq") ? null : new Set(knownStrings);
  }

  readonly print = (value: TlaValue): string => valueText(value, LOGGED_VALUES);

  readonly pattern = (value: TlaValue): string => this.#patterns.ofValue(value);

  /**
   * Encodes a value for Conf_Matches and Conf_Values, as an empty tuple if it is not logged. If the pattern does
   * not contain a complete value, the set of its interpretations follows.
   */
  argument(place: Place, logged: ItfValue | undefined): string {
    if (logged === undefined) return "<<>>";
    const { decode, isRepresentable, ofLogged, ofValue } = this.#patternsAt(place, logged);
    if (!isCompleteValue(logged)) return tuple([ofLogged(logged)]);
    const value = decode(logged);
    const pattern = ofValue(value);
    if (containsValue(pattern)) return tuple([pattern]);
    const elements = interpretationsOf(value);
    return tuple([
      pattern,
      tlaSet(isRepresentable({ kind: "set", elements }) ? elements.map(this.print) : []),
    ]);
  }

  /** Encodes the picks of an event as a tuple of patterns. */
  picks(picks: readonly ItfValue[] = []): string {
    return tuple([...new Set(picks.map(this.#patterns.ofLogged))].filter(containsValue));
  }

  /** Returns the pattern for a variable, and whether the value in that pattern may be assigned before the action. */
  variable(name: string, logged: LoggedValue): { readonly pattern: string; readonly isAssignable: boolean } {
    const { decode, ofLogged, ofValue } = this.#patternsAt({ name }, logged);
    if (!isCompleteValue(logged)) return { pattern: ofLogged(logged), isAssignable: false };
    const value = decode(logged);
    const pattern = ofValue(value);
    const isAssignable =
      containsValue(pattern) &&
      (this.hasInfiniteChoice(name) || !hasStringAmbiguity(value, this.#possibleCharacters));
    return { pattern, isAssignable };
  }
}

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
