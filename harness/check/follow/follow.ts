import path from "node:path";
import type { Fault } from "../../spec/fault.ts";
import { falseAssumption, faultOf, faultText } from "../../spec/runModule.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { DeadEnd } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { TlaValue } from "../../spec/value.ts";
import type { TlcOutcome } from "../../tlc/outcome.ts";
import type { Divergence } from "../checkReport.ts";
import type { Segment } from "../input/composition.ts";
import type { TypeClashes } from "../module/typeClashes.ts";
import type { Mark } from "../module/marks.ts";
import { silentSteps } from "../module/silentSteps.ts";
import { countDue } from "../module/unanswered.ts";
import { runFollow, type FollowedTrace, type FollowRun, type FollowSession } from "./runFollow.ts";

/** How far TLC could follow a trace. */
export interface SegmentResult extends Pick<
  FollowedTrace,
  "trace" | "matched" | "branches" | "silent" | "circles" | "stuttering" | "idle" | "narrowedAt" | "states"
> {
  /** `failed`: TLC could not evaluate the event after the matched prefix; `unknown`: it ran out of time or memory. */
  readonly ended: "accepted" | "rejected" | "failed" | "unknown";
  /** Whether more silent steps than allowed were possible before a matched event. */
  readonly cut: boolean;
  /** All states at the end of an accepted piece if the trace continues; otherwise empty. */
  readonly end: readonly (readonly TlaValue[])[];
  /** States along the way from which the rest can be followed again; empty if some may be missing. */
  readonly marks: readonly Mark[];
  /** Some of the states after so many events, where many may match. */
  readonly sample?: (matched: number) => Mark | undefined;
  readonly took?: FollowedTrace["took"];
  readonly broken?: FollowedTrace["broken"];
  /** Whether a property forbade any step or state on the way. */
  readonly forbidden?: boolean;
  /** What the log leaves open (INC071), if that made the search slow. */
  readonly slow?: Problem;
  /** Invariants and action properties that forbade the event after the matched prefix. */
  readonly laws: readonly string[];
  /** TLC's message, if it did not get to the end. */
  readonly reason?: string;
  /** The event, from 1, at which part of the spec could not be evaluated. */
  readonly fault?: Fault & { readonly event: number };
  /** What TLC answered when it was asked why the trace stopped here. */
  readonly explained?: Explanation;
}

/** How far a search for an order got with a run. */
export interface Found extends Pick<SegmentResult, "ended" | "forbidden" | "reason" | "fault"> {
  /** The places of the events that it has taken, in their order. */
  readonly taken: readonly number[];
  /** Where these events lead, if the run can go no further. Only a search in a table knows that. */
  readonly deadEnd?: Omit<DeadEnd, "others">;
}

export interface Explanation {
  /** Null if TLC knows no reason against the event. */
  readonly divergence: Divergence | null;
  /** Whether TLC may not have explored all silent steps before the event. */
  readonly boundReached: boolean;
  /** Whether TLC answered all questions. */
  readonly answered: boolean;
  /** Why it is unknown what the trace looks like, if that was requested. */
  readonly untried?: string;
  /** At a dead end: why each of the other events cannot happen. */
  readonly whyOthers?: readonly Divergence["why"][];
}

export interface FollowResult {
  readonly followed: readonly SegmentResult[];
  /** Traces that took too much time or memory next to others: each needs its own run, after all others. */
  readonly aside: readonly Segment[];
  readonly runs: number;
  readonly problems: readonly Problem[];
}

/** Runs that may end without a result before TLC no longer gets several traces at once. */
const MAX_STOPS = 4;

/** Milliseconds before a trace counts as hard. Doubles with every such stop, so that work is not repeated endlessly. */
const PATIENCE = 3000;

/**
 * Follows all traces of a batch in one TLC run. A trace that TLC fails to evaluate, or that needs too much time or
 * memory, ends that run; the others are run again without it.
 */
export const followBatch = async (
  traces: readonly Segment[],
  spec: LoadedSpec,
  session: FollowSession,
): Promise<FollowResult> => {
  const decided = new Map<Segment, SegmentResult>();
  const aside: Segment[] = [];
  // A search for an order has many states of each trace.
  let [runs, stops, patience] = [0, 0, session.orders === undefined ? PATIENCE : 5 * PATIENCE];
  let pending = traces;
  let { coverage } = session;
  while (pending.length > 0) {
    runs += 1;
    const runDir = path.join(session.runDir, `follow-${runs}`);
    const waits = pending.length > 1 ? patience : Infinity;
    const run = await runFollow(pending, spec, { ...session, runDir, coverage }, waits);
    const { outcome } = run;
    // TLC may have rejected the rewritten actions: try again without coverage.
    if (outcome.kind === "input" && coverage !== undefined) {
      coverage = undefined;
      continue;
    }
    const problems = inputProblems(outcome, spec);
    if (problems.length > 0) return { followed: [...decided.values()], aside, runs, problems };
    const blamed = tracesToBlame(run, stops < MAX_STOPS);
    if (run.hard.length > 0) patience *= 2;
    else if (blamed.length > 0) stops += 1;
    const goOn = blamed.length > 0 || isClash(run, session.clashes);
    for (const one of settle(run, spec, goOn)) decided.set(one.trace, one);
    aside.push(...blamed.filter((trace) => !decided.has(trace)));
    pending = pending.filter((trace) => !decided.has(trace) && !blamed.includes(trace));
  }
  return { followed: traces.flatMap((trace) => decided.get(trace) ?? []), aside, runs, problems: [] };
};

