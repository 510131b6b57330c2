import { memoize } from "../../../common/collections.ts";
import {
  fieldsOf,
  isDisjunction,
  subexpressionsOf,
  symbolsUsedBy,
  uidsOf,
  type Application,
  type Definition,
  type Expression,
  type OperatorRef,
} from "../../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { definingModule, globalDefinition } from "../../../spec/syntax/specModel.ts";
import { childValues, type TlaValue } from "../../../spec/values/value.ts";
import { tryParseTlaValue } from "../../../spec/values/valueParser.ts";
import type { SourceRange } from "../../../tlc/messages.ts";
import { fixedPaths, type Path } from "./fixedPaths.ts";
import { literalOf } from "./loggedAtoms.ts";
import { OPERATOR_RULES, ORDER_OPERATORS, PRINTED_OPERAND, type Operation } from "./operatorRules.ts";
import { anyOf, collectionOf, imageOf, recordOf, tupleOf, ValueClass } from "./valueClass.ts";

/** An operand: a value if it is called without operands, and otherwise an operator. */
type Operand = (operands?: readonly Operand[]) => ValueClass;
/** The meaning of each bound symbol, by UID. */
type Scope = (uid: string) => Operand | undefined;

const extend = (scope: Scope, entries: Iterable<readonly [string, Operand]>): Scope => {
  const symbols = new Map(entries);
  return (uid) => symbols.get(uid) ?? scope(uid);
};

const ROOT: Scope = () => undefined;
const fresh = (): ValueClass => new ValueClass();

/** `x' \in a..b`, `x \in a..b`, or a CHOOSE. */
export interface Choice {
  readonly at: SourceRange;
  readonly element: ValueClass;
  /** The variable that is taken from the interval. Absent for a CHOOSE. */
  readonly variable?: VariableReference;
  /** The parts of the element in which all candidates of a CHOOSE are equal. */
  readonly fixed?: readonly Path[];
}

export interface VariableReference {
  readonly name: string;
  readonly isPrimed: boolean;
}

/** Definitions are expanded at each call, so that a helper does not join the classes of its callers. */
const MAX_CALLS = 100_000;

/**
 * Infers which values of a spec can meet, and what the spec does with them, in the given formulas and in the
 * definitions that are requested later. The result errs on the safe side: it may join classes needlessly, and an operator without a rule counts
 * as doing anything with its operands.
 */
export class ValueFlow {
  readonly operations: Operation[] = [];
  /** The operands of each comparison by order. */
  readonly comparisons: (readonly ValueClass[])[] = [];
  readonly choices: Choice[] = [];
  /** The formulas that have been analyzed. */
  readonly formulas: Expression[] = [];
  /** The values that the spec uses in an unknown way, including all their parts. */
  readonly opaque: (readonly [ValueClass, SourceRange])[] = [];
  /** Returns the class of a variable, a constant or an action's parameter, by UID. */
  readonly symbol: (uid: string) => ValueClass = memoize(fresh, String);
  readonly #spec: LoadedSpec;
  readonly #loggedConstants: readonly string[];
  readonly #parameters: ReadonlySet<string>;
  /** The particular expressions that denote a variable, to which TLC can assign a value. */
  readonly #variables = new WeakMap<ValueClass, VariableReference>();
  /** The values that the cfg gives to constants and definitions. */
  readonly #assigned = new Map<string, TlaValue | null>();
  #calls = 0;

