// Selects the output to show when a driver process fails. Most runtimes print the cause first, followed by
// more stack frames than a report has room for.

/** Matches the line that states the cause of a crash. */
const CAUSE = new RegExp(
  [
    /^(?:panic|fatal error): /, // Go
    /^thread '.*(?:panicked at|has overflowed its stack)/, // Rust
    /^Exception in thread |^Caused by: |^# A fatal error has been detected/, // Java
    /^Fatal Python error: /,
    /^terminate called |^libc\+\+abi: |Assertion .*failed|\b(?:ERROR|WARNING): \w+Sanitizer/, // C++
    /^[\w.$]*(?:Error|Exception)(?::| \[|$)/, // Python, JavaScript, Java
  ]
    .map(({ source }) => source)
    .join("|"),
);

const isCause = (line: string): boolean => CAUSE.test(line);

const [MAX_BUFFERED_LINES, MAX_REPORTED_LINES] = [20, 8];
/** The number of lines kept before and after the ellipsis when long output begins with the cause. */
const [HEAD_LINES, TAIL_LINES] = [12, 3];
const ELLIPSIS = "...";

/** Appends a line to a bounded buffer. The latest cause and the lines just after it are never evicted. */
export const appendOutput = (output: string[], line: string): void => {
  output.push(line.slice(0, 300));
  while (output.length > MAX_BUFFERED_LINES)
    if (isCause(output[0] ?? "") && output.findLastIndex(isCause) === 0)
      output.splice(HEAD_LINES, 2, ELLIPSIS);
    else output.shift();
};

/** Returns the lines to include in a report. */
export const selectOutputLines = (output: readonly string[]): readonly string[] => {
  const causeIndex = output.findLastIndex(isCause);
  if (causeIndex < 0 || output.length - causeIndex <= MAX_REPORTED_LINES)
    return output.slice(-MAX_REPORTED_LINES);
  const lines = output.slice(causeIndex);
  if (lines.length <= HEAD_LINES + TAIL_LINES + 1) return lines;
  return [...lines.slice(0, HEAD_LINES), ELLIPSIS, ...lines.slice(-TAIL_LINES)];
};

/** Returns the output from the latest cause on, or nothing if no line states a cause. */
export const selectCrash = (output: readonly string[]): readonly string[] =>
  output.some(isCause) ? output.slice(output.findLastIndex(isCause)) : [];

/** Returns a one-line summary of the output, to append to the description of how the process ended. */
export const summarizeOutput = (output: readonly string[]): string => {
  const causeIndex = output.findLastIndex(isCause);
  const [line, next = ""] = output.slice(causeIndex).map((text) => text.trim());
  if (line === undefined) return "";
  if (causeIndex < 0) return `; last output: ${line}`;
  // Rust and C++ print the message on the next line.
  return `; output: ${line.endsWith(":") || next.startsWith("what():") ? `${line} ${next}`.trim() : line}`;
};
