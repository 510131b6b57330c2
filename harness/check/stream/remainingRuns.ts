import path from "node:path";
import { distinctProblems, type Problem } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { runName } from "../read/run.ts";
import type { TraceSource } from "../assemble/traceSource.ts";
import { literalsOf } from "../decide/causeKey.ts";
import { addDoubt, type TraceOutcome } from "../decide/traceOutcome.ts";
import { mismatchOf, overdueDoubtOf } from "../schedule/confirm/confirmReading.ts";
import type { MeteredSession } from "../schedule/session.ts";
import { validateSource, type Problems } from "../schedule/validateSources.ts";
import { abridge, CauseExamples } from "./causeExamples.ts";
import { sourceAtRejection, sourceFromJournal } from "./longRuns.ts";
import type { MonitoredRuns } from "./monitoredRuns.ts";
import { ProgressMeter, RUNS } from "../read/progressMeter.ts";
import { confirmsRejection, groupByRejection, toSharedDecision } from "./sharedRejections.ts";
import type { StreamRun } from "./runTable.ts";
import type { Decision, StreamResults } from "./streamResults.ts";
import { isErrorInLog } from "./toleratedErrors.ts";
import type { SplitLogs, WholeRuns } from "./wholeRuns.ts";
import { scopeOf } from "../decide/warningScope.ts";

/** After this number of errors, further runs would probably repeat them. */
const MAX_ERRORS = 20;

export interface Stages {
  readonly context: SplitLogs;
  readonly monitored: MonitoredRuns;
  readonly whole: WholeRuns;
  readonly results: StreamResults;
}

/** Gives runs to the search, for a verdict with an explanation. */
export class RemainingRuns {
  readonly #stages: Stages;
  readonly #session: MeteredSession;
  #examples: CauseExamples | undefined;
  #calls = 0;

  constructor(stages: Stages, session: MeteredSession) {
    this.#stages = stages;
    this.#session = session;
  }

  /**
   * Passes on the outcome of each run, and adds errors and warnings to the results. Returns the runs that cannot be
   * searched, because they are too long or the journal has dropped their beginning.
   */
  async search(
    runs: readonly StreamRun[],
    spec: DeclaredSpec,
    onDecision: (decision: Decision) => void,
  ): Promise<readonly StreamRun[]> {
    const { whole } = this.#stages;
    const wholeRuns: StreamRun[] = [];
    const unavailable: StreamRun[] = [];
    for (const run of runs) {
      const isLong = run.records >= thresholds.longRunRecords || !whole.has(run);
      const isSequential = run.hold === undefined && !whole.isNeededFor(run);
      const decided = isLong && isSequential ? await this.#searchLongRun(run, spec) : undefined;
      const doubts = [
        ...((decided && run.parts[0]?.doubts(mismatchOf(decided.outcome))) ?? []),
        ...[(decided && overdueDoubtOf(whole.logEndOf(run), decided.outcome)) ?? []].flat(),
      ];
      if (decided !== undefined && (doubts.length === 0 || !whole.has(run)))
        onDecision({ run, ...decided, outcome: doubts.reduce(addDoubt, decided.outcome) });
      else (whole.has(run) ? wholeRuns : unavailable).push(run);
    }
    await this.#searchAndExplain(wholeRuns, spec, onDecision);
    return unavailable;
  }

