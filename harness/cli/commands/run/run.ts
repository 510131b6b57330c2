import path from "node:path";
import pLimit from "p-limit";
import { distinctProblems, type Problem } from "../../../../traces/problem.ts";
import { unmetRequirementProblems } from "../../../check/decide/requirements.ts";
import type { ProjectReport, RunReport } from "../../../report/report.ts";
import { listCheckOutcomes } from "../../../report/summary/checkOutcomes.ts";
import { formatRunReport, projectWarnings } from "../../../report/text/runText.ts";
import { formatShard, selectShardItems, SINGLE_SHARD } from "../../../common/shard.ts";
import { describeSetup } from "../../../tlc/doctor.ts";
import { exitCode, overallVerdict, type Verdict } from "../../../common/verdict.ts";
import type { Project } from "../../config/project.ts";
import { compareWithBase, findBase } from "../../drift/baseline.ts";
import { prepareBlob } from "../../session/blob.ts";
import { catchProblems, defineCommand, failOn, INTERRUPTED, isInterrupted } from "../../session/command.ts";
import { claimFunctions, selectProjects } from "../../session/openProject.ts";
import type { CommandContext, CommandResult, CommonOptions } from "../../session/options.ts";
import { openSession, type Session } from "../../session/session.ts";
import { findDrift, hasLinks } from "../drift.ts";
import { Bail } from "./bail.ts";
import { findOutdatedGraphs } from "./outdatedGraphs.ts";
import { findOutdatedTypes } from "./outdatedTypes.ts";
import { clusterOptionsOf } from "./recordRuns.ts";
import { RunProgress } from "./runProgress.ts";
import { runProject } from "./runProject.ts";
import { createSchedule, runBoth } from "./schedule.ts";
import { hashShardInput } from "./shardInput.ts";
import { listSteps, listWorkUnits } from "./workUnits.ts";
import { quoteLines } from "../../session/quoteLines.ts";
import { withProposals } from "../../propose/withProposals.ts";

interface RunOptions extends CommonOptions {
  readonly all?: boolean;
  readonly bail?: boolean;
  /** False for `--no-mutation`. */
  readonly mutation?: boolean;
  readonly since?: string;
}

/** Runs `tla-conformance run`, which performs every check that the config file declares. */
export const run = async (options: RunOptions, context: CommandContext): ReturnType<typeof runProjects> =>
  withProposals(await runProjects(options, context), { paths: [], options, context });

const runProjects = defineCommand("run", async (options: RunOptions, context: CommandContext) => {
  const { all = false, mutation = true, verbose = false } = options;
  const startTime = performance.now();
  const blobRequest = await prepareBlob("run", [], asFlags(options));
  const selected = await selectProjects(options);
  const included = withoutSlowProjects(selected, options);
  const projects = await claimProjects(included, options);
  const bail = new Bail(options.bail === true, projects, context.signal);
  const schedule = createSchedule(await openSession("run", options, context), projects.length, options);
  const { session } = schedule;
  failOn(...(await findOutdatedTypes(projects, session)));
  const shard = blobRequest?.shard ?? SINGLE_SHARD;
  const units = listWorkUnits(projects, { all, mutation });
  const shardUnits = new Set(selectShardItems(units, shard).map(({ name }) => name));
  const isInShard = (unit: string): boolean => shardUnits.has(unit);
  const stepCount = projects.flatMap((project) => listSteps(project, all, isInShard)).length;
  const progress = new RunProgress(session, { stepCount, systemCount: projects.length }, verbose);
  const settings = { all, mutation, seed: session.seed, bail, isInShard, progress, schedule };
  const [doctorChecks, checked] = await runBoth(
    schedule,
    () => describeSetup(session.toolchain, context.env),
    () => pLimit(schedule.systems).map(projects, (project) => runProject(project, settings)),
  );
  // The self-tests test the checks, and must not delay a verdict on the user's code.
  const results = await pLimit(schedule.systems).map(checked, ({ runSelfTests }) => runSelfTests());
  const projectReports = results.map(({ report }) => report);
  const errors = [...distinctProblems(results.flatMap(({ problems }) => problems))];
  if (shard.index === 1) errors.push(...(await findOutdatedGraphs(projects)));
  // Checks that never started have no verdict, so an interruption must be reported explicitly.
  const interrupted = await isInterrupted(context.signal);
  if (interrupted && !errors.some(({ code }) => code === INTERRUPTED.code)) errors.push(INTERRUPTED);
  const shardName = shard.of === 1 ? undefined : formatShard(shard);
  if (shardName === undefined && !interrupted) errors.push(...missingEvidenceProblems(projectReports));
  const { verdict, warnings } = summarizeRun(projectReports, errors, shardName);
  const checksReport: RunReport = {
    command: "run",
    shard: shardName,
    verdict,
    all,
    mutation,
    seed: session.seed,
    targets: projectReports,
    slowProjects: selected.filter((project) => !included.includes(project)).map(({ name }) => name),
    errors: await quoteLines(errors, session.startedAt),
    runDir: session.runDir,
    durationMs: Math.round(performance.now() - startTime),
    warnings: [...warnings, ...(session.cache?.close() ?? [])],
    tlc: { version: session.toolchain.jar.version ?? "unknown" },
    doctor: doctorChecks,
  };
  const isComplete = shardName === undefined && !bail.hasStopped && !interrupted;
  const base = { since: options.since, env: context.env };
  const report = isComplete ? await withDriftAndChanges(checksReport, projects, session, base) : checksReport;
  const result: CommandResult = {
    ...toRunResult(report, verbose),
    traceOf: async (file) => results.find(({ report }) => hasTrace(report, file))?.traceOf(file) ?? null,
  };
  if (blobRequest === undefined) return result;
  const found = { kind: "run", report, units: units.map(({ name }) => name) } as const;
  const input = await hashShardInput(projects, found.units);
  return { ...result, shardResult: { ...blobRequest, input, found } };
});

