import { isLate } from "../../../traces/ordering/lateEvents.ts";
import { createNumbering } from "../../common/collections.ts";
import { encodePlan } from "../../evaluator/branches.ts";
import { encodeFields, encodeList, type Fields } from "../../evaluator/fields.ts";
import type { CoveragePlan } from "../../spec/actions/coveragePlan.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { LIKELY_CAUSE_WINDOW } from "../likelyCauseWindow.ts";
import { isInitialStep, type ExpandedStep } from "../input/composition.ts";
import {
  footprintsOf,
  footprintKey,
  modesConflict,
  type Access,
  type Footprint,
  onlyReads,
} from "../module/analysis/footprint.ts";
import type { BatchTables } from "../module/tables.ts";
import { createMergeFields } from "./mergeInput.ts";
import {
  createTimingSerializer,
  findUnreachableGoals,
  serializeEndTime,
  serializeObligations,
} from "./obligationInput.ts";
import { computeSearchHints } from "./orderings.ts";
import type { RunEvent } from "./runEvents.ts";
import type { SearchedRun } from "./searchOutput.ts";

// Builds the fields that Batch.java and Run.java read.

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

const encodeFlags = (...bits: readonly boolean[]): number =>
  bits.reduce((sum, bit, index) => sum + (bit ? 1 << index : 0), 0);

export const searchFields = (request: SearchRequest, spec: LoadedSpec): Fields => {
  const footprints = createNumbering(footprintKey);
  const runs = serializeRuns(request, spec, (footprint) => footprints.number(footprint) - 1);
  return { ...settingsFields(request, footprints.items, spec), runs };
};

/** Returns the fields that `readSettings` in Batch.java reads. */
export const settingsFields = (
  { coverage, wantsStates, firstPassBudget }: Omit<SearchRequest, "runs" | "tables">,
  footprints: readonly Footprint[],
  spec: LoadedSpec,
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

/** Returns a function from the distinct events of an event's steps to its footprint. */
const createFootprintLookup = (
  tables: BatchTables,
  spec: LoadedSpec,
): ((eventIndexes: readonly number[]) => Footprint) => {
  // Many steps are the same distinct event, and so share a footprint.
  const footprintsByEventIndex: Footprint[] = [];
  return (eventIndexes) => {
    const stepFootprints = eventIndexes.map(
      (eventIndex) =>
        (footprintsByEventIndex[eventIndex] ??= footprintsOf(spec)(
          tables.representativeEvents[eventIndex] ?? { seq: 0 },
        )),
    );
    return (stepFootprints.length === 1 ? stepFootprints[0] : undefined) ?? stepFootprints.flat();
  };
};

const serializeRuns = (
  { runs, tables }: SearchRequest,
  spec: LoadedSpec,
  numberOf: (footprint: Footprint) => number,
): readonly string[] => {
  const stepSignatures = createNumbering();
  const initialValueNumbers = new Map(
    tables.initialValues.map((initialValues, index) => [initialValues, index + 1]),
  );
  const footprintOf = createFootprintLookup(tables, spec);
  const mergeFields = createMergeFields(tables, spec);
  return runs.map((run, runIndex) => {
    const { segment, events, mode, isEveryOrder, anomaly } = run;
    const usesReductions = mode === "default";
    const kinds = tables.kinds[runIndex] ?? [];
    const eventIndexes = events.map(({ offset, steps }) => kinds.slice(offset, offset + steps.length));
    // Only the second step of an event can have rules.
    const rules = events.map(
      ({ offset, steps }) => (steps[1] && tables.silentRules[runIndex]?.get(offset + 1)) ?? [],
    );
    const withRules = (indexes: readonly number[], index: number): Footprint => {
      const ownRules = rules[index] ?? [];
      return footprintOf(
        ownRules.length === 0 ? indexes : [...indexes, ...ownRules.map(([number]) => number - 1)],
      );
    };
    // A single trace is totally ordered, so its verdict needs no footprints.
    const footprints =
      usesReductions && (segment.order ?? anomaly) !== undefined ? eventIndexes.map(withRules) : undefined;
    const isReadOnly = (index: number): boolean =>
      footprints?.[index] !== undefined && onlyReads(footprints[index]);
    const { orderings, firstUses } = computeSearchHints(events, isReadOnly);
    const serializeTiming = createTimingSerializer(segment, spec);
    const serializeEvent = (event: RunEvent, index: number): string => {
      const { steps, process, predecessors } = event;
      const stepSignature = `${encodeList(eventIndexes[index] ?? [])} ${encodeList(steps.map(stepFlags))} ${encodeList(rules[index]?.flat() ?? [])}`;
      const footprint = numberOf(footprints?.[index] ?? NO_FOOTPRINT);
      return `${eventFlags(event, isReadOnly(index), spec)} ${stepSignature} ${stepSignatures.number(stepSignature)} ${footprint} ${firstUses[index] ?? -1} ${process} ${encodeList(predecessors)}${serializeTiming(steps[0])}`;
    };
    return encodeFields({
      processes: countProcesses(events),
      first: initialValueNumbers.get(tables.initialValues[runIndex] ?? "") ?? 0,
      continues: segment.hasNextSegment === true,
      reduces: usesReductions,
      everyOrder: isEveryOrder,
      isComplete: segment.isComplete === true,
      endTime: serializeEndTime(segment, spec),
      unreachableGoals: usesReductions ? findUnreachableGoals(segment, spec) : [],
      starts: tables.startStates[runIndex] ?? [],
      events: events.map(serializeEvent),
      orderings: orderings.map(encodeList),
      matched: anomaly?.path ?? [],
      shrinks: anomaly?.shrinks === true,
      ...mergeFields(run),
    });
  });
};

/** Returns the flags of an event, which Event.java declares. */
const eventFlags = (
  { isIndeterminate, isDetached, steps }: RunEvent,
  isReadOnly: boolean,
  spec: LoadedSpec,
): number =>
  encodeFlags(
    isIndeterminate,
    isDetached,
    isReadOnly,
    isInitialStep(steps[0], spec),
    steps.some(({ event }) => isLate(event)),
  );

const countProcesses = (events: readonly RunEvent[]): number =>
  events.reduce((count, { process, isDetached }) => (isDetached ? count : Math.max(count, process + 1)), 0);

/** The placeholder for events whose footprints the search does not use. */
const NO_FOOTPRINT: Footprint = [];

/** Returns the flags of a step, which Event.java declares. */
export const stepFlags = ({ optional, followsStateCheck, event }: ExpandedStep): number =>
  encodeFlags(
    optional !== undefined,
    optional?.maySkipAfterSilentSteps === true,
    optional?.isAlwaysSkipped === true,
    followsStateCheck === true,
    event.action === undefined,
  );
