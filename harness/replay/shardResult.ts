import {
  representativeFailure,
  MAX_FAILURES,
  needsWalks,
  unusedDeviation,
  type ReportedGroup,
} from "./failures.ts";
import { compareGroups, compareRanks, MAX_EXAMPLES } from "./failureGroups.ts";
import { formatShard, SINGLE_SHARD, type Shard } from "../common/shard.ts";
import type { Problem } from "../../traces/problem.ts";
import { classifyEarlyEnd } from "./earlyEnd.ts";
import type { WalksResult } from "./random/walksAfterCover.ts";
import type { ReplayReport, DeviationReport } from "./replayReport.ts";
import { replayVerdict, replayWarnings, type ReplayOutcome } from "./replayVerdict.ts";
import { incrementCount } from "./testPath.ts";

/** The JSON-serializable results of one shard of a replay, with everything that a report needs. */
export interface ReplayShardResult {
  readonly edges: EdgeFindings;
  /** The results of the negative tests. */
  readonly forbidden: NegativeFindings;
  /** The results of the random walks, which only the first shard runs. */
  readonly walks?: WalksResult;
  readonly hasHiddenChoices?: ReplayOutcome["hasHiddenChoices"];
  /** The reason why the replay ended early. */
  readonly ended?: Problem;
  readonly durationMs: number;
}

/**
 * The results for the edges. Every shard tests all edges, because a difference on one path affects what the
 * others reach.
 */
interface EdgeFindings
  extends
    Omit<ReplayOutcome, "checked" | "missed" | "failed" | "hasHiddenChoices">,
    Pick<
      ReplayReport,
      "states" | "outside" | "fromState" | "tests" | "steps" | "performed" | "actions" | "compared"
    > {
  /** The known deviations. `allows` is whether a deviation can excuse disabled steps. */
  readonly deviations: readonly (Omit<DeviationReport, "pairs"> & { readonly allows: boolean })[];
  readonly kinds: readonly ReportedGroup[];
  readonly failures: number;
  /** The command that repeats the whole replay. */
  readonly again: string | null;
}

/** The results of the negative tests, which are divided among the shards. */
interface NegativeFindings extends Pick<ReplayReport["negative"], "checked" | "exempt" | "ignored"> {
  /** The number of disabled steps that could not be tested because their state was never reached. */
  readonly missed: number;
  /** The number of steps that each deviation excuses, in the order of this shard's `deviations`. */
  readonly excused: readonly number[];
  readonly kinds: readonly ReportedGroup[];
  readonly failures: number;
}

/** Builds the report for a whole replay or for one shard. */
export const buildReplayReport = (result: ReplayShardResult, shard: Shard = SINGLE_SHARD): ReplayReport => {
  const { edges: edgeFindings, forbidden: negative, ended: endReason, hasHiddenChoices, durationMs } = result;
  const { isWhole, pairs, rate, deviations: declared, kinds: edgeGroups, ...rest } = edgeFindings;
  const { failures, again: command, endsAtDeviations, ...stats } = rest;
  const isComplete = isWhole && endReason === undefined;
  const { checked, exempt, ignored, missed, excused } = negative;
  const { seed } = stats;
  const deviations = declared.map((deviation, index) => ({ ...deviation, pairs: excused[index] ?? 0 }));
  // A deviation is known to be unused only if the graph is complete and, if it can excuse disabled steps, all
  // of them were tested.
  const hasTestedAllDisabled = rate === 1 && shard.of === 1;
  const unused = deviations.filter(
    (deviation) =>
      isComplete &&
      !hasHiddenChoices &&
      deviation.edges === 0 &&
      deviation.pairs === 0 &&
      (!deviation.allows || hasTestedAllDisabled),
  );
  const groups = [...edgeGroups, ...negative.kinds].sort(compareGroups);
  const { walks, walkFailures } = summarizeWalks(result, groups);
  const failuresTotal = failures + negative.failures + unused.length + walkFailures.length;
  const failed = failuresTotal > 0;
  const counts = { pairs, rate, checked, missed };
  const outcome = { ...stats, ...counts, isWhole: isComplete, endsAtDeviations, failed, hasHiddenChoices };
  const { warnings, errors } = classifyEarlyEnd(endReason);
  return {
    command: "replay",
    ...(shard.of > 1 && { shard: formatShard(shard) }),
    ...stats,
    cover: { tests: stats.tests, steps: stats.steps },
    verdict: replayVerdict(outcome),
    deviations: deviations.map(toDeviationReport),
    failuresTotal,
    negative: {
      pairs,
      checked,
      failed: negative.failures,
      rate,
      seed,
      exempt,
      ignored,
      excused: sum(excused),
    },
    ...(walks && { walks }),
    failures: [
      ...walkFailures,
      ...groups.slice(0, MAX_FAILURES).map(representativeFailure),
      ...unused.map((deviation) => unusedDeviation(deviation, seed, command)),
    ].slice(0, MAX_FAILURES),
    failureKinds: groups.length + unused.length + walkFailures.length,
    warnings: [...warnings, ...replayWarnings(outcome)],
    ...(errors.length > 0 && { errors }),
    durationMs,
  };
};

