import path from "node:path";
import { MAX_EVENTS } from "../../../traces/format/decode.ts";
import type { EndOfRun, LogEnd, Trace } from "../../../traces/format/trace.ts";
import { endOfLogs } from "../../../traces/logs/logEnd.ts";
import type { RunRecords } from "../../../traces/logs/grouping/runRecords.ts";
import { allOf, success, type Result } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { nameInInput, runName, type FileGroup, isTrace, type ReadLogs } from "../read/run.ts";
import { withRunSetup } from "../assemble/runSetup.ts";
import { prepareSingleLog } from "../assemble/singleLog.ts";
import type { TraceOutcome } from "../decide/traceOutcome.ts";
import type { MeteredSession } from "../schedule/session.ts";
import { searchRuns, type Findings } from "../schedule/searchRuns.ts";
import type { RunTable, StreamRun } from "./runTable.ts";
import type { ToleratedErrors } from "./toleratedErrors.ts";
import type { Location } from "./window.ts";
import type { LogSource } from "../read/logSource.ts";
import { hasTrace, type SplitLog } from "./splitLog.ts";
import { createCostMeter } from "../decide/validationResult.ts";

/** The logs of one input, converted and split into runs. Their entries are in the journal of the table. */
export class SplitLogs {
  readonly table: RunTable;
  readonly logs: ReadonlyMap<string, SplitLog>;
  readonly records: RunRecords | undefined;
  readonly checkRun: ReadLogs["checkRun"];
  /** Set if the check goes on after an error in a log. */
  readonly tolerated: ToleratedErrors | undefined;
  readonly #run: SplitInput["run"];
  readonly #source: SplitInput["source"];

  constructor({ table, logs, records, checkRun, tolerated, run, source }: SplitInput) {
    this.table = table;
    this.logs = logs;
    this.records = records;
    this.checkRun = checkRun;
    this.tolerated = tolerated;
    this.#run = run;
    this.#source = source;
  }

  /** Returns the logs as reports name them. */
  input(): FileGroup {
    const run = this.#run;
    return typeof run === "object" ? run : { files: run ? [run] : [...this.logs.keys()] };
  }

  /** Returns whether the input is one file that is not merged, and has one run. That run is named after the file. */
  isSingleRun(): boolean {
    return typeof this.#run === "string" && this.logs.get(this.#run)?.countRuns() === 1;
  }

  /** Returns why events of the run may be missing, apart from its own gaps. */
  lossReason({ parts }: StreamRun): string | undefined {
    const hasRun = (log: SplitLog): boolean => parts.some((part) => part.log === log && hasTrace(part.split));
    const lossIn = (log: SplitLog) =>
      log.lossReason() ?? (hasRun(log) ? undefined : log.unassignedLoss()) ?? [];
    return this.#source?.lossReason() ?? [...this.logs.values()].flatMap(lossIn)[0];
  }

  /** Builds the run that has this name in reports. The result is empty if the journal cannot give it. */
  find(name: string, spec: DeclaredSpec): readonly (ReadLogs | Trace)[] {
    const { table } = this;
    const inputName = runName(this.input());
    const run =
      table.runs.length === 1
        ? table.runs[0]
        : table.runNamed(name === inputName ? undefined : name.slice(inputName.length + 2, -1));
    const whole = new WholeRuns(this);
    return run && whole.has(run) ? whole.toInput(run, this.input(), spec) : [];
  }
}

interface SplitInput extends Pick<SplitLogs, "table" | "logs" | "records" | "checkRun" | "tolerated"> {
  readonly run: string | FileGroup | undefined;
  readonly source?: Pick<LogSource, "lossReason"> | undefined;
}

export interface GroupResult {
  readonly runs: readonly StreamRun[];
  /** The runs that have events, but no outcome because of an error. */
  readonly refused: readonly StreamRun[];
  readonly outcomes: ReadonlyMap<StreamRun, { readonly file: string; readonly outcome: TraceOutcome }>;
  readonly result: Findings;
}

export const locationKey = ({ file = "", line = 0 }: Location): string => `${file}:${line}`;

/** Builds runs from the journal and validates them in groups of bounded size, as if each were all of its logs. */
export class WholeRuns {
  /** For some runs, the locations of events that are left out. */
  readonly omitted = new Map<StreamRun, ReadonlySet<string>>();
  readonly #context: SplitLogs;

  constructor(context: SplitLogs) {
    this.#context = context;
  }

  /** Returns whether the run is short enough, and the journal still has all of it. */
  has(run: StreamRun): boolean {
    const { table } = this.#context;
    return run.records <= MAX_EVENTS && run.firstPosition >= table.journal.start;
  }

