import { formatPlace } from "../../../traces/formatPlace.ts";
import { isCompleteValue, type ItfValue } from "../../../traces/format/itf.ts";
import { isRejectedValue } from "../../../traces/recorder/rejectedValue.ts";
import { mayBeSilent, occurrencesOf, type ActionOccurrence } from "../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { Segment } from "../convert/composition.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { fromItf, interpretationsOf } from "../../spec/values/value.ts";
import type { Divergence } from "../checkReport.ts";
import { describeStop } from "../explain/tlcFailure.ts";
import type { ChainedEvent } from "../convert/initChains.ts";
import { findUntypedList } from "../convert/listsAsSets.ts";
import type { TraceSource } from "../assemble/traceSource.ts";
import { findLostModelValues } from "../convert/values/lostModelValues.ts";
import { findTypeMismatches } from "../convert/values/typeHints.ts";
import type { InconclusiveReason, SegmentResult } from "../search/segmentResult.ts";

// The reasons for an inconclusive verdict that come from the input or the spec. The search returns its own in
// `SegmentResult.doubt`. Unlike the doubts that are warnings, they cannot be acknowledged.

type Gaps = Pick<TraceSource, "gap" | "midRunStart">;

/** A witness for the events of a log says nothing about the events that it has lost. */
export const reasonFromGaps = (gaps: Gaps): InconclusiveReason | undefined => {
  const reason = describeGaps(gaps);
  return reason === null ? undefined : { cause: "gap", reason };
};

/** Describes the gaps in a log whose other events all match. */
const describeGaps = ({ gap, midRunStart }: Gaps): string | null => {
  if (gap?.hasNoSuccess === true) return gap.reason;
  if (midRunStart === undefined && gap !== undefined && isRejectedValue(gap.reason))
    return `the recorder could not write a value at ${formatPlace(gap)}, and all events before it match: ${gap.reason}`;
  if (midRunStart === undefined)
    return gap
      ? `the log has a gap at ${formatPlace(gap)}, and all events before the gap match: ${gap.reason}`
      : null;
  const end = gap === undefined ? "" : ` up to the gap at ${formatPlace(gap)} (${gap.reason})`;
  return `the log starts mid-run (${formatPlace(midRunStart.gap)}: ${midRunStart.gap.reason}); all events match from the state at ${formatPlace(midRunStart)}${end}`;
};

/** If events are missing or may be out of order, the real run might have matched. */
export const reasonFromLostEvents = (
  { file, line, summary }: Divergence,
  { trace, matched, missingEvent }: SegmentResult,
  runName: string,
): InconclusiveReason | undefined => {
  const { missingPredecessor = missingEvent } = trace.events[Math.max(0, matched)] ?? {};
  if (missingPredecessor === undefined) return undefined;
  return { cause: "gap", reason: `${file ?? runName}:${line}: ${summary}; however, ${missingPredecessor}` };
};

/** If the spec depends on randomness, time or TLC's search state, the run might match on another attempt. */
export const reasonFromImpureSpec = ({ warnings }: LoadedSpec): InconclusiveReason | undefined => {
  const reason = warnings.find(({ code }) => code === "SPC022")?.message;
  return reason === undefined ? undefined : { cause: "impure-spec", reason };
};

/** The first states of an ITF file may be links of a chain, which are neither initial states nor steps. */
export const reasonFromInitChains = (
  { summary }: Divergence,
  { trace }: SegmentResult,
): InconclusiveReason | undefined => {
  const [stop] = trace.events.flatMap(({ unknownChains }: ChainedEvent) => unknownChains ?? []);
  if (stop === undefined) return undefined;
  const reason = `${summary}; however, the file may begin with states that the initializer only passes through, and TLC could not list those (${describeStop(stop).reason}). Remove the states before the initial state`;
  return { cause: "open-initial-state", reason };
};

/**
 * Describes a call that the search does not try, of an action that a segment uses. If the segment continues a run whose
 * earlier events are not known, any action may have been used.
 */
export const describeUntriedCall = (
  { events }: Segment,
  hasUnknownPast: boolean,
  { shape, declarations: { silent } }: DeclaredSpec,
): string | undefined => {
  const untried = shape.occurrences.filter(({ hasUntriedCalls }) => hasUntriedCalls);
  if (untried.length === 0 && !shape.occurrences.some(({ isGuarded }) => isGuarded)) return undefined;
  const ofRules = events.flatMap(({ silentRules = [] }) => silentRules.map(({ action }) => action));
  const silentNames = [...new Set([...silent, ...ofRules])];
  const logged = untried.length === 0 ? [] : events.map(({ event }) => event.action);
  const [call] = hasUnknownPast
    ? untried
    : [...new Set([...logged, ...silentNames])].flatMap((name) =>
        occurrencesOf(name, { occurrences: untried }),
      );
  if (call !== undefined)
    return `not all steps of ${call.name} were tried, because the formula around one of its calls cannot be split, inlined or enumerated. Name the action that contains that call instead`;
  // Only the user knows whether the action with the further condition is logged.
  const guarded = silentNames
    .map((name) => occurrencesOf(name, shape))
    .flatMap((calls) => (calls.some(hasEveryStep) ? [] : calls))
    .filter(({ isPart, path }) => !isPart && !path.some((outer) => silentNames.includes(outer)))
    .find((other) => !mayBeSilent(other, shape));
  const owner = guarded?.owner;
  return (
    guarded &&
    `the call of ${guarded.name} in ${owner} was not tried as a silent step. If ${owner} is not logged, declare it silent too. Otherwise give the other calls of ${guarded.name} their own name, and declare that name silent`
  );
};

