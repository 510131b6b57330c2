import type { QuintLabels } from "../../../traces/logs/itf/fromItf.ts";
import { memoizeByIdentity } from "../../common/collections.ts";
import { own } from "../../quint/plainValues.ts";
import {
  isDisjunction,
  subexpressionsOf,
  type Expression,
  type SpecModel,
} from "../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { wholeOccurrences } from "../../spec/actions/actionContext.ts";
import { findMember, signatureOf, type Member } from "../../spec/actions/specSignature.ts";

// `quint run --mbt` labels a step with the branch of the last `any` that it evaluated, and with the last value of
// each `nondet` name. A label may therefore describe only a part of the step. Such a label is ignored, which is safe
// because each state of the file is complete.

const isAction = ({ level }: Pick<Expression, "level">): boolean => level >= 2;

/** Collects the calls of actions and the choices in the next-state relation. */
class StepSurvey {
  /** The number of routes to each action, by its TLA+ identifier. */
  readonly routes = new Map<string, number>();
  /** The author's names of the choices that a step can make more than once. */
  readonly repeatedChoices = new Set<string>();

  readonly #model: SpecModel;
  readonly #authorName: (name: string) => string;

  constructor(model: SpecModel, authorName: (name: string) => string) {
    this.#model = model;
    this.#authorName = authorName;
  }

  /** Returns the choices that an expression may make. */
  visit(expression: Expression): ReadonlySet<string> {
    if (!isAction(expression)) return new Set();
    const parts = subexpressionsOf(expression).map((part) => this.visit(part));
    if ("operator" in expression) {
      const { uid, name } = expression.operator;
      const definition = this.#model.definitions.get(uid);
      if (definition !== undefined) {
        this.routes.set(name, (this.routes.get(name) ?? 0) + 1);
        parts.push(this.visit(definition.body));
      }
    }
    const choices = [...this.#choicesOf(expression), ...parts.flatMap((part) => [...part])];
    if (expression.kind !== "apply" || !isDisjunction(expression))
      for (const [index, name] of choices.entries())
        if (choices.indexOf(name) < index) this.repeatedChoices.add(name);
    return new Set(choices);
  }

  #choicesOf(expression: Expression): readonly string[] {
    const uids = expression.kind === "apply" ? expression.bound.flatMap((group) => group.uids) : [];
    return uids.map((uid) => this.#authorName(this.#model.parameters.get(uid)?.name ?? ""));
  }
}

/**
 * The file may come from another main module, such as a test, which adds its own qualifiers. Only those that this spec
 * does not have are omitted.
 */
const findVariable = (
  name: string,
  variables: readonly Member[],
  spellings: ReadonlySet<string>,
): Member | undefined => {
  const variable = findMember(variables, name);
  const [qualifier, ...rest] = name.split("::");
  if (variable !== undefined || rest.length === 0) return variable;
  const isKnown = [...spellings].some((spelling) => spelling.startsWith(`${qualifier}::`));
  return isKnown ? undefined : findVariable(rest.join("::"), variables, spellings);
};

/** Returns how to read the names in an ITF file for a Quint spec, or undefined for another spec. */
export const quintLabelsOf = memoizeByIdentity(
  (spec: Pick<LoadedSpec, "modules" | "model" | "behaviour" | "shape">): QuintLabels | undefined => {
    const {
      modules: { quint },
      model,
      behaviour,
    } = spec;
    if (quint === undefined) return undefined;
    const { names, qualifiedNames, spellings } = quint.sourceMap;
    const authorName = (name: string): string => own(names, name) ?? name;
    const survey = new StepSurvey(model, authorName);
    survey.visit(behaviour.next);
    // An event with an action matches only the steps of its occurrences, so each route must be one.
    const isAlwaysNamed = (action: string): boolean =>
      wholeOccurrences(spec).filter(({ name }) => name === action).length === survey.routes.get(action);
    const actionNames = [...model.exported.values()]
      .filter(isAction)
      .map(({ name }) => `::${authorName(name)}`);
    // Inside an instance, a label lacks the name of the instance.
    const isUnique = (action: string): boolean =>
      actionNames.filter((name) => name.endsWith(`::${authorName(action)}`)).length === 1;
    const words = new Set(Object.values(quint.files).flatMap((text) => text.match(/\w+/g) ?? []));
    const signature = signatureOf(spec);
    const variables = signature?.variables ?? [];
    const allSpellings = new Set(Object.values(spellings).flat());
    return {
      step: behaviour.next.kind === "apply" ? behaviour.next.operator.name : "",
      resolveVariable: (name) =>
        (
          variables.find((variable) => own(qualifiedNames, variable.name) === name) ??
          findVariable(name, variables, allSpellings)
        )?.name,
      resolveAction: (label) => findMember(signature?.actions ?? [], label)?.name,
      isInSpec: (label) => (label.includes("::") ? allSpellings.has(label) : words.has(label)),
      isWholeStep: (action) => isAlwaysNamed(action) && isUnique(action),
      choiceOf: (symbol) => (survey.repeatedChoices.has(authorName(symbol)) ? undefined : authorName(symbol)),
    };
  },
);
