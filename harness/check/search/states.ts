import { tryOrNull } from "../../files.ts";
import { decodeStrings } from "../../spec/moduleText.ts";
import { childValues, model, withChildValues, type TlaValue } from "../../spec/value.ts";
import { parseTlaValue } from "../../spec/valueParser.ts";

/** The values of the variables, followed by the states of the monitors for temporal properties. */
export type State = readonly TlaValue[];

/**
 * Parses a value printed by the search. Returns null if it contains a set that is too large to enumerate,
 * such as `1..1000000`.
 */
export const parseSearchValue = (text: string): TlaValue | null =>
  tryOrNull(() => decodeStrings(parseTlaValue(text)));

/** Parses states printed by the search. Returns null if any of them cannot be parsed. */
export const parseStates = (texts: readonly string[]): readonly State[] | null => {
  const states = texts
    .map(parseSearchValue)
    .flatMap((value) => (value?.kind === "seq" ? [value.elements] : []));
  return states.length === texts.length ? states : null;
};

const INTERVAL_MARK = "Conf_Interval ";

/** Parses a state, in which an interval that is too large to list becomes a model value, as in `containsUnlistedSet`. */
export const parseStateWithIntervals = (text: string): State | undefined => {
  const state = parseStates([text])?.[0];
  if (state !== undefined) return state;
  const marked = text.replaceAll(
    /"(?:[^"\\]|\\.)*"|(-?\d+)\.\.(-?\d+)/gu,
    (match, low?: string, high?: string) =>
      Number(high) - Number(low) >= 100_000 ? `"${INTERVAL_MARK}${match}"` : match,
  );
  const restore = (value: TlaValue): TlaValue =>
    value.kind === "string" && value.value.startsWith(INTERVAL_MARK)
      ? model(value.value.slice(INTERVAL_MARK.length))
      : withChildValues(value, childValues(value).map(restore));
  return parseStates([marked])?.[0]?.map(restore);
};

/**
 * The maximum total length of the states from which corrections are tried.
 */
const MAX_STATE_CHARACTERS = 200_000;

/** Parses as many of the states as the limit allows. Returns null if there are none. */
export const parseStatesWithinLimit = (texts: readonly string[]): readonly State[] | null => {
  let length = 0;
  const prefix = texts.filter((text) => (length += text.length) <= MAX_STATE_CHARACTERS);
  return prefix.length === 0 ? null : parseStates(prefix);
};
