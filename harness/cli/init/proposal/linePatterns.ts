import { groupBy } from "../../../../traces/groupBy.ts";
import { regExpText } from "./code.ts";
import { splitWords } from "./words.ts";

/** A kind of message whose text contains values, such as `client * took the lock`. */
export interface LinePattern {
  /** The message with `*` in place of each value. */
  readonly kind: string;
  /** Has a named group for each value. */
  readonly pattern: RegExp;
}

/** What the spec says about a word. */
export interface Vocabulary {
  readonly isValue: (word: string, previous: string) => boolean;
  readonly isActionWord: (word: string) => boolean;
}

const MAX_PATTERNS = 30;
const MAX_TOKENS = 40;

/** Matches the times with which a line begins, and what a container runtime puts before them. */
const TIMES = /^(?:\[pod\/\S+ )?(?:.{0,60}?\d\d:\d\d:\d\d\S*(?: std(?:out|err) F)?\s+){0,3}/;

/** Matches a log level, and the thread and the logger that may follow it. */
const LEVEL =
  /^(?:.{0,40}?\b(?:TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL)|\[?(?:debug|info|warn|warning|error))\b\s*[\]:]*\s*(?:\[[^\]]*\]\s*)?(?:[\w.$]+\s+[-:]\s+|\w+\.[\w.$]+(?::\d*)?\s+)?/;

/** Matches a value with its quotes or brackets, a word or an id, or a punctuation mark. */
const TOKEN =
  /"[^"]*"|(?<=[=:] ?)(?:\[[^\]]*\]|\{[^}]*\})|[-/]?[\p{L}\p{N}_](?:[\p{L}\p{N}_@/.:-]*[\p{L}\p{N}_])?|\S/gu;

/** The tokens of a message, with null for a value. */
type Template = readonly (string | null)[];

/**
 * Finds the frequent kinds of message. If `hasPayload` is set, fields follow the message, as JSON or as `key=value`.
 * The longest kinds come first, because a pattern may match only the end of a message.
 */
export const findPatterns = (
  messages: readonly string[],
  hasPayload: boolean,
  { isValue, isActionWord }: Vocabulary,
): readonly LinePattern[] => {
  const templates = messages.flatMap((message): readonly Template[] => {
    const text = message.slice(0, 1000).replace(TIMES, "").replace(LEVEL, "");
    const tokens = (hasPayload ? withoutPayload(text) : text).match(TOKEN) ?? [];
    const template = tokens.map((token, index) => {
      const previous = tokens.slice(0, index).findLast((word) => /\p{L}/u.test(word) && word !== "is") ?? "";
      const isWord = /^\p{L}/u.test(token) && token !== "is";
      const isVariable =
        /\d|^["[{]./.test(token) || tokens[index - 1] === "=" || (isWord && isValue(token, previous));
      return isVariable && !isActionWord(token) ? null : token;
    });
    return tokens.length <= MAX_TOKENS && template.some((token) => /\p{L}/u.test(token ?? ""))
      ? [template]
      : [];
  });
  const hasQuotes = messages.some((message) =>
    /"|[=:] ?[[{]/.test(hasPayload ? withoutPayload(message) : message),
  );
  const value = hasQuotes ? String.raw`"[^"]*"|\[[^\]]*\]|\{[^}]*\}|[^\s"]+?` : String.raw`\S+?`;
  return [...groupBy(mergeTemplates(templates, isActionWord), kindOf).values()]
    .toSorted((first, second) => second.length - first.length)
    .slice(0, MAX_PATTERNS)
    .map(([template]) => template)
    .toSorted((first, second) => second.length - first.length)
    .map((template) => ({ kind: kindOf(template), pattern: toPattern(template, value, hasPayload) }));
};

const withoutPayload = (text: string): string => text.replace(/(?:\{"|(?<!\S)(?:"[^"]*"|[^\s=]+)=).*/s, "");

const kindOf = (template: Template): string => template.map((token) => token ?? "*").join(" ");

/** Takes a word for a value, such as a user's name, if messages about an action differ only in that word. */
const mergeTemplates = (
  templates: readonly Template[],
  isActionWord: (word: string) => boolean,
): readonly Template[] => {
  const distinct = [...new Map(templates.map((template) => [kindOf(template), template])).values()].filter(
    (template) => template.some((token) => isActionWord(token ?? "")),
  );
  const places = distinct.flatMap((template) =>
    template.flatMap((word, index) =>
      word === null || /^\p{L}/u.test(word) ? [{ word, context: kindOf(template.with(index, "?")) }] : [],
    ),
  );
  const values = new Set(
    [...groupBy(places, ({ context }) => context).values()]
      .filter((group) => group.length > 1 && !group.some(({ word }) => isActionWord(word ?? "")))
      .flatMap((group) => group.flatMap(({ word }) => word ?? [])),
  );
  if (values.size === 0) return templates;
  const masked = templates.map((template) => template.map((word) => (values.has(word ?? "") ? null : word)));
  return mergeTemplates(masked, isActionWord);
};

/** Names each value after the word before it, or else after it. */
const toPattern = (template: Template, value: string, hasPayload: boolean): RegExp => {
  const names = new Set(["kind", "thread"]);
  const parts = template.map((token, index) => {
    if (token !== null) return regExpText(token);
    const neighbours = [...template.slice(0, index).toReversed(), ...template.slice(index)];
    const word = neighbours.find(
      (other) => /^[A-Za-z][\w.-]*$/.test(other ?? "") && !/^(?:is|the|a)$/.test(other ?? ""),
    );
    const base = index === 0 ? "subject" : splitWords(word ?? "value").join("_");
    let name = base;
    for (let number = 2; names.has(name); number++) name = `${base}_${number}`;
    names.add(name);
    return `(?<${name}>${value})`;
  });
  const isWord = (index: number): boolean => /^[\p{L}\p{N}_]/u.test(template[index] ?? "value");
  const source = parts.map((part, index) =>
    index === 0 ? part : `\\s${isWord(index - 1) && isWord(index) ? "+" : "*"}${part}`,
  );
  return new RegExp(
    `(?<!\\S)${source.join("")}${hasPayload ? '(?=\\s*$|\\s+(?:\\{"|\\S+=|"[^"]*"=))' : "\\s*$"}`,
  );
};
