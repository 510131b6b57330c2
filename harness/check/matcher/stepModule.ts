import { STUTTERING_MARK } from "../../evaluator/branches.ts";
import { occurrencesOf, type ActionOccurrence } from "../../spec/actions/actionContext.ts";
import { hasArgument, splitAtPicks } from "../../spec/actions/branchPicks.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { argumentsOfNamesakes } from "../convert/loggedPicks.ts";
import { constrainedPicks } from "../convert/values/mappingPlan.ts";
import { anyStep, labelledBranchStep, labelledStep } from "./actionSteps.ts";
import { argumentConstraints } from "./binders.ts";
import { guardedText, loggedNameText, predicatesInVector, satisfiesDefinition } from "./loggedOperators.ts";
import { MODE } from "./tables.ts";
import type { Vocabulary } from "./vocabulary.ts";

// Generates the TLA+ that determines whether a step of the spec matches an event Conf_e. tables.ts describes events.

/** Returns the TLA+ for a variable's entry in the event. */
const entryText = (index: number): string => `Conf_e[${index + 3}]`;

/**
 * Returns the definitions that match an event. `Conf_CompleteState` assigns the logged values, `Conf_Step`
 * takes a step of the event's action, `Conf_Stutter` takes a stuttering step, and `Conf_Patterns` matches
 * the values that were not assigned.
 */
export const stepLines = (spec: DeclaredSpec, vocabulary: Vocabulary): readonly string[] => [
  ...stepDefinitions(spec, vocabulary),
  ...(vocabulary.predicates.length === 0 ? [] : [satisfiesDefinition(vocabulary.predicates, spec)]),
  ...patternsDefinition(spec, vocabulary),
  ...stutterLines(spec, vocabulary),
  ...stepCases(spec, vocabulary),
  ...assignmentsDefinition(vocabulary),
];

/** Returns the lines of a definition whose body is a bulleted list of conjuncts. */
export const conjunctionLines = (
  head: string,
  conjuncts: readonly string[],
  prefix = "",
): readonly string[] => [
  `${head} == ${prefix}`.trimEnd(),
  ...conjuncts.map((conjunct) => `  /\\ ${conjunct}`),
];

/** An occurrence of an action, with the logged arguments that decide whether an event can be a step of it. */
interface Call {
  readonly occurrence: ActionOccurrence;
  readonly namesakes: ReturnType<typeof argumentsOfNamesakes>;
  readonly picks: readonly string[];
}

export const callsOf = (action: string, logged: readonly string[], spec: DeclaredSpec): readonly Call[] =>
  occurrencesOf(action, spec.shape).map((occurrence) => ({
    occurrence,
    namesakes: argumentsOfNamesakes(occurrence, logged, spec),
    picks: constrainedPicks(occurrence, { action, logged }, spec),
  }));

/**
 * Defines one operator per action. For example, `Conf_Step1(Conf_a)` is a step of the first action with an
 * event's arguments.
 */
const stepDefinitions = (
  spec: DeclaredSpec,
  { actions, parameters: parametersByAction }: Vocabulary,
): readonly string[] =>
  actions.map((action, index) => {
    const parameters = parametersByAction[index] ?? [];
    const disjuncts = callsOf(action, parameters, spec).map((call) =>
      call.namesakes.reduce(
        (step, { own, foreign }) =>
          `(IF (${areUnlogged(own, parameters)}) => (${areUnlogged(foreign, parameters)}) THEN ${step} ELSE FALSE)`,
        `(${stepWithArguments(spec, call, parameters)})`,
      ),
    );
    const head = `Conf_Step${index + 1}${parameters.length === 0 ? "" : "(Conf_a)"}`;
    return `${head} == ${disjuncts.join(" \\/ ") || "FALSE"}`;
  });

const areUnlogged = (selected: readonly string[], parameters: readonly string[]): string =>
  selected.map((name) => `Conf_Len(Conf_a[${parameters.indexOf(name) + 1}]) = 0`).join(" /\\ ") || "TRUE";

/** An event that logs picks of branches matches only the branches that make all of these picks. */
const stepWithArguments = (
  spec: DeclaredSpec,
  { occurrence: action, picks }: Call,
  parameters: readonly string[],
): string => {
  const whole = labelledStep(spec, action, argumentConstraints(action, parameters));
  if (picks.length === 0) return whole;
  const branches = splitAtPicks(action).flatMap((branch) => {
    const absent = picks.filter((name) => !hasArgument(branch, name));
    if (absent.length === picks.length) return [];
    const step = labelledBranchStep(spec, action, branch, argumentConstraints(branch, parameters));
    return `(${areUnlogged(absent, parameters)} /\\ (${step}))`;
  });
  return `IF ${areUnlogged(picks, parameters)} THEN (${whole}) ELSE (${branches.join(" \\/ ")})`;
};

