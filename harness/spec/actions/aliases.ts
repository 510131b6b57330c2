import {
  locationKey,
  unwrapSubstitutions,
  type Definition,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import { ifPrintable, unqualifiedName } from "../syntax/scope.ts";
import { globalDefinition } from "../syntax/specModel.ts";
import type { ActionOccurrence, NextShape, UnfoldOptions } from "./actionContext.ts";
import { rootContext } from "./enterFormula.ts";
import { occurrenceOfCall } from "./actions.ts";
import { findCalls, routeKey, type ActionCall } from "./calls.ts";

// An alias is a further name for some steps of a leaf action. Events and `silent` may use it, but it is never counted.

/** The conventional names of an event that sets the initial state. */
export const INITIAL_NAMES: readonly string[] = ["Init", "Initial", "init", "initial"];

/** Identifies the text of a definition, which its copies in instances share. */
const sourceOf = ({ body }: Definition): string => locationKey(unwrapSubstitutions(body).inner.at);

/**
 * Adds the calls that are not listed yet. A LOCAL or LET definition does not take the name of a visible action, and a
 * step that resets the state does not take the name of the initial state.
 */
export const withAliases = (
  { occurrences: listed }: NextShape,
  next: Expression,
  model: SpecModel,
  options?: UnfoldOptions,
): NextShape => {
  const { calls, untried } = findCalls(next, rootContext(next, model, options));
  const untriedNames = new Set([...untried].map(({ name }) => unqualifiedName(name)));
  const listedKeys = new Set(
    listed.flatMap(({ route, isAnonymous }) => (isAnonymous ? [] : routeKey(route))),
  );
  const toAlias = ({ body: call, context, place: { isPart } }: ActionCall): ActionOccurrence | [] => {
    const occurrence = ifPrintable(() => occurrenceOfCall(call, context), undefined);
    if (occurrence === undefined) untriedNames.add(unqualifiedName(call.operator.name));
    return occurrence ? { ...occurrence, leaf: false, isAlias: true, ...(isPart && { isPart }) } : [];
  };
  const found = calls.filter(({ place }) => !listedKeys.has(routeKey(place.site))).flatMap(toAlias);
  const isVisible = ({ name, definition }: ActionOccurrence): boolean => {
    const [visible, own] = [globalDefinition(name, model), model.definitions.get(definition.uid)];
    return visible !== undefined && own !== undefined && sourceOf(visible) === sourceOf(own);
  };
  const visibleNames = new Set([...listed, ...found].filter(isVisible).map(({ name }) => name));
  const aliases = found
    .filter((alias) => isVisible(alias) || !visibleNames.has(alias.name))
    .filter(({ name }) => !INITIAL_NAMES.includes(name) || listed.some((other) => other.name === name));
  return {
    occurrences: [...listed, ...aliases].map((occurrence) =>
      untriedNames.has(unqualifiedName(occurrence.name))
        ? { ...occurrence, hasUntriedCalls: true }
        : occurrence,
    ),
  };
};
