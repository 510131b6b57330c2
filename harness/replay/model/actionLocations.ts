import { leafOccurrences } from "../../spec/actions/actionContext.ts";
import { authoredLocation } from "../../spec/load/authoredSource.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { unwrapSubstitutions, type Definition, type SpecModel } from "../../spec/syntax/expression.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import type { ActionLocator } from "../graph/stateGraph.ts";

/** Creates a function that finds the definition of an action or operator, or of the initial predicate, in the author's files. */
export const createActionLocator =
  (spec: LoadedSpec): ActionLocator =>
  (action) => {
    const range = action === null ? findInitialPredicate(spec) : findAction(action, spec);
    const location = range && authoredLocation(spec.modules, range);
    return location?.line === undefined ? undefined : location;
  };

const findAction = (action: string, spec: LoadedSpec): SourceRange | undefined => {
  const occurrence = leafOccurrences(spec).find(({ name }) => name === action);
  const operator = spec.model.exported.get(action);
  if (occurrence === undefined) return operator && definitionRange(operator, spec.model);
  const { definition, isAnonymous } = occurrence;
  return isAnonymous ? definition.at : definitionRange(definition, spec.model);
};

/** INIT gives one call, whereas a SPECIFICATION gives the conjuncts inside the predicate. */
const findInitialPredicate = ({ behaviour, model }: LoadedSpec): SourceRange | undefined => {
  const [first, ...others] = behaviour.initConjuncts;
  if (first === undefined) return undefined;
  const isCall = first.kind === "apply" && first.operands.length === 0 && others.length === 0;
  const called = isCall ? model.definitions.get(first.operator.uid) : undefined;
  return called ? definitionRange(called, model) : enclosingRange(unwrapSubstitutions(first).inner.at, model);
};

/** SANY locates an instantiated definition at its INSTANCE statement, and only the body in the defining module. */
const definitionRange = ({ at, body }: Definition, model: SpecModel): SourceRange =>
  body.kind === "substitution" ? enclosingRange(unwrapSubstitutions(body).inner.at, model) : at;

/** Returns the range of the innermost definition that contains a range, or else that range itself. */
const enclosingRange = (range: SourceRange, { definitions }: SpecModel): SourceRange =>
  [...definitions.values()]
    .map(({ at }) => at)
    .filter(
      (at) => at.module === range.module && compareStarts(at, range) <= 0 && at.endLine >= range.endLine,
    )
    .toSorted(compareStarts)
    .at(-1) ?? range;

const compareStarts = (left: SourceRange, right: SourceRange): number =>
  left.line - right.line || left.column - right.column;
