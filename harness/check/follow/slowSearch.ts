import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { SegmentResult } from "./follow.ts";
import { runFollow, type FollowSession } from "./runFollow.ts";
import { type Segment, countWhole, type ComposedEvent } from "../input/composition.ts";
import { fromMark, markBefore, readState } from "../module/marks.ts";
import { canonicalText, type TlaValue } from "../../spec/value.ts";
import { parametersOf } from "../../spec/actionContext.ts";

/** Slow traces to examine per batch, all in one run, and its time limit. */
const MOST_TRACES = 3;

const COURTESY_SECONDS = 30;

/**
 * Reports what the logs leave open for traces that took TLC many states (INC071). One more run follows them to the
 * place where there are many states; a log should contain the variables in which these differ.
 */
export const slowSearches = async (
  found: readonly SegmentResult[],
  spec: LoadedSpec,
  session: FollowSession,
): Promise<{ readonly warnings: ReadonlyMap<Segment, Problem>; readonly runs: number }> => {
  const slow = found.toSorted((left, right) => sum(right.states) - sum(left.states)).slice(0, MOST_TRACES);
  const sampled = slow.map((one) => one.sample?.(widePlace(one.states) - 1)?.states.map(readState));
  const isSampled = sampled.every((states) => states !== undefined);
  const timeoutSeconds = Math.min(session.timeoutSeconds ?? Infinity, COURTESY_SECONDS);
  const again = { ...session, runDir: path.join(session.runDir, "slow"), timeoutSeconds };
  const ends = isSampled
    ? sampled
    : (await runFollow(slow.map(upToWidePlace), spec, again)).traces.map((one) => [...one.ends.values()]);
  const warnings = new Map(slow.map((one, index) => [one.trace, warningOf(one, ends[index] ?? [], spec)]));
  return { warnings, runs: isSampled ? 0 : 1 };
};

export const sum = (states: readonly number[]): number => states.reduce((total, count) => total + count, 0);

/** Enough states to see how they differ. */
const ENOUGH = 100;

/** The first event before which there are many states, as a position from 1. */
export const widePlace = (states: readonly number[]): number => {
  const many = Math.min(ENOUGH, Math.max(...states) / 2);
  const place = states.findIndex((count) => count >= many);
  return Math.max(1, place);
};

/** The event, from 1, after which the number of states grew by the largest factor. */
export const openingEvent = (states: readonly number[], place: number): number => {
  let [event, most] = [1, 0];
  for (let at = 1; at < place; at += 1) {
    const factor = (states[at + 1] ?? 0) / Math.max(1, states[at] ?? 0);
    if (factor > most) [event, most] = [at, factor];
  }
  return event;
};

/** The events before the place with many states, starting from a mark, so that the run prints all states there. */
const upToWidePlace = ({ trace, marks, states }: SegmentResult): Segment => {
  const place = widePlace(states);
  const whole = { ...trace, events: trace.events.slice(0, place - 1), more: true };
  const mark = markBefore(marks, place - 2);
  return mark === undefined ? whole : fromMark(whole, mark);
};

const warningOf = ({ trace, matched, states }: SegmentResult, ends: Ends, spec: LoadedSpec): Problem => {
  const place = widePlace(states);
  const events = countWhole(trace.events.slice(0, Math.max(0, matched)));
  const event = openingEvent(states, place);
  const located = trace.events[event - 1];
  const names = spec.model.variables.map(({ name }) => name);
  const variables = distinctVariables(ends).flatMap((index) => names[index] ?? []);
  const given = located === undefined ? [] : openArguments(located, spec);
  const open = [...variables, ...given.map((name) => `the argument ${name}`)];
  const what = located?.part?.event ?? located?.event.action ?? "a step without a name";
  return {
    // INC071: a trace took TLC many states; the message says what the log leaves open
    code: "INC071",
    file: located?.file ?? trace.file,
    ...(located !== undefined && { line: located.line }),
    message:
      `the search was slow: ${sum(states)} states for ${events} events; from event ${located?.event.seq ?? event}, ${what}, on ` +
      `${Math.max(ends.length, states[place] ?? 0)} states match the log${open.length === 0 ? "" : `, which leaves open ${open.join(", ")}`}`,
    repair:
      open.length === 0
        ? "Log more of the state after each event."
        : `Log ${open.join(" and ")} with such events: the fewer states match, the faster the check.`,
  };
};

type Ends = readonly (readonly TlaValue[])[];

/**
 * The indexes of variables that distinguish the states: first the one with the most values, then those still needed.
 */
export const distinctVariables = (ends: Ends): readonly number[] => {
  const texts = ends.map((state) => state.map(canonicalText));
  const chosen: number[] = [];
  let groups = 1;
  for (;;) {
    const best = (texts[0] ?? [])
      .map((_, index) => ({ index, count: groupsBy(texts, [...chosen, index]) }))
      .toSorted((left, right) => right.count - left.count)
      .at(0);
    if (best === undefined || best.count <= groups) return chosen;
    chosen.push(best.index);
    groups = best.count;
  }
};

const groupsBy = (texts: readonly (readonly string[])[], indexes: readonly number[]): number =>
  new Set(texts.map((state) => indexes.map((index) => state[index]).join("\n"))).size;

/** Arguments that the event could give but does not; a step of a composed event takes them from the event. */
const openArguments = (
  { event: { action, args = {} }, part }: ComposedEvent,
  spec: LoadedSpec,
): readonly string[] => {
  const open =
    action === undefined ? [] : parametersOf(action, spec).filter((name) => !Object.hasOwn(args, name));
  if (part === undefined) return open;
  const { args: sources = {} } = spec.declarations?.compose.get(part.event)?.[part.step - 1] ?? {};
  return open.flatMap((name) => sources[name] ?? []);
};
