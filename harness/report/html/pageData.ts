import type { Verdict } from "../../common/verdict.ts";
import type { Case, CaseSubject } from "../cases/case.ts";
import type { TimelineEntry } from "../../../traces/logs/logEvent.ts";
import type { LocatedEvent, RunOrder } from "../../../traces/format/trace.ts";
import type { Problem } from "../../../traces/problem.ts";
import type { TraceHeader } from "../../../traces/format/traceTypes.ts";
import type { RunEvidence } from "../../cluster/evidence.ts";
import type { CoverageReport } from "../../check/coverage/coverageReport.ts";
import type { FailureSides, SourceLine } from "../../common/failureSides.ts";
import type { SummaryTable } from "../summary/summaryTable.ts";
import type { LogNames } from "../behaviour/nodeAssignment.ts";

// The data embedded in the HTML report for the viewer (harness/debug/viewer). It is split into parts, and the
// viewer unpacks a part only when the user opens it.

/** The index of the report, stored as part 0. It refers to the other parts by number. */
export interface PageData {
  readonly version: string;
  readonly command: string;
  /** The creation time, in ISO 8601 format. */
  readonly created: string;
  readonly durationMs: number;
  readonly verdict: Verdict | null;
  /** What the verdict does not cover. */
  readonly caveat?: string | undefined;
  /** Present for `run`. */
  readonly summary?: SummaryTable | undefined;
  /** The systems that have a description in the config file. */
  readonly systems?: readonly { readonly name: string; readonly description: string }[];
  readonly coverage?: readonly PageCoverage[];
  /** The runs of clusters. A run that several systems share is listed once. */
  readonly clusterRuns?: readonly RunEvidence[];
  readonly entries: readonly PageEntry[];
  /** For each suite with too many traces to list them all, the number of the others by verdict. */
  readonly unlisted?: Readonly<Record<string, Partial<Record<Verdict, number>>>>;
  /** The number of causes of which no entry is an example. */
  readonly unlistedCauses?: number;
  readonly specs: readonly PageSpec[];
  readonly errors: readonly Problem[];
  readonly warnings: readonly Problem[];
  /** Set if the page is served by the `debug` command, which handles its requests. */
  readonly debug?: true;
}

/** What the checks of one system have compared with its code, as in the text report. */
export interface PageCoverage {
  readonly name: string;
  readonly summary: string;
  readonly details: readonly string[];
}

/** A trace, a model or a model-based testing failure, as listed in the overview. */
export interface PageEntry extends Pick<
  Case,
  "suite" | "name" | "verdict" | "message" | "location" | "rank"
> {
  /** Set for a model that passes because it violates the property that it is meant to violate. */
  readonly isExpectedViolation?: boolean;
  /** The index of a shorter entry with the same cause, or null if this entry represents its cause. */
  readonly duplicateOf: number | null;
  /** The number of traces with the cause that this entry represents, which have no entry. */
  readonly unlistedDuplicates?: number | undefined;
  /** A short description of the size of the result, such as `3 of 5 events`. */
  readonly summary: string;
  /** The index into `specs`. */
  readonly spec: number | null;
  /** The timeline of the run, for readers who do not know the spec. */
  readonly timeline?: readonly PageTimelineEntry[];
  /** The number of the part that holds the entry's events and details, or null if there is none. */
  readonly part: number | null;
  /** Why the part is missing. */
  readonly missingReason?: string;
}

/** A timeline entry and the event to which it belongs. */
export interface PageTimelineEntry extends Pick<TimelineEntry, "text" | "isWrong"> {
  /** The `seq` of the event that the entry describes, or null if the entry describes the whole run. */
  readonly event: number | null;
}

/** The content of an entry's part. */
export interface PageRun {
  readonly header: Pick<TraceHeader, "spec" | "nodes" | "purpose" | "producer" | "timeline">;
  readonly events: readonly LocatedEvent[];
  /** For each event of a history that does not conform, the indexes of its direct happens-before predecessors. */
  readonly predecessors?: RunOrder["predecessors"] | undefined;
  /** For each event, the log line that it was converted from, or null if the line is the event itself. */
  readonly logLines?: readonly (string | null)[];
  readonly logNames?: LogNames | undefined;
  /** The number of events omitted before and after `events` in a very long run. */
  readonly omittedBefore: number;
  readonly omittedAfter: number;
  readonly modelValues: readonly string[];
  /** For a translated spec, what the viewer needs to show values in the author's notation. */
  readonly vocabulary?: unknown;
  readonly gap?: string;
  /** The lines of the text report. */
  readonly details: readonly string[];
  /** Those of the lines that suggest a change. */
  readonly advice?: readonly string[] | undefined;
  readonly subject: CaseSubject | null;
  /** The command that reproduces the result, or null if there is none. */
  readonly command: string | null;
  readonly sides?: PageSides | undefined;
}

export interface PageSides extends FailureSides {
  readonly spec: readonly PageExcerpt[];
  readonly code?: readonly PageExcerpt[] | undefined;
}

export interface PageExcerpt extends SourceLine {
  /** The text around the line. Empty if the file is unreadable or has no such line. */
  readonly lines: readonly string[];
  readonly firstLine: number;
}

export interface PageSpec {
  /** The name of the spec's root module. */
  readonly name: string;
  readonly title: string;
  /** The number of the part that holds the spec's modules. */
  readonly part: number;
  /** How often each action was taken. Actions that were never taken are omitted. */
  readonly actions: Readonly<Record<string, number>>;
  readonly coverage?: CoverageReport;
  /** The pairs of consecutive actions on a node, with their counts. */
  readonly flow: readonly (readonly [from: string, to: string, count: number])[];
}

/** The source of each module by name, with the root module first. */
export type PageModules = Readonly<Record<string, string>>;
