import type { TlcOutcome } from "../../tlc/outcome.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { parametersOf } from "../../spec/actionContext.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { outcomeOf, runGenerated, type GeneratedRun } from "../../spec/runModule.ts";
import { type TlaValue, stateText } from "../../spec/value.ts";
import type { Segment } from "../input/composition.ts";
import { hasTrail, writeBatchFiles, type FollowOptions } from "../module/batchFiles.ts";
import type { TypeClashes } from "../module/typeClashes.ts";
import { createMarkKeeper, type MarkKeeper } from "../module/marks.ts";
import { type Printed, readPrinted } from "../module/printed.ts";
import {
  readCircle,
  readSilentSteps,
  silentSteps,
  type SilentCircle,
  type SilentStep,
} from "../module/silentSteps.ts";
import { createTrail, type EventBranches } from "../module/trail.ts";
import { countDue } from "../module/unanswered.ts";
import { createPace } from "./pace.ts";

export interface FollowSession extends TlcSession, FollowOptions {
  /**
   * `quick`: silent steps only in front of events that need them, since whatever does not fit is followed again;
   * `thorough`: all of them at once, since it is known that nothing fits. Default: one after the other.
   */
  readonly search?: "quick" | "thorough";
  readonly clashes: TypeClashes;
}

/** What TLC has printed about one trace. */
interface Progress {
  readonly trace: Segment;
  /** Events matched so far, -1 when no initial state was seen. */
  matched: number;
  /** The first event before which more silent steps were possible than allowed. */
  cutAt: number;
  /** Whether every event can be a stuttering step. */
  idle: boolean;
  /** The event from which on states were left out: then more events may match. */
  narrowedAt?: number;
  /** The events, from 1, that name no action and can be stuttering steps. */
  readonly stuttering: number[];
  /** Silent steps that lead back to where they started. */
  readonly circles: SilentCircle[];
  /** Properties that did not hold on the way, with the number of the event, from 1. */
  readonly broken: { readonly event: number; readonly name: string }[];
  /** The states at the end of a piece if the trace continues, by their text. */
  readonly ends: Map<string, readonly TlaValue[]>;
  /** Whether `ends` lacks a state that we could not read. */
  isUnreadable?: boolean;
  readonly marks: MarkKeeper;
}

export interface FollowedTrace extends Readonly<Progress> {
  /** With coverage: the branches of the matched events. */
  readonly branches: readonly EventBranches[];
  /** With `orders`: the events on the path to the last matched one, by number from 1. */
  readonly took: readonly number[];
  /** The silent steps on that path. */
  readonly silent: readonly SilentStep[];
  /** How many states TLC explored before each event, by its number from 1. */
  readonly states: readonly number[];
}

/** A run of a module that works on several traces. */
export interface TraceRun {
  readonly outcome: TlcOutcome;
  /** The trace that TLC was working on when it stopped, by number from 0, and the event, from 1. */
  readonly culprit: { readonly index: number; readonly event: number } | null;
}

/** What one run of TLC has found out about the traces that it followed. */
export interface FollowRun extends TraceRun {
  readonly traces: readonly FollowedTrace[];
  /** Numbers, from 0, of the traces because of which the run was stopped early. */
  readonly hard: readonly number[];
}

const LOOK_MILLISECONDS = 250;

/**
 * Follows the given traces to their ends in one run. Stops it if some are so hard that the others would have to wait:
 * after `patience` milliseconds at the earliest.
 */
export const runFollow = async (
  segments: readonly Segment[],
  spec: LoadedSpec,
  session: FollowSession,
  patience = Infinity,
): Promise<FollowRun> => {
  const { coverage, orders, width } = session;
  const isWide = segments.some((trace) => namesOnly(trace, spec));
  const files = await writeBatchFiles(segments, spec, session, isWide);
  const plan = silentSteps(spec);
  const states = createStateCounts(segments.length);
  const pace = createPace(patience);
  const trail = hasTrail(spec, session) ? createTrail() : undefined;
  const traces = segments.map(beginTrace);
  const long = width === Infinity || (isWide && width === undefined);
  // A trail numbers the states in the order in which one worker explores them.
  const workers = width === Infinity && trail === undefined && segments.length === 1 ? session.jobs : 1;
  const early = new AbortController();
  let hard: readonly number[] = [];
  const timer = setInterval(() => {
    if (hard.length === 0) hard = pace.hard(performance.now()).filter((index) => !hasArrived(traces[index]));
    if (hard.length > 0) early.abort();
  }, LOOK_MILLISECONDS);
  const signal = AbortSignal.any([early.signal, ...(session.signal ? [session.signal] : [])]);
  const running = runOnTraces({ ...files, long, workers }, spec, { ...session, signal }, (printed) => {
    const trace = traces[printed.trace - 1];
    if (printed.kind === "now") pace.note({ ...printed, trace: printed.trace - 1 }, performance.now());
    trail?.note(printed);
    states.note(printed);
    if (trace !== undefined) note(printed, trace, plan);
  });
  const { outcome, culprit } = await running.finally(() => clearInterval(timer));
  const isEarly = outcome.kind === "stopped" && outcome.why === "aborted" && session.signal?.aborted !== true;
  const followed = traces.map((trace, index) => {
    // Long traces with silent steps need no list of their events.
    const way = coverage === undefined && orders === undefined ? [] : (trail?.events(index) ?? []);
    return {
      ...trace,
      branches: coverage === undefined ? [] : way,
      took: orders === undefined ? [] : way.flatMap(({ taken, silent }) => (silent ? [] : taken)),
      silent: readSilentSteps(trail?.silent(index) ?? [], plan),
      states: states.of(index),
    };
  });
  return { outcome, culprit, traces: followed, hard: isEarly ? hard : [] };
};

