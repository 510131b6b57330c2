import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { createBatcher, type Batch, type Batcher, type OpenTrace } from "../input/batching.ts";
import type { CoveragePlan } from "../module/coveragePlan.ts";
import type { Segment } from "../input/composition.ts";
import { explainTraces, type Reasons } from "../explain/explain.ts";
import { otherStart } from "../module/initialValues.ts";
import { WINDOW } from "../explain/repairs/variant.ts";
import { failedText, followSilently } from "../follow/attempts.ts";
import type { Explanation, FollowResult, SegmentResult } from "../follow/follow.ts";
import type { FollowSession } from "../follow/runFollow.ts";
import { fromMark, markBefore, type Mark } from "../module/marks.ts";
import { slowSearches, sum } from "../follow/slowSearch.ts";
import type { TraceSource } from "../input/source.ts";
import type { Meter } from "../result/judged.ts";
import { createTraceTally, type TraceOutcome, type TraceTally } from "../result/traceOutcome.ts";
import { createTypeClashes } from "../module/typeClashes.ts";

/** The traces to judge, as they are read, with their size and number. */
interface TracesToJudge {
  readonly sources: AsyncIterator<TraceSource>;
  readonly bytes: number;
  readonly count: number;
  /** Called with each verdict as soon as it is known; `final`: another run would not say more. */
  readonly onJudged: (source: TraceSource, outcome: TraceOutcome, final: boolean) => void;
}

export interface BatchSession extends Pick<FollowSession, "search">, TlcSession {
  readonly coverage?: CoveragePlan;
  /** Whether to find out what diverging traces look like, which takes one more TLC run; default: true. */
  readonly looksLike?: boolean;
  /** How much to ask about diverging traces; default: all. */
  readonly reasons?: Reasons;
  /** Events after which a trace is cut into pieces, followed one after the other; default: PIECE_EVENTS. */
  readonly pieceEvents?: number;
  /** Bytes of trace files per TLC run; default: enough to keep all workers busy. */
  readonly shareBytes?: number;
}

/**
 * Judges traces with TLC while they are still being read; up to `jobs` runs work at the same time. Each run gets a batch
 * of traces with the same constants. Long traces are cut into pieces. `warnings`: what the logs leave open, where that made
 * the search slow.
 */
export const judgeBatches = async (
  { sources, bytes, count, onJudged }: TracesToJudge,
  spec: LoadedSpec,
  session: BatchSession & { readonly meter: Meter },
): Promise<{ readonly problems: readonly Problem[]; readonly warnings: readonly Problem[] }> => {
  const batcher = createBatcher(sources, spec, limitsOf(bytes, session));
  const tallies = new Map<TraceSource, TraceTally>();
  const [problems, warnings]: [Problem[], Problem[]] = [[], []];
  let [batches, done] = [0, 0];
  const settle = (trace: OpenTrace, followed: SegmentResult): void => {
    const { source } = trace;
    const tally = tallies.get(source) ?? createTraceTally(source, spec, session.coverage);
    tallies.set(source, tally);
    tally.add(followed);
    if (followed.slow !== undefined) warnings.push(followed.slow);
    if (followed.ended === "accepted" && followed.trace.more === true) {
      batcher.goOn(trace, followed.end);
      return;
    }
    tallies.delete(source);
    done += 1;
    onJudged(source, tally.outcome(), isFinal(followed));
  };
  const judge = async (batch: Batch): Promise<void> => {
    batches += 1;
    const runDir = path.join(session.runDir, `batch-${batches}`);
    const open = new Map(batch);
    const take = (followed: SegmentResult): void => {
      const trace = open.get(followed.trace);
      if (open.delete(followed.trace) && trace !== undefined) settle(trace, followed);
    };
    const result = await judgeBatch([...open.keys()], spec, { ...session, runDir, onAccepted: take });
    session.meter.runs += result.runs;
    problems.push(...result.problems);
    for (const followed of result.followed) take(followed);
    for (const segment of result.aside) {
      const trace = open.get(segment);
      if (trace !== undefined) batcher.postpone(segment, trace);
    }
    const partly = [...tallies].map(
      ([{ events }, { matched }]) => `, ${matched()} of ${events} events of the next`,
    );
    session.progress(`judged ${done} of ${count} traces${partly.join("")}${asideText(result.aside)}`);
  };
  await eachBatch(batcher, Math.max(1, session.jobs), judge);
  return { problems: [...batcher.lost, ...problems], warnings };
};

/** There are no questions about an accepted trace, nor about one that cannot even begin. */
const isFinal = ({ ended, matched, explained }: SegmentResult): boolean =>
  ended === "accepted" || matched < 0 || explained?.answered === true;

/** With fewer bytes of trace files a second JVM costs more than it saves. */
const MIN_SHARE = 400 * 1024;
/** Larger batches only delay the first verdicts. */
const MAX_SHARE = 6 * 1024 * 1024;
/** One piece of a long trace takes about ten seconds. */
const PIECE_EVENTS = 20_000;
/** Bytes of a data module per MiB of TLC's heap: in measurements SANY then needs a third of the heap. */
const BYTES_PER_MIB = 2000;

const limitsOf = (bytes: number, { jobs, memoryMiB, pieceEvents, shareBytes }: BatchSession) => ({
  maxBytes: Math.max(64 * 1024, memoryMiB * BYTES_PER_MIB),
  maxEvents: pieceEvents ?? PIECE_EVENTS,
  share: shareBytes ?? Math.min(MAX_SHARE, Math.max(MIN_SHARE, Math.ceil(bytes / jobs))),
});

