import { jsonText } from "../format/jsonValue.ts";
import { createRepeatCounter } from "../format/repeatedProblems.ts";
import { quoteSource } from "../format/sourceLine.ts";
import type { Trace } from "../format/trace.ts";
import { groupBy } from "../groupBy.ts";
import type { EntryNote } from "../histories/entryNotes.ts";
import type { Problem } from "../problem.ts";
import type { Unit } from "./converters/batches.ts";
import { callUserFunction } from "./converters/callUserFunction.ts";
import { detached } from "./logEntry.ts";
import type { LogLine, RecordCounts, SkippedKind } from "./logEvent.ts";
import type { LogRecord } from "./logRecords.ts";
import type { LogConverter } from "./converters/converter.ts";
import type { RecordDoubt } from "./converters/convertResult.ts";
import { hasObject, parsingAdvice } from "./converters/textLines.ts";
import { hasOwnWord, kindOf, listsKindOf, matchesKind, messageOf } from "./recordKinds.ts";
import { namesKind, shapeOf } from "./lineShape.ts";
import { thresholds } from "../thresholds.ts";

/** The number of kinds in a result. */
const MAX_REPORTED_KINDS = 10;

/** The number of kinds that are counted at a time. Beyond it, the rarer half is forgotten. */
const MAX_TRACKED_KINDS = 1000;

/** The location of a record, and the run of the latest event that named one. */
export interface RecordPlace extends LogLine {
  readonly run?: string | undefined;
}

/** How a record ends: it contributes to an event, it is skipped, or it is reported as an error. */
type Outcome = "mapped" | "skipped" | "invalid";

type Tally = Record<Outcome | "read", number> & {
  /** Absent until a record is skipped, because a log may have millions of runs. */
  kinds: Map<string, Omit<SkippedKind, "count"> & { count: number }> | undefined;
  warnings?: readonly Problem[];
  /** The number of records for each row of `patterns`. */
  rows?: number[];
};

type MaySkip = NonNullable<LogConverter["maySkip"]>;

/** A record or part that gives no event. */
export type Skipped = Omit<Unit, "events">;

/**
 * Counts the records of logs by run, and enforces `maySkip`. Each record is opened when it is read, and gets exactly one
 * outcome, which may have to wait for later records.
 */
export class RecordCounter {
  /** The warnings of all runs. */
  readonly warnings: Problem[] = [];
  readonly #maySkip: MaySkip | undefined;
  readonly #patterns: LogConverter["patterns"];
  readonly #countedTallies = new Map<string | undefined, Tally>();
  /** The runs of the mapped records that are not in the tallies yet. */
  #mappedRuns: (string | undefined)[] = [];
  /** The rows of `patterns` that these records have matched. */
  #mappedRows: (number | undefined)[] = [];
  readonly #shapes = new Map<string, string>();
  readonly #warned = new Set<string>();
  readonly #onSkip: LogConverter["onSkip"];
  #problems = createRepeatCounter();
  #current: Pick<LogRecord, "line" | "text"> | undefined;
  #currentFile: string | undefined;

  constructor({ maySkip, patterns, onSkip }: Pick<LogConverter, "maySkip" | "patterns" | "onSkip"> = {}) {
    this.#patterns = patterns;
    this.#maySkip = maySkip;
    this.#onSkip = onSkip;
  }

  /** Tells it which record is being converted, so that the problems at that line can show its text. */
  beginRecord(file: string, record: Pick<LogRecord, "line" | "text">): void {
    this.#currentFile = file;
    this.#current = record;
  }

  /** Adds the text of the current record to a problem at its line. */
  withSource(problem: Problem): Problem {
    const record = problem.file === this.#currentFile ? this.#current : undefined;
    return record === undefined || record.line !== problem.line
      ? problem
      : { ...problem, source: quoteSource(record.text) };
  }

  open(place: RecordPlace, record?: unknown): void {
    const tally = this.#tallyOf(place);
    tally.read += 1;
    if (record !== undefined) this.#countRow(tally, this.#patterns?.find(record)?.index);
  }

