import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { Divergence, UnmetObligations } from "../checkReport.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import { modelValuesIn } from "../search/waitingEvent.ts";

const describeMiss = ({ by, passedAt }: UnmetObligations): string => {
  if (by === "end") return "the run ends without meeting";
  return passedAt === undefined
    ? "the run misses the deadline of"
    : `the run has no further step until ${passedAt.file}:${passedAt.line}, and so misses the deadline of`;
};

/** Returns the divergence of a run whose events match, but which does not meet its obligations. */
export const explainUnmetObligations = (
  { trace, matched }: SegmentResult,
  unmet: UnmetObligations,
  spec: LoadedSpec,
): Divergence => {
  const { line = 1, also, event } = trace.events[matched] ?? {};
  const { seq = 0, action = null, args = {} } = event ?? {};
  const names = [...new Set(unmet.obligations.map(({ name }) => name))];
  const modelValues = modelValuesIn([{ args }], spec);
  return {
    line,
    also,
    event: seq,
    action,
    args,
    unmet,
    frontier: [],
    frontierStates: 0,
    enabled: [],
    ...(modelValues.length > 0 && { modelValues }),
    why: names.map((name) => ({ kind: "law", name })),
    incomplete: (["states", "enabled"] as const).map((what) => ({
      what,
      reason: "the event itself matches",
    })),
    summary: `${describeMiss(unmet)} ${names.join(" and ")}`,
  };
};
