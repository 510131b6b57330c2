import { firstLine } from "../../common/text.ts";
import type { CheckReport } from "../../check/checkReport.ts";
import type { ModelResult, ModelReport } from "../../spec/model/modelReport.ts";
import type { ParallelReport } from "../../replay/parallel/parallelReport.ts";
import type { ReplayReport, ReplayResult } from "../../replay/replayReport.ts";
import type { ViolationReport } from "../../replay/simulation/replayPathFile.ts";
import { markDuplicates } from "./actionGroups.ts";
import { toDisplayPath } from "./displayPath.ts";
import { type Case, type Cases, makeNamesUnique } from "./case.ts";
import {
  abridgedFiles,
  buildExplainCommand,
  formatOtherRuns,
  formatTimeline,
  formatTrace,
} from "../text/checkText.ts";
import { formatCounterexample } from "../text/modelText.ts";
import { shownPathOf, unusedDeviationOf } from "../failedStep.ts";
import { flattenLines } from "../lines.ts";
import { formatViolation } from "../text/pathText.ts";
import { formatReplayFailure, formatReplayReason } from "../text/replayText.ts";
import { describeHangs } from "../hangs.ts";
import { checkReportsIn, hasResults, survivingMutants, type ProjectReport, type Report } from "../report.ts";
import { toDisplayed } from "../display.ts";
import { describeUncheckedCode } from "../uncheckedCode.ts";

/**
 * Converts a report to a list of cases. A result that has no cases of its own (a single test path, a random
 * walk, a failed self-test) becomes one case with the overall verdict, so that no consumer mistakes a failure
 * for a pass.
 */
export const toCases = (report: Report): Cases => {
  const displayed = toDisplayed(report);
  const { verdict = null, errors = [], durationMs = 0 } = displayed;
  const cases = extractCases(displayed);
  const isExplained =
    verdict === "conforms" || errors.length > 0 || cases.some((testCase) => testCase.verdict !== "conforms");
  const overallCase: Case = {
    suite: "tla-conformance",
    name: "overall result",
    verdict: verdict ?? "inconclusive",
    message: verdict === "conforms" ? "" : "see the text report for details",
    details: [],
  };
  const needsOverallCase = verdict !== null && (cases.length === 0 || !isExplained);
  const caveats = flattenLines(
    describeHangs(checkReportsIn(displayed).flatMap(({ traces }) => traces)),
    "targets" in displayed && describeUncheckedCode(displayed),
  );
  return {
    cases: needsOverallCase ? [...cases, overallCase] : cases,
    errors,
    durationMs,
    caveat: caveats.length === 0 ? undefined : caveats.join("; "),
  };
};

const extractCases = (report: Report): readonly Case[] => {
  if (!hasResults(report)) return [];
  if (report.command === "run")
    return report.targets.flatMap((project) => markDuplicates(toProjectCases(project)));
  if (report.command === "model")
    return withDisplayNames(report.models.map((model) => toModelCase("models", model)));
  if (report.command === "replay") return markDuplicates(withDisplayNames(toReplayCases("replay", report)));
  if (report.command !== "check") return [];
  return withDisplayNames(
    "checks" in report
      ? report.checks.flatMap((check) => toTraceCases(`${check.name}: traces`, check))
      : toTraceCases("traces", report),
  );
};

const withDisplayNames = (cases: readonly Case[]): readonly Case[] =>
  withUniqueNames(cases.map(withRelativePaths));

/** Makes names unique within each suite, because several kinds of failure may occur at the same step. */
const withUniqueNames = (cases: readonly Case[]): readonly Case[] => {
  const names = makeNamesUnique(cases.map(({ suite, name }) => `${suite}\n${name}`));
  return cases.map((testCase, index) => ({
    ...testCase,
    name: names[index]?.slice(testCase.suite.length + 1) ?? testCase.name,
  }));
};

/** Makes a case's paths relative, because CI services locate files by their paths in the repository. */
const withRelativePaths = ({ location, name, duplicateOf, ...testCase }: Case): Case => ({
  ...testCase,
  duplicateOf: duplicateOf === undefined ? undefined : toDisplayPath(duplicateOf),
  name: testCase.subject?.kind === "trace" ? toDisplayPath(name) : name,
  location: location && { ...location, file: toDisplayPath(location.file) },
});

/** The results in which a system's implementation was compared with its spec. */
export type Comparisons = Pick<ProjectReport, "name"> &
  Partial<Pick<ProjectReport, "check" | "replays" | "simulations" | "regressions">>;

export const toComparisonCases = (project: Comparisons): readonly Case[] => {
  const { name, check, replays = [], simulations = [], regressions = [] } = project;
  return withDisplayNames([
    ...(check ? toTraceCases(`${name}: traces`, check) : []),
    ...replays.flatMap((replay) => toReplayCases(`${name}: replay ${replay.name}`, replay)),
    ...simulations.flatMap((report) => toReplayCases(`${name}: simulation ${report.name}`, report)),
    ...regressions.flatMap((replay) => toReplayCases(`${name}: regression tests`, replay)),
  ]);
};

