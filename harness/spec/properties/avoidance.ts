import { memoizeByIdentity } from "../../common/collections.ts";
import {
  leafOccurrences,
  namesOfCall,
  occurrenceText,
  type ActionOccurrence,
} from "../actions/actionContext.ts";
import type { DeclaredSpec } from "../load/declarations.ts";
import { findCalls, type ActionCall } from "../actions/calls.ts";
import { rootContext } from "../actions/enterFormula.ts";
import { stepsAround } from "../actions/stepsAround.ts";
import { disjunctionText } from "../generate/moduleText.ts";
import { makeCall, type Definition } from "../syntax/expression.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import { isNonBoolean, loggableOperators } from "../syntax/loggableOperators.ts";
import { makeBuiltin } from "./properties.ts";
import { identifierOf } from "../actions/specSignature.ts";

// Every behaviour that matches a run reaches a state, or takes an action, exactly if the run diverges from the spec
// that avoids it. The restricted spec must keep every behaviour that avoids the target. If it keeps more, evidence is
// only overlooked.

/** Returns the state predicates without parameters, by name. */
export const statePredicatesOf = ({ model }: LoadedSpec): ReadonlyMap<string, Definition> =>
  new Map(
    [...loggableOperators(model)].filter(
      ([, { level, parameters, body }]) =>
        level <= 1 && parameters.length === 0 && !isNonBoolean(body, model),
    ),
  );

/** Restricts a spec to the behaviours that never take an action, or never satisfy a state predicate. */
export const avoiding = (name: string, spec: DeclaredSpec): DeclaredSpec => {
  const identifier = identifierOf(name, spec);
  const predicate = statePredicatesOf(spec).get(identifier);
  const declarations = { ...spec.declarations, avoids: name };
  return {
    ...(predicate ? withInvariantAgainst(predicate, spec) : withoutAction(identifier, spec)),
    declarations,
  };
};

/** Adds the property `[]~P`. Properties are inlined into generated modules, so no module has to define it. */
const withInvariantAgainst = (predicate: Definition, spec: LoadedSpec): LoadedSpec => {
  const { cfg, model } = spec;
  const call = makeCall(predicate);
  const body = { ...makeBuiltin("[]", [makeBuiltin("\\lnot", [call], call)], call), level: 3 };
  const name = `[]~${predicate.name.replaceAll("!", ".")}`;
  const property: Definition = { ...predicate, uid: name, name, body, level: body.level };
  return {
    ...spec,
    cfg: { ...cfg, properties: [...cfg.properties.filter((other) => other !== name), name] },
    model: { ...model, local: new Map([...model.local, [name, property]]) },
  };
};

const callsOf = memoizeByIdentity(
  ({ behaviour: { next }, model }: LoadedSpec): readonly ActionCall[] =>
    findCalls(next, rootContext(next, model)).calls,
);

/**
 * Disables an action wherever it occurs in Next. The property `[][~A]_vars` would not do: it also forbids a step of
 * another action that happens to have the same effect.
 */
const withoutAction = (action: string, spec: LoadedSpec): LoadedSpec => {
  const { shape, behaviour } = spec;
  const isDisabled = (call: ActionOccurrence): boolean => namesOfCall(call).includes(action);
  const stepsWithoutAction = stepsAround(
    shape.occurrences.filter(({ name }) => name === action),
    callsOf(spec),
  );
  const remainingSteps = (leaf: ActionOccurrence): readonly string[] =>
    isDisabled(leaf) ? [] : (stepsWithoutAction(leaf) ?? [occurrenceText(leaf)]);
  const restrict = (occurrence: ActionOccurrence): ActionOccurrence => {
    const steps = isDisabled(occurrence) ? [] : stepsWithoutAction(occurrence);
    return steps === undefined ? occurrence : withGuard(disjunctionText(steps), occurrence);
  };
  return {
    ...spec,
    shape: { ...shape, occurrences: shape.occurrences.map(restrict) },
    behaviour: { ...behaviour, nextText: disjunctionText(leafOccurrences(spec).flatMap(remainingSteps)) },
  };
};

/** Conjoins a formula outside all quantifiers of an occurrence, where its bound names cannot clash with theirs. */
const withGuard = (guard: string, occurrence: ActionOccurrence): ActionOccurrence => ({
  ...occurrence,
  before: [guard, ...occurrence.before],
  binders: occurrence.binders.map((binder) => ({ ...binder, guardCount: binder.guardCount + 1 })),
});
