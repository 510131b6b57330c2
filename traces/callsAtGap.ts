import type { LogEvent } from "./logEvent.ts";

// A call that was open at a gap may explain what others saw before it. In a log with the calls of all clients, it counts as
// one without an answer, wherever its line is.

type Call = Pick<LogEvent, "node" | "began" | "ended" | "id">;

/** With an id, a call may have a line of its own for its beginning. */
const isHistory = (events: readonly Call[]): boolean =>
  events.every(({ began, id }) => began !== undefined && id === undefined) &&
  new Set(events.map(({ node }) => node)).size > 1;

/** Puts those before the first gap that stand after it. */
export const withOpenAtGap = <Step extends { readonly event?: LogEvent }>(
  steps: readonly Step[],
  isGap: (step: Step) => boolean,
): readonly Step[] => {
  const gap = isHistory(steps.flatMap(({ event }) => event ?? [])) ? steps.findIndex(isGap) : -1;
  if (gap < 0) return steps;
  const [before, after] = [steps.slice(0, gap), steps.slice(gap + 1)];
  const latest = before.reduce((most, { event }) => Math.max(most, event?.ended ?? -Infinity), -Infinity);
  const wasOpen = ({ event }: Step): boolean => (event?.began ?? Infinity) <= latest;
  return [
    ...before,
    ...after.filter(wasOpen).map((step) => ({ ...step, event: { ...step.event, ended: undefined } })),
    ...steps.slice(gap, gap + 1),
    ...after.filter((step) => !wasOpen(step)),
  ];
};