const toProjectCases = (project: ProjectReport): readonly Case[] => {
  const { name, model, failures } = project;
  return withDisplayNames([
    ...model.models.map((modelResult) => toModelCase(`${name}: models`, modelResult)),
    ...toComparisonCases(project),
    ...failures.map((message) => createSystemFailure(`${name}: recording`, message, model)),
    ...listSelfTestFailures(project).map((message) =>
      createSystemFailure(`${name}: self-test`, message, model),
    ),
  ]);
};

/**
 * Creates a failed case for the system as a whole. It points to the first cfg, because CI services require a
 * location.
 */
const createSystemFailure = (suite: string, message: string, { models }: ModelReport): Case => ({
  suite,
  name: message,
  verdict: "diverges",
  message,
  details: [],
  location: models[0] && { file: models[0].cfg },
});

const listSelfTestFailures = (project: ProjectReport): readonly string[] => {
  const { total = 0, refused = 0, missed } = project.selfTest.badTraces ?? {};
  return [
    ...(refused < total ? (missed ?? [`${total - refused} of the negative traces were not rejected`]) : []),
    ...survivingMutants(project).map(
      ({ name, description }) => `mutant ${name} was not detected: ${description}`,
    ),
  ];
};

const toTraceCases = (suite: string, report: CheckReport): readonly Case[] => {
  const { traces, spec, explain } = report;
  const causes = new Map(
    report.causes.flatMap((cause) => [cause.example, ...cause.others].map((name) => [name, cause])),
  );
  const abridged = abridgedFiles(traces);
  return traces.map((trace): Case => {
    const { file, verdict, divergence, reason } = trace;
    const message = divergence?.summary ?? reason ?? "";
    const cause = causes.get(file);
    return {
      suite,
      name: file,
      verdict,
      message: verdict === "conforms" ? "" : message,
      details: [...formatTimeline(trace), ...formatTrace(trace, { verbose: false, explain })],
      location: { file: divergence?.file ?? trace.files?.[0] ?? file, line: divergence?.line },
      sides: divergence?.sides,
      subject: { kind: "trace", trace, spec, command: buildExplainCommand(trace, explain) },
      ...(cause?.example === file
        ? { duplicates: formatOtherRuns(cause, abridged) }
        : { duplicateOf: cause?.example }),
    };
  });
};

const toModelCase = (suite: string, model: ModelResult): Case => {
  const { name, cfg, verdict, violated, reason, expectation } = model;
  const outcome = violated === null ? "no property is violated" : `${violated} is violated`;
  const expectationText = expectation === undefined ? "" : `, expected: ${expectation}`;
  return {
    suite,
    name,
    verdict: verdict ?? "inconclusive",
    message: verdict === "conforms" ? "" : (reason ?? `${outcome}${expectationText}`),
    details: verdict === "conforms" ? [] : formatCounterexample(model),
    location: { file: cfg },
    subject: { kind: "model", model },
  };
};

/** Returns one case if there are no failures, and otherwise one case per kind of failure. */
const toReplayCases = (
  suite: string,
  replay: ReplayResult &
    (
      | Pick<ReplayReport, "edges" | "edgesCovered">
      | Pick<ParallelReport, "parallel">
      | { readonly path: string; readonly file?: string; readonly violation?: ViolationReport }
    ),
): readonly Case[] => {
  const { verdict, failures, warnings, spec } = replay;
  const wholeSpec = spec && { file: spec.file };
  if (failures.length === 0) {
    const details = flattenLines("path" in replay && replay.violation && formatViolation(replay.violation));
    const message =
      verdict === "conforms" ? "" : (details[0] ?? warnings[0]?.message ?? "see the text report for details");
    const name =
      "parallel" in replay
        ? `${replay.parallel.groups} groups of concurrent steps`
        : "path" in replay
          ? (replay.file ?? "one path")
          : `${replay.edgesCovered} of ${replay.edges} steps`;
    return [
      {
        suite,
        name,
        verdict,
        message,
        details: details.filter((line) => line !== message),
        location: verdict === "conforms" ? undefined : wholeSpec,
      },
    ];
  }
  return failures.map((failure) => {
    const [reason = ""] = failure.why.map(formatReplayReason);
    const deviation = unusedDeviationOf(failure);
    const step = shownPathOf(failure).at(-1) ?? "the initial state";
    return {
      suite,
      name: deviation === undefined ? step : `known deviation ${deviation}`,
      verdict: "diverges",
      message: deviation === undefined ? `${step}: ${firstLine(reason)}` : reason,
      details: formatReplayFailure(failure),
      sides: failure.sides,
      subject: { kind: "replay", failure, spec },
      location: failure.location ?? wholeSpec,
    };
  });
};
