import escapeStringRegexp from "escape-string-regexp";
import * as tla from "../../../traces/specTerms.ts";

const QUINT_TERMS: Readonly<Record<keyof typeof tla, string>> = {
  IN_CFG: "in the spec",
  IN_CONSTRAINT: "in the spec",
  SPEC_OR_CFG: "the spec",
  IN_NEXT: "in the step action",
  USE_MODEL_VALUE: 'use a variant without a value instead, such as "None"',
  DEFAULT_TO_NIL: '?? "None"',
  VALUE_FOR_NULL: 'the variant that represents null, such as "None"',
  HAS_NO_NULL: 'and Quint has no null: use a variant without a value, such as "None"',
};

const REPLACEMENTS: ReadonlyMap<string, string> = new Map(
  Object.entries(tla).map(([name, term]) => [term, QUINT_TERMS[name as keyof typeof tla]]),
);

/** Matches whole terms. One term may begin with another, so the longest comes first. */
const TERM = new RegExp(
  `(?<!\\w)(?:${[...REPLACEMENTS.keys()]
    .sort((left, right) => right.length - left.length)
    .map(escapeStringRegexp)
    .join("|")})(?!\\w)`,
  "g",
);

/** Replaces the terms of TLA+ for the author of a Quint spec, who has neither a cfg nor a `Next`. */
export const rewordAdvice = (text: string): string =>
  text.replace(TERM, (term) => REPLACEMENTS.get(term) ?? term);
