import { MAX_EVENTS } from "../../../traces/format/decode.ts";
import { createRepeatCounter } from "../../../traces/format/repeatedProblems.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import { LineOrder } from "../../../traces/ordering/lineOrder.ts";
import { isOrderedByLine } from "../../../traces/ordering/printedTimes.ts";
import { ReadingWatch } from "../../../traces/ordering/readingWatch.ts";
import type { Problem } from "../../../traces/problem.ts";
import { thresholds } from "../../../traces/thresholds.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { checkEventNames } from "./checkNames.ts";
import { asFirstEvent, startEvents } from "./loggedStart.ts";
import { timeUseOf } from "./timeStats.ts";
import { eventHasFraction } from "./values/loggedAtoms.ts";
import { fromAuthoredEvent } from "./authoredForms.ts";

/** Looks at each event of a trace file while it is scanned: checks its names, and finds out how to validate it. */
export class FileInspector {
  readonly order: LineOrder;
  readonly watch: ReadingWatch;
  readonly seen = { fraction: false, authoredForms: false };
  /** The events that replace the initial state. */
  readonly start: LocatedEvent[] = [];
  /** All events so far, or undefined if they are not kept. */
  keptEvents: LocatedEvent[] | undefined;

  readonly #trace: { readonly file: string };
  readonly #spec: LoadedSpec;
  readonly #nameProblems = createRepeatCounter();

  constructor(file: string, spec: LoadedSpec, keepsEvents: boolean) {
    this.order = new LineOrder(spec.declarations?.skew);
    this.watch = new ReadingWatch(timeUseOf(spec.declarations));
    this.#trace = { file };
    this.#spec = spec;
    this.keptEvents = keepsEvents ? [] : undefined;
  }

  add(logged: LocatedEvent): void {
    const located = fromAuthoredEvent(logged, this.#spec);
    const { order, seen, start } = this;
    const { event } = located;
    seen.authoredForms ||= located !== logged;
    seen.fraction ||= eventHasFraction(event);
    order.add(located);
    this.watch.add(located, isOrderedByLine(event));
    const isStart = event.seq === start.length + 1 && startEvents([located], this.#spec).length > 0;
    if (isStart) start.push(located);
    for (const problem of checkEventNames(this.#trace, isStart ? asFirstEvent(located) : located, this.#spec))
      this.#nameProblems.add(problem);
    const keptCount = this.keptEvents?.push(located) ?? 0;
    if (keptCount > (order.needsMerge ? MAX_EVENTS : thresholds.keptOrderedEvents))
      this.keptEvents = undefined;
  }

  nameProblems(): readonly Problem[] {
    return this.#nameProblems.problems();
  }
}
