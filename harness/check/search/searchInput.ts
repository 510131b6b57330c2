import { isLate } from "../../../traces/ordering/lateEvents.ts";
import { hasOperations } from "../../../traces/ordering/times.ts";
import { createNumbering, memoizeByValue } from "../../common/collections.ts";
import { encodePlan } from "../../evaluator/branches.ts";
import { Column } from "../../evaluator/column.ts";
import { encodeFields, encodeList, type Fields } from "../../evaluator/fields.ts";
import type { CoveragePlan } from "../../spec/actions/coveragePlan.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { LIKELY_CAUSE_WINDOW } from "../likelyCauseWindow.ts";
import { isInitialStep, type ExpandedStep } from "../convert/composition.ts";
import {
  footprintsOf,
  footprintKey,
  modesConflict,
  type Access,
  type Footprint,
  onlyReads,
} from "../matcher/analysis/footprint.ts";
import type { BatchTables } from "../matcher/tables.ts";
import { createMergeFields } from "./mergeInput.ts";
import {
  findUnreachableGoals,
  serializeEndTime,
  serializeObligations,
  serializeTimes,
} from "./obligationInput.ts";
import { findFirstUses } from "./firstUses.ts";
import type { RunEvents } from "./runEvents.ts";
import type { SearchedRun } from "./searchOutput.ts";
import { symmetryFields } from "./symmetryInput.ts";

// Builds the fields that Batch.java and RunReader.java read.

export interface SearchRequest {
  readonly runs: readonly SearchedRun[];
  readonly tables: BatchTables;
  readonly coverage?: CoveragePlan | undefined;
  readonly firstPassBudget: number;
  readonly wantsStates: boolean;
}

/**
 * Suggested corrections change events up to `LIKELY_CAUSE_WINDOW` before a mismatch, and need as many events again for
 * comparison.
 */
const LOOK_BACK = 2 * LIKELY_CAUSE_WINDOW;

/** The flags of an event and of a step, which Event.java declares. */
const EVENT_FLAGS = { indeterminate: 1, detached: 2, readOnly: 4, initial: 8, late: 16 } as const;
const STEP_FLAGS = { optional: 1, optionalAfterSilent: 2, leftOut: 4, direct: 8, unnamed: 16 } as const;

export const searchFields = (request: SearchRequest, spec: DeclaredSpec): Fields => {
  const { tables } = request;
  const columns = new EventColumns(tables, spec);
  const initialValueNumbers = new Map(
    tables.initialValues.map((initialValues, index) => [initialValues, index + 1]),
  );
  const mergeFields = createMergeFields(tables, spec);
  const runs = request.runs.map((run, runIndex) => {
    const { segment, events, mode, isEveryOrder, anomaly } = run;
    const usesReductions = mode === "default";
    return encodeFields({
      processes: events.processCount,
      first: initialValueNumbers.get(tables.initialValues[runIndex] ?? "") ?? 0,
      continues: segment.hasNextSegment === true,
      reduces: usesReductions,
      everyOrder: isEveryOrder,
      isComplete: segment.isComplete === true,
      endTime: serializeEndTime(segment, spec),
      unreachableGoals: usesReductions ? findUnreachableGoals(segment, spec) : [],
      starts: tables.startStates[runIndex] ?? [],
      ...columns.addRun(run, runIndex),
      matched: anomaly?.path ?? [],
      shrinks: anomaly?.shrinks === true,
      isPartition: anomaly?.isPartition === true,
      ...mergeFields(run),
    });
  });
  return {
    ...settingsFields(request, columns.footprints.items, spec),
    ...columns.fields(),
    ...symmetryFields(request.runs, tables, spec),
    runs,
  };
};

/** Returns the fields that `readSettings` in Batch.java reads. */
export const settingsFields = (
  { coverage, wantsStates, firstPassBudget }: Omit<SearchRequest, "runs" | "tables">,
  footprints: readonly Footprint[],
  spec: DeclaredSpec,
): Fields => {
  const variables = spec.model.variables.map(({ name }) => name);
  // Footprint.java expects `read` to be the first mode.
  const modes = createNumbering(({ mode, limit }: Access) => JSON.stringify([mode, limit]));
  modes.number({ variable: "", part: null, mode: "read" });
  const serializeAccess = createAccessSerializer(variables, (access) => modes.number(access) - 1);
  const footprintTexts = footprints.map((footprint) => encodeList(footprint.map(serializeAccess)));
  return {
    coverage: encodePlan(coverage),
    wantsStates,
    firstPassBudget,
    lookBack: LOOK_BACK,
    obligations: serializeObligations(spec),
    modeConflicts: modes.items.map((left) =>
      encodeList(modes.items.map((right) => Number(modesConflict(left, right)))),
    ),
    footprints: footprintTexts,
  };
};

/**
 * Returns a serializer for accesses. The accessed part of a variable is encoded as pairs of a path and the
 * scalar at that path. Two parts are disjoint if they differ at some path.
 */
const createAccessSerializer = (
  variables: readonly string[],
  modeOf: (access: Access) => number,
): ((access: Access) => string) => {
  const { number } = createNumbering();
  const pairs = (part: Access["part"], path: string): readonly number[] => {
    if (part === null) return [];
    if (typeof part === "string") return [number(path), number(part)];
    return [...part].flatMap(([name, nestedPart]) => pairs(nestedPart, path + JSON.stringify(name)));
  };
  return (access) =>
    encodeList([variables.indexOf(access.variable), modeOf(access), ...pairs(access.part, "")]);
};

/** The events of all runs of a request, in the columns that RunReader.java reads. */
class EventColumns {
  readonly footprints = createNumbering(footprintKey);

