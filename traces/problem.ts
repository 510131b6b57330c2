/**
 * A problem caused by the user, as a value: a stable code, what was expected and found, the location, and what to try.
 * The letters of the code decide the exit code (harness/verdict.ts): TRC trace, SPC spec, CFG configuration, SCN
 * scenario, MRG results to merge (65); USE command line (64); INC not finished (2); JAV Java, JAR jar, TLC engine (70).
 */
export interface Problem {
  readonly code: string;
  readonly message: string;
  readonly file?: string;
  /** 1-based. */
  readonly line?: number;
  /** 1-based. */
  readonly column?: number;
  /** One sentence: what to try next. */
  readonly repair?: string;
}

/**
 * Either a value or the problems that prevented it. Bugs throw; problems caused by the user are returned. Only inside a
 * command does the first one end it (harness/cli/command.ts).
 */
export type Result<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly problems: readonly Problem[] };

export const success = <T>(value: T): Result<T> => ({ ok: true, value });

export const failure = (...problems: readonly Problem[]): Result<never> => ({ ok: false, problems });

/** The values of some results, and the problems of the others. */
export const settled = <T>(
  results: readonly Result<T>[],
): { readonly values: readonly T[]; readonly problems: readonly Problem[] } => ({
  values: results.flatMap((result) => (result.ok ? [result.value] : [])),
  problems: results.flatMap((result) => (result.ok ? [] : result.problems)),
});

/** The values of some results, or the problems of all. */
export const allOf = <T>(results: readonly Result<T>[]): Result<readonly T[]> => {
  const { values, problems } = settled(results);
  return problems.length > 0 ? failure(...problems) : success(values);
};

/** Each problem once, in order: several runs, or machines, may find the same. */
export const distinctProblems = (problems: readonly Problem[]): readonly Problem[] => [
  ...new Map(problems.map((problem) => [JSON.stringify(problem), problem])).values(),
];

/** The known name that takes the fewest changes to write. */
export const nearestName = (wrong: string, known: readonly string[]): string | undefined =>
  [...known].sort((left, right) => editDistance(wrong, left) - editDistance(wrong, right))[0];

/** Edit distance; names are short. */
export const editDistance = (left: string, right: string): number => {
  let row = Array.from({ length: right.length + 1 }, (_, index) => index);
  for (const [index, character] of Array.from(left).entries()) {
    const next = [index + 1];
    for (let column = 1; column <= right.length; column += 1) {
      const substitution = (row[column - 1] ?? 0) + (right[column - 1] === character ? 0 : 1);
      next.push(Math.min(substitution, (row[column] ?? 0) + 1, (next[column - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[right.length] ?? 0;
};
