import {
  containsChange,
  excludedValues,
  isCompleteValue,
  type ItfValue,
} from "../../../traces/format/itf.ts";
import { isSet } from "../../../traces/format/jsonValue.ts";
import { isRepresentable } from "../../spec/values/comparable.ts";
import {
  entriesOf,
  fromItf,
  model,
  string,
  type ModelValues,
  type TlaValue,
} from "../../spec/values/value.ts";
import { asChange, loggedEntries, type Change } from "./requiredValue.ts";
import { tlaBoolean, tuple } from "./tlaText.ts";

// A pattern describes a logged value as a TLA+ tuple of its kind and operands. Patterns.java matches the values of
// the spec against patterns, and a value of another type simply does not match.

/** The kinds, numbered as in Patterns.java. Those from 7 on also depend on the value before the step. */
const KIND = {
  /** The elements of a set, of which some are partial. They are listed as in `addedAndRemoved`. */
  partialSet: 0,
  value: 1,
  /** A text that may be either a model value or a string: the string, and then the model value. */
  name: 2,
  /** The patterns of the elements of a set that TLC cannot represent. */
  set: 3,
  /** Pairs of the patterns of a key and its image, and whether the function has no other keys. */
  entries: 4,
  size: 5,
  noneOf: 6,
  entriesWithChange: 7,
  appended: 8,
  changed: 9,
  /** Two lists of elements. Each has a pattern, and whether it is complete. */
  addedAndRemoved: 10,
} as const;

const pattern = (kind: keyof typeof KIND, ...operands: readonly (number | string)[]): string =>
  tuple([KIND[kind], ...operands]);

/** Returns whether a pattern has the form `<<1, value>>`. */
export const containsValue = (text: string): boolean => text.startsWith(`<<${KIND.value}, `);

/** Converts logged values to the TLA+ text of patterns. */
export class PatternEncoder {
  readonly #modelValues: ModelValues;
  readonly #ranks: ReadonlyMap<string, number>;
  readonly #print: (value: TlaValue) => string;

  /** `order` is TLC's order of the spec's names and strings. */
  constructor(modelValues: ModelValues, order: readonly string[], print: (value: TlaValue) => string) {
    this.#modelValues = modelValues;
    this.#ranks = new Map(order.map((name, rank) => [name, rank]));
    this.#print = print;
  }

  readonly decode = (value: ItfValue): TlaValue => fromItf(value, this.#modelValues);

  readonly isRepresentable = (value: TlaValue): boolean => isRepresentable(value, this.#ranks);

  readonly ofValue = (value: TlaValue): string => {
    if (this.isRepresentable(value)) return pattern("value", this.#print(value));
    if (value.kind === "model")
      return pattern("name", this.#print(string(value.name)), this.#print(model(value.name)));
    if (value.kind === "set") return pattern("set", tuple(value.elements.map(this.ofValue)));
    const entries = entriesOf(value).map((entry) => tuple(entry.map(this.ofValue)));
    return pattern("entries", tuple(entries), tlaBoolean(true));
  };

  readonly ofLogged = (logged: ItfValue): string => {
    if (isCompleteValue(logged)) return this.ofValue(this.decode(logged));
    const change = asChange(logged);
    if (change !== null) return this.#ofChange(change);
    const excluded = excludedValues(logged);
    if (excluded !== undefined) return pattern("noneOf", tuple(excluded.map(this.ofLogged)));
    if (typeof logged === "object" && "#size" in logged) return pattern("size", Number(logged["#size"]));
    if (typeof logged === "object" && isSet(logged))
      return pattern("partialSet", this.#elements(logged["#set"]));
    const { entries, isComplete } = loggedEntries(logged, this.decode);
    return pattern(
      containsChange(logged) ? "entriesWithChange" : "entries",
      tuple(entries.map(([key, image]) => tuple([this.ofValue(key), this.ofLogged(image)]))),
      tlaBoolean(isComplete),
    );
  };

  #ofChange(change: Change): string {
    const { "#appended": appended, "#changed": changed } = change;
    if (appended !== undefined) return pattern("appended", tuple(appended.map(this.ofLogged)));
    if (changed !== undefined) {
      // If a key is repeated, the last entry wins.
      const entries = new Map(changed.map(([key, image]) => [this.ofLogged(key), this.ofLogged(image)]));
      return pattern("changed", tuple([...entries].map(tuple)));
    }
    return pattern("addedAndRemoved", this.#elements(change["#added"]), this.#elements(change["#removed"]));
  }

  #elements(items: readonly ItfValue[] = []): string {
    return tuple(items.map((item) => tuple([this.ofLogged(item), tlaBoolean(isCompleteValue(item))])));
  }
}
