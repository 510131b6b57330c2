import type { ValueReader } from "../../evaluator/values.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { isEnforced, obligationsOf } from "../../spec/properties/obligations.ts";
import { smallIntOf, canonicalText, int, seq, string, type TlaValue } from "../../spec/values/value.ts";
import { toOneLineMessage } from "../../tlc/outcome.ts";
import type { PendingObligation, UnmetObligations } from "../checkReport.ts";
import { groupSteps, type Segment } from "../convert/composition.ts";
import { missingTimesReason } from "./obligationInput.ts";
import type { SegmentResult } from "./segmentResult.ts";
import { elementsOf } from "./states.ts";

/** The output of Obligations.java. An instance is the index of the value `<<obligation, value, since, due>>`. */
export interface ObligationOutput {
  /** The instances that are pending at the end of the path, or that have missed their deadline. */
  readonly pending: readonly number[];
  /** Set if the events match, but no behaviour that matches them meets the obligations. */
  readonly unmet?: "deadline" | "end";
  /** If the trace continues, the instances in each of its final states. */
  readonly ends?: readonly (readonly number[])[];
  /** The reasons why obligations could not be tracked, by their indexes. */
  readonly abandoned: Readonly<Record<string, string>>;
}

/** Adds the obligations to the result of a search. */
export const withObligations = (
  result: SegmentResult,
  output: ObligationOutput,
  valueAt: ValueReader,
  spec: DeclaredSpec,
): SegmentResult => {
  const { obligations } = obligationsOf(spec);
  const read = createInstanceReader(result, valueAt);
  const pending = toPendingObligations(output.pending.map(read), spec);
  if (output.unmet !== undefined)
    return { ...result, unmet: { ...causeOf(output.unmet, result.input), obligations: pending } };
  const abandoned = obligations.flatMap((obligation, index) => {
    const message = output.abandoned[index];
    if (message === undefined) return [];
    return { obligation, reason: `${obligation.name} could not be evaluated: ${toOneLineMessage(message)}` };
  });
  const finalStates = result.finalStates.map((state, index) => [
    ...state,
    seq((output.ends?.[index] ?? []).map((instance) => seq(read(instance)))),
  ]);
  const tracked = { ...result, finalStates, pending, untracked: abandoned.map(({ reason }) => reason) };
  if (result.outcome !== "accepted") return tracked;
  const failure = abandoned.find(({ obligation }) => isEnforced(obligation, spec));
  if (failure !== undefined)
    return { ...tracked, untracked: [], doubt: { cause: "evaluation", reason: failure.reason } };
  const reason = missingTimesReason(result.input, spec);
  return reason === undefined ? tracked : { ...tracked, doubt: { cause: "missing-times", reason } };
};

/** At the end of a run that is not complete, only the time of a later record can leave an obligation unmet. */
const causeOf = (
  by: UnmetObligations["by"],
  { isComplete, endTime }: Segment,
): Omit<UnmetObligations, "obligations"> =>
  by === "end" && isComplete !== true && endTime !== undefined
    ? { by: "deadline", passedAt: { file: endTime.file, line: endTime.line } }
    : { by };

/** Converts instances whose events have been replaced by `locationValue`, and sorts them by age. */
export const toPendingObligations = (
  instances: readonly (readonly TlaValue[])[],
  spec: DeclaredSpec,
): readonly PendingObligation[] =>
  instances
    .flatMap((instance) => toPendingObligation(instance, spec) ?? [])
    .toSorted(
      (left, right) =>
        (left.since?.event ?? 0) - (right.since?.event ?? 0) ||
        sortKey(left).localeCompare(sortKey(right), "en", { numeric: true }),
    );

/** The event after which an instance became pending. The action is empty if the event names none. */
export interface EventLocation {
  readonly event: number;
  readonly line: number;
  readonly file: string | undefined;
  readonly action: string;
}

export const locationValue = ({ event, line, file = "", action }: EventLocation): TlaValue =>
  seq([int(event), int(line), string(file), string(action)]);

const sortKey = ({ name, args }: PendingObligation): string => [name, ...Object.values(args)].join(" ");

/** Returns a reader that replaces the index of an event by its location, which stays valid in later segments. */
const createInstanceReader = (
  { trace, order }: SegmentResult,
  valueAt: ValueReader,
): ((instance: number) => readonly TlaValue[]) => {
  const steps = new Map(
    groupSteps(trace.events).map((group, position) => [order[position]?.index, group.steps[0]]),
  );
  return (instance) => {
    const parts = elementsOf(valueAt(instance));
    const step = steps.get(smallIntOf(parts[2]) ?? NaN);
    if (step === undefined) return parts;
    const { line, file, event, checkedEvent = event, part } = step;
    const action = part?.event ?? checkedEvent.action ?? "";
    return parts.with(2, locationValue({ event: event.seq, line, file, action }));
  };
};

const toPendingObligation = (
  [index, instance, since]: readonly TlaValue[],
  spec: DeclaredSpec,
): PendingObligation | undefined => {
  const obligation = obligationsOf(spec).obligations[smallIntOf(index) ?? -1];
  if (obligation === undefined) return undefined;
  const { name, goalSource, parameters, deadline } = obligation;
  const [event, line, file, action] = elementsOf(since).map((part) =>
    "value" in part ? String(part.value) : "",
  );
  return {
    name,
    goal: goalSource,
    args: Object.fromEntries(
      elementsOf(instance).map((value, position) => [parameters[position] ?? "", canonicalText(value)]),
    ),
    since:
      event === undefined
        ? null
        : { event: Number(event), line: Number(line), ...(file && { file }), action: action || null },
    ...(deadline && { deadline }),
  };
};
