import { joinLines } from "./lines.ts";
import { formatTimeline } from "./text/checkText.ts";
import { declaresNoTraces, type ProjectReport } from "./report.ts";

/**
 * Formats the problems in the timelines of the checks that passed. The other entries are included if a system got no
 * run from its logs, because the timeline of another system may give the reason.
 */
export const formatPassedTimelines = (
  projects: readonly ProjectReport[],
  verbose: boolean,
): readonly string[] => {
  const showsAll =
    verbose || projects.some((project) => project.check === null && !declaresNoTraces(project));
  const traces = projects.flatMap(({ check }) => (check?.verdict === "conforms" ? check.traces : []));
  const timelines = traces.flatMap((trace) => {
    const story = trace.story?.filter(({ isWrong = false }) => isWrong || showsAll) ?? [];
    return story.length === 0 ? [] : joinLines(trace.file, formatTimeline({ ...trace, story }));
  });
  // Several systems may validate the same run.
  return [...new Set(timelines)];
};
