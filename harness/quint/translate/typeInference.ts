/**
 * Quint gives a definition without annotations its most general type, such as `{ round: int | rest } => bool`, and
 * types a generic module once for all its instances. Plain JSON can only be read with the complete type. This module
 * completes Quint's types by unification along the calls, with new type variables for each call of a generic definition.
 */
import { groupItems } from "../../common/collections.ts";
import { eitherType } from "../plainValues.ts";
import type { QuintType } from "../translation.ts";
import { childrenOf, variablesOf, type Binding, type Expression, type ExpressionOf } from "./resolve.ts";
import type { CompiledQuint, RawRow, RawType } from "./tree.ts";

type Kind = Exclude<RawType["kind"], "const" | "app">;
type Part = readonly [name: string, type: TypeNode];

/** A type, with unification by union-find. Unifying records or sums yields the fields or variants of both. */
class TypeNode {
  #parent: TypeNode | undefined;
  readonly #kind: Kind;
  readonly #parts: Map<string, TypeNode>;

  constructor(kind: Kind = "var", parts: readonly Part[] = []) {
    this.#kind = kind;
    this.#parts = new Map(parts);
  }

  get #root(): TypeNode {
    while (this.#parent !== undefined && this.#parent.#parent !== undefined)
      this.#parent = this.#parent.#parent;
    return this.#parent ?? this;
  }

