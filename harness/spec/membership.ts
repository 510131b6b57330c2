import { argumentsOf, fieldsOf, type Application, type Expression } from "./expression.ts";
import {
  bodyScope,
  callIn,
  printBound,
  printDefinitions,
  printExpression,
  substituted,
} from "./printExpression.ts";
import { bind, ifPrintable, ownName, withMeanings, type Scope } from "./scope.ts";
import { isStandardModule, originOf } from "./specModel.ts";
import { quote } from "./value.ts";

/** TLA+ texts about a set that TLC need not enumerate. */
export interface Membership {
  /** Whether the value is in it, part by part: a value of another type is not, and is no error either. */
  readonly test: string;
  /** At least its size; Conf_Many if there are so many elements that nobody wants a list of them. */
  readonly size: string;
  /** A set of a few of its elements, perhaps of none. */
  readonly some: string;
  /** The expression that says what the set is, behind all names. */
  readonly of: Expression;
}

/**
 * Whether a value, given as text, is in a set. Null for a set that TLC has to enumerate, such as a variable. `hidden`:
 * constants that are not what the configuration says.
 */
export const membershipOf = (
  value: string,
  set: Expression,
  scope: Scope,
  hidden: ReadonlySet<string>,
): Membership | null => ifPrintable(() => partly(value, set, { scope, hidden, depth: 0 }), null);

interface Context {
  readonly scope: Scope;
  readonly hidden: ReadonlySet<string>;
  /** Distinguishes the symbols that the test binds, and ends recursion. */
  readonly depth: number;
}

const MAX_DEPTH = 50;

const partly = (value: string, set: Expression, context: Context): Membership | null => {
  const { scope, depth } = context;
  const inner = { ...context, depth: depth + 1 };
  if (depth > MAX_DEPTH) return null;
  if (set.kind === "substitution")
    return partly(value, set.body, { ...inner, scope: substituted(set, scope) });
  if (set.kind === "let") {
    const local = printDefinitions(set.definitions, scope);
    const parts = partly(value, set.body, { ...inner, scope: local.scope });
    const within = (text: string): string => `(LET ${local.text} IN ${text})`;
    if (parts === null) return null;
    return { ...parts, test: within(parts.test), size: within(parts.size), some: within(parts.some) };
  }
  if (set.kind !== "apply") return null;
  if (set.operator.kind === "declared" && context.hidden.has(set.operator.name)) return null;
  const meaning = scope.meanings?.get(set.operator.uid);
  if (meaning !== undefined) return partly(value, meaning.expression, { ...inner, scope: meaning.scope });
  if (set.operator.kind !== "builtin") return partlyDefined(value, set, inner);
  const parts = BUILTIN[set.operator.name]?.(value, set, inner);
  return parts ? { ...parts, of: set } : null;
};

const partlyDefined = (value: string, set: Application, context: Context): Membership | null => {
  const { scope } = context;
  const called = callIn(set, scope);
  if (called === undefined) return null;
  const { definition, texts } = called;
  if (definition.body.kind === "opaque") {
    const standard = isStandardModule(originOf(definition)) ? STANDARD[ownName(definition.name)] : undefined;
    const parts = standard?.(value, set, context);
    return parts ? { ...parts, of: set } : null;
  }
  if (definition.recursive || definition.parameters.some(({ arity }) => arity > 0)) return null;
  const own = definition.parameters.slice(definition.parameters.length - set.operands.length);
  const inner = withMeanings(bodyScope(definition, texts, scope), argumentsOf(own, set.operands), scope);
  return partly(value, definition.body, { ...context, scope: inner });
};

type Parts = Omit<Membership, "of">;

/** A part that has no test of its own is enumerated. */
const anyOf = (value: string, set: Expression, context: Context): Parts =>
  partly(value, set, context) ?? enumerated(value, set, context);

