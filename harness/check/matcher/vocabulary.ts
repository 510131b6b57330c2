import { leafOccurrences, silentNameOf } from "../../spec/actions/actionContext.ts";
import { memoize } from "../../common/collections.ts";
import { argumentsWith } from "../../spec/actions/branchPicks.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { eventOfRule, STATE_CHECK, type Segment } from "../convert/composition.ts";
import { startParts } from "./startStates.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";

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
export const loggedVocabulary = (traces: readonly Segment[], spec: DeclaredSpec): Vocabulary => {
  const argsByAction = new Map<string, Set<string>>();
  const names = new Set<string>();
  const predicates = new Set<string>();
  const add = ({ action, args, where, state }: TraceEvent): void => {
    if (action !== undefined) {
      let logged = argsByAction.get(action);
      if (logged === undefined) argsByAction.set(action, (logged = new Set()));
      for (const name in args) logged.add(name);
    }
    for (const name in where) predicates.add(name);
    for (const name in state) names.add(name);
  };
  const nameOfRule = memoize((action: string) => silentNameOf(action, spec.shape), String);
  for (const { events } of traces)
    for (const { event, silentRules } of events) {
      add(event);
      for (const rule of silentRules ?? []) add({ ...eventOfRule(rule), action: nameOfRule(rule.action) });
    }
  return {
    ...orderVariables(names, spec),
    actions: [...argsByAction.keys()],
    parameters: [...argsByAction].map(([action, logged]) =>
      argumentsWith(action, [...logged], spec).filter((name) => logged.has(name)),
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
  spec: DeclaredSpec,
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
    parameters: actions.map((action) =>
      argumentsWith(
        action,
        [logged, base].flatMap((known) => known?.parameters[known.actions.indexOf(action)] ?? []),
        spec,
      ),
    ),
    predicates: union("predicates"),
    constants: logged.constants,
    hasStart: logged.hasStart || base?.hasStart === true,
  };
};

/** Any logged name that is not a variable is a definition (see convert/checkNames.ts). */
const orderVariables = (
  names: ReadonlySet<string>,
  { model }: LoadedSpec,
): Pick<Vocabulary, "variables" | "stateVariables"> => {
  const stateVariables = model.variables.map(({ name }) => name).filter((name) => names.has(name));
  const definitions = [...names].filter((name) => !stateVariables.includes(name)).toSorted();
  return { stateVariables, variables: [...stateVariables, ...definitions] };
};