  /** Returns whether the times of a sequential run go back, so that only its whole search can confirm a verdict. */
  isNeededFor(run: StreamRun): boolean {
    return run.parts[0]?.split.watch?.doubtsPass === true && this.has(run);
  }

  logEndOf({ name }: StreamRun): LogEnd | undefined {
    return endOfLogs(this.#logEnds(), name);
  }

  #logEnds(): readonly (EndOfRun | undefined)[] {
    return [...this.#context.logs.values()].map((log) => log.endWatch?.endOf);
  }

  nameOf({ name }: StreamRun, inputName = runName(this.#context.input())): string {
    return nameInInput(inputName, name);
  }

  async *validate(
    runs: readonly StreamRun[],
    spec: DeclaredSpec,
    session: MeteredSession,
  ): AsyncGenerator<GroupResult> {
    const input = this.#context.input();
    const inputName = runName(input);
    let count = 0;
    for (const group of toGroups(runs)) {
      if (session.signal?.aborted === true) return;
      const runDir = path.join(session.runDir, `group-${(count += 1)}`);
      const inputsByRun = group.map((run) => this.toInput(run, input, spec));
      const inputs = inputsByRun.flat();
      // The time limit of a second reading depends on the time that this group has taken.
      const meter = createCostMeter();
      const result = await searchRuns(inputs, spec, {
        ...session,
        runDir,
        meter,
        counter: undefined,
        isLogged: true,
      });
      session.meter.runs += meter.runs;
      const byName = new Map(result.traces.map((trace) => [trace.file, trace]));
      const isSingle = inputs.some(isTrace);
      const pairs = group.flatMap((run) => {
        const trace = byName.get(isSingle ? inputName : this.nameOf(run, inputName));
        return trace === undefined ? [] : [[run, trace] as const];
      });
      const outcomes = new Map(pairs);
      const refused = group.filter((run, index) => inputsByRun[index]?.length !== 0 && !outcomes.has(run));
      yield { runs: group, refused, outcomes, result };
    }
  }

  toInput(run: StreamRun, input: FileGroup, spec: DeclaredSpec): readonly (ReadLogs | Trace)[] {
    const { table, records, checkRun } = this.#context;
    const traces = this.#build(run);
    if (traces.ok && traces.value.every(({ events, gap }) => events.length === 0 && !gap)) return [];
    const [only] = traces.ok && table.runs.length === 1 && this.#context.isSingleRun() ? traces.value : [];
    const log = only && prepareSingleLog(only, spec);
    const single = log?.isSequential ? withRunSetup(log.trace, records?.setupOf(run.name), spec) : undefined;
    const cutLines = [...this.#context.logs.values()].flatMap((other) => other.cutLines);
    if (single?.ok === true) return [{ ...single.value, cutLines, logEnd: this.logEndOf(run) }];
    const logs = traces.ok
      ? success({ traces: log ? traces.value.with(0, log.trace) : traces.value, records })
      : traces;
    return [
      {
        input,
        logs,
        checkRun,
        lossReason: this.#context.lossReason(run),
        cutLines,
        logEnds: this.#logEnds(),
      },
    ];
  }

  #build(run: StreamRun): Result<readonly Trace[]> {
    const omitted = this.omitted.get(run);
    const parts = run.parts.map((part): Result<readonly Trace[]> => {
      const { log, split } = part;
      const records = this.#context.table.recordsOf(part);
      if (records === undefined) throw new Error(`the journal no longer has all records of ${log.file}`);
      const traces = log.build(split, records);
      if (!traces.ok) return traces;
      return success(
        traces.value.map((trace, index) => {
          // A rotated log has a trace for each file, and the counts cover all of them.
          const located = { ...trace, records: index === 0 ? log.countsOf(split) : undefined };
          const isKept = (event: Location): boolean =>
            !omitted?.has(locationKey({ file: trace.file, ...event }));
          return omitted === undefined ? located : { ...located, events: located.events.filter(isKept) };
        }),
      );
    });
    const traces = allOf(parts);
    return traces.ok ? success(traces.value.flat()) : traces;
  }
}

function* toGroups(runs: readonly StreamRun[]): Generator<readonly StreamRun[]> {
  let group: StreamRun[] = [];
  let records = 0;
  for (const run of runs) {
    if (
      group.length === thresholds.groupRuns ||
      (group.length > 0 && records + run.records > thresholds.groupRecords)
    ) {
      yield group;
      group = [];
      records = 0;
    }
    group.push(run);
    records += run.records;
  }
  if (group.length > 0) yield group;
}
