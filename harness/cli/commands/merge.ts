import { readdir, stat } from "node:fs/promises";
import path from "node:path";
import { allOf, distinctProblems, type Problem, type Result } from "../../../traces/problem.ts";
import { combineResults } from "../../check/decide/validationResult.ts";
import { decide } from "../../check/decide/decide.ts";
import { combineReplayShards, buildReplayReport } from "../../replay/shardResult.ts";
import { combineSimulations } from "../../replay/simulation/simulationReport.ts";
import { combineCoverage } from "../../report/projectCoverage.ts";
import type { ProjectReport, RunReport } from "../../report/report.ts";
import { formatShard } from "../../common/shard.ts";
import { buildModelReport } from "../../spec/model/checkModels.ts";
import { pluralize, quoteCommand } from "../../common/text.ts";
import { applyAcknowledgements } from "../../common/warnings.ts";
import { openBlob, type ShardBlob } from "../session/blob.ts";
import { toCheckResult } from "./check/check.ts";
import { toGroupResult } from "./check/checkGroup.ts";
import { defineCommand, commandError, failOn, orFail } from "../session/command.ts";
import type { CommandResult, CommonOptions, ShardFindings } from "../session/options.ts";
import { toReplayResult } from "./replay/replay.ts";
import { toSimulationResult } from "./replay/simulate.ts";
import { missingEvidenceProblems, summarizeRun, toRunResult } from "./run/run.ts";
import { unitName } from "./run/workUnits.ts";
import { checkSameActions, checkSameDivision, hasSameSpec } from "../../migrations/mixedShards.ts";

/**
 * Runs `tla-conformance merge-shards DIR|FILE ...`, which combines shard results into the report that a single
 * machine would have produced. The JSON report of a failure keeps the released name, `merge`.
 */
export const merge = defineCommand(
  "merge",
  async (paths: readonly string[], { verbose = false }: CommonOptions) => {
    const openResults: Result<ShardBlob>[] = [];
    for (const file of await findBlobs(paths)) openResults.push(await openBlob(file));
    const blobs = orFail(allOf(openResults)).toSorted(
      (left, right) => left.part.shard.index - right.part.shard.index,
    );
    // The blobs must be exactly the shards of one command: none missing, repeated or from a different run.
    failOn(checkSameCommand(blobs));
    failOn(checkSameDivision(blobs));
    failOn(...checkSameInput(blobs), ...checkNoDuplicates(blobs), checkNoneMissing(blobs));
    failOn(checkSameActions(blobs));
    const findings = blobs.map(({ part: shardResult }) => shardResult.found);
    const read = (file: string): Buffer | null => {
      for (const blob of blobs) {
        const content = blob.read(file);
        if (content !== null) return content;
      }
      return null;
    };
    return { ...withOmissionNote(combineFindings(findings, verbose), blobs), read };
  },
);

/**
 * Resolves paths to blob files, searching directories recursively for `*.blob`. Fails with MRG001 if a path
 * yields none.
 */
const findBlobs = async (paths: readonly string[]): Promise<ReadonlySet<string>> => {
  const blobFiles: string[] = [];
  const problems: Problem[] = [];
  for (const inputPath of paths) {
    const stats = await stat(inputPath).catch(() => null);
    const files =
      stats?.isDirectory() === true ? await findBlobsIn(inputPath) : stats === null ? [] : [inputPath];
    blobFiles.push(...files);
    if (files.length === 0) problems.push(noBlobsProblem(inputPath, stats !== null));
  }
  failOn(...problems);
  return new Set(blobFiles);
};

const findBlobsIn = async (directory: string): Promise<readonly string[]> =>
  (await readdir(directory, { recursive: true }))
    .filter((name) => name.endsWith(".blob"))
    .toSorted()
    .map((name) => path.join(directory, name));

const noBlobsProblem = (file: string, isDirectory: boolean): Problem => ({
  code: "MRG001",
  file,
  message: isDirectory ? "this directory contains no shard results (*.blob)" : "no such file or directory",
  repair:
    "Run the shards first (--shard 1/5 and so on), and collect the files that they write in one directory.",
});

