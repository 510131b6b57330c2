import path from "node:path";
import type { Trace } from "../../../traces/trace.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { MergedRun } from "../input/mergedRuns.ts";
import { createMeter, isWrong, joinJudged } from "../result/judged.ts";
import { isFile, judgeInOrder, type JudgeSession } from "./inOrder.ts";
import type { JudgedRuns } from "./severalLogs.ts";

/** A trace or log, several logs of one run, or a trace in memory. */
export type Run = string | MergedRun | Trace;

export type RunSession = JudgeSession;

/**
 * Has TLC judge runs: each gets one of three verdicts, whatever the others are. The lines of one log are the order of its
 * steps. Where they cannot be, and where a run has several logs, TLC looks for an order that fits.
 */
export const judge = async (
  runs: readonly Run[],
  spec: LoadedSpec,
  session: RunSession,
): Promise<JudgedRuns> => {
  const files = runs.filter(isFile);
  const others = runs.filter((run): run is Exclude<Run, string> => !isFile(run));
  // Most checks do not need this code.
  const judgeRuns = async (some: typeof others, own: RunSession): Promise<JudgedRuns> =>
    (await import("./severalLogs.ts")).judgeRuns(some, spec, own);
  if (others.length > 0 && files.length === 0) return judgeRuns(others, session);
  const judged = await judgeInOrder(files, spec, { ...session, meter: createMeter() });
  const rest = [...judged.open, ...others];
  const first = { ...judged, reordered: new Map<string, Trace>() };
  if (rest.length === 0) return withRestarts(first);
  const more = await judgeRuns(rest, { ...session, runDir: path.join(session.runDir, "any-order") });
  return { ...joinJudged([await withRestarts(first), more], files), reordered: more.reordered };
};

const withRestarts = async (judged: JudgedRuns): Promise<JudgedRuns> => {
  const wrong = judged.traces.filter(isWrong);
  if (wrong.length === 0) return judged;
  const { restartsBefore } = await import("./restarts.ts");
  const restarts = await restartsBefore(wrong.map(({ file }) => file));
  return { ...judged, report: { ...judged.report, warnings: [...judged.report.warnings, ...restarts] } };
};
