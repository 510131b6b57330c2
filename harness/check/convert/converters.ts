import type { LogConverter } from "../../../traces/logs/converters/converter.ts";
import type { SetupFunctions } from "../../../traces/logs/grouping/runRecords.ts";
import type { FromRun } from "../../../traces/logs/logEvent.ts";
import type { Declarations, DeclaredSpec } from "../../spec/load/declarations.ts";

/**
 * The code of a config file that turns logs into runs. It may keep state, so only the convert stage calls it, and only
 * once for each record.
 */
export interface Converters extends SetupFunctions {
  /** Converts the records of a log that is not in the trace format. It is made from `fromLog` or from `patterns`. */
  readonly fromLog?: LogConverter | undefined;
  /** Builds the events of a run from the records that `fromLog` returned for all its logs. */
  readonly fromRun?: FromRun | undefined;
}

/** A spec for validating traces, and the converters of its logs. */
export interface ConvertibleSpec {
  readonly spec: DeclaredSpec;
  readonly converters: Converters;
}

/** Returns what the later stages know of the converters. */
export const declarationsOf = (
  converters: Converters,
): Pick<Declarations, "conversion" | "computesSetup"> => {
  const { fromLog, fromRun, constantsOf, startOf } = converters;
  if ((fromLog ?? fromRun) === undefined) return {};
  return {
    conversion: fromRun ? "fromRun" : fromLog?.patterns ? "patterns" : "fromLog",
    computesSetup: (constantsOf ?? startOf) !== undefined,
  };
};