/** Combines the findings of all shards of one command. Fails with MRG008 if they contradict each other. */
const combineFindings = (findings: readonly ShardFindings[], verbose: boolean): CommandResult => {
  const [first] = findings;
  switch (first?.kind) {
    case undefined:
      throw new Error("nothing to merge");
    case "result":
      return first;
    case "run": {
      const reports = findings.flatMap((shardFindings) =>
        shardFindings.kind === "run" ? [shardFindings.report] : [],
      );
      return toRunResult(combineRunReports(first.report, reports, first.units), verbose);
    }
    case "check": {
      const validationResults = findings.flatMap((shardFindings) =>
        shardFindings.kind === "check" ? [shardFindings.part] : [],
      );
      return toCheckResult(decide(combineResults(validationResults, first.traces), { requiresStep: true }), {
        strict: first.strict,
        verbose,
      });
    }
    case "checks": {
      const shards = findings.flatMap((shardFindings) =>
        shardFindings.kind === "checks" ? shardFindings.systems : [],
      );
      const checks = first.systems.map(({ name, traces }) => {
        const validationResults = shards
          .filter((shard) => shard.name === name)
          .map(({ part: validationResult }) => validationResult);
        return { name, ...decide(combineResults(validationResults, traces), { requiresStep: true }) };
      });
      const durationMs = Math.max(...checks.map((check) => check.durationMs));
      const errors = checks.flatMap((check) => check.errors);
      const strict = first.systems.some((system) => system.strict);
      return toGroupResult({ durationMs, checks, errors }, { strict, verbose });
    }
    case "simulation":
      return toSimulationResult(
        findings
          .flatMap((shard) => (shard.kind === "simulation" ? [shard.part] : []))
          .reduce(combineSimulations),
      );
    case "replay": {
      const shards = findings.filter((shardFindings) => shardFindings.kind === "replay");
      const combinedResult = combineReplayShards(shards.map((shard) => shard.part));
      if (combinedResult === null) throw commandError(NONDETERMINISM_PROBLEM);
      const report = buildReplayReport(combinedResult);
      const commandWarnings = distinctProblems(shards.flatMap((shard) => shard.remarks.warnings));
      const warnings = [...applyAcknowledgements(report.warnings, first.acknowledge), ...commandWarnings];
      return toReplayResult({ ...report, ...first.remarks, warnings }, first.remarks.errors ?? []);
    }
  }
};

const NONDETERMINISM_PROBLEM: Problem = {
  code: "MRG008",
  message: "the implementation behaved differently on different machines, although the model is the same",
  repair:
    "Run all shards on the same commit. If you already do, the implementation depends on time, randomness or the machine.",
};

/** Combines the shard reports of a `run` command. `units` lists the work units of all shards, in order. */
const combineRunReports = (
  first: RunReport,
  shardReports: readonly RunReport[],
  units: readonly string[],
): RunReport => {
  const projectReports = first.targets.map((projectReport, index) => {
    const projectShardReports = shardReports.flatMap((shardReport) => shardReport.targets[index] ?? []);
    return combineProjectReports(projectReport, projectShardReports, units);
  });
  const errors = distinctProblems([
    ...shardReports.flatMap((shardReport) => shardReport.errors),
    ...missingEvidenceProblems(projectReports),
  ]);
  const { verdict, warnings } = summarizeRun(projectReports, errors);
  const cacheWarnings = shardReports.flatMap((shardReport) =>
    shardReport.warnings.filter(({ code }) => code.startsWith("CAC")),
  );
  return {
    ...first,
    shard: undefined,
    verdict,
    targets: projectReports,
    errors,
    warnings: [...warnings, ...distinctProblems(cacheWarnings)],
    durationMs: Math.max(...shardReports.map(({ durationMs }) => durationMs)),
  };
};

/**
 * Combines the shard reports for one system. Each work unit ran in exactly one shard, and is empty in the
 * others.
 */
const combineProjectReports = (
  first: ProjectReport,
  shardReports: readonly ProjectReport[],
  units: readonly string[],
): ProjectReport => {
  const collectInOrder = <T extends { readonly name: string }>(
    unit: "model" | "replay" | "simulation",
    select: (part: ProjectReport) => readonly T[],
  ) => {
    const unitIndex = ({ name }: T): number => units.indexOf(unitName[unit](first.name, name));
    return shardReports.flatMap(select).toSorted((left, right) => unitIndex(left) - unitIndex(right));
  };
  const selfTests = shardReports.map(({ selfTest }) => selfTest);
  const replays = collectInOrder("replay", (shardReport) => shardReport.replays);
  const models = collectInOrder("model", (shardReport) => shardReport.model.models);
  const coverages = shardReports.flatMap(({ coverage }) => coverage ?? []);
  const { tlc, runDir } = first.model;
  return {
    ...first,
    model: buildModelReport(models, {
      errors: distinctProblems(shardReports.flatMap(({ model }) => model.errors)),
      warnings: distinctProblems(shardReports.flatMap(({ model }) => model.warnings)),
      tlc: { ...tlc, runs: shardReports.reduce((sum, { model }) => sum + model.tlc.runs, 0) },
      runDir,
    }),
    check: firstNonNull(shardReports.map(({ check }) => check)),
    mustReach: shardReports.find(({ mustReach }) => mustReach !== undefined)?.mustReach,
    failures: shardReports.flatMap(({ failures }) => failures),
    recording: shardReports.find(({ recording }) => recording !== undefined)?.recording,
    replays,
    replay: replays[0] ?? null,
    simulations: collectInOrder("simulation", ({ simulations = [] }) => simulations),
    coverage: coverages.length < shardReports.length ? undefined : combineCoverage(coverages),
    hasErrors: shardReports.find(({ hasErrors }) => hasErrors)?.hasErrors,
    warnings: shardReports.find(({ warnings }) => warnings !== undefined)?.warnings,
    stopped: shardReports.find(({ stopped }) => stopped)?.stopped,
    regressions: shardReports.find(({ regressions }) => regressions !== undefined)?.regressions,
    selfTest: {
      badTraces: firstNonNull(selfTests.map(({ badTraces }) => badTraces)),
      mistakes: firstNonNull(selfTests.map(({ mistakes }) => mistakes)),
      mutants: firstNonNull(selfTests.map(({ mutants }) => mutants)),
      witnesses: selfTests.find(({ witnesses }) => witnesses !== undefined)?.witnesses,
      untried: selfTests.reduce((sum, { untried }) => sum + untried, 0),
    },
  };
};

