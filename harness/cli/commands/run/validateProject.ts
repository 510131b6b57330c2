import path from "node:path";
import { listClusterLogs } from "../../../../traces/files/clusterRun.ts";
import { findTraces } from "../../../../traces/files/findTraces.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { distinctProblems, failure, success, type Problem, type Result } from "../../../../traces/problem.ts";
import type { CheckReport, TraceReport } from "../../../check/checkReport.ts";
import type { TraceOutcome } from "../../../check/decide/traceOutcome.ts";
import { countRuns } from "../../../check/decide/causes.ts";
import { decideRuns, missingStepProblems } from "../../../check/decide/decide.ts";
import { listRotatedFiles, unlistedRotationProblem } from "../../../check/read/logListing.ts";
import { missingLogProblems } from "../../../check/decide/negativeRuns.ts";
import { toDisplayPath } from "../../../report/cases/displayPath.ts";
import { describeExpectation } from "../../../report/text/checkText.ts";
import type { RunSession } from "../../../check/validateTraces.ts";
import type { CoveragePart } from "../../../report/projectCoverage.ts";
import type { ProjectReport, SelfTestReport } from "../../../report/report.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { isRegularFile } from "../../../common/files.ts";
import { pluralize } from "../../../common/text.ts";
import type { Project } from "../../config/project.ts";
import { openSpecForTraces } from "../../session/openSpec.ts";
import type { Session } from "../../session/session.ts";
import { expandGlobs } from "../../session/userFiles.ts";
import { withInputWarnings } from "../../../check/decide/validationResult.ts";
import type { Recording } from "../record.ts";
import type { Announce } from "./announce.ts";
import type { Bail } from "./bail.ts";
import { coverageOfTraces } from "./coverageParts.ts";
import { commandForProject, isAborted, type RunSettings, inSubdirectory } from "./projectSession.ts";
import { groupIntoRuns, mergesLogs, warnUnreadFiles } from "../../session/groupRuns.ts";
import { defaultRecordRequest, NOTHING_RECORDED, recordRuns, type RecordingHooks } from "./recordRuns.ts";
import { hasRunsToValidate } from "./workUnits.ts";
import { quoteReport } from "../../session/quoteLines.ts";
import { RunStore } from "../../../check/runStore.ts";
import { checkRuns } from "../../../check/checkRuns.ts";
import { planCheck } from "../check/checkPlan.ts";
import { checkWitnessSample, type WitnessSample } from "../check/witnesses.ts";
import { mutateSample } from "./mutateSample.ts";
import { runBoth } from "./schedule.ts";
import type { ConvertibleSpec } from "../../../check/convert/converters.ts";

export interface ProjectValidation
  extends Pick<ProjectReport, "check" | "failures" | "mustReach">, Pick<SelfTestReport, "badTraces"> {
  /** Tests the validation itself. Absent if there is nothing to test. */
  readonly selfTests?: (() => Promise<TraceSelfTests>) | undefined;
  /** Null if there was nothing to validate. */
  readonly opened: ConvertibleSpec | null;
  readonly coverage?: CoveragePart;
  readonly recording: Recording;
  readonly problems: readonly Problem[];
  /** Returns a trace in the order in which it was validated, or null if it is not available. */
  readonly traceOf: (name: string) => Promise<Trace | null>;
}

interface ValidationSettings extends RunSettings {
  /** Shows the messages of the user's recorder, which are not hidden like the details of a step. */
  readonly recorderProgress: (text: string) => void;
  readonly bail: Bail;
  readonly whileReading?: RecordingHooks["whileReading"];
  readonly announce: Announce;
}

export const NOT_VALIDATED: ProjectValidation = {
  check: null,
  badTraces: null,
  failures: [],
  recording: NOTHING_RECORDED,
  opened: null,
  problems: [],
  traceOf: () => Promise.resolve(null),
};

/** Skips explanations, for traces that are expected to diverge. Only the diverging event matters there. */
export const VERDICTS_ONLY = { reasons: "none", includeLikelyCauses: false } as const;

/** Recorded traces have new paths, but often the same content as in an earlier run. */
export const withCachedVerdicts = (
  session: Session,
  spec: DeclaredSpec,
  { coverage = false } = {},
): RunSession => {
  const options = { ...VERDICTS_ONLY, coverage };
  return { ...session, ...options, verdicts: session.cache?.verdicts(spec, options) };
};

type CollectedTraces = Awaited<ReturnType<typeof collectTraceFiles>> & { readonly opened: ConvertibleSpec };

