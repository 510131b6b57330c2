import type { LoadedSpec } from "../load/loadSpec.ts";
import { fieldsOf, type Application, type Expression, type SpecModel } from "../syntax/expression.ts";
import { model, type TlaValue } from "../values/value.ts";
import { tryParseTlaValue } from "../values/valueParser.ts";

/** A type that is inferred from the text of a spec. Its kind is `unknown` if nothing can be inferred. */
export type ValueType = Shape & {
  /**
   * How values of this type behave as the domain of a function, which determines how the function is encoded.
   */
  readonly keys?: "strings" | "model values" | "sequence indexes" | undefined;
};

type Shape =
  | { readonly kind: "unknown" | "number" | "bigint" | "boolean" | "string" }
  /** A single string or model value. `isExample` means that other values are possible too. */
  | { readonly kind: "literal"; readonly text: string; readonly isExample?: true }
  | { readonly kind: "set" | "list"; readonly element: ValueType }
  | {
      readonly kind: "tuple" | "union";
      readonly members: readonly ValueType[];
      /** For the union that encodes a sum type of Quint: each tag with the type of its payload, if it has one. */
      readonly variants?: readonly (readonly [string, ValueType | null])[];
    }
  | { readonly kind: "record"; readonly fields: readonly (readonly [string, ValueType])[] }
  /** A function. `isObject` means that its keys are strings, so TLC treats it as a record. */
  | {
      readonly kind: "function";
      readonly key: ValueType;
      readonly image: ValueType;
      readonly isObject: boolean;
    };

export interface TypeContext {
  readonly model: SpecModel;
  /** The values of the declared constants, by name. */
  readonly constants: ReadonlyMap<string, TlaValue>;
  /** The types of the bound symbols, by UID. */
  readonly bound: ReadonlyMap<string, ValueType>;
  /** The UIDs of the definitions that are being expanded. A recursive definition has an unknown type. */
  readonly expanding: readonly string[];
}

export const createTypeContext = ({ model, cfg, modelValues }: LoadedSpec): TypeContext => ({
  model,
  constants: new Map(
    cfg.constants.flatMap(({ name, kind, text }) => {
      const value = kind === "value" ? parseConstant(text, modelValues) : null;
      return value === null ? [] : [[name, value] as const];
    }),
  ),
  bound: new Map(),
  expanding: [],
});

const parseConstant = (text: string, modelValues: ReadonlySet<string>): TlaValue | null => {
  const value = tryParseTlaValue(text);
  return value?.kind === "string" && modelValues.has(value.value) ? model(value.value) : value;
};

export const UNKNOWN_TYPE: ValueType = { kind: "unknown" };
const NUMBER: ValueType = { kind: "number" };
const STRING: ValueType = { kind: "string", keys: "strings" };
const BOOLEAN: ValueType = { kind: "boolean" };

const STANDARD_SETS = new Map(Object.entries<ValueType>({ Nat: NUMBER, Int: NUMBER, STRING, BOOLEAN }));

/** Infers the type of the elements of a set. */
export const elementType = (set: Expression | null, context: TypeContext): ValueType => {
  if (set?.kind !== "apply") return UNKNOWN_TYPE;
  const { operator, operands, bound } = set;
  const [first = null, second = null] = operands;
  const standardType = STANDARD_SETS.get(operator.name);
  if (standardType !== undefined && operands.length === 0) return standardType;
  switch (operator.name) {
    case "$SetEnumerate":
      return unionOf(operands.map((operand) => valueType(operand, context)));
    case "..":
      return {
        ...NUMBER,
        ...(first?.kind === "number" && first.text === "1" && { keys: "sequence indexes" }),
      };
    case "SUBSET":
      return setOf(elementType(first, context));
    case "Seq":
      return listOf(elementType(first, context));
    case "$SetOfFcns":
      return functionOf(elementType(first, context), elementType(second, context));
    case "$SetOfRcds":
      return recordOf(operands, (field) => elementType(field, context));
    case "$CartesianProd":
      return { kind: "tuple", members: operands.map((operand) => elementType(operand, context)) };
    case "\\union":
    case "\\cup":
      return unionOf(operands.map((operand) => elementType(operand, context)));
    case "\\":
    case "\\intersect":
    case "\\cap":
      return elementType(first, context);
    case "$SubsetOf":
      return elementType(bound[0]?.domain ?? null, context);
    case "$IfThenElse":
      return unionOf(operands.slice(1).map((operand) => elementType(operand, context)));
    default: {
      const value = context.constants.get(operator.name);
      if (value?.kind === "set") return widenedType(value.elements);
      return typeOfDefinition(set, context, elementType);
    }
  }
};

