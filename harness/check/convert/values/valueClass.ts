import type { Integer } from "../../../spec/values/value.ts";
import type { SourceRange } from "../../../tlc/messages.ts";

/**
 * Something that the spec does with a value, other than testing it for equality:
 * - `order`: compares it, as in `a < b`.
 * - `distance`: computes with it, or makes it an element of an interval whose bounds are not fixed.
 * - `other`: anything else, such as `a % 2` or `ToString(a)`.
 * - `length`: applies `Len` to it, so it is not a set.
 * - `computed`: produces it from other values, as in `Len(s)`.
 * - `number`, `string`, `boolean`: takes it from a set such as `Nat` or `STRING`, or otherwise requires this type.
 */
export type Use = "order" | "distance" | "other" | "length" | "computed" | AtomType;

export type AtomType = "number" | "string" | "boolean";

/** An integer has the form that it has in a `TlaValue`, so equal literals are `===`. */
export type Literal = Integer | string;

interface Facts {
  /** The first location of each kind of use. */
  readonly uses: Map<Use, SourceRange>;
  /** The numbers and strings that the spec or the cfg puts in the class. */
  readonly literals: Set<Literal>;
  /** The model values that the cfg puts in the class. They do not make it a class of strings. */
  readonly modelValues: Set<string>;
  /** The constants that are sets of the values in the class. */
  readonly elementOf: Set<string>;
  /** The fields of a record, and the components of a tuple by position. */
  readonly fields: Map<Literal, ValueClass>;
  /** The elements of a set or sequence, or the values of a function. If present, it includes all `fields`. */
  item?: ValueClass;
  /** The keys of a function. */
  key?: ValueClass;
}

/**
 * The expressions of a spec whose values can meet, because the spec compares them or assigns one to the other. This
 * is a type variable, with unification by union-find. Values of different classes never meet.
 */
export class ValueClass {
  #parent: ValueClass | undefined;
  /** Created on demand, because most classes are joined to another before anything is known about them. */
  #facts: Facts | undefined;
  /** The value of this particular expression, if it is a known number or string. Unification does not share it. */
  readonly constant: Literal | undefined;

  constructor(constant?: Literal) {
    this.constant = constant;
    if (constant !== undefined) this.facts.literals.add(constant);
  }

