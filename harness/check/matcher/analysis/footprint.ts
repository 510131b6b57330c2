import { isPartialFunction, type ItfValue, type LoggedValue } from "../../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { distinctItems, memoizeByIdentity, memoize } from "../../../common/collections.ts";
import { occurrencesOf, type ActionOccurrence } from "../../../spec/actions/actionContext.ts";
import { makeCall, collectReachable } from "../../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { memoizeBySpec } from "../../../spec/load/memoizeBySpec.ts";
import { globalDefinition } from "../../../spec/syntax/specModel.ts";
import { STATE_CHECK } from "../../convert/composition.ts";
import { hasFixedDomain } from "./fixedDomain.ts";
import { newBoundValue, occurrenceTerms } from "./occurrenceTerms.ts";
import { readDomains, collectStepAccesses, type Access, type AccessCollector } from "./stepAccesses.ts";
import {
  abstractTuple,
  createSpecFacts,
  AnalysisError,
  type AbstractValue,
  type SpecFacts,
} from "../../../spec/syntax/terms.ts";
import { isImpure, variablesRead } from "../../../spec/syntax/variablesRead.ts";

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

/** Returns whether a step with this footprint changes nothing. */
export const onlyReads = (footprint: Footprint): boolean => footprint.every(({ mode }) => mode === "read");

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

type Arguments = NonNullable<TraceEvent["args"]>;

/** No string of the spec has this abstract value, because it is not printable. */
const placeholderOf = (name: string): string => `\u0001${name}`;

const withPlaceholders = (names: readonly string[]): Arguments =>
  Object.fromEntries(names.map((name) => [name, placeholderOf(name)]));

const replaceScalars = (value: AbstractValue, scalars: ReadonlyMap<string, AbstractValue>): AbstractValue => {
  if (typeof value === "string") return scalars.has(value) ? (scalars.get(value) ?? null) : value;
  return value && new Map([...value].map(([name, part]) => [name, replaceScalars(part, scalars)]));
};

const distinctAccesses = (accesses: Footprint): Footprint =>
  distinctItems(
    accesses,
    ({ variable, part, mode, limit }) =>
      `${variable} ${mode} ${limit ?? ""} ${part instanceof Map ? serialize(part) : JSON.stringify(part)}`,
  );

/**
 * Returns a function that computes the footprint of an action with its logged arguments. The analysis only copies a
 * scalar that is not among its `selectors`, so one analysis with a placeholder serves all values of such an argument.
 */
const createActionFootprints = (spec: DeclaredSpec, writesAll: Footprint) => {
  type Call = readonly [action: string | undefined, args: Arguments];
  const context = createContext(spec);
  const analyze = memoize(([action, args]: Call): StepAnalysis => {
    if (action === STATE_CHECK) return { accesses: [], selectors: [] };
    try {
      const steps = occurrencesOf(action, spec.shape).map((step) => analyzeOccurrence(step, args, context));
      return {
        accesses:
          steps.length === 0 ? writesAll : distinctAccesses(steps.flatMap(({ accesses }) => accesses)),
        selectors: steps.flatMap(({ selectors }) => selectors),
      };
    } catch (error) {
      if (error instanceof AnalysisError) return { accesses: writesAll, selectors: [] };
      throw error;
    }
  });
  const footprintOf = (action: string | undefined, args: Arguments): Footprint => {
    const entries = Object.entries(args);
    if (entries.some(([, value]) => typeof value === "object")) return analyze([action, args]).accesses;
    const scalars = new Map(entries.map(([name, value]) => [placeholderOf(name), toAbstractValue(value)]));
    const { accesses, selectors } = analyze([action, withPlaceholders(Object.keys(args))]);
    if (selectors.some((selector) => scalars.has(selector))) return analyze([action, args]).accesses;
    if (accesses === writesAll) return writesAll;
    return distinctAccesses(
      accesses.map((access) => ({ ...access, part: replaceScalars(access.part, scalars) })),
    );
  };
  // Histories contain many distinct values that do not identify any cell. Omitting an argument can only
  // enlarge a footprint, so it is sound to guess from the placeholders which scalar arguments matter.
  const relevantNamesOf = (action: string | undefined, names: readonly string[]): readonly string[] => {
    const text = serialize(analyze([action, withPlaceholders(names)]).accesses);
    return names.filter((name) => text.includes(JSON.stringify(placeholderOf(name))));
  };
  const byNames = new Trie<{ readonly relevant: readonly string[]; readonly byValues: Trie<Footprint> }>();
  return (action: string | undefined, args: Arguments): Footprint => {
    let names = byNames.child(action);
    for (const name in args) names = names.child(name);
    const { relevant, byValues } = (names.value ??= {
      relevant: relevantNamesOf(action, Object.keys(args)),
      byValues: new Trie(),
    });
    let values = byValues;
    for (const name in args) {
      const value = args[name];
      if (typeof value === "object") values = values.child(Object).child(JSON.stringify(value));
      else values = values.child(relevant.includes(name) ? value : undefined);
    }
    return (values.value ??= footprintOf(
      action,
      Object.fromEntries(
        Object.entries(args).filter(([name, value]) => typeof value === "object" || relevant.includes(name)),
      ),
    ));
  };
};

