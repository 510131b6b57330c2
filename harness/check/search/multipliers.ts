import { isOperation } from "../../../traces/ordering/times.ts";
import { groupItems } from "../../common/collections.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { StateMultiplier } from "../checkReport.ts";
import { labelledOccurrences } from "../matcher/actionSteps.ts";
import { planSilentSteps } from "../matcher/silentSteps.ts";
import type { EventSteps, RunEvents } from "./runEvents.ts";
import { unloggedArguments } from "./slowSearch.ts";

/** The output of Multipliers.java. `source` is the occurrence number of a silent action, or else an event. */
export interface MultiplierCounts {
  readonly states: number;
  readonly multipliers: readonly (Pick<StateMultiplier, "kind" | "states"> & { readonly source: number })[];
}

/** A kind with fewer states, or a smaller share of all states, does not explain a slow search. */
const MIN_STATES = 100;
const MIN_SHARE = 0.1;

/** Returns what has multiplied the states of a search, largest first. */
export const describeMultipliers = (
  { states: total, multipliers }: MultiplierCounts,
  events: RunEvents,
  spec: DeclaredSpec,
): readonly StateMultiplier[] => {
  const described = multipliers.flatMap(({ kind, source, states }): StateMultiplier | [] => {
    if (kind === "initial") return { kind, states, repair: "Log the initial state in an Init event." };
    if (kind === "silent") {
      const action = labelledOccurrences(spec)[source - 1]?.name;
      return action === undefined ? [] : { kind, states, action, repair: silentRepair(action, spec) };
    }
    const steps = events.stepsOf(source);
    const [{ file, line, part, event, checkedEvent }] = steps;
    const action = part?.event ?? (checkedEvent ?? event).action;
    return { kind, states, action, file, line, repair: EVENT_REPAIRS[kind](steps, spec) };
  });
  return groupItems(described, ({ kind }) => kind)
    .filter((ofKind) => sumStates(ofKind) >= Math.max(MIN_STATES, MIN_SHARE * total))
    .flatMap(largestActions)
    .toSorted((left, right) => right.states - left.states);
};

const sumStates = (multipliers: readonly StateMultiplier[]): number =>
  multipliers.reduce((sum, { states }) => sum + states, 0);

/** An action may occur in several places of Next. Many actions may matter together, although each has a small share. */
const largestActions = (ofKind: readonly StateMultiplier[]): readonly StateMultiplier[] => {
  const actions = groupItems(ofKind, ({ action = "" }) => action)
    .map((occurrences) => ({ ...occurrences[0], states: sumStates(occurrences) }))
    .toSorted((left, right) => right.states - left.states);
  return actions.filter(({ states }, index) => index === 0 || states >= MIN_SHARE * sumStates(ofKind));
};

const silentRepair = (action: string, spec: DeclaredSpec): string =>
  planSilentSteps(spec)?.occurrences.some(({ name }) => name === action) === true
    ? "Log this action, set a lower maxSilent, or allow it only before the events that need it (docs/unlogged-actions.md#allow-silent-steps-for-one-event)."
    : "Log this action, or narrow times, args or where in the silent rules of the events.";

const choiceRepair = (steps: EventSteps, spec: DeclaredSpec): string => {
  const names = [...new Set(steps.flatMap((step) => unloggedArguments(step, spec)))];
  const args =
    names.length === 0
      ? ""
      : `the ${names.length === 1 ? "argument" : "arguments"} ${names.join(" and ")}, or `;
  const times = steps.some(({ optional }) => optional !== undefined) ? ", or narrow times in compose" : "";
  const start = steps.some(({ event }) => event.action === undefined && event.state !== undefined)
    ? "An event with `state` and no action matches a step of any action. To assert a state without taking a step, use `before` instead (docs/reference/logs.md#state-assertions). Otherwise log the action, or"
    : "Log";
  return `${start} ${args}the variables that such an event changes${times}.`;
};

const EVENT_REPAIRS = {
  choice: choiceRepair,
  order: ([{ event }]: EventSteps): string =>
    isOperation(event)
      ? "Record fewer concurrent operations."
      : "Log message ids, vector clocks or timestamps, with the smallest skew that is true.",
  late: (): string => "Use a smaller bound for late, or log the values that each late step reads.",
  indeterminate: (): string => "Record the response of more operations, or record several shorter histories.",
};
