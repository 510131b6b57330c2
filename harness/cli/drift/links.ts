/**
 * A source location that is linked to actions of the spec, by a comment such as `tla: Acquire` or by a call
 * to the recorder.
 */
export interface Link {
  /** The 1-based line number. */
  readonly line: number;
  readonly actions: readonly string[];
  /** The first and last line of the linked function. */
  readonly functionRange: readonly [first: number, last: number];
  /** Present only for a comment: the line of code that it describes. */
  readonly target?: number;
  /**
   * Set if the call may not be a recorder call. For example, `response.end("OK")` finishes an HTTP response.
   */
  readonly isGuess?: true;
}

const NAME = String.raw`[\p{L}_][\p{L}\p{N}_!]*`;

/** Matches a `tla:` comment in any language. The action names may be followed by an explanation. */
const LINK_COMMENT = new RegExp(
  String.raw`(?:^|\s)(?://[/!]?|/?\*+|#+|--|;+|%+|\(\*|<!--)\s*tla:\s*(${NAME}(?:\s*,\s*${NAME})*)\s*(?:$|[(.:;*-])`,
  "u",
);
const COMMENT_START = /^\s*(?:\/\/|\/?\*|#(?!\[)|--|;|%|\(\*|<!--|"""|''')/;

/** Matches the recorder methods that take an action name, in all languages. */
export const RECORDER_METHODS = "[sS]tep|[rR]eceive|[bB]egin|[eE]nd(?:As|_as)?";

/** Matches a call such as `trace.step("Acquire", ...)`. The action name may also follow a message id. */
const RECORDER_CALL = new RegExp(
  String.raw`\b(${RECORDER_METHODS})\s*\(\s*(?:[^"'()]*,\s*)?(["'])(${NAME}(?:\s*\|\s*${NAME})*)\2`,
  "gu",
);

/**
 * Finds the links in a source file. Files that never mention "tla" are skipped, because other APIs also have
 * methods named `step`.
 */
export const findLinks = (text: string): readonly Link[] => {
  if (!/tla/i.test(text)) return [];
  const lines = text.split(/\r?\n/);
  const comments = lines.flatMap((line, index): readonly Link[] => {
    const names = LINK_COMMENT.exec(line)?.[1];
    if (names === undefined) return [];
    const functionRange = COMMENT_START.test(line)
      ? findBlock(lines, index + 1)
      : findEnclosingFunction(lines, index);
    const target = COMMENT_START.test(line) ? functionRange[0] : index + 1;
    return [{ line: index + 1, actions: names.split(",").map((name) => name.trim()), functionRange, target }];
  });
  const beginCalls = lines.filter((line) => /\bbegin\s*\(/i.test(line));
  const calls = [...text.matchAll(RECORDER_CALL)].flatMap(
    ({ index, 1: methodName = "", 3: names = "" }): readonly Link[] => {
      const lineIndex = text.slice(0, index).split("\n").length - 1;
      if (COMMENT_START.test(lines[lineIndex] ?? "")) return [];
      const actions = names.split("|").map((name) => name.trim());
      const link = { line: lineIndex + 1, actions, functionRange: findEnclosingFunction(lines, lineIndex) };
      const [, receiver = ""] =
        /([\p{L}\p{N}_]*)\W*$/u.exec(text.slice(Math.max(0, index - MAX_LOOKBEHIND), index)) ?? [];
      const hasMatchingBegin =
        methodName.toLowerCase() !== "end" || beginCalls.some((line) => line.includes(receiver));
      return [hasMatchingBegin ? link : { ...link, isGuess: true }];
    },
  );
  return [...comments, ...calls];
};

/** How many characters to search backwards for the receiver of an `end` call. */
const MAX_LOOKBEHIND = 100;

const indentOf = (line: string): number => /^\s*/.exec(line)?.[0].replaceAll("\t", "        ").length ?? 0;

const isBlank = (line: string): boolean => line.trim() === "";

/** Matches a line that opens a block other than a function. */
const CONTROL_BLOCK =
  /^\s*(?:[})\]]|(?:[})]\s*)?(?:if|else|elif|elsif|for|foreach|while|until|do|loop|switch|select|case|default|match|when|try|catch|except|finally|with|using|synchronized|lock|defer|go|unsafe)\b)/;
const TYPE_DECLARATION =
  /^\s*(?:(?:export|default|public|private|protected|internal|abstract|final|static|sealed|pub(?:\([^)]*\))?)\s+)*(?:class|struct|interface|trait|impl|enum|object|namespace|module|record|extension)\b/;

/**
 * Returns the line range of the innermost function that contains a line, or just that line if there is none.
 */
export const findEnclosingFunction = (lines: readonly string[], lineIndex: number): Link["functionRange"] => {
  let indent = indentOf(lines[lineIndex] ?? "");
  for (let above = lineIndex - 1; above >= 0 && indent > 0; above -= 1) {
    const line = lines[above] ?? "";
    if (isBlank(line) || indentOf(line) >= indent) continue;
    indent = indentOf(line);
    if (TYPE_DECLARATION.test(line)) break;
    // A brace on its own line belongs to the line above it, which has the same indentation.
    if (/^\s*\{\s*$/.test(line)) indent += 1;
    else if (!CONTROL_BLOCK.test(line)) return findBlock(lines, above);
  }
  return [lineIndex + 1, lineIndex + 1];
};

/** Matches the decorators, attributes and template headers that can precede a function. */
const FUNCTION_PREAMBLE = /^\s*(?:@|#\[|\[\[|template\b)/;

/** Returns the line range of the block that starts at the next line of code, based on indentation. */
const findBlock = (lines: readonly string[], from: number): Link["functionRange"] => {
  let first = from;
  while (first < lines.length && (isBlank(lines[first] ?? "") || COMMENT_START.test(lines[first] ?? "")))
    first += 1;
  const indent = indentOf(lines[first] ?? "");
  let last = first;
  let isPastPreamble = !FUNCTION_PREAMBLE.test(lines[first] ?? "");
  for (let next = first + 1; next < lines.length; next += 1) {
    const line = lines[next] ?? "";
    if (isBlank(line)) continue;
    const isInside = indentOf(line) > indent;
    if (!isInside && isPastPreamble && !/^\s*(?:[{})\]]|end\b)/.test(line)) break;
    isPastPreamble ||= !isInside && !FUNCTION_PREAMBLE.test(line);
    last = next;
    // A lone `}` ends the block, but `} else {` and `) {` do not.
    if (!isInside && /^\s*(?:\}[;,)]*|end)\s*$/.test(line)) break;
  }
  return [Math.min(first, lines.length - 1) + 1, last + 1];
};
