/**
 * An initializer may chain actions with `then`, `reps` and `expect`, but an initial predicate of TLA+ has only one
 * state. Such an initializer is rewritten as a pick from the set of the states in which the chain can end.
 *
 * An action becomes a function from a store to a set of stores. A store is a record of two states, `now` and `next`.
 * A state has a field for each variable, which is a tuple that is empty until the variable is assigned. Definitions
 * that use variables are inlined, because they read the store.
 */
import { INIT_CHAINS } from "../translation.ts";
import { isEffect } from "./expressions.ts";
import { Refusal } from "./refusal.ts";
import {
  argumentAt,
  asLambda,
  builtin,
  reachableFrom,
  variablesOf,
  type Binding,
  type Expression,
  type ExpressionOf,
} from "./resolve.ts";
import type { Term } from "./terms.ts";
import type { NodeId } from "./tree.ts";

const isChain = (expression: Expression): boolean =>
  expression.kind === "builtin" && ["then", "reps", "expect"].includes(expression.name);

const hasChain = (expression: Expression | undefined): boolean =>
  [...reachableFrom(expression)].some(isChain);

/** Returns an initializer with the same initial states that has no chain. */
export const withoutChains = (init: Binding): Binding => {
  const { id, body } = init;
  if (body === undefined || !hasChain(body)) return init;
  const variables = [...new Set(variablesOf(init))];
  const rewriter = new ChainRewriter(variables, id, (variable) => `variable${variables.indexOf(variable)}`);
  const assigned = [...reachableFrom(body)].flatMap((part) =>
    part.kind === "builtin" && part.name === "assign" ? part.args.slice(0, 1) : [],
  );
  const last = newName("store", id);
  const assignments = variables
    .filter((variable) => assigned.some((name) => name.kind === "call" && name.target === variable))
    .map((variable) => builtin(id, "assign", use(variable), rewriter.read(use(last), "next", variable)));
  const set = rewriter.storesAfter({ expression: body, env: new Map() }, rewriter.emptyStore());
  return {
    ...init,
    body: { kind: "pick", id, binding: last, set, body: builtin(id, "actionAll", ...assignments) },
  };
};

/**
 * Returns the definition of the set of the lists of states that the chains of an initializer pass through, or undefined
 * if it has none. Its parameter is unused, and keeps TLC from evaluating it at every start.
 */
export const chainsOf = (init: Binding, identifierOf: (variable: Binding) => string): Binding | undefined => {
  const { id, body } = init;
  if (body === undefined || !hasChain(body)) return undefined;
  const rewriter = new ChainRewriter([...new Set(variablesOf(init))], id, identifierOf, true);
  return {
    ...newName(INIT_CHAINS, id),
    kind: "definition",
    arity: 1,
    parameters: [newName("unused", id)],
    body: rewriter.pathsOf({ expression: body, env: new Map() }),
  };
};

const newName = (name: string, id: NodeId): Binding => ({
  kind: "parameter",
  id,
  name,
  arity: 0,
  type: undefined,
  parameters: [],
});

const use = (target: Binding): Expression => ({ kind: "call", id: target.id, target, args: [] });

/** Returns whether a term may assign a variable or pick a value. */
const isAction = ({ expression, env }: Term): boolean =>
  [...reachableFrom(expression)].some((part) => {
    const argument = part.kind === "call" ? env.get(part.target) : undefined;
    return isEffect(part) || (argument !== undefined && isAction(argument));
  });

/** Rewrites a term, in the scope of the names that its surroundings have bound. */
type Rewrite = (term: Term) => Expression;

/** In the terms of this class, `env` has the meaning of every local name. A bound name means a new one. */
class ChainRewriter {
  readonly #variables: readonly Binding[];
  readonly #id: NodeId;
  readonly #fieldName: (variable: Binding) => string;
  /** Whether a store also has `path`, the list of the states after the earlier links. */
  readonly #keepsPath: boolean;

  constructor(
    variables: readonly Binding[],
    id: NodeId,
    fieldName: (variable: Binding) => string,
    keepsPath = false,
  ) {
    this.#fieldName = fieldName;
    this.#keepsPath = keepsPath;
    this.#variables = variables;
    this.#id = id;
  }

  emptyStore(): Expression {
    const fields = this.#variables.flatMap((variable) => [this.#fieldOf(variable), this.#op("Tup")]);
    return this.#store(this.#op("Rec", ...fields), this.#op("List"));
  }

  pathsOf(action: Term): Expression {
    return this.#each("map", this.storesAfter(action, this.emptyStore()), (store) => this.#pathTo(store));
  }

