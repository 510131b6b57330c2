import { isChange, isWhole, type ItfValue, type LoggedValue } from "../../../traces/itf.ts";
import type { TraceHeader } from "../../../traces/schema.ts";
import { canHold } from "../../spec/comparable.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { valueText, type ModelValueNames } from "../../spec/moduleText.ts";
import { fromItf, partsOf, readingsOf, set, type TlaValue } from "../../spec/value.ts";
import { changeIn, loggedEntries } from "./demandedValue.ts";
import { endlessChoices } from "./endlessChoices.ts";
import { allOf, carefulPattern, changePattern, isExact, pattern } from "./patterns.ts";
import { argumentPlace, type Risks } from "./typeClashes.ts";

export type LoggedValues = ReturnType<typeof createLoggedValues>;

/** Writes what events say about values, as text of the data module. */
export const createLoggedValues = (
  spec: LoadedSpec,
  names: ModelValueNames,
  { isRisky }: Risks,
  constants: TraceHeader["constants"] = {},
) => {
  const { modelValues, order } = spec;
  const ranks = new Map(order.map((name, rank) => [name, rank]));
  // The characters of which a spec can have sequences: it has them as names or strings, or makes them of numbers.
  const known = [...order, ...JSON.stringify(constants).split('"'), ...DIGITS];
  const letters = order.includes("SubSeq") ? null : new Set(known);
  // Such a variable must get its value before the action.
  const isChosen = endlessChoices(spec);
  const print = (value: TlaValue): string => valueText(value, names);
  const read = (value: ItfValue): TlaValue => fromItf(value, modelValues);
  const whole = (value: TlaValue, careful: boolean): string =>
    careful || !canHold(value, ranks) ? carefulPattern(value, print) : pattern("exact", print(value));
  /** All of these must fit. */
  const patternsOf = (logged: ItfValue, careful: boolean): readonly string[] => {
    if (isWhole(logged)) return [whole(read(logged), careful)];
    const change = changeIn(logged);
    if (change !== null)
      return [changePattern(change, careful, (value) => whole(read(value), careful), print)];
    if (typeof logged === "object" && "#size" in logged)
      return [pattern("size", String(Number(logged["#size"])))];
    const { entries, all } = loggedEntries(logged, read);
    const patterns = entries.map(([key, image]) => {
      const kind = isChange(image) ? "changedEntry" : "entry";
      return pattern(kind, whole(key, careful), allOf(patternsOf(image, careful)));
    });
    const keys = set(entries.map(([key]) => key));
    const parts = all ? [...patterns, pattern("domain", whole(keys, careful))] : patterns;
    // A function in the log may not be one in the spec, where it has no domain.
    return careful ? [pattern("anyFunction", allOf(parts))] : parts;
  };
  const withValues = (text: string, logged: ItfValue): string => {
    const readings = readingsOf(read(logged));
    const values = canHold({ kind: "set", elements: readings }, ranks) ? readings : [];
    return `<<${text}, {${values.map(print).join(", ")}}>>`;
  };
  return {
    print,
    /** For Conf_Fits: empty if the event gives no value. `isPutIn`: also for Conf_Values. */
    argument: (action: string, parameter: string, logged: ItfValue | undefined, isPutIn: boolean): string => {
      if (logged === undefined) return "<<>>";
      const careful = isRisky(argumentPlace(action, parameter), logged);
      // Parameters with the same name have values of all types, and the text of a scalar is cheap.
      const text = allOf(patternsOf(logged, careful || typeof logged !== "object"));
      // An exact pattern contains the value.
      return isPutIn && isWhole(logged) && !isExact(text) ? withValues(text, logged) : `<<${text}>>`;
    },
    /** For Conf_Values and Conf_Fits, of whatever type the spec has there. */
    anyValue: (logged: LoggedValue | undefined): string =>
      logged === undefined || !isWhole(logged) ? "<<>>" : withValues(whole(read(logged), true), logged),
    /** The whole value if TLC can take it as it is; otherwise patterns. */
    variable: (name: string, logged: LoggedValue): string | readonly string[] => {
      const careful = isRisky(name, logged);
      if (careful || !isWhole(logged)) return patternsOf(logged, careful);
      const value = read(logged);
      return canHold(value, ranks) && (isChosen(name) || !isSpelled(value, letters))
        ? print(value)
        : [whole(value, false)];
    },
  };
};

const DIGITS = Array.from({ length: 10 }, (_, digit) => String(digit));

/** What a list of names (tla/nameOrder.ts) does not contain. */
const UNLISTED = /[^ !#-[\]-~]/u;

/**
 * Whether TLC may take a part of a value for something else that the spec has: a string for the sequence of its
 * characters. A variable must not get such a value before the action is taken, which could then not tell them apart.
 * `letters` is null if the spec can have all characters.
 */
const isSpelled = (value: TlaValue, letters: ReadonlySet<string> | null): boolean => {
  if (value.kind === "string")
    return (
      letters === null ||
      Array.from(value.value).every((letter) => letters.has(letter) || UNLISTED.test(letter))
    );
  const isLetter = (part: TlaValue): boolean =>
    value.kind === "seq" && part.kind === "string" && part.value.length === 1;
  return partsOf(value).some((part) => isLetter(part) || isSpelled(part, letters));
};