/**
 * Defines `Conf_Patterns`. It is evaluated after the action, because a variable must have a value before it
 * can be matched against a pattern or tested by a predicate.
 */
const patternsDefinition = (
  spec: LoadedSpec,
  { variables, stateVariables, predicates }: Vocabulary,
): readonly string[] =>
  conjunctionLines("Conf_Patterns(Conf_e)", [
    "TRUE",
    ...variables.map((name, index) => {
      const entry = entryText(index);
      const value = loggedNameText(name, `${entry}[3]`, spec);
      const matches = `Conf_MatchesChange((${value})', ${value}, ${entry}[2])`;
      return `(IF ${entry}[1] = ${MODE.matched} THEN ${stateVariables.includes(name) ? matches : guardedText(name, matches)} ELSE TRUE)`;
    }),
    ...(predicates.length === 0 ? [] : [PREDICATES_HOLD]),
  ]);

/** The IF makes TLC evaluate the predicates as values, so that they neither assign variables nor multiply steps. */
const PREDICATES_HOLD = `(IF \\E Conf_ps \\in {${predicatesInVector("Conf_e[2]")}} : \\A Conf_q \\in DOMAIN Conf_ps : Conf_Satisfies(Conf_ps[Conf_q]) THEN TRUE ELSE FALSE)`;

/**
 * Defines `Conf_Stutter`, the stuttering step that `[][Next]_v` allows even if Next does not. It is used for
 * events that name no action or that log the initial state.
 */
const stutterLines = ({ model, behaviour }: LoadedSpec, vocabulary: Vocabulary): readonly string[] =>
  conjunctionLines("Conf_Stutter(Conf_e)", [
    ...model.variables.map(({ name }) =>
      variableUnchanged(name, vocabulary, behaviour.unsubscripted.includes(name)),
    ),
    STUTTERING_MARK,
    "Conf_Patterns(Conf_e)",
  ]);

/**
 * Returns the conjunct that leaves a variable unchanged. For an event that names no action, a variable outside the
 * subscript of Next may instead take the complete value that the event logs.
 */
const variableUnchanged = (
  name: string,
  { stateVariables }: Vocabulary,
  isOutsideSubscript: boolean,
): string => {
  const index = stateVariables.indexOf(name);
  const unchanged = `${name}' = ${name}`;
  if (index < 0 || !isOutsideSubscript) return unchanged;
  const values = `Conf_Values(<<${entryText(index)}[2]>>)`;
  return `(IF Conf_e[1] = 0 /\\ ${values} # {} THEN ${name}' \\in ${values} ELSE ${unchanged})`;
};

/** Defines `Conf_Step`, which dispatches on the action's number so that no other action is evaluated. */
const stepCases = (spec: DeclaredSpec, { actions, parameters }: Vocabulary): readonly string[] => {
  const cases = actions.map((action, index) => {
    const argumentList = parameters[index]?.length === 0 ? "" : "(Conf_e[2])";
    // An event whose action is not in the spec logs the initial state, or only checks the state.
    const step =
      occurrencesOf(action, spec.shape).length > 0
        ? `Conf_Step${index + 1}${argumentList}`
        : "Conf_Stutter(Conf_e)";
    return `Conf_e[1] = ${index + 1} -> (${step})`;
  });
  const unnamedStep = `(${anyStep(spec)} \\/ Conf_Stutter(Conf_e))`;
  return [
    "Conf_Step(Conf_e) ==",
    `  ${cases.length === 0 ? unnamedStep : `CASE ${[...cases, `OTHER -> ${unnamedStep}`].join("\n    [] ")}`}`,
  ];
};

/**
 * Defines `Conf_CompleteState`. It is evaluated before the action, because a known next value turns a choice from a
 * large set into a membership test.
 */
const assignmentsDefinition = ({ stateVariables }: Vocabulary): readonly string[] =>
  conjunctionLines("Conf_CompleteState(Conf_e)", [
    "TRUE",
    ...stateVariables.map((name, index) => {
      const entry = entryText(index);
      return `(IF ${entry}[1] = ${MODE.assigned} THEN ${name}' = ${entry}[2][2] ELSE TRUE)`;
    }),
  ]);
