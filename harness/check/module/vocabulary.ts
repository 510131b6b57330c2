import { leafOccurrences } from "../../spec/actions/actionContext.ts";
import { loggableArgumentsOf } from "../../spec/actions/branchPicks.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { eventOfRule, STATE_CHECK, type Segment } from "../input/composition.ts";
import { startParts } from "./startStates.ts";

/** The names that events may use. The definitions that match events depend on these, but not on logged values. */
export interface Vocabulary {
  /** The names of the actions, numbered from 1. Number 0 means that the event names no action. */
  readonly actions: readonly string[];
  /** For each action, the parameters in the order of its argument vectors. */
  readonly parameters: readonly (readonly string[])[];
  /** The logged variables, in the spec's order, followed by the logged definitions. */
  readonly variables: readonly string[];
  /** The entries of `variables` that are not definitions. */
  readonly stateVariables: readonly string[];
  /** The names of the predicates that occur in `where`, numbered from 1. */
  readonly predicates: readonly string[];
  /** The constants set in the trace header. */
  readonly constants: ReadonlySet<string>;
  /** Whether some trace has a logged start. */
  readonly hasStart: boolean;
}

/** Returns the names that the traces use. */
export const loggedVocabulary = (traces: readonly Segment[], spec: LoadedSpec): Vocabulary => {
  const actions = new Set<string>();
  const args = new Set<string>();
  const names = new Set<string>();
  const predicates = new Set<string>();
  for (const { event: stepEvent, silentRules = [] } of traces.flatMap(({ events }) => events))
    for (const event of [stepEvent, ...silentRules.map(eventOfRule)]) {
      if (event.action !== undefined) actions.add(event.action);
      for (const name in event.args) args.add(`${event.action ?? ""} ${name}`);
      for (const name in event.where) predicates.add(name);
      for (const name in event.state) names.add(name);
    }
  return {
    ...orderVariables(names, spec),
    actions: [...actions],
    parameters: [...actions].map((action) =>
      loggableArgumentsOf(action, spec).filter((name) => args.has(`${action} ${name}`)),
    ),
    predicates: [...predicates],
    constants: new Set(Object.keys(traces[0]?.header.constants ?? {})),
    hasStart: traces.some(({ events }) => startParts(events, spec).length > 0),
  };
};

/**
 * Returns a vocabulary with the names of the traces, those of `base`, and all actions and parameters. It equals `base`
 * if the traces use nothing new, so that the module for `base` can also answer questions about parts and variants.
 */
export const completeVocabulary = (
  traces: readonly Segment[],
  spec: LoadedSpec,
  base?: Vocabulary,
): Vocabulary => {
  const logged = loggedVocabulary(traces, spec);
  const union = (key: "actions" | "variables" | "predicates"): readonly string[] =>
    [...new Set([...logged[key], ...(base?.[key] ?? [])])].toSorted();
  const leaves = leafOccurrences(spec).map(({ name }) => name);
  const actions = [...new Set([...leaves, "Init", STATE_CHECK, ...union("actions")])];
  return {
    ...orderVariables(new Set(union("variables")), spec),
    actions,
    parameters: actions.map((action) => loggableArgumentsOf(action, spec)),
    predicates: union("predicates"),
    constants: logged.constants,
    hasStart: logged.hasStart || base?.hasStart === true,
  };
};

/** Any logged name that is not a variable is a definition (see input/checkNames.ts). */
const orderVariables = (
  names: ReadonlySet<string>,
  { model }: LoadedSpec,
): Pick<Vocabulary, "variables" | "stateVariables"> => {
  const stateVariables = model.variables.map(({ name }) => name).filter((name) => names.has(name));
  const definitions = [...names].filter((name) => !stateVariables.includes(name)).toSorted();
  return { stateVariables, variables: [...stateVariables, ...definitions] };
};
