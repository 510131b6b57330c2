import type { TraceCodeName } from "./codes.ts";
import { isInt32 } from "./itf.ts";
import { isObject } from "./jsonValue.ts";

/** What a value must be like, in words of JSON Schema, and in tests of our own. */
export interface Rule {
  /** As in `typeof`, or `integer` or `array`; absent if only the tests decide. */
  readonly type?: string;
  /** In messages, in place of the type. */
  readonly title?: string;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly minLength?: number;
  readonly minItems?: number;
  readonly items?: Rule;
  /** A list of exactly these. */
  readonly prefixItems?: readonly Rule[];
  /** These fields and no others. */
  readonly properties?: Readonly<Record<string, Rule>>;
  readonly required?: readonly string[];
  /** Fields of any names; the only pattern is that of names without #. */
  readonly patternProperties?: Readonly<Record<string, Rule>>;
  readonly additionalProperties?: Rule | boolean;
  /** The first one for this type of value decides, or for this very value. */
  readonly anyOf?: readonly Rule[];
  /** A kind of TLA+ value: shape.ts knows them. */
  readonly $ref?: string;
  readonly tests?: readonly Test[];
}

/** What is expected, and whether a value of the right type is that. */
type Test = readonly [expected: string, holds: (value: never) => boolean];

export const UNKNOWN_FIELD = "TRC024";
export const MISSING_FIELD = "TRC025";

/** One reason to refuse a value. */
export interface Refusal {
  readonly code: TraceCodeName;
  /** In place of an unknown field: the known ones. */
  readonly expected: string;
  readonly found: unknown;
  /** Keys and indexes from the inside out: each object and list adds its own. */
  readonly place: (string | number)[];
}

/** Every reason to refuse a value. */
export type Check = (value: unknown) => readonly Refusal[];

export const checkOf = (rule: Rule): Check => {
  const check = formOf(rule);
  const tests = [...usualTests(rule), ...(rule.tests ?? [])];
  if (tests.length === 0) return check;
  return (value) => {
    const found = check(value);
    if (found.length > 0 || tests.every(([, holds]) => holds(value as never))) return found;
    return tests.flatMap(([expected, holds]) => (holds(value as never) ? [] : refused(expected, value)));
  };
};

export const ACCEPTED: readonly Refusal[] = [];

export const refused = (
  expected: string,
  found: unknown,
  code: TraceCodeName = codeFor(found),
): readonly Refusal[] => [{ code, expected, found, place: [] }];

const codeFor = (found: unknown): TraceCodeName => {
  if (found === null) return "TRC028";
  return typeof found === "number" && Number.isFinite(found) && !Number.isInteger(found)
    ? "TRC031"
    : "TRC026";
};

/** What was found in a part of a value. */
export const within = (key: string | number, found: readonly Refusal[]): readonly Refusal[] => {
  for (const { place } of found) place.push(key);
  return found;
};

export const inList = (items: readonly unknown[], check: Check): readonly Refusal[] => {
  const all: Refusal[] = [];
  for (let index = 0; index < items.length; index++)
    for (const one of within(index, check(items[index]))) all.push(one);
  return all;
};

export const inFields = (
  value: Readonly<Record<string, unknown>>,
  keys: readonly string[],
  check: Check,
): readonly Refusal[] => {
  const all: Refusal[] = [];
  for (const key of keys) for (const one of within(key, check(value[key]))) all.push(one);
  return all;
};

const formOf = (rule: Rule): Check => {
  const { type, anyOf, enum: literals, prefixItems, properties } = rule;
  if (anyOf !== undefined) return unionOf(anyOf);
  if (literals !== undefined)
    return (value) => (literals.includes(value) ? ACCEPTED : refused(literalText(literals), value));
  if (prefixItems !== undefined) return fieldsOf("array", Object.entries(prefixItems.map(checkOf)));
  if (type === "array") return listOf(rule);
  if (properties !== undefined) {
    const fields = Object.entries(properties).map(([name, field]) => [name, checkOf(field)] as const);
    return fieldsOf("object", fields, rule.required ?? []);
  }
  if (type !== "object") return plainOf(type);
  const [[pattern, field] = ["", rule.additionalProperties]] = Object.entries(rule.patternProperties ?? {});
  return recordOf(checkOf(typeof field === "object" ? field : {}), pattern === "");
};

