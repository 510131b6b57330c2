import {
  leafOccurrences,
  leavesInside,
  namesOfCall,
  type ActionOccurrence,
  type NextShape,
  type UnfoldOptions,
} from "./actionContext.ts";
import { unfoldNext } from "./actions.ts";
import { withAliases } from "./aliases.ts";
import { authoredRange } from "../load/authoredSource.ts";
import type { SpecModules } from "../load/modules.ts";
import type { SpecModel } from "../syntax/expression.ts";
import { unqualifiedName } from "../syntax/scope.ts";
import type { SpecFormula } from "./behaviour.ts";

// Decides the one name under which a step is counted, shown and requested from a driver: that of its leaf occurrence.
// Events may use further names (aliases.ts).

/**
 * How to name the steps of a wrapper, which is an operator that only calls one other action. For
 * `Close == Set("open", "closed")`, the outer name is `Close` and the inner name is `Set`. Both namings label
 * the same transitions.
 */
export type ActionNames = "inner" | "outer";

interface NamedSpec {
  readonly model: SpecModel;
  readonly behaviour: Pick<SpecFormula, "next">;
  readonly modules?: Pick<SpecModules, "notation" | "quint">;
  readonly shape: NextShape;
  readonly actionNames?: ActionNames;
  readonly hasWholeRelations?: true;
}

/** Returns the spec with its leaf occurrences under a naming. A spec without wrappers is returned as it is. */
export const withActionNames = <Spec extends NamedSpec>(spec: Spec, actionNames: ActionNames): Spec => {
  if (actionNames === (spec.actionNames ?? "inner")) return spec;
  const shape = unfoldNamed({ ...spec, actionNames });
  const isSame = shape.occurrences.every(({ leaf }, index) => leaf === spec.shape.occurrences[index]?.leaf);
  return isSame ? spec : { ...spec, actionNames, shape };
};

/**
 * Returns the spec with the leaves that graph and path files stored by 1.4.0 name. In those files, a next-state
 * relation inside another is split like any operator, so a conjunction is one action.
 */
export const withWholeRelations = <Spec extends NamedSpec>(spec: Spec): Spec => {
  if (!spec.shape.occurrences.some(({ isRelation }) => isRelation)) return spec;
  const whole = { ...spec, hasWholeRelations: true as const };
  return { ...whole, shape: unfoldNamed(whole) };
};

/**
 * Maps each action of `withWholeRelations` that is split to the actions that have its steps. With
 * `TraceNext == Next \/ Extra` and `Next == (A \/ B) /\ history' = ...`, it maps `Next` to `A` and `B`.
 */
export const splitActionsOf = (spec: NamedSpec): ReadonlyMap<string, readonly string[]> => {
  const leaves = leafOccurrences(spec);
  return new Map(
    namesOnlyIn(withWholeRelations(spec), spec).map((whole) => [
      whole,
      [...new Set(leaves.flatMap(({ name, path }) => (path.includes(whole) ? name : [])))],
    ]),
  );
};

/** Returns the spec under the naming that a list of actions evidently uses. `actionNames` overrules the list. */
export const withNamesOf = <Spec extends NamedSpec>(
  spec: Spec,
  actions: readonly string[],
  actionNames?: ActionNames,
): Spec => {
  const isUsed = (name: string): boolean => actions.includes(name);
  const select = (usual: Spec, other: Spec): Spec =>
    namesOnlyIn(other, usual).some(isUsed) && !namesOnlyIn(usual, other).some(isUsed) ? other : usual;
  const named = (base: Spec): Spec =>
    actionNames === undefined
      ? select(base, withActionNames(base, base.actionNames === "outer" ? "inner" : "outer"))
      : withActionNames(base, actionNames);
  return select(named(spec), named(withWholeRelations(spec)));
};

/** Returns the actions of one naming that the other naming lacks. */
export const namesOnlyIn = (spec: NamedSpec, other: NamedSpec): readonly string[] => {
  const names = new Set(leafOccurrences(spec).map(({ name }) => name));
  for (const { name } of leafOccurrences(other)) names.delete(name);
  return [...names];
};

type LiftedChoices = UnfoldOptions["liftsChoicesOf"];