const hasArrived = (one: Progress | undefined): boolean =>
  one !== undefined && one.matched >= countDue(one.trace.events);

const beginTrace = (trace: Segment): Progress => ({
  trace,
  matched: -1,
  cutAt: Infinity,
  idle: false,
  stuttering: [],
  circles: [],
  broken: [],
  ends: new Map(),
  marks: createMarkKeeper(),
});

const note = (printed: Printed, trace: Progress, plan: ReturnType<typeof silentSteps>): void => {
  trace.marks.note(printed);
  if (printed.kind === "at" || printed.kind === "now")
    trace.matched = Math.max(trace.matched, printed.position - 1);
  if (printed.kind === "frontier") trace.ends.set(stateText(printed.state), printed.state);
  if (printed.kind === "unreadable") trace.isUnreadable = true;
  if (printed.kind === "cut") trace.cutAt = Math.min(trace.cutAt, printed.position);
  if (printed.kind === "same") trace.stuttering.push(printed.position);
  if (printed.kind === "narrowed") trace.narrowedAt = printed.position;
  if (printed.kind === "idle") trace.idle = true;
  if (printed.kind === "circle") trace.circles.push(readCircle(printed, plan));
  if (printed.kind === "law") trace.broken.push(printed);
};

/** Whether some event only names an action that has parameters: many states may match then. */
const namesOnly = ({ events }: Segment, spec: LoadedSpec): boolean =>
  events.some(
    ({ event: { action, args = {}, state = {} } }) =>
      action !== undefined &&
      Object.keys(args).length === 0 &&
      Object.keys(state).length === 0 &&
      parametersOf(action, spec).length > 0,
  );

/** Runs a module that works on several traces, and hands on what it prints about them. */
export const runOnTraces = async (
  job: GeneratedRun,
  spec: LoadedSpec,
  session: TlcSession,
  onPrinted: (printed: Printed) => void,
): Promise<TraceRun> => {
  let working: TraceRun["culprit"] = null;
  const onUserLine = (line: string): void => {
    const printed = readPrinted(line);
    if (printed?.kind === "now") working = { index: printed.trace - 1, event: printed.position };
    if (printed !== null) onPrinted(printed);
  };
  const outcome = outcomeOf(await runGenerated({ ...job, onUserLine }, spec, session), spec);
  return { outcome, culprit: culpritOf(outcome) ?? working };
};

/** From the state that TLC prints when it gives up. */
export const culpritOf = (outcome: TlcOutcome): TraceRun["culprit"] => {
  const last = outcome.kind === "evaluation" ? outcome.states.at(-1) : undefined;
  if (last === undefined) return null;
  const values = new Map(last.values);
  const trace = Number(values.get("Conf_tid") ?? "0");
  const event = Number(values.get("Conf_l") ?? "0");
  return trace > 0 && event > 0 ? { index: trace - 1, event } : null;
};

/**
 * Counts the states of each trace before each event. TLC reports each state that it explores, or the total found so far
 * whenever it comes to another event: the states found since then come before the event that follows.
 */
export const createStateCounts = (traces: number) => {
  const counts = Array.from({ length: traces }, (): number[] => [0]);
  let last: { readonly trace: number; readonly position: number; readonly found: number } | undefined;
  const add = (trace: number, position: number, more: number): void => {
    const states = counts[trace - 1] ?? [];
    while (states.length <= position) states.push(0);
    states[position] = (states[position] ?? 0) + more;
  };
  const note = (printed: Printed): void => {
    if (printed.kind !== "now") return;
    const { trace, position, found } = printed;
    if (found === undefined) add(trace, position, 1);
    // With several traces the number of initial states of each is unknown.
    else if (last === undefined) add(trace, position, traces === 1 ? found : 1);
    else add(last.trace, last.position + 1, found - last.found);
    if (found !== undefined) last = { trace, position, found };
  };
  return { note, of: (trace: number): readonly number[] => counts[trace] ?? [] };
};
