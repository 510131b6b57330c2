import type { Trace } from "../../traces/format/trace.ts";
import { expandEvent, type Segment } from "../check/convert/composition.ts";
import { joinLeadIn, type ValidatedPart } from "../check/assemble/leadIn.ts";
import { startAtCompleteState } from "../check/assemble/midRunStart.ts";
import type { MatchLimits, MatchList } from "../check/search/matches.ts";
import type { Answer } from "../evaluator/answer.ts";
import { containsUnlistedSet } from "../evaluator/values.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import { describeStop, type StateValues } from "./state.ts";

/** The states after an event, with the steps that lead to them. */
export interface Matches extends Pick<MatchList, "matches"> {
  /** Why the list may be incomplete. Absent if it is complete. */
  readonly incompleteReason?: string;
}

/** Lists the states after the first `position` events of a segment. */
export type StateFinder = (
  segment: Segment,
  position: number,
  limits: MatchLimits,
) => Promise<Answer<MatchList>>;

/** The number of later events that decide which of several states comes first. */
const LOOK_AHEAD = 25;

/** The search keeps all states of a request in memory, so a long trace is matched in segments. */
const SEGMENT_EVENTS = 10_000;

/** The states at multiples of this position are computed on the way, so that going back is fast. */
const CHECKPOINT_EVENTS = 200;

/** The time limit for an event that validation could not match in much more time. */
const STUCK_SECONDS = 5;

/** A run whose search was stuck has too many paths to visit them all. */
const STUCK_LISTING_MILLISECONDS = 1000;

const TOO_MANY_STATES = "the trace is underspecified and may match more states than are shown";

/** Returns the segment with the events between two positions. */
export const segmentOf = (
  { file, header, events, leadIn }: ValidatedPart,
  spec: DeclaredSpec,
  from: number,
  to: number,
): Segment => ({
  file,
  header,
  events: events.slice(from, to).flatMap((event) => expandEvent(event, spec)),
  ...(from === 0 &&
    leadIn && {
      start: startAtCompleteState(joinLeadIn({ file, header, events: [], leadIn }), spec)?.midRunStart.start,
    }),
});

/** Computes the states along a trace as they are requested. */
export class TraceNavigator {
  readonly #trace: Trace;
  readonly #spec: DeclaredSpec;
  readonly #findStates: StateFinder;
  /** The position at which validation was stuck. Looking past it would repeat that search. */
  readonly #stuckAt: number;
  /** The positions whose states are all known, so that the search can resume there. */
  readonly #checkpoints = new Map<number, readonly StateValues[]>();

  constructor(trace: Trace, spec: DeclaredSpec, findStates: StateFinder, stuckAt: number = Infinity) {
    this.#stuckAt = stuckAt;
    this.#trace = trace;
    this.#spec = spec;
    this.#findStates = findStates;
  }

  /** Returns the states that match the events before a position. */
  async statesAt(position: number): Promise<Matches> {
    const lastCheckpoint = position - (position % CHECKPOINT_EVENTS);
    let from = Math.max(0, ...[...this.#checkpoints.keys()].filter((known) => known <= position));
    while (from < lastCheckpoint) {
      const to = Math.min(lastCheckpoint, from + SEGMENT_EVENTS);
      const result = await this.#match(from, to, this.#checkpoints.get(from));
      const states = result.matches.map(({ state }) => state);
      const canResume =
        states.length > 0 &&
        result.incompleteReason === undefined &&
        !states.flat().some(containsUnlistedSet);
      if (canResume) this.#checkpoints.set(to, states);
      if (to === position || states.length === 0) return result;
      if (!canResume) break;
      from = to;
    }
    return this.#match(from, position, this.#checkpoints.get(from));
  }

  /** Returns the states to which the event at a position leads from a state. */
  statesAfter(position: number, state: StateValues): Promise<Matches> {
    return this.#match(position, position + 1, [state]);
  }

  async #match(from: number, to: number, start: Segment["start"]): Promise<Matches> {
    // The first event may determine the initial states.
    const end = Math.max(1, to, Math.min(to + LOOK_AHEAD, this.#stuckAt));
    const segment = { ...segmentOf(this.#trace, this.#spec, from, end), ...(start && { start }) };
    const answer = await this.#findStates(segment, to - from, {
      ...(this.#stuckAt < Infinity && { listingMilliseconds: STUCK_LISTING_MILLISECONDS }),
      ...(to > this.#stuckAt && { timeoutSeconds: STUCK_SECONDS }),
    });
    if (!answer.ok) return { matches: [], incompleteReason: describeStop(answer.stop) };
    const { matches, isTruncated, error } = answer.value;
    if (error !== undefined)
      return { matches, incompleteReason: describeStop({ cause: "evaluation", error }) };
    return isTruncated ? { matches, incompleteReason: TOO_MANY_STATES } : { matches };
  }
}