/** A blob lists the options as the flags that were typed. */
const asFlags = ({ mutation, ...options }: RunOptions): CommonOptions => ({
  ...options,
  ...(mutation === false && { noMutation: true }),
});

/** A slow system also runs with `--all`, if it was selected by name, or if there is no other system. */
const withoutSlowProjects = (
  projects: readonly Project[],
  { all, project }: RunOptions,
): readonly Project[] => {
  const fastProjects = projects.filter(({ slow }) => !slow);
  return all === true || project !== undefined || fastProjects.length === 0 ? projects : fastProjects;
};

const hasTrace = ({ check }: ProjectReport, file: string): boolean =>
  check?.traces.some((trace) => trace.file === file) === true;

/** Adds the drift between code and spec to a report, and the changes since the base commit. */
const withDriftAndChanges = async (
  report: RunReport,
  projects: readonly Project[],
  session: Session,
  { since, env }: Pick<RunOptions, "since"> & Pick<CommandContext, "env">,
): Promise<RunReport> => {
  const base = await findBase(since, env);
  const commit = base?.isAvailable === true ? base.commit : undefined;
  const driftResult = await catchProblems(() => findDrift(projects, session, commit));
  if (!driftResult.ok)
    return {
      ...report,
      errors: [
        ...report.errors,
        ...driftResult.problems.filter(({ code }) => since !== undefined || code === "USE074"),
      ],
    };
  const drift = driftResult.value;
  const fullReport = hasLinks(drift)
    ? { ...report, drift, warnings: [...report.warnings, ...drift.warnings] }
    : report;
  const file = path.resolve(projects[0]?.file ?? "none");
  const changes = await compareWithBase(fullReport, { base, env, file });
  return changes.length === 0 ? fullReport : { ...fullReport, since: changes };
};

/** Converts a report, which may have been combined from several shards, to the result of the command. */
export const toRunResult = (report: RunReport, verbose: boolean): CommandResult => {
  const { verdicts } = summarizeRun(report.targets, report.errors, report.shard);
  // There may be more shards than units of work.
  const isEmptyShard = report.shard !== undefined && verdicts.length === 0;
  return {
    json: report,
    text: formatRunReport(report, verbose),
    exitCode: exitCode(isEmptyShard ? ["conforms"] : verdicts, report.errors),
  };
};

/** Returns the errors for `mustReach`, given the reports of the whole run rather than of a shard. */
export const missingEvidenceProblems = (projectReports: readonly ProjectReport[]): readonly Problem[] =>
  projectReports.flatMap(({ name, mustReach }) => unmetRequirementProblems(mustReach, name));

/** Derives the overall verdict and the warnings from the reports of the individual systems. */
export const summarizeRun = (
  projectReports: readonly ProjectReport[],
  errors: readonly Problem[],
  shard?: string,
): Pick<RunReport, "verdict" | "warnings"> & { readonly verdicts: readonly Verdict[] } => {
  const verdicts = projectReports.flatMap((projectReport) =>
    projectVerdicts(projectReport, shard !== undefined),
  );
  return {
    verdicts,
    verdict: overallVerdict([...verdicts, ...(errors.length > 0 ? (["inconclusive"] as const) : [])]),
    warnings: projectReports.flatMap(projectWarnings),
  };
};

const projectVerdicts = (report: ProjectReport, isShard: boolean): readonly Verdict[] => [
  ...listCheckOutcomes(report, isShard).flatMap(({ verdict }) => verdict ?? []),
  ...(report.stopped === true ? (["inconclusive"] as const) : []),
];

/**
 * Gives each system its own functions for logs. Every execution of the config file creates another `cluster()`, so
 * systems that share a cluster keep the recorders of the first execution, which give them the same runs.
 */
const claimProjects = (projects: readonly Project[], options: CommonOptions): Promise<readonly Project[]> =>
  Promise.all(
    projects.map(async (project) => {
      const claimed = await claimFunctions(project, options);
      const cluster = clusterOptionsOf(project);
      const isShared =
        cluster !== undefined &&
        projects.some((other) => other !== project && clusterOptionsOf(other) === cluster);
      return isShared ? { ...claimed, record: project.record } : claimed;
    }),
  );
