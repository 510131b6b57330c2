import type { Expression, SpecModel, Substitution } from "./expression.ts";

/**
 * Determines how symbols are printed in generated text. Every bound symbol gets a fresh name, so the text is
 * valid in any module, whatever names the user's spec declares.
 */
export interface Scope {
  readonly model: SpecModel;
  /** The text of each parameter, bound symbol and (inside an INSTANCE) declared symbol, by UID. */
  readonly texts: ReadonlyMap<string, string>;
  /** The UIDs in `texts` that are declared symbols of an instantiated module. */
  readonly substituted: ReadonlySet<string>;
  /** The prefix `Inst!` inside the body of an instantiated definition, and "" elsewhere. */
  readonly prefix: string;
  /** A name suffix that distinguishes the symbols of an inlined definition from those of another copy. */
  readonly suffix: string;
  /** The expressions behind the entries of `texts`, where they are known, each with its own scope. */
  readonly expressions?: ReadonlyMap<string, ScopedExpression>;
}

export interface ScopedExpression {
  readonly expression: Expression;
  readonly scope: Scope;
}

export const rootScope = (model: SpecModel): Scope => ({
  model,
  texts: new Map(),
  substituted: new Set(),
  prefix: "",
  suffix: "",
});

/** Returns the scope extended with bindings from UIDs to texts. */
export const bind = (scope: Scope, texts: Iterable<readonly [string, string]>): Scope => ({
  ...scope,
  texts: new Map([...scope.texts, ...texts]),
});

/** Returns the scope extended with bindings from symbols to expressions of an outer scope. */
export const bindExpressions = (
  scope: Scope,
  substitutions: readonly Substitution[],
  outer: Scope,
): Scope => {
  const entries = substitutions.map(({ uid, value }) => [uid, { expression: value, scope: outer }] as const);
  return { ...scope, expressions: new Map([...(scope.expressions ?? []), ...entries]) };
};

/** Returns the fresh name of a bound symbol. */
export const freshName = (uid: string): string => `Conf_b${uid}`;

/**
 * Returns the fresh name of a symbol whose definition may be inlined several times, with one copy inside
 * another.
 */
export const scopedName = ({ suffix }: Scope, uid: string): string => freshName(uid) + suffix;

/** Returns the scope extended with fresh names for the given symbols. */
export const bindFresh = (scope: Scope, uids: readonly string[]): Scope =>
  bind(
    scope,
    uids.map((uid) => [uid, scopedName(scope, uid)] as const),
  );

/** Strips the instance prefix from a name, so that `Inst!Op` becomes `Op`. */
export const unqualifiedName = (name: string): string => name.slice(name.lastIndexOf("!") + 1);

/**
 * Thrown if an expression cannot be printed outside its context. The caller then refers to the enclosing
 * definition by name.
 */
export class UnprintableError extends Error {}

/** Returns the result of `compute`, or `fallback` if it throws an `UnprintableError`. */
export const ifPrintable = <T, U>(compute: () => T, fallback: U): T | U => {
  try {
    return compute();
  } catch (error) {
    if (error instanceof UnprintableError) return fallback;
    throw error;
  }
};