  /** The representative, which is identical for all members of the class. */
  get root(): ValueClass {
    let root = this.#parent;
    if (root === undefined) return this;
    // Halving the path also shortens it for the other members.
    while (root.#parent !== undefined) root = root.#parent = root.#parent.#parent ?? root.#parent;
    return (this.#parent = root);
  }

  get facts(): Facts {
    return (this.root.#facts ??= {
      uses: new Map(),
      literals: new Set(),
      modelValues: new Set(),
      elementOf: new Set(),
      fields: new Map(),
    });
  }

  get parts(): readonly ValueClass[] {
    const { fields, item, key } = this.facts;
    return [...fields.values(), item, key].filter((part) => part !== undefined);
  }

  use(use: Use, at: SourceRange): this {
    if (!this.facts.uses.has(use)) this.facts.uses.set(use, at);
    return this;
  }

  field(name: Literal): ValueClass {
    const { fields, item, key } = this.facts;
    const field = fields.get(name) ?? item ?? new ValueClass();
    fields.set(name, field);
    key?.facts.literals.add(name);
    return field;
  }

  item(): ValueClass {
    const { facts } = this;
    return facts.item ?? (facts.item = new ValueClass()).join(...facts.fields.values());
  }

  key(): ValueClass {
    const { facts } = this;
    facts.key ??= new ValueClass();
    for (const name of facts.fields.keys()) facts.key.facts.literals.add(name);
    return facts.key;
  }

  /** Unifies the classes and their parts. It creates no class, so it also terminates for recursive types. */
  join(...others: readonly ValueClass[]): this {
    const pairs = others.map((other): Pair => [this, other]);
    // The list grows during iteration.
    for (const [{ root }, { root: other }] of pairs) {
      if (root === other) continue;
      other.#parent = root;
      if (root.#facts !== undefined && other.#facts !== undefined)
        pairs.push(...mergeFacts(root.#facts, other.#facts));
      root.#facts ??= other.#facts;
      other.#facts = undefined;
    }
    return this;
  }
}

type Pair = readonly [ValueClass, ValueClass];

/** Adds the facts of one class to those of another, and returns the parts that must be unified in turn. */
const mergeFacts = (facts: Facts, other: Facts): readonly Pair[] => {
  const { uses, literals, modelValues, elementOf, fields, item, key } = other;
  const pairs: Pair[] = [];
  for (const [use, at] of uses) if (!facts.uses.has(use)) facts.uses.set(use, at);
  for (const literal of literals) facts.literals.add(literal);
  for (const name of modelValues) facts.modelValues.add(name);
  for (const name of elementOf) facts.elementOf.add(name);
  for (const [name, field] of fields) {
    const existing = facts.fields.get(name);
    if (existing === undefined) facts.fields.set(name, field);
    else pairs.push([existing, field]);
  }
  if (item !== undefined) pairs.push([(facts.item ??= item), item]);
  if (key !== undefined) pairs.push([(facts.key ??= key), key]);
  for (const [name, field] of facts.fields) {
    if (facts.item !== undefined) pairs.push([facts.item, field]);
    facts.key?.facts.literals.add(name);
  }
  return pairs;
};

/** Returns the numbers that the spec or the cfg puts in a class. */
export const numbersOf = ({ facts }: ValueClass): readonly Integer[] =>
  [...facts.literals].filter((literal) => typeof literal !== "string");

/** A number below this magnitude, such as 0 for "none", is taken to precede every id that is not an integer. */
export const SMALL_LIMIT = 1_000_000_000;

export const isSmall = (number: Integer): boolean => -SMALL_LIMIT < number && number < SMALL_LIMIT;

/** Returns whether a class is the given root, or has it as a part at any depth. */
export const contains = (container: ValueClass, part: ValueClass): boolean => {
  const roots = new Set([container.root]);
  for (const root of roots) for (const inner of root.parts) roots.add(inner.root);
  return roots.has(part);
};

/** Returns the types that the spec or the cfg is known to have in a class. */
export const typesOf = ({ facts: { uses, literals } }: ValueClass): readonly AtomType[] => {
  const isNumeric = uses.has("order") || uses.has("distance") || uses.has("computed");
  return (["number", "string", "boolean"] as const).filter(
    (type) =>
      uses.has(type) ||
      (type === "number" && isNumeric) ||
      [...literals].some((literal) => (typeof literal === "string" ? "string" : "number") === type),
  );
};

/** Returns labels of which two classes share one if they may have a value in common, or none if that is unknown. */
const kindsOf = (value: ValueClass): readonly string[] => {
  const { uses, literals, modelValues } = value.facts;
  if (uses.has("other")) return [];
  const names = [...literals, ...modelValues].filter((name) => typeof name === "string" && !isNoneName(name));
  return [
    ...typesOf(value).filter((type) => type !== "string" || uses.has("string")),
    ...names.map((name) => `name ${name}`),
    ...(value.parts.length > 0 ? ["compound"] : []),
  ];
};

/** Returns whether two classes evidently hold different things, such as nodes and records, or disjoint sets of names. */
export const areUnrelated = (left: ValueClass, right: ValueClass): boolean => {
  const [leftKinds, rightKinds] = [kindsOf(left), kindsOf(right)];
  const includes = (kinds: readonly string[], kind: string): boolean =>
    kinds.includes(kind) || (kind.startsWith("name ") && kinds.includes("string"));
  return (
    Math.min(leftKinds.length, rightKinds.length) > 0 &&
    !leftKinds.some((kind) => includes(rightKinds, kind)) &&
    !rightKinds.some((kind) => includes(leftKinds, kind))
  );
};

/** Returns the class of a value that is any of the given ones. */
export const anyOf = (...classes: readonly ValueClass[]): ValueClass => new ValueClass().join(...classes);

/** Returns the class of a set, or of a function if `key` is given. */
export const collectionOf = (item: ValueClass, key?: ValueClass): ValueClass => {
  const collection = new ValueClass();
  collection.item().join(item);
  if (key !== undefined) collection.key().join(key);
  return collection;
};

export const recordOf = (fields: readonly (readonly [string | number, ValueClass])[]): ValueClass => {
  const record = new ValueClass();
  for (const [name, field] of fields) record.field(name).join(field);
  return record;
};

export const tupleOf = (components: readonly ValueClass[]): ValueClass =>
  recordOf(components.map((component, index) => [index + 1, component]));

/** Returns the class of `container[key]`. */
export const imageOf = (container: ValueClass, key: ValueClass): ValueClass => {
  if (key.constant !== undefined) return container.field(key.constant);
  container.key().join(key);
  return container.item();
};

/** Returns whether a value of the spec is named as the one for "no value" usually is. */
export const isNoneName = (atom: string | number): boolean =>
  typeof atom === "string" &&
  (/^(?:nil|null|none|nobody|noone|noval\w*|empty|undef\w*|unset|bottom|[_-]?)$/i.test(atom) ||
    /^(?:[Nn]o[A-Z_]|NO_)/.test(atom));
