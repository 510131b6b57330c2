import { isPoints, isWhole, type ItfValue, type LoggedValue } from "../../../traces/itf.ts";
import type { TraceEvent } from "../../../traces/schema.ts";
import { freshName } from "../../spec/scope.ts";
import { occurrencesOf, type ActionOccurrence } from "../../spec/actionContext.ts";
import {
  argumentsOf,
  type Application,
  type Expression,
  type SpecModel,
  type Substitution,
} from "../../spec/expression.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { isStandardModule, originOf } from "../../spec/specModel.ts";
import { once, remembered } from "../../distinct.ts";
import { CHECK } from "../input/composition.ts";
import { replacedBy } from "./coveragePlan.ts";

/**
 * What an event reads and writes, as far as the text of its action shows it. Two events that do not touch the same part
 * of the state can change places: nothing depends on their order.
 */
export type Footprint = readonly Access[];

export interface Access {
  readonly variable: string;
  /** The part of the variable: a point of a function, or an element of a set; null: all of it. */
  readonly part: Known;
  /** Two elements can be added to a set in any order, and so can two numbers to a counter. */
  readonly how: "read" | "write" | "add";
}

/** What is known of a value from the log and the text: a scalar, or some parts of a tuple or record. */
type Known = string | ReadonlyMap<string, Known> | null;

/** Equal for equal footprints: many events have the same. */
export const footprintText = once((footprint: Footprint): string =>
  JSON.stringify(footprint, (_, value: unknown) => (value instanceof Map ? [...value] : value)),
);

/** Whether the order of two events can matter. */
export const canClash = (one: Footprint, other: Footprint): boolean =>
  one.some((left) => other.some((right) => mayClash(left, right) && isSamePart(left, right)));

/** Whether it matters who comes first, if both are about the same part. */
export const mayClash = (left: Access, right: Access): boolean =>
  left.how !== right.how || left.how === "write";

export const isSamePart = (left: Access, right: Access): boolean =>
  left.variable === right.variable && !areApart(left.part, right.part);

const areApart = (left: Known, right: Known): boolean => {
  if (left === null || right === null) return false;
  if (typeof left === "string" || typeof right === "string")
    return typeof left === "string" && typeof right === "string" && left !== right;
  return [...left].some(([name, part]) => areApart(part, right.get(name) ?? null));
};

/** Parts of the state whose values an event logs. */
export const loggedParts = ({ state = {} }: TraceEvent): readonly Omit<Access, "how">[] =>
  Object.entries(state).flatMap(([variable, logged]) => {
    if (!isPoints(logged)) return isWhole(logged) ? [{ variable, part: null }] : [];
    const points = logged["#at"].filter(([, value]) => isWhole(value));
    return points.map(([point]) => ({ variable, part: knownValue(point) }));
  });

/** Reads the footprints of events from a spec. */
export const createFootprints = (spec: LoadedSpec): ((event: TraceEvent) => Footprint) => {
  const { model, shape } = spec;
  const names = model.variables.map(({ name }) => name);
  const everything: Footprint = names.map((variable) => ({ variable, part: null, how: "write" }));
  const variables = new Map(model.variables.map(({ uid, name }) => [uid, name]));
  const common = { model, variables, replaced: replacedBy(spec) };
  /** Null if it may be anything. */
  const touchedBy = remembered(({ action, args = {} }: Pick<TraceEvent, "action" | "args">) => {
    const occurrences = occurrencesOf(action, shape);
    const touched: Touched[] = [];
    try {
      for (const occurrence of occurrences) readAction(occurrence, args, { ...common, touched, entered: 0 });
    } catch (error) {
      if (error instanceof Unclear) return null;
      throw error;
    }
    return occurrences.length === 0 && action !== CHECK ? null : touched;
  });
  const withoutState = once(accessesOf);
  return ({ action, args, state }) => {
    const own = touchedBy({ action, args });
    if (own === null) return everything;
    // Equal events get the same object, so that callers can cache their results by it.
    if (state === undefined) return withoutState(own);
    if (Object.keys(state).some((name) => !names.includes(name))) return everything;
    const logged = Object.entries(state).flatMap(([variable, value]) => {
      const parts = isPoints(value) ? value["#at"].map(([point]) => knownValue(point)) : [null];
      return parts.map((part) => ({ variable, part, how: "read" }) as const);
    });
    return accessesOf([...own, ...logged]);
  };
};

