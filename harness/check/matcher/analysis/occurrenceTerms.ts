import { memoizeByIdentity } from "../../../common/collections.ts";
import type { ActionOccurrence } from "../../../spec/actions/actionContext.ts";
import { makeApplication } from "../../../spec/syntax/expression.ts";
import { freshName, type Scope as PrintScope } from "../../../spec/syntax/scope.ts";
import {
  AnalysisError,
  emptyScope,
  extendScope,
  type BinderGroup,
  type BoundValue,
  type Scope,
  type SpecFacts,
  type Term,
} from "../../../spec/syntax/terms.ts";

/** The parts of `\E binders : conditions /\ Action(args)`. */
export interface OccurrenceTerms {
  readonly groups: readonly BinderGroup[];
  readonly conditions: readonly Term[];
  /** For each argument, the bound symbol that it consists of, if any. */
  readonly boundArguments: readonly (BoundValue | undefined)[];
  /** Returns the body of the action, given a value for each argument. */
  readonly bodyWith: (values: readonly BoundValue[]) => Term;
}

const NOT = { kind: "builtin", uid: "", name: "\\lnot" } as const;

export const newBoundValue = (): BoundValue => ({ abstractValue: null });

/** Throws an AnalysisError if a part of the occurrence has no term. */
export const occurrenceTerms = (
  { definition, args, before, after, conditions, binders }: ActionOccurrence,
  facts: SpecFacts,
): OccurrenceTerms => {
  // Operator arguments, and conjuncts next to the action that refer to the next state, are only available as
  // text and cannot be analyzed.
  const isAnalyzable =
    before.length + after.length === conditions.length && definition.parameters.length === args.length;
  if (!isAnalyzable || facts.mayBeOverridden(definition)) throw new AnalysisError();
  const boundValues = new Map(
    binders.flatMap(({ group }) => group.uids.map((uid) => [uid, newBoundValue()] as const)),
  );
  const byName = new Map([...boundValues].map(([uid, value]) => [freshName(uid), value]));
  const outerScope = extendScope(emptyScope(facts), boundValues);
  const scopeOf: (scope: PrintScope) => Scope = memoizeByIdentity(
    ({ expressions = new Map<string, never>() }: PrintScope) =>
      extendScope(
        outerScope,
        [...expressions].map(([uid, { expression, scope }]) => [uid, { expression, scope: scopeOf(scope) }]),
      ),
  );
  return {
    groups: binders.map(({ group: { uids, tuple, domain }, scope }) => ({
      values: uids.flatMap((uid) => boundValues.get(uid) ?? []),
      isTuple: tuple,
      domain: domain && { expression: domain, scope: scopeOf(scope) },
    })),
    conditions: conditions.map(({ expression, scope, isNegated }) => ({
      expression: isNegated === true ? makeApplication(NOT, expression, [expression]) : expression,
      scope: scopeOf(scope),
    })),
    boundArguments: args.map(({ text }) => byName.get(/^\(*(\w+)\)*$/u.exec(text)?.[1] ?? "")),
    bodyWith: (values) => ({
      expression: definition.body,
      scope: extendScope(
        outerScope,
        definition.parameters.map(({ uid }, index) => [uid, values[index] ?? newBoundValue()]),
      ),
    }),
  };
};
