import type { LoadedSpec } from "../../spec/loadSpec.ts";
import { createModelValueNames } from "../../spec/moduleText.ts";
import { constantDefinitions, createRegisters } from "../../spec/writeModule.ts";
import type { Segment } from "../input/composition.ts";
import type { ComparisonPolicy } from "./analysis/typeClashes.ts";
import { buildTables } from "./tables.ts";

export type GeneratedBatch = ReturnType<typeof prepareBatch>;

/**
 * Prepares the tables, constants, names and registers that every module generated for a batch of traces
 * needs. If the caller has removed information from `traces`, `originalTraces` are the unmodified traces.
 */
export const prepareBatch = (
  traces: readonly Segment[],
  spec: LoadedSpec,
  clashes: ComparisonPolicy,
  originalTraces = traces,
) => {
  const names = createModelValueNames();
  const tables = buildTables(traces, spec, { names, clashes, originalTraces });
  return { names, tables, constants: constantDefinitions(traces, spec, names), registers: createRegisters() };
};
