import { memoizeByIdentity } from "../../common/collections.ts";
import {
  isUsed,
  occurrencesOf,
  parametersOf,
  type ActionOccurrence,
  type NextShape,
} from "./actionContext.ts";
import { restrictTo } from "./actions.ts";
import { routesThrough, type Route, type RouteOptions } from "./pickRoutes.ts";
import {
  hasSymbol,
  picksIn,
  rivalTestsOf,
  selectPickSymbols,
  uidsBoundIn,
  type PickSymbol,
} from "./pickSymbols.ts";
import { ifPrintable } from "../syntax/scope.ts";

// An action may pick values with quantifiers that are not its arguments: anywhere in a TLA+ action, and in the branches
// of a Quint action or in the actions that it calls. An event that logs such a pick matches only the branches that make
// it. A TLA+ action is only split if an event does, whereas the picks of Quint are always part of its signature.

/** Each branch evaluates the guards and picks around it again. */
const MAX_BRANCHES = 50;

interface Split {
  readonly branches: readonly ActionOccurrence[];
  /** The picks that an event may log. Each is an argument of every branch that can make a pick with its name. */
  readonly picks: readonly string[];
  /** The symbols at which a TLA+ action was split. Empty if it could not be split. */
  readonly symbols: readonly PickSymbol[];
}

const splitAction = memoizeByIdentity((action: ActionOccurrence): Split => {
  const { remainder, args, exposesPicks } = action;
  if (remainder === undefined || exposesPicks) return split(action, [], MAX_BRANCHES);
  const parameters = args.map(({ parameter }) => parameter);
  const symbols = selectPickSymbols(remainder.body, parameters, remainder.context.scope);
  const complete = split(action, symbols, MAX_BRANCHES);
  if (symbols.every(({ name }) => complete.picks.includes(name))) return complete;
  // A test or an alternative that cannot be unfolded must not hide the other picks.
  const withoutTests = symbols.filter(({ isTest }) => !isTest);
  const partial = split(action, withoutTests, MAX_BRANCHES);
  const fallback = partial.symbols.length > 0 ? partial : split(action, withoutTests, 1);
  return fallback.picks.length > complete.picks.length ? fallback : complete;
});

const rivalsOf = memoizeByIdentity((action: ActionOccurrence): readonly PickSymbol[] => {
  const { remainder } = action;
  return remainder ? rivalTestsOf(remainder.body, pickSymbolsOf(action), remainder.context.scope) : [];
});

/** Returns a further branch for each rival test in the picks of a caller. Their steps are also in other branches. */
const rivalBranches = (action: ActionOccurrence, caller: ActionOccurrence): readonly ActionOccurrence[] => {
  const rivals = rivalsOf(caller);
  if (rivals.length === 0) return [];
  return split(action, [...splitAction(caller).symbols, ...rivals], MAX_BRANCHES, { rivals }).branches.filter(
    (branch) => rivals.some((rival) => binds(branch, rival)),
  );
};

/** Returns whether a route binds some rival, and no name of a rival twice. */
const choosesAmong = ({ context: { binders } }: Route, rivals: readonly PickSymbol[]): boolean => {
  const names = binders
    .flatMap(({ group }) => group.uids)
    .flatMap((uid) => rivals.find((rival) => rival.uid === uid)?.name ?? []);
  return names.length > 0 && new Set(names).size === names.length;
};

const split = (
  action: ActionOccurrence,
  symbols: readonly PickSymbol[],
  maxBranches: number,
  { rivals, keepsToLeafForms = false }: Pick<RouteOptions, "rivals" | "keepsToLeafForms"> = {},
): Split => {
  const unsplit = { branches: [action], picks: [], symbols: [] };
  const { remainder, before, binders, args, exposesPicks = false } = action;
  if (remainder === undefined) return unsplit;
  // The action may have received a guard since it was unfolded.
  const context = { ...remainder.context, before, binders };
  const options = exposesPicks
    ? { maxRoutes: Infinity, keepsToLeafForms: true }
    : { symbols, maxRoutes: maxBranches, keepsToLeafForms, ...(rivals && { rivals }) };
  const isArgument = (uid: string): boolean => exposesPicks || hasSymbol(symbols, uid);
  const routes = ifPrintable(() => routesThrough({ body: remainder.body, context }, options), null)?.filter(
    (route) => rivals === undefined || choosesAmong(route, rivals),
  );
  if (routes === undefined || routes.length > maxBranches) return unsplit;
  const shadowed = picksIn(remainder.body, context.scope).filter(({ uid }) => !isArgument(uid));
  const ambiguous = new Set<string>();
  const branches = routes.flatMap((route, index): ActionOccurrence | [] => {
    const branch = ifPrintable(() => restrictTo(route, action, isArgument), null);
    if (branch === null || hasSymbolBoundTwice(route, branch)) return [];
    for (const pick of [...route.hidden, ...shadowed.filter((symbol) => binds(branch, symbol))])
      if (isArgument(pick.uid) || !usesPick(branch, pick.name)) ambiguous.add(pick.name);
    const uid = `${branch.definition.uid}:${rivals ? "rival:" : ""}${index}`;
    const definition = { ...branch.definition, uid, at: route.body.at };
    return { ...branch, definition, outline: route.outline, earlierEnds: route.earlierEnds };
  });
  const picks = branches.flatMap((branch) => branch.args.slice(args.length).map((arg) => arg.parameter));
  if (picks.length === 0 || branches.length < routes.length) return unsplit;
  return { branches, symbols, picks: [...new Set(picks)].filter((name) => !ambiguous.has(name)) };
};

