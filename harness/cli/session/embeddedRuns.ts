import { existsSync } from "node:fs";
import { groupBy } from "../../../traces/groupBy.ts";
import type { TraceReport } from "../../check/checkReport.ts";

type Run = Pick<TraceReport, "file" | "verdict" | "events" | "abridged">;

/** A log of this many events contributes one run, one of half as many two, and so on. */
const LARGE_LOG_EVENTS = 200_000;

/**
 * Selects the runs whose events a blob embeds. To keep blobs small, a large log contributes only its first few runs.
 * Diverging runs come first, and the explained examples of the causes are always selected.
 */
export const selectEmbeddedRuns = <T extends Run>(
  runs: readonly T[],
  shardCount: number,
  examples: ReadonlySet<string>,
): readonly T[] =>
  [...groupBy(runs, logOf).values()].flatMap((group) => {
    if (group.length === 1) return group;
    const logEvents = shardCount * group.reduce((sum, { events }) => sum + events, 0);
    const byVerdict = ["diverges", "inconclusive", "conforms"].flatMap((wanted) =>
      group.filter(({ verdict }) => verdict === wanted),
    );
    const limit = Math.floor(LARGE_LOG_EVENTS / logEvents);
    return byVerdict.filter(
      ({ file, abridged }, index) => index < limit || (examples.has(file) && !abridged),
    );
  });

/** Returns the log in a name such as `app.log (r1)`. Any other name is returned unchanged. */
const logOf = ({ file }: Run): string => {
  const end = file.endsWith(")") ? file.indexOf(" (") : -1;
  return end < 0 || existsSync(file) ? file : file.slice(0, end);
};
