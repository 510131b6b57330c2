import {
  occurrencesOf,
  type ActionOccurrence,
  type Binder,
  type Condition,
} from "../../spec/actionContext.ts";
import type { Expression } from "../../spec/expression.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { stringLiteral } from "../../spec/moduleText.ts";
import { bodyScope, printExpression } from "../../spec/printExpression.ts";
import { propertiesOf } from "../../spec/properties.ts";
import { bind, freshName, ifPrintable, rootScope, type Scope } from "../../spec/scope.ts";
import { quote } from "../../spec/value.ts";
import { failedNegatedGuards, firstFailure, failedActionGuards, failedStateGuards } from "./failedGuards.ts";
import {
  argumentConstraints,
  bindersWithArgumentsIfLarge,
  symbolicDomains,
  boundArgumentsOf,
  type LoggedNames,
  type SymbolicDomain,
} from "./binders.ts";
import {
  createGuardTable,
  addFailedGuard,
  type BoundSymbol,
  type GuardContext,
  type GuardTable,
} from "./guardTable.ts";
import { printText } from "./moduleMessages.ts";
import type { BatchTables } from "./tables.ts";

export type GuardQueries = ReturnType<typeof buildGuardQueries>;

/**
 * Generates the TLA+ that determines, in each frontier state, why the next event's action is not enabled with
 * the logged arguments. `Conf_F[tid]` is the number of that event in the event table. `report` is the
 * conjunct of the state constraint that evaluates and prints the failed guards.
 */
export const buildGuardQueries = (
  spec: LoadedSpec,
  { actions, parameters, constants, predicates }: BatchTables,
) => {
  const table = createGuardTable();
  const lines: string[] = [];
  const queries: string[] = [];
  for (const [index, action] of actions.entries()) {
    const context = { spec, table, parameters: parameters[index] ?? [], constants };
    const text = ifPrintable(() => actionGuards(action, context), null);
    if (text === null) continue;
    const print = printText("guards", `Conf_Guards${index + 1}(Conf_A[Conf_E[Conf_F[Conf_tid]][2]])`);
    lines.push(`Conf_Guards${index + 1}(Conf_a) == ${text}`);
    queries.push(`(IF Conf_E[Conf_F[Conf_tid]][1] = ${index + 1} THEN ${print} ELSE TRUE)`);
  }
  lines.push(...propertyQueries(spec, table), ...predicateQueries(predicates, spec, table));
  return { lines, guards: table.guards, report: queries.join(" /\\ ") || "TRUE" };
};

/** Distinguishes a false predicate from the violated properties with which it is printed. */
export const PREDICATE_MARK = "where ";

/**
 * Defines `Conf_FalsePredicates`, which returns the first false predicate of an event as `{<<name, false parts>>}`.
 * Later predicates may be undefined. The next state must be fully determined.
 */
const predicateQueries = (
  predicates: readonly string[],
  { model }: LoadedSpec,
  table: GuardTable,
): readonly string[] => {
  if (predicates.length === 0) return [];
  const cases = predicates.map((name, index) => {
    const definition = model.exported.get(name);
    if (definition === undefined) throw new Error(`expected ${name} to be defined`);
    const boundSymbols = definition.parameters.map((parameter, position) => ({
      ...parameter,
      text: `Conf_p[2][${position + 1}]`,
    }));
    const scope = bodyScope(
      definition,
      boundSymbols.map(({ text }) => text),
      rootScope(model),
    );
    const context = {
      scope,
      table,
      boundSymbols,
      enclosingOperators: [definition.uid],
      passedConjunctCount: 0,
      isStepLevel: true,
    };
    const parts = ifPrintable(() => failedStateGuards(definition.body, context).text, "{}");
    return `Conf_p[1] = ${index + 1} -> <<${quote(PREDICATE_MARK + name)}, ${parts}>>`;
  });
  return [
    `Conf_FalseParts(Conf_p) == CASE ${cases.join(" [] ")}`,
    "Conf_FalsePredicates(Conf_ps) ==",
    "  UNION {IF \\A Conf_i \\in Conf_Upto(Conf_q) : Conf_Satisfies(Conf_ps[Conf_i]) = (Conf_i # Conf_q)",
    "         THEN {Conf_FalseParts(Conf_p) : Conf_p \\in {Conf_ps[Conf_q]}} ELSE {} : Conf_q \\in DOMAIN Conf_ps}",
  ];
};

/** The context for diagnosing one action, including the parameters that its events log. */
interface ActionGuardContext extends LoggedNames {
  readonly spec: LoadedSpec;
  readonly table: GuardTable;
}

/**
 * Returns the TLA+ set of the guards that fail in any occurrence of an action. The set is empty if some
 * instance is enabled.
 */
const actionGuards = (action: string, context: ActionGuardContext): string => {
  const occurrences = occurrencesOf(action, context.spec.shape);
  const occurrenceFailures = occurrences.map((occurrence) => occurrenceGuards(occurrence, context));
  return `LET Conf_g0 == UNION {${occurrenceFailures.join(", ")}} IN IF {} \\in Conf_g0 THEN {} ELSE UNION Conf_g0`;
};