  /** `loggedConstants` are set by the trace instead of the cfg. `parameters` are the UIDs of those of the actions. */
  constructor(
    spec: LoadedSpec,
    loggedConstants: readonly string[],
    parameters: ReadonlySet<string>,
    formulas: readonly Expression[],
  ) {
    this.#spec = spec;
    this.#loggedConstants = loggedConstants;
    this.#parameters = parameters;
    for (const { name, kind, text } of spec.cfg.constants)
      if (kind === "value" && !this.#assigned.has(name)) this.#assigned.set(name, tryParseTlaValue(text));
    for (const { uid, name } of spec.model.variables)
      this.#variables.set(this.symbol(uid), { name, isPrimed: false });
    this.formulas.push(...formulas);
    for (const formula of formulas) this.#infer(formula, ROOT);
  }

  /** Whether some calls were not expanded, so that a class may lack its type. */
  get isTruncated(): boolean {
    return this.#calls > MAX_CALLS;
  }

  /** Applies an operator to logged values, and returns the classes of its operands by name and of its result. */
  readonly applied: (definition: Definition) => {
    readonly operands: ReadonlyMap<string, ValueClass>;
    readonly result: ValueClass;
  } = memoize(
    (definition: Definition) => {
      this.formulas.push(definition.body);
      const operands = new Map(definition.parameters.map(({ name }) => [name, fresh()]));
      return {
        operands,
        result: this.#expand(
          definition,
          [...operands.values()].map((value) => () => value),
          ROOT,
        ),
      };
    },
    ({ uid }) => uid,
  );

