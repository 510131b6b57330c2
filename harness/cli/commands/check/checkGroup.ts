import type { Problem } from "../../../../traces/problem.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { formatMultiSpecReport } from "../../../report/text/checkText.ts";
import type { MultiSpecReport, FailedReport } from "../../../report/report.ts";
import { formatShard } from "../../../common/shard.ts";
import { exitCode, overallVerdict, strictVerdicts, type Verdict } from "../../../common/verdict.ts";
import type { BlobRequest, CommandResult, ShardResult, SystemFindings } from "../../session/options.ts";

interface GroupOptions {
  /** Validates the traces against one system of the group. */
  readonly checkSystem: (
    name: string,
  ) => Promise<CommandResult<CheckReport | MultiSpecReport | FailedReport<"check">>>;
  readonly verbose: boolean;
  readonly strict: boolean;
  /** The blob to write, if one was requested. */
  readonly blobRequest: BlobRequest | undefined;
}

/** Validates the same traces against the specs of several systems concurrently. */
export const checkGroup = async (
  names: readonly string[],
  { checkSystem, verbose, strict, blobRequest }: GroupOptions,
): Promise<CommandResult<MultiSpecReport>> => {
  const startTime = performance.now();
  const results = await Promise.all(names.map(async (name) => ({ name, result: await checkSystem(name) })));
  const checks = results.flatMap(({ name, result: { json } }) =>
    "traces" in json ? [{ name, ...json }] : [],
  );
  const isSharded = blobRequest !== undefined && blobRequest.shard.of > 1;
  return {
    ...toGroupResult(
      {
        ...(isSharded && { shard: formatShard(blobRequest.shard) }),
        durationMs: Math.round(performance.now() - startTime),
        checks,
        errors: results.flatMap(({ result: { json } }) => json.errors),
      },
      { strict, verbose },
    ),
    ...(blobRequest && { shardResult: toShardResult(results, blobRequest) }),
    // Each system derives its own events from the same logs, so pick the system by its spec.
    traceOf: async (file, spec) => {
      const match = results.find(
        ({ result }) => "spec" in result.json && result.json.spec.file === spec?.file,
      );
      return (await match?.result.traceOf?.(file)) ?? null;
    },
  };
};

/**
 * Builds the command result for the reports of all systems, which may have been combined from several shards.
 */
export const toGroupResult = (
  { checks, errors, ...rest }: Pick<MultiSpecReport, "shard" | "durationMs" | "checks" | "errors">,
  { strict, verbose }: Pick<GroupOptions, "strict" | "verbose">,
): CommandResult<MultiSpecReport> => {
  const verdicts = checks.flatMap(({ verdict }): readonly Verdict[] =>
    // A shard may be empty, because there can be more shards than traces.
    verdict === null ? (rest.shard === undefined ? [] : ["conforms"]) : [verdict],
  );
  const warnings: readonly Problem[] = checks.flatMap((check) => check.warnings);
  const json: MultiSpecReport = {
    command: "check",
    verdict: overallVerdict(verdicts),
    ...rest,
    checks,
    errors,
    warnings,
  };
  const outcomes = [...verdicts, ...strictVerdicts(strict, warnings)];
  return { json, text: formatMultiSpecReport(json, verbose), exitCode: exitCode(outcomes, errors) };
};

/**
 * Builds the shard result of the group. Returns null unless every system has a result, so that a partial
 * verdict is never mistaken for a complete one.
 */
const toShardResult = (
  results: readonly { readonly name: string; readonly result: CommandResult }[],
  blobRequest: BlobRequest,
): (ShardResult & BlobRequest) | null => {
  const systems: SystemFindings[] = [];
  const input: Record<string, string> = {};
  for (const { name, result } of results) {
    if (result.shardResult?.found.kind !== "check") return null;
    systems.push({ name, ...result.shardResult.found });
    for (const [inputName, digest] of Object.entries(result.shardResult.input))
      input[`${inputName} (${name})`] = digest;
  }
  return { ...blobRequest, input, found: { kind: "checks", systems } };
};
