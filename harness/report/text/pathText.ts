import type { PathLeaf, PathReport, PathStep } from "../../replay/pathText.ts";
import type { ViolationReport } from "../../replay/simulation/replayPathFile.ts";
import { pluralize } from "../../common/text.ts";
import { flattenLines, joinLines, type Lines } from "../lines.ts";
import { formatReasons } from "./replayText.ts";
import { displaying } from "../display.ts";

type Report = PathReport & { readonly violation?: ViolationReport };

/**
 * Formats the text report of `tla-conformance replay --path`: the first difference, and then each step, with the
 * states of the model and the implementation after it.
 */
export const formatPathReport = displaying((report: Report): string => {
  const { steps, left: remainingSteps, violation } = report;
  const failedIndex = report.failures[0]?.step;
  return joinLines(
    formatOutcome(report),
    failedIndex !== undefined && "all steps:",
    steps.flatMap((step, index) => formatPathStep(step, index, steps, index === failedIndex)),
    remainingSteps > 0 &&
      `${pluralize(remainingSteps, "more step")} could not be run after the divergence: the driver cannot load a state`,
    violation && formatViolation(violation),
  );
});

/** Formats the start of the report: the verdict and the first difference. */
export const formatPathOutcome = displaying((report: Report): string => joinLines(formatOutcome(report)));

const formatOutcome = ({ verdict, steps, left: remainingSteps, failures: [failure] }: Report): Lines => {
  const heading = `${verdict}: a path of ${pluralize(steps.length - 1 + remainingSteps, "step")}`;
  const step = steps[failure?.step ?? -1];
  if (failure === undefined || step === undefined) return heading;
  return flattenLines(heading, formatStepHeading(step, failure.step), formatReasons(step.why, failure));
};

const formatStepHeading = ({ label, outcome }: PathStep, index: number): string =>
  `${label === null ? "initial state" : `${index}. ${label}`}  ${OUTCOME_LABELS[outcome]}`;

/** Says whether the implementation has the bug that a counterexample shows in the spec. */
export const formatViolation = ({
  property,
  outcome,
  step = 0,
  isLasso,
  uncompared,
}: ViolationReport): Lines => {
  const where = step === 0 ? "in the initial state" : `at step ${step}`;
  if (outcome === "departs")
    return `not reproduced: the implementation departs from the spec ${where} of the counterexample to ${property}`;
  if (outcome === "undecided")
    return `not reproduced: ${where}, a known deviation or another allowed outcome leads away from the counterexample to ${property}; the implementation may still have the bug`;
  const conclusion =
    property === "deadlock" ? "reaches the state in which the spec deadlocks" : `violates ${property} too`;
  return flattenLines(
    `reproduced: the implementation takes every step of the counterexample, and so ${conclusion}`,
    isLasso && "  provided that it can repeat the end forever, which a finite test cannot show",
    uncompared.length > 0 &&
      `  provided that it agrees on ${uncompared.join(", ")}, which the driver does not report`,
  );
};

/**
 * Formats one step of a path. The first and last steps show all leaves, and the others show only the leaves
 * that changed or that differ from the model. A difference that a reason states is not repeated.
 */
const formatPathStep = (
  step: PathStep,
  index: number,
  steps: readonly PathStep[],
  isExplained: boolean,
): readonly string[] => {
  const previousValues = new Map(steps[index - 1]?.leaves.map(({ path, model }) => [path, model]));
  const isFirstOrLast = index === 0 || index === steps.length - 1;
  const reportedPaths = step.why.flatMap((reason) => (reason.kind === "state" ? reason.path : []));
  const isShown = ({ path, model, implementation }: PathLeaf): boolean =>
    model === implementation
      ? isFirstOrLast || previousValues.get(path) !== model
      : !reportedPaths.some((reported) => isWithin(path, reported) || isWithin(reported, path));
  return flattenLines(
    formatStepHeading(step, index) + (isExplained ? " (see above)" : ""),
    step.excuse !== null && `    ${step.excuse}`,
    !isExplained && formatReasons(step.why, undefined),
    step.leaves.filter(isShown).map(formatLeaf),
  );
};

const isWithin = (path: string, whole: string): boolean =>
  path === whole || path.startsWith(`${whole}[`) || path.startsWith(`${whole}.`);

const OUTCOME_LABELS: Readonly<Record<PathStep["outcome"], string>> = {
  same: "matches the spec",
  excused: "differs (known deviation)",
  unobserved: "not observed: the implementation chooses another outcome that the spec allows",
  different: "DIFFERS",
  allowed: "accepted, as declared",
};

const formatLeaf = ({ path, model, implementation }: PathLeaf): string =>
  model === implementation
    ? `      ${path} = ${model ?? ""}`
    : `    ! ${path}: the spec has ${model ?? "no value"}, the implementation has ${implementation ?? "no value"}`;
