import { bigInts, parseExactJson, stringifyExactJson } from "../../../format/exactJson.ts";
import { findJsonError } from "../../../format/jsonValue.ts";
import { parseJson } from "../../../format/parseJson.ts";
import { isBigIntError, throwUnwatched, watchBigIntErrors } from "./bigIntErrors.ts";
import { hasFields, hasOnlyUndefinedValues } from "../eventFields.ts";
import { TIME_FIELDS } from "../../../ordering/exactTimes.ts";
import { snapshotRecords, type Rounding } from "../snapshot.ts";

export interface Call {
  readonly value?: unknown;
  /** What the function threw, or the reason why its result is refused. */
  readonly failure?: { readonly error: unknown } | undefined;
  /** Whether it may have used a bigint as a number: it raised that error, caught or not, or returned NaN as a time. */
  readonly hasMixedTypes: boolean;
}

export const resultOf = ({ value, failure }: Call): unknown => {
  if (failure !== undefined) throw failure.error;
  return value;
};

const BIGINT_HINT =
  ". An integer that a number cannot hold arrives as a bigint: return it as it is, compute with BigInt(x), or convert a time with Number(ts) / 1e6";

export const refuse = (reason: string): Call => ({
  // The stack has no frame of the config file.
  failure: { error: Object.assign(new Error(reason + BIGINT_HINT), { stack: "" }) },
  hasMixedTypes: true,
});

const { stringify } = JSON;

const exactStringify = (value: unknown, replacer?: unknown, space?: string | number): string =>
  Array.isArray(replacer)
    ? stringify(value, replacer, space)
    : stringifyExactJson(
        value,
        typeof replacer === "function" ? (replacer as () => unknown) : undefined,
        space,
      );

/** The probes of a call parse the same text. */
let latest: { readonly text: string; readonly value: unknown } | undefined;

const parseEmbedded = (text: string, rounding: Rounding | undefined): unknown => {
  // Many converters try to parse every line. With a debugger, each failure of V8's parser takes milliseconds.
  if (
    bigInts.areParsed &&
    !(text.startsWith('{"') && text.trimEnd().endsWith("}")) &&
    findJsonError(text) !== undefined
  )
    throwUnwatched(new SyntaxError(`${stringify(text.slice(0, 30))} is not valid JSON`));
  if (rounding === undefined) return parseExactJson(text);
  // The function does not see the bigints that are rounded.
  const { onParsed } = bigInts;
  bigInts.onParsed = undefined;
  try {
    if (latest?.text !== text) latest = { text, value: parseExactJson(text) };
  } finally {
    bigInts.onParsed = onParsed;
  }
  return snapshotRecords(latest.value, rounding);
};

/** The roundings whose copy of the function has received a bigint. Other copies need no debugger. */
const withBigInts = new WeakSet<Rounding>();

/**
 * Calls a function of the config file with records that may contain bigints. While it runs, `JSON.parse` keeps the
 * digits of JSON that is embedded in a record, and `JSON.stringify` accepts bigints.
 */
export const callExactly = (
  callback: (input: unknown) => unknown,
  input: unknown,
  rounding?: Rounding,
): Call => {
  let watch = undefined as { readonly errorsBefore: number | undefined } | undefined;
  const onBigInt = (): void => {
    watch ??= { errorsBefore: watchBigIntErrors() };
    if (rounding !== undefined) withBigInts.add(rounding);
  };
  const round: Rounding | undefined =
    rounding &&
    ((name, value, record) => {
      const rounded = rounding(name, value, record);
      if (typeof rounded === "bigint") onBigInt();
      return rounded;
    });
  // The function may have kept a bigint from any earlier record, or may parse one itself.
  if (rounding === undefined ? bigInts.areParsed : withBigInts.has(rounding)) onBigInt();
  bigInts.onParsed = onBigInt;
  // It may have been repaired since this module was loaded.
  const { parse } = JSON;
  JSON.parse = (text: unknown, reviver): unknown =>
    typeof reviver === "function" ? parseJson(String(text), reviver) : parseEmbedded(String(text), round);
  JSON.stringify = exactStringify;
  let value: unknown;
  let failure: Call["failure"];
  try {
    value = callback(round === undefined ? input : snapshotRecords(input, round));
  } catch (error) {
    failure = { error };
  }
  JSON.parse = parse;
  JSON.stringify = stringify;
  bigInts.onParsed = undefined;
  if (isBigIntError(failure?.error)) {
    failure.error.message += BIGINT_HINT;
    return { failure, hasMixedTypes: true };
  }
  if (watch !== undefined && watch.errorsBefore === undefined)
    return refuse("large integers need Node's inspector, which is not available");
  if (watch !== undefined && watch.errorsBefore !== watchBigIntErrors())
    return refuse("it used a bigint as a number, and caught the error");
  return { value, failure, hasMixedTypes: watch !== undefined && hasInvalidTime(value) };
};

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