const enumerated = (value: string, set: Expression, { scope }: Context): Parts => {
  const text = printExpression(set, scope);
  return { test: `Conf_IsIn(${value}, ${text})`, size: `Conf_SizeOf(${text})`, some: `Conf_One(${text})` };
};

/** The same for several sets; null if none of them has a test. */
const someOf = (value: string, sets: readonly Expression[], context: Context): readonly Parts[] | null => {
  const members = sets.map((set) => ({ set, parts: partly(value, set, context) }));
  return members.every(({ parts }) => parts === null)
    ? null
    : members.map(({ set, parts }) => parts ?? enumerated(value, set, context));
};

type Reader = (value: string, set: Application, context: Context) => Parts | null;

const numbers =
  (size: (operands: readonly string[]) => string, first?: string): Reader =>
  (value, set, { scope }) => ({
    test: `(Conf_IsNumber(${value}) /\\ ${value} \\in ${printExpression(set, scope)})`,
    size: size(set.operands.map((operand) => printExpression(operand, scope))),
    some: first ?? `{${set.operands[0] ? printExpression(set.operands[0], scope) : ""}}`,
  });

const MANY = "Conf_Many";

const STANDARD: Readonly<Record<string, Reader>> = {
  Nat: numbers(() => MANY, "{0}"),
  Int: numbers(() => MANY, "{0}"),
  "..": numbers((ends) => `Conf_Span(${ends.join(", ")})`),
  Seq: (value, { operands: [of] }, context) => {
    if (of === undefined) return null;
    const elements = eachIn(`DOMAIN ${value}`, (at) => anyOf(`${value}[${at}]`, of, context), context);
    return { test: `(Conf_IsSequence(${value}) /\\ ${elements.test})`, size: MANY, some: "{Conf_Empty}" };
  },
};

const eachIn = (set: string, read: (element: string) => Parts, { depth }: Context): Parts => {
  const name = `Conf_v${depth}`;
  const { test, ...parts } = read(name);
  return { test: `(\\A ${name} \\in ${set} : ${test})`, ...parts };
};

/** For `X \cup Y`: if one of them has a test, the other one is enumerated. */
const joined =
  (operator: "\\/" | "/\\"): Reader =>
  (value, { operands }, context) => {
    const parts = someOf(value, operands, context);
    if (parts === null) return null;
    return {
      test: `(${parts.map(({ test }) => test).join(` ${operator} `)})`,
      size: parts.map(({ size }) => size).reduce((sum, size) => `Conf_Sum(${sum}, ${size})`),
      some: operator === "\\/" ? (parts[0]?.some ?? "{}") : "{}",
    };
  };

const union = joined("\\/");
const intersection = joined("/\\");

/** Symbols of a set comprehension: the sets in it come from outside of their scope. */
const [KEY, PART] = ["Conf_key", "Conf_part"];

/** Of a set whose elements pass some tests as a whole, and consist of these parts. */
const product = (tests: readonly string[], element: string, parts: readonly Parts[]): Parts => {
  const symbols = parts.map(({ some }, index) => `${PART}${index + 1} \\in ${some}`);
  return {
    test: `(${[...tests, ...parts.map(({ test }) => test)].join(" /\\ ")})`,
    size: parts.reduce((all, { size }) => `Conf_Product(${all}, ${size})`, "1"),
    some: `{${element} : ${symbols.join(", ")}}`,
  };
};

