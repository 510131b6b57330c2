import { isInt32 } from "../../../../traces/format/itf.ts";
import type { TraceHeader } from "../../../../traces/format/traceTypes.ts";
import { memoize } from "../../../common/collections.ts";
import type { ActionArgument, ActionOccurrence } from "../../../spec/actions/actionContext.ts";
import { isOtherGuard, makeApplication, type Definition } from "../../../spec/syntax/expression.ts";
import { unqualifiedName } from "../../../spec/syntax/scope.ts";
import { globalDefinition } from "../../../spec/syntax/specModel.ts";
import { childValues, fromItf, type TlaValue } from "../../../spec/values/value.ts";
import { tryParseTlaValue } from "../../../spec/values/valueParser.ts";
import { ARITHMETIC, OPERATOR_RULES } from "../../convert/values/operatorRules.ts";
import {
  anyOf,
  collectionOf,
  imageOf,
  recordOf,
  tupleOf,
  ValueClass,
} from "../../convert/values/valueClass.ts";
import { newBoundValue, occurrenceTerms } from "./occurrenceTerms.ts";
import {
  AnalysisError,
  asBranching,
  emptyScope,
  enterBinder,
  extendScope,
  isTerm,
  lookUp,
  operandsOf,
  operatorOf,
  unfold,
  type BinderGroup,
  type BoundValue,
  type SpecFacts,
  type Term,
} from "../../../spec/syntax/terms.ts";

/** A constant set: the integers from `least` on, or the given strings and integers. */
export type ConstantTest = { readonly least: number } | { readonly elements: readonly TlaValue[] };

/** Which outcome of a formula or of a membership test the renaming has to preserve. */
type Polarity = "true" | "false" | "both";

const OPPOSITE = { true: "false", false: "true", both: "both" } as const;

const names = (text: string): ReadonlySet<string> => new Set(text.split(" "));

const CONNECTIVES = names("\\land \\lor $ConjList $DisjList");
const FORMULAS = names(
  "\\land \\lor $ConjList $DisjList \\lnot => \\equiv = /= \\in \\notin \\subseteq UNCHANGED $BoundedExists $BoundedForall",
);

/** The operators that commute with any renaming of their operands, except those at the listed positions. */
const COPYING: ReadonlyMap<string, readonly number[]> = new Map<string, readonly number[]>([
  ...[...names("$Tuple $SetEnumerate \\union UNION Append Head Tail \\o @@ TRUE FALSE")].map(
    (name) => [name, []] as const,
  ),
  ["$FcnApply", [1]],
  ["$RcdSelect", [1]],
  [":>", [0]],
  ["SubSeq", [1, 2]],
]);

/** The operators that depend only on the values of their operands, which therefore must not be renamed. */
const INSPECTING = names(
  "+ - * ^ \\div % -. < > \\leq \\geq .. \\intersect \\ Cardinality IsFiniteSet ToString SUBSET Seq Nat Int STRING BOOLEAN $SetOfFcns $SetOfRcds $Pair $CartesianProd",
);

