import type { Scope } from "../../spec/scope.ts";
import { symbolsUsedBy, type Expression } from "../../spec/expression.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { printExpression } from "../../spec/printExpression.ts";
import {
  explanatorySubexpressions,
  findFailedComparison,
  type FailedComparison,
} from "./analysis/subexpressions.ts";

/** A conjunct that may be false, with the subexpressions whose values explain the failure. */
export interface Guard {
  readonly at: SourceRange;
  readonly subexpressions: readonly SourceRange[];
  readonly comparison?: FailedComparison;
  /** The names of the bound symbols and parameters that the conjunct refers to, outermost first. */
  readonly boundNames: readonly string[];
  /** The number of conjuncts of the same instance that held before this one failed. */
  readonly passedConjunctCount: number;
  /**
   * Set if the guard fails when the condition at its location is true, as for the condition of another IF or
   * CASE branch.
   */
  readonly isNegated?: true;
  /**
   * Set if this is not a conjunct but an argument mismatch: the instance does not have the event's arguments.
   * `boundNames` then names the instance's arguments.
   */
  readonly isArgumentMismatch?: true;
  /** Whether the guard is a formula about a step, so that both states are relevant. */
  readonly isStepLevel?: boolean;
  /**
   * Set if this is not a conjunct but the domain, at this location, over which Next quantifies a parameter.
   */
  readonly domain?: DomainFailure;
}

/**
 * A parameter for which a domain provides no value. `isArgumentOutsideDomain` is true if the domain is
 * nonempty but does not contain the event's argument.
 */
export interface DomainFailure {
  readonly symbol: string;
  /** The name of the action's parameter, which may differ from the name of the bound symbol. */
  readonly parameter: string;
  readonly isArgumentOutsideDomain: boolean;
}

export type GuardTable = ReturnType<typeof createGuardTable>;

/** Creates a table that numbers the guards found while the diagnostic TLA+ for an action is generated. */
export const createGuardTable = () => {
  const guards: Guard[] = [];
  let localCount = 0;
  return {
    guards: guards as readonly Guard[],
    /** Adds a guard and returns its number, starting at 1. */
    add: (guard: Guard): number => guards.push(guard),
    /**
     * Returns a fresh name for a LET definition. TLA+ does not allow a name to be redefined within its own
     * scope.
     */
    localName: (): string => {
      localCount += 1;
      return `Conf_g${localCount}`;
    },
  };
};

/** A bound symbol or parameter: its SANY id, its name in the spec, and the TLA+ text that replaces it. */
export interface BoundSymbol {
  readonly uid: string;
  readonly name: string;
  readonly text: string;
}

/** The context at the current position in the traversal of an action. */
export interface GuardContext {
  readonly scope: Scope;
  readonly table: GuardTable;
  /** The symbols bound so far, outermost first. */
  readonly boundSymbols: readonly BoundSymbol[];
  /** The SANY ids of the enclosing operators. */
  readonly enclosingOperators: readonly string[];
  /**
   * The number of earlier conjuncts of the instance, all of which held. It is -1 for a quantifier domain in
   * Next.
   */
  readonly passedConjunctCount: number;
  /** Whether the formula is evaluated on a whole step, so that the next state is known. */
  readonly isStepLevel?: boolean;
}

/**
 * Adds a guard to the table and returns the TLA+ tuple that reports its failure. The tuple contains the
 * guard's number and the values on which `expression` depends. `expression` is the condition, a part of it,
 * or a domain that provides no value. `setText` overrides how such a domain is displayed.
 */
export const addFailedGuard = (
  guard: Pick<Guard, "at" | "isNegated" | "domain">,
  expression: Expression,
  { scope, table, boundSymbols: enclosingSymbols, passedConjunctCount, isStepLevel }: GuardContext,
  setText?: string,
): string => {
  const usedIds = symbolsUsedBy(expression, scope.model);
  const usedSymbols = enclosingSymbols.filter(({ uid }) => usedIds.has(uid));
  const boundIds = new Set(enclosingSymbols.map(({ uid }) => uid));
  const subexpressions = explanatorySubexpressions(expression, {
    model: scope.model,
    stateDependent: boundIds,
    maxLevel: isStepLevel === true ? 2 : 1,
  });
  const shownExpressions = guard.domain === undefined ? subexpressions : [expression, ...subexpressions];
  const number = table.add({
    ...guard,
    subexpressions: shownExpressions.map(({ at }) => at),
    comparison: findFailedComparison(expression),
    boundNames: usedSymbols.map(({ name }) => name),
    passedConjunctCount,
    isStepLevel,
  });
  const texts = shownExpressions.map((part) => `Conf_Text(${printExpression(part, scope)})`);
  const values = setText === undefined ? texts : [setText, ...texts.slice(1)];
  const boundValues = usedSymbols.map(({ text }) => `Conf_Text(${text})`);
  return `<<${number}, <<${values.join(", ")}>>, <<${boundValues.join(", ")}>>>>`;
};
