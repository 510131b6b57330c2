import { decodeTrace } from "../../traces/format/decode.ts";
import { allOf, failure, success, type Result } from "../../traces/problem.ts";
import type { RunOrder, Trace } from "../../traces/format/trace.ts";
import { fromAuthoredTrace } from "../check/input/authoredForms.ts";
import { checkTraceNames } from "../check/input/checkNames.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import { toItf } from "../spec/values/value.ts";
import type { EventOrStep, TakenStep } from "./protocol.ts";
import { toNamedValues, parseState } from "./state.ts";
import { mapKeepingDigits } from "../check/input/values/mapValues.ts";
import { projectOrder } from "../../traces/ordering/editOrder.ts";
import { withoutReferences } from "../../traces/ordering/sequentialTrace.ts";

/**
 * Builds a trace from untrusted events and renumbers them. Fails with the problems that a file with these
 * lines would have, or if the events use names that the spec does not define.
 */
export const parseDraftTrace = async (
  { file, header, gap }: Pick<Trace, "file" | "header" | "gap">,
  drafts: readonly EventOrStep[],
  spec: LoadedSpec,
): Promise<Result<Trace>> => {
  const events = allOf(drafts.map((draft) => toEvent(draft, spec)));
  if (!events.ok) return events;
  const lines = [
    // Drop `expect`, which refers to an event of the original trace.
    { ...header, expect: undefined },
    ...events.value.map((event, index) => ({ ...event, seq: index + 1 })),
    ...(gap === undefined ? [] : [{ seq: drafts.length + 1, gap: gap.reason }]),
  ];
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  const trace = await decodeTrace(file, text);
  if (!trace.ok) return trace;
  const converted = fromAuthoredTrace(trace.value, spec);
  const nameProblems = checkTraceNames(converted, spec);
  return nameProblems.length > 0 ? failure(...nameProblems) : mapKeepingDigits(converted, spec, "debug");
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
 * Like `parseDraftTrace`, for an edit of a merged run. A draft with the `seq` of one of the run's events keeps the log
 * line of that event, and its place in the happens-before relation.
 */
export const parseMergedDraft = async (
  run: Trace & { readonly order: RunOrder },
  drafts: readonly EventOrStep[],
  spec: LoadedSpec,
): Promise<Result<Trace>> => {
  const parsed = await parseDraftTrace(
    run,
    drafts.map((draft) => (isTakenStep(draft) ? draft : withoutReferences(draft))),
    spec,
  );
  if (!parsed.ok) return parsed;
  const sources = drafts.map((draft) =>
    "seq" in draft && typeof draft.seq === "number" ? draft.seq - 1 : undefined,
  );
  const events = parsed.value.events.map(({ line, event }, index) => ({
    line,
    ...run.events[sources[index] ?? -1],
    tookEffect: undefined,
    event,
  }));
  return success({ ...parsed.value, events, order: projectOrder(run.order, sources) });
};
