import { createNumbering } from "../../collections.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { stringLiteral, tupleText } from "../../spec/moduleText.ts";
import { mayExposeNameOrder } from "../module/analysis/nameOrder.ts";
import { LIKELY_CAUSE_WINDOW } from "../likelyCauseWindow.ts";
import { isInitialStep, type ExpandedStep } from "../input/composition.ts";
import {
  footprintsOf,
  footprintKey,
  modesConflict,
  type Access,
  type Footprint,
} from "../module/analysis/footprint.ts";
import { planSilentSteps } from "../module/silentSteps.ts";
import type { BatchTables } from "../module/tables.ts";
import { isImpure } from "../module/analysis/variablesRead.ts";
import { createTimingSerializer, findUnreachableGoals, serializeObligations } from "./obligationInput.ts";
import { computeSearchHints } from "./orderings.ts";
import type { RunEvent } from "./runEvents.ts";
import { type SearchProperty, searchProperties } from "./searchModule.ts";
import type { SearchedRun } from "./searchOutput.ts";

// Serializes the input that Batch.java and Run.java read, in the same order: numbers, length-prefixed lists,
// names and TLA+ values.

export interface SearchRequest {
  readonly runs: readonly SearchedRun[];
  readonly tables: BatchTables;
  /** The values of the tables in the generated module, keyed by name. */
  readonly values: ReadonlyMap<string, string>;
  /** The variables in which a step records its branches. Empty unless coverage is measured. */
  readonly branchVariables: readonly string[];
  readonly timeoutSeconds: number | undefined;
  readonly firstPassBudget: number;
  readonly wantsStates: boolean;
}

/**
 * The bound on the silent steps that are relevant to a blocked event, if the user has set no bound. It is
 * higher than the default bound for other silent steps.
 */
const MAX_RELEVANT_SILENT_STEPS = 10;

/**
 * Suggested corrections change events up to `LIKELY_CAUSE_WINDOW` before a mismatch, and need as many events again for
 * comparison.
 */
const LOOK_BACK = 2 * LIKELY_CAUSE_WINDOW;

const PROPERTY_KINDS = ["initial", "state", "step", "monitor"];

export const encodeList = (items: readonly (number | string)[]): string =>
  `${items.length} ${items.join(" ")}`;
const encodeLines = (items: readonly string[]): string => [items.length, ...items].join("\n");
const encodeFlags = (...bits: readonly boolean[]): number =>
  bits.reduce((sum, bit, index) => sum + (bit ? 1 << index : 0), 0);

export const encodeProperty = (property: SearchProperty, variables: readonly string[]): string =>
  `${PROPERTY_KINDS.indexOf(property.kind)} ${encodeList(property.variables.map((name) => variables.indexOf(name)))}`;

export const serializeSearchInput = (request: SearchRequest, spec: LoadedSpec): string => {
  const { values, timeoutSeconds = Infinity, wantsStates } = request;
  const plan = planSilentSteps(spec);
  const dependsOnSearch = spec.warnings.some(({ code }) => code === "SPC022");
  const variables = spec.model.variables.map(({ name }) => name);
  const footprints = createNumbering(footprintKey);
  const runs = serializeRuns(request, spec, (footprint) => footprints.number(footprint) - 1);
  // Footprint.java expects `read` to be the first mode.
  const modes = createNumbering(({ mode, limit }: Access) => JSON.stringify([mode, limit]));
  modes.number({ variable: "", part: null, mode: "read" });
  const serializeAccess = createAccessSerializer(variables, (access) => modes.number(access) - 1);
  const footprintTexts = footprints.items.map((footprint) => encodeList(footprint.map(serializeAccess)));
  return [
    Math.ceil(Math.min(2e9, 1000 * timeoutSeconds)),
    serializeChoiceSettings(spec),
    ...[!isImpure(spec), dependsOnSearch, wantsStates, plan !== undefined, plan?.isExplicit === true].map(
      Number,
    ),
    plan?.max ?? 0,
    plan?.isExplicit === true ? plan.max : MAX_RELEVANT_SILENT_STEPS,
    request.firstPassBudget,
    LOOK_BACK,
    encodeList(variables),
    encodeList(request.branchVariables),
    encodeLines(searchProperties(spec).map((property) => encodeProperty(property, variables))),
    encodeLines(serializeObligations(spec)),
    encodeLines([...values].map(([name, text]) => `${name} ${text}`)),
    encodeLines(
      modes.items.map((left) => encodeList(modes.items.map((right) => Number(modesConflict(left, right))))),
    ),
    encodeLines(footprintTexts),
    encodeLines(runs),
  ].join("\n");
};

