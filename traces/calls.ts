import type { TraceEvent } from "./schema.ts";
import { isOpen } from "./times.ts";
import type { LocatedEvent, Trace } from "./trace.ts";

/** The names of the arguments that an action takes. */
export type ParametersOf = (action: string) => readonly string[];

/**
 * A call may have two lines with one id: what was asked, when it began, and what came of it. One event is made of them, where
 * the answer stands. Without an answer the call may have happened or not; an answer that names no action says that it had no
 * effect.
 */
export const joinCalls = (given: Trace, parametersOf?: ParametersOf): Trace => {
  const trace = isRecorded(given) ? { ...given, events: given.events.map(asLook) } : given;
  const begun = new Map<string, number>();
  const answers = new Map<number, number>();
  for (const [index, { event }] of trace.events.entries()) {
    const { id, ended } = event;
    if (id === undefined) continue;
    const asked = ended === undefined ? undefined : begun.get(id);
    if (asked !== undefined) answers.set(index, asked);
    if (isOpen(event)) begun.set(id, index);
    else begun.delete(id);
  }
  if (begun.size + answers.size === 0) return trace;
  const answered = new Set(answers.values());
  const timed = isRecorded(trace) ? withGuessedTimes(trace.events) : trace.events;
  const events = timed.flatMap((located, index): readonly LocatedEvent[] => {
    const asked = timed[answers.get(index) ?? -1];
    if (asked === undefined) return answered.has(index) ? [] : [located];
    if (!hasEffect(located.event)) return [];
    return [{ ...located, also: [asked.line], event: answerTo(asked.event, located.event, parametersOf) }];
  });
  return { ...trace, events };
};

/** Arguments that the answer does not repeat are those that were asked for, as far as its action takes them. */
const answerTo = (
  { action, args = {}, began }: TraceEvent,
  answer: TraceEvent,
  parametersOf?: ParametersOf,
): TraceEvent => {
  const isTaken = (name: string): boolean =>
    action === answer.action ||
    (answer.action !== undefined && parametersOf?.(answer.action).includes(name) === true);
  const asked = Object.entries(args).filter(([name]) => isTaken(name));
  return {
    ...answer,
    ...(began !== undefined && { began }),
    ...(asked.length > 0 && { args: { ...Object.fromEntries(asked), ...answer.args } }),
  };
};

/** The recorder writes a call without an action if it only looks, such as a read: no step can explain what it saw. */
export const isLook = ({ ended, action, state }: TraceEvent): boolean =>
  ended !== undefined && action === undefined && state !== undefined;

const asLook = (located: LocatedEvent): LocatedEvent => {
  const { state, ...event } = located.event;
  return isLook(located.event) ? { ...located, event: { ...event, before: state } } : located;
};

const hasEffect = ({ action, state, before }: TraceEvent): boolean =>
  action !== undefined || state !== undefined || before !== undefined;

export const isRecorded = ({ header }: Pick<Trace, "header">): boolean =>
  header.producer?.name === "tla-conformance/record";

/**
 * A recorder writes the times of steps only once a call has begun. So a step without one came after the lines above it, and
 * before the calls that began later. `start`: a time before all others.
 */
export const withGuessedTimes = (
  events: readonly LocatedEvent[],
  start = -Infinity,
): readonly LocatedEvent[] => {
  let latest = start;
  return events.map((located) => {
    const { event } = located;
    const time = event.ended ?? event.began ?? event.at;
    latest = Math.max(latest, time ?? latest);
    if (time !== undefined || latest === -Infinity) return located;
    return { ...located, isGuessed: true, event: { ...event, at: latest + LEAST } };
  });
};

/** Milliseconds; the recorder's times are at least twice as far apart. */
const LEAST = 0.0005;
