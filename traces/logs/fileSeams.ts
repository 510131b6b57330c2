// Only the names of rotated files give their order, and suggest that none is missing. The times on both sides of the
// seam between two files put that to the test. Declared times may confirm an order, whereas printed times only raise
// doubts.

import { isOrderGuessed, parseLogParts, type LogPart } from "../files/rotatedLogs.ts";
import {
  findMissingLastFile,
  orderProblem,
  overlapProblem,
  TOLERANCE_MS,
} from "../files/rotationProblems.ts";
import type { Problem } from "../problem.ts";
import { detached } from "./logEntry.ts";
import type { LogEvent, LogLine } from "./logEvent.ts";
import { MIN_TIME } from "./continuedFiles.ts";
import type { LogRecord } from "./logRecords.ts";
import type { PrintedTime } from "./times/printedTime.ts";
import { shiftToward } from "./times/shiftToward.ts";

type TimedEvent = Pick<LogEvent, "at" | "began" | "ended" | "order" | "late" | "node">;

/** A record that gives an event. */
interface Step {
  readonly text: string;
  readonly event: TimedEvent;
  readonly printed: PrintedTime | undefined;
}

/** What has been read of one file. */
interface FileEnds {
  firstStep?: Step;
  lastStep?: Step;
  /** The texts of the latest steps, as a ring. */
  readonly texts: string[];
  steps: number;
  /** The first time of each clock. */
  readonly firstPrinted: Map<string, PrintedTime>;
  lastPrinted?: PrintedTime;
}

const createEnds = (): FileEnds => ({ texts: [], steps: 0, firstPrinted: new Map() });

/** A longer overlap of two files has to show in their times. */
const MAX_TEXTS = 1000;

/** Checks the seams between the files of one log. Problems: TRC065. */
export class SeamCheck {
  readonly #log: string;
  readonly #warn: (problem: Problem, place: LogLine) => void;
  /** The files before the current one. */
  readonly #files: string[] = [];
  #current: FileEnds = createEnds();
  #previous: FileEnds | undefined;
  /** The latest earlier file that has a step. */
  #withSteps: { readonly ends: FileEnds; readonly index: number } | undefined;
  /** Whether printed dates have been compared at the latest seam. They are denser than the times of events. */
  #hasComparedDates = false;

  constructor(log: string, warn: (problem: Problem, place: LogLine) => void) {
    this.#log = log;
    this.#warn = warn;
  }

