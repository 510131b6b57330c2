// A line without a newline may have lost its end, so it may be any step, of any node. Like a gap, it may explain every
// event that is not known to precede it (gaps.ts).

import { groupRotatedFiles } from "../files/rotatedLogs.ts";
import type { LocatedEvent, Trace } from "../format/trace.ts";
import type { LogLine } from "../logs/logEvent.ts";
import { keepCertainEvents } from "./gaps.ts";
import type { TimedRun } from "./reorderByTimes.ts";
import { allPredecessors, orderOf, pastOf, processIndexes, restrictTo } from "./runOrder.ts";
import { isOperation, rangeOf, type TimeRange } from "./times.ts";

interface RunBeforeCuts {
  /** The cut line that the fewest events precede. */
  readonly place: LogLine;
  /** The number of events that precede all cut lines. */
  readonly certain: number;
  /** Returns a run that ends with a gap after those events. */
  readonly build: () => Trace;
}

interface Cut {
  readonly place: LogLine;
  /** The event that the line has given to this run. */
  readonly index?: number;
}

/** Returns undefined if the run has no cut line. */
export const withoutCutLines = (timed: TimedRun): RunBeforeCuts | undefined => {
  const { run } = timed;
  const { events, cutLines = [] } = run;
  if (cutLines.length === 0 && !events.some(({ isCut }) => isCut === true)) return undefined;
  const cuts: readonly Cut[] = [
    ...events.flatMap(({ isCut, file = run.file, line, also = [] }, index) =>
      isCut === true ? { place: { file, line: Math.max(line, ...also) }, index } : [],
    ),
    ...cutLines.map((place) => ({ place })),
  ];
  const pastOfCut = createPastFinder(timed);
  const limits = cuts.map((cut) => ({ place: cut.place, past: pastOfCut(cut) }));
  const { place, past } = limits.reduce((least, limit) =>
    limit.past.size < least.past.size ? limit : least,
  );
  const certain = new Set([...past].filter((index) => limits.every((limit) => limit.past.has(index))));
  const build = (): Trace => {
    const marked = events.map((located, index) =>
      certain.has(index)
        ? located
        : { ...located, isOptional: true as const, missingPredecessor: "a line is cut" },
    );
    const whole = new Set([...events.keys()].filter((index) => events[index]?.isCut !== true));
    const gap = { ...place, reason: "this line may be truncated", skipped: 0 };
    return { ...run, ...keepCertainEvents(restrictTo({ events: marked, order: orderOf(run) }, whole)), gap };
  };
  return { place, certain: certain.size, build };
};

/**
 * Creates a function that returns the events that precede the step of a cut line. The lines above do so only if their log
 * is one process. In a log of several nodes, or one that is out of order, only the time of the line says anything.
 */
const createPastFinder = ({ run, logs, ranges, skew = 0 }: TimedRun): ((cut: Cut) => ReadonlySet<number>) => {
  const order = orderOf(run);
  const [predecessors, processOf] = [allPredecessors(order), processIndexes(order.processes)];
  const eventAt = (index: number): LocatedEvent => run.events[index] as LocatedEvent;
  const fileAt = (index: number): string => eventAt(index).file ?? run.file;
  const rangeAt = (index: number): TimeRange => ranges.at(index) ?? rangeOf(eventAt(index).event);
  const whole = [...run.events.keys()].filter((index) => eventAt(index).isCut !== true);
  const allFiles = [...run.events, ...(run.cutLines ?? [])].map(({ file = run.file }) => file);
  const filesByLog = groupRotatedFiles([...allFiles, ...logs]).logs;
  const certainBefore = ({ place, index: cut }: Cut): readonly number[] => {
    const files = filesByLog.find((log) => log.includes(place.file)) ?? [];
    const ages = new Map(files.map((file, position) => [file, position - files.indexOf(place.file)]));
    const lines = whole.filter((index) => ages.has(fileAt(index)));
    const process = processOf[cut ?? lines[0] ?? 0];
    const isOneProcess = lines.every((index) => processOf[index] === process);
    if (cut === undefined)
      return isOneProcess && lines.map(eventAt).every(isWrittenInOrder)
        ? lines.filter((index) => (ages.get(fileAt(index)) || eventAt(index).line - place.line) < 0)
        : [];
    return [...pastOf(predecessors[cut] ?? [], predecessors)].filter(
      (index) =>
        (isOneProcess && ages.has(fileAt(index))) || rangeAt(index).latest + skew < rangeAt(cut).earliest,
    );
  };
  return (cut) => pastOf(certainBefore(cut), predecessors);
};

const isWrittenInOrder = ({ event, isSorted, neededPosition }: LocatedEvent): boolean =>
  !isOperation(event) && (event.late ?? isSorted ?? neededPosition) === undefined;

/** Removes the values of the events whose line may end with the banner of a restart instead of its own rest. */
export const withoutUncertainValues = (run: Trace): Trace => ({
  ...run,
  events: run.events.map((located) => {
    const { args: _args, state: _state, ...event } = located.event;
    return located.isCut === "perhaps" ? { ...located, event } : located;
  }),
});

/**
 * Returns an event of a cut line that lacks a field which its action has elsewhere, and that other events follow in the
 * witness. Without its node or an argument, it could take the place of a step that never happened.
 */
export const findPartialEvent = ({ events }: Trace, witness: readonly number[]): number | undefined =>
  witness.find((index, position) => {
    const located = events[index];
    if (located?.isCut !== true || position === witness.length - 1) return false;
    const cut = located.event;
    const fields = fieldsOf(cut);
    return events.some(
      ({ event }) => event.action === cut.action && fieldsOf(event).some((name) => !fields.includes(name)),
    );
  });

const fieldsOf = ({ args = {}, node }: LocatedEvent["event"]): readonly string[] => [
  ...Object.keys(args),
  ...(node === undefined ? [] : ["@node"]),
];
