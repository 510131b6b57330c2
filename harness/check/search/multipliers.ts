import { isOperation } from "../../../traces/ordering/times.ts";
import { groupItems } from "../../common/collections.ts";
import { createLoggedValueReader } from "../../evaluator/values.ts";
import { parametersOf } from "../../spec/actions/actionContext.ts";
import { mayChange } from "../../spec/actions/assignments.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { canonicalText } from "../../spec/values/value.ts";
import type { StateMultiplier, StuckReport } from "../checkReport.ts";
import type { Segment, SilentRule } from "../convert/composition.ts";
import { labelledOccurrences } from "../matcher/actionSteps.ts";
import { planSilentSteps } from "../matcher/silentSteps.ts";
import type { FurthestPoint, MultiplierCounts } from "./furthestPoint.ts";
import type { EventSteps } from "./runEvents.ts";
import type { SearchedRun } from "./searchOutput.ts";
import { unloggedArguments } from "./slowSearch.ts";
import { elementsOf } from "./states.ts";

/** A kind with fewer states, or a smaller share of all states, does not explain a slow search. */
const MIN_STATES = 100;
const MIN_SHARE = 0.1;

/** Returns what has multiplied the states of a search, which may still be running. */
export const describeMultipliers = (
  { counts, sample }: Pick<FurthestPoint, "counts" | "sample">,
  run: Pick<SearchedRun, "segment" | "events">,
  spec: DeclaredSpec,
): Omit<StuckReport, "next"> => {
  const variables = differingVariables(sample, spec);
  const multipliers = counts === undefined ? [] : largestMultipliers(counts, run, { spec, variables });
  return { states: counts?.states ?? 0, multipliers, ...(variables.length > 0 && { variables }) };
};

const differingVariables = (sample: FurthestPoint["sample"], { model }: DeclaredSpec): readonly string[] => {
  const valueAt = createLoggedValueReader(sample?.values ?? []);
  const states =
    sample?.blocked[0]?.states.map((index) => elementsOf(valueAt(index)).map(canonicalText)) ?? [];
  return model.variables
    .map(({ name }, index) => ({ name, count: new Set(states.map((state) => state[index])).size }))
    .filter(({ count }) => count > 1)
    .toSorted((left, right) => right.count - left.count)
    .map(({ name }) => name);
};

/** A spec, and the variables in which the states of a search differ. */
interface Spread {
  readonly spec: DeclaredSpec;
  readonly variables: readonly string[];
}

const largestMultipliers = (
  { states: total, multipliers }: MultiplierCounts,
  { segment, events }: Pick<SearchedRun, "segment" | "events">,
  spread: Spread,
): readonly StateMultiplier[] => {
  const described = multipliers.flatMap(({ kind, source, states }): StateMultiplier | [] => {
    if (kind === "initial") return { kind, states, repair: "Log the initial state in an Init event." };
    if (kind === "silent") {
      const action = labelledOccurrences(spread.spec)[source - 1]?.name;
      return action === undefined
        ? []
        : { kind, states, action, repair: silentRepair(action, segment, spread) };
    }
    const steps = events.stepsOf(source);
    const [{ file, line, part, event, checkedEvent }] = steps;
    const action = part?.event ?? (checkedEvent ?? event).action;
    return { kind, states, action, file, line, repair: EVENT_REPAIRS[kind](steps, spread) };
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

/** Returns the fields of an event or a rule that would give some names their values, such as `args: { i: ... }`. */
const fieldText = (key: "args" | "state", names: readonly string[]): string =>
  `${key}: { ${names.map((name) => `${name}: ...`).join(", ")} }`;

const MAX_LOGGED = 3;

/** Returns the differing variables that an action changes. */
const variablesToLog = (action: string | undefined, { spec, variables }: Spread): readonly string[] =>
  variables.filter((name) => mayChange(action, name, spec)).slice(0, MAX_LOGGED);

const silentRepair = (action: string, { events }: Segment, spread: Spread): string => {
  const parameters = parametersOf(action, spread.spec);
  const args = parameters.length === 0 ? "" : `${fieldText("args", parameters)}, `;
  const rule = `silent: [{ action: "${action}", ${args}times: [0, 1] }]`;
  const plan = planSilentSteps(spread.spec);
  if (plan?.occurrences.some(({ name }) => name === action) === true) {
    const bound = plan.max > 1 ? " If one step before each event is enough, set maxSilent: 1." : "";
    return `Remove "${action}" from silent in the config file, and give only the events that need it ${rule} (docs/unlogged-actions.md#allow-silent-steps-for-one-event).${bound}`;
  }
  const isWide = ({ action: name, args = {}, times: [min, max] }: SilentRule): boolean =>
    name === action && (max - min > 1 || parameters.some((parameter) => !Object.hasOwn(args, parameter)));
  const names = variablesToLog(action, spread);
  const logging =
    names.length === 0
      ? "this action"
      : `what the step changes in the event that follows it: ${fieldText("state", names)}`;
  return events.some(({ silentRules }) => silentRules?.some(isWide))
    ? `Narrow the silent rules of the events to ${rule}, or log ${logging}.`
    : `Give fewer events silent rules for ${action}, or log ${logging}.`;
};

const choiceRepair = (steps: EventSteps, spread: Spread): string => {
  const { spec } = spread;
  const names = [...new Set(steps.flatMap((step) => unloggedArguments(step, spec)))];
  const args =
    names.length === 0
      ? ""
      : `the ${names.length === 1 ? "argument" : "arguments"} ${names.join(" and ")}, or `;
  const times = steps.some(({ optional }) => optional !== undefined) ? ", or narrow times in compose" : "";
  const start = steps.some(({ event }) => event.action === undefined && event.state !== undefined)
    ? "An event with `state` and no action matches a step of any action. To assert a state without taking a step, use `before` instead (docs/reference/logs.md#state-assertions). Otherwise log the action, or"
    : "Log";
  const variables = variablesToLog(steps.at(-1)?.event.action, spread);
  const fields =
    names.length > 0 ? fieldText("args", names) : variables.length > 0 && fieldText("state", variables);
  return `${start} ${args}the variables that such an event changes${fields === false ? "" : ` (${fields})`}${times}.`;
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
