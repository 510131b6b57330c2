import type { Trace } from "../../../traces/format/trace.ts";
import {
  secondReadingsOf,
  type FirstResult,
  type SecondReading,
} from "../../../traces/ordering/secondReadings.ts";
import type { Mismatch } from "../../../traces/ordering/readingWatch.ts";
import { NO_DECLARATIONS } from "../../spec/actions/actionContext.ts";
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

/** Takes a second off each deadline. Returns undefined if one is shorter than that. */
const withShorterDeadlines = (spec: LoadedSpec): LoadedSpec | undefined => {
  const { declarations = NO_DECLARATIONS } = spec;
  const entries = Object.entries(declarations.deadlines ?? {}).map(
    ([name, deadline]) => [name, deadline.ms === undefined ? deadline : { ms: deadline.ms - 1000 }] as const,
  );
  return entries.some(([, { ms = 0 }]) => ms < 0)
    ? undefined
    : { ...spec, declarations: { ...declarations, deadlines: Object.fromEntries(entries) } };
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
      const readings = run && first ? secondReadingsOf(run, first, timeUseOf(spec.declarations)) : [];
      if (readings.length === 0) onDecided(decided);
      else waiting.push({ decided, readings });
    });
    const searchReadings = async (variant: LoadedSpec, directory: string, shortensDeadlines?: true) => {
      const traces = waiting
        .flatMap(({ readings }) => readings)
        .flatMap((reading) => (reading.shortensDeadlines === shortensDeadlines && reading.trace) || []);
      const trial = { search: validateSources, spec: variant, session: toTrialSession(session, directory) };
      return (await searchAgain(traces, trial)).results;
    };
    const results = await searchReadings(spec, "second-reading");
    const shortened = withShorterDeadlines(spec);
    const timely = shortened && (await searchReadings(shortened, "shorter-deadlines", true));
    for (const { decided, readings } of waiting) {
      const doubts = readings.flatMap(({ doubt, trace, shortensDeadlines }) => {
        const second = trace && (shortensDeadlines ? timely : results)?.get(trace)?.outcome.report;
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
