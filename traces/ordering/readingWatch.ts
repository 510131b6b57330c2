import type { LocatedEvent } from "../format/trace.ts";
import type { PrintedTime } from "../logs/times/printedTime.ts";
import type { Problem } from "../problem.ts";
import {
  isOrderedByLine,
  isWholeSecond,
  printedEndOf,
  printedStartOf,
  TimeOffset,
  TimeWatch,
} from "./printedTimes.ts";
import { isInitialEvent } from "./processes.ts";
import {
  CUT_LINE,
  FALLING_TIMES,
  IMPRECISE_DEADLINE,
  IMPRECISE_TIMES,
  REPEATED_HOUR,
  REPEATED_LINE,
  type TimeUse,
} from "./readingDoubts.ts";
import { declaredWidthOf, hasTimestamp, isInRepeatedHour } from "./times.ts";

type Place = Pick<LocatedEvent, "file" | "line">;

const NO_TIMES = {};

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
  /** The printed times of each kind are compared among themselves. */
  #loggers: Partial<Record<PrintedTime["kind"], TimeWatch>> | undefined;
  /** Set while every `at` equals a printed time of this kind, so that one watch serves both. That saves memory. */
  #sharedKind: PrintedTime["kind"] | undefined;
  #offset: TimeOffset | undefined;
  #cut: (Place & Pick<Mismatch, "seq">) | undefined;
  #repeat: (Place & Pick<Mismatch, "seq">) | undefined;
  /** Whether some step has only its printed time. */
  #needsPrinted = false;
  #isUnordered = false;
  #isCoarse = false;
  #hasWholeSeconds = true;
  #node: string | undefined;
  #hasSeveralNodes = false;
  /** The coarsest digit that a pattern has read, and whether it has read a time that the clocks show twice. */
  #resolution = 0;
  #repeatsHour = false;
  /** Compares the times of wrapped lines with the times of arrival of the lines that have no others. */
  #arrivals: { readonly watch: TimeWatch; zone: number } | undefined;

  constructor(use: TimeUse) {
    this.#use = use;
    this.#times = new TimeWatch(use.skew);
  }

  add(located: LocatedEvent, isOrdered = true): void {
    const { event, printed, isCut, isRepeat, isUntimed, hasInferredTime, file, line } = located;
    if (isCut) this.#cut ??= { file, line, seq: event.seq };
    if (isRepeat) this.#repeat ??= { file, line, seq: event.seq };
    this.#isUnordered ||= !isOrdered;
    const latest = (isUntimed ?? hasInferredTime) ? NaN : printedEndOf(event, printed);
    if (Number.isNaN(latest) || (event.seq === 1 && isInitialEvent(event))) return;
    const earliest = printedStartOf(event, printed);
    if (isOrdered && this.#goesBack(located, earliest, latest)) this.fall ??= { file, line };
    if (event.at === undefined || (this.#use.skew === undefined && !this.#use.hasDeadlines)) return;
    this.#hasSeveralNodes ||= event.node !== (this.#node ??= event.node);
    const width = declaredWidthOf(event);
    this.#resolution = Math.max(this.#resolution, width?.resolution ?? 0);
    this.#repeatsHour ||= isInRepeatedHour(event);
    if (width !== undefined && earliest === event.at) return;
    (this.#offset ??= new TimeOffset()).add(event.at, printed);
    this.#isCoarse ||= latest >= event.at + 1 || latest < event.at;
    this.#hasWholeSeconds &&= isWholeSecond(event.at);
  }

  #goesBack(located: LocatedEvent, earliest: number, latest: number): boolean {
    const { event, printed, fallsAbove, file } = located;
    const clock = event.node ?? file;
    const isShared =
      this.#loggers === undefined &&
      printed !== undefined &&
      event.at === printed.ms &&
      printed.kind === (this.#sharedKind ??= printed.kind);
    if (isShared) return this.#times.add(earliest, latest, clock, fallsAbove);
    if (this.#sharedKind !== undefined) this.#loggers ??= { [this.#sharedKind]: this.#times.copy() };
    if (hasTimestamp(event) && this.#times.add(earliest, latest, clock, fallsAbove)) return true;
    if (printed === undefined || !isOrderedByLine(event)) return false;
    this.#needsPrinted ||= event.at === undefined;
    const watch = ((this.#loggers ??= {})[printed.kind] ??= new TimeWatch(this.#use.skew));
    const line = event.at === undefined ? event : event.late === undefined ? NO_TIMES : { late: event.late };
    const start = printedStartOf(line, printed);
    const end = printedEndOf(line, printed);
    const falls = watch.add(start, end, clock, fallsAbove);
    return (this.#precedesArrival(printed, start, end, clock) || falls) && this.#needsPrinted;
  }

  #precedesArrival(
    { kind, toArrival }: PrintedTime,
    earliest: number,
    latest: number,
    clock?: string,
  ): boolean {
    const zoned = this.#loggers?.zoned;
    if (toArrival !== undefined)
      this.#arrivals ??= { watch: zoned?.copy() ?? new TimeWatch(this.#use.skew), zone: toArrival };
    if (this.#arrivals === undefined || (toArrival === undefined && kind !== "zoned")) return false;
    const zone =
      toArrival === undefined ? 0 : (this.#arrivals.zone = Math.min(this.#arrivals.zone, toArrival));
    return this.#arrivals.watch.add(earliest + zone, latest + zone, clock) && zoned !== undefined;
  }

  /** Whether the step of a later line may precede the steps so far, for all that their lines show. */
  get mayBeOvertaken(): boolean {
    return this.#isUnordered || (this.#hasSeveralNodes && this.#use.skew !== undefined);
  }

  /** Returns the doubts about a pass, or about a divergence. */
  doubts(mismatch?: Mismatch): readonly Problem[] {
    const restsOn = (seq: number): boolean =>
      mismatch === undefined || seq <= mismatch.seq || !mismatch.isAtStep || this.mayBeOvertaken;
    const doubts: Problem[] = [];
    if (this.#repeat && restsOn(this.#repeat.seq))
      doubts.push({ ...REPEATED_LINE, file: this.#repeat.file, line: this.#repeat.line });
    if (this.fall) doubts.push({ ...FALLING_TIMES, ...this.fall });
    if (mismatch === undefined)
      return [
        ...doubts,
        ...(this.#mayMissDeadline ? [REPEATED_HOUR] : []),
        ...(this.#mayRoundDeadline ? [IMPRECISE_DEADLINE] : []),
      ];
    const { seq = Infinity, ...cut } = this.#cut ?? {};
    if (this.#cut && restsOn(seq)) doubts.push({ ...CUT_LINE, ...cut });
    if (this.#offset === undefined || (!this.#use.hasDeadlines && !this.#hasSeveralNodes)) return doubts;
    if (this.#isCoarse || this.#hasWholeSeconds || this.#offset.isRounded) doubts.push(IMPRECISE_TIMES);
    return doubts;
  }

  get #mayMissDeadline(): boolean {
    return this.#repeatsHour && this.#use.hasDeadlines;
  }

  get #mayRoundDeadline(): boolean {
    if (this.#use.hasShortDeadline !== true) return this.#use.hasDeadlines && this.#resolution > 1000;
    return (
      this.#resolution > 1 ||
      (this.#offset !== undefined && (this.#hasWholeSeconds || this.#offset.isRounded))
    );
  }

  /** Whether a pass would have a doubt. */
  get doubtsPass(): boolean {
    return (this.fall ?? this.#repeat) !== undefined || this.#mayMissDeadline || this.#mayRoundDeadline;
  }

  /** Whether some verdict would have a doubt. */
  get hasDoubts(): boolean {
    return this.doubtsPass || this.doubts({ seq: Infinity, isAtStep: false }).length > 0;
  }
}
