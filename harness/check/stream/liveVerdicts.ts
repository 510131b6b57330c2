import path from "node:path";
import type { Trace } from "../../../traces/format/trace.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { pluralize } from "../../common/text.ts";
import { mapKeepingDigits } from "../convert/values/mapValues.ts";
import { shortestDeadline, triggerTime } from "../monitor/deadlines.ts";
import type { TraceOutcome } from "../decide/traceOutcome.ts";
import { awaitsDeadline } from "../schedule/confirm/confirmReading.ts";
import type { MeteredSession } from "../schedule/session.ts";
import type { RemainingRuns, Stages } from "./remainingRuns.ts";
import type { Position } from "./journal.ts";
import type { Delivery } from "../read/logSource.ts";
import type { RunPart, StreamRun } from "./runTable.ts";
import type { Decision } from "./streamResults.ts";
import { locationKey, type GroupResult } from "./wholeRuns.ts";
import { RunWindow, type Attempt, type Location } from "./window.ts";
import { RecordSummary } from "./windowOrder.ts";

/**
 * The milliseconds after which an unmatched event counts as a divergence. Until then, an event that it depends on may
 * still appear, in another log or as a late line.
 */
export const GRACE_PERIOD_MS = 5000;

/** The least time between two reports of progress while the logs are ahead of the check. */
const PROGRESS_INTERVAL_MS = 2000;

/** The least time between two searches of the runs whose deadline may have passed without an event of their own. */
const DEADLINE_INTERVAL_MS = 1000;

interface WindowState {
  readonly window: RunWindow;
  /** The position in the journal up to which the window has the run's records. */
  position: Position;
  readonly summaries: Map<RunPart, RecordSummary>;
  /** Why the window cannot take the new events. */
  obstacle?: string | undefined;
}

interface Blockage {
  readonly since: number;
  /** The unmatched events that were already unmatched then. */
  readonly locations: ReadonlySet<string>;
}

export interface LiveOptions {
  /** Whether the other runs are still validated after one has diverged. */
  readonly keepGoing: boolean;
}

/** Keeps a provisional verdict for each run of growing logs, and makes a failure final once it has persisted. */
export class LiveVerdicts {
  readonly #stages: Stages;
  readonly #remaining: RemainingRuns;
  readonly #spec: DeclaredSpec;
  readonly #session: MeteredSession & LiveOptions;
  /** The runs outside the monitor that have changed since their last search. */
  readonly #changed = new Set<StreamRun>();
  readonly #windows = new Map<StreamRun, WindowState>();
  readonly #blocked = new Map<StreamRun, Blockage>();
  /** The runs that may have a pending obligation, with a time before which it is not overdue. */
  readonly #deadlines = new Map<StreamRun, number>();
  #clockMs = 0;
  #deadlinesCheckedMs = -Infinity;
  #isStopping = false;
  #hasFailed = false;
  #matched = 0;
  #reported = { matched: 0, time: -Infinity };

  /** In `spec`, no log is complete. */
  constructor(
    stages: Stages,
    remaining: RemainingRuns,
    spec: DeclaredSpec,
    session: MeteredSession & LiveOptions,
  ) {
    this.#stages = stages;
    this.#remaining = remaining;
    this.#spec = spec;
    this.#session = session;
  }

  onChange(run: StreamRun): void {
    if (run.hold !== undefined || run.monitored?.stop === "unsure") this.#changed.add(run);
  }

