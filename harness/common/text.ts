import { escapeCharacter } from "../../traces/format/jsonValue.ts";
import { closeName, type Problem } from "../../traces/problem.ts";

/** The length at which values are truncated in human-readable output. */
const MAX_VALUE_LENGTH = 200;

/** Returns whether `truncateText` would shorten a text. */
export const needsTruncation = (text: string, maxLength = MAX_VALUE_LENGTH): boolean =>
  text.length > maxLength;

export const firstLine = (text: string): string => text.split("\n", 1).join("");

/** Truncates a long text, and appends its original length. */
export const truncateText = (text: string, maxLength = MAX_VALUE_LENGTH): string =>
  !needsTruncation(text, maxLength) ? text : `${text.slice(0, maxLength)}... (${text.length} characters)`;

/** Truncates two different texts so that their first difference remains visible. */
export const truncateAroundDifference = (left: string, right: string): readonly [string, string] => {
  let commonLength = 0;
  while (commonLength < left.length && left[commonLength] === right[commonLength]) commonLength += 1;
  const from = commonLength - MAX_VALUE_LENGTH / 2;
  const excerpt = (text: string): string =>
    `...${text.slice(from, from + MAX_VALUE_LENGTH)}... (${text.length} characters)`;
  const isDifferenceHidden = from > 0 && Math.min(left.length, right.length) > MAX_VALUE_LENGTH;
  return isDifferenceHidden ? [excerpt(left), excerpt(right)] : [truncateText(left), truncateText(right)];
};

/** Formats a problem in up to three parts: what is wrong, the user's own text, and the suggested fix. */
export const problemLines = (label: string, problem: Problem): readonly string[] => {
  const { code, message, file, line, column, count, source, repair } = problem;
  const location = [file, line, column].filter((part) => part !== undefined).join(":");
  const head = `${label} ${code}${location === "" ? "" : ` ${escapeLine(location)}`}: ${message}${count === undefined ? "" : ` (on ${count} lines)`}`;
  return [head, source && `    | ${source}`, repair && `    try: ${repair}`].flatMap((part) =>
    part ? hangingLines(part) : [],
  );
};

/** Matches a control character other than a tab or a line break, and the marks that end or reorder a line. */
const CONTROL = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/** Shows control characters as JSON escapes, so that a terminal does not obey those in a log or a file name. */
export const escapeControls = (text: string): string => text.replaceAll(CONTROL, escapeCharacter);

/** Keeps a text on one line, so that a line break in a name or a value cannot start a line of a report. */
export const escapeLine = (text: string): string => escapeControls(text.replaceAll("\n", "\\n"));

/** No line of a report that is indented this far has a verdict, a location or a fix. */
const HANGING_INDENT = "      ";

/** Splits a message that may have several lines, such as a program's output, and indents all but the first. */
export const hangingLines = (text: string): readonly string[] =>
  text
    .split(/\r?\n/)
    .map((line, index) =>
      escapeLine(
        index === 0 || line === "" || line.startsWith(HANGING_INDENT) ? line : HANGING_INDENT + line,
      ),
    );

/**
 * Keeps text from being read as a command by a terminal or a CI service. A file name or a message may contain a line
 * break, and GitHub obeys a line that starts with `::`. Several services also obey `##[`, `##vso[` and the like
 * anywhere in a line. The escapes are those of JSON, so a JSON document keeps its meaning.
 */
export const escapeCiCommands = (rawText: string): string => {
  const text = escapeControls(rawText);
  return text.includes("::") || text.includes("##")
    ? text.replaceAll(/^([^\S\r\n]*):(?=:)/gm, "$1\\u003a").replaceAll(/(?<=#)#(?=\w{0,20}\[)/g, "\\u0023")
    : text;
};

/** Formats rows as aligned columns. The first row is the header, and numbers are right-aligned. */
export const formatTable = (rows: readonly (readonly (string | number)[])[]): readonly string[] => {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => String(row[column] ?? "").length)),
  );
  return rows.map((row) =>
    row
      .map((cell, column) => {
        const width = widths[column] ?? 0;
        return typeof cell === "number" ? String(cell).padStart(width) : cell.padEnd(width);
      })
      .join("  ")
      .trimEnd(),
  );
};

