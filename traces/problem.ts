import { closest, distance } from "fastest-levenshtein";

/**
 * A user error, represented as a value: a stable code, a message, a location and a suggested fix.
 *
 * The code's prefix determines the exit code (harness/common/verdict.ts):
 * - 65: TRC (trace), SPC (spec), CFG (configuration), SCN (scenario), MRG (shard results)
 * - 64: USE (command line)
 * - 2: INC (not finished)
 * - 70: JAV (Java), JAR (jar), TLC (engine)
 */
export interface Problem {
  readonly code: string;
  readonly message: string;
  readonly file?: string;
  /** The 1-based line number. */
  readonly line?: number;
  /** The 1-based column number. */
  readonly column?: number;
  /** The number of lines of the file that have this problem, if there are several. `line` is the first. */
  readonly count?: number;
  /** The user's own text at `line`, or an example from the file, from `quoteSource`. */
  readonly source?: string;
  /** The suggested fix, in one sentence. */
  readonly repair?: string;
  /** The keys to paste into the config file, with their whole values. Only the first missing declaration has them. */
  readonly declarations?: ConfigKeys;
  /** The declarations that only the user can make. They belong to the same error. */
  readonly choices?: readonly Choice[];
  /** For a problem that lists variables, actions, arguments or modules: all their names. */
  readonly about?: readonly string[];
  /** For a warning that the config file acknowledges: the reason given there. */
  readonly acknowledged?: string;
  /** Set for a warning about a setup that may be intended. It does not fail `--strict`. */
  readonly advisory?: true;
  /** Set if no verdict rests on this warning, although others with its code are doubts (harness/common/doubts.ts). */
  readonly hint?: true;
  /** For a warning about several input files: all of them. */
  readonly files?: readonly string[];
}

export type ConfigKeys = Readonly<Record<string, unknown>>;

/** A fact about the system, and the keys that state each answer. */
export interface Choice {
  readonly question: string;
  readonly options: readonly { readonly declarations: ConfigKeys; readonly meaning: string }[];
}

/**
 * Either a value or the problems that prevented it. Bugs are thrown, whereas user errors are returned. Only
 * inside a command does the first failure abort execution (harness/cli/session/command.ts).
 */
export type Result<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly problems: readonly Problem[] };

export const success = <T>(value: T): Result<T> => ({ ok: true, value });

export const failure = (...problems: readonly Problem[]): Result<never> => ({ ok: false, problems });

/** Splits results into the values of the successes and the problems of the failures. */
export const partitionResults = <T>(
  results: readonly Result<T>[],
): { readonly values: readonly T[]; readonly problems: readonly Problem[] } => ({
  values: results.flatMap((result) => (result.ok ? [result.value] : [])),
  problems: results.flatMap((result) => (result.ok ? [] : result.problems)),
});

/** Returns all values if every result succeeded, and otherwise all problems. */
export const allOf = <T>(results: readonly Result<T>[]): Result<readonly T[]> => {
  const { values, problems } = partitionResults(results);
  return problems.length > 0 ? failure(...problems) : success(values);
};

/** Removes duplicate problems, preserving order. Several runs or machines may report the same problem. */
export const distinctProblems = (problems: readonly Problem[]): readonly Problem[] => [
  ...new Map(problems.map((problem) => [JSON.stringify(problem), problem])).values(),
];

/** Returns the candidate with the smallest edit distance to a name. */
export const nearestName = (name: string, candidates: readonly string[]): string | undefined =>
  closest(name, candidates);

/** Returns the candidate of which a name may be a misspelling. */
export const closeName = (
  name: string,
  candidates: readonly string[],
  maxDistance: number = Math.max(2, name.length >> 2),
): string | undefined => {
  const inOtherCase = candidates.find((candidate) => candidate.toLowerCase() === name.toLowerCase());
  // The comparison takes quadratic time, and a log may have a name of any length.
  const nearest = inOtherCase ?? (name.length > MAX_NAME_LENGTH ? undefined : nearestName(name, candidates));
  if (nearest === inOtherCase || nearest === undefined) return nearest;
  const edits = distance(name, nearest);
  return edits <= maxDistance && edits < name.length ? nearest : undefined;
};

const MAX_NAME_LENGTH = 200;