/** Returns the leaves under the spec's naming, with their aliases. By default, the picks of a Quint action are its arguments. */
export const unfoldNamed = (
  spec: Omit<NamedSpec, "shape">,
  liftsChoicesOf: LiftedChoices = spec.modules?.quint ? "all" : "none",
): NextShape =>
  withAliases(unfoldLeaves(spec, liftsChoicesOf), spec.behaviour.next, spec.model, { liftsChoicesOf });

/** Like `unfoldNamed`, but without the aliases. */
export const unfoldLeaves = (spec: Omit<NamedSpec, "shape">, liftsChoicesOf: LiftedChoices): NextShape => {
  const { occurrences } = unfoldNext(spec.behaviour.next, spec.model, {
    liftsChoicesOf,
    locate: (range) => authoredRange(spec, range),
    ...(spec.hasWholeRelations && { relations: new Set() }),
  });
  if (spec.actionNames !== "outer") return { occurrences };
  const wrappers = wrappersOfLeaves({ ...spec, shape: { occurrences } });
  const renamed = new Map<ActionOccurrence, ActionOccurrence>();
  for (const [wrapped, wrapper] of wrappers) {
    renamed.set(wrapper, { ...wrapper, leaf: true, wrapped });
    for (const inner of occurrences.slice(occurrences.indexOf(wrapper) + 1, occurrences.indexOf(wrapped) + 1))
      if (namesOfCall(wrapped).includes(inner.name))
        renamed.set(inner, { ...inner, leaf: false, isWrapped: true });
  }
  return { occurrences: occurrences.map((occurrence) => renamed.get(occurrence) ?? occurrence) };
};

/** Maps each leaf that has a wrapper to the outermost one. */
export const wrappersOfLeaves = (spec: NamedSpec): ReadonlyMap<ActionOccurrence, ActionOccurrence> => {
  const wrappers = new Map<ActionOccurrence, ActionOccurrence>();
  // An operator precedes the operators that it calls, so the outermost wrapper of a chain comes first.
  for (const wrapper of spec.shape.occurrences) {
    if (wrapper.isAlias || !canNameSteps(wrapper, spec)) continue;
    const [action, ...others] = leavesInside(wrapper, spec.shape);
    if (action !== undefined && others.length === 0 && !action.isAnonymous && !wrappers.has(action))
      wrappers.set(action, wrapper);
  }
  return wrappers;
};

/** Excludes next-state relations, and operators that take an operator or action, as in `Logged(Send(m))`. */
const canNameSteps = (
  { leaf, name, definition, args }: ActionOccurrence,
  { model, behaviour: { next } }: Omit<NamedSpec, "shape">,
): boolean =>
  !leaf &&
  unqualifiedName(name) !== "Next" &&
  !(next.kind === "apply" && next.operator.name === name) &&
  args.length >= (model.definitions.get(definition.uid) ?? definition).parameters.length;

/**
 * Returns the leaves as a driver receives them. Values that are chosen inside a wrapper, as in
 * `Close == \E d \in Desks : Set(d)`, become further arguments, so that no negative test is lost.
 */
export const leavesForDrivers = (spec: Pick<NamedSpec, "model" | "shape">): readonly ActionOccurrence[] =>
  leafOccurrences(spec).map((leaf) => withWrappedChoices(leaf, spec.model));

const withWrappedChoices = (wrapper: ActionOccurrence, model: SpecModel): ActionOccurrence => {
  const { wrapped: action = wrapper } = wrapper;
  const binders = action.binders.slice(wrapper.binders.length);
  if (binders.length === 0) return wrapper;
  const { name, path, definition } = wrapper;
  const [args, parameters] = [[...wrapper.args], [...definition.parameters]];
  for (const { group, names, constant } of binders)
    for (const [index, uid] of group.uids.entries()) {
      let parameter = model.parameters.get(uid)?.name ?? uid;
      const usedNames = new Set(args.map((argument) => argument.parameter));
      while (usedNames.has(parameter)) parameter += "_";
      args.push({ parameter, text: names[index] ?? "", constant });
      parameters.push({ uid, name: parameter, arity: 0 });
    }
  // The wrapper's body would choose these values again, so only `call` describes the step.
  const body = { kind: "opaque", description: "a wrapper with \\E", at: definition.at, level: 2 } as const;
  return { ...action, name, path, args, definition: { ...definition, parameters, body } };
};