  /** Validates what has been read. Returns whether to go on reading. */
  async update({ isCaughtUp, waitedMs, isStopping = false }: Delivery): Promise<boolean> {
    const { context, monitored, results } = this.#stages;
    this.#clockMs += waitedMs;
    await monitored.advance((run) => this.#onMonitored(run));
    // While the logs are ahead, searching a short run after each of its events would take quadratic time.
    const isDue = (run: StreamRun): boolean =>
      isCaughtUp ||
      isStopping ||
      this.#isExpired(run) ||
      this.#windows.has(run) ||
      run.records >= 2 * run.matched;
    await this.#search([...this.#changed].filter(isDue));
    if (isStopping || (isCaughtUp && this.#clockMs - this.#deadlinesCheckedMs >= DEADLINE_INTERVAL_MS))
      await this.#searchOverdue();
    this.#reportProgress(isCaughtUp);
    await this.#settle([...this.#blocked.keys()].filter((run) => this.#isExpired(run)));
    // Nothing can follow in logs whose only run is over.
    const [first, second] = context.table.runs;
    const isOver = first !== undefined && first.name === undefined && !second && hasEnded(first);
    if (isStopping || isOver || (this.#hasFailed && !this.#session.keepGoing)) await this.#stop();
    return results.errors.length === 0 && !(this.#isStopping && this.#blocked.size === 0);
  }

  /** Gives a final verdict to those runs for which the window has one, and returns the others. */
  async finishWindows(runs: readonly StreamRun[], isComplete: boolean): Promise<readonly StreamRun[]> {
    await this.#search([...this.#changed].filter((run) => this.#windows.has(run)));
    const isWitnessed = (run: StreamRun): boolean => {
      const state = this.#windows.get(run);
      const hasDoubt = (state?.obstacle ?? state?.window.findDoubt()) !== undefined;
      return state !== undefined && !hasDoubt && !isComplete && !this.#blocked.has(run);
    };
    return runs.filter((run) => !(isWitnessed(run) && this.#addWindowOutcome(run)));
  }

  /** Gives a verdict to a run that can no longer be validated as a whole. */
  async finishWithoutJournal(run: StreamRun, isComplete = false): Promise<void> {
    const { context, results } = this.#stages;
    const state = this.#windows.get(run);
    const isBlocked = this.#blocked.has(run);
    const continuation = state && isBlocked && !state.obstacle ? this.#continuationOf(run, state) : undefined;
    if (typeof continuation === "object" && context.lossReason(run) === undefined) {
      const isDecided = await state?.window.reject(continuation.traces, this.#session);
      if (isDecided === true && this.#addWindowOutcome(run)) return;
    }
    const isUnchanged = run.hold !== undefined && !state && !isBlocked && !this.#changed.has(run);
    const doubt = state?.obstacle ?? state?.window.findDoubt();
    const finding = doubt ?? (isBlocked ? "some events do not match" : "the run needs a search");
    if (isUnchanged && !isComplete && run.matched > 0 && !this.#deadlines.has(run)) results.addWitnessed(run);
    else results.addUndecided(run, `${finding}, and live checking no longer has all its events`);
  }

  #onMonitored(run: StreamRun): void {
    const { monitored, steps: [rejected] = [], parts } = run;
    this.#setMatched(run, monitored?.matched ?? 0);
    this.#setDeadline(run, this.#stages.monitored.firstDeadlineOf(run));
    if (monitored?.stop === "unsure") this.#changed.add(run);
    if (monitored?.stop !== "rejected") return;
    const log = parts[0]?.log;
    this.#block(run, log && rejected ? [log.lines.locate({ file: log.file, line: rejected.line })] : []);
  }

  async #search(runs: readonly StreamRun[]): Promise<void> {
    const { whole } = this.#stages;
    const session = this.#provisionalSession();
    const wholeRuns: StreamRun[] = [];
    for (const run of runs) {
      this.#changed.delete(run);
      const attempt = run.isClosed ? undefined : await this.#advanceWindow(run, session);
      if (attempt?.status === "matches") this.#blocked.delete(run);
      else if (attempt?.status === "blocked") this.#block(run, attempt.locations);
      else if (run.isClosed) continue;
      else if (!whole.has(run)) this.#block(run, []);
      else {
        this.#windows.delete(run);
        wholeRuns.push(run);
      }
    }
    await this.#searchWhole(wholeRuns);
  }

  async #searchWhole(runs: readonly StreamRun[]): Promise<void> {
    for await (const group of this.#stages.whole.validate(runs, this.#spec, this.#provisionalSession()))
      for (const run of group.runs) this.#onSearched(run, group);
  }

  #provisionalSession(): MeteredSession {
    return { ...this.#session, runDir: path.join(this.#session.runDir, "provisional"), reasons: "conforms" };
  }

  /** Neither the monitor nor a window knows how long the logs go on, so only a whole search finds these misses. */
  async #searchOverdue(): Promise<void> {
    const { whole } = this.#stages;
    this.#deadlinesCheckedMs = this.#clockMs;
    const isOverdue = ([run, deadline]: readonly [StreamRun, number]): boolean =>
      !run.isClosed && !this.#blocked.has(run) && whole.has(run) && deadline < this.#provenTime(run);
    await this.#searchWhole([...this.#deadlines].filter(isOverdue).map(([run]) => run));
  }

  #provenTime(run: StreamRun): number {
    return this.#stages.whole.logEndOf(run)?.proven?.at ?? -Infinity;
  }

  #setDeadline(run: StreamRun, time: number): void {
    if (time === Infinity) this.#deadlines.delete(run);
    else this.#deadlines.set(run, time);
  }

  #onSearched(run: StreamRun, { refused, outcomes, result }: GroupResult): void {
    const { file = "", outcome } = outcomes.get(run) ?? {};
    if (result.errors.length > 0 && refused.includes(run)) {
      this.#block(run, result.errors);
      return;
    }
    this.#setMatched(run, outcome?.report.matched ?? 0);
    this.#setDeadline(run, outcome && awaitsDeadline(outcome.report) ? this.#provenTime(run) : Infinity);
    if (outcome?.doubts ?? run.doubts) run.doubts = outcome?.doubts;
    const { stepless, unanswered, operations } = outcome?.report ?? {};
    if (stepless ?? unanswered ?? run.limits) run.limits = { stepless, unanswered, operations };
    if (outcome === undefined || mayStillConform(outcome)) this.#blocked.delete(run);
    else this.#block(run, result.reordered.get(file)?.events.slice(outcome.report.matched) ?? []);
  }

  async #advanceWindow(run: StreamRun, session: MeteredSession): Promise<Attempt | undefined> {
    const { context, whole } = this.#stages;
    const mayStart = run.records > thresholds.windowEvents && whole.has(run) && context.records === undefined;
    if (mayStart && !this.#windows.has(run))
      this.#windows.set(run, {
        window: new RunWindow(this.#spec, context.checkRun),
        position: 0,
        summaries: new Map(),
      });
    const state = this.#windows.get(run);
    if (state === undefined) return undefined;
    const continuation = this.#continuationOf(run, state);
    const attempt: Attempt =
      typeof continuation === "string"
        ? { status: "unordered", reason: continuation }
        : await state.window.advance(continuation.traces, session);
    state.obstacle = attempt.status === "unordered" ? attempt.reason : undefined;
    if (attempt.status !== "matches" || typeof continuation === "string") return attempt;
    continuation.commit();
    const times = continuation.traces.flatMap(({ events }) =>
      events.slice(-1).flatMap((last) => triggerTime(last) ?? []),
    );
    if (times.length > 0) this.#setDeadline(run, Math.max(...times) + shortestDeadline(this.#spec));
    state.position = context.table.journal.end;
    this.#setMatched(run, state.window.events);
    return attempt;
  }

  /** Returns the events that the window does not have yet, or why they cannot be built on their own. */
  #continuationOf(run: StreamRun, { position, summaries }: WindowState) {
    const traces: Trace[] = [];
    const commits: (() => void)[] = [];
    for (const part of run.parts) {
      const records = this.#stages.context.table.recordsOf(part, position);
      if (records === undefined) return "too many lines have not been matched";
      const summary = summaries.get(part) ?? new RecordSummary();
      summaries.set(part, summary);
      const continuation = part.log.buildContinuation(part.split, records, summary);
      if (typeof continuation === "string") return continuation;
      commits.push(continuation.commit);
      for (const trace of continuation.traces) {
        const mapped = mapKeepingDigits(trace, this.#spec, "a window");
        if (!mapped.ok) return "some values must be mapped together with all earlier ones";
        if (mapped.value.events.length > 0 || mapped.value.gap) traces.push(mapped.value);
      }
    }
    return { traces, commit: () => commits.forEach((commit) => commit()) };
  }

  #addWindowOutcome(run: StreamRun): boolean {
    const finished = this.#windows.get(run)?.window.finish();
    // A second reading of the whole run may settle a doubt.
    if (finished === undefined || (finished.outcome.doubts && this.#stages.whole.has(run))) return false;
    // A window does not know how long the logs go on.
    const { report } = finished.outcome;
    if (report.verdict === "conforms" && awaitsDeadline(report) && this.#stages.whole.logEndOf(run))
      return false;
    this.#stages.results.addFromWindow(run, finished.outcome, finished.warnings);
    return true;
  }

  /** The grace period starts again once all events that were unmatched at its start have been matched. */
  #block(run: StreamRun, locations: readonly Location[]): void {
    const keys = new Set(locations.map(locationKey));
    const earlier = this.#blocked.get(run);
    const remaining = new Set([...keys].filter((key) => earlier?.locations.has(key)));
    if (earlier !== undefined && (remaining.size > 0 || keys.size === 0 || earlier.locations.size === 0))
      this.#blocked.set(run, { since: earlier.since, locations: remaining.size > 0 ? remaining : keys });
    else if (!this.#isStopping) this.#blocked.set(run, { since: this.#clockMs, locations: keys });
    else {
      // These events were read after the user had stopped the check.
      this.#stages.whole.omitted.set(run, keys);
      this.#blocked.delete(run);
    }
  }

  #isExpired(run: StreamRun): boolean {
    return this.#clockMs - (this.#blocked.get(run)?.since ?? Infinity) >= GRACE_PERIOD_MS;
  }

  async #settle(runs: readonly StreamRun[]): Promise<void> {
    if (runs.length === 0) return;
    const { results } = this.#stages;
    const onDecision = (decision: Decision): void => {
      // Only the window was unable to match the events, so it starts again.
      this.#windows.delete(decision.run);
      this.#setMatched(decision.run, decision.outcome.report.matched);
      if (!mayStillConform(decision.outcome)) results.add(decision);
    };
    for (const run of await this.#remaining.search(runs, this.#spec, onDecision))
      await this.finishWithoutJournal(run);
    for (const run of runs) {
      const report = results.reportOf(run);
      this.#blocked.delete(run);
      if (report !== undefined || run.hasError) this.#windows.delete(run);
      if (report === undefined) continue;
      run.isClosed = true;
      this.#hasFailed ||= report.verdict === "diverges";
      if (this.#session.keepGoing || report.verdict !== "diverges") this.#announce(run, report);
    }
  }

  #announce(run: StreamRun, { verdict, divergence, reason = "" }: TraceOutcome["report"]): void {
    const name = this.#stages.whole.nameOf(run);
    const detail = divergence && `${divergence.file ?? name}:${divergence.line}: ${divergence.summary}`;
    this.#session.progress(
      `${name} ${verdict === "diverges" ? verdict : "is inconclusive"}: ${detail ?? reason}`,
    );
  }

  /** From now on, later lines count only for the runs that they may unblock. */
  async #stop(): Promise<void> {
    const { table, logs } = this.#stages.context;
    for (const { endWatch } of logs.values()) endWatch?.stop();
    if (!this.#isStopping) await this.#search([...this.#changed]);
    this.#isStopping = true;
    table.isClosed = true;
    for (const run of table.runs) run.isClosed ||= !this.#blocked.has(run);
  }

  #setMatched(run: StreamRun, matched: number): void {
    this.#matched += matched - run.matched;
    run.matched = matched;
  }

  #reportProgress(isCaughtUp: boolean): void {
    const matched = this.#matched;
    const time = performance.now();
    const isDue = isCaughtUp || time - this.#reported.time >= PROGRESS_INTERVAL_MS;
    if (!isDue || matched === this.#reported.matched) return;
    this.#reported = { matched, time };
    // Scripts wait for the words "events fit" before they stop a live check, so keep them.
    this.#session.progress(
      `${pluralize(matched, "event")} ${matched === 1 ? "fits" : "fit"} the spec so far`,
    );
  }
}

/** Returns whether all events match, and later ones can still be validated. */
const mayStillConform = ({ report: { verdict, cause, matched, events } }: TraceOutcome): boolean =>
  verdict === "conforms" || (verdict === "inconclusive" && cause !== "gap" && matched === events);

/** Returns whether the run has its final verdict, or a gap after which nothing is validated. */
const hasEnded = ({ isClosed, hold, parts }: StreamRun): boolean =>
  isClosed || (hold === undefined && parts[0]?.split.gap !== undefined);