/** Returns a TLA+ set of sets: the failed guards of each instance of the occurrence. */
const occurrenceGuards = (occurrence: ActionOccurrence, action: ActionGuardContext): string => {
  const { definition, args, conditions } = occurrence;
  const symbols = definition.parameters.flatMap(({ uid, name }) =>
    args.flatMap(({ parameter, text }) => (parameter === name ? [{ uid, name, text }] : [])),
  );
  const texts = symbols.map(({ uid, text }) => [uid, text] as const);
  const scope = bind(rootScope(action.spec.model), texts);
  const context = {
    scope,
    table: action.table,
    boundSymbols: symbols,
    enclosingOperators: [definition.uid],
    passedConjunctCount: 0,
  };
  const argumentChecks = argumentConstraints(occurrence, action);
  const mismatchGuard = argumentMismatchGuard(occurrence, action);
  const ifArgumentsMatch = (constraints: readonly string[], text: string): string =>
    constraints.length === 0
      ? text
      : `(IF ${constraints.join(" /\\ ")} THEN ${text} ELSE {${mismatchGuard}})`;
  const buildBodyGuards = (inner: GuardContext) => {
    const bodyGuards = failedActionGuards(definition.body, inner);
    return { ...bodyGuards, text: ifArgumentsMatch(argumentChecks.afterAction, bodyGuards.text) };
  };
  const { text } = firstFailure([...conditions.map(conditionGuards), buildBodyGuards], context);
  return wrapInBinders(occurrence, `{${ifArgumentsMatch(argumentChecks.beforeAction, text)}}`, action);
};

/**
 * Builds the failed guards of a condition at the call site in Next, where the action's parameters are not in
 * scope.
 */
const conditionGuards =
  ({ expression, scope, isNegated }: Condition) =>
  (context: GuardContext) => {
    const callSiteContext = {
      ...context,
      scope,
      boundSymbols: enclosingBoundSymbols(scope),
      enclosingOperators: [],
    };
    return isNegated === true
      ? failedNegatedGuards(expression, callSiteContext)
      : failedActionGuards(expression, callSiteContext);
  };

/**
 * Returns the failed guard for an instance whose arguments differ from the event's. It lists the instance's
 * values for the logged parameters.
 */
const argumentMismatchGuard = (
  { definition, args }: ActionOccurrence,
  { table, parameters }: ActionGuardContext,
): string => {
  const bound = args.map(({ parameter }) => parameter);
  const number = table.add({
    at: definition.at,
    subexpressions: [],
    boundNames: bound,
    passedConjunctCount: -1,
    isArgumentMismatch: true,
  });
  const texts = args.map(({ parameter, text }) => {
    const position = parameters.indexOf(parameter) + 1;
    // No event in the batch logs this parameter.
    if (position === 0) return '""';
    return `(IF Conf_Len(Conf_a[${position}]) = 0 THEN "" ELSE Conf_Text(${text}))`;
  });
  return `<<${number}, <<>>, <<${texts.join(", ")}>>>>`;
};

/**
 * Wraps `inner` in the existential quantifiers that enclose an action in Next, and returns a TLA+ set with
 * the failed guards of each instance. A domain that is empty or does not contain the event's argument is
 * itself reported as the failed guard.
 */
const wrapInBinders = (occurrence: ActionOccurrence, inner: string, action: ActionGuardContext): string => {
  const { binders, args } = occurrence;
  const texts = bindersWithArgumentsIfLarge(occurrence, action);
  return binders.reduceRight((text, binder, index) => {
    const instances = `UNION {${text} : ${texts[index] ?? binder.text}}`;
    const { domain } = binder.group;
    if (domain === null) return instances;
    const outerArguments = binders
      .slice(0, index)
      .flatMap((outerBinder) => boundArgumentsOf(outerBinder, args, action.parameters));
    const argumentMatches = outerArguments.flatMap(({ name, position }) =>
      position === null ? [] : [`Conf_Matches(${name}, Conf_a[${position}])`],
    );
    const guardedInstances = domainGuards(domain, binder, { ...action, args }, instances);
    // An instance whose outer bound symbols differ from the logged arguments does not correspond to the
    // event.
    return argumentMatches.length === 0
      ? `(${guardedInstances})`
      : `(IF ${argumentMatches.join(" /\\ ")} THEN ${guardedInstances} ELSE ${instances})`;
  }, inner);
};

/**
 * Returns TLA+ that reports the domain as a failed guard if it is empty or lacks one of the event's
 * arguments, and otherwise evaluates to `instances`.
 */
