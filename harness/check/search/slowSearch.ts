import { isCompleteValue } from "../../../traces/format/itf.ts";
import type { Problem } from "../../../traces/problem.ts";
import { parametersOf } from "../../spec/actions/actionContext.ts";
import type { ValueReader } from "../../evaluator/values.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { canonicalText, type TlaValue } from "../../spec/values/value.ts";
import { groupSteps, type ExpandedStep, type Segment } from "../convert/composition.ts";
import { elementsOf } from "./states.ts";

/** The number of states that the search of a single trace visited, as printed by the search. */
export interface StateCounts {
  /** The number of states for each count of matched events, starting at 0. */
  readonly counts: readonly number[];
  /** The first count of matched events that has many states. `states` is a sample of those states. */
  readonly events: number;
  readonly states: readonly number[];
}

/** A search is slow if it visits more than this many states per event. */
const MAX_STATES_PER_EVENT = 10;

/** Returns the event, numbered from 1, after which the number of states grew by the largest factor. */
export const findLargestGrowth = ({ counts, events }: Omit<StateCounts, "states">): number => {
  let event = 1;
  let maxFactor = 0;
  for (let index = 1; index <= events; index += 1) {
    const factor = (counts[index] ?? 0) / Math.max(1, counts[index - 1] ?? 0);
    if (factor > maxFactor) [event, maxFactor] = [index, factor];
  }
  return event;
};

/**
 * Returns a warning if a search was slow. It names the unlogged arguments, and the variables in which the
 * many matching states differ.
 */
export const slowSearchWarning = (
  stateCounts: StateCounts,
  valueAt: ValueReader,
  trace: Segment,
  spec: DeclaredSpec,
): Problem | undefined => {
  const { counts } = stateCounts;
  const [total, events] = [counts.reduce((sum, count) => sum + count, 0), counts.length - 1];
  if (total <= MAX_STATES_PER_EVENT * Math.max(1, events)) return undefined;
  const event = findLargestGrowth(stateCounts);
  const located = groupSteps(trace.events)[event - 1]?.steps[0];
  const names = spec.model.variables.map(({ name }) => name);
  const states = stateCounts.states.map((index) => elementsOf(valueAt(index)).slice(0, names.length));
  // The states between silent steps also differ in variables that every event logs.
  const isAlwaysLogged = (name: string): boolean =>
    trace.events.every(({ event: { state }, hasNextStep, checkedEvent }) => {
      const logged = state?.[name];
      return (hasNextStep ?? checkedEvent) !== undefined || (logged !== undefined && isCompleteValue(logged));
    });
  const variables = distinguishingVariables(states)
    .flatMap((index) => names[index] ?? [])
    .filter((name) => !isAlwaysLogged(name));
  const otherRepair = names.every(isAlwaysLogged)
    ? "The events log the whole state, so allow fewer silent or optional steps between them."
    : "Log more of the state after each event.";
  const unloggedArgs = located === undefined ? [] : unloggedArguments(located, spec);
  const unloggedNames = [...variables, ...unloggedArgs.map((name) => `the argument ${name}`)];
  const actionName = located?.part?.event ?? located?.event.action ?? "an unnamed step";
  return {
    code: "INC071",
    file: located?.file ?? trace.file,
    ...(located !== undefined && { line: located.line }),
    message:
      `the search was slow: ${total} states for ${events} events; starting at event ${located?.event.seq ?? event} (${actionName}), ` +
      `${counts[stateCounts.events] ?? 0} states match the log${unloggedNames.length === 0 ? "" : `, which does not determine ${unloggedNames.join(", ")}`}`,
    repair:
      unloggedNames.length === 0
        ? otherRepair
        : `Log ${unloggedNames.join(" and ")} with these events: the fewer states match, the faster the check.`,
  };
};

type States = readonly (readonly TlaValue[])[];

/**
 * Returns the indexes of variables that together distinguish the states. They are chosen greedily, starting
 * with the variable that has the most distinct values.
 */
export const distinguishingVariables = (states: States): readonly number[] => {
  const texts = states.map((state) => state.map(canonicalText));
  const chosenIndexes: number[] = [];
  let groupCount = 1;
  for (;;) {
    const best = (texts[0] ?? [])
      .map((_, index) => ({ index, count: countGroups(texts, [...chosenIndexes, index]) }))
      .toSorted((left, right) => right.count - left.count)
      .at(0);
    if (best === undefined || best.count <= groupCount) return chosenIndexes;
    chosenIndexes.push(best.index);
    groupCount = best.count;
  }
};

const countGroups = (texts: readonly (readonly string[])[], indexes: readonly number[]): number =>
  new Set(texts.map((state) => indexes.map((index) => state[index]).join("\n"))).size;

/**
 * Returns the arguments that the event could log but does not. For a step of a composed event, these are the
 * event's argument names.
 */
export const unloggedArguments = (
  { event: { action, args = {} }, part }: ExpandedStep,
  spec: DeclaredSpec,
): readonly string[] => {
  const unloggedParameters =
    action === undefined ? [] : parametersOf(action, spec).filter((name) => !Object.hasOwn(args, name));
  if (part === undefined) return unloggedParameters;
  const { args: sources = {} } = spec.declarations.compose.get(part.event)?.[part.step - 1] ?? {};
  return unloggedParameters.flatMap((name) => sources[name] ?? []);
};
