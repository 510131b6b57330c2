import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import { hasTimestamp, isIndeterminate, stepRangeOf } from "../../../traces/ordering/times.ts";
import { encodeFields } from "../../evaluator/fields.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { obligationsOf } from "../../spec/properties/obligations.ts";
import { isInitialStep, type ExpandedStep, type Segment } from "../convert/composition.ts";
import { isRefutedByCounting } from "../matcher/analysis/sequenceLength.ts";
import { variablesRead } from "../../spec/syntax/variablesRead.ts";
import type { RunEvents } from "./runEvents.ts";

/** Returns the definitions that Obligation.java evaluates. */
export const obligationDefinitions = (spec: DeclaredSpec): readonly string[] =>
  obligationsOf(spec).obligations.flatMap(({ triggered, goal }, index) => [
    `Conf_Triggered${index} == ${triggered}`,
    `Conf_Goal${index} == IF (${goal("Conf_given")}) THEN TRUE ELSE FALSE`,
  ]);

export const serializeObligations = (spec: DeclaredSpec): readonly string[] =>
  obligationsOf(spec).obligations.map(
    ({ deadline = {}, expression, isRecurring, isPersistent, isMemoryless }) => {
      const variables = variablesRead(expression, spec).map((variable) =>
        spec.model.variables.findIndex(({ name }) => name === variable),
      );
      return encodeFields({
        isRecurring,
        isPersistent,
        isMemoryless,
        countsSteps: deadline.steps !== undefined,
        deadline: `"${deadline.steps ?? deadline.ms ?? Infinity}"`,
        variables,
      });
    },
  );

/** Returns the indexes of the obligations whose goal is false at the end of every order of a complete run. */
export const findUnreachableGoals = (
  { isComplete, order, events }: Segment,
  spec: DeclaredSpec,
): readonly number[] =>
  obligationsOf(spec).obligations.flatMap(({ isMemoryless, goalExpression }, index) =>
    isComplete && order && isMemoryless && isRefutedByCounting(goalExpression, events, spec) ? index : [],
  );

/** Returns a function that serializes what deadlines need to know about an event, given its first step. */
export const createTimingSerializer = (
  segment: Segment,
  spec: DeclaredSpec,
): ((step: ExpandedStep) => string) => {
  if (obligationsOf(spec).obligations.length === 0) return () => "";
  const skew = clockSkew(segment, spec);
  return (step) => {
    const event = step.checkedEvent ?? step.event;
    const isUntimed = !hasRealTime(step) || step.optional?.isAlwaysSkipped === true;
    const { earliest, latest } = stepRangeOf(isUntimed ? { seq: 0 } : event);
    const countsAsStep = !isIndeterminate(event) && !isInitialStep(step, spec);
    return ` ${Number(countsAsStep)} "${earliest}" "${latest + skew}"`;
  };
};

/** Returns what deadlines need to know about each event, or nothing if there are no obligations. */
export const serializeTimes = (
  segment: Segment,
  events: RunEvents,
  spec: DeclaredSpec,
): readonly string[] => {
  if (obligationsOf(spec).obligations.length === 0) return [];
  const serialize = createTimingSerializer(segment, spec);
  return Array.from({ length: events.length }, (_, index) => serialize(events.firstStep(index)));
};

/** The time at which the logs end (logEnd.ts) counts only if it can be compared with the time of every event. */
export const serializeEndTime = (segment: Segment, spec: DeclaredSpec): string =>
  `"${segment.endTime && missingTimesReason(segment, spec) === undefined ? segment.endTime.at : -Infinity}"`;

const hasRealTime = ({ hasInferredTime, isUntimed, event, checkedEvent = event }: ExpandedStep): boolean =>
  !hasInferredTime && !isUntimed && hasTimestamp(checkedEvent);

/** Without a declared skew, the clocks of different logs may differ by any amount. With `"unknown"`, so may those of nodes. */
const clockSkew = ({ events }: Segment, { declarations }: DeclaredSpec): number => {
  const files = new Set(events.flatMap(({ file, log = file }) => log ?? []));
  const nodes = new Set(declarations.isSkewUnknown ? events.flatMap(({ event }) => event.node ?? []) : []);
  const hasSeveralClocks = nodes.size > 1 || groupRotatedFiles([...files]).logs.length > 1;
  return declarations.skew ?? (hasSeveralClocks ? Infinity : 0);
};

/** Returns the reason why a deadline in milliseconds cannot be verified, if there is one. */
export const missingTimesReason = (segment: Segment, spec: DeclaredSpec): string | undefined => {
  const timed = obligationsOf(spec).obligations.find(({ deadline }) => deadline?.ms !== undefined);
  if (timed === undefined) return undefined;
  const prefix = `the deadline of ${timed.name} is in milliseconds, but`;
  const untimed = segment.events.find((step) => !hasRealTime(step) && !isInitialStep(step, spec));
  if (untimed !== undefined)
    return `${prefix} the event at ${untimed.file ?? segment.file}:${untimed.line} has no time: log "at", or "began" and "ended" (:time in a Jepsen history), or give the deadline in steps`;
  return clockSkew(segment, spec) === Infinity
    ? `${prefix} the clocks of the logs cannot be compared: set "skew" to a number in the config file`
    : undefined;
};
