import type { Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { fromItf } from "../../spec/value.ts";
import { createModelValueNames, valueText, type ModelValueNames } from "../../spec/moduleText.ts";
import { createRegisters, type ConstantDefinition, type GeneratedFiles } from "../../spec/writeModule.ts";
import { branchRecorder } from "./branchRecorder.ts";
import type { CoveragePlan } from "./coveragePlan.ts";
import { trailRecorder } from "./trail.ts";
import type { Segment } from "../input/composition.ts";
import { LANE_MODULE, laneData, laneRecorder, type Orders } from "./laneModule.ts";
import { narrowRecorder } from "./narrowing.ts";
import { neededSteps } from "./neededSteps.ts";
import { silentSteps } from "./silentSteps.ts";
import { writeFollower } from "./followModule.ts";
import type { Risks } from "./typeClashes.ts";
import { markRecorder, sampleRecorder } from "./marks.ts";
import { buildTables } from "./tables.ts";

/** How traces are followed. */
export interface FollowOptions {
  readonly runDir: string;
  /** Values to compare with care. */
  readonly clashes: Risks;
  /** Record the branches that each step takes. */
  readonly coverage?: CoveragePlan;
  /** Follow the runs in other orders than that of their events, and record which. */
  readonly orders?: Orders;
  /** Take silent steps only where they can matter to what comes next. */
  readonly onlyNeeded?: boolean;
  /** Properties forbid nothing, but for this one if it is named: it is only noted where they do not hold. */
  readonly goesOn?: boolean | string;
  /** From how many states TLC goes on at each depth; default: from all. Infinity: from all, which are known to be many. */
  readonly width?: number;
}

/** Whether the way to the last event is asked for (trail.ts). */
export const hasTrail = (spec: LoadedSpec, { coverage, orders }: FollowOptions): boolean =>
  [silentSteps(spec), coverage, orders].some((cause) => cause !== undefined);

/** Writes the modules that follow some traces to their ends. `isWide`: many states may match, keep some of them. */
export const writeBatchFiles = (
  traces: readonly Segment[],
  spec: LoadedSpec,
  options: FollowOptions,
  isWide: boolean,
): Promise<GeneratedFiles> => {
  const { runDir, clashes, coverage, orders, onlyNeeded = false, goesOn, width = Infinity } = options;
  const batch = startBatch(traces, spec, clashes);
  const { registers, tables } = batch;
  const plan = silentSteps(spec, onlyNeeded);
  const next = orders === undefined ? "{Conf_T[Conf_tid][Conf_l]}" : "Conf_NextEvents";
  return writeFollower(spec, {
    ...{ ...batch, runDir, goesOn },
    name: "Conf_Check",
    lines: [],
    silent: plan && {
      plan,
      path: true,
      needed: onlyNeeded ? next : undefined,
      following: orders && "Conf_Inc(Conf_took)",
    },
    recorders: [
      ...(hasTrail(spec, options) ? [trailRecorder(registers)] : []),
      ...(coverage === undefined ? [] : [branchRecorder(spec, coverage, registers, traces.length)]),
      orders === undefined ? markRecorder(spec, traces) : laneRecorder(traces, spec, registers, orders),
      ...(isWide && orders === undefined ? [sampleRecorder(spec, traces.length, registers)] : []),
      ...(width === Infinity ? [] : [narrowRecorder(traces, width, registers)]),
    ],
    data: [
      ...(plan && onlyNeeded ? [`Conf_Needed == ${neededSteps(tables.examples, plan, spec)}`] : []),
      ...(orders === undefined ? [] : laneData(traces, spec, orders)),
    ],
    fixed: orders === undefined ? [] : [LANE_MODULE],
  });
};

/**
 * What every module that follows traces needs. `whole`: the same traces, if something was taken out of them.
 */
export const startBatch = (traces: readonly Segment[], spec: LoadedSpec, clashes: Risks, whole = traces) => {
  const names = createModelValueNames();
  const tables = buildTables(traces, spec, { names, clashes, whole });
  return { names, tables, constants: constantDefinitions(traces, spec, names), registers: createRegisters() };
};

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
