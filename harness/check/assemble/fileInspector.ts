import { createRepeatCounter } from "../../../traces/format/repeatedProblems.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import { LineOrder } from "../../../traces/ordering/lineOrder.ts";
import { isOrderedByLine } from "../../../traces/ordering/printedTimes.ts";
import { ReadingWatch } from "../../../traces/ordering/readingWatch.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { createStatsCollector, type TraceStats } from "./traceStats.ts";
import { checkEventNames } from "../convert/checkNames.ts";
import { asFirstEvent, startEvents } from "../convert/loggedStart.ts";
import { timeUseOf } from "./timeStats.ts";
import { eventHasFraction } from "../convert/values/loggedAtoms.ts";
import { fromAuthoredEvent } from "../convert/authoredForms.ts";

/**
 * Looks at each event of a trace file while it is read: checks its names, counts it, and finds out how to validate it.
 * For a run that needs a merge, `watch`, `seen` and `stats` are incomplete, because the merged run is examined instead.
 */
export class FileInspector {
  readonly order: LineOrder;
  readonly watch: ReadingWatch;
  readonly seen = { fraction: false, authoredForms: false };
  /** The events that replace the initial state. */
  readonly start: LocatedEvent[] = [];

  readonly #trace: { readonly file: string };
  readonly #spec: DeclaredSpec;
  readonly #nameProblems = createRepeatCounter();
  #collector: ReturnType<typeof createStatsCollector> | undefined;

  constructor(file: string, spec: DeclaredSpec) {
    this.order = new LineOrder(spec.declarations.skew);
    this.watch = new ReadingWatch(timeUseOf(spec.declarations));
    this.#trace = { file };
    this.#spec = spec;
  }

  begin({ constants }: TraceHeader): void {
    this.#collector = createStatsCollector(constants);
  }

  add(logged: LocatedEvent): void {
    const located = fromAuthoredEvent(logged, this.#spec);
    const { order, seen, start } = this;
    const { event } = located;
    order.add(located);
    if (!order.needsMerge) {
      seen.authoredForms ||= located !== logged;
      seen.fraction ||= eventHasFraction(event);
      this.#collector?.addLoggedEvent(logged, this.#spec.declarations);
      this.watch.add(located, isOrderedByLine(event));
    }
    const isStart = event.seq === start.length + 1 && startEvents([located], this.#spec).length > 0;
    if (isStart) start.push(located);
    for (const problem of checkEventNames(this.#trace, isStart ? asFirstEvent(located) : located, this.#spec))
      this.#nameProblems.add(problem);
  }

  stats(): TraceStats {
    return (this.#collector ?? createStatsCollector()).stats();
  }

  nameProblems(): readonly Problem[] {
    return this.#nameProblems.problems();
  }
}
