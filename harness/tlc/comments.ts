/** Blanks out the comments of a module, including the text before its header. */
export const moduleCode = (text: string): string =>
  withoutComments(text.replace(/^[^]*?(?=-{4,}[ \t]*MODULE\b)/, blankOut));

/** Replaces each character of a comment with a space, which preserves line and column numbers. */
const blankOut = (comment: string): string => comment.replace(/[^\n]/g, " ");

/** Matches the start of a comment, or a whole string, because a string may contain comment delimiters. */
const COMMENT_OR_STRING = /\\\*[^\n\r]*|\(\*|"[^\n]*?(?<!\\)(?:\\\\)*"/g;

/** Replaces the comments in a module or cfg with spaces. */
export const withoutComments = (code: string): string => {
  let text = "";
  let end = 0;
  COMMENT_OR_STRING.lastIndex = 0;
  for (let match = COMMENT_OR_STRING.exec(code); match !== null; match = COMMENT_OR_STRING.exec(code)) {
    if (match[0].startsWith('"')) continue;
    if (match[0] === "(*") COMMENT_OR_STRING.lastIndex = findCommentEnd(code, match.index) ?? code.length;
    text += code.slice(end, match.index) + blankOut(code.slice(match.index, COMMENT_OR_STRING.lastIndex));
    end = COMMENT_OR_STRING.lastIndex;
  }
  return text + code.slice(end);
};

/** Returns the offset of a block comment that is never closed. */
export const findUnclosedComment = (code: string): number | undefined => {
  const starts = new RegExp(COMMENT_OR_STRING);
  for (let match = starts.exec(code); match !== null; match = starts.exec(code)) {
    if (match[0] !== "(*") continue;
    const end = findCommentEnd(code, match.index);
    if (end === undefined) return match.index;
    starts.lastIndex = end;
  }
  return undefined;
};

/** Returns the end of a block comment, or undefined if it is never closed. Comments may nest. */
const findCommentEnd = (text: string, start: number): number | undefined => {
  const delimiters = /\(\*|\*\)/g;
  delimiters.lastIndex = start;
  let depth = 0;
  for (let delimiter = delimiters.exec(text); delimiter !== null; delimiter = delimiters.exec(text)) {
    depth += delimiter[0] === "(*" ? 1 : -1;
    if (depth === 0) return delimiters.lastIndex;
  }
  return undefined;
};
