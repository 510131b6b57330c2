import { groupRotatedFiles } from "../../../traces/files/rotatedLogs.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import type { ListedTrace } from "../../../traces/table/eventTable.ts";
import { groupBy } from "../../../traces/groupBy.ts";
import { sumRecordCounts } from "../../../traces/logs/recordCounts.ts";
import { distinctProblems, success, type Problem } from "../../../traces/problem.ts";
import { itemAt } from "../../evaluator/values.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { HoldReason, StreamingReport } from "../checkReport.ts";
import { describeHeldRuns, sumStreaming } from "../assemble/heldRuns.ts";
import { nameInInput, runName } from "../read/run.ts";
import { planSilentSteps } from "../matcher/silentSteps.ts";
import type { MonitorTotals } from "../monitor/monitor.ts";
import { addDoubt, type TraceOutcome, type ValidatedTrace } from "../decide/traceOutcome.ts";
import { classifyFinding, NO_SEARCH } from "../decide/traceVerdict.ts";
import { reasonFromGaps } from "../decide/inconclusiveReasons.ts";
import { NO_STATS, NO_SUMS, OutcomeFolder, reachedNames } from "../decide/outcomeFolder.ts";
import { takesStep, UNNAMED } from "../decide/takenSteps.ts";
import type { InconclusiveReason } from "../search/segmentResult.ts";
import type { MeteredSession } from "../schedule/session.ts";
import { searchRuns, type Findings } from "../schedule/searchRuns.ts";
import { statsOfConforming } from "./conformingStats.ts";
import type { MonitoredRuns } from "./monitoredRuns.ts";
import type { StreamRun } from "./runTable.ts";
import type { SplitLogs, WholeRuns } from "./wholeRuns.ts";

type Report = TraceOutcome["report"];

export interface Decision {
  readonly run: StreamRun;
  readonly file: string;
  readonly outcome: TraceOutcome;
  /** The run in the order that the search found, if that is not the order of its lines. */
  readonly reordered?: ListedTrace | undefined;
}

/** The number of events that are kept for reports in the order that the search found, besides those of explained runs. */
const MAX_KEPT_EVENTS = 20_000;

/** No log has more runs than this. */
const RUNS_PER_LOG = 2 ** 32;

interface Sources {
  readonly context: SplitLogs;
  readonly monitored: MonitoredRuns;
  readonly whole: WholeRuns;
}

/** All runs that the monitor has accepted to their end share this. */
const WITNESSED = classifyFinding({ hasWitness: true, reasons: [], search: NO_SEARCH });

const UNTRIED_IDS: Problem = {
  code: "CFG130",
  message: "live checking no longer has the events to validate this run with idle members too",
  repair: "List all members in the cfg, and remove the set from constants in the config file.",
};

/** Collects the final verdicts of the runs of some logs. Of a conforming run, it keeps only a few counters. */
export class StreamResults {
  errors: readonly Problem[] = [];
  warnings: readonly Problem[] = [];
  /** Whether the logs were so small that all runs went to the search. */
  isSmall = false;
  readonly #sources: Sources;
  readonly #spec: DeclaredSpec;
  readonly #folder: OutcomeFolder;
  readonly #outcomes = new Map<StreamRun, TraceOutcome>();
  readonly #reordered = new Map<string, ListedTrace>();
  #reorderedEvents = 0;
  #emptyHistories: readonly ValidatedTrace[] = [];
  /** The single run of a file that is not merged is named after the file, unless it had to be ordered. */
  #singleName: string | undefined;

  constructor(sources: Sources, spec: DeclaredSpec) {
    this.#sources = sources;
    this.#spec = spec;
    this.#folder = new OutcomeFolder(spec);
  }

  reportOf(run: StreamRun): Report | undefined {
    return this.#outcomes.get(run)?.report;
  }

  add({ run, file, outcome, reordered }: Decision): void {
    this.#store(run, outcome, file);
    this.#singleName = file;
    if (reordered === undefined) return;
    const isExplained = (outcome.report.divergence ?? outcome.report.mismatch) !== undefined;
    if (!isExplained && this.#reorderedEvents >= MAX_KEPT_EVENTS) return;
    this.#reordered.set(file, reordered);
    this.#reorderedEvents += reordered.events.length;
  }

  /** Adds runs that the monitor has accepted, up to their end or up to a gap. */
  addMonitored(runs: readonly StreamRun[]): void {
    const { context, monitored } = this.#sources;
    const hasGap = ({ parts: [part] }: StreamRun): boolean => part?.split.gap !== undefined;
    const conforming = runs.filter((run) => !hasGap(run));
    const facts = statsOfConforming(conforming, { table: context.table, monitored }, this.#spec);
    const initialStarts = this.#addAccepted(conforming, true) + this.#addAccepted(runs.filter(hasGap), false);
    // These runs are too long for a second reading.
    for (const run of conforming) {
      const [part] = run.parts;
      const outcome = part?.split.watch?.doubtsPass && this.#outcomes.get(run);
      if (outcome) this.#outcomes.set(run, part.doubts().reduce(addDoubt, outcome));
    }
    const [only] = context.table.runs.length === 1 ? conforming : [];
    const outcome = only && this.#outcomes.get(only);
    // The only run of a log can be compared with other traces.
    if (only && outcome)
      this.#outcomes.set(only, { ...outcome, facts: { ...facts, records: recordsOf(only) } });
    if (runs.length > 0)
      this.#folder.addSums(true, {
        ...NO_SUMS,
        circles: monitored.monitor.cycles,
        facts: only
          ? undefined
          : { ...facts, times: facts.times && { ...facts.times, longestRun: monitored.longestRun } },
      });
    if (initialStarts < runs.filter((run) => run.monitored).length)
      this.warnings = [...this.warnings, ...monitored.assumptions.values()];
  }

