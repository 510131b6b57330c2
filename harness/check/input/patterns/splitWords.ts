import type { LogPlace } from "../../../../traces/logs/logEvent.ts";
import { findSplitWord } from "../../../../traces/logs/patterns/unmatchedText.ts";
import type { TextMatch } from "../../../../traces/logs/patterns/matchPattern.ts";
import type { PatternRow } from "../../../../traces/logs/patterns/patternTypes.ts";
import { LineError } from "../../../../traces/logs/patterns/printedValues.ts";
import { excerpt } from "../../../../traces/format/jsonValue.ts";

/**
 * A row for `node` may match `raft-node`, with a doubt. If the same log also has the word on its own, the row takes two
 * kinds of line, as with `lock` and `lock-wait`. The returned function then throws a `LineError`.
 */
export const createSplitWordCheck = (row: PatternRow): ((match: TextMatch, place: LogPlace) => void) => {
  const firstByLog = new WeakMap<LogPlace["earlier"], string>();
  return (match, { earlier: log }) => {
    const word = findSplitWord(row, match);
    const first = firstByLog.get(log);
    if (first === undefined) firstByLog.set(log, word);
    else if ((first === "") !== (word === ""))
      throw new LineError(
        `some lines match with whole words, and others with a part of ${excerpt(first || word)}`,
      );
  };
};
