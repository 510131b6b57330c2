import { failureOf, MAX_FAILURES, unusedDeviation, type FailureKind } from "./failures.ts";
import { compareGroups, compareNearness, MOST_EXAMPLES } from "./groups.ts";
import { shardText, WHOLE, type Shard } from "../shard.ts";
import type { Problem } from "../../traces/problem.ts";
import { endedIn } from "./ending.ts";
import type { ReplayReport, ReplayedDeviation } from "./replayReport.ts";
import { verdictOf, warningsOf, type ReplayOutcome } from "./replayVerdict.ts";
import { tally } from "./walk.ts";

/** What one machine has found in a replay, with all that a report needs. JSON-serialisable. */
export interface ReplayPart {
  readonly edges: EdgeFindings;
  readonly forbidden: ForbiddenFindings;
  /** Why it ended early. */
  readonly ended?: Problem;
  readonly durationMs: number;
}

/** The same on all machines: each takes every edge, because a difference on one path decides where others lead. */
interface EdgeFindings
  extends
    Omit<ReplayOutcome, "checked" | "missed" | "failed">,
    Pick<
      ReplayReport,
      "states" | "outside" | "fromState" | "tests" | "steps" | "performed" | "actions" | "compared"
    > {
  /** `allows`: whether it may excuse steps that the spec does not have. */
  readonly deviations: readonly (Omit<ReplayedDeviation, "pairs"> & { readonly allows: boolean })[];
  readonly kinds: readonly FailureKind[];
  readonly failures: number;
  /** The command that repeats the whole replay. */
  readonly again: string | null;
}

/** Steps that the spec does not have: each machine requests its own share of them. */
interface ForbiddenFindings extends Pick<ReplayReport["negative"], "checked" | "exempt" | "ignored"> {
  /** Those whose states have no world to start from. */
  readonly missed: number;
  /** By deviation, in the order in which this part has them. */
  readonly excused: readonly number[];
  readonly kinds: readonly FailureKind[];
  readonly failures: number;
}

/** The report on a whole replay, or on what one of several machines has found. */
export const replayReportOf = (
  { edges: all, forbidden, ended, durationMs }: ReplayPart,
  shard: Shard = WHOLE,
): ReplayReport => {
  const { isWhole: isKnown, pairs, rate, deviations: declared, kinds: edgeKinds, ...rest } = all;
  const { failures, again, endsAtDeviations, ...figures } = rest;
  const isWhole = isKnown && ended === undefined;
  const { checked, exempt, ignored, missed, excused } = forbidden;
  const { seed } = figures;
  const deviations = declared.map((deviation, index) => ({ ...deviation, pairs: excused[index] ?? 0 }));
  // An incomplete graph proves nothing, nor does a part of the forbidden steps for deviations that those can show.
  const isEveryPair = rate === 1 && shard.of === 1;
  const unused = deviations.filter(
    (deviation) =>
      isWhole && deviation.edges === 0 && deviation.pairs === 0 && (!deviation.allows || isEveryPair),
  );
  const kinds = [...edgeKinds, ...forbidden.kinds].sort(compareGroups);
  const failuresTotal = failures + forbidden.failures + unused.length;
  const failed = failuresTotal > 0;
  const outcome = { ...figures, isWhole, endsAtDeviations, pairs, rate, checked, missed, failed };
  const { warnings, errors } = endedIn(ended);
  return {
    command: "replay",
    ...(shard.of > 1 && { shard: shardText(shard) }),
    ...figures,
    cover: { tests: figures.tests, steps: figures.steps },
    verdict: ended !== undefined && !failed ? "inconclusive" : verdictOf(outcome),
    deviations: deviations.map(({ id, reason, where, edges, pairs }) => ({
      id,
      reason,
      where,
      edges,
      pairs,
    })),
    failuresTotal,
    negative: { pairs, checked, rate, seed, exempt, ignored, excused: sum(excused) },
    failures: [
      ...kinds.slice(0, MAX_FAILURES).map(failureOf),
      ...unused.map((deviation) => unusedDeviation(deviation, seed, again)),
    ].slice(0, MAX_FAILURES),
    failureKinds: kinds.length + unused.length,
    warnings: [...warnings, ...warningsOf(outcome)],
    ...(errors.length > 0 && { errors }),
    durationMs,
  };
};

const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);

/** What all machines have found together; null if the implementation did not do the same on each of them. */
export const mergeReplays = (parts: readonly ReplayPart[]): ReplayPart | null => {
  const [first] = parts;
  if (first === undefined) throw new Error("nothing to merge");
  if (new Set(parts.map(edgesDigest)).size > 1) return null;
  const shares = parts.map(({ forbidden }) => forbidden);
  const exempt = new Map<string, number>();
  for (const [reason, count] of shares.flatMap((share) => Object.entries(share.exempt)))
    tally(exempt, reason, count);
  const ended = parts.find((part) => part.ended !== undefined)?.ended;
  // A program that names its deviations where they occur may have shown others on each machine.
  const deviations = new Map(parts.flatMap(keyedDeviations));
  return {
    edges: { ...first.edges, deviations: [...deviations.values()] },
    forbidden: {
      checked: sum(shares.map(({ checked }) => checked)),
      missed: sum(shares.map(({ missed }) => missed)),
      ignored: sum(shares.map(({ ignored }) => ignored)),
      exempt: Object.fromEntries(exempt),
      excused: Array.from(deviations.keys(), (key) => sum(parts.map((part) => excusedBy(key, part)))),
      kinds: mergeKinds(shares.flatMap(({ kinds }) => kinds)),
      failures: sum(shares.map(({ failures }) => failures)),
    },
    ...(ended && { ended }),
    durationMs: Math.max(...parts.map(({ durationMs }) => durationMs)),
  };
};

/** Gives each deviation a key. If several have the same id, the key also has their position. */
const keyedDeviations = ({ edges: { deviations } }: ReplayPart) =>
  deviations.map((deviation, place) => {
    const earlier = deviations.slice(0, place).filter(({ id }) => id === deviation.id);
    return [`${earlier.length} ${deviation.id}`, deviation] as const;
  });

const excusedBy = (key: string, part: ReplayPart): number =>
  part.forbidden.excused[keyedDeviations(part).findIndex(([its]) => its === key)] ?? 0;

/** What the implementation did on the edges; texts may name files of the machine. */
const edgesDigest = ({ edges }: ReplayPart): string => {
  const { edgesCovered, performed, unobserved, compared, deviations, kinds } = edges;
  return JSON.stringify([
    [edgesCovered, performed, unobserved, compared],
    deviations.flatMap(({ id, edges: count }) => (count === 0 ? [] : [`${id}: ${count}`])).sort(),
    kinds.map(({ likeness, count }) => [likeness, count]),
  ]);
};

const mergeKinds = (kinds: readonly FailureKind[]): readonly FailureKind[] => {
  const merged = new Map<string, FailureKind>();
  for (const kind of kinds) {
    const known = merged.get(kind.likeness) ?? { ...kind, count: 0, nearest: [] };
    const nearest = [...known.nearest, ...kind.nearest].sort(compareNearness).slice(0, MOST_EXAMPLES);
    merged.set(kind.likeness, {
      ...(known.nearest[0] === nearest[0] ? known : kind),
      count: known.count + kind.count,
      first: Math.min(known.first, kind.first),
      nearest,
    });
  }
  return [...merged.values()];
};
