import type { Problem } from "../../../traces/problem.ts";

// A shard stores the lines that its report quotes, because the machine that combines the shards may have other files.

export interface StoredQuotes {
  /** The `source` of problems, by their code and location. */
  readonly quotes?: Readonly<Record<string, string>>;
}

const keyOf = ({ code, file, line }: Problem): string => JSON.stringify([code, file, line]);

/** Adds the lines that a report quotes to the result from which it was built. */
export const withQuotes = <Result extends StoredQuotes>(
  result: Result,
  { errors, warnings }: Record<"errors" | "warnings", readonly Problem[]>,
): Result => {
  const entries = [...errors, ...warnings].flatMap((problem) =>
    problem.source === undefined || problem.line === undefined
      ? []
      : [[keyOf(problem), problem.source] as const],
  );
  return entries.length === 0 ? result : { ...result, quotes: Object.fromEntries(entries) };
};

export const combineQuotes = (results: readonly StoredQuotes[]): StoredQuotes => {
  const entries = results.flatMap(({ quotes = {} }) => Object.entries(quotes));
  return entries.length === 0 ? {} : { quotes: Object.fromEntries(entries) };
};

export const restoreQuotes = (problems: readonly Problem[], { quotes }: StoredQuotes): readonly Problem[] =>
  problems.map((problem) => {
    const source = quotes?.[keyOf(problem)];
    return source === undefined ? problem : { ...problem, source: problem.source ?? source };
  });
