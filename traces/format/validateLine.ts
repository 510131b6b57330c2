import type { TraceCodeName } from "./codes.ts";
import { CHANGE_KEYS, DECIMAL, isInt32, MAX_DIGITS, constrainsSpec, type ItfValue } from "./itf.ts";
import { excerpt, hasDuplicateKey, isObject } from "./jsonValue.ts";
import {
  compileRule,
  isTag,
  MISSING_FIELD,
  referenceName,
  withParentKey,
  UNKNOWN_FIELD,
  VALID,
  validateFields,
  validateItems,
  violation,
  withPath,
  type Rule,
  type Validator,
  type Violation,
} from "./jsonSchemaValidator.ts";
import type { TraceEvent, TraceGap, TraceHeader } from "./traceTypes.ts";
import jsonSchema from "../trace.schema.json" with { type: "json" };
import { fixForField } from "./fieldFixes.ts";

// Validates single lines against trace.schema.json. TLA+ values have a specialized validator, which dispatches on the ITF
// tag and also checks what JSON Schema cannot express: distinct function keys. Whether TLC can represent a number
// depends on the config file, and is checked in harness/check/convert/values.

export const isTraceEvent = (value: unknown): value is TraceEvent =>
  validateEvent(value).length === 0 && hasContent(value);

/** An event must constrain the spec, or report that an operation had no effect (operations.ts). */
const hasContent = (value: unknown): boolean => {
  const event = value as TraceEvent;
  return constrainsSpec(event) || (event.id !== undefined && event.ended !== undefined && !event.args);
};

export const isTraceGap = (value: unknown): value is TraceGap => validateGap(value).length === 0;

export const isTraceHeader = (value: unknown): value is TraceHeader => validateHeader(value).length === 0;

export const isItfValue = (value: unknown): value is ItfValue => validateValue(value).length === 0;

/** One reason to reject a line. */
export interface LineError {
  readonly code: TraceCodeName;
  /** The path within the line, what was expected, and what was found. */
  readonly text: string;
  /** Replaces the suggested fix of the code. */
  readonly repair?: string | undefined;
}

/** Returns all reasons why a value is not a valid event. */
export const eventErrors = (value: unknown): readonly LineError[] => {
  const errors = validateEvent(value).map(toLineError);
  if (errors.length > 0 || hasContent(value)) return errors;
  return isObject(value) && "args" in value
    ? [{ code: "TRC034", text: "args: expected an action, found none" }]
    : [{ code: "TRC029", text: "expected an action or the state of a variable, found neither" }];
};

/** Returns all reasons why a value is not a valid header. */
export const headerErrors = (value: unknown): readonly LineError[] => validateHeader(value).map(toLineError);

const toLineError = (error: Violation): LineError => {
  const { code, expected, found } = error;
  const path = error.reversePath.toReversed();
  if (code === UNKNOWN_FIELD && path.length === 2 && KEYED_BY_SPEC_NAMES.has(path[0]))
    return { code: "TRC032", text: withPath(error, `expected a name, found ${excerpt(path[1])}`) };
  const reason = code === UNKNOWN_FIELD ? "unknown field" : `expected ${expected}`;
  const isSeqMissing = code === MISSING_FIELD && path[0] === "seq";
  return {
    code: isSeqMissing ? "TRC051" : code,
    text: withPath(error, `${reason}, found ${excerpt(found)}`),
    repair: fixForField(error),
  };
};

const DEFINITIONS = jsonSchema.$defs as Readonly<Record<string, Rule>>;

/** The fields that map names in the spec to TLA+ values, such as `args` and `state`. */
const KEYED_BY_SPEC_NAMES: ReadonlySet<unknown> = new Set(
  Object.values(DEFINITIONS)
    .flatMap(({ properties = {} }) => Object.entries(properties))
    .filter(([, { patternProperties = {} }]) => Object.values(patternProperties)[0]?.$ref !== undefined)
    .map(([name]) => name),
);

/** The members of a union, including those of the unions that it refers to. */
const unionMembers = (name: string): readonly Rule[] =>
  (DEFINITIONS[name]?.anyOf ?? []).flatMap((member) =>
    member.$ref === undefined ? [member] : unionMembers(referenceName(member.$ref)),
  );

const valueValidators = new Map<string, Validator>();

/** Validates a TLA+ value against the first member of the named union that has the value's type or tag. */
const valueValidator = (name: string): Validator => {
  const cached = valueValidators.get(name);
  if (cached !== undefined) return cached;
  const validate: Validator = (value) => {
    if (typeof value === "string" || typeof value === "boolean") return VALID;
    if (typeof value === "number") return Number.isFinite(value) ? VALID : outOfRange(value);
    if (Array.isArray(value)) return validateItems(value, validateItem);
    if (!isObject(value)) return violation("a TLA+ value", value);
    const keys = Object.keys(value);
    const tag = keys.find(isTag);
    return tag === undefined
      ? validateFields(value, keys, validateField)
      : validateTagged(value, tag, payloads);
  };
  // Cache the validator before compiling its parts, because values are recursive.
  valueValidators.set(name, validate);
  const members = unionMembers(name);
  const validateItem = referencedValidator(members.find(({ type }) => type === "array")?.items);
  const validateField = referencedValidator(
    members.flatMap(({ patternProperties = {} }) => Object.values(patternProperties))[0],
  );
  // Reversed, so that the first member with a tag wins in the Map.
  const tagged = members.flatMap(({ properties = {} }) => Object.entries(properties)).toReversed();
  const payloads = new Map(tagged.map(([tag, rule]) => [tag, payloadValidator(rule)]));
  return validate;
};

