import { isTimeField, withExactTimes, type ExactTimes } from "../ordering/exactTimes.ts";
import { parseExactJson, RawNumeral, toItfNumber } from "./exactJson.ts";
import { isObject } from "./jsonValue.ts";

const VALUE_FIELDS: ReadonlySet<string> = new Set([
  "args",
  "state",
  "before",
  "where",
  "silent",
  "constants",
]);

/**
 * Parses a line of a trace, wherever it is read. A large integer in a value becomes a `#bigint`, and an event remembers
 * its exact times. Throws on invalid JSON, and an `InexactFraction` for a value that cannot be kept.
 */
export const parseTraceLine = (text: string, mayBeRounded?: boolean): unknown =>
  parseLineWithNumerals(text, mayBeRounded).value;

/** Like `parseTraceLine`. `addedKeys` is the number of `#bigint` keys that are not in the text. */
export const parseLineWithNumerals = (
  text: string,
  mayBeRounded?: boolean,
): { readonly value: unknown; readonly addedKeys: number } => {
  const numerals: RawNumeral[] = [];
  const line = parseExactJson(
    text,
    (numeral) => (numerals[numerals.length] = new RawNumeral(numeral)),
    mayBeRounded,
  );
  if (numerals.length === 0) return { value: line, addedKeys: 0 };
  if (!isObject(line) || line instanceof RawNumeral)
    return { value: readNumerals(line, Number), addedKeys: 0 };
  let addedKeys = 0;
  const readValue = (numeral: string): unknown => {
    const number = toItfNumber(numeral);
    if (typeof number === "object") addedKeys += 1;
    return number;
  };
  const times: ExactTimes = {};
  const fields = Object.entries(line).map(([name, field]) => {
    if (isTimeField(name) && field instanceof RawNumeral && field.text !== String(Number(field.text)))
      times[name] = field.text;
    return [name, readNumerals(field, VALUE_FIELDS.has(name) ? readValue : Number)] as const;
  });
  return { value: withExactTimes(Object.fromEntries(fields), times), addedKeys };
};

const readNumerals = (part: unknown, read: (numeral: string) => unknown): unknown => {
  if (part instanceof RawNumeral) return read(part.text);
  if (Array.isArray(part)) return part.map((item) => readNumerals(item, read));
  return isObject(part)
    ? Object.fromEntries(Object.entries(part).map(([name, field]) => [name, readNumerals(field, read)]))
    : part;
};
