import type { Problem } from "../problem.ts";

/** Identifies the mistake behind a problem, without the location and the value that differ from line to line. */
export const mistakeOf = ({ code, message }: Problem): string =>
  `${code} ${message.replace(/(?<=, found|an event whose \w+ is|in which the number) [^]*$/, "").replace(/\[\d+\]/gu, "[]")}`;

/** The maximum number of different mistakes that are reported for a run. */
const MAX_MISTAKES = 100;

/** Creates a collector that keeps the first problem for each mistake in each file, and counts its lines. */
export const createRepeatCounter = () => {
  const groups = new Map<string, { readonly first: Problem; lastLine: number | undefined; count: number }>();
  return {
    add: (problem: Problem): void => {
      const key = JSON.stringify([problem.file, mistakeOf(problem)]);
      const group = groups.get(key) ?? { first: problem, lastLine: undefined, count: 0 };
      if (groups.size < MAX_MISTAKES) groups.set(key, group);
      if (group.count === 0 || group.lastLine !== problem.line) group.count += problem.count ?? 1;
      group.lastLine = problem.line;
    },
    problems: (): readonly Problem[] =>
      [...groups.values()].map(({ first, count }) => (count > 1 ? { ...first, count } : first)),
  };
};

export const countRepeats = (problems: readonly Problem[]): readonly Problem[] => {
  const counter = createRepeatCounter();
  for (const problem of problems) counter.add(problem);
  return counter.problems();
};