const accessesOf = (touched: readonly Touched[]): Footprint =>
  touched.flatMap((access) =>
    access.how === "limit" ? limitRead(access, touched) : { ...access, how: access.how },
  );

/** An access while an action is read. `limit`: whether a counter is below a limit. */
interface Touched extends Omit<Access, "how"> {
  readonly how: Access["how"] | "limit";
}

/** Actions that add to a counter up to a limit have the same effect in any order: they all fit, or one is too many. */
const limitRead = ({ variable, part }: Touched, touched: readonly Touched[]): readonly Access[] => {
  const place = JSON.stringify(part);
  const isCount = touched.some(
    (other) => other.how === "add" && other.variable === variable && JSON.stringify(other.part) === place,
  );
  return isCount && typeof part !== "object" ? [] : [{ variable, part, how: "read" }];
};

/** The text uses something of which it is not clear what it reads. */
class Unclear extends Error {}

/** The text of one action, as it is read. */
interface Reading {
  readonly model: SpecModel;
  /** Names of variables by SANY's numbers. */
  readonly variables: ReadonlyMap<string, string>;
  /** Names that the configuration gives another meaning. */
  readonly replaced: ReadonlySet<string>;
  readonly touched: Touched[];
  /** Definitions entered so far. */
  entered: number;
}

/** A text that repeats its parameters at each level would never end. */
const MOST_ENTERED = 10_000;

/** An expression, and its symbols: what the log says of them, or what stands for them. */
interface Term {
  readonly expression: Expression;
  readonly scope: Scope;
}

type Scope = ReadonlyMap<string, Known | Term>;

const isTerm = (meaning: Known | Term | undefined): meaning is Term =>
  typeof meaning === "object" && meaning !== null && "expression" in meaning;

const isApplied = ({ expression }: Term, ...operators: readonly string[]): boolean =>
  expression.kind === "apply" && operators.includes(expression.operator.name);

/** Returns the operands of an application of one of these operators (default: any), and an empty list for other expressions. */
const operandsOf = ({ expression, scope }: Term, ...operators: readonly string[]): readonly Term[] =>
  expression.kind === "apply" && (operators.length === 0 || operators.includes(expression.operator.name))
    ? expression.operands.map((operand) => ({ expression: operand, scope }))
    : [];

/** `f[x]` and `r.field` */
const SELECTORS = ["$FcnApply", "$RcdSelect"];

const readAction = (
  { definition, args, before, after, conditions, binders }: ActionOccurrence,
  given: Readonly<Record<string, LoggedValue>>,
  reading: Reading,
): void => {
  const { parameters, body } = definition;
  const names = binders.flatMap((binder) => binder.names);
  // What stands beside the action in Next, and what it is called with, is only known as text.
  const isPlain = before.length + after.length === conditions.length && parameters.length === args.length;
  if (!isPlain || args.some(({ text, constant }) => !constant && !names.includes(text))) throw new Unclear();
  const scope = new Map<string, Known>();
  for (const [index, { uid }] of parameters.entries()) {
    const value = given[args[index]?.parameter ?? ""];
    scope.set(uid, value === undefined ? null : knownValue(value));
  }
  for (const { group } of binders) {
    let part: Known = null;
    for (const uid of group.uids) {
      const parameter = parameters[args.findIndex(({ text }) => text === freshName(uid))]?.uid;
      // The action says which elements it is about: `m.to = p`.
      part =
        parameter === undefined
          ? null
          : (scope.get(parameter) ?? partsOf(parameter, [{ expression: body, scope }], reading));
      scope.set(uid, part);
      if (parameter !== undefined) scope.set(parameter, part);
    }
    const isOne = group.uids.length === 1 && !group.tuple;
    if (group.domain !== null) readSearch({ expression: group.domain, scope }, isOne ? part : null, reading);
  }
  for (const { expression } of conditions) read({ expression, scope }, reading);
  read({ expression: body, scope }, reading);
};

/** Follows parameters to what stands for them. */
const meaningOf = (term: Term): Term => {
  const { expression, scope } = term;
  const isName = expression.kind === "apply" && expression.operands.length === 0;
  const meaning = isName ? scope.get(expression.operator.uid) : undefined;
  return isTerm(meaning) ? meaningOf(meaning) : term;
};

