import type { LogEnd, Trace } from "../../../traces/format/trace.ts";
import { unprovenTimeOf } from "../../../traces/logs/logEnd.ts";
import {
  secondReadingsOf,
  type FirstResult,
  type SecondReading,
} from "../../../traces/ordering/secondReadings.ts";
import type { Mismatch } from "../../../traces/ordering/readingWatch.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { timeUseOf } from "../input/timeStats.ts";
import type { Entry, Origin } from "../input/runReader.ts";
import { isTrace } from "../input/run.ts";
import { addDoubt } from "../result/doubtedRuns.ts";
import type { TraceOutcome } from "../result/traceOutcome.ts";
import { describeTrial, searchAgain, toTrialSession, type Search } from "./searchAgain.ts";
import { validateSources, type DecidedTrace } from "./validateSources.ts";

export const mismatchOf = ({ report: { divergence, matched } }: TraceOutcome): Mismatch | undefined =>
  divergence && { seq: matched + 1, isAtStep: divergence.unmet === undefined };

const firstResultOf = ({ outcome, order }: DecidedTrace): FirstResult | undefined =>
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
  spec: LoadedSpec,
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
 * Extends a search. If the records of a run contradict the reading on which its verdict rests, the run is validated
 * again as they suggest (secondReadings.ts). Another result is a doubt, and never replaces the verdict.
 */
export const withConfirmedReading =
  (search: Search): Search =>
  async (sources, spec, session, onDecided) => {
    const { isLogged } = session;
    // The verdicts of a trial are not reported.
    if (!(isLogged ?? session.reasons !== "conforms")) return search(sources, spec, session, onDecided);
    const logged = new Map<Origin["run"], Trace | undefined>();
    async function* entries(): AsyncGenerator<Entry> {
      for await (const entry of sources.entries) {
        if (entry[1].trace === undefined) logged.set(entry[1].run, entry[0].logged);
        yield entry;
      }
    }
    const waiting: { readonly decided: DecidedTrace; readonly readings: readonly SecondReading[] }[] = [];
    const problems = await search({ ...sources, entries: entries() }, spec, session, (decided) => {
      // A trace in memory has been rearranged on purpose, as a mutant is.
      const run =
        isTrace(decided.run) && isLogged !== true ? undefined : (decided.trace ?? logged.get(decided.run));
      logged.delete(decided.run);
      const first = run && firstResultOf(decided);
      const readings = (run && first ? readingsOf(run, first, decided.outcome, spec) : []).filter(
        ({ doubt }) => doubt.code !== "TRC071" || spec.declarations?.isSkewUnknown !== true,
      );
      if (readings.length === 0) onDecided(decided);
      else waiting.push({ decided, readings });
    });
    const traces = waiting.flatMap(({ readings }) => readings).flatMap(({ trace }) => trace ?? []);
    const trial = { search: validateSources, spec, session: toTrialSession(session, "second-reading") };
    const { results } = await searchAgain(traces, trial);
    for (const { decided, readings } of waiting) {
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
      onDecided({ ...decided, outcome: doubts.reduce(addDoubt, decided.outcome) });
    }
    return problems;
  };
