import { isPartialFunction, type ItfValue, type LoggedValue } from "../../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { memoizeByIdentity, memoize } from "../../../collections.ts";
import { occurrencesOf, type ActionOccurrence } from "../../../spec/actionContext.ts";
import { makeApplication, makeCall, collectReachable } from "../../../spec/expression.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { freshName, type Scope as PrintScope } from "../../../spec/scope.ts";
import { globalDefinition } from "../../../spec/specModel.ts";
import { STATE_CHECK } from "../../input/composition.ts";
import { hasFixedDomain } from "./fixedDomain.ts";
import { readDomains, collectStepAccesses, type Access, type AccessCollector } from "./stepAccesses.ts";
import {
  emptyScope,
  extendScope,
  abstractTuple,
  createSpecFacts,
  AnalysisError,
  type BoundValue,
  type AbstractValue,
  type Scope,
  type SpecFacts,
} from "./terms.ts";
import { isImpure, variablesRead } from "../../../spec/variablesRead.ts";

export type { Access };

/**
 * The cells of the state that the step for an event may read or write; stepAccesses.ts defines cells. The
 * step consists of the action, the logged arguments, the logged state and the predicates. The following holds
 * in every reachable state:
 *
 * 1. A step changes only cells for which it has a `write` or `add` access. A step that only has reads changes
 *    nothing.
 * 2. If the footprints of a and b do not conflict, then a;b and b;a lead to the same set of states. Neither
 *    step changes a cell that the other reads or writes, so each has the same choices and computes the same
 *    values in both orders. The only cells that both may change are those to which both add, and these
 *    additions commute.
 * 3. Therefore neither step can enable the other: if b;a is possible, then so is a;b, which starts with a.
 * 4. If the events are partitioned into groups with no conflicts between groups, then the projection of a
 *    possible sequence onto one group is also possible, because by 2 the events of that group can be moved to
 *    the front.
 *
 * The converse of 4 does not hold. Two additions to a counter with a `limit` can each be possible even though
 * the limit does not allow both, in either order. The sequences found for the individual groups must
 * therefore still be checked together.
 *
 * These statements apply to steps that TLC can evaluate: one order may cause an evaluation error that another
 * order avoids.
 */
export type Footprint = readonly Access[];

const serialize = (value: unknown): string =>
  JSON.stringify(value, (_, part: unknown) => (part instanceof Map ? [...part] : part));

/** Returns a key that is the same for equal footprints. Many events share a footprint. */
export const footprintKey = memoizeByIdentity((footprint: Footprint): string => serialize(footprint));

/** Returns whether two footprints conflict, that is, whether the order of their events can matter. */
export const footprintsConflict = (first: Footprint, second: Footprint): boolean =>
  first.some((left) => second.some((right) => modesConflict(left, right) && mayOverlap(left, right)));

/** Returns whether the order of two accesses to the same cell can matter. */
export const modesConflict = (left: Access, right: Access): boolean =>
  left.mode !== right.mode || left.mode === "write" || left.limit !== right.limit;

/** Returns whether two accesses may have a cell in common. */
export const mayOverlap = (left: Access, right: Access): boolean =>
  left.variable === right.variable && !areDifferent(left.part, right.part);

/**
 * Returns whether two values provably differ. A scalar and a tuple do not, because TLC equates a string with
 * the sequence of its characters.
 */
const areDifferent = (left: AbstractValue, right: AbstractValue): boolean => {
  if (left === null || right === null) return false;
  if (typeof left === "string" || typeof right === "string")
    return typeof left === "string" && typeof right === "string" && left !== right;
  return [...left].some(([name, part]) => areDifferent(part, right.get(name) ?? null));
};

export const canAnalyzeSteps = (spec: LoadedSpec): boolean => !isImpure(spec) && !hasAmbiguousInstance(spec);

const PLACEHOLDER = "Conf_placeholder";

/**
 * Returns a function that computes the footprint of an event. A step that cannot be analyzed is assumed to
 * write every variable.
 */
