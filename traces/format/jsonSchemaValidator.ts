import type { TraceCodeName } from "./codes.ts";
import { isObject, jsonText } from "./jsonValue.ts";

// A validator for the JSON Schemas that `npm run schemas` generates. It replaces `@effect/schema` at run time, which is
// slower to load and slower per event (`npm run bench:trace`). The tests of traceDefinition.ts and configDefinition.ts
// check that both accept the same inputs.

/** The supported subset of JSON Schema. */
export interface Rule {
  readonly $ref?: string;
  readonly type?: string;
  readonly title?: string;
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly pattern?: string;
  readonly items?: Rule;
  readonly minItems?: number;
  /** A tuple of exactly these items. */
  readonly prefixItems?: readonly Rule[];
  /** An object with these fields and no others. */
  readonly properties?: Readonly<Record<string, Rule>>;
  readonly required?: readonly string[];
  /** A record. The only supported pattern is the one that excludes ITF tags. */
  readonly patternProperties?: Readonly<Record<string, Rule>>;
  readonly additionalProperties?: Rule | boolean;
  /** The members must have different types or literals: a value is checked against the first that applies. */
  readonly anyOf?: readonly Rule[];
  /** The value is a JavaScript function. */
  readonly "x-function"?: boolean;
  /** The value is a pair of numbers, and the first is not greater than the second. */
  readonly "x-ascending"?: boolean;
  /** Describes the valid values in error messages. */
  readonly "x-expected"?: string;
  /** Overrides the generated TypeScript type. */
  readonly "x-tsType"?: string;
}

export const UNKNOWN_FIELD = "TRC024";
export const MISSING_FIELD = "TRC025";

/** One reason to reject a value. */
export interface Violation {
  readonly code: TraceCodeName;
  /** For an unknown field, the list of known fields. */
  readonly expected: string;
  readonly found: unknown;
  /** The path to the value, innermost key first: each enclosing object or array appends its own key. */
  readonly reversePath: (string | number)[];
}

/** Returns all violations in a value. */
export type Validator = (value: unknown) => readonly Violation[];

/** Returns the validator for the definition with this name in `$defs`. */
type Resolver = (name: string) => Validator;

export const referenceName = (reference: string): string => reference.replace("#/$defs/", "");

/** Compiles a rule. Throws on an unsupported keyword, which would otherwise be ignored silently. */
export const compileRule = (rule: Rule, resolve: Resolver): Validator => {
  const unsupported = Object.keys(rule).find((keyword) => !isSupported(keyword, rule));
  if (unsupported !== undefined)
    throw new Error(`traces/format/jsonSchemaValidator.ts does not support "${unsupported}" here`);
  const validateType = typeValidator(rule, resolve);
  const constraint = constraintOf(rule);
  if (constraint === undefined) return validateType;
  const { holds } = constraint;
  const expected = rule["x-expected"] ?? constraint.expected;
  return (value) => {
    const violations = validateType(value);
    return violations.length > 0 || holds(value as never) ? violations : violation(expected, value);
  };
};

const KEYWORDS: ReadonlySet<string> = new Set([
  ...["$ref", "type", "title", "description", "enum", "minimum", "maximum", "minLength", "pattern"],
  ...["items", "minItems", "prefixItems", "properties", "required", "patternProperties"],
  ...["additionalProperties", "x-function", "x-ascending", "x-expected", "x-tsType"],
]);

const isSupported = (keyword: string, rule: Rule): boolean =>
  KEYWORDS.has(keyword) ||
  (keyword === "anyOf" && rule.type === undefined) ||
  (keyword === "maxItems" && rule.prefixItems !== undefined) ||
  (keyword === "not" && rule["x-function"] === true);

export const VALID: readonly Violation[] = [];

export const violation = (
  expected: string,
  found: unknown,
  code: TraceCodeName = defaultCode(found),
): readonly Violation[] => [{ code, expected, found, reversePath: [] }];

const defaultCode = (found: unknown): TraceCodeName => {
  if (found === null) return "TRC028";
  return typeof found === "number" && Number.isFinite(found) && !Number.isInteger(found)
    ? "TRC031"
    : "TRC026";
};

