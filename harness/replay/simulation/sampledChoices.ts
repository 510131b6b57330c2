import type { Problem } from "../../../traces/problem.ts";
import { memoize, memoizeByIdentity } from "../../common/collections.ts";
import { itemAt } from "../../evaluator/values.ts";
import { authored } from "../../spec/load/authoredSource.ts";
import { collectReachable, subexpressionsOf, type Expression } from "../../spec/syntax/expression.ts";
import { freshName } from "../../spec/syntax/scope.ts";
import { childrenByPath, childValues, int, sameValue, type TlaValue } from "../../spec/values/value.ts";
import { truncateText } from "../../common/text.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import type { SpecAction, SpecState } from "../driver.ts";
import type { NumberedModel } from "../model/numberedModel.ts";
import { HIDDEN_CHOICES } from "../replayVerdict.ts";
import type { BehaviourState, SampledChoice, Transition } from "./behaviour.ts";

// harness/java/src/conformance/simulation/README.md explains what may be concluded from a sampled choice.

/** What Sampler.java says about a choice. The disjunct is -1 for the initial predicate. */
export type EncodedChoice = readonly [
  disjunct: number,
  choice: readonly [
    symbol: string,
    module: string,
    line: number,
    column: number,
    endLine: number,
    endColumn: number,
  ],
];

/** Returns a function that decodes the choices of a model. Equal choices are the same object. */
export const choiceReaderOf = memoizeByIdentity((model: NumberedModel) =>
  memoize(([disjunct, [name, module, line, column, endLine, endColumn]]: EncodedChoice): SampledChoice => {
    const action = disjunct < 0 ? undefined : itemAt(model.disjuncts, disjunct).call;
    const reported = { symbol: name, at: { module, line, column, endLine, endColumn } };
    const original = module.startsWith("Conf_") ? findOriginal(name, model, disjunct) : reported;
    const { at, text } = authored(
      model.spec,
      original?.at ?? action?.definition.at ?? model.spec.behaviour.next.at,
    );
    return {
      action: action?.name ?? null,
      symbol: original?.symbol ?? name,
      set: original === undefined ? "a large set" : truncateText(text.replaceAll(/\s+/gu, " ")),
      module: at.module,
      line: at.line,
      column: at.column,
    };
  }, String),
);

/** The model module has copies of some formulas, in which bound symbols have fresh names. */
const findOriginal = (
  name: string,
  { spec: { model, behaviour }, disjuncts }: NumberedModel,
  disjunct: number,
): { readonly symbol: string; readonly at: SourceRange } | undefined => {
  const body = disjuncts[disjunct]?.call.definition.body;
  const isBound = (uid: string): boolean => name.replace(/(?<=\d)_.*/u, "") === freshName(uid);
  const isVariable = (part: Expression): boolean =>
    part.kind === "apply" && (part.operator.name === name || subexpressionsOf(part).some(isVariable));
  const roots = [body ?? [], behaviour.next, [...model.definitions.values()].map((item) => item.body)];
  for (const root of roots)
    for (const part of collectReachable([root].flat(), model).expressions) {
      if (part.kind !== "apply") continue;
      const [left, set] = part.operands;
      if (part.operator.name === "\\in" && left?.level === (disjunct < 0 ? 1 : 2) && set && isVariable(left))
        return { symbol: name, at: set.at };
      for (const { uids, domain } of part.bound) {
        const symbol = model.parameters.get(uids.find(isBound) ?? "")?.name;
        if (symbol !== undefined && domain !== null) return { symbol, at: domain.at };
      }
    }
  return undefined;
};

/** Returns whether the spec may allow steps of an action that a state does not list, because they were not sampled. */
export const isSampledIn = ({ sampled }: BehaviourState, action: string): boolean =>
  sampled.some((choice) => choice.action === action);

/**
 * Returns the transitions that may explain an implementation's confirmation of a request. If the action is sampled,
 * its label has no arguments. A wrong outcome must still not pass as the right outcome for other inputs.
 */
export const outgoingFor = (state: BehaviourState, { action, args }: SpecAction): readonly Transition[] => {
  if (!isSampledIn(state, action)) return state.outgoing;
  return state.outgoing.filter(
    ({ step: { named, parameters } }) =>
      named.action !== action ||
      parameters.every(({ parameter, constant }) => {
        const [value, requested] = [named.args[parameter], args[parameter]];
        return !constant || value === undefined || requested === undefined || sameValue(value, requested);
      }),
  );
};

/** Returns the warning for responses of the implementation that the spec may or may not allow. */
export const undecidedWarning = (choices: readonly SampledChoice[]): Problem => {
  const actions = [...new Set(choices.flatMap(({ action }) => action ?? []))];
  if (actions.length === 0) return HIDDEN_CHOICES;
  return {
    code: HIDDEN_CHOICES.code,
    message: `some steps could not be checked: no sampled value explains what the implementation did, but it may have chosen another value in ${actions.join(", ")}, or made a choice that the driver does not report`,
    repair:
      "Let the test dictate the sampled values, by removing the actions from the driver's `chooses` and `outcomes`. Otherwise, make the driver report the variables that hold the chosen values.",
  };
};

/** Returns the integers in a value, at any depth. */
export const integersIn = (value: TlaValue): readonly bigint[] => {
  if (value.kind !== "int") return childValues(value).flatMap(integersIn);
  return typeof value.value === "bigint" || Number.isInteger(value.value) ? [BigInt(value.value)] : [];
};

/** Nested choices try all combinations of the suggested values. */
const MAX_SUGGESTED = 12;

/**
 * Guesses the values that sampled choices need for a step with these arguments and new values: the integers in
 * the arguments, those that are new in the state, and the amounts by which others change.
 */
export const likelySamples = (
  args: readonly TlaValue[],
  before: SpecState = new Map(),
  after: SpecState = new Map(),
): readonly TlaValue[] => {
  const changes = [...after].flatMap(([name, value]) => changedIntegers(before.get(name), value));
  return [...new Set([...args.flatMap(integersIn), ...changes])].slice(0, MAX_SUGGESTED).map(int);
};

const changedIntegers = (before: TlaValue | undefined, after: TlaValue): readonly bigint[] => {
  if (before === undefined) return integersIn(after);
  if (sameValue(before, after)) return [];
  const [oldParts, newParts] = [childrenByPath(before), childrenByPath(after)];
  if (oldParts && newParts)
    return [...newParts].flatMap(([key, part]) => changedIntegers(oldParts.get(key), part));
  const [oldIntegers, integers] = [integersIn(before), integersIn(after)];
  const [[from], [to]] = [oldIntegers, integers];
  if (after.kind === "int" && from !== undefined && to !== undefined) return [to, to - from, from - to];
  const known = new Set(oldIntegers);
  return integers.filter((integer) => !known.has(integer));
};
