import type { TraceOutcome } from "../../check/decide/traceOutcome.ts";
import type { ValidationResult } from "../../check/decide/validationResult.ts";
import type { ShardFindings } from "./options.ts";

// Many runs of a large log have the same outcome object. A blob stores each such object once.

interface PackedResult extends ValidationResult {
  readonly outcomes?: readonly TraceOutcome[];
  /** In place of `traces`, with the index of each run's outcome. */
  readonly runs?: readonly (readonly [file: string, outcome: number, position: number | null])[];
}

/** Returns undefined if no result has `totals`, so that earlier versions can read the findings as they are. */
export const packOutcomes = (findings: ShardFindings): ShardFindings | undefined => {
  const checks = findings.kind === "checks" ? findings.systems : findings.kind === "check" ? [findings] : [];
  return checks.some(({ part }) => part.totals?.length) ? mapResults(findings, pack) : undefined;
};

export const unpackOutcomes = (findings: ShardFindings): ShardFindings => mapResults(findings, unpack);

/** `map` also gets the names of the inputs of all shards. */
export const mapResults = (
  findings: ShardFindings,
  map: (result: PackedResult, names: readonly string[]) => PackedResult,
): ShardFindings => {
  if (findings.kind === "check") return { ...findings, part: map(findings.part, findings.traces) };
  if (findings.kind !== "checks") return findings;
  return {
    ...findings,
    systems: findings.systems.map((system) => ({ ...system, part: map(system.part, system.traces) })),
  };
};

const pack = (result: ValidationResult): PackedResult => {
  const indexes = new Map<TraceOutcome, number>();
  const runs = result.traces.map(({ file, outcome, position = null }) => {
    const index = indexes.get(outcome) ?? indexes.size;
    indexes.set(outcome, index);
    return [file, index, position] as const;
  });
  return { ...result, traces: [], outcomes: [...indexes.keys()], runs };
};

const unpack = ({ outcomes = [], runs = [], ...result }: PackedResult): ValidationResult => ({
  ...result,
  traces: runs.map(([file, index, position]) => {
    const outcome = outcomes[index];
    if (outcome === undefined) throw new Error(`the shard result has no outcome for ${file}`);
    return { file, outcome, position: position ?? undefined };
  }),
});