/** Judges up to `jobs` batches at a time. Where there is no next one, it waits as long as others may add more. */
const eachBatch = async ({ take }: Batcher, jobs: number, judge: (batch: Batch) => Promise<void>) => {
  const running = new Set<Promise<unknown>>();
  for (;;) {
    // One of them may end, and add more, while `take` reads.
    const others = [...running];
    const batch = others.length < jobs ? await take() : null;
    if (batch === null && others.length === 0) return;
    if (batch === null) await Promise.race(others);
    else {
      const run: Promise<unknown> = judge(batch).then(() => running.delete(run));
      // One that fails stays in the set: the race throws its error.
      run.catch(() => undefined);
      running.add(run);
    }
  }
};

const asideText = (aside: readonly Segment[]): string =>
  aside.length === 0
    ? ""
    : `; much harder than the others, and followed alone after them: ${aside.map(({ file }) => file).join(", ")}`;

interface EagerSession extends BatchSession {
  /** Called with each accepted segment at once, before the others are explained. */
  readonly onAccepted?: (followed: SegmentResult) => void;
}

/** Follows the segments of a batch, and explains why some of them stopped. With problems, some have no result. */
export const judgeBatch = async (
  segments: readonly Segment[],
  spec: LoadedSpec,
  { onAccepted, ...options }: EagerSession,
): Promise<FollowResult> => {
  const session = { ...options, clashes: createTypeClashes(spec.modelValues) };
  const found = await followSilently(segments, spec, session);
  const first = found.followed.map((one) => withOtherStart(one, spec));
  // Callers that want fewer reasons judge many traces like these.
  const isAsked = (session.reasons ?? "all") === "all";
  const wide = isAsked ? first.filter(isSlow) : [];
  const slow = wide.length === 0 ? undefined : await slowSearches(wide, spec, session);
  const followed = first.map((one) => withSlowness(one, slow?.warnings.get(one.trace)));
  for (const one of followed) if (one.ended === "accepted") onAccepted?.(one);
  // If the spec cannot be evaluated there, another run would fail, too.
  const stopped = followed.filter(
    ({ ended, fault }) =>
      session.reasons !== "conforms" &&
      (ended === "rejected" || (ended === "failed" && fault?.at === undefined)),
  );
  // The reasons take as long again: whoever waits learns the verdict first.
  if (isAsked)
    for (const one of stopped.slice(0, NAMED)) session.progress(`${failedText(one)}; looking for the reason`);
  if (session.search === "quick")
    for (const one of followed.filter(({ ended }) => ended === "rejected").slice(0, NAMED))
      session.progress(`${failedText(one)} in the likeliest order; trying others`);
  const ends = new Map(stopped.map((one) => [one.trace, endOf(one)]));
  const asked = ends.size === 0 ? undefined : await explainTraces([...ends.values()], spec, session);
  const explain = (one: SegmentResult): SegmentResult => {
    const explained = asked?.explanations.get(ends.get(one.trace)?.trace ?? one.trace);
    return explained === undefined ? one : { ...one, explained: withOpenStates(explained, one) };
  };
  const runs = found.runs + (slow?.runs ?? 0) + (asked?.runs ?? 0);
  return { ...found, followed: followed.map(explain), runs };
};

const withOtherStart = (one: SegmentResult, spec: LoadedSpec): SegmentResult => {
  const reason = one.ended === "rejected" ? otherStart(one.trace, one.matched, spec) : undefined;
  return reason === undefined ? one : { ...one, ended: "unknown", reason };
};

/** To follow a wide search again would take as long as the first time: some of the states have to do. */
const sampleOf = (one: SegmentResult): Mark | undefined =>
  sum(one.states) > MANY_STATES && deadEndOf(one) === undefined ? one.sample?.(one.matched) : undefined;

const deadEndOf = ({ trace, matched }: SegmentResult) => trace.events[matched]?.deadEnd;

const withOpenStates = (explained: Explanation, one: SegmentResult): Explanation => {
  const { divergence } = explained;
  const [all, some] = [one.states[one.matched + 1] ?? 0, sampleOf(one)?.states.length ?? Infinity];
  if (divergence === null || some >= all) return explained;
  const what = { what: "states" as const, reason: `there are about ${all}; ${some} were examined` };
  return {
    ...explained,
    divergence: { ...divergence, incomplete: [...(divergence.incomplete ?? []), what] },
  };
};

/** A search is slow with this many states, including those that a property forbids, and this many per event. */
const MANY_STATES = 3_000;

const MANY_TIMES = 10;

const isSlow = ({ states, matched }: SegmentResult): boolean =>
  sum(states) > Math.max(MANY_STATES, MANY_TIMES * Math.max(1, matched));

/** How many of them are named while the reasons are looked for. */
const NAMED = 3;

/** Events before the failed one that its explanation examines: the mistake may be there. */
const BEFORE = 2 * WINDOW;

/** The end of a long trace, as far as it matters for the failed event. */
const endOf = (one: SegmentResult): SegmentResult => {
  const { earlier } = deadEndOf(one) ?? {};
  // The earlier states may lie in the piece before this one.
  const isInPiece = earlier !== undefined && earlier.events <= one.matched;
  const mark = isInPiece
    ? { matched: one.matched - earlier.events, states: earlier.states }
    : (sampleOf(one) ?? markBefore(one.marks, one.matched - BEFORE));
  if (mark === undefined) return one;
  return { ...one, trace: fromMark(one.trace, mark), matched: one.matched - mark.matched };
};

/** Also for a trace without a verdict: its search may have been too slow for the time limit. */
const withSlowness = (followed: SegmentResult, slow: Problem | undefined): SegmentResult => {
  const { ended, reason } = followed;
  if (slow === undefined) return followed;
  if (ended !== "unknown" || reason === undefined) return { ...followed, slow };
  return { ...followed, slow, reason: `${reason}; ${slow.message}. ${slow.repair ?? ""}`.trim() };
};
