import { detached } from "../../../../traces/logs/logEntry.ts";
import type { LogRecord } from "../../../../traces/logs/logRecords.ts";
import type { Field, Line } from "./readLine.ts";
import type { SpecOutline } from "./specOutline.ts";

/** Some lines of a log, and where the first is, as in `app.log:12`. */
interface Tally {
  count: number;
  readonly place: string;
}

/** The lines that have one pattern. */
export interface LineKind extends Tally, Pick<Line, "pattern" | "hasWord" | "action"> {
  /** The first record. */
  readonly example: unknown;
  readonly relevance: number;
  /** The fields of any line, each with the number of lines in which it has that target. */
  readonly fields: Map<string, Field & { count: number }>;
  /** For each `{_}`, the lines for each word that it hides. */
  readonly hidden: readonly Map<string, Tally>[];
  /** Whether a line may report a failure by its level, or has more fields than are kept. */
  isDoubtful: boolean;
}

/** Beyond this number of kinds, only those with a word of the spec are kept, up to twice as many. */
const MAX_KINDS = 5000;
const MAX_FIELDS = 100;

/** With this many different words in one place, they are probably names. */
const MANY_WORDS = 20;

const WARNING_LEVEL = /\b(?:warn|warning|error|fatal)\b|"level": ?[4-6]0\b/i;

/** Groups any number of lines in bounded memory. */
export class LineKinds {
  /** The number of lines that belong to no kind, because there are too many kinds. */
  omitted = 0;
  readonly #kinds = new Map<string, LineKind>();
  readonly #outline: SpecOutline;

  constructor(outline: SpecOutline) {
    this.#outline = outline;
  }

  add(line: Line, record: LogRecord, place: string): void {
    const kind = this.#kinds.get(line.pattern) ?? this.#addKind(line, record, place);
    if (kind === undefined) {
      this.omitted += 1;
      return;
    }
    kind.count += 1;
    kind.isDoubtful ||= line.action !== kind.action || kind.fields.size === MAX_FIELDS;
    kind.isDoubtful ||= kind.action !== undefined && WARNING_LEVEL.test(record.text);
    for (const field of line.fields) {
      const known = kind.fields.get(field.name);
      if (known !== undefined) known.count += Number(known.target === field.target);
      else if (kind.fields.size < MAX_FIELDS) kind.fields.set(field.name, { ...field, count: 1 });
    }
    for (const [index, words] of kind.hidden.entries()) {
      const word = line.hidden[index] ?? "";
      const known = words.get(word);
      if (known !== undefined) known.count += 1;
      else if (words.size < MANY_WORDS) words.set(detached(word), { count: 1, place });
    }
  }

  /** Returns first the kinds with words of the spec, and then the frequent ones. */
  sorted(): readonly LineKind[] {
    return [...this.#kinds.values()].toSorted(
      (first, second) => second.relevance - first.relevance || second.count - first.count,
    );
  }

  #addKind(
    { pattern, hasWord, action, hidden }: Line,
    record: LogRecord,
    place: string,
  ): LineKind | undefined {
    if (this.#kinds.size === 2 * MAX_KINDS) return undefined;
    const relevance = this.#outline.relevanceOf(pattern);
    if (this.#kinds.size >= MAX_KINDS && relevance === 0) return undefined;
    const kind: LineKind = {
      ...{ pattern, hasWord, action, relevance, place, example: record.value, count: 0, isDoubtful: false },
      fields: new Map(),
      hidden: hidden.map(() => new Map<string, Tally>()),
    };
    this.#kinds.set(pattern, kind);
    return kind;
  }
}

export const countLines = (kinds: readonly LineKind[]): number =>
  kinds.reduce((sum, { count }) => sum + count, 0);

/** Returns the places of lines that differ in a hidden word: the rarest word first, and probable names last. */
export const placesToCompare = ({ hidden }: LineKind): readonly string[] => {
  const tallies = hidden
    .filter(({ size }) => size > 1)
    .flatMap((words) => [...words.values()].map((tally) => ({ ...tally, isName: words.size === MANY_WORDS })))
    .toSorted((left, right) => Number(left.isName) - Number(right.isName) || left.count - right.count);
  return [...new Set(tallies.map(({ place }) => place))];
};
