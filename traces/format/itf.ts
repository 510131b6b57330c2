/** The values of `format` and `version` that this build reads and writes. */
export const TRACE_FORMAT = "tla-trace";
export const TRACE_VERSION = 1;

/** The range of signed 32-bit integers, which have fast paths. */
export const MIN_INTEGER: number = -(2 ** 31);
export const MAX_INTEGER: number = 2 ** 31 - 1;

/** Returns whether a number is an integer that fits in 32 bits. */
export const isInt32 = (value: number): boolean =>
  Number.isInteger(value) && value >= MIN_INTEGER && value <= MAX_INTEGER;

/**
 * Returns whether a number is an integer that prints with all its digits. Beyond 2^53, most numbers do not, and are
 * the result of rounding.
 */
export const isExactInteger = (value: number): boolean =>
  Number.isSafeInteger(value) || (Number.isInteger(value) && String(value) === String(BigInt(value)));

/** The maximum length of a `#bigint`. Every such number has at most 65,536 bits, which is the limit of the evaluator. */
export const MAX_DIGITS = 19_728;

/** Matches the content of a `#bigint`: a decimal integer without leading zeros. */
export const DECIMAL: RegExp = /^(0|-?[1-9][0-9]*)$/u;

/**
 * A TLA+ value in ITF (Informal Trace Format), the JSON encoding used by Apalache and Quint. A string may
 * also denote a model value, an array is a sequence, `#map` is a function, and an object without a `#` key is
 * a record.
 */
export type ItfValue =
  | number
  | string
  | boolean
  | readonly ItfValue[]
  | { readonly "#bigint": string }
  | { readonly "#tup": readonly ItfValue[] }
  | { readonly "#set": readonly ItfValue[] }
  | { readonly "#map": readonly (readonly [ItfValue, ItfValue])[] }
  | ItfRecord;

export interface ItfRecord {
  readonly [field: string]: ItfValue;
}

/**
 * The logged form of a value: either the whole value, or a function's values at some points (`#at`). A
 * variable may also be logged as a change: `#added` to or `#removed` from a set or bag, `#appended` to a
 * sequence, or `#changed` entries of a function. These forms are typed as records here, and validateLine.ts checks
 * where they are allowed.
 */
export type LoggedValue = ItfValue | { readonly "#at": readonly (readonly [ItfValue, ItfValue])[] };

/** Returns whether a function is logged only at some points. */
export const isPartialFunction = (
  logged: LoggedValue,
): logged is { readonly "#at": readonly (readonly [ItfValue, ItfValue])[] } =>
  typeof logged === "object" && "#at" in logged;

/** Returns the values that `#noneOf` excludes, or undefined for any other form. */
export const excludedValues = (logged: LoggedValue): readonly ItfValue[] | undefined =>
  typeof logged === "object" && "#noneOf" in logged ? (logged["#noneOf"] as readonly ItfValue[]) : undefined;

/** Returns whether a value is complete, with no omitted parts or changes. */
export const isCompleteValue = (logged: LoggedValue): boolean => !hasKey(logged, PARTIAL_KEYS);

/** Returns whether a logged value is a change or contains one. */
export const containsChange = (logged: LoggedValue): boolean => hasKey(logged, CHANGE_KEYS);

/** The keys that denote a logged change. */
export const CHANGE_KEYS: ReadonlySet<string> = new Set(["#added", "#removed", "#appended", "#changed"]);
const PARTIAL_KEYS: ReadonlySet<string> = new Set(["#at", "#size", "#noneOf", ...CHANGE_KEYS]);

/** This runs several times for every logged value, and `Object.entries` would take most of the time. */
const hasKey = (logged: LoggedValue, keys: ReadonlySet<string>): boolean => {
  if (typeof logged !== "object") return false;
  if (Array.isArray(logged)) return (logged as readonly ItfValue[]).some((item) => hasKey(item, keys));
  return Object.keys(logged).some(
    (key) => keys.has(key) || hasKey((logged as ItfRecord)[key] ?? false, keys),
  );
};

/** The fields of an event that describe its step. */
export interface StepFields {
  readonly action?: unknown;
  readonly args?: unknown;
  readonly state?: object;
  readonly before?: object;
}

/**
 * Returns whether an event constrains the spec: it either names an action, or logs a variable and has no
 * arguments.
 */
export const constrainsSpec = ({ action, args, state, before }: StepFields): boolean =>
  action !== undefined || (args === undefined && Object.keys({ ...state, ...before }).length > 0);
