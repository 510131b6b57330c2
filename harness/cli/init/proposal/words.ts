import { memoize } from "../../../collections.ts";

// Compares the names in a log with those in a spec, across naming conventions, word endings and abbreviations.

/** Splits a name or a message into lowercase words: `RMPrepare2` gives rm, prepare and 2. */
export const splitWords = (text: string): readonly string[] =>
  (text.slice(0, 200).match(/\p{Lu}+(?!\p{Ll})|\p{Lu}?[\p{Ll}\p{Lo}]+|\d+/gu) ?? []).map((word) =>
    word.toLowerCase(),
  );

/** Parses a list of groups, and returns the first word of its group for each word. */
const byFirstWord = (groups: string): ReadonlyMap<string, string> =>
  new Map(
    groups.split(",").flatMap((group) => {
      const words = group.trim().split(" ");
      return words.map((word) => [word, words[0] ?? word] as const);
    }),
  );

const BASE_FORMS = byFirstWord(`send sent, take took taken, write wrote written, lose lost loss, win won,
  begin began begun, buy bought, lend lent, hold held, get got, give gave given, leave left, choose chose chosen,
  sell sold, pay paid payment, withdraw withdrew withdrawn withdrawal, become became, run ran, make made, do did done,
  freeze froze frozen, wake woke woken, build built, spend spent, steal stole stolen, eat ate eaten, go went gone,
  break broke broken, hear heard, find found, receive recv rcv, message msg, request req, response resp, acknowledge ack,
  index idx, count cnt, number num, transaction tx txn, expire expiry, deliver delivery, recover recovery,
  fail failure, succeed success, arrive arrival, remove removal, renew renewal, reserve reservation, acquire acquisition`);

/** Removes the ending of a word, so that `released`, `releasing` and `release` are equal. */
const stem = (word: string): string =>
  (BASE_FORMS.get(word) ?? BASE_FORMS.get(word.replace(/(?:s|d|e?ed|ing)$/, "")) ?? word)
    .replace(/(?<=..)ie[sd]$/, "y")
    .replace(/(?<=..[^s])s$/, "")
    .replace(/(?<=..)(?:ing|(?<!e)ed|(?<=.{3})ion)$/, "")
    .replace(/(?<=..)e$/, "")
    .replace(/(?<=..)(\p{L})\1$/u, "$1");

const FILLERS = new Set("the an of for by on at with is was has been its".split(" "));

/** Returns the stems of the words of a name, without articles and the like. */
export const stemsOf: (text: string) => readonly string[] = memoize((text: string) => {
  const words = splitWords(text);
  const significant = words.filter((word) => !FILLERS.has(word));
  return (significant.length > 0 ? significant : words).map(stem);
}, String);

/** Returns a test for whether a name has one of the given words, with any ending. */
export const hasWordOf = (words: string): ((text: string) => boolean) => {
  const stems = new Set(words.split(/\s+/).map(stem));
  return (text) => stemsOf(text).some((word) => stems.has(word));
};

const SYNONYMS = new Map(
  [
    ...byFirstWord(`acquire take grant obtain allocate assign, request ask reserve try, wait queue pend,
    release free unlock return, start begin, finish end complete do,
    add insert put push enqueue, remove delete pop dequeue, read get, write set, drop lose discard, close shut,
    exit leave, from source src sender, to destination dest dst target receiver recipient, holder owner,
    state status role phase, now time clock`),
  ].map(([word, group]) => [stem(word), group]),
);

const wordSimilarity = (left: string, right: string): number => {
  if (left === right) return 1;
  const [short, long] = left.length < right.length ? [left, right] : [right, left];
  if (short.length >= 3 && long.startsWith(short) && !/\d/.test(short)) return 0.8;
  return SYNONYMS.has(left) && SYNONYMS.get(left) === SYNONYMS.get(right) ? 0.7 : 0;
};

/** Returns the fraction of the words that the other name has too. */
const coverage = (words: readonly string[], others: readonly string[], weightOf: Weight): number => {
  const sum = (scoreOf: (word: string) => number): number =>
    words.reduce((total, word) => total + weightOf(word) * scoreOf(word), 0);
  return (
    sum((word) => Math.max(0, ...others.map((other) => wordSimilarity(word, other)))) / sum(() => 1) || 0
  );
};

type Weight = (stem: string) => number;

/** Compares two names as lists of stems. The result is 1 for the same words, and 0 if they have none in common. */
export const similarity = (
  logged: readonly string[],
  specified: readonly string[],
  weightOf: Weight = () => 1,
): number => {
  if (logged.length > 0 && logged.join("") === specified.join("")) return 1;
  // A stem has lost its last e, so `timed out` is `timeout` only without that letter.
  if (
    logged.length !== specified.length &&
    logged.join("").replaceAll("e", "") === specified.join("").replaceAll("e", "")
  )
    return 0.99;
  // Two adjacent words may be one word in the other name.
  const joined = (words: readonly string[]): readonly string[] => [
    ...words,
    ...words.slice(1).map((word, index) => stem(`${words[index] ?? ""}${word}`)),
  ];
  const recall = coverage(specified, joined(logged), weightOf);
  return 0.98 * (0.7 * recall + 0.3 * coverage(logged, joined(specified), weightOf));
};

/** A similarity from which two names count as the same. */
export const SAME_NAME = 0.95;

const SPELLINGS: readonly ((name: string) => string)[] = [
  (name) => name,
  (name) => name.toLowerCase(),
  (name) => name.toUpperCase(),
  (name) => name.charAt(0).toLowerCase() + name.slice(1),
  ...["_", "-", " ", "."].flatMap((separator) => {
    const join = (name: string): string =>
      name.replaceAll(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|_/g, separator).toLowerCase();
    return [join, (name: string) => join(name).toUpperCase()];
  }),
];

/** Returns the rule by which the log spells the spec's names, such as snake_case after a prefix, if one fits all. */
export const findSpelling = (
  pairs: readonly (readonly [logged: string, specified: string])[],
): ((name: string) => string) | undefined => {
  const [[logged, specified] = ["", ""]] = pairs;
  // A spelling with separators also fits single words, so it comes first.
  return [...SPELLINGS.slice(0, 1), ...SPELLINGS.slice(4), ...SPELLINGS.slice(1, 4)]
    .map((spell) => (name: string) => logged.slice(0, -spell(specified).length) + spell(name))
    .find((spell) => pairs.length > 0 && pairs.every(([text, name]) => spell(name) === text));
};

export interface Match<Left, Right> {
  readonly left: Left;
  readonly right: Right;
  readonly score: number;
}

/** Selects the best matches such that no item is used twice. Equal scores keep their order. */
export const bestMatches = <M extends Match<unknown, unknown>>(matches: readonly M[]): readonly M[] => {
  const selected: M[] = [];
  for (const match of matches.toSorted((first, second) => second.score - first.score))
    if (!selected.some(({ left, right }) => left === match.left || right === match.right))
      selected.push(match);
  return selected;
};