/**
 * Infers the type of an expression. A constant that is assigned a model value has that name as its literal
 * type.
 */
export const valueType = (value: Expression | null, context: TypeContext): ValueType => {
  if (value?.kind === "number") return NUMBER;
  if (value?.kind === "string") return { kind: "literal", text: value.text, keys: "strings" };
  if (value?.kind !== "apply") return UNKNOWN_TYPE;
  const { operator, operands, bound } = value;
  switch (operator.name) {
    case "TRUE":
    case "FALSE":
      return BOOLEAN;
    case "$SetEnumerate":
      return setOf(unionOf(operands.map((operand) => valueType(operand, context))));
    case "$Tuple":
      return listOf(unionOf(operands.map((operand) => valueType(operand, context))));
    case "$RcdConstructor":
      return recordOf(operands, (field) => valueType(field, context));
    case "$FcnConstructor": {
      const [group] = bound;
      const keys =
        bound.length === 1 && group?.tuple === false ? elementType(group.domain, context) : UNKNOWN_TYPE;
      const inner = new Map([...context.bound, ...(group?.uids ?? []).map((uid) => [uid, keys] as const)]);
      return functionOf(keys, valueType(operands[0] ?? null, { ...context, bound: inner }));
    }
    default: {
      const boundType = context.bound.get(operator.uid);
      if (boundType !== undefined) return boundType;
      const constant = context.constants.get(operator.name);
      if (constant?.kind === "model") return { kind: "literal", text: constant.name, keys: "model values" };
      return constant === undefined ? typeOfDefinition(value, context, valueType) : widenedType([constant]);
    }
  }
};

/** Infers a type from the body of a definition without parameters. */
const typeOfDefinition = (
  { operator: { uid }, operands }: Application,
  context: TypeContext,
  typeOf: (body: Expression, inner: TypeContext) => ValueType,
): ValueType => {
  const definition = context.model.definitions.get(uid);
  if (definition === undefined || operands.length > 0 || context.expanding.includes(uid)) return UNKNOWN_TYPE;
  return typeOf(definition.body, { ...context, expanding: [...context.expanding, uid] });
};

/**
 * Returns the general type of values from the cfg, because other runs may use other values of the same kind.
 */
const widenedType = (values: readonly TlaValue[]): ValueType => unionOf(values.map(generalType));

/** Returns the general type of a cfg value. A cfg cannot contain sequences, records or functions. */
const generalType = (value: TlaValue): ValueType => {
  if (value.kind === "set") return setOf(widenedType(value.elements));
  if (value.kind === "model") return { kind: "string", keys: "model values" };
  if (value.kind === "int") return NUMBER;
  return value.kind === "bool" ? BOOLEAN : STRING;
};

/** Returns the type of sets with the given element type. */
export const setOf = (element: ValueType): ValueType => ({ kind: "set", element });

const listOf = (element: ValueType): ValueType => ({ kind: "list", element });

/**
 * Returns a function type. TLC treats functions over strings as records, and functions over 1..n as
 * sequences.
 */
const functionOf = (key: ValueType, image: ValueType): ValueType =>
  key.keys === "sequence indexes"
    ? listOf(image)
    : { kind: "function", key, image, isObject: key.keys === "strings" };

const recordOf = (pairs: readonly Expression[], typeOf: (field: Expression) => ValueType): ValueType => ({
  kind: "record",
  fields: fieldsOf(pairs).map(([name, field]) => [name, typeOf(field)]),
});

export const unionOf = (types: readonly ValueType[]): ValueType => {
  const distinctTypes = new Map(types.map((type) => [shapeKey(type), type]));
  const [firstType = UNKNOWN_TYPE] = distinctTypes.values();
  if (types.some(({ kind }) => kind === "unknown")) return UNKNOWN_TYPE;
  const [keys, ...otherKeys] = new Set(types.map((type) => type.keys));
  const common = { keys: otherKeys.length === 0 ? keys : undefined };
  if (distinctTypes.size <= 1) return { ...firstType, ...common };
  const members = [...distinctTypes.values()].flatMap((type) =>
    type.kind === "union" ? type.members : [type],
  );
  return { kind: "union", members, ...common };
};

/** Returns a key that is equal for types with the same encoding. */
const shapeKey = (type: ValueType): string =>
  JSON.stringify(type, (name, part: unknown) => (name === "keys" ? undefined : part));

/** Marks every literal in a type as an example, because later states may contain other values. */
export const widenLiterals = (type: ValueType): ValueType =>
  JSON.parse(JSON.stringify(type), (_, part: ValueType) =>
    part.kind === "literal" ? { ...part, isExample: true } : part,
  ) as ValueType;