  addFromWindow(run: StreamRun, outcome: TraceOutcome, warnings: readonly Problem[]): void {
    this.#store(run, { ...outcome, facts: { ...outcome.facts, records: recordsOf(run) } });
    this.warnings = distinctProblems([...this.warnings, ...warnings]);
  }

  /** Adds a run that has not changed since the search found a witness for it. */
  addWitnessed(run: StreamRun): void {
    const { matched } = run;
    const about = this.#spec.declarations.idConstants;
    const doubts = [...(run.doubts ?? []), ...(about ? [{ ...UNTRIED_IDS, about }] : [])];
    const outcome = toOutcome(run, { ...WITNESSED, events: matched, matched, ...run.limits });
    this.#outcomes.set(run, this.#folder.share(doubts.reduce(addDoubt, outcome)));
  }

  addUndecided(run: StreamRun, reason: string): void {
    const doubt: InconclusiveReason = {
      cause: "live-order",
      reason: `${reason}. Check the logs without --follow`,
    };
    this.#addReport(run, {
      ...classifyFinding({ hasWitness: false, reasons: [doubt], search: NO_SEARCH }),
      events: Math.max(run.matched, run.records),
      matched: run.matched,
    });
  }

  /** Adds the result for histories in which no operation succeeded. */
  async addEmptyHistories(traces: readonly Trace[], session: MeteredSession): Promise<void> {
    const run = { input: this.#sources.context.input(), logs: success({ traces }) };
    const result = await searchRuns([run], this.#spec, { ...session, counter: undefined });
    this.#emptyHistories = result.traces;
    this.errors = [...this.errors, ...result.errors];
  }

  toFindings(problems: readonly Problem[]): Findings {
    const { context } = this.#sources;
    const { table } = context;
    const inputName = runName(context.input());
    const singleName = context.isSingleRun() ? (this.#singleName ?? inputName) : undefined;
    const logs = groupRotatedFiles(context.input().files).logs.map((files) => files.at(-1));
    const hasOneRun =
      table.runs.length === 1 && table.runs[0]?.parts.every(({ log }) => log.countRuns() === 1);
    const runs = table.runs.filter((run) => this.#outcomes.has(run));
    const traces = runs.flatMap((run): ValidatedTrace | [] => {
      const outcome = this.#outcomes.get(run);
      const [part] = run.parts;
      if (outcome === undefined || part === undefined) return [];
      const file = singleName ?? nameInInput(inputName, run.name);
      const position = logs.indexOf(part.log.file) * RUNS_PER_LOG + part.split.index;
      return {
        file,
        input: file === inputName ? undefined : inputName,
        outcome,
        position: hasOneRun ? undefined : position,
      };
    });
    return {
      spec: this.#spec,
      traces: traces.concat(this.#emptyHistories),
      totals: this.#folder.totals(inputName),
      reordered: this.#reordered,
      errors: [...problems, ...this.errors],
      warnings: this.warnings,
      streaming: this.#countHeld(runs, traces),
    };
  }

  /** A run that the monitor has rejected counts as streamed, although a search explains it. */
  #countHeld(runs: readonly StreamRun[], traces: readonly ValidatedTrace[]): StreamingReport | undefined {
    const { monitor } = this.#sources.monitored;
    const reasonOf = ({ hold, monitored }: StreamRun): HoldReason | undefined => {
      if (hold !== undefined || this.isSmall) return hold ?? "smallLog";
      return monitored?.stop === "unsure" ? monitor.whyUnsure(monitored) : undefined;
    };
    const groups = groupBy([...runs.keys()], (index) => reasonOf(itemAt(runs, index)));
    const reasons = [...groups].flatMap(([reason, indexes]) => {
      const names = indexes.map((index) => itemAt(traces, index).file);
      return reason === undefined ? [] : describeHeldRuns(reason, names.length, names);
    });
    return sumStreaming([{ streamed: groups.get(undefined)?.length ?? 0, reasons }]);
  }

  /** Returns the number of runs whose logged start is an initial state. */
  #addAccepted(runs: readonly StreamRun[], conform: boolean): number {
    if (runs.length === 0) return 0;
    const { monitor } = this.#sources.monitored;
    const totalsOf = (selected: readonly StreamRun[]): MonitorTotals =>
      monitor.totalsOf(selected.flatMap(({ monitored }) => monitored ?? []));
    const all = totalsOf(runs);
    const { files } = this.#sources.context.input();
    const common = { files: files.toSorted(), isSilent: planSilentSteps(this.#spec) !== undefined };
    // Only the counts of a run show whether its events without an action take a step.
    const hasNamedStep = this.#takesStep({ ...all, actions: { ...all.actions, [UNNAMED]: { matched: 0 } } });
    const needsCounts = !hasNamedStep || all.idle + all.stuttering + all.silentSteps > 0;
    const summed: StreamRun[] = [];
    /** The outcomes of named runs without a gap, an obligation, a warning or a skipped record, by their length. */
    const plain = new Map<number, TraceOutcome>();
    for (const run of runs) {
      // Usually the counts of a single run are not needed, and adding up all of them at once is much faster.
      const mayBeEvidence = conform && reachedNames(this.#folder.unreached, all.actions).length > 0;
      const counts = mayBeEvidence || needsCounts ? totalsOf([run]) : undefined;
      const report = this.#toMonitoredReport(run, common, counts);
      if (counts !== undefined) {
        this.#store(run, toOutcome(run, report, counts));
        continue;
      }
      const { read, mapped, warnings } = recordsOf(run) ?? {};
      const isPlain =
        conform &&
        run.name !== undefined &&
        !report.pending &&
        !warnings &&
        read === report.events &&
        mapped === read;
      const outcome = (isPlain ? plain.get(read) : undefined) ?? this.#folder.share(toOutcome(run, report));
      if (isPlain) plain.set(read, outcome);
      this.#outcomes.set(run, outcome);
      summed.push(run);
    }
    this.#folder.addSums(conform, {
      ...(summed.length === runs.length ? all : totalsOf(summed)),
      circles: [],
    });
    return all.isStartInitial;
  }

  #takesStep({ actions, stuttering }: MonitorTotals): boolean {
    const counts = Object.entries(actions).map(
      ([name, { matched, optional = 0 }]) => [name, matched + optional] as const,
    );
    return takesStep(new Map(counts), stuttering, this.#spec);
  }

  #toMonitoredReport(
    { name, monitored, parts: [part] }: StreamRun,
    { files, isSilent }: { readonly files: readonly string[]; readonly isSilent: boolean },
    counts: MonitorTotals | undefined,
  ): Report {
    const matched = monitored?.matched ?? 0;
    const { stuttering = 0, silentSteps = 0 } = counts ?? {};
    const report: Report = {
      verdict: WITNESSED.verdict,
      events: matched,
      matched,
      ...(isSilent && { silent: { steps: silentSteps, boundReached: false, taken: [] } }),
      ...(stuttering > 0 && { stuttering }),
      search: WITNESSED.search,
      ...((name !== undefined || files.length > 1) && { files }),
    };
    const gap = part?.split.gap && part.log.lines.locate(part.split.gap);
    if (gap !== undefined) {
      const decided = classifyFinding({
        hasWitness: true,
        reasons: [reasonFromGaps({ gap })],
        search: NO_SEARCH,
      });
      return { ...report, ...decided, events: matched + gap.skipped };
    }
    const obligations = monitored ? this.#sources.monitored.monitor.pendingOf(monitored) : [];
    return {
      ...report,
      ...(counts && !this.#takesStep(counts) && { stepless: true }),
      ...(obligations.length > 0 && { pending: { obligations, hasOtherOrders: false } }),
    };
  }

  #addReport(run: StreamRun, report: Report): void {
    this.#outcomes.set(run, this.#folder.share(toOutcome(run, report)));
  }

  /** A log has only one run without a name, so that run keeps its whole outcome. */
  #store(run: StreamRun, outcome: TraceOutcome, file?: string): void {
    const isNamed = run.name !== undefined;
    this.#outcomes.set(
      run,
      isNamed ? this.#folder.fold(file ?? this.#sources.whole.nameOf(run), outcome) : outcome,
    );
  }
}

const toOutcome = (run: StreamRun, report: Report, counts?: MonitorTotals): TraceOutcome => ({
  report,
  facts: { ...NO_STATS, records: recordsOf(run) },
  idle: (counts?.idle ?? 0) > 0,
  expected: false,
  actions: counts?.actions ?? NO_SUMS.actions,
  silentSteps: counts?.silentSteps ?? 0,
  circles: NO_SUMS.circles,
  coverage: counts?.coverage,
});

const recordsOf = ({ parts }: StreamRun) =>
  sumRecordCounts(parts.map(({ log, split }) => log.countsOf(split)));
