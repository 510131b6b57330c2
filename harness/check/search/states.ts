import { orNull } from "../../files.ts";
import { decodeStrings } from "../../spec/moduleText.ts";
import type { TlaValue } from "../../spec/value.ts";
import { parseTlaValue } from "../../spec/valueParser.ts";

/** The values of the variables, followed by those of the monitors of temporal properties. */
export type State = readonly TlaValue[];

/** Reads a value that the search has printed. Returns null if it has a set that is too large to list, such as `1..1000000`. */
export const readValue = (text: string): TlaValue | null => orNull(() => decodeStrings(parseTlaValue(text)));

/** Returns null unless all states can be read. */
export const readStates = (texts: readonly string[]): readonly State[] | null => {
  const states = texts.map(readValue).flatMap((value) => (value?.kind === "seq" ? [value.elements] : []));
  return states.length === texts.length ? states : null;
};

/** The longest text of states from which an explanation starts. SANY has to parse it. */
const MOST_TEXT = 200_000;

/** As many of the states as a generated module can hold. Returns null if there are none. */
export const readSomeStates = (texts: readonly string[]): readonly State[] | null => {
  let length = 0;
  const some = texts.filter((text) => (length += text.length) <= MOST_TEXT);
  return some.length === 0 ? null : readStates(some);
};
