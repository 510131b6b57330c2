import type { ShrinkReport, TraceSummary, ShrunkTraceSummary } from "../../check/shrink/phases.ts";
import type { ScheduleSummary } from "../../cluster/shrinkSchedule.ts";
import { toDisplayPath } from "../cases/displayPath.ts";
import { formatDivergence } from "./divergenceText.ts";
import { pluralize, formatSeconds } from "../../common/text.ts";
import { warningLine } from "../../common/warningText.ts";
import { joinLines, formatErrors } from "../lines.ts";
import type { ScheduleShrinkReport } from "../report.ts";
import { displaying } from "../display.ts";

/**
 * Formats the text report of `tla-conformance shrink`: the original divergence, the shrinking phases, and the
 * resulting divergence.
 */
export const formatShrinkReport = displaying(
  ({ verdict, original, shrunk, ...report }: ShrinkReport, verbose: boolean): string =>
    joinLines(
      formatErrors(report.errors),
      original === null && verdict !== null && `${verdict}: only a diverging trace can be shrunk`,
      original !== null && formatTraceSummary("original", original, verbose),
      report.steps.map(
        ({ step: phase, events, facts: loggedValueCount }) =>
          `  ${PHASE_LABELS[phase]}: ${formatSize({ events, facts: loggedValueCount })}`,
      ),
      shrunk !== null && formatTraceSummary("shrunk to", shrunk, verbose),
      shrunk !== null && report.steps[0]?.step !== "operations" && formatMinimality(shrunk),
      // The other warnings are about vacuous passes, which do not apply here.
      report.warnings.filter(({ code }) => code.startsWith("TRC") || code === "INC072").map(warningLine),
      report.interrupted && "stopped early: this is the smallest trace found so far",
      `${pluralize(report.tlc.runs, "TLC run")}, ${formatSeconds(report.durationMs)}`,
    ),
);

const PHASE_LABELS: Readonly<Record<ShrinkReport["steps"][number]["step"], string>> = {
  suffix: "removed events after the divergence",
  nodes: "removed nodes",
  loops: "removed cycles",
  events: "removed unnecessary events",
  shorter: "switched to a shorter behaviour of the spec",
  operations: "kept the conflicting operations and those that they depend on",
  facts: "removed unnecessary logged values",
};

const formatTraceSummary = (name: string, summary: TraceSummary, verbose: boolean): readonly string[] => [
  `${name} ${summary.file}: ${formatSize(summary)}`,
  ...formatDivergence(summary.file, summary.divergence, { verbose }),
];

const formatMinimality = (shrunk: ShrunkTraceSummary): readonly string[] => [
  `  ${[
    shrunk.checkedAgain ? "the saved file diverges for the same reason" : "not validated again",
    shrunk.minimalEvents ? "no single event can be removed" : "some events may be unnecessary",
    shrunk.minimalFacts
      ? "no logged value can be removed without changing the reason or allowing too many states"
      : "some logged values may be unnecessary",
    shrunk.shortestWay === true
      ? "no shorter behaviour of the spec reaches the state before the last event"
      : "a shorter behaviour may reach the divergence",
  ].join("; ")}`,
];

const formatSize = ({
  events,
  facts: loggedValueCount,
}: {
  readonly events: number;
  readonly facts: number;
}): string => `${pluralize(events, "event")}, ${pluralize(loggedValueCount, "logged value")}`;

type ShrunkSchedule = NonNullable<ScheduleShrinkReport["shrunk"]>;

/** Formats the text report of `tla-conformance shrink FILE.scenario`. */
export const formatScheduleShrinkReport = ({ original, shrunk, ...report }: ScheduleShrinkReport): string =>
  joinLines(
    formatErrors(report.errors),
    `original ${report.schedule}: ${pluralize(original.steps.length, "step")}, ${formatRate(original)}`,
    shrunk === null && original.reason !== undefined && `  inconclusive: ${original.reason}`,
    shrunk === null
      ? `${report.verdict}: only a schedule that diverges can be shrunk` +
          (report.verdict === "conforms" ? "; to try more runs, add a line such as `repeat 30` to it" : "")
      : [
          `${shrunk.steps.join() === original.steps.join() ? "kept all" : "shrunk to"} ${pluralize(shrunk.steps.length, "step")}, ${formatShrunkRate(shrunk)}`,
          ...shrunk.steps.map((step) => `  ${step}`),
          `a diverging run: ${toDisplayPath(shrunk.trace ?? "")}`,
        ],
    shrunk !== null && report.saved !== null && `saved to ${report.saved}, with \`repeat ${shrunk.repeat}\``,
    report.warnings.map(warningLine),
    report.interrupted && "stopped early, by an interrupt or by --time-limit",
    `${pluralize(report.runs, "run")} of the cluster, ${formatSeconds(report.durationMs)} (${report.runDir})`,
  );

/** Formats a shrunk schedule as a .scenario file. */
export const formatRegression = (shrunk: ShrunkSchedule, mutant: string | undefined): string => {
  const subject =
    mutant === undefined ? "This schedule" : `With the mutant ${JSON.stringify(mutant)}, this schedule`;
  return [`# ${subject} ${formatShrunkRate(shrunk)}.`, `repeat ${shrunk.repeat}`, ...shrunk.steps, ""].join(
    "\n",
  );
};

const formatRate = ({ diverged, runs, inconclusive }: ScheduleSummary): string =>
  `diverged in ${diverged} of ${pluralize(runs, "run")}${inconclusive === 0 ? "" : ` (${inconclusive} inconclusive)`}`;

const formatShrunkRate = (shrunk: ShrunkSchedule): string =>
  formatRate(shrunk) + (shrunk.isMeasured ? "" : " while shrinking, which may overstate its rate");