const BUILTIN: Readonly<Record<string, Reader>> = {
  STRING: (value) => ({ test: `Conf_IsString(${value})`, size: MANY, some: '{""}' }),
  SUBSET: (value, { operands: [of] }, context) => {
    if (of === undefined) return null;
    const elements = eachIn(value, (element) => anyOf(element, of, context), context);
    return {
      test: `(Conf_IsSet(${value}) /\\ ${elements.test})`,
      size: `Conf_Power(2, ${elements.size})`,
      some: "{{}}",
    };
  },
  "\\union": union,
  "\\cup": union,
  "\\intersect": intersection,
  "\\cap": intersection,
  "\\": (value, { operands: [all, without] }, context) => {
    const found = all && partly(value, all, context);
    if (found == null || without === undefined) return null;
    return { ...found, test: `(${found.test} /\\ ~ ${anyOf(value, without, context).test})` };
  },
  $SetOfFcns: (value, { operands: [domain, range] }, context) => {
    if (domain === undefined || range === undefined) return null;
    const keys = `DOMAIN ${value}`;
    const inDomain = eachIn(keys, (key) => anyOf(key, domain, context), context);
    const inRange = eachIn(keys, (key) => anyOf(`${value}[${key}]`, range, context), context);
    const all = printExpression(domain, context.scope);
    const tests = [`Conf_IsFunction(${value})`, inDomain.test, `Conf_HasSize(${keys}, ${all})`, inRange.test];
    const constant = `[${KEY} \\in ${all} |-> ${PART}1]`;
    return {
      test: `(${tests.join(" /\\ ")})`,
      size: `Conf_Power(${inRange.size}, ${inDomain.size})`,
      some: `{${constant} : ${PART}1 \\in ${inRange.some}}`,
    };
  },
  $SetOfRcds: (value, { operands }, context) => {
    const fields = fieldsOf(operands).map(([name, set]) => ({ name: quote(name), set }));
    const names = `Conf_IsIn(DOMAIN ${value}, {{${fields.map(({ name }) => name).join(", ")}}})`;
    const parts = fields.map(({ name, set }) => anyOf(`${value}[${name}]`, set, context));
    const tests = [`Conf_IsFunction(${value})`, names];
    const element = fields.map(({ name }, index) => `${name.slice(1, -1)} |-> ${PART}${index + 1}`);
    return fields.length < operands.length ? null : product(tests, `[${element.join(", ")}]`, parts);
  },
  $CartesianProd: (value, { operands }, context) => {
    const parts = operands.map((set, index) => anyOf(`${value}[${index + 1}]`, set, context));
    const tests = [`Conf_IsSequence(${value})`, `Conf_Len(${value}) = ${operands.length}`];
    const element = parts.map((_, index) => `${PART}${index + 1}`);
    return product(tests, `<<${element.join(", ")}>>`, parts);
  },
  $SubsetOf: (value, { operands: [condition], bound: [group] }, context) => {
    const all = group?.domain && partly(value, group.domain, context);
    if (all == null || group === undefined || condition === undefined) return null;
    const parts = group.uids.map(
      (uid, index) => [uid, group.tuple ? `${value}[${index + 1}]` : value] as const,
    );
    const test = `(${all.test} /\\ ${printExpression(condition, bind(context.scope, parts))})`;
    return { ...all, test };
  },
  UNION: (value, { operands: [sets] }, context) => {
    if (sets?.kind !== "apply") return null;
    if (sets.operator.name === "$SetEnumerate") return union(value, sets, context);
    const [set] = sets.operands;
    if (sets.operator.name !== "$SetOfAll" || set === undefined) return null;
    const { text, scope } = printBound(sets.bound, context.scope);
    const each = partly(value, set, { ...context, scope });
    if (each === null) return null;
    const whole = `Conf_SizeOf(UNION ${printExpression(sets, context.scope)})`;
    return {
      test: `(\\E ${text} : ${each.test})`,
      size: `(IF \\E ${text} : ${each.size} = ${MANY} THEN ${MANY} ELSE ${whole})`,
      some: `UNION {${each.some} : ${text}}`,
    };
  },
  $IfThenElse: (value, { operands: [condition, ...sets] }, context) => {
    const found = someOf(value, sets, context);
    if (condition === undefined || found === null) return null;
    const [yes, no] = found;
    const choice = (part: keyof Parts): string =>
      `(IF ${printExpression(condition, context.scope)} THEN ${yes?.[part] ?? ""} ELSE ${no?.[part] ?? ""})`;
    return { test: choice("test"), size: choice("size"), some: choice("some") };
  },
};