/** Formats a count with its noun, such as `1 trace` or `2 traces`. */
export const pluralize = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** Joins names with commas. A long list is cut off with the number of omitted names. */
export const joinNames = (names: readonly string[], maxNames = 8): string => {
  const omittedCount = names.length - maxNames;
  return omittedCount <= 1
    ? names.join(", ")
    : `${names.slice(0, maxNames).join(", ")} and ${omittedCount} more`;
};

/** Formats a duration in seconds, such as `0.8 s`. */
export const formatSeconds = (milliseconds: number): string => `${(milliseconds / 1000).toFixed(1)} s`;

/** Returns the message of any thrown value. This function never throws. */
export const errorToString = (error: unknown): string => {
  try {
    const text: unknown = error instanceof Error ? error.message : error;
    return String(text);
  } catch {
    return "a value that cannot be converted to a string";
  }
};

/** Suggests the closest known name for an unknown one, or lists the known names if none is close. */
export const suggestName = (name: string, knownNames: readonly string[]): string => {
  if (knownNames.length === 0) return "The spec has none.";
  const similar = closeName(name, knownNames);
  if (similar !== undefined) return `Did you mean ${similar}?`;
  return `Replace ${truncateText(name)} with ${knownNames.length > 1 ? "one of: " : ""}${joinNames(knownNames, 20)}.`;
};

// The HTML viewer imports other functions of this module, and is compiled without Node's types.
declare const process: { readonly platform: string; readonly env: Readonly<Partial<Record<string, string>>> };

type Shell = "posix" | "cmd";

/** Returns the kind of shell that the user types commands into. Git Bash on Windows sets MSYSTEM. */
export const userShell = (platform = process.platform, env = process.env): Shell =>
  platform === "win32" && env["MSYSTEM"] === undefined ? "cmd" : "posix";

/**
 * Quotes a command for users to copy; the tool never executes the result. Pass "posix" for a command in a
 * generated file, whose content must not depend on the platform.
 */
export const quoteCommand = (words: readonly string[], shell: Shell = userShell()): string =>
  words.map(shell === "cmd" ? quoteForCmd : quoteForPosix).join(" ");

/**
 * The values of command-line flags. A flag is repeated for an array, omitted for undefined, and printed
 * without a value for `true`.
 */
export type Flags = Readonly<Record<string, string | number | true | readonly string[] | undefined>>;

/** Converts flags to the words of a command line. */
export const flagWords = (flags: Flags): readonly string[] =>
  Object.entries(flags).flatMap(([flag, value = []]) =>
    [value].flat().flatMap((item) => (item === true ? [flag] : [flag, String(item)])),
  );

/** Formats a tla-conformance command for users to copy. */
export const commandLine = (command: string, flags: Flags): string =>
  quoteCommand(["npx", "tla-conformance", command, ...flagWords(flags)]);

const quoteForPosix = (word: string): string => {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (escapeLine(word) === word) return `'${word.replaceAll("'", `'\\''`)}'`;
  // Reports would escape these characters in a way that the shell does not read.
  return `$'${encodeURIComponent(word.replaceAll(/\p{Surrogate}/gu, "\ufffd"))
    .replaceAll("%", "\\x")
    .replaceAll("'", "\\'")}'`;
};

/**
 * Quotes a word for cmd.exe and for the C runtime, which splits the command line. A quote is doubled, because
 * cmd.exe would take `\"` for the end of the quoted text. cmd.exe expands `%NAME%` even inside quotes, but
 * leaves `%"NAME"%` alone.
 */
const quoteForCmd = (word: string): string =>
  /^[\w+=:./\\-]+$/.test(word)
    ? word
    : word
        .split("%")
        .map((part) => `"${part.replaceAll(/\\+(?="|$)/g, "$&$&").replaceAll('"', '""')}"`)
        .join("%");
