import { isObject } from "../format/jsonValue.ts";
import { isCommonWord, isOutcomeWord } from "./commonWords.ts";

// A line that is no step may have a password, and nothing tells a password from another word. So the shape of a line
// shows only what is known to be harmless: punctuation, the keys of pairs, the words of the spec or the config file, and
// those of commonWords.ts. Everything else is a value.

/** Recognizes the words that the user has written in the spec or the config file. */
export type IsDeclared = (word: string) => boolean;

const NOTHING_DECLARED: IsDeclared = () => false;

/** The text between spaces and delimiters, without the mark that ends a sentence. */
const PIECE = /(?:[^\s=,;:()[\]{}<>"'`|.!?]|[.!?]+(?![\s.!?"')\]]|$)|(?<=\p{L})'(?=\p{L}))+/gu;

/** A key of logfmt. Base64 has capitals, and its padding is not followed by a value. */
const KEY = /(?<![^\s,;([{])(?<![=:] )[a-z_][a-z_.-]*(?==[^\s=,;)\]}])/y;

const QUOTED = /(?<![\p{L}\d])(["'`])(?:\\.|(?!\1)[^\\])*(?:\1|$)/gu;

/** Returns the start and the end of each value in a text. */
export const findValues = (
  text: string,
  isDeclared = NOTHING_DECLARED,
): readonly (readonly [start: number, end: number])[] => {
  const quotes = [...text.matchAll(QUOTED)];
  const isShown = (piece: string, start: number): boolean => {
    if (/^(?:[-*#/+.]+|[^\p{L}\p{N}])$/u.test(piece) || isDeclared(piece)) return true;
    const quote = quotes.find(({ 0: { length }, index }) => index < start && start < index + length);
    const isKeyOfJson = quote?.[0].length === piece.length + 2 && text[start + piece.length + 1] === ":";
    KEY.lastIndex = start;
    if (quote === undefined && KEY.exec(text)?.[0] === piece) return true;
    const isValue =
      (quote !== undefined && !isKeyOfJson) || /[=:] ?$/.test(text.slice(Math.max(0, start - 2), start));
    return piece
      .split(/(?<=.)[-_.](?=.)|(?<=\p{Ll})(?=\p{Lu})/u)
      .every((word) => isDeclared(word) || (isValue ? isOutcomeWord : isCommonWord)(word.toLowerCase()));
  };
  return [...text.matchAll(PIECE)].flatMap(({ 0: piece, index }) =>
    isShown(piece, index) ? [] : [[index, index + piece.length] as const],
  );
};

/** Returns a text with `*` in place of its values. As a pattern of `maySkip`, it matches the text. */
export const shapeOf = (text: string, isDeclared = NOTHING_DECLARED): string =>
  findValues(text, isDeclared)
    .reduceRight((shape, [start, end]) => `${shape.slice(0, start)}*${shape.slice(end)}`, text)
    .replaceAll(/\*(?:[-+=:.,/ ]*\*)+/g, "*");

/** Matches a name that a programmer may have given to a field, unlike an id that serves as a key. */
export const FIELD_NAME: RegExp = /^[@a-z_][a-z_.-]{0,31}$/i;

const NAME_FIELD = /^(?:event(?:_?(?:name|type))?|action|op|type|kind|operationName)$/i;

/** Returns whether a text has the form of the name of a kind of record, as in `"event": "gossip_round"`. */
export const isKindName = (text: string): boolean => /^(?=.{1,32}$)[a-z][a-z_.-]*(?:\d[a-z]?)?$/i.test(text);

/** Returns whether the message of a record is such a name, or only lists the names of its fields. */
export const namesKind = (record: unknown, message: string): boolean => {
  if (typeof record === "string")
    return isKindName(message) && /(?:^| )event="?([\w.-]+)/.exec(record)?.[1] === message;
  // A duplicate key has a getter that throws.
  const hasMessage = (field: string): boolean =>
    Object.getOwnPropertyDescriptor(record, field)?.value === message;
  if (!isObject(record)) return false;
  const fields = Object.keys(record);
  return message === `{${fields.join(", ")}}`
    ? fields.every((field) => FIELD_NAME.test(field))
    : fields.some((field) => hasMessage(field) && NAME_FIELD.test(field) && isKindName(message));
};
