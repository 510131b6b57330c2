import type { Verdict } from "../../common/verdict.ts";

/** The summary of `run`, which the terminal and the first page of the HTML report both show. */
export interface SummaryTable {
  /** Empty unless the whole run has passed. */
  readonly specs: readonly SummarySpec[];
  readonly rows: readonly SummaryRow[];
  /** What applies to all systems together. */
  readonly notes: readonly SummaryLine[];
}

export const SPECS_HEADING = "Checked with TLC:";

export interface SummarySpec {
  /** The module and its file. */
  readonly name: string;
  /** How many of its actions all its systems together have compared with the code. */
  readonly coverage: string;
  /** The names of its systems, with their descriptions. */
  readonly projects: readonly string[];
}

export const SUMMARY_HEADINGS = ["project", "result", "actions", "compared with the code"] as const;

export interface SummaryRow {
  readonly name: string;
  /** `no failure` replaces `conforms` in a run with errors, which may have prevented a check of this system. */
  readonly result: Verdict | "outdated" | "no failure" | "stopped" | "not run";
  /** How many actions were compared, such as `3 of 4`. */
  readonly actions: string;
  readonly lines: readonly SummaryLine[];
}

export interface SummaryLine {
  readonly label?: string | undefined;
  readonly items: readonly string[];
  /** Whether the last items may be replaced with their number. */
  readonly mayAbridge?: boolean;
}

export const formatSummaryLine = ({ label, items }: SummaryLine): string =>
  `${label === undefined ? "" : `${label}: `}${items.join(", ")}`;
