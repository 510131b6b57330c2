import path from "node:path";
import { isOperation } from "../../../../traces/times.ts";
import { createNumbering, grouped } from "../../../distinct.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import { createModelValueNames } from "../../../spec/moduleText.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import { WINDOW } from "../../explain/repairs/variant.ts";
import type { Found } from "../../follow/follow.ts";
import { constantsKey } from "../../input/batching.ts";
import { countWhole, type ComposedEvent, type Segment } from "../../input/composition.ts";
import { createFootprints, footprintText } from "../../module/footprint.ts";
import { firstValues } from "../../module/initialValues.ts";
import { createLoggedValues } from "../../module/loggedValues.ts";
import { isReadable } from "../../module/marks.ts";
import { ALL_CLASH } from "../../module/typeClashes.ts";
import type { MeteredSession } from "../inOrder.ts";
import { searchTable, type Effect } from "./searchTable.ts";
import { createEffects } from "./effects.ts";
import { askForTables, type StepTable } from "./stepTable.ts";

// A register has six states, and a history of calls to it has millions of orders. TLC would compute the same few steps
// again and again. So TLC computes each step once, and we only look them up while we try the orders.

/** A table may cost TLC about as much as the shortest search would: so many steps, and so many for each event. */
const STEPS = { least: 3000, each: 10, most: 60_000 };

/** Silent steps may lead from each state to all others. */
const MOST_STATES = 2000;

/** The runs that a table of TLC's steps decides. */
export const ordersInTables = async (
  segments: readonly Segment[],
  spec: LoadedSpec,
  session: MeteredSession,
): Promise<ReadonlyMap<Segment, Found>> => {
  const found = new Map<Segment, Found>();
  for (const [batch, runs] of grouped(segments, ({ header }) => constantsKey(header, spec)).entries()) {
    const objects = grouped(runs, createObjectKey(runs[0], spec)).map((some) => withSteps(some, spec));
    const events = runs.reduce((sum, run) => sum + run.events.length, 0);
    const affordable = Math.min(STEPS.most, STEPS.least + STEPS.each * events);
    const widest = Math.max(...objects.map(({ steps }) => steps.length));
    const mostStates = Math.min(MOST_STATES, Math.floor(affordable / widest));
    if (mostStates <= 2 * objects.length) continue;
    const runDir = path.join(session.runDir, `table-${batch + 1}`);
    const tables = await askForTables(objects, mostStates, spec, { ...session, runDir });
    session.meter.runs += 1;
    for (const [index, { numbered, steps }] of objects.entries()) {
      const table = tables[index];
      const effectOf = table && createEffects(table, steps, spec);
      if (table === undefined || effectOf === undefined) continue;
      for (const { run, events: own } of numbered) {
        const one = await searchRun(run, table, own.map(effectOf), session);
        if (one !== undefined) found.set(run, one);
      }
    }
  }
  return found;
};

/** Runs share a table if they begin alike, and their calls touch the same parts of the state. */
const createObjectKey = ({ header }: Segment, spec: LoadedSpec) => {
  const values = createLoggedValues(spec, createModelValueNames(), ALL_CLASH, header.constants);
  const footprint = createFootprints(spec);
  return (run: Segment): string => {
    const calls = new Set(
      run.events.filter(({ event }) => isOperation(event)).map(({ event }) => footprint(event)),
    );
    const parts = new Set([...calls].flat().map((access) => footprintText([{ ...access, how: "read" }])));
    return [firstValues(run, spec, values), ...[...parts].sort()].join();
  };
};

/** The different steps of some runs, and each event of a run as the indices of its steps. The silent actions come first. */
const withSteps = (runs: readonly [Segment, ...Segment[]], spec: LoadedSpec) => {
  const kinds = createNumbering(({ event: { action, args, state }, optional }: ComposedEvent) =>
    JSON.stringify([action, args, state, optional]),
  );
  for (const action of spec.declarations?.silent ?? []) kinds.number({ line: 0, event: { seq: 0, action } });
  const footprint = createFootprints(spec);
  // If nobody heard what a call saw, it explains nothing. And TLC may be unable to list what it could have seen.
  const isIdle = ({ unanswered, event }: ComposedEvent): boolean =>
    unanswered === true && footprint(event).every(({ how }) => how === "read");
  const numbered = runs.map((run) => {
    const events: ComposedEvent[][] = [[]];
    for (const step of run.events) {
      events.at(-1)?.push(step);
      if (step.goesOn !== true) events.push([]);
    }
    const numbersOf = (steps: readonly ComposedEvent[]) =>
      steps.every(isIdle) ? [] : steps.map((step) => kinds.number(step) - 1);
    return { run, events: events.slice(0, -1).map(numbersOf) };
  });
  return { run: runs[0], steps: kinds.items, numbered };
};

const searchRun = async (
  { events, order }: Segment,
  table: StepTable,
  effects: readonly Effect[],
  { signal, timeoutSeconds = Infinity }: TlcSession,
): Promise<Found | undefined> => {
  if (order === undefined) return undefined;
  const unanswered = countWhole(events.filter((step) => step.unanswered === true));
  const end = performance.now() + 1000 * timeoutSeconds;
  const mustStop = (): boolean => signal?.aborted === true || performance.now() > end;
  const { initial, isForbidding: forbidden } = table;
  const best = await searchTable({ effects, initial, order, due: order.lanes.length - unanswered }, mustStop);
  if (best === undefined) return undefined;
  const { taken, matched } = best;
  if (matched === effects.length - unanswered) return { ended: "accepted", taken, forbidden };
  const deadEnd = deadEndAfter(
    taken.flatMap((place) => effects[place] ?? []),
    table,
  );
  return { ended: "rejected", taken, forbidden, deadEnd };
};

/** Finds the states that some events lead to, and the first of the last events that makes a difference to them. */
const deadEndAfter = (taken: readonly Effect[], table: StepTable): Found["deadEnd"] => {
  const after = (states: readonly number[], { next }: Effect) => [
    ...new Set(states.flatMap((state) => next[state] ?? [])),
  ];
  const texts = (states: readonly number[]) => states.map((state) => table.states[state] ?? "");
  const first = Math.max(0, taken.length - WINDOW - 1);
  const last = taken.slice(first);
  const start = taken.slice(0, first).reduce(after, table.initial);
  const reached = last.reduce(after, start);
  const matters = (_: Effect, index: number): boolean =>
    last
      .toSpliced(index, 1)
      .reduce(after, start)
      .some((state) => !reached.includes(state));
  const suspect = last.findIndex(matters);
  // One event more shows whether the suspect repeats the one before it.
  const skipped = Math.max(0, (suspect < 0 ? last.length : suspect) - 1);
  const earlier = {
    events: last.length - skipped,
    states: texts(last.slice(0, skipped).reduce(after, start)),
  };
  const states = texts(reached);
  if (![...states, ...earlier.states].every(isReadable)) return undefined;
  return { states, earlier: first + skipped > 0 ? earlier : undefined };
};
