import type { LogEnd, Trace } from "../../../../traces/format/trace.ts";
import { unprovenTimeOf } from "../../../../traces/logs/logEnd.ts";
import {
  secondReadingsOf,
  type FirstResult,
  type SecondReading,
} from "../../../../traces/ordering/secondReadings.ts";
import type { Mismatch } from "../../../../traces/ordering/readingWatch.ts";
import type { Problem } from "../../../../traces/problem.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { timeUseOf } from "../../assemble/timeStats.ts";
import { isTrace } from "../../read/run.ts";
import { addDoubt, type TraceOutcome } from "../../decide/traceOutcome.ts";
import { describeTrial, searchAgain, toTrialSession, type Confirmation } from "./confirmation.ts";
import { validateSources, type RunFinding } from "../validateSources.ts";
import type { MeteredSession } from "../session.ts";

export const mismatchOf = ({ report: { divergence, matched } }: TraceOutcome): Mismatch | undefined =>
  divergence && { seq: matched + 1, isAtStep: divergence.unmet === undefined };

const firstResultOf = ({ outcome, order }: RunFinding): FirstResult | undefined =>
  outcome.report.verdict === "conforms"
    ? { witness: order?.flatMap(({ index, tookEffect }) => (tookEffect === false ? [] : index)) ?? [] }
    : mismatchOf(outcome);

/** Returns the doubt about a pass whose pending obligations may be overdue at a time that the logs do not prove. */
export const overdueDoubtOf = (end: LogEnd | undefined, { report }: TraceOutcome): Problem | undefined => {
  const time = report.verdict === "conforms" && awaitsDeadline(report) ? unprovenTimeOf(end) : undefined;
  return time && { ...time.doubt, file: time.file, line: time.line };
};

export const awaitsDeadline = ({ pending }: TraceOutcome["report"]): boolean =>
  pending?.obligations.some(({ deadline }) => deadline?.ms !== undefined) === true;

const readingsOf = (
  run: Trace,
  first: FirstResult,
  outcome: TraceOutcome,
  spec: DeclaredSpec,
): readonly SecondReading[] => {
  // The record that shows a missed deadline precedes the cut line of its log.
  const isPassed = outcome.report.divergence?.unmet?.passedAt !== undefined;
  const readings = secondReadingsOf(
    isPassed ? { ...run, cutLines: [] } : run,
    first,
    timeUseOf(spec.declarations),
  );
  const doubt = overdueDoubtOf(run.logEnd, outcome);
  if (doubt === undefined) return readings;
  return [
    ...readings,
    { doubt, trace: { ...run, logEnd: { proven: run.logEnd?.possible, possible: undefined } } },
  ];
};

/**
 * If the records of a run contradict the reading on which its verdict rests, the run is validated
 * again as they suggest (secondReadings.ts). Another result is a doubt, and never replaces the verdict.
 */
export const confirmReadings = (spec: DeclaredSpec, session: MeteredSession): Confirmation => {
  const waiting: { readonly decided: RunFinding; readonly readings: readonly SecondReading[] }[] = [];
  const review: Confirmation["review"] = (decided) => {
    // A trace in memory has been rearranged on purpose, as a mutant is.
    const run = isTrace(decided.run) && session.isLogged !== true ? undefined : decided.logged;
    const first = run && firstResultOf(decided);
    const readings = (run && first ? readingsOf(run, first, decided.outcome, spec) : []).filter(
      ({ doubt }) => doubt.code !== "TRC071" || spec.declarations.isSkewUnknown !== true,
    );
    if (readings.length === 0) return decided;
    waiting.push({ decided, readings });
    return undefined;
  };
  const finish: Confirmation["finish"] = async () => {
    const traces = waiting.flatMap(({ readings }) => readings).flatMap(({ trace }) => trace ?? []);
    const trial = { search: validateSources, spec, session: toTrialSession(session, "second-reading") };
    const { results } = await searchAgain(traces, trial);
    const confirmed = waiting.map(({ decided, readings }) => {
      const doubts = readings.flatMap(({ doubt, trace }) => {
        const second = trace && results.get(trace)?.outcome.report;
        if (second?.verdict === decided.outcome.report.verdict) return [];
        // A run without its cut lines ends with a gap, which says nothing new.
        return second === undefined || second.cause === "gap"
          ? doubt
          : {
              ...doubt,
              message: `${doubt.message}; with that taken into account, the run ${describeTrial(second)}`,
            };
      });
      return { ...decided, outcome: doubts.reduce(addDoubt, decided.outcome) };
    });
    return { confirmed };
  };
  return { review, finish };
};
