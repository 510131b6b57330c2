import { groupBy } from "../../../traces/groupBy.ts";
import type { TraceEvent } from "../../../traces/schema.ts";
import type { SilentReport } from "../../check/checkReport.ts";
import {
  createEventTexts,
  knownAfter,
  messagesOf,
  type KnownState,
} from "../../report/behaviour/behaviour.ts";
import { lanesOf } from "../../report/behaviour/lanes.ts";
import type { PageRun, PlacedLine } from "../../report/html/pageData.ts";
import type { LocatedEvent } from "../../../traces/trace.ts";

/** What the page shows of a run; made once for it. Its functions take the position of an event. */
export const partsOfRun = (run: PageRun) => {
  const events = run.events.map(({ event }) => event);
  const lanes = lanesOf(events, run.header.nodes);
  const trace = run.subject?.kind === "trace" ? run.subject.trace : undefined;
  const failed = failedIn(run, events);
  return {
    run,
    /** The report on it, if the run is a trace. */
    trace,
    events,
    models: new Set(run.modelValues),
    lanes,
    nodeOf: (index: number) => lanes.nodes[lanes.of[index] ?? -1],
    messages: messagesOf(events, run.header.producer),
    /** The position of the event that the spec does not allow. */
    failed,
    /** That, or the first event that did not match in a run without a verdict. */
    stop: failed ?? stopIn(run),
    // The first event of a log may be a step that does not say which.
    textOf: createEventTexts({ ...run, isFromStart: trace ? undefined : true }),
    stateAt: statesOf(run.events, run.modelValues),
    /** Steps that the log leaves out. */
    silent: trace?.silent?.taken ?? [],
  };
};

export type RunParts = ReturnType<typeof partsOfRun>;

/** The same with its rows, which depend on the folds that are open. */
export const pictureOf = (parts: RunParts, folding: Folding) => {
  const rows = rowsOf(parts, folding);
  return { ...parts, rows, rowOf: rowOfEvents(rows, parts.events.length) };
};

export type Picture = ReturnType<typeof pictureOf>;

/** A counterexample, and a failed replay, end where it happens. */
const failedIn = ({ subject }: PageRun, events: readonly TraceEvent[]): number | null => {
  if (subject === null) return null;
  if (subject.kind === "trace") {
    const { divergence, fault } = subject.trace;
    const seq = divergence?.event ?? fault?.event;
    if (seq === undefined) return null;
    const failed = events.findIndex((event) => event.seq === seq);
    return Math.max(0, failed);
  }
  const isViolation = subject.kind === "replay" || subject.model.violated !== null;
  return isViolation && events.length > 0 ? events.length - 1 : null;
};

const stopIn = ({ subject, events, skipped }: PageRun): number | null => {
  if (subject?.kind !== "trace" || subject.trace.verdict !== "inconclusive") return null;
  const index = subject.trace.matched - skipped;
  return index >= 0 && index < events.length ? index : null;
};

const EVERY = 256;

/** The state after each event, as far as the log tells; -1 is before the first. Long runs are read on demand. */
export const statesOf = (
  events: readonly LocatedEvent[],
  modelValues: readonly string[],
): ((index: number) => KnownState) => {
  const models = new Set(modelValues);
  const kept: KnownState[] = [new Map()];
  return (wanted) => {
    const from = Math.min(Math.floor((wanted + 1) / EVERY), kept.length - 1);
    let state = kept[from] ?? new Map();
    for (let index = from * EVERY; index <= wanted; index += 1) {
      const located = events[index];
      if (located !== undefined) state = knownAfter(state, located.event, models);
      if ((index + 1) % EVERY === 0) kept[(index + 1) / EVERY] ??= state;
    }
    return state;
  };
};

/** A line of the picture: an event, a step that the log leaves out, what happened there, or events that are folded. */
export type Row =
  | { readonly kind: "event"; readonly index: number }
  | { readonly kind: "silent"; readonly step: SilentReport["taken"][number] }
  | { readonly kind: "story"; readonly line: PlacedLine }
  | { readonly kind: "fold"; readonly from: number; readonly to: number };

/** Events shown before and after the one that matters. */
const BEFORE = 40;
const AFTER = 12;

/** Fewer events than this are not worth folding. */
const WORTH = 20;

interface Folding {
  /** The event that matters: the one that failed. Null: nothing is folded. */
  readonly focus: number | null;
  /** Folds that were opened, by their first event. */
  readonly open?: ReadonlySet<number>;
  readonly story?: readonly PlacedLine[];
}

export const rowsOf = (
  { events, silent }: Pick<RunParts, "events" | "silent">,
  { focus, open = new Set(), story = [] }: Folding,
): readonly Row[] => {
  const before = groupBy(silent, (step) => step.before);
  const rows: Row[] = [];
  const show = (from: number, to: number): void => {
    for (const [index, { seq }] of events.slice(from, to).entries()) {
      for (const line of story) if (line.event === seq) rows.push({ kind: "story", line });
      for (const step of before.get(seq) ?? []) rows.push({ kind: "silent", step });
      rows.push({ kind: "event", index: from + index });
    }
  };
  const fold = (from: number, to: number): void => {
    if (to - from < WORTH || open.has(from)) show(from, to);
    else rows.push({ kind: "fold", from, to });
  };
  const first = focus === null ? 0 : Math.max(0, focus - BEFORE);
  const last = focus === null ? events.length : Math.min(events.length, focus + AFTER + 1);
  fold(0, first);
  show(first, last);
  fold(last, events.length);
  return rows;
};

/** The row of each event; of a folded one, the row that stands for it. */
export const rowOfEvents = (rows: readonly Row[], events: number): Int32Array => {
  const numbers = new Int32Array(events);
  for (const [number, row] of rows.entries()) {
    if (row.kind === "event") numbers[row.index] = number;
    if (row.kind === "fold") numbers.fill(number, row.from, row.to);
  }
  return numbers;
};
