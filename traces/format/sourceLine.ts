const MAX_LENGTH = 240;

/** Returns the user's own text as the `source` of a problem: one line of bounded length. */
export const quoteSource = (text: string): string => {
  const line = text
    .slice(0, 4 * MAX_LENGTH)
    .trim()
    .split(/\s*[\r\n]\s*/)
    .join(" ");
  return line.length > MAX_LENGTH || text.length > 4 * MAX_LENGTH ? `${line.slice(0, MAX_LENGTH)}...` : line;
};
