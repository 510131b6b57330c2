import { isUnsuccessfulHistory } from "../../../traces/histories/failedOperations.ts";
import { isRejectedValue, withClientAdvice } from "../../../traces/recorder/rejectedValue.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { Divergence, TraceReport } from "../checkReport.ts";
import type { TraceSource } from "../input/traceSource.ts";
import { findTypeMismatches } from "../input/values/typeHints.ts";
import type { Doubt, SegmentResult } from "../search/segmentResult.ts";

// The doubts that come from the input or the spec. The search returns its own in `SegmentResult.doubt`.

type Gaps = Pick<TraceSource, "gap" | "midRunStart">;

/** A witness for the events of a log says nothing about the events that it has lost. */
export const doubtOfGaps = (gaps: Gaps): Doubt | undefined => {
  const reason = withClientAdvice(describeGaps(gaps));
  return reason === null ? undefined : { cause: "gap", reason };
};

/** Describes the gaps in a log whose other events all match. */
const describeGaps = ({ gap, midRunStart }: Gaps): string | null => {
  if (gap !== undefined && isUnsuccessfulHistory({ gap })) return gap.reason;
  if (midRunStart === undefined && gap !== undefined && isRejectedValue(gap.reason))
    return `the recorder could not write a value at ${formatGapLocation(gap)}, and all events before it match: ${gap.reason}`;
  if (midRunStart === undefined)
    return gap
      ? `the log has a gap at ${formatGapLocation(gap)}, and all events before the gap match: ${gap.reason}`
      : null;
  const end = gap === undefined ? "" : ` up to the gap at ${formatGapLocation(gap)} (${gap.reason})`;
  return `the log starts mid-run (line ${midRunStart.gap.line}: ${midRunStart.gap.reason}); all events match from the state at line ${midRunStart.line}${end}`;
};

/** A mismatch above a gap is a divergence only if the lost steps came after it. */
export const assumptionAtGap = ({ gap }: Gaps): Pick<TraceReport, "assumption"> =>
  gap?.isAssumedInOrder === true
    ? {
        assumption: `no line lost at ${formatGapLocation(gap)} was late; declare that with lateEvents: false, or else lateEvents: true`,
      }
    : {};

const formatGapLocation = ({ file, line }: NonNullable<TraceSource["gap"]>): string =>
  file === undefined ? `line ${line}` : `${file}:${line}`;

/** If events are missing or may be out of order, the real run might have matched. */
export const doubtOfLostEvents = (
  { file, line, summary }: Divergence,
  { trace, matched, missingEvent }: SegmentResult,
  runName: string,
): Doubt | undefined => {
  const { missingPredecessor = missingEvent } = trace.events[Math.max(0, matched)] ?? {};
  if (missingPredecessor === undefined) return undefined;
  return { cause: "gap", reason: `${file ?? runName}:${line}: ${summary}; however, ${missingPredecessor}` };
};

/** If the spec depends on randomness, time or TLC's search state, the run might match on another attempt. */
export const doubtOfImpureSpec = ({ warnings }: LoadedSpec): Doubt | undefined => {
  const reason = warnings.find(({ code }) => code === "SPC022")?.message;
  return reason === undefined ? undefined : { cause: "impure-spec", reason };
};

/** A witness or a refutation for the values that TLC saw may be due to `values` in the config file. */
export const doubtOfMapping = (
  divergence: Divergence | null,
  { mapping }: Pick<TraceSource, "mapping">,
): Doubt | undefined => {
  const reason = mapping?.doubt?.(divergence);
  if (reason === undefined) return undefined;
  const finding = divergence
    ? `${divergence.file === undefined ? "line " : `${divergence.file}:`}${divergence.line} does not match the spec`
    : "all events match the spec";
  return { cause: "value-mapping", reason: `${finding}, but ${reason}` };
};

/** TLC fails when it compares values of different types, so this names a logged value that may be the cause. */
export const withTypeHint = (doubt: Doubt, { trace, matched }: SegmentResult, spec: LoadedSpec): Doubt => {
  if (doubt.cause !== "evaluation") return doubt;
  const isComparison = /Attempted to (?:check equality|compare)/.test(doubt.reason);
  const mismatches = findTypeMismatches(trace, Math.max(0, matched), spec);
  const mismatch = mismatches.find(({ isMixed }) => !isMixed) ?? (isComparison ? mismatches[0] : undefined);
  return mismatch === undefined ? doubt : { ...doubt, reason: `${doubt.reason}; ${mismatch.hint}` };
};
