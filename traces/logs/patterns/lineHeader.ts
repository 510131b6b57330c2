// Recognizes what a logger puts around a message. Text that may as well be a part of the message does not count:
// `raft:` and `[raft]` have the same form as `rejected:` and `[rejected]`. The layouts are frozen: change them only to
// correct a wrong verdict, because the key `header` declares any other.

import { detached } from "../logEntry.ts";
import { mayBeOutcome } from "./outcomeWords.ts";
import { matchesAt } from "./printedValues.ts";
import { TIMESTAMP } from "../times/timeScanner.ts";

const either = (...sources: readonly string[]): string => `(?:${sources.join("|")})`;

const LOGGER_KEYS =
  "time|timestamp|ts|level|lvl|severity|logger|caller|pid|tid|thread|hostname|trace_id|span_id";

/** A pair of logfmt that a logger adds. */
export const LOGGER_PAIR: string = either(
  String.raw`(?:${LOGGER_KEYS})=(?:"[^"]*"|[^\s,;|]*(?:,\d+)?)`,
  String.raw`source=\S+:\d+|t=\d{4}-\S+`,
);

/** A sign that touches the next word, as in `-sdown`, is no separator. */
const GAP = String.raw`(?:[\s|:,\]]|[-#*.>]{1,3}(?=\s)|(?<=\w)-)*`;

const BRACKETS = String.raw`\[(?:[^[\]]|\[[^[\]]*\])*\]`;
const NUMBER = String.raw`#?\d+(?![\w.])`;
const QUALIFIED = String.raw`[A-Za-z_][\w$-]*(?:(?:\.|::|/)[\w$-]+)+`;
const SOURCE_LINE = String.raw`[\w./@-]+\.(?:go|py|rs|java|kt|scala|[cm]?[jt]s|cc?|cpp|h|cs|rb|erl|exs?|php):\d+`;

const TIME = either(
  // syslog adds the host and the process, and a container runtime the stream.
  String.raw`${TIMESTAMP.source}(?:(?: \S+)? [\w./()-]+\[\d+\]:| \S+ kernel:| std(?:out|err) F\b)?`,
  String.raw`\d{4}-\d\d-\d\d|\d\d?:\d\d(?:[AP]M)?|\d{6} \d{6}|1\d{9,18}(?:\.\d+)?|(?<=^|\[ *)\d+\.\d{3,}(?!\.)`,
);

/** What may be anywhere in a header: a time, a process, a thread or a line of code. */
const CONTEXT = `(?:${either(
  String.raw`(?:\[ *)?${TIME}(?!\w)`,
  LOGGER_PAIR,
  String.raw`\[(?:main|-|[\w.#-]*(?:[Tt]hread|(?:exec|[Ww]orker)-\d)[\d#-]*|pod/[\w./-]+)\]`,
  String.raw`(?:\d+ +|\[)?${SOURCE_LINE}`,
  // nginx, Redis, Docker Compose, Ruby and the priority of syslog.
  String.raw`\d+#\d+:(?: \*\d+)?|^\d+:[MSCX] |^[\w.-]+[-_]\d+ +\||^[DIWEF], |^<\d+>`,
)}${GAP})*`;

const LEVEL = String.raw`(?:\[ *)?${either(
  "TRACE|DEBUG|INFO|NOTICE|WARN(?:ING)?|ERROR|CRIT(?:ICAL)?|FATAL|SEVERE|FINE|LOG|TRC|DBG|INF|WRN|ERRO?|DEBU",
  "[Tt]race|[Dd]ebug|[Ii]nfo|[Nn]otice|[Ww]arn(?:ing)?",
  String.raw`(?<=[[\t])(?:[Ee]rror|[Ff]atal)(?= *[\]\t])`,
)}\b(?:\[\d+\])?`;

/** A plain word is the name of a logger only in a place where no message can be. */
const LOGGER = either(
  String.raw`(?<=[A-Z]:)[\w.]+:(?!\s)`,
  String.raw`(?<=^\[[^\]]*)[\w:]+\]`,
  String.raw`(?<=\t)[\w.-]+\t${SOURCE_LINE}`,
  String.raw`(?<=\| )[\w.]+:[\w<>]+:\d+ - `,
  String.raw`(?:${either(BRACKETS, NUMBER, String.raw`\w+\{[^{}]*\}`)}${GAP}){0,4}${either(
    String.raw`${QUALIFIED}(?::\d+)?(?= *:(?:\s|$)| +[-|] |\t)`,
    String.raw`\[${QUALIFIED}\]`,
    String.raw`(?:[A-Z][a-z]+){2,}(?::\d+)? +- `,
    String.raw`\[\S+@\d+\] - `,
  )}`,
);

const THREADS = `(?:${either(BRACKETS, NUMBER)}${GAP}){0,3}`;

/** Matches every text, at least with no characters. */
const HEADER = new RegExp(
  [
    `^${GAP}${CONTEXT}`,
    String.raw`(?:(?:${THREADS}(?:(?<=\d\W+)[\w.-]+\s${GAP})??)??${LEVEL}${GAP}${CONTEXT})?`,
    `(?:(?<!^)${LOGGER}${GAP}${CONTEXT})?`,
    `(?:(?:msg|message|event)=["']?)?`,
  ].join(""),
  "y",
);

/**
 * The most common start of a header, up to its zone. `HEADER` takes all of it whatever its digits are, so only the text
 * after it decides where the header ends.
 */
const LEADING_TIME = /\d{4}[/-]\d\d[/-]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?=(?:Z|[+-]\d\d:\d\d)? )/y;

