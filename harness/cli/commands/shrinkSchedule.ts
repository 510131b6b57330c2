import { existsSync } from "node:fs";
import path from "node:path";
import { SCHEDULE_FILE } from "../../../traces/files/clusterRun.ts";
import { withInputWarnings } from "../../check/decide/validationResult.ts";
import { decide } from "../../check/decide/decide.ts";
import { readSchedule } from "../../cluster/plan.ts";
import { formatSchedule, SCHEDULE_SUFFIX, type Schedule, type Step } from "../../cluster/schedule.ts";
import { ClusterError, toSettings } from "../../cluster/settings.ts";
import { ScheduleShrinker, type RunOutcome } from "../../cluster/shrinkSchedule.ts";
import { MAX_TIMER_MILLISECONDS } from "../../tlc/supervise.ts";
import type { ScheduleShrinkReport } from "../../report/report.ts";
import { formatRegression, formatScheduleShrinkReport } from "../../report/text/shrinkText.ts";
import { pluralize } from "../../common/text.ts";
import { exitCode, outcomeOfProblem } from "../../common/verdict.ts";
import type { Project } from "../config/project.ts";
import { commandError, failOn, usageError } from "../session/command.ts";
import { groupIntoRuns } from "../session/groupRuns.ts";
import { openProject, type OpenedProject } from "../session/openProject.ts";
import {
  parseDuration,
  type CommandContext,
  type CommandResult,
  type CommonOptions,
} from "../session/options.ts";
import { shrunkKind } from "../session/outputKinds.ts";
import { writeText } from "../session/userFiles.ts";
import { checkMutant } from "./record.ts";
import { inSubdirectory } from "./run/projectSession.ts";
import { clusterOptionsOf, defaultRecordRequest, recordRuns } from "./run/recordRuns.ts";
import { VERDICTS_ONLY } from "./run/validateProject.ts";
import { RunStore } from "../../check/runStore.ts";

export interface ShrinkOptions extends CommonOptions {
  readonly out?: string;
  readonly force?: boolean;
  readonly mutant?: string;
  readonly timeLimit?: string;
}

/** Runs `tla-conformance shrink FILE.scenario`. */
export const shrinkSchedule = async (
  file: string,
  options: ShrinkOptions,
  context: CommandContext,
): Promise<CommandResult<ScheduleShrinkReport>> => {
  const { force, mutant, timeLimit = "15m" } = options;
  const opened = await openProject("shrink", options, context, {
    resolveInput: (project) => {
      checkMutant(project, mutant);
      return readClusterSchedule(file, project);
    },
  });
  const { project, session, input: schedule } = opened;
  const started = performance.now();
  const limitMs = Math.min(parseDuration(timeLimit) * 1000, MAX_TIMER_MILLISECONDS);
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(limitMs)]);
  let runs = 0;
  const result = await new ScheduleShrinker(schedule.steps, {
    remainingMs: () => (signal.aborted ? 0 : started + limitMs - performance.now()),
    run: async (steps, purpose) => {
      runs += 1;
      const runSession = { ...inSubdirectory(session, `run-${runs}`), signal, seed: session.seed + runs - 1 };
      const outcome = await runOnce(steps, { ...opened, session: runSession }, mutant, runs === 1);
      if (!signal.aborted)
        session.progress(`run ${runs} (${purpose}, ${pluralize(steps.length, "step")}): ${outcome.verdict}`);
      return outcome;
    },
  }).shrink(schedule.repeat);
  // The failure of a mutant is no regression of the implementation.
  const directory = (mutant === undefined ? project.regressions : null) ?? session.runDir;
  const out = options.out ?? unusedName(directory, file);
  const problem =
    result.shrunk && (await writeText(out, formatRegression(result.shrunk, mutant), shrunkKind(force)));
  const report: ScheduleShrinkReport = {
    command: "shrink",
    schedule: file,
    ...result,
    saved: result.shrunk === null || problem !== null ? null : out,
    errors: problem === null ? [] : [problem],
    warnings: session.cache?.close() ?? [],
    durationMs: Math.round(performance.now() - started),
    runDir: session.runDir,
  };
  const text = formatScheduleShrinkReport(report);
  return { json: report, text, exitCode: exitCode([result.verdict], report.errors) };
};

const readClusterSchedule = async (file: string, project: Project): Promise<Schedule> => {
  const options = clusterOptionsOf(project);
  if (options === undefined)
    throw usageError(
      "USE010",
      `${project.name} has no cluster that could run the schedule`,
      "Select a system whose `record` is a cluster with --project. See docs/reference/clusters.md.",
    );
  try {
    return await readSchedule(file, { name: file, directory: "." }, toSettings(options));
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    throw commandError({ code: "CFG070", message: error.message, repair: error.repair });
  }
};

/**
 * A run with a problem is inconclusive even if it diverges, because its schedule could not pass once the bug is fixed.
 * An error in the first run ends the command, since its likely cause is the config file.
 */
const runOnce = async (
  steps: readonly Step[],
  { project, session, spec, converters }: OpenedProject<unknown>,
  mutant: string | undefined,
  isFirst: boolean,
): Promise<RunOutcome> => {
  const schedule = path.join(session.runDir, SCHEDULE_FILE);
  failOn(await writeText(schedule, formatSchedule({ steps, repeat: 1 }), shrunkKind(true)));
  const quiet = { ...session, progress: () => undefined, progressBar: undefined };
  const request = { ...defaultRecordRequest(quiet), seed: session.seed, folder: session.runDir, mutant };
  const recording = await recordRuns(project, { ...request, args: [`--schedule=${schedule}`] }, spec);
  const { runs, warnings } = await groupIntoRuns(recording.files, spec.declarations);
  const report =
    recording.problems.length > 0
      ? undefined
      : decide(
          withInputWarnings(
            await new RunStore(runs).validate({ spec, converters }, { ...quiet, ...VERDICTS_ONLY }),
            warnings,
          ),
        );
  const problems = report?.errors ?? recording.problems;
  if (isFirst) failOn(...problems.filter((problem) => outcomeOfProblem(problem) !== "inconclusive"));
  if (report === undefined || problems.length > 0)
    return { verdict: "inconclusive", reason: problems[0]?.message };
  const verdict = report.verdict ?? "inconclusive";
  const trace = report.traces.find((candidate) => candidate.verdict === verdict);
  return { verdict, action: trace?.divergence?.action, trace: trace?.file, reason: trace?.reason };
};

/** The schedule of a recorded run is named after its directory. */
const unusedName = (directory: string, file: string): string => {
  const name =
    path.basename(file) === SCHEDULE_FILE
      ? path.basename(path.dirname(path.resolve(file)))
      : path.basename(file, SCHEDULE_SUFFIX);
  for (let count = 1; ; count += 1) {
    const candidate = path.join(directory, `${name}.shrunk${count === 1 ? "" : count}${SCHEDULE_SUFFIX}`);
    if (!existsSync(candidate)) return path.relative(".", candidate);
  }
};
