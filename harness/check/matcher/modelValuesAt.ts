import type { LoggedValue } from "../../../traces/format/itf.ts";
import { memoize, memoizeByIdentity } from "../../common/collections.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { collectReachable } from "../../spec/syntax/expression.ts";
import { quote, type ModelValues } from "../../spec/values/value.ts";
import { isPrintedNone } from "../convert/patterns/printedNones.ts";
import { replaceIn, type Atom, type Site } from "../convert/values/loggedAtoms.ts";
import { classifyValues } from "../convert/values/mappingPlan.ts";

/** An argument of an action, or without an action a variable or a definition. */
export interface Place {
  readonly name: string;
  readonly action?: string | undefined;
}

/**
 * Returns the model values with which to decode a logged value. A name is also ambiguous if it is logged where the spec
 * can have a string that its modules do not contain, as after `x' \in STRING`. All other names keep their one
 * interpretation, because a value with several is slower to match.
 */
export const modelValuesAt = (
  { name, action }: Place,
  logged: LoggedValue,
  spec: DeclaredSpec,
): ModelValues => {
  const { modelValues } = spec;
  if (!hasFurtherStrings(spec)) return modelValues;
  const ambiguous = new Set<string>();
  const replace = (atom: Atom, site: Site): Atom => {
    const isName = typeof atom === "string" && modelValues.has(atom);
    if (isName && mayHaveString(site, atom) && !isSurelyNone(site, atom, spec)) ambiguous.add(atom);
    return atom;
  };
  const plan = planOf(spec);
  const classes = plan.ok ? plan.value : undefined;
  const valueClass =
    action === undefined ? classes?.classOfName(name) : classes?.classOfArgument(action, name);
  replaceIn(logged, { file: "", line: 0, place: name, valueClass }, { replace });
  return ambiguous.size === 0 ? modelValues : withAmbiguousNames(modelValues)([...ambiguous].toSorted());
};

const planOf = memoizeByIdentity(classifyValues);

/** A place whose class is unknown, or that the spec uses in an unknown way, may have any string. */
const mayHaveString = ({ valueClass }: Site, text: string): boolean => {
  if (valueClass === undefined) return true;
  const { uses, literals } = valueClass.facts;
  return uses.has("string") || uses.has("other") || literals.has(text);
};

const isSurelyNone = ({ valueClass }: Site, name: string, spec: DeclaredSpec): boolean =>
  valueClass?.facts.modelValues.has(name) === true &&
  !valueClass.facts.literals.has(name) &&
  isPrintedNone(name, spec);

interface SpecWithNames extends DeclaredSpec {
  readonly ignoresFurtherStrings?: true;
}

/** Returns a spec for which `modelValuesAt` adds no interpretations, or undefined if it never does for this one. */
export const withoutFurtherStrings = memoizeByIdentity((spec: DeclaredSpec): SpecWithNames | undefined =>
  hasFurtherStrings(spec) ? { ...spec, ignoresFurtherStrings: true } : undefined,
);

const hasFurtherStrings = memoizeByIdentity((spec: SpecWithNames): boolean => {
  const { modelValues, cfg, behaviour, model } = spec;
  if (modelValues.size === 0 || spec.ignoresFurtherStrings) return false;
  const isStringInCfg = (name: string): boolean =>
    cfg.constants.some(({ text }) => text.includes(quote(name)));
  const { expressions } = collectReachable([...behaviour.initConjuncts, behaviour.next], model);
  return (
    [...modelValues].some(isStringInCfg) ||
    expressions.some((part) => "operator" in part && part.operator.name === "STRING")
  );
});

const withAmbiguousNames = memoizeByIdentity((modelValues: ModelValues) =>
  memoize((names: readonly string[]): ModelValues =>
    Object.assign(new Set(modelValues), modelValues, {
      ambiguousNames: new Set([...(modelValues.ambiguousNames ?? []), ...names]),
      ambiguousKeys: new Set(names),
    }),
  ),
);