const firstNonNull = <T>(values: readonly (T | null)[]): T | null =>
  values.find((value) => value !== null) ?? null;

/** Adds a note about files that were omitted from the blobs, which reports treat as missing. */
const withOmissionNote = (result: CommandResult, blobs: readonly ShardBlob[]): CommandResult => {
  const omittedFileCount = blobs.reduce((sum, blob) => sum + blob.leftOut, 0);
  if (omittedFileCount === 0) return result;
  const line = `${pluralize(omittedFileCount, "trace")} omitted from the shard results because of the size limit: reports cannot show their content`;
  return { ...result, json: { ...result.json, leftOut: omittedFileCount }, text: `${result.text}\n${line}` };
};

const checkSameCommand = (blobs: readonly ShardBlob[]): Problem | null => {
  const firstFiles = new Map<string, string>();
  for (const { file, part: shardResult } of blobs) {
    const line = `${quoteCommand(shardResult.words)} --shard N/${shardResult.shard.of}`;
    if (!firstFiles.has(line)) firstFiles.set(line, file);
  }
  if (firstFiles.size === 1) return null;
  const list = [...firstFiles].map(([line, file]) => `${line} (${toShardGlob(file)})`);
  return {
    code: "MRG004",
    message: `these results come from ${firstFiles.size} different commands: ${list.join("; ")}`,
    repair: "Pass the files of one command at a time, and delete the results of earlier runs.",
  };
};

/** Replaces the shard number in a file name with `*`, which gives a glob pattern for all shards. */
const toShardGlob = (file: string): string => file.replace(/\d+-of-(\d+\.blob)$/, "*-of-$1");

const checkSameInput = (blobs: readonly ShardBlob[]): readonly Problem[] => {
  const [first] = blobs;
  if (first === undefined) return [];
  return blobs.flatMap((blob) => {
    const { file, part: shardResult } = blob;
    const names = [...new Set([shardResult, first.part].flatMap(({ input }) => Object.keys(input)))];
    const mismatches = names.filter(
      (inputName) => shardResult.input[inputName] !== first.part.input[inputName],
    );
    const relevantMismatches = hasSameSpec(blob, first)
      ? mismatches.filter((inputName) => inputName === "traces")
      : mismatches;
    if (relevantMismatches.length === 0) return [];
    return {
      code: "MRG005",
      file,
      message: `shard ${formatShard(shardResult.shard)} did not use the same ${relevantMismatches.join(" and ")} as shard ${formatShard(first.part.shard)}`,
      repair: "Run all shards on the same commit, with the same files.",
    };
  });
};

const checkNoDuplicates = (blobs: readonly ShardBlob[]): readonly Problem[] =>
  blobs.flatMap(({ file, part: shardResult }, index) => {
    const duplicate = blobs
      .slice(0, index)
      .find((candidate) => candidate.part.shard.index === shardResult.shard.index);
    if (duplicate === undefined) return [];
    return {
      code: "MRG004",
      file,
      message: `shard ${formatShard(shardResult.shard)} appears twice; the other copy is ${duplicate.file}`,
      repair: "Delete the older file, and give each machine a different shard number.",
    };
  });

const checkNoneMissing = (blobs: readonly ShardBlob[]): Problem | null => {
  const shardCount = blobs[0]?.part.shard.of ?? 0;
  const presentShards = new Set(blobs.map(({ part: shardResult }) => shardResult.shard.index));
  const missingShards = Array.from({ length: shardCount }, (_, index) => index + 1).filter(
    (index) => !presentShards.has(index),
  );
  if (missingShards.length === 0) return null;
  const names = missingShards.map((index) => formatShard({ index, of: shardCount })).join(", ");
  return {
    code: "MRG001",
    message: `${missingShards.length === 1 ? "a shard is" : `${missingShards.length} shards are`} missing: ${names}`,
    repair:
      "Check the output of the missing shards: a shard that failed to start or was interrupted writes no result. In CI, also upload the results of failed jobs.",
  };
};
