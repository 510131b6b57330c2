import { createLoggedValueReader } from "../../evaluator/values.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { BlockedEvent } from "../checkReport.ts";
import type { FurthestPoint } from "./furthestPoint.ts";
import { describeMultipliers } from "./multipliers.ts";
import {
  findWaitingEvents,
  pathResult,
  toSegmentResult,
  type SearchedRun,
  type SearchOutput,
} from "./searchOutput.ts";
import type { SegmentResult } from "./segmentResult.ts";
import { lazyStates } from "./states.ts";
import { toWaitingEvent } from "./waitingEvent.ts";

/**
 * Returns the result of a search that reached a limit or was killed, with the point at which it was stuck.
 * If the states there are known, `alternatives` has an entry for each of the first events of `stuck.next`.
 */
export const toStoppedResult = (
  lastOutput: SearchOutput,
  point: FurthestPoint | undefined,
  run: SearchedRun,
  spec: DeclaredSpec,
): SegmentResult => {
  const output = { ...point?.path(), ...lastOutput };
  const result = toSegmentResult(output, run, spec);
  if (point === undefined || output.order === undefined) return result;
  const { sample } = point;
  // With obligations, the output has a path through all events.
  const next = output.obligations === undefined ? point.next : [];
  const ready = next.map((index) => toWaitingEvent(run.events.firstStep(index), { reasons: [] }, spec));
  const waiting = findWaitingEvents({ ...output, blocked: next.map((event) => ({ event })) }, run, spec);
  const stuck = {
    next: [...ready, ...firstOfOtherLogs(waiting, ready)],
    ...describeMultipliers(point, run, spec),
  };
  // This warning advises to log more values, which helps only if they have multiplied the states.
  const lacksValues = stuck.multipliers.some(({ kind }) => kind === "choice" || kind === "initial");
  const slowSearchWarning = lacksValues ? result.slowSearchWarning : undefined;
  if (ready.length === 0) return { ...result, stuck, slowSearchWarning };
  const valueAt = createLoggedValueReader(sample?.values ?? []);
  const alternatives = sample?.blocked.map((blocked) => (): SegmentResult => ({
    ...pathResult(output, run, spec, blocked),
    blockingProperties: [],
    frontier: { ...blocked, hasSilentSteps: true, states: lazyStates(blocked.states, valueAt) },
  }));
  return {
    ...result,
    ...pathResult(output, run, spec, { event: next[0], step: 0 }),
    stuck,
    slowSearchWarning,
    alternatives,
  };
};

/** A log may have several processes, such as one for its late events. */
const firstOfOtherLogs = (
  waiting: readonly BlockedEvent[],
  ready: readonly BlockedEvent[],
): readonly BlockedEvent[] => {
  const listed = new Set(ready.map(({ file }) => file));
  return waiting.filter(({ file }) => !listed.has(file) && listed.add(file));
};
