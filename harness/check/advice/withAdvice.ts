import path from "node:path";
import type { Trace } from "../../../traces/format/trace.ts";
import { isTotalOrder } from "../../../traces/ordering/runOrder.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { ConfigAdvice, TraceReport } from "../checkReport.ts";
import { toTraceSource } from "../assemble/traceSource.ts";
import { listCauses } from "../decide/causes.ts";
import { STOP_CAUSES } from "../decide/inconclusiveReasons.ts";
import { hasOnlyPropertyViolations } from "../decide/propertyViolations.ts";
import type { ValidatedTrace } from "../decide/traceOutcome.ts";
import type { ValidationResult } from "../decide/validationResult.ts";
import { validateTraces, type RunSession } from "../validateTraces.ts";
import { applyChange, findStart, findUnloggedActions, toConfigKeys } from "./configChanges.ts";
import { findAdvice, hasMismatch, type TryChange } from "./findAdvice.ts";
import type { RunStore } from "../runStore.ts";
import { thresholds } from "../../../traces/thresholds.ts";

// Advice is added to finished results, and changes no verdict. Whereas a correction (explain/corrections) edits a few
// events near the divergence, advice changes the generated module, so each trial validates the whole run again.

/** The cached advice for a run. Null stands for trials that found none. */
export interface AdviceEntry {
  readonly previous: ConfigAdvice | null | undefined;
  readonly save: (advice: ConfigAdvice | null) => void;
}

export interface AdviceSession extends RunSession {
  readonly runs: Pick<RunStore, "traceOf" | "findSkippedSteps">;
  /** Returns the cache entry for a run and the actions to try, if the run can be cached. */
  readonly findEntry?: (
    trace: ValidatedTrace,
    unlogged: readonly string[],
  ) => Promise<AdviceEntry | undefined>;
}

/** The maximum number of runs that get advice: the examples of the most frequent causes. */
const MAX_RUNS = 3;

/**
 * A trial may take as long as the check itself, within these limits. Finding a witness is usually quick, whereas
 * refuting a real bug with many silent actions is not, so no trial follows one that has run out of time.
 */
const [MIN_TRIAL_MS, MAX_TRIAL_MS] = [3000, 10_000];

/** All trials together may take this many times as long as one. */
const BUDGET_FACTOR = 3;

/** Building a longer run would take most of the time that the trials have. */
const MAX_EVENTS = 250_000;

/** A longer run is only tried for this many events after the mismatch. */
const MAX_FURTHER_EVENTS = 2000;

/** Adds to some diverging runs a change of the config file with which they match. */
export const withAdvice = async (
  result: ValidationResult,
  spec: DeclaredSpec,
  session: AdviceSession,
): Promise<ValidationResult> => {
  const { traces, totals = [], report } = result;
  const started = performance.now();
  const trialMs = Math.min(MAX_TRIAL_MS, Math.max(MIN_TRIAL_MS, report.durationMs));
  const logged = [...traces, ...totals].flatMap(({ outcome: { facts, actions } }) => [
    ...Object.keys(facts.actions),
    ...Object.keys(actions).filter((name) => actions[name]?.matched !== 0),
  ]);
  const advised = new Map<ValidatedTrace, ValidatedTrace>();
  const tlcRuns = await withEvaluatorPool(session, async (pooled) => {
    const adviser = new Adviser(spec, [...new Set(logged)], trialMs, pooled);
    for (const trace of selectRuns(result)) {
      const { outcome } = trace;
      const advice = await adviser.adviceFor(trace);
      if (advice)
        advised.set(trace, { ...trace, outcome: { ...outcome, report: { ...outcome.report, advice } } });
    }
    return adviser.tlcRuns;
  });
  return {
    ...result,
    traces: traces.map((trace) => advised.get(trace) ?? trace),
    report: {
      ...report,
      durationMs: report.durationMs + Math.round(performance.now() - started),
      tlc: { ...report.tlc, runs: report.tlc.runs + tlcRuns },
    },
  };
};

/** Selects runs that reports explain. A negative trace is meant to diverge, and matching events need no advice. */
const selectRuns = ({ traces, spec }: ValidationResult): readonly ValidatedTrace[] => {
  const failures = traces.filter(
    ({ outcome }) =>
      !outcome.expected &&
      hasMismatch(outcome.report) &&
      !hasOnlyPropertyViolations(outcome.report) &&
      !hasTooManyStates(outcome.report),
  );
  const byName = new Map(failures.map((trace) => [trace.file, trace]));
  return listCauses(traces, spec.literals)
    .flatMap(({ example }) => byName.get(example) ?? [])
    .slice(0, MAX_RUNS);
};

/** Whether the search has stalled on its states and has not listed them. More silent actions would only add states. */
const hasTooManyStates = ({ search }: Pick<TraceReport, "search">): boolean =>
  search !== undefined &&
  search.reductions.includes("projection") &&
  search.moves > thresholds.lookaheadMoves;

