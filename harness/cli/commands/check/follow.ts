import { statSync } from "node:fs";
import path from "node:path";
import { traceProblem } from "../../../../traces/format/codes.ts";
import { withoutCopies } from "../../../../traces/files/logCopies.ts";
import type { Problem } from "../../../../traces/problem.ts";
import {
  liveMergeWarnings,
  similarNameWarnings,
  unreadRotationWarnings,
} from "../../../check/read/logFiles.ts";
import {
  authoredName,
  listAcceptedProperties,
  type RelaxedSpec,
} from "../../../check/decide/acceptedProperties.ts";
import { GrowingLogs } from "../../../check/read/logSource.ts";
import { isDoubt } from "../../../common/doubts.ts";
import { tryOrNull } from "../../../common/files.ts";
import { createLiveRunFilter } from "../../../common/shard.ts";
import { withoutInterrupts } from "../../../tlc/shutdown.ts";
import { ACCEPTED_VIOLATION } from "../../../common/warnings.ts";
import { failOn } from "../../session/command.ts";
import { requireWholeLogs } from "../../session/groupRuns.ts";
import type { OpenedProject } from "../../session/openProject.ts";
import type { CommonOptions } from "../../session/options.ts";
import { expandGlobs, isPattern } from "../../session/userFiles.ts";
import { withInputWarnings, type ValidationResult } from "../../../check/decide/validationResult.ts";
import type { CheckReport } from "../../../check/checkReport.ts";
import { checkRuns } from "../../../check/checkRuns.ts";
import { RunStore } from "../../../check/runStore.ts";
import { planCheck } from "./checkPlan.ts";

interface FollowOptions extends Pick<CommonOptions, "shard"> {
  readonly merge?: boolean | undefined;
  readonly keepGoing?: boolean | undefined;
  /** Standard input and the named pipes among the logs. */
  readonly pipes: readonly string[];
}

/** Validates logs while they grow, until a run diverges, the user presses Ctrl-C, or all of them are pipes that ended. */
export const followLogs = async (
  {
    input: logs,
    project,
    spec,
    converters,
    session: { signal, ...session },
  }: OpenedProject<readonly string[]>,
  { merge, keepGoing, pipes, shard }: FollowOptions,
  systemWarnings: readonly Problem[],
): Promise<CheckReport> => {
  const patterns = logs.filter((log) => !pipes.includes(log));
  const files = await withoutCopies(await expandGlobs(patterns));
  const directory = files.find((file) => tryOrNull(() => statSync(file).isDirectory()));
  failOn(directory === undefined ? null : directoryProblem(directory));
  const warnings = [
    ...liveMergeWarnings(files, merge ?? spec.declarations.merge),
    ...(await requireWholeLogs([{ files }])),
    ...(await similarNameWarnings(files)),
    ...(await unreadRotationWarnings(files)),
    ...uncheckedPropertyWarnings(spec),
  ];
  for (const { message } of warnings) session.progress(message);
  const findFiles =
    patterns.length === 0
      ? undefined
      : async () => (await expandGlobs(patterns)).filter((name) => !isPattern(name));
  const source = new GrowingLogs({ findFiles, pipes }, signal);
  const ownsRun = shard && createLiveRunFilter(shard);
  const runs = new RunStore(source);
  const isShard = (shard?.of ?? 1) > 1;
  const addProblems = (result: ValidationResult): Promise<ValidationResult> => {
    const warned = withInputWarnings(result, [...warnings, ...source.doubts()]);
    return Promise.resolve(withInputWarnings(withAllLogs(warned, source.logs), systemWarnings));
  };
  // The remaining events are validated even after Ctrl-C, so the session has no signal.
  const { report } = await withoutInterrupts(() =>
    checkRuns(runs, spec, {
      ...planCheck(runs, { project, spec, converters, session }),
      search: { keepGoing, ownsRun },
      addProblems,
      advice: undefined,
      findsAcceptedViolations: false,
      scope: { isShard, requiresStep: !isShard },
    }),
  );
  return report;
};

/** All logs are one input. A doubt may name one of their rotated files, which reports do not list. */
const withAllLogs = (result: ValidationResult, logs: readonly string[]): ValidationResult => {
  const isAboutFile = (warning: Problem): boolean =>
    isDoubt(warning) &&
    warning.file !== undefined &&
    !result.traces.some(({ file }) => file === warning.file);
  const warnings = result.report.warnings.map((warning) =>
    isAboutFile(warning) ? { ...warning, files: [...new Set([...(warning.files ?? []), ...logs])] } : warning,
  );
  return { ...result, report: { ...result.report, warnings } };
};

/** Finding an accepted violation takes a second search, and a stream cannot be read again. */
const uncheckedPropertyWarnings = (spec: RelaxedSpec): readonly Problem[] =>
  listAcceptedProperties(spec).map((property) => {
    const name = authoredName(property, spec);
    const message = `${name} may be violated: --follow does not check a property whose violations are accepted`;
    return { code: ACCEPTED_VIOLATION, message, about: [name] };
  });

const directoryProblem = (directory: string): Problem => ({
  ...traceProblem("TRC003", { file: directory }, "--follow expects files, but this is a directory"),
  repair: `Pass a quoted glob pattern, such as "${path.join(directory, "*.log*")}".`,
});
