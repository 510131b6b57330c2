import { groupBy } from "../../../../traces/groupBy.ts";
import { MESSAGE_FIELDS } from "../../../../traces/logs/recordKinds.ts";
import {
  isWord,
  messageIn,
  OUTCOME,
  patternOf,
  patternParts,
  tokenize,
  type Token,
} from "../../../../traces/logs/patterns/lineTokens.ts";
import { textsOf } from "../../../../traces/logs/patterns/recordText.ts";

// Finds the kinds of line in a log, in the manner of Drain (He et al., 2017): values are masked, and then lines that
// differ in one word may become one kind. It merges much less than Drain, because "vote granted" and "vote stale" are
// different steps. A user sees that two rows can be joined, but not that one row must be split.

/** What the spec says about a word. */
export interface Vocabulary {
  /** Whether it is the name of an action, even if it looks like a value. */
  readonly isActionName: (word: string) => boolean;
  /** Whether it is a part of a name or a value of the spec. */
  readonly isSpecWord: (word: string) => boolean;
  /** Whether it names a parameter, a variable or a set whose values are ids. */
  readonly isIdKey: (word: string) => boolean;
}

export interface LineKind {
  readonly tokens: readonly Token[];
  readonly count: number;
  /** The first record of this kind. */
  readonly example: unknown;
  /** Where that record is, as in `app.log:12`. */
  readonly place: string;
}

/** Beyond this number of different lines, only those with a word of the spec are kept, up to twice as many. */
const MAX_TEMPLATES = 5000;

/** From this number of different words in one place, they are ids. */
const MANY_WORDS = 8;

/** Returns the key of a token in `key=value`, unless the value is the message. */
const keyAt = (tokens: readonly Token[], index: number): string | undefined => {
  const key = tokens[index - 1]?.text === "=" ? tokens[index - 2]?.text : undefined;
  return MESSAGE_FIELDS.includes(key ?? "") ? undefined : key;
};

const mask = (tokens: readonly Token[], isId: (token: Token, index: number) => boolean): readonly Token[] =>
  tokens.map((token, index) => (isId(token, index) && isWord(token) ? { ...token, isValue: true } : token));

/** Collects any number of records in bounded memory. */
export class LineClusters {
  /** The number of records that belong to no kind, because there are too many kinds. */
  omitted = 0;
  readonly #vocabulary: Vocabulary;
  readonly #templates = new Map<string, LineKind & { count: number }>();

  constructor(vocabulary: Vocabulary) {
    this.#vocabulary = vocabulary;
  }

  add(record: unknown, place: string): void {
    const { isActionName, isIdKey, isSpecWord } = this.#vocabulary;
    const words = tokenize(messageIn(textsOf(record)[0] ?? ""), isActionName);
    const tokens = mask(
      words,
      ({ text }, index) => isIdKey(keyAt(words, index) ?? "") && !OUTCOME.test(text),
    );
    const pattern = patternOf(tokens);
    const known = this.#templates.get(pattern);
    const isRelated = (token: Token): boolean => isWord(token) && isSpecWord(token.text);
    if (known !== undefined) known.count += 1;
    else if (this.#templates.size < MAX_TEMPLATES * (tokens.some(isRelated) ? 2 : 1))
      this.#templates.set(pattern, { tokens, count: 1, example: record, place });
    else this.omitted += 1;
  }

  /** Returns the kinds, the most frequent first. `pause` is called between small pieces of the work. */
  async kinds(pause: () => Promise<void>): Promise<readonly LineKind[]> {
    let kinds: readonly LineKind[] = [...this.#templates.values()];
    for (let count = Infinity; kinds.length < count;) {
      count = kinds.length;
      const ids = await findIds(kinds, this.#vocabulary, pause);
      const masked = kinds.map((kind) => ({ ...kind, tokens: mask(kind.tokens, (token) => ids.has(token)) }));
      kinds = [...groupBy(masked, ({ tokens }) => patternOf(tokens)).values()].map((group) => ({
        ...group[0],
        count: group.reduce((sum, kind) => sum + kind.count, 0),
      }));
    }
    return kinds.toSorted((first, second) => second.count - first.count);
  }
}

/** Finds the places at which many kinds differ in only one word, if none of these words may tell what happened. */
const findIds = async (
  kinds: readonly LineKind[],
  { isSpecWord }: Vocabulary,
  pause: () => Promise<void>,
): Promise<ReadonlySet<Token>> => {
  const places = new Map<string, Token[]>();
  for (const { tokens } of kinds) {
    await pause();
    // The values of several keys may vary at once.
    const frame = mask(tokens, (_, index) => keyAt(tokens, index) !== undefined);
    if (frame.filter(isWord).length < 3) continue;
    const parts = patternParts(frame);
    for (const [index, token] of tokens.entries()) {
      if (!isWord(token)) continue;
      const place = parts.with(index, "\n").join("");
      const words = places.get(place) ?? [];
      if (words.push(token) === 1) places.set(place, words);
    }
  }
  const areIds = (words: readonly Token[]): boolean =>
    new Set(words.map(({ text }) => text)).size >= MANY_WORDS &&
    !words.some(({ text }) => OUTCOME.test(text) || isSpecWord(text));
  return new Set([...places.values()].filter(areIds).flat());
};
