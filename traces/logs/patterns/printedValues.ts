// Finds where a value ends in a line, as Python, Go, Rust and Java print it: a word, a quoted string or a bracketed list.

/** An error in a line of a log. It has no stack, because no code of the user is involved. */
export class LineError extends Error {
  override readonly stack = "";
}

export const CLOSERS: Readonly<Record<string, string>> = {
  "(": ")",
  "[": "]",
  "{": "}",
  "<": ">",
  '"': '"',
  "'": "'",
};

const MAX_DEPTH = 16;

/** How often a line may be read for one pattern. Only thousands of long values that overlap need more. */
const MAX_PASSES = 50;
const MIN_BUDGET = 1_000_000;

const isQuote = (char: string): boolean => char === '"' || char === "'";
const isOpener = (char: string): boolean => char === "(" || char === "[" || char === "{";
const isCloser = (char: string): boolean => char === ")" || char === "]" || char === "}";
/** A no-break or thin space does not end a word, because it may separate the thousands of a number. */
const isSpace = (char: string): boolean =>
  char === " " || (char >= "\t" && char <= "\r") || char === "\u3000";
const isWordCharacter = (char: string): boolean => /[\p{L}\p{N}_]/u.test(char);

/** Matches between the name and the fields of a Rust struct, as in `Vote { term: 2 }`. */
const STRUCT_FIELDS = / \{ \w+: /y;

/** Matches between the size and the elements of a collection of JavaScript, as in `Set(2) { 1, 2 }`. */
const AFTER_SIZE = /(?<=\b(?:Set|Map)\(\d+\)) \{/y;

export const matchesAt = (pattern: RegExp, text: string, position: number): boolean => {
  pattern.lastIndex = position;
  return pattern.test(text);
};

/** The ASCII characters that neither begin nor end a value. */
const IS_PLAIN = Uint8Array.from({ length: 128 }, (_, code) =>
  Number(/[^\s"'()<>[\]{},;]/.test(String.fromCharCode(code))),
);

const NO_STOP = -1;

const skipPlain = (text: string, start: number, stopCode: number): number => {
  let position = start;
  for (; position < text.length; position += 1) {
    const code = text.charCodeAt(position);
    if (code >= IS_PLAIN.length || IS_PLAIN[code] === 0 || code === stopCode) break;
  }
  return position;
};

/** A sticky expression whose matches begin with the character `first`, a comma or a semicolon. */
export interface Stop {
  readonly pattern: RegExp;
  readonly first: string;
}

/** Reads the values of one text. Its total work is linear in the length of the text; beyond that it throws a `LineError`. */
export class ValueScanner {
  readonly text: string;
  #budget: number;
  /** The latest range that is known to end at its first space. */
  #wordStart = 0;
  #wordEnd = 0;

  constructor(text: string) {
    this.text = text;
    this.#budget = MIN_BUDGET + MAX_PASSES * text.length;
  }

  /** Returns the first position after `start` at which a word begins, or the end of the text. */
  nextWordStart(start: number): number {
    const { text } = this;
    for (let position = start; (position = skipPlain(text, position, NO_STOP)) < text.length; position += 1) {
      const char = text.charAt(position);
      if (isSpace(char) || isOpener(char) || this.#opensString(position)) return position + 1;
    }
    return text.length;
  }

  /**
   * Skips the words from `start` on that have no quote or bracket, and whose space is before `limit`. No value that
   * begins in such a word reaches `limit`. Returns the start of the first other word.
   */
  skipPlainWords(start: number, limit: number): number {
    if (start >= limit) return start;
    const { text } = this;
    let wordStart = start;
    for (let position = start; (position = skipPlain(text, position, NO_STOP)) < limit; position += 1) {
      const char = text[position];
      if (char === " " && text[position + 1] !== "{") wordStart = position + 1;
      else if (char !== "," && char !== ";") break;
    }
    return wordStart;
  }

  /** Returns the position after the quote or bracket that closes the one at `start`, or -1. */
  endOfGroup(start: number): number {
    const { text } = this;
    if (isQuote(text.charAt(start))) return this.#endOfString(start);
    const hasAngles = text[start] === "<";
    let depth = 0;
    for (let position = start; position >= 0 && position < text.length && depth <= MAX_DEPTH;) {
      const char = this.#read(position);
      if (isOpener(char) || (hasAngles && char === "<")) depth += 1;
      else if (isCloser(char) || (hasAngles && char === ">")) depth -= 1;
      position = this.#opensString(position) ? this.#endOfString(position) : position + 1;
      if (depth === 0) return position;
    }
    return -1;
  }

  /** Returns the end of the value at `start`. A word also ends where `stop` matches. */
  endOfValue(start: number, stop?: Stop): number {
    const { text } = this;
    let position = start;
    const stopCode = stop?.first.charCodeAt(0) ?? NO_STOP;
    while ((position = this.#skipPlain(position, stopCode)) < text.length) {
      const char = this.#read(position);
      if (
        text[position + 1] === "{" &&
        /[A-Z]/.test(text.charAt(start)) &&
        (matchesAt(STRUCT_FIELDS, text, position) || matchesAt(AFTER_SIZE, text, position))
      )
        return Math.max(position, this.endOfGroup(position + 1));
      if (
        isSpace(char) ||
        isCloser(char) ||
        (stop && position > start && matchesAt(stop.pattern, text, position))
      )
        break;
      const isFirst = position === start;
      if (isOpener(char) || char === "<" || this.#opensString(position) || (isFirst && isQuote(char))) {
        const end = this.endOfGroup(position);
        if (end < 0) return this.#nextSpace(position);
        if (isFirst && /^[,;]\S/.test(text.slice(end, end + 2))) return end;
        position = end;
      } else if ((isQuote(char) || char === ">") && !isWordCharacter(text.charAt(position + 1))) break;
      else position += 1;
    }
    return position;
  }

  /** Splits the text at a sticky expression, except inside quotes and brackets. */
  split(separator: RegExp): readonly string[] {
    const { text } = this;
    const parts: string[] = [];
    let start = 0;
    for (let position = 0; position < text.length;) {
      const char = this.#read(position);
      if (matchesAt(separator, text, position)) {
        parts.push(text.slice(start, position));
        start = position = separator.lastIndex;
      } else if (isOpener(char) || char === "<" || this.#opensString(position))
        position = Math.max(this.endOfGroup(position), position + 1);
      else position += 1;
    }
    return [...parts, text.slice(start)];
  }

  /** A quote after a letter is an apostrophe or a closing quote, except in Python's `b'text'`. */
  #opensString(position: number): boolean {
    const { text } = this;
    return (
      isQuote(text.charAt(position)) &&
      /(?:^|[\s=:,([{<])b?$/.test(text.slice(Math.max(0, position - 2), position))
    );
  }

  #skipPlain(start: number, stopCode: number): number {
    const end = skipPlain(this.text, start, stopCode);
    this.#spend(end - start);
    return end;
  }

  #nextSpace(start: number): number {
    if (start < this.#wordStart || start >= this.#wordEnd) {
      this.#wordStart = this.#wordEnd = start;
      while (this.#wordEnd < this.text.length && !isSpace(this.#read(this.#wordEnd))) this.#wordEnd += 1;
    }
    return this.#wordEnd;
  }

  #endOfString(start: number): number {
    for (let position = start + 1; position < this.text.length; position += 1) {
      const char = this.#read(position);
      const isApostrophe = char === "'" && isWordCharacter(this.text.charAt(position + 1));
      if (char === this.text[start] && !isApostrophe) return position + 1;
      if (char === "\\") position += 1;
    }
    return -1;
  }

  #read(position: number): string {
    this.#spend(1);
    return this.text.charAt(position);
  }

  #spend(characters: number): void {
    if ((this.#budget -= characters) < 0)
      throw new LineError("this line has too many places where a very long value could begin");
  }
}

/** Removes the punctuation of a sentence from the end of a word. */
export const withoutPunctuation = (word: string): string => {
  if (!",;:.".includes(word.charAt(word.length - 1))) return word;
  if (word.length > 3 && word.endsWith("...")) return word.slice(0, -3);
  return word.length > 1 && !word.endsWith("::") ? word.slice(0, -1) : word;
};

/** A value in quotes or brackets, and the name before them, as in `Some(1)` or `map[a:1]`. */
export interface Group {
  readonly name: string;
  readonly opener: string;
  readonly content: string;
}

/** Returns the parts of a value that consists of one group. Throws a `LineError` if the group is not closed. */
export const parseGroup = (text: string): Group | undefined => {
  if (skipPlain(text, 0, NO_STOP) === text.length) return undefined;
  const [, sized, elements] = /^(Set|Map)\(\d+\) \{(.*)\}$/s.exec(text) ?? [];
  if (sized !== undefined) return { name: sized, opener: "(", content: elements ?? "" };
  const [start] = /^(?:b?["']|\[\][\w.]+\{|&?[\w.:]*(?:[([]| ?\{))/.exec(text) ?? [];
  if (start === undefined) return undefined;
  const opener = start.slice(-1);
  const end = new ValueScanner(text).endOfGroup(start.length - 1);
  if (end < 0)
    throw new LineError(`its ${opener} is not closed, or has over ${MAX_DEPTH} levels of brackets`);
  return end < text.length
    ? undefined
    : { name: start.slice(0, -1).trim(), opener, content: text.slice(start.length, -1) };
};

const NAMED_COLLECTIONS = {
  set: /^(?:Hash|LinkedHash|Tree|Sorted|List|Bit|NonEmpty)?Set$/,
  list: /^(?:(?:NonEmpty)?(?:List|Vector|Chain)|(?:Indexed|Array)?Seq|(?:Array|List)?Buffer|WrappedArray|ArrayDeque|Queue|Stack)$/,
  map: /^(?:Hash|LinkedHash|Tree|Sorted|List|Vector|Trie)?Map$/,
};

/** Returns the kind of a collection that is printed as Scala does it, as in `Set(1, 2)`. `Err(1)` is none. */
export const namedKindOf = ({ name, opener }: Group): keyof typeof NAMED_COLLECTIONS | undefined =>
  opener === "("
    ? (["set", "list", "map"] as const).find((kind) => NAMED_COLLECTIONS[kind].test(name))
    : undefined;

/** Splits the content of such a collection. A space never separates its elements. */
export const splitAtCommas = (content: string): readonly string[] =>
  content.trim() === "" ? [] : new ValueScanner(content).split(/,/y).map((item) => item.trim());

/** Splits the content of a list at its commas or, as Go prints lists, at its spaces. */
export const splitItems = (content: string): readonly string[] => {
  const scanner = new ValueScanner(content.trim());
  const items = scanner.split(/,/y).map((item) => item.trim());
  // Python prints a tuple with one element as `(1,)`.
  if (items.at(-1) === "") return items.slice(0, -1);
  if (items.length > 1) return items;
  // Go prints an empty string as nothing, as in `{name: term:1}`.
  const isGoStruct = scanner.split(/(?<!:):(?![\s:])/y).length > 1;
  return scanner.split(isGoStruct ? /\s+/y : /(?<![:=\s])\s+(?![\s=]|\{ )/y);
};

/** Splits an entry of a map or a field of a struct. Returns undefined unless it has exactly one separator. */
export const splitEntry = (item: string): readonly string[] | undefined =>
  [/ [-=]> /y, /: /y, /=/y, /:/y]
    .map((separator) => new ValueScanner(item).split(separator).map((part) => part.trim()))
    .find((parts) => parts.length === 2);
