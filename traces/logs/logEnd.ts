// The log of a run may go on after the run's last step. If it has a declared time T, then every step before T is in the
// log, so an obligation that is pending at the end and due before T has missed its deadline. The search adds `skew` to
// the time at which it is due, and may still meet it with a silent step or an indeterminate operation.
//
// T is *proven* only as far as no step before T can be missing:
//
// - A line that was not written or collected yet follows the last line. If the times of the log go back by up to d,
//   such a line may be as much earlier, so d is subtracted.
// - A lost or cut record may be any step, so the records from there on prove nothing.
// - If lines may be late, a step may be any time earlier than its line, so nothing is proven.
// - The step may belong in any log of the input, even one without an event of this run, so the least T counts.
// - With `skew`, a collector may be late with the lines of any node, so the least T of the nodes in a log counts.
// - If runs follow each other, the log stops observing a run when the next one starts.
//
// The latest time that any record shows, also one that the config file does not read, is *possible*. It never causes a
// divergence. A run that would miss a deadline by then is in doubt.

import type { EndOfRun, LogEnd, LogTime } from "../format/trace.ts";
import type { Problem } from "../problem.ts";
import { isPartOfStep } from "./converters/fromLog.ts";
import { detached, isRelevant, type Condition, type LogBatch } from "./logEntry.ts";
import type { LogEvent, LogLine } from "./logEvent.ts";
import type { PrintedTime } from "./times/printedTime.ts";

/** What a record shows about the time. */
export interface TimedRecord {
  readonly events: readonly LogEvent[];
  readonly printed?: PrintedTime | undefined;
}

/** Follows the times of all records of a log, including those that are no steps. */
export class LogEndWatch {
  readonly #forms: LogBatch["forms"];
  readonly #mayBeLate: () => boolean | undefined;
  #latest: LogTime | undefined;
  /** The most by which a declared time has been earlier than one above it. */
  #fall = 0;
  /** The latest time of each node, if the nodes have clocks of their own. */
  readonly #byNode: Map<string, LogTime> | undefined;
  #unread: LogTime | undefined;
  /** The latest record that has both times, which relates the printed times to the declared ones. */
  #printedKind: PrintedTime["kind"] | undefined;
  #printedOffset = 0;
  /** The latest time before the first loss, for each condition under which a record is lost. */
  readonly #beforeLoss = new Map<Condition | undefined, LogTime | undefined>();
  #run: string | undefined;
  #hasUnnamedStep = false;
  readonly #endedRuns = new Map<string | undefined, LogEnd>();
  #isStopped = false;

  constructor(forms: LogBatch["forms"], mayBeLate: () => boolean | undefined, declaresSkew = false) {
    this.#byNode = declaresSkew ? new Map() : undefined;
    this.#forms = forms;
    this.#mayBeLate = mayBeLate;
  }

