// A header gives its values to every row, as if its placeholders were a part of that row.
import type { TextMatch } from "../../../../traces/logs/patterns/matchPattern.ts";
import type { Placeholder } from "../../../../traces/logs/patterns/parsePattern.ts";
import type { Header, PatternRow } from "../../../../traces/logs/patterns/patternTypes.ts";

const isInline = ({ field }: Placeholder): boolean => field === undefined;

/** Adds the placeholders of a header to a row. Those that match text still come first. */
export const withHeader = (row: PatternRow, header: Header | undefined): PatternRow => {
  const added = header?.placeholders.map((placeholder) => ({ ...placeholder, isOfHeader: true })) ?? [];
  const all = [...row.placeholders, ...added];
  return { ...row, placeholders: [...all.filter(isInline), ...all.filter((part) => !isInline(part))] };
};

/** Returns the match for such a row. Its text has both lines, with a character between them that no value continues. */
export const withHeaderMatch = (match: TextMatch, header: TextMatch | undefined): TextMatch => {
  if (header === undefined || header.values.length === 0) return match;
  const offset = match.text.length + 1;
  return {
    ...match,
    text: `${match.text}\0${header.text}`,
    values: [...match.values, ...header.values],
    starts: [...match.starts, ...header.starts.map((start) => start + offset)],
  };
};
