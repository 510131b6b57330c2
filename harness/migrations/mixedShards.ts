import { isDeepStrictEqual } from "node:util";
import { type Problem } from "../../traces/problem.ts";
import { listModuleFiles } from "../report/html/page.ts";
import { formatShard } from "../common/shard.ts";
import { type ShardBlob } from "../cli/session/blob.ts";
import { KEY_DIGEST } from "../cli/session/shardPlan.ts";

// Shards that different versions have written may be combined if they have checked the same thing.

/** Earlier releases gave a whole log to one shard. Together with a shard that splits it, runs would be missed. */
export const checkSameDivision = (blobs: readonly ShardBlob[]): Problem | null => {
  const splitsByKey = ({ part }: ShardBlob): boolean =>
    Object.keys(part.input).some((name) => name.startsWith(KEY_DIGEST));
  const [byKey, byFile] = [blobs.find(splitsByKey), blobs.find((blob) => !splitsByKey(blob))];
  if (byKey === undefined || byFile === undefined) return null;
  return {
    code: "MRG005",
    file: byFile.file,
    message: `shard ${formatShard(byKey.part.shard)} divided the runs of a log by key, but shard ${formatShard(byFile.part.shard)} divided only the files`,
    repair:
      "Run all shards with the same version of tla-conformance, the same config file and the same logs.",
  };
};

/** Coverage is stored by the number of each action, and 1.4.0 divided some specs into other actions. */
export const checkSameActions = (blobs: readonly ShardBlob[]): Problem | null => {
  const actionsOf = ({ part: { found } }: ShardBlob): readonly (readonly [string, string])[] =>
    (found.kind === "checks"
      ? found.systems
      : found.kind === "check"
        ? [{ name: "", ...found }]
        : []
    ).flatMap(({ name, part: { spec } }) =>
      spec.coverage ? [[name, spec.coverage.actions.map(({ action }) => action).join()] as const] : [],
    );
  const expected = new Map(blobs.toReversed().flatMap(actionsOf));
  const other = blobs.find((blob) =>
    actionsOf(blob).some(([name, actions]) => actions !== expected.get(name)),
  );
  if (other === undefined) return null;
  return {
    code: "MRG005",
    file: other.file,
    message: `shard ${formatShard(other.part.shard)} counted the coverage of other actions than the shards before it`,
    repair: "Run all shards with the same version of tla-conformance and the same actionNames.",
  };
};

/**
 * Returns whether two blobs have the same spec even though their digests differ. Earlier releases stored a
 * version-specific digest of the parsed spec as `spec`, so the spec files embedded in the blobs are compared
 * instead. If the files are equal but the parsed specs are not, only the tool versions differ.
 */
export const hasSameSpec = (blob: ShardBlob, otherBlob: ShardBlob): boolean => {
  const [left, right] = [blob, otherBlob].map(({ part: { input, found: findings }, read }) => {
    if (findings.kind !== "check") return undefined;
    const { file, cfg } = findings.part.report.spec;
    const readText = (name: string): string | null => read(name)?.toString() ?? null;
    const files = [...listModuleFiles(file, readText), cfg].map(readText);
    return { isLegacy: "spec" in input, files, parsedSpec: findings.part.spec };
  });
  return (
    left !== undefined &&
    right !== undefined &&
    (left.isLegacy || right.isLegacy) &&
    !left.files.includes(null) &&
    isDeepStrictEqual(left.files, right.files) &&
    !(left.isLegacy && right.isLegacy && isDeepStrictEqual(left.parsedSpec, right.parsedSpec))
  );
};
