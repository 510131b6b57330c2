import { hasParsedBigInt, parseExactJson, stringifyExactJson } from "../format/exactJson.ts";
import { countBigIntErrors, isBigIntError } from "./bigIntErrors.ts";
import { hasFields, hasOnlyUndefinedValues } from "./eventFields.ts";
import { TIME_FIELDS } from "../ordering/exactTimes.ts";

/** Returns what a function of the config file receives for a bigint in the field with this name. */
export type Rounding = (name: string, value: bigint) => bigint | number;

export interface Call {
  /** Returns what the function has returned, or throws what it has thrown. */
  readonly result: () => unknown;
  /** Whether it used a bigint as a number, and threw, caught the error and returned no event, or returned NaN as a time. */
  readonly hasMixedTypes: boolean;
}

const { parse, stringify } = JSON;

const exactStringify = (value: unknown, replacer?: unknown, space?: string | number): string =>
  Array.isArray(replacer)
    ? stringify(value, replacer, space)
    : stringifyExactJson(
        value,
        typeof replacer === "function" ? (replacer as () => unknown) : undefined,
        space,
      );

/**
 * Calls a function of the config file with records that may contain bigints. While it runs, `JSON.parse` keeps the
 * digits of JSON that is embedded in a record, and `JSON.stringify` accepts bigints.
 */
export const callExactly = <Input>(
  callback: (input: Input) => unknown,
  input: Input,
  rounding: Rounding | undefined,
): Call => {
  let errorsBefore: number | undefined;
  const prepare = <Value>(value: Value): Value => {
    if (hasParsedBigInt()) errorsBefore ??= countBigIntErrors();
    return rounding === undefined ? value : roundFields(value, rounding);
  };
  JSON.parse = (text: unknown, reviver): unknown =>
    typeof reviver === "function" ? parse(String(text), reviver) : prepare(parseExactJson(String(text)));
  JSON.stringify = exactStringify;
  try {
    const value = callback(prepare(input));
    const hasMixedTypes =
      errorsBefore !== undefined &&
      ((countBigIntErrors() > errorsBefore && !hasEvent(value)) || hasInvalidTime(value));
    return { result: () => value, hasMixedTypes };
  } catch (error) {
    const hasMixedTypes = isBigIntError(error);
    if (hasMixedTypes) error.message += BIGINT_HINT;
    const result = (): never => {
      throw error;
    };
    return { result, hasMixedTypes };
  } finally {
    JSON.parse = parse;
    JSON.stringify = stringify;
  }
};

export const hasEvent = (returned: unknown): boolean =>
  [returned].flat().some((event) => hasFields(event) && event["lost"] === undefined);

/** A function that accepts a number or a text takes a bigint for a text, and returns NaN. */
const hasInvalidTime = (returned: unknown): boolean =>
  Array.isArray(returned)
    ? returned.some(hasInvalidTime)
    : hasFields(returned) &&
      TIME_FIELDS.some(
        (name) => name in returned && Number.isNaN(Object.getOwnPropertyDescriptor(returned, name)?.value),
      ) &&
      returned["action"] !== undefined &&
      !hasOnlyUndefinedValues(returned);

const BIGINT_HINT =
  ". An integer that a number cannot hold arrives as a bigint: return it as it is, compute with BigInt(x), or convert a time with Number(x) / 1e6";

/** Replaces the bigints in a value, in place. Getters guard duplicate keys and are not called. */
export const roundFields = <Value>(root: Value, rounding: Rounding): Value => {
  const containers = new Set<unknown>([root]);
  for (const container of containers) {
    if (!hasFields(container) && !Array.isArray(container)) continue;
    for (const name of Object.keys(container)) {
      const value: unknown = Object.getOwnPropertyDescriptor(container, name)?.value;
      if (typeof value === "bigint") Reflect.set(container, name, rounding(name, value));
      else if (typeof value === "object") containers.add(value);
    }
  }
  return root;
};
