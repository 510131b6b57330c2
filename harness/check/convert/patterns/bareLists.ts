import { excerpt } from "../../../../traces/format/jsonValue.ts";
import { withoutHeader } from "../../../../traces/logs/patterns/lineHeader.ts";
import type { TextMatch } from "../../../../traces/logs/patterns/matchPattern.ts";
import { LineError, withoutPunctuation } from "../../../../traces/logs/patterns/printedValues.ts";

const NEXT_WORD = /^([\s,;]+(?:and |& )?)["']?([\p{L}\p{N}_][^\s,;]*)/u;
const PREVIOUS_WORD = /([^\s,;]*[\p{L}\p{N}_])["']?([\s,;]+)$/u;
const WINDOW = 80;

/**
 * A value ends at a space, so `a, b` would be the list of `a` alone. Throws a `LineError` if a word next to a list
 * without brackets may be another element. `words` are those of the pattern.
 */
export const requireWholeList = (
  { text, values, starts }: TextMatch,
  index: number,
  words: readonly string[],
): void => {
  const [list, start] = [values[index], starts[index]];
  if (list === undefined || start === undefined) return;
  const end = start + list.length;
  if (/^[, ]*(?:\.\.\.|…)/.test(text.slice(end, end + WINDOW)))
    throw new LineError("some of its elements are left out");
  const [, gapAfter = "", next = ""] = NEXT_WORD.exec(text.slice(end, end + WINDOW)) ?? [];
  const [, previous = "", gapBefore = ""] =
    PREVIOUS_WORD.exec(withoutHeader(text.slice(0, start)).slice(-WINDOW)) ?? [];
  const mayBeElement = (word: string, gap: string): boolean => {
    if (
      word === "" ||
      /=|:$/.test(word) ||
      words.some((literal) => withoutPunctuation(literal) === withoutPunctuation(word))
    )
      return false;
    return !(gap.trim() === "" && list.includes(",")) && (!/^[\d,]+$/.test(list) || /^\d/.test(word));
  };
  const followsValue =
    gapBefore.trim() === "" &&
    (starts[index - 1] ?? NaN) + (values[index - 1] ?? "").length === start - gapBefore.length;
  const neighbor = mayBeElement(next, gapAfter)
    ? next
    : !followsValue && mayBeElement(previous, gapBefore) && previous;
  if (neighbor !== false)
    throw new LineError(
      `the spec has a collection there, and ${excerpt(neighbor)} may belong to it; a list without brackets must have no spaces`,
    );
};
