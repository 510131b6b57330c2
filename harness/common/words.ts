import { memoize } from "./collections.ts";

// Finds the names of a spec in a log, across naming conventions, word endings and abbreviations. It serves hints and
// the order of rows, and never chooses an action.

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
export const stemsOf = (text: string): readonly string[] => {
  const words = splitWords(text);
  // At the end of a name, "on" is the opposite of "off".
  const significant = words.filter((word) => !FILLERS.has(word) || (word === "on" && words.at(-1) === word));
  return (significant.length > 0 ? significant : words).map(stem);
};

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
