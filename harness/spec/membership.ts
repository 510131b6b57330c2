import {
  bindArguments,
  fieldsOf,
  locationKey,
  unwrapSubstitutions,
  type Application,
  type Definition,
  type Expression,
  type SpecModel,
} from "./expression.ts";
import {
  bodyScope,
  resolveCall,
  printBound,
  printDefinitions,
  printExpression,
  substitutionScope,
} from "./printExpression.ts";
import { bind, ifPrintable, unqualifiedName, bindExpressions, type Scope } from "./scope.ts";
import { quote } from "./value.ts";

/** TLA+ expressions that describe a set without making TLC enumerate it. */
export interface Membership {
  /** A structural membership test. It is FALSE, rather than an error, for a value of another type. */
  readonly test: string;
  /** An upper bound on the size of the set, or Conf_Many if the set is too large to list. */
  readonly size: string;
  /**
   * A small subset that TLC can compute even if the set is infinite. It is empty if no element was found,
   * which does not prove that the set is empty.
   */
  readonly sample: string;
  /** The expression that defines the set, after resolving all names. */
  readonly expression: Expression;
}

/**
 * Builds a membership test for a value, given as TLA+ text. Returns null for a set that TLC has to enumerate,
 * such as a variable. `overriddenConstants` lists the constants whose actual values differ from those in the
 * cfg.
 */
export const membershipOf = (
  value: string,
  set: Expression,
  scope: Scope,
  overriddenConstants: ReadonlySet<string>,
): Membership | null =>
  ifPrintable(() => describeStructurally(value, set, { scope, overriddenConstants, depth: 0 }), null);

interface Context {
  readonly scope: Scope;
  readonly overriddenConstants: ReadonlySet<string>;
  /** The nesting depth, which keeps bound names distinct and limits recursion. */
  readonly depth: number;
}

interface SetDescription extends Omit<Membership, "expression"> {
  /**
   * Returns finite sets of values to try when a filter rejects `sample`. The values need not be elements of
   * the set. There are several sets because TLC cannot mix values of different types in one set.
   */
  readonly candidates: (search: CandidateSearch) => readonly string[];
}

interface CandidateSearch {
  /** The approximate number of values to try. */
  readonly width: number;
  /** Sets of values that a filter compares the element with, such as `{now}` for `{t \in Nat : t > now}`. */
  readonly hints: readonly string[];
}

type ResolvedDescription = SetDescription & Pick<Membership, "expression">;

const MAX_DEPTH = 50;
const SEARCH_WIDTH = 100;
const MAX_CANDIDATE_SETS = 8;

const describeStructurally = (
  value: string,
  set: Expression,
  context: Context,
): ResolvedDescription | null => {
  const { scope, depth } = context;
  const inner = { ...context, depth: depth + 1 };
  if (depth > MAX_DEPTH) return null;
  if (set.kind === "substitution")
    return describeStructurally(value, set.body, { ...inner, scope: substitutionScope(set, scope) });
  if (set.kind === "let") {
    const local = printDefinitions(set.definitions, scope);
    const description = describeStructurally(value, set.body, { ...inner, scope: local.scope });
    const wrapInLet = (text: string): string => `(LET ${local.text} IN ${text})`;
    if (description === null) return null;
    const { test, size, sample, candidates, expression } = description;
    return {
      test: wrapInLet(test),
      size: wrapInLet(size),
      sample: wrapInLet(sample),
      expression,
      candidates: (search) => candidates(search).map(wrapInLet),
    };
  }
  if (set.kind !== "apply") return null;
  if (set.operator.kind === "declared" && context.overriddenConstants.has(set.operator.name)) return null;
  const binding = scope.expressions?.get(set.operator.uid);
  if (binding !== undefined)
    return describeStructurally(value, binding.expression, { ...inner, scope: binding.scope });
  if (set.operator.kind !== "builtin") return describeDefinedSet(value, set, inner);
  const description = BUILTIN_DESCRIBERS[set.operator.name]?.(value, set, inner);
  return description ? { ...description, expression: set } : null;
};

