import { memoize } from "./collections.ts";

// Compares the names in a log with those in a spec, across naming conventions, word endings and abbreviations.

/** Splits a name or a message into lowercase words: `RMPrepare2` gives rm, prepare and 2. */
export const splitWords = (text: string): readonly string[] => allWords(text.slice(0, 200));

const allWords = (text: string): readonly string[] =>
  (text.match(/\p{Lu}+(?!\p{Ll})|\p{Lu}?[\p{Ll}\p{Lo}]+|\d+/gu) ?? []).map((word) => word.toLowerCase());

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
  // At the end of a name, "on" is the opposite of "off".
  const significant = words.filter((word) => !FILLERS.has(word) || (word === "on" && words.at(-1) === word));
  return (significant.length > 0 ? significant : words).map(stem);
}, String);

/**
 * Returns a function that lists the names whose words are all in a message, in any order and with any ending. Word
 * breaks may differ: "checked out" has Checkout, and "checkout" has CheckOut. The prefix of an instance is ignored.
 */
export const createNameFinder = (names: readonly string[]): ((message: string) => readonly string[]) => {
  const stemOnce = memoize(stem, String);
  const targets = names.map((name) => {
    const bareName = name.replace(/.*(?:::|!)/, "");
    const words = splitWords(bareName);
    const withJoinedPair = words
      .slice(1)
      .map((word, index) => words.toSpliced(index, 2, `${words[index] ?? ""}${word}`));
    // The second of two words is a particle, as in TurnOn, even if it is a filler elsewhere.
    const forms = [words, [words.join("")], ...withJoinedPair].map((form) => form.map(stem));
    return { name, forms: words.length > 2 ? [...forms, stemsOf(bareName)] : forms };
  });
  const wanted = targets.flatMap(({ forms }) => forms.flat());
  return (message) => {
    const words = allWords(message);
    const stems = new Set<string>();
    for (const [index, word] of words.entries()) {
      const start = /\d/.test(word) ? word : stemOnce(word);
      if (!wanted.some((target) => target.startsWith(start))) continue;
      stems.add(start);
      // A stem may have lost an e or a double letter, as in "timed out" and "rolled back".
      for (const lost of ["", "e", start.slice(-1)])
        if (index + 1 < words.length) stems.add(stem(`${start}${lost}${words[index + 1] ?? ""}`));
    }
    return targets.flatMap(({ name, forms }) =>
      forms.some((form) => form.every((part) => stems.has(part))) ? [name] : [],
    );
  };
};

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

/** These endings change the meaning of a verb, so `check` is no abbreviation of `checkout`. */
const PARTICLE = /^[el]?(?:in|out|up|down|on|off?|back|over)$/;

const wordSimilarity = (left: string, right: string): number => {
  if (left === right) return 1;
  const [short, long] = left.length < right.length ? [left, right] : [right, left];
  if (short.length >= 3 && long.startsWith(short) && !/\d/.test(short))
    return PARTICLE.test(long.slice(short.length)) ? 0 : 0.8;
  return SYNONYMS.has(left) && SYNONYMS.get(left) === SYNONYMS.get(right) ? 0.7 : 0;
};

/** A stem may have lost an e or a double letter, as in `timed out` and `rolled back`. */
const lettersOf = (words: readonly string[]): string => words.join("").replaceAll(/e|(\D)(?=\1)/g, "");

/** Joins adjacent words that are one word in the other name. */
const joinLike = (words: readonly string[], others: readonly string[]): readonly string[] => {
  const [first] = words;
  if (first === undefined) return [];
  for (const other of others.filter((word) => word !== first && word.startsWith(first)))
    for (let count = 2; count <= words.length; count++)
      if (lettersOf(words.slice(0, count)) === lettersOf([other]))
        return [other, ...joinLike(words.slice(count), others)];
  return [first, ...joinLike(words.slice(1), others)];
};

/** Scores each word: 1 if the other name has it, less for an abbreviation or a synonym, and otherwise 0. */
export const scoreWords = (words: readonly string[], others: readonly string[]): readonly number[] => {
  const joined = joinLike(others, words);
  return joinLike(words, others).map((word) =>
    Math.max(0, ...joined.map((other) => wordSimilarity(word, other))),
  );
};

/** Returns whether two names differ at most by abbreviations and synonyms. */
export const areSynonyms = (first: readonly string[], second: readonly string[]): boolean =>
  first.length > 0 && ![...scoreWords(first, second), ...scoreWords(second, first)].includes(0);

const mean = (scores: readonly number[]): number =>
  scores.reduce((sum, score) => sum + score, 0) / scores.length || 0;

/** Compares two names as lists of stems. The result is 1 for the same words, and 0 if they have none in common. */
export const similarity = (logged: readonly string[], specified: readonly string[]): number =>
  logged.length > 0 && logged.join("") === specified.join("")
    ? 1
    : 0.98 * (0.7 * mean(scoreWords(specified, logged)) + 0.3 * mean(scoreWords(logged, specified)));

/** A similarity from which two names count as the same. */
export const SAME_NAME = 0.95;

/** Pairs logged names with those of a spec, the highest scores first, and uses none twice. A score of 0 gives no pair. */
export const pairNames = <Logged>(
  logged: readonly Logged[],
  specified: readonly string[],
  scoreOf: (item: Logged, name: string) => number,
): ReadonlyMap<Logged, string> => {
  const candidates = logged
    .flatMap((item) => specified.map((name) => ({ item, name, score: scoreOf(item, name) })))
    .filter(({ score }) => score > 0)
    .toSorted((first, second) => second.score - first.score);
  const pairs = new Map<Logged, string>();
  const free = new Set(specified);
  for (const { item, name } of candidates) if (!pairs.has(item) && free.delete(name)) pairs.set(item, name);
  return pairs;
};

/** Returns whether a longer name has all words of a name. `Vote` is a part of `RequestVote`. */
export const isPartOfName = (part: string, whole: string): boolean =>
  stemsOf(part).length < stemsOf(whole).length &&
  stemsOf(part).every((word) => stemsOf(whole).includes(word));