export const createFootprints = (spec: LoadedSpec): ((event: TraceEvent) => Footprint) => {
  const variables = spec.model.variables.map(({ name }) => name);
  const writesAll: Footprint = variables.map((variable) => ({ variable, part: null, mode: "write" }));
  if (!canAnalyzeSteps(spec)) return () => writesAll;
  const context = createContext(spec);
  const actionFootprint = memoize(({ action, args = {} }: Pick<TraceEvent, "action" | "args">): Footprint => {
    if (action === STATE_CHECK) return [];
    const occurrences = occurrencesOf(action, spec.shape);
    if (occurrences.length === 0) return writesAll;
    try {
      const accesses = occurrences.flatMap((occurrence) => occurrenceAccesses(occurrence, args, context));
      return [...new Map(accesses.map((access) => [serialize(access), access])).values()];
    } catch (error) {
      if (error instanceof AnalysisError) return writesAll;
      throw error;
    }
  });
  // Histories contain many distinct values that do not identify any cell. Omitting an argument can only
  // enlarge a footprint, so it is sound to use a placeholder value to guess which scalar arguments matter.
  const argumentMatters = memoize(([action, name]: readonly [string | undefined, string]) =>
    serialize(actionFootprint({ action, args: { [name]: PLACEHOLDER } })).includes(PLACEHOLDER),
  );
  const relevantArguments = (action: string | undefined, args: TraceEvent["args"] = {}): TraceEvent["args"] =>
    Object.fromEntries(
      Object.entries(args).filter(
        ([name, value]) => typeof value === "object" || argumentMatters([action, name]),
      ),
    );
  const readByDefinition = memoize((name: string): readonly string[] => {
    const definition = globalDefinition(name, spec.model);
    return definition === undefined ? variables : variablesRead(makeCall(definition), spec);
  });
  const definitionReads = (name: string): readonly Access[] =>
    readByDefinition(name).map((variable) => ({ variable, part: null, mode: "read" }));
  // A logged value is a condition on the current or next state, and so counts as a read. If the action leaves
  // the variable unconstrained, so that the logged value becomes its next value, then the action already
  // writes the whole variable.
  const loggedReads = ([name, logged]: readonly [string, LoggedValue]): readonly Access[] =>
    variables.includes(name)
      ? loggedCells(logged).map((part) => ({ variable: name, part, mode: "read" }))
      : definitionReads(name);
  return ({ action, args, state = {}, before = {}, where = {} }) => {
    const footprint = actionFootprint({ action, args: relevantArguments(action, args) });
    const reads = [...Object.entries(before), ...Object.entries(state)].flatMap(loggedReads);
    // A predicate assigns nothing, so it only reads the variables that it mentions, primed or not.
    reads.push(...Object.keys(where).flatMap(definitionReads));
    // Equal events return the same object, so that callers can use it as a cache key.
    return reads.length === 0 || footprint === writesAll ? footprint : [...footprint, ...reads];
  };
};

/** Like `createFootprints`, but cached for the lifetime of the spec. */
export const footprintsOf = memoizeByIdentity(createFootprints);

const loggedCells = (logged: LoggedValue): readonly AbstractValue[] =>
  isPartialFunction(logged) && logged["#at"].length > 0 && Object.keys(logged).length === 1
    ? logged["#at"].map(([point]) => toAbstractValue(point))
    : [null];

/**
 * Returns whether Next uses an instance of a module that the spec also extends, with different values
 * substituted for its variables or constants. An occurrence of an action from that module does not identify
 * which of the two meanings its symbols have.
 */
const hasAmbiguousInstance = ({ behaviour, model }: LoadedSpec): boolean => {
  const declaredIds = new Set([...model.variables, ...model.constants].map(({ uid }) => uid));
  return collectReachable([behaviour.next], model)
    .expressions.flatMap((expression) => (expression.kind === "substitution" ? expression.substitutions : []))
    .some(({ uid, value }) => declaredIds.has(uid) && !("operator" in value && value.operator.uid === uid));
};

interface Context extends Pick<AccessCollector, "variables" | "hasFixedDomain"> {
  readonly facts: SpecFacts;
  /**
   * Whether an override in the cfg can make an expression state-dependent although SANY considers it
   * constant.
   */
  readonly hasStateOverrides: boolean;
}

