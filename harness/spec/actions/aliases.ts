import {
  locationKey,
  unwrapSubstitutions,
  type Definition,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import { hasInfiniteChoice, mayBeInfinite } from "../syntax/infiniteSets.ts";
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
  const mayFail = new Set<ActionOccurrence>();
  const toAlias = (call: ActionCall): ActionOccurrence | [] => {
    const occurrence = ifPrintable(() => occurrenceOfCall(call.body, call.context), undefined);
    if (occurrence === undefined) {
      untriedNames.add(unqualifiedName(call.body.operator.name));
      return [];
    }
    const { isPart, isGuarded, owner } = call.place;
    const flags = {
      ...(isPart && { isPart }),
      ...(isGuarded && { isGuarded }),
      ...(owner !== undefined && { owner }),
    };
    const alias: ActionOccurrence = { ...occurrence, leaf: false, isAlias: true, ...flags };
    if (needsInfiniteChoice(alias, call)) mayFail.add(alias);
    return alias;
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
  // An evaluation error would also hide the steps of the action's other calls.
  const safeNames = new Set([...listed, ...aliases].flatMap((call) => (mayFail.has(call) ? [] : call.name)));
  const isTried = (alias: ActionOccurrence): boolean => !mayFail.has(alias) || !safeNames.has(alias.name);
  for (const alias of aliases) if (!isTried(alias)) untriedNames.add(unqualifiedName(alias.name));
  return {
    occurrences: [...listed, ...aliases.filter(isTried)].map((occurrence) =>
      untriedNames.has(unqualifiedName(occurrence.name))
        ? { ...occurrence, hasUntriedCalls: true }
        : occurrence,
    ),
  };
};

/** Returns whether the action around a call chooses from an infinite set, other than an argument of the call. */
const needsInfiniteChoice = ({ args }: ActionOccurrence, { context, place }: ActionCall): boolean => {
  const { binders, scope } = context;
  const isArgument = (symbol: string): boolean => args.some(({ text }) => text === symbol);
  return (
    !place.isInNext &&
    (binders.some(
      ({ names, group }) => !names.every(isArgument) && mayBeInfinite(group.domain, scope.model),
    ) ||
      place.neighbors.some((neighbor) => hasInfiniteChoice(neighbor, scope.model)))
  );
};