/** Returns the first events of a longer run, unless they may have happened in several orders. */
const takePrefix = ({ file, header, events, order }: Trace, length: number): Trace | undefined =>
  events.length > length && (order === undefined || isTotalOrder(order))
    ? { file, header, events: events.slice(0, length) }
    : undefined;

const withOpenEnd = (spec: DeclaredSpec): DeclaredSpec => ({
  ...spec,
  declarations: { ...spec.declarations, complete: false },
});

class Adviser {
  tlcRuns = 0;
  readonly #spec: DeclaredSpec;
  readonly #loggedActions: readonly string[];
  readonly #trialMs: number;
  readonly #deadline: number;
  readonly #session: AdviceSession;
  #trialCount = 0;
  /** Set once a limit has been reached. No more trials are made. */
  #isStopped = false;

  constructor(spec: DeclaredSpec, loggedActions: readonly string[], trialMs: number, session: AdviceSession) {
    this.#spec = spec;
    this.#loggedActions = loggedActions;
    this.#trialMs = trialMs;
    this.#deadline = performance.now() + BUDGET_FACTOR * trialMs;
    this.#session = session;
  }

  async adviceFor(trace: ValidatedTrace): Promise<ConfigAdvice | null> {
    const unlogged = findUnloggedActions(this.#loggedActions, this.#spec);
    if (unlogged.length === 0 && trace.outcome.report.matched > 0) return null;
    const entry = await this.#session.findEntry?.(trace, unlogged);
    if (entry?.previous !== undefined) return entry.previous;
    if (this.#remainingMs() === 0) return null;
    const advice = await this.#search(trace);
    // A timeout is cached too, or each check with a cached verdict would wait for it again.
    if (this.#session.signal?.aborted !== true) entry?.save(advice);
    return advice;
  }

  async #search(validated: ValidatedTrace): Promise<ConfigAdvice | null> {
    const {
      file,
      outcome: { report, facts },
    } = validated;
    const spec = this.#spec;
    const trace = await this.#session.runs.traceOf(file, MAX_EVENTS);
    const source = trace && toTraceSource(trace, spec);
    if (trace === null || source?.ok !== true) return null;
    const { content, actions } = source.value.stats;
    // A trace file may have changed. Most runs of a large log have no statistics.
    if (facts.events > 0 ? facts.content !== content : report.events !== source.value.events) return null;
    const prefix = takePrefix(trace, report.matched + MAX_FURTHER_EVENTS);
    const candidates = {
      unlogged: findUnloggedActions([...this.#loggedActions, ...Object.keys(actions)], spec),
      startFrom: report.matched === 0 ? findStart(trace, spec) : undefined,
    };
    const trial = await findAdvice(
      report,
      candidates,
      this.#createTrial(prefix ?? trace, prefix ? withOpenEnd(spec) : spec),
    );
    if (trial === undefined) return null;
    const { change } = trial;
    const { verdict, matched, events } = trial.report;
    const { startFrom } = change;
    const config = toConfigKeys(change, spec);
    const added = config.silent?.slice(-change.silent.length);
    const skipped = added === undefined ? [] : this.#session.runs.findSkippedSteps(validated, added);
    return {
      config,
      ...(startFrom && { startFrom }),
      verdict,
      matched,
      events,
      ...(prefix && { isPrefix: true }),
      ...(skipped.length > 0 && { skipped }),
    };
  }

  #createTrial(original: Trace, spec: DeclaredSpec): TryChange {
    return async (change) => {
      const limitMs = Math.min(this.#trialMs, this.#remainingMs());
      const changed = limitMs === 0 ? undefined : applyChange(change, original, spec);
      if (changed === undefined) return undefined;
      const { runDir, progress, signal, timeoutSeconds = Infinity } = this.#session;
      if (this.#trialCount === 0) progress("trying whether silent or start in the config file would help");
      // `timeoutSeconds` applies to each segment of a long run separately.
      const limit = AbortSignal.timeout(limitMs);
      const { traces, report } = await validateTraces([changed.trace], changed.spec, {
        ...this.#session,
        reasons: "conforms",
        progress: () => undefined,
        progressBar: undefined,
        runDir: path.join(runDir, `advice-${(this.#trialCount += 1)}`),
        timeoutSeconds: Math.min(timeoutSeconds, limitMs / 1000),
        signal: AbortSignal.any([limit, ...(signal ? [signal] : [])]),
      });
      this.tlcRuns += report.tlc.runs;
      const outcome = traces[0]?.outcome;
      this.#isStopped ||= limit.aborted || STOP_CAUSES.has(outcome?.report.cause);
      return outcome && { change, report: outcome.report, actions: outcome.actions };
    };
  }

  #remainingMs(): number {
    const remainingMs = Math.floor(this.#deadline - performance.now());
    this.#isStopped ||= remainingMs <= 0 || this.#session.signal?.aborted === true;
    return this.#isStopped ? 0 : remainingMs;
  }
}
