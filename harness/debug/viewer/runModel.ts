import { groupBy } from "../../../traces/groupBy.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import type { SilentReport } from "../../check/checkReport.ts";
import {
  createEventFormatter,
  applyLoggedState,
  extractMessages,
  type KnownState,
} from "../../report/behaviour/behaviour.ts";
import { assignNodes } from "../../report/behaviour/nodeAssignment.ts";
import { shownPathOf } from "../../report/failedStep.ts";
import type { PageRun, PageTimelineEntry } from "../../report/html/pageData.ts";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { Printer } from "../../common/notation.ts";
import { QuintPrinter, type Vocabulary } from "../../quint/report/printer.ts";

/** Returns undefined for a run of a TLA+ spec. */
export const printerOf = ({ vocabulary }: PageRun): Printer | undefined =>
  vocabulary === undefined ? undefined : new QuintPrinter(vocabulary as Vocabulary);

const UNITS = { trace: "Event", model: "State", replay: "Step" } as const;

/** Builds the view model of a run, once per run. Its functions take the index of an event. */
export const createRunModel = (run: PageRun) => {
  const events = run.events.map(({ event }) => event);
  const nodeAssignment = assignNodes(run.events, run.header.nodes, run.logNames);
  const trace = run.subject?.kind === "trace" ? run.subject.trace : undefined;
  const failedIndex = findFailedIndex(run, events);
  const printer = printerOf(run);
  const failure = run.subject?.kind === "replay" ? run.subject.failure : undefined;
  // The first event of a trace may be an unnamed step rather than an initial state.
  const formatEvent = createEventFormatter({
    ...run,
    printer,
    startsWithInitialState: trace ? undefined : true,
  });
  // Only the labels of a test path say which of its steps are disabled.
  const labels = failure === undefined ? [] : shownPathOf(failure);
  return {
    run,
    printer,
    /** The trace's report, if the run is a trace. */
    trace,
    events,
    modelValues: new Set(run.modelValues),
    nodeAssignment,
    nodeOf: (index: number) => nodeAssignment.nodes[nodeAssignment.nodeIndexes[index] ?? -1],
    messages: extractMessages(events, run.header.producer),
    /** The index of the event that the spec does not allow. */
    failedIndex,
    /** The index of the failing event or, in an inconclusive trace, of the first unmatched event. */
    stopIndex: failedIndex ?? findStopIndex(run),
    textOf: (index: number): string => labels[(events[index]?.seq ?? 0) - 1] ?? formatEvent(index),
    /** What the text report calls the things that it numbers. */
    unit: UNITS[run.subject?.kind ?? "trace"],
    /** Why the last step of a test path has no state. */
    missingStateNote:
      failure !== undefined && "together" in failure
        ? "These steps ran concurrently, so the spec has no single next state."
        : "This action is disabled in the spec, so there is no next state.",
    stateAt: createStateLookup(run.events, run.modelValues),
    /** The silent steps that TLC inferred. */
    silentSteps: trace?.silent?.taken ?? [],
  };
};

export type RunModel = ReturnType<typeof createRunModel>;

/** Adds the rows of the diagram to a view model. The rows depend on which folds are open. */
export const createDiagram = (model: RunModel, options: FoldOptions) => {
  const rows = buildRows(model, options);
  return { ...model, rows, rowOf: mapEventsToRows(rows, model.events.length) };
};

export type Diagram = ReturnType<typeof createDiagram>;

/**
 * Returns the index of the failing event. For a counterexample or a failed test path, that is the last event.
 */
const findFailedIndex = ({ subject }: PageRun, events: readonly TraceEvent[]): number | null => {
  if (subject === null) return null;
  if (subject.kind === "trace") {
    const { divergence, fault: evaluationError } = subject.trace;
    const seq = divergence?.event ?? evaluationError?.event;
    if (seq === undefined) return null;
    const failedIndex = events.findIndex((event) => event.seq === seq);
    return Math.max(0, failedIndex);
  }
  const isViolation = subject.kind === "replay" || subject.model.violated !== null;
  return isViolation && events.length > 0 ? events.length - 1 : null;
};