const describeDefinedSet = (
  value: string,
  set: Application,
  context: Context,
): ResolvedDescription | null => {
  const { scope } = context;
  const call = resolveCall(set, scope);
  if (call === undefined) return null;
  const { definition, argumentTexts } = call;
  if (isCopyOfOverridden(definition, scope.model)) return null;
  if (definition.body.kind === "opaque") {
    // The cfg may have overridden a standard operator with a value.
    const isStandard = definition.body.description === "defined in a standard module";
    const description = isStandard
      ? STANDARD_DESCRIBERS[unqualifiedName(definition.name)]?.(value, set, context)
      : null;
    return description ? { ...description, expression: set } : null;
  }
  if (definition.recursive || definition.parameters.some(({ arity }) => arity > 0)) return null;
  const ownParameters = definition.parameters.slice(definition.parameters.length - set.operands.length);
  const inner = bindExpressions(
    bodyScope(definition, argumentTexts, scope),
    bindArguments(ownParameters, set.operands),
    scope,
  );
  return describeStructurally(value, definition.body, { ...context, scope: inner });
};

/**
 * Detects an instantiated copy of an overridden operator. TLC also applies `Op <- [Module]Other` to
 * `Instance!Op`, but the model keeps the old body there. Such a copy is recognized by its original, whose
 * body is no longer the one that was copied.
 */
const isCopyOfOverridden = ({ name, body }: Definition, { definitions }: SpecModel): boolean => {
  if (!name.includes("!")) return false;
  const { at } = unwrapSubstitutions(body).inner;
  return [...definitions.values()].some(
    (original) =>
      original.name === unqualifiedName(name) &&
      original.at.module === at.module &&
      original.at.line <= at.line &&
      at.line <= original.at.endLine &&
      locationKey(original.body.at) !== locationKey(at),
  );
};

/** Describes a set structurally if possible, and by enumeration otherwise. */
const describeSet = (value: string, set: Expression, context: Context): SetDescription =>
  describeStructurally(value, set, context) ?? describeByEnumeration(value, set, context);

const describeByEnumeration = (value: string, set: Expression, { scope }: Context): SetDescription => {
  const text = printExpression(set, scope);
  return {
    test: `Conf_IsIn(${value}, ${text})`,
    size: `Conf_SizeOf(${text})`,
    sample: `Conf_One(${text})`,
    candidates: () => [text],
  };
};

/** Describes each of several sets. Returns null if none of them has a structural test. */
const describeOperands = (
  value: string,
  sets: readonly Expression[],
  context: Context,
): readonly SetDescription[] | null => {
  const members = sets.map((set) => ({ set, description: describeStructurally(value, set, context) }));
  return members.every(({ description }) => description === null)
    ? null
    : members.map(({ set, description }) => description ?? describeByEnumeration(value, set, context));
};

type Describer = (value: string, set: Application, context: Context) => SetDescription | null;

/** Returns an expression for the first nonempty set. TLC does not evaluate the sets after it. */
const firstNonEmpty = (sets: readonly string[]): string =>
  sets.length === 0 ? "{}" : sets.reduceRight((rest, set) => `Conf_OrElse(${set}, ${rest})`);

/**
 * Returns an expression for the first value in the sets that passes a test, as a set with at most one
 * element.
 */
const firstPassing = (sets: readonly string[], symbol: string, test: string): string =>
  firstNonEmpty([...new Set(sets)].map((set) => `Conf_Find(${set}, LAMBDA ${symbol} : ${test})`));

const TOO_LARGE = "Conf_Many";

const numberTest = (value: string, set: string): string =>
  `(Conf_IsNumber(${value}) /\\ ${value} \\in ${set})`;

const describeInfiniteNumbers =
  (hasNegative: boolean): Describer =>
  (value, set, { scope, depth }) => {
    const [text, symbol] = [printExpression(set, scope), `Conf_s${depth}`];
    return {
      test: numberTest(value, text),
      size: TOO_LARGE,
      sample: firstPassing(["{0}"], symbol, numberTest(symbol, text)),
      candidates: ({ width, hints }) => [
        [`Conf_SomeNaturals(${width})`, ...hints.map((hint) => `Conf_Near(${hint})`)].join(" \\cup "),
        ...(hasNegative ? [`Conf_SomeNegatives(${width})`] : []),
      ],
    };
  };

