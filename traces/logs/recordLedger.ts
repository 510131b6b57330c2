import type { Unit } from "./converters/batches.ts";
import { isMapped, isPartOfStep, isStep, isFailedLookup } from "./converters/fromLog.ts";
import { detached } from "./logEntry.ts";
import type { LogLine, ReturnedEvent } from "./logEvent.ts";
import type { LogConverter } from "./converters/converter.ts";
import type { RecordDoubt } from "./converters/convertResult.ts";
import { checkStepFromText, type TextLine } from "./converters/textLines.ts";
import { RecordCounter, type RecordPlace } from "./recordCounts.ts";
import type { Problem } from "../problem.ts";

/** A record whose outcome depends on later ones. */
interface Undecided {
  readonly unit: Unit;
  readonly place: RecordPlace;
}

/** The number of undecided records, and of steps without an action, beyond which the older half is decided. */
const MAX_UNDECIDED = 20_000;

/**
 * Decides for every record, and every part of a batch, whether it is mapped, skipped or invalid. This is the only
 * place that does, for `fromLog` and `fromRun` alike. Four kinds of records have to wait for later ones:
 *
 * - A damaged record is a gap if it has the form in which the log has events.
 * - `[]` is an empty list of records if other lines are such lists, and otherwise a record like any other.
 * - A record with a `step` but no action is mapped if another record gives the step an action.
 * - The first record of a run may give only its name, unless other runs begin without such a record. It is then more
 *   likely to be a step that `fromLog` did not recognize.
 */
export class RecordLedger {
  readonly counter: RecordCounter;
  readonly #undecided: (Undecided & { readonly isMapped: () => boolean })[] = [];
  /** By run, the steps that have an action. */
  readonly #completeSteps = new Map<string | undefined, Set<string>>();
  /** The records of each step that has no action so far. */
  readonly #openSteps = new Map<string, Undecided[]>();
  /** Of these steps, those that have a record whose action is undefined. */
  readonly #failedLookups = new Map<string, RecordPlace>();
  readonly #undefinedValues: LogConverter["undefinedValues"];
  #run: string | undefined;
  #hasRunWithoutStart = false;
  /** Set once a line has been a list of records. */
  #hasLists = false;

  constructor(converter: Pick<LogConverter, "maySkip" | "patterns" | "onSkip" | "undefinedValues">) {
    this.#undefinedValues = converter.undefinedValues;
    this.counter = new RecordCounter(converter);
  }

  /** The run that the latest event named. */
  get run(): string | undefined {
    return this.#run;
  }

