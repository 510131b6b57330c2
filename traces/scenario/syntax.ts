import { linksOf, PROMPT_DETECTION, type DetectionDelay, type Link, type Range } from "./faults.ts";

// The syntax of .scenario files, which the schedules of real clusters and our simulated clusters share.

/** The text of a scenario and its file name, which is used only in problems. */
export interface ScenarioSource {
  readonly text: string;
  readonly file: string;
}

/** The words of a statement after its verb, with its source text and line. */
export interface Statement {
  readonly words: readonly string[];
  readonly text: string;
  readonly line: number;
}

/** A verb whose arguments are parsed into a command. */
export interface CommandVerb<Command> {
  readonly usage: string;
  readonly read: (words: readonly string[], cluster: NodeScope) => ParseResult<Command>;
}

/** The nodes that a statement may refer to. */
export interface NodeScope {
  readonly nodes: readonly string[];
}

/**
 * An error in a scenario file. It has the same shape as a Problem.
 */
export interface ScenarioProblem {
  readonly code: ScenarioCode;
  readonly message: string;
  readonly file: string;
  /** The 1-based line number. */
  readonly line: number;
  /** The suggested fix. */
  readonly repair: string;
}

type ScenarioCode =
  /** An unknown verb, node, event, property or value. */
  | "SCN001"
  /** An invalid number or range. */
  | "SCN003"
  /** Missing or extra arguments. */
  | "SCN006"
  /** A statement that is too late, repeated or missing. Without `run` and `expect`, a scenario could never fail. */
  | "SCN007"
  /** A scenario that exceeds the limit on its size or on the number of inputs. */
  | "SCN011"
  /** A command that cannot be executed at its scheduled time. */
  | "SCN012";

/** A parsed value, or all problems that were found. */
export type Parsed<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly problems: readonly ScenarioProblem[] };

/** The reason why a statement is rejected. The parser adds the file and line. */
export interface ParseError {
  readonly errorCode: ScenarioCode;
  readonly message: string;
  /** The suggested fix. */
  readonly repair: string;
}

/** A parsed value or a parse error. Values never have the key `errorCode`. */
export type ParseResult<T> = T | ParseError;

export const parseError = (errorCode: ScenarioCode, message: string, repair: string): ParseError => ({
  errorCode,
  message,
  repair,
});

export const isParseError = <T>(result: ParseResult<T>): result is ParseError =>
  typeof result === "object" && result !== null && "errorCode" in result;

/** Creates the error for missing, extra or misplaced arguments. */
export const usageError = (usage: string): ParseError =>
  parseError("SCN006", "missing, extra or misplaced arguments", `usage: ${usage}`);

/** The maximum duration, one day. A longer duration is probably a typo. */
const MAX_DURATION_MS = 86_400_000;

/** Parses a non-negative integer. */
export const parseNumber = (word: string, max: number): ParseResult<number> => {
  if (!/^-?\d+$/.test(word))
    return parseError("SCN003", `"${word}" is not a whole number`, "use digits only, without a unit");
  const value = Number(word);
  if (value < 0) return parseError("SCN003", `${word} is negative`, "write 0 or more");
  return value <= max ? value : parseError("SCN003", `${word} is too large`, `write at most ${max}`);
};

/** Parses a duration in milliseconds. */
export const parseMs = (word: string): ParseResult<number> => parseNumber(word, MAX_DURATION_MS);

/** Parses a clock rate, such as "0.5" or "2". */
export const parseFactor = (word: string): ParseResult<number> => {
  if (!/^-?\d+(\.\d+)?$/.test(word))
    return parseError("SCN003", `"${word}" is not a number`, "write a factor such as 0.5 or 2");
  const value = Number(word);
  if (value < 0) return parseError("SCN003", `${word} is negative`, "write a factor from 0.1 to 10");
  const isInRange = value >= 0.1 && value <= 10;
  return isInRange
    ? value
    : parseError("SCN003", `the clock rate ${word} is out of range`, "write a factor from 0.1 to 10");
};

export const parseNode = (word: string, { nodes }: NodeScope): ParseResult<string> =>
  nodes.includes(word)
    ? word
    : parseError("SCN001", `there is no node "${word}"`, `use one of ${nodes.join(", ")}`);

/** Parses an inclusive range, such as "1..5". */
export const parseRange = (word: string): ParseResult<Range> => {
  const [low, high, ...extra] = word.split("..");
  if (low === undefined || high === undefined || extra.length > 0)
    return parseError("SCN003", `"${word}" is not a range`, "write MIN..MAX, as in 1..5");
  const [min, max] = [parseMs(low), parseMs(high)];
  if (isParseError(min)) return min;
  if (isParseError(max)) return max;
  return min <= max
    ? { min, max }
    : parseError("SCN003", `the range ${word} is empty`, `write ${max}..${min}`);
};