const createContext = (spec: LoadedSpec): Context => {
  const { cfg, model } = spec;
  const facts = createSpecFacts(spec);
  const cachedHasFixedDomain = memoize(([variable, domain]: readonly [string, string]) =>
    hasFixedDomain(variable, domain, facts),
  );
  return {
    facts,
    variables: model.variables.map(({ name }) => name),
    hasFixedDomain: (variable, domain) => cachedHasFixedDomain([variable, domain]),
    hasStateOverrides: cfg.constants
      .flatMap(({ kind, text }) => (kind === "operator" ? (globalDefinition(text, model) ?? []) : []))
      .some((definition) => variablesRead(makeCall(definition), spec).length > 0),
  };
};

/**
 * Returns the accesses of `\E binders : conditions /\ Action(args)`, with the arguments bound to their logged
 * values.
 */
const occurrenceAccesses = (
  { definition, args, before, after, conditions, binders }: ActionOccurrence,
  loggedArgs: Readonly<Record<string, LoggedValue>>,
  context: Context,
): readonly Access[] => {
  const { facts, hasStateOverrides } = context;
  // Operator arguments, and conjuncts next to the action that refer to the next state, are only available as
  // text and cannot be analyzed.
  const isAnalyzable =
    before.length + after.length === conditions.length && definition.parameters.length === args.length;
  if (!isAnalyzable || facts.mayBeOverridden(definition)) throw new AnalysisError();
  const boundValues = new Map(
    binders.flatMap(({ group }) => group.uids.map((uid) => [uid, newBoundValue()] as const)),
  );
  const byName = new Map([...boundValues].map(([uid, value]) => [freshName(uid), value]));
  const values = args.map(({ parameter, text, constant }) => {
    const isConstant = constant && (!hasStateOverrides || /^\(*(?:\d+|"\w*")\)*$/u.test(text));
    const value =
      byName.get(/^\(*(\w+)\)*$/u.exec(text)?.[1] ?? "") ?? (isConstant ? newBoundValue() : undefined);
    if (value === undefined) throw new AnalysisError();
    value.abstractValue ??= toAbstractValue(
      Object.hasOwn(loggedArgs, parameter) ? loggedArgs[parameter] : undefined,
    );
    return value;
  });
  const outerScope = extendScope(emptyScope(facts), boundValues);
  const scopeOf: (scope: PrintScope) => Scope = memoizeByIdentity(
    ({ expressions = new Map<string, never>() }: PrintScope) =>
      extendScope(
        outerScope,
        [...expressions].map(([uid, { expression, scope }]) => [uid, { expression, scope: scopeOf(scope) }]),
      ),
  );
  const parameters = definition.parameters.map(
    ({ uid }, index) => [uid, values[index] ?? newBoundValue()] as const,
  );
  const body = { expression: definition.body, scope: extendScope(outerScope, parameters) };
  const formulas = conditions.map(({ expression, scope, isNegated }) => ({
    expression: isNegated === true ? makeApplication(NOT, expression, [expression]) : expression,
    scope: scopeOf(scope),
  }));
  const groups = binders.map(({ group: { uids, tuple, domain }, scope }) => ({
    values: uids.flatMap((uid) => boundValues.get(uid) ?? []),
    isTuple: tuple,
    domain: domain && { expression: domain, scope: scopeOf(scope) },
  }));
  const collector: AccessCollector = {
    ...context,
    accesses: [],
    visited: new Set(),
    assignedTwice: new Set(),
  };
  readDomains(groups, [...formulas, body], collector);
  return collectStepAccesses([...formulas, body], collector);
};

const NOT = { kind: "builtin", uid: "", name: "\\lnot" } as const;

const newBoundValue = (): BoundValue => ({ abstractValue: null });

/**
 * Converts a logged value to an abstract value. Sets, functions encoded as `#map` and partial values such as
 * `#at` are unknown.
 */
const toAbstractValue = (value: LoggedValue | null | undefined): AbstractValue => {
  if (value === null || value === undefined) return null;
  if (typeof value !== "object") return String(value);
  const tuple: unknown = "#tup" in value ? value["#tup"] : value;
  if (Array.isArray(tuple)) return abstractTuple(tuple.map((part: ItfValue) => toAbstractValue(part)));
  const fields = Object.entries(value as Readonly<Record<string, ItfValue>>);
  return fields.some(([name]) => name.startsWith("#"))
    ? null
    : new Map(fields.map(([name, field]) => [name, toAbstractValue(field)]));
};