/** What the user has to fix before anything can be judged. */
const inputProblems = (outcome: TlcOutcome, { specFile }: LoadedSpec): readonly Problem[] => {
  if (outcome.kind === "input") return outcome.problems;
  const isFalse = outcome.kind === "violated" && outcome.what === "assumption";
  return isFalse ? [falseAssumption(outcome.message, specFile)] : [];
};

/** Whether TLC may have stopped at values of different types, which are compared with care from now on. */
const isClash = ({ outcome, culprit, traces }: FollowRun, { learn }: TypeClashes): boolean => {
  const trace = traces[culprit?.index ?? -1]?.trace;
  if (outcome.kind !== "evaluation" || culprit === null || trace === undefined) return false;
  const counts = new Map(traces.map(({ trace: one, matched }) => [one, Math.max(0, matched)]));
  return learn({ trace, event: culprit.event, matched: counts });
};

/** Traces that held up others, or the one on which TLC ran out of time or memory, which may only happen a few times. */
const tracesToBlame = (
  { outcome, traces, culprit, hard }: FollowRun,
  mayStarve: boolean,
): readonly Segment[] => {
  if (traces.length === 1 || outcome.kind !== "stopped") return [];
  const starved = outcome.why === "timeout" || outcome.why === "outOfMemory";
  const indices = starved && mayStarve && culprit !== null ? [culprit.index] : hard;
  return indices.flatMap((index) => traces[index]?.trace ?? []);
};

/** The traces that a run decided; with `goOn` the undecided ones get another run. */
const settle = (run: FollowRun, spec: LoadedSpec, goOn: boolean): readonly SegmentResult[] => {
  const all = run.traces.map((trace) => followedSoFar(trace, run, spec));
  const arrived = all.filter(({ ended }) => ended === "accepted");
  const othersAre = (changes: Partial<SegmentResult>): readonly SegmentResult[] =>
    all.map((one) => (one.ended === "accepted" ? one : { ...one, ...changes }));
  if (run.outcome.kind === "finished") return all;
  if (goOn) return arrived;
  const failed = failedTrace(run, spec, all);
  if (failed !== undefined) return [...arrived, failed];
  const isInitial = run.outcome.kind === "evaluation" && run.traces.every(({ matched }) => matched < 0);
  return othersAre({ reason: `${isInitial ? "no trace can begin: " : ""}${describe(run.outcome, spec)}` });
};

const UNREADABLE =
  "this trace is judged in pieces, and a set in the state between two pieces is too large to pass on";

const followedSoFar = (found: FollowedTrace, { outcome }: FollowRun, spec: LoadedSpec): SegmentResult => {
  const { trace, matched, cutAt, stuttering, ends, marks, broken, isUnreadable, ...others } = found;
  // If the trace continues, all matching states count, and TLC has only seen all of them when it has finished.
  const isFinished = outcome.kind === "finished";
  const knowsAll = isFinished && isUnreadable !== true;
  const isAccepted = matched >= countDue(trace.events) && (knowsAll || trace.more !== true);
  // Silent steps can lead to further states of an event after later events have matched.
  const hasAllMarks = found.narrowedAt === undefined && (isFinished || silentSteps(spec) === undefined);
  const names = broken.filter(({ event }) => event === matched + 1).map(({ name }) => name);
  return {
    ...{ ...others, trace, matched, broken },
    ended: isAccepted ? "accepted" : knowsAll ? "rejected" : "unknown",
    ...(isUnreadable && { reason: UNREADABLE }),
    cut: cutAt <= matched,
    stuttering: stuttering.filter(
      (event) =>
        event <= matched &&
        (event > 1 || trace.start !== undefined) &&
        trace.events[event - 1]?.event.action === undefined,
    ),
    end: [...ends.values()],
    marks: hasAllMarks ? marks.upTo(matched) : [],
    sample: marks.sample,
    forbidden: broken.length > 0,
    laws: [...new Set(names)],
  };
};

/** The trace that TLC could not evaluate; unknown when another branch of it got further than the failed one. */
const failedTrace = (
  { outcome, culprit }: FollowRun,
  spec: LoadedSpec,
  all: readonly SegmentResult[],
): SegmentResult | undefined => {
  if (outcome.kind !== "evaluation" || culprit === null) return undefined;
  const one = all[culprit.index];
  if (one?.ended !== "unknown") return undefined;
  const { event } = culprit;
  const fault = { ...faultOf(outcome, spec), event };
  return { ...one, ended: event === one.matched + 1 ? "failed" : "unknown", reason: faultText(fault), fault };
};

/** Why a run did not finish. */
const describe = (outcome: TlcOutcome, spec: LoadedSpec): string => {
  if (outcome.kind === "violated") return `TLC stopped at a violated ${outcome.what}: ${outcome.message}`;
  if (outcome.kind === "evaluation") return faultText(faultOf(outcome, spec));
  return outcome.kind === "stopped" ? outcome.message : "";
};