  /** Among many runs, the first search finds only the reasons for each mismatch, and the second explains examples. */
  async #searchAndExplain(
    runs: readonly StreamRun[],
    spec: DeclaredSpec,
    onDecision: (decision: Decision) => void,
  ): Promise<void> {
    const causes = (this.#examples ??= new CauseExamples(literalsOf(spec.model)));
    if (
      causes.count + runs.length <= thresholds.searchedRejections ||
      (this.#session.reasons ?? "all") !== "all"
    )
      return this.#searchWhole(runs, spec, this.#nextSession(), (decision) => {
        causes.addExplained(decision);
        onDecision(decision);
      });
    await this.#searchBriefly(runs, spec, causes, onDecision);
    const { examples, others } = causes.takeExamples();
    const waiting = new Map(examples.map((decision) => [decision.run, decision]));
    await this.#searchWhole([...waiting.keys()], spec, this.#nextSession(), (decision) => {
      const { causeKey, report } = waiting.get(decision.run)?.outcome ?? decision.outcome;
      // The second search may have been interrupted, or have run out of time.
      if (decision.outcome.report.verdict !== report.verdict) return;
      waiting.delete(decision.run);
      onDecision({ ...decision, outcome: { ...decision.outcome, causeKey } });
    });
    for (const decision of [...others, ...[...waiting.values()].map(abridge)]) onDecision(decision);
  }

  /** Of the runs that share a rejection, searches only one, unless that search does not confirm the rejection. */
  async #searchBriefly(
    runs: readonly StreamRun[],
    spec: DeclaredSpec,
    causes: CauseExamples,
    onDecision: (decision: Decision) => void,
  ): Promise<void> {
    const stages = this.#stages;
    const inputName = runName(stages.context.input());
    const groups = groupByRejection(runs, stages, spec);
    const postponed = new Set([...groups.values()].flat());
    const add = (decision: Decision): void => causes.add(decision).forEach(onDecision);
    const search = (selected: readonly StreamRun[], onResult: typeof add): Promise<void> => {
      const session = { ...this.#nextSession(), reasons: "eventOnly", includeLikelyCauses: false } as const;
      return this.#searchWhole(selected, spec, session, onResult);
    };
    await search(
      runs.filter((run) => !postponed.has(run)),
      (decision) => {
        add(decision);
        const others = groups.get(decision.run);
        if (others === undefined || !confirmsRejection(decision)) return;
        const outcome = { ...decision.outcome, causeKey: causes.keyOf(decision.outcome) };
        for (const run of others) {
          postponed.delete(run);
          add(toSharedDecision(run, outcome, stages, inputName));
        }
      },
    );
    if (stages.results.errors.length < MAX_ERRORS)
      await search(
        runs.filter((run) => postponed.has(run)),
        add,
      );
  }

  #nextSession(): MeteredSession {
    const { vocabulary } = this.#stages.monitored.monitor;
    this.#calls += 1;
    return { ...this.#session, vocabulary, runDir: path.join(this.#session.runDir, `runs-${this.#calls}`) };
  }

  async #searchWhole(
    runs: readonly StreamRun[],
    spec: DeclaredSpec,
    session: MeteredSession,
    onDecision: (decision: Decision) => unknown,
  ): Promise<void> {
    const { whole, results } = this.#stages;
    const progress = new ProgressMeter(session, RUNS, runs.length);
    let count = 0;
    for await (const { runs: group, refused, outcomes, result } of whole.validate(runs, spec, session)) {
      progress.update((count += group.length), "searching");
      this.#addProblems(result, refused);
      for (const [run, trace] of outcomes)
        onDecision({ run, ...trace, reordered: result.reordered.get(trace.file) });
      if (results.errors.length >= MAX_ERRORS) return;
    }
  }

  async #searchLongRun(run: StreamRun, spec: DeclaredSpec): Promise<Omit<Decision, "run"> | undefined> {
    const { context, monitored, whole } = this.#stages;
    const [part] = run.parts;
    const header = part && monitored.headerOf(part);
    if (part === undefined || !header || context.lossReason(run) !== undefined) return undefined;
    if (part.log.hasPendingOperation(part.split)) return undefined;
    const file = context.isSingleRun() ? part.log.file : whole.nameOf(run);
    const suffix = await sourceAtRejection({ file, part, header }, monitored.monitor);
    const rejection = suffix && (await this.#search(suffix, spec));
    // The suffix ends after a few steps, so its search only counts if it confirms the rejection.
    if (rejection?.report.verdict === "diverges" && run.monitored !== undefined) {
      const { actions, coverage, silentSteps } = monitored.monitor.totalsOf([run.monitored]);
      const report = { ...rejection.report, matched: rejection.report.matched + run.monitored.matched };
      const facts = { ...rejection.facts, records: part.log.countsOf(part.split) };
      return { file, outcome: { ...rejection, report, facts, actions, coverage, silentSteps } };
    }
    const source = sourceFromJournal({ file, part, header }, context.table, spec);
    const outcome = source && (await this.#search({ ...source, endTime: whole.logEndOf(run)?.proven }, spec));
    return outcome && { file, outcome };
  }

  async #search(source: TraceSource, spec: DeclaredSpec): Promise<TraceOutcome | undefined> {
    const result = await validateSource(source, spec, this.#nextSession());
    this.#addProblems(result);
    return result.outcome;
  }

  #addProblems({ errors, warnings }: Problems, refused: readonly StreamRun[] = []): void {
    const { context, results } = this.#stages;
    const added = (known: readonly Problem[], problems: readonly Problem[]): Problem[] => [
      ...distinctProblems([...known, ...problems]),
    ];
    if (
      context.tolerated !== undefined &&
      refused.length > 0 &&
      errors.length > 0 &&
      errors.every(isErrorInLog)
    ) {
      context.tolerated.add(errors);
      for (const run of refused) run.hasError = run.isClosed = true;
    } else results.errors = added(results.errors, errors);
    if (results.warnings.length < MAX_ERRORS) results.warnings = added(results.warnings, warnings);
    // Further warnings are not listed, but one doubt of each kind must stay. It then concerns all runs of the logs.
    else
      for (const doubt of warnings.filter((warning) => scopeOf(warning) !== undefined))
        if (!results.warnings.some(({ code, files }) => code === doubt.code && files !== undefined))
          results.warnings = [...results.warnings, { ...doubt, files: [runName(context.input())] }];
  }
}