/** The walks do not count if another shard has found a reproducible failure, as in a replay without shards. */
const summarizeWalks = ({ walks, edges: { seed } }: ReplayShardResult, groups: readonly ReportedGroup[]) => {
  if (walks === undefined || !needsWalks(groups)) return { walkFailures: [] };
  const { failure, ...counts } = walks;
  return { walks: { ...counts, seed, failed: failure !== null }, walkFailures: failure ? [failure] : [] };
};

const toDeviationReport = ({ id, reason, where, edges, pairs }: DeviationReport): DeviationReport => ({
  id,
  reason,
  where,
  edges,
  pairs,
});

const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);

/**
 * Combines the results of all shards. Returns null if the implementation behaved differently on different
 * shards.
 */
export const combineReplayShards = (shards: readonly ReplayShardResult[]): ReplayShardResult | null => {
  const [first] = shards;
  if (first === undefined) throw new Error("nothing to merge");
  if (new Set(shards.map(edgesDigest)).size > 1) return null;
  const negatives = shards.map(({ forbidden: negative }) => negative);
  const exempt = new Map<string, number>();
  for (const [reason, count] of negatives.flatMap((negative) => Object.entries(negative.exempt)))
    incrementCount(exempt, reason, count);
  const endReason = shards.find((shard) => shard.ended !== undefined)?.ended;
  const walks = shards.find((shard) => shard.walks !== undefined)?.walks;
  // A driver process reports deviations as they occur, so each shard may have seen different ones.
  const deviations = new Map(shards.flatMap(keyedDeviations));
  return {
    edges: { ...first.edges, deviations: [...deviations.values()] },
    forbidden: {
      checked: sum(negatives.map(({ checked }) => checked)),
      missed: sum(negatives.map(({ missed }) => missed)),
      ignored: sum(negatives.map(({ ignored }) => ignored)),
      exempt: Object.fromEntries(exempt),
      excused: Array.from(deviations.keys(), (key) => sum(shards.map((shard) => excusedBy(key, shard)))),
      kinds: combineGroups(negatives.flatMap(({ kinds }) => kinds)),
      failures: sum(negatives.map(({ failures }) => failures)),
    },
    ...(walks && { walks }),
    ...(shards.some(({ hasHiddenChoices }) => hasHiddenChoices) && { hasHiddenChoices: true as const }),
    ...(endReason && { ended: endReason }),
    durationMs: Math.max(...shards.map(({ durationMs }) => durationMs)),
  };
};

/** Assigns each deviation a key, which includes its position among the deviations with the same ID. */
const keyedDeviations = ({ edges: { deviations } }: ReplayShardResult) =>
  deviations.map((deviation, index) => {
    const earlier = deviations.slice(0, index).filter(({ id }) => id === deviation.id);
    return [`${earlier.length} ${deviation.id}`, deviation] as const;
  });

const excusedBy = (key: string, shard: ReplayShardResult): number =>
  shard.forbidden.excused[keyedDeviations(shard).findIndex(([candidate]) => candidate === key)] ?? 0;

/**
 * Summarizes the behaviour on the edges for comparing shards. Messages are omitted, as they may contain local
 * paths.
 */
const edgesDigest = ({ edges }: ReplayShardResult): string => {
  const { edgesCovered, performed, unobserved, compared, deviations, kinds } = edges;
  return JSON.stringify([
    [edgesCovered, performed, unobserved, compared],
    deviations.flatMap(({ id, edges: count }) => (count === 0 ? [] : [`${id}: ${count}`])).sort(),
    kinds.map(({ likeness: signature, count }) => [signature, count]),
  ]);
};

const combineGroups = (groups: readonly ReportedGroup[]): readonly ReportedGroup[] => {
  const merged = new Map<string, ReportedGroup>();
  for (const group of groups) {
    const existing = merged.get(group.likeness) ?? { ...group, count: 0, nearest: [] };
    const nearest = [...existing.nearest, ...group.nearest].sort(compareRanks).slice(0, MAX_EXAMPLES);
    merged.set(group.likeness, {
      ...(existing.nearest[0] === nearest[0] ? existing : group),
      count: existing.count + group.count,
      first: Math.min(existing.first, group.first),
      nearest,
    });
  }
  return [...merged.values()];
};
