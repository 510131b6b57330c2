import type { Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { fromItf } from "../../spec/value.ts";
import { createModelValueNames, valueText, type ModelValueNames } from "../../spec/moduleText.ts";
import {
  createRegisters,
  type ConstantDefinition,
  type GeneratedFiles,
  type Registers,
} from "../../spec/writeModule.ts";
import { branchRecorder } from "./branchRecorder.ts";
import type { CoveragePlan } from "./coveragePlan.ts";
import { trailRecorder } from "./trail.ts";
import type { Segment } from "../input/composition.ts";
import { LANE_MODULE, laneData, laneRecorder, type Orders } from "./laneModule.ts";
import { narrowRecorder } from "./narrowing.ts";
import { neededSteps } from "./neededSteps.ts";
import { silentSteps } from "./silentSteps.ts";
import { writeFollower } from "./followModule.ts";
import type { TypeClashes } from "./typeClashes.ts";
import { markRecorder, sampleRecorder } from "./marks.ts";
import type { Recorder } from "./recorder.ts";
import { buildTables, type BatchTables } from "./tables.ts";

export interface BatchFileOptions {
  readonly runDir: string;
  /** Values to compare with care. */
  readonly clashes: Pick<TypeClashes, "isRisky">;
  /** Record the branches that each step takes. */
  readonly coverage?: CoveragePlan;
  /** Follow the runs in other orders than that of their events, and record which. */
  readonly orders?: Orders;
  /** Take silent steps only where they can matter to what comes next. */
  readonly onlyNeeded?: boolean;
  /** Properties forbid nothing, but for this one if it is named: it is only noted where they do not hold. */
  readonly goesOn?: boolean | string;
  /** Many states may match: keep some of them before each event. */
  readonly isWide: boolean;
  /** Go on from only so many states at each depth; default: from all. */
  readonly width?: number;
}

/** Writes the modules that follow some traces to their ends. */
export const writeBatchFiles = (
  traces: readonly Segment[],
  spec: LoadedSpec,
  options: BatchFileOptions,
): Promise<GeneratedFiles> => {
  const { runDir, clashes, orders, onlyNeeded = false, goesOn } = options;
  const batch = startBatch(traces, spec, clashes);
  const plan = silentSteps(spec, onlyNeeded);
  const next = orders === undefined ? "{Conf_T[Conf_tid][Conf_l]}" : "Conf_NextEvents";
  return writeFollower(spec, {
    ...{ ...batch, runDir, goesOn },
    name: "Conf_Check",
    lines: [],
    silent: plan && { plan, path: true, needed: onlyNeeded ? next : undefined },
    recorders: recordersFor(traces, spec, batch.registers, options),
    data: [
      ...(plan && onlyNeeded
        ? [`Conf_Needed == ${neededSteps(eventsByNumber(traces, batch.tables), plan, spec)}`]
        : []),
      ...(orders === undefined ? [] : laneData(traces, spec, orders)),
    ],
    fixed: orders === undefined ? [] : [LANE_MODULE],
  });
};

/**
 * What every module that follows traces needs. `whole`: the same traces, if something was taken out of them.
 */
export const startBatch = (
  traces: readonly Segment[],
  spec: LoadedSpec,
  clashes: Pick<TypeClashes, "isRisky">,
  whole = traces,
) => {
  const names = createModelValueNames();
  const tables = buildTables(traces, spec, { names, clashes, whole });
  return { names, tables, constants: constantDefinitions(traces, spec, names), registers: createRegisters() };
};

/** What TLC prints on the way. */
const recordersFor = (
  traces: readonly Segment[],
  spec: LoadedSpec,
  registers: Registers,
  { coverage, orders, isWide, width = Infinity }: BatchFileOptions,
): readonly Recorder[] => [
  ...([silentSteps(spec), coverage, orders].every((cause) => cause === undefined)
    ? []
    : [trailRecorder(registers)]),
  ...(coverage === undefined ? [] : [branchRecorder(spec, coverage, { registers, traces: traces.length })]),
  orders === undefined
    ? markRecorder(spec, Math.max(0, ...traces.map(({ events }) => events.length)))
    : laneRecorder(traces, spec, { registers, orders }),
  ...(isWide && orders === undefined ? [sampleRecorder(spec, traces.length, registers)] : []),
  ...(width === Infinity ? [] : [narrowRecorder(traces, width, registers)]),
];

/** The events by their numbers in the tables. */
const eventsByNumber = (traces: readonly Segment[], tables: BatchTables): readonly LoggedEvent[] => {
  const events: LoggedEvent[] = [];
  for (const [index, numbers] of tables.traces.entries())
    for (const [place, number] of numbers.entries()) {
      const event = traces[index]?.events[place]?.event;
      if (event !== undefined) events[number - 1] ??= event;
    }
  return events;
};

type LoggedEvent = Segment["events"][number]["event"];

/** Constants set by the headers (the same for the whole batch), as definitions that replace those of the cfg. */
export const constantDefinitions = (
  traces: readonly Trace[],
  spec: LoadedSpec,
  names: ModelValueNames,
): readonly ConstantDefinition[] =>
  Object.entries(traces[0]?.header.constants ?? {}).map(([name, value], index) => ({
    name,
    operator: `Conf_c${index + 1}`,
    text: valueText(fromItf(value, spec.modelValues), names),
  }));