const referencedValidator = ({ $ref = "" }: Rule = {}): Validator => valueValidator(referenceName($ref));

const outOfRange = (found: unknown): readonly Violation[] =>
  violation(`a number of at most ${MAX_DIGITS} digits`, found, "TRC030");

const malformed = (expected: string, found: unknown): readonly Violation[] =>
  violation(expected, found, "TRC032");

/** `payloads` has a validator for each tag that is allowed in this position. */
const validateTagged = (
  value: Readonly<Record<string, unknown>>,
  tag: string,
  payloads: ReadonlyMap<string, Validator>,
): readonly Violation[] => {
  const validatePayload = payloads.get(tag);
  if (validatePayload === undefined) return disallowedTag(value, tag);
  const keys = Object.keys(value);
  if (keys.length === 1) return withParentKey(tag, validatePayload(value[tag]));
  if (!CHANGE_KEYS.has(tag))
    return [...extraKeys(tag, keys), ...withParentKey(tag, validatePayload(value[tag]))];
  // #added and #removed are the only tags that can be combined.
  const isAddAndRemove = keys.every((key) => key === "#added" || key === "#removed");
  return [
    ...(isAddAndRemove ? [] : extraKeys(keys[0], keys)),
    ...keys.filter(isTag).flatMap((key) => {
      const validateChange = payloads.get(key === "#changed" ? key : "#added") ?? validatePayload;
      return withParentKey(key, validateChange(value[key]));
    }),
  ];
};

const extraKeys = (key = "", keys: readonly string[]): readonly Violation[] =>
  malformed(
    `no keys other than ${key}`,
    keys.filter((other) => other !== key),
  );

const disallowedTag = (value: unknown, tag: string): readonly Violation[] => {
  if (tag === "#at" || tag === "#size" || tag === "#noneOf")
    return malformed(`a complete value (${tag} is not allowed here)`, value);
  return CHANGE_KEYS.has(tag)
    ? malformed(
        "a value (a change is allowed only for a variable in state, or for an entry of its #at)",
        value,
      )
    : malformed("#bigint, #tup, #set, #map or keys without #", tag);
};

/** Validates the value of a tag: digits, a size, an array of values, or an array of pairs. */
const payloadValidator = ({ type, items = {}, minItems = 0 }: Rule): Validator => {
  if (type === "string") return validateDigits;
  if (type === "integer") return validateSize;
  const { prefixItems } = items;
  const validateItem = prefixItems === undefined ? referencedValidator(items) : pairValidator(prefixItems);
  return (value) => {
    if (!Array.isArray(value))
      return malformed(prefixItems ? "an array of [key, value] pairs" : "an array", value);
    // An empty array would not constrain the variable.
    if (value.length < minItems) return malformed("at least one element (or omit the variable)", value);
    const violations = validateItems(value, validateItem);
    return violations.length === 0 && prefixItems && mayHaveDuplicateKey(value) && hasDuplicateKey(value)
      ? malformed("distinct keys", value)
      : violations;
  };
};

const validateDigits: Validator = (value) => {
  if (typeof value !== "string" || !DECIMAL.test(value))
    return malformed("decimal digits in a string", value);
  return value.length <= MAX_DIGITS ? VALID : outOfRange(value);
};

const validateSize: Validator = (value) =>
  typeof value === "number" && isInt32(value) && value >= 0
    ? VALID
    : malformed("a number of elements", value);

const pairValidator = ([keyRule, valueRule]: readonly Rule[]): Validator => {
  const [validateKey, validateEntry] = [referencedValidator(keyRule), referencedValidator(valueRule)];
  return (pair) => {
    if (!Array.isArray(pair) || pair.length !== 2) return malformed("a [key, value] pair", pair);
    const [keyViolations, valueViolations] = [
      withParentKey(0, validateKey(pair[0])),
      withParentKey(1, validateEntry(pair[1])),
    ];
    return keyViolations.length === 0 ? valueViolations : [...keyViolations, ...valueViolations];
  };
};

/** A cheap filter that avoids canonicalizing the common keys: strings and tuples of strings. True for other keys. */
const mayHaveDuplicateKey = (pairs: readonly (readonly [ItfValue, ItfValue])[]): boolean => {
  if (pairs.length < 2) return false;
  const fingerprints = pairs.map(([key]) => keyFingerprint(key));
  return fingerprints.includes(undefined) || new Set(fingerprints).size < fingerprints.length;
};

/** Equal keys have equal fingerprints, but different keys may collide. Undefined for the uncommon kinds of keys. */
const keyFingerprint = (key: ItfValue): string | undefined => {
  if (typeof key === "string") return key;
  const items = typeof key === "object" && "#tup" in key ? key["#tup"] : undefined;
  return Array.isArray(items) && items.every((item) => typeof item === "string") ? items.join() : undefined;
};

/** Validates the fields only. `hasContent` implements the `anyOf` of an event, for more specific messages. */
const lineValidator = ({ properties, required }: Rule): Validator =>
  compileRule({ properties, required }, valueValidator);

const validateHeader = lineValidator(jsonSchema.$defs.TraceHeader);
const validateEvent = lineValidator(jsonSchema.$defs.TraceEvent as Rule);
const validateGap = lineValidator(jsonSchema.$defs.TraceGap);
const validateValue = valueValidator("ItfValue");