  readonly #tables: BatchTables;
  readonly #spec: DeclaredSpec;
  readonly #columns = {
    eventFlags: new Column(),
    processNumbers: new Column(),
    /** For each event, the numbers of its steps, silent rules and predecessors. */
    stepCounts: new Column(),
    ruleCounts: new Column(),
    predecessorCounts: new Column(),
    kinds: new Column(),
    stepFlags: new Column(),
    rules: new Column(),
    predecessors: new Column(),
    /** Only for the runs that have them. */
    footprintNumbers: new Column(),
    firstUses: new Column(),
  };
  /** For each kind, the number of its footprint from 1, or 0 until an event needs it. */
  readonly #footprintNumbers: Int32Array;
  readonly #isReadOnly: boolean[] = [];
  readonly #isInitial = memoizeByValue((action: string | undefined) =>
    isInitialStep({ event: { seq: 0, action } }, this.#spec),
  );

  constructor(tables: BatchTables, spec: DeclaredSpec) {
    this.#tables = tables;
    this.#spec = spec;
    this.#footprintNumbers = new Int32Array(tables.representativeEvents.length);
  }

  /** Appends the events of a run, and returns the fields of the run that describe them. */
  addRun({ segment, events, mode, anomaly }: SearchedRun, runIndex: number): Fields {
    const columns = this.#columns;
    const kinds = this.#tables.kinds[runIndex] ?? [];
    const silentRules = this.#tables.silentRules[runIndex];
    // A single trace is totally ordered, so its verdict needs no footprints.
    const hasFootprints = mode === "default" && (segment.order ?? anomaly) !== undefined;
    const readOnly = new Uint8Array(hasFootprints ? events.length : 0);
    let hasOneOrder = events.processCount <= 1;
    for (let index = 0; index < events.length; index++) {
      const offset = events.offsetOf(index);
      const end = events.offsetOf(index + 1);
      // Only the second step of an event can have rules.
      const rules = end > offset + 1 ? silentRules?.get(offset + 1) : undefined;
      let flags = this.#flagsOf(events, index);
      hasOneOrder &&= (flags & EVENT_FLAGS.detached) === 0;
      columns.stepCounts.push(end - offset);
      for (let step = offset; step < end; step++) {
        columns.kinds.push(kinds[step] ?? 0);
        columns.stepFlags.push(stepFlags(events.stepAt(step)));
        if (isLate(events.stepAt(step).event)) flags |= EVENT_FLAGS.late;
      }
      columns.ruleCounts.push(rules?.length ?? 0);
      if (rules !== undefined) for (const item of rules.flat()) columns.rules.push(item);
      if (hasFootprints) {
        const footprint =
          end === offset + 1
            ? this.#footprintOfKind(kinds[offset] ?? 0)
            : this.#footprintOfKinds([
                ...kinds.slice(offset, end),
                ...(rules ?? []).map(([kind]) => kind - 1),
              ]);
        columns.footprintNumbers.push(footprint - 1);
        readOnly[index] = Number(this.#isReadOnly[footprint - 1]);
        if (readOnly[index] === 1) flags |= EVENT_FLAGS.readOnly;
      }
      columns.eventFlags.push(flags);
      columns.processNumbers.push(events.processOf(index));
      this.#addPredecessors(events, index);
    }
    const isHistory = !hasOneOrder && hasOperations(segment.events);
    if (isHistory)
      for (const firstUse of findFirstUses(events, (index) => readOnly[index] === 1))
        columns.firstUses.push(firstUse);
    return {
      hasFootprints,
      isHistory,
      events: events.length,
      times: serializeTimes(segment, events, this.#spec),
    };
  }

  fields(): Fields {
    return Object.fromEntries(Object.entries(this.#columns).map(([name, column]) => [name, column.encode()]));
  }

  #flagsOf(events: RunEvents, index: number): number {
    return (
      (events.isIndeterminate(index) ? EVENT_FLAGS.indeterminate : 0) |
      (events.isDetached(index) ? EVENT_FLAGS.detached : 0) |
      (this.#isInitial(events.firstStep(index).event.action) ? EVENT_FLAGS.initial : 0)
    );
  }

  #addPredecessors(events: RunEvents, index: number): void {
    const { predecessorCounts, predecessors } = this.#columns;
    const previous = events.previousOf(index);
    const dependencies = events.dependenciesOf(index);
    predecessorCounts.push(dependencies.length + (previous < 0 ? 0 : 1));
    if (previous >= 0) predecessors.push(previous);
    for (const other of dependencies) predecessors.push(other);
  }

  #footprintOfKind(kind: number): number {
    return (this.#footprintNumbers[kind] ||= this.#number(
      footprintsOf(this.#spec)(this.#tables.representativeEvents[kind] ?? { seq: 0 }),
    ));
  }

  #footprintOfKinds(kinds: readonly number[]): number {
    return this.#unionOf(kinds.map((kind) => this.#footprintOfKind(kind)));
  }

  readonly #unionOf = memoizeByValue((numbers: readonly number[]) =>
    this.#number(numbers.flatMap((number) => this.footprints.items[number - 1] ?? [])),
  );

  #number(footprint: Footprint): number {
    const number = this.footprints.number(footprint);
    this.#isReadOnly[number - 1] ??= onlyReads(footprint);
    return number;
  }
}

export const stepFlags = ({ optional, followsStateCheck, event }: ExpandedStep): number =>
  (optional === undefined ? 0 : STEP_FLAGS.optional) |
  (optional?.maySkipAfterSilentSteps === true ? STEP_FLAGS.optionalAfterSilent : 0) |
  (optional?.isAlwaysSkipped === true ? STEP_FLAGS.leftOut : 0) |
  (followsStateCheck === true ? STEP_FLAGS.direct : 0) |
  (event.action === undefined ? STEP_FLAGS.unnamed : 0);
