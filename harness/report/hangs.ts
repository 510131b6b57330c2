import type { TraceReport } from "../check/checkReport.ts";
import { joinNames, pluralize } from "../common/text.ts";
import { toDisplayPath } from "./cases/displayPath.ts";

const MAX_FILES = 3;

/**
 * Describes the histories in which most operations never returned. A system that hangs is linearizable, so every
 * summary leads with this.
 */
export const describeHangs = (traces: readonly TraceReport[]): string | undefined => {
  const hung = traces.filter(
    ({ unanswered = 0, events, operations = events, expected }) => !expected && unanswered > operations / 2,
  );
  // The systems of a group validate the same runs.
  const runs = [...new Map(hung.map((trace) => [trace.file, trace])).values()];
  if (runs.length === 0) return undefined;
  const unanswered = runs.reduce((sum, run) => sum + (run.unanswered ?? 0), 0);
  const total = runs.reduce((sum, { events, operations = events }) => sum + operations, 0);
  const files = runs.map(({ file }) => toDisplayPath(file));
  return `${unanswered} of ${pluralize(total, "operation")} never returned in ${joinNames(files, MAX_FILES)}, so the system may hang`;
};