const domainGuards = (
  domain: Expression,
  binder: Binder,
  { args, ...action }: ActionGuardContext & Pick<ActionOccurrence, "args">,
  instances: string,
): string => {
  const { at } = domain;
  const { scope, group } = binder;
  const { table, spec, parameters } = action;
  const boundArguments = boundArgumentsOf(binder, args, parameters);
  const domains = symbolicDomains(binder, args, action);
  const [symbolicDomain] = domains;
  const set = table.localName();
  const element = table.localName();
  const context = {
    scope,
    table,
    boundSymbols: enclosingBoundSymbols(scope),
    enclosingOperators: [],
    passedConjunctCount: -1,
  };
  const displayText = symbolicDomain && domainDisplayText(symbolicDomain, spec);
  const guard = (symbol: string, parameter: string | null, isArgumentMissing: boolean): string =>
    addFailedGuard(
      { at, domain: { symbol, parameter: parameter ?? symbol, isArgumentOutsideDomain: isArgumentMissing } },
      domain,
      context,
      displayText,
    );
  const nameOf = (uid: string): string => scope.model.parameters.get(uid)?.name ?? uid;
  const [first] = boundArguments;
  const emptyDomainGuard = first === undefined ? "" : guard(nameOf(first.uid), first.parameter, false);
  const tupleGuard = guard(`<<${group.uids.map(nameOf).join(", ")}>>`, null, false);
  const isEmpty =
    symbolicDomain === undefined
      ? `${set} = {}`
      : `(IF ${symbolicDomain.isLarge} THEN FALSE ELSE ${set} = {})`;
  const missingArgumentCases = boundArguments.flatMap(({ uid, parameter, position }, index) => {
    const values = domains[group.tuple ? 0 : index]?.values;
    // Avoid comparing the elements of a large set one by one.
    const isMissing = (otherwise: string): string =>
      symbolicDomain && values
        ? `(IF ${symbolicDomain.isLarge} /\\ ${values.isLogged} THEN ${values.members} = {} ELSE ${otherwise})`
        : otherwise;
    if (group.tuple) return index === 0 && values ? [`IF ${isMissing("FALSE")} THEN {{${tupleGuard}}}`] : [];
    if (position === null) return [];
    const noElementMatches = `(\\A ${element} \\in ${set} : ~ Conf_Matches(${element}, Conf_a[${position}]))`;
    return [`IF ${isMissing(noElementMatches)} THEN {{${guard(nameOf(uid), parameter, true)}}}`];
  });
  const cases = [`IF ${isEmpty} THEN {{${emptyDomainGuard}}}`, ...missingArgumentCases, instances].join(
    " ELSE ",
  );
  return `LET ${set} == ${printExpression(domain, scope)} IN ${cases}`;
};

/**
 * Returns the TLA+ string that displays a domain. A large set is shown as its source text, because TLC might
 * print all of its elements. Intervals are exempt, since TLC prints only their bounds.
 */
const domainDisplayText = ({ set, isLarge, expression }: SymbolicDomain, spec: LoadedSpec): string => {
  const isInterval = expression.kind === "apply" && expression.operator.name === "..";
  const text = stringLiteral(spec.source(expression.at).replaceAll(/\s+/gu, " "));
  return isInterval ? `Conf_Text(${set})` : `(IF ${isLarge} THEN ${text} ELSE Conf_Text(${set}))`;
};

/** Returns the symbols bound by the enclosing existential quantifiers. */
const enclosingBoundSymbols = ({ texts, model }: Scope): readonly BoundSymbol[] =>
  [...texts].flatMap(([uid, text]) => {
    const symbol = model.parameters.get(uid);
    return symbol === undefined || text !== freshName(uid) ? [] : [{ uid, name: symbol.name, text }];
  });

/**
 * Defines `Conf_Violated(Conf_own)`, the set of the cfg's properties that a step or its post-state violates, as
 * `<<name, false parts>>` pairs. The false parts are only computed for steps of the event's own action. The
 * next state must be fully determined.
 */
const propertyQueries = (spec: LoadedSpec, table: GuardTable): readonly string[] => {
  const { state, step } = propertiesOf(spec.cfg, spec.model);
  const definitions: string[] = [];
  const violations = [...state, ...step].map(({ name, text, expression }, index) => {
    const isStepLevel = index >= state.length;
    const context = {
      scope: rootScope(spec.model),
      table,
      boundSymbols: [],
      enclosingOperators: [],
      passedConjunctCount: 0,
      isStepLevel,
    };
    const failedGuardsText = ifPrintable(() => failedStateGuards(expression, context).text, null);
    const operator = `Conf_Breaks${index + 1}`;
    // A state predicate is evaluated in the next state.
    const inPostState = (condition: string): string => (isStepLevel ? `(${condition})` : `(${condition})'`);
    const failedParts =
      failedGuardsText === null ? "{}" : `IF Conf_own THEN ${inPostState(operator)} ELSE {}`;
    if (failedGuardsText !== null) definitions.push(`${operator} == ${failedGuardsText}`);
    return `(IF ${inPostState(text)} THEN {} ELSE {<<${quote(name)}, ${failedParts}>>})`;
  });
  return [...definitions, `Conf_Violated(Conf_own) == ${["{}", ...violations].join(" \\cup ")}`];
};