  /** Opens a record and settles it as mapped. */
  addMapped(place: RecordPlace, record?: unknown): void {
    if (this.#patterns !== undefined) this.#mappedRows.push(this.#patterns.find(record)?.index);
    if (this.#mappedRuns.push(place.run) === thresholds.countedRecords) this.#countMapped();
  }

  settle(outcome: Exclude<Outcome, "skipped">, place: RecordPlace): void {
    this.#tallyOf(place)[outcome] += 1;
  }

  /** Returns whether the config file lets the log have this line although it is no step. Nothing is counted. */
  readonly allowsLine = (line: string): boolean => {
    const row = this.#patterns?.rows[this.#patterns.find(line)?.index ?? -1];
    if (row !== undefined) return row.action === null;
    const about = { message: messageOf(line), isEntry: false };
    return checkSkipped({ record: line }, about, this.#maySkip ?? []) === undefined;
  };

  /** Returns whether `maySkip` allows it. */
  skip(skipped: Skipped, place: RecordPlace): boolean {
    return this.#skip(skipped, messageOf(skipped.part ? skipped.part.value : skipped.record), place);
  }

  /** Counts the entries of a history, in place of the record that contains them. An entry is mapped until it is skipped. */
  addEntries(notes: readonly EntryNote[], place: RecordPlace): void {
    for (const note of notes) {
      this.#tallyOf(place).mapped += note === "read" ? 1 : -1;
      if (note === "read") this.open(place);
      else this.#skip({ record: note.entry }, note.kind, { ...place, line: note.entry.line }, note.source);
    }
  }

  /** Adds a warning to the counts of a run, unless the log already has one with this message. It concerns the whole log. */
  warn(warning: Problem, { file, line, run }: RecordPlace): void {
    if (this.#warned.has(warning.message)) return;
    this.#warned.add(warning.message);
    const tally = tallyIn(this.#tallies, run);
    const located = this.withSource({ ...warning, file, line });
    tally.warnings = [...(tally.warnings ?? []), located];
    this.warnings.push(located);
  }

  /** Reports an error about a record. */
  refuse(problem: Problem, { file, line }: LogLine): void {
    this.#problems.add(this.withSource({ ...problem, file, line }));
  }

  /** Warns once for each code and subject. */
  addDoubt({ code, about, isError, describe }: RecordDoubt, place: RecordPlace): void {
    if (isError) {
      this.refuse({ code, ...describe() }, place);
      return;
    }
    const key = code + (about ?? "");
    if (this.#warned.has(key)) return;
    this.#warned.add(key);
    this.warn({ code, ...describe(), ...(about !== undefined && { about: [about] }) }, place);
  }

  /** Returns whether a run has a record that is not skipped. */
  hasBegun(run: string): boolean {
    const tally = this.#tallies.get(run);
    return tally !== undefined && tally.read > tally.skipped;
  }

  /** Throws unless every record has exactly one outcome. */
  checkTotals(): void {
    for (const [run, { read, mapped, skipped, invalid }] of this.#tallies)
      if (read !== mapped + skipped + invalid)
        throw new Error(
          `the records of ${run ?? "a log"} do not add up: ${read} read, ${mapped} mapped, ${skipped} skipped, ${invalid} invalid`,
        );
  }

  /** Returns the errors for the records that were skipped since the last call. */
  takeProblems(): readonly Problem[] {
    const taken = this.#problems.problems();
    this.#problems = createRepeatCounter();
    return taken;
  }

  /** Returns the counts of one run. Those of a growing log leave out the records that have no outcome yet. */
  of(run: string | undefined): RecordCounts | undefined {
    const tally = this.#tallies.get(run);
    return tally && sumRecordCounts([toCounts(tally, this.#patterns)]);
  }

  /**
   * Adds the counts of each run to its first trace. The first trace also gets the records that belong to no
   * trace, so that each record is counted exactly once.
   */
  attachTo(traces: readonly Trace[]): readonly Trace[] {
    const firstTraces = new Map(traces.toReversed().map((trace) => [trace.run, trace]));
    const talliesByTrace = groupBy([...this.#tallies], ([run]) => firstTraces.get(run) ?? traces[0]);
    return traces.map((trace) => {
      const records = sumRecordCounts(
        talliesByTrace.get(trace)?.map(([, tally]) => toCounts(tally, this.#patterns)) ?? [],
      );
      return records === undefined ? trace : { ...trace, records };
    });
  }

  /** The tallies, with all records that have been counted so far. */
  get #tallies(): Map<string | undefined, Tally> {
    if (this.#mappedRuns.length > 0) this.#countMapped();
    return this.#countedTallies;
  }

  #countMapped(): void {
    const runs = this.#mappedRuns;
    for (let index = 0; index < runs.length; index++) {
      const tally = tallyIn(this.#countedTallies, runs[index]);
      tally.read += 1;
      tally.mapped += 1;
      this.#countRow(tally, this.#mappedRows[index]);
    }
    this.#mappedRuns = [];
    this.#mappedRows = [];
  }

  #countRow(tally: Tally, row: number | undefined): void {
    if (row === undefined || this.#patterns === undefined) return;
    tally.rows ??= this.#patterns.rows.map(() => 0);
    tally.rows[row] = (tally.rows[row] ?? 0) + 1;
  }

  #tallyOf({ run }: RecordPlace): Tally {
    return tallyIn(this.#tallies, run);
  }

  #skip(skipped: Skipped, message: string, place: RecordPlace, source?: string): boolean {
    const tally = this.#tallyOf(place);
    const { file, line } = place;
    this.#onSkip?.(message, place);
    const isEntry = source !== undefined;
    const row = this.#patterns?.rows[this.#patterns.find(skipped.record)?.index ?? -1];
    const shown = isEntry ? kindOf(message) : this.#describe(skipped, message, row?.pattern);
    tally.kinds ??= new Map();
    let counted = tally.kinds.get(shown);
    if (counted === undefined) {
      counted = {
        kind: detached(shown),
        count: 0,
        file,
        line,
        ...(source !== undefined && { source: detached(source) }),
      };
      tally.kinds.set(counted.kind, counted);
    }
    tally.skipped += 1;
    counted.count += 1;
    if (tally.kinds.size > MAX_TRACKED_KINDS) {
      const kept = mostFrequent([...tally.kinds.values()], MAX_TRACKED_KINDS / 2);
      tally.kinds = new Map(kept.map((known) => [known.kind, known]));
    }
    const problem = this.#findRefusal(skipped, { message, isEntry }, row?.pattern);
    if (problem !== undefined) this.refuse(problem, place);
    return problem === undefined;
  }

  /** `row` is the pattern of the record's `null` row. */
  #findRefusal(skipped: Skipped, about: SkippedMessage, row: string | undefined): Problem | undefined {
    const { record } = skipped;
    const { message, isEntry } = about;
    // The rules of a history say which of its entries have no effect.
    if (isEntry && this.#maySkip === undefined) return undefined;
    const problem = row === undefined ? checkSkipped(skipped, about, this.#maySkip ?? []) : undefined;
    if (this.#patterns === undefined || problem?.code === "CFG073") return problem;
    if (problem !== undefined) return this.#patterns.findHiddenStep(record) ?? MISSING_ROW;
    return this.#patterns.findHiddenStep(record, row ?? this.#findEntry(message) ?? "*");
  }

  #findEntry(message: string): string | undefined {
    const entries = typeof this.#maySkip === "object" ? this.#maySkip : [];
    return entries.find((entry) => matchesKind(message, entry));
  }

  /** Returns what reports show of a skipped record: the pattern that the user has written for it, or else its shape. */
  #describe({ record, part }: Skipped, message: string, row: string | undefined): string {
    const pattern = row ?? this.#findEntry(message);
    if (pattern !== undefined && pattern !== "*") return pattern;
    if (namesKind(part ? part.value : record, message)) return message;
    const kind = kindOf(message);
    const known = this.#shapes.get(kind);
    if (known !== undefined) return known;
    if (this.#shapes.size === MAX_TRACKED_KINDS) this.#shapes.clear();
    const shape = detached(shapeOf(kind));
    this.#shapes.set(detached(kind), shape);
    return shape;
  }
}

const tallyIn = (tallies: Map<string | undefined, Tally>, run: string | undefined): Tally => {
  const known = tallies.get(run);
  if (known !== undefined) return known;
  const tally: Tally = { read: 0, mapped: 0, skipped: 0, invalid: 0, kinds: undefined };
  tallies.set(run === undefined ? run : detached(run), tally);
  return tally;
};

interface SkippedMessage {
  readonly message: string;
  /** Whether it is an entry of a history, whose message is not taken from its fields. */
  readonly isEntry: boolean;
}

const checkSkipped = (
  skipped: Skipped,
  { message, isEntry }: SkippedMessage,
  maySkip: MaySkip,
): Problem | undefined => {
  const { record, part } = skipped;
  const isFunction = typeof maySkip === "function";
  // The kind of a whole record stands for all its parts.
  if (
    !isFunction &&
    (maySkip.some((kinds) => matchesKind(message, kinds)) || (!isEntry && listsKindOf(maySkip, record)))
  )
    return undefined;
  const result = isFunction ? callUserFunction(maySkip, part ? part.alone() : record) : undefined;
  if (result?.ok === false)
    return { code: "CFG073", message: `maySkip in the config file failed: ${result.reason}` };
  if (result?.value) return undefined;
  const kind = kindOf(message);
  const isNarrow = matchesKind(message, kind) && (hasOwnWord(kind) || !kind.includes("*"));
  const entry = isNarrow ? jsonText(kind) : "its kind";
  const suspect = skipped.isUnknownPart && part && isNarrow ? `${entry} is never` : "it is not";
  const fix = `If ${suspect} a step, ${isFunction ? "return true for it from" : `add ${entry} to`} maySkip in the config file.`;
  const subject = skipped.isUnknownPart ? "a part of this record" : "this record";
  const advice =
    !isEntry && typeof record === "string" && hasObject(record) ? ` Otherwise ${parsingAdvice(record)}` : "";
  return {
    code: "CFG095",
    message: `${subject} gives no event, and maySkip does not allow that`,
    repair: skipped.isUnknownPart ? `${UNKNOWN_PART_FIX} ${fix}` : fix + advice,
  };
};

const MISSING_ROW: Problem = {
  code: "CFG095",
  message: "this record matches no row of patterns",
  repair: "Add a row for it, with null if it is not a step.",
};

const UNKNOWN_PART_FIX =
  "To see which part of a list it is, return one result for each, with null for no event.";

const toCounts = (
  { mapped, skipped, invalid, kinds, warnings, rows }: Tally,
  table: LogConverter["patterns"],
): RecordCounts => ({
  read: mapped + skipped + invalid,
  mapped,
  skipped,
  ...(invalid > 0 && { invalid }),
  skippedKinds: [...(kinds?.values() ?? [])],
  ...(table && {
    patterns: Object.fromEntries(table.rows.map(({ pattern }, index) => [pattern, rows?.[index] ?? 0])),
  }),
  ...(warnings && { warnings }),
});

/** Adds up the counts of several logs. Returns undefined if there are none. */
export const sumRecordCounts = (all: readonly (RecordCounts | undefined)[]): RecordCounts | undefined => {
  const parts = all.filter((part) => part !== undefined);
  if (parts.length === 0 || (parts.length === 1 && parts[0]?.skippedKinds.length === 0)) return parts[0];
  const sum = (key: Outcome | "read"): number => parts.reduce((total, part) => total + (part[key] ?? 0), 0);
  const groups = groupBy(
    parts.flatMap(({ skippedKinds }) => skippedKinds),
    ({ kind }) => kind,
  );
  const warnings = parts.flatMap((part) => part.warnings ?? []);
  const kinds = [...groups.values()].map((group) => ({
    ...group[0],
    count: group.reduce((total, { count }) => total + count, 0),
  }));
  const rows = new Map<string, number>();
  for (const { patterns } of parts)
    for (const pattern in patterns) rows.set(pattern, (rows.get(pattern) ?? 0) + (patterns[pattern] ?? 0));
  return {
    read: sum("read"),
    mapped: sum("mapped"),
    skipped: sum("skipped"),
    ...(sum("invalid") > 0 && { invalid: sum("invalid") }),
    skippedKinds: mostFrequent(kinds, MAX_REPORTED_KINDS),
    ...(rows.size > 0 && { patterns: Object.fromEntries(rows) }),
    ...(warnings.length > 0 && { warnings }),
  };
};

const mostFrequent = (kinds: readonly SkippedKind[], limit: number): readonly SkippedKind[] =>
  kinds.toSorted((left, right) => right.count - left.count).slice(0, limit);