/** Returns what ChoiceSites.java needs: the names in the cfg, and the definitions that the cfg replaces by values. */
const serializeChoiceSettings = (spec: LoadedSpec): string => {
  const bodies = [...spec.model.definitions.values()].map(({ body }) => body);
  if (isImpure(spec) || !mayExposeNameOrder(bodies, spec.model)) return "0";
  const assigned = spec.cfg.constants.flatMap(({ kind, name }) => (kind === "value" ? name : []));
  return [1, ...[spec.cfg.names, assigned].map((names) => tupleText(names.map(stringLiteral)))].join(" ");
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
  return runs.map(({ segment, events, mode, isEveryOrder, anomaly }, runIndex) => {
    const usesReductions = mode === "default";
    const numbers = tables.traces[runIndex] ?? [];
    const eventIndexes = events.map(({ offset, steps }) =>
      steps.map((_, step) => (numbers[offset + step] ?? 0) - 1),
    );
    // Only the second step of an event can have rules.
    const rules = events.map(
      ({ offset, steps }) => (steps[1] && tables.silentRules[runIndex]?.get(offset + 1)) ?? [],
    );
    const withRules = (indexes: readonly number[], index: number): Footprint =>
      footprintOf([...indexes, ...(rules[index] ?? []).map(([number]) => number - 1)]);
    // A single trace is totally ordered, so its verdict needs no footprints.
    const footprints =
      usesReductions && (segment.order ?? anomaly) !== undefined ? eventIndexes.map(withRules) : undefined;
    const isReadOnly = (index: number): boolean =>
      footprints?.[index]?.every(({ mode }) => mode === "read") ?? false;
    const { orderings, firstUses } = computeSearchHints(events, isReadOnly);
    const serializeTiming = createTimingSerializer(segment, spec);
    const serializeEvent = ({ steps, process, predecessors, ...event }: RunEvent, index: number): string => {
      const stepSignature = `${encodeList(eventIndexes[index] ?? [])} ${encodeList(steps.map(stepFlags))} ${encodeList(rules[index]?.flat() ?? [])}`;
      const eventFlags = encodeFlags(
        event.isIndeterminate,
        event.isDetached,
        isReadOnly(index),
        isInitialStep(steps[0], spec),
      );
      const footprint = numberOf(footprints?.[index] ?? NO_FOOTPRINT);
      return `${eventFlags} ${stepSignature} ${stepSignatures.number(stepSignature)} ${footprint} ${firstUses[index] ?? -1} ${process} ${encodeList(predecessors)}${serializeTiming(steps[0])}`;
    };
    return [
      countProcesses(events),
      initialValueNumbers.get(tables.initialValues[runIndex] ?? ""),
      ...[segment.hasNextSegment === true, usesReductions, isEveryOrder, segment.isComplete === true].map(
        Number,
      ),
      encodeList(usesReductions ? findUnreachableGoals(segment, spec) : []),
      encodeLines(tables.startStates[runIndex] ?? []),
      encodeLines(events.map(serializeEvent)),
      encodeLines(orderings.map(encodeList)),
      encodeList(anomaly?.path ?? []),
      Number(anomaly?.shrinks === true),
    ].join("\n");
  });
};

const countProcesses = (events: readonly RunEvent[]): number =>
  events.reduce((count, { process, isDetached }) => (isDetached ? count : Math.max(count, process + 1)), 0);

/** The placeholder for events whose footprints the search does not use. */
const NO_FOOTPRINT: Footprint = [];

const stepFlags = ({ optional, followsStateCheck, event }: ExpandedStep): number =>
  encodeFlags(
    optional !== undefined,
    optional?.maySkipAfterSilentSteps === true,
    optional?.isAlwaysSkipped === true,
    followsStateCheck === true,
    event.action === undefined,
  );
