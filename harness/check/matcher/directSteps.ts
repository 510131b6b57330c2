import type { ActionOccurrence, Binder } from "../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { labelledStep } from "./actionSteps.ts";
import { argumentConstraints, boundArgumentsOf, rangeOf } from "./binders.ts";
import { callsOf } from "./stepModule.ts";
import type { Vocabulary } from "./vocabulary.ts";

// "Direct calls" in docs/maintainers/search.md argues why these definitions have the steps of `Conf_Take`.

/** A bound symbol that is passed to the action for a logged parameter, and whose range is a fixed set. */
interface DirectSymbol {
  readonly name: string;
  /** The position of the parameter in `Conf_a`, starting at 1. */
  readonly position: number;
  readonly range: string;
}

/**
 * Returns the definitions with which DirectStep.java calls an action. `Conf_Direct3` is the step of the third action,
 * with parameters in place of the symbols that events give a value. `Conf_Ranges3` has the position and the range of
 * each. Its unused parameter keeps TLC from evaluating it while it loads the module.
 */
export const directStepLines = (spec: DeclaredSpec, vocabulary: Vocabulary): readonly string[] =>
  vocabulary.actions.flatMap((action, index) => {
    const logged = vocabulary.parameters[index] ?? [];
    const occurrence = onlyCallOf(action, logged, spec);
    if (occurrence === undefined) return [];
    const symbols = occurrence.binders.flatMap((binder) => directSymbolsOf(binder, occurrence, logged));
    if (symbols.length === 0) return [];
    const names = symbols.map(({ name }) => name);
    const positions = symbols.map(({ position }) => position);
    const { variables, stateVariables, predicates } = vocabulary;
    const conjuncts = [
      ...(stateVariables.length === 0 ? [] : ["Conf_CompleteState(Conf_e)"]),
      `(${labelledStep(spec, occurrence, argumentConstraints(occurrence, logged, positions))})`,
      ...(variables.length + predicates.length === 0 ? [] : ["Conf_Patterns(Conf_e)"]),
    ];
    const ranges = symbols.map(({ position, range }) => `<<${position}, ${range}>>`);
    return [
      `Conf_Ranges${index + 1}(Conf_e) == <<${ranges.join(", ")}>>`,
      `Conf_Direct${index + 1}(Conf_e, Conf_a, ${names.join(", ")}) == ${conjuncts.join(" /\\ ")}`,
    ];
  });

/** Returns undefined if the matcher has alternatives for the action, among which the event's arguments choose. */
const onlyCallOf = (
  action: string,
  logged: readonly string[],
  spec: DeclaredSpec,
): ActionOccurrence | undefined => {
  const [call, another] = callsOf(action, logged, spec);
  return call?.occurrence.leaf === true &&
    another === undefined &&
    call.namesakes.length + call.picks.length === 0
    ? call.occurrence
    : undefined;
};

const directSymbolsOf = (
  binder: Binder,
  { args, binders }: ActionOccurrence,
  logged: readonly string[],
): readonly DirectSymbol[] => {
  const { group, constant, guardCount } = binder;
  const range = rangeOf(binder);
  if (!constant || guardCount > 0 || group.tuple || range === undefined) return [];
  const words = new Set(range.set.match(/\w+/gu));
  if (binders.some(({ names }) => names.some((name) => words.has(name)))) return [];
  return boundArgumentsOf(binder, args, logged).flatMap(({ name, position }) =>
    position === null ? [] : { name, position, range: range.operand },
  );
};
