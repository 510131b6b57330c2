import { CODE, type ToolMessage, parseHeading } from "./messages.ts";
import type { TlcRun } from "./run.ts";

/** TLC's counts; null if it did not report them (killed early, or random simulation, which keeps no states). */
export interface Figures {
  /** Distinct initial states: with 0 everything else holds vacuously. */
  readonly initial: number | null;
  /** Initial states as TLC generated them, with duplicates; part of `generated`. */
  readonly initialGenerated: number | null;
  readonly generated: number | null;
  readonly distinct: number | null;
  /** States whose successors were not computed: 0 after a complete search. */
  readonly queue: number | null;
  readonly depth: number | null;
  /** By action name, with all its disjuncts added up; empty unless coverage was on. */
  readonly actions: Readonly<Record<string, ActionFigures>>;
  readonly durationMs: number;
}

export interface ActionFigures {
  readonly generated: number;
  readonly distinct: number;
}

/** The figures of a run, from its last statistics. If TLC printed no statistics, they come from its last progress line. */
export const figures = (run: Pick<TlcRun, "messages" | "durationMs">): Figures => {
  const text = (code: number): string =>
    run.messages.findLast((message) => message.code === code)?.text ?? "";
  const progress = text(CODE.progress) || text(CODE.progressSimulation);
  const counts = text(CODE.stats) || text(CODE.statsDepthFirst) || progress;
  // Without duplicates among the initial states, TLC prints one number.
  const initial = numberIn(text(CODE.initialGenerated), /: ([\d,]+) distinct state/);
  return {
    initial: initial ?? numberIn(text(CODE.initialGeneratedMany), /with ([\d,]+) of them distinct/),
    initialGenerated: initial ?? numberIn(text(CODE.initialGeneratedMany), /: ([\d,]+) states? generated/),
    generated:
      numberIn(counts, /([\d,]+) states generated/) ?? numberIn(text(CODE.statsSimulation), /: ([\d,]+)/),
    distinct: numberIn(counts, /(-?[\d,]+) distinct states found/),
    queue: numberIn(counts, /(-?[\d,]+) states left on queue/),
    depth: numberIn(text(CODE.depth), /search is ([\d,]+)/) ?? numberIn(progress, /^Progress\((-?[\d,]+)\)/),
    actions: actionFigures(run.messages),
    durationMs: run.durationMs,
  };
};

/** TLC groups digits in some messages, and prints -1 for what it does not count. */
const numberIn = (text: string, pattern: RegExp): number | null => {
  const digits = pattern.exec(text)?.[1];
  const value = digits === undefined ? -1 : Number(digits.replaceAll(",", ""));
  return value < 0 ? null : value;
};

/**
 * From headings such as `<Up line 11, col 1 to line 11, col 2 of module Counter>: 3:6`, distinct states before generated
 * ones. After an error, TLC counts the steps by which it rebuilds the behaviour a second time, so the counts of failed
 * runs are upper bounds.
 */
const actionFigures = (messages: readonly ToolMessage[]): Figures["actions"] => {
  const sums = new Map<string, ActionFigures>();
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
