import type { Problem } from "../../../traces/problem.ts";
import { distinctItems } from "../../common/collections.ts";
import { doubtProblems, isAboutLoggedVariables, openDoubts, type Edition } from "../../common/edition.ts";
import { cycleWarnings } from "../module/silentSteps.ts";
import type { CoverageReport } from "./coverageReport.ts";
import { withDoubts } from "./doubtedRuns.ts";
import { swappedOperationWarnings, timeWarnings, type TimeSettings } from "./timeWarnings.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";
import { uncheckedChoiceWarnings, type UncheckedChoice } from "./uncheckedChoices.ts";
import { collectVacuityInput, collectVacuityWarnings, compareByFile, type SpecShape } from "./vacuity.ts";

/** The parts of a `ValidationResult` that warnings come from. */
interface WarningSources {
  readonly spec: SpecShape & {
    readonly specFile: string;
    readonly warnings: readonly Problem[];
    readonly times?: TimeSettings;
    readonly uncheckedChoices?: readonly UncheckedChoice[];
    readonly edition?: Edition | undefined;
  };
  readonly traces: readonly ValidatedTrace[];
  readonly totals?: readonly ValidatedTrace[] | undefined;
  readonly report: { readonly warnings: readonly Problem[] };
}

/** Lists the warnings of a check. One that many runs or logs share names only the first of them. */
export const listWarnings = (
  { spec, traces, totals = [], report }: WarningSources,
  coverage: CoverageReport | undefined,
): readonly Problem[] => {
  const counted = traces.concat(totals);
  const failureReasons = traces.flatMap(({ outcome }) => outcome.untried ?? []);
  const cycles = counted.flatMap(({ file, outcome: { circles } }) =>
    circles.length === 0 ? [] : { file, cycles: circles },
  );
  return [
    ...spec.warnings.filter(({ code }) => code !== "CFG042" || !areHistories(counted)),
    ...cycleWarnings(cycles.toSorted(compareByFile)),
    ...collectVacuityWarnings(collectVacuityInput(traces, coverage, totals), spec),
    ...timeWarnings(counted, spec.times),
    ...swappedOperationWarnings(traces),
    ...uncheckedChoiceWarnings(counted, spec.uncheckedChoices),
    ...createLikelyCauseWarnings(failureReasons, spec),
    ...distinctItems(traces.flatMap(readerWarnings), ({ message }) => message),
    ...distinctItems(traces.flatMap(runWarnings), ({ code, about }) => JSON.stringify([code, about])),
    ...report.warnings,
  ];
};

/** Returns the runs with their final verdicts. Unlike `listWarnings`, it needs each doubt for every run that has it. */
export const applyEdition = ({
  spec: { edition, times, warnings, uncheckedChoices },
  traces,
  totals = [],
  report,
}: WarningSources): readonly ValidatedTrace[] => {
  if (edition === undefined) return traces;
  const ofTimes = timeWarnings(traces.concat(totals), times);
  const isLocated = ({ file }: Problem): boolean => file !== undefined;
  const timeWarningsOf = (trace: ValidatedTrace): readonly Problem[] =>
    ofTimes.length === 0 ? [] : timeWarnings([trace], times).filter(isLocated);
  const concerns = (warning: Problem, { outcome }: ValidatedTrace): boolean =>
    warning.about?.some((name) => Object.hasOwn(outcome.facts.variables, name)) !== false;
  const ofFiles = [
    ...warnings
      .filter(
        (warning) => !isAboutLoggedVariables(warning) || totals.some((total) => concerns(warning, total)),
      )
      .map((warning) => ({ ...warning, files: [] })),
    ...traces.flatMap((trace) =>
      readerWarnings(trace).map((warning) => ({ ...warning, files: [trace.input ?? trace.file] })),
    ),
    ...totals.flatMap(timeWarningsOf),
    ...uncheckedChoiceWarnings(totals, uncheckedChoices),
    ...ofTimes.filter((warning) => !isLocated(warning)),
    ...report.warnings.filter((warning) => !isAboutUnvalidatedRun(warning)),
  ];
  return withDoubts(traces, {
    ofFiles: openDoubts(ofFiles, edition),
    ofRun: (trace) =>
      openDoubts(
        [
          ...runWarnings(trace),
          ...warnings.filter((warning) => isAboutLoggedVariables(warning) && concerns(warning, trace)),
          ...timeWarningsOf(trace),
          ...swappedOperationWarnings([trace]),
          ...uncheckedChoiceWarnings([trace], uncheckedChoices),
        ],
        edition,
      ),
  });
};

/** Such a doubt concerns the verdict of the check, and not that of any other run. */
const isAboutUnvalidatedRun = ({ code }: Problem): boolean => code === "VAC019";

/** With the edition, a check does not pass if one of its runs has no verdict. */
export const unvalidatedRunProblems = ({ report, spec }: WarningSources): readonly Problem[] =>
  doubtProblems(report.warnings.filter(isAboutUnvalidatedRun), spec.edition);

const readerWarnings = ({ outcome }: ValidatedTrace): readonly Problem[] =>
  outcome.facts.records?.warnings ?? [];

const runWarnings = ({ file, outcome: { doubts = [], report } }: ValidatedTrace): readonly Problem[] =>
  [...doubts, ...(report.assumption === undefined ? [] : [NO_LATE_LINE])].map((doubt) => ({
    ...doubt,
    file,
  }));

const NO_LATE_LINE: Problem = {
  code: "CFG132",
  message: "the divergence assumes that no line that was lost in the gap was late",
  repair: "Add lateEvents: false to the config file, or lateEvents: true if the converter can return late.",
  advisory: true,
};

/** The spec of a history describes a sequential object by its actions alone, so it needs no invariant (CFG042). */
const areHistories = (traces: readonly ValidatedTrace[]): boolean => {
  const stats = traces.map(({ outcome }) => outcome.facts);
  return stats.reduce((excess, { operations = 0, events }) => excess + operations - events / 2, 0) > 0;
};

/**
 * Returns a single warning (INC070) for all diverging traces on which no corrections could be tried, with the
 * reason for one of them.
 */
export const createLikelyCauseWarnings = (
  reasons: readonly string[],
  { specFile }: { readonly specFile: string },
): readonly Problem[] => {
  const [reason] = reasons.toSorted();
  if (reason === undefined) return [];
  const traces = reasons.length === 1 ? "1 diverging trace" : `${reasons.length} diverging traces`;
  const message = `could not determine the possible cause for ${traces}: ${reason}`;
  const suggestedFix =
    "Verdicts and reasons are not affected. For details, see tlc.out under batch-* in the run directory.";
  return [{ code: "INC070", file: specFile, message, repair: suggestedFix }];
};
