import path from "node:path";
import { FIELD_NAME, namesKind } from "../../../../traces/logs/lineShape.ts";
import type { LogConverter } from "../../../../traces/logs/converters/converter.ts";
import { RecordCounter } from "../../../../traces/logs/recordCounts.ts";
import { createYielder } from "../../../common/createYielder.ts";
import { commandError, INTERRUPTED } from "../../session/command.ts";
import { LineKinds, type LineKind } from "./lineKinds.ts";
import { entriesOf, readByField, readLine, type Line } from "./readLine.ts";
import { scanLog } from "../readLogs.ts";
import { MAX_ROWS, selectKinds, toOpenRow, toRow, type Row } from "./rows.ts";
import { findByName, type SpecOutline } from "./specOutline.ts";

/** The kinds of line in some logs. The user decides which of them are steps. */
export interface Draft {
  readonly records: number;
  /** Set if this field tells the kinds apart. A row of `patterns` cannot select by a field, so they need a `fromLog`. */
  readonly nameField?: string;
  readonly rows: readonly Row[];
  /** The kinds that have no row, because the table is full or they have no usable pattern. */
  readonly rest: readonly LineKind[];
  /** The number of lines that were not even grouped into kinds. */
  readonly omitted: number;
}

/** Lists the kinds of line for which `existing` has neither a row nor an entry of `maySkip`. */
export const draftRows = async (
  files: readonly string[],
  outline: SpecOutline,
  existing?: LogConverter,
  signal?: AbortSignal,
): Promise<Draft> => {
  const yieldToEventLoop = createYielder();
  const checkInterrupt = async (): Promise<void> => {
    await yieldToEventLoop();
    if (signal?.aborted === true) throw commandError(INTERRUPTED);
  };
  const group = async (read: (record: unknown) => Line | undefined) => {
    const kinds = new LineKinds(outline);
    let records = 0;
    for (const file of files)
      await scanLog(file, async (next) => {
        const name = files.length === 1 ? path.basename(file) : file;
        for (const record of next) {
          if ((records += 1) % 100 === 0) await checkInterrupt();
          const line = read(record.value);
          if (line !== undefined) kinds.add(line, record, `${name}:${record.line}`);
        }
        return true;
      });
    return { records, kinds: kinds.sorted(), omitted: kinds.omitted };
  };
  const isCovered = createCoverTest(existing);
  const names = new KindNames(outline);
  const { kinds, ...counts } = await group((record) => {
    if (existing === undefined) names.add(record);
    return isCovered(record) ? undefined : readLine(record, outline);
  });
  const messages = kinds.filter(({ hasWord, example }) => hasWord && typeof example !== "string");
  const nameField = names.findNameField(counts.records, messages.length);
  if (nameField !== undefined) {
    const { kinds: named, ...namedCounts } = await group((record) => readByField(record, nameField, outline));
    const listed = named.filter(({ hasWord }) => hasWord).slice(0, MAX_ROWS);
    // Unlike a pattern, a function would not notice that a later log lacks a field or has `ok: false`.
    return { ...namedCounts, nameField, rows: listed.map(toOpenRow), rest: without(named, listed) };
  }
  const listed = await selectKinds(kinds, checkInterrupt);
  // Several files may be one run, and an existing table may already have the action.
  const mayFillIn = files.length === 1 && existing === undefined;
  const rows = listed.map((kind) => (mayFillIn ? toRow(kind, kinds) : toOpenRow(kind)));
  return { ...counts, rows, rest: without(kinds, listed) };
};

const without = (kinds: readonly LineKind[], listed: readonly LineKind[]): readonly LineKind[] =>
  kinds.filter((kind) => !listed.includes(kind));

const createCoverTest = ({ patterns, maySkip = [] }: Partial<LogConverter> = {}) => {
  const counter = new RecordCounter({ maySkip });
  return (record: unknown): boolean =>
    patterns !== undefined &&
    ((patterns.rows[patterns.find(record)?.index ?? -1]?.pattern ?? "*") !== "*" ||
      counter.skip({ record }, { file: "", line: 1 }));
};

/** For each field of JSON records, collects the values that are names of actions, or of kinds as in `"Type": "start"`. */
class KindNames {
  readonly #fields = new Map<string, { readonly names: Set<string>; count: number }>();
  readonly #outline: SpecOutline;

  constructor(outline: SpecOutline) {
    this.#outline = outline;
  }

  add(record: unknown): void {
    for (const [name, value] of entriesOf(record)) {
      if (typeof value !== "string" || !FIELD_NAME.test(name)) continue;
      const field = this.#fields.get(name) ?? { names: new Set<string>(), count: 0 };
      field.count += 1;
      if (field.names.size === MAX_ROWS || field.names.has(value)) continue;
      if (!namesKind({ [name]: value }, value) && !findByName(this.#outline.actions, value)) continue;
      field.names.add(value);
      this.#fields.set(name, field);
    }
  }

  /** Returns the field with the most names, if most records have it, and it tells more kinds apart than their messages. */
  findNameField(records: number, messages: number): string | undefined {
    return [...this.#fields]
      .filter(([, { names, count }]) => 2 * count > records && names.size > messages)
      .toSorted(([, left], [, right]) => right.names.size - left.names.size)[0]?.[0];
  }
}