/** A call without arguments and conditions includes the steps of all other calls. */
const hasEveryStep = ({ args, binders, before, after }: ActionOccurrence): boolean =>
  [args, binders, before, after].every(({ length }) => length === 0);

/** The search takes only the steps of an action's occurrences. */
export const reasonFromUntriedCall = (
  { summary }: Divergence,
  description: string | undefined,
): InconclusiveReason | undefined =>
  description === undefined
    ? undefined
    : { cause: "evaluation", reason: `${summary}; however, ${description}` };

/** A variable outside the subscript of Next may take any value, but the search only tries one that is logged exactly. */
export const reasonFromUnsubscripted = (
  { summary }: Divergence,
  { trace, input, matched }: SegmentResult,
  { behaviour, modelValues }: LoadedSpec,
): InconclusiveReason | undefined => {
  const isInexact = (value: ItfValue | undefined): boolean =>
    value !== undefined &&
    (!isCompleteValue(value) || interpretationsOf(fromItf(value, modelValues)).length !== 1);
  const events = input.order === undefined ? trace.events.slice(0, matched + 1) : trace.events;
  const variable = behaviour.unsubscripted.find((name) =>
    events.some(({ event: { action, state } }) => action === undefined && isInexact(state?.[name])),
  );
  if (variable === undefined) return undefined;
  const reason = `${summary}; however, an event without an action may change ${variable} to any value that matches what it logs. Add ${variable} to the subscript of Next`;
  return { cause: "open-state", reason };
};

/** An array from a converter may stand for a set. In a trace file, it is always a sequence. */
export const reasonFromUntypedList = (
  { summary }: Divergence,
  { input }: SegmentResult,
  { stats, start }: Pick<TraceSource, "stats" | "start">,
  spec: DeclaredSpec,
): InconclusiveReason | undefined => {
  // A part of a streamed run does not say where it comes from.
  const mayBeConverted = (stats.records ?? start ?? spec.declarations.conversion) !== undefined;
  const place = mayBeConverted ? findUntypedList(input, spec) : undefined;
  if (place === undefined) return undefined;
  const reason = `${summary}; however, the spec is too large to infer whether the array at ${place} is a set. Return a Set, or { "#tup": [...] } for a sequence`;
  return { cause: "value-mapping", reason };
};

/** A witness or a refutation for the values that TLC saw may be due to `values` in the config file. */
export const reasonFromMapping = (
  divergence: Divergence | null,
  { mapping }: Pick<TraceSource, "mapping">,
): InconclusiveReason | undefined => {
  const reason = mapping?.doubt?.(divergence);
  if (reason === undefined) return undefined;
  const finding = divergence
    ? `${divergence.file === undefined ? "line " : `${divergence.file}:`}${divergence.line} does not match the spec`
    : "all events match the spec";
  return { cause: "value-mapping", reason: `${finding}, but ${reason}` };
};

/** TLC fails when it compares values of different types, so this names a logged value that may be the cause. */
export const withTypeHint = (
  doubt: InconclusiveReason,
  { trace, matched }: SegmentResult,
  spec: DeclaredSpec,
): InconclusiveReason => {
  if (doubt.cause !== "evaluation") return doubt;
  const isComparison = /Attempted to (?:check equality|compare)/.test(doubt.reason);
  const mismatches = findTypeMismatches(trace, Math.max(0, matched), spec);
  const mismatch = mismatches.find(({ isMixed }) => !isMixed) ?? (isComparison ? mismatches[0] : undefined);
  const lost = findLostModelValues(trace, spec);
  const fix = lost === undefined || lost.meetsOnlyIntegers ? (mismatch?.hint ?? lost?.fix) : lost.fix;
  return { ...doubt, reason: [doubt.reason, lost?.description, fix].filter(Boolean).join("; ") };
};

/** The causes that end a search before it has an answer, and therefore say nothing about the trace. */
export const STOP_CAUSES: ReadonlySet<string | undefined> = new Set([
  "timeout",
  "memory",
  "interrupted",
  "tool-failure",
]);