  read(store: Expression, state: "now" | "next", variable: Binding): Expression {
    const slot = this.#op("field", this.#op("field", store, this.#literal(state)), this.#fieldOf(variable));
    return this.#op("item", slot, this.#literal(1n));
  }

  /** Returns the set of the stores that an action leads to. It is empty if the action is not enabled. */
  storesAfter(term: Term, store: Expression): Expression {
    const { expression, env } = term;
    const after: Rewrite = (part) => this.storesAfter(part, store);
    const value = (part: Expression): Expression => this.#value({ expression: part, env }, store);
    if (!isAction(term)) return this.#op("ite", value(expression), this.#op("Set", store), this.#op("Set"));
    if (expression.kind === "pick") {
      const { id, binding, body, set } = expression;
      const choice = this.#lambda({ kind: "lambda", id, parameters: [binding], body }, env, after);
      return this.#op("flatten", this.#op("map", value(set), choice));
    }
    return expression.kind === "builtin"
      ? this.#combine(expression, env, store)
      : this.#inline(term, store, after);
  }

  #combine(call: ExpressionOf<"builtin">, env: Term["env"], store: Expression): Expression {
    const term = (index: number): Term => ({ expression: argumentAt(call, index), env });
    const after = (index: number, from = store): Expression => this.storesAfter(term(index), from);
    const value = (index: number, from = store): Expression => this.#value(term(index), from);
    const laterIndexes = [...call.args.keys()].slice(1);
    switch (call.name) {
      case "assign":
        return this.#op("Set", this.#assign(argumentAt(call, 0), value(1), store));
      case "actionAll":
      case "and":
        return laterIndexes.reduce(
          (stores, index) => this.#flatMap(stores, (from) => after(index, from)),
          after(0),
        );
      case "actionAny":
        return laterIndexes.reduce((stores, index) => this.#op("union", stores, after(index)), after(0));
      case "ite":
        return { ...call, args: [value(0), after(1), after(2)] };
      case "matchVariant": {
        const arm = (part: Expression): Expression =>
          part.kind === "literal"
            ? part
            : this.#lambda(asLambda(part), env, (body) => this.storesAfter(body, store));
        return { ...call, args: [value(0), ...call.args.slice(1).map(arm)] };
      }
      case "then":
        return this.#flatMap(this.#shifted(after(0)), (from) => after(1, from));
      case "expect":
        return this.#each("filter", after(0), (from) =>
          builtin(call.id, "assert", value(1, this.#shift(from))),
        );
      case "reps": {
        const [stores, round] = [newName("stores", call.id), newName("round", call.id)];
        const isFirst = this.#op("eq", use(round), this.#literal(0n));
        const starts = this.#op("ite", isFirst, use(stores), this.#shifted(use(stores)));
        const body = this.#flatMap(starts, (from) =>
          this.#apply(term(1), [{ expression: use(round), env: new Map() }], from, (part) =>
            this.storesAfter(part, from),
          ),
        );
        const step: Expression = { kind: "lambda", id: call.id, parameters: [stores, round], body };
        return this.#op(
          "foldl",
          this.#op("range", this.#literal(0n), value(0)),
          this.#op("Set", store),
          step,
        );
      }
      default:
        throw new Refusal(
          call.id,
          `the operator ${call.name} cannot be applied to an action in init`,
          "Combine actions only with all, any, if, match, then, reps and expect.",
        );
    }
  }

  #assign(variable: Expression, value: Expression, store: Expression): Expression {
    if (variable.kind !== "call" || variable.target.kind !== "variable")
      throw new Refusal(
        variable.id,
        "an assignment to a parameter is not supported",
        "Assign the variable by its name.",
      );
    const next = this.#op("field", store, this.#literal("next"));
    const changed = this.#op("with", next, this.#fieldOf(variable.target), this.#op("Tup", value));
    return this.#op("with", store, this.#literal("next"), changed);
  }

  #value(term: Term, store: Expression): Expression {
    const { expression, env } = term;
    const value: Rewrite = (part) => this.#value(part, store);
    if (expression.kind === "lambda") return this.#lambda(expression, env, value);
    if (expression.kind === "builtin")
      return { ...expression, args: expression.args.map((part) => value({ expression: part, env })) };
    return expression.kind === "call" && expression.target.kind === "variable"
      ? this.read(store, "now", expression.target)
      : this.#inline(term, store, value);
  }

  /** Replaces a name, a call or a local definition by its meaning. */
  #inline({ expression, env }: Term, store: Expression, rewrite: Rewrite): Expression {
    const termOf = (part: Expression): Term => ({ expression: part, env });
    if (expression.kind === "let") {
      const { binding, body } = expression;
      const meaning = termOf(meaningOf(binding));
      if (binding.arity === 0 && !isAction(meaning) && variablesOf(binding).length > 0 && hasChain(body))
        throw new Refusal(
          binding.id,
          `${binding.name} reads variables, so its value depends on where in the chain Quint first evaluates it`,
          "Pass the value as an argument to an action that contains the chain.",
        );
      return this.#bind([[binding, meaning]], { expression: body, env }, store, rewrite);
    }
    if (expression.kind !== "call") return expression;
    const { target, args } = expression;
    if (args.length < target.arity) return rewrite(termOf(asLambda(expression)));
    const usesStore =
      target.kind === "definition" && (variablesOf(target).length > 0 || isAction(termOf(expression)));
    const meaning =
      env.get(target) ?? (usesStore ? { expression: meaningOf(target), env: new Map() } : undefined);
    if (meaning === undefined)
      return { ...expression, args: args.map((part) => this.#value(termOf(part), store)) };
    return args.length === 0 ? rewrite(meaning) : this.#apply(meaning, args.map(termOf), store, rewrite);
  }

  #apply(operator: Term, args: readonly Term[], store: Expression, rewrite: Rewrite): Expression {
    const { parameters, body } = asLambda(operator.expression);
    const meanings = parameters.map((parameter, index) => [parameter, args[index]] as const);
    return this.#bind(meanings, { expression: body, env: operator.env }, store, rewrite);
  }

  /** A value is computed in the store of the call, as in Quint. An operator or an action is inlined at each use. */
  #bind(
    [first, ...others]: readonly (readonly [Binding, Term | undefined])[],
    body: Term,
    store: Expression,
    rewrite: Rewrite,
  ): Expression {
    const [name, meaning] = first ?? [];
    if (name === undefined || meaning === undefined) return rewrite(body);
    const rest = (term: Term): Expression =>
      this.#bind(others, { ...body, env: new Map(body.env).set(name, term) }, store, rewrite);
    if (name.arity > 0 || isAction(meaning)) return rest(meaning);
    const binding: Binding = { ...name, kind: "local", body: this.#value(meaning, store) };
    return { kind: "let", id: this.#id, binding, body: rest({ expression: use(binding), env: new Map() }) };
  }

  #lambda(lambda: ExpressionOf<"lambda">, env: Term["env"], rewrite: Rewrite): Expression {
    const inner = new Map(env);
    const parameters = lambda.parameters.map((parameter) => {
      const copy: Binding = { ...parameter, kind: "parameter" };
      inner.set(parameter, { expression: use(copy), env: new Map() });
      return copy;
    });
    return { ...lambda, parameters, body: rewrite({ expression: lambda.body, env: inner }) };
  }

  #each(operator: "map" | "filter", stores: Expression, body: (store: Expression) => Expression): Expression {
    const store = newName("store", this.#id);
    return this.#op(operator, stores, {
      kind: "lambda",
      id: this.#id,
      parameters: [store],
      body: body(use(store)),
    });
  }

  #flatMap(stores: Expression, body: (store: Expression) => Expression): Expression {
    return this.#op("flatten", this.#each("map", stores, body));
  }

  /** A variable keeps its value until an action assigns it again. */
  #shift(store: Expression): Expression {
    return this.#store(this.#op("field", store, this.#literal("next")), this.#pathTo(store));
  }

  #pathTo(store: Expression): Expression {
    const field = (name: string): Expression => this.#op("field", store, this.#literal(name));
    return this.#op("append", field("path"), field("next"));
  }

  #shifted(stores: Expression): Expression {
    return this.#each("map", stores, (store) => this.#shift(store));
  }

  #store(state: Expression, path: Expression): Expression {
    const more = this.#keepsPath ? [this.#literal("path"), path] : [];
    return this.#op("Rec", this.#literal("now"), state, this.#literal("next"), state, ...more);
  }

  #fieldOf(variable: Binding): Expression {
    return this.#literal(this.#fieldName(variable));
  }

  #literal(value: string | bigint): Expression {
    return { kind: "literal", id: this.#id, value };
  }

  #op(name: string, ...args: readonly Expression[]): Expression {
    return builtin(this.#id, name, ...args);
  }
}

const meaningOf = (binding: Binding): Expression => {
  const { id, parameters, body = use(binding) } = binding;
  return parameters.length === 0 ? body : { kind: "lambda", id, parameters, body };
};