/** Loads the spec for a system's traces, and records them. Fails without problems if there is nothing to do. */
export const collectTraces = async (
  project: Project,
  settings: ValidationSettings,
  session: Session,
): Promise<Result<CollectedTraces>> => {
  if (isAborted(session) || !hasRunsToValidate(project)) return failure();
  const loaded = await openSpecForTraces(project, session);
  if (!loaded.ok) return loaded;
  const collected = await collectTraceFiles(project, loaded.value.spec, settings, session);
  const { problems } = collected;
  settings.announce({ problems });
  if (problems.length > 0) settings.bail.stopOthers(project.name);
  return success({ ...collected, opened: loaded.value });
};

/**
 * Validates a system's stored and freshly recorded traces. Negative traces are validated together with the
 * others, so that they share TLC runs, and are reported separately.
 */
export const validateProject = async (
  project: Project,
  collected: Result<CollectedTraces>,
  settings: ValidationSettings,
  session: Session,
): Promise<ProjectValidation> => {
  if (!collected.ok) return { ...NOT_VALIDATED, problems: collected.problems };
  const { files, opened, failures, recording, problems } = collected.value;
  const skipped = { ...NOT_VALIDATED, opened, failures, recording, problems };
  const validation =
    files.length === 0
      ? skipped
      : await settings.schedule.validating(session, async (queued) =>
          isAborted(session) ? skipped : validateFiles(project, collected.value, settings, queued),
        );
  // A divergence comes first, because it names the step at which the run went wrong.
  settings.announce({ failures });
  if (!settings.bail.isEnabled || failures.length === 0) return validation;
  // The recorder's failure has decided the exit code. What else its traces lack is a consequence of that failure.
  const { check, traceOf } = validation;
  return check?.verdict === "diverges" ? { ...skipped, check, traceOf } : skipped;
};

const validateFiles = async (
  project: Project,
  { files, problems, unread, ...remarks }: CollectedTraces,
  settings: ValidationSettings,
  session: Session,
): Promise<ProjectValidation> => {
  const { spec, converters } = remarks.opened;
  // The recorder has written its traces after the start of the session.
  const startedAt = Date.now();
  const written = [...project.traces, ...(project.mustReject ?? []).map(({ file }) => path.dirname(file))];
  const { runs: inputs, warnings } = await groupIntoRuns(files, spec.declarations, written);
  const runs = new RunStore(inputs);
  session.progress(`validating ${pluralize(files.length, "trace file")}`);
  const { bail } = settings;
  // Only the explanation shows whether a divergence is the one that `mustReject` expects.
  const mayEnd = bail.isEnabled && project.mustReject === undefined;
  const isFailure = ({ report, expected }: TraceOutcome): boolean =>
    mayEnd && report.verdict === "diverges" && !expected;
  const endsAt = (outcome: TraceOutcome): boolean => {
    if (isFailure(outcome)) bail.stopOthers(project.name);
    return isFailure(outcome);
  };
  const checked = await checkRuns(runs, spec, {
    ...planCheck(runs, { project, spec, converters, session }),
    search: { ...withCachedVerdicts(session, spec, { coverage: true }), showProgress: true, endsAt },
    isFailure,
    explainsLater: true,
    addProblems: (result) => Promise.resolve(withInputWarnings(result, [...warnings, ...unread])),
    scope: { ofSystem: true },
  });
  const { mustReach, ...report } = await quoteReport(checked.report, session.startedAt, startedAt);
  const traces = report.traces.filter(({ expected }) => expected === undefined);
  settings.announce({ check: { ...report, traces } });
  const final = decideRuns(checked.result);
  const positive = final.traces.filter(({ outcome }) => outcome.report.expected === undefined);
  const readInOrder = (run: string): Promise<Trace | null> => runs.inSearchOrder(run, Infinity);
  const sample = { traces: positive, runs, size: project.witnesses, project, spec };
  const explain = commandForProject("check", project, { "--verbose": true });
  const check = { ...report, ...summarize(traces, report), traces, explain };
  return {
    selfTests: prepareTraceSelfTests({ sample, traces, readInOrder }, settings, session),
    check: traces.length === 0 ? null : check,
    coverage: coverageOfTraces(spec, final),
    mustReach,
    badTraces: tallyNegativeTraces(report.traces),
    ...remarks,
    problems: distinctProblems([...problems, ...report.errors, ...missingStepProblems(report)]),
    traceOf: (name) => runs.inSearchOrder(name),
  };
};

/** Returns the counts and the causes for some of the traces of a report. */
const summarize = (
  traces: readonly TraceReport[],
  { causes }: Pick<CheckReport, "causes">,
): Pick<CheckReport, "counts" | "causes"> => {
  const names = new Set(traces.flatMap(({ file, verdict }) => (verdict === "conforms" ? [] : file)));
  return { counts: countRuns(traces), causes: causes.filter(({ example }) => names.has(example)) };
};