/** Parses a directed link, such as "S1>S2". */
export const parseLink = (word: string, cluster: NodeScope): ParseResult<Link> => {
  const [from, to, ...extra] = word.split(">").map((end) => parseNode(end, cluster));
  if (from === undefined || to === undefined || extra.length > 0)
    return parseError("SCN006", `"${word}" is not a link`, "write FROM>TO, as in S1>S2");
  if (isParseError(from)) return from;
  if (isParseError(to)) return to;
  return from === to
    ? parseError("SCN006", `${word} is not a link`, "name two different nodes")
    : { from, to };
};

export const linksUsage = "A B | A>B | NODES | NODES";

export const detectionUsage = "[noticed in MIN..MAX | unnoticed]";

/**
 * Parses a set of links: "S1 S2" is both directions, "S1>S2" is one direction, and "S1 | S2 S3" is all links
 * between the two sides.
 */
export const parseLinks = (
  words: readonly string[],
  cluster: NodeScope,
  usage: string,
): ParseResult<readonly Link[]> => {
  const [first, second, ...extra] = words;
  if (first === undefined) return usageError(usage);
  if (words.includes("|")) return parseSides(words, cluster, usage);
  if (second === undefined) {
    const link = parseLink(first, cluster);
    return isParseError(link) ? link : [link];
  }
  return extra.length > 0 ? usageError(usage) : parseSides([first, "|", second], cluster, usage);
};

/**
 * Splits the optional `noticed` or `unnoticed` clause from the preceding words. The default is prompt
 * detection.
 */
export const parseDetection = (words: readonly string[]): ParseResult<DetectionClause> => {
  if (words.at(-1) === "unnoticed") return { precedingWords: words.slice(0, -1), detectionDelay: null };
  const start = words.indexOf("noticed");
  if (start === -1) return { precedingWords: words, detectionDelay: PROMPT_DETECTION };
  const [inWord, range, ...extra] = words.slice(start + 1);
  if (inWord !== "in" || range === undefined || extra.length > 0)
    return parseError("SCN006", "missing, extra or misplaced arguments", "usage: noticed in MIN..MAX");
  const detectionDelay = parseRange(range);
  return isParseError(detectionDelay)
    ? detectionDelay
    : { precedingWords: words.slice(0, start), detectionDelay };
};

/** A detection delay and the words that precede its clause. */
interface DetectionClause {
  readonly precedingWords: readonly string[];
  readonly detectionDelay: DetectionDelay;
}

const parseSides = (
  words: readonly string[],
  cluster: NodeScope,
  usage: string,
): ParseResult<readonly Link[]> => {
  const separatorIndex = words.indexOf("|");
  const sides = [words.slice(0, separatorIndex), words.slice(separatorIndex + 1)];
  if (sides.some((side) => side.length === 0)) return usageError(usage);
  const nodes: string[] = [];
  for (const word of sides.flat()) {
    const node = parseNode(word, cluster);
    if (isParseError(node)) return node;
    if (nodes.includes(node)) return parseError("SCN006", `${node} is listed twice`, "name each node once");
    nodes.push(node);
  }
  const [left, right] = [nodes.slice(0, separatorIndex), nodes.slice(separatorIndex)];
  return left.flatMap((from) => right.flatMap((to) => linksOf([from, to])));
};

export const unknownVerb = (name: string, knownVerbs: Iterable<string>): ParseError =>
  parseError("SCN001", `unknown verb "${name}"`, `use one of ${[...knownVerbs].join(", ")}`);

/** Scenarios are meant to be read by people. Longer generated runs should use random schedules instead. */
const MAX_CHARACTERS = 1_000_000;
const MAX_STATEMENTS = 5000;

const tooLongError = parseError(
  "SCN011",
  `the scenario is longer than ${MAX_STATEMENTS} statements or ${MAX_CHARACTERS} characters`,
  "split it, or use random schedules",
);

const splitStatements = (text: string): readonly Statement[] =>
  text
    .split(/\r?\n/)
    .flatMap((line, index) =>
      (line.split("#")[0] ?? "").split(";").map((part) => ({ text: part.trim(), line: index + 1 })),
    )
    .filter((statement) => statement.text !== "")
    .map((statement) => ({ ...statement, words: statement.text.split(/\s+/) }));

/** Splits a scenario into its statements, without comments. */
export const readStatements = (text: string): ParseResult<readonly Statement[]> => {
  if (text.length > MAX_CHARACTERS) return tooLongError;
  const statements = splitStatements(text);
  return statements.length > MAX_STATEMENTS ? tooLongError : statements;
};

export const toProblem = (
  file: string,
  line: number,
  { errorCode, message, repair }: ParseError,
): ScenarioProblem => ({
  code: errorCode,
  message,
  file,
  line,
  repair,
});
