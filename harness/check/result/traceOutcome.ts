import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { ActionCount, CheckReport, SilentReport, TraceReport, Divergence } from "../checkReport.ts";
import { createTraceCoverage, type CoverageCounts } from "./coverage.ts";
import type { CoveragePlan } from "../module/coveragePlan.ts";
import {
  circlesSeen,
  type SeenCircle,
  silentReport,
  withinBound,
  silentSteps,
} from "../module/silentSteps.ts";
import type { Explanation, SegmentResult } from "../follow/follow.ts";
import type { TraceSource } from "../input/source.ts";
import type { TraceFacts } from "../input/facts.ts";
import { countWhole } from "../input/composition.ts";

/** Everything that a check says about one trace and adds to its totals, whatever the file's name. JSON-serialisable. */
export interface TraceOutcome {
  readonly report: Omit<TraceReport, "file">;
  readonly facts: TraceFacts;
  /** Whether each event can be a stuttering step. */
  readonly idle: boolean;
  /** Why it is unknown what the trace looks like (INC070). */
  readonly untried?: string;
  readonly whyOthers?: Explanation["whyOthers"];
  /** A property stands in the way: without it the trace may fit. */
  readonly forbidden?: boolean;
  /** Whether its header says that it must diverge. */
  readonly expected: boolean;
  /** For the matched prefix. */
  readonly actions: CheckReport["actions"];
  /** Steps without an event; the report may list fewer. */
  readonly silentSteps: number;
  readonly circles: readonly SeenCircle[];
  /** If coverage was requested. */
  readonly coverage?: CoverageCounts;
}

/** A trace, or a run of several logs, and what TLC has found. */
export interface JudgedTrace {
  readonly file: string;
  readonly outcome: TraceOutcome;
}

/** Verdicts from earlier checks (harness/tlc/cache); only final verdicts are kept. */
export interface VerdictStore {
  /** The outcome for the current content of a trace file; undefined if it has to be judged. */
  readonly find: (file: string) => Promise<TraceOutcome | undefined>;
  /** For files with this SHA-256. */
  readonly keep: (digest: string, outcome: TraceOutcome) => void;
}

/** Adds up the pieces of one trace, in order. */
export interface TraceTally {
  readonly add: (followed: SegmentResult) => void;
  /** Events matched so far. */
  readonly matched: () => number;
  /** After the last piece, or the first that was not accepted. */
  readonly outcome: () => TraceOutcome;
}

/** What is known of a trace without TLC. */
export type TraceSummary = Omit<TraceSource, "bytes" | "read">;

export const createTraceTally = (source: TraceSummary, spec: LoadedSpec, plan?: CoveragePlan): TraceTally => {
  const actions = new Map<string, ActionCount>();
  const coverage = plan && createTraceCoverage(plan);
  const circles: SeenCircle[] = [];
  let [matched, stuttering, silentSteps] = [0, 0, 0];
  let [idle, cut] = [true, false];
  let silent: SilentReport | undefined;
  let last: LastPiece | undefined;
  const count = (name: string, how: keyof ActionCount): void => {
    const known = actions.get(name) ?? { matched: 0 };
    actions.set(name, { ...known, [how]: (known[how] ?? 0) + 1 });
  };
  const countSteps = (followed: SegmentResult): void => {
    const steps = Math.max(0, followed.matched);
    for (const { event, optional, checks } of followed.trace.events.slice(0, steps))
      if (checks === undefined)
        count(event.action ?? "(none)", optional === undefined ? "matched" : "optional");
    for (const { action } of followed.silent) count(action, "silent");
    silentSteps += followed.silent.length;
    circles.push(...circlesSeen(followed));
    coverage?.add({ matched: steps, branches: followed.branches });
  };
  const add: TraceTally["add"] = (followed) => {
    countSteps(followed);
    cut ||= followed.cut;
    const { lacks } = followed.trace.events[Math.max(0, followed.matched)] ?? {};
    const { undecided = lacks, file } = source;
    const logged = unlessUndecided(asLogged({ ...followed, cut }, spec), { file, undecided }, spec);
    last = { followed, logged };
    matched += logged.matched;
    stuttering += followed.stuttering.length;
    idle &&= followed.idle;
    silent = together(silent, logged.silent);
  };
  const outcome: TraceTally["outcome"] = () => {
    if (last === undefined) throw new Error("a trace without a piece has no outcome");
    const { untried, whyOthers } = last.followed.explained ?? {};
    return {
      report: reportOf(source, last, { matched, stuttering, silent }),
      facts: source.facts,
      idle,
      expected: source.header.expect !== undefined,
      actions: Object.fromEntries(actions),
      silentSteps,
      circles,
      ...(coverage && { coverage: coverage.counts() }),
      ...(untried !== undefined && { untried }),
      ...(whyOthers && { whyOthers }),
      ...(last.followed.ended === "rejected" && last.followed.forbidden === true && { forbidden: true }),
    };
  };
  return { add, matched: () => matched, outcome };
};