const variableOf = (term: Term, { variables }: Reading): string | undefined => {
  const { expression } = meaningOf(term);
  return expression.kind === "apply" ? variables.get(expression.operator.uid) : undefined;
};

/** A body in which some symbols stand for expressions of the scope around it. */
const inside = (body: Expression, meant: readonly Substitution[], scope: Scope): Term => {
  const meanings = meant.map(({ uid, value }) => [uid, { expression: value, scope }] as const);
  return { expression: body, scope: new Map([...scope, ...meanings]) };
};

/** The body of a definition of the spec, or of an INSTANCE; undefined for anything else. */
const bodyOf = ({ expression, scope }: Term, reading: Reading): Term | undefined => {
  if (expression.kind === "substitution") return inside(expression.body, expression.substitutions, scope);
  if (expression.kind !== "apply") return undefined;
  if (reading.replaced.has(expression.operator.name)) throw new Unclear();
  const definition = reading.model.definitions.get(expression.operator.uid);
  if (definition === undefined || isStandardModule(originOf(definition))) return undefined;
  const { parameters, recursive, body } = definition;
  reading.entered += 1;
  if (recursive || parameters.some(({ arity }) => arity > 0) || reading.entered > MOST_ENTERED)
    throw new Unclear();
  return inside(body, argumentsOf(parameters, expression.operands), scope);
};

const definedBody = (term: Term, reading: Reading): Term | undefined =>
  term.expression.kind === "apply" && term.expression.operator.kind === "defined"
    ? bodyOf(term, reading)
    : undefined;

/** What the log and the text say of a value. */
const known = (value: Term, reading: Reading): Known => {
  const term = meaningOf(value);
  const { expression, scope } = term;
  if (expression.kind === "number" || expression.kind === "string") return expression.text;
  if (expression.kind !== "apply") return null;
  const meaning = scope.get(expression.operator.uid);
  if (meaning !== undefined && !isTerm(meaning)) return meaning;
  if (isApplied(term, "$Tuple"))
    return new Map(operandsOf(term).map((part, index) => [String(index + 1), known(part, reading)]));
  if (isApplied(term, "$RcdConstructor")) {
    const pairs = operandsOf(term).map((pair) => operandsOf(pair).map((part) => known(part, reading)));
    return new Map(
      pairs.flatMap(([name, field = null]) => (typeof name === "string" ? [[name, field]] : [])),
    );
  }
  const [base, point] = operandsOf(term, ...SELECTORS);
  if (base !== undefined && point !== undefined) {
    const [whole, name] = [known(base, reading), known(point, reading)];
    return typeof whole === "object" && typeof name === "string" ? (whole?.get(name) ?? null) : null;
  }
  const body = definedBody(term, reading);
  return body === undefined ? null : known(body, reading);
};

/** What the conjuncts of a condition say of the parts of an element: `m.to = p`. */
const partsOf = (
  element: string,
  conditions: readonly Term[],
  reading: Reading,
): ReadonlyMap<string, Known> => {
  const parts = new Map<string, Known>();
  const equate = (side: Term, value: Term): void => {
    const [base, point] = operandsOf(meaningOf(side), ...SELECTORS);
    if (base === undefined || point === undefined) return;
    const { expression: whole } = meaningOf(base);
    const name = known(point, reading);
    if (whole.kind === "apply" && whole.operator.uid === element && typeof name === "string")
      parts.set(name, known(value, reading));
  };
  const visit = (condition: Term): void => {
    const [left, right] = operandsOf(condition, "=");
    if (left !== undefined && right !== undefined) {
      equate(left, right);
      equate(right, left);
    }
    const body = definedBody(condition, reading);
    (body === undefined ? operandsOf(condition, "$ConjList", "\\land") : [body]).forEach(visit);
  };
  conditions.forEach(visit);
  return parts;
};

/** A quantifier or a test looks into a set: if that is a variable (`mail`, `DOMAIN mail`), only some elements matter. */
const readSearch = (domain: Term, part: Known, reading: Reading): void => {
  const set = meaningOf(domain);
  const [searched = set] = operandsOf(set, "DOMAIN");
  const variable = variableOf(searched, reading);
  if (variable === undefined) read(domain, reading);
  else reading.touched.push({ variable, part, how: "read" });
};

