import type { Scope } from "../../spec/scope.ts";
import { usedIn, type Expression } from "../../spec/expression.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { printExpression } from "../../spec/printExpression.ts";
import { distinctParts } from "./distinctParts.ts";

/** A conjunct that may be false, and the parts whose values explain it. */
export interface Guard {
  readonly at: SourceRange;
  readonly parts: readonly SourceRange[];
  /** Names of the bound symbols and parameters that the conjunct mentions, outermost first. */
  readonly bound: readonly string[];
  /** Conjuncts of the same instance that held before this one failed. */
  readonly depth: number;
  /** It fails when the condition at its place is true: that of another branch of an IF or CASE. */
  readonly denied?: true;
  /** Not a conjunct, but the event's arguments: no instance has them; `bound` are those of the instance. */
  readonly outside?: true;
  /** It is about a step, so both states count. */
  readonly ofStep?: boolean;
  /** Not a conjunct, but the set at that place, from which Next takes a parameter. */
  readonly domain?: TakenFrom;
}

/** A parameter for which a set has no value; `given`: the set is not empty, but lacks the event's argument. */
export interface TakenFrom {
  readonly symbol: string;
  /** The parameter of the action; the bound symbol may have another name. */
  readonly parameter: string;
  readonly given: boolean;
}

export type GuardTable = ReturnType<typeof createGuardTable>;

/** Numbers the guards found while an action is turned into its diagnosis. */
export const createGuardTable = () => {
  const guards: Guard[] = [];
  let locals = 0;
  return {
    guards: guards as readonly Guard[],
    /** The number of a guard, from 1. */
    add: (guard: Guard): number => guards.push(guard),
    /** A name for a LET; TLA+ does not allow a name to be defined again inside its own scope. */
    localName: (): string => {
      locals += 1;
      return `Conf_g${locals}`;
    },
  };
};

/** A bound symbol or parameter: its number in SANY, its name in the spec, and what it stands for. */
export interface BoundSymbol {
  readonly uid: string;
  readonly name: string;
  readonly text: string;
}

/** The current position in an action. */
export interface GuardContext {
  readonly scope: Scope;
  readonly table: GuardTable;
  /** The symbols bound so far, outermost first. */
  readonly bound: readonly BoundSymbol[];
  /** Enclosing operators, by SANY's number. */
  readonly inside: readonly string[];
  /** Earlier conjuncts of the instance, which have held; -1 for a set that Next takes a parameter from. */
  readonly depth: number;
  /** The question is about a whole step, whose next state is known. */
  readonly ofStep?: boolean;
}

/**
 * Adds a guard to the table. Returns the tuple that says it has failed: its number, and what `shown` (the condition, a
 * part of it, or the set from which no value can be taken) depends on. `setText`: how to write that set.
 */
export const failedGuard = (
  guard: Pick<Guard, "at" | "denied" | "domain">,
  shown: Expression,
  { scope, table, bound: around, depth, ofStep }: GuardContext,
  setText?: string,
): string => {
  const mentioned = usedIn(shown, scope.model);
  const bound = around.filter(({ uid }) => mentioned.has(uid));
  const varying = new Set(around.map(({ uid }) => uid));
  const explaining = distinctParts(shown, { model: scope.model, varying, most: ofStep === true ? 2 : 1 });
  const parts = guard.domain === undefined ? explaining : [shown, ...explaining];
  const number = table.add({
    ...guard,
    parts: parts.map(({ at }) => at),
    bound: bound.map(({ name }) => name),
    depth,
    ofStep,
  });
  const texts = parts.map((part) => `Conf_Text(${printExpression(part, scope)})`);
  const values = setText === undefined ? texts : [setText, ...texts.slice(1)];
  const given = bound.map(({ text }) => `Conf_Text(${text})`);
  return `<<${number}, <<${values.join(", ")}>>, <<${given.join(", ")}>>>>`;
};