  /** Returns the class of a variable, a constant or a definition. One with parameters counts as a function. */
  readonly named: (name: string) => ValueClass | undefined = memoize((name: string) => {
    const { model } = this.#spec;
    const symbol =
      [...model.variables, ...model.constants].find((candidate) => candidate.name === name) ??
      globalDefinition(name, model);
    if (symbol !== undefined && "parameters" in symbol && symbol.parameters.length > 0) {
      const { operands, result } = this.applied(symbol);
      return collectionOf(
        result,
        operands.size > 1 ? tupleOf([...operands.values()]) : anyOf(...operands.values()),
      );
    }
    if (symbol !== undefined && "body" in symbol) this.formulas.push(symbol.body);
    return (
      symbol &&
      this.#call(
        { kind: "kind" in symbol ? "declared" : "defined", uid: symbol.uid, name },
        [],
        ROOT,
        symbol.at,
      )
    );
  }, String);

  #infer(expression: Expression, scope: Scope): ValueClass {
    switch (expression.kind) {
      case "number":
        return new ValueClass(literalOf({ "#bigint": expression.text }));
      case "string":
        return new ValueClass(expression.text);
      case "at":
        return scope("@")?.() ?? fresh();
      case "let": {
        const values = expression.definitions
          .flatMap((uid) => this.#spec.model.definitions.get(uid) ?? [])
          .filter(({ parameters }) => parameters.length === 0);
        const inner: Scope = extend(
          scope,
          values.map((value) => [
            value.uid,
            memoize(
              () => this.#expand(value, [], inner),
              () => "",
            ),
          ]),
        );
        return this.#infer(expression.body, inner);
      }
      case "substitution": {
        const symbols = expression.substitutions.map(
          ({ uid, value }) => [uid, this.#operand(value, scope)] as const,
        );
        return this.#infer(expression.body, extend(scope, symbols));
      }
      case "apply":
        return expression.bound.length > 0
          ? this.#quantify(expression, scope)
          : this.#apply(expression, scope);
      case "operator":
      case "opaque":
        return this.#unknown([], expression.at);
    }
  }

  #operand(expression: Expression, scope: Scope): Operand {
    return (operands = []) =>
      expression.kind === "operator"
        ? this.#call(expression.operator, operands, scope, expression.at)
        : this.#infer(expression, scope);
  }

  #apply(expression: Application, scope: Scope): ValueClass {
    const { operator, operands, at } = expression;
    const infer = (part?: Expression, inner = scope): ValueClass =>
      part ? this.#infer(part, inner) : fresh();
    const [first, second] = operands;
    if (operator.name === "$RcdConstructor")
      return recordOf(fieldsOf(operands).map(([name, value]) => [name, infer(value)]));
    if (operator.name === "$SetOfRcds")
      return collectionOf(recordOf(fieldsOf(operands).map(([name, set]) => [name, infer(set).item()])));
    if (operator.name === "$Case")
      return anyOf(
        ...operands.flatMap((arm) =>
          subexpressionsOf(arm)
            .map((part) => infer(part))
            .slice(1),
        ),
      );
    if (operator.name === "$Except") {
      const container = infer(first);
      for (const [path, value] of operands.slice(1).map(subexpressionsOf)) {
        const target = (path ? subexpressionsOf(path) : [])
          .map((key) => infer(key))
          .reduce(imageOf, container);
        target.join(infer(value, extend(scope, [["@", () => target]])));
      }
      return container;
    }
    // Membership in an interval only compares, whereas the interval's size depends on the distance of its bounds.
    if (/^\\(?:not)?in$/.test(operator.name) && second?.kind === "apply" && second.operator.name === "..") {
      const [element, bounds] = [infer(first), second.operands.map((bound) => infer(bound))];
      const variable = this.#variables.get(element);
      if (variable && operator.name === "\\in" && bounds.some(({ constant }) => constant === undefined))
        this.choices.push({ at, element, variable });
      this.comparisons.push([element, ...bounds]);
      anyOf(element, ...bounds).use("order", at);
      return fresh();
    }
    if (operator.name === "'" || operator.name === "$Nop")
      return this.#copy(infer(first), fresh(), operator.name === "'");
    return this.#call(
      operator,
      operands.map((operand) => this.#operand(operand, scope)),
      scope,
      at,
    );
  }

  #quantify(expression: Application, scope: Scope): ValueClass {
    const {
      operator: { name },
      operands: [body],
      bound,
    } = expression;
    if (
      name === "$BoundedExists" &&
      body?.kind === "apply" &&
      (body.operator.name === name || isDisjunction(body))
    ) {
      // In `\E n \in Nat : A(n) \/ B(n)`, the arguments of A and B never meet.
      for (const part of body.operands)
        this.#quantify({ ...expression, bound: [...bound, ...body.bound], operands: [part] }, scope);
      return fresh();
    }
    const symbols = new Map<string, Operand>();
    const groups = bound.flatMap((group) =>
      group.tuple ? [group] : group.uids.map((uid) => ({ ...group, uids: [uid] })),
    );
    const elements = groups.map(({ uids, tuple, domain }) => {
      const element = domain === null ? fresh() : this.#infer(domain, extend(scope, symbols)).item();
      for (const [index, uid] of uids.entries())
        symbols.set(uid, this.#bind(uid, tuple ? element.field(index + 1) : element));
      return element;
    });
    const result = body ? this.#infer(body, extend(scope, symbols)) : fresh();
    // A recursive function binds its own name first.
    const itself = name === "$RecursiveFcnSpec" && bound[0]?.domain === null ? elements.splice(0, 1) : [];
    const element = elements.length > 1 ? tupleOf(elements) : anyOf(...elements);
    if (name.includes("Fcn")) return collectionOf(result, element).join(...itself);
    if (name === "$BoundedChoose")
      this.choices.push({ at: expression.at, element, fixed: fixedPaths(expression, this.#spec.model) });
    if (name.endsWith("Choose")) return element;
    if (name === "$SubsetOf") return collectionOf(element);
    return name === "$SetOfAll" ? collectionOf(result) : fresh();
  }

  /** Makes `copy` denote the same value, and the same variable if `value` denotes one. */
  #copy(value: ValueClass, copy: ValueClass, addsPrime = false): ValueClass {
    const variable = this.#variables.get(value);
    if (variable !== undefined && this.#variables.get(copy)?.isPrimed !== true)
      this.#variables.set(copy, { ...variable, isPrimed: variable.isPrimed || addsPrime });
    return copy.join(value);
  }

  #bind(uid: string, value: ValueClass): Operand {
    // The copy has no `constant`, because a recursive call may pass another value.
    const bound = this.#copy(value, this.#parameters.has(uid) ? this.symbol(uid) : fresh());
    return () => bound;
  }

  #call(
    { uid, name, kind }: OperatorRef,
    operands: readonly Operand[],
    scope: Scope,
    at: SourceRange,
  ): ValueClass {
    if (kind === "builtin" && !this.#assigned.has(name) && !this.#spec.model.definitions.has(uid))
      return this.#callStandard(name, operands, at);
    const bound = scope(uid);
    if (bound !== undefined) return bound(operands);
    if (kind === "declared" && this.#loggedConstants.includes(name)) return this.symbol(uid);
    const { model } = this.#spec;
    const definition = model.definitions.get(uid);
    const assigned = this.#assigned.get(name);
    if (assigned !== undefined && (definition === undefined || definition.body.kind === "opaque"))
      return asConstant(name, classOfValue(assigned));
    if (definition === undefined && kind !== "builtin") return this.symbol(uid);
    if (definition !== undefined && definition.body.kind !== "opaque") {
      const result = this.#expand(definition, operands, scope);
      if (kind === "declared") asConstant(name, result);
      return this.#isStub(definition) ? this.#unknown(operands, at) : result;
    }
    return this.#callStandard(name.replace(/^(?:\w+!)+/, ""), operands, at);
  }

  /** A constant operator of a jar that ignores a parameter is taken to be implemented in Java. */
  readonly #isStub: (definition: Definition) => boolean = memoize(
    (definition: Definition) => {
      const { model, modules } = this.#spec;
      const { file = "" } = modules.byName.get(definingModule(definition)) ?? {};
      if (definition.level > 0 || !file.includes(".jar!/")) return false;
      const used = symbolsUsedBy(definition.body, model);
      return definition.parameters.some(({ uid }) => !used.has(uid));
    },
    ({ uid }) => uid,
  );

  #callStandard(name: string, operands: readonly Operand[], at: SourceRange): ValueClass {
    if (name === "SelectSeq" || name === "SortSeq") {
      const sequence = this.#callStandard("Tail", operands.slice(0, 1), at);
      operands[1]?.([() => sequence.item(), () => sequence.item()]);
      return sequence;
    }
    const rule = OPERATOR_RULES.get(name);
    if (rule === undefined) return this.#unknown(operands, at);
    const values = operands.map((operand, index) =>
      PRINTED_OPERAND.get(name) === index ? fresh() : operand(),
    );
    const [first = fresh(), second = fresh()] = values;
    if (ORDER_OPERATORS.includes(name)) this.comparisons.push(values);
    return rule({ operands: values, first, second, at, operations: this.operations });
  }

  #expand({ uid, parameters, body, at }: Definition, operands: readonly Operand[], scope: Scope): ValueClass {
    if ((this.#calls += 1) > MAX_CALLS) {
      const { variables, constants } = this.#spec.model;
      const isFirst = this.#calls === MAX_CALLS + 1;
      const uids = isFirst ? [...uidsOf([...variables, ...constants]), ...this.#parameters] : [];
      return this.#unknown([...operands, ...uids.map((symbol) => () => this.symbol(symbol))], at);
    }
    const symbols = parameters.map((parameter, index) => {
      const operand = operands[index] ?? (() => this.#unknown([], at));
      return [parameter.uid, parameter.arity > 0 ? operand : this.#bind(parameter.uid, operand())] as const;
    });
    const result = fresh();
    const recurse: Operand = (inner = []) => {
      for (const [index, [, symbol]] of symbols.entries())
        if (parameters[index]?.arity === 0) symbol().join(inner[index]?.() ?? fresh());
      return result;
    };
    return this.#infer(body, extend(scope, [...symbols, [uid, recurse]])).join(result);
  }

  #unknown(operands: readonly Operand[], at: SourceRange): ValueClass {
    const result = fresh();
    for (const value of [result, ...operands.map((operand) => operand())]) this.opaque.push([value, at]);
    return result;
  }
}

/** Returns the class of a value in the cfg, which has only atoms and sets. */
const classOfValue = (value: TlaValue | null): ValueClass => {
  if (value?.kind === "int" || value?.kind === "string") return new ValueClass(value.value);
  if (value?.kind === "set") return collectionOf(anyOf(...childValues(value).map(classOfValue)));
  const result = fresh();
  if (value?.kind === "model") result.facts.modelValues.add(value.name);
  return result;
};

/** Records in the elements of a set that they belong to this constant. */
const asConstant = (name: string, value: ValueClass): ValueClass => {
  value.facts.item?.facts.elementOf.add(name);
  return value;
};
