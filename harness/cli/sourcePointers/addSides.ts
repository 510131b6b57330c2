import type { ValidationResult } from "../../check/decide/validationResult.ts";
import type { ReplayFailure } from "../../replay/replayReport.ts";
import type { ReplayShardResult } from "../../replay/shardResult.ts";
import type { SidesContext } from "./findSides.ts";

// Adds the lines of the spec and of the code to finished results. They change no verdict, and are not cached with
// one, because the code may have moved. A check that passes does not even load the analyses.

const load = () => import("./findSides.ts");

/** Call it after `markNegativeRuns`. */
export const addTraceSides = async (
  result: ValidationResult,
  context: SidesContext,
): Promise<ValidationResult> => {
  const divergenceOf = ({ outcome }: ValidationResult["traces"][number]) =>
    outcome.expected || outcome.report.expected || outcome.report.abridged
      ? undefined
      : outcome.report.divergence;
  const divergences = result.traces.flatMap((trace) => divergenceOf(trace) ?? []);
  if (divergences.length === 0) return result;
  const sides = await (await load()).findDivergenceSides(divergences, context);
  const traces = result.traces.map((trace) => {
    const divergence = divergenceOf(trace);
    if (divergence === undefined) return trace;
    const report = { ...trace.outcome.report, divergence: { ...divergence, sides: sides.get(divergence) } };
    return { ...trace, outcome: { ...trace.outcome, report } };
  });
  return { ...result, traces };
};

export const addReplaySides = async <Result extends { readonly failures: readonly ReplayFailure[] }>(
  result: Result,
  context: SidesContext,
): Promise<Result> => {
  if (result.failures.length === 0) return result;
  const sides = await (await load()).findReplaySides(result.failures, context);
  return {
    ...result,
    failures: result.failures.map((failure) => ({ ...failure, sides: sides.get(failure) })),
  };
};

/** Covers every failure that `merge` may select, because that command has neither the spec nor the code. */
export const addShardSides = async (
  part: ReplayShardResult,
  context: SidesContext,
): Promise<ReplayShardResult> => {
  const failures: ReplayFailure[] = [];
  mapFailures(part, (failure) => {
    failures.push(failure);
    return failure;
  });
  if (failures.length === 0) return part;
  const sides = await (await load()).findReplaySides(failures, context);
  return mapFailures(part, (failure) => ({ ...failure, sides: sides.get(failure) }));
};

const mapFailures = (
  part: ReplayShardResult,
  map: (failure: ReplayFailure) => ReplayFailure,
): ReplayShardResult => {
  const { edges, forbidden, walks } = part;
  const mapGroups = (groups: typeof edges.kinds) =>
    groups.map((group) => ({
      ...group,
      nearest: group.nearest.map((example) => ({ ...example, shown: example.shown && map(example.shown) })),
      shortened: group.shortened && map(group.shortened),
    }));
  return {
    ...part,
    edges: { ...edges, kinds: mapGroups(edges.kinds) },
    forbidden: { ...forbidden, kinds: mapGroups(forbidden.kinds) },
    walks: walks && { ...walks, failure: walks.failure && map(walks.failure) },
  };
};
