import { childValues, canonicalText, type LeafDifference, type TlaValue } from "../values/value.ts";
import { tryParseTlaValue } from "../values/valueParser.ts";
import type { Definition, Expression } from "../syntax/expression.ts";
import {
  AnalysisError,
  asSelection,
  enterBinder,
  isTerm,
  lookUp,
  operandsOf,
  operatorOf,
  unfold,
  type Term,
} from "../syntax/terms.ts";

// Finds the operators and expressions that compute the differing part of an assigned value. Only reports use them.

export interface ValueOrigin {
  /** The record field whose value is computed. Absent outside of records. */
  readonly field?: string | undefined;
  /** The operator that computes it. Absent if `node` is the expression of the field. */
  readonly operator?: string | undefined;
  readonly node: Definition | Expression;
}

export type DifferingLeaf = Pick<LeafDifference, "path"> &
  Partial<Pick<LeafDifference, "expected" | "logged">>;

/**
 * Returns the operators that compute one of `fields` in a value, or else the expressions of those fields, or else the
 * operators outside of any record. Outer calls come first.
 */
export const findValueOrigins = (value: Term, fields: ReadonlySet<string>): readonly ValueOrigin[] => {
  const origins = listOrigins(value);
  const differing = origins.filter(({ field }) => field !== undefined && fields.has(field));
  const operators = differing.filter(({ operator }) => operator !== undefined);
  if (differing.length === 0) return origins.filter(({ field }) => field === undefined);
  return operators.length > 0 ? operators : differing;
};

/** Returns the field at which each path ends, or else the fields in which the records of its two values differ. */
export const differingFields = (differences: readonly DifferingLeaf[]): ReadonlySet<string> =>
  new Set(
    differences.flatMap(({ path, expected = "", logged = "" }) => {
      const [left, right] = [countFieldValues(expected), countFieldValues(logged)];
      const inner = [...left.keys(), ...right.keys()].filter((key) => left.get(key) !== right.get(key));
      const last = /\.(\w+)(?:\[[^.]*\])?$/u.exec(path)?.[1] ?? [];
      return [last, ...inner.map((key) => key.slice(0, key.indexOf("=")))].flat();
    }),
  );

/** Counts the texts `field=value` of all innermost records in a value. */
const countFieldValues = (text: string): ReadonlyMap<string, number> => {
  const listFields = (value: TlaValue): readonly string[] =>
    value.kind === "record"
      ? value.fields.flatMap(([name, field]) => {
          const inner = listFields(field);
          return inner.length > 0 ? inner : `${name}=${canonicalText(field)}`;
        })
      : childValues(value).flatMap(listFields);
  const value = tryParseTlaValue(text);
  const groups = Map.groupBy(value === null ? [] : listFields(value), (key) => key);
  return new Map(groups.entries().map(([key, { length }]) => [key, length]));
};

/** Operators that use a parameter several times make the unfolded value exponentially large. */
const MAX_VISITS = 10_000;

const listOrigins = (value: Term): readonly ValueOrigin[] => {
  const origins: ValueOrigin[] = [];
  let visits = 0;
  const visitField = (name: Term | undefined, image: Term | undefined, outer: string | undefined): void => {
    if (image === undefined) return;
    const field = name?.expression.kind === "string" ? name.expression.text : undefined;
    if (field !== undefined) origins.push({ field, node: toArgument(image).expression });
    visit(image, field ?? outer);
  };
  const visit = (term: Term, field: string | undefined): void => {
    if (++visits > MAX_VISITS) throw new AnalysisError();
    const definition = calledDefinition(term);
    if (definition !== undefined) origins.push({ field, operator: definition.name, node: definition });
    // The key of a selection computes no part of the value.
    const inner = unfold(term) ?? asSelection(term)?.[0];
    if (inner === undefined) visitOperands(term, field);
    else visit(inner, field);
  };
  const visitOperands = (term: Term, field: string | undefined): void => {
    const operator = operatorOf(term);
    const { groups, body } = enterBinder(term);
    for (const { domain } of groups) if (domain !== null) visit(domain, field);
    for (const [index, operand] of body.entries()) {
      const [key, image] = operandsOf(operand);
      if (operator === "$RcdConstructor") visitField(key, image, field);
      else if (operator === "$Except" && index > 0) visitField(key && operandsOf(key).at(-1), image, field);
      else visit(operand, field);
    }
  };
  try {
    visit(value, undefined);
  } catch (error) {
    if (!(error instanceof AnalysisError)) throw error;
  }
  return origins;
};

/** Returns the argument for which a parameter stands, and any other term as it is. */
const toArgument = (term: Term): Term => {
  const { expression, scope } = term;
  const binding = expression.kind === "apply" ? lookUp(scope, expression.operator.uid) : undefined;
  return isTerm(binding) ? toArgument(binding) : term;
};

/** Returns the definition of the spec that a term calls, unless it only gives a name to a string. */
const calledDefinition = ({ expression, scope }: Term): Definition | undefined => {
  if (expression.kind !== "apply" || expression.operator.kind !== "defined") return undefined;
  const { spec, hasOwnBody } = scope.analysis.facts;
  const definition = spec.model.definitions.get(expression.operator.uid);
  const isEvaluated = definition !== undefined && (definition.recursive || hasOwnBody(definition));
  return isEvaluated && definition.body.kind !== "string" ? definition : undefined;
};