const tallyNegativeTraces = (traces: readonly TraceReport[]): SelfTestReport["badTraces"] => {
  const total = traces.filter(({ expected }) => expected !== undefined).length;
  const missed = traces.flatMap(({ file, verdict, divergence, reason, expected }) => {
    if (expected === undefined || expected.met) return [];
    const result =
      divergence !== undefined
        ? `is rejected at ${toDisplayPath(divergence.file ?? file)}:${divergence.line}`
        : verdict === "conforms"
          ? "conforms"
          : `is inconclusive (${reason ?? ""})`;
    return `the negative trace ${toDisplayPath(file)} ${result}, but ${describeExpectation(expected)}`;
  });
  return total === 0 ? null : { total, refused: total - missed.length, ...(missed.length > 0 && { missed }) };
};

/** Finds the stored traces and records new ones. */
const collectTraceFiles = async (
  project: Project,
  spec: DeclaredSpec,
  { all, seed, recorderProgress, bail, whileReading }: ValidationSettings,
  session: Session,
) => {
  const stored = await findTraceFiles(project.traces);
  if (project.record !== null) session.progress("recording traces");
  const directory = path.join(session.runDir, "traces");
  const defaults = defaultRecordRequest({ ...session, progress: recorderProgress });
  const recorded =
    project.record === null
      ? NOTHING_RECORDED
      : await recordRuns(project, { ...defaults, all, seed, folder: directory }, spec, {
          onFailure: () => bail.stopOthers(project.name),
          whileReading,
        });
  const negative = await findNegativeLogs(project, stored.ok ? stored.value : [], spec);
  const clusterLogs = listClusterLogs(recorded.files);
  return {
    files: [...(stored.ok ? stored.value : []), ...negative.files, ...recorded.files],
    unread: [
      ...(await warnUnreadFiles([], stored.ok ? stored.value : [], project)),
      ...(clusterLogs.length === 0 ? [] : await warnUnreadFiles(clusterLogs, recorded.files, project)),
    ],
    failures: recorded.failures,
    recording: recorded,
    problems: [...(stored.ok ? [] : stored.problems), ...negative.problems, ...recorded.problems],
  };
};

/** Finds the files of the runs in `mustReject` that `traces` does not include. */
const findNegativeLogs = async (
  { mustReject = [] }: Project,
  stored: readonly string[],
  spec: DeclaredSpec,
) => {
  const files = new Set<string>();
  const problems = [...missingLogProblems(mustReject)];
  for (const { file } of mustReject.filter(
    (entry) => isRegularFile(entry.file) && !stored.includes(entry.file),
  )) {
    const others = await findOtherLogs(file, spec);
    // A part of a run could diverge only because the rest is missing.
    if (!others.ok) problems.push(...others.problems.filter(({ code }) => code === "TRC002"));
    for (const name of [...(others.ok ? others.value : []), file])
      if (path.dirname(name) === path.dirname(file) && !stored.includes(name)) files.add(name);
  }
  return { files, problems };
};

const findOtherLogs = async (
  file: string,
  { declarations }: DeclaredSpec,
): Promise<Result<readonly string[]>> => {
  if (mergesLogs(declarations)) return findTraces([path.dirname(file)]);
  const parts = declarations.merge === false ? [] : await listRotatedFiles(file);
  return parts === undefined
    ? failure(unlistedRotationProblem(file))
    : success(parts.map((part) => part.file));
};

/** Expands files, directories and glob patterns. A pattern that matches nothing is an error, like a missing file. */
export const findTraceFiles = async (patterns: readonly string[]): Promise<Result<readonly string[]>> =>
  patterns.length === 0 ? success([]) : findTraces(await expandGlobs(patterns));

interface TraceSelfTests extends Pick<SelfTestReport, "mistakes" | "witnesses"> {
  readonly problems: readonly Problem[];
}

interface ValidatedTraces {
  readonly sample: WitnessSample;
  readonly traces: readonly TraceReport[];
  readonly readInOrder: (run: string) => Promise<Trace | null>;
}

/** Returns the function that rechecks witnesses and mutates traces, or undefined if it would have nothing to do. */
const prepareTraceSelfTests = (
  { sample, traces, readInOrder }: ValidatedTraces,
  { schedule, mutation }: RunSettings,
  session: Session,
): (() => Promise<TraceSelfTests>) | undefined => {
  if ((!mutation && sample.size === 0) || traces.every(({ verdict }) => verdict !== "conforms"))
    return undefined;
  const recheck = async () =>
    sample.size === 0 || isAborted(session)
      ? undefined
      : checkWitnessSample(sample, inSubdirectory(session, "witnesses"));
  const mutate = (queued: Session) => mutateSample(traces, readInOrder, sample.spec, queued);
  return async () => {
    const [rechecked, mistakes] = await runBoth(schedule, recheck, async () =>
      mutation ? schedule.validating(inSubdirectory(session, "mistakes"), mutate) : null,
    );
    return { witnesses: rechecked?.tally, mistakes, problems: rechecked?.problems ?? [] };
  };
};
