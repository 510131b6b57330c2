import type { LocatedEvent } from "../format/trace.ts";
import { clockChangesIn } from "../logs/times/clockChanges.ts";
import type { PrintedTime } from "../logs/times/printedTime.ts";
import type { Problem } from "../problem.ts";
import { isWholeSecond, printedRangeOf, RoundingWatch, TimeWatch } from "./printedTimes.ts";
import { isInitialEvent } from "./processes.ts";
import { CLOCK_CHANGE, CUT_LINE, FALLING_TIMES, IMPRECISE_TIMES, type TimeUse } from "./readingDoubts.ts";
import { hasTimestamp } from "./times.ts";

type Place = Pick<LocatedEvent, "file" | "line">;

/** Where a run diverges. */
export interface Mismatch {
  /** The number of the event, counted from 1. */
  readonly seq: number;
  /** False if the steps match, but an obligation is not met. */
  readonly isAtStep: boolean;
}

/**
 * Finds out whether a run that is not in memory may have a second reading (secondReadings.ts). It receives the steps in
 * the order in which they are validated, and keeps none. Such a run must be built whole, or else it has these doubts.
 */
export class ReadingWatch {
  /** The first step that is earlier than one before it. */
  fall: Place | undefined;
  readonly #use: TimeUse;
  readonly #times: TimeWatch;
  /** The kind of the first printed time. Steps that have only another kind are compared among themselves. */
  #kind: PrintedTime["kind"] | undefined;
  #otherTimes: TimeWatch | undefined;
  #rounding: RoundingWatch | undefined;
  #cut: (Place & Pick<Mismatch, "seq">) | undefined;
  #isCoarse = false;
  #hasWholeSeconds = true;
  #node: string | undefined;
  #hasSeveralNodes = false;
  #first: PrintedTime | undefined;
  #last: PrintedTime | undefined;

  constructor(use: TimeUse) {
    this.#use = use;
    this.#times = new TimeWatch(use.skew);
  }

  add(
    { event, printed, fallsAbove, isCut, isUntimed, hasInferredTime, file, line }: LocatedEvent,
    isOrdered = true,
  ): void {
    if (isCut) this.#cut ??= { file, line, seq: event.seq };
    const range = (isUntimed ?? hasInferredTime) ? undefined : printedRangeOf(event, printed);
    if (range === undefined || (event.seq === 1 && isInitialEvent(event))) return;
    const isOtherKind = printed !== undefined && printed.kind !== (this.#kind ??= printed.kind);
    const times =
      isOtherKind && !hasTimestamp(event)
        ? (this.#otherTimes ??= new TimeWatch(this.#use.skew))
        : this.#times;
    if (isOrdered && times.add(range, event.node ?? file, fallsAbove)) this.fall ??= { file, line };
    if (event.at === undefined || (this.#use.skew === undefined && !this.#use.hasDeadlines)) return;
    (this.#rounding ??= new RoundingWatch()).add(event.at, printed);
    this.#isCoarse ||= range.latest >= event.at + 1;
    this.#hasWholeSeconds &&= isWholeSecond(event.at);
    this.#hasSeveralNodes ||= event.node !== (this.#node ??= event.node);
    this.#first ??= printed;
    this.#last = printed ?? this.#last;
  }

  /** Returns the doubts about a pass, or about a divergence. */
  doubts(mismatch?: Mismatch): readonly Problem[] {
    const doubts: Problem[] = this.fall ? [{ ...FALLING_TIMES, ...this.fall }] : [];
    if (mismatch === undefined) return doubts;
    const { seq = Infinity, ...cut } = this.#cut ?? {};
    if (this.#cut && (seq <= mismatch.seq || !mismatch.isAtStep)) doubts.push({ ...CUT_LINE, ...cut });
    if (this.#rounding === undefined || (!this.#use.hasDeadlines && !this.#hasSeveralNodes)) return doubts;
    if (this.#isCoarse || this.#hasWholeSeconds || this.#rounding.isRounded) doubts.push(IMPRECISE_TIMES);
    const [first, last] = [this.#first, this.#last];
    if (first && last && clockChangesIn({ earliest: first.ms, latest: last.ms }, first.kind).length > 0)
      doubts.push(CLOCK_CHANGE);
    return doubts;
  }

  /** Whether some verdict would have a doubt. */
  get hasDoubts(): boolean {
    return this.doubts({ seq: Infinity, isAtStep: false }).length > 0;
  }
}
