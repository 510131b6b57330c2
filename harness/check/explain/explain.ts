import path from "node:path";
import type { Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { Explanation, SegmentResult } from "../follow/follow.ts";
import type { Segment } from "../input/composition.ts";
import { fromMark } from "../module/marks.ts";
import type { ProbeDepth } from "../module/probeModule.ts";
import { divergenceOf, initialDivergence, knowsSuccessors } from "./divergence.ts";
import { runProbe, type AskingSession, type Findings } from "./probeRun.ts";
import { repairTraces } from "./repairs/repairs.ts";
import { untriedFor, type Untried } from "./repairs/untried.ts";

/** What TLC answered about traces that stopped; `runs` counts the JVMs. */
export interface Explained {
  readonly explanations: ReadonlyMap<Trace, Explanation>;
  readonly runs: number;
}

interface ExplainSession extends AskingSession {
  /** Whether to try repairs, which takes one more run; default: true. */
  readonly looksLike?: boolean;
  /** How much to ask about each trace; default: all. */
  readonly reasons?: Reasons;
}

/**
 * `own`: nothing about other possible actions; `none`: no guards either, for the verdict only. `conforms`: nothing is
 * asked, only whether a trace conforms.
 */
export type Reasons = "all" | "own" | "none" | "conforms";

const DEPTHS: Readonly<Record<Reasons, ProbeDepth>> = { all: 0, own: 1, none: 2, conforms: 2 };

/** How much is asked first. */
const firstDepth = ({ reasons = "all" }: ExplainSession): ProbeDepth => DEPTHS[reasons];

/** How much to ask about a trace that stopped, and TLC's answer. */
interface Question {
  readonly stopped: SegmentResult;
  depth: ProbeDepth;
  /** Absent for a trace that cannot even begin: nothing is asked about it. */
  findings?: Findings;
  /** Whether the last run for it finished. */
  finished: boolean;
  /** Why less was asked than at first, or why the last run did not finish. */
  obstacle?: Untried;
}

/**
 * Asks TLC, for all given traces at once, for the states in which each stopped, the steps possible there and the guards
 * that forbid the logged one. If TLC cannot evaluate this for a trace, the next run asks less about it.
 */
export const explainTraces = async (
  stopped: readonly SegmentResult[],
  spec: LoadedSpec,
  session: ExplainSession,
): Promise<Explained> => {
  const depth = firstDepth(session);
  const questions = stopped.map((one): Question => ({ stopped: one, depth, finished: false }));
  const others = stopped.map(questionsOnOthers);
  const runs = await ask([...questions, ...others.flat()], spec, session);
  const explanations = new Map<Trace, Explanation>();
  for (const [index, question] of questions.entries()) {
    const whyOthers = others[index]?.map(
      (other) => explanationOf(other, spec, session).divergence?.why ?? [],
    );
    const explanation = explanationOf(question, spec, session);
    explanations.set(question.stopped.trace, whyOthers?.length ? { ...explanation, whyOthers } : explanation);
  }
  if (session.looksLike === false) return { explanations, runs };
  // For an initial state the expected values say everything.
  const diverging = questions.flatMap((one) => {
    const divergence = explanations.get(one.stopped.trace)?.divergence ?? null;
    if (one.stopped.matched < 0 || divergence === null || divergence.initial === true) return [];
    return [{ stopped: one.stopped, cautious: one.depth > depth }];
  });
  const repairs = await repairTraces(diverging, spec, session);
  for (const [trace, { looksLike, obstacle }] of repairs.answers) {
    const known = explanations.get(trace);
    if (known === undefined || known.divergence === null) continue;
    explanations.set(trace, {
      ...known,
      divergence: { ...known.divergence, looksLike },
      answered: known.answered && obstacle?.passing !== true,
      untried: obstacle?.reason,
    });
  }
  return { explanations, runs: runs + repairs.runs };
};

/** At a dead end, we ask about each other event as if it stood in the place of the failed one. */
const questionsOnOthers = (stopped: SegmentResult): readonly Question[] => {
  const { deadEnd } = stopped.trace.events[stopped.matched] ?? {};
  return (deadEnd?.others ?? []).map((other) => ({
    stopped: {
      ...stopped,
      trace: { ...stopped.trace, events: [{ ...other, deadEnd }] },
      matched: 0,
      laws: [],
    },
    depth: DEPTHS.own,
    finished: false,
  }));
};

const explanationOf = (
  { stopped, findings, depth, finished, obstacle }: Question,
  spec: LoadedSpec,
  session: ExplainSession,
): Explanation => {
  if (findings === undefined) {
    const divergence = stopped.ended === "rejected" ? initialDivergence(stopped) : null;
    return { divergence, boundReached: false, answered: true };
  }
  const unevaluated = depth > firstDepth(session) ? stopped.reason : undefined;
  const asked = { depth, finished, reason: obstacle?.reason ?? unevaluated ?? "it was not asked" };
  return {
    divergence: divergenceOf(stopped, spec, findings, asked),
    boundReached: findings.boundReached,
    // With more time the answer might be different.
    answered: knowsSuccessors(asked) && obstacle?.passing !== true,
  };
};

/** Runs that may leave questions open; each costs a start of TLC, or its whole time limit. */
const MAX_RUNS = 8;

const ask = async (
  questions: readonly Question[],
  spec: LoadedSpec,
  session: ExplainSession,
): Promise<number> => {
  let runs = 0;
  let open: readonly Question[] = questions.filter(({ stopped }) => stopped.matched >= 0);
  const failed = new Set<Question>();
  while (open.length > 0 && runs < MAX_RUNS) {
    runs += 1;
    const runDir = path.join(session.runDir, `explain-${runs}`);
    const depths = open.map(({ depth }) => depth);
    // Questions about other actions are optional, and one of these may never end.
    const limit = Math.min(session.timeoutSeconds ?? Infinity, COURTESY_SECONDS);
    const timeoutSeconds = depths.includes(0) ? limit : session.timeoutSeconds;
    const traces = open.map(({ stopped }) => upToFailure(stopped));
    const run = await runProbe(traces, spec, { session: { ...session, runDir, timeoutSeconds }, depths });
    for (const [index, question] of open.entries()) {
      question.findings = run.findings[index];
      question.finished = run.outcome.kind === "finished";
    }
    if (run.outcome.kind === "finished") return runs;
    const obstacle = untriedFor(run.outcome);
    // A few failing traces are exceptions; more of them, or one that takes all the time, are the rule.
    // TLC prints no progress before the failed events, so a run can time out without a culprit.
    const culprit = open[run.culprit?.index ?? (run.outcome.kind === "stopped" ? 0 : -1)];
    if (culprit !== undefined) failed.add(culprit);
    const rule = run.outcome.kind === "stopped" || failed.size > MAX_EXCEPTIONS;
    const next = askLess(open, culprit, rule);
    const last = next.length === 0 || runs === MAX_RUNS;
    for (const [index, question] of open.entries())
      if (last || !next.includes(question) || question.depth !== depths[index]) question.obstacle = obstacle;
    open = next;
  }
  return runs;
};

/** The trace up to the event that could not happen. At a dead end it is that event alone. */
const upToFailure = ({ trace, matched }: SegmentResult): Segment => {
  const cut = { ...trace, events: trace.events.slice(0, matched + 1) };
  const states = trace.events[matched]?.deadEnd?.states;
  return states === undefined ? cut : fromMark(cut, { matched, states });
};

/** Traces that may be asked less while the rest of the batch is still asked everything. */
const MAX_EXCEPTIONS = 3;

/** Time limit of a run that asks about other actions. */
const COURTESY_SECONDS = 60;

/** Asks less about the culprit, or with `rule` about all; without a culprit another run would not help. */
const askLess = (
  open: readonly Question[],
  culprit: Question | undefined,
  rule: boolean,
): readonly Question[] => {
  if (culprit === undefined) return [];
  if (culprit.depth === 3) return open.filter((other) => other !== culprit);
  const less = DEEPER[culprit.depth];
  culprit.depth = less;
  if (rule && less < 3) for (const other of open) if (other.depth < less) other.depth = less;
  return open;
};

const DEEPER = { 0: 1, 1: 2, 2: 3 } as const;
