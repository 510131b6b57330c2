// Proposes a row for each kind of line that a table refuses. A row is proposed only after it has matched such a line.
import type { LogConverter } from "../../../traces/logs/converters/converter.ts";
import { findPartialMatch } from "../../../traces/logs/patterns/hiddenSteps.ts";
import { withoutUnchecked } from "../../../traces/logs/patterns/parsePattern.ts";
import {
  BLANK_ROW,
  isBlank,
  MAX_TABLE_ROWS,
  OPEN_ACTION,
  type Rows,
} from "../../../traces/logs/patterns/patternTable.ts";
import type { PatternRow, PatternTable } from "../../../traces/logs/patterns/patternTypes.ts";
import { RecordCounter } from "../../../traces/logs/recordCounts.ts";
import { createYielder } from "../../common/createYielder.ts";
import { collectEvidence, type Evidence } from "./evidence.ts";
import { scanLog } from "./readLogs.ts";
import { extendedCandidates, skipCandidates, type Candidate } from "./rowCandidates.ts";
import { rowsOf, tryRows } from "./trialTables.ts";

export interface ProposedRow extends Candidate {
  /** The number of its lines, and where the first is, as in `app.log:7`. */
  readonly count: number;
  readonly place: string;
}

interface ProposedRows {
  /** The whole table, if there are new rows. */
  readonly patterns: Rows | undefined;
  readonly rows: readonly ProposedRow[];
  readonly unsettled: string | undefined;
}

interface Declared extends Pick<LogConverter, "maySkip"> {
  readonly patterns: PatternTable;
  readonly unmappedActions: readonly string[];
}

/** Beyond this number of new rows, the next check proposes more. */
const MAX_NEW_ROWS = 300;

export const proposeRows = async (
  files: readonly string[],
  { patterns: table, maySkip, unmappedActions }: Declared,
  sample: readonly unknown[],
  signal?: AbortSignal,
): Promise<ProposedRows> => {
  const counter = new RecordCounter({ patterns: table, maySkip });
  const added = new NewRows(table, collectEvidence(table, sample, unmappedActions));
  let unsettled: string | undefined;
  const yieldToEventLoop = createYielder();
  for (const file of files)
    await scanLog(file, async (records) => {
      for (const { value: record, line } of records) {
        const row = table.rows[table.find(record)?.index ?? -1];
        if (row?.isChecked === true) added.addForm(row, row.pattern);
        if (row?.isChecked === true || counter.skip({ record }, NO_PLACE)) continue;
        if (!added.add(record, `${file}:${line}`)) unsettled ??= `${file}:${line}`;
      }
      await yieldToEventLoop();
      return signal?.aborted !== true;
    });
  const rows = added.list().toSorted(compareRows);
  return { patterns: rows.length === 0 ? undefined : insertRows(table, rows), rows, unsettled };
};

class NewRows {
  readonly #rows = new Map<string, ProposedRow>();
  /** For each row of a step, the patterns of the lines that it matches in whole or in part. */
  readonly #forms = new Map<PatternRow, Set<string>>();
  readonly #table: PatternTable;
  readonly #steps: readonly PatternRow[];
  readonly #evidence: Evidence;
  /** For each new row, a table that has only that row. */
  readonly #trials = new Map<string, PatternTable>();

  constructor(table: PatternTable, evidence: Evidence) {
    this.#table = table;
    this.#steps = table.rows.filter(({ isChecked }) => isChecked);
    this.#evidence = evidence;
  }

  addForm(row: PatternRow, pattern: string): void {
    this.#forms.set(row, (this.#forms.get(row) ?? new Set<string>()).add(pattern));
  }

  /**
   * The user has written each row for some line. If all lines with its words have one form, that form is the step. Of
   * several forms, any may deny or only announce the step, whatever its words are.
   */
  list(): readonly ProposedRow[] {
    const open = new Set([...this.#forms.values()].flatMap((forms) => (forms.size > 1 ? [...forms] : [])));
    return [...this.#rows.values()].map((row) =>
      open.has(row.pattern) ? { ...row, action: OPEN_ACTION } : row,
    );
  }

  /** Returns whether some row has passed the trial on the record. */
  add(record: unknown, place: string): boolean {
    const message = this.#table.messageOf(record);
    const partial = findPartialMatch(this.#steps, message.texts);
    const candidates = partial
      ? extendedCandidates(partial, this.#evidence)
      : isBlank(message)
        ? [{ pattern: BLANK_ROW, action: null }]
        : skipCandidates(record, message.texts, this.#table, this.#evidence);
    for (const { pattern, action } of candidates) {
      const trial = this.#trials.get(pattern) ?? this.#createTrial({ pattern, action });
      const match = trial?.find(record)?.match;
      if (trial === undefined || match === undefined) continue;
      if (partial && valuesOf(trial.rows[0], match) !== valuesOf(partial.row, partial.match)) continue;
      if (action === null && this.#table.findHiddenStep(record, pattern) !== undefined) continue;
      const known = this.#rows.get(pattern) ?? { pattern, action, place, count: 0 };
      // Of two answers for one pattern, the user chooses.
      this.#rows.set(pattern, {
        ...known,
        action: known.action === action ? action : OPEN_ACTION,
        count: known.count + 1,
      });
      this.#trials.set(pattern, trial);
      if (partial) this.addForm(partial.row, pattern);
      return true;
    }
    return false;
  }

  #createTrial({ pattern, action }: Candidate): PatternTable | undefined {
    const { rows } = this.#table;
    const isFull = this.#rows.size >= Math.min(MAX_NEW_ROWS, MAX_TABLE_ROWS - rows.length);
    if (isFull || rows.some((row) => row.pattern === pattern)) return undefined;
    return tryRows(this.#table, Object.fromEntries([[pattern, action]]));
  }
}

const NO_PLACE = { file: "", line: 1 };

const valuesOf = (row: PatternRow | undefined, { values }: { readonly values: readonly string[] }): string =>
  withoutUnchecked(row?.placeholders ?? [], values).join("\n");

const rankOf = ({ action }: Candidate): number => (action === OPEN_ACTION ? 0 : action === null ? 2 : 1);

const literalLength = ({ pattern }: Candidate): number => pattern.replaceAll(/\{[^{}]*\}|\*/g, "").length;

/** The first matching row wins, so the more general rows are last. */
const compareRows = (left: Candidate, right: Candidate): number =>
  rankOf(left) - rankOf(right) || literalLength(right) - literalLength(left);

/** The new rows follow the old ones, whose lines they cannot take, but precede a `*` that may skip their lines. */
const insertRows = (table: PatternTable, added: readonly Candidate[]): Rows => {
  const old = Object.entries(rowsOf(table));
  const lastStep = table.rows.findLastIndex(({ isChecked }) => isChecked);
  const star = table.rows.findIndex(({ pattern }, index) => index > lastStep && pattern.includes("*"));
  const entries = added.map(({ pattern, action }): [string, string | null] => [pattern, action]);
  return Object.fromEntries(old.toSpliced(star < 0 ? old.length : star, 0, ...entries));
};