  /** Returns the place of a record with these events. It counts for the run that was named last. */
  placeOf({ file, line }: LogLine, events: readonly ReturnedEvent[] = []): RecordPlace {
    for (const { run } of events) if (run !== undefined) this.#run = String(run);
    return { file, line, run: this.#run };
  }

  /** Notes that a line was a list of records. A reader calls this if it has divided the line itself. */
  noteList(): void {
    this.#hasLists = true;
  }

  /** Counts a record. Returns false if it is skipped at once, and `maySkip` does not allow that. */
  add(unit: Unit, line: LogLine): boolean {
    const { events } = unit;
    const place = this.placeOf(line, events);
    if (unit.part !== undefined && Array.isArray(unit.record)) this.noteList();
    if (this.#hasRunWithoutStart && events.length > 0 && events.every(isWholeStep)) {
      this.counter.addMapped(place, unit.record);
      return true;
    }
    const named = events.findLast(namesRun);
    const startsRun = named !== undefined && !this.counter.hasBegun(place.run ?? "");
    this.counter.open(place, unit.record);
    this.#hasRunWithoutStart ||= startsRun && isPartOfStep(named);
    for (const event of events)
      if (event.step !== undefined && event.action !== undefined) this.#complete(event, place);
    const mapped = events.filter(isMapped);
    const [first] = mapped;
    if (first === undefined && Array.isArray(unit.record) && unit.record.length === 0)
      this.#defer({ unit, place }, () => this.#hasLists);
    else if (first === undefined) {
      if (!startsRun || "action" in named) return this.counter.skip(unit, place);
      this.#defer({ unit, place }, () => !this.#hasRunWithoutStart);
    } else if (mapped.every((event) => this.#lacksAction(event, place)))
      this.#addToStep(first, { unit, place });
    else this.counter.settle("mapped", place);
    return true;
  }

  warn(warning: Problem, line: LogLine): void {
    this.counter.warn(warning, this.placeOf(line));
  }

  /**
   * Refuses an event in which `undefined` would switch off a check. Every route calls this, with the event's line of
   * text if the converter has not parsed it. Returns the line that is refused, which may be that of an earlier event.
   */
  checkUndefined(
    event: ReturnedEvent,
    { file, line, run }: RecordPlace,
    text?: TextLine,
  ): LogLine | undefined {
    const values = this.#undefinedValues;
    const lacking =
      (values && text && checkStepFromText(event, text)) ??
      (isStep(event) ? values?.check(event, { file, line }) : undefined) ??
      (event.step === undefined && isFailedLookup(event) ? FAILED_LOOKUP : undefined);
    if (event.step !== undefined) {
      const place = { file, line, run };
      if (event.action !== undefined) this.#complete(event, place);
      else if (isFailedLookup(event) && this.#lacksAction(event, place))
        this.#failedLookups.set(stepKey(event, place), place);
    }
    if (lacking === undefined) return undefined;
    const refused = { file: lacking.file ?? file, line: lacking.line ?? line };
    this.counter.refuse(lacking, refused);
    return refused;
  }

  addDoubts(doubts: readonly RecordDoubt[], line: LogLine): void {
    for (const doubt of doubts) this.counter.addDoubt(doubt, this.placeOf(line));
  }

  /** Counts a record that is reported as an error. */
  addInvalid(line: LogLine, events: readonly ReturnedEvent[] = []): void {
    const place = this.placeOf(line, events);
    this.counter.open(place);
    this.counter.settle("invalid", place);
  }

  /** Counts a damaged record, for which `isUsed` tells later whether it gives an event or a gap. */
  addDamaged(unit: Unit, line: LogLine, isUsed: () => boolean): void {
    const place = this.placeOf(line, unit.events);
    this.counter.open(place, unit.record);
    this.#defer({ unit, place }, isUsed);
  }

  /** Decides by what a growing log has shown so far. An operation that has ended will get no action any more. */
  flush(): void {
    this.#decide(this.#undecided.length);
    for (const [key, records] of this.#openSteps)
      if (records.some(({ unit }) => unit.events.some(({ ended }) => ended !== undefined))) this.#close(key);
  }

  /** Decides all remaining records. Throws if the counts do not add up. */
  end(): void {
    this.#decide(this.#undecided.length);
    for (const key of this.#openSteps.keys()) this.#close(key);
    for (const place of this.#failedLookups.values()) this.counter.refuse(FAILED_LOOKUP, place);
    this.counter.checkTotals();
  }

  #defer(record: Undecided, isUsed: () => boolean): void {
    if (this.#undecided.push({ ...record, isMapped: isUsed }) === MAX_UNDECIDED)
      this.#decide(MAX_UNDECIDED / 2);
  }

  #decide(count: number): void {
    for (const { unit, place, isMapped: isUsed } of this.#undecided.splice(0, count))
      if (isUsed()) this.counter.settle("mapped", place);
      else this.counter.skip(unit, place);
  }

  #lacksAction(event: ReturnedEvent, { run }: RecordPlace): boolean {
    if (event.step === undefined || event.lost === true || event.constants !== undefined) return false;
    return this.#completeSteps.get(run)?.has(String(event.step)) !== true;
  }

  #addToStep(event: ReturnedEvent, record: Undecided): void {
    const key = stepKey(event, record.place);
    const records = this.#openSteps.get(key);
    if (records !== undefined) records.push(record);
    else if (this.#openSteps.set(key, [record]).size === MAX_UNDECIDED)
      for (const oldKey of [...this.#openSteps.keys()].slice(0, MAX_UNDECIDED / 2)) this.#close(oldKey);
  }

  #complete(event: ReturnedEvent, place: RecordPlace): void {
    const steps = this.#completeSteps.get(place.run) ?? new Set();
    this.#completeSteps.set(place.run, steps.add(detached(String(event.step))));
    for (const record of this.#take(stepKey(event, place))) this.counter.settle("mapped", record.place);
  }

  /** A step without an action is still an event if it has a state and no arguments. */
  #close(key: string): void {
    const lookup = this.#failedLookups.get(key);
    const records = this.#take(key);
    const events = records.flatMap(({ unit }) => unit.events);
    const isEvent = events.some(isStep) && events.every(({ args }) => args === undefined);
    if (isEvent && lookup !== undefined) this.counter.refuse(FAILED_LOOKUP, lookup);
    for (const { unit, place } of records)
      if (isEvent) this.counter.settle("mapped", place);
      else this.counter.skip(unit, place);
  }

  #take(key: string): readonly Undecided[] {
    const records = this.#openSteps.get(key) ?? [];
    this.#openSteps.delete(key);
    this.#failedLookups.delete(key);
    return records;
  }
}

const namesRun = ({ run }: ReturnedEvent): boolean => run !== undefined;

const isWholeStep = ({ action, step }: ReturnedEvent): boolean => action !== undefined && step === undefined;

const stepKey = ({ step }: ReturnedEvent, { run }: RecordPlace): string =>
  JSON.stringify([run, String(step)]);

const FAILED_LOOKUP: Problem = {
  code: "CFG102",
  message: "the action of this event is undefined, so it would match any action",
  repair: "Return null if the record is not a step. If it may be a step of any action, omit the key action.",
};