const STANDARD_DESCRIBERS: Readonly<Record<string, Describer>> = {
  Nat: describeInfiniteNumbers(false),
  Int: describeInfiniteNumbers(true),
  "..": (value, set, { scope }) => {
    const bounds = set.operands.map((operand) => printExpression(operand, scope)).join(", ");
    return {
      test: numberTest(value, printExpression(set, scope)),
      size: `Conf_Span(${bounds})`,
      sample: `Conf_Ends(${bounds}, 0)`,
      candidates: ({ width }) => [`Conf_Ends(${bounds}, ${width})`],
    };
  },
  Seq: (value, { operands: [elementSet] }, context) => {
    if (elementSet === undefined) return null;
    const elements = forAllElements(
      `DOMAIN ${value}`,
      (index) => describeSet(`${value}[${index}]`, elementSet, context),
      context,
    );
    return {
      test: `(Conf_IsSequence(${value}) /\\ ${elements.test})`,
      size: TOO_LARGE,
      sample: "{Conf_Empty}",
      candidates: (search) => [
        "{Conf_Empty}",
        ...[elements.sample, ...elements.candidates(narrowSearch(search, 2))].map(
          (set) => `Conf_Repeated(${set})`,
        ),
      ],
    };
  },
};

/**
 * Narrows the search for one of several components, so that the product of their candidates keeps the same
 * width.
 */
const narrowSearch = (search: CandidateSearch, componentCount: number): CandidateSearch => ({
  ...search,
  width: Math.floor(search.width ** (1 / componentCount)),
});

const forAllElements = (
  set: string,
  describe: (element: string) => SetDescription,
  { depth }: Context,
): SetDescription => {
  const name = `Conf_v${depth}`;
  const { test, ...description } = describe(name);
  return { test: `(\\A ${name} \\in ${set} : ${test})`, ...description };
};

/** Describes `X \cup Y` or `X \cap Y`. If only one operand has a structural test, the other is enumerated. */
const describeJunction =
  (operator: "\\/" | "/\\"): Describer =>
  (value, { operands }, context) => {
    const descriptions = describeOperands(value, operands, context);
    if (descriptions === null) return null;
    return {
      test: `(${descriptions.map(({ test }) => test).join(` ${operator} `)})`,
      size: descriptions.map(({ size }) => size).reduce((sum, size) => `Conf_Sum(${sum}, ${size})`),
      sample: operator === "\\/" ? firstNonEmpty(descriptions.map(({ sample }) => sample)) : "{}",
      candidates: (search) => descriptions.flatMap(({ candidates }) => candidates(search)),
    };
  };

const union = describeJunction("\\/");

/**
 * Describes a set that is a filtered subset of another. An element of the base set need not pass the filter,
 * so `sample` only contains a value that has passed the complete test.
 */
const describeFiltered =
  (
    describe: Describer,
    hintsOf: (set: Application, context: Context) => readonly string[] = () => [],
  ): Describer =>
  (value, set, context) => {
    const symbol = `Conf_s${context.depth}`;
    const [description, symbolDescription] = [describe(value, set, context), describe(symbol, set, context)];
    if (description === null || symbolDescription === null) return null;
    const filterHintSets = hintsOf(set, context);
    const candidates = ({ width, hints }: CandidateSearch) =>
      description.candidates({ width, hints: [...hints, ...filterHintSets] });
    // Hints are tried last, because a hint may be defined only where an earlier conjunct of the filter holds.
    const search = { width: SEARCH_WIDTH, hints: [] };
    const candidateSets = [description.sample, ...description.candidates(search), ...candidates(search)];
    return {
      ...description,
      candidates,
      sample: firstPassing(candidateSets, symbol, symbolDescription.test),
    };
  };

const intersection = describeFiltered(describeJunction("/\\"));

const COMPARISONS: ReadonlySet<string> = new Set(["=", "<", ">", "\\leq", "\\geq"]);
const CONNECTIVES: ReadonlySet<string> = new Set(["\\land", "\\lor", "\\lnot", "$ConjList", "$DisjList"]);

/** A placeholder for the element in the text of a filter. */
const ELEMENT = "Conf_element";