/** Literals read nothing, and `@` is the old value of a part that is written. */
const read = (value: Term, reading: Reading): void => {
  const { expression, scope } = meaningOf(value);
  if (expression.kind === "operator" || expression.kind === "opaque") throw new Unclear();
  if (expression.kind === "let") read({ expression: expression.body, scope }, reading);
  if (expression.kind === "substitution")
    read(inside(expression.body, expression.substitutions, scope), reading);
  if (expression.kind === "apply") readApplication(expression, scope, reading);
};

const readApplication = (expression: Application, scope: Scope, reading: Reading): void => {
  const { operator, bound } = expression;
  const variable = scope.has(operator.uid) ? undefined : reading.variables.get(operator.uid);
  if (variable !== undefined) reading.touched.push({ variable, part: null, how: "read" });
  if (variable !== undefined || scope.has(operator.uid) || operator.name === "UNCHANGED") return;
  // Its meaning is outside of the action, or depends on the state.
  const varies =
    operator.kind === "declared" && (reading.model.definitions.get(operator.uid)?.level ?? 0) > 0;
  if (operator.kind === "parameter" || varies) throw new Unclear();
  const term = { expression, scope };
  if (bound.length > 0) readBound(expression, scope, reading);
  else if (!readPair(term, reading)) {
    const body = definedBody(term, reading);
    for (const part of body === undefined ? operandsOf(term) : [body]) read(part, reading);
  }
};

/** An assignment, a test for membership, or a part of a variable. */
const readPair = (term: Term, reading: Reading): boolean => {
  const [first, second] = operandsOf(term);
  if (first === undefined || second === undefined) return false;
  // `x` of `x'` on the left of an assignment.
  const [primed] = isApplied(term, "=", "\\in") ? operandsOf(meaningOf(first), "'") : [];
  const target = primed && variableOf(primed, reading);
  if (target !== undefined) {
    if (isApplied(term, "=")) write(target, second, reading);
    else writeAll(target, second, reading);
  } else if (isApplied(term, ...LIMITS) && second.expression.level === 0 && readLimit(first, reading)) {
    read(second, reading);
  } else if (isApplied(term, ...SELECTORS)) {
    readPoint(first, known(second, reading), reading);
    read(second, reading);
  } else if (isApplied(term, "\\in", "\\notin")) {
    readSearch(second, known(first, reading), reading);
    read(first, reading);
  } else return false;
  return true;
};

const LIMITS = ["<", "<=", "=<", "\\leq"];

/** `x < 5` or `x[p] < 5` */
const readLimit = (counter: Term, reading: Reading): boolean => {
  const [base = counter, point] = operandsOf(meaningOf(counter), ...SELECTORS);
  const variable = variableOf(base, reading);
  if (variable === undefined) return false;
  reading.touched.push({ variable, part: point === undefined ? null : known(point, reading), how: "limit" });
  if (point !== undefined) read(point, reading);
  return true;
};

/** Reads what a function has at a point; it may be a variable of which other points were changed. */
const readPoint = (base: Term, part: Known, reading: Reading): void => {
  const term = meaningOf(base);
  const variable = variableOf(term, reading);
  const [old, ...updates] = operandsOf(term, "$Except");
  if (variable !== undefined) reading.touched.push({ variable, part, how: "read" });
  else if (old !== undefined) {
    readPoint(old, part, reading);
    for (const update of updates) read(update, reading);
  } else {
    const body = bodyOf(term, reading);
    if (body === undefined) read(term, reading);
    else readPoint(body, part, reading);
  }
};

/** Of the elements of a set, only those matter that the condition is about. */
const readBound = ({ operator, operands, bound }: Application, scope: Scope, reading: Reading): void => {
  const inner = new Map(scope);
  const conditions = operands.map((expression) => ({ expression, scope: inner }));
  for (const { uids, tuple, domain } of bound) {
    for (const uid of uids) inner.set(uid, null);
    const [uid = ""] = uids;
    const isOne = operator.name === "$BoundedExists" && uids.length === 1 && !tuple;
    const part = isOne ? partsOf(uid, conditions, reading) : null;
    inner.set(uid, part);
    if (domain !== null) readSearch({ expression: domain, scope }, part, reading);
  }
  for (const condition of conditions) read(condition, reading);
};

