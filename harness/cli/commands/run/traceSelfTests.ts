import type { Trace } from "../../../../traces/format/trace.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { TraceReport } from "../../../check/checkReport.ts";
import type { SelfTestReport } from "../../../report/report.ts";
import type { Session } from "../../session/session.ts";
import { checkWitnessSample, type WitnessSample } from "../check/witnesses.ts";
import { mutateSample } from "./mutateSample.ts";
import { inSubdirectory, isAborted, type RunSettings } from "./projectSession.ts";
import { runBoth } from "./schedule.ts";

export interface TraceSelfTests extends Pick<SelfTestReport, "mistakes" | "witnesses"> {
  readonly problems: readonly Problem[];
}

interface ValidatedTraces {
  readonly sample: WitnessSample;
  readonly traces: readonly TraceReport[];
  readonly readInOrder: (run: string) => Promise<Trace | null>;
}

/** Returns the function that rechecks witnesses and mutates traces, or undefined if it would have nothing to do. */
export const prepareTraceSelfTests = (
  { sample, traces, readInOrder }: ValidatedTraces,
  { schedule, mutation }: RunSettings,
  session: Session,
): (() => Promise<TraceSelfTests>) | undefined => {
  if ((!mutation && sample.size === 0) || traces.every(({ verdict }) => verdict !== "conforms"))
    return undefined;
  const recheck = async () =>
    sample.size === 0 || isAborted(session)
      ? undefined
      : checkWitnessSample(sample, inSubdirectory(session, "witnesses"));
  const mutate = (queued: Session) => mutateSample(traces, readInOrder, sample.spec, queued);
  return async () => {
    const [rechecked, mistakes] = await runBoth(schedule, recheck, async () =>
      mutation ? schedule.validating(inSubdirectory(session, "mistakes"), mutate) : null,
    );
    return { witnesses: rechecked?.tally, mistakes, problems: rechecked?.problems ?? [] };
  };
};
