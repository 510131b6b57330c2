import { isDeepStrictEqual } from "node:util";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { truncateText } from "../../../common/text.ts";
import { occurrencesOf } from "../../../spec/actions/actionContext.ts";
import { authored } from "../../../spec/load/authoredSource.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { DivergenceReason, EnabledAction, SilentObstacle } from "../../checkReport.ts";
import type { SegmentResult } from "../../search/segmentResult.ts";
import { modelValuesIn } from "../../search/waitingEvent.ts";
import { showLoggedValue } from "../differenceText.ts";
import { groupReasons, limitReasons } from "../reasonGroups.ts";
import { variablesIn } from "./candidates.ts";
import type { NeededField } from "./otherElements.ts";

const MAX_CONDITIONS = 3;

/** Returns an obstacle as a report has it: without long values, and with the last place at which its step was taken. */
export const describeObstacle = (
  { kind, why, silentObstacles = [], ...obstacle }: SilentObstacle,
  result: SegmentResult,
  spec: DeclaredSpec,
): SilentObstacle => {
  const steps = obstacle.steps.map(({ action, args }) => ({ action, args: identifyingArguments(args) }));
  const [step, ...later] = steps;
  const lastTaken = step && later.length === 0 && kind !== "bound" ? findLastTaken(step, result) : undefined;
  const modelValues = modelValuesIn(steps, spec);
  return {
    kind,
    steps,
    why: limitReasons(groupReasons(why.map(withoutRecords)).slice(0, MAX_CONDITIONS).flat()),
    ...(lastTaken && { lastTaken }),
    ...(modelValues.length > 0 && { modelValues }),
    ...(silentObstacles.length > 0 && { silentObstacles }),
  };
};

/** Omits whole records and collections if there are other arguments. They are long, and may differ between states. */
export const identifyingArguments = (args: EnabledAction["args"]): EnabledAction["args"] => {
  const short = Object.entries(args).filter(([, value]) => typeof value !== "object" || "#at" in value);
  return short.length === 0 ? args : Object.fromEntries(short);
};

/** Omits a record of which the condition shows a field. Its other fields would make a line for each state. */
const withoutRecords = (reason: DivergenceReason): DivergenceReason => {
  if (reason.kind !== "guard") return reason;
  const terms = Object.keys(reason.values);
  const args = Object.entries(reason.args).filter(
    ([name]) => !terms.some((term) => term.startsWith(`${name}.`)),
  );
  return { ...reason, args: Object.fromEntries(args) };
};

/**
 * If an action takes its arguments from a set such as the messages, and no element fits, names that set. The reasons
 * would only describe its other elements, for example by a condition on their type.
 */
export const withEmptyDomain = (
  reasons: readonly DivergenceReason[],
  action: string,
  spec: DeclaredSpec,
): readonly DivergenceReason[] => {
  const conditions = reasons.filter((reason) => reason.kind !== "disabled" || reason.at !== undefined);
  if (conditions.length === reasons.length && !reasons.every((reason) => isAboutElement(reason, spec)))
    return reasons;
  const empty = noElementReason(action, "that enables the step with these arguments", spec);
  return empty === undefined ? reasons : [empty, ...conditions];
};

/** Returns the reasons why a step is disabled for the elements with a field, unless its action chooses no element. */
export const withoutNeededElement = (
  reasons: readonly DivergenceReason[],
  action: string,
  { parameter, field, value }: NeededField,
  spec: DeclaredSpec,
): readonly DivergenceReason[] | undefined => {
  const text = showLoggedValue(value, spec.modelValues);
  const empty = noElementReason(action, `with ${parameter}.${field} = ${text} that enables the step`, spec);
  return (
    empty && [empty, ...reasons.filter((reason) => reason.kind === "guard" && !isAboutElement(reason, spec))]
  );
};

const isAboutElement = (reason: DivergenceReason, spec: DeclaredSpec): boolean =>
  reason.kind === "guard" && variablesIn([reason], spec).length === 0;

const noElementReason = (
  action: string,
  clause: string,
  spec: DeclaredSpec,
): DivergenceReason | undefined => {
  const domain = occurrencesOf(action, spec.shape)[0]?.binders.find(({ constant }) => !constant)?.group
    .domain;
  if (domain == null) return undefined;
  const { text, at } = authored(spec, domain.at);
  const message = `${truncateText(text.replaceAll(/\s+/gu, " "))} has no element ${clause}`;
  return { kind: "disabled", action, message, at: { module: at.module, line: at.line, column: at.column } };
};

/** Returns the last event that took a step with these arguments, or before which the search took one silently. */
const findLastTaken = (
  { action, args }: EnabledAction,
  { trace, matched, silent }: SegmentResult,
): SilentObstacle["lastTaken"] => {
  const isSame = (step: Pick<TraceEvent, "action" | "args">): boolean =>
    step.action === action &&
    Object.entries(args).every(([name, value]) => isDeepStrictEqual(step.args?.[name], value));
  const logged = trace.events.slice(0, matched).findLastIndex(({ event }) => isSame(event));
  // The silent steps before the unmatched event are only one of the sequences that were tried.
  const seq = trace.events[matched]?.event.seq;
  const unlogged =
    (silent.findLast((step) => isSame(step) && trace.events[step.before - 1]?.event.seq !== seq)?.before ??
      0) - 1;
  const step = trace.events[Math.max(logged, unlogged)];
  if (step === undefined || Object.keys(args).length === 0) return undefined;
  return { file: step.file ?? trace.file, line: step.line, isSilent: unlogged > logged };
};
