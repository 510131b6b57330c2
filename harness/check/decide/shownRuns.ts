import type { CauseReport, TraceReport } from "../checkReport.ts";

/** Beyond this number of runs in a check, reports that show events do so only for a selection. */
export const MANY_RUNS = 1000;

const SHOWN_CAUSES = 100;
const SHOWN_OTHERS = 10;
const SHOWN_CONFORMING = 20;

/**
 * Returns the names of the runs that stand for many: an example of each cause, then a few more runs of each cause, and
 * then the first conforming ones.
 */
export const selectShownRuns = (
  traces: readonly Pick<TraceReport, "file" | "verdict">[],
  causes: readonly CauseReport[],
): ReadonlySet<string> => {
  const shownCauses = causes.slice(0, SHOWN_CAUSES);
  const conforming = traces.filter(({ verdict }) => verdict === "conforms").slice(0, SHOWN_CONFORMING);
  return new Set([
    ...shownCauses.map(({ example }) => example),
    ...shownCauses.flatMap(({ others }) => others.slice(0, SHOWN_OTHERS)),
    ...conforming.map(({ file }) => file),
  ]);
};