  /** Takes each record, with the event of its first step. */
  add(file: string, { line, text, printed: time, flaw }: LogRecord, event: TimedEvent | undefined): void {
    const ends = this.#current;
    if (file === this.#log && (this.#previous === undefined || ends.firstStep !== undefined)) return;
    // A part of a line may begin with any time of its message.
    const printed = flaw === undefined ? time : undefined;
    const problems: (Problem | undefined)[] = [];
    if (printed !== undefined) {
      const clock = clockOf(printed);
      if (!ends.firstPrinted.has(clock)) {
        ends.firstPrinted.set(clock, printed);
        problems.push(this.#comparePrinted(file, printed));
      }
      ends.lastPrinted = printed;
    }
    if (event !== undefined && event.late === undefined) {
      const step = { text: detached(text), event, printed };
      if (ends.firstStep === undefined)
        problems.push(this.#compareSteps(file, step), this.#compareDeclared(file, step));
      ends.firstStep ??= step;
      ends.lastStep = step;
      ends.texts[ends.steps++ % MAX_TEXTS] = step.text;
    }
    for (const problem of problems) if (problem !== undefined) this.#warn(problem, { file, line });
  }

  /** Tells it that another file follows this one. */
  endFile(file: string): void {
    const ends = this.#current;
    this.#current = createEnds();
    this.#hasComparedDates = false;
    // A live check watches the rotations of the current file itself.
    if (file === this.#log) {
      this.#previous = this.#withSteps = undefined;
      return;
    }
    this.#previous = ends;
    if (ends.steps > 0) this.#withSteps = { ends, index: this.#files.length };
    this.#files.push(file);
  }

  #comparePrinted(file: string, next: PrintedTime): Problem | undefined {
    const [first, last] = [this.#previous?.firstPrinted.get(clockOf(next)), this.#previous?.lastPrinted];
    if (file !== this.#log || !first || !last || clockOf(last) !== clockOf(next)) return undefined;
    this.#hasComparedDates = next.kind !== "noDate";
    const near = (time: PrintedTime): number => time.ms + shiftToward(time, last);
    return this.#findMissingFile({ first: near(first), last: last.ms, next: near(next) });
  }

  #compareDeclared(file: string, step: Step): Problem | undefined {
    const { firstStep, lastStep } = this.#previous ?? {};
    const [first = NaN, last = NaN, next = NaN] = [firstStep, lastStep, step].map(earliestOf);
    const areDates = [first, last, next].every((time) => time >= MIN_DATE_MS && time <= MAX_DATE_MS);
    return file === this.#log && areDates && !this.#hasComparedDates
      ? this.#findMissingFile({ first, last, next })
      : undefined;
  }

  #findMissingFile(times: Parameters<typeof findMissingLastFile>[1]): Problem | undefined {
    return findMissingLastFile(parseLogParts([...this.#files, this.#log]), times);
  }

  #compareSteps(file: string, next: Step): Problem | undefined {
    const { ends, index = 0 } = this.#withSteps ?? {};
    const { firstStep: first, lastStep: last, texts = [] } = ends ?? {};
    const earlier = this.#files[index];
    if (first === undefined || last === undefined || earlier === undefined || earlier === file)
      return undefined;
    const [afterFirst, afterLast] = [timeBetween(first, next), timeBetween(last, next)];
    if (
      (next.text === first.text && !Number.isNaN(afterFirst)) ||
      (afterLast < 0 && texts.includes(next.text))
    )
      return overlapProblem(earlier, file);
    // The files of such a log are sorted together.
    if (Number([next.event.order].flat()[0]) >= MIN_TIME) return undefined;
    const isDeclared = earliestOf(first) >= MIN_TIME && latestOf(next) >= MIN_TIME;
    const isComparable = next.event.order === undefined && next.event.node === last.event.node;
    if (isComparable && (afterLast < -TOLERANCE_MS || (isDeclared && afterFirst < 0 && afterLast < 0)))
      return orderProblem(earlier, file, "its records have later timestamps");
    if (isDeclared && earliestOf(next) > latestOf(first)) return undefined;
    const parts = parseLogParts([...new Set([...this.#files, file, this.#log])]);
    const partOf = (name: string): LogPart => parts.find((part) => part.file === name) as LogPart;
    return isOrderGuessed(partOf(earlier), partOf(file))
      ? orderProblem(earlier, file, "such names are also used for the opposite order", READ_TIMES)
      : undefined;
  }
}

const READ_TIMES =
  "Give each event the time of its line, with {@time} or the field at, to confirm the order.";

/** Between these numbers, a time is in milliseconds. */
const [MIN_DATE_MS, MAX_DATE_MS] = [1e11, 1e13];

const earliestOf = (step: Step | undefined): number =>
  Number(step?.event.at ?? step?.event.began ?? step?.event.ended);

const latestOf = ({ event }: Step): number => Number(event.at ?? event.ended);

/** A wrapper and the program inside it may have different clocks, as may two loggers with different layouts. */
const clockOf = ({ kind, isWrapped }: PrintedTime): string => (isWrapped ? `wrapped ${kind}` : kind);

/** Returns the most milliseconds by which a step may follow another, or NaN if their times do not say. */
const timeBetween = (earlier: Step, later: Step): number => {
  const [from, to] = [earliestOf(earlier), latestOf(later)];
  if (from >= MIN_DATE_MS && to <= MAX_DATE_MS && to >= MIN_DATE_MS) return to - from;
  // In another unit, only the sign counts.
  if (from >= MIN_TIME && to >= MIN_TIME) return Math.sign(to - from);
  const [left, right] = [earlier.printed, later.printed];
  if (!left || !right || clockOf(left) !== clockOf(right) || (right.kind === "noDate" && !right.date))
    return NaN;
  return right.ms + shiftToward(right, left) - left.ms;
};
