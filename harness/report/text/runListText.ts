import type { CauseReport, TraceReport } from "../../check/checkReport.ts";
import { leadingReasons } from "../../check/explain/leadingReasons.ts";
import { firstLine, truncateText } from "../../common/text.ts";
import { flattenLines } from "../lines.ts";
import { formatEventStep, formatReason } from "./divergenceText.ts";

// Runs are grouped by where they fail in the spec, which different bugs may share. A run that is not explained
// therefore has a line with its own place and values.

/** Returns the heading for the runs that are grouped with an example. */
export const describeOtherRuns = ({ verdict, others: { length } }: CauseReport): string => {
  const [singular, plural] =
    verdict === "diverges" ? ["diverges", "diverge"] : ["is inconclusive", "are inconclusive"];
  return `${length} more ${length === 1 ? `trace ${singular}` : `traces ${plural}`} in a similar way`;
};

/** Formats one line for each of the first `limit` runs. */
export const formatRunList = (traces: readonly TraceReport[], limit: number): readonly string[] =>
  flattenLines(
    traces.slice(0, limit).map((trace) => `  ${formatRunLine(trace)}`),
    traces.length > limit && `  and ${traces.length - limit} more (use --verbose to list them)`,
  );

const MAX_REASON_LENGTH = 300;

/** The line starts with a location, so that the problem matchers of editors find it. */
const formatRunLine = ({ file: run, divergence, reason = "" }: TraceReport): string => {
  if (divergence === undefined) return `${run}: ${truncateText(firstLine(reason), MAX_REASON_LENGTH)}`;
  const { file = run, line, event, summary, unmet, anomaly } = divergence;
  const [first] = (unmet ?? anomaly) ? [] : leadingReasons(divergence);
  const text = first === undefined ? summary : formatReason(first, divergence);
  // The name of a run in a log is `FILE (NAME)`.
  const name = run.startsWith(`${file} (`) ? `run ${run.slice(file.length + 2, -1)}` : run;
  const step =
    event === 0 ? [] : [`event ${event}${run === file ? "" : ` of ${name}`}, ${formatEventStep(divergence)}`];
  return [`${file}:${line}`, ...step, truncateText(text, MAX_REASON_LENGTH)].join(": ");
};