/** The strings that are spelled the same in a spec and in a request. */
const PLAIN_STRING = /^[ !#-[\]-_a-~]*$/u;

const fresh = (): ValueClass => new ValueClass();

const refuse = (): never => {
  throw new AnalysisError();
};

/** The plan of a renaming has only 32-bit constants, so an action with a larger one is refused. */
const smallInteger = (values: ValueClass): ValueClass =>
  (Number(values.constant) | 0) === values.constant ? values : refuse();

const isAtom = ({ kind }: TlaValue): boolean => ["int", "string", "model", "bool"].includes(kind);

/**
 * Finds the conditions under which a renaming H maps each step of an action to a step. H renames the strings and
 * integers of each class by its own function, which need not be injective. It never renames a key or a literal.
 *
 * Each method records what H must satisfy for a term, and throws an AnalysisError for any construct without a rule.
 */
export class RenamingCheck {
  /** H must neither move a value into one of these sets nor out of it. */
  readonly tests: (readonly [ValueClass, ConstantTest])[] = [];
  readonly variable: (name: string) => ValueClass = memoize(fresh, String);

  readonly #facts: SpecFacts;
  readonly #constants: NonNullable<TraceHeader["constants"]>;
  readonly #classes = new Map<BoundValue, ValueClass>();
  /** The classes of the parameters of the recursive operators that are being analyzed, and then of their results. */
  readonly #signatures = new Map<BoundValue, readonly ValueClass[]>();
  /** The classes on which H must be the identity, for the current action. */
  #rigid: ValueClass[] = [];

  constructor(facts: SpecFacts, constants: NonNullable<TraceHeader["constants"]>) {
    this.#facts = facts;
    this.#constants = constants;
  }

  action(occurrences: readonly ActionOccurrence[]): {
    readonly parameters: ReadonlyMap<string, ValueClass>;
    readonly rigid: readonly ValueClass[];
  } {
    this.#rigid = [];
    const parameters = new Map<string, ValueClass>();
    for (const occurrence of occurrences) {
      const { groups, conditions, boundArguments, bodyWith } = occurrenceTerms(occurrence, this.#facts);
      this.#bind(groups, (domain) => this.#members(domain, "true"));
      const values = occurrence.args.map((argument, index) => {
        const value = boundArguments[index] ?? this.#newSymbol(this.#constantArgument(argument));
        const { parameter } = argument;
        parameters.set(parameter, (parameters.get(parameter) ?? fresh()).join(this.#classOf(value)));
        return value;
      });
      for (const formula of [...conditions, bodyWith(values)]) this.#formula(formula, "true");
    }
    return { parameters, rigid: this.#rigid };
  }

  /** An argument such as the one in `Read(None)` is only available as text. */
  #constantArgument({ text }: ActionArgument): ValueClass {
    const word = text.replace(/^\(+|\)+$/gu, "");
    if (/^(?:\d+|"\w*"|TRUE|FALSE)$/u.test(word)) return this.#literal(tryParseTlaValue(word) ?? refuse());
    const { model } = this.#facts.spec;
    const symbol =
      model.constants.find(({ name }) => name === word) ?? globalDefinition(word, model) ?? refuse();
    const operator = {
      kind: "kind" in symbol ? "declared" : "defined",
      uid: symbol.uid,
      name: word,
    } as const;
    const expression = makeApplication(operator, { at: symbol.at, level: 0 });
    return this.#value({ expression, scope: emptyScope(this.#facts) });
  }

  /** The formula keeps the given outcome under H. */
  #formula(formula: Term, polarity: Polarity): void {
    const term = this.#resolve(formula);
    const operator = operatorOf(term) ?? "";
    const operands = operandsOf(term);
    const [first = term, second = term] = operands;
    const branching = asBranching(term);
    if (CONNECTIVES.has(operator)) for (const operand of operands) this.#formula(operand, polarity);
    else if (branching !== undefined) {
      for (const test of tests(branching.tests)) this.#formula(test, "both");
      for (const branch of branching.branches) this.#formula(branch, polarity);
    } else if (operator === "\\lnot" || operator === "=>") {
      this.#formula(first, OPPOSITE[polarity]);
      if (operator === "=>") this.#formula(second, polarity);
    } else if (operator === "\\equiv") for (const operand of operands) this.#formula(operand, "both");
    else if (operator === "=") this.#equality(first, second, polarity);
    else if (operator === "/=") this.#equality(first, second, OPPOSITE[polarity]);
    else if (operator === "UNCHANGED") this.#equality(first, first, polarity);
    else if (operator === "\\in") this.#value(first).join(this.#members(second, polarity));
    else if (operator === "\\notin") this.#value(first).join(this.#members(second, OPPOSITE[polarity]));
    else if (operator === "\\subseteq") this.#value(first).item().join(this.#members(second, polarity));
    else if (operator === "$BoundedExists" || operator === "$BoundedForall") {
      // One element is enough if H keeps it in the set. Otherwise every element of the new set must be an image.
      const needsOne = polarity === (operator === "$BoundedExists" ? "true" : "false");
      const { groups, body } = enterBinder(term);
      this.#bind(groups, (domain) => (needsOne ? this.#members(domain, "true") : this.#value(domain).item()));
      for (const part of body) this.#formula(part, polarity);
    } else this.#value(term);
  }

  /** Equal values stay equal. Different ones stay different if nothing else is renamed to one of them. */
  #equality(left: Term, right: Term, polarity: Polarity): void {
    const values = anyOf(this.#value(left), this.#value(right));
    if (polarity !== "true" && !this.#isLiteral(left) && !this.#isLiteral(right)) this.#rigid.push(values);
  }

  #isLiteral(value: Term): boolean {
    const term = this.#resolve(value);
    const { kind } = term.expression;
    if (kind === "number" || kind === "string" || this.#constantOf(term) !== undefined) return true;
    return (
      ["TRUE", "FALSE", "-.", "$Tuple", "$SetEnumerate", "$RcdConstructor", "$Pair"].includes(
        operatorOf(term) ?? "",
      ) && operandsOf(term).every((operand) => this.#isLiteral(operand))
    );
  }

  /** Returns the class of the elements of a set. `x \in set` keeps the given outcome under H. */
  #members(set: Term, polarity: Polarity): ValueClass {
    const term = this.#resolve(set);
    const operands = operandsOf(term);
    const [first = term, second = term] = operands;
    const members = (part: Term): ValueClass => this.#members(part, polarity);
    const operator = operatorOf(term) ?? "";
    if (["Int", "STRING", "BOOLEAN"].includes(operator)) return fresh();
    if (operator === "Nat") return this.#tested({ least: 0 });
    if (operator === "SUBSET" || operator === "Seq") return collectionOf(members(first));
    if (operator === "\\union" || operator === "\\intersect") return anyOf(...operands.map(members));
    if (operator === "\\") return anyOf(members(first), this.#members(second, OPPOSITE[polarity]));
    if (operator === "$CartesianProd") return tupleOf(operands.map(members));
    if (operator === "$SetOfRcds") return this.#record(term, members);
    if (operator === "$SetOfFcns") {
      this.#rigid.push(this.#value(first));
      return collectionOf(members(second));
    }
    if (operator === "$SubsetOf") return this.#filter(term, members, polarity);
    if (operator === "..") {
      const [low, high] = operands.map((bound) => this.#value(bound).constant);
      if (typeof low === "number" && typeof high === "number")
        return isInt32(high + 1) ? this.#tested({ least: low }, { least: high + 1 }) : refuse();
    }
    const constant = this.#constantOf(term);
    if (constant?.kind === "set" && constant.elements.every((element) => isAtom(element) && isPlain(element)))
      return this.#tested({ elements: constant.elements });
    const elements = this.#value(term).item();
    if (polarity !== "true" && !this.#isLiteral(term)) this.#rigid.push(elements);
    return elements;
  }

  #tested(...constantTests: readonly ConstantTest[]): ValueClass {
    const values = fresh();
    for (const test of constantTests) this.tests.push([values, test]);
    return values;
  }

  /** Returns the class of an expression `e`. Renaming its variables and bound symbols yields H(e). */
  #value(value: Term): ValueClass {
    const term = this.#resolve(value);
    const { expression, scope } = term;
    if (expression.kind === "number")
      return /^(?:0|[1-9]\d*)$/u.test(expression.text)
        ? smallInteger(new ValueClass(Number(expression.text)))
        : refuse();
    if (expression.kind === "string") return this.#literal({ kind: "string", value: expression.text });
    if (expression.kind === "at") return this.#classOf(lookUp(scope, "@"));
    if (expression.kind !== "apply") return refuse();
    const operator = operatorOf(term);
    if (operator !== undefined) return this.#application(term, operator);
    const { uid } = expression.operator;
    const definition = this.#facts.spec.model.definitions.get(uid);
    if (definition?.recursive === true) return this.#recursion(term, definition);
    const binding = lookUp(scope, uid);
    if (binding !== undefined) return this.#classOf(binding);
    const variable = this.#facts.variables.get(uid);
    return variable === undefined
      ? this.#literal(this.#constantOf(term) ?? refuse())
      : this.variable(variable);
  }

  #application(term: Term, operator: string): ValueClass {
    const operands = operandsOf(term);
    const [first = term] = operands;
    if (FORMULAS.has(operator)) {
      this.#formula(term, "both");
      return fresh();
    }
    const branching = asBranching(term);
    if (branching !== undefined) {
      for (const test of tests(branching.tests)) this.#formula(test, "both");
      return anyOf(...branching.branches.map((branch) => this.#value(branch)));
    }
    if (operator === "'") return this.#value(first);
    if (operator === "$RcdConstructor") return this.#record(term, (field) => this.#value(field));
    if (operator === "$Except") return this.#except(this.#value(first), operands.slice(1));
    if (term.expression.kind === "apply" && term.expression.bound.length > 0)
      return this.#binder(term, operator);
    const values = operands.map((operand) => this.#value(operand));
    const [left = fresh(), right = fresh()] = values;
    const applyRule = (): ValueClass =>
      (OPERATOR_RULES.get(operator) ?? refuse)({
        operands: values,
        first: left,
        second: right,
        at: term.expression.at,
        operations: [],
      });
    const rigidPositions = COPYING.get(operator);
    if (rigidPositions !== undefined) {
      this.#rigid.push(...values.filter((_, position) => rigidPositions.includes(position)));
      return applyRule();
    }
    const isArithmetic = Object.hasOwn(ARITHMETIC, operator) || operator === "-.";
    if (isArithmetic && values.every(({ constant }) => typeof constant === "number"))
      return smallInteger(applyRule());
    const result = fresh();
    // H keeps the keys of a function, and so the length of a sequence.
    if (operator === "Len" || operator === "DOMAIN") left.key();
    else this.#rigid.push(...(INSPECTING.has(operator) ? values : refuse()));
    this.#rigid.push(result);
    return result;
  }

  #binder(term: Term, operator: string): ValueClass {
    const elementsOf = (domain: Term): ValueClass => this.#value(domain).item();
    if (operator === "$SubsetOf") return collectionOf(this.#filter(term, elementsOf, "both"));
    if (operator === "$BoundedChoose") {
      const element = this.#filter(term, elementsOf, "both");
      this.#rigid.push(element);
      return element;
    }
    if (operator !== "$SetOfAll" && operator !== "$FcnConstructor") return refuse();
    const { groups, body } = enterBinder(term);
    const elements = this.#bind(groups, elementsOf);
    if (operator === "$FcnConstructor") this.#rigid.push(...elements);
    return collectionOf(anyOf(...body.map((part) => this.#value(part))));
  }

  #filter(term: Term, elementsOf: (domain: Term) => ValueClass, polarity: Polarity): ValueClass {
    const { groups, body } = enterBinder(term);
    const elements = this.#bind(groups, elementsOf);
    for (const part of body) this.#formula(part, polarity);
    return anyOf(...elements);
  }

  #record(term: Term, classOfField: (field: Term) => ValueClass): ValueClass {
    return recordOf(
      operandsOf(term).map((pair) => {
        const [name, field] = operandsOf(pair);
        return name?.expression.kind === "string" && field
          ? [name.expression.text, classOfField(field)]
          : refuse();
      }),
    );
  }

  #except(container: ValueClass, changes: readonly Term[]): ValueClass {
    for (const change of changes) {
      const [path = refuse(), { expression, scope } = refuse()] = operandsOf(change);
      const keys = operandsOf(path).map((key) => this.#value(key));
      this.#rigid.push(...keys);
      const target = keys.reduce(imageOf, container);
      target.join(this.#value({ expression, scope: extendScope(scope, [["@", this.#newSymbol(target)]]) }));
    }
    return container;
  }

  /** By induction on the depth of the recursion, the inner calls commute with H. */
  #recursion(term: Term, definition: Definition): ValueClass {
    const { uid, parameters, body } = definition;
    if (!this.#facts.canUnfold({ ...definition, recursive: false })) return refuse();
    const operands = operandsOf(term).map((operand) => this.#value(operand));
    const outerCall = lookUp(term.scope, uid);
    if (outerCall !== undefined) {
      const signature = (isTerm(outerCall) ? undefined : this.#signatures.get(outerCall)) ?? refuse();
      for (const [index, operand] of operands.entries()) operand.join(signature[index] ?? refuse());
      return signature.at(-1) ?? refuse();
    }
    // The copies have no `constant`, because an inner call may pass another value.
    const copies = operands.map((operand) => anyOf(operand));
    const result = fresh();
    const call = newBoundValue();
    this.#signatures.set(call, [...copies, result]);
    const symbols = parameters.map(
      (parameter, index) => [parameter.uid, this.#newSymbol(copies[index] ?? refuse())] as const,
    );
    const scope = extendScope(term.scope, [...symbols, [uid, call]]);
    return result.join(this.#value(withoutOldValue({ expression: body, scope })));
  }

  /** Gives the bound symbols their classes, and returns those of the elements of their domains. */
  #bind(groups: readonly BinderGroup[], elementsOf: (domain: Term) => ValueClass): readonly ValueClass[] {
    return groups.flatMap(({ values, isTuple, domain }) =>
      (isTuple ? [values] : values.map((value) => [value])).map((symbols) => {
        const element = elementsOf(domain ?? refuse());
        for (const [index, symbol] of symbols.entries())
          this.#classes.set(symbol, isTuple ? element.field(index + 1) : element);
        return element;
      }),
    );
  }

  #newSymbol(values: ValueClass): BoundValue {
    const symbol = newBoundValue();
    this.#classes.set(symbol, values);
    return symbol;
  }

  #classOf(binding: Term | BoundValue | undefined): ValueClass {
    return (binding === undefined || isTerm(binding) ? undefined : this.#classes.get(binding)) ?? refuse();
  }

  #literal(value: TlaValue): ValueClass {
    if ((value.kind === "int" || value.kind === "string") && isPlain(value))
      return typeof value.value === "bigint" ? refuse() : new ValueClass(value.value);
    if (value.kind === "set")
      return collectionOf(anyOf(...childValues(value).map((part) => this.#literal(part))));
    const values = fresh();
    if (!isAtom(value) || !isPlain(value)) this.#rigid.push(values);
    return values;
  }

  /** Unfolds a term as far as possible, including a constant for which the cfg substitutes a definition. */
  #resolve(term: Term): Term {
    const { expression, scope } = term;
    if (this.#isReplaced(operatorOf(term))) return refuse();
    if (this.#constantOf(term) !== undefined) return term;
    const unfolded = unfold(term);
    if (unfolded !== undefined) {
      const isDefinition = expression.kind === "apply" && expression.operator.kind === "defined";
      return this.#resolve(isDefinition ? withoutOldValue(unfolded) : unfolded);
    }
    if (
      expression.kind !== "apply" ||
      expression.operator.kind !== "declared" ||
      expression.operands.length > 0
    )
      return term;
    const { model, cfg } = this.#facts.spec;
    const definition = model.definitions.get(expression.operator.uid);
    if (definition === undefined) return term;
    const body = { expression: definition.body, scope: extendScope(scope, []) };
    // After `Value <- Nat`, the definition is located in a standard module, but its body is `Nat`.
    const isStandard = cfg.constants.some(
      ({ name, text }) => name === definition.name && text === operatorOf(body),
    );
    return isStandard || this.#facts.canUnfold(definition) ? this.#resolve(body) : term;
  }

  /** After `Int <- Nat` or `Nat = {1, 2}`, the rule for a standard operator no longer holds. */
  #isReplaced(operator: string | undefined): boolean {
    if (operator === undefined) return false;
    const isInCfg = this.#facts.spec.cfg.constants.some(({ name }) => unqualifiedName(name) === operator);
    return isInCfg || Object.hasOwn(this.#constants, operator);
  }

  /** Returns the value that the trace or the cfg gives to a name. */
  #constantOf({ expression, scope }: Term): TlaValue | undefined {
    if (expression.kind !== "apply" || expression.operands.length > 0) return undefined;
    const { uid, name } = expression.operator;
    const { model, cfg, modelValues } = this.#facts.spec;
    const isGlobal =
      model.constants.some((constant) => constant.uid === uid) || globalDefinition(name, model)?.uid === uid;
    if (!isGlobal || lookUp(scope, uid) !== undefined) return undefined;
    const logged = Object.hasOwn(this.#constants, name) ? this.#constants[name] : undefined;
    if (logged !== undefined) return fromItf(logged, modelValues);
    const entries = cfg.constants.filter((constant) => constant.name === name);
    if (entries.every(({ kind }) => kind !== "value")) return undefined;
    const [entry] = entries;
    return entries.length === 1 && entry?.module === null ? this.#parse(entry.text) : refuse();
  }

  readonly #parse: (text: string) => TlaValue = memoize(
    (text: string) => tryParseTlaValue(text) ?? refuse(),
    String,
  );
}

/** Leaves `@` without a class, because in a LET definition it need not belong to the innermost EXCEPT of the call. */
const withoutOldValue = ({ expression, scope }: Term): Term =>
  lookUp(scope, "@") === undefined
    ? { expression, scope }
    : { expression, scope: extendScope(scope, [["@", newBoundValue()]]) };

/** Returns whether an atom certainly reaches TLC as it is here. */
const isPlain = (value: TlaValue): boolean =>
  value.kind === "model"
    ? value.mayBeString !== true
    : value.kind !== "string" || PLAIN_STRING.test(value.value);

/** Omits the OTHER of a CASE. */
const tests = (conditions: readonly Term[]): readonly Term[] =>
  conditions.filter(({ expression }) => !isOtherGuard(expression));