/** Of types that differ. */
const unionOf = (rules: readonly Rule[]): Check => {
  const forms = rules.map((rule) => ({ ...rule, check: checkOf(rule) }));
  const names = rules.map(({ type = "", enum: literals, title = type }) =>
    literals ? literalText(literals) : title,
  );
  return (value) => {
    const form = forms.find(
      ({ type, enum: literals }) => literals?.includes(value) ?? type === typeOf(value),
    );
    return form?.check(value) ?? refused(names.join(" | "), value);
  };
};

const typeOf = (value: unknown): string =>
  Array.isArray(value) ? "array" : value === null ? "null" : typeof value;

const literalText = (literals: readonly unknown[]): string =>
  literals.map((literal) => JSON.stringify(literal)).join(" | ");

const listOf = ({ items = {}, minItems = 0 }: Rule): Check => {
  const item = checkOf(items);
  return (value) => {
    if (!Array.isArray(value)) return refused("array", value);
    return value.length < minItems ? within(value.length, missing()) : inList(value, item);
  };
};

const missing = (): readonly Refusal[] => refused("the field", undefined, MISSING_FIELD);

const unknownField = (value: unknown, known: Iterable<string> = []): readonly Refusal[] =>
  refused([...known].join(", "), value, UNKNOWN_FIELD);

/** These fields of an object, or items of a list, and no others. */
export const fieldsOf = (
  type: "object" | "array",
  checks: readonly (readonly [name: string, check: Check])[],
  required: readonly string[] = checks.map(([name]) => name),
): Check => {
  // A map, so that keys such as __proto__ and constructor find nothing.
  const fields = new Map(checks);
  const isRight = (content: Readonly<Record<string, unknown>>): boolean => {
    for (const name of Object.keys(content)) if (fields.get(name)?.(content[name]).length !== 0) return false;
    return required.every((name) => Object.hasOwn(content, name));
  };
  return (value) => {
    if (typeOf(value) !== type) return refused(type, value);
    const content = value as Readonly<Record<string, unknown>>;
    // This runs for every event, and nearly all of them are right.
    if (isRight(content)) return ACCEPTED;
    const keyOf = (name: string): string | number => (type === "array" ? Number(name) : name);
    const unknown = Object.keys(content)
      .filter((name) => !fields.has(name))
      .flatMap((name) => within(keyOf(name), unknownField(content[name], fields.keys())));
    const known = checks.flatMap(([name, check]) => {
      if (Object.hasOwn(content, name)) return within(keyOf(name), check(content[name]));
      return required.includes(name) ? within(keyOf(name), missing()) : ACCEPTED;
    });
    return type === "array" ? [...known, ...unknown] : [...unknown, ...known];
  };
};

/** An object with fields of any names, but in a trace none of them starts with #. */
export const recordOf =
  (check: Check, hasTags = false): Check =>
  (value) => {
    if (!isObject(value)) return refused("object", value);
    const keys = Object.keys(value);
    const tags = hasTags ? [] : keys.filter(isTag);
    if (tags.length === 0) return inFields(value, keys, check);
    const names = keys.filter((key) => !isTag(key));
    return [...inFields(value, tags, unknownField), ...inFields(value, names, check)];
  };

/** Keys with # belong to the encoding of TLA+ values. */
export const isTag = (key: string): boolean => key.startsWith("#");

const plainOf = (type: string | undefined): Check => {
  const kind = type === "integer" ? "number" : type;
  return (value) => (kind === undefined || typeof value === kind ? ACCEPTED : refused(kind, value));
};

/** Those of the keywords. */
const usualTests = ({ type, minimum, minLength = 0 }: Rule): readonly Test[] => {
  if (minLength > 0)
    return [[`a value with a length of at least ${minLength}`, (text: string) => text.length >= minLength]];
  if (type === "integer" && minimum === undefined) return [["an integer", Number.isSafeInteger]];
  if (type !== "number" && type !== "integer") return [];
  const isInRange = (value: number): boolean =>
    !Number.isFinite(value) || (isInt32(value) && value >= (minimum ?? 0));
  const finite: Test = ["a finite number", Number.isFinite];
  return type === "number" ? [finite] : [finite, [`an integer from ${minimum ?? 0}`, isInRange]];
};