const filterHints = ({ operands, bound }: Application, context: Context): readonly string[] => {
  const symbols = bound.flatMap(({ uids }) => uids.map((uid) => [uid, ELEMENT] as const));
  const inner = { ...context, scope: bind(context.scope, symbols) };
  const hints = operands.flatMap((condition) => ifPrintable(() => collectHints(condition, inner), []));
  return hints.filter((hint) => !hint.includes(ELEMENT)).slice(0, MAX_CANDIDATE_SETS);
};

const collectHints = (condition: Expression, context: Context): readonly string[] => {
  const { scope, depth } = context;
  if (condition.kind !== "apply" || depth > MAX_DEPTH) return [];
  const { operator, operands } = condition;
  if (CONNECTIVES.has(operator.name)) return operands.flatMap((operand) => collectHints(operand, context));
  if (COMPARISONS.has(operator.name))
    return operands.map((operand) => `{${printExpression(operand, scope)}}`);
  if (operator.name === "\\in" && operands[1] !== undefined)
    return describeSet(ELEMENT, operands[1], context).candidates({ width: 1, hints: [] });
  const call = resolveCall(condition, scope);
  if (call === undefined || call.definition.recursive) return [];
  const inner = bodyScope(call.definition, call.argumentTexts, scope);
  return collectHints(call.definition.body, { ...context, scope: inner, depth: depth + 1 });
};

/**
 * The bound names of generated set comprehensions. They cannot capture anything, because the domains are
 * outside their scope.
 */
const [KEY, COMPONENT] = ["Conf_key", "Conf_part"];

/**
 * Describes a set of records or tuples from the sets of their components and from tests on the value as a
 * whole.
 */
const describeProduct = (
  tests: readonly string[],
  element: string,
  components: readonly SetDescription[],
): SetDescription => {
  const comprehension = (sets: readonly string[]): string =>
    `{${element} : ${sets.map((set, index) => `${COMPONENT}${index + 1} \\in ${set}`).join(", ")}}`;
  const combinations = (search: CandidateSearch) =>
    components.reduce<readonly (readonly string[])[]>(
      (prefixes, { candidates }) =>
        candidates(narrowSearch(search, components.length))
          .flatMap((set) => prefixes.map((sets) => [...sets, set]))
          .slice(0, MAX_CANDIDATE_SETS),
      [[]],
    );
  return {
    test: `(${[...tests, ...components.map(({ test }) => test)].join(" /\\ ")})`,
    size: components.reduce((total, { size }) => `Conf_Product(${total}, ${size})`, "1"),
    sample: comprehension(components.map(({ sample }) => sample)),
    candidates: (search) => combinations(search).map(comprehension),
  };
};