/** A map from lists of keys, in which a lookup allocates nothing. */
class Trie<Value> {
  value: Value | undefined;
  #children: Map<unknown, Trie<Value>> | undefined;

  child(key: unknown): Trie<Value> {
    let child = this.#children?.get(key);
    if (child === undefined) (this.#children ??= new Map()).set(key, (child = new Trie()));
    return child;
  }
}

/**
 * Returns a function that computes the footprint of an event. A step that cannot be analyzed is assumed to
 * write every variable.
 */
export const createFootprints = (spec: DeclaredSpec): ((event: TraceEvent) => Footprint) => {
  const variables = spec.model.variables.map(({ name }) => name);
  const writesAll: Footprint = variables.map((variable) => ({ variable, part: null, mode: "write" }));
  if (!canAnalyzeSteps(spec)) return () => writesAll;
  const actionFootprint = createActionFootprints(spec, writesAll);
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
  return ({ action, args, state, before, where }) => {
    const footprint = actionFootprint(action, args ?? {});
    if ((state ?? before ?? where) === undefined) return footprint;
    const reads = [...Object.entries(before ?? {}), ...Object.entries(state ?? {})].flatMap(loggedReads);
    // A predicate assigns nothing, so it only reads the variables that it mentions, primed or not.
    reads.push(...Object.keys(where ?? {}).flatMap(definitionReads));
    // Equal events return the same object, so that callers can use it as a cache key.
    return reads.length === 0 || footprint === writesAll ? footprint : [...footprint, ...reads];
  };
};

/** Like `createFootprints`, but cached for the lifetime of the spec. */
export const footprintsOf = memoizeBySpec(createFootprints);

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

const createContext = (spec: DeclaredSpec): Context => {
  const { cfg, model } = spec;
  const facts = createSpecFacts(spec);
  const cachedHasFixedDomain = memoize(
    ([variable, domain]: readonly [string, string]) =>
      // A logged start need not satisfy Init.
      spec.declarations.start === undefined && hasFixedDomain(variable, domain, facts),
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

interface StepAnalysis {
  readonly accesses: Footprint;
  /** See `Analysis`. */
  readonly selectors: readonly string[];
}

/**
 * Returns the accesses of `\E binders : conditions /\ Action(args)`, with the arguments bound to their logged
 * values.
 */
const analyzeOccurrence = (
  occurrence: ActionOccurrence,
  loggedArgs: Readonly<Record<string, LoggedValue>>,
  context: Context,
): StepAnalysis => {
  const { facts, hasStateOverrides } = context;
  const { groups, conditions, boundArguments, bodyWith } = occurrenceTerms(occurrence, facts);
  const values = occurrence.args.map(({ parameter, text, constant }, index) => {
    const isConstant = constant && (!hasStateOverrides || /^\(*(?:\d+|"\w*")\)*$/u.test(text));
    const value = boundArguments[index] ?? (isConstant ? newBoundValue() : undefined);
    if (value === undefined) throw new AnalysisError();
    value.abstractValue ??= toAbstractValue(
      Object.hasOwn(loggedArgs, parameter) ? loggedArgs[parameter] : undefined,
    );
    return value;
  });
  const body = bodyWith(values);
  const formulas = [...conditions, body];
  const collector: AccessCollector = {
    ...context,
    accesses: [],
    visited: new Set(),
    assignedTwice: new Set(),
  };
  readDomains(groups, formulas, collector);
  const accesses = collectStepAccesses(formulas, collector);
  return { accesses, selectors: [...body.scope.analysis.selectors] };
};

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
