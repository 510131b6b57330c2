import { isDeepStrictEqual } from "node:util";
import { decodeTrace } from "../../traces/format/decode.ts";
import { allOf, failure, success, type Problem, type Result } from "../../traces/problem.ts";
import type { TraceEvent } from "../../traces/format/traceTypes.ts";
import { firstSeqAfter, splitLeadIn, type ValidatedPart } from "../check/assemble/leadIn.ts";
import { fromAuthoredTrace } from "../check/convert/authoredForms.ts";
import { checkTraceNames } from "../check/convert/checkNames.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import { toItf } from "../spec/values/value.ts";
import type { EventOrStep, TakenStep } from "./protocol.ts";
import { toNamedValues, parseState } from "./state.ts";
import { mapKeepingDigits } from "../check/convert/values/mapValues.ts";
import { projectOrder } from "../../traces/ordering/editOrder.ts";
import { TIME_FIELDS } from "../../traces/ordering/exactTimes.ts";
import { REFERENCES, withoutReferences } from "../../traces/ordering/sequentialTrace.ts";
import { isOperation } from "../../traces/ordering/times.ts";
import { joinNames } from "../common/text.ts";

/**
 * Builds a trace from untrusted events and renumbers them. Fails with the problems that a file with these
 * lines would have, or if the events use names that the spec does not define.
 */
export const parseDraftTrace = async (
  { file, header, gap, leadIn }: Omit<ValidatedPart, "events">,
  drafts: readonly EventOrStep[],
  spec: DeclaredSpec,
): Promise<Result<ValidatedPart>> => {
  const events = allOf(drafts.map((draft) => toEvent(draft, spec)));
  if (!events.ok) return events;
  const firstSeq = firstSeqAfter(leadIn);
  const lines = [
    // Drop `expect`, which refers to an event of the original trace.
    { ...header, expect: undefined },
    ...(leadIn === undefined ? [] : [{ seq: 1, gap: leadIn.gap.reason }, leadIn.start.event]),
    ...events.value.map((event, index) => ({ ...event, seq: firstSeq + index })),
    ...(gap === undefined ? [] : [{ seq: firstSeq + drafts.length, gap: gap.reason }]),
  ];
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  const trace = await decodeTrace(file, text);
  if (!trace.ok) return trace;
  const converted = fromAuthoredTrace(trace.value, spec);
  const nameProblems = checkTraceNames(splitLeadIn(converted), spec);
  if (nameProblems.length > 0) return failure(...nameProblems);
  const mapped = mapKeepingDigits(converted, spec, "debug");
  return mapped.ok ? success(splitLeadIn(mapped.value)) : mapped;
};

/**
 * Distinguishes a step from an event. An event may also have an `after` field, but there it is an array of
 * event ids.
 */
const isTakenStep = (draft: EventOrStep): draft is TakenStep =>
  "after" in draft && !Array.isArray(draft.after);

/**
 * Converts a draft to an event. A step taken in the debugger logs all its arguments and the complete state.
 */
const toEvent = (draft: EventOrStep, spec: LoadedSpec): Result<object> => {
  if (!isTakenStep(draft)) return success(draft);
  const values = parseState(draft.after, spec);
  if (!values.ok) return values;
  const { action, args } = draft;
  const state = toNamedValues(values.value, spec).map(([name, value]) => [name, toItf(value)] as const);
  return success({ action, args, state: Object.fromEntries(state) });
};

/**
 * Like `parseDraftTrace`, for an edit of a run. A draft with the `seq` of one of the run's events keeps what is known
 * about its times and about lost events before it. In a merged run, it also keeps its log line and its place in the
 * happens-before relation, so it must not change the fields that gave it that place, unless `isReordered`.
 */
export const parseEdit = async (
  run: ValidatedPart,
  drafts: readonly EventOrStep[],
  spec: DeclaredSpec,
  isReordered = false,
): Promise<Result<ValidatedPart>> => {
  const { order, gap, leadIn, logEnd } = run;
  const parsed = await parseDraftTrace(
    run,
    drafts.map((draft) => (order === undefined || isTakenStep(draft) ? draft : withoutReferences(draft))),
    spec,
  );
  if (!parsed.ok) return parsed;
  const sources = drafts.map((draft) =>
    "seq" in draft && typeof draft.seq === "number" ? draft.seq - firstSeqAfter(leadIn) : undefined,
  );
  const refusals = parsed.value.events.flatMap(({ event }, index) => {
    const draft = drafts[index] ?? {};
    if (isReordered || isTakenStep(draft) || (order === undefined && !isOperation(event))) return [];
    return checkOrderFields({ ...draft, ...event }, run.events[sources[index] ?? -1]?.event);
  });
  if (refusals.length > 0) return failure(...refusals);
  const events = parsed.value.events.map((located, index) => {
    const source = run.events[sources[index] ?? -1];
    if (source === undefined) return located;
    const event = withTimeFactsOf(source.event, located.event);
    const { missingPredecessor, hasInferredTime, isUntimed } = source;
    return order === undefined
      ? { ...located, missingPredecessor, hasInferredTime, isUntimed, event }
      : { ...source, tookEffect: undefined, event: { ...idFieldsOf(source.event), ...event } };
  });
  return success({ ...parsed.value, events, gap, logEnd, order: order && projectOrder(order, sources) });
};

/** Refuses a change that would have given the run another order. A new event has its place from its position. */
const checkOrderFields = (edited: TraceEvent, source: TraceEvent | undefined): readonly Problem[] => {
  const fields = [...TIME_FIELDS, ...REFERENCES, ...(source ? ["node"] : [])].filter(
    (field) => !isDeepStrictEqual(Reflect.get(edited, field), source && Reflect.get(source, field)),
  );
  if (fields.length === 0) return [];
  const message = `event ${edited.seq}: the debugger cannot set ${joinNames(fields)}, because the order of the run was computed when it was opened`;
  return [{ code: "USE064", message, repair: "Make this change in the log, and open it again." }];
};

/** JSON omits the symbols that hold the exact digits and the ranges of times. They stay valid while the times do. */
const withTimeFactsOf = (source: TraceEvent, edited: TraceEvent): TraceEvent => {
  if (TIME_FIELDS.some((field) => source[field] !== edited[field])) return edited;
  const facts = Object.getOwnPropertySymbols(source).map((key) => [key, Reflect.get(source, key)] as const);
  return { ...edited, ...Object.fromEntries(facts) };
};

/** A saved history needs these references. Unlike counters, they keep their meaning if events are moved or removed. */
const idFieldsOf = (event: TraceEvent): Partial<TraceEvent> =>
  Object.fromEntries(
    Object.entries(event).filter(([name]) => ["id", "after", "sent", "received"].includes(name)),
  );