  add({ events, printed }: TimedRecord, { file, line }: LogLine): void {
    if (this.#isStopped) return;
    let declared: number | undefined;
    for (const event of events) {
      this.#followRun(event);
      const at = event.began ?? event.at;
      if (at === undefined || !Number.isFinite(at)) continue;
      declared = event.ended ?? at;
      if (event.node !== undefined) this.#addToNode(event.node, { file, line, at });
      if (this.#latest === undefined || at > this.#latest.at) this.#latest = { file, line, at };
      else this.#fall = Math.max(this.#fall, this.#latest.at - at);
    }
    if (printed === undefined) return;
    if (declared !== undefined)
      [this.#printedKind, this.#printedOffset] = [printed.kind, declared - printed.ms];
    else if (printed.kind === this.#printedKind)
      this.addUnread({ file, line, at: printed.ms + this.#printedOffset });
  }

  /** Adds a time that no event has. */
  addUnread(time: LogTime): void {
    this.#unread = laterOf(this.#unread, time);
  }

  /** Notes that the next record may have been a step of any run. */
  addLoss(relevantIf?: Condition): void {
    if (!this.#isStopped && !this.#beforeLoss.has(relevantIf))
      this.#beforeLoss.set(relevantIf, this.#commonTime());
  }

  /** Ignores all further records, because their steps are no longer validated. */
  stop(): void {
    this.#isStopped = true;
  }

  readonly endOf: EndOfRun = (run) => {
    const { proven, possible } = this.#endedRuns.get(run) ?? this.#currentEnd();
    return { proven: this.#mayBeLate() === true ? undefined : proven, possible };
  };

  #addToNode(node: string, time: LogTime): void {
    const known = this.#byNode?.get(node);
    if (time.at > (known?.at ?? -Infinity)) this.#byNode?.set(known ? node : detached(node), time);
  }

  /** Returns the time that all nodes have reached. */
  #commonTime(): LogTime | undefined {
    return this.#byNode !== undefined && this.#byNode.size > 1
      ? earliestOf([...this.#byNode.values()])
      : this.#latest;
  }

  #currentEnd(): LogEnd {
    const limits = [...this.#beforeLoss].filter(([relevantIf]) => isRelevant({ relevantIf }, this.#forms));
    const complete = earliestOf([this.#commonTime(), ...limits.map(([, time]) => time)]);
    const latest = laterOf(this.#latest, this.#unread);
    return {
      proven: complete && { ...complete, at: complete.at - this.#fall },
      possible: latest && { ...latest, doubt: latest === this.#latest ? UNPROVEN_TIME : UNREAD_TIME },
    };
  }

  /** A run whose steps do not name it ends where another is named. The clock of the next run may start again. */
  #followRun(event: LogEvent): void {
    if (event.run === undefined) this.#hasUnnamedStep ||= isPartOfStep(event);
    if (event.run === undefined || String(event.run) === this.#run) return;
    if (this.#hasUnnamedStep) {
      this.#endedRuns.set(this.#run && detached(this.#run), this.#currentEnd());
      [this.#latest, this.#unread, this.#fall] = [undefined, undefined, 0];
      this.#byNode?.clear();
    }
    this.#run = String(event.run);
    this.#hasUnnamedStep = false;
    this.#endedRuns.delete(this.#run);
  }
}

/** Returns how long several logs observe a run. A log is undefined if its records are not watched. */
export const endOfLogs = (
  logs: readonly (EndOfRun | undefined)[],
  run: string | undefined,
): LogEnd | undefined => {
  if (logs.every((log) => log === undefined)) return undefined;
  const ends = logs.map((endOf) => endOf?.(run));
  return {
    proven: earliestOf(ends.map((end) => end?.proven)),
    possible: ends.map((end) => end?.possible).reduce(laterOf),
  };
};

/** Returns the latest time that the logs show, unless they also prove it. */
export const unprovenTimeOf = (end: LogEnd | undefined): LogEnd["possible"] =>
  end?.possible !== undefined && end.possible.at > (end.proven?.at ?? -Infinity) ? end.possible : undefined;

const laterOf = <Time extends LogTime>(left: Time | undefined, right: Time | undefined): Time | undefined =>
  left === undefined || (right !== undefined && right.at > left.at) ? right : left;

/** An unknown time precedes all others. */
const earliestOf = (times: readonly (LogTime | undefined)[]): LogTime | undefined =>
  times.reduce((left, right) => left && right && (right.at < left.at ? right : left));

const UNREAD_TIME: Problem = {
  code: "VAC015",
  message: "a pending obligation may be overdue at this line, but the config file does not read its time",
  repair: "Add {@time} to the row of this line, or return { at } for it as its event.",
};

const UNPROVEN_TIME: Problem = {
  code: "VAC015",
  message:
    "a pending obligation may be overdue at this line, but the step that meets it may be missing, because the lines of some log or node end earlier, or lines are lost, late or out of order",
  repair: "Collect all logs up to this time. If the system had finished its work, pass --complete.",
};