const writeAll = (variable: string, value: Term, reading: Reading): void => {
  reading.touched.push({ variable, part: null, how: "write" });
  read(value, reading);
};

/** The next value of a variable: often the old one with some parts changed. */
const write = (variable: string, value: Term, reading: Reading): void => {
  const term = meaningOf(value);
  const { expression, scope } = term;
  if (expression.kind === "let") write(variable, { expression: expression.body, scope }, reading);
  else if (expression.kind !== "apply") writeAll(variable, term, reading);
  else if (variableOf(term, reading) !== variable) {
    const how = SET_CHANGES[expression.operator.name];
    const operands = operandsOf(term);
    const [first, second, third] = operands;
    if (isApplied(term, "$Except") && first !== undefined) {
      write(variable, first, reading);
      for (const update of operands.slice(1)) writePoint(variable, update, reading);
    } else if (isApplied(term, "$IfThenElse") && first && second && third) {
      read(first, reading);
      write(variable, second, reading);
      write(variable, third, reading);
    } else if (how !== undefined && first && second && isApplied(second, "$SetEnumerate")) {
      write(variable, first, reading);
      for (const element of operandsOf(second)) {
        reading.touched.push({ variable, part: known(element, reading), how });
        read(element, reading);
      }
    } else if (!writeSome(variable, expression, scope, reading)) {
      const body = bodyOf(term, reading);
      if (body === undefined) writeAll(variable, term, reading);
      else write(variable, body, reading);
    }
  }
};

const SET_CHANGES: Readonly<Record<string, "add" | "write">> = {
  "\\cup": "add",
  "\\union": "add",
  "\\": "write",
};

/** `[p \in S |-> IF p.id = i THEN e ELSE f[p]]` writes what is at such points, and otherwise what `f` has written. */
const writeSome = (
  variable: string,
  { operator, operands: [choice], bound }: Application,
  scope: Scope,
  reading: Reading,
): boolean => {
  const [group, ...others] = bound;
  const [uid = "", ...more] = group?.uids ?? [];
  if (operator.name !== "$FcnConstructor" || !choice || !group?.domain || group.tuple) return false;
  const inner = new Map(scope).set(uid, null);
  const [condition, changed, rest] = operandsOf({ expression: choice, scope: inner }, "$IfThenElse");
  const [old, point] = rest === undefined ? [] : operandsOf(rest, "$FcnApply");
  const isSame = point?.expression.kind === "apply" && point.expression.operator.uid === uid;
  if (!condition || !changed || !old || !isSame || others.length + more.length > 0) return false;
  const part = partsOf(uid, [condition], reading);
  inner.set(uid, part);
  write(variable, { ...old, scope }, reading);
  reading.touched.push({ variable, part, how: "write" });
  read(condition, reading);
  read(changed, reading);
  read({ expression: group.domain, scope }, reading);
  return true;
};

/** `![p] = e` and `![p].f = e` write what is at `p`. */
const writePoint = (variable: string, update: Term, reading: Reading): void => {
  const [path, value] = operandsOf(update);
  const steps = path === undefined ? [] : operandsOf(path);
  const [point] = steps;
  const part = point === undefined ? null : known(point, reading);
  const isAdded = steps.length === 1 && isCount(value?.expression);
  reading.touched.push({ variable, part, how: isAdded ? "add" : "write" });
  for (const step of steps) read(step, reading);
  if (value !== undefined) read(value, reading);
};

/** `@ + 1` */
const isCount = (value: Expression | undefined): boolean =>
  value?.kind === "apply" &&
  value.operator.name === "+" &&
  value.operands[0]?.kind === "at" &&
  value.operands[1]?.kind === "number";

/** Strings and model values of the same name count as equal: the log does not always tell them apart. */
const knownValue = (value: LoggedValue | null): Known => {
  if (value === null) return null;
  if (typeof value !== "object") return String(value);
  const tuple: unknown = "#tup" in value ? value["#tup"] : value;
  if (Array.isArray(tuple))
    return new Map(tuple.map((part: ItfValue, index) => [String(index + 1), knownValue(part)]));
  const fields = Object.entries(value as Readonly<Record<string, ItfValue>>);
  return fields.some(([name]) => name.startsWith("#"))
    ? null
    : new Map(fields.map(([name, field]) => [name, knownValue(field)]));
};