  /** Types that cannot be equal stay apart. They meet only where a local value such as `Set()` is used with both. */
  unify(other: TypeNode): this {
    const [root, merged] = this.#root.#kind === "var" ? [other.#root, this.#root] : [this.#root, other.#root];
    if (root === merged || (merged.#kind !== "var" && merged.#kind !== root.#kind)) return this;
    if (root.#contains(merged) || merged.#contains(root)) return this;
    merged.#parent = root;
    for (const [name, part] of merged.#parts) {
      const parts = root.#root.#parts;
      parts.set(name, parts.get(name)?.unify(part) ?? part);
    }
    return this;
  }

  #contains(other: TypeNode): boolean {
    return [...this.#root.#parts.values()].some((part) => part.#root === other || part.#contains(other));
  }

  /** Returns the type of a value that has one of some types. A type is still a variable only where no value occurs. */
  static either(nodes: readonly TypeNode[]): QuintType {
    const roots = [...new Set(nodes.map((node) => node.#root))].filter((node) => node.#kind !== "var");
    const [root = new TypeNode()] = roots;
    const shapes = groupItems(roots, (node) => [node.#kind, ...[...node.#parts.keys()].toSorted()].join());
    if (shapes.length > 1) return eitherType(shapes.map((group) => TypeNode.either(group)));
    const kind = root.#kind;
    const part = (name: string): QuintType =>
      TypeNode.either(roots.flatMap((node) => node.#parts.get(name) ?? []));
    const members = (): Readonly<Record<string, QuintType>> =>
      Object.fromEntries([...root.#parts.keys()].map((name) => [name, part(name)]));
    switch (kind) {
      case "bool":
      case "int":
      case "str":
        return { kind };
      case "set":
      case "list":
        return { kind, element: part("element") };
      case "fun":
        return { kind: "map", key: part("key"), value: part("value") };
      case "tup": {
        const length = Math.max(0, ...[...root.#parts.keys()].map((name) => Number(name) + 1));
        return { kind: "tuple", elements: Array.from({ length }, (_, index) => part(String(index))) };
      }
      case "rec":
        return { kind: "record", fields: members() };
      case "sum":
        return { kind: "sum", variants: members() };
      case "oper":
      case "var":
        return { kind: "unknown" };
    }
  }
}

const operatorType = (parameters: readonly TypeNode[], result: TypeNode): TypeNode =>
  new TypeNode("oper", [...parameters.map((type, index): Part => [String(index), type]), ["result", result]]);

/** The type variables of one expansion of a definition, by their names in Quint's types. */
type Variables = Map<string, TypeNode>;

const instantiate = (type: RawType | undefined, variables: Variables): TypeNode => {
  const node = (part: RawType): TypeNode => instantiate(part, variables);
  const named = (name: string): TypeNode => {
    const variable = variables.get(name) ?? new TypeNode();
    variables.set(name, variable);
    return variable;
  };
  // Quint cannot add a field to a record, so the types that have the same row variable have the same fields.
  const row = (kind: Kind, { name, fields = [], other }: RawRow): TypeNode =>
    new TypeNode(
      kind,
      fields.map(({ fieldName, fieldType }) => [fieldName, node(fieldType)]),
    ).unify(other ? row(kind, other) : name === undefined ? new TypeNode() : named(`row ${name}`));
  switch (type?.kind) {
    case "bool":
    case "int":
    case "str":
      return new TypeNode(type.kind);
    case "set":
    case "list":
      return new TypeNode(type.kind, [["element", node(type.elem)]]);
    case "fun":
      return new TypeNode("fun", Object.entries({ key: node(type.arg), value: node(type.res) }));
    case "tup":
    case "rec":
    case "sum":
      return row(type.kind, type.fields);
    case "oper":
      return operatorType(type.args.map(node), node(type.res));
    case "var":
      return named(type.name);
    case "app":
    case "const":
    case undefined:
      return new TypeNode();
  }
};

interface Frame {
  readonly variables: Variables;
  /** The types of the parameters and picks that are visible. */
  readonly bound: ReadonlyMap<Binding, TypeNode>;
  /** For each visible local definition, the frame that contains it. */
  readonly locals: ReadonlyMap<Binding, Frame>;
  /** The types of the definitions in this frame that need only one expansion. */
  readonly expanded: Map<Binding, Signature>;
}

interface Signature {
  readonly parameters: readonly TypeNode[];
  readonly result: TypeNode;
}

/** A definition needs one expansion if its type is complete, or if it is a value that its surroundings determine. */
const isMonomorphic = (binding: Binding): boolean => {
  const variables: Variables = new Map();
  instantiate(binding.type, variables);
  if (variables.size === 0) return true;
  if (binding.arity > 0 || binding.body === undefined) return false;
  return binding.kind === "local" ? childrenOf(binding.body).length > 0 : variablesOf(binding).length > 0;
};

/** Infers the types of the variables, parameters, picks and results of definitions that some roots reach. */
export class TypeInference {
  readonly #types: CompiledQuint["types"];
  /** The type of a binding in each expansion. That of a definition is the type of its result. */
  readonly #uses = new Map<Binding, TypeNode[]>();
  readonly #top: Frame = { variables: new Map(), bound: new Map(), locals: new Map(), expanded: new Map() };

  /** The `unused` definitions do not add to the types of those that the `roots` reach. */
  constructor(types: CompiledQuint["types"], roots: readonly Binding[], unused: readonly Binding[]) {
    this.#types = types;
    for (const root of roots) this.#expand(root, this.#top);
    const counts = [...this.#uses.values()].map((uses) => [uses, uses.length] as const);
    // Callers come first, so that a definition gets its most general type only if nothing calls it.
    for (const binding of unused.toReversed()) if (!this.#uses.has(binding)) this.#expand(binding, this.#top);
    for (const [uses, count] of counts) uses.length = count;
  }

  /** A generic definition that is called with several types has alternatives in the parts in which these differ. */
  typeOf(binding: Binding | undefined): QuintType {
    const declared =
      binding?.type?.kind === "oper" && binding.kind !== "parameter" ? binding.type.res : binding?.type;
    const uses = (binding && this.#uses.get(binding)) ?? [];
    // The declared type gives the fields their order.
    return TypeNode.either(uses.map((type) => instantiate(declared, new Map()).unify(type)));
  }

  #record(binding: Binding, type: TypeNode): TypeNode {
    const uses = this.#uses.get(binding) ?? [];
    this.#uses.set(binding, uses);
    uses.push(type);
    return type;
  }

  #bind(bindings: readonly Binding[], frame: Frame): readonly [Frame, readonly TypeNode[]] {
    const bound = new Map(frame.bound);
    const types = bindings.map((binding) => {
      const type = this.#record(binding, instantiate(binding.type, frame.variables));
      bound.set(binding, type);
      return type;
    });
    return [{ ...frame, bound }, types];
  }

  #expand(binding: Binding, owner: Frame): Signature {
    const known = owner.expanded.get(binding);
    if (known !== undefined) return known;
    const { type, body } = binding;
    const [frame, parameters] = this.#bind(binding.parameters, {
      ...owner,
      variables: new Map(),
      expanded: new Map(),
    });
    const result = this.#record(binding, body ? this.#infer(body, frame) : new TypeNode());
    // The declared type of a constant is in another module than its value, so it has its own type variables.
    instantiate(type, new Map()).unify(binding.arity === 0 ? result : operatorType(parameters, result));
    if (binding.kind === "variable" || isMonomorphic(binding))
      owner.expanded.set(binding, { parameters, result });
    return { parameters, result };
  }

  /** Quint's types already relate the operands and the result of a built-in operator, by their type variables. */
  #infer(expression: Expression, frame: Frame): TypeNode {
    const raw = this.#types[expression.id]?.type;
    const type = instantiate(raw, frame.variables);
    switch (expression.kind) {
      case "literal":
        return type;
      case "builtin":
        for (const operand of expression.args) this.#infer(operand, frame);
        return type;
      case "call": {
        const result = this.#call(expression, frame);
        // A call that `asLambda` has made has the id of the operator.
        return raw?.kind === "oper" && expression.args.length > 0 ? result : type.unify(result);
      }
      case "lambda": {
        const [inner, parameters] = this.#bind(expression.parameters, frame);
        return type.unify(operatorType(parameters, this.#infer(expression.body, inner)));
      }
      case "let": {
        const locals = new Map(frame.locals).set(expression.binding, frame);
        return type.unify(this.#infer(expression.body, { ...frame, locals }));
      }
      case "pick": {
        const [inner, [element = new TypeNode()]] = this.#bind([expression.binding], frame);
        this.#infer(expression.set, frame).unify(new TypeNode("set", [["element", element]]));
        return this.#infer(expression.body, inner);
      }
    }
  }

  #call({ target, args }: ExpressionOf<"call">, frame: Frame): TypeNode {
    const operands = args.map((operand) => this.#infer(operand, frame));
    let callee = frame.bound.get(target);
    if (callee === undefined) {
      const { parameters, result } = this.#expand(target, frame.locals.get(target) ?? this.#top);
      callee = target.arity === 0 ? result : operatorType(parameters, result);
    }
    if (args.length === 0) return callee;
    const result = new TypeNode();
    callee.unify(operatorType(operands, result));
    return result;
  }
}
