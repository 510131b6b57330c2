import type { TlcOutcome } from "../../tlc/outcome.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { parametersOf } from "../../spec/actionContext.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { outcomeOf, runGenerated } from "../../spec/runModule.ts";
import { type TlaValue, stateText } from "../../spec/value.ts";
import type { Segment } from "../input/composition.ts";
import { writeBatchFiles } from "../module/batchFiles.ts";
import type { CoveragePlan } from "../module/coveragePlan.ts";
import type { Orders } from "../module/laneModule.ts";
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

export interface FollowSession extends TlcSession {
  /**
   * `quick`: silent steps only in front of events that need them, since whatever does not fit is followed again;
   * `thorough`: all of them at once, since it is known that nothing fits. Default: one after the other.
   */
  readonly search?: "quick" | "thorough";
  readonly clashes: TypeClashes;
  readonly coverage?: CoveragePlan;
  readonly orders?: Orders;
  readonly onlyNeeded?: boolean;
  /** Follow a trace in spite of properties that do not hold, but for this one if it is named, and say where (`broken`). */
  readonly goesOn?: boolean | string;
  /** From how many states TLC goes on at each depth; default: from all. Infinity: from all, which are known to be many. */
  readonly width?: number;
  readonly onPrinted?: (printed: Printed) => void;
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

/** What one run of TLC has found out about the traces that it followed. */
export interface FollowRun {
  readonly outcome: TlcOutcome;
  readonly traces: readonly FollowedTrace[];
  /** The trace that TLC was working on when it stopped, by number from 0, and the event, from 1. */
  readonly culprit: { readonly index: number; readonly event: number } | null;
}

/** Follows the given traces to their ends in one run. */
export const runFollow = async (
  segments: readonly Segment[],
  spec: LoadedSpec,
  session: FollowSession,
): Promise<FollowRun> => {
  const { coverage, orders } = session;
  const isWide = segments.some((trace) => namesOnly(trace, spec));
  const files = await writeBatchFiles(segments, spec, { ...session, isWide });
  const plan = silentSteps(spec);
  const states = createStateCounts(segments.length);
  const isTraced = [coverage, plan, orders].some((one) => one !== undefined);
  const trail = isTraced ? createTrail() : undefined;
  // Long traces with silent steps need no list of their events.
  const isWayUsed = coverage !== undefined || orders !== undefined;
  const traces = segments.map(beginTrace);
  let working: FollowRun["culprit"] = null;
  const onUserLine = (line: string): void => {
    const printed = readPrinted(line);
    if (printed === null) return;
    const index = printed.trace - 1;
    session.onPrinted?.(printed);
    trail?.note(printed);
    states.note(printed);
    if (printed.kind === "now") working = { index, event: printed.position };
    const trace = traces[index];
    if (trace !== undefined) note(printed, trace, plan);
  };
  const isLong = session.width === Infinity || (isWide && session.width === undefined);
  // A trail numbers the states in the order in which one worker explores them.
  const workers = session.width === Infinity && !isTraced && segments.length === 1 ? session.jobs : 1;
  const job = { ...files, onUserLine, long: isLong, workers };
  const outcome = outcomeOf(await runGenerated(job, spec, session), spec);
  return {
    outcome,
    traces: traces.map((trace, index) => {
      const way = isWayUsed ? (trail?.events(index) ?? []) : [];
      return {
        ...trace,
        branches: coverage === undefined ? [] : way,
        took: orders === undefined ? [] : way.flatMap(({ taken, silent }) => (silent ? [] : taken)),
        silent: readSilentSteps(trail?.silent(index) ?? [], plan),
        states: states.of(index),
      };
    }),
    culprit: culpritOf(outcome) ?? working,
  };
};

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

/** From the state that TLC prints when it gives up. */
export const culpritOf = (outcome: TlcOutcome): FollowRun["culprit"] => {
  const last = outcome.kind === "evaluation" ? outcome.states.at(-1) : undefined;
  if (last === undefined) return null;
  const values = new Map(last.values);
  const trace = Number(values.get("Conf_tid") ?? "0");
  const event = Number(values.get("Conf_l") ?? "0");
  return trace > 0 && event > 0 ? { index: trace - 1, event } : null;
};

/** Counts the states that TLC finds along the way. */
interface StateCounts {
  readonly note: (printed: Printed) => void;
  /** The number of states of a trace (by number from 0) before each event, by its number from 1. */
  readonly of: (trace: number) => readonly number[];
}

/**
 * TLC reports each state that it explores, or the total found so far whenever it comes to another event: the states
 * found since then come before the event that follows.
 */
export const createStateCounts = (traces: number): StateCounts => {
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
    if (found === undefined) {
      add(trace, position, 1);
      return;
    }
    // With several traces the number of initial states of each is unknown.
    if (last === undefined) add(trace, position, traces === 1 ? found : 1);
    else add(last.trace, last.position + 1, found - last.found);
    last = { trace, position, found };
  };
  return { note, of: (trace) => counts[trace] ?? [] };
};
