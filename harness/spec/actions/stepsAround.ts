import { groupBy } from "../../../traces/groupBy.ts";
import { isConjunction } from "../syntax/expression.ts";
import { printExpression } from "../syntax/printExpression.ts";
import { ifPrintable } from "../syntax/scope.ts";
import { occurrenceText, type ActionOccurrence } from "./actionContext.ts";
import { bindsSymbolTwice, positionsInside, routeKey, type ActionCall, type Position } from "./calls.ts";

// Leaving out the alternatives that consist of a call keeps every step that can be taken without that call.

/**
 * Returns a function that gives the formulas for the steps of an occurrence that need not call one of the targets. It
 * gives undefined if the occurrence has no such call that can be left out.
 */
export const stepsAround = (
  targets: readonly ActionOccurrence[],
  calls: readonly ActionCall[],
): ((occurrence: ActionOccurrence) => readonly string[] | undefined) => {
  const callsByRoute = groupCalls(calls);
  const callsOf = ({ route, isAnonymous }: ActionOccurrence): readonly ActionCall[] =>
    isAnonymous ? [] : (callsByRoute.get(routeKey(route)) ?? []);
  const targetKeys = targets.flatMap(callsOf).map(({ context }) => routeKey(context.route));
  const leadsToTarget = ({ context }: Position): boolean => {
    const key = routeKey(context.route);
    return targetKeys.some((target) => target.startsWith(key));
  };
  const around = (position: Position): readonly Position[] => {
    const { body, context } = position;
    if (targetKeys.includes(routeKey(context.route))) return [];
    const inner = leadsToTarget(position) ? positionsInside(position) : null;
    if (inner === null || inner.some((part) => bindsSymbolTwice(part.context))) return [position];
    if (body.kind !== "apply" || !isConjunction(body)) return inner.flatMap(around);
    const conjunct = inner.find(leadsToTarget);
    return conjunct === undefined ? [position] : around(conjunct);
  };
  const print = ({ body, context }: Position): string =>
    occurrenceText({ ...context, call: printExpression(body, context.scope) });
  return (occurrence) => {
    const own = occurrence.hasUntriedCalls ? [] : callsOf(occurrence);
    return own.some(leadsToTarget) ? ifPrintable(() => own.flatMap(around).map(print), undefined) : undefined;
  };
};

/** An alias has the route through the wrappers around its call, and any other occurrence has the direct one. */
const groupCalls = (calls: readonly ActionCall[]): ReadonlyMap<string, readonly ActionCall[]> =>
  new Map([
    ...groupBy(calls, ({ context }) => routeKey(context.route)),
    ...groupBy(calls, ({ place }) => routeKey(place.site)),
  ]);