/** Adds `key` to the paths of the violations that were found under that key. */
export const withParentKey = (
  key: string | number,
  violations: readonly Violation[],
): readonly Violation[] => {
  for (const { reversePath } of violations) reversePath.push(key);
  return violations;
};

/** Prefixes a message with the path of a violation, such as `state.currentTerm["#at"][0][1]: `. */
export const withPath = ({ reversePath }: Violation, message: string): string =>
  reversePath.length === 0 ? message : `${reversePath.toReversed().map(pathSegment).join("")}: ${message}`;

const pathSegment = (key: string | number, index: number): string => {
  if (typeof key === "number") return `[${key}]`;
  if (!/^[A-Za-z_]\w*$/.test(key)) return `[${jsonText(key)}]`;
  return index === 0 ? key : `.${key}`;
};

export const validateItems = (items: readonly unknown[], validate: Validator): readonly Violation[] => {
  let violations: Violation[] | undefined;
  for (let index = 0; index < items.length; index++)
    violations = addUnder(index, validate(items[index]), violations);
  return violations ?? VALID;
};

export const validateFields = (
  value: Readonly<Record<string, unknown>>,
  keys: readonly string[],
  validate: Validator,
): readonly Violation[] => {
  let violations: Violation[] | undefined;
  for (const key of keys) violations = addUnder(key, validate(value[key]), violations);
  return violations ?? VALID;
};

/** Allocates nothing while all values are valid. */
const addUnder = (
  key: string | number,
  found: readonly Violation[],
  known: Violation[] | undefined,
): Violation[] | undefined => {
  if (found.length === 0) return known;
  const violations = known ?? [];
  for (const nested of withParentKey(key, found)) violations.push(nested);
  return violations;
};

const typeValidator = (rule: Rule, resolve: Resolver): Validator => {
  const compile = (part: Rule): Validator => compileRule(part, resolve);
  const { enum: literals, prefixItems, properties } = rule;
  const type = javaScriptType(rule);
  if (rule.$ref !== undefined) return resolve(referenceName(rule.$ref));
  if (rule.anyOf !== undefined) return unionValidator(rule, compile);
  if (literals !== undefined)
    return (value) => (literals.includes(value) ? VALID : violation(typeName(rule), value));
  if (prefixItems !== undefined) return structValidator("array", Object.entries(prefixItems.map(compile)));
  if (type === "array") return arrayValidator(compile(rule.items ?? {}), rule.minItems);
  if (properties !== undefined) {
    const fields = Object.entries(properties).map(([name, field]) => [name, compile(field)] as const);
    return structValidator("object", fields, rule.required ?? []);
  }
  if (type !== "object")
    return (value) => (type === undefined || typeOf(value) === type ? VALID : violation(type, value));
  const [field = rule.additionalProperties] = Object.values(rule.patternProperties ?? {});
  return recordValidator(
    compile(typeof field === "object" ? field : {}),
    rule.patternProperties === undefined,
  );
};

/** The result of `typeOf` for the values that satisfy a rule. */
const javaScriptType = (rule: Rule): string | undefined =>
  rule["x-function"] === true ? "function" : rule.type === "integer" ? "number" : rule.type;

const typeOf = (value: unknown): string =>
  Array.isArray(value) ? "array" : value === null ? "null" : typeof value;

const typeName = (rule: Rule): string =>
  rule.enum?.map((literal) => JSON.stringify(literal)).join(" | ") ?? javaScriptType(rule) ?? "";

const unionValidator = (union: Rule, compile: (rule: Rule) => Validator): Validator => {
  const rules = union.anyOf ?? [];
  const members = rules.map((rule) => ({
    literals: rule.enum,
    type: javaScriptType(rule),
    validate: compile(rule),
  }));
  const expected = union["x-expected"] ?? rules.map(typeName).join(" | ");
  return (value) => {
    const member = members.find(({ literals, type }) => literals?.includes(value) ?? type === typeOf(value));
    return member?.validate(value) ?? violation(expected, value);
  };
};

const arrayValidator =
  (validateItem: Validator, minItems = 0): Validator =>
  (value) => {
    if (!Array.isArray(value)) return violation("array", value);
    return value.length < minItems
      ? withParentKey(value.length, missingField())
      : validateItems(value, validateItem);
  };

