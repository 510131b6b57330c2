// A line without a newline may have lost its end, so it may be any step. Like a gap, it may explain every event that is
// not known to precede it (gaps.ts).

import { groupRotatedFiles } from "../files/rotatedLogs.ts";
import type { Trace } from "../format/trace.ts";
import type { LogLine } from "../logs/logEvent.ts";
import { keepCertainEvents } from "./gaps.ts";
import { allPredecessors, futureOf, orderOf, pastOf, restrictTo } from "./runOrder.ts";

interface RunBeforeCuts {
  /** The cut line that the fewest events precede. */
  readonly place: LogLine;
  /** The number of events that precede all cut lines. */
  readonly certain: number;
  /** Returns a run that ends with a gap after those events. */
  readonly build: () => Trace;
}

/** Returns undefined if the run has no cut line. `logs` has the log of each event. */
export const withoutCutLines = (run: Trace, logs: readonly string[]): RunBeforeCuts | undefined => {
  const { events, cutLines = [] } = run;
  const cutEvents = [...events.keys()].filter((index) => events[index]?.isCut);
  if (cutEvents.length + cutLines.length === 0) return undefined;
  const order = orderOf(run);
  const predecessors = allPredecessors(order);
  const linesAbove = ({ file }: LogLine): readonly number[] => {
    const files = groupRotatedFiles([...new Set([...logs, file])]).logs.find((log) => log.includes(file));
    return [...events.keys()].filter((index) => files?.includes(logs[index] ?? ""));
  };
  const limits = [
    ...cutEvents.map((index) => ({
      place: {
        file: events[index]?.file ?? run.file,
        line: Math.max(events[index]?.line ?? 0, ...(events[index]?.also ?? [])),
      },
      past: pastOf(predecessors[index] ?? [], predecessors),
    })),
    ...cutLines.map((place) => ({ place, past: pastOf(linesAbove(place), predecessors) })),
  ];
  const { place, past } = limits.reduce((least, limit) =>
    limit.past.size < least.past.size ? limit : least,
  );
  const certain = new Set([...past].filter((index) => limits.every((limit) => limit.past.has(index))));
  const build = (): Trace => {
    const lost = cutEvents.map((index) => futureOf(index, predecessors));
    const marked = events.map((located, index) =>
      certain.has(index)
        ? located
        : { ...located, isOptional: true as const, missingPredecessor: "a line is cut" },
    );
    const read = new Set([...events.keys()].filter((index) => lost.every((future) => !future.has(index))));
    const gap = { ...place, reason: "this line may be truncated", skipped: 0 };
    return { ...run, ...keepCertainEvents(restrictTo({ events: marked, order }, read)), gap };
  };
  return { place, certain: certain.size, build };
};
