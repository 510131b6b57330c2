import type { Divergence, InconclusiveCause, SearchReport, TraceReport } from "../checkReport.ts";
import type { InconclusiveReason } from "../search/segmentResult.ts";

/** What a search or the monitor has found out about a run. */
export interface Finding {
  /** Whether a behaviour of the spec matches all events. */
  readonly hasWitness: boolean;
  /** The event at which a search that ran to its end has refuted the run. */
  readonly divergence?: Divergence | undefined;
  /** The reasons why this may prove nothing, or undefined for each stage that has none. The report gives the first. */
  readonly reasons: readonly (InconclusiveReason | undefined)[];
  readonly search: Omit<SearchReport, "decidedBy">;
}

/** The monitor does not count its moves. */
export const NO_SEARCH: Finding["search"] = { mode: "default", reductions: [], moves: 0 };

export type Classification = Pick<
  TraceReport,
  "verdict" | "divergence" | "mismatch" | "search" | "cause" | "reason"
>;

/** With these causes, the report also explains the event that did not match. */
const SHOWS_MISMATCH: ReadonlySet<InconclusiveCause | undefined> = new Set([
  "silent-bound",
  "value-mapping",
  "clock-skew",
  "ids",
  "doubt",
  "error",
]);

/**
 * Classifies the finding of one search. `conforms` needs a witness, `diverges` needs a refutation, and any of the
 * reasons makes either of them `inconclusive`. `decide` makes the verdict, which a doubt may still withhold.
 */
export const classifyFinding = ({ hasWitness, divergence, reasons, search }: Finding): Classification => {
  const reason = reasons.find((candidate) => candidate !== undefined);
  if (reason === undefined && hasWitness)
    return { verdict: "conforms", search: { ...search, decidedBy: "witness" } };
  if (reason === undefined && divergence !== undefined)
    return { verdict: "diverges", divergence, search: { ...search, decidedBy: "refutation" } };
  return {
    verdict: "inconclusive",
    ...(divergence && SHOWS_MISMATCH.has(reason?.cause) && { mismatch: divergence }),
    search: { ...search, decidedBy: null },
    ...reason,
  };
};
