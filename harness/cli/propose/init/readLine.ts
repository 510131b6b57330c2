import { isObject } from "../../../../traces/format/jsonValue.ts";
import { isKindName, namesKind, shapeOf } from "../../../../traces/logs/lineShape.ts";
import { isWord, messageIn, patternParts, tokenize, withoutUnknownWords, type Token } from "../lineTokens.ts";
import { isOutcomeField } from "../../../../traces/logs/patterns/outcomeWords.ts";
import { fieldSourcesOf, textsOf } from "../../../../traces/logs/patterns/recordText.ts";
import { findEmbeddedJson, messageOf } from "../../../../traces/logs/recordKinds.ts";
import { findByName, type Action, type SpecOutline, type Target } from "./specOutline.ts";

/** What one record shows. Only equal names connect it to the spec. */
export interface Line {
  /** The shape of its message, which has no value and no uncommon word. Lines of one kind have the same. */
  readonly pattern: string;
  readonly hasWord: boolean;
  /** The action whose name is the whole message, apart from `key=value`. */
  readonly action: Action | undefined;
  /** The pairs in the message, and the fields next to it. */
  readonly fields: readonly Field[];
  /** For each `{_}`, the part of its text that may tell what happened. */
  readonly hidden: readonly string[];
}

export interface Field {
  readonly name: string;
  readonly isInMessage: boolean;
  /** The parameter or variable of that name. */
  readonly target: Target | undefined;
}

/** The fields that loggers add. If the spec has such a name too, only the user knows which is meant. */
const LOGGER_FIELD =
  /^[@_]*(?:t|ts|time|asctime|timestamp|level|levelname|lvl|severity|pid|thread|hostname|logger|caller|stream)$/i;

const MESSAGE_KEY = /^(?:msg|message|event)$/;

/** Reads a record for a row of `patterns`. */
export const readLine = (record: unknown, outline: SpecOutline): Line => {
  const texts = textsOf(record);
  const [message = "", ...outerTexts] = texts;
  const kindName = messageOf(record);
  const isNamed = namesKind(record, kindName);
  const isShown = (word: string): boolean => (isNamed && word === kindName) || outline.isDeclared(word);
  const tokens = tokenize(messageIn(message), isShown);
  const pairs = findPairs(tokens);
  const action = findByName(outline.actions, textWithoutPairs(tokens));
  const entries = [...fieldSourcesOf(record, outerTexts), findEmbeddedJson(message)?.[1]]
    .flatMap(entriesOf)
    .filter(([, value]) => !texts.some((text) => text === value));
  const fields = toFields(
    [...pairs.map(({ key, value }) => [key, value.text, true] as const), ...entries],
    action,
    outline,
  );
  const targetOf = (key: string | undefined): Target | undefined =>
    fields.find(({ name }) => name === key)?.target;
  const shape = withoutUnknownWords(
    tokens.map((token, index) => (targetOf(keyAt(tokens, index)) ? { ...token, isValue: true } : token)),
    isShown,
  );
  const targets = shape.map((_, index) => targetOf(keyAt(shape, index)));
  return {
    pattern: patternParts(shape)
      .map((part, index) => part.replace("{_}", `{${targets[index]?.name ?? "_"}}`))
      .join(""),
    hasWord: shape.some(isWord),
    action,
    fields: fields.map((field) =>
      field.isInMessage && !targets.includes(field.target) ? { ...field, target: undefined } : field,
    ),
    hidden: shape.flatMap(({ text, isValue }, index) =>
      isValue && targets[index] === undefined ? withoutIds(text, keyAt(shape, index)) : [],
    ),
  };
};

/** Reads a record for a `fromLog` that selects by a field. The pattern is the value of that field. */
export const readByField = (record: unknown, field: string, outline: SpecOutline): Line => {
  const entries = entriesOf(record);
  const [, value] = entries.find(([name]) => name === field) ?? [];
  const text = typeof value === "string" ? value : "";
  const action = findByName(outline.actions, text);
  const isShown =
    action !== undefined ||
    namesKind(record, text) ||
    (isKindName(text) && shapeOf(text, outline.isDeclared) === text);
  const pattern = isShown ? text : "";
  const others = entries.filter(([name]) => name !== field);
  return { pattern, hasWord: pattern !== "", action, fields: toFields(others, action, outline), hidden: [] };
};

type Entry = readonly [name: string, value: unknown, isInMessage?: boolean];

/** A duplicate key has a getter that throws. */
export const entriesOf = (source: unknown): readonly Entry[] =>
  Object.keys(isObject(source) ? source : {}).map((name) => [
    name,
    Object.getOwnPropertyDescriptor(source, name)?.value,
  ]);

/** Leaves out the logger's fields. A field gets no target if another has it too, or if it may show only a part of it. */
const toFields = (entries: readonly Entry[], action: Action | undefined, { variables }: SpecOutline) => {
  const known = [...(action?.parameters ?? []), ...variables];
  const targets = entries.map(([name]) => findByName(known, name));
  return entries.flatMap(([name, value, isInMessage = false], index): Field | [] => {
    const target = targets[index];
    if (LOGGER_FIELD.test(name)) return target === undefined ? [] : { name, isInMessage, target: undefined };
    const isComposite = typeof value === "string" ? /^(?:map)?[[({]/.test(value) : value instanceof Object;
    const isCertain =
      targets.indexOf(target) === targets.lastIndexOf(target) && target?.isComposite === isComposite;
    return { name, isInMessage, target: isCertain ? target : undefined };
  });
};

/** Returns the key of a token that is the whole value in `key=value`. */
const keyAt = (tokens: readonly Token[], index: number): string | undefined => {
  const next = tokens[index + 1];
  const isWhole = next === undefined || next.followsSpace || next.text === ",";
  return isWhole && tokens[index - 1]?.text === "=" && tokens[index]?.followsSpace === false
    ? tokens[index - 2]?.text
    : undefined;
};

const findPairs = (tokens: readonly Token[]) =>
  tokens.flatMap((value, index) => {
    const key = keyAt(tokens, index);
    return key === undefined || MESSAGE_KEY.test(key) ? [] : { key, value };
  });

/** Of `user=ann event=rent`, this is `rent`. */
const textWithoutPairs = (tokens: readonly Token[]): string =>
  tokens
    .filter((_, index) => {
      const key = keyAt(tokens, index);
      if (key !== undefined) return MESSAGE_KEY.test(key);
      return (keyAt(tokens, index + 1) ?? keyAt(tokens, index + 2)) === undefined;
    })
    .map(({ text, followsSpace }) => (followsSpace ? " " : "") + text)
    .join("")
    .trim();

const CODE_KEY = /^(?:rc|rv|ret|exit)$|code$/i;
const HEXADECIMAL = /\b(?:0x)?(?=[a-f]*\d|[a-f]{8})[\da-f]+\b|-[a-f]{4}(?=-)/gi;

/** Keeps the words of `pb.v1.Denied`, the sign of `-1` and the number in `status=404`, but nothing of `n1`. */
const withoutIds = (text: string, key = ""): string => {
  if (CODE_KEY.test(key) || isOutcomeField(key)) return text;
  const words = /\d/.test(text) ? /^-|\p{L}{2,}/gu : /\p{L}+/gu;
  return (text.replaceAll(HEXADECIMAL, "0").match(words) ?? []).join(" ");
};