/**
 * If the spec depends on chance, time or TLC's search, a trace may match the next time; if the events had another order, or
 * follow one that is missing, too.
 */
const unlessUndecided = (
  logged: AsLogged,
  { undecided, file: run }: Pick<TraceSource, "undecided" | "file">,
  { warnings }: LoadedSpec,
): AsLogged => {
  const { divergence } = logged;
  const why = undecided ?? warnings.find(({ code }) => code === "SPC022")?.message;
  if (divergence === null || why === undefined) return logged;
  const { file = run, line, summary } = divergence;
  const reason = undecided === undefined ? why : `${file}:${line}: ${summary}; but ${why}`;
  return { ...logged, divergence: null, reason };
};

const together = (before?: SilentReport, next?: SilentReport): SilentReport | undefined =>
  before === undefined || next === undefined
    ? (next ?? before)
    : {
        steps: before.steps + next.steps,
        boundReached: next.boundReached,
        taken: [...before.taken, ...next.taken],
      };

interface LastPiece {
  readonly followed: SegmentResult;
  readonly logged: AsLogged;
}

const reportOf = (
  { header: { expect }, events, gap, begun }: TraceSummary,
  { followed, logged: { divergence, reason } }: LastPiece,
  { matched, stuttering, silent }: Pick<TraceReport, "matched" | "silent"> & { readonly stuttering: number },
): TraceOutcome["report"] => {
  const fits = followed.ended === "accepted";
  const verdict = fits && !gap && !begun ? "conforms" : divergence === null ? "inconclusive" : "diverges";
  const missing = fits ? missingText({ gap, begun }) : null;
  const why = missing ?? reason ?? followed.reason ?? "TLC's answers contradict each other";
  return {
    verdict,
    events: events + (gap?.skipped ?? 0) + (begun?.gap.skipped ?? 0),
    matched,
    ...(silent && { silent }),
    ...(stuttering > 0 && { stuttering }),
    ...(divergence === null ? {} : { divergence }),
    ...(verdict === "inconclusive" ? { reason: why, ...faultAt(followed) } : {}),
    ...(expect && {
      expected: { line: expect.line, mistake: expect.mistake, met: expect.line === divergence?.line },
    }),
  };
};

/** What a log does not have, if the rest of it fits. */
const missingText = ({ gap, begun }: Pick<TraceSource, "gap" | "begun">): string | null => {
  if (begun === undefined)
    return gap ? `the log has a gap in ${placeOf(gap)}, and everything before it fits: ${gap.reason}` : null;
  const end = gap === undefined ? "" : ` up to the gap in ${placeOf(gap)} (${gap.reason})`;
  return `the beginning of the run is missing (line ${begun.gap.line}: ${begun.gap.reason}); from the state in line ${begun.line} on everything fits${end}`;
};

const placeOf = ({ file, line }: NonNullable<TraceSource["gap"]>): string =>
  file === undefined ? `line ${line}` : `${file}:${line}`;

const faultAt = ({ fault, trace }: SegmentResult): Pick<TraceReport, "fault"> => {
  const located = trace.events[(fault?.event ?? 0) - 1];
  if (fault === undefined || located === undefined) return {};
  const { line, file, event } = located;
  const { seq, action = null, args = {} } = event;
  return { fault: { ...fault, line, ...(file !== undefined && { file }), event: seq, action, args } };
};

/** What is known about a trace, in terms of the logged events. */
interface AsLogged extends Pick<TraceReport, "matched" | "silent"> {
  readonly divergence: Divergence | null;
  /** Why a divergence proves nothing. */
  readonly reason?: string;
}

/**
 * TLC has followed the steps of composed events, and silent steps between them. Here each event counts once, when its
 * last step has matched, and a divergence names file and step. It proves nothing if the bound on silent steps hid
 * further states.
 */
export const asLogged = (
  { trace, matched, silent, circles, cut, explained }: SegmentResult,
  spec: LoadedSpec,
): AsLogged => {
  const { divergence = null, boundReached = false } = explained ?? {};
  const plan = silentSteps(spec);
  const counts = {
    matched: countWhole(trace.events.slice(0, Math.max(0, matched))),
    ...(plan && {
      silent: silentReport({ trace, silent, circles }, divergence !== null && (boundReached || cut)),
    }),
  };
  // A trace that cannot even begin has no such event.
  const { file, part, checks } = trace.events[matched] ?? {};
  const placed = divergence && {
    ...divergence,
    ...(file !== undefined && { file }),
    ...(part && { part }),
    ...(checks && { action: checks.action ?? null, args: checks.args ?? {} }),
  };
  if (placed === null || plan === undefined) return { ...counts, divergence: placed };
  const bounded = withinBound(placed, { plan, boundReached: boundReached || cut });
  return "reason" in bounded ? { ...counts, divergence: null, ...bounded } : { ...counts, ...bounded };
};