/** Most logs have few levels, loggers and threads. */
const MAX_KNOWN = 1000;

/** By the text after a leading time, the length of its end that is no header. */
const restLengths = new Map<string, number>();

/** Bounds the work for one line. */
export const MAX_HEADER_LENGTH = 400;

/** Removes the time, the level, the thread and the logger from the beginning of a line. */
export const withoutHeader = (text: string): string => {
  if (text.length > MAX_HEADER_LENGTH || !matchesAt(LEADING_TIME, text, 0)) return text && removeHeader(text);
  const key = text.slice(LEADING_TIME.lastIndex);
  let length = restLengths.get(key);
  if (length === undefined) {
    if (restLengths.size === MAX_KNOWN) restLengths.clear();
    restLengths.set(detached(key), (length = removeHeader(text).length));
  }
  return text.slice(text.length - length);
};

const removeHeader = (text: string): string => {
  HEADER.lastIndex = 0;
  HEADER.test(text.slice(0, MAX_HEADER_LENGTH));
  const end = HEADER.lastIndex;
  return text.slice(findOutcome(text.slice(0, end)) ?? end);
};

/** The name of a logger or thread before the mark that ends it. Of `org.acme.Poll`, only `Poll` counts. */
const LAST_NAME = /(?<![\w$-])[A-Za-z][\w$-]*(?=(?::\d+)?(?: *[\]|\t]| *:(?!:)| +- ))/g;

const IS_LEVEL = new RegExp(`^${LEVEL}$|^(?:error|fatal)$`);

const outcomeNames = new Map<string, boolean>();

const isOutcomeName = (name: string): boolean => {
  const known = outcomeNames.get(name);
  if (known !== undefined) return known;
  if (outcomeNames.size === MAX_KNOWN) outcomeNames.clear();
  const isOutcome = mayBeOutcome(name);
  outcomeNames.set(detached(name), isOutcome);
  return isOutcome;
};

/** `vote.rejected:`, `PreVote -` and `[rejected] INFO` have the form of a header, but may say what happened. */
const findOutcome = (header: string): number | undefined => {
  LAST_NAME.lastIndex = 0;
  for (let match; (match = LAST_NAME.exec(header)) !== null;) {
    const { 0: name, index } = match;
    if (isOutcomeName(name) && !(IS_LEVEL.test(name) && !/[.:]/.test(header.charAt(index - 1))))
      return header.slice(0, index).search(/[[\w.$-]*$/);
  }
  return undefined;
};

/** Matches the logger that Kafka's layout puts after the message. */
export const TRAILING_LOGGER: RegExp = / \((?:[a-z]\w*\.){2,}[\w$]+(?<!Exception|Error)\)\s*$/;