const missingField = (): readonly Violation[] => violation("a value", undefined, MISSING_FIELD);

const unknownField = (value: unknown, knownKeys: Iterable<string> = []): readonly Violation[] =>
  violation([...knownKeys].join(", "), value, UNKNOWN_FIELD);

/** Validates an object with a fixed set of fields, or a tuple. */
const structValidator = (
  type: "object" | "array",
  validators: readonly (readonly [name: string, validate: Validator])[],
  required: readonly string[] = validators.map(([name]) => name),
): Validator => {
  // A Map, so that keys such as __proto__ and constructor are not found on a prototype.
  const fields = new Map(
    validators.map(([name, validate]) => [name, { validate, isRequired: required.includes(name) }]),
  );
  const isValid = (struct: Readonly<Record<string, unknown>>): boolean => {
    let requiredCount = 0;
    for (const name in struct) {
      const field = fields.get(name);
      if (field?.validate(struct[name]).length !== 0) return false;
      if (field.isRequired) requiredCount += 1;
    }
    return requiredCount === required.length;
  };
  return (value) => {
    if (typeOf(value) !== type) return violation(type, value);
    const struct = value as Readonly<Record<string, unknown>>;
    // Fast path: this runs for every event, and almost all events are valid.
    if (isValid(struct)) return VALID;
    const keyOf = (name: string): string | number => (type === "array" ? Number(name) : name);
    const unknownFieldViolations = Object.keys(struct)
      .filter((name) => !fields.has(name))
      .flatMap((name) => withParentKey(keyOf(name), unknownField(struct[name], fields.keys())));
    const knownFieldViolations = validators.flatMap(([name, validate]) => {
      if (Object.hasOwn(struct, name)) return withParentKey(keyOf(name), validate(struct[name]));
      return required.includes(name) ? withParentKey(keyOf(name), missingField()) : VALID;
    });
    return type === "array"
      ? [...knownFieldViolations, ...unknownFieldViolations]
      : [...unknownFieldViolations, ...knownFieldViolations];
  };
};

/** Validates an object with arbitrary keys. */
const recordValidator =
  (validate: Validator, allowTags: boolean): Validator =>
  (value) => {
    if (!isObject(value)) return violation("object", value);
    const keys = Object.keys(value);
    if (allowTags || !keys.some(isTag)) return validateFields(value, keys, validate);
    const tags = keys.filter(isTag);
    const names = keys.filter((key) => !isTag(key));
    return [...validateFields(value, tags, unknownField), ...validateFields(value, names, validate)];
  };

/** Keys that start with `#` are tags of the ITF encoding. */
export const isTag = (key: string): boolean => key[0] === "#";

/** A condition on a value that already has the right type. */
interface Constraint {
  readonly expected: string;
  readonly holds: (value: never) => boolean;
}

const constraintOf = (rule: Rule): Constraint | undefined => {
  const { type, minLength = 0, pattern } = rule;
  if (type === "number" || type === "integer") return rangeConstraint(rule);
  if (rule["x-ascending"] === true)
    return { expected: "an ascending pair", holds: ([low, high]: readonly [number, number]) => low <= high };
  if (pattern !== undefined) {
    const regExp = new RegExp(pattern, "u");
    const holds = (text: string): boolean => text.length >= minLength && regExp.test(text);
    return { expected: `a string that matches ${pattern}`, holds };
  }
  if (minLength === 0) return undefined;
  const expected = minLength === 1 ? "a non-empty string" : `at least ${minLength} characters`;
  return { expected, holds: (text: string) => text.length >= minLength };
};

const rangeConstraint = ({ type, minimum = -Infinity, maximum = Infinity }: Rule): Constraint => {
  const [noun, hasType] =
    type === "integer" ? ["an integer", Number.isSafeInteger] : ["a finite number", Number.isFinite];
  // Schema adds the limits of safe integers to every integer; they would only clutter the message.
  const bounds = [
    ...(minimum > Number.MIN_SAFE_INTEGER ? [` >= ${minimum}`] : []),
    ...(maximum < Number.MAX_SAFE_INTEGER ? [` <= ${maximum}`] : []),
  ];
  return {
    expected: noun + bounds.join(" and"),
    holds: (value: number) => hasType(value) && value >= minimum && value <= maximum,
  };
};