const binds = ({ binders }: ActionOccurrence, { uid }: PickSymbol): boolean =>
  binders.some(({ group }) => group.uids.includes(uid));

/** In `\E m \in S : Drop(m) \/ Deliver`, the outer `m` says nothing about an `m` that `Deliver` picks. */
const usesPick = (branch: ActionOccurrence, name: string): boolean =>
  branch.args.some(({ parameter, text }) => parameter === name && isUsed(text, branch));

/** If a definition is inlined twice, its second quantifier would be inside the first, which TLA+ does not allow. */
const hasSymbolBoundTwice = (
  { context: { scope }, earlierEnds, body, outline }: Route,
  { binders, before, call, after }: ActionOccurrence,
): boolean => {
  const innerUids = new Set([...earlierEnds, body].flatMap((end) => uidsBoundIn(end, scope.model)));
  return binders.some(({ group, text, guardCount }, index) => {
    // A LET definition is expanded wherever it is used.
    const domains = binders.slice(index + 1).map((binder) => binder.text);
    const inner = [...domains, ...before.slice(guardCount), call, ...after, outline];
    return group.uids.some((uid) => innerUids.has(uid)) || inner.some((part) => part.includes(`\\E ${text}`));
  });
};

/** Returns the branches of an action, which together have exactly its steps, each with its picks as further arguments. */
export const splitAtPicks = (action: ActionOccurrence): readonly ActionOccurrence[] =>
  splitAtPicksOf(action)(action);

/** Splits an action at the picks of an action that calls it, in which names may denote other symbols. */
export const splitAtPicksOf = memoizeByIdentity((caller: ActionOccurrence) =>
  memoizeByIdentity((action: ActionOccurrence): readonly ActionOccurrence[] => [
    ...(action === caller ? splitAction(action) : split(action, splitAction(caller).symbols, MAX_BRANCHES))
      .branches,
    ...rivalBranches(action, caller),
  ]),
);

/** Returns the symbols of the picks that an event of a TLA+ action may log, and that its driver receives. */
export const pickSymbolsOf = (action: ActionOccurrence): readonly PickSymbol[] => {
  const { symbols, picks } = splitAction(action);
  return symbols.filter(({ name }) => picks.includes(name));
};

/** Returns the picks of which some branch has several tests. */
export const rivalNamesOf = (action: ActionOccurrence): readonly string[] => [
  ...new Set(rivalsOf(action).map(({ name }) => name)),
];

export const pickNamesOf = (action: ActionOccurrence): readonly string[] => splitAction(action).picks;

/** Returns the picks of a TLA+ action that are neither in an alternative, nor after an alternative with picks. */
export const commonPicksOf = (action: ActionOccurrence): readonly string[] => {
  const { branches, picks } = split(action, pickSymbolsOf(action), 1, { keepsToLeafForms: true });
  const scope = action.remainder?.context.scope;
  return scope && branches[0]?.earlierEnds?.some((end) => picksIn(end, scope).length > 0) === true
    ? []
    : picks;
};

/** Like `splitAtPicks`, but leaves a TLA+ action whole. */
export const splitAtExposedPicks = (action: ActionOccurrence): readonly ActionOccurrence[] =>
  action.exposesPicks ? splitAtPicks(action) : [action];

export const exposedPicksOf = (action: ActionOccurrence): readonly string[] =>
  action.exposesPicks ? splitAction(action).picks : [];

interface ShapedSpec {
  readonly shape: NextShape;
}

/** Returns the parameters of an action and its exposed picks. Only these receive arguments that are passed on by name. */
export const declaredArgumentsOf = (action: string, spec: ShapedSpec): readonly string[] => [
  ...new Set([...parametersOf(action, spec), ...occurrencesOf(action, spec.shape).flatMap(exposedPicksOf)]),
];

/** Returns the declared arguments of an action, followed by the other picks that an event may log. */
export const loggableArgumentsOf = (action: string, spec: ShapedSpec): readonly string[] => {
  const occurrences = occurrencesOf(action, spec.shape);
  // An alternative that makes a pick, but cannot match it, would accept any value.
  const isLoggable = (name: string): boolean =>
    occurrences.every(
      (occurrence) => splitAction(occurrence).picks.includes(name) || !allPicksOf(occurrence).includes(name),
    );
  const picks = occurrences.flatMap((occurrence) => splitAction(occurrence).picks).filter(isLoggable);
  return [...new Set([...declaredArgumentsOf(action, spec), ...picks])];
};

/** Returns all picks of an action, whether or not an event may log them. */
export const allPicksOf = ({ remainder }: ActionOccurrence): readonly string[] =>
  remainder === undefined ? [] : picksIn(remainder.body, remainder.context.scope).map(({ name }) => name);

/** Returns the declared arguments of an action, followed by its other picks that are among the logged names. */
export const argumentsWith = (
  action: string,
  logged: readonly string[],
  spec: ShapedSpec,
): readonly string[] => {
  const declared = declaredArgumentsOf(action, spec);
  if (logged.every((name) => declared.includes(name))) return declared;
  return loggableArgumentsOf(action, spec).filter((name) => declared.includes(name) || logged.includes(name));
};

/** Returns the picks of one occurrence among the logged names. In `A | B`, a parameter of `A` may be a pick of `B`. */
export const loggedPicksOf = (occurrence: ActionOccurrence, logged: readonly string[]): readonly string[] =>
  logged.filter((name) => !hasArgument(occurrence, name) && splitAction(occurrence).picks.includes(name));

export const hasArgument = ({ args }: ActionOccurrence, name: string): boolean =>
  args.some(({ parameter }) => parameter === name);