const BUILTIN_DESCRIBERS: Readonly<Record<string, Describer>> = {
  STRING: (value) => ({
    test: `Conf_IsString(${value})`,
    size: TOO_LARGE,
    sample: '{""}',
    candidates: ({ width, hints }) => [`Conf_SomeStrings(${width})`, ...hints],
  }),
  SUBSET: (value, { operands: [elementSet] }, context) => {
    if (elementSet === undefined) return null;
    const elements = forAllElements(value, (element) => describeSet(element, elementSet, context), context);
    return {
      test: `(Conf_IsSet(${value}) /\\ ${elements.test})`,
      size: `Conf_Power(2, ${elements.size})`,
      sample: "{{}}",
      candidates: (search) => [
        "{{}}",
        ...[elements.sample, ...elements.candidates(search)].map((set) => `Conf_SomeSubsets(${set})`),
      ],
    };
  },
  "\\union": union,
  "\\cup": union,
  "\\intersect": intersection,
  "\\cap": intersection,
  "\\": describeFiltered((value, { operands: [baseSet, excluded] }, context) => {
    const base = baseSet && describeStructurally(value, baseSet, context);
    if (base == null || excluded === undefined) return null;
    return { ...base, test: `(${base.test} /\\ ~ ${describeSet(value, excluded, context).test})` };
  }),
  $SetOfFcns: (value, { operands: [domain, range] }, context) => {
    if (domain === undefined || range === undefined) return null;
    const keys = `DOMAIN ${value}`;
    const inDomain = forAllElements(keys, (key) => describeSet(key, domain, context), context);
    const inRange = forAllElements(keys, (key) => describeSet(`${value}[${key}]`, range, context), context);
    const domainText = printExpression(domain, context.scope);
    const tests = [
      `Conf_IsFunction(${value})`,
      inDomain.test,
      `Conf_HasSize(${keys}, ${domainText})`,
      inRange.test,
    ];
    const constantFunctions = (images: string): string =>
      `{[${KEY} \\in ${domainText} |-> ${COMPONENT}1] : ${COMPONENT}1 \\in ${images}}`;
    return {
      test: `(${tests.join(" /\\ ")})`,
      size: `Conf_Power(${inRange.size}, ${inDomain.size})`,
      sample: constantFunctions(inRange.sample),
      candidates: (search) => inRange.candidates(search).map(constantFunctions),
    };
  },
  $SetOfRcds: (value, { operands }, context) => {
    const fields = fieldsOf(operands).map(([name, set]) => ({ name: quote(name), set }));
    const domainTest = `Conf_IsIn(DOMAIN ${value}, {{${fields.map(({ name }) => name).join(", ")}}})`;
    const components = fields.map(({ name, set }) => describeSet(`${value}[${name}]`, set, context));
    const tests = [`Conf_IsFunction(${value})`, domainTest];
    const element = fields.map(({ name }, index) => `${name.slice(1, -1)} |-> ${COMPONENT}${index + 1}`);
    return fields.length < operands.length
      ? null
      : describeProduct(tests, `[${element.join(", ")}]`, components);
  },
  $CartesianProd: (value, { operands }, context) => {
    const components = operands.map((set, index) => describeSet(`${value}[${index + 1}]`, set, context));
    const tests = [`Conf_IsSequence(${value})`, `Conf_Len(${value}) = ${operands.length}`];
    const element = components.map((_, index) => `${COMPONENT}${index + 1}`);
    return describeProduct(tests, `<<${element.join(", ")}>>`, components);
  },
  $SubsetOf: describeFiltered((value, { operands: [condition], bound: [group] }, context) => {
    const base = group?.domain && describeStructurally(value, group.domain, context);
    if (base == null || group === undefined || condition === undefined) return null;
    const bindings = group.uids.map(
      (uid, index) => [uid, group.tuple ? `${value}[${index + 1}]` : value] as const,
    );
    const test = `(${base.test} /\\ ${printExpression(condition, bind(context.scope, bindings))})`;
    return { ...base, test };
  }, filterHints),
  UNION: (value, { operands: [sets] }, context) => {
    if (sets?.kind !== "apply") return null;
    if (sets.operator.name === "$SetEnumerate") return union(value, sets, context);
    const [set] = sets.operands;
    if (sets.operator.name !== "$SetOfAll" || set === undefined) return null;
    const { text, scope } = printBound(sets.bound, context.scope);
    const member = describeStructurally(value, set, { ...context, scope });
    if (member === null) return null;
    const exactSize = `Conf_SizeOf(UNION ${printExpression(sets, context.scope)})`;
    return {
      test: `(\\E ${text} : ${member.test})`,
      size: `(IF \\E ${text} : ${member.size} = ${TOO_LARGE} THEN ${TOO_LARGE} ELSE ${exactSize})`,
      sample: `UNION {${member.sample} : ${text}}`,
      candidates: (search) =>
        member.candidates(search).map((candidateSet) => `UNION {${candidateSet} : ${text}}`),
    };
  },
  $IfThenElse: (value, { operands: [condition, ...sets] }, context) => {
    const branches = describeOperands(value, sets, context);
    if (condition === undefined || branches === null) return null;
    const [thenSet, elseSet] = branches;
    if (thenSet === undefined || elseSet === undefined) return null;
    const ifThenElse = (ifTrue: string, ifFalse: string): string =>
      `(IF ${printExpression(condition, context.scope)} THEN ${ifTrue} ELSE ${ifFalse})`;
    return {
      test: ifThenElse(thenSet.test, elseSet.test),
      size: ifThenElse(thenSet.size, elseSet.size),
      sample: ifThenElse(thenSet.sample, elseSet.sample),
      candidates: (search) => [
        ...thenSet.candidates(search).map((set) => ifThenElse(set, "{}")),
        ...elseSet.candidates(search).map((set) => ifThenElse("{}", set)),
      ],
    };
  },
};
