import { CODE, endsCoverage, type ToolMessage, parseHeading } from "./messages.ts";
import type { TlcRun } from "./run.ts";

/** TLC's statistics. A count is null if TLC did not report it, because it was killed early. */
export interface TlcStatistics {
  /** The number of distinct initial states. If it is 0, every property holds vacuously. */
  readonly initial: number | null;
  readonly generated: number | null;
  readonly distinct: number | null;
  /** The number of states whose successors were not computed, which is 0 after a complete search. */
  readonly queue: number | null;
  readonly depth: number | null;
  /** The counts for each action, summed over its disjuncts. Empty unless coverage was enabled. */
  readonly actions: Readonly<Record<string, ActionStatistics>>;
  /** Whether `actions` comes from a complete coverage report. */
  readonly hasCoverage: boolean;
  readonly durationMs: number;
}

export interface ActionStatistics {
  readonly generated: number;
  readonly distinct: number;
}

/**
 * Parses the statistics of a run from TLC's final summary, or from its last progress line if there is no
 * summary.
 */
export const parseStatistics = (run: Pick<TlcRun, "messages" | "durationMs">): TlcStatistics => {
  const lastText = (code: number): string =>
    run.messages.findLast((message) => message.code === code)?.text ?? "";
  const progress = lastText(CODE.progress);
  const counts = lastText(CODE.stats) || lastText(CODE.statsDepthFirst) || progress;
  // If there are no duplicate initial states, TLC prints only one number.
  const initial = parseCount(lastText(CODE.initialGenerated), /: ([\d,]+) distinct state/);
  return {
    initial:
      initial ?? parseCount(lastText(CODE.initialGeneratedWithDuplicates), /with ([\d,]+) of them distinct/),
    generated: parseCount(counts, /([\d,]+) states generated/),
    distinct: parseCount(counts, /(-?[\d,]+) distinct states found/),
    queue: parseCount(counts, /(-?[\d,]+) states left on queue/),
    depth:
      parseCount(lastText(CODE.depth), /search is ([\d,]+)/) ??
      parseCount(progress, /^Progress\((-?[\d,]+)\)/),
    actions: parseActionStatistics(run.messages),
    hasCoverage: run.messages.some(endsCoverage),
    durationMs: run.durationMs,
  };
};

/**
 * Parses a count. TLC uses thousands separators in some messages, and prints -1 for a count that it does not
 * track.
 */
const parseCount = (text: string, pattern: RegExp): number | null => {
  const digits = pattern.exec(text)?.[1];
  const value = digits === undefined ? -1 : Number(digits.replaceAll(",", ""));
  return value < 0 ? null : value;
};

/**
 * Parses coverage headings such as `<Up line 11, col 1 to line 11, col 2 of module Counter>: 3:6`, which give
 * the distinct and then the generated states. After an error, TLC counts the steps again while it
 * reconstructs the counterexample, so the counts of a failed run are upper bounds.
 */
const parseActionStatistics = (messages: readonly ToolMessage[]): TlcStatistics["actions"] => {
  const sums = new Map<string, ActionStatistics>();
  for (const { code, text } of messages) {
    const heading = code === CODE.coverageAction ? parseHeading(text) : undefined;
    const [, distinct, generated] = /^: (\d+):(\d+)/.exec(heading?.rest ?? "") ?? [];
    if (heading === undefined || distinct === undefined || generated === undefined) continue;
    const sum = sums.get(heading.name) ?? { generated: 0, distinct: 0 };
    sums.set(heading.name, {
      generated: sum.generated + Number(generated),
      distinct: sum.distinct + Number(distinct),
    });
  }
  return Object.fromEntries(sums);
};