const findStopIndex = ({ subject, events, omittedBefore }: PageRun): number | null => {
  if (subject?.kind !== "trace" || subject.trace.verdict !== "inconclusive") return null;
  const index = subject.trace.matched - omittedBefore;
  return index >= 0 && index < events.length ? index : null;
};

const CHECKPOINT_INTERVAL = 256;

/**
 * Returns a function from an event index to the logged state after that event, where -1 is before the first
 * event. States are computed on demand from periodic checkpoints, because runs can be long.
 */
export const createStateLookup = (
  events: readonly LocatedEvent[],
  modelValues: readonly string[],
): ((index: number) => KnownState) => {
  const modelValueSet = new Set(modelValues);
  const checkpoints: KnownState[] = [new Map()];
  return (targetIndex) => {
    const checkpoint = Math.min(Math.floor((targetIndex + 1) / CHECKPOINT_INTERVAL), checkpoints.length - 1);
    let state = checkpoints[checkpoint] ?? new Map();
    for (let index = checkpoint * CHECKPOINT_INTERVAL; index <= targetIndex; index += 1) {
      const traceEvent = events[index];
      if (traceEvent !== undefined) state = applyLoggedState(state, traceEvent.event, modelValueSet);
      if ((index + 1) % CHECKPOINT_INTERVAL === 0) checkpoints[(index + 1) / CHECKPOINT_INTERVAL] ??= state;
    }
    return state;
  };
};

/** A row of the diagram: an event, a silent step, a timeline annotation, or a fold of hidden events. */
export type Row =
  | { readonly kind: "event"; readonly index: number }
  | { readonly kind: "silent"; readonly step: SilentReport["taken"][number] }
  | { readonly kind: "timeline"; readonly entry: PageTimelineEntry }
  | { readonly kind: "fold"; readonly from: number; readonly to: number };

/** The number of events shown before and after the focused event. */
const EVENTS_BEFORE = 40;
const EVENTS_AFTER = 12;

/** The minimum number of events that is worth folding. */
const MIN_FOLD_SIZE = 20;

interface FoldOptions {
  /** The index of the focused event, usually the failing one. If it is null, nothing is folded. */
  readonly focus: number | null;
  /** The folds that the user opened, identified by their first event. */
  readonly open?: ReadonlySet<number>;
  readonly timeline?: readonly PageTimelineEntry[];
}

export const buildRows = (
  { events, silentSteps }: Pick<RunModel, "events" | "silentSteps">,
  { focus, open = new Set(), timeline = [] }: FoldOptions,
): readonly Row[] => {
  const silentStepsByEvent = groupBy(silentSteps, (step) => step.before);
  const rows: Row[] = [];
  const addRows = (from: number, to: number): void => {
    for (const [index, { seq }] of events.slice(from, to).entries()) {
      for (const entry of timeline) if (entry.event === seq) rows.push({ kind: "timeline", entry });
      for (const step of silentStepsByEvent.get(seq) ?? []) rows.push({ kind: "silent", step });
      rows.push({ kind: "event", index: from + index });
    }
  };
  const addFold = (from: number, to: number): void => {
    if (to - from < MIN_FOLD_SIZE || open.has(from)) addRows(from, to);
    else rows.push({ kind: "fold", from, to });
  };
  const first = focus === null ? 0 : Math.max(0, focus - EVENTS_BEFORE);
  const last = focus === null ? events.length : Math.min(events.length, focus + EVENTS_AFTER + 1);
  addFold(0, first);
  addRows(first, last);
  addFold(last, events.length);
  return rows;
};

/** Maps each event to its row. A folded event maps to the row of its fold. */
export const mapEventsToRows = (rows: readonly Row[], eventCount: number): Int32Array => {
  const rowIndexes = new Int32Array(eventCount);
  for (const [rowIndex, row] of rows.entries()) {
    if (row.kind === "event") rowIndexes[row.index] = rowIndex;
    if (row.kind === "fold") rowIndexes.fill(rowIndex, row.from, row.to);
  }
  return rowIndexes;
};
